"""Tests that Send, the client's page and the first page name a risk that stops all VMs."""

from dataclasses import replace

import pytest

from planner.engine.designer.quick_start import quick_start
from planner.engine.documents.content.blocks import Callout
from planner.engine.documents.proposal.edits.passages import list_passages
from planner.services.offers.drafts import draft
from planner.services.offers.storing import current_offer, read_offer
from planner.services.plans.saving import create_plan
from tests.support.builders import example
from tests.support.jobs import client_link, job_at, open_link, open_page, three_nic_plan
from tests.support.orders import Order
from tests.support.projects import a_running_project, reloaded, with_node
from tests.support.released_proposals import release_offer
from tests.web.design.pages import press

pytestmark = [pytest.mark.django_db, pytest.mark.usefixtures("stub_proposal_pdf")]

TITLE = "A single failure can stop all VMs"


def on_send(web, row):
    page = open_page(web, "plan-proposal-send", row)
    return page.texts("//ul[@aria-label='What to check']/li[span='Risk']//b")


def saved_draft(row, by):
    first = reloaded(row).proposal_plan
    return draft(first, read_offer(current_offer(first)), by)


def on_first_page(row, by):
    blocks = saved_draft(row, by).document().sections[0].body
    texts = [each.text for each in blocks if isinstance(each, Callout) and each.title == TITLE]
    return " ".join(" ".join(texts).split())


def on_link(url):
    """Return the block that the client sees without opening anything."""
    blocks = open_link(url).texts(f"//p[not(ancestor::details)][strong='{TITLE}.']")
    return " ".join(block.removeprefix(f"{TITLE}. ") for block in blocks)


@pytest.mark.parametrize(
    ("answers", "parts"),
    [
        ({"cards": {"Card 1": "3 x 10"}}, ["switch"]),
        ({"storage": "iSCSI, 1 controller"}, ["controller"]),
        ({"switches": "1", "storage": "iSCSI, 1 controller"}, ["switch", "controller"]),
        ({"switches": "1", "scenario": "vmware_migration"}, ["switch"]),
        ({}, []),
        ({"storage": "S2D"}, []),
    ],
)
def test_all_three_places_name_the_same_risks(web, team, alice, answers, parts):
    row = create_plan(team=team, plan=quick_start({"client": "Fabrikam"} | answers), by=alice)
    order = Order(row, alice)

    sentences = on_send(web, row)
    url = client_link(order.publish().first, alice)

    assert len(sentences) == len(parts)
    assert all(part in sentence for part, sentence in zip(parts, sentences, strict=True))
    assert on_first_page(row, alice) == on_link(url) == " ".join(sentences)


def test_one_array_in_one_rack_is_no_such_risk(web, team, alice):
    row = create_plan(team=team, plan=example("iscsi-2node-2025"), by=alice)
    Order(row, alice)

    assert (on_send(web, row), on_first_page(row, alice)) == ([], "")


def test_nodes_in_one_chassis_are_such_a_risk(web, team, alice):
    plan = quick_start({"client": "Fabrikam"})
    plan = replace(plan, nodes=tuple(replace(node, chassis="Blade 1") for node in plan.nodes))
    row = create_plan(team=team, plan=plan, by=alice)
    Order(row, alice)

    (sentence,) = on_send(web, row)
    assert "Blade 1" in sentence


@pytest.mark.everyday
def test_accepted_risk_is_still_named(web, team, alice):
    row = job_at("design", team, alice)
    Order(row, alice)
    before = on_send(web, row)
    findings = open_page(web, "plan-findings", row)
    findings.tree.xpath("//textarea[@name='reason']")[0].text = "The budget is fixed."

    accepted = press(findings, "Accept the finding")

    assert accepted.texts("//ul[@aria-label='Accepted findings']/li/h2")
    assert on_send(web, row) == before != []


def test_earlier_link_names_the_option_that_has_the_risk(team, alice):
    plans = {"A": quick_start({"client": "Fabrikam Dental"}), "B": three_nic_plan()}
    rows = {key: create_plan(team=team, plan=plan, by=alice) for key, plan in plans.items()}
    release_offer(rows, plans, alice)

    text = on_link(client_link(rows["A"], alice))

    assert "option B" in text
    assert "option A" not in text


def test_change_states_a_remaining_outage_once(web, team, alice):
    _, option = a_running_project(
        team, alice, with_node("NW-HV1", memory_gib=768), today=example("running-2node-2022")
    )
    Order(option, alice)

    sentences = on_send(web, option)

    proposal = saved_draft(option, alice)
    passages = list_passages(proposal.document(), proposal.offer)
    summary = " ".join(passage.text for passage in passages if passage.chapter == "summary")
    assert on_first_page(option, alice) == " ".join(sentences)
    assert summary.count("switch fails") == 1


@pytest.mark.parametrize("scenario", ["new_cluster", "vmware_migration"])
def test_block_displaces_no_passage_that_can_be_edited(team, alice, scenario):
    def editable_labels(**answers):
        plan = quick_start({"client": "Fabrikam", "scenario": scenario} | answers)
        row = create_plan(team=team, plan=plan, by=alice)
        Order(row, alice)
        proposal = saved_draft(row, alice)
        passages = list_passages(proposal.document(), proposal.offer)
        return [each.label for each in passages if each.chapter == "summary" and each.is_editable]

    assert editable_labels(switches="1", storage="iSCSI, 1 controller") == editable_labels()
