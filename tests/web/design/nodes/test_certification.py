"""Tests for the Certification step's rows, one for each kind of server and card."""

import pytest

from planner.engine.core.paths import replace_at, with_value
from planner.engine.designer.networks.nic_cards import card_model
from planner.engine.rules import check
from planner.engine.schema import Certification
from planner.web.parts.wizard_steps.hardware_models import models_of
from tests.support.stored import now
from tests.web.design.nodes.hardware import PLAN, with_cards
from tests.web.design.pages import open_step


def status_field(page, word):
    (row,) = page.tree.xpath(f"//ul[@class='parts']/li[contains(p[1], '{word}')]")
    return row.xpath(".//input[@type='radio']/@name")[0]


@pytest.mark.parametrize(
    ("plan", "servers", "cards"),
    [
        (PLAN, 1, 1),
        (with_cards(PLAN), 1, 2),
        (with_value(with_cards(PLAN), "nodes/*/nics/*/model", "E810"), 1, 1),
        (replace_at(PLAN, ("nodes", 1, "memory_gib"), 64), 2, 1),
        (with_value(replace_at(PLAN, ("nodes", 1, "memory_gib"), 64), "nodes/*/model", "R2"), 1, 1),
        (replace_at(with_cards(PLAN), ("nodes", 1, "nics", 0, "speed_gbps"), 1), 1, 3),
    ],
)
def test_each_kind_of_hardware_has_one_row_with_its_own_label(plan, servers, cards):
    models = models_of(plan)

    kinds = [each.devices.kind.__name__ for each in models]
    assert kinds == ["Node"] * servers + ["Nic"] * cards + ["StorageArray"]
    assert len({each.label for each in models}) == len(models)


def test_entered_cards_and_unlike_servers_are_certified_separately(web, store):
    row = store(replace_at(with_cards(PLAN), ("nodes", 1, "processor", "vendor"), "amd"))
    page = open_step(web, row, "certification")
    typed = {status_field(page, word): "certified" for word in ("Onboard", "AMD")}

    page.save(**typed)

    nodes = now(row).nodes
    assert [bool(node.certification) for node in nodes] == [False, True]
    assert [e.card for node in nodes for e in node.nics if e.certification] == ["Onboard"] * 4
    assert open_step(web, row, "certification").answers == page.answers | typed


def statuses(page):
    """Return the selected status of each row, by the field's name."""
    selected = page.tree.xpath("//ul[@class='parts']//input[@checked]")
    return {radio.name: radio.get("value") for radio in selected}


def certify_all(page):
    page.save(**dict.fromkeys(statuses(page), "certified"))


@pytest.fixture
def certified_for_2019(web, row):
    open_step(web, row, "project").save(windows_server="2019")
    certify_all(open_step(web, row, "certification"))
    return row


def test_another_version_reopens_the_question_until_it_is_looked_up(web, certified_for_2019):
    row = certified_for_2019

    open_step(web, row, "project").save(windows_server="2025")

    page = open_step(web, row, "certification")
    assert set(statuses(page).values()) == {"unknown"}
    assert [level for level, _ in page.checks] == ["Not checked"]
    assert check(now(row), stage="order").verdict == "incomplete"
    assert check(now(row)).is_certification_open
    certify_all(page)
    assert not check(now(row)).is_certification_open


def test_page_with_all_steps_asks_again_for_another_version(web, certified_for_2019):
    page = open_step(web, certified_for_2019).submit("Check", windows_server="2025")

    assert set(statuses(page).values()) == {"unknown"}
    assert set(statuses(page.type(windows_server="2019")).values()) == {"certified"}
    page.save(**{status_field(page, "Server"): "certified"})
    node = now(certified_for_2019).nodes[0]
    assert node.certification.windows_server == "2025"
    assert node.nics[0].certification.windows_server == "2019"


def test_status_that_is_changed_together_with_the_version_is_saved(web, certified_for_2019):
    open_step(web, certified_for_2019).save(windows_server="2025", server_1_status="not_certified")

    certification = now(certified_for_2019).nodes[0].certification
    assert (certification.status, certification.windows_server) == ("not_certified", "2025")


def test_certification_without_a_version_can_be_completed(web, store):
    row = store(with_value(PLAN, "nodes/*/certification", Certification(status="certified")))
    page = open_step(web, row, "certification")

    assert set(statuses(page).values()) == {"unknown"}
    certify_all(page)
    assert not check(now(row)).is_certification_open


