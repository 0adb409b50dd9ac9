"""A replacement's tasks are checked against what the plan knows, and promise nothing more."""

from dataclasses import replace

import pytest

from planner.engine.change_plan import change_plan
from planner.engine.change_plan.effects.states import edited
from planner.engine.core.paths import with_value
from planner.engine.core.text.formatting import gib
from planner.engine.designer.changes.change_request import ChangeRequest, apply_request
from planner.engine.documents.proposal.english.offered_work import may_stop_vms
from tests.change_plan.new_cluster.moves import MODEL, in_both, in_today
from tests.change_plan.replacements import ANSWERS, handover, replacement
from tests.support.running import running_cluster

pytestmark = pytest.mark.slow


def statements(plan):
    return {check.key: check.statement for check in change_plan(plan).confirmations}


@pytest.mark.parametrize(
    ("new_model", "has_compatibility_mode", "may_stop"),
    [
        ("Xeon Gold 6526Y", False, True),
        (None, False, True),
        ("Xeon Gold 6526Y", True, False),
        ("Xeon Gold 6248", False, False),
    ],
)
def test_move_between_generations_may_need_a_shutdown(new_model, has_compatibility_mode, may_stop):
    plan = with_value(in_today(replacement("array"), MODEL, "Xeon Gold 6230"), MODEL, new_model)
    plan = in_both(plan, "live_migration/processor_compatibility", has_compatibility_mode)

    change = change_plan(plan)

    assert not change.stopped_vms
    assert may_stop_vms(change) is may_stop


def test_wave_that_exceeds_the_new_memory_promises_no_uptime():
    """The plan makes the desktops smaller, but they arrive as they are today."""
    plan = replacement("array", vms="Shop: 2 x 2/4/50; Desk: 8 x 4/48/100")
    plan = edited(with_value(plan, "nodes/*/memory_gib", 96), {("vms", "Desk", "memory_gib"): 8})

    pilot, wave = change_plan(plan).waves

    assert (pilot.downtime, wave.downtime) == ("none", "some")
    assert 392 - 96 * len(plan.nodes) < wave.memory_to_free_gib < 392


@pytest.mark.parametrize(("free", "amount"), [("1 TiB", gib(3740)), ("4700 GiB", None)])
def test_used_space_beyond_the_vms_must_be_confirmed(free, amount):
    plan = replacement("array", volumes={"Data": f"8 TiB, {free} free"})

    statement = statements(plan).get("unlisted-data")

    assert amount in statement if amount else statement is None


@pytest.mark.parametrize("parts", [{"array"}, {"array", "servers"}])
@pytest.mark.parametrize(("free", "amount"), [("1 TiB", gib(5118)), ("6100 GiB", None)])
def test_other_data_on_a_retired_array_must_be_confirmed(parts, free, amount):
    space = {"storage": "iSCSI, 12 TiB", "volumes": {"Data": "6 TiB"}, "array_free": free}
    plan = apply_request(running_cluster(**ANSWERS | space), ChangeRequest(frozenset(parts)))

    statement = statements(plan).get("other-data")

    assert amount in statement if amount else statement is None


def test_handover_names_its_vms_only_once_their_volumes_are_known():
    guessed = handover()
    confirmed = replace(guessed, baseline=replace(guessed.baseline, assumed=()))

    def described(plan):
        change = change_plan(plan)
        return sorted(change.describe_stopped(wave) for wave in change.waves)

    assert {wave.downtime_label for wave in change_plan(guessed).waves} == {"Some VMs stop"}
    assert described(guessed) == ["the VMs on Data1", "the VMs on Data2"]
    assert "Ledger" in " ".join(described(confirmed))
