"""The page that compares priced servers for the plan's VMs, and creates the nodes."""

from collections import defaultdict
from collections.abc import Iterator
from dataclasses import dataclass, replace
from typing import Any
from uuid import UUID

from django.contrib import messages
from django.http import HttpResponse
from django.shortcuts import redirect, render
from django.utils import timezone
from django.utils.safestring import SafeString
from django.views.decorators.http import require_http_methods, require_POST

from planner.engine.core.text.formatting import growth_text, join_names, number, pluralize
from planner.engine.designer.answering import is_bare
from planner.engine.designer.chosen_servers import Site, with_whole_plan
from planner.engine.designer.questions.question import AnswersError
from planner.engine.schema import Drive
from planner.engine.schema.fields import Edition, one_line
from planner.engine.sizing.measured_use import USE_NOTE
from planner.engine.sizing.restarts import Restarts, with_servers
from planner.engine.sizing.server_choice import ServerChoice
from planner.engine.sizing.vms import is_sized
from planner.engine.sizing.volumes import drives_for
from planner.engine.vmware.move_overview import MoveOverview
from planner.models import Action
from planner.services.plans.designing import other_clusters
from planner.services.plans.revisions import plan_as_of
from planner.services.plans.saving import save_derived_plan, save_plan
from planner.services.workload.move_overview import is_from_vmware
from planner.services.workload.moves import change_settings
from planner.web.design.nodes.failure_chart import failure_chart
from planner.web.design.nodes.sizing_forms import ServersForm, SizingForm
from planner.web.design.workload.move_overview import overview_of, page_context
from planner.web.http.recovered_input import take_input
from planner.web.http.requests import PageRequest
from planner.web.parts.grid.items import save_from_button
from planner.web.parts.grid.undo import message_done
from planner.web.parts.list_preview import ListPreview, is_confirmed, posted_files, render_preview
from planner.web.parts.plan_access import (
    OpenedPlan,
    open_plan,
    plan_page,
    read_version,
    recoverable_form_page,
)

RANKS = ("Lowest cost", "Second lowest", "Third lowest")
EDITIONS: tuple[Edition, ...] = ("standard", "datacenter")
MAX_NAMED = 2000  # up to this many VMs, restart nodes are listed per VM
LIMITS = {
    "memory": "Memory",
    "vcpus": "vCPUs per core",
    "vms_per_host": "VMs per host",
    "vcpus_per_host": "vCPUs per host",
}


@dataclass(frozen=True, slots=True)
class ShownFailure:
    """The outcome of a failure of the nodes in ``down``, with the restarted VMs by node."""

    down: str
    restarts: Restarts
    by_node: tuple[tuple[str, str], ...]


@dataclass(frozen=True, slots=True)
class ShownChoice:
    """One of the best server choices, with the failure simulations that show its VMs restart.

    ``drives`` are each server's drives for Storage Spaces Direct.
    """

    rank: str
    choice: ServerChoice
    failures: tuple[ShownFailure, ...]
    chart: SafeString = SafeString("")  # noqa: RUF009
    drives: tuple[Drive, ...] = ()

    @property
    def limited_by(self) -> str:
        """Return the label of the resource that determines the number of nodes."""
        return LIMITS[self.choice.limited_by]

    @property
    def outcome(self) -> tuple[str, str]:
        """Return the status icon and summary text for the worst simulated failure."""
        outcomes = [failure.restarts for failure in self.failures]
        if not outcomes:
            return "undecided", "Exceeds failure tolerance"
        if offline_count := max(len(restarts.left_off) for restarts in outcomes):
            return "fail", f"{pluralize(offline_count, 'VM')} cannot restart"
        if moved_count := max(len(restarts.moved) for restarts in outcomes):
            return "warn", f"{pluralize(moved_count, 'VM')} must be live migrated first"
        return "pass", "All VMs restart"


@recoverable_form_page
@require_http_methods(["GET", "HEAD", "POST"])
def page(request: PageRequest, code: UUID) -> HttpResponse:
    """Show the three cheapest server choices. POST saves candidate servers or sizing inputs."""
    opened = open_plan(request, code)
    overview, stored = overview_of(opened)
    is_posted = request.method == "POST"
    data = request.POST if is_posted else take_input(request)
    # The page has two forms, and only the one that was submitted is bound.
    sizing_data = server_data = None
    if data is not None and "growth" in data:
        sizing_data = data
    elif Action.EDIT in opened.team_may:  # only team members may change prices
        server_data = data
    sizing = SizingForm(
        sizing_data,
        plan=opened.plan,
        pools=stored.settings.pools,
        vms=overview.existing.counted,
    )
    has_team_price_list = len(overview.servers) > len(stored.settings.servers)
    servers = ServersForm(
        server_data,
        posted_files(request) if is_posted else None,
        settings=stored.settings,
        currency=overview.settings.costs.currency,
        is_optional=has_team_price_list,
    )
    if is_posted and sizing_data is not None and sizing.is_valid():
        return _save_sizing(request, opened, sizing)
    if is_posted and server_data is not None and servers.is_valid():
        if servers.report and not is_confirmed(request):
            return render_preview(request, _price_list_preview(servers, request.path), opened.row)
        today = timezone.localdate()
        change_settings(opened.row, lambda settings: servers.settings(settings, today))
        return redirect(request.path)
    context = {
        **page_context(opened, overview),
        "from_vmware": is_from_vmware(opened.plan, stored),
        "sizing": sizing,
        "form": servers,
        "may_price": opened.edits_for_team,
        "wrong": sizing if sizing.errors else servers,
        "unsized": join_names([vm.name for vm in opened.plan.vms if not is_sized(vm)]),
        "is_bare": is_bare(opened.plan),
        "growth": growth_text(opened.plan.capacity.growth),
        "measured": stored.inventory.measured,
        "use_note": USE_NOTE,
        **_choices_context(overview),
    }
    return render(request, "design/nodes/server_choice.html", context)


