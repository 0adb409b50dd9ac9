"""Tests for what the review of a change says about hardware, risks and price."""

from collections import Counter
from dataclasses import replace

import pytest

from planner.engine.core.running.baseline import start_change
from planner.engine.core.text.formatting import TIMES, gbps
from planner.engine.designer.changes.planned_changes import replace_array, replace_servers
from planner.engine.designer.quick_start import quick_start
from planner.engine.documents.proposal.languages import LANGUAGES
from planner.engine.offers.open_prices import group_of
from planner.engine.offers.pieces import pieces
from planner.engine.offers.schema import Offer, Option, Price
from planner.models import Guest
from planner.services.offers.storing import create_offer
from planner.services.releases import release_plan
from planner.web.design.review import price_change
from tests.documents.change_steps.changes import sound
from tests.documents.replacements import with_unassigned_space
from tests.support.builders import example
from tests.support.jobs import open_page, three_nic_plan
from tests.support.kept_hosts import standalone_hosts
from tests.support.projects import a_project, accept, release
from tests.support.stored import now
from tests.web.design.pages import browser_of, open_step, step_after
from tests.web.design.running_clusters import effects, headline, one_more_node


def offer_with(row, prices, by):
    options = (Option(key="A", plan=str(row.code)),)
    create_offer(row=row, offer=Offer(currency="EUR", options=options, prices=tuple(prices)), by=by)


def test_review_names_new_risks(web, edited):
    page = open_step(web, edited, "networking").submit("Remove card 2").submit()

    assert headline(page).startswith("2 NIC ports per node instead of 4: ")
    assert "new risk" in headline(page)
    assert "Risk" in page.texts("//*[@class='effects']//*[@class='level']")
    assert "Assumed value" not in page.text


def test_review_names_changes_and_hardware_to_add(web, edited):
    page = open_step(web, edited)

    page = page.submit(server_1_count="4", **{page.name_of("Small: quantity"): " 35 "})

    assert headline(page) == "5 more VMs and 4 nodes instead of 3: no new risks."
    assert effects(page)[0].startswith("Add 1 server (")
    assert "VAT" not in page.text


def test_review_explains_new_finding_when_hardware_stays_the_same(web, publish):
    page = open_step(web, publish(example("iscsi-2node-2025")))

    page = page.submit(**{page.name_of("APP02: memory"): "300"})

    assert any(
        each.startswith("Risk Not enough memory after a node failure. With 1 node down, only")
        for each in effects(page)
    )
    assert effects(page)[0] == "The hardware stays the same."


def test_finding_on_more_or_fewer_nodes_is_neither_new_nor_resolved(web, edited):
    open_step(web, edited, "certification").save(nic_1_status="not_certified")

    more, fewer = (open_step(web, edited, "nodes").submit(server_1_count=each) for each in "42")

    assert headline(more) == "4 nodes instead of 3: no new risks."
    assert "“Component not certified” now applies in more places" in " ".join(effects(more))
    assert "Component not certified" not in " ".join(effects(fewer))


@pytest.mark.parametrize(("status", "is_resolved"), [("certified", True), ("unknown", False)])
def test_finding_is_resolved_only_by_an_answer(web, edited, status, is_resolved):
    open_step(web, edited, "certification").save(nic_1_status="not_certified")

    page = open_step(web, edited, "certification").submit(nic_1_status=status, nic_1_model="X710")

    assert headline(page).endswith("1 unsupported configuration resolved.") == is_resolved
    assert effects(page)[0].startswith("Replace the NICs in each of the 3 servers")


def test_blocker_is_not_called_a_risk(web, publish):
    page = open_step(web, publish(example("iscsi-2node-2025")))

    page = page.submit(**{page.name_of("APP02: memory"): "2048"})

    assert "new blocker" in headline(page)


def test_more_vms_that_fit_are_saved_at_once_and_can_be_undone(web, first_step):
    workload = first_step.submit()
    quantity = workload.name_of("Small: quantity")
    workload.leave(**{quantity: "20"})

    page = open_step(web, workload.row, "workload").submit(**{quantity: "22"})

    assert page.step == "nodes", effects(page)
    assert page.tree.xpath("//form[contains(@action, 'undo')]")


def test_change_to_published_plan_needs_review(web, row, alice):
    release_plan(row=row, by=alice, status="approval")

    assert one_more_node(web, row).is_review


@pytest.mark.parametrize(
    ("step", "typed", "summary"),
    [
        ("networking", {"card_1_speed": 40, "card_2_speed": 40}, f"NICs with {gbps(40)}"),
        ("project", {"environment": "lab"}, "Environment set to “Lab”"),
        ("addresses", {"domain": "ad.contoso.com"}, "domain set to “ad.contoso.com”"),
    ],
)
def test_history_says_which_answer_changed(web, row, step, typed, summary):
    open_step(web, row, step).save(**typed)

    assert row.revisions.get(number=2).summary.endswith(summary)


def test_change_without_effect_on_hardware_design_or_risks_needs_no_review(web, edited):
    page = open_step(web, edited, "addresses").submit(gateway="10.0.0.254")
    assert page.step == step_after("addresses")


