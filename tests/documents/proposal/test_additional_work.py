"""The term on additional work names every rate of the offer."""

import re

import pytest

from tests.change_plan.running_clusters import more_memory_despite
from tests.documents.proposal.owned_clusters import prepared


@pytest.mark.parametrize(("rate", "amounts"), [(None, ["800"]), (95_000, ["800", "950"])])
def test_additional_work_at_night_has_its_own_rate(rate, amounts):
    proposal = prepared(
        more_memory_despite(), day_rate_cents=80_000, after_hours_rate_cents=rate
    ).proposal

    (term,) = (term for term in proposal.offer.terms if term.title == "Additional work")

    assert re.findall(r"\d{3}", term.text) == amounts
