import dataclasses
from dataclasses import replace
from typing import get_args

import pytest

from planner.engine.core.paths import with_value
from planner.engine.documents.chapters.work.prerequisites import firewall_table
from planner.engine.documents.prerequisites import Owner, prerequisites
from planner.engine.documents.prerequisites.facilities import rack_rows
from planner.engine.rules.facts import facts
from planner.engine.schema import (
    Cluster,
    ClusterAddress,
    Directory,
    NicTeam,
    Processor,
    Quorum,
    Vm,
    Witness,
)
from tests.designs import DESIGNS
from tests.documents.conftest import example
from tests.documents.corpus import for_every_plan, plan_named, sheets_of
from tests.support.builders import (
    EXAMPLES,
    a_network,
    a_node,
    a_plan,
    a_switch,
    a_vm,
    a_vm_disk,
    a_volume,
    an_array,
    an_hba,
    storage,
)

NAMES = sorted(file.stem for file in EXAMPLES.glob("*.json"))


def asked(plan, owner):
    return {need.what: need for need in prerequisites(plan)[owner]}


@pytest.mark.parametrize("name", NAMES)
def test_every_responsible_party_has_prerequisites_and_all_cited_fact_ids_exist(name):
    found = prerequisites(replace(example(name), environment="production"))

    assert tuple(found) == get_args(Owner)
    for needs in found.values():
        assert needs
        assert {each for need in needs for each in need.facts} <= set(facts())


def test_rack_space_prerequisite_counts_rack_units_shared_by_blades_only_once():
    blades = [
        a_node(f"HV0{index}", rack="R1", rack_unit=unit, height_units=2, chassis="C1")
        for index, unit in enumerate((10, 10, 12))
    ]

    (row,) = rack_rows(a_plan(*blades, a_node("HV04", rack="R1", height_units=1)))

    assert row[:4] == ("HV00 to HV02 and HV04", "", "R1", "5")


@pytest.mark.parametrize("name", [name for name in NAMES if name != "broken-everything"])
def test_prerequisites_cite_documented_facts_that_apply_to_plans_windows_version(name):
    plan = example(name)
    known = facts()

    wrong = [
        (fact, need.what)
        for needs in prerequisites(plan).values()
        for need in needs
        for fact in need.facts
        if known[fact].versions and plan.oldest_version not in known[fact].versions
    ]

    assert wrong == []


def test_no_responsible_party_is_given_the_same_prerequisite_twice():
    for name in NAMES:
        for needs in prerequisites(example(name)).values():
            texts = [(need.what, need.values) for need in needs]
            assert len(texts) == len(set(texts))


@pytest.mark.parametrize(("mtu", "count"), [(1500, 0), (1501, 1)])
def test_jumbo_frames_are_requested_only_above_mtu_1500(mtu, count):
    plan = a_plan(networks=(a_network(mtu=mtu),))

    found = [need for need in asked(plan, "network") if need.startswith("Jumbo frames")]

    assert len(found) == count


@pytest.mark.parametrize(
    ("mode", "expected"),
    [
        ("lacp", "One LACP port channel per node is prepared for team T"),
        ("static", "One static port channel per node is prepared for team T"),
        (
            "switch_independent",
            "The switch ports for the teamed NICs are not part of a port channel",
        ),
        (None, "The switch ports for the teamed NICs are not part of a port channel"),
    ],
)
def test_port_channel_prerequisite_depends_on_teaming_mode(mode, expected):
    plan = a_plan(teams=(NicTeam(name="T", kind="lbfo", mode=mode),))

    assert expected in asked(plan, "network")


def test_prerequisites_request_reservation_of_cluster_ip_address():
    addresses = (ClusterAddress(network="LAN", address="10.0.0.20"),)
    plan = a_plan(cluster=Cluster(name="CL", addresses=addresses), networks=(a_network(),))

    assert "10.0.0.20" in str(sheets_of(plan)[0])


