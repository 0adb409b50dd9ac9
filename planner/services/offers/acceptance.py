"""Reads the details of an acceptance alike, whether it was given online or on paper."""

import datetime
from dataclasses import dataclass

from django.utils import timezone

from planner.models import ClientReply, PaperOrder


@dataclass(frozen=True, slots=True, kw_only=True)
class Acceptance:
    """What is known about an acceptance. ``optional_items`` is None if nobody recorded them."""

    day: datetime.date
    option_key: str = ""
    signatory: str = ""
    purchase_order: str = ""
    optional_items: tuple[int, ...] | None = None


def acceptance_of(version_id: int, accepted_at: datetime.datetime) -> Acceptance:
    """Return the details of an accepted version, which may be no more than ``accepted_at``."""
    replies = ClientReply.objects.filter(release=version_id, kind=ClientReply.Kind.ACCEPTED)
    if reply := replies.defer("page").first():
        return Acceptance(
            day=timezone.localdate(reply.at),
            option_key=reply.option_key,
            signatory=str(reply),
            purchase_order=reply.purchase_order,
            optional_items=tuple(reply.optional_items),
        )
    if order := PaperOrder.objects.filter(release=version_id).first():
        return Acceptance(
            day=order.signed_on,
            option_key=order.option_key,
            signatory=str(order),
            purchase_order=order.purchase_order,
            optional_items=tuple(order.optional_items),
        )
    return Acceptance(day=timezone.localdate(accepted_at))
