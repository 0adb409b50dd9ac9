"""Tests for individual build scripts: error handling, reruns after corrections, and undo."""

import re
from dataclasses import replace

import pytest

from planner.engine.core.plan import VERSIONS
from planner.engine.documents.build_steps.data_file import data_file
from planner.engine.documents.build_steps.script_files import COMMON
from planner.engine.documents.build_steps.workload.vm_data import TEST_VM
from planner.engine.schema import RecoveryGroup
from tests.build.kits import KITS, small
from tests.build.planned import planned
from tests.designs import DESIGNS
from tests.documents.build_steps.plans import with_dhcp
from tests.documents.build_steps.script_calls import scripts


def test_iscsi_script_prompts_once_for_missing_target_name(delivered):
    """A plan from the quick start form names no iSCSI target.

    That is enough if the array has one target. Here it has two, so the script must ask which to
    use.
    """
    plan = KITS["quick_start"]()
    cluster = delivered(plan)
    cluster.build(until="Connect-iSCSI.ps1")
    cluster.ask("set", name="OtherTarget", value="iqn.2001-05.com.example:test")

    answer = cluster.start("Connect-iSCSI.ps1", "HV01")

    asked = [line for line in cluster.ask("log") if "asked: iSCSI target" in line]
    assert answer["errors"] == []
    assert asked == [
        "HV01: asked: iSCSI target on SAN01 for this cluster "
        "(iqn.2001-05.com.example:array, iqn.2001-05.com.example:test), or 'all'"
    ]
    assert (
        cluster.built()["nodes"]["HV01"]["sessions"] == planned(plan)["nodes"]["HV01"]["sessions"]
    )
    assert "= $null" not in data_file(plan)


def test_iscsi_script_connects_to_the_target_that_each_port_presents(delivered):
    plan = KITS["quick_start"]()
    cluster = delivered(plan)
    cluster.build(until="Connect-iSCSI.ps1")
    ports = [port for array in plan.storage.arrays for port in array.ports]
    targets = {port.address: f"iqn.2001-05.com.example:{port.name.lower()}" for port in ports}
    cluster.ask("set", name="Alive", value=targets)

    answer = cluster.start("Connect-iSCSI.ps1", "HV01")

    sessions = cluster.built()["nodes"]["HV01"]["sessions"]
    assert answer["errors"] == []
    assert {each.rpartition(", ")[2] for each in sessions} == set(targets.values())


def test_iscsi_script_uses_chap_for_discovery_if_the_array_requires_it(delivered):
    plan = KITS["quick_start"]()
    cluster = delivered(plan)
    cluster.build(until="Connect-iSCSI.ps1")
    cluster.ask("set", name="DiscoveryNeedsChap", value=True)

    answer = cluster.start("Connect-iSCSI.ps1", "HV01")

    assert "ONEWAYCHAP" in data_file(plan)
    assert answer["errors"] == []
    assert (
        cluster.built()["nodes"]["HV01"]["sessions"] == planned(plan)["nodes"]["HV01"]["sessions"]
    )


@pytest.mark.parametrize("kit", ["iscsi", "vendor_team_2008r2"])
def test_corrected_ip_address_and_gateway_replace_old_values(delivered, kit):
    plan = KITS[kit]()
    cluster = delivered(plan)
    cluster.build(until="Test-live-migration.ps1")
    node = plan.nodes[0].name
    before = cluster.built()["nodes"][node]
    old = before["addresses"][-1].partition(": ")[2].partition("/")[0]
    gateway = before["gateways"][0].partition(": ")[2]

    cluster.correct(f"'{old}'", "'10.99.0.9'")
    cluster.correct(f"'{gateway}'", "'10.99.0.1'")
    answer = cluster.start("Set-IP-addresses.ps1", node)

    after = cluster.built()["nodes"][node]
    assert answer["errors"] == []
    assert after["addresses"] == sorted(
        each.replace(f" {old}/", " 10.99.0.9/") for each in before["addresses"]
    )
    assert after["gateways"] == [each.replace(gateway, "10.99.0.1") for each in before["gateways"]]


