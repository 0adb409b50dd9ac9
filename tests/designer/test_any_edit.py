"""Takes stored plans through seeded series of edits, and checks the designer's eight promises.

The promises are numbered as in ``docs/decisions/0011-one-designer.md``.
"""

from dataclasses import replace
from random import Random

import pytest

from planner.engine import plan_json
from planner.engine.core.editing.assumptions import (
    assumed_fields,
    assumed_places,
    confirm_edited,
    follow_assumed,
)
from planner.engine.core.editing.value_changes import changes
from planner.engine.core.paths import map_parts, path, values_at, with_value
from planner.engine.designer.answering import answers_of, change_answers, replaces_entered_values
from planner.engine.designer.design import as_entered, design
from planner.engine.designer.followed import describe_followed
from planner.engine.designer.networks.port_patterns import WIRING
from planner.engine.designer.quick_start import quick_start
from planner.models import Plan as PlanRow, Project
from planner.services.plans.designing import held_back
from planner.services.plans.saving import create_plan, save_derived_plan, save_edit, save_plan
from planner.services.plans.undo import undo_save
from planner.services.workload.import_vms import save_import
from planner.web.design.review.design_changes import describe_design
from tests.designer.actions import (
    ACTIONS,
    PLACES,
    SIZES,
    overwritten,
    serial,
    vm_import,
)
from tests.support.builders import EXAMPLES, example
from tests.support.generated import count_cases
from tests.support.kept_hosts import ONE_HOST

NEW = {
    "default": {},
    "pool": {"storage": "S2D", "nodes": 2},
    "fabric": {"storage": "FC", "nodes": 4, "lan": "10.9.8.0/24, VLAN 8"},
    "share": {"storage": "SMB", "windows_server": "2019", "nics": "6 x 1"},
    "kept-host": ONE_HOST | {"server": None},
}
NAMES = [*NEW, *sorted(each.stem for each in EXAMPLES.glob("*.json"))]
STEPS = 6


def differences(old, new):
    return [(path(*each.names), each.old, each.new) for each in changes(old, new)]


def check_design(before, action, plan):
    """Check the promises that need no database. The action turned ``before`` into ``plan``."""
    assert plan_json.loads(plan_json.dumps(plan)) == plan
    entered = as_entered(before, action.edited) if action.edited else before
    if action.replaces and overwritten(entered, plan):  # 1
        assert replaces_entered_values(before, plan)
    else:
        lost = overwritten(entered, plan)
        assert [
            e
            for e in lost
            if not (e.names[-1] == "switch_port" and len(plan.switches) < len(before.switches))
        ] == []
    labeled = serial(plan, Random(0)).edited  # noqa: S311
    assert design(plan, labeled) is labeled  # 2
    if action.edited and action.answers:  # 3
        answered = change_answers(before, answers_of(before).given(**action.answers))
        if not (action.replaces and overwritten(entered, answered)) and (
            assumed_fields(before).get(WIRING) == set() or not action.replaces
        ):
            assert differences(design(before, entered), answered) == []
    assert differences(plan, design(before, plan)) == []  # 4
    moved = [e for e in changes(entered, plan) if e.old and e.new and e.names[-1] in PLACES]  # 5
    assert [each for each in moved if each.names[-1] not in action.moves] == []
    larger = map_parts(plan, "vms/*/memory_gib", lambda _, size: size and size + 60)
    if len(plan.nodes) > 1 and values_at(plan, SIZES[0]).keys() <= assumed_places(plan).keys():
        grown = design(plan, larger)
        shrunk = design(
            grown,
            replace(
                grown,
                vms=tuple(
                    replace(a, memory_gib=b.memory_gib)
                    for a, b in zip(grown.vms, plan.vms, strict=True)
                ),
            ),
        )
        assert sum(values_at(grown, SIZES[0]).values()) >= sum(values_at(plan, SIZES[0]).values())
        assert values_at(shrunk, SIZES[0]) == values_at(plan, SIZES[0])
    if any(e.field in SIZES and e.old and e.new for e in changes(entered, plan)) or moved:  # 6
        in_review = action.replaces and overwritten(entered, plan) and describe_design(before, plan)
        assert describe_followed(before, plan) or in_review
    if action.edited:  # 7
        owned = design(*(replace(each, scenario="existing_cluster") for each in (before, entered)))
        assert [
            each
            for each in changes(entered, owned)
            if each.field in SIZES and each.old and each.new
        ] == []


def import_vms(**arguments):
    return save_import(**arguments, summary="", vm_import=None, import_history=()).row


class Stored:
    def __init__(self, row, user):
        self.row, self.user = row, user
        # In operation, a running cluster would hold back what follows from every edit.
        Project.objects.filter(pk=row.project_id).update(in_operation_at=None)
        row.refresh_from_db()

    def save(self, how, plan):
        self.row = how(row=self.row, plan=plan, version=self.row.version, by=self.user)
        return self.row.document

    def undo(self):
        self.row = undo_save(row=self.row, by=self.user, number=self.row.version).row
        return self.row.document

    def set_stage(self, stage):
        PlanRow.objects.filter(pk=self.row.pk).update(stage=stage, held_since=None)
        self.row.refresh_from_db()


def check_saves_that_hold_back(stored, before, edited):
    as_sent = follow_assumed(before, confirm_edited(before, edited))
    assert stored.save(save_plan, edited) == as_sent  # 8
    assert stored.undo() == before
    stored.set_stage("build")
    kept = stored.save(save_edit, edited)  # 7
    assert [e for e in changes(edited, kept) if e.field in SIZES or e.names[-1] in PLACES] == []
    assert (held_back(stored.row, stored.user) or kept) == design(
        before, as_entered(before, edited)
    )
    stored.undo()
    stored.set_stage("proposal")


def start(name):
    plan = quick_start(NEW[name]) if name in NEW else example(name)
    plan = with_value(plan, "storage/arrays/*/supports_design", None)  # Many edits outdate it.
    return plan if plan.vms else replace(plan, vms=vm_import(plan, Random(0)).edited.vms)  # noqa: S311


@pytest.mark.parametrize("seed", range(count_cases(len(NAMES))))
def test_every_edit_keeps_the_promises(team, alice, seed):
    random = Random(seed)  # noqa: S311 - The choices are not a secret.
    plan = start(NAMES[seed % len(NAMES)])
    stored = Stored(create_plan(team=team, plan=plan, by=alice), alice)

    for choose in random.sample(ACTIONS, STEPS):
        before, action = plan, choose(plan, random)
        if action.edited and action.edited != before:
            check_saves_that_hold_back(stored, before, action.edited)
        if action.is_import:
            plan = stored.save(import_vms, action.edited)
        elif action.answers and (not action.edited or random.random() < 0.5):
            answers = answers_of(before).given(**action.answers)
            plan = stored.save(save_derived_plan, change_answers(before, answers))
        else:
            plan = stored.save(save_edit, action.edited)
        check_design(before, action, plan)
        if plan != before:  # 6
            assert (stored.undo(), stored.undo()) == (before, plan)
