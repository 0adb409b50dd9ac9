"""The English version of the client proposal, including all of its text.

To add a language, create a sibling package with the same functions and register it in
``proposal.languages``.
"""

from collections.abc import Callable, Iterable, Iterator, Mapping

from planner.engine.core.text.formatting import date
from planner.engine.documents.content.blocks import Block, Definitions, Section, Text
from planner.engine.documents.content.document import Document, clean_texts
from planner.engine.documents.content.document_info import DocumentInfo
from planner.engine.documents.proposal.english import words
from planner.engine.documents.proposal.english.basis import basis, questions
from planner.engine.documents.proposal.english.change_summary import drawings
from planner.engine.documents.proposal.english.change_work import proposed_changes
from planner.engine.documents.proposal.english.chapters import (
    TITLES,
    added_paragraph,
    chapter_titles,
)
from planner.engine.documents.proposal.english.client_requirements import goals, requirements
from planner.engine.documents.proposal.english.comparison import comparison
from planner.engine.documents.proposal.english.date_style import month_first
from planner.engine.documents.proposal.english.failure_table import resilience
from planner.engine.documents.proposal.english.migration import (
    approach,
    migration,
    title as migration_title,
)
from planner.engine.documents.proposal.english.opening import (
    first_page,
    revision_note,
    subtitle,
    title,
)
from planner.engine.documents.proposal.english.options import is_recommended
from planner.engine.documents.proposal.english.order import order_form, terms
from planner.engine.documents.proposal.english.pieces import OPEN_TOTAL, open_price
from planner.engine.documents.proposal.english.prices import price_sheet, prices
from planner.engine.documents.proposal.english.schedule import (
    phases,
    remediation_notes,
    support_gaps,
    who_does_what,
)
from planner.engine.documents.proposal.english.situation import APPENDIX, background, vm_appendix
from planner.engine.documents.proposal.english.solution import by_cluster, solution
from planner.engine.documents.proposal.english.words import money
from planner.engine.documents.proposal.facts import Facts
from planner.engine.documents.proposal.proposal import Proposal
from planner.engine.offers.labor import hourly_rate
from planner.engine.offers.schema import Chapter, Offer

LANGUAGE = "en-US"

__all__ = [
    "OPEN_TOTAL",
    "document",
    "is_recommended",
    "money",
    "open_price",
    "optional_chapters",
    "placeholder_values",
    "price_sheet",
    "subtitle",
]


def placeholder_values(offer: Offer, facts: Facts) -> Mapping[str, str]:
    """Map each placeholder in the default proposal texts, such as "client", to its value.

    Placeholders that have no value for this offer are omitted.
    """
    night_rate = offer.after_hours_rate_cents
    values = {
        "client": facts.plan.client.name or "the client",
        "provider": offer.provider.name or "the provider",
        "reference": offer.reference,
        "offered_on": offer.offered_on and date(offer.offered_on),
        "valid_until": offer.valid_until and date(offer.valid_until),
        "start_on": offer.start_on and date(offer.start_on),
        "end_on": date(facts.done_on),
        "day_rate": offer.day_rate_cents and words.money(offer.day_rate_cents, offer.currency),
        "after_hours_rate": night_rate and words.money(night_rate, offer.currency),
        "hourly_rate": _hourly(offer, offer.day_rate_cents),
        "after_hours_hourly_rate": _hourly(offer, night_rate),
        "tax": offer.tax_label,
        "servers": facts.servers and words.count_with_noun(facts.servers, "server"),
        "systems": facts.vm_count and (words.vms(facts.vm_count) if facts.vm_count > 1 else "VM"),
        "growth": words.growth(facts),
    }
    # A user's own text is never reordered later, so its placeholders bring their dates in order.
    if offer.has_month_first:
        for name in ("offered_on", "valid_until", "start_on", "end_on"):
            values[name] = month_first(str(values[name] or ""))
    return {name: str(value) for name, value in values.items() if value}


def _hourly(offer: Offer, day_rate: int | None) -> str:
    return words.money(hourly_rate(offer, day_rate), offer.currency) if day_rate else ""


