"""The one-page summary: the verdict, the drawing, risks, failures and what to buy."""

import math
from collections.abc import Iterator, Sequence
from dataclasses import replace

from planner.engine.analysis.capacity.volume_space import volume_spaces
from planner.engine.analysis.failures.current_faults import withholds_failure_table
from planner.engine.analysis.failures.effects import FAILOVER, OUTAGE
from planner.engine.analysis.failures.phrases import names_text
from planner.engine.analysis.placement.live_migration import can_live_migrate, migration_networks
from planner.engine.analysis.placement.processors import processor_mismatches
from planner.engine.change_plan import change_plan
from planner.engine.change_plan.guesses import OpenGuess, open_guesses
from planner.engine.change_plan.guesses.headroom import with_headroom
from planner.engine.core.plan import Plan
from planner.engine.core.running.guessed_hardware import guessed_volumes
from planner.engine.core.running.health import describe_health_check, faults_preventing_drain
from planner.engine.core.running.unread_nodes import unread_nodes
from planner.engine.core.text.client_names import normalize_client_name
from planner.engine.core.text.formatting import and_list
from planner.engine.core.text.labels import version_name
from planner.engine.core.workload.host_devices import uses_gpu
from planner.engine.core.workload.vm_origins import source_servers
from planner.engine.designer.changes.running_cluster import is_description
from planner.engine.documents.chapters.design.decisions import (
    describe_replication,
    describe_storage,
    workgroup_limit,
)
from planner.engine.documents.chapters.design.resilience import (
    capitalize,
    in_words,
    keeps_running,
    worst_impact,
)
from planner.engine.documents.chapters.design.summary_failures import (
    fail_alike,
    failure_comparison,
    failures_by_kind,
)
from planner.engine.documents.chapters.design.summary_tables import (
    change_table,
    describe_owned,
    fitted_changes,
    purchase_paragraph,
    purchase_table,
    unresolved_problems,
)
from planner.engine.documents.chapters.design.summary_verdict import verdict_box
from planner.engine.documents.chapters.reasoning.node_drain import worst_failure_during_drain
from planner.engine.documents.chapters.reasoning.room_failures import room_outcomes, room_proviso
from planner.engine.documents.chapters.work.acceptance import untested_failures
from planner.engine.documents.chapters.work.as_built import unread_warning
from planner.engine.documents.chapters.work.current_faults import fault_pins, fault_table
from planner.engine.documents.chapters.work.migration_schedule import migration_notices
from planner.engine.documents.confirmed_values import confirmed_values
from planner.engine.documents.content.blocks import (
    Block,
    Callout,
    Strong,
    Table,
    Text,
)
from planner.engine.documents.content.document_info import DocumentInfo
from planner.engine.documents.content.drawn import fitted_drawings, look_alike
from planner.engine.documents.content.one_page import height_mm, page_height_mm, shorten
from planner.engine.documents.host_turns import host_turns
from planner.engine.documents.shared_hardware import shares_hardware
from planner.engine.recommendation import Recommendation, recommend
from planner.engine.recommendation.headline import assessment_headline
from planner.engine.rules import Report, TeamPolicy

MAX_TITLE_CHARACTERS = 48  # one line; the footer names the client in any case
IN_EXTENDED_SUPPORT = "lifecycle.in-extended-support"  # later phases are among the serious findings


def advise(plan: Plan, info: DocumentInfo) -> Recommendation | None:
    """Return the recommended changes, or None if there are none or some nodes were not read."""
    if unread_nodes(plan) or plan.is_change:
        return None
    advice = recommend(plan, TeamPolicy.from_json(info.house), info.made_on, info.stage)
    return advice if advice.changes else None


def compared_advice(plan: Plan, advice: Recommendation | None) -> Recommendation | None:
    """Return the changes, unless a new design is ordered, drawn and fails the same without them."""
    if advice is None or plan.is_existing or advice.changes_order_list:
        return advice
    is_drawn_alike = look_alike(plan, advice.plan)
    return None if is_drawn_alike and fail_alike(plan, advice.plan) else advice


def summary_heading(plan: Plan, report: Report, info: DocumentInfo) -> tuple[str, str]:
    """Return the title and the subtitle of the summary as a document of its own."""
    if plan.is_existing:
        headline = assessment_headline(report.for_stage(info.stage or "proposal"))
        return headline, f"{plan.title}: {_describe(confirmed_values(plan))}"
    has_client = normalize_client_name(plan.client.name) in normalize_client_name(plan.title)
    title = f"{plan.title} for {plan.client.name}"
    if has_client or len(title) > MAX_TITLE_CHARACTERS:
        title = plan.title
    return title, _describe(plan)


