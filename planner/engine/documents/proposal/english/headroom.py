"""Proposal chart and text on how much capacity remains after a failure and after growth.

A ``ClusterLoad`` describes the cluster while ``down`` servers are unavailable. Its ``offline`` VMs
are unavailable at today's load, and its ``left_out`` VMs do not fit after the planned growth.
"""

from collections.abc import Iterator

from planner.engine.analysis.capacity.owned_licenses import is_licensed_for
from planner.engine.analysis.placement.site_loss import site_losses
from planner.engine.core.hardware.rooms import site_noun
from planner.engine.documents.content.blocks import Block, Figure, Text
from planner.engine.documents.proposal.english.failures import location_name
from planner.engine.documents.proposal.english.words import growth, percent, storage_size
from planner.engine.documents.proposal.facts import Facts
from planner.engine.documents.proposal.failures import site_failure
from planner.engine.documents.proposal.headroom import (
    ClusterLoad,
    Shortage,
    load_after_site_loss,
    site_lacks_only_cpu,
)
from planner.engine.documents.proposal.pictures import CapacityRow, ResourceBar, capacity_picture

STATES = ("Normal operation", "One server down", "Failure during maintenance")


def headroom(facts: Facts, accent: str) -> Iterator[Block]:
    """Yield the capacity chart with its heading, or nothing if sizes are missing."""
    if not facts.loads or not facts.vm_count:
        return
    rows = chart_rows(facts)
    added = (
        f"Growth of {percent(facts.growth_percent)}" if facts.growth_percent else "Planned growth"
    )
    when = " after growth" if any(facts.eased.capacity.growth) else ""
    legend = ("Current VMs", added, "Shortfall")
    alt = "Share of the available capacity that is allocated to VMs. " + " ".join(map(_alt, rows))
    caption = " ".join(filter(None, (capacity(facts), cpu_limit_note(facts), _storage_note(facts))))
    yield Text(f"Capacity utilization{when}", "heading")
    yield Figure(capacity_picture(rows, legend, accent, alt), caption, alt=alt, has_values=True)


def chart_rows(facts: Facts) -> list[CapacityRow]:
    """Leave out two servers down if that is not required, and lacks capacity or licenses."""
    required = max(1, facts.plan.capacity.node_failures_to_tolerate)
    rows = []
    for load in facts.loads:
        if _is_promised(load, facts) or load.down <= required or not facts.eases_guesses:
            rows.append(_row(STATES[load.down], load, facts))
    if site_load := load_after_site_loss(facts.eased):
        rows.append(_row(f"One {site_noun(facts.plan)} down", site_load, facts))
    return rows


def _is_promised(load: ClusterLoad, facts: Facts) -> bool:
    """Only the state with two servers down can go beyond what the licenses are counted for."""
    return load.runs_all_vms and (load.down < 2 or is_licensed_for(facts.plan, load.down))


def capacity(facts: Facts) -> str:
    """Say what the servers and the storage are large enough for, if their sizes are known."""
    sentences = []
    if facts.loads and facts.vm_count:
        sentences += [_conclusion(facts), _site_conclusion(facts), _raised_limit(facts)]
    sentences.append(storage_warning(facts))
    return " ".join(filter(None, sentences))


def _row(name: str, load: ClusterLoad, facts: Facts) -> CapacityRow:
    bars = tuple(
        ResourceBar(resource, usage.today, usage.grown, f"{usage.percent}%")
        for resource, usage in (("Memory", load.memory), ("CPU", load.cpu))
        if usage
    )
    if load.is_only_slower:
        return CapacityRow(name, bars, "VMs may run more slowly")
    if load.offline or (load.left_out and not any(facts.eased.capacity.growth)):
        return CapacityRow(name, bars, "Some VMs may be offline")
    if load.left_out and not load.is_enough_today:
        return CapacityRow(name, bars, "Overloaded even today")
    return CapacityRow(name, bars, "Insufficient after growth" if load.left_out else "")


def _alt(row: CapacityRow) -> str:
    figures = (f"{bar.name} {bar.label}" for bar in row.bars)
    return f"{row.name}: {', '.join(filter(None, (*figures, row.warning)))}."


def _cpu_shortage(facts: Facts) -> str:
    """Return a sentence if only the CPU is short with at most one server down, or else ""."""
    short = [load for load in facts.loads if load.down <= 1 and not load.runs_all_vms]
    if not short or not all(load.is_only_slower for load in short):
        return ""
    load = short[0]
    state = " with one server down" if load.down else ""
    is_only_after_growth = (
        any(facts.eased.capacity.growth) and load.cpu is not None and load.cpu.today <= 1
    )
    when = " after the planned growth" if is_only_after_growth else ""
    return f"All VMs can run{state}, but they may be slower{when} because CPU capacity is limited."


