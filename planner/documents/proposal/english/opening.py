"""Selects the title and the first page for the kind of job that is proposed."""

from planner.documents.content.blocks import Block, Callout, Text
from planner.documents.content.document_info import DocumentInfo
from planner.documents.proposal.english import assessment, change_summary, summary
from planner.documents.proposal.proposal import Proposal


def title(proposal: Proposal) -> str:
    """Return the default proposal title, for offers that do not set their own."""
    if proposal.is_assessment:
        return assessment.TITLE
    return change_summary.title(proposal) if proposal.is_change else summary.title(proposal)


def lead(proposal: Proposal) -> tuple[str, ...]:
    return (proposal.offer.opening,) if proposal.offer.opening else _suggested_lead(proposal)


def suggested_opening(proposal: Proposal) -> str:
    return "".join(_suggested_lead(proposal))


def is_opening_outdated(proposal: Proposal) -> bool:
    """Return whether the suggested opening has changed since a user rewrote it."""
    offer = proposal.offer
    if not (offer.opening and offer.replaced_opening):
        return False
    return offer.replaced_opening.split() != suggested_opening(proposal).split()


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


def first_page(proposal: Proposal, accent: str, info: DocumentInfo) -> tuple[Block, ...]:
    opening = Text(lead(proposal), "lead")
    if proposal.is_assessment:
        return opening, *assessment.summary(proposal, accent)
    if proposal.is_change:
        return opening, *change_summary.summary(proposal, info.paper)
    return opening, *summary.summary(proposal, accent, info.left_out)
