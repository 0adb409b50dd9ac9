"""The sizing chapter: a calculation of memory and CPU capacity that a reader can repeat.

``down`` is the number of failed nodes that the calculation assumes. It is less than the planned
number if that many failures would stop the cluster. A figure is None if a value is missing, and so
is any ``fits`` that depends on it. *Unread* nodes are those that a cluster report has no data for.
"""

import math
from collections.abc import Iterator
from dataclasses import replace
from typing import Literal, NamedTuple

from planner.engine.analysis.capacity.memory import (
    MIN_RESERVE_GIB,
    RESERVE_SHARE,
    memory_with_nodes_down,
    node_memory,
)
from planner.engine.analysis.capacity.nodes_down import NodesDown, loses_pool_volumes
from planner.engine.analysis.capacity.processors import processors_with_nodes_down
from planner.engine.analysis.failures import Component, simulate_failure
from planner.engine.analysis.failures.effects import OUTAGE
from planner.engine.analysis.failures.explanations import LIMITS
from planner.engine.analysis.placement import place_after_failure
from planner.engine.analysis.placement.site_loss import SiteLoss, site_losses
from planner.engine.core.grouping import by_key
from planner.engine.core.hardware.rooms import site_noun
from planner.engine.core.plan import Plan
from planner.engine.core.running.unread_nodes import unread_nodes
from planner.engine.core.text.formatting import gib, number, pluralize
from planner.engine.core.text.name_ranges import abbreviate_names
from planner.engine.documents.chapters.design.resilience import (
    capitalize,
    describe_growth,
    in_words,
    keeps_running,
    sized_failures,
    sized_placement,
)
from planner.engine.documents.chapters.design.storage_sizing import storage_sizing
from planner.engine.documents.content.blocks import DASH, Block, Column, Table, Text, table
from planner.engine.schema import Vm

MAX_NAMES = 4


class SizingLine(NamedTuple):
    """A line of the calculation. A figure is None if it is not set, and text is printed as is."""

    label: str
    memory: float | str | None
    vcpus: float | str | None
    is_total: bool = False
    is_lower_bound: bool = False

    @property
    def is_negative(self) -> bool:
        return any(
            isinstance(figure, int | float) and figure < 0 for figure in (self.memory, self.vcpus)
        )


def sizing(plan: Plan) -> tuple[Block, ...]:
    if not plan.nodes or not plan.vms:
        missing = "VMs" if plan.nodes else "nodes"
        text = Text(
            f"Memory and CPU capacity cannot be calculated because no {missing} are listed."
        )
        return (text, *storage_sizing(plan))
    down = sized_failures(plan)
    state = NodesDown(
        down,
        tolerated=True,
        memory=memory_with_nodes_down(plan, down),
        processors=processors_with_nodes_down(plan, down),
    )
    lines = list(_lines(plan, state))
    return (
        Text(" ".join(_describe(plan, state, lines[-1]))),
        _table("Memory and CPU", lines, " ".join(_notes(plan, state))),
        *_sites(plan, lines[-1]),
        *storage_sizing(plan),
    )


def _scenario(down: int) -> str:
    return f"with {in_words(down, 'node')} down" if down else "with all nodes running"


def _describe(plan: Plan, state: NodesDown, headroom: SizingLine) -> Iterator[str]:
    planned = plan.capacity.node_failures_to_tolerate
    when = _scenario(state.down)
    has_growth = any(plan.capacity.growth)
    reserve = f"a growth reserve of {describe_growth(plan)}" if has_growth else "no growth reserve"
    if state.down < planned:
        risk = f"{_risk(plan, state.down + 1)} {_scenario(state.down + 1)}"
        if plan.is_existing:
            yield f"The cluster can {risk}."
        else:
            target = in_words(planned, "node failure")
            yield f"The target is to tolerate {target}, but the cluster can {risk}."
        yield f"Capacity is therefore calculated {when}. The figures include {reserve}."
    else:
        yield f"Capacity is calculated {when} and includes {reserve}."
    yield _verdict(plan, state, headroom)
    if state.down < planned < len(plan.nodes):
        yield from _failover_headroom(plan, planned)
    if keeps_running(plan, state.down) is None and not unread_nodes(plan):
        yield f"Whether the cluster keeps running {when} depends on an open question."


