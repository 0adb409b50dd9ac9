"""Tests for what editions, languages, arrays and guests report on a healthy or a faulty cluster."""

from dataclasses import replace

import pytest

from planner.engine.as_built import compare_with_cluster
from planner.engine.importers.cluster_report import new_plan
from planner.engine.schema import Drive, Site
from tests.support.builders import example
from tests.support.cluster_reports import differences, parsed, report_of, rows

WITH_VMS = example("iscsi-2node-2025")
ISCSI = replace(WITH_VMS, vms=())
S2D = replace(example("s2d-4node-2022"), vms=())
EVALUATION = "HV01 and HV02 run an evaluation edition of Windows Server."


def on_all_nodes(plan, command, **values):
    report = report_of(plan)
    for node in report["nodes"]:
        for each in node[command] if isinstance(node[command], list) else [node[command]]:
            each |= values
    return report


@pytest.mark.parametrize(
    ("reported", "edition", "expected"),
    [
        ("ServerDatacenterCor", "datacenter", []),
        ("ServerDatacenterEval", "datacenter", [EVALUATION]),
        ("ServerStandardEvalCor", "standard", [EVALUATION]),
        ("ServerHyper", "hyper_v_server", []),
        ("ServerSolution", None, ["The edition of HV01 and HV02 (ServerSolution) is not known."]),
    ],
)
def test_edition_is_read_and_evaluation_or_unknown_editions_are_named(reported, edition, expected):
    report = on_all_nodes(ISCSI, "CurrentVersion", EditionID=reported)

    assert new_plan(parsed(report)).edition == edition
    assert differences(replace(ISCSI, edition=edition or "datacenter"), report) == expected


@pytest.mark.parametrize(
    ("total", "data", "correction", "is_ecc"),
    [
        (72, 72, None, True),
        (80, 80, 3, True),
        (64, 64, 6, True),
        (64, 64, 3, False),
        (0, 0, 2, None),
    ],
)
def test_ecc_is_read_from_module_widths_or_the_memory_array(total, data, correction, is_ecc):
    report = on_all_nodes(ISCSI, "Win32_PhysicalMemory", TotalWidth=total, DataWidth=data)
    if correction:
        report["nodes"][0]["Win32_PhysicalMemoryArray"] = [{"MemoryErrorCorrection": correction}]

    assert new_plan(parsed(report)).nodes[0].ecc_memory is is_ecc


def test_firmware_flash_is_not_counted_as_memory():
    report = report_of(ISCSI)
    flash = {"Capacity": 16 << 20, "DataWidth": 8, "TotalWidth": 8}
    report["nodes"][0]["Win32_PhysicalMemory"].append(flash)

    assert differences(ISCSI, report) == []


@pytest.mark.parametrize(("planned", "count"), [("Round Robin", 0), ("Least Queue Depth", 1)])
def test_round_robin_with_subset_is_accepted_for_round_robin(planned, count):
    mpio = replace(ISCSI.storage.mpio, policy=planned)
    plan = replace(ISCSI, storage=replace(ISCSI.storage, mpio=mpio))
    report = report_of(plan)
    report["nodes"][0]["DSM_QueryLBPolicy_V2"] = [{"LoadBalancePolicy": 3}]

    assert len(differences(plan, report)) == count


def test_translated_names_are_no_deviation():
    assert differences(ISCSI, on_all_nodes(ISCSI, "MPIO_DISK_INFO", DsmName="DSM Microsoft")) == []
    report = report_of(S2D)
    for number, each in enumerate(report["cluster"]["Get-ClusterSharedVolume"]):
        each["Name"] = f"群集虚拟磁盘\uff08{each['Name']}\uff09"
        each["FriendlyVolumeName"] = f"C:\\ClusterStorage\\Disk{number}"
    assert differences(S2D, report) == []


@pytest.mark.parametrize(
    ("command", "values"),
    [("Get-PhysicalDisk", {"HealthStatus": "Fehlerfrei"}), ("Get-NetAdapter", {"Status": "Aktiv"})],
)
def test_unknown_status_word_is_listed_as_not_read_instead_of_as_a_fault(command, values):
    result = compare_with_cluster(S2D, parsed(on_all_nodes(S2D, command, **values)))

    assert result.deviations == ()
    assert len(result.not_read) == len(S2D.nodes)