def _price_list_preview(form: ServersForm, back: str) -> ListPreview:
    headers = ("Server", "Cores", "Memory (GiB)", f"Price ({form.currency or form.usual_currency})")
    return ListPreview(
        title="Import price list",
        summary=f"The comparison will include {pluralize(len(form.servers), 'server')}.",
        button="Compare servers",
        back=("Compare server prices", back),
        report=form.report,
        headers=headers,
        figures=headers[1:],
        rows=[
            (server.name, number(server.cores), number(server.memory_gib), f"{server.price:,.2f}")
            for server in form.servers
        ],
    )


def _choices_context(overview: MoveOverview) -> dict[str, Any]:
    """Return the template context for the best servers to buy.

    It also says which changes to the sizing inputs would make a different server the best choice.
    """
    if not overview.work.vms:
        return {"choices": (), "found": None}
    return {
        "found": overview.server_comparison,
        "choices": [*_build_shown_choices(overview)],
        "changes": overview.changes,
        "by_use": overview.by_use,
        "failures": overview.plan.capacity.node_failures_to_tolerate,
        "currency": overview.settings.costs.currency,
        "open_editions": [
            edition for edition in EDITIONS if overview.license_prices.of(edition) is None
        ],
    }


def _build_shown_choices(overview: MoveOverview) -> Iterator[ShownChoice]:
    choices = overview.server_comparison.choices if overview.server_comparison else ()
    for rank, choice, failures in zip(RANKS, choices, overview.proofs, strict=False):
        plan = with_servers(overview.to_size, choice, overview.to_size.vms)
        with_names = rank == RANKS[0] and len(plan.vms) <= MAX_NAMED
        chart = failure_chart(failures[0], plan) if failures else SafeString("")
        outcomes = tuple(_show_failure(restarts, with_names=with_names) for restarts in failures)
        has_pool = overview.to_size.storage.type == "storage_spaces_direct"
        has_drives = has_pool and is_bare(overview.plan)
        drives = (drives_for(plan, choice.nodes),) if has_drives else ()
        yield ShownChoice(rank, choice, outcomes, chart, drives)


def _show_failure(outcome: Restarts, *, with_names: bool) -> ShownFailure:
    names: defaultdict[str, list[str]] = defaultdict(list)
    if with_names:
        for name, node in outcome.restarted.items():
            names[node].append(name)
    by_node = tuple((node, ", ".join(sorted(names[node]))) for node in sorted(names))
    return ShownFailure(join_names(outcome.down), outcome, by_node)


def _save_sizing(request: PageRequest, opened: OpenedPlan, form: SizingForm) -> HttpResponse:
    """Save the growth, tolerated failures and vCPU ratio to the plan, and store the VM pools."""
    plan = plan_as_of(opened.row, read_version(request, opened.row), opened.plan)
    after = form.plan(plan)
    if after != plan:
        summary = "Updated server sizing assumptions (growth, node failures and vCPUs per core)"
        row = save_from_button(request, opened, after, summary=summary)
        if row is not None:
            message_done(request, row, "The assumptions were saved to the plan.")
    pools = replace(form.pools(), given=after.capacity.vcpus_per_core_limit)
    change_settings(opened.row, lambda settings: replace(settings, pools=pools))
    return redirect(request.path)


@plan_page
@require_POST
def create_nodes(request: PageRequest, code: UUID) -> HttpResponse:
    """Create the plan's nodes from the server that the user chose, unless it has nodes already.

    If nothing has been designed yet, also create the networks, storage and cluster settings.
    """
    opened = open_plan(request, code)
    if opened.plan.nodes:
        messages.error(request, "No nodes were created because the plan already has nodes.")
        return redirect("plan-servers", code)
    overview, _ = overview_of(opened)
    name = one_line(request.POST.get("server", ""))  # earlier releases stored line breaks
    choices = overview.server_comparison.choices if overview.server_comparison else ()
    choice = next((choice for choice in choices if one_line(choice.server.name) == name), None)
    if choice is None:
        messages.error(
            request,
            "No nodes were created. Compare the servers again, then select a configuration.",
        )
        return redirect("plan-servers-choice", code)
    site = Site(
        domain=request.POST.get("domain", "").strip(), subnet=request.POST.get("subnet", "").strip()
    )
    plan = plan_as_of(opened.row, read_version(request, opened.row), opened.plan)
    designs_whole_plan = is_bare(plan)
    try:
        after = with_whole_plan(plan, choice, site, other_clusters(opened.row, request.user))
    except AnswersError as error:
        messages.error(request, f"No nodes were created. {error.message}")
        return redirect("plan-servers-choice", code)
    summary = f"Created {pluralize(choice.nodes, 'node')} ({name})"
    save = save_derived_plan if designs_whole_plan else save_plan
    row = save_from_button(request, opened, after, summary=summary, save=save)
    if row is None:
        return redirect("plan-servers-choice", code)
    if not designs_whole_plan:
        message_done(request, row, f"{summary}. Next, plan their networks.")
        return redirect("plan-networks", code)
    message_done(request, row, f"{summary}, along with networks, storage and cluster settings.")
    return redirect("plan-servers", code)
