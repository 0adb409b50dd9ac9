"""The cards and the table of ports on the Networking step."""

from dataclasses import replace

import pytest
from django.urls import reverse

from planner.engine.core.editing.renaming import without_broken_references
from planner.engine.core.running.guessed_hardware import RESULTS_ON_GUESSES, guessed_hardware
from planner.engine.designer.quick_start import quick_start
from planner.engine.schema import Node
from planner.services.plans.stored_plan import snapshot
from tests.web.design.designs import DESIGNS, answer_file, checked_traffic, checking, fill
from tests.web.design.pages import browser_of, open_step, visit

pytestmark = pytest.mark.django_db

DRAWN = DESIGNS["1-unlike-servers"]["networking"]["traffic"]
DEDICATED = ["management", "vm", "cluster", "storage"]


@pytest.fixture
def drawn(web, store):
    return open_step(web, store(quick_start(answer_file("1-unlike-servers"))), "networking")


def save_and_reopen(page, **typed):
    page.save(**typed)
    return open_step(page.client, page.row, "networking")


def test_suggested_layout_follows_the_cards_and_stays_a_suggestion(web, row):
    page = open_step(web, row, "networking").submit("Check", card_1_ports="4")

    page = save_and_reopen(page, card_2_ports="4")

    assert (len(checked_traffic(page)), page.values["ports"]) == (8, "")
    assert all(checked_traffic(page))


def test_second_card_of_the_same_model_is_numbered(web, row):
    page = save_and_reopen(open_step(web, row, "networking"), card_2_name="Intel X710")

    page = save_and_reopen(page, card_1_name="Intel X710")

    assert (page.values["card_1_name"], page.values["card_2_name"]) == (
        "Intel X710 (2)",
        "Intel X710",
    )
    assert {nic.model for nic in snapshot(page.row).nodes[0].nics} == {"Intel X710"}


def test_traffic_stays_with_its_card_when_the_ports_are_renumbered(drawn):
    page = save_and_reopen(drawn, card_1_ports="5")

    assert checked_traffic(page) == [*DRAWN[:4], "", *DRAWN[4:]]


def test_suggested_layout_can_be_brought_back(web, row):
    suggested = snapshot(row)
    own = save_and_reopen(fill(open_step(web, row, "networking"), {"traffic": DEDICATED}))

    page = save_and_reopen(own.submit("Use the suggested layout"))

    assert checked_traffic(own) == DEDICATED
    assert (snapshot(page.row).nodes, page.values["ports"]) == (suggested.nodes, "")


@pytest.mark.parametrize("traffic", [[""] * 6, [*DRAWN[:4], "", ""]])
def test_table_without_needed_traffic_gets_a_message_and_keeps_its_boxes(drawn, traffic):
    page = drawn.submit(**checking(drawn, traffic))

    assert (list(page.errors), checked_traffic(page)) == (["ports"], traffic)
    assert checked_traffic(page.type(card_2_ports="3")) == [*traffic, ""]


def test_untouched_table_takes_a_colleagues_layout(web, row, alice):
    mine = open_step(web, row, "networking")
    fill(open_step(browser_of(alice), row, "networking"), {"traffic": DEDICATED}).save()

    page = save_and_reopen(mine, switches="1")

    assert (checked_traffic(page), page.values["switches"]) == (DEDICATED, "1")


def test_hardware_of_owned_servers_passes_only_once_it_is_entered(web, store):
    row = store(
        quick_start({"server": "2 x 16 cores, 512 GB", "owned": "servers", "storage": "FC"})
    )
    open_step(web, row, "storage").save(hba_ports="2", hba_cards="2", fabrics="2")
    page = open_step(web, row, "networking")
    assert (page.passed, page.values.get("switches")) == ("", None)

    page = save_and_reopen(page, card_1_ports="2", card_2_ports="2", switches="2")

    assert {level for level, _ in page.checks} == {"Passed"}
    assert not guessed_hardware(snapshot(page.row))


@pytest.mark.parametrize("traffic", [None, DEDICATED])
def test_nodes_without_nics_get_their_cards_and_networks(web, store, traffic):
    plan = quick_start({})
    bare = replace(
        plan,
        nodes=(Node(name="A"), Node(name="B")),
        assumed=(),
        networks=(),
        switches=(),
        teams=(),
        virtual_switches=(),
    )
    page = open_step(web, store(without_broken_references(bare)), "networking")

    fill(page, {"card_1_ports": "4", "switches": "2", "traffic": traffic}).save()

    node = snapshot(page.row).nodes[1]
    assert [bool(nic.switch) for nic in node.nics] == [True] * 4
    assert {bool(each.address) for each in node.interfaces} == {True}


@pytest.mark.parametrize("owned", ["", "servers"])
def test_failure_results_say_when_they_rest_on_guesses(web, store, owned):
    row = store(quick_start({"owned": owned}))

    pages = (
        visit(web, reverse(each, args=[row.code]))
        for each in ("plan-failures", "plan-documents-print")
    )

    assert [
        RESULTS_ON_GUESSES in each.text.replace("\N{RIGHT SINGLE QUOTATION MARK}", "'")
        for each in pages
    ] == [bool(owned)] * 2


def test_kept_suggestion_no_longer_follows_the_cards(web, row):
    page = open_step(web, row, "networking").submit("Check", card_1_speed="25G")
    kept = save_and_reopen(page.submit("Keep this suggestion"))

    larger = save_and_reopen(kept, card_2_ports="4")

    assert sorted(checked_traffic(larger)) == ["", "", *sorted(checked_traffic(page))]


def test_page_with_all_steps_certifies_the_cards_that_were_entered_on_it(one_page):
    page = one_page.submit(
        "Check", storage="storage_spaces_direct", card_1_name="OCP", card_2_name="CX6"
    )
    assert "array_1_model" not in page.values

    row = page.submit(**{page.name_of("Network adapter (CX6): model"): "ConnectX-6"}).row

    assert {(e.card, e.model) for e in snapshot(row).nodes[0].nics} == {
        ("OCP", None),
        ("CX6", "ConnectX-6"),
    }


def test_typing_the_suggested_speed_of_one_card_keeps_the_team_across_both(one_page):
    row = one_page.submit(card_2_speed="25").row

    assert len({nic.card for nic in snapshot(row).nodes[0].nics if nic.team}) == 2


def test_added_card_with_the_suggested_speed_matches_the_stored_cards(web, store):
    row = store(quick_start({"storage": "FC", "cards": {"LOM": "2 x 25"}}))
    page = open_step(web, row, "networking").submit("Add a card")

    page = page.submit("Check", **checking(page, ["management vm cluster live_migration"] * 4))

    assert {level for level, _ in page.checks} == {"Passed"}