@pytest.mark.parametrize(
    ("name", "model"),
    [
        ("Intel X710-DA2 slot 2", "Intel X710-DA2"),
        ("OCP Broadcom 57412", "Broadcom 57412"),
        ("Mellanox ConnectX-6 Lx (left)", "Mellanox ConnectX-6 Lx"),
        ("Marvell FastLinQ 41262", "Marvell FastLinQ 41262"),
        ("Intel onboard 2", None),
        ("Mellanox 100GbE", None),
        ("Intel 1000BASE-T", None),
        ("Slot 101", None),
    ],
)
def test_only_a_product_in_a_card_name_is_a_model(name, model):
    assert card_model(name) == model


def test_model_follows_the_card_name_until_another_is_entered(web, store):
    row = store(PLAN)

    def rename(name):
        open_step(web, row, "networking").save(card_1_name=name)
        values = open_step(web, row, "certification").values
        return values["nic_1_model"], values["nic_1_status"]

    assert rename("Intel X710") == ("Intel X710", "unknown")
    open_step(web, row, "certification").save(nic_1_status="certified")
    assert rename("Intel X710 slot 1") == ("Intel X710", "certified")
    assert rename("Intel E810") == ("Intel E810", "unknown")
    open_step(web, row, "certification").save(nic_1_model="E810-XXVDA2")
    assert rename("Intel E810 slot 1") == ("E810-XXVDA2", "unknown")


LOOKUP = Certification(
    status="certified", windows_server=PLAN.windows_server, checked_on="2026-01-31", note="Rev. B"
)


def with_certified_nics(plan):
    plan = with_value(plan, "nodes/*/nics/*/model", "Intel X710")
    return with_value(plan, "nodes/*/nics/*/certification", LOOKUP)


def nic_certifications(row):
    return {nic.certification for node in now(row).nodes for nic in node.nics}


@pytest.mark.parametrize(
    ("model", "expected"), [("USB adapter", None), ("", None), ("intel  x710", LOOKUP)]
)
def test_status_stays_only_with_its_model(web, store, model, expected):
    row = store(with_certified_nics(PLAN))

    open_step(web, row, "certification").save(nic_1_model=model)

    assert nic_certifications(row) == {expected}


def test_review_says_that_the_new_model_is_not_checked(web, store):
    page = open_step(web, store(with_certified_nics(PLAN)), "certification")

    review = page.submit(nic_1_model="USB adapter")

    assert "Discard the certification status that was entered for Intel X710" in review.text


@pytest.mark.parametrize("step", ["certification", ""])
def test_new_model_can_be_certified_once_the_page_has_asked_again(web, store, step):
    row = store(with_certified_nics(PLAN))

    page = open_step(web, row, step).submit("Check", nic_1_model="Intel E810")

    assert statuses(page)["nic_1_status"] == "unknown"
    assert statuses(page.type(nic_1_model="Intel X710"))["nic_1_status"] == "certified"
    page.save(nic_1_status="certified")
    (certification,) = nic_certifications(row)
    assert (certification.status, certification.note) == ("certified", None)
    assert certification.checked_on > LOOKUP.checked_on


def test_status_that_was_saved_meanwhile_does_not_pass_to_the_new_model(web, store):
    row = store(with_value(PLAN, "nodes/*/nics/*/model", "Intel X710"))
    page = open_step(web, row, "certification").submit("Check", nic_1_model="USB adapter")
    open_step(web, row, "certification").save(nic_1_status="certified")

    page.save()

    assert now(row).nodes[0].nics[0].model == "USB adapter"
    assert nic_certifications(row) == {None}


@pytest.mark.parametrize(
    ("cards", "quantity"),
    [
        ("ABCD", "\N{MULTIPLICATION SIGN} 8, one port each"),
        ("AABB", "\N{MULTIPLICATION SIGN} 4, two ports each"),
        ("AAAB", "\N{MULTIPLICATION SIGN} 4, eight ports in total"),
        ([None] * 4, "eight ports in total"),
    ],
)
def test_adapters_are_counted_in_cards(cards, quantity):
    plan = with_certified_nics(PLAN)
    for number, card in enumerate(cards, start=1):
        for node in (0, 1):
            plan = replace_at(plan, ("nodes", node, "nics", number - 1, "card"), card)

    assert models_of(plan)[1].quantity == quantity


def test_suggested_values_follow_the_models_that_are_named_here(web, row):
    cores = now(row).nodes[0].processor.cores

    models = {"nic_1_model": "Intel X710", "server_1_model": "HPE ProLiant DL325 Gen11"}
    open_step(web, row, "certification").save(**models, nic_1_status="certified")

    nics = [nic for node in now(row).nodes for nic in node.nics]
    assert {(nic.speed_gbps, nic.certification.status) for nic in nics} == {(10, "certified")}
    processors = {(node.processor.sockets, node.processor.cores) for node in now(row).nodes}
    assert processors == {(1, cores)}
