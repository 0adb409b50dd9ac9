"""Tests that the build plan and the proposal support the promise to survive a room."""

import re
from functools import cache

import pytest

from planner.engine.analysis.connections.cable_counts import cable_kinds
from planner.engine.analysis.connections.port_speeds import port_speed
from planner.engine.analysis.connections.route_cables import cables_by_route
from planner.engine.designer.quick_start import quick_start
from planner.engine.documents.acceptance.numbered import numbered_tests
from planner.engine.documents.chapters.reasoning.room_failures import room_conditions
from tests.documents.chapters.reading import blocks_of
from tests.documents.proposal.terms import line, scope
from tests.documents.proposal.texts import sections, text_of

SERVICES = "core network, gateway, DNS and Active Directory do not depend on one"
LICENSE = "Any license that the storage vendor requires for replication"


@cache
def rooms(**answers):
    return quick_start({"rooms": 2, **answers})


@cache
def printed(part):
    return text_of(*blocks_of(rooms(), part))


def acceptance_tests(plan):
    return {test.key: test for _, group in numbered_tests(plan) for test in group}


def test_every_document_requires_the_network_services_to_survive():
    assert SERVICES in " ".join(room_conditions(rooms()))
    assert SERVICES in printed("summary")
    assert SERVICES in printed("preparation")
    assert SERVICES in text_of(*sections(rooms())[""])
    assert SERVICES in " ".join(scope({"A": rooms()}))
    assert SERVICES not in " ".join(scope({"A": rooms(rooms=1)}))


def test_replication_license_is_priced_or_excluded():
    plans = {"A": rooms()}

    assert "storage replication costs extra" in text_of(*sections(plans)["Order form"])
    assert LICENSE in scope(plans)
    assert LICENSE in scope(plans, line("Veeam Backup & Replication", "licences"))
    assert LICENSE not in scope(plans, line("Array replication license", "licences", cents=0))
    assert LICENSE not in scope({"A": rooms(arrays=1)})


def test_priced_license_does_not_include_what_the_order_list_leaves_to_the_vendor():
    mirrored = scope({"A": rooms()}, line("Array replication license", "licences"))

    assert "mediator host" in " ".join(mirrored)
    assert "mediator host" not in " ".join(scope({"A": rooms(arrays=1)}))


def test_each_link_between_the_rooms_has_a_cable_on_each_route():
    first, second = cables_by_route(rooms()).values()

    assert [link.b for link in first] == [link.b for link in second] == ["LAN-A", "LAN-B"]
    assert printed("preparation").count("1 from LAN-A2 to LAN-A and 1 from LAN-B2 to LAN-B") == 2


@pytest.mark.parametrize(("route_gbps", "cable_gbps"), [(100, 25), (25, 25), (10, 10), (15, None)])
def test_cables_between_the_rooms_are_no_faster_than_their_route(route_gbps, cable_gbps):
    plan = rooms(route_speed=route_gbps)

    speeds = {
        (kind.purpose, port_speed(plan, port))
        for port, kind in cable_kinds(plan)
        if kind.purpose in ("link", "site_link")
    }
    assert speeds == {("link", 25), ("site_link", cable_gbps)}


def test_route_states_the_speed_of_its_fibre_channel_cables():
    text = " ".join(text_of(*blocks_of(rooms(storage="Fibre Channel"), "preparation")).split())

    assert "The Fibre Channel cables need another 32 Gbit/s each." in text
    assert "Fibre Channel cables" not in printed("preparation")


def test_each_option_states_its_own_number_of_fibers():
    texts = scope({"A": rooms(), "B": rooms(storage="Fibre Channel"), "C": rooms(rooms=1)})

    counts = re.findall(r"(\d+)\sfiber pairs.*\(option\s(.)\)", "\n".join(texts))
    assert counts == [("4", "A"), ("8", "B")]


def test_both_arrays_need_the_same_registrations():
    counts = re.findall(r"SAN01 and SAN02 support .*?(\d+) registrations", printed("preparation"))

    assert counts == [str(8 * len(rooms().nodes))]


def test_node_count_is_explained_by_the_loss_of_a_site():
    text = text_of(*blocks_of(rooms(nodes=4), "design"))

    assert "after the loss of a room must run all VMs" in text
    assert "fewer nodes" not in text


def test_site_test_is_abrupt_and_includes_the_clients_network():
    test = acceptance_tests(rooms())["fail-site:room 1"]

    assert "all at once. Include SAN01" in test.do
    assert "routers, internet connection" in test.do
    assert "A user's computer" in test.expect


def test_loss_of_contact_is_tested_only_if_it_is_survived():
    assert "Route 1 and Route 2" in acceptance_tests(rooms())["fail-all-routes"].do
    assert "fail-all-routes" not in acceptance_tests(rooms(arrays=1))


def test_takeover_is_forced_only_after_the_other_array_is_off():
    text = printed("handover")

    assert text.index("other array is off") < text.index("force the takeover")
    assert "spare capacity even with one room down" in text


@pytest.mark.parametrize(
    ("answers", "is_sold"),
    [
        ({}, True),
        ({"storage": "S2D"}, True),
        ({"arrays": 1}, False),
        ({"array_failover": "manual"}, False),
    ],
)
def test_proposal_sells_only_a_room_failure_that_is_survived(answers, is_sold):
    proposal = sections(rooms(**answers))
    summary = text_of(*proposal[""])

    assert ("only unsaved work is lost" in summary) is is_sold
    assert ("Room 1 has failed" in summary) is is_sold
    assert ("cut off each room" in text_of(*proposal["Project plan"])) is is_sold
