"""The end of the design part: what the approver confirms, and a place to sign."""

from planner.core.plan import Plan
from planner.documents.chapters.configuration import rows_table
from planner.documents.chapters.key_assumptions import key_assumptions
from planner.documents.chapters.open_points import open_questions
from planner.documents.content.blocks import BLANK, Block, Bullets, Section, Text
from planner.rules import Report

SCOPE = "By signing, you approve the design, sizing and bill of materials."
FINDINGS = (
    " You also accept the findings. Recommended changes are not part of this design, so ask for "
    "a revised plan if you want them."
)


def approval(plan: Plan, report: Report) -> Section:
    assumed = key_assumptions(plan, "client", "vendor")
    to_confirm: tuple[Block, ...] = (
        *([Bullets("Confirm or correct these assumptions:", assumed, "box")] if assumed else []),
        *open_questions(plan, report, ("client", "vendor", "consultant"), ("proposal", "order")),
    )
    if plan.environment == "lab" or report.verdict == "not_buildable":
        return Section("", "Points to confirm", to_confirm)
    scope = Text(SCOPE + FINDINGS * any(not each.missing for each in report.findings))
    lines = rows_table("", ("Approved by", "Date", "Signature"), [(BLANK,) * 3])
    return Section("", "Approval", (*to_confirm, scope, *lines), is_whole=True)
