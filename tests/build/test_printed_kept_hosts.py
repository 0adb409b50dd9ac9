"""Tests that follow the printed steps for kept standalone hosts, from the first to the last."""

import pytest

from planner.engine.documents.build_steps.psd1 import write
from tests.build.engineer_on_site import CommandError
from tests.build.planned import planned
from tests.build.reusing_engineer import ReusingEngineer
from tests.support.generated import EXHAUSTIVE
from tests.support.kept_hosts import HOST, one_kept_host, with_older_guests

pytestmark = pytest.mark.everyday

# What a migration itself has to do on a host. Nothing here restarts it or touches its networks.
MIGRATION_COMMANDS = {
    "Add-ClusterVirtualMachineRole", "Compare-VM", "Copy-Item", "Enable-VMMigration",
    "Export-Clixml", "Export-VM", "Import-Clixml", "Install-WindowsFeature", "Move-VM", "New-Item",
    "Set-Content", "Set-VM", "Set-VMHost", "Set-VMNetworkAdapter", "Set-VMProcessor", "Start-VM",
    "Stop-VM",
}  # fmt: skip
SITES = {
    "one host and a new server": {},
    "three hosts on Fibre Channel": {
        "hosts": [HOST | {"name": "HOST1 to HOST3"}],
        "nodes": 3,
        "vms": "9 x 2/40/150",
        "storage": "Fibre Channel",
    },
    "two hosts on SAS": {"hosts": [HOST | {"name": "HOST1 to HOST2"}], "storage": "SAS"},
    "a workgroup host": {"hosts": [HOST | {"in_domain": False}], "vms": "3 x 2/8/150"},
    "a retired host and SMB": {
        "hosts": [HOST, HOST | {"name": "HOST2", "becomes_node": False}],
        "storage": "SMB",
    },
    "direct cables": {"storage": "iSCSI, direct", "vms": "2 x 2/8/150"},
    "two new servers": {"nodes": 3, "vms": "3 x 2/8/150"},
}


@pytest.mark.parametrize("site", list(SITES) if EXHAUSTIVE else list(SITES)[:1])
def test_printed_commands_turn_the_hosts_into_the_planned_cluster(delivered, site):
    plan = one_kept_host(**SITES[site])
    cluster = delivered(plan)
    engineer = ReusingEngineer(cluster)
    guest_data = engineer.running(engineer.hosts)

    for host in engineer.hosts:
        cluster.alter("foreach ($vm in $Here.VMs) { $vm.Version = '9.0' }", host)

    engineer.carry_out()

    if engineer.change.find("change_settings.compatibility"):
        assert set(engineer.running(engineer.nodes, "mode").values()) == {"CommonClusterFeatureSet"}
    built = cluster.built()
    nodes = {name: built["nodes"][name] for name in engineer.nodes}
    assert built | {"nodes": nodes, "vms": {}} == planned(plan) | {"vms": {}}
    assert engineer.running(engineer.nodes) == guest_data
    assert all(engineer.running(engineer.nodes, "priority").values())
    changes = (line.partition(": ") for line in cluster.ask("log") if ": asked:" not in line)
    on_hosts = {call.split()[0] for computer, _, call in changes if computer in engineer.hosts}
    assert "Stop-VM" in on_hosts or "Move-VM" in on_hosts
    assert on_hosts <= MIGRATION_COMMANDS


def test_restart_makes_only_the_chosen_mac_addresses_static(delivered):
    cluster = delivered(with_older_guests(one_kept_host(vms="2 x 2/8/150")))
    engineer = ReusingEngineer(cluster)
    vms = list(engineer.running(engineer.hosts))
    engineer.answers["<VMs to restart>"] = write(vms)
    engineer.answers["<VMs that need a static MAC address>"] = write(vms[:1])

    for _ in range(2):  # The second run finds nothing left to change.
        engineer.do(cluster.step("enable-compatibility"))

    calls = [line.split()[1] for line in cluster.ask("log")]
    assert (calls.count("Stop-VM"), calls.count("Set-VMNetworkAdapter")) == (2, 1)


def test_check_before_erasure_stops_at_any_vm_and_on_another_computer(delivered):
    cluster = delivered(one_kept_host(vms="1 x 2/8/150"))
    engineer = ReusingEngineer(cluster)
    check = cluster.step("confirm-empty:HV02")
    cluster.alter("$Here.VMs[0].State = 'Off'", "HOST1")

    with pytest.raises(CommandError, match="Do not erase this host"):
        engineer.do(check)
    with pytest.raises(CommandError, match="Wrong host"):
        engineer.do(check, ["HV01"])
