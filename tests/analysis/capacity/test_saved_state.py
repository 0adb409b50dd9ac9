from dataclasses import replace

import pytest

from planner.cli.capacity import capacity_lines
from planner.engine.analysis.capacity.growth import runway
from planner.engine.analysis.capacity.volume_space import unplaced_spaces, volume_spaces
from planner.engine.analysis.placement.tolerance import placement_tolerance
from planner.engine.analysis.placement.tolerance_json import capacity_json
from planner.engine.documents.chapters.reasoning.capacity import volume_table
from planner.engine.rules.checks.storage.space import volume_overfull
from planner.engine.schema import CapacityPolicy
from tests.support.builders import a_node, a_plan, a_vm, a_vm_disk, a_volume, storage

SYSTEM = a_vm_disk(size_gib=127, volume="CSV01", kind="fixed")


def session_hosts(version="2025", disks=(SYSTEM,), **values):
    """Return a plan with six VMs of 64 GiB, whose disks alone fit on their 950 GiB volume."""
    plan = a_plan(
        *(a_node(name, memory_gib=1024) for name in ("HV01", "HV02")),
        vms=(a_vm("RDS", count=6, vcpus=4, memory_gib=64, disks=disks, **values),),
        capacity=CapacityPolicy(growth_percent_per_year=10),
    )
    volumes = (a_volume(size_gib=950), a_volume("CSV02", size_gib=950))
    return storage(replace(plan, windows_server=version), volumes=volumes)


def test_volume_that_holds_the_disks_but_not_the_saved_states_is_reported():
    assert [each.message for each in volume_overfull(session_hosts())] == [
        "CSV01 is 950 GiB, but its VMs need up to 1,146 GiB (762 GiB for virtual disks and 384 GiB "
        "for saved-state files)."
    ]


@pytest.mark.parametrize(
    ("plan", "expected"),
    [
        (session_hosts(roles=("exchange",)), [0, 0]),
        (session_hosts(local_device="GPU"), [0, 0]),
        (session_hosts("2008r2", roles=("exchange",)), [384, 0]),
        (session_hosts(more_volumes=("CSV02",)), [192, 192]),
        (session_hosts(disks=(a_vm_disk("OS", volume="CSV02"), SYSTEM)), [0, 384]),
        (session_hosts(disks=(a_vm_disk("LUN", format="pass_through"), SYSTEM)), [384, 0]),
    ],
    ids=["shut down", "turned off", "always reserved", "spread", "first disk", "pass-through"],
)
def test_saved_state_follows_the_stop_action_and_folder_that_the_scripts_set(plan, expected):
    assert [each.state_gib for each in volume_spaces(plan)] == expected


def test_saved_state_of_vms_without_a_volume_counts_against_all_volumes():
    unplaced, together = unplaced_spaces(session_hosts(disks=(replace(SYSTEM, volume=None),)))

    assert (unplaced.state_gib, together.taken_gib) == (384, 1146)


def test_saved_state_is_shown_separately_and_counts_in_the_forecast():
    plan = session_hosts()
    tolerance, table = placement_tolerance(plan), volume_table(plan)
    column = [each.label for each in table.headings].index("Saved-state files")
    volume = capacity_json(plan, tolerance)["volumes"][0]

    assert table.rows[0][column].text.split() == ["384", "GiB"]
    assert "  Saved-state files: 384 GiB" in capacity_lines(plan, tolerance)
    assert (volume["disks_gib"], volume["saved_state_gib"]) == (762, 384)
    assert runway(plan).ends[0].today == 1146
