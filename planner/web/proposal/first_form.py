"""The proposal that the editor shows before the first save, and that save's guards."""

from planner.engine.designer.changes.running_cluster import is_description
from planner.engine.offers import offer_json
from planner.engine.offers.schedule import without_phase_dates
from planner.engine.offers.schema import Offer
from planner.models import Offer as StoredOffer, Plan as PlanRow, User
from planner.services.offers.first_offer import first_offer
from planner.services.offers.storing import OfferConflictError, create_offer, current_offer
from planner.services.projects.status_cache import status_of
from planner.web.proposal.access import OpenedProposal
from planner.web.proposal.cost_sheets import inherit_markups

FIELD = "is_new"  # marks the form of a proposal that has not been stored yet
IN_OPERATION = (
    "No proposal was created, because the cluster is in operation. Plan a change, which gets a "
    "proposal of its own."
)


class InOperationError(Exception):
    """Raised when a first proposal would end the operation of a cluster that has been built."""


def unsaved_offer(opened: OpenedProposal, user: User) -> Offer:
    """Return the first offer as it would be stored, or raise ``InvalidOfferError``."""
    offer = first_offer(row=opened.row, by=user, featured=opened.featured, for_editor=True)
    return offer_json.loads(offer_json.dumps(without_phase_dates(offer)))


def would_end_operation(opened: OpenedProposal) -> bool:
    """Return whether a first proposal would take the project back to a draft."""
    return status_of(opened.row.project).stage == "operation"


def store_first_offer(opened: OpenedProposal, offer: Offer, user: User) -> StoredOffer:
    """Create the proposal, unless it exists. A running cluster's is for an assessment."""
    if stored := current_offer(opened.row):
        return stored
    if would_end_operation(opened) and not is_description(opened.plan):
        raise InOperationError(IN_OPERATION)
    stored = create_offer(row=opened.row, offer=offer, by=user)
    inherit_markups(stored)
    return stored


def proposal_to_fill(
    opened: OpenedProposal, offer: Offer, user: User, replaces: str
) -> StoredOffer:
    """Return the proposal in which to save a first form that showed ``offer``.

    Raise ``OfferConflictError`` if one has been created meanwhile, unless the user chose to
    replace its revision ``replaces``. Call this in a transaction.
    """
    PlanRow.objects.of_project(opened.row).lock()
    stored = current_offer(opened.row)
    if stored and replaces != str(stored.version):
        raise OfferConflictError(("the whole proposal",), stored, stored.changed_by)
    if not stored and would_end_operation(opened):
        raise InOperationError(IN_OPERATION)
    return store_first_offer(opened, offer, user)