def summary_chapter(
    plan: Plan, report: Report, info: DocumentInfo, advice: Recommendation | None
) -> tuple[Block, ...]:
    """Return the summary without what the cover, findings and bill of materials show."""
    compared = compared_advice(plan, advice)
    return (
        *_new_cluster_notice(plan),
        *migration_notices(plan, info),
        *unread_warning(plan, with_failures=True),
        verdict_box(plan, report, info, advice, alone=False),
        *fault_table(report, brief=False),
        *((Text(_describe(confirmed_values(plan))),) if plan.is_existing else ()),
        *(fitted_drawings(_states(plan, compared), math.inf) if compared else ()),
        *((change_table(advice, brief=False),) if advice else ()),
        *_failures(plan, report, compared),
        *(purchase_table(plan, compared) if compared else ()),
        *_conditions(advice.further_guesses if advice and is_description(plan) else ()),
        *_remarks(plan, report, advice, brief=False),
    )


def overview(
    plan: Plan, report: Report, info: DocumentInfo, advice: Recommendation | None = None
) -> tuple[Block, ...]:
    """Return the summary as one page that stands alone.

    On a full page, the wording gets briefer, and then the purchases become running text. If that
    leaves no room for the drawing, it goes, and so do the reasons for the last changes. Only a
    design without recommended changes has its purchases cut. The failures are always complete.
    """
    opening: tuple[Callout | Table, ...] = (
        *_new_cluster_notice(plan),
        *migration_notices(plan, info),
        *unread_warning(plan, with_failures=True),
        verdict_box(plan, report, info, advice, alone=True),
        *fault_table(report, brief=True),
    )
    compared = compared_advice(plan, advice)
    failures = _failures(plan, report, compared)
    to_buy = purchase_table(plan, compared)
    page_mm = page_height_mm(info, *summary_heading(plan, report, info))
    page_mm -= height_mm((*opening, *failures))
    guesses = advice.guesses if advice else with_headroom(open_guesses(plan), plan, report.eased)
    changes: tuple[Table, ...]
    paragraphs = tuple(map(purchase_paragraph, to_buy))
    for brief, purchases in ((False, to_buy), (True, to_buy), (True, paragraphs)):
        changes = (change_table(advice, brief=brief),) if advice else ()
        problems = unresolved_problems(advice.report if advice else report, brief=brief)
        remarks = (
            *_conditions(guesses),
            *_remarks(plan, report, advice, brief=brief),
        )
        free_mm = page_mm - height_mm((*changes, *problems, *purchases, *remarks))
        if drawings := fitted_drawings(_states(plan, compared), free_mm, fault_pins(report)):
            return (*opening, *drawings, *changes, *failures, *problems, *purchases, *remarks)

    place = "the documentation" if plan.is_existing else "the build plan"
    lists_mm = page_mm - height_mm((*problems, *remarks))
    if changes:
        fitted = fitted_changes(changes[0], lists_mm - height_mm(paragraphs))
        return (*opening, fitted, *failures, *problems, *paragraphs, *remarks)
    to_buy = tuple(shorten(table, lists_mm, place) for table in to_buy)
    return (*opening, *failures, *problems, *to_buy, *remarks)


def _conditions(guesses: Sequence[OpenGuess]) -> tuple[Text, ...]:
    """Return running text, which leaves room for the rest of the page."""
    statements = " ".join(guess.statement for guess in guesses)
    return (Text((Strong("These results assume the following: "), statements)),) if guesses else ()


def _states(plan: Plan, advice: Recommendation | None) -> dict[str, Plan]:
    if not advice:
        return {"": plan}
    title = "Today" if plan.is_existing else "Without the changes"
    later_title = "With the repairs and changes" if advice.repairs else "With the changes"
    return {title: plan, later_title: advice.plan}


def _new_cluster_notice(plan: Plan) -> Iterator[Callout]:
    if plan.is_change and (new_cluster := change_plan(plan).new_cluster):
        yield Callout("", Strong(new_cluster.reason))
        for shortfall in new_cluster.shortfalls:
            yield Callout("Not enough storage for the migration", shortfall, is_warning=True)


def _failures(plan: Plan, report: Report, advice: Recommendation | None) -> list[Table | Text]:
    if advice:
        table = failure_comparison(plan, advice.plan, tuple(_states(plan, advice)))
    else:
        table = failures_by_kind(plan)
    if not table.rows or withholds_failure_table(plan):
        return []
    if report.verdict == "not_buildable":
        note = f"{table.note} These results may change once the blockers are resolved."
        return [replace(table, note=note.strip())]
    if outcomes := room_outcomes(plan):
        lead = Strong("Two rooms, without the changes. " if advice else "Two rooms. ")
        return [table, Text((lead, " ".join((*outcomes, *room_proviso(plan)))))]
    return [table]