def test_name_availability_check_allows_dns_record_that_resolves_to_planned_address(delivered):
    plan = KITS["iscsi"]()
    cluster = delivered(plan)
    cluster.ask("set", name="Records", value={"HV01": "10.30.10.21", "HV02": "10.1.1.1"})

    answer = cluster.start("Check-free-names.ps1", "DC")

    assert answer["errors"] == ["1 of the planned names and addresses are already in use."]
    assert answer["said"] == ["HV02 resolves to an address that is not in the plan: 10.1.1.1"]


def test_name_availability_check_allows_dns_record_of_a_node_that_uses_dhcp(delivered):
    cluster = delivered(with_dhcp(KITS["iscsi"]()))
    cluster.ask("set", name="Records", value={"HV01": "10.30.10.150"})

    assert cluster.start("Check-free-names.ps1", "DC")["errors"] == []


def test_drain_on_2008_r2_moves_the_vms_back(delivered):
    plan = next(plan for kit in KITS.values() if (plan := kit()).windows_server == "2008r2")
    cluster = delivered(small(plan, vms=2))
    cluster.build(until="Test-drain.ps1")
    before = cluster.ask("state")

    for node in cluster.plan.nodes:
        assert cluster.start("Test-drain.ps1", node.name, Node=node.name)["errors"] == []
        assert cluster.ask("state") == before


def test_node_comparison_ignores_different_nic_names(delivered):
    """In a switchless cluster, each node names its ports after the other nodes."""
    cluster = delivered(small(DESIGNS["switchless_three_2022"](), nodes=3))

    cluster.build(until="Compare-nodes.ps1")
    answer = cluster.start("Compare-nodes.ps1", cluster.plan.nodes[0].name)

    assert answer["errors"] == []


def test_wwpn_check_fails_when_planned_wwpn_is_not_on_node(delivered):
    cluster = delivered(KITS["fibre_channel"]())
    node = cluster.plan.nodes[0]
    cluster.build(until="Check-WWPNs.ps1")
    assert cluster.start("Check-WWPNs.ps1", node.name)["errors"] == []

    cluster.correct(node.hbas[0].wwpn.replace(":", ""), "21000024ffffffff")
    (error,) = cluster.start("Check-WWPNs.ps1", node.name)["errors"]

    assert error.startswith("This node is missing 1 of its planned WWPNs.")


def test_script_fails_when_external_program_fails(delivered):
    cluster = delivered(KITS["vendor_team_2008r2"]())
    cluster.build(until="Set-IP-addresses.ps1")
    cluster.ask("set", name="Interrupt", value=1)

    (error,) = cluster.start("Set-IP-addresses.ps1", "MUC-HV01")["errors"]

    assert "failed with exit code 1: Interrupted: netsh" in error


def test_scripts_refuse_to_run_in_powershell_7_on_windows(delivered):
    cluster = delivered(KITS["iscsi"]())
    common = cluster.file(COMMON)
    here = common.read_text("utf-8-sig").replace("$IsWindows", "$IsLinux")
    common.write_text(here, "utf-8-sig")

    (error,) = cluster.start("Rename-computer.ps1", "HV01")["errors"]

    assert "Use Windows PowerShell" in error


@pytest.mark.everyday
def test_address_script_warns_before_cutting_off_connection(delivered):
    """The NIC already has an address from DHCP, which the planned address will replace."""
    cluster = delivered(KITS["iscsi"]())
    cluster.build(until="Set-temporary-address.ps1")
    cluster.ask("set", name="Lease", value="10.9.9.9")

    local = cluster.start("Set-temporary-address.ps1", "HV01")
    cluster.ask("set", name="Session", value="RDP-Tcp#0")
    remote = cluster.start("Set-temporary-address.ps1", "HV02", typed="n\n")

    warning = "This change will disconnect 10.9.9.9 on SET-1."
    assert (local["errors"], local["said"]) == ([], [warning])
    assert remote["errors"] == [
        "The change was canceled. Run the script at the console or through the BMC."
    ]
    assert (remote["said"], remote["changes"]) == ([warning], 0)


