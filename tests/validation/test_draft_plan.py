"""Tests for drafting a plan from nothing but a Test-Cluster validation report."""

import pytest

from planner.engine import plan_json, sandbox
from planner.engine.core.plan import Plan
from planner.engine.schema import Interface
from planner.engine.validation import draft_plan
from planner.engine.validation.draft_plan import UNNAMED_SWITCH, plan_from_validation_report
from planner.engine.validation.report_files.reader import TOO_MUCH, NotAReportError, may_be_report
from planner.engine.validation.report_files.terms import CUT_OFF
from tests.support.validation_reports import (
    NODES,
    SYSTEM,
    SYSTEM_2022,
    by_node,
    items,
    report,
    table,
)

NETWORKS = "Validate Cluster Network Configuration"
ADAPTERS = "Validate IP Configuration"
DISKS = "List Disks"


def draft(**changes):
    """Draft a plan from a report in this process instead of in the sandbox subprocess."""
    return plan_json.part_from_text(Plan, draft_plan.draft_as_json(report(**changes)))


def network(name, role, subnet, *interfaces):
    """Return the report HTML for a network with (node index, adapter, address) interfaces."""
    address, _, length = subnet.partition("/")
    return (
        f'<div><b>Network:</b> {name}</div><div class="info">DHCP Enabled: False</div>'
        f'<div class="info">Network Role: {role}</div>'
        + table(("Prefix", "Prefix Length"), (address, length))
        + "".join(
            items(
                Network_Interface=f"{NODES[node]} - {adapter}",
                DHCP_Enabled="False",
                Connected_to_iSCSI_target=str(name.startswith("iSCSI")),
                IP_Address=["fe80::1%4", own],
            )
            for node, adapter, own in interfaces
        )
    )


def adapter(name, description="Intel(R) Ethernet 10G X710", dns="", **more):
    return items(
        Adapter_Name=name,
        Adapter_Description=description,
        Physical_Address="00-15-5D-89-C8-B5",
        DNS_Servers=dns,
        **more,
    )


def test_report_with_only_node_names_yields_valid_draft():
    plan = plan_from_validation_report(report())

    assert plan.title == "HV01 and HV02: draft from validation report dated 2024-11-19"
    assert [node.name for node in plan.nodes] == ["HV01", "HV02"]
    assert (plan.windows_server, plan.edition, plan.installation) == ("2022", "datacenter", None)
    assert plan.networks == plan.vms == plan.storage.volumes == ()
    assert plan_json.loads(plan_json.dumps(plan)) == plan


@pytest.mark.parametrize(("model", "cores"), [("PowerEdge R650", 16), ("Virtual Machine", None)])
def test_cores_of_a_physical_server_follow_from_its_processor(model, cores):
    chip = table(("Service", "Caption"), ("intelppm", "Intel(R) Xeon(R) Silver 4314 CPU @ 2.40GHz"))
    tests = {SYSTEM: by_node(items(System_Model=model), "")}

    node = draft(List_Plug_and_Play_Devices=by_node(chip, ""), **tests).nodes[0]

    assert node.processor.cores_per_socket == cores


def test_team_members_and_drive_sizes_are_read():
    team = "<div><b>Virtual Switch Uplink</b></div>" + table(
        ("Item", "Result", "Value"),
        ("Network Adapters in Team", "", "Port 1, Port 2"),
        ("Team Adapter Manufacturer and Model", "Consistent", "Acme - X2, Acme - X3"),
    )
    drives = table(("Model", "Size"), ("A", "1.75 TB"), ("A", "1.75 TB"), ("A", "894 GB"))
    tests = {draft_plan.POOL_DISKS: by_node(drives, drives)}

    plan = draft(Validate_Switch_Enabled_Teaming_Configurations=by_node(team, team), **tests)

    (switch,), (nic_team,) = plan.virtual_switches, plan.teams
    assert (switch.name, switch.via, nic_team.kind) == ("Uplink", nic_team.name, "set")
    for node in plan.nodes:
        nics = [(nic.name, nic.model, nic.team) for nic in node.nics]
        assert nics == [("Port 1", "X2", nic_team.name), ("Port 2", "X3", nic_team.name)]
        assert [(drive.count, drive.size_gib) for drive in node.drives] == [(2, 1792), (1, 894)]
        assert node.owned
    assert plan.scenario is None


def test_mhtml_report_yields_same_draft_as_html():
    headers = b"MIME-Version: 1.0\r\nContent-Type: text/html; charset=utf-8\r\n\r\n"

    assert may_be_report(headers + report())
    assert draft_plan.draft_as_json(headers + report()) == draft_plan.draft_as_json(report())


