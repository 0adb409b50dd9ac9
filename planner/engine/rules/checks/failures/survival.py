"""Rules about redundant components that can still fail together.

Stacked switches fail together, so these rules work with stacks. A switch that is not stacked counts
as a stack of its own.
"""

from collections.abc import Iterator
from dataclasses import replace

from planner.engine.analysis.connections.storage_paths import stack_members, stack_of
from planner.engine.analysis.failures.assessment import impact_of
from planner.engine.analysis.failures.components import (
    Component,
    chassis_of,
    components_of,
    powered_components,
)
from planner.engine.analysis.failures.explanations import main_reason
from planner.engine.analysis.failures.failed_components import failed_components
from planner.engine.analysis.failures.impact import Impact
from planner.engine.analysis.failures.phrases import names_in_plan, names_text
from planner.engine.analysis.failures.single_points import traffic_lost
from planner.engine.analysis.failures.vm_outcomes import SharedResults
from planner.engine.analysis.failures.wiring import CableEnd, wiring_by_kind, wiring_kinds
from planner.engine.core.caching import once_per_plan
from planner.engine.core.grouping import by_key
from planner.engine.core.hardware.hosted_arrays import physical_arrays
from planner.engine.core.paths import path
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import join_names
from planner.engine.rules.base import Level, Problem, Unknown, rule
from planner.engine.rules.facts import source
from planner.engine.schema import NicTeam, StorageArray, Switch


def _has_power_feeds(plan: Plan) -> bool:
    """Return whether the plan has nodes and a power feed for at least one switch or array."""
    return bool(plan.nodes) and any(device.power_feeds for device in _switches_and_arrays(plan))


def _switches_and_arrays(plan: Plan) -> list[Switch | StorageArray]:
    """Return the switches and storage arrays, the devices other than nodes that need power."""
    return [*plan.switches, *physical_arrays(plan)]


def _harmful_feeds(plan: Plan) -> Iterator[tuple[Component, Impact]]:
    """Yield each power feed whose failure causes an outage or cuts off some traffic.

    A feed is skipped if losing only its nodes would be as bad, because another rule reports that.
    """
    shared_results = SharedResults(plan)
    # The worst case also fails devices whose feeds are missing or only assumed. If none are
    # missing, use the best case, so that assumed feeds do not hide a device with a single feed.
    has_all_feeds = all(component.power_feeds for component in powered_components(plan))
    for feed in components_of(plan):
        if feed.kind != "feed":
            continue
        failed = failed_components(plan, (feed,), at_best=has_all_feeds)
        impact = impact_of(plan, (feed,), failed, shared_results)
        if not impact.is_outage and not any(traffic_lost(plan, impact)):
            continue
        nodes_only = replace(failed, switches=frozenset(), arrays=frozenset())
        nodes_only_impact = impact_of(plan, (feed,), nodes_only, shared_results)
        if nodes_only_impact.is_outage:
            continue
        if impact.is_outage or not any(traffic_lost(plan, nodes_only_impact)):
            yield feed, impact


def _harmful_racks(plan: Plan) -> Iterator[tuple[Component, Impact]]:
    """Yield each rack whose failure causes an outage only because it takes down switches.

    The arrays are assumed to keep running.
    """
    shared_results = SharedResults(plan)
    for rack in components_of(plan):
        if rack.kind != "rack":
            continue
        failed = replace(failed_components(plan, (rack,), at_best=True), arrays=frozenset())
        impact = impact_of(plan, (rack,), failed, shared_results)
        if not impact.is_outage:
            continue
        nodes_only = replace(failed, switches=frozenset())
        if not impact_of(plan, (rack,), nodes_only, shared_results).is_outage:
            yield rack, impact


def _consequence(plan: Plan, impact: Impact) -> str:
    """Describe the impact of a simulated failure for a message.

    The text says why the cluster stops or, if it keeps running, which traffic the surviving nodes
    lose.
    """
    if impact.is_outage:
        return main_reason(impact)
    by_nodes = by_key((nodes, traffic_type) for traffic_type, nodes in traffic_lost(plan, impact))
    return " ".join(
        f"If that feed fails, {names_text(nodes)} will lose {names_text(traffic_types)} "
        "connectivity."
        for nodes, traffic_types in by_nodes.items()
    )