def test_price_comes_from_price_list_and_is_hidden_from_guests(web, edited, store, team, mallory):
    piece = next(each for each in pieces(now(edited)) if each.kind == "server")
    size = {"cores": piece.cores, "memory_gib": piece.memory_gib, "currency": "EUR"}
    team.prices.create(position=0, kind="server", name="R660", cents=1_000_000, **size)
    licenses = {"name": "Windows Server Datacenter", "cents": 600_000, "currency": "EUR"}
    team.prices.create(position=1, kind="licences", **licenses)
    Guest.objects.create(plan=edited, user=mallory, role="editor")

    ours, theirs = (one_more_node(each, edited) for each in (web, browser_of(mallory)))

    # One server, and two licenses for 16 cores each.
    assert headline(ours) == "4 nodes instead of 3: EUR 22,000 more, no new risks."
    assert headline(theirs) == "4 nodes instead of 3: no new risks."
    assert "EUR" not in theirs.text
    assert "Price" not in theirs.text

    at_risk = store(three_nic_plan())
    Guest.objects.create(plan=at_risk, user=mallory, role="editor")
    ours, theirs = (
        open_page(each, "plan-findings", at_risk).follow("Fix")
        for each in (web, browser_of(mallory))
    )

    assert ours.texts("//h1") == theirs.texts("//h1") == ["Review this fix"]
    assert "Price" in ours.text
    assert not any(word in theirs.text for word in ("EUR", "Price", "price"))


def test_zero_price_does_not_apply_to_additional_servers(web, row, alice):
    """A price of 0 marks items that the client already owns."""
    prices = (
        Price(group=group_of(e), name=str(n), unit_price_cents=0, quantity={"A": count}, piece=e)
        for n, (e, count) in enumerate(pieces(now(row)).items())
    )
    offer_with(row, prices, alice)

    assert "price change not yet known" in headline(one_more_node(web, row))
    unpriced = effects(open_step(web, row, "storage").submit(storage="fibre_channel"))[-1]
    assert f"2 {TIMES} HBA" in unpriced


def test_reworded_name_of_unpriced_item_is_shown_as_written(web, row, alice, monkeypatch):
    name = "Server with 24 x 7 support"
    texts = replace(price_change.TEXTS, price_names=lambda items: dict.fromkeys(items, name))
    monkeypatch.setattr(price_change, "TEXTS", texts)
    rack = Price(group="hardware", name="Rack", unit_price_cents=100_000, quantity={"A": 1})
    offer_with(row, [rack], alice)

    assert f"Not yet priced: {name}" in effects(one_more_node(web, row))[-1]


def test_prices_in_older_proposal_are_found_by_item_name(web, store, alice):
    row = store(quick_start({"server": "2 x 16 cores, 512 GB"}))
    count = Counter(pieces(now(row))).total()
    prices = (
        Price(group=group_of(piece), name=name, unit_price_cents=100_000, quantity={"A": 1})
        for piece, name in LANGUAGES["en"].texts.price_names(pieces(now(row))).items()
    )
    offer_with(row, prices, alice)

    page = one_more_node(web, row)

    added = Counter(pieces(now(page.submit("Apply").row))).total() - count
    assert f"EUR {added * 1000:,} more" in headline(page)


def test_review_warns_once_the_client_has_accepted_the_design(web, team, alice):
    rows, warning = a_project(team, alice), "//form/p[@class='alert alert-warning']"
    sent = release(rows["A"], alice)
    assert not one_more_node(web, rows["B"]).texts(warning)

    accept(sent, alice, "B")

    assert one_more_node(web, rows["B"]).texts(warning)


def test_steps_do_not_lead_away_from_an_unsaved_review(web, edited):
    page = one_more_node(web, edited)

    assert "This change has not been saved yet." in page.text
    assert page.texts("//*[@id='stops']//a")
    assert not page.texts("//*[@id='stops']//a[@href]")


def test_review_names_what_keeps_a_new_cluster_from_being_built(web, publish):
    row = publish(replace(with_unassigned_space(0), windows_server="2019"))

    page = open_step(web, row, "project").submit(windows_server="2025")

    assert "to resolve before the build" in headline(page)
    assert any("short while both clusters run" in effect for effect in effects(page))
    assert "no new risks" not in page.text


@pytest.mark.parametrize("storage", ["iscsi", "storage_spaces_direct"])
def test_first_cards_need_no_review_after_direct_cabling(web, row, storage):
    page = open_step(web, row, "storage").submit(storage=storage, storage_cabling="direct")

    page = page.submit(card_1_ports="4", card_1_speed="1", card_2_speed="10")

    assert page.step == "addresses"
    assert open_step(web, row, "storage").values["storage_cabling"] == "direct"
    page = open_step(web, row, "storage").submit(storage_cabling="switches")
    assert (page.step, page.values["card_1_ports"]) == ("networking", "4")


@pytest.mark.parametrize(("model", "is_listed"), [("6130", False), ("6430", True)])
def test_review_warns_of_an_upgrade_on_unlisted_processors(web, publish, model, is_listed):
    servers = [f"Fabrikam R2, 2 x Xeon Gold {model}, 384 GB"] * 2
    row = publish(start_change(sound(windows_server="2022", servers=servers)))

    page = open_step(web, row, "project").submit(windows_server="2025")

    assert ("no new risks" in page.text) is is_listed
    assert ("1 new risk" in headline(page)) is not is_listed
    assert any("processor list" in effect for effect in effects(page)) is not is_listed


def test_review_warns_only_once_of_a_move_from_intel_to_amd(web, publish):
    row = publish(replace_array(replace_servers(sound())))

    page = open_step(web, row, "nodes").submit(server_1_processor="AMD EPYC 9124")

    assert "1 new risk" in headline(page)
    assert any("must be shut down" in effect for effect in effects(page))
    page.leave()
    assert "no new risks" in headline(one_more_node(web, row))


def test_review_names_a_new_refusal_of_the_migration(web, store, alice):
    row = store(standalone_hosts(2, vms="Small: 12 x 2/8/150"))
    offer_with(row, [], alice)
    page = open_step(web, row, "workload")

    page = page.submit(**{page.name_of("Small: memory"): "24"})

    assert "1 new blocker" in headline(page)
    assert any(effect.startswith("Blocker The VMs cannot be migrated") for effect in effects(page))
    assert "nothing more to buy" not in page.text