@pytest.mark.everyday
def test_virtual_switch_and_ip_scripts_warn_which_ip_addresses_will_lose_connectivity(delivered):
    cluster = delivered(small(KITS["iscsi"](), nodes=1))
    cluster.build(until="Create-virtual-switches.ps1")

    made = cluster.start("Create-virtual-switches.ps1", "HV01")
    again = cluster.start("Create-virtual-switches.ps1", "HV01")
    addresses = cluster.start("Set-IP-addresses.ps1", "HV01", Undo=True)
    assert cluster.start("Set-IP-addresses.ps1", "HV01")["errors"] == []
    removed = cluster.start("Create-virtual-switches.ps1", "HV01", Undo=True)

    assert made["said"] == ["This change will disconnect 10.30.10.21 on SET-1."]
    assert again["said"] == []
    assert "This change will disconnect 10.30.21.21 on iSCSI-A." in addresses["said"]
    assert [line for line in removed["said"] if "10.30.10.21 on vEthernet (Management)" in line]


def test_ip_address_script_succeeds_with_unplugged_nic(delivered):
    cluster = delivered(small(KITS["iscsi"](), nodes=1))
    cluster.build(until="Set-IP-addresses.ps1")
    cluster.ask("set", name="Unplugged", value="iSCSI-A")

    assert cluster.start("Set-IP-addresses.ps1", "HV01")["errors"] == []


def test_ipv6_address_is_assigned_once_to_unplugged_nic(delivered):
    cluster = delivered(small(KITS["iscsi"](), nodes=1))
    cluster.correct("10.30.21.21", "fd00:21::21")
    cluster.build(until="Set-IP-addresses.ps1")
    cluster.ask("set", name="Unplugged", value="iSCSI-A")

    for _ in range(2):
        assert cluster.start("Set-IP-addresses.ps1", "HV01")["errors"] == []

    assert cluster.ask("built")["nodes"]["HV01"]["addresses"].count("iSCSI-A: fd00:21::21/24") == 1


@pytest.mark.parametrize(("seconds", "errors"), [(40, 0), (400, 1)])
def test_switch_script_waits_for_new_nics_until_timeout(delivered, seconds, errors):
    cluster = delivered(small(KITS["iscsi"](), nodes=1))
    cluster.build(until="Create-virtual-switches.ps1")
    cluster.ask("set", name="Slow", value=seconds)

    answer = cluster.start("Create-virtual-switches.ps1", "HV01")

    assert len(answer["errors"]) == errors
    addresses = cluster.built()["nodes"]["HV01"]["addresses"]
    assert ("vEthernet (Management): 10.30.10.21/24" in addresses) == (not errors)


def test_rerunning_network_scripts_does_not_restart_nics(delivered):
    cluster = delivered(small(KITS["storage_spaces_direct"](), nodes=1))
    cluster.build(until="Clear-drives.ps1")
    node = cluster.plan.nodes[0].name
    before = len(cluster.ask("log"))

    for script in ("Set-IP-addresses.ps1", "Configure-RDMA.ps1"):
        assert cluster.start(script, node)["errors"] == []

    restarts = ("Set-NetAdapter ", "AdvancedProperty", "Enable-NetAdapter")
    assert not [line for line in cluster.ask("log")[before:] if any(e in line for e in restarts)]


@pytest.mark.very_slow
def test_roce_priorities_can_be_swapped_and_undone(delivered):
    cluster = delivered(small(KITS["storage_spaces_direct"](), nodes=1))
    cluster.build(until="Configure-RDMA.ps1")
    node = cluster.plan.nodes[0].name
    lossless = []

    def configure(**parameters):
        assert cluster.start("Configure-RDMA.ps1", node, **parameters)["errors"] == []
        lossless.append(cluster.built()["nodes"][node]["lossless"])

    configure()
    cluster.correct("SmbPriority = 3", "SmbPriority = 7")
    cluster.correct("HeartbeatPriority = 7", "HeartbeatPriority = 3")
    configure()
    configure(Undo=True)

    assert lossless == [[3], [7], []]


