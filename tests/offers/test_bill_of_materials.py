from collections import Counter
from dataclasses import replace

import pytest

from planner.engine.documents.build_workbook.cable_sheet import cables
from planner.engine.documents.deal.uncounted import may_also_need
from planner.engine.offers.bill_of_materials import bill_of_materials
from planner.engine.offers.clusters import plan_of_clusters
from planner.engine.offers.licenses import DESKTOPS
from planner.engine.offers.pieces import priced_quantities
from planner.engine.schema import Certification, Drive, NicTeam, Quorum, Witness
from tests.change_plan.running_clusters import more_memory, sound
from tests.documents.corpus import for_every_plan, plan_named
from tests.support.builders import a_nic, a_node, a_plan, example
from tests.support.purchases import in_price_units
from tests.support.switches import without_links


def lines(plan, item):
    """Return (quantity, specification) for each line whose item contains ``item``."""
    return [
        (line.quantity, line.specification.replace("\u202f", " "))
        for line in bill_of_materials(plan)
        if item in line.item
    ]


def priced(plan):
    counts = Counter()
    for line in bill_of_materials(plan):
        if line.piece:
            counts[line.piece] += in_price_units(line) or 0
    return dict(counts)


def countable(plan):
    return {
        piece: 0 if piece.lacks or piece.model == DESKTOPS else count
        for piece, count in priced_quantities(plan).items()
    }


@for_every_plan
def test_quantities_agree_with_the_proposal(name):
    plan = plan_named(name)

    assert priced(plan) == countable(plan)


def test_quantities_agree_for_an_option_with_two_clusters():
    plan = plan_of_clusters({"A": example("iscsi-2node-2025"), "B": example("s2d-4node-2022")})

    assert priced(plan) == countable(plan)
    assert {line.cluster for line in bill_of_materials(plan)} == {"A", "B"}


@pytest.mark.parametrize(
    "name",
    [
        "example:iscsi-2node-2025",
        "design:two_sites",
        "design:switchless_three_2022",
        "design:direct_iscsi_2022",
        "answers:2019-sas",
    ],
)
def test_cable_quantities_agree_with_the_cables_sheet(name):
    plan = plan_named(name)

    found = (line for line in bill_of_materials(plan) if line.group == "Cables")
    stated = sum(line.quantity or 0 for line in found if "quantity assumes" not in line.remark)

    assert stated == len(cables(plan).rows)


def test_adapters_are_counted_as_cards():
    assert lines(example("iscsi-2node-2025"), "adapter") == [
        (4, "Intel E810-XXVDA2 25GbE, at least 2 ports at 25 Gbit/s")
    ]


def test_converged_adapter_is_one_card_and_no_hba():
    plan = plan_named("design:converged_adapters_2012r2")

    assert [count for count, _ in lines(plan, "Converged network adapter")] == [8]
    assert lines(plan, "HBA") == []


def test_number_of_cards_stays_open_if_ports_have_no_card():
    nics = (a_nic("A", card=None, speed_gbps=10), a_nic("B", card=None, speed_gbps=10))

    assert lines(a_plan(a_node(nics=nics)), "adapter") == [
        (None, "At least 2 ports at 10 Gbit/s per server, SFP+")
    ]


def test_switch_has_ports_for_servers_links_and_uplinks():
    ((count, specification),) = lines(plan_named("answers:2019-sas"), "switch")

    assert count == 2
    assert specification == (
        "24 ports at 10 Gbit/s (the design uses 8 for servers, 2 for inter-switch links and "
        "1 for uplinks), SFP+, redundant power supplies"
    )


def test_links_and_uplinks_that_the_plan_omits_get_the_usual_minimum():
    found = lines(without_links(example("iscsi-2node-2025")), "cable")

    assert (2, "25 Gbit/s, SFP28 DAC or AOC, ____ m, between two switches") in found
    assert (
        2,
        "____ Gbit/s, connector ____, ____ m, from a switch to the client's network",
    ) in found


def test_fabric_that_spans_sites_without_links_gets_two_cables_per_fabric():
    found = lines(plan_named("design:two_sites"), "Fibre Channel cable")

    assert (4, "32 Gbit/s, fiber type ____, ____ m, between switches in different rooms") in found


def test_every_server_gets_a_bmc_cable():
    found = lines(plan_named("answers:2019-sas"), "cable")

    assert (
        4,
        "1 Gbit/s, RJ45 Cat 6, ____ m, from a server's BMC to the client's management switch",
    ) in found