@pytest.mark.parametrize(
    ("plan", "reason", "count"),
    [
        (ISCSI, "VolumeReplicationEnabled", 0),
        (ISCSI, "NoDiskConnectivity, VolumeReplicationEnabled", 0),
        (ISCSI, 6, 0),
        (ISCSI, 1, 1),
        (ISCSI, None, 1),
        (S2D, None, 0),
    ],
    ids=lambda each: getattr(getattr(each, "storage", None), "type", None),
)
def test_block_redirection_is_normal_in_a_pool_and_with_storage_replica(plan, reason, count):
    report = report_of(plan)
    name = report["cluster"]["Get-ClusterSharedVolume"][0]["Name"]
    report["cluster"]["Get-ClusterSharedVolumeState"] = [
        {"Name": name, "Node": plan.nodes[0].name, "StateInfo": "BlockRedirected"}
        | {"BlockRedirectedIOReason": reason}
    ]

    assert len(differences(plan, report)) == count


def test_node_that_lists_no_pool_drives_is_not_read_instead_of_failed():
    report = report_of(S2D)
    report["nodes"][0]["Get-PhysicalDisk"] = []

    result = compare_with_cluster(S2D, parsed(report))

    assert result.deviations == ()
    assert [each.text for each in result.not_read] == ["EHV-S01 did not list any pool drives."]


def test_planned_boot_drives_behind_a_raid_controller_do_not_count_as_failed():
    boot = Drive(name="Boot", media="ssd", size_gib=447, count=2)
    nodes = tuple(replace(each, drives=(boot, *each.drives)) for each in S2D.nodes)

    assert differences(replace(S2D, nodes=nodes), report_of(S2D)) == []


def in_sites(plan, *sites):
    report = report_of(plan)
    report["cluster"]["Get-ClusterFaultDomain"] = [
        *({"Name": name, "Type": "Site"} for name in set(sites)),
        *(
            {"Name": node.name, "Type": "Node", "ParentName": name}
            for node, name in zip(plan.nodes, sites, strict=True)
        ),
    ]
    return report


def with_sites(*sites):
    nodes = tuple(replace(n, site=site) for n, site in zip(ISCSI.nodes, sites, strict=True))
    return replace(ISCSI, nodes=nodes, sites=tuple(Site(name=e) for e in sorted({*sites} - {None})))


@pytest.mark.parametrize(
    ("planned", "reported", "is_same"),
    [
        ((None, None), ("Site 10.30.10.0/24",) * 2, True),
        (("Berlin", "Berlin"), ("Site Default-First-Site-Name",) * 2, True),
        (("Berlin", "Bonn"), ("Site 10.1.0.0/24", "Site 10.2.0.0/24"), True),
        (("Berlin", "Bonn"), ("Site 10.1.0.0/24",) * 2, False),
        (("Berlin", "Bonn"), ("Bonn", "Berlin"), False),
    ],
)
def test_site_that_windows_created_is_matched_by_its_nodes(planned, reported, is_same):
    plan = with_sites(*planned)

    assert (differences(plan, in_sites(plan, *reported)) == []) is is_same


@pytest.mark.parametrize(("name", "count"), [("Site 10.30.10.0/24", 0), ("Berlin", 1)])
def test_new_plan_omits_a_single_site_that_windows_created(name, count):
    assert len(new_plan(parsed(in_sites(ISCSI, name, name))).sites) == count


@pytest.mark.parametrize(
    ("planned", "reported", "found"),
    [
        ("Windows 11", {"OSName": "Windows 10 Enterprise"}, None),
        ("Windows 11", {"OSName": "Windows 10 Pro", "OSBuildNumber": "22631"}, None),
        ("Windows 11", {"OSName": "Windows 10 Pro", "OSBuildNumber": "19045"}, "Windows 10 Pro"),
        ("Windows 10", {"OSName": "Windows 10 Pro", "OSBuildNumber": "26100"}, "Windows 11 Pro"),
        ("Ubuntu 24.04 LTS", {"OSName": "Ubuntu"}, None),
        ("Ubuntu 24.04 LTS", {"OSName": "Ubuntu", "OSMajorVersion": "22.04"}, "Ubuntu 22.04"),
        ("RHEL 9", {"OSName": "Red Hat Enterprise Linux", "OSMajorVersion": "9.4"}, None),
        ("Other Linux (64-bit)", {"OSName": "Debian GNU/Linux", "OSMajorVersion": "12"}, None),
    ],
)
def test_guest_os_is_read_with_its_version(planned, reported, found):
    vm = replace(WITH_VMS.vms[0], guest_os=planned, depends_on=())
    plan = replace(ISCSI, vms=(vm,))
    report = report_of(plan)
    rows(report, "Get-VM")[0].update(reported)

    texts = [each.text for each in compare_with_cluster(plan, parsed(report)).deviations]

    assert texts == ([f"{vm.name} runs {found}."] if found else [])