def test_draft_nodes_get_vendor_model_memory_and_processor():
    one = items(
        System_Manufacturer="Dell Inc.",
        System_Model="PowerEdge R760",
        System_Type="64-bit x64 Family",
        Number_Of_Processors="2",
        Time_Zone="W. Europe Standard Time",
        **{"Processor_#1": "GenuineIntel Intel64 Family 6 Model 143 Stepping 8 at 2.00 GHz"},
    )
    other = items(System_Manufacturer="Value Not Found", Time_Zone="UTC")
    devices = table(("Caption", "Service"), ("Intel(R) Xeon(R) Gold 6426Y CPU", "intelppm"))

    plan = draft(
        List_System_Information=by_node(one, other),
        List_Plug_and_Play_Devices=by_node(devices, ""),
        List_BIOS_Information=by_node(items(SMBios_Version="2.1.5"), ""),
        List_Memory_Information=by_node(
            items(Total_Physical_Memory="1.49 TB"), items(Total_Physical_Memory="65.536 MB")
        ),
    )

    first, second = plan.nodes
    assert (first.vendor, first.model, first.firmware) == ("Dell", "PowerEdge R760", "2.1.5")
    assert (first.memory_gib, second.memory_gib) == (1525.76, 64)
    chip = first.processor
    assert (chip.vendor, chip.model, chip.sockets, chip.x64) == (
        "intel",
        "Xeon Gold 6426Y",
        2,
        True,
    )
    assert chip.cores_per_socket == 16
    assert (second.vendor, second.processor.vendor, second.processor.x64) == (None, None, None)
    assert plan.host.time_zone is None  # the nodes disagree


def test_draft_networks_get_purposes_and_node_addresses():
    own = adapter("LAN", dns="10.0.0.2, 10.0.0.3") + adapter("SAN-A")
    speeds = table(
        ("Network Connection", "RDMA Capable", "Speed"),
        ("LAN", "False", "100 Mbit/s"),
        ("SAN-A", "True", "25 Gbit/s"),
    )

    plan = draft(
        Validate_IP_Configuration=by_node(own, own),
        List_Network_Metric_Order=by_node(speeds, ""),
        Validate_Cluster_Network_Configuration=network(
            "Cluster Network 1",
            "Enabled",
            "10.0.0.0/24",
            (0, "LAN", "10.0.0.11"),
            (1, "LAN", "10.0.0.12"),
        )
        + network("Link", "Internal", "fe80::/64", (0, "USB", "fe80::2"))
        + network("iSCSI A", "Disabled", "10.1.0.0/24", (0, "SAN-A", "10.1.0.11")),
    )

    lan, san = plan.networks
    assert (lan.name, lan.subnet, lan.cluster_use) == (
        "Cluster Network 1",
        "10.0.0.0/24",
        "cluster_and_client",
    )
    assert (lan.purposes, lan.dhcp, lan.dns_servers) == (
        ("management",),
        False,
        ("10.0.0.2", "10.0.0.3"),
    )
    assert plan.directory.dns_servers == lan.dns_servers
    assert (san.purposes, san.cluster_use, plan.storage.type) == (("iscsi",), "none", "iscsi")
    assert plan.nodes[0].interfaces == (
        Interface(network="Cluster Network 1", via="LAN", address="10.0.0.11"),
        Interface(network="iSCSI A", via="SAN-A", address="10.1.0.11"),
    )
    nics = [(nic.name, nic.model, nic.speed_gbps, nic.rdma) for nic in plan.nodes[0].nics]
    assert nics == [
        ("LAN", "Intel Ethernet 10G X710", 0.1, "none"),
        ("SAN-A", "Intel Ethernet 10G X710", 25, None),
    ]


@pytest.mark.parametrize(
    ("switches", "expected"),
    [
        ("'Converged'", "Converged"),
        ("'LAN', 'Management'", "Management"),
        ("'LAN', 'DMZ'", UNNAMED_SWITCH),
        (None, UNNAMED_SWITCH),
    ],
    ids=["the only one", "the one of its name", "one of two", "no Hyper-V tests"],
)
def test_draft_names_virtual_switch_only_when_unambiguous(switches, expected):
    tests = {
        ADAPTERS: by_node(
            adapter("vEthernet (Management)", "Hyper-V Virtual Ethernet Adapter"), ""
        ),
        NETWORKS: network("N", "Enabled", "10.0.0.0/24", (0, "vEthernet (Management)", "10.0.0.1")),
    }
    if switches:
        headers = ("Node", "Virtual Ethernet Switches")
        tests[draft_plan.SWITCHES] = table(headers, (NODES[0], switches))

    plan = draft(**tests)

    assert plan.nodes[0].interfaces == (Interface(network="N", via=expected, address="10.0.0.1"),)
    assert plan.nodes[0].nics == ()


def test_draft_detects_lbfo_team_from_adapter_description():
    plan = draft(
        Validate_IP_Configuration=by_node(adapter("Team1 - VLAN 20", draft_plan.TEAM), ""),
        Validate_Cluster_Network_Configuration=network(
            "N", "Internal", "10.0.0.0/24", (0, "Team1 - VLAN 20", "10.0.0.1")
        ),
    )

    (team,) = plan.teams
    assert (team.name, team.kind, plan.networks[0].vlan) == ("Team1", "lbfo", 20)
    assert plan.nodes[0].interfaces[0].via == "Team1"


