"""A typed value and the same suggested value give the same plan, whatever was designed before."""

import json
import subprocess
import sys
from dataclasses import fields, is_dataclass, replace
from pathlib import Path

import pytest

from planner.engine import plan_json
from planner.engine.core.editing.accepted_findings import subject_state
from planner.engine.core.editing.value_changes import changes
from planner.engine.designer.answering import answers_of, change_answers
from planner.engine.designer.quick_start import quick_start
from planner.engine.rules import check
from tests.support.clusters import any_answers, any_cluster, for_any_cluster, seeded

TYPED_PER_CLUSTER = 4
PARTS_OF_SERVERS = ("drives", "drive_media", "hba_ports", "hba_cards")
DESIGN_IN_ORDER = """
import json, sys
from planner.engine import plan_json
from tests.support.clusters import any_cluster
print(json.dumps({seed: plan_json.dumps(any_cluster(int(seed))) for seed in sys.argv[1:]}))
"""


def stored(plan):
    return plan_json.loads(plan_json.dumps(plan))


def suggested_answers(plan):
    """Return the values that the designer chose, as the answers that a user could type instead."""
    answers, confirmed = answers_of(plan), answers_of(replace(plan, assumed=()))
    return {name: getattr(confirmed, name) for name in sorted(confirmed.changed_from(answers))}


def with_some_integers(part, random):
    """Turn some numbers such as 25.0 into 25, since suggestions are integers and input is not."""
    if isinstance(part, float) and part.is_integer():
        return random.choice([part, int(part)])
    if isinstance(part, tuple):
        return tuple(with_some_integers(item, random) for item in part)
    if is_dataclass(part):
        names = [field.name for field in fields(part)]
        return replace(
            part, **{name: with_some_integers(getattr(part, name), random) for name in names}
        )
    return part


def findings(plan):
    """Return the findings, with the state by which an accepted one is recognized later."""
    return [
        (finding.rule.id, finding.message, subject_state(plan, finding.subject, finding.level))
        for finding in check(plan, stage="proposal").findings
    ]


def is_canceled_order(change):
    """Return whether a part is no longer ordered, because the client's server has it."""
    return (change.names[-1], change.old, change.new) == ("owned", False, True)


def assert_typing_changes_nothing(plan, suggestions):
    for name, value in suggestions:
        typed = change_answers(plan, answers_of(plan).given(**{name: value}))
        differences = list(changes(plan, typed))
        if name in PARTS_OF_SERVERS and any(node.owned for node in plan.nodes):
            differences = [change for change in differences if not is_canceled_order(change)]
        assert differences == [], name


@pytest.mark.parametrize(
    "answers", [{}, {"storage": "S2D", "cards": {"LOM": "4 x 1", "A": "2 x 25", "B": "2 x 25"}}]
)
def test_typing_any_suggestion_of_a_usual_plan_changes_nothing(answers):
    plan = quick_start(answers)

    assert_typing_changes_nothing(plan, suggested_answers(stored(plan)).items())


@for_any_cluster(400)
def test_typing_a_suggested_value_changes_nothing(seed):
    plan = any_cluster(seed)
    suggestions = list(suggested_answers(stored(plan)).items())

    assert_typing_changes_nothing(plan, seeded(seed).sample(suggestions, TYPED_PER_CLUSTER))


@for_any_cluster(400)
def test_whole_numbers_give_the_same_findings_as_decimal_ones(seed):
    plan = stored(any_cluster(seed))

    mixed = with_some_integers(plan, seeded(seed))

    assert findings(mixed) == findings(plan)
    assert plan_json.dumps(mixed) == plan_json.dumps(plan)


@pytest.mark.very_slow
def test_design_does_not_depend_on_what_the_process_designed_before():
    seeds = range(30)
    here = {str(seed): plan_json.dumps(quick_start(any_answers(seed))) for seed in seeds}

    command = [sys.executable, "-c", DESIGN_IN_ORDER, *map(str, reversed(seeds))]
    in_new_process = subprocess.check_output(command, cwd=Path(__file__).parents[2])

    assert json.loads(in_new_process) == here