def _verdict(plan: Plan, state: NodesDown, headroom: SizingLine) -> str:
    tolerance = sized_placement(plan)
    if state.fits is False:
        if _fits_today(plan, state):
            return "The nodes can run today's VMs, but they are too small for the growth reserve."
        return "The nodes are too small for this workload."
    if not_placed := tolerance.placement.not_placed:
        limit = LIMITS.get(tolerance.limiting or "", "capacity")
        vms = pluralize(len(not_placed), "VM")
        return f"Regardless of the totals, {vms} cannot be placed because of insufficient {limit}."
    if headroom.is_negative:
        return "The highly available VMs fit, but the other VMs may not."
    if state.fits and tolerance.fits:
        if state.down < plan.capacity.node_failures_to_tolerate:
            return f"The VMs fit {_scenario(state.down)}."
        return "Memory and CPU are both sufficient."
    if state.processors.limit is None and tolerance.fits:
        return (
            f"Memory is sufficient {_scenario(state.down)}. To assess CPU capacity, agree on a "
            "maximum vCPU-to-core ratio."
        )
    if unread_nodes(plan):
        unread = abbreviate_names(unread_nodes(plan), MAX_NAMES)
        if headroom.is_lower_bound:
            return f"Even without {unread}, the nodes have enough total memory for all VMs."
        return f"The calculation cannot be completed without data from {unread}."
    return "The calculation cannot be completed until the open questions are answered."


def _fits_today(plan: Plan, state: NodesDown) -> bool:
    """Return whether the VMs can be placed without the growth reserve."""
    lost_nodes = {name.casefold() for name in sized_placement(plan).lost}
    placement = place_after_failure(plan, plan.node_by_name.keys() - lost_nodes)
    vcpus = state.processors.vcpus or 0
    max_vcpus = state.processors.room
    return (
        (state.memory.vms_gib or 0) <= (state.memory.supply_left_gib or 0)
        and (max_vcpus is None or vcpus <= max_vcpus)
        and not (placement.not_placed or placement.undecided)
    )


def _risk(plan: Plan, down: int) -> str:
    if down >= len(plan.nodes):
        return "run no VMs"
    parts = [Component("node", (node.name,)) for node in plan.nodes[:down]]
    if not simulate_failure(plan, parts).keeps_quorum:
        return "lose quorum"
    return "lose its storage" if loses_pool_volumes(plan, down) else "lose quorum or storage"


def _failover_headroom(plan: Plan, down: int) -> Iterator[str]:
    """Say how much memory is left at the target, because the table's headroom overstates it."""
    memory = memory_with_nodes_down(plan, down)
    demand = _plus(memory.demand_gib, _unclustered_load(plan, "memory_gib"))
    required, available = _rounded(demand, memory.supply_left_gib)
    if required is None or available is None:
        return
    if available >= required:
        headroom = gib(available - required)
        yield f"{capitalize(_scenario(down))}, the memory headroom would drop to {headroom}."
    else:
        yield f"{capitalize(_scenario(down))}, memory would be {gib(required - available)} short."


def _rounded(
    required: float | None, available: float | None, digits: int = 0
) -> tuple[float | None, float | None]:
    """Round demand and supply, without rounding a shortfall away."""
    demand = None if required is None else round(required, digits)
    supply = None if available is None else round(available, digits)
    if not required or not available:
        return demand, supply
    is_short = required > available + 1e-6
    if is_short and demand == supply:  # 100.3 and 100.1 become 101 and 100
        scale = 10**digits
        return math.ceil(required * scale) / scale, math.floor(available * scale) / scale
    return demand, supply


def _minus(first: float | None, second: float | None) -> float | None:
    return None if first is None or second is None else round(first - second, 1)