@pytest.mark.parametrize(("nodes", "count"), [(1, 0), (2, 1)])
def test_inter_node_firewall_ports_are_requested_only_for_multiple_nodes(nodes, count):
    plan = a_plan(*(a_node(f"HV{index}") for index in range(nodes)))

    assert str(firewall_table(plan)).count("3343") == count


def test_cloud_witness_adds_firewall_prerequisite():
    plan = a_plan(
        quorum=Quorum(witness=Witness(type="cloud")),
    )

    assert [row[1].text for row in firewall_table(plan)[0].rows] == ["TCP 443"]


def test_iscsi_prerequisites_list_target_initiators_and_luns():
    plan = example("article-3nic-iscsi")
    needs = asked(with_value(plan, "storage/arrays/*/owned", True), "storage")

    assert not any("administrator" in need for need in asked(plan, "storage"))
    assert list(needs) == [
        "SAN01 supports SCSI-3 persistent reservations",
        "The same version of the vendor's DSM is available for all nodes",
        "The iSCSI target and portals are configured on SAN01",
        "Flow control (802.3x) is on for all iSCSI ports, unless the array's vendor specifies "
        "otherwise",
        "The LUNs are provisioned, and no host outside this cluster can access them",
        "An administrator is available to register the nodes as Windows hosts and present the LUNs",
        "Each controller can serve every volume on SAN01",
    ]


def test_prerequisites_name_the_switches_to_zone_and_request_an_account_for_file_shares():
    fabrics, share = example("fc-8node-2025"), storage(a_plan(a_node("HV1")), type="smb")

    assert (
        "The nodes' zones are created and activated on FC-A-A, FC-A-B, FC-B-A and FC-B-B"
        in asked(fabrics, "storage")
    )
    assert (
        "Space is available on the file server, along with an account that can create shares"
        in asked(share, "storage")
    )
    witness = (
        "A file server outside this cluster is available, along with an account that can create "
        "the witness share"
    )
    assert asked(fabrics, "directory")[witness].values == (
        "The planned share is \\\\fsw01.fabrikam.com\\FHV-CL01.",
        "The server must be at the witness site (Room W).",
        "Use Windows Server or a NAS that supports Kerberos and SMB 2 or later.",
    )


def test_fibre_channel_prerequisites_request_vendor_and_product_id():
    old = example("article-fc")
    ids = "The vendor ID and product ID that the array reports for its LUNs are known"

    assert ids in asked(replace(old, windows_server="2022"), "storage")
    assert ids not in asked(old, "storage")  # mpclaim claims all devices


def test_direct_attached_fibre_channel_has_no_zoning_prerequisite():
    needs = asked(DESIGNS["direct_fibre_2022"](), "storage")

    assert not [what for what in needs if "zones" in what]


def test_virtual_fibre_channel_adds_npiv_prerequisite():
    node = a_node(hbas=(an_hba(wwpn="50:01:43:80:00:00:00:02", switch="FC1"),))
    plan = storage(a_plan(node), type="fibre_channel")
    what = "N_Port ID Virtualization (NPIV) is enabled on the switch and array ports"

    assert what not in asked(plan, "storage")
    virtual = dataclasses.replace(plan, vms=(Vm(name="V", virtual_fibre_channel=True),))
    assert what in asked(virtual, "storage")


@pytest.mark.parametrize(
    ("name", "more"),
    [
        ("switchless_three_2022", []),
        ("hybrid_pool_2016", ["The storage controllers are in pass-through mode"]),
    ],
)
def test_s2d_needs_empty_drives_and_pass_through_mode_unless_all_drives_are_nvme(name, more):
    plan = DESIGNS[name]()
    nodes = tuple(replace(node, controller_mode=None) for node in plan.nodes)

    assert list(asked(replace(plan, nodes=nodes), "storage")) == [
        "The drives for the storage pool are empty and have no partitions",
        *more,
    ]


