"""Renders a plan's PDF documents: the build plan, with the plan attached, and its annexes."""

from planner.engine import plan_json
from planner.engine.core.plan import Plan
from planner.engine.documents.build_plan import annex, build_plan, changes_annex
from planner.engine.documents.chapters.reasoning.changes import PlanState
from planner.engine.documents.content.document import Document
from planner.engine.documents.content.document_info import DocumentInfo
from planner.engine.documents.pdf.typesetter import Typesetter
from planner.engine.rules import TeamPolicy, check
from planner.engine.rules.engine import checking_day, shared_check


def build_plan_document(plan: Plan, info: DocumentInfo, part: str | None = None) -> Document:
    """Check a plan and return its build plan as a format-independent ``Document``."""
    terms = TeamPolicy.from_json(info.house), checking_day(plan, info.made_on)
    return build_plan(plan, shared_check(plan, terms), info, part)


def make_build_plan(
    setter: Typesetter, plan: Plan, info: DocumentInfo, *, text: str | None = None
) -> bytes:
    """Render the build plan as a PDF with the plan's JSON attached, and return its bytes.

    ``text`` is the JSON to attach, and defaults to the plan's canonical JSON. Raise ``MemoryError``
    if rendering reaches a resource limit.
    """
    document = build_plan_document(plan, info)
    return setter.document(document, plan=text or plan_json.dumps(plan))


def make_annex(setter: Typesetter, plan: Plan, info: DocumentInfo) -> bytes:
    """Render the build plan's technical annex as a PDF, without attaching the plan's JSON.

    The annex holds the sources, the expected cluster validation results and the calculations.
    """
    report = check(plan, TeamPolicy.from_json(info.house), info.made_on)
    return setter.document(annex(plan, report, info))


def make_changes_annex(
    setter: Typesetter, before: tuple[Plan, DocumentInfo], after: tuple[Plan, DocumentInfo]
) -> bytes:
    """Render the annex of changes between two revisions, with no plan attached.

    Both are checked with the later revision's team policy, date and stage.
    """
    _, later_info = after
    policy = TeamPolicy.from_json(later_info.house)

    def state(plan: Plan, info: DocumentInfo) -> PlanState:
        return PlanState(plan, info, check(plan, policy, later_info.made_on, later_info.stage))

    return setter.document(changes_annex(state(*before), state(*after)))
