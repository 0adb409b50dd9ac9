"""The summary's verdict: what the design withstands, and what we recommend."""

from collections.abc import Iterator

from planner.engine.analysis.capacity.memory import memory_with_nodes_down
from planner.engine.analysis.failures.effects import DEGRADED, FAILOVER, OUTAGE, UNKNOWN, UNNOTICED
from planner.engine.analysis.placement.site_loss import site_losses
from planner.engine.change_plan import change_plan
from planner.engine.core.plan import Plan
from planner.engine.core.running.guessed_hardware import guessed_hardware
from planner.engine.core.running.health import (
    faults_preventing_drain,
    repair_advice,
    was_found_healthy,
)
from planner.engine.core.running.kept_hosts import kept_hosts
from planner.engine.core.running.open_cabling import switch_questions
from planner.engine.core.running.unread_nodes import unread_nodes
from planner.engine.core.text.formatting import gib
from planner.engine.documents.chapters.design.approval import erasure_warning
from planner.engine.documents.chapters.design.cover import NOT_CHOSEN, cover, describe_questions
from planner.engine.documents.chapters.design.resilience import (
    in_words,
    is_usual_limit,
    proven_spares,
    worst_impact,
)
from planner.engine.documents.chapters.design.summary_failures import kinds_causing, name_kinds
from planner.engine.documents.chapters.design.verdict_reason import (
    describe_ended_support,
    support_conditions,
)
from planner.engine.documents.chapters.reasoning.room_failures import room_conditions, room_outcomes
from planner.engine.documents.content.blocks import Callout, Line, Strong
from planner.engine.documents.content.document_info import DocumentInfo
from planner.engine.recommendation import Recommendation
from planner.engine.rules import Level, Report

MAIN_PARTS = ("node", "switch")


def verdict_box(
    plan: Plan, report: Report, info: DocumentInfo, advice: Recommendation | None, *, alone: bool
) -> Callout:
    """Return the verdict. The conditions of support are left to the cover, unless ``alone``."""
    cover_data = cover(plan, report, info)
    report = report.for_stage(info.stage or "proposal")
    title = _headline(plan, report)
    lacks_support = report.verdict in ("unsupported", "not_buildable")
    sentences = []
    if repair := repair_advice(plan):
        title = repair
        if advice:
            sentences += [_count_changes(advice), _downtime(advice)]
    elif advice and plan.is_existing and (alone or not lacks_support):
        title = _count_changes(advice)
        sentences.append(_downtime(advice))
    elif advice:
        sentences += [_count_changes(advice), _downtime(advice) if plan.is_existing else ""]
    elif report.verdict == "supported" or (report.acceptable and not alone):
        sentences += _capacity(report.eased)

    if alone or lacks_support or not sentences:
        if report.verdict != "supported" or describe_ended_support(report):
            sentences.insert(0, cover_data.verdict_sentence)
        else:
            sentences.insert(0, NOT_CHOSEN if info.is_not_chosen else "")
            sentences += [support_conditions(report), describe_questions(report)]
    if alone and was_found_healthy(plan) and not advice:
        sentences += switch_questions(plan)
    text: Line = " ".join(filter(None, sentences))
    if warning := erasure_warning(plan):
        text = (f"{text} ", Strong(warning))
    return Callout(title, text, is_warning=cover_data.is_warning or bool(repair))


def _subject(plan: Plan) -> str:
    if kept_hosts(plan):  # The notice above the verdict describes the time until then.
        return "The finished cluster"
    return "This cluster" if plan.is_existing else "This design"


def _headline(plan: Plan, report: Report) -> str:
    subject = _subject(plan)
    if report.verdict == "not_buildable":
        return f"{subject} has a serious problem."
    if unread_nodes(plan):
        return "This assessment is incomplete."
    if weakness := _weakness(plan):
        if report.verdict == "supported":
            return f"{subject} works, but one {weakness}."
        if report.verdict == "unsupported":
            return f"{subject} is not supported, and one {weakness}."
        return f"One {weakness}."
    if report.verdict == "unsupported":
        return f"{subject} is not fit for production."
    if report.at(Level.RISK) and report.verdict == "supported":
        return f"{subject} works, but it has risks."
    if faults_preventing_drain(plan):
        return f"{subject} has less redundancy than usual."
    is_described = plan.switches and plan.vms and not guessed_hardware(plan)
    if report.verdict == "supported" and is_described and (strength := _strength(plan)):
        return f"{subject} survives {strength}."
    return f"{subject} cannot be fully assessed yet."


def _strength(plan: Plan) -> str:
    """Name the failures that a cluster without a weakness is certain to survive."""
    if kinds_causing(plan, UNKNOWN):
        kinds = [kind for kind in MAIN_PARTS if worst_impact(plan, kind) in (UNNOTICED, FAILOVER)]
        return (
            f"a failed {name_kinds(plan, kinds)}, but some results are still open" if kinds else ""
        )
    has_unknown_controllers = any(
        not port.controller for array in plan.storage.arrays for port in array.ports
    )
    is_partial = plan.is_existing and has_unknown_controllers
    text = f"the failure of any one {'part below' if is_partial else 'part'}"
    if kinds := kinds_causing(plan, OUTAGE):
        text += f" except a whole {name_kinds(plan, kinds)}"
    if room_outcomes(plan) and room_conditions(plan):
        text += ", on the conditions below"
    return text


def _weakness(plan: Plan) -> str:
    """Complete "One ..." with the worst failure that the cluster should survive."""
    if kinds := [kind for kind in kinds_causing(plan, OUTAGE) if not is_usual_limit(plan, kind)]:
        return f"failed {name_kinds(plan, kinds)} can cause an outage"
    if kinds := kinds_causing(plan, DEGRADED):
        return f"failed {name_kinds(plan, kinds)} can disrupt the cluster"
    return ""


def _capacity(plan: Plan) -> Iterator[str]:
    down = proven_spares(plan)
    memory = memory_with_nodes_down(plan, down)
    if not (down and memory.supply_left_gib and memory.demand_gib):
        return
    lost, left_gib = in_words(down, "node"), memory.supply_left_gib
    room_gib = min((loss.available_gib or 0 for loss in site_losses(plan)), default=0)
    if room_gib and room_outcomes(plan) and worst_impact(plan, "site") == FAILOVER:
        lost, left_gib = "one room", room_gib
    vms = "VMs" if all(vm.highly_available for vm in plan.vms) else "clustered VMs"
    growth = ", including growth" if plan.capacity.growth.memory else ""
    yield (
        f"With {lost} down, {gib(round(left_gib))} of memory remains, and the {vms} need "
        f"{gib(round(memory.demand_gib))}{growth}."
    )


def _count_changes(advice: Recommendation) -> str:
    return f"We recommend {in_words(len(advice.changes), 'change')}."


def _downtime(advice: Recommendation) -> str:
    change = change_plan(advice.plan)
    work = change.without_full_validation
    sentences = []
    if work.stopped_vms or work.downtime == "all":
        vms = "all VMs" if work.downtime == "all" else work.vms_to_stop
        sentences.append(f"The work needs planned downtime for {vms}.")
    if work.is_blocked or any(task.downtime == "unknown" for task in work.tasks):
        sentences.append("The downtime of some of the work has yet to be determined.")
    if change.processor_caveat:
        sentences.append(change.processor_caveat)
    if change.full_validation:
        sentences.append("Microsoft asks for a full validation afterward, which stops the VMs.")
    return change.after_repairs(" ".join(sentences) or "No VM has to stop for the work.")