def test_rdma_check_includes_connections_to_nodes_at_unplanned_ip_addresses(delivered):
    """Some nodes are reached at a DHCP address that is not in the plan, and must still be checked.

    The connection to the domain controller must not be checked, because it never uses RDMA.
    """
    cluster = delivered(KITS["storage_spaces_direct"]())
    cluster.build(until="Check-RDMA.ps1")
    node = cluster.plan.nodes[0].name

    cluster.ask("set", name="UsesRdma", value=False)
    slow = cluster.start("Check-RDMA.ps1", node)
    cluster.ask("set", name="UsesRdma", value=True)
    cluster.ask("set", name="ReachedAt", value="169.254.7.7")
    fast = cluster.start("Check-RDMA.ps1", node)

    assert slow["errors"] == ["2 of 2 connections do not use RDMA."]
    assert (fast["errors"], fast["said"][-1:]) == ([], ["All 2 connections are RDMA-capable."])


@pytest.mark.everyday
def test_clear_drives_script_lists_drive_contents_before_wiping(delivered):
    cluster = delivered(small(KITS["storage_spaces_direct"](), nodes=1))
    cluster.build(until="Clear-drives.ps1")
    node = cluster.plan.nodes[0].name

    refused = cluster.start("Clear-drives.ps1", node, typed="l\n", Confirm=True)
    wiped = cluster.start("Clear-drives.ps1", node)

    listed = f"1 disks are not empty:\ndisk 1: Simulated disk, {node}-1, 3576 GB, 1 partitions"
    assert (refused["said"], refused["changes"]) == ([listed], 0)
    assert f"Deleting all data on pool Old pool with 1 drives: {node}-2" in wiped["said"]
    assert f"Deleting all data on {listed.partition(chr(10))[2]}" in wiped["said"]


@pytest.mark.everyday
def test_format_script_identifies_each_disk_by_lun(delivered):
    """Two volumes have the same size, so size alone cannot identify a disk."""
    cluster = delivered(small(KITS["iscsi"](), nodes=1))
    cluster.build(until="Format-disks.ps1")

    said = cluster.start("Format-disks.ps1", "HV01")["said"]

    assert said == [
        f"Formatting LUN {index}, disk {index + 1}: Simulated disk, LUN-{index}, "
        f"{size} GB, 0 partitions"
        for index, size in enumerate((10240, 10240, 10))
    ]


def test_disk_scripts_report_missing_luns(delivered):
    cluster = delivered(small(KITS["iscsi"](), nodes=1))
    cluster.build(until="Check-disks.ps1")
    cluster.ask("set", name="Luns", value=[])

    seen = cluster.start("Check-disks.ps1", "HV01")["said"]
    formatted = cluster.start("Format-disks.ps1", "HV01")["said"]

    assert "Only 0 shared disks are visible on this node, but the plan specifies 3 LUNs." in seen
    assert len([line for line in formatted if line.endswith(" is not formatted yet.")]) == 3


def test_created_vms_get_settings_for_their_application_roles(delivered):
    plan = small(KITS["iscsi"](), vms=3)
    roles = (("exchange",), ("domain_controller",), ("sql_server",))
    vms = tuple(replace(vm, roles=each) for vm, each in zip(plan.vms, roles, strict=True))
    plan = replace(plan, vms=vms)
    cluster = delivered(plan)
    cluster.build(until="Create-VMs.ps1")

    assert cluster.start("Create-VMs.ps1", "HV01")["errors"] == []

    built = cluster.built()["vms"]
    del built[TEST_VM]
    assert built == planned(plan)["vms"]
    assert built[vms[0].name]["stops_by"] == "ShutDown 2"
    assert [each["host_time"] for each in built.values()].count(False) == vms[1].count


