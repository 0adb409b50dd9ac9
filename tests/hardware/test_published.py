"""Tests that a model's facts do not change what a client has already been offered."""

import pytest

from planner.engine.analysis.capacity import licenses
from planner.engine.core.paths import with_value
from planner.engine.designer.quick_start import quick_start
from planner.engine.offers import offer_json
from planner.engine.offers.licenses import license_pieces
from planner.services.offers.page_content import load_released_proposal
from planner.services.plans.saving import create_plan
from tests.support.released_proposals import release_offer


def stored_plan():
    return with_value(quick_start({}), "nodes/*/processor/model", "Xeon Gold 6430")


@pytest.mark.django_db
def test_published_proposal_keeps_its_licenses_for_made_up_cores(team, alice, monkeypatch):
    with monkeypatch.context() as former_version:
        former_version.setattr(licenses, "known_cores", lambda _: None)
        plan = stored_plan()
        row = create_plan(team=team, plan=plan, by=alice)
        release = release_offer({"A": row}, {"A": plan}, alice)
        assert sum(license_pieces(plan).values()) == 5

    assert sum(license_pieces(stored_plan()).values()) == 12
    assert offer_json.dumps(load_released_proposal(release, team.pk).offer) == release.document