def _plus(first: float | None, second: float | None) -> float | None:
    return None if first is None or second is None else first + second


def _unclustered(plan: Plan) -> list[Vm]:
    return [vm for vm in plan.vms if not vm.highly_available]


def _unclustered_load(plan: Plan, field: Literal["memory_gib", "vcpus"]) -> int | None:
    """Return what the VMs without high availability need, or None if a size is not set."""
    sizes = [(vm.count, getattr(vm, field)) for vm in _unclustered(plan)]
    if not all(size for _, size in sizes):
        return None
    total: float = sum(count * size for count, size in sizes)
    return round(total)


def _headroom_line(memory: float | None, vcpus: float | None) -> SizingLine:
    figures = [figure for figure in (memory, vcpus) if figure is not None]
    if all(figure >= 0 for figure in figures):
        label = "Headroom"
    elif all(figure < 0 for figure in figures):
        label = "Shortfall"
    else:
        label = "Headroom or shortfall"
    return SizingLine(label, memory, vcpus, is_total=True)


class _Totals(NamedTuple):
    """The rounded demand and supply. Other lines are derived from them, so the table adds up."""

    gib_needed: float | None
    gib_left: float | None
    vcpus_needed: float | None
    vcpus_left: float | None


def _lines(plan: Plan, state: NodesDown) -> Iterator[SizingLine]:
    """Yield the calculation: the VMs' demand, the nodes' capacity and finally the headroom."""
    memory_demand = _plus(state.memory.demand_gib, _unclustered_load(plan, "memory_gib"))
    vcpu_demand = _plus(state.processors.needed, _unclustered_load(plan, "vcpus"))
    gib_needed, gib_left = _rounded(memory_demand, state.memory.supply_left_gib, digits=1)
    vcpus_needed, vcpus_left = _rounded(vcpu_demand, state.processors.room)
    totals = _Totals(gib_needed, gib_left, vcpus_needed, vcpus_left)
    yield from _demand_lines(plan, state, totals)
    for line in (*_node_lines(plan), *_available_and_headroom(plan, state.down, totals)):
        yield line._replace(vcpus=DASH) if state.processors.limit is None else line


def _demand_lines(plan: Plan, state: NodesDown, totals: _Totals) -> Iterator[SizingLine]:
    unclustered_count = sum(vm.count for vm in _unclustered(plan))
    unclustered_gib = _unclustered_load(plan, "memory_gib")
    unclustered_vcpus = _unclustered_load(plan, "vcpus")
    vms = pluralize(state.memory.vm_count, "highly available VM" if unclustered_count else "VM")
    vcpus_today = state.processors.vcpus
    has_growth = any(plan.capacity.growth)
    if has_growth:
        gib_today = None if state.memory.vms_gib is None else round(state.memory.vms_gib, 1)
        yield SizingLine(f"{vms} today", gib_today, vcpus_today)
        yield SizingLine(
            "Growth reserve",
            _minus(totals.gib_needed, _plus(gib_today, unclustered_gib)),
            _minus(totals.vcpus_needed, _plus(vcpus_today, unclustered_vcpus)),
        )
    elif unclustered_count:
        yield SizingLine(vms, _minus(totals.gib_needed, unclustered_gib), vcpus_today)
    if unclustered_count:
        label = f"{pluralize(unclustered_count, 'VM')} without high availability"
        yield SizingLine(label, unclustered_gib, unclustered_vcpus)
    label = "Required" if unclustered_count or has_growth else f"Required by {vms}"
    yield SizingLine(label, totals.gib_needed, totals.vcpus_needed, is_total=True)


