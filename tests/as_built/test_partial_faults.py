"""Tests for faults that affect only one volume, disk, NIC or role, and for what resembles them."""

from dataclasses import replace

import pytest

from planner.engine.as_built import compare_with_cluster
from tests.support.builders import example
from tests.support.cluster_reports import differences, parsed, report_of, rows

WITH_VMS = example("iscsi-2node-2025")
ISCSI = replace(WITH_VMS, vms=())
S2D = replace(example("s2d-4node-2022"), vms=())
NO_PATHS = "HV02 can access CSV01 only through another node (redirected I/O)."
TURNED_ON = "Redirected access is turned on for CSV01."
FILTERED = "An incompatible filter driver causes redirected I/O for CSV01 on HV02."
UNAVAILABLE = "CSV01 is unavailable on HV02."


def with_volume_state(plan, state, file_system=0, block=0):
    report = report_of(plan)
    report["cluster"]["Get-ClusterSharedVolumeState"] = [
        {
            "Name": report["cluster"]["Get-ClusterSharedVolume"][0]["Name"],
            "Node": plan.nodes[1].name,
            "StateInfo": state,
            "FileSystemRedirectedIOReason": file_system,
            "BlockRedirectedIOReason": block,
        }
    ]
    return report


@pytest.mark.sampled(1)
@pytest.mark.parametrize(
    ("state", "file_system", "block", "expected"),
    [
        ("FileSystemRedirected", "UserRequest", "NotBlockRedirected", [TURNED_ON]),
        (3, 33, 0, [TURNED_ON]),
        ("FileSystemRedirected", "IncompatibleFileSystemFilter", 0, [FILTERED]),
        (3, 4, 0, [FILTERED]),
        ("FileSystemRedirected", "FileSystemReFs", "NoDiskConnectivity", [NO_PATHS]),
        ("Unavailable", 0, 0, [UNAVAILABLE]),
        (0, 0, 0, [UNAVAILABLE]),
        ("FileSystemRedirected", "IncompatibleFileSystemFilter, FileSystemReFs", 0, []),
        ("FileSystemRedirected", "BitLockerInitializing", None, []),
        ("FileSystemRedirected", "FileSystemTiering", 3, []),
        ("FileSystemRedirected", "FileSystemReFs", 5, []),
        ("Unavailable", 0, "VolumeReplicationEnabled", []),
    ],
)
def test_volume_state_is_judged_by_its_reasons(state, file_system, block, expected):
    assert differences(ISCSI, with_volume_state(ISCSI, state, file_system, block)) == expected


def test_refs_volume_in_storage_spaces_direct_needs_no_disk_connection():
    assert differences(S2D, with_volume_state(S2D, 3, "FileSystemReFs", "NoDiskConnectivity")) == []


def test_unavailable_volume_is_not_reported_for_a_down_node():
    report = with_volume_state(ISCSI, "Unavailable")
    report["cluster"]["Get-ClusterNode"][1]["State"] = "Down"

    assert UNAVAILABLE not in differences(ISCSI, report)


def test_unavailable_volume_can_be_a_storage_replica_destination():
    report = with_volume_state(ISCSI, "Unavailable")
    report["cluster"]["Get-ClusterResource"].append({"ResourceType": "Storage Replica"})

    assert differences(ISCSI, report) == []


@pytest.mark.parametrize(
    ("policies", "expected"),
    [
        ([3, 3, 1], ["1 of 3 MPIO disks on HV02 uses Fail Over Only."]),
        ([4, 3, 3, 3, 4], ["2 of 5 MPIO disks on HV02 use Least Queue Depth."]),
        ([3, 3, 2], []),
        ([2, 3], []),
        ([0, 0, 3], []),
    ],
)
def test_load_balance_policy_is_compared_for_each_disk(policies, expected):
    report = report_of(ISCSI)
    report["nodes"][1]["DSM_QueryLBPolicy_V2"] = [{"LoadBalancePolicy": e} for e in policies]

    assert differences(ISCSI, report) == expected


