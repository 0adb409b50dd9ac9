"""The chapters that a proposal has, and the paragraphs that a user has added to them."""

from collections.abc import Collection

from planner.engine.documents.content.blocks import Text
from planner.engine.documents.proposal.english.change_effects import CHANGES
from planner.engine.documents.proposal.english.migration import migration, title as migration_title
from planner.engine.documents.proposal.english.order import ORDER_FORM
from planner.engine.documents.proposal.proposal import Proposal
from planner.engine.offers.schema import Chapter

TITLES: dict[Chapter, str] = {
    "requirements": "Your requirements",
    "comparison": "Comparison of options",
    "changes": CHANGES,
    "solution": "Proposed solution",
    "resilience": "Resilience and capacity",
    "pricing": "Pricing",
    "project_plan": "Project plan",
    "migration": "Migration",
    "terms": "Assumptions and terms",
    "order": ORDER_FORM,
}


def chapter_titles(proposal: Proposal, left_out: Collection[str] = ()) -> dict[Chapter, str]:
    """Return the chapters that follow the first page, in order."""
    has_design = not proposal.is_assessment
    has_options = len(proposal.offer.keys) > 1
    is_printed = {
        "requirements": has_design and bool(proposal.requirements),
        "comparison": has_design and has_options,
        "changes": any(plan.is_change for plan in proposal.plans.values()),
        "solution": has_design,
        "resilience": has_design and not has_options and "resilience" not in left_out,
        "migration": "migration" not in left_out and bool(migration(proposal)),
    }
    titles = dict(TITLES)
    titles["migration"] = migration_title(proposal)
    if proposal.is_change:
        titles["solution"] = "Your cluster afterward"
    if has_options:
        titles["solution"] += f": option {proposal.offer.best}"
    return {chapter: title for chapter, title in titles.items() if is_printed.get(chapter, True)}


def added_paragraph(proposal: Proposal, chapter: Chapter) -> tuple[Text, ...]:
    text = (proposal.offer.paragraphs or {}).get(chapter)
    return (Text(text),) if text else ()
