"""Finds the quantities in a draft that have changed without anybody editing the proposal."""

from typing import NamedTuple

from planner.engine.documents.proposal.corrected_quantities import corrected_quantities
from planner.models import Offer as StoredOffer
from planner.services.links.proposal_links import versions_of
from planner.services.offers.drafts import Draft
from planner.services.offers.released import offer_in
from planner.services.offers.storing import read_offer


class Corrections(NamedTuple):
    items: tuple[str, ...]
    is_published: bool


def find_corrections(stored: StoredOffer, draft: Draft) -> Corrections:
    """Compare a draft with the version that the client has, or else with the saved offer."""
    version = versions_of(stored.plan).latest
    published = offer_in(version) if version else None
    if published and set(published.keys).isdisjoint(draft.offer.keys):
        published = None  # It was for another job, such as the assessment.
    earlier = published or read_offer(stored)
    items = corrected_quantities(earlier, draft.prepared.proposal.offer, draft.plans)
    return Corrections(tuple(items), published is not None)
