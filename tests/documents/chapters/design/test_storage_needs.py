"""Tests of generated plans whose storage is tight or too small, and of what they say to order."""

from dataclasses import replace

from planner.engine.analysis.capacity.storage_need import needed_array_gib
from planner.engine.analysis.capacity.volume_space import volume_spaces
from planner.engine.designer.answering import derive
from planner.engine.designer.stages.vms import vm_row
from planner.engine.documents.chapters.design.storage_sizing import storage_sizing
from planner.engine.offers.bill_of_materials import bill_of_materials
from planner.engine.offers.owned_materials import TOO_SMALL
from tests.sizing.answer_sets import THREE_NODES

UNEVEN = replace(
    THREE_NODES,
    nodes=4,
    vms=(
        vm_row(count=21, vcpus=4, memory_gib=8, disk_gib=200),
        vm_row(count=2, vcpus=8, memory_gib=32, disk_gib=700),
    ),
)


def on_array(usable_gib):
    return derive(replace(UNEVEN, usable_gib=usable_gib))


def sizing_text(plan):
    return " ".join(storage_sizing(plan)[1].text.split())


def is_flagged(plan):
    return any(TOO_SMALL in line.remark for line in bill_of_materials(plan))


def test_small_array_is_flagged_and_the_stated_capacity_leaves_no_volume_short():
    small = on_array(6500)
    needed = needed_array_gib(small, small.storage.arrays[0])
    enough = on_array(needed)

    assert f"SAN01 needs at least {needed:,} GiB" in sizing_text(small)
    assert is_flagged(small)
    assert min(each.spare_gib for each in volume_spaces(enough)) >= 0
    assert sum(each.size_gib for each in enough.storage.volumes) <= needed
    assert "needs at least" not in sizing_text(enough)
    assert not is_flagged(enough)


def test_redistribution_is_suggested_only_if_the_volumes_together_have_room():
    def advice(shrunk, shrunk_to):
        plan = on_array(37_000)
        volumes = tuple(
            replace(each, size_gib=shrunk_to) if each.name in shrunk else each
            for each in plan.storage.volumes
        )
        return sizing_text(replace(plan, storage=replace(plan.storage, volumes=volumes)))

    assert advice({"CSV01"}, 1900).endswith("so resize the volumes or redistribute the VMs.")
    every = {"CSV01", "CSV02", "CSV03", "CSV04"}
    assert advice(every, 1000).endswith("SAN01 has enough capacity, so resize the volumes.")


def test_cards_that_share_a_set_team_are_ordered_as_one_line():
    plan = derive(replace(THREE_NODES, nics=((10, "none"),) * 3))

    adapters = [line for line in bill_of_materials(plan) if line.item == "Network adapter"]

    assert [line.quantity for line in adapters] == [6]
    assert "2 ports" in " ".join(adapters[0].specification.split())
