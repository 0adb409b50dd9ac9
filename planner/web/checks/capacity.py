"""The Capacity page: whether the VMs fit, the calculation behind it, and VM placement."""

from collections.abc import Iterator
from dataclasses import dataclass, replace
from typing import Any
from uuid import UUID

from django.core.paginator import Paginator
from django.http import HttpResponse, QueryDict
from django.shortcuts import render
from django.views.decorators.http import require_safe

from planner.engine.analysis.failures import Component, FailureResult, simulate_failure
from planner.engine.analysis.failures.components import components_text
from planner.engine.analysis.failures.effects import OUTAGE
from planner.engine.analysis.placement import Placement, place_all
from planner.engine.analysis.placement.model import vm_instances
from planner.engine.core.plan import Plan
from planner.engine.diagrams.capacity import NARROW, capacity_diagram
from planner.engine.diagrams.svg import diagram_svg
from planner.engine.documents.chapters.reasoning import capacity, growth, licenses, vm_placement
from planner.engine.documents.chapters.reasoning.memory import memory
from planner.engine.documents.chapters.reasoning.site_capacity import site_table
from planner.engine.rules import Finding, Level, Report
from planner.web.checks.capacity_answer import capacity_answer
from planner.web.checks.failure_summary import explanation, headline
from planner.web.http.requests import PageRequest
from planner.web.parts.failure_selection import MAX_SELECTED
from planner.web.parts.findings.findings import fold_findings
from planner.web.parts.findings.fix_links import PlanLinks
from planner.web.parts.findings.open_questions import open_fields
from planner.web.parts.plan_access import open_plan, plan_page

RULE_PREFIXES = ("capacity.", "processors.", "space.", "reserve.", "fitting.", "licensing.")
RULES = (
    "hosting.dynamic-memory-hides-numa",
    "hosting.vm-spans-numa-nodes",
    "storage.array-too-small",
    "pool.too-small",
    "pool.volumes-beyond-drives",
)
PER_PAGE = 25
MOVED, OUT = "moved", "out"
VM_FILTERS = {"": "All VMs", MOVED: "Relocated VMs", OUT: "VMs that do not fit"}


@plan_page
@require_safe
def page(request: PageRequest, code: UUID) -> HttpResponse:
    """Show node utilization and VM placement, with the nodes in ``?down=`` treated as failed."""
    opened = open_plan(request, code)
    plan, eased = opened.plan, opened.report.eased
    links = PlanLinks(plan, code)
    failure = _tolerated_failure(plan)
    context = {
        "row": opened.row,
        "plan": plan,
        "editable": opened.editable,
        "stage": opened.stage,
        "may_plan_change": opened.edits_for_team,
        "answer": capacity_answer(opened.report),
        "open_fields": open_fields(capacity.undecided_fields(plan), links),
        "side_by_side": capacity.side_by_side(eased),
        "sites": site_table(eased),
        "memory": memory(eased),
        "processors": capacity.processor_table(eased),
        "space": capacity.space(eased),
        "folds": fold_findings(_about_capacity(opened.report), links),
        "years": growth.years(opened.report.for_forecast),
        "licenses": (licenses.by_failures(plan), licenses.by_node(plan)),
        "tolerated_failure": failure,
        "down_names": components_text(failure.parts) if failure else "",
        **placement_context(eased, request.GET),
    }
    return render(request, "checks/capacity.html", context)


def _tolerated_failure(plan: Plan) -> FailureResult | None:
    """Return the failure to draw: that of the largest nodes, as the calculation assumes."""
    count = plan.capacity.node_failures_to_tolerate
    if not 0 < count < min(len(plan.nodes), MAX_SELECTED + 1):
        return None
    largest = sorted(plan.nodes, key=lambda node: -(node.memory_gib or 0))[:count]
    failed = [Component("node", (node.name,)) for node in largest]
    failure = simulate_failure(plan, failed, in_order=count > 1)
    return None if failure.is_undecided else failure


def _about_capacity(report: Report) -> Iterator[Finding]:
    """Yield the findings about memory, processors, storage space, licenses and NUMA spanning."""
    for finding in report.findings:
        rule = finding.rule.id
        if finding.level is not Level.UNKNOWN and (rule.startswith(RULE_PREFIXES) or rule in RULES):
            yield finding


@dataclass(frozen=True, slots=True)
class PlacementQuery:
    """Query parameters of the VM placement view: the nodes that are down, and a VM filter.

    Node names are spelled as in the plan.
    """

    down: tuple[str, ...] = ()
    show: str = ""
    find: str = ""

    @property
    def query(self) -> str:
        query = QueryDict(mutable=True)
        query.setlist("down", list(self.down))
        if self.show:
            query["show"] = self.show
        if self.find:
            query["find"] = self.find
        return query.urlencode()

    def toggle_node(self, node: str) -> PlacementQuery:
        """Return a copy of the query with the node switched between up and down."""
        others = tuple(name for name in self.down if name != node)
        return replace(self, down=others if node in self.down else (*others, node))


