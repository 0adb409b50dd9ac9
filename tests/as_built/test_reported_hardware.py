"""Tests that the names and defaults of real drivers and firmware are not taken for drift."""

from dataclasses import replace

import pytest

from planner.engine.importers.cluster_report import new_plan
from planner.engine.importers.cluster_report.model_names import same_nic
from tests.support.builders import example
from tests.support.cluster_reports import differences, parsed, report_of, rows

S2D = replace(example("s2d-4node-2022"), vms=())
ISCSI = replace(example("iscsi-2node-2025"), vms=())
PLACEHOLDERS = [f"fec0:0:0:ffff::{number}" for number in (1, 2, 3)]


def with_driver_defaults(plan):
    report = report_of(plan)
    for each in (*rows(report, "Get-NetAdapterRdma"), *rows(report, "Get-NetAdapterSriov")):
        each["Enabled"] = True
    for node in report["nodes"]:
        node["Get-NetAdapterAdvancedProperty"] += [
            {"Name": each["Name"], "RegistryKeyword": "*NetworkDirectTechnology"}
            | {"RegistryValue": ["4"]}
            for each in node["Get-NetAdapterRdma"]
        ]
    return report


@pytest.mark.parametrize("plan", [S2D, ISCSI], ids=["teamed", "iscsi"])
def test_sr_iov_and_rdma_that_nothing_uses_are_no_deviation(plan):
    assert differences(plan, with_driver_defaults(plan)) == []


def test_unplanned_rdma_is_reported_if_a_virtual_nic_uses_it():
    report = with_driver_defaults(S2D)
    report["nodes"][0]["Get-NetAdapterRdma"].append(
        {"Name": "vEthernet (Management)", "Enabled": True}
    )

    assert differences(S2D, report)[:2] == [
        f"“RDMA” is set to RoCE v2 for {nic} on EHV-S01." for nic in ("LAN1", "LAN2")
    ]


def test_unplanned_rdma_is_reported_on_a_nic_that_carries_smb():
    nodes = [replace(n, nics=tuple(replace(e, rdma="none") for e in n.nics)) for n in S2D.nodes]
    plan = replace(S2D, nodes=tuple(nodes))

    found = [text for text in differences(plan, with_driver_defaults(plan)) if "“RDMA”" in text]

    assert [text.split()[7] for text in found] == ["SMB1", "SMB2"]


def test_nic_without_sr_iov_is_reported_below_a_switch_that_uses_it():
    nodes = [replace(n, nics=tuple(replace(e, sr_iov=True) for e in n.nics)) for n in S2D.nodes]
    switches = tuple(replace(each, sr_iov=True) for each in S2D.virtual_switches)
    plan = replace(S2D, nodes=tuple(nodes), virtual_switches=switches)
    report = report_of(plan)
    for each in report["nodes"][0]["Get-NetAdapterSriov"]:
        each["Enabled"] = each["Name"] == "LAN2"

    assert differences(plan, report) == ["“SR-IOV” is turned off for LAN1 on EHV-S01."]


@pytest.mark.parametrize(
    ("planned", "reported"),
    [
        ("NVIDIA ConnectX-6 Lx 25GbE 2-port", "Mellanox ConnectX-6 Lx Adapter #2"),
        ("NVIDIA ConnectX-6", "Mellanox ConnectX-6 Dx Adapter"),
        ("Mellanox ConnectX-4 Lx 25GbE", "HPE Eth 10/25Gb 2p 640FLR-SFP28 Adptr"),
        ("Intel E810-XXVDA2 25GbE", "Intel(R) Ethernet Network Adapter E810-XXV-2"),
        ("Intel X710-DA2 10GbE", "Intel(R) Ethernet Controller X710 for 10GbE SFP+"),
        ("Intel X520-DA2", "Intel(R) 82599 10 Gigabit Dual Port Network Connection"),
        ("Broadcom 5720 1Gb 4-port", "Broadcom NetXtreme Gigabit Ethernet #4"),
        ("Broadcom 57414 25GbE", "Broadcom P225p NetXtreme-E Dual-port 10Gb/25Gb Ethernet"),
        ("Broadcom 57810S", "QLogic BCM57810 10 Gigabit Ethernet (NDIS VBD Client) #41"),
        ("Broadcom 57810S", "QLogic NetXtreme II 10 GigE"),
        ("Marvell QL41262", "QLogic FastLinQ QL41000 Series 25GbE Adapter (VBD Client)"),
        ("Chelsio T520-CR", "Chelsio Network Adapter"),
    ],
)
def test_driver_name_matches_the_planned_nic(planned, reported):
    assert same_nic(planned, reported)


