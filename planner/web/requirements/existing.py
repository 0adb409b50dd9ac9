"""The current environment page, with the VMs to migrate, migration issues and existing hosts."""

import math
from collections import Counter, defaultdict
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass, replace
from functools import partial
from uuid import UUID

from django.http import HttpResponse
from django.shortcuts import redirect, render
from django.views.decorators.http import require_http_methods, require_POST

from planner.core.formatting import and_list, pluralize
from planner.core.labels import version_name
from planner.importers.vms.inventory import SourceHost, SourceVm
from planner.importers.vms.not_checked import not_checked
from planner.services.import_vms import add_physical_servers, count_vms
from planner.services.moves import change_settings, stored_move
from planner.services.plans.revisions import plan_as_of
from planner.services.plans.stored_plan import load_stored_plan
from planner.sizing.measured_use import idle, too_large
from planner.sizing.totals import vms_of_totals
from planner.sizing.vms import POWERED_OFF
from planner.vmware.costs import cores_billed
from planner.vmware.existing_vms import used_gib
from planner.vmware.move_overview import MoveOverview
from planner.vmware.move_settings import MoveSettings
from planner.vmware.obstacles import (
    OBSTACLES,
    FoundObstacle,
    ObstacleLevel,
    obstacles_of,
    summarize_obstacles,
)
from planner.web.grid.items import save_from_button
from planner.web.grid.tab_links import tab_links
from planner.web.grid.undo import message_done
from planner.web.http import PageRequest
from planner.web.list_preview import is_confirmed, posted_files, render_preview
from planner.web.move.overview import overview_of, page_context
from planner.web.plan_access import OpenedPlan, open_plan, plan_page, read_version
from planner.web.requirements.import_forms import PhysicalServersForm, may_import
from planner.web.requirements.physical_preview import physical_preview
from planner.web.requirements.totals import TotalsForm

MAX_OWNER = 80
ALL = "All"
LEVELS = {  # finding level for the icon, and label
    ObstacleLevel.BLOCKED: ("blocker", "Blocked"),
    ObstacleLevel.WORK_FIRST: ("risk", "Remediation required"),
    ObstacleLevel.SPECIAL: ("advice", "Special handling"),
    ObstacleLevel.ASK: ("unknown", "Needs clarification"),
}
READY, WORK, BLOCKED = "ready", "work", "blocked"
STANDING = {  # a VM's readiness for each obstacle level
    ObstacleLevel.BLOCKED: BLOCKED,
    ObstacleLevel.WORK_FIRST: WORK,
    ObstacleLevel.SPECIAL: WORK,
    ObstacleLevel.ASK: READY,
}
PITCH = 14  # distance from one square to the next
SIDE = 11
WIDE = 1.5  # width-to-height ratio of the chart
MIN_COLUMNS = 24  # keeps the squares small when there are only a few


@dataclass(frozen=True, slots=True)
class ShownObstacle:
    found: FoundObstacle
    level: tuple[str, str]
    owner: str


@dataclass(frozen=True, slots=True)
class OldCluster:
    """Totals for the hosts of an existing cluster, with utilization weighted by host size.

    ``billed`` is the number of cores that VMware bills, or None if a host's cores are unknown.
    """

    name: str
    models: str
    hosts: int
    cores: int
    billed: int | None
    memory_gib: float
    cpu_percent: float | None
    memory_percent: float | None


@plan_page
@require_http_methods(["GET", "HEAD", "POST"])
def page(request: PageRequest, code: UUID) -> HttpResponse:
    """Show the client's current VMs, hosts and migration issues.

    A POST changes which of the exported VMs are included in the plan, or who owns a migration
    issue.
    """
    opened = open_plan(request, code)
    if request.method == "POST":
        return _save_changes(request, opened)
    return _render_page(request, opened, TotalsForm())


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
    return redirect("plan-requirements-existing", code)