def test_draft_takes_domain_ou_and_sites_from_active_directory_test():
    headers = ("Fqdn", "Domain", "Domain Role", "Site Name", "Organizational Unit")
    tests = {
        "Validate Active Directory Configuration": table(
            headers,
            (NODES[0], "contoso.com", "Member Server", "Berlin", "OU=Clusters"),
            (NODES[1], "contoso.com", "Member Server", "Hamburg", "OU=Clusters"),
        )
    }

    plan = draft(**tests)

    assert plan.directory.domain == "contoso.com"
    assert plan.cluster.organizational_unit == "OU=Clusters,DC=contoso,DC=com"
    assert plan.host.domain_controller_role is False
    assert [node.site for node in plan.nodes] == ["Berlin", "Hamburg"]


def test_draft_turns_only_shared_disks_into_volumes():
    headers = ("Disk Number", "VPD Page 83h Identifier", "Bus Type", "Disk Characteristics")
    boot = ("0", "60A", "SAS", "Disk is a boot volume.")
    own, shared = ("1", "60B", "SAS", "Disk type is BASIC."), ("2", "60C", "Fibre", "")

    plan = draft(
        List_Disks=by_node(table(headers, boot, own, shared), table(headers, boot, shared))
    )

    assert [volume.name for volume in plan.storage.volumes] == ["Disk 2"]
    assert plan.storage.type == "fibre_channel"


def test_draft_takes_s2d_drives_from_pool_disk_list():
    headers = ("Model", "Bus Type", "Media Type", "Disk Characteristics")
    boot, ssd = ("BOSS", "SATA", "SSD", "Disk is a boot volume."), ("PM1643", "SAS", "SSD", "")

    tests = {draft_plan.POOL_DISKS: by_node(table(headers, boot, ssd, ssd), "")}
    plan = draft(**tests)

    (drive,) = plan.nodes[0].drives
    assert plan.storage.type == "storage_spaces_direct"
    assert (drive.model, drive.media, drive.bus, drive.count) == ("PM1643", "ssd", "sas", 2)
    assert drive.size_gib is None


def test_draft_keeps_version_and_edition_of_each_node():
    systems = [(NODES[0], SYSTEM_2022), (NODES[1], "Windows Server 2012 R2 Standard")]

    plan = draft(Validate_Operating_System_Version=table(("Node", "Operating System"), *systems))

    assert [plan.version_of(node) for node in plan.nodes] == ["2022", "2012r2"]
    assert [plan.edition_of(node) for node in plan.nodes] == ["datacenter", "standard"]


XML = (
    "<?xml version='1.0'?><Report><Channel><Channel Type='Summary' id='5' ChannelName='Storage'/>"
    "<Channel SummaryChannel='5' Title='Disks' Result='Success'/></Channel></Report>"
)


@pytest.mark.parametrize(
    ("data", "message"),
    [
        (report(nodes=()), draft_plan.NO_NODES),
        (report(nodes=(" .", "")), draft_plan.NO_NODES),
        (XML.encode(), draft_plan.NO_NODES),
        (report(end=""), CUT_OFF),
        (report(Validate_Operating_System_Version=""), draft_plan.NO_VERSION),
        (report(Validate_IP_Configuration=by_node(adapter("LAN") * 5001, "")), TOO_MUCH),
        (report(nodes=map(str, range(65))), draft_plan.TOO_MANY_NODES.format(65)),
    ],
    ids=["no nodes", "nodes without names", "xml", "cut", "no version", "adapters", "65 nodes"],
)
def test_unusable_report_is_refused_with_specific_message(data, message):
    with pytest.raises(sandbox.Refusal) as error:
        draft_plan.draft_as_json(data)

    assert str(error.value) == message


def test_not_a_report_error_with_reason_is_raised_when_parser_subprocess_rejects_file():
    with pytest.raises(NotAReportError, match="does not list the tested nodes"):
        plan_from_validation_report(XML.encode())


@pytest.mark.parametrize(
    "nonsense",
    ["", "\x01\u202e", "-1", "9" * 5000, "1.2.3.4.5", "'", "/", "٣", "<b></table><tr><th>", "Item"],
)
def test_garbage_in_report_cells_still_yields_valid_plan(nonsense):
    tests = {
        SYSTEM: by_node(items(Number_Of_Processors=nonsense, Domain=nonsense), nonsense),
        "List Memory Information": by_node(items(Total_Physical_Memory=f"{nonsense} GB"), ""),
        ADAPTERS: by_node(adapter(nonsense, nonsense, nonsense), adapter("LAN", dns=nonsense)),
        NETWORKS: network(nonsense, nonsense, f"10.0.0.0/{nonsense}", (0, nonsense, nonsense))
        + network(f"N{nonsense}", nonsense, "10.0.0.0/8", (1, "LAN", nonsense)),
        DISKS: by_node(
            table((nonsense, "VPD Page 83h Identifier"), (nonsense, nonsense)), nonsense
        ),
    }

    plan = draft(**tests)

    assert plan_json.loads(plan_json.dumps(plan)) == plan
    assert len(plan.nodes) == 2