def read_query(plan: Plan, parameters: QueryDict) -> PlacementQuery:
    """Parse the VM placement view's query parameters (``parameters``), ignoring unknown values.

    ``down`` names the failed nodes, ``show`` selects which VMs to list, and ``find`` is the search
    text.
    """
    names = {name.casefold() for name in parameters.getlist("down")}
    show = parameters.get("show", "")
    return PlacementQuery(
        tuple(node.name for node in plan.nodes if node.name.casefold() in names),
        show if show in VM_FILTERS else "",
        parameters.get("find", "").replace("\x00", "").strip()[:100],
    )


def placement_context(plan: Plan, parameters: QueryDict) -> dict[str, Any]:
    query = read_query(plan, parameters)
    down = {name.casefold() for name in query.down}
    failed = [Component("node", (name,)) for name in query.down]
    # Several nodes fail one after another, up to the number that the Failures page accepts.
    in_order = 1 < len(failed) <= MAX_SELECTED
    failure = simulate_failure(plan, failed, in_order=in_order) if failed else None
    placement, answer = _placement_after(plan, failure, query.down)
    usual_hosts = place_all(plan).hosts
    page = Paginator(vm_names(plan, placement, query), PER_PAGE).get_page(parameters.get("page"))
    is_stopped = failure is not None and failure.effect == OUTAGE and not placement.hosts
    return {
        "in_order": in_order,
        "wanted": query,
        "kinds": VM_FILTERS,
        "nodes": [
            (node.name, node.name in query.down, query.toggle_node(node.name))
            for node in plan.nodes
        ],
        "picture": diagram_svg(capacity_diagram(plan, failure), prefix="capacity"),
        "narrow_picture": diagram_svg(capacity_diagram(plan, failure, NARROW), prefix="narrow"),
        "placement_answer": answer,
        "without": "" if is_stopped else vm_placement.unplaced_vms(placement),
        "loads": vm_placement.load_table(plan, placement, down),
        "page": page,
        "vms": [
            (name, vm_instances(plan)[name].vm, placement.hosts.get(name), usual_hosts.get(name))
            for name in page
        ],
    }


def _placement_after(
    plan: Plan, failure: FailureResult | None, down: tuple[str, ...]
) -> tuple[Placement, str]:
    """Return where the VMs run with the nodes in ``down`` failed, and a text that sums it up.

    The placement is that of the simulated ``failure``, so it allows for quorum and storage. If the
    plan is too incomplete for a definite result, only the nodes' capacity is considered.
    """
    if failure is None or not _is_conclusive(plan, failure):
        placement = vm_placement.placement_with_nodes_down(plan, {name.casefold() for name in down})
        answer = vm_placement.node_failure_answer(plan, placement, down)
        if failure and failure.is_undecided:
            answer += f" {failure.why}"
        return placement, answer
    placement = Placement(
        failure.hosts, not_placed=failure.vms_not_placed, gone=failure.gone, proven=failure.proven
    )
    if len(down) < len(plan.nodes) and (failure.vms_not_placed or failure.effect == OUTAGE):
        return placement, f"{headline(plan, failure)}. {explanation(plan, failure)}"
    return placement, vm_placement.node_failure_answer(plan, placement, down)


def _is_conclusive(plan: Plan, failure: FailureResult) -> bool:
    """Return whether no needed value is missing, and the cluster runs until the failure."""
    if failure.is_undecided or place_all(plan).undecided:
        return False
    intact_cluster = simulate_failure(plan, ())
    return intact_cluster.effect != OUTAGE


def vm_names(plan: Plan, placement: Placement, query: PlacementQuery) -> list[str]:
    """Return the names of the VMs to list in the placement view, filtered as ``query`` says.

    ``placement`` says on which node each VM runs. If nodes are down, VMs that moved or are not
    running come first.
    """
    if placement.undecided:
        return []
    hosts = placement.hosts
    usual_hosts = place_all(plan).hosts
    names = list(vm_instances(plan))
    if query.show == OUT:
        names = [*placement.not_placed, *placement.gone]
    elif query.show == MOVED:
        names = [name for name in names if name in hosts and hosts[name] != usual_hosts.get(name)]
    elif query.down:
        names.sort(key=lambda name: name in hosts and hosts[name] == usual_hosts.get(name))
    text = query.find.casefold()
    return [
        name for name in names if text in name.casefold() or hosts.get(name, "").casefold() == text
    ]
