"""Selects the title and the first page for the kind of job that is proposed."""

from planner.engine.documents.content.blocks import Callout, Text
from planner.engine.documents.content.document_info import DocumentInfo
from planner.engine.documents.proposal.english import (
    assessment,
    change_summary,
    summary,
    work_summary,
)
from planner.engine.documents.proposal.english.offered_work import offered_work
from planner.engine.documents.proposal.english.words import wrap_title
from planner.engine.documents.proposal.english.work_summary import Blocks
from planner.engine.documents.proposal.page_fit import free_height_mm, height_mm
from planner.engine.documents.proposal.proposal import Proposal
from planner.engine.offers.schema import Edit


def title(proposal: Proposal) -> str:
    """Return the default proposal title, for offers that do not set their own."""
    if proposal.is_assessment:
        return assessment.TITLE
    return change_summary.title(proposal) if proposal.is_change else summary.title(proposal)


def lead(proposal: Proposal) -> tuple[str, ...]:
    if proposal.offer.opening and not outdated_opening(proposal):
        return (proposal.offer.opening,)
    return _suggested_lead(proposal)


def suggested_opening(proposal: Proposal) -> str:
    return "".join(_suggested_lead(proposal))


def outdated_opening(proposal: Proposal) -> Edit | None:
    """Return a draft's rewritten opening if the suggested one has changed since."""
    edit = proposal.offer.opening_edit
    if edit is None or proposal.is_published:
        return None
    return None if edit.replaces.split() == suggested_opening(proposal).split() else edit


def _suggested_lead(proposal: Proposal) -> tuple[str, ...]:
    if proposal.is_published and proposal.offer.published:
        return (proposal.offer.published.opening,)
    if proposal.is_assessment:
        return assessment.lead(proposal)
    return change_summary.lead(proposal) if proposal.is_change else summary.lead(proposal)


def warnings(proposal: Proposal) -> list[Callout]:
    if proposal.is_assessment:
        return []
    return [*summary.work_warnings(proposal), *summary.warning(proposal.best)]


def subtitle(proposal: Proposal) -> str:
    """Return the default subtitle, for offers that do not set their own."""
    if _has_work_summary(proposal):  # The opening sentences take its place.
        return ""
    client = proposal.client
    return f"Infrastructure proposal for {client}" if client else "Infrastructure proposal"


def _has_work_summary(proposal: Proposal) -> bool:
    return proposal.is_change or offered_work(proposal, proposal.offer.best).is_migration


def first_page(proposal: Proposal, accent: str, info: DocumentInfo) -> tuple[Blocks, Blocks]:
    """Return the blocks of the first page, and those that move to a chapter for lack of room."""
    opening = Text(lead(proposal), "lead")
    if proposal.is_assessment:
        return (opening, *assessment.summary(proposal, accent)), ()
    if not _has_work_summary(proposal):
        return (opening, *summary.summary(proposal, accent, info.left_out)), ()
    offer = proposal.offer
    free_mm = free_height_mm(info, wrap_title(offer.title or title(proposal)), offer.subtitle or "")
    free_mm -= height_mm([opening, *revision_note(info)])
    blocks, moved = work_summary.summary(proposal, free_mm, info.left_out)
    return (opening, *blocks), moved


def revision_note(info: DocumentInfo) -> Blocks:
    if info.revised is None:
        return ()
    since, titles = info.revised
    return (Text(f"Revised since version {since}: {'; '.join(titles)}.", "small"),)
