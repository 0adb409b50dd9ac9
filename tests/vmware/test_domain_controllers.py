"""Domain controllers never make the pilot, and never all migrate in one wave."""

import pytest

from planner.engine.schema import Vm, VmDisk
from tests.change_plan.migrations import migration, waves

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
    planned = waves(migration([*controllers, larger]))

    counts = [sum(not name.startswith("App") for name in wave.vms) for wave in planned]
    assert counts == [0, 1, 1]
    assert sum(len(wave.vms) for wave in planned) == 8