@pytest.mark.parametrize(("used", "count"), [(False, 0), (True, 1)])
def test_spare_lun_is_requested_only_if_plan_has_no_unused_lun(used, count):
    plan = storage(
        a_plan(vms=(a_vm(disks=(a_vm_disk(volume="Spare" if used else "CSV01"),)),)),
        type="iscsi",
        arrays=(an_array(),),
        volumes=(a_volume("Spare", purpose="disk", size_gib=1),),
    )

    found = [w for w in asked(plan, "storage") if w.startswith("A small spare LUN")]

    assert len(found) == count


@pytest.mark.parametrize("prestaged", [True, False, None])
def test_administrator_for_the_cno_is_requested_regardless_of_prestaging(prestaged):
    plan = a_plan(cluster=Cluster(name="CL", prestaged=prestaged))

    what = "A domain administrator is available to set up the cluster name object (CNO)"
    assert what in asked(plan, "directory")


def test_workgroup_cluster_has_no_directory_account_prerequisites():
    plan = a_plan(a_node(), cluster=Cluster(name="CL"))
    plan = dataclasses.replace(
        plan, directory=dataclasses.replace(plan.directory, mode="workgroup")
    )

    assert [what for what in asked(plan, "directory") if "account" in what] == [
        "The name and password of a local administrator account have been agreed"
    ]


@pytest.mark.parametrize(("version", "count"), [("2016", 1), ("2019", 0)])
def test_ntlm_prerequisite_applies_to_2016_but_not_2019(version, count):
    plan = a_plan(windows_server=version)

    found = [w for w in asked(plan, "directory") if "restricts NTLM" in w]

    assert len(found) == count


def test_dns_prerequisite_mentions_node_management_addresses():
    need = next(
        n for n in prerequisites(example("article-fc"))["directory"] if n.facts == ("AD-21",)
    )

    assert "FHV01 and FHV02 are 172.16.8.11 and 172.16.8.12" in need.values[0]


def test_facilities_prerequisites_list_space_and_power_per_rack():
    nodes = [
        a_node(
            f"HV{number}",
            rack=rack,
            rack_unit=10 + number,
            height_units=2,
            power_watts=400,
            power_feeds=("A", "B"),
        )
        for number, rack in ((1, "R1"), (2, "R1"), (3, "R2"))
    ]

    needs = asked(a_plan(*nodes), "facilities")

    assert list(rack_rows(a_plan(*nodes))) == [
        ("HV1 and HV2", "", "R1", "4", "800", "A and B"),
        ("HV3", "", "R2", "2", "400", "A and B"),
    ]
    assert needs["Every device has an outlet on each of its feeds"].values == (
        "Each feed must be able to supply the full load on its own.",
    )


def test_switch_counts_toward_rack_totals_if_height_and_power_are_set():
    node = a_node("HV1", rack="R1", height_units=2, power_watts=400, power_feeds=("A", "B"))
    known = a_switch("SW1", rack="R1", height_units=1, power_watts=90, power_feeds=("A", "B"))

    plan = a_plan(node, switches=(known, a_switch("SW2", rack="R1")))

    assert [row[3:5] for row in rack_rows(plan)] == [("2", "400"), ("1", "90"), ("____", "____")]
    assert any("power draw" in need for need in asked(plan, "facilities"))


def test_power_prerequisite_claims_no_redundancy_for_single_feed():
    needs = asked(replace(example("article-2nic-lab"), environment="production"), "facilities")

    assert needs["Every device has an outlet on each of its feeds"].values == ()


def test_installation_media_prerequisite_names_minimum_windows_build_for_processor_model():
    node = a_node(processor=Processor(model="EPYC 9754", cores_per_socket=128))

    needs = asked(a_plan(node), "order")

    media = needs["Installation media, drivers and firmware packages are available on site"]
    assert "Use media with build 17763.3532 or later for EPYC 9754." in media.values


