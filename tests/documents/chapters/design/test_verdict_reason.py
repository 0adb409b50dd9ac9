"""Tests that the build plan names the reason for a bad verdict and shows it as a warning."""

from dataclasses import replace

import pytest

from planner.engine.documents.chapters.design.overview import overview
from planner.engine.rules import Level, check
from planner.engine.schema import Certification
from tests.documents.conftest import INFO, example

REFUSED = Certification(status="not_certified")


def verdict_box(plan):
    report = check(plan)
    return overview(plan, report, INFO)[0]


def with_uncertified_nics(node):
    return replace(node, nics=tuple(replace(nic, certification=REFUSED) for nic in node.nics))


@pytest.mark.parametrize(
    ("change", "reason"),
    [
        (lambda a, b: map(with_uncertified_nics, (a, b)), "its NICs are"),
        (lambda a, b: (replace(a, certification=REFUSED), b), "1 of its servers is"),
    ],
)
def test_verdict_names_uncertified_hardware(change, reason):
    plan = example("iscsi-2node-2025")

    box = verdict_box(replace(plan, nodes=tuple(change(*plan.nodes))))

    assert box.text == f"Microsoft will not support this cluster because {reason} not certified."
    assert box.is_warning


def test_verdict_states_first_blocker_and_counts_all_of_them():
    plan = example("broken-everything")

    box = verdict_box(plan)

    first, *others = check(plan).at(Level.BLOCKER)
    rules = {each.rule.id for each in (first, *others)}
    assert len(rules) < len(others)  # a rule that reports several locations counts once
    assert box.text.endswith(f"{first.message} This is one of {len(rules)} such findings.")
    assert box.is_warning


def test_good_verdict_is_not_a_warning():
    assert not verdict_box(example("iscsi-2node-2025")).is_warning
