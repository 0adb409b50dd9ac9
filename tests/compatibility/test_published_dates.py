"""Tests that a proposal whose phases store no dates keeps the schedule that was published."""

import json
from dataclasses import replace

import pytest

from planner.engine.offers import offer_json
from planner.services.offers.page_content import ProposalContent, load_released_proposal
from planner.services.plans.saving import create_plan
from tests.documents.proposal.texts import text_of
from tests.support.builders import example
from tests.support.released_proposals import store_release

PUBLISHED = {
    "format": "cluster-offer/1",
    "offered_on": "2026-12-23",
    "valid_until": "2027-01-22",
    "start_on": "2027-01-25",
    "options": [{"key": "A"}],
    "day_rate_cents": 100_000,
    "prices": [
        {"group": "hardware", "name": "Server", "unit_price_cents": 900_000, "quantity": {"A": 2}}
    ],
    "phases": [
        {"name": "Design and order", "days": {"A": 2}},
        {"name": "Delivery", "weeks": 6},
        {"name": "Build and test", "days": {"A": 6.5}},
        {"name": "Migration", "days": {"A": 3}, "source": "Change plan"},
        {"name": "Handover", "weeks": 0.5, "days": {"A": 0.5}},
    ],
    "payments": [{"percent": 100, "when": "on acceptance"}],
}
WAVES = [
    {"name": "Pilot", "day": "2027-04-01", "systems": 2, "downtime": "up to 50 min"},
    {"name": "Finance", "day": "2027-04-15", "systems": 9, "downtime": "up to 6 h"},
]


@pytest.mark.django_db
@pytest.mark.parametrize(("published", "tentative"), [(None, False), ({"opening": "Hello."}, True)])
def test_published_migration_keeps_its_dates_waves_and_total(team, alice, published, tentative):
    migration = {"waves": WAVES, "rollback_days": 14, "tentative": tentative}
    document = json.dumps({**PUBLISHED, "migration": migration, "published": published})
    plan = replace(example("iscsi-2node-2025"), scenario="vmware_migration")
    row = create_plan(team=team, plan=plan, by=alice)
    release = store_release({"A": row}, offer_json.loads(document), alice)

    proposal = load_released_proposal(release, team.pk)

    assert [(str(phase.start), str(phase.end)) for phase in proposal.phases] == [
        ("2027-01-25", "2027-01-29"),
        ("2027-02-01", "2027-03-12"),
        ("2027-03-15", "2027-03-26"),
        ("2027-03-29", "2027-04-30"),
        ("2027-05-03", "2027-05-06"),
    ]
    assert proposal.best.done_on == proposal.calendar.end
    assert proposal.totals == {"A": 3_000_000}
    page = ProposalContent(proposal)
    assert page.warnings == []
    if tentative:
        assert page.migration == ()
    else:
        cells = [text_of(cell.text) for cell in page.migration[-1].rows[1]]
        assert cells == ["2 Finance", "15 Apr", "9", "up to 6 h"]
