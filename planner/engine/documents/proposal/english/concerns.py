"""Answers the client's main concern with an option's own figures."""

from collections.abc import Callable
from datetime import date
from typing import NamedTuple

from planner.engine.analysis.connections.storage_speed import SLOW_GBPS, storage_gbps
from planner.engine.core.hardware.hosted_arrays import physical_arrays
from planner.engine.core.text import formatting
from planner.engine.documents.proposal.change_effects import Impact, keeps_array
from planner.engine.documents.proposal.english.weaknesses import describe_weakness, worst_weakness
from planner.engine.documents.proposal.english.words import growth, join_with_or
from planner.engine.documents.proposal.facts import Facts
from planner.engine.documents.proposal.failure_lines import assumes_power_feeds
from planner.engine.documents.proposal.headroom import Shortage
from planner.engine.offers.client_request import Concern
from planner.engine.offers.schema import Offer

PARTS = {  # by the type of failure
    "server": ("server",),
    "switch": ("switch",),
    "connection": ("card", "cable"),
    "controller": ("storage controller",),
    "drive": ("drive",),
    "power": ("power feed",),
}


class Reply(NamedTuple):
    """``text`` is for the client. ``miss`` tells the consultant how the design falls short."""

    text: str = ""
    miss: str = ""


def _slow_storage(facts: Facts, _: Offer) -> Reply:
    plans = [cluster.plan for _, cluster in facts.clusters]
    afterward = min(storage_gbps(plan) or 0 for plan in plans)
    if not afterward:
        return Reply(miss="the design has no storage connections with a confirmed speed")
    today = storage_gbps(facts.baseline.plan) if facts.baseline else None
    speed = formatting.gbps(afterward)
    if today == afterward:
        text = f"Storage connections stay at {speed}."
    elif today:
        text = f"Storage connections go from {formatting.number(today)} to {speed}."
    else:
        text = f"Storage connections run at {speed}."
    if today and afterward <= today:
        return Reply(text, "its connections get no faster")
    if afterward <= SLOW_GBPS:
        return Reply(text, f"its connections run at only {speed}")
    if any(map(keeps_array, plans)):
        text += " The ports of your current array may be slower."
    return Reply(text)


def _single_point(facts: Facts, _: Offer) -> Reply:
    sentences = []
    if facts.baseline and (weakness := worst_weakness(facts)):
        sentences.append(describe_weakness(weakness, facts, "all VMs"))
        outcome = "restart" if weakness.afterward is Impact.RESTARTS else "keep running"
        sentences.append(f"Afterward, they {outcome}.")
    elif facts.is_highly_available:
        is_assumed = any(assumes_power_feeds(cluster.plan) for _, cluster in facts.clusters)
        proviso = ", assuming two power circuits" if is_assumed else ""
        sentences.append(f"If any one component fails, all VMs keep running or restart{proviso}.")
    miss = ""
    if parts := join_with_or(_harmful_failures(facts)):
        miss = f"VMs can still go down if a {parts} fails"
        sentences.append(f"{miss}.")
    elif not facts.is_highly_available:
        miss = "the effect of some failures is not confirmed"
    if len(facts.clusters) == 1 and len(physical_arrays(facts.plan)) == 1:
        sentences.append("The VMs still depend on one array.")
    return Reply(" ".join(sentences), miss)


def _harmful_failures(facts: Facts) -> list[str]:
    parts = []
    for line in facts.failures:
        outcome = line.outcome
        is_harmless = outcome.is_survived and not (outcome.stopped or outcome.cut_off)
        if not (is_harmless or outcome.is_open):
            parts += [part for name in line.subjects for part in PARTS.get(name, ())]
    return list(dict.fromkeys(parts))


def _end_of_support(facts: Facts, offer: Offer) -> Reply:
    afterward, today = facts.updates_until, None
    if facts.plan.is_existing:
        today = facts.before.updates_until
    elif offer.situation and offer.situation.support_ends_on:
        today = date.fromisoformat(offer.situation.support_ends_on)
    last_day = formatting.date(afterward)
    if not facts.has_updates or (today and afterward <= today):
        ending = f"updates {'ended' if afterward < facts.today else 'end'} on {last_day}"
        return Reply(f"The hosts' security {ending}.", ending)
    text = f"The hosts get security updates until {last_day}."
    if today and today >= facts.today:
        text = f"The hosts' security updates end in {afterward.year} instead of {today.year}."
    return Reply(f"{text} The VMs' own operating systems keep their dates.")


def _capacity(facts: Facts, _: Offer) -> Reply:
    clusters = [cluster for _, cluster in facts.clusters]
    down = int(all(cluster.servers > 1 for cluster in clusters))
    loads = [load for cluster in clusters if (load := cluster.load_with(servers_down=down))]
    if len(loads) < len(clusters):
        return Reply(miss="the load on the servers cannot be calculated")
    fullest = max((load.memory for load in loads), key=lambda memory: memory.today)
    afterward = f"{fullest.today:.0%}"
    change = f"is {afterward}"
    before = facts.baseline.load_with(servers_down=down) if facts.baseline else None
    if before and (today := f"{before.memory.today:.0%}") != afterward:
        verb = "falls" if fullest.today < before.memory.today else "rises"
        change = f"{verb} from {today} to {afterward}"
    text = f"With one server down, memory use {change}." if down else f"Memory use {change}."
    if not all(load.runs_all_vms for load in loads) or facts.storage_shortage >= Shortage.GROWTH:
        return Reply(text, "the VMs and their growth do not fit")
    if facts.has_room_to_grow:
        text += f" That allows for growth of {growth(facts)}."
    return Reply(text)


# The comparison with VMware answers "license_cost", and only for the recommended option.
REPLIES: dict[Concern | None, Callable[[Facts, Offer], Reply]] = {
    "slow_storage": _slow_storage,
    "single_point": _single_point,
    "end_of_support": _end_of_support,
    "capacity": _capacity,
}
CONCERNS: dict[Concern, str] = {
    "slow_storage": "slow storage",
    "single_point": "a single point of failure",
    "end_of_support": "the end of support",
    "license_cost": "the cost of licenses",
    "capacity": "a lack of capacity",
}


def has_reply(facts: Facts, offer: Offer) -> bool:
    reply = REPLIES.get(offer.request.concern) if offer.request else None
    return bool(reply and reply(facts, offer).text)