def _describe(plan: Plan) -> str:
    """Return a sentence such as "Two nodes with one iSCSI array run 14 VMs on ..."."""
    if not plan.nodes:
        return "The cluster has no nodes yet."
    nodes = capitalize(in_words(len(plan.nodes), "node"))
    sites = dict.fromkeys(node.site for node in plan.nodes if node.site)
    if len(sites) > 1:
        nodes += f" in {and_list(sites)}"
    if plan.storage_types:
        nodes += f" with {describe_storage(plan)}"
    read_nodes = [node for node in plan.nodes if node.name not in unread_nodes(plan)] or plan.nodes
    names = (version_name(plan.version_of(node)) for node in read_nodes)
    systems = and_list(dict.fromkeys(names))
    if len(read_nodes) < len(plan.nodes):
        systems += f" (as read from {names_text(node.name for node in read_nodes)})"
    run = "runs" if len(plan.nodes) == 1 else "run"
    if count := sum(vm.count for vm in plan.vms):
        return f"{nodes} {run} {in_words(count, 'VM')} on {systems}."
    return f"{nodes} {run} {systems}. No virtual machines are listed."


def _migration_downtime(plan: Plan) -> str:
    change = change_plan(plan)
    if plan.is_change or change.keeps_hosts or not change.stops_vms:
        return change.downtime_statement
    if change.downtime == "all":
        return "Each VM is down during its wave."
    return f"The migration stops {change.vms_to_stop}."


def _remarks(
    plan: Plan, report: Report, advice: Recommendation | None, *, brief: bool
) -> tuple[Text, ...]:
    sentences = list(describe_replication(plan))
    if host_turns(plan):
        sentences.insert(0, "These results apply once all nodes have joined.")
    if plan.is_migration and shares_hardware(plan):
        sentences += untested_failures(plan, ["in_use"])
    if plan.is_vmware_migration:
        sentences.append("The VMs will be migrated from VMware.")
        if host_turns(plan):
            sentences.append(_migration_downtime(plan))
    if plan.is_hyper_v_migration:
        sentences += [
            f"The VMs will be migrated from the {source_servers(plan)}.",
            _migration_downtime(plan),
        ]
    if report.verdict != "not_buildable":
        fails_over = plan.vms and worst_impact(plan, "node") == FAILOVER
        needs_work = advice or faults_preventing_drain(plan)
        if fails_over and not needs_work and _can_live_migrate_all_vms(plan):
            sentences.append("You can service one node at a time without VM downtime.")
        sentences += _limits(report.eased)
    caveats = [describe_owned(plan)]
    if plan.is_existing and not plan.is_change:
        caveats.append(describe_health_check(plan))
    caveats += [
        finding.message for finding in report.findings if finding.rule.id == IN_EXTENDED_SUPPORT
    ]
    if advice and brief:  # otherwise, they are explained below the changes
        caveats += [f"{point.title}." for point in advice.considerations if point.is_decisive]
    paragraphs = (Text(" ".join(sentences)), Text(" ".join(caveats).strip(), "small"))
    return tuple(paragraph for paragraph in paragraphs if paragraph.text)


def _limits(plan: Plan) -> Iterator[str]:
    yield from workgroup_limit(plan)
    yield from _maintenance_outage(plan)
    small_volumes = [
        space.volume.name
        for space in volume_spaces(plan)
        if (space.spare_gib or 0) < 0 and space.volume.name not in guessed_volumes(plan)
    ]
    if small_volumes:
        names = names_text(small_volumes)
        subject = f"Volume {names} is" if len(small_volumes) == 1 else f"Volumes {names} are"
        yield f"{subject} too small to hold the VMs and the planned spare capacity."


def _can_live_migrate_all_vms(plan: Plan) -> bool:
    if not can_live_migrate(plan) or not migration_networks(plan) or processor_mismatches(plan):
        return False
    return not any(uses_gpu(vm) or vm.local_device or not vm.highly_available for vm in plan.vms)


def _maintenance_outage(plan: Plan) -> Iterator[str]:
    """Warn if the nodes that remain after a failure during maintenance cannot run the cluster."""
    if len(plan.nodes) < 3 or not plan.vms or unread_nodes(plan):
        return
    if worst_impact(plan, "node") == OUTAGE or keeps_running(plan, 2):
        return
    worst = worst_failure_during_drain(plan)
    if worst and worst.label == OUTAGE:
        yield "A node failure while another node is down for maintenance can stop all VMs."
