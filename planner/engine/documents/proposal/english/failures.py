"""Phrases for what fails, what users notice and when service returns.

A ``FailureLine`` is a row of the failure table, and its ``Outcome`` counts the affected VMs. An
outcome is open if it depends on values that the plan lacks.
"""

from collections.abc import Iterator

from planner.engine.analysis.failures.effects import FAILOVER, OUTAGE, UNNOTICED
from planner.engine.analysis.recovery import replicated_vms
from planner.engine.core.hardware.rooms import rooms_of, site_noun
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import and_list
from planner.engine.documents.proposal.english.words import join_with_or, number
from planner.engine.documents.proposal.facts import Facts
from planner.engine.documents.proposal.failure_lines import FailureLine, assumes_power_feeds
from planner.engine.documents.proposal.failures import (
    Outcome,
    relies_on_witness,
    restarts_with_failed_server,
)

COMPONENT_NAMES = {
    "connection": "a cable or network adapter",
    "switch": "a network switch",
    "power": "a power feed",
    "controller": "a storage controller",
    "drive": "a drive",
    "server": "a server",
    "maintenance": "a server",
    "line": "a link between the {site}s",
    "split": "every link between the rooms",
    "witness": "the witness (the cluster's tiebreaker)",
}
SHARED_ROWS: dict[tuple[str, ...], str] = {
    ("connection", "switch"): "a cable, network adapter or switch",
    ("line", "split"): "the link between the rooms",
}
ROOM_RESTARTS = {
    "site": "its VMs restart in the other room",
    "split": "the VMs of one room restart in the other",
}
SOON, REPAIR = "usually within minutes", "after repair"
BACK_ONLINE = "once the servers are back online"
MOVES = "an administrator may first have to move other VMs to free up capacity"
MANUAL_MOVE = "once an administrator has moved the affected VMs, or after repair"
OUTGROWN = "After the planned growth, this failure would leave some VMs offline"
UNLICENSED = "the Windows Server licenses do not cover that many VMs per server"
STORAGE = {
    "array": "storage array",
    "file_server": "file server",
    "software": "shared storage service",
}
# What an open result depends on, by the name of the missing field.
DEPENDS_ON = {
    "rack": "the final rack layout",
    "automatic_failover": "whether the storage fails over automatically",
    "replicates_to": "the final design of the second storage array",
    "power_feeds": "how the equipment is connected to power",
}


def describe_failure(line: FailureLine, facts: Facts) -> str:
    """Return the failure in ``line`` as a clause, such as "a power feed fails"."""
    component, servers = what_fails(line, facts.plan), facts.servers
    if line.subjects[0] == "maintenance":
        other_server = "the other" if servers == 2 else "another"
        return f"{component} fails while {other_server} is under maintenance"
    contents = []
    if line.servers and servers > 1:
        if line.servers == servers:
            contents.append("all of the servers")
        else:
            contents.append(f"{number(line.servers)} of the {number(servers)} servers")
    if line.holds_storage:
        contents.append("shared storage")
    if contents:
        return f"{component}, which holds {and_list(contents)}, fails"
    return f"{component} fails"


def what_fails(line: FailureLine, plan: Plan) -> str:
    """Return a phrase for what fails in ``line``, a row of the proposal's failure table.

    An example is "a cable, network adapter or switch".
    """
    if len(plan.nodes) == 1 and line.subjects[0] == "server":
        return "the server"
    if line.subjects in SHARED_ROWS:
        return SHARED_ROWS[line.subjects]
    if line.subjects[0] == "storage":
        return _describe_storage(line)
    if line.subjects[0] == "site":
        return _describe_location(line, site_noun(plan))
    if line.subjects[0] in ("chassis", "rack"):
        return _describe_location(line, line.subjects[0])
    return COMPONENT_NAMES[line.subjects[0]].format(site=site_noun(plan))


def _describe_storage(line: FailureLine) -> str:
    kind = STORAGE[line.storage]
    if line.component_count == 1:
        return f"the entire {kind}"
    if line.has_copy and len(line.names) == 1:
        return f"the active {kind}"
    return f"one of the {number(line.component_count)} {kind}s"


def _describe_location(line: FailureLine, kind: str) -> str:
    if line.component_count > 1 and len(line.names) == line.component_count:
        plural = kind if kind == "chassis" else f"{kind}s"
        return f"one of the {number(line.component_count)} {plural}"
    return join_with_or([location_name(kind, name) for name in line.names])


def location_name(kind: str, name: str) -> str:
    """Return a name such as "rack A", without repeating a noun that the name starts with."""
    nouns = ("site", "room") if kind in ("site", "room") else (kind,)
    if name.casefold().startswith(nouns):
        return name
    return f"{kind} “{name}”" if " " in name else f"{kind} {name}"


def describe_line(line: FailureLine, facts: Facts) -> str:
    """Describe what users notice in the failure that a row of the failure table is about."""
    servers_down = 2 if "maintenance" in line.subjects else 1
    impact = describe_user_impact(
        line.outcome, facts, at_worst=line.is_worst, servers_down=servers_down
    )
    only_restarts = line.outcome == Outcome(FAILOVER, restarted=line.outcome.restarted)
    if only_restarts and line.outcome.restarted and rooms_of(facts.plan):
        impact = ROOM_RESTARTS.get(line.subjects[-1], impact)
    if line.is_unlicensed:
        impact = f"{impact}, but {UNLICENSED}"
    return f"{impact}. {OUTGROWN}" if line.is_outgrown else impact