def with_rules(is_enforced, **values):
    properties = replace(WITH_VMS.cluster.properties, enforced_anti_affinity=is_enforced)
    plan = replace(WITH_VMS, cluster=replace(WITH_VMS.cluster, properties=properties))
    report = report_of(plan)
    report["cluster"]["Get-Cluster"]["ClusterEnforcedAntiAffinity"] = 0
    for rule in report["cluster"]["Get-ClusterAffinityRule"]:
        del rule["SoftAntiAffinity"]
        rule |= values
    return compare_with_cluster(plan, parsed(report))


@pytest.mark.parametrize(
    ("planned", "soft", "expected"),
    [
        (False, 1, []),
        (False, 0, ["Anti-affinity is enforced."]),
        (None, None, ["Anti-affinity is enforced."]),
        (True, 0, []),
        (True, 1, ["Anti-affinity is not enforced for all groups."]),
    ],
)
def test_affinity_rule_is_enforced_unless_it_is_soft(planned, soft, expected):
    deviations = with_rules(planned, SoftAntiAffinity=soft).deviations

    assert [each.text for each in deviations] == expected
    assert all(each.needs_action for each in deviations)


def test_report_from_the_first_script_version_leaves_enforcement_open():
    result = with_rules(False)

    assert result.deviations == ()
    assert [each.text for each in result.not_read] == [
        "The report does not say whether the affinity rules (sql and web) are enforced."
    ]


def with_last_node_down(plan, address=None):
    report, node = report_of(plan), plan.nodes[-1]
    report["nodes"][-1] = {"name": node.name, "unreachable": "Off."}
    report["cluster"]["Get-ClusterNode"][-1] |= {"State": "Down", "BuildNumber": 0}
    report["cluster"]["Get-ClusterNetworkInterface"] = [
        {"Node": node.name, "Ipv4Addresses": [each.address]} for each in node.interfaces
    ]
    if address:
        report["cluster"]["Get-ClusterNetworkInterface"][0]["Ipv4Addresses"] = [address]
    return report


def test_new_plan_notes_the_addresses_and_pool_size_that_the_cluster_knows_of_a_down_node():
    report = with_last_node_down(S2D)
    report["cluster"]["Get-StoragePool"] = [{"FriendlyName": "S2D", "Size": 100 << 40}]

    notes = " ".join(new_plan(parsed(report)).notes.split())

    assert "EHV-S04 has the IP addresses 10.60.10.24, 10.60.71.24 and 10.60.72.24." in notes
    assert "reports a storage pool of 102,400 GiB" in notes


def test_down_node_gets_no_windows_version_of_its_own():
    plan = new_plan(parsed(with_last_node_down(ISCSI)))

    assert plan.node_versions == new_plan(parsed(report_of(ISCSI))).node_versions


def test_address_of_a_down_node_is_compared_as_the_cluster_lists_it():
    assert differences(ISCSI, with_last_node_down(ISCSI)) == [
        "HV02 is down.",
        "HV02 did not respond: Off.",
    ]
    assert (
        "IP address 10.30.10.99" in differences(ISCSI, with_last_node_down(ISCSI, "10.30.10.99"))[1]
    )


def test_other_edition_is_not_reported_for_a_down_node():
    report = with_last_node_down(ISCSI)
    report["nodes"][0]["CurrentVersion"]["EditionID"] = "ServerStandard"

    deviations = compare_with_cluster(ISCSI, parsed(report)).deviations

    assert [each.subject for each in deviations] == ["nodes/HV02", ""]
    assert deviations[0].text == "HV02 is down."