@rule(
    Level.RISK,
    title="Switches or storage on a single power feed",
    why=(
        "If the power feed for the switches or storage fails, the nodes keep running but lose "
        "network or storage access."
    ),
    remedy=(
        "Connect redundant switches to different power feeds, and connect the storage array to "
        "both feeds."
    ),
    source=source("PRACTICE"),
    facts=("CERT-29",),
    applies=_has_power_feeds,
)
def one_feed(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each power feed whose failure takes down switches or arrays the cluster needs.

    A feed that affects only one switch is skipped, because other rules report that switch. Missing
    feeds are reported as open questions only if some switch or array has its feeds set.
    """
    unknown: dict[str, None] = {}
    for feed, impact in _harmful_feeds(plan):
        # If the simulation had to guess which devices use this feed, ask instead of reporting.
        if guessed := impact.state.broken.guessed:
            for (device_kind, name), _ in sorted(guessed):
                unknown[_subject(plan, device_kind, name)] = None
            continue
        only_this_feed = {feed.last.casefold()}
        devices = [
            device
            for device in _switches_and_arrays(plan)
            if set(map(str.casefold, device.power_feeds)) == only_this_feed
        ]
        if len(devices) == 1 and isinstance(devices[0], Switch):
            continue
        names = join_names(device.name for device in devices)
        verb = "is" if len(devices) == 1 else "are"
        message = (
            f"{names} {verb} connected only to power feed {feed.last}. {_consequence(plan, impact)}"
        )
        is_one_array = len(devices) == 1  # A single switch was skipped above.
        subject = path("storage", "arrays", devices[0].name) if is_one_array else "switches"
        yield Problem(subject, message)
    for subject in unknown:
        yield Unknown(subject, "power_feeds")


def _subject(plan: Plan, kind: str, name: str) -> str:
    lists = {"nodes": ("nodes",), "switches": ("switches",), "arrays": ("storage", "arrays")}
    return path(*lists[kind], names_in_plan(plan)[kind, name])


@rule(
    Level.RISK,
    title="Redundant switches in the same rack",
    why=(
        "If the rack that holds the switches goes down, VMs can become unavailable even if the "
        "nodes in other racks still have power."
    ),
    remedy="Move redundant switches to different racks.",
    source=source("PRACTICE"),
    facts=("CERT-29",),
    applies=lambda plan: (
        any(switch.rack for switch in plan.switches)
        and len({node.rack for node in plan.nodes if node.rack}) > 1
    ),
)
def one_rack(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each rack whose failure stops the cluster because it contains several switches.

    A rack is skipped if it has only one switch, or if losing just one of its switches would stop
    the cluster too, since spreading them would not help. A switch without a rack is assumed to be
    elsewhere.
    """
    for rack, impact in _harmful_racks(plan):
        failed_stacks = impact.state.broken.switches
        names = [
            switch.name for switch in plan.switches if stack_of(plan, switch.name) in failed_stacks
        ]
        if len(names) < 2 or _one_stack_causes_outage(plan, impact, failed_stacks):
            continue
        if _keeps_quorum_otherwise(plan, rack):
            message = (
                f"Switches {join_names(names)} are in the same rack ({rack.last}). "
                f"{main_reason(impact)}"
            )
            yield Problem("switches", message)


def _keeps_quorum_otherwise(plan: Plan, rack: Component) -> bool:
    """Return whether the cluster would keep quorum if the rack held no switches."""
    failed = replace(failed_components(plan, (rack,), at_best=True), switches=frozenset())
    return bool(impact_of(plan, (rack,), failed, SharedResults(plan)).state.running)


def _one_stack_causes_outage(plan: Plan, impact: Impact, stacks: frozenset[str]) -> bool:
    """Return whether a rack has several ``stacks``, of which one is enough to cause the outage.

    ``impact`` is the simulated failure of the whole rack. It is repeated for each stack, with only
    that stack and the rack's nodes failing.
    """
    if len(stacks) < 2:
        return False
    for stack in stacks:
        failed = replace(impact.state.broken, switches=frozenset({stack}), arrays=frozenset())
        if impact_of(plan, impact.parts, failed, SharedResults(plan)).is_outage:
            return True
    return False


@rule(
    Level.RISK,
    title="All nodes in one chassis",
    why=(
        "If the chassis backplane fails or the chassis must be powered off, the entire cluster "
        "stops."
    ),
    remedy="Distribute the nodes across two chassis.",
    source=source("PRACTICE"),
    facts=("CERT-29",),
    applies=lambda plan: len(plan.nodes) > 1 and all(node.chassis for node in plan.nodes),
)
def one_chassis(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report a chassis that contains all nodes.

    A node without a chassis is assumed to be a standalone server.
    """
    locations = [chassis_of(plan, node) for node in plan.nodes]
    distinct_locations = {tuple(map(str.casefold, location)) for location in locations}
    if len(distinct_locations) == 1:
        *_, chassis = locations[0]
        yield Problem("nodes", f"All {len(plan.nodes)} nodes are in the same chassis ({chassis}).")


@rule(
    Level.RISK,
    title="All NIC team members connected to one switch",
    why=(
        "A NIC team that is connected to only one switch can survive a cable failure but not a "
        "switch failure."
    ),
    remedy="Connect the team members to two different switches.",
    source=source("PRACTICE"),
    more_sources=(source("W-CREQ"),),
    source_note=(
        "The page calls for redundant switches. Counting a stack as one switch is field practice."
    ),
    facts=("CERT-29",),
    applies=lambda plan: bool(plan.nodes) and any(map(_is_switch_independent, plan.teams)),
)
def team_on_one_switch(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each virtual switch team that could span two switches but connects to only one.

    Other rules cover nodes with all NICs on one switch, and NICs without a switch.
    """
    clauses_by_team: dict[str, list[str]] = {}
    for (team, stack), nodes in teams_on_one_switch(plan).items():
        clause = f"{join_names(nodes)} connect to {switch_label(plan, stack)}"
        clauses_by_team.setdefault(team, []).append(clause)
    for team, clauses in clauses_by_team.items():
        yield Problem(
            "nodes", f"All members of NIC team “{team}” on {', and those on '.join(clauses)}."
        )


def switch_label(plan: Plan, switch: str) -> str:
    """Return a switch's name for a message.

    A stacked switch is described as "the stack of A and B", because the members fail together.
    """
    names = sorted(stack_members(plan, switch))
    return names[0] if len(names) == 1 else f"the stack of {join_names(names)}"


@once_per_plan
def teams_on_one_switch(plan: Plan) -> dict[tuple[str, str], list[str]]:
    """Find the NIC teams that could span two switches but are cabled to only one.

    Return a dict that maps (team name, stack name) to the names of the nodes where this is the
    case.
    """
    independent_teams = {
        team.name.casefold() for team in plan.teams if _is_switch_independent(team)
    }
    team_by_virtual_switch = {
        switch.name.casefold(): switch.via
        for switch in plan.virtual_switches
        if switch.via and switch.via.casefold() in independent_teams
    }
    if not team_by_virtual_switch:
        return {}
    nodes: dict[tuple[str, str], list[str]] = {}
    for node in plan.nodes:
        wiring_kind = wiring_kinds(plan)[node.name.casefold()]
        wiring = wiring_by_kind(plan)[wiring_kind]
        stacks = {end.switch for _, ends in (*wiring.networks, *wiring.uplinks) for end in ends}
        if len(stacks) < 2:  # Another rule reports a node with all NICs on one switch.
            continue
        for virtual_switch, ends in wiring.uplinks:
            team = team_by_virtual_switch.get(virtual_switch)
            if team and (stack := _only_stack(ends)):
                nodes.setdefault((team, stack), []).append(node.name)
    return nodes


def _is_switch_independent(team: NicTeam) -> bool:
    """Return whether a team's members may connect to different, independent switches."""
    return team.kind == "set" or team.mode == "switch_independent"


def _only_stack(ends: tuple[CableEnd, ...]) -> str | None:
    """Return the stack that two or more cables all connect to, or None if there is none."""
    stacks = {end.switch for end in ends}
    return stacks.pop() if len(ends) > 1 and len(stacks) == 1 else None
