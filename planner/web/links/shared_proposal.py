"""The public page and PDF of a released proposal, which a client opens through a share link."""

from collections.abc import Sequence
from dataclasses import replace
from functools import partial

from django.db.models import Q
from django.http import HttpResponse
from django.template.loader import render_to_string
from django.utils.text import slugify

from planner.engine.documents.content.document_info import Revised
from planner.engine.documents.proposal.english.date_style import html_with_date_style
from planner.engine.documents.proposal.english.order import replacement_notice
from planner.engine.documents.proposal.english.words import money, price_with_vat
from planner.engine.documents.proposal.proposal import Proposal
from planner.engine.offers import offer_json
from planner.engine.offers.prices import total
from planner.engine.offers.schema import Offer
from planner.models import ClientReply, Release, ShareLink
from planner.services.documents.client_answers import with_answer
from planner.services.links.acceptance_answers import not_confirmed
from planner.services.links.link_visits import count_view, previously_viewed_proposal
from planner.services.links.proposal_links import proposal_for_link, versions_of
from planner.services.offers.client_page import client_page
from planner.services.offers.new_dates import dates_notice
from planner.services.offers.ordered_items import describe_items, totals_with_items
from planner.services.offers.page_content import ProposalContent, load_released_proposal
from planner.services.projects.orders import marked_option
from planner.services.projects.plan_stage import plan_stage
from planner.services.teams.company import company_name
from planner.services.teams.teams import document_branding
from planner.web.http.requests import PublicRequest, file_headers
from planner.web.links.proposal_news import proposal_news
from planner.web.links.public_pages import CountedResponse, not_found_page
from planner.web.links.replies import (
    Choices,
    ReplyOption,
    proposal_reply_context,
    take_reply,
)
from planner.web.parts.forms.reply_forms import optional_items


def proposal_page(request: PublicRequest, link: ShareLink) -> HttpResponse:
    """Show the released proposal and handle the client's reply.

    Once the client has accepted, the page also shows which option they chose.
    """
    release = proposal_for_link(link)
    if release is None:
        return not_found_page(link.made_by)
    proposal = load_released_proposal(release, link.plan.team_id)
    content, page = ProposalContent(proposal), client_page(release, proposal)
    offer = content.offer
    choices = Choices(
        _options(offer), page.assumptions, optional_items(offer), offer.tax, offer.replaces_order
    )
    reply_outcome = take_reply(request, link, release, choices)
    if isinstance(reply_outcome, HttpResponse):
        return reply_outcome
    reply = proposal_reply_context(request, link, release, choices, reply_outcome)
    ordered = versions_of(link.plan).ordered
    # A link to one version leads to no other.
    revised = None if link.release or ordered == release else ordered
    versions = Release.objects.filter(offer=release.offer_id).select_related("order")
    accepted = versions.exclude(order=None).exclude(pk=release.pk)
    branding = document_branding(link.plan.team) | {"team": company_name(link.plan.team, release)}
    context = {
        "link": link,
        "release": release,
        "content": content,
        "page": page,
        "client": link.plan.client_name or "",
        "branding": branding,
        "reply": reply,
        "options": choices.options,
        "replacement": replacement_notice(offer),
        "is_ordered": release == ordered,
        "standing_order": revised and revised.order,
        "earlier": accepted.filter(number__lt=release.number) if link.release else accepted,
        "news": _news(link, release, content.proposal, revised),
        "marked": marked_option(link.plan.project),
    }
    if release.is_accepted:
        context |= _acceptance(release, content, choices.options, reply["decision"])
    dated = revised or release
    if sent := dated.sent_dates.first():
        context |= {"new_dates": dates_notice(sent), "new_dates_at": sent.sent_at}
    html: str = render_to_string("links/proposal.html", context, request)
    reasons = dated.sent_dates.values_list("note", flat=True)
    html = html_with_date_style(html, offer, proposal.plans.values(), reasons)
    if request.method == "HEAD":
        return HttpResponse(html)
    return CountedResponse(html, count=partial(count_view, link))


def _acceptance(
    release: Release,
    content: ProposalContent,
    options: Sequence[ReplyOption],
    reply: ClientReply | None,
) -> dict[str, object]:
    """Return the order of an accepted version, whose milestones follow any new dates."""
    order, offer = release.order, content.offer
    if sent := release.sent_dates.first():
        content = ProposalContent(replace(content.proposal, offer=offer_json.loads(sent.document)))
    return {
        "order": order,
        "acceptance": reply,
        "accepted": next((option for option in options if option.key == order.option_key), None),
        "items": describe_items(offer, order),
        "totals": totals_with_items(offer, order),
        "doubts": not_confirmed(reply) if reply else [],
        "steps": content.steps,
        "is_in_operation": plan_stage(release.plan.chosen_option).is_in_operation,
    }


def _options(offer: Offer) -> tuple[ReplyOption, ...]:
    """Return the options that the client can accept, with the same prices as in the PDF."""
    return tuple(
        ReplyOption(
            key=option.key,
            name=option.name or "",
            total=money(total(offer, option.key), offer.currency),
            price=price_with_vat(offer, option.key),
        )
        for option in offer.options
    )


def _news(
    link: ShareLink, release: Release, new: Proposal, ordered: Release | None
) -> dict[str, object] | None:
    """Return the template context that lists what changed since the release the client last read.

    ``new`` is the proposal of the current ``release``. Return None if no earlier release of the
    proposal was opened through this share link.
    """
    last_view = previously_viewed_proposal(link, release)
    if last_view is None:
        return None
    viewed, read_at = last_view
    before = ordered if ordered and viewed.withdrawn_at else viewed
    old = load_released_proposal(before, link.plan.team_id)
    if sent := before.sent_dates.first():
        old = replace(old, offer=offer_json.loads(sent.document))
    texts = proposal_news(old, new, _revised_titles(before, release))
    return {"before": before, "at": read_at if before == viewed else None, "texts": texts}


def _revised_titles(before: Release, release: Release) -> list[str]:
    """Return the chapters that any version after ``before``, up to ``release``, has revised."""
    # A version is never compared with a withdrawn one, whose own changes it may take back.
    numbers = before.number if before.withdrawn_at else before.number + 1, release.number
    versions = Release.objects.filter(offer=release.offer_id, number__range=numbers)
    if not before.withdrawn_at:
        versions = versions.filter(Q(withdrawn_at=None) | Q(pk=release.pk))
    titles: list[str] = []
    for frozen in versions.order_by("number").values_list("frozen", flat=True):
        if revised := frozen.get("revised"):
            titles += Revised(*revised).titles
    return list(dict.fromkeys(titles))


def proposal_pdf(link: ShareLink, *, of_order: bool = False) -> HttpResponse:
    """Return the PDF of the version that the link shows, or else ``of_order`` that it revises."""
    is_other = of_order and not link.release
    release = versions_of(link.plan).ordered if is_other else proposal_for_link(link)
    if release is None:
        return not_found_page(link.made_by)
    name = slugify(link.plan.client_name or link.plan.title)[:60].strip("-") or "client"
    name = f"{name}-proposal-release-{release.number}.pdf"
    return CountedResponse(
        with_answer(release, bytes(release.pdf)),
        content_type="application/pdf",
        headers=file_headers(name, inline=True),
        count=partial(count_view, link),
    )
