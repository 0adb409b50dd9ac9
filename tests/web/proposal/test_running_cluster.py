"""Tests for pricing and publishing the assessment of a running cluster, and changes to it."""

import re
from dataclasses import replace

import pytest
from django.test import Client
from django.urls import reverse
from django.utils import timezone

from planner.engine.designer.changes.planned_changes import add_node
from planner.engine.offers.offer_json import InvalidOfferError
from planner.engine.offers.schema import Option
from planner.models import Plan as PlanRow
from planner.services.offers.accepted import accepted_order, accepted_sale
from planner.services.offers.option_prices import option_prices
from planner.services.offers.options import save_as_option
from planner.services.offers.storing import current_offer, read_offer, save_offer
from planner.services.plans.saving import create_plan
from planner.services.plans.today import plan_change
from planner.services.releases import NotReleasedError, release_plan
from tests.documents.proposal.owned_clusters import OWNED, improved, today as cluster
from tests.support.pages import form_data
from tests.support.projects import a_running_project, reloaded, save, with_node
from tests.web.links.client_pages import ORDER, text_of
from tests.web.proposal.changes import MORE_MEMORY, create, days_of, draft_of, edit, publish

pytestmark = [pytest.mark.django_db, pytest.mark.usefixtures("stub_proposal_pdf")]


def test_changes_are_priced_on_one_page_and_the_soundest_is_featured(web, team, alice):
    today, first, second = a_running_project(team, alice, add_node, lambda _: improved())

    page = create(web, today, follow=True)
    preview = web.get(reverse("plan-proposal-edit-text", args=[today.code]))
    edit(web, second)

    result = draft_of(today, alice)
    assert "provided by you" not in page.text + preview.text
    assert result.is_final
    assert (result.rows, result.offer.best) == ({"A": first, "B": second}, "B")
    names = [option.name for option in result.prepared.proposal.offer.options]
    assert names == ["An additional server", "Upgraded equipment"]


def test_option_from_which_the_proposal_is_created_is_featured(web, team, alice):
    today, _, second = a_running_project(team, alice, lambda _: improved(), add_node)

    create(web, second)

    offer = read_offer(current_offer(today))
    assert (offer.best, offer.recommended_key) == ("B", None)


def test_improved_new_cluster_on_owned_hardware_is_featured(web, team, alice):
    row = create_plan(team=team, plan=cluster(**OWNED), by=alice)
    save_as_option(row=row, plan=improved(**OWNED), version=row.version, by=alice, summary="Fixed")

    create(web, row)

    assert (
        "In option B, we propose"
        in edit(web, row, {"days-2-A": "3", "days-2-B": "3"}, follow=True).text
    )


def test_draft_switches_between_the_assessment_and_the_change(web, team, alice):
    (today,) = a_running_project(team, alice)
    create(web, today)
    edit(web, today, {"days-0-A": "2"})
    assert draft_of(today, alice).prepared.proposal.totals == {"A": 200_000}

    option = plan_change(row=today, plan=improved(), by=alice)

    result = draft_of(today, alice)
    assert (result.rows, result.offer.day_rate_cents) == ({"A": option}, 100_000)
    assert list(days_of(today, alice)) == ["Preparation", "Delivery", "Implementation", "Handover"]
    assert "assess" not in repr(result.prepared.proposal.offer)

    edit(web, today, {"assessment-only": ""})
    assert draft_of(today, alice).prepared.proposal.is_assessment
    assert option_prices(reloaded(option), alice) == (None, {})
    assert (reloaded(today).letter, reloaded(option).letter) == ("", "A")

    edit(web, today, {"offer-option": str(option.code)})
    assert draft_of(today, alice).rows == {"A": option}
    assert draft_of(today, alice).is_final


def test_assessment_can_be_offered_after_the_only_change_was_deleted(web, team, alice):
    today, option = a_running_project(team, alice, MORE_MEMORY)
    create(web, option)
    PlanRow.objects.filter(pk=option.pk).update(deleted_at=timezone.now())

    edit(web, today, {"assessment-only": ""})

    assert draft_of(today, alice).is_complete


