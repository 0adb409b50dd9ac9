"""Restores a proposal that was hidden because a renamed client was treated as a different one."""

from django.db import transaction
from django.db.models import F
from django.utils import timezone

from planner.models import Offer, Plan as PlanRow, User
from planner.services.clients.client_change import since_client_change
from planner.services.clients.client_periods import confirm_same_client

RECOVERED = "Restored after the client was renamed"


def has_hidden_proposal(row: PlanRow) -> bool:
    """Return whether the plan has a proposal from before it was assigned to its current client."""
    client_since = row.client_since_at
    return client_since is not None and row.project.offers.filter(made_at__lt=client_since).exists()


@transaction.atomic
def recover_renamed_client(*, row: PlanRow, by: User) -> None:
    """Confirm that the client was only renamed, and restore the earlier proposal.

    If somebody has started a new proposal in the meantime, the most recently released one stays
    current, or the original if neither was released. The other one becomes part of its revision
    history.
    """
    confirm_same_client(row=row, by=by)
    first = PlanRow.objects.get(pk=row.project.first_plan.pk)
    offers = list(since_client_change(first.project.offers.select_for_update(), first))
    if len(offers) < 2:
        return
    original_offer = offers[-1]  # They are ordered newest first.
    main_offer = next((offer for offer in offers if offer.releases.exists()), original_offer)
    for other in reversed(offers):
        if other == main_offer:
            continue
        if other.releases.exists():
            # Its releases refer to its revisions, so it stays and only its last state is copied.
            summary = "Proposal from before the client was renamed"
            _add_revision(main_offer, other.document, summary, by)
        else:
            # Its revisions are appended to the main offer's, and renumbered to follow them.
            other.revisions.update(offer=main_offer, number=F("number") + main_offer.version)
            main_offer.version += other.version
            other.delete()
    # The history must end with the main offer's own content again.
    _add_revision(main_offer, main_offer.document, RECOVERED, by)


def _add_revision(offer: Offer, document: str, summary: str, by: User) -> None:
    offer.version = offer.version + 1
    offer.changed_at = timezone.now()
    offer.changed_by = by
    offer.save(update_fields=["version", "changed_at", "changed_by"])
    offer.revisions.create(
        number=offer.version,
        author=by,
        made_at=offer.changed_at,
        summary=summary,
        document=document,
    )
