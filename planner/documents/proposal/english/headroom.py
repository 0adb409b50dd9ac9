"""Proposal chart and text on how much capacity remains after a failure and after growth."""

from collections.abc import Iterator

from planner.analysis.placement.site_loss import site_losses
from planner.documents.content.blocks import Block, Figure, Text
from planner.documents.proposal.english.words import growth, percent, storage_size
from planner.documents.proposal.facts import Facts
from planner.documents.proposal.failures import site_failure
from planner.documents.proposal.headroom import (
    Room,
    Shortage,
    room_after_site_loss,
    site_lacks_only_cpu,
)
from planner.documents.proposal.pictures import ResourceBar, RoomRow, room_picture

STATES = ("Normal operation", "One server down", "Failure during maintenance")
SITE_DOWN = "One site down"


def headroom(facts: Facts, accent: str) -> Iterator[Block]:
    """Yield the capacity chart with its heading, or nothing if sizes are missing."""
    if not facts.rooms or not facts.systems:
        return
    rows = [_row(STATES[room.down], room, facts) for room in facts.rooms]
    if room := room_after_site_loss(facts.plan):
        rows.append(_row(SITE_DOWN, room, facts))
    added = (
        f"Growth of {percent(facts.growth_percent)}" if facts.growth_percent else "Planned growth"
    )
    when = " after growth" * any(facts.plan.capacity.growth)
    legend = ("Current VMs", added, "Shortfall")
    alt = "Share of the available capacity that is allocated to VMs. " + " ".join(map(_alt, rows))
    caption = " ".join(filter(None, (capacity(facts), _limit(facts), _storage(facts))))
    yield Text(f"Capacity utilization{when}", "heading")
    yield Figure(room_picture(rows, legend, accent, alt), caption, alt=alt)


def capacity(facts: Facts) -> str:
    """Say what the servers and the storage are large enough for, if their sizes are known."""
    servers = (_conclusion(facts), _site_conclusion(facts)) if facts.rooms and facts.systems else ()
    return " ".join(filter(None, (*servers, storage_warning(facts))))


def _row(name: str, room: Room, facts: Facts) -> RoomRow:
    bars = tuple(
        ResourceBar(resource, usage.today, usage.grown, f"{usage.percent}%")
        for resource, usage in (("Memory", room.memory), ("CPU", room.cpu))
        if usage
    )
    if room.is_only_slower:
        return RoomRow(name, bars, "VMs may run more slowly")
    if room.offline or (room.left_out and not any(facts.plan.capacity.growth)):
        return RoomRow(name, bars, "Some VMs may be offline")
    if room.left_out and not room.is_enough_today:
        return RoomRow(name, bars, "Overloaded even today")
    return RoomRow(name, bars, "Insufficient after growth" * bool(room.left_out))


def _alt(row: RoomRow) -> str:
    figures = (f"{bar.name} {bar.label}" for bar in row.bars)
    return f"{row.name}: {', '.join(filter(None, (*figures, row.warning)))}."


def _cpu_shortage(facts: Facts) -> str:
    """Return a sentence if only the CPU is short with at most one server down, or else ""."""
    short = [room for room in facts.rooms[:2] if not room.runs_all_vms]
    if not short or not all(room.is_only_slower for room in short):
        return ""
    room = short[0]
    state = " with one server down" * room.down
    is_later = any(facts.plan.capacity.growth) and room.cpu is not None and room.cpu.today <= 1
    when = " after the planned growth" * is_later
    return f"All VMs can run{state}, but they may be slower{when} because CPU capacity is limited."