@pytest.mark.parametrize(
    ("planned", "reported"),
    [
        ("NVIDIA ConnectX-6 Lx", "Mellanox ConnectX-5 Adapter"),
        ("NVIDIA ConnectX-6 Lx", "Mellanox ConnectX-6 Dx Adapter"),
        ("Intel E810-XXVDA2", "Intel(R) Ethernet Network Adapter XXV710"),
        ("E810", "Broadcom NetXtreme Gigabit Ethernet"),
        ("Broadcom 57414", "Broadcom BCM5720"),
        (None, "Chelsio Network Adapter"),
    ],
)
def test_driver_name_of_another_family_does_not_match_the_planned_nic(planned, reported):
    assert not same_nic(planned, reported)


@pytest.mark.parametrize(
    ("name", "expected"),
    [
        ("Mellanox ConnectX-6 Lx Adapter", []),
        (
            "Mellanox ConnectX-5 Adapter",
            [
                "16 NICs on EHV-S01, EHV-S02, EHV-S03 and EHV-S04 are reported as "
                "Mellanox ConnectX-5 Adapter."
            ],
        ),
    ],
)
def test_nic_family_is_reported_once_for_the_cluster_if_it_differs(name, expected):
    report = report_of(S2D)
    for number, each in enumerate(rows(report, "Get-NetAdapter"), 2):
        each["InterfaceDescription"] = f"{name} #{number}"

    assert differences(S2D, report) == expected


@pytest.mark.parametrize(
    ("vendor", "reported", "model", "is_same"),
    [
        ("Dell Technologies", "Dell Inc.", "PowerEdge R660", True),
        ("HPE", "Hewlett Packard Enterprise", "PowerEdge R660", True),
        ("Supermicro", "To Be Filled By O.E.M.", "Super Server", True),
        ("HPE", "Dell Inc.", "PowerEdge R660", False),
    ],
)
def test_server_is_recognized_by_the_names_in_its_firmware(vendor, reported, model, is_same):
    nodes = tuple(replace(each, vendor=vendor, model="PowerEdge R660 1U") for each in ISCSI.nodes)
    plan = replace(ISCSI, nodes=nodes)
    report = report_of(plan)
    for node in report["nodes"]:
        node["Win32_ComputerSystem"] |= {"Manufacturer": reported, "Model": model}

    assert (differences(plan, report) == []) is is_same


@pytest.mark.parametrize("zone", ["", "%1"])
def test_placeholder_dns_servers_are_ignored(zone):
    report = report_of(ISCSI)
    for node in report["nodes"]:
        node["Get-DnsClientServerAddress"][:0] = [
            {"InterfaceAlias": each["Name"], "ServerAddresses": [a + zone for a in PLACEHOLDERS]}
            for each in node["Get-NetAdapter"]
        ]

    assert differences(ISCSI, report) == []
    assert new_plan(parsed(report)) == new_plan(parsed(report_of(ISCSI)))


def test_router_advertisement_does_not_replace_the_ipv4_gateway_and_dns_servers():
    report, alias = report_of(ISCSI), {"InterfaceAlias": "vEthernet (Management)"}
    for node in report["nodes"]:
        node["Get-NetRoute"].insert(0, alias | {"NextHop": "fe80::1"})
        node["Get-DnsClientServerAddress"].insert(0, alias | {"ServerAddresses": ["fd00::53"]})

    assert differences(ISCSI, report) == []
