"""Tests for comparing a migration with the client's yearly total for renewing VMware."""

import datetime
from dataclasses import replace

import pytest
from django.urls import reverse

from planner.engine.core.text.formatting import date
from planner.engine.documents.proposal.english.prices import price_sheet
from planner.engine.schema import MigrationChoices
from planner.services.plans.saving import create_plan, save_plan
from tests.documents.proposal.reading import plain
from tests.documents.proposal.texts import text_of
from tests.support.builders import example
from tests.support.pages import form_data
from tests.web.proposal.changes import create, draft_of, edit

pytestmark = pytest.mark.django_db


@pytest.fixture
def row(team, alice):
    plan = replace(example("iscsi-6node-2022"), scenario="vmware_migration")
    return create_plan(team=team, plan=plan, by=alice)


def first_page(draft):
    return plain(text_of(*draft.document().sections[0].body))


def test_yearly_total_needs_no_cores_and_its_complete_result_is_on_page_1(web, row, alice):
    url = reverse("plan-proposal-costs", args=[row.code])
    create(web, row)
    edit(web, row, {"days-2-A": "5"})

    form = form_data(web.get(url)) | {"vmware_total": "41,000"}
    assert "is in USD" in web.post(url, form | {"vmware_total": "USD 41,000"}).text
    assert web.post(url, form).status_code == 302

    assert "saves" not in first_page(draft_of(row, alice))

    web.post(url, form | {"leave-out": "backup support power"})

    draft = draft_of(row, alice)
    saving = (5 - 1) * 41_000 - draft.prepared.proposal.totals["A"] // 100
    assert f"saves EUR {saving:,} over five years" in first_page(draft)
    assert "saves" not in first_page(
        replace(draft, info=replace(draft.info, left_out=("migration",)))
    )
    assert web.get(reverse("plan-proposal-send", args=[row.code])).status_code == 200


@pytest.mark.everyday
def test_incomplete_comparison_is_omitted_with_a_warning(web, row, alice):
    url = reverse("plan-proposal-costs", args=[row.code])
    create(web, row)
    edit(web, row, {"days-2-A": "5"})
    form = form_data(web.get(url)) | {"vmware_total": "41,000"}

    for values, is_complete in (({}, False), ({"leave-out": "backup support power"}, True)):
        web.post(url, form | values)

        draft = draft_of(row, alice)
        text = plain(" ".join(text_of(*section.body) for section in draft.document().sections))
        assert "not priced" not in text
        assert ("41,000" in text) == is_complete
        assert bool(price_sheet(draft.prepared.proposal).costs) == is_complete
        assert bool(web.get(url).context["costs"].in_proposal) == is_complete
        warnings = web.get(reverse("plan-proposal-send", args=[row.code])).context["mismatches"]
        assert any(warning.url == url for warning in warnings) != is_complete


def test_last_step_links_to_the_costs(web, row):
    page = web.get(reverse("plan-wizard-result", args=[row.code]))

    url = reverse("plan-proposal-costs", args=[row.code])
    assert f'href="{url}"' in page.text
    assert web.get(url).status_code == 200


@pytest.mark.parametrize("days_late", [0, 1])
def test_retirement_decides_the_renewal_and_both_warnings(web, row, alice, days_late):
    url = reverse("plan-proposal-costs", args=[row.code])
    create(web, row)
    web.post(url, form_data(web.get(url)) | {"vmware_total": "41,000"})
    retired_on = draft_of(row, alice).prepared.proposal.calendar.move_until
    last_day = retired_on - datetime.timedelta(days=days_late)
    plan = replace(row.document, migration=MigrationChoices(vmware_ends_on=str(last_day)))
    save_plan(row=row, plan=plan, version=row.version, by=alice)
    row.refresh_from_db()

    draft = draft_of(row, alice)

    (cost,) = (cost for cost in draft.offer.migration.costs if cost.item == "VMware")
    assert cost.amounts_cents[1] == days_late * 4_100_000
    assert web.get(url).context["costs"].form.costs.renewed_years == days_late
    assert f"subscription ends on {date(last_day)}" in first_page(draft)
    assert ("VMware renewal needed" in first_page(draft)) == bool(days_late)
    send_page = web.get(reverse("plan-proposal-send", args=[row.code]))
    assert len(send_page.context["schedule_remarks"]) == days_late