def _conclusion(facts: Facts) -> str:
    """Return a sentence on the worst state in which all VMs keep running."""
    if text := _cpu_shortage(facts):
        return text
    tolerated_failures = max(
        (load.down for load in facts.loads if _is_promised(load, facts)), default=None
    )
    workload = f"all VMs plus growth of {growth(facts)}" if facts.growth_percent else "all VMs"
    if tolerated_failures is None:
        opening = "The server does" if facts.servers == 1 else "The servers do"
        return f"{opening} not have enough capacity for {workload}."
    resource = "computing capacity" if facts.storage_shortage else "capacity"
    if facts.servers == 1:
        return f"The server has enough {resource} for {workload}."
    statement = f"The servers have enough {resource} for {workload}"
    if tolerated_failures == 2:
        return f"{statement}, even if a server fails while another is under maintenance."
    if tolerated_failures == 1:
        return f"{statement}, even with one server down."
    if facts.outgrows_spare_server:
        return (
            "Your current VMs can all run with one server down. After the planned growth, they "
            f"will need {'both' if facts.servers == 2 else 'all'} servers."
        )
    period = ", today and after growth" if facts.growth_percent else ""
    return f"Every server must be online to run all VMs{period}."


def _raised_limit(facts: Facts) -> str:
    assumed, limit = (plan.capacity.vcpus_per_core_limit for plan in (facts.plan, facts.eased))
    if not (assumed and limit and limit > assumed):
        return ""
    return f"This allows {limit:g} vCPUs per core, whereas we usually plan for {assumed:g}."


def cpu_limit_note(facts: Facts) -> str:
    """Name the CPU limit, if the chart shows the CPU."""
    limit = facts.eased.capacity.vcpus_per_core_limit
    if not facts.loads or facts.loads[0].cpu is None or limit is None:
        return ""
    return (
        f"The CPU figures compare the allocated vCPUs with a limit of {limit:g} per core, and are "
        "not measured load."
    )


def _storage_note(facts: Facts) -> str:
    """Compare the size of the virtual disks with that of the storage, if both are known."""
    size_gib, subject = facts.usable_gib, "The storage has a usable capacity"
    if facts.states_volumes:
        size_gib, subject = facts.volumes_gib, "The volumes for your VMs have a total capacity"
    if not (facts.disks_gib and size_gib):
        return ""
    text = (
        f"{subject} of {storage_size(size_gib)}. "
        f"Your virtual disks add up to {storage_size(facts.disks_gib)}"
    )
    _, _, added = facts.eased.capacity.growth
    grown = storage_size(facts.disks_gib * (1 + added / 100))
    return f"{text} today and {grown} after the planned growth." if added else f"{text}."


def storage_warning(facts: Facts) -> str:
    """Return a sentence on what the storage is too small for, or "" if there is no shortage."""
    expand = "At least one storage volume will need to be expanded"
    later = " as your data grows" if any(facts.eased.capacity.growth) else ""
    return {
        Shortage.NONE: "",
        Shortage.FREE_SPACE: f"{expand} to keep enough space free{later}.",
        Shortage.GROWTH: f"{expand} to accommodate the planned growth.",
        Shortage.TODAY: "The design needs more storage space than it currently provides.",
    }[facts.storage_shortage]


def _site_conclusion(facts: Facts) -> str:
    """Return the text on the capacity after the loss of a site, or "" for a single site."""
    loss = facts.site_loss
    outcome = site_failure(facts.plan)
    if loss is None or outcome is None:
        return ""
    place = site_noun(facts.plan)
    opening = f"If {location_name(place, loss.site)} is lost, the remaining servers"
    if loss.fits:
        has_site_bound_vms = any(site_loss.stranded for site_loss in site_losses(facts.eased))
        vms = f"the VMs that either {place} can run" if has_site_bound_vms else "all VMs"
        text = f"If a {place} is lost, the remaining servers have enough capacity for {vms}."
    elif site_lacks_only_cpu(facts.eased):
        text = f"{opening} have enough memory for the VMs, but the VMs may run more slowly."
    elif loss.today.left_out:
        text = f"{opening} cannot run all of your current VMs."
    else:
        text = (
            f"{opening} have enough capacity for your current VMs, but not for the planned growth."
        )
    if outcome.is_open:
        rows = [line for line in facts.failures if line.subjects == ("site",)]
        names = [name for line in rows if line.outcome.is_open for name in line.names]
        site = location_name(place, names[0]) if len(names) == 1 else f"a {place}"
        is_storage = outcome.depends_on == "automatic_failover"
        subject = "the storage fails" if is_storage else "the VMs fail"
        return f"{text} We have yet to confirm that {subject} over automatically if {site} is lost."
    stops_vms_that_would_fit = outcome.stopped > len(loss.today.left_out)
    if not outcome.is_survived or stops_vms_that_would_fit:
        return f"{text} Not all VMs fail over between {place}s automatically."
    return text
