"""Tests that renaming every object in a plan does not change its findings.

Only the subjects and messages show the new names. Names are changed with ROT13, so that they keep
their length, uniqueness and validity.
"""

from collections import Counter
from dataclasses import is_dataclass, replace
from string import ascii_lowercase, ascii_uppercase

import pytest
from hypothesis import strategies as st

from planner.engine.core.paths import names_in, path
from planner.engine.core.plan import Plan
from planner.engine.core.references import ref_of, reference_faults
from planner.engine.core.structure import field_annotations, part_of
from planner.engine.rules import check
from tests.support.any_plan import BENT, SOUND, for_any

pytestmark = pytest.mark.slow

TURNED = str.maketrans(
    ascii_lowercase + ascii_uppercase,
    ascii_lowercase[13:] + ascii_lowercase[:13] + ascii_uppercase[13:] + ascii_uppercase[:13],
)


def turned(text):
    return text.translate(TURNED)


def called_otherwise(part, named=False):
    """Return a copy of the plan or plan object ``part`` with every object renamed by ROT13.

    References to the objects change to match. ``named`` says whether to rename ``part`` itself.
    """
    changes = {}
    for key, annotation in field_annotations(type(part)).items():
        value = getattr(part, key)
        if is_dataclass(value):
            changes[key] = called_otherwise(value, named=key == "cluster")
        elif isinstance(value, tuple) and value and is_dataclass(value[0]):
            changes[key] = tuple(called_otherwise(each, named=True) for each in value)
        elif value and ((named and key == "name") or ref_of(annotation)):
            many = isinstance(value, tuple)
            changes[key] = tuple(map(turned, value)) if many else turned(value)
        elif key == "switch_port" and value and not part.switch:  # it names the cable's other end
            changes[key] = turned(value)
        elif key == "iscsi_initiator" and value:  # it ends in the name of the node
            own = part.name.casefold()
            changes[key] = value.replace(own, turned(own))
    return replace(part, **changes)


def subject_otherwise(subject):
    """Return the subject path with ROT13 applied to each object name in it.

    An object name is a path segment that follows the key of a list.
    """
    steps = []
    part = Plan
    names = names_in(subject)
    while names and names != [""]:
        key, *names = names
        steps.append(key)
        part, is_list = part_of(part, key) or (None, False)
        if is_list and names:
            name, *names = names
            steps.append(turned(name))
    return path(*steps) if steps else subject


def found(plan, subject=str):
    report = check(plan)

    def where(finding):  # a missing value may name an object, too: addresses/LAN/address
        field_path = "/".join(filter(None, (finding.subject, finding.missing)))
        return subject(finding.subject), subject(field_path)

    return report.verdict, Counter(
        (each.rule.id, each.level, *where(each)) for each in report.findings
    )


def same_under_other_names(plan):
    plan = replace(plan, accepted=())
    other = called_otherwise(plan)
    assert reference_faults(other) == ()
    expected, now = found(plan, subject_otherwise), found(other)
    assert now[1] - expected[1] == expected[1] - now[1] == Counter()
    assert now[0] == expected[0]


@pytest.mark.parametrize("plan", SOUND, ids=lambda plan: plan.title)
def test_renaming_objects_in_valid_plan_keeps_verdict_and_findings(plan):
    same_under_other_names(plan)


@for_any(st.tuples(BENT), few=25, many=1000)
def test_renaming_objects_in_randomly_altered_plan_keeps_findings(drawn):
    same_under_other_names(*drawn)