def _conclusion(facts: Facts) -> str:
    """Return a sentence on the worst state in which all VMs keep running."""
    safe = [room for room in facts.rooms if room.runs_all_vms]
    grown = f" plus growth of {growth(facts)}" if facts.growth_percent else ""
    servers_have, servers_do = (
        ("server has", "server does") if facts.servers == 1 else ("servers have", "servers do")
    )
    if text := _cpu_shortage(facts):
        return text
    if not safe:
        return f"The {servers_do} not have enough capacity for all VMs{grown}."
    resource = "computing capacity" if facts.storage_shortage else "capacity"
    start = f"The {servers_have} enough {resource} for all VMs{grown}"
    if facts.servers == 1:
        return f"{start}."
    if not safe[-1].down and facts.outgrows_spare_server:
        return (
            "Your current VMs can all run with one server down. After the planned growth, they "
            f"will need {'both' if facts.servers == 2 else 'all'} servers."
        )
    if not safe[-1].down:
        return f"Every server must be online to run all VMs{grown and ', today and after growth'}."
    conditions = (
        "even with one server down",
        "even if a server fails while another is under maintenance",
    )
    return f"{start}, {conditions[safe[-1].down - 1]}."


def _limit(facts: Facts) -> str:
    """Name the CPU limit, if the chart shows the CPU."""
    limit = facts.plan.capacity.vcpus_per_core_limit
    if facts.rooms[0].cpu is None or limit is None:
        return ""
    return f"The CPU figures assume a limit of {limit:g} vCPU{'s' * (limit != 1)} per core."


def _storage(facts: Facts) -> str:
    """Compare the size of the virtual disks with that of the volumes, if both are known."""
    if not facts.disks_gib or not facts.volumes_gib:
        return ""
    text = (
        f"The volumes for your VMs have a total capacity of {storage_size(facts.volumes_gib)}. "
        f"Your virtual disks add up to {storage_size(facts.disks_gib)}"
    )
    _, _, added = facts.plan.capacity.growth
    grown = storage_size(facts.disks_gib * (1 + added / 100))
    return f"{text} today and {grown} after the planned growth." if added else f"{text}."


def storage_warning(facts: Facts) -> str:
    """Return a sentence on what the storage is too small for, or "" if there is no shortage."""
    expand = "At least one storage volume will need to be expanded"
    later = " as your data grows" * any(facts.plan.capacity.growth)
    return {
        Shortage.NONE: "",
        Shortage.FREE_SPACE: f"{expand} to keep enough space free{later}.",
        Shortage.GROWTH: f"{expand} to accommodate the planned growth.",
        Shortage.TODAY: "The design needs more storage space than it currently provides.",
    }[facts.storage_shortage]


def _site_conclusion(facts: Facts) -> str:
    """Return the text on the capacity after the loss of a site, or "" for a single site."""
    loss, outcome = facts.site_loss, site_failure(facts.plan)
    if loss is None or outcome is None:
        return ""
    opening = f"If site {loss.site} is lost, the remaining servers"
    if loss.fits:
        is_bound = any(site_loss.stranded for site_loss in site_losses(facts.plan))
        vms = "the VMs that can run at either site" if is_bound else "all VMs"
        text = f"If a site is lost, the remaining servers have enough capacity for {vms}."
    elif site_lacks_only_cpu(facts.plan):
        text = f"{opening} have enough memory for the VMs, but the VMs may run more slowly."
    elif loss.today.left_out:
        text = f"{opening} cannot run all of your current VMs."
    else:
        text = (
            f"{opening} have enough capacity for your current VMs, but not for the planned growth."
        )
    if outcome.is_open:
        rows = [line for line in facts.failures if line.subjects == ("room",)]
        names = [name for line in rows if line.outcome.is_open for name in line.names]
        site = f"site {names[0]}" if len(names) == 1 else "a site"
        is_storage = outcome.depends_on == "automatic_failover"
        subject = "the storage fails" if is_storage else "the VMs fail"
        return f"{text} We have yet to confirm that {subject} over automatically if {site} is lost."
    if not outcome.is_survived or outcome.stopped > len(loss.today.left_out):
        return f"{text} Not all VMs fail over between sites automatically."
    return text