@pytest.mark.parametrize(("mode", "named"), [("domain", True), ("workgroup", False)])
def test_domain_controller_ports_are_requested_only_in_domain_mode(mode, named):
    plan = a_plan(a_node(), directory=Directory(mode=mode))

    assert {port in str(firewall_table(plan)) for port in ("464", "3268")} == {named}


def words(plan):
    needs = (need for found in prerequisites(plan).values() for need in found)
    return " ".join(text for need in needs for text in (need.what, *need.values))


@for_every_plan
def test_details_are_whole_sentences(name):
    for needs in prerequisites(plan_named(name)).values():
        for text in (text for need in needs for text in need.values):
            assert text.endswith((".", "____"))
            assert not text.startswith(tuple("abcdefghjklmnopqrstuvwxyz"))  # but iSCSI-A
            assert not {";", "\u2013"} & {*text}


def test_direct_cables_ask_nothing_of_the_switches():
    plan = plan_named("design:switchless_2022")
    nodes = tuple(
        dataclasses.replace(
            node,
            nics=tuple(
                nic if nic.switch else dataclasses.replace(nic, rdma="roce_v2") for nic in node.nics
            ),
        )
        for node in plan.nodes
    )
    direct = plan.networks_for("smb")
    networks = tuple(dataclasses.replace(e, mtu=9000) if e in direct else e for e in plan.networks)

    text = words(dataclasses.replace(plan, nodes=nodes, networks=networks))

    assert direct
    assert not [word for word in ("Jumbo", "DCB", *(e.name for e in direct)) if word in text]


def test_set_team_never_gets_a_port_channel():
    plan = a_plan(teams=(NicTeam(name="T", kind="set", mode="lacp"),))

    assert list(asked(plan, "network")) == [
        "The switch ports for the teamed NICs are not part of a port channel"
    ]


@pytest.mark.parametrize(("version", "expected"), [("2008r2", False), ("2012", True)])
def test_kerberos_delegation_is_requested_only_for_2012_or_later(version, expected):
    plan = a_plan(a_node("HV1"), a_node("HV2"), windows_server=version)
    kerberos = dataclasses.replace(plan.live_migration, authentication="kerberos")

    assert ("delegation" in words(dataclasses.replace(plan, live_migration=kerberos))) is expected


def test_arrays_and_switches_get_management_addresses():
    plan = storage(a_plan(switches=(a_switch("SW1"),)), type="iscsi", arrays=(an_array(),))

    assert "2 IP addresses for 1 switch and 1 array controller" in words(plan)


@pytest.mark.parametrize("installation", ["server_core", None])
def test_management_computer_is_requested_only_for_server_core(installation):
    text = words(a_plan(a_node(), installation=installation))

    assert ("A management computer" in text) is bool(installation)


def test_vmware_migration_asks_for_access_and_backups_instead_of_guest_os_media():
    plan = example("iscsi-2node-2025")
    new, migration = words(plan), words(dataclasses.replace(plan, scenario="vmware_migration"))

    assert "for each new VM" in new
    assert "VMware" not in new
    assert "for each new VM" not in migration
    assert "Administrator access to the VMware environment" in migration


def test_rolling_upgrade_does_not_ask_for_empty_pool_drives():
    plan = example("s2d-4node-2022")
    cluster = dataclasses.replace(plan.cluster, upgrade_from="2019")

    assert "are empty" in words(plan)
    assert "are empty" not in words(dataclasses.replace(plan, cluster=cluster))


def test_a_dash_in_an_entered_value_is_kept():
    unit = "OU=Servers \u2013 East,DC=example,DC=com"
    node = a_node("HV01", rack="Hall \u2013 R1")
    plan = a_plan(cluster=Cluster(organizational_unit=unit), nodes=(node,))

    details = [value for need in prerequisites(plan)["directory"] for value in need.values]

    assert f"The planned OU is {unit}." in details
    assert "Hall \u2013 R1" in next(rack_rows(plan))