def test_created_linux_vms_get_unique_static_mac_addresses_that_survive_reruns(delivered):
    plan = small(KITS["iscsi"](), vms=1)
    windows = replace(plan.vms[0], name="WIN", count=1)
    linux = replace(windows, name="LNX", count=2, guest_os="Debian 12")
    # The script configures a VM that is not a clustered role again on every run.
    local = replace(linux, name="LOCAL", count=1, highly_available=False)
    cluster = delivered(replace(plan, vms=(windows, linux, local)))
    cluster.build(until="Create-VMs.ps1")
    (cluster.folder / "List.ps1").write_text(
        "Get-ClusterNode | ForEach-Object { Get-VM -ComputerName $_.Name } | "
        "ForEach-Object { $_.NetworkAdapters } | "
        "Where-Object { -not $_.DynamicMacAddressEnabled } | "
        'ForEach-Object { Write-Warning "$($_.VMName) $($_.MacAddress)" }',
        "utf-8",
    )

    def create_vms():
        assert cluster.start("Create-VMs.ps1", "HV01")["errors"] == []
        assert cluster.start("Create-VMs.ps1", "HV01", Name=["LOCAL"])["errors"] == []
        return dict(line.split() for line in cluster.start("List.ps1", "HV01")["said"])

    addresses = create_vms()

    assert set(addresses) == {"LNX-1", "LNX-2", "LOCAL"}
    assert len(set(addresses.values())) == 3
    assert all(re.fullmatch("02[0-9A-F]{10}", each) for each in addresses.values())
    assert create_vms() == addresses


def test_replica_script_enables_replication_once_per_vm(delivered):
    plan = small(KITS["iscsi"](), vms=2)
    sql, other = plan.vms
    sql = replace(sql, count=1, roles=("sql_server",))
    group = RecoveryGroup(name="All", lost_minutes=5, method="hyper_v_replica")
    cluster = delivered(replace(plan, vms=(sql, other), recovery=(group,)))
    cluster.build(until="Copy-VMs-to-other-site.ps1")

    answers = [
        cluster.start("Copy-VMs-to-other-site.ps1", "HV01", Server="hvr.example", **undo)
        for undo in ({}, {}, {"Undo": True})
    ]

    log = [line for line in cluster.ask("log") if "Enable-VMReplication" in line]
    assert [answer["errors"] for answer in answers] == [[], [], []]
    assert len(log) == 1 + other.count
    assert [answer["changes"] > 0 for answer in answers] == [True, False, True]


def test_rerunning_placement_script_configures_vms_created_since_first_run(delivered):
    plan = small(KITS["iscsi"](), vms=2)
    first, second = (
        replace(vm, anti_affinity="both", depends_on=after)
        for vm, after in zip(plan.vms, ((), (plan.vms[0].name,)), strict=True)
    )
    cluster = delivered(replace(plan, vms=(first, second)))
    cluster.build(until="Create-VMs.ps1")

    assert cluster.start("Create-VMs.ps1", "HV01", Name=["Test"])["errors"] == [
        "These VMs are not in the plan: Test"
    ]
    assert cluster.start("Create-VMs.ps1", "HV01", Name=[second.name])["errors"] == []
    early = cluster.start("Set-VM-placement.ps1", "HV01")
    moved = cluster.start("Test-live-migration.ps1", "HV01")
    assert cluster.start("Create-VMs.ps1", "HV01")["errors"] == []
    late = cluster.start("Set-VM-placement.ps1", "HV01")

    assert (early["errors"], moved["errors"], late["errors"]) == ([], [], [])
    assert early["said"] == [
        f"Run this script again after you add these VMs to the cluster: {first.name}"
    ]
    assert late["said"] == []
    assert [line for line in cluster.ask("log") if "Add-ClusterGroupSetDependency" in line]


def test_live_migration_test_script_starts_named_vm_before_migrating_it(delivered):
    """Only running VMs can live migrate, so the script picks a running VM if none is named."""
    cluster = delivered(small(KITS["workgroup_2025"](), vms=1))
    cluster.build(until="Test-live-migration.ps1")
    node = cluster.plan.nodes[0].name
    *_, second = sorted(cluster.built()["vms"])

    named = cluster.start("Test-live-migration.ps1", node, Name=second)
    chosen = cluster.start("Test-live-migration.ps1", node)

    assert (named["errors"], chosen["errors"]) == ([], [])
    assert all(line.startswith(f"{second} was live migrated to ") for line in chosen["said"])