def document(proposal: Proposal, info: DocumentInfo, accent: str) -> Document:
    offer, client = proposal.offer, proposal.client
    provider = offer.provider.name or info.team
    person = offer.client.signatory or proposal.best.plan.client.contact
    reader = ", ".join(filter(None, (person, client)))
    facts = (
        ("Prepared for", reader),
        ("Date", date(offer.offered_on or "")),
        ("Valid until", date(proposal.calendar.decide_by)),
        ("Reference", offer.reference or ""),
    )
    parties = f"{provider or 'Proposal'} for {client}" if client else _sender(provider)
    version = f"version {info.stamp.number}" if info.stamp else ""
    printed = Document(
        kind="Proposal",
        title=words.wrap_title(offer.title or title(proposal)),
        subtitle=offer.subtitle or subtitle(proposal),
        facts=tuple((name, value) for name, value in facts if value),
        footer=", ".join(filter(None, (parties, offer.reference, version))) + ". Confidential.",
        sections=tuple(_sections(proposal, info, accent)),
        author=provider,
        accent=accent,
        logo=info.logo,
        made_on=offer.offered_on or info.made_on,
        language=LANGUAGE,
        paper=info.paper,
        header=info.header,
        team_footer=info.footer,
        has_short_sections=proposal.is_assessment,
    )
    return clean_texts(printed, words.TOGETHER)


def _sender(provider: str) -> str:
    return f"Proposal from {provider}" if provider else "Proposal"


def optional_chapters(proposal: Proposal) -> dict[str, str]:
    """Map the key of each proposal chapter that may be omitted to the chapter's title.

    Neither the price nor the client's order depends on these chapters.
    """
    if proposal.is_assessment:
        return {}
    has_migration = proposal.offer.migration or proposal.waves_digest
    move = {"migration": migration_title(proposal)} if has_migration else {}
    return {"resilience": TITLES["resilience"], **move}


def _sections(proposal: Proposal, info: DocumentInfo, accent: str) -> Iterator[Section]:
    chapters = optional_chapters(proposal)
    left_out = [title for key, title in chapters.items() if key in info.left_out]
    blocks, moved_blocks = first_page(proposal, accent, info)
    blocks += revision_note(info)
    if left_out:
        blocks += (Text(f"Omitted from this proposal: {'; '.join(left_out)}.", "small"),)
    yield Section("", "", blocks, key="summary")
    titles = chapter_titles(proposal, info.left_out)
    builders = _chapter_builders(proposal, info, accent)
    first_chapter: Chapter = "changes" if proposal.is_change else "solution"
    with_background = "requirements" if "requirements" in titles else first_chapter
    number = 0
    for chapter, name in titles.items():
        body = (
            *added_paragraph(proposal, chapter),
            *(background(proposal) if chapter == with_background else ()),
            *(moved_blocks if chapter == first_chapter else ()),
            *builders[chapter](),
        )
        if chapter == "order" and (appendix := vm_appendix(proposal)):  # The signatures come last.
            number += 1
            yield Section(str(number), APPENDIX, appendix)
        if body:
            number += 1
            yield Section(str(number), name, body, starts_page=chapter == "comparison", key=chapter)


def _chapter_builders(
    proposal: Proposal, info: DocumentInfo, accent: str
) -> dict[Chapter, Callable[[], Iterable[Block]]]:
    with_resilience = "resilience" not in info.left_out
    return {
        "requirements": lambda: requirements(proposal),
        "comparison": lambda: comparison(proposal, with_resilience=with_resilience),
        "changes": lambda: _changes(proposal),
        "solution": lambda: solution(proposal),
        "resilience": lambda: by_cluster(
            proposal.best, lambda facts: resilience(proposal, facts, accent)
        ),
        "pricing": lambda: prices(proposal),
        "project_plan": lambda: _project_plan(proposal),
        "migration": lambda: migration(proposal),
        "terms": lambda: _assumptions_and_terms(proposal),
        "order": lambda: order_form(proposal, info),
    }


def _changes(proposal: Proposal) -> Iterator[Block]:
    if proposal.is_change:
        yield drawings(proposal)
    yield from proposed_changes(proposal)


def _project_plan(proposal: Proposal) -> tuple[Block, ...]:
    dates = (*phases(proposal), *approach(proposal), *support_gaps(proposal))
    duties = (*remediation_notes(proposal), *who_does_what(proposal))
    return (*dates, *goals(proposal), *duties, *questions(proposal))


def _assumptions_and_terms(proposal: Proposal) -> Iterator[Block]:
    yield from basis(proposal)
    if listed_terms := terms(proposal.offer):
        yield Text("Terms", "heading")
        yield Definitions(listed_terms)
