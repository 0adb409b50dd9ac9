"""Domain controllers never make the pilot, and never all migrate in one wave."""

from dataclasses import replace

import pytest

from planner.analysis.waves import MoveRules, plan_waves
from planner.importers.vms.inventory import Inventory
from planner.schema import Vm, VmDisk
from planner.vm_moves.groups import propose_groups
from planner.vmware.existing_vms import existing_vms
from tests.support.running import running_cluster

ROLE = ("domain_controller",)


@pytest.mark.parametrize(
    "controllers",
    [
        [Vm(name="DC", count=2)],
        [Vm(name="Logon", count=2, roles=ROLE)],
        [Vm(name="Logon1", roles=ROLE), Vm(name="Logon2", roles=ROLE)],
    ],
)
def test_domain_controllers_follow_the_pilot_in_different_waves(controllers):
    larger = Vm(name="App", count=6, disks=(VmDisk(name="C", size_gib=100),))
    plan = replace(running_cluster(), vms=(*controllers, larger))

    vms = existing_vms(plan, Inventory("")).counted
    waves = plan_waves(propose_groups(vms), MoveRules())

    counts = [sum(group.vms for group in wave.groups if "App" not in group.names) for wave in waves]
    assert counts == [0, 1, 1]
    assert sum(wave.vms for wave in waves) == 8
