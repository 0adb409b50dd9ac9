"""The answer that the Capacity page starts with: whether the VMs fit, and how full it gets."""

from collections.abc import Callable
from dataclasses import dataclass
from functools import partial
from typing import Literal

from planner.engine.analysis.capacity.array_space import array_spaces
from planner.engine.analysis.capacity.nodes_down import (
    NodesDown,
    capacity_by_nodes_down,
    loses_pool_volumes,
)
from planner.engine.analysis.capacity.storage_pool import pool_space
from planner.engine.analysis.capacity.volume_space import (
    VolumeSpace,
    unplaced_spaces,
    volume_spaces,
)
from planner.engine.analysis.failures.explanations import LIMITS
from planner.engine.analysis.placement.site_loss import worst_site_loss
from planner.engine.analysis.placement.tolerance import placement_tolerance
from planner.engine.change_plan.guesses.headroom import headroom_statements
from planner.engine.core.plan import Plan
from planner.engine.core.running.guessed_hardware import GUESSED_VOLUMES, guessed_volumes
from planner.engine.core.text.formatting import (
    format_rounded,
    percent,
    pluralize,
    short_gib,
    utilization,
    windows_size,
)
from planner.engine.core.workload.vms import total_load
from planner.engine.documents.chapters.reasoning.capacity import pool_warning
from planner.engine.documents.chapters.reasoning.growth import growth_answer
from planner.engine.documents.chapters.reasoning.site_capacity import site_answer
from planner.engine.rules import Report

Outcome = Literal["pass", "warn", "fail", "unknown"]


@dataclass(frozen=True, slots=True)
class Meter:
    """The demand for one resource today and after the planned growth, and what is available."""

    title: str
    today: float | None
    grown: float | None
    available: float | None
    format_amount: Callable[[float], str] = short_gib
    note: str = "available"  # follows the available amount
    remark: str = ""  # explains the available amount
    instead: str = "Not known yet"  # replaces the figures if there is nothing to compare
    kept_free: float = 0  # the part of the available amount that the demand should not reach

    @property
    def is_known(self) -> bool:
        return None not in (self.today, self.grown) and round(self.available or 0, 6) != 0

    @property
    def is_short_today(self) -> bool:
        return self._exceeds(self.today)

    @property
    def is_short(self) -> bool:
        """Return whether the demand exceeds what is available after the planned growth."""
        return self._exceeds(self.grown)

    @property
    def shares(self) -> tuple[str, str]:
        """Return the utilization today and after growth, as text."""
        available = self.available or 1
        return utilization(self.today or 0, available), utilization(self.grown or 0, available)

    @property
    def widths(self) -> tuple[str, str]:
        """Return the lengths of the two bars, as SVG percentages of the available amount."""
        return self._bar_width(self.today), self._bar_width(self.grown)

    @property
    def limit(self) -> str:
        """Return the position of the mark beyond which the space is kept free."""
        return self._bar_width((self.available or 0) - self.kept_free)

    def _bar_width(self, demand: float | None) -> str:
        share = (demand or 0) / (self.available or 1)
        return f"{min(1, share):.1%}"

    @property
    def amounts(self) -> tuple[str, ...]:
        """Return today's, the grown and the available amount, as text."""
        values = (self.today or 0, self.grown or 0, self.available or 0)
        return tuple(map(self.format_amount, values))

    def _exceeds(self, demand: float | None) -> bool:
        if demand is None or self.available is None:
            return False
        return demand > self.available - self.kept_free + 1e-6


@dataclass(frozen=True, slots=True)
class CapacityAnswer:
    """A headline with its explanation. ``scenario`` names the node failures that it assumes."""

    outcome: Outcome
    title: str
    scenario: str = ""
    sentences: tuple[str, ...] = ()
    meters: tuple[Meter, ...] = ()

    @property
    def states_scenario(self) -> bool:
        return self.outcome == "pass"

    @property
    def heading(self) -> str:
        """Return the title, which for VMs that fit also says under which conditions they do."""
        return f"{self.title} {self.scenario.lower()}" if self.states_scenario else self.title


def capacity_answer(report: Report) -> CapacityAnswer:
    """Say whether the VMs fit after the node failures that the plan must tolerate."""
    stored, plan = report.plan, report.eased
    tolerated = plan.capacity.node_failures_to_tolerate
    state = next((state for state in capacity_by_nodes_down(plan) if state.down == tolerated), None)
    scenario = f"With {pluralize(tolerated, 'node')} down" if tolerated else "With all nodes up"
    if state is None:
        reason = (
            f"The cluster must tolerate {pluralize(tolerated, 'node failure')} but has only "
            f"{pluralize(len(plan.nodes), 'node')}."
        )
        return CapacityAnswer("fail", "No nodes would remain", scenario, (reason,))
    storage = _storage_meter(plan)
    meters = (_memory_meter(state), _processor_meter(state), storage)
    unplaced = _describe_unplaced_vms(plan, state)
    shortage = _shortage(plan, state, meters, is_placed=not unplaced)
    outcome, title = shortage or _without_shortage(plan, state, storage)
    if outcome == "pass" and plan is not stored:
        outcome, title = "unknown", f"{title} today"
    sentences = (
        unplaced,
        pool_warning(plan, [tolerated]),
        *(f"Assumed: {text}" for text in headroom_statements(stored, plan).values()),
        growth_answer(report.for_forecast),
        site_answer(plan),
    )
    return CapacityAnswer(outcome, title, scenario, tuple(filter(None, sentences)), meters)


