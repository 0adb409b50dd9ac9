"""Client replies to a release: acceptances, declines and questions."""

import datetime
from dataclasses import dataclass, field

from django.conf import settings
from django.db import transaction
from django.db.models import Q, QuerySet
from django.utils import timezone

from planner.engine.documents.proposal.english.words import price_with_vat
from planner.engine.offers import offer_json
from planner.engine.offers.schedule import calendar
from planner.models import ClientReply, Order, Plan as PlanRow, Release, ShareLink, User
from planner.models.releases import LARGE_OF_RELEASE
from planner.services.background import mail, webhooks
from planner.services.clients.client_change import since_client_change
from planner.services.comments import plan_readers
from planner.services.links.client_confirmations import ConfirmedValues
from planner.services.links.sharing import record_link_event
from planner.services.offers.ordered_items import totals_with_items
from planner.services.projects.orders import (
    OrderError,
    offered_plan,
    record_acceptance,
    reopen_project,
)
from planner.services.projects.status_cache import status_of
from planner.services.teams.company import company_name
from planner.services.text_matching import equals_text

Kind = ClientReply.Kind
REPLY_PERIOD = datetime.timedelta(minutes=15)
MAX_REPLIES = 10  # per link within REPLY_PERIOD


class ReplyError(Exception):
    """Raised when a client's reply is rejected. The message is shown to the client."""


@dataclass(frozen=True, slots=True, kw_only=True)
class NewReply:
    kind: str
    name: str
    role: str = ""
    email: str = ""
    text: str = ""
    option: str = ""
    optional_items: tuple[int, ...] = ()
    purchase_order: str = ""
    confirmed_values: ConfirmedValues = field(default_factory=dict)


def decisions() -> QuerySet[ClientReply]:
    """Return online acceptances, and declines that no order has followed, the newest first."""
    is_standing = Q(kind=Kind.ACCEPTED) | Q(kind=Kind.DECLINED, release__order=None)
    return ClientReply.objects.filter(is_standing).defer("page")


def decision_on(release: Release) -> ClientReply | None:
    return decisions().filter(release=release).first()


def is_overtaken(release: Release) -> bool:
    """Return whether a change was carried out, which leaves nothing to decide in a proposal."""
    return release.has_prices and bool(status_of(release.plan.project).completed_id)


def questions_by(link: ShareLink, release: Release) -> QuerySet[ClientReply]:
    """Return the questions that a client asked about a release via a share link, newest first.

    If the release is a proposal, questions about other releases of the same proposal are included.
    """
    questions = link.replies.filter(kind=Kind.QUESTION).defer("page").select_related("read_by")
    if release.has_prices:
        return questions.filter(release__offer=release.offer_id)
    return questions.filter(release=release)


@transaction.atomic
def save_reply(*, link: ShareLink, release: Release, new: NewReply, page: str) -> ClientReply:
    """Store and return ``new``, a client's acceptance, decline or question about a release.

    The share link's creator and the release's publisher get an email with ``page``, the URL where
    the team reads the reply. Raise ``ReplyError`` if too many replies came through the link, or if
    the reply accepts or declines a release that is no longer valid or was already accepted.
    """
    PlanRow.objects.of_project(link.plan).lock()
    release.refresh_from_db(fields=["superseded_at", "withdrawn_at"])
    now = timezone.now()
    if link.replies.filter(at__gt=now - REPLY_PERIOD).count() >= MAX_REPLIES:
        raise ReplyError("You have sent too many messages. Try again in 15 minutes.")
    if new.kind != Kind.QUESTION:
        _check_open(release)
    reply = ClientReply.objects.create(
        link=link,
        release=release,
        kind=new.kind,
        name=new.name,
        role=new.role,
        email=new.email,
        text=new.text,
        option=new.option,
        optional_items=list(new.optional_items),
        purchase_order=new.purchase_order,
        confirmed_values=new.confirmed_values,
        at=now,
    )
    reopen_project(link.plan)
    if reply.kind == Kind.ACCEPTED:
        _record_order(reply)
    _notify(reply, page)
    if reply.kind == Kind.ACCEPTED and settings.MAIL_LEAVES:
        _send_confirmation(reply)
    webhooks.announce(webhooks.ANSWERED, link.plan, reply=str(reply.kind))
    record_link_event(link, f"reply-{reply.kind}", f"{reply}: {describe_reply(reply)}")
    return reply


