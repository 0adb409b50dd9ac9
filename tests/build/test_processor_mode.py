"""No guest that needs SSE4.2 gets the minimum processor feature set, however it arrives."""

from dataclasses import replace

import pytest

from planner.engine.core.paths import with_value
from planner.engine.designer.quick_start import quick_start
from planner.engine.documents.build_steps.command_line import wrapped
from planner.engine.documents.build_steps.psd1 import write
from planner.engine.documents.build_steps.workload.vm_commands import configure_commands
from planner.engine.documents.content.steps import Commands
from tests.build.engineer_on_site import filled_in
from tests.build.printed_build import Engineer
from tests.build.reusing_engineer import ReusingEngineer
from tests.support.kept_hosts import one_kept_host

NEW_GUESTS = {"Desk": "Windows 11", "App": "Windows Server 2025", "Web": "RHEL 9", "Sap": "SLES 16"}
GUESTS = NEW_GUESTS | {"Old": "Windows Server 2019"}
WORKLOAD = "; ".join(f"{name}: 1 x 2/4/60" for name in GUESTS)
EXEMPT = {"<VMs that need SSE4.2>": write(list(NEW_GUESTS))}


def with_guests(plan):
    vms = tuple(replace(vm, guest_os=GUESTS[vm.name]) for vm in plan.vms)
    return with_value(replace(plan, vms=vms), "live_migration/processor_compatibility", True)


def with_minimum_features(cluster):
    script = (
        "Get-VM -ComputerName (Get-ClusterNode).Name | ForEach-Object { "
        '"$($_.Name) $($_.CompatibilityForMigrationEnabled) $($_.CompatibilityForMigrationMode)" }'
    )
    modes = dict(line.split(" ", 1) for line in type_in(cluster, script))
    return {name for name in GUESTS if modes[name] == "True MinimumFeatureSet"}


def type_in(cluster, code):
    answer = cluster.type_in(code, "HV01")
    assert answer["errors"] == []
    return answer["said"]


def create_with_script(cluster):
    assert cluster.start("Create-VMs.ps1", "HV01")["errors"] == []


def create_by_hand(cluster):
    for _, answer in Engineer(cluster).follow(cluster.step("create-vms")):
        assert answer["errors"] == []


def convert(cluster):
    parts = wrapped(configure_commands(cluster.plan))
    boxes = [box for box in parts if isinstance(box, Commands) and "$nic" not in str(box)]
    for name in GUESTS:
        answers = EXEMPT | {"<VM name>": write(name), "<vCPUs>": "2", "<GiB>": "4"}
        type_in(cluster, f"New-VM -Name {name} -MemoryStartupBytes 1GB -NoVHD")
        type_in(cluster, "".join(filled_in(box, answers) for box in boxes))


@pytest.mark.slow
@pytest.mark.parametrize("add_vms", [create_with_script, create_by_hand, convert])
def test_only_older_guests_are_created_or_converted_with_the_minimum(delivered, add_vms):
    plan = with_guests(quick_start({"vms": WORKLOAD, "windows_server": "2022", "nodes": 2}))
    cluster = delivered(plan)
    cluster.build(until="Create-VMs.ps1")

    add_vms(cluster)

    assert with_minimum_features(cluster) == {"Old"}


@pytest.mark.slow
def test_only_older_guests_leave_a_kept_host_with_the_minimum(delivered):
    cluster = delivered(with_guests(one_kept_host(vms=WORKLOAD, windows_server="2022")))
    engineer = ReusingEngineer(cluster)
    engineer.answers |= EXEMPT

    engineer.carry_out()

    assert with_minimum_features(cluster) == {"Old"}