def test_direct_cables_are_counted_once_and_ask_nothing_of_the_switches():
    plan = plan_named("design:switchless_three_2022")

    assert (6, "25 Gbit/s, SFP28 DAC or AOC, ____ m, directly between two servers") in lines(
        plan, "cable"
    )
    assert not [text for _, text in lines(plan, "switch") if "jumbo" in text or "DCB" in text]
    assert "DCB" in lines(plan_named("design:converged_direct_2025"), "switch")[0][1]


@pytest.mark.parametrize(
    ("status", "version", "expected"),
    [
        ("certified", "2019", "Certified"),
        ("certified", "2016", "Certified only for Windows Server 2016"),
        ("certified", None, "Version not checked"),
        ("not_certified", None, "Not certified"),
        ("not_certified", "2016", "Not checked"),
        (None, None, "Not checked"),
    ],
)
def test_certification_counts_only_for_the_planned_version(status, version, expected):
    node = a_node(model="R760", certification=Certification(status=status, windows_server=version))

    assert bill_of_materials(a_plan(node, windows_server="2019"))[0].certification == expected


def test_licenses_are_packs_and_state_the_cores_that_they_cover():
    nodes = (a_node(f"HV{n}", sockets=2, cores_per_socket=12) for n in range(3))

    line = bill_of_materials(a_plan(*nodes, edition="datacenter"))[-2]

    assert (line.quantity, line.specification) == (4, "16-core license pack")
    assert "72 core licenses" in line.remark


@pytest.mark.parametrize("version", ["2008r2", "2016", "2022", "2025"])
@pytest.mark.parametrize("cores", [8, None])
def test_older_version_is_bought_as_the_current_one_with_downgrade_rights(version, cores):
    node = a_node(sockets=2, cores_per_socket=cores)

    line = bill_of_materials(a_plan(node, edition="datacenter", windows_server=version))[-1]

    assert ("downgrade rights" in line.remark) == (version != "2025")


def test_azure_subscription_is_excluded_only_with_a_cloud_witness():
    plan = a_plan(a_node())
    cloud = replace(plan, quorum=Quorum(witness=Witness(type="cloud")))

    assert set(may_also_need(cloud)) - set(may_also_need(plan)) == {
        "An Azure subscription for the cloud witness"
    }


def test_array_ports_are_a_minimum_because_a_model_may_have_more():
    ((_, specification),) = lines(example("iscsi-2node-2025"), "Storage array")

    assert "at least 4 iSCSI ports" in specification


def test_card_for_an_owned_server_is_ordered_with_the_ports_that_are_priced():
    nics = (
        a_nic("NIC1", card="Onboard", team="Team"),
        *(a_nic(f"NIC{number}", card="Onboard") for number in (2, 3, 4)),
        a_nic("NIC5", card="Card 2", owned=False, team="Team"),
        a_nic("NIC6", card="Card 2", owned=False),
    )
    plan = a_plan(a_node(nics=nics, owned=True), teams=(NicTeam(name="Team", kind="set"),))

    (card,) = (e for e in bill_of_materials(plan) if e.piece and e.piece.type == "nic")

    assert "2 ports" in card.piece.inside
    assert "2 ports" in card.specification
    assert "NIC1" in card.remark


def test_switch_has_ports_for_the_link_cables_that_are_ordered():
    lines = bill_of_materials(example("fc-8node-2025"))

    (switch,) = (line for line in lines if line.item == "Fibre Channel switch")
    assert "at least 8 ports" in switch.specification
    assert "2 for links between rooms" in switch.specification


def test_only_cache_drives_need_high_endurance():
    plan = example("s2d-4node-2022")
    drives = (
        Drive(name="Cache", media="nvme", count=2, size_gib=1490),
        Drive(name="Capacity", media="ssd", count=4, size_gib=3576),
    )
    plan = replace(plan, nodes=tuple(replace(node, drives=drives) for node in plan.nodes))

    needs_endurance = {count: "writes per day" in text for count, text in lines(plan, "Drive")}

    assert needs_endurance == {8: True, 16: False}


def test_rack_rails_are_needed_only_for_new_devices():
    assert "Rack rails and power cords" in may_also_need(example("iscsi-2node-2025"))
    assert "Rack rails and power cords" not in may_also_need(more_memory(sound()))