def _available_and_headroom(
    plan: Plan, down: int, totals: _Totals
) -> tuple[SizingLine, SizingLine]:
    gib_needed, gib_left, vcpus_needed, vcpus_left = totals
    label = f"Available {_scenario(down)}"
    if down:
        label += f" ({in_words(len(plan.nodes) - down, 'node')} left)"
    available = SizingLine(label, gib_left, vcpus_left, is_total=True)
    headroom = _headroom_line(_minus(gib_left, gib_needed), _minus(vcpus_left, vcpus_needed))
    if down < plan.capacity.node_failures_to_tolerate:
        headroom = headroom._replace(label=f"{headroom.label} {_scenario(down)}")

    # If some nodes were not read but the others have enough memory, show a lower bound.
    min_gib = _min_memory_gib(plan, down)
    if min_gib and gib_needed and min_gib >= gib_needed:
        unread = unread_nodes(plan)
        counted_nodes = in_words(len(plan.nodes) - len(unread) - down, "node")
        exclusion = f"not counting {abbreviate_names(unread, MAX_NAMES)} ({counted_nodes} left)"
        label = f"Available {_scenario(down)}, {exclusion}"
        available = _as_lower_bound(available._replace(label=label), min_gib)
        headroom = _as_lower_bound(headroom, _minus(min_gib, gib_needed))
    return available, headroom


def _as_lower_bound(line: SizingLine, memory_gib: float | None) -> SizingLine:
    return line._replace(memory=f"at least {number(memory_gib)}", is_lower_bound=True)


def _min_memory_gib(plan: Plan, down: int) -> float | None:
    """Return the memory that is left if unread nodes have none, or None if all nodes were read."""
    if not unread_nodes(plan):
        return None
    usable = sorted((node_memory(plan, node).usable_gib or 0 for node in plan.nodes), reverse=True)
    return round(sum(usable[down:]), 1)


def _node_lines(plan: Plan) -> Iterator[SizingLine]:
    """Yield the capacity of each kind of node, from what is installed to what VMs can use."""
    limit = plan.capacity.vcpus_per_core_limit
    # Without their names, the memory figures of identical nodes are equal.
    kinds = by_key(
        ((replace(node_memory(plan, node), name=""), node.processor.cores), node.name)
        for node in plan.nodes
        if node.name not in unread_nodes(plan)
    )
    for (memory, cores), names in kinds.items():
        scope = _node_scope(plan, names)
        vcpus = None if cores is None or limit is None else round(cores * limit, 1)
        ratio = "" if vcpus is None else f" ({cores} cores, vCPU ratio {number(limit)}:1)"
        usable_gib = None if memory.memory_gib is None else round(memory.memory_gib, 1)
        yield SizingLine(f"Capacity {scope}{ratio}", usable_gib, vcpus)
        for label, amount in (
            ("Host memory reserve, including VM overhead", memory.host_gib),
            ("CSV cache", memory.csv_cache_gib),
            ("Memory for the cache drives", memory.s2d_gib),
        ):
            if amount != 0:
                deducted_gib = None if amount is None else round(amount, 1)
                yield SizingLine(label, _minus(0, deducted_gib), DASH)
                usable_gib = _minus(usable_gib, deducted_gib)
        if usable_gib is not None and usable_gib < 0:
            usable_gib = 0
        yield SizingLine(f"Usable {scope}", usable_gib, vcpus)


def _node_scope(plan: Plan, names: list[str]) -> str:
    if len(names) == len(plan.nodes):
        return "per node"
    nodes = abbreviate_names(names, MAX_NAMES)
    return f"on {nodes}" if len(names) == 1 else f"per node on {nodes}"


def _notes(plan: Plan, state: NodesDown) -> Iterator[str]:
    if plan.capacity.host_reserve_gib is None:
        yield (
            f"The host memory reserve is assumed to be {RESERVE_SHARE:.0%} of a node's memory, "
            f"with a minimum of {gib(MIN_RESERVE_GIB)}."
        )
    read_nodes = [node for node in plan.nodes if node.name not in unread_nodes(plan)]
    if state.down and unread_nodes(plan) and plan.has_storage("storage_spaces_direct"):
        yield "These figures do not show whether the storage pool survives another node failure."
    if state.down and len({(node.memory_gib, node.processor.cores) for node in read_nodes}) > 1:
        failure = "node fails" if state.down == 1 else "nodes fail"
        yield f"The calculation assumes that the largest {failure}."
    if state.processors.limit is None and (ratio := state.processors.per_core):
        scope = " of the highly available VMs" if _unclustered(plan) else ""
        yield f"The vCPU-to-core ratio{scope} is {round(ratio, 2):g}:1 {_scenario(state.down)}."