@plan_page
@require_POST
def add_physical(request: PageRequest, code: UUID) -> HttpResponse:
    """Preview a list of physical servers, and then add them to the plan as VMs."""
    opened = open_plan(request, code)
    form = PhysicalServersForm(request.POST, posted_files(request))
    if not (form.is_valid() and may_import(request, form)):
        return _render_page(request, opened, TotalsForm(), form)
    if not is_confirmed(request):
        return render_preview(request, physical_preview(opened.row, form.listed), opened.row)
    plan = plan_as_of(opened.row, read_version(request, opened.row), opened.plan)
    number = sum(source_vm.count for source_vm in form.listed.servers)
    summary = f"{pluralize(number, 'physical server')} added as {'a VM' if number == 1 else 'VMs'}"
    save = partial(add_physical_servers, servers=form.listed.servers)
    row = save_from_button(request, opened, plan, summary=summary, save=save)
    if row is not None:
        message_done(request, row, f"{summary}.")
    return redirect("plan-requirements-existing", code)


def _render_page(
    request: PageRequest,
    opened: OpenedPlan,
    totals: TotalsForm,
    physical: PhysicalServersForm | None = None,
) -> HttpResponse:
    overview, stored = overview_of(opened)
    existing = overview.existing
    standings = Counter[str]()
    for vm in existing.counted:
        standings[_standing(vm)] += vm.count
    powered_off = [vm for vm in existing.counted if vm.power == "off"] or existing.off
    others = len(existing.left_out) - len(existing.off)
    appliances = stored.settings.count.appliances_of(stored.inventory)
    ready_kind = READY if stored.inventory.machines else "unchecked"
    kinds = [(ready_kind, standings[READY]), *((kind, standings[kind]) for kind in (WORK, BLOCKED))]
    context = {
        **page_context(opened, overview),
        "tabs": tab_links(opened.plan, opened.row.code, "requirements"),
        "stored": stored,
        "totals": totals,
        "physical": physical or PhysicalServersForm(),
        "wrong": physical or totals,
        "existing": existing,
        "rows": len(stored.inventory.machines),
        "vms": sum(standings.values()),
        "standings": standings,
        "ready_kind": ready_kind,
        "squares": squares([*kinds, ("off", len(existing.off)), ("other", others)]),
        "off": powered_off,
        "off_gib": sum(vm.memory_gib or 0 for vm in powered_off),
        "others": Counter(
            left_out_row.why
            for left_out_row in existing.left_out
            if left_out_row.why != POWERED_OFF
        ).most_common(),
        "own": appliances,
        "own_gib": sum(vm.memory_gib or 0 for vm in appliances),
        "used_gib": sum(vm.count * used_gib(vm) for vm in existing.counted),
        "obstacles": [*_obstacles(overview, stored.settings)],
        "not_checked": not_checked(stored.inventory),
        "clusters": _clusters(stored.inventory.hosts),
        "all_hosts": _cluster(ALL, stored.inventory.hosts) if stored.inventory.hosts else None,
        "is_one_moment": _is_usage_a_snapshot(stored.inventory.hosts),
        "too_large": too_large(existing.counted),
        "idle": [*idle(existing.counted)],
    }
    return render(request, "requirements/existing.html", context)


def _standing(vm: SourceVm) -> str:
    """Return a VM's migration readiness, based on its most severe migration issue."""
    worst = next(iter(obstacles_of(vm)), None)
    return STANDING[OBSTACLES[worst].level] if worst else READY


def _obstacles(overview: MoveOverview, settings: MoveSettings) -> Iterator[ShownObstacle]:
    for obstacle in summarize_obstacles(overview.existing.counted):
        yield ShownObstacle(
            obstacle, LEVELS[obstacle.obstacle.level], settings.owners.get(obstacle.slug, "")
        )


def _clusters(hosts: Iterable[SourceHost]) -> list[OldCluster]:
    """Group the existing hosts into clusters, largest first."""
    by_name: defaultdict[str, list[SourceHost]] = defaultdict(list)
    for host in hosts:
        by_name[host.cluster].append(host)
    clusters = [_cluster(name or "No cluster", members) for name, members in by_name.items()]
    return sorted(clusters, key=lambda old_cluster: -old_cluster.hosts)


