"""A cluster with several cabled paths gets MPIO before any new LUN, and keeps quorum meanwhile."""

from dataclasses import replace

import pytest

from planner.engine.change_plan import change_plan
from planner.engine.core.paths import with_value
from planner.engine.core.running.baseline import start_change
from planner.engine.documents.change_chapters.phrases import describe_change
from planner.engine.documents.change_steps import way_back_steps
from planner.engine.documents.proposal.change_scope import Measure, measures
from planner.engine.recommendation import recommend
from planner.engine.rules.fixes.quorum import with_disk_witness
from tests.documents.change_steps.changes import SERVER, sound
from tests.documents.change_steps.reading import actions, first_task, steps_of, text_of


def with_mpio(**answers):
    return with_value(start_change(sound(mpio="no", **answers)), "storage/mpio/enabled", True)


def work_of(plan):
    kinds = ("set_witness", "visit_node")
    return [(task.kind, task.downtime) for task in change_plan(plan).tasks if task.kind in kinds]


@pytest.mark.parametrize("storage", ["iSCSI, 12 TB", "Fibre Channel, 12 TB"])
def test_recommended_witness_needs_no_lun_and_precedes_the_restarts(storage):
    today = sound(mpio="no", witness="none", storage=storage)

    plan = recommend(today).plan

    assert plan.quorum.witness.type == "file_share"
    assert plan.volume_by_name.keys() == today.volume_by_name.keys()
    assert work_of(plan) == [("set_witness", "none"), *[("visit_node", "none")] * 2]
    assert Measure.ENABLE_MPIO in measures(plan)


@pytest.mark.parametrize(("nodes", "downtime"), [(2, "unknown"), (3, "none")])
def test_chosen_witness_disk_follows_mpio(nodes, downtime):
    plan = with_disk_witness(with_mpio(witness="none", servers=[SERVER] * nodes))

    assert work_of(plan) == [*[("visit_node", downtime)] * nodes, ("set_witness", "none")]
    assert ("file share witness" in first_task(plan, "visit_node").outcome) == (nodes == 2)
    assert "4 paths" in steps_of(plan, "set_witness")[1].result


def test_new_volume_cannot_be_moved_ahead_of_mpio():
    plan = with_mpio()
    added = replace(plan.storage.volumes[0], name="Archive", size_gib=100, lun_id=9)
    plan = with_value(plan, "storage/volumes", (*plan.storage.volumes, added))
    order = [task.key for task in change_plan(plan).tasks]
    order.insert(1, order.pop(first_task(plan, "add_volumes").number - 1))

    reordered = change_plan(with_value(plan, "work/order", tuple(order)))

    assert "MPIO" in str(reordered.order_refusal)


def test_new_lun_gets_one_path_if_mpio_stays_off():
    plan = with_disk_witness(start_change(sound(mpio="no", witness="none")))

    text = text_of(steps_of(plan, "set_witness"))

    assert "only one path to each LUN" in text
    assert "on all paths" not in text


def test_sessions_are_opened_again_once_mpio_is_installed():
    expected = ["install-mpio", "disconnect-iscsi", "connect-iscsi"]

    steps = steps_of(with_mpio(), "visit_node")

    assert [action for action in actions(steps) if action in expected] == expected


def test_rollback_connects_its_sessions_with_mpio():
    plan = with_mpio()
    node, other = plan.nodes
    interfaces = tuple(
        replace(interface, address=f"{interface.address.rpartition('.')[0]}.77")
        if interface.network.startswith("iSCSI")
        else interface
        for interface in node.interfaces
    )
    plan = replace(plan, nodes=(replace(node, interfaces=interfaces), other))

    text = text_of(way_back_steps(plan, first_task(plan, "visit_node")))

    assert "-IsMultipathEnabled $true" in text
    assert "-IsMultipathEnabled $false" not in text


def test_subtitle_names_mpio():
    plan = with_disk_witness(with_mpio(witness="none"))

    assert describe_change(change_plan(plan)) == "MPIO and a witness change"
