"""The current environment page, with the VMs to migrate, migration issues and existing hosts."""

from collections import Counter
from collections.abc import Iterator
from dataclasses import dataclass, replace
from functools import partial
from uuid import UUID

from django.http import HttpResponse
from django.shortcuts import redirect, render
from django.views.decorators.http import require_http_methods, require_POST

from planner.engine.core.text.formatting import pluralize
from planner.engine.core.text.labels import version_name
from planner.engine.importers.vms.inventory import SourceVm
from planner.engine.importers.vms.not_checked import not_checked
from planner.engine.sizing.measured_use import idle, too_large
from planner.engine.sizing.totals import vms_of_totals
from planner.engine.sizing.vms import POWERED_OFF
from planner.engine.vm_moves.appliances import retired_appliances
from planner.engine.vm_moves.obstacles import (
    OBSTACLES,
    FoundObstacle,
    ObstacleLevel,
    obstacles_of,
    summarize_obstacles,
)
from planner.engine.vm_moves.rows import used_gib
from planner.engine.vmware.existing_vms import without_totals
from planner.engine.vmware.move_overview import MoveOverview
from planner.engine.vmware.move_settings import MoveSettings
from planner.services.plans.revisions import plan_as_of
from planner.services.workload.import_vms import add_physical_servers, count_vms
from planner.services.workload.move_overview import is_from_vmware
from planner.services.workload.moves import StoredMove, change_settings, stored_move
from planner.web.design.workload.existing_hosts import (
    ALL_HOSTS,
    cluster_totals,
    host_totals,
    is_usage_a_snapshot,
)
from planner.web.design.workload.import_forms import PhysicalServersForm, may_import
from planner.web.design.workload.move_overview import overview_of, page_context
from planner.web.design.workload.physical_preview import REPLACES_TOTALS, physical_preview
from planner.web.design.workload.square_chart import squares
from planner.web.design.workload.totals import TotalsForm
from planner.web.http.requests import PageRequest
from planner.web.parts.grid.items import save_from_button
from planner.web.parts.grid.undo import message_done
from planner.web.parts.list_preview import is_confirmed, posted_files, render_preview
from planner.web.parts.plan_access import OpenedPlan, open_plan, plan_page, read_version

MAX_OWNER = 80
LEVELS = {  # finding level for the icon, and label
    ObstacleLevel.BLOCKED: ("blocker", "Blocked"),
    ObstacleLevel.WORK_FIRST: ("risk", "Remediation required"),
    ObstacleLevel.SPECIAL: ("advice", "Special handling"),
    ObstacleLevel.ASK: ("unknown", "Needs clarification"),
}
READY, WORK, BLOCKED = "ready", "work", "blocked"
READINESS = {  # a VM's readiness for each obstacle level
    ObstacleLevel.BLOCKED: BLOCKED,
    ObstacleLevel.WORK_FIRST: WORK,
    ObstacleLevel.SPECIAL: WORK,
    ObstacleLevel.ASK: READY,
}


@dataclass(frozen=True, slots=True)
class ShownObstacle:
    found: FoundObstacle
    level: tuple[str, str]
    owner: str


@plan_page
@require_http_methods(["GET", "HEAD", "POST"])
def page(request: PageRequest, code: UUID) -> HttpResponse:
    """Show the client's current VMs, hosts and migration issues.

    A POST changes which of the exported VMs are included in the plan, or who owns a migration
    issue.
    """
    opened = open_plan(request, code)
    if request.method != "POST":
        return _render_page(request, opened, TotalsForm())
    if slug := request.POST.get("obstacle"):
        return _save_obstacle_owner(request, opened, slug)
    return _save_scope(request, opened)


@plan_page
@require_POST
def enter_totals(request: PageRequest, code: UUID) -> HttpResponse:
    """Add VMs derived from the entered totals to a plan that has no VMs yet."""
    opened = open_plan(request, code)
    form = TotalsForm(request.POST)
    if opened.plan.vms or not form.is_valid():
        return _render_page(request, opened, form)
    vms = vms_of_totals(form.totals(), version_name(opened.plan.windows_server))
    summary = f"{pluralize(sum(vm.count for vm in vms), 'VM')} added based on totals"
    row = save_from_button(request, opened, replace(opened.plan, vms=vms), summary=summary)
    if row is not None:
        message_done(request, row, f"{summary}.")
    return redirect("plan-workload-existing", code)


@plan_page
@require_POST
def add_physical(request: PageRequest, code: UUID) -> HttpResponse:
    """Preview a list of physical servers, and then add them to the plan as VMs."""
    opened = open_plan(request, code)
    form = PhysicalServersForm(request.POST, posted_files(request))
    if not (form.is_valid() and may_import(request, form)):
        return _render_page(request, opened, TotalsForm(), form)
    if not is_confirmed(request):
        return render_preview(
            request, physical_preview(opened.row, opened.plan, form.listed), opened.row
        )
    plan = plan_as_of(opened.row, read_version(request, opened.row), opened.plan)
    if REPLACES_TOTALS in request.POST:
        plan = without_totals(plan)
    number = sum(source_vm.count for source_vm in form.listed.servers)
    summary = f"{pluralize(number, 'physical server')} added as {'a VM' if number == 1 else 'VMs'}"
    save = partial(add_physical_servers, servers=form.listed.servers)
    row = save_from_button(request, opened, plan, summary=summary, save=save)
    if row is not None:
        message_done(request, row, f"{summary}.")
    return redirect("plan-workload-existing", code)