def describe_user_impact(
    outcome: Outcome, facts: Facts, *, at_worst: bool = False, servers_down: int = 1
) -> str:
    """Describe what users notice in a failure, such as that VMs restart on other servers.

    The text has no VM counts, because they depend on where the VMs happen to run.
    """
    if outcome.stops_live_migration:
        verb = "may be" if at_worst else "is"
        return f"users are not affected, but live migration {verb} unavailable"
    if outcome.effect == UNNOTICED:
        return "users are not affected"
    if outcome.is_guess:
        return "the impact depends on your existing hardware"
    impact = _describe_vms(outcome, facts, servers_down)
    if outcome.is_open:
        cause = DEPENDS_ON.get(outcome.depends_on)
        uncertainty = f"depends on {cause}" if cause else "is not yet confirmed"
        return f"the impact {uncertainty} (at worst, {impact or 'some VMs stay offline'})"
    if not impact:
        caveat = ", but with reduced storage performance or redundancy"
        return f"all VMs keep running{caveat if outcome.is_rerouted else ''}"
    is_harmful = outcome.effect == OUTAGE or outcome.stopped or outcome.cut_off or outcome.slow
    is_hedged = outcome.lacks_room  # The text already says that VMs "may" stay offline.
    return f"at worst, {impact}" if at_worst and is_harmful and not is_hedged else impact


def _describe_vms(outcome: Outcome, facts: Facts, servers_down: int) -> str:
    """Return a clause such as "some VMs stop and others run more slowly", or "" for no effect."""
    vm_count = facts.vm_count
    if outcome.effect == OUTAGE and outcome.is_unreachable:
        return "users cannot reach any VM"
    if outcome.effect == OUTAGE or (vm_count and outcome.stopped >= vm_count):
        return "all VMs stop"
    destination = "other servers" if vm_count > 1 else "another server"
    if facts.servers - servers_down == 1:
        destination = "the other server" if facts.servers == 2 else "the remaining server"
    effects = list(_vm_effects(outcome, destination))
    if not effects:
        return ""
    if vm_count == 1:
        return and_list(f"the VM {verb}s{complement}" for verb, complement in effects)
    first, *others = [verb + complement for verb, complement in effects]
    if outcome.effect == FAILOVER and not others:
        return f"the affected VMs {first}"
    pronoun = "others" if len(others) == 1 else "some"
    return and_list([f"some VMs {first}", *(f"{pronoun} {effect}" for effect in others)])


def _vm_effects(outcome: Outcome, destination: str) -> Iterator[tuple[str, str]]:
    """Yield the verb and the rest of the phrase for each thing that happens to VMs."""
    if outcome.restarted:
        yield "restart", ("" if outcome.in_place else f" on {destination}")
    if outcome.moved:
        yield "move", f" to {destination}"
    if outcome.stopped:
        yield ("may stay", " offline") if outcome.lacks_room else ("stop", "")
    if outcome.cut_off:
        yield "lose", " network access"
    if outcome.slow:
        yield "run", " more slowly"


def describe_recovery(line: FailureLine, facts: Facts) -> str:
    """Describe when service returns to normal after the failure in a failure table row."""
    outcome = line.outcome
    if outcome.effect == UNNOTICED:
        if "power" in line.subjects and assumes_power_feeds(facts.plan):
            return "no interruption, assuming two independent power feeds"
        if "witness" in line.subjects and relies_on_witness(facts.plan):
            return "no interruption, but all VMs may stop if a server also fails"
        if line.subjects[0] in ("controller", "storage"):
            return "storage access may pause briefly"
        return "no interruption"
    if outcome.is_open:
        return "to be confirmed"
    if outcome.effect == FAILOVER:
        return _recovery_by_failover(line, facts)
    if line.subjects[0] == "maintenance":
        return _recovery_in_maintenance(outcome, facts)
    if not outcome.stops_vms:
        return MANUAL_MOVE if outcome.needs_manual_move else REPAIR
    return _recovery_after_outage(line, facts)


def _recovery_after_outage(line: FailureLine, facts: Facts) -> str:
    if line.has_copy:
        return "after failover to the replica"
    if "storage" in line.subjects and facts.describes_extras and replicated_vms(facts.plan):
        return f"{REPAIR}, or a manual failover of the replicated VMs to the recovery site"
    return f"{REPAIR} or a restore from backup" if "storage" in line.subjects else REPAIR


def _recovery_by_failover(line: FailureLine, facts: Facts) -> str:
    if "controller" in line.subjects and not line.outcome.restarted:
        return "storage access pauses briefly"
    is_manual = line.outcome.needs_moves or (line.subjects == ("server",) and facts.needs_moves)
    return MOVES if is_manual else SOON


def _recovery_in_maintenance(outcome: Outcome, facts: Facts) -> str:
    one_down = facts.one_down
    tolerates_one_down = one_down.effect == FAILOVER and not (one_down.stopped or one_down.is_open)
    if not tolerates_one_down:
        return BACK_ONLINE
    if outcome.lacks_room:
        return "all VMs can run again once either server is back online"
    if restarts_with_failed_server(facts.plan):
        return "no later than when the failed server is back online"
    return BACK_ONLINE