def _shortage(
    plan: Plan, state: NodesDown, meters: tuple[Meter, Meter, Meter], *, is_placed: bool
) -> tuple[Outcome, str] | None:
    """Return the headline for the most serious shortage, or None if there is none."""
    memory, processors, storage = meters
    ratio = "The vCPU-to-core ratio exceeds the planned maximum"
    headlines: tuple[tuple[bool, Outcome, str], ...] = (
        (memory.is_short_today, "fail", "There is not enough memory for the VMs"),
        (_is_overallocated(plan), "fail", "The volumes are larger than the storage"),
        (loses_pool_volumes(plan, state.down), "fail", "The volumes can go offline"),
        (not is_placed, "fail", "Some VMs do not fit on any node"),
        (storage.is_short_today, "warn", "There is not enough free space on the volumes"),
        (processors.is_short_today, "warn", ratio),
        (memory.is_short, "warn", "Memory is sufficient today, but not after growth"),
        (storage.is_short, "warn", "Volume space is sufficient today, but not after growth"),
        (processors.is_short, "warn", f"{ratio} after growth"),
    )
    return next(((outcome, title) for applies, outcome, title in headlines if applies), None)


def _without_shortage(plan: Plan, state: NodesDown, storage: Meter) -> tuple[Outcome, str]:
    """Return the headline for a plan in which no resource is known to be short."""
    vms = total_load(plan).vms
    if not vms:
        return "unknown", "The plan has no VMs yet"
    if state.memory.spare_gib is None or state.processors.per_core is None or not storage.is_known:
        return "unknown", "The capacity cannot be fully calculated yet"
    if (loss := worst_site_loss(plan)) and loss.grown.left_out:
        when = "" if loss.today.left_out else " after growth"
        return "warn", f"The VMs fit, but not with a site down{when}"
    if state.down and not all(vm.highly_available for vm in plan.vms):
        return "pass", "All highly available VMs fit"
    return "pass", "The VM fits" if vms == 1 else f"All {vms:,} VMs fit"


def _memory_meter(state: NodesDown) -> Meter:
    memory = state.memory
    return Meter("Memory", memory.vms_gib, memory.demand_gib, memory.supply_left_gib)


def _processor_meter(state: NodesDown) -> Meter:
    load = state.processors
    if load.per_core is None:
        return Meter("CPU", None, None, None)
    if load.limit is None:
        ratio = f"{format_rounded(load.per_core)} vCPUs per core, with no limit set"
        return Meter("CPU", None, None, None, instead=ratio)
    note = f"available at {format_rounded(load.limit)} vCPUs per core"
    return Meter("CPU", load.vcpus, load.needed, load.room, "{:,.0f} vCPUs".format, note)


def _storage_meter(plan: Plan) -> Meter:
    """Measure the fullest volume, because a VM cannot use the free space of another one."""
    # Disks without a volume must fit somewhere, so the total of all volumes is then measured too.
    overall_total = unplaced_spaces(plan)[1:]
    spaces = [space for space in (*volume_spaces(plan), *overall_total) if space.taken_gib]
    known_spaces = [space for space in spaces if space.room_gib and not space.undecided]
    fullest = max(known_spaces, key=_fullness, default=None)
    # A volume with missing values may be fuller still, so only a shortfall is then certain.
    has_unknown_volumes = len(known_spaces) < len(spaces)
    if fullest is None or (has_unknown_volumes and _fullness(fullest) <= 1):
        return Meter("Storage", None, None, None)
    note = f"on {fullest.volume.name}"
    if len(spaces) > 1:
        note += " (the fullest volume)"
    size_gib, free_gib = fullest.volume.size_gib or 0, fullest.free_gib or 0
    format_size = partial(windows_size, unit_of_gib=size_gib)
    remarks = []
    if free_gib:
        reserve = percent(plan.capacity.volume_free_percent)
        remarks.append(
            f"The mark is at {format_size(size_gib - free_gib)}, which keeps {reserve} free."
        )
    if fullest.volume.name in guessed_volumes(plan):
        remarks.append(GUESSED_VOLUMES)
    today = fullest.taken_gib
    grown = today + fullest.growth_gib
    remark = " ".join(remarks)
    return Meter("Storage", today, grown, size_gib, format_size, note, remark, kept_free=free_gib)


def _fullness(space: VolumeSpace) -> float:
    return (space.taken_gib + space.growth_gib) / (space.room_gib or 1)


def _is_overallocated(plan: Plan) -> bool:
    spares = [space.spare_gib for space in array_spaces(plan)]
    if plan.has_storage("storage_spaces_direct") and (pool := pool_space(plan)):
        spares.append(None if pool.undecided else pool.spare_gib)
    return any((spare or 0) < 0 for spare in spares)


def _describe_unplaced_vms(plan: Plan, state: NodesDown) -> str:
    """Return a sentence on the VMs that find no node although the totals suffice, or ""."""
    totals_fall_short = state.fits is False  # None means that a value is missing
    if totals_fall_short or state.memory.spare_gib is None:
        return ""
    tolerance = placement_tolerance(plan)
    if not tolerance.placement.not_placed:
        return ""
    vms = pluralize(len(tolerance.placement.not_placed), "VM")
    opening = "There is no suitable node" if tolerance.placement.proven else "No node was found"
    limit = LIMITS.get(tolerance.limiting or "", "capacity")
    grown = " after the planned growth" if any(plan.capacity.growth) else ""
    return f"{opening} for {vms}{grown} because of insufficient {limit}."