def _is_usage_a_snapshot(hosts: Iterable[SourceHost]) -> bool:
    """Return whether host utilization is known but was not measured over time."""
    uses = [host.use for host in hosts if host.use.cpu_percent is not None]
    return bool(uses) and not any(use.peak_cpu_percent for use in uses)


def _cluster(name: str, hosts: Sequence[SourceHost]) -> OldCluster:
    models = dict.fromkeys(" ".join(filter(None, (host.vendor, host.model))) for host in hosts)
    return OldCluster(
        name=name,
        models=and_list(filter(None, models)) if name != ALL else "",
        hosts=len(hosts),
        cores=sum(host.cores or 0 for host in hosts),
        billed=cores_billed(hosts),
        memory_gib=sum(host.memory_gib or 0 for host in hosts),
        cpu_percent=_share(
            ((host.cores or 0) * (host.ghz or 1), host.use.cpu_percent) for host in hosts
        ),
        memory_percent=_share(
            (host.memory_gib, 100 * host.use.memory_gib / host.memory_gib)
            for host in hosts
            if host.memory_gib and host.use.memory_gib is not None
        ),
    )


def _share(parts: Iterable[tuple[float, float | None]]) -> float | None:
    """Return the mean utilization in percent across hosts, weighted by their capacity.

    ``parts`` holds a (capacity, utilization) pair for each host. Pairs with an unknown utilization
    or no capacity are ignored. Return None if no pair is left.
    """
    measurements = [(size, percent) for size, percent in parts if percent is not None and size]
    total = sum(size for size, _ in measurements)
    return sum(size * percent for size, percent in measurements) / total if total else None


def _save_changes(request: PageRequest, opened: OpenedPlan) -> HttpResponse:
    """Save who is responsible for a migration issue, or which exported VMs the plan includes."""
    slug = request.POST.get("obstacle", "")
    if slug:
        owner = " ".join(request.POST.get("owner", "").split())[:MAX_OWNER]
        if slug.partition("-")[0] in OBSTACLES:
            change_settings(
                opened.row,
                lambda settings: replace(settings, owners=_with_owner(settings, slug, owner)),
            )
        return redirect(f"{request.path}#obstacles")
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
        vms = sum(vm.count for vm in load_stored_plan(row).vms)
        message_done(request, row, f"The scope now includes {pluralize(vms, 'VM')}.")
    return redirect(request.path)


def _with_owner(settings: MoveSettings, slug: str, owner: str) -> dict[str, str]:
    owners = {**settings.owners, slug: owner}
    return {key: name for key, name in owners.items() if name}


@dataclass(frozen=True, slots=True)
class Squares:
    """An SVG chart that shows counts as small squares, with one SVG path for each category."""

    width: int
    height: int
    lines: tuple[tuple[str, str], ...]


def squares(kinds: Iterable[tuple[str, int]]) -> Squares:
    """Lay out an SVG chart of small squares, filling it column by column.

    ``kinds`` holds a (category, number of squares) pair for each category.
    """
    kinds = [(kind, number) for kind, number in kinds if number]
    total = sum(number for _, number in kinds)
    columns = max(MIN_COLUMNS, math.ceil(math.sqrt(total * WIDE)))
    rows = max(1, math.ceil(total / columns))
    lines, first = [], 0
    for kind, number in kinds:
        lines.append((kind, "".join(_columns(first, first + number, rows))))
        first += number
    last = math.ceil(total / rows)
    size = PITCH * max(last, MIN_COLUMNS) - PITCH + SIDE, PITCH * rows - PITCH + SIDE
    return Squares(*size, tuple(lines))


def _columns(first: int, end: int, rows: int) -> Iterator[str]:
    """Yield a vertical SVG path segment for each chart column that a run of squares occupies.

    Squares are numbered column by column, with ``rows`` squares per column. The run starts at
    number ``first`` and stops before ``end``.
    """
    while first < end:
        column, row = divmod(first, rows)
        number = min(rows - row, end - first)
        yield f"M{column * PITCH + SIDE / 2:g} {row * PITCH}v{number * PITCH}"
        first += number