def _render_page(
    request: PageRequest,
    opened: OpenedPlan,
    totals_form: TotalsForm,
    physical_form: PhysicalServersForm | None = None,
) -> HttpResponse:
    overview, stored_data = overview_of(opened)
    inventory = stored_data.inventory
    vms = overview.migrated
    context = {
        **page_context(opened, overview),
        **_scope_context(overview, stored_data),
        "stored": stored_data,
        "from_vmware": is_from_vmware(opened.plan, stored_data),
        "totals": totals_form,
        "physical": physical_form or PhysicalServersForm(),
        "wrong": physical_form or totals_form,
        "used_gib": sum(vm.count * used_gib(vm) for vm in vms),
        "obstacles": list(_obstacles(overview, stored_data.settings)),
        "not_checked": not_checked(inventory),
        "clusters": cluster_totals(overview.hosts),
        "all_hosts": host_totals(ALL_HOSTS, overview.hosts) if overview.hosts else None,
        "is_one_moment": is_usage_a_snapshot(overview.hosts),
        "too_large": too_large(vms),
        "idle": list(idle(vms)),
    }
    return render(request, "design/workload/existing.html", context)


def _scope_context(overview: MoveOverview, stored_data: StoredMove) -> dict[str, object]:
    """Return the context that counts the included VMs by readiness, and the excluded ones."""
    existing = overview.existing
    inventory = stored_data.inventory
    count_by_readiness = Counter[str]()
    for vm in overview.migrated:
        count_by_readiness[_readiness(vm)] += vm.count
    # Powered-off VMs are listed whether they are included or not.
    powered_off = [vm for vm in existing.counted if vm.power == "off"] or existing.off
    other_exclusions = Counter(row.why for row in existing.left_out if row.why != POWERED_OFF)
    retired = retired_appliances(overview.plan)
    appliances = [
        vm for vm in stored_data.settings.count.appliances_of(inventory) if vm.name not in retired
    ]
    ready_kind = READY if inventory.machines else "unchecked"
    chart_counts = {
        ready_kind: count_by_readiness[READY],
        WORK: count_by_readiness[WORK],
        BLOCKED: count_by_readiness[BLOCKED],
        "off": len(existing.off),
        "other": len(existing.left_out) - len(existing.off),
    }
    return {
        "existing": existing,
        "rows": len(inventory.machines),
        "vms": count_by_readiness.total(),
        "standings": count_by_readiness,
        "ready_kind": ready_kind,
        "squares": squares(chart_counts),
        "off": powered_off,
        "off_gib": sum(vm.memory_gib or 0 for vm in powered_off),
        "others": other_exclusions.most_common(),
        "own": appliances,
        "own_gib": sum(vm.memory_gib or 0 for vm in appliances),
    }


def _readiness(vm: SourceVm) -> str:
    """Return a VM's migration readiness, based on its most severe migration issue."""
    worst = next(iter(obstacles_of(vm)), None)
    return READINESS[OBSTACLES[worst].level] if worst else READY


def _obstacles(overview: MoveOverview, settings: MoveSettings) -> Iterator[ShownObstacle]:
    for obstacle in summarize_obstacles(overview.migrated):
        yield ShownObstacle(
            obstacle, LEVELS[obstacle.obstacle.level], settings.owners.get(obstacle.slug, "")
        )


def _save_obstacle_owner(request: PageRequest, opened: OpenedPlan, slug: str) -> HttpResponse:
    """Save who is responsible for a migration issue."""
    owner = " ".join(request.POST.get("owner", "").split())[:MAX_OWNER]
    obstacle_key, _, _ = slug.partition("-")
    if obstacle_key in OBSTACLES:
        change_settings(opened.row, partial(_with_owner, slug=slug, owner=owner))
    return redirect(f"{request.path}#obstacles")


def _with_owner(settings: MoveSettings, slug: str, owner: str) -> MoveSettings:
    owners = {**settings.owners, slug: owner}
    return replace(settings, owners={key: name for key, name in owners.items() if name})


def _save_scope(request: PageRequest, opened: OpenedPlan) -> HttpResponse:
    """Save whether the plan includes powered-off VMs ("off") and VMware's appliances ("own")."""
    rules = replace(
        stored_move(opened.row).settings.count,
        with_off="off" in request.POST,
        without_own="own" not in request.POST,
    )
    version = read_version(request, opened.row)
    plan = plan_as_of(opened.row, version, opened.plan)
    save = partial(count_vms, rules=rules)
    row = save_from_button(request, opened, plan, save=save)
    if row is not None and row.version != version:
        vm_count = sum(vm.count for vm in row.document.vms)
        message_done(request, row, f"The scope now includes {pluralize(vm_count, 'VM')}.")
    return redirect(request.path)
