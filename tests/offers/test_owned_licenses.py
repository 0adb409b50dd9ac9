"""The client's licenses reduce the order, and take part in the choice of edition and servers."""

import re
from dataclasses import replace

import pytest

from planner.engine.change_plan.guesses import open_guesses
from planner.engine.core.editing.assumptions import is_assumed
from planner.engine.core.paths import with_value
from planner.engine.core.running.baseline import start_change
from planner.engine.designer.changes.kept_or_new import with_kept_devices
from planner.engine.designer.design import design
from planner.engine.offers.bill_of_materials import bill_of_materials
from planner.engine.offers.license_materials import license_lines
from planner.engine.offers.purchases import added_purchases, purchases
from planner.engine.recommendation.costs import cost
from planner.engine.sizing.node_count import Workload
from planner.engine.sizing.prices import LICENSE_PRICES
from planner.engine.sizing.server_choice import choice_of_nodes
from tests.support.licenses import ASSURED, changed, cluster, cores_to_buy, owning, running


def replacement(old_version, version, sockets, cores):
    today = running(f"{old_version} datacenter")
    new = cluster(f"{version} datacenter", 3, f"{sockets} x {cores}")
    nodes = with_value(new, "nodes/*/replacement", True).nodes
    return replace(start_change(today), nodes=nodes, windows_server=version)


def with_new_guests(plan):
    return with_value(plan, "vms/*/guest_os", "Windows Server 2025")


def test_only_oem_licenses_retire_with_their_servers():
    plan = replacement("2019", "2025", 2, 16)

    assert cores_to_buy(owning(plan, "oem", "2019", "datacenter", 72)) == 96
    assert cores_to_buy(owning(plan, "oem", "2025", "datacenter", 72)) == 96
    assert cores_to_buy(owning(plan, "volume", "2025", "datacenter", 72)) == 24


def test_software_assurance_covers_an_upgrade():
    plan = changed(running("2019 datacenter", 4, "2 x 16"), version="2025")

    assert cores_to_buy(plan) == cores_to_buy(owning(plan, "volume")) == 128
    assert cores_to_buy(owning(plan, ASSURED, "2019", "datacenter", 128)) == 0
    assert cores_to_buy(owning(plan, ASSURED)) == 0
    assert cost(owning(plan, ASSURED)) < cost(plan)


def test_order_points_out_software_assurance_until_the_client_answers():
    plan = changed(running("2019 datacenter"), version="2025")

    assert "Software Assurance" in next(license_lines(plan)).remark
    assert "Software Assurance" in str(purchases(plan))
    assert "Software Assurance" not in str(purchases(owning(plan, "oem")))


def test_remainder_is_ordered_in_two_core_packs():
    plan = cluster(cores="2 x 16", scenario="vmware_migration")

    lines = list(license_lines(owning(plan, ASSURED, None, "datacenter", 72)))

    assert [(line.quantity, line.specification) for line in lines] == [
        (1, "16-core license pack"),
        (4, "2-core license pack"),
    ]
    assert re.findall(r"\d+", lines[0].remark)[:2] == ["96", "72"]  # needed, and owned


def test_added_node_adds_only_its_own_cores_to_an_order():
    added = added_purchases(cluster(), cluster(nodes=4))

    assert [count for count, item in added if "license pack" in item] == [1, 4]


def test_volume_licenses_move_but_cover_no_newer_version():
    plan = owning(replacement("2022", "2022", 1, 24), "volume", "2022", "datacenter", 72)

    assert cores_to_buy(plan) == 0
    assert cores_to_buy(replace(plan, windows_server="2025")) == 72
    assert cores_to_buy(with_new_guests(plan)) == 72


@pytest.mark.parametrize("cores", [72, 200])
def test_oem_licenses_count_only_on_reused_servers(cores):
    plan = cluster("2022 datacenter", 4, scenario="vmware_migration", owned="servers")
    plan = replace(plan, nodes=(*plan.nodes[:3], replace(plan.nodes[3], owned=False)))

    assert cores_to_buy(owning(plan, "oem", "2022", "datacenter", cores)) == 24


def test_standard_licenses_stack_and_datacenter_licenses_cover_a_node_once():
    plan = cluster("2025 standard", 2, "1 x 12")
    standard = owning(plan, ASSURED, None, "standard", 64)

    assert (cores_to_buy(plan), cores_to_buy(standard)) == (96, 32)
    assert cores_to_buy(replace(standard, edition="datacenter")) == 32
    assert cores_to_buy(owning(plan, ASSURED, None, "datacenter", 32)) == 0
    assert cores_to_buy(owning(plan, ASSURED, None, "datacenter", 30)) == 48


def test_newer_guest_does_not_remove_the_licenses_from_an_upgrade():
    today = with_new_guests(running("2022 datacenter"))

    assert cores_to_buy(changed(today, version="2025")) == 72
    assert cores_to_buy(start_change(today)) == 0


def test_answers_replace_the_guess_and_an_incomplete_one_deducts_nothing():
    today = owning(running("2022 datacenter"), "none")

    assert cores_to_buy(changed(today, add_nodes=1)) == 96
    assert cores_to_buy(today) == 0
    assert cores_to_buy(owning(cluster(), "volume", None, "datacenter", 72)) == 72


def test_sizing_and_edition_follow_the_cores_to_buy():
    before = cluster("2025")
    plan = design(before, owning(before, ASSURED, None, "datacenter", 64))

    choice = choice_of_nodes(plan, Workload.of_vms(plan.vms), LICENSE_PRICES)

    assert (before.edition, plan.edition, choice.edition) == (
        "standard",
        "datacenter",
        "datacenter",
    )
    assert cores_to_buy(plan) == 8
    assert choice.licenses_cost == pytest.approx(LICENSE_PRICES.datacenter / 2, abs=1)


def test_new_servers_get_the_cheaper_edition_unless_licenses_are_kept():
    plan = changed(running("2016 standard", vms="30 x 2/8/80"), "servers")

    assert plan.edition == "datacenter"
    assert is_assumed(plan, "edition")
    assert design(plan, owning(plan, ASSURED)).edition == "standard"
    assert with_kept_devices(plan, plan.nodes).edition == "standard"


@pytest.mark.parametrize(("edition", "is_asked"), [("standard", True), ("datacenter", False)])
def test_growth_is_an_open_guess_if_it_adds_licenses(edition, is_asked):
    today = running(f"2019 {edition}", 2, "2 x 8", growth=None)
    plan = changed(today, version="2025")

    assert ("growth" in str(open_guesses(plan))) is is_asked
    assert ("32 are for the assumed growth" in next(license_lines(plan)).remark) is is_asked


@pytest.mark.parametrize(("processor", "is_old"), [("Gold 6230", True), ("Gold 6526Y", False)])
def test_order_says_when_an_added_server_may_only_be_sold_used(processor, is_old):
    plan = changed(running(server=f"2 x Xeon {processor}, 256 GB"), add_nodes=1)

    assert ("compatibility mode" in bill_of_materials(plan)[0].remark) is is_old
    assert ("sold used" in purchases(plan)[0].item) is is_old