def with_sr_iov(plan):
    nodes = [replace(n, nics=tuple(replace(e, sr_iov=True) for e in n.nics)) for n in plan.nodes]
    switches = tuple(replace(each, sr_iov=True) for each in plan.virtual_switches)
    return replace(plan, nodes=tuple(nodes), virtual_switches=switches)


@pytest.mark.parametrize(
    ("plan", "support", "is_fault"),
    [
        (with_sr_iov(ISCSI), "NoOscSupport", True),
        (with_sr_iov(ISCSI), "MissingAcs", True),
        (with_sr_iov(ISCSI), "Supported", False),
        (with_sr_iov(ISCSI), "Unknown", False),
        (ISCSI, "NoOscSupport", False),
    ],
)
def test_blocked_sr_iov_is_reported_if_a_switch_uses_it(plan, support, is_fault):
    report = report_of(plan)
    report["nodes"][1]["Get-NetAdapterSriov"][0] |= {"Enabled": True, "SriovSupport": support}

    text = f"SET-1 on HV02 cannot use SR-IOV (status: {support})."
    assert differences(plan, report) == ([text] if is_fault else [])


@pytest.mark.parametrize("has_failed", [False, True])
def test_nic_that_is_not_listed_as_capable_has_no_sr_iov(has_failed):
    plan = with_sr_iov(ISCSI)
    report = report_of(plan)
    del report["nodes"][1]["Get-NetAdapterSriov"][0]
    if has_failed:
        report["nodes"][1]["problems"] = [{"reading": "Get-NetAdapterSriov", "message": "Denied."}]

    texts = [each.text for each in compare_with_cluster(plan, parsed(report)).deviations]

    assert texts == ([] if has_failed else ["“SR-IOV” is turned off for SET-1 on HV02."])


@pytest.mark.parametrize("count", [1, 2])
def test_other_order_of_dns_servers_is_a_routine_change(count):
    report = report_of(ISCSI)
    for node in report["nodes"][:count]:
        for each in node["Get-DnsClientServerAddress"]:
            each["ServerAddresses"] = each["ServerAddresses"][::-1]

    result = compare_with_cluster(ISCSI, parsed(report))

    assert result.deviations == ()
    assert ["different order" in each.text for each in result.normal] == [True]


@pytest.mark.parametrize("is_node_down", [False, True])
def test_role_of_another_vm_with_the_same_name_does_not_make_a_vm_highly_available(is_node_down):
    vm = replace(WITH_VMS.vms[0], depends_on=())
    plan = replace(ISCSI, vms=(vm,))
    report = report_of(plan)
    rows(report, "Get-VM")[0].update(Id="{1}", IsClustered=False)
    if is_node_down:  # the clustered VM can be on that node
        report["nodes"][1] = {"name": "HV02", "unreachable": "Off."}

    is_reported = f"{vm.name} is not highly available." in differences(plan, report)

    assert is_reported is not is_node_down


def test_leftover_role_does_not_replace_the_settings_of_the_current_role():
    plan = replace(ISCSI, vms=(replace(WITH_VMS.vms[0], depends_on=()),))
    report = report_of(plan)
    groups = report["cluster"]["Get-ClusterGroup"]
    role = next(each for each in groups if each.get("VmID"))
    groups.append(role | {"VmID": "{1}", "Priority": 0})
    role["Name"] += " (1)"

    assert differences(plan, report) == []


def test_unlike_nic_that_rules_out_network_atc_is_no_improvement():
    plan = replace(S2D, windows_server="2025", network_setup=None)
    report = report_of(plan)
    report["nodes"][0]["Get-NetAdapter"][2]["InterfaceDescription"] = "Mellanox ConnectX-5 Adapter"

    result = compare_with_cluster(plan, parsed(report))

    assert result.deviations
    assert result.better == ()