def test_iscsi_script_fails_for_node_without_planned_sessions(delivered):
    plan = KITS["iscsi"]()
    arrays = tuple(replace(array, ports=()) for array in plan.storage.arrays)
    cluster = delivered(replace(plan, storage=replace(plan.storage, arrays=arrays)))
    cluster.build(until="Connect-iSCSI.ps1")

    (error,) = cluster.start("Connect-iSCSI.ps1", "HV01")["errors"]

    assert "The plan has no iSCSI sessions for HV01" in error


def test_failed_drain_does_not_leave_node_paused(delivered):
    cluster = delivered(small(KITS["iscsi"](), vms=1))
    cluster.build(until="Test-drain.ps1")
    finished = cluster.ask("state")
    cluster.ask("set", name="Stuck", value=cluster.plan.vms[0].name)

    answer = cluster.start("Test-drain.ps1", "HV01", Node=cluster.plan.nodes[0].name)

    assert len(answer["errors"]) == 1
    assert cluster.ask("state") == finished


def test_undo_removes_workgroup_cluster_and_trusted_hosts(delivered):
    plan = KITS["workgroup_2025"]()
    cluster = delivered(plan)
    cluster.build(until="Set-cluster-networks.ps1")
    first = plan.nodes[0].name

    removed = cluster.start("Create-cluster.ps1", first, Undo=True, typed="y\n")
    undone = cluster.start("Prepare-workgroup.ps1", first, Undo=True)

    assert (removed["errors"], undone["errors"]) == ([], [])
    assert cluster.built()["name"] is None
    assert cluster.built()["nodes"][first]["trusted"] == "backup01"


def test_nic_team_with_several_vlans_gets_interface_per_vlan(delivered):
    plan = KITS["sas"]()
    host = next(each.interface for each in plan.connections if each.team)
    other = next(n for n in plan.networks if n.name != host.network and n.subnet)
    moved = tuple(
        replace(
            node,
            interfaces=tuple(
                replace(each, via=host.via) if each.network == other.name else each
                for each in node.interfaces
            ),
        )
        for node in plan.nodes
    )
    plan = replace(plan, nodes=moved)
    cluster = delivered(plan)
    cluster.build(until="Create-virtual-switches.ps1")
    for node in plan.nodes:
        assert cluster.start("Create-virtual-switches.ps1", node.name)["errors"] == []

    built, wanted = (found["nodes"] for found in (cluster.built(), planned(plan)))
    assert {name: each["addresses"] for name, each in built.items()} == {
        name: each["addresses"] for name, each in wanted.items()
    }


def test_all_build_scripts_pass_powershell_static_check(simulation):
    # Most texts are the same in several versions.
    texts = {
        text: (name, version) for version in VERSIONS for name, text in scripts(version).items()
    }

    faults = {
        name: simulation.ask("faults", script=text, common=scripts(version)[COMMON])
        for text, (name, version) in texts.items()
    }

    assert {name: each for name, each in faults.items() if each} == {}


def test_static_check_reports_variable_that_is_never_set(simulation):
    assert simulation.ask("faults", script='$own = 1; "Remove $own?"', common="") == [
        "line 1: $own? is never set"
    ]


def test_failed_network_atc_intent_is_retried_on_rerun(delivered):
    cluster = delivered(KITS["network_atc"]())
    cluster.build(until="Add-network-intents.ps1")
    node = cluster.plan.nodes[1].name
    taken = "New-VMSwitch -Name Old -NetAdapterName Port1 -AllowManagementOS $false"
    (cluster.folder / "Take.ps1").write_text(taken, "utf-8")
    (cluster.folder / "Free.ps1").write_text("Remove-VMSwitch -Name Old -Force", "utf-8")

    assert cluster.start("Take.ps1", node)["errors"] == []
    (failed,) = cluster.start("Add-network-intents.ps1", cluster.plan.nodes[0].name)["errors"]
    assert cluster.start("Free.ps1", node)["errors"] == []
    again = cluster.start("Add-network-intents.ps1", cluster.plan.nodes[0].name)

    assert failed == f"Network ATC failed: VM_switch on {node} (AdapterBindingConflict)"
    assert (again["errors"], again["said"][-1]) == ([], "All 2 intents are ready.")
