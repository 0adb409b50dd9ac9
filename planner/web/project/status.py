"""What the home page adds to the stages' summaries, because it is too slow for every header."""

from collections.abc import Iterator
from dataclasses import replace

from django.utils.text import capfirst

from planner.engine.core.text.formatting import pluralize
from planner.engine.documents.deal import deal
from planner.engine.documents.proposal.english.words import money
from planner.models import Plan as PlanRow, User
from planner.services.build.cluster_reports import running_cluster_state
from planner.services.offers.differences import describe_differences
from planner.services.offers.value import OfferValue, offer_value
from planner.services.projects.status import ProjectStatus
from planner.services.releases import ApprovalState
from planner.web.order.goods import describe_goods
from planner.web.parts.stages.job import Job
from planner.web.parts.stages.mark import Mark
from planner.web.parts.stages.stage_marks import stage_marks

APPROVAL = {
    "pending": "requested from {}",
    "approved": "given by {}",
    "returned": "changes requested by {}",
}
IF_CERTIFIED = "Supported only if the hardware is certified"


def detailed_marks(job: Job, approval: ApprovalState, user: User) -> dict[str, Mark]:
    """Return the stages' marks with the price, the goods, the approvals and the drift."""
    row, marks = job.row, stage_marks(job)
    if job.stage.is_not_chosen:
        return marks

    def add_remark(title: str, remark: str) -> None:
        title = title if title in marks else "Documents"
        remarks = filter(None, (marks[title].remark, remark))
        marks[title] = replace(marks[title], remark=". ".join(remarks))

    if row.counts["certification_open"] and row.acceptable and row.environment != "lab":
        add_remark("Checks", IF_CERTIFIED)
    if approval.has_begun:
        add_remark("Build", f"Build plan: {approval.text}")
    if state := running_cluster_state(row):
        add_remark("Handover", f"Running cluster: {state}")
    if job.sale and (value := offer_value(row, job.sale, user)):
        summary = ", ".join((marks["Proposal"].summary, *_price(row, value)))
        remark = _proposal_remark(job.sale, value)
        marks["Proposal"] = replace(marks["Proposal"], summary=summary, remark=remark)
    order = marks.get("Order")
    if order and order.state in ("ahead", "current") and row.document.nodes:
        goods = capfirst(describe_goods(deal(row.document)))
        marks["Order"] = replace(order, summary=goods or order.summary)
    return marks


def describe_revision(status: ProjectStatus, value: OfferValue | None) -> str:
    """Say what has become of the proposal since an order. Before that, the next step says it."""
    if status.revision:
        outcome = "was declined" if status.is_declined else "has not been accepted yet"
        return f"version {status.revision} {outcome}"
    if not (value and value.differences) or status.stage in ("draft", "sent", "asked"):
        return ""
    version = "the accepted order" if status.option else f"proposal version {status.release}"
    return f"{describe_differences(value.differences)} from {version}"


def _proposal_remark(status: ProjectStatus, value: OfferValue) -> str:
    if revision := describe_revision(status, value):
        return capfirst(revision) if status.revision else f"Draft: {revision}"
    if status.approval is None or "accepted" in status.dates:
        return ""
    if value.has_lapsed_approval:
        return "Approval: lapsed"
    return f"Approval: {APPROVAL[status.approval.state].format(status.approval.who)}"


def _price(row: PlanRow, value: OfferValue) -> Iterator[str]:
    """Yield the chosen option and the price. Of several options, only the chosen one has one."""
    option = row.proposal_plan.chosen_option
    if row.project.chosen_id and option.shown_letter:
        yield option.part
    is_known = row.project.chosen_id or row.project.plans.exclude(letter="").count() < 2
    if value.cents is not None and is_known:
        yield f"{money(value.cents, value.currency)} excluding tax"
        if value.ordered_items:
            yield f"plus {pluralize(value.ordered_items, 'optional item')}"
