"""The end of the design part: what the approver confirms, and a place to sign."""

from collections.abc import Iterator, Sequence

from planner.engine.change_plan.build_obstacle import build_obstacle
from planner.engine.core.plan import Plan
from planner.engine.core.running.baseline import Device
from planner.engine.core.running.kept_hosts import kept_hosts, other_nodes
from planner.engine.documents.build_steps.name_lists import all_names
from planner.engine.documents.build_steps.plan_terms import is_rolling_upgrade
from planner.engine.documents.chapters.configuration.shared_tables import rows_table
from planner.engine.documents.chapters.design.question_table import (
    approver_questions,
    question_table,
)
from planner.engine.documents.chapters.design.resilience import in_words
from planner.engine.documents.chapters.work.confirmation_tables import confirmations
from planner.engine.documents.content.blocks import BLANK, Block, Section, Text
from planner.engine.documents.host_turns import host_turns
from planner.engine.documents.open_questions import OpenQuestion
from planner.engine.documents.shared_hardware import is_shared
from planner.engine.rules import Report

SCOPE = "By signing, you approve the design, sizing and bill of materials."
FINDINGS = "You also accept the findings."
ADVICE = (
    "The changes that the summary recommends are not part of this design, so ask for a revised "
    "plan if you want them."
)
ERASES_SERVERS = (
    "The build erases the client's servers. Their VMs must be moved or backed up first, and "
    "restoring them is not part of this plan."
)
ERASES_HOSTS = (
    "The build erases the client's servers that become nodes. Their VMs must run on other hosts "
    "until the migration."
)
ERASES_IN_TURNS = (
    "Each existing host that becomes a node is erased once its VMs have left it. Your approval "
    "includes the limits on failover and rollback that the summary states."
)
INTERRUPTS_DEVICES = (
    "The build reconfigures and tests the client's storage or switches, which can interrupt any "
    "other systems that use them."
)


def approval(
    plan: Plan, report: Report, questions: Sequence[OpenQuestion], *, has_advice: bool = False
) -> Section:
    blocks: list[Block] = [Text(warning) for warning in _reuse_warnings(plan)]
    if count := plan.powered_off_vms:
        subject = "powered-off VM is" if count == 1 else f"{in_words(count, 'powered-off VM')} are"
        blocks.append(Text(f"The {subject} not included in the new cluster."))
    if plan.is_change:
        blocks += confirmations(plan)
    if plan.environment == "lab" or report.verdict == "not_buildable" or build_obstacle(plan):
        return Section("", "Before the build", (*blocks, *question_table(questions)))
    blocks += approver_questions(questions)
    has_findings = any(not finding.missing for finding in report.findings)
    sentences = (SCOPE, FINDINGS if has_findings else "", ADVICE if has_advice else "")
    blocks.append(Text(" ".join(filter(None, sentences))))
    blocks += rows_table("", ("Approved by", "Date", "Signature"), [(BLANK, BLANK, BLANK)])
    return Section("", "Approval", tuple(blocks), is_whole=True)


def erased_servers(plan: Plan) -> tuple[str, ...]:
    """Return the names of the client's servers that building a new cluster erases."""
    if plan.is_existing or is_rolling_upgrade(plan):
        return ()
    return tuple(node.name for node in other_nodes(plan) if node.owned)


def erasure_warning(plan: Plan) -> str:
    if not erased_servers(plan):
        return ""
    if kept_hosts(plan):
        return f"The build erases {all_names(erased_servers(plan))}, where no VM may be running."
    return ERASES_HOSTS if plan.is_migration or plan.moves_from_hosts else ERASES_SERVERS


def _reuse_warnings(plan: Plan) -> Iterator[str]:
    """Yield what building a new cluster does to the hardware that the client already uses."""
    if plan.is_existing or is_rolling_upgrade(plan):
        return
    if warning := erasure_warning(plan):
        yield warning
    if host_turns(plan):
        yield ERASES_IN_TURNS
    devices: tuple[Device, ...] = (*plan.storage.arrays, *plan.switches)
    if any(device.owned and not is_shared(plan, device) for device in devices):
        yield INTERRUPTS_DEVICES
