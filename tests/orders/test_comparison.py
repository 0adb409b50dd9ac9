"""The comparison with VMware is saved, approved and published with the proposal's revision."""

import json

import pytest

from planner.engine.core.price_list import ListedPrice
from planner.engine.offers import offer_json
from planner.engine.offers.prices import all_totals
from planner.engine.vmware.costs import ITEMS
from planner.models import Review
from planner.services.approval import answer_review, request_review
from planner.services.offers.approved_totals import draft_approvals, explain_lapse
from planner.services.offers.drafts import draft
from planner.services.offers.storing import current_offer, read_offer
from planner.services.plans.today import create_project
from planner.services.teams.prices import list_digest, price_list, save_price_list
from tests.orders.deal import Deal
from tests.second_week.projects import from_vmware
from tests.support.pages import form_data

COSTS = "plan-proposal-costs"
COMPLETE = {"vmware_total": "30000", "leave-out": "backup support power"}


@pytest.fixture
def migration(team, alice):
    return Deal(create_project(team=team, plan=from_vmware(), by=alice), alice)


def open_form(deal):
    return form_data(deal.page(COSTS).response)


def enter(deal, values, form=None):
    return deal.post(COSTS, **(form or open_form(deal)) | values)


def shown(deal, *names):
    form = open_form(deal)
    return [form[name][0] for name in names]


def current_draft(deal):
    stored = current_offer(deal.first)
    revision = stored.revisions.get(number=stored.version)
    return revision, draft(deal.first, read_offer(stored), deal.user)


def approve(deal, reviewer):
    request_review(row=deal.first, by=deal.user, reviewers=[reviewer])
    revision, current = current_draft(deal)
    answer_review(
        review=Review.objects.get(answer=""),
        answer="approved",
        comment="",
        version=deal.first.version,
        offer=revision,
        plans=current.versions,
        totals=current.totals,
    )


def is_approved(deal):
    return bool(draft_approvals(*current_draft(deal)).valid)


def renewal_cents(offer):
    return offer.migration.costs[0].amounts_cents[0]


@pytest.mark.parametrize("is_entered_first", [False, True])
def test_another_renewal_needs_a_new_approval(migration, bob, is_entered_first):
    if not is_entered_first:
        migration.price()
    enter(migration, COMPLETE)
    if is_entered_first:  # It is then stored with the plan, as it was in version 1.9.0.
        migration.price(currency=None)
    approve(migration, bob)
    approved = renewal_cents(current_draft(migration)[1].offer)

    enter(migration, {})
    assert is_approved(migration)
    enter(migration, {"vmware_total": "300000"})
    assert not is_approved(migration)
    assert renewal_cents(current_draft(migration)[1].offer) == 10 * approved


def list_price(deal, name, cents):
    team = deal.first.team
    listed = ListedPrice(kind="services", name=name, cents=cents)
    save_price_list(team=team, prices=[listed], seen=list_digest(price_list(team)), by=deal.user)


@pytest.mark.everyday
@pytest.mark.parametrize(
    ("name", "stays_approved"), [(ITEMS["training"].title, False), ("Coffee", True)]
)
def test_listed_price_needs_a_new_approval_only_if_it_is_compared(
    migration, bob, name, stays_approved
):
    enter(migration.price(), COMPLETE)
    list_price(migration, name, 200_000)
    approve(migration, bob)
    assert "Approved: send" in migration.text("plan")

    list_price(migration, name, 900_000)

    assert ("Approved: send" in migration.text("plan")) == stays_approved
    assert is_approved(migration) == stays_approved
    assert ("comparison with VMware" in lapse_reasons(migration)) != stays_approved


def lapse_reasons(deal):
    revision, current = current_draft(deal)
    lapsed = draft_approvals(revision, current).lapsed
    return " ".join(explain_lapse(review, current) for review in lapsed)


@pytest.mark.everyday
def test_approval_that_did_not_record_the_comparison_stays_valid(migration, bob):
    enter(migration.price(), COMPLETE)
    approve(migration, bob)

    Review.objects.update(totals=all_totals(current_draft(migration)[1].prepared.proposal.offer))

    assert is_approved(migration)


@pytest.mark.parametrize("has_proposal", [False, True])
def test_edits_in_two_tabs_both_survive(migration, has_proposal):
    if has_proposal:
        migration.price()
    enter(migration, COMPLETE)
    other_tab = open_form(migration)

    enter(migration, {"vmware_total": "45000", "replaces_hosts": "on"})
    enter(migration, {"training": "2000"}, other_tab)

    assert shown(migration, "vmware_total", "training") == ["45000", "2000"]
    assert "replaces_hosts" in open_form(migration)


def test_second_edit_of_one_value_is_saved_only_after_a_warning(migration):
    enter(migration.price(), COMPLETE)
    other_tab = open_form(migration)
    enter(migration, {"vmware_total": "45000", "training": "2000"})

    refused = enter(migration, {"vmware_total": "50000"}, other_tab)
    assert shown(migration, "vmware_total") == ["45000"]
    enter(migration, {}, form_data(refused))
    assert shown(migration, "vmware_total", "training") == ["50000", "2000"]


def test_restoring_a_revision_restores_its_comparison(migration):
    enter(migration.price(), COMPLETE)
    number = current_offer(migration.first).version
    enter(migration, {"vmware_total": "45000"})

    migration.post("plan-proposal-revision-restore", "", number)

    assert shown(migration, "vmware_total") == ["30000"]


def test_published_version_keeps_its_comparison(migration):
    enter(migration.price(), COMPLETE)
    migration.publish()

    enter(migration, {"vmware_total": "45000"})

    published = offer_json.loads(migration.version(1).document)
    assert published.comparison.prices["vmware_total"].amount == 30000
    assert "Changed since version 1" in migration.page("plan-proposal-send").text


def test_api_keeps_an_omitted_comparison_and_refuses_an_unknown_item(migration):
    enter(migration.price(), COMPLETE)
    path = f"plans/{migration.code}/offer/"
    read = migration.person.call("GET", path)
    document = read.json()
    prices = document.pop("comparison")["prices"]

    patch = json.dumps({"comparison": {"prices": {"coffee": prices["vmware_total"]}}})
    assert migration.person.call("PATCH", path, patch, read["ETag"]).status_code == 422
    assert migration.person.call("PUT", path, json.dumps(document), read["ETag"]).status_code == 204
    assert shown(migration, "vmware_total") == ["30000"]
