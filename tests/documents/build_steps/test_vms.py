import re
from dataclasses import replace

import pytest

from planner.engine.documents.build_steps.workload.vm_data import vm_data
from planner.engine.documents.build_steps.workload.vms import virtual_machines
from tests.documents.build_steps.plans import printed
from tests.documents.corpus import plan_named
from tests.support.builders import a_node, a_plan, a_vm


def steps_by_key(plan):
    return {step.key: step for step in virtual_machines(plan)}


@pytest.mark.parametrize(
    ("version", "guest_os", "is_static"),
    [("2025", "Debian 12", True), ("2008r2", "CentOS 6", True), ("2025", "Windows 11", False)],
)
def test_vm_step_asks_for_static_mac_addresses_only_for_linux(version, guest_os, is_static):
    plan = a_plan(a_node(), windows_server=version, vms=(a_vm(guest_os=guest_os),))

    assert (
        bool(re.search("static ?MAC", printed(steps_by_key(plan)["create-vms"]), re.IGNORECASE))
        is is_static
    )


def test_vm_script_and_commands_use_switch_name_that_network_atc_creates():
    plan = replace(plan_named("design:converged_direct_2025"), network_setup="network_atc")

    switches = {nic["Switch"] for vm in vm_data(plan)["VirtualMachines"] for nic in vm["Nics"]}

    assert switches == {"ConvergedSwitch(VM_switch)"}
    assert "-SwitchName 'ConvergedSwitch(VM_switch)'" in " ".join(
        steps_by_key(plan)["create-vms"].commands
    )


def test_commands_for_vm_with_missing_values_contain_placeholders():
    plan = a_plan(a_node(), vms=(a_vm(name="O'Neil 1", vcpus=None),))

    commands = steps_by_key(plan)["create-vms"].commands

    assert {"$name = 'O''Neil 1'", "Set-VMProcessor -VMName $name -Count <Count>"} <= {*commands}


def test_tagged_vms_get_their_vlan_although_the_first_vm_is_untagged():
    plan = plan_named("example:iscsi-2node-2025")
    vms = tuple(
        replace(vm, highly_available=True, nics=(replace(vm.nics[0], vlan=vlan),))
        for vm, vlan in zip(plan.vms, (0, 120), strict=False)
    )

    step = steps_by_key(replace(plan, vms=vms))["create-vms"]

    assert re.findall(r"-VlanId (\d+)", printed(step)) == ["120"]
