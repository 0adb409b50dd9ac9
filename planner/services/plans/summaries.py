"""Writes the revision summaries for an undo, and for changes copied from another option."""

from planner.engine.comparison import changes_summary
from planner.engine.comparison.summary import ASSUMPTIONS_UPDATED
from planner.engine.comparison.workload import describe_workload
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import join_names
from planner.engine.former_wording.revision_summaries import BOOKKEEPING
from planner.services.plans.revisions import WIZARD
from planner.services.plans.shared_changes import PlanChange

# Stored summaries start with these markers and are hashed, so the markers must not be reworded.
UNDONE = "Undone: "
REDONE = "Redone: "


def without_bookkeeping(summary: str) -> str:
    """Return a stored summary for display, without its phrases about assumed values.

    The stored text cannot be corrected, because it is part of the revision's hash.
    """
    prefix = next((marker for marker in (UNDONE, REDONE) if summary.startswith(marker)), "")
    phrases = summary.removeprefix(prefix).split("; ")
    visible_phrases = [phrase for phrase in phrases if not BOOKKEEPING.match(phrase)]
    return prefix + "; ".join(visible_phrases or [ASSUMPTIONS_UPDATED])


def undo_summary(undone: str) -> str:
    """Return the summary of a revision that undoes one with the summary ``undone``."""
    description = without_bookkeeping(undone).removeprefix(UNDONE).removeprefix(REDONE)
    marker = REDONE if undone.startswith(UNDONE) else UNDONE
    return marker + description.removeprefix(WIZARD)


def carried_summary(change: PlanChange, summary: str) -> str:
    """Return the summary for ``change``, which follows from a save of another plan.

    ``summary`` is that of the save. It is not copied, because it can describe a design that this
    plan does not have and that its guests may not see. If the result is "",
    ``write_revision`` writes its default summary, which lists the changed values.
    """
    old, new = change.old, change.new
    if change.undoes:
        return undo_summary(change.row.revisions.get(number=change.undoes).summary)
    if change.is_correction and old.baseline and new.baseline:
        return f"Corrected in Today: {changes_summary(old.baseline, new.baseline) or 'spelling'}"
    if summary.startswith(UNDONE):  # It describes the original change, which went the other way.
        return UNDONE + (_describe_workload_change(new, old) or changes_summary(new, old))
    if summary.startswith(REDONE):
        return REDONE + (_describe_workload_change(old, new) or changes_summary(old, new))
    if summary.startswith(WIZARD):
        description = _describe_workload_change(old, new)
        return WIZARD + description if description else ""
    return ""


def _describe_workload_change(old: Plan, new: Plan) -> str:
    """Describe a change of workload as the wizard does, without its effects on the design."""
    phrases = list(describe_workload(old, new))
    if phrases and old.client != new.client:
        phrases.append("client changed")
    if phrases and old.title != new.title:
        phrases.append("plan title changed")
    text = join_names(phrases)
    return text[:1].upper() + text[1:]