def _table(caption: str, lines: list[SizingLine], note: str = "") -> Table:
    def figure(value: float | str | None) -> str:
        return value if isinstance(value, str) else number(value)

    columns: tuple[Column[SizingLine], ...] = (
        Column("Item", 64, lambda line: line.label),
        Column("Memory (GiB)", 20, lambda line: figure(line.memory), "number"),
        Column("vCPUs", 16, lambda line: figure(line.vcpus), "number"),
    )
    totals = frozenset(index for index, line in enumerate(lines) if line.is_total)
    printed = table(caption, lines, columns, note=note)
    return replace(printed, totals=totals, dense=True, is_shortfall=lines[-1].is_negative)


def _sites(plan: Plan, node_headroom: SizingLine) -> Iterator[Block]:
    """Yield the calculation for the loss of each site, unless that loss is an outage anyway.

    Sites with the same verdict share a sentence, and sites with the same figures share their lines.
    The table is left out if it would only repeat the ``node_headroom`` of the table before it.
    """
    sentences: list[str] = []
    sites_by_verdict: dict[str, list[str]] = {}
    sites_by_lines: dict[tuple[SizingLine, ...], list[str]] = {}
    for loss in site_losses(plan):
        failure = simulate_failure(plan, [Component("site", (loss.site,))])
        if failure.label == OUTAGE:
            sentences.append(f"The loss of {loss.site} causes an outage.")
            if not loss.fits:
                sites_by_verdict.setdefault(_describe_site(loss), []).append(loss.site)
            continue
        if failure.is_undecided and failure.effect == OUTAGE:
            sentences.append(
                f"Whether the cluster survives the loss of {loss.site} depends on an open question."
            )
        sites_by_lines.setdefault(_site_lines(loss), []).append(loss.site)
        sites_by_verdict.setdefault(_describe_site(loss), []).append(loss.site)

    for verdict, sites in sites_by_verdict.items():
        sentences.append(f"If {' or '.join(sites)} fails, {verdict}")
    lines = []
    for (available, required, headroom), sites in sites_by_lines.items():
        label = f"Available if {' or '.join(sites)} fails"
        lines += [available._replace(label=label), required, headroom]
    if len(sites_by_lines) == 1 and lines[-1] == node_headroom:
        sentences.append("The headroom is the same as above.")
        lines = []
    if sentences:
        yield Text(f"Loss of a {site_noun(plan)}", "heading")
        yield Text(" ".join(sentences))
    if lines:
        yield _table("", lines)


def _describe_site(loss: SiteLoss) -> str:
    if loss.today.left_out:
        text = "the remaining nodes cannot run all of today's VMs."
    elif loss.grown.left_out:
        text = "today's VMs fit, but the growth reserve does not."
    else:
        text = "the remaining nodes have enough capacity."
    if loss.stranded:
        text += f" This excludes {pluralize(len(loss.stranded), 'VM')} that cannot change sites."
    return text


def _site_lines(loss: SiteLoss) -> tuple[SizingLine, ...]:
    gib_needed, gib_left = _rounded(loss.grown.memory_gib, loss.available_gib, 1)
    vcpus_needed, vcpus_left = _rounded(loss.grown.vcpus, loss.max_vcpus)
    label = "Required" if loss.grown is loss.today else "Required, including the growth reserve"
    return (
        SizingLine("Available", gib_left, vcpus_left),
        SizingLine(label, gib_needed, vcpus_needed),
        _headroom_line(_minus(gib_left, gib_needed), _minus(vcpus_left, vcpus_needed)),
    )