def _record_order(reply: ClientReply) -> None:
    release = reply.release
    key = reply.option_key or next(iter(release.plans), "")
    order = Order(
        source=Order.Source.ONLINE,
        option_key=key,
        optional_items=reply.optional_items,
        at=reply.at,
        name=reply.name,
        role=reply.role,
        purchase_order=reply.purchase_order,
    )
    try:
        record_acceptance(order, release, offered_plan(release, key))
    except OrderError as error:
        raise ReplyError(str(error)) from None


def _check_open(release: Release) -> None:
    if release.standing != Release.Standing.VALID:
        raise ReplyError(f"{release} is no longer valid. Ask the sender for the current version.")
    if order := Order.objects.filter(release=release).first():
        raise ReplyError(
            f"{order.signatory or 'Your company'} has already accepted {str(release).lower()}."
        )
    if is_overtaken(release):
        raise ReplyError(
            "Your response was not recorded, because the work has already been carried out. "
            "Ask the sender if you need a new proposal."
        )


def describe_reply(reply: ClientReply) -> str:
    """Return a phrase that describes the client's reply without naming anybody."""
    subject = str(reply.release).lower()
    if reply.release.has_prices:
        subject = f"{subject} of the client proposal"
    if reply.kind == Kind.QUESTION:
        return f"asked a question about {subject}"
    option = f" (option {reply.option})" if reply.option else ""
    return f"{reply.get_kind_display().lower()} {subject}{option}"


def _notify(reply: ClientReply, page: str) -> None:
    """Email the link's creator and the release's publisher, if they still have access."""
    plan = reply.link.plan
    release = reply.release
    user_ids = [user_id for user_id in (reply.link.made_by_id, release.released_by_id) if user_id]
    people = plan_readers(plan).filter(pk__in=user_ids)
    if release.has_prices:
        people = people.filter(memberships__team=plan.team_id)
    for person in people:
        mail.send(
            to=person.email,
            subject=f"{plan.title}: {reply} {describe_reply(reply)}",
            template="client_reply.txt",
            context={"reply": reply, "plan": plan, "said": describe_reply(reply), "page": page},
        )


def _send_confirmation(reply: ClientReply) -> None:
    """Email the client a confirmation of what they accepted, the price and the next steps.

    The email address comes from this reply or from an earlier question.
    """
    others = reply.link.replies.filter(equals_text(reply.name, "name")).exclude(email="")
    address = reply.email or others.values_list("email", flat=True).first()
    if not address:
        return
    offer = offer_json.loads(reply.release.document) if reply.release.has_prices else None
    key = reply.option_key
    mail.send(
        to=address,
        subject=f"Confirmation of your acceptance: {reply.link.plan.title}",
        template="client_accepted.txt",
        context={
            "reply": reply,
            "company": company_name(reply.link.plan.team, reply.release),
            "price": price_with_vat(offer, key or offer.best) if offer else "",
            "totals": totals_with_items(offer, reply.release.order) if offer else {},
            "phases": calendar(offer).phases if offer and offer.start_on else (),
        },
    )


def all_replies(row: PlanRow) -> QuerySet[ClientReply]:
    """Return the current client's replies through all of a plan's share links, newest first."""
    replies = ClientReply.objects.filter(link__plan=row).select_related("link", "release")
    return since_client_change(replies.defer("page", *LARGE_OF_RELEASE), row)


def unread_replies(row: PlanRow) -> QuerySet[ClientReply]:
    """Return the client replies that no team member has read yet, oldest first."""
    return all_replies(row).filter(read_at=None).order_by("at")


@transaction.atomic
def settle_reply(*, reply: ClientReply, answer: str, by: User, address: str = "") -> None:
    """Mark a client's reply as read, and store the team's ``answer`` for the client to see.

    The answer is also emailed if the client left an email address. ``address`` is the URL of the
    client's page, or empty if it is unknown.
    """
    reply.answer = answer
    reply.read_by = by
    reply.read_at = timezone.now()
    reply.save(update_fields=["answer", "read_by", "read_at"])
    if answer and reply.email:
        mail.send(
            to=reply.email,
            subject=f"Answer to your question: {reply.link.plan.title}",
            template="client_reply_answer.txt",
            context={
                "reply": reply,
                "by": by,
                "address": address,
                "company": company_name(reply.link.plan.team, reply.release),
            },
        )
    action = "answered" if answer else "read"
    record_link_event(reply.link, action, f"{action} the message from {reply}", by=by)