def test_suggested_days_follow_the_tasks_until_they_are_edited(web, team, alice):
    today, option = a_running_project(team, alice, lambda plan: plan)
    create(web, option)
    edit(web, option, {"days-0-A": "3"})
    assert days_of(today, alice) == {"Preparation": {"A": 3}, "Implementation": {}, "Handover": {}}
    save(option, alice, MORE_MEMORY)
    assert form_data(edit(web, option, follow=True))["weeks-1"] == ["4"]
    before = days_of(today, alice)

    save(option, alice, add_node)

    after = days_of(today, alice)
    assert (after["Preparation"], after["Delivery"]) == ({"A": 3}, {})
    assert after["Implementation"]["A"] > before["Implementation"]["A"]


def test_today_is_refused_as_one_of_several_options(web, team, alice):
    today, option = a_running_project(team, alice, MORE_MEMORY)
    create(web, option)
    stored = current_offer(today)
    offer = read_offer(stored)
    offer = replace(offer, options=(*offer.options, Option(key="B", plan=str(today.code))))

    with pytest.raises(InvalidOfferError, match="Today cannot be one of several options"):
        save_offer(stored=stored, offer=offer, version=stored.version, by=alice)


def test_correction_of_today_is_pointed_out_and_leaves_the_published_page(web, team, alice):
    today, option = a_running_project(team, alice, lambda _: improved())
    create(web, option)
    assert edit(web, option, follow=True).context["corrections"].items == ()
    url = publish(today, alice)
    published = text_of(Client().get(url))

    save(today, alice, MORE_MEMORY)

    assert "All VMs can stop. A second switch" in published
    assert text_of(Client().get(url)) == published
    for route in ("plan-proposal", "plan-proposal-send"):
        page = text_of(web.get(reverse(route, args=[option.code])))
        assert "Memory upgrade, 256 GiB, for Fabrikam R2: 0 instead of 1" in page


def test_ordered_assessment_is_followed_by_a_proposal_for_the_change(web, team, alice):
    (today,) = a_running_project(team, alice)
    create(web, today)
    edit(web, today, {"days-0-A": "2"})
    url, buyer = publish(today, alice), Client()
    page = buyer.get(url)
    buyer.post(url, ORDER | {"release": "1", "option": "A"})
    assert accepted_order(reloaded(today)).key == "A"
    assert "Assess the cluster" in web.get(reverse("plan-proposal", args=[today.code])).text

    option = plan_change(row=today, plan=MORE_MEMORY(today.document), by=alice)
    edit(web, option)

    assert "What we examine" in page.text
    assert draft_of(today, alice).rows == {"B": option}
    assert draft_of(today, alice).is_final
    assert accepted_sale(reloaded(option), option.document) is None
    publish(today, alice)
    assert "accepted" in buyer.get(url).context["reply"]["forms"]


def test_send_tab_shows_the_title_that_the_client_will_see(web, team, alice):
    today, *_ = a_running_project(team, alice, MORE_MEMORY, add_node)
    create(web, today)

    page = web.get(reverse("plan-proposal-send", args=[today.code]))

    assert "Options for your " in page.context["pages"]


def test_purchases_without_a_price_line_are_pointed_out_before_sending(web, team, alice):
    unsized = with_node("HD-HV2", memory_gib=None)(cluster())
    today, *_ = a_running_project(team, alice, MORE_MEMORY, add_node, today=unsized)

    for page in (
        create(web, today, follow=True),
        web.get(reverse("plan-proposal-send", args=[today.code])),
    ):
        assert "is not priced. Enter the memory of HD-HV2 in Today" in page.text
        assert re.findall(r"option (\w) excludes [^.]*?(\d+) cable", page.text) == [("B", "7")]


def test_outdated_option_is_not_published(web, team, alice):
    today, option = a_running_project(team, alice, MORE_MEMORY)
    create(web, today)
    edit(web, today)
    save(today, alice, with_node("HD-HV2", memory_gib=64), all_options=False)

    with pytest.raises(NotReleasedError, match="corrections that the planned change lacks"):
        publish(today, alice)
    with pytest.raises(NotReleasedError, match="corrections that the planned change lacks"):
        release_plan(row=option, by=alice, status="approval")
    assert release_plan(row=reloaded(today), by=alice, status="approval").number == 1
