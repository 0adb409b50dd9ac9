"""Rules about NIC team members, and about hosts that bypass a team's virtual switch."""

from collections.abc import Iterator

from planner.engine.analysis.connections.storage_paths import stack_of
from planner.engine.analysis.failures.single_points import single_points
from planner.engine.core.paths import path
from planner.engine.core.plan import Plan, at_least
from planner.engine.core.text.formatting import join_names
from planner.engine.rules.base import Level, Problem, Unknown, rule, since
from planner.engine.rules.checks.network.redundancy import reported_cards
from planner.engine.rules.checks.network.teams import has_teams, members
from planner.engine.rules.facts import source
from planner.engine.rules.queries.network import switch_names_by_uplink
from planner.engine.schema import Nic, NicTeam

MODES = {"lacp": "LACP", "static": "static"}


@rule(
    Level.ADVICE,
    title="Port channel spans switches that are not stacked",
    why=(
        "LACP and static teams depend on the switch, so they typically require all of their NICs "
        "to be connected to the same switch."
    ),
    remedy=(
        "Confirm that the switches form a multi-chassis port channel (MLAG, vPC or VLT), or use "
        "switch-independent teaming."
    ),
    source=source("W-HVNET"),
    more_sources=(source("P-NEWLBFOTEAM"),),
    facts=("TEAM-04",),
    applies=lambda plan: any(team.kind in ("lbfo", "vendor") for team in plan.teams),
)
def split_port_channel(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each LACP or static team whose NICs on one node connect to unstacked switches.

    SET teams do not support these modes at all, which a separate rule reports.
    """
    for team in plan.teams:
        if team.kind not in ("lbfo", "vendor") or team.mode == "switch_independent":
            continue
        split_nodes: list[str] = []
        switches: dict[str, None] = {}
        for node, nics in members(plan, team):
            if len({stack_of(plan, nic.switch) for nic in nics if nic.switch}) > 1:
                split_nodes.append(node.name)
                switches.update(dict.fromkeys(nic.switch for nic in nics if nic.switch))
            elif len(nics) > 1:
                yield from _ask_for_nic_field(node.name, nics, "switch")
        if not split_nodes:
            continue
        if team.mode is None:
            yield Unknown(path("teams", team.name), "mode")
        else:
            switch_names = join_names(sorted(switches))
            cabling = f"its members on {join_names(split_nodes)} connect to {switch_names}"
            message = (
                f"Team “{team.name}” uses {MODES[team.mode]} mode, but {cabling}, which are not "
                "stacked."
            )
            yield Problem(path("teams", team.name), message)


@rule(
    Level.RISK,
    title="All team members on one network card",
    why=(
        "If the shared network card fails, the team loses all of its links. This is a risk if it "
        "leaves VMs unreachable, and otherwise a recommendation."
    ),
    remedy="Build the team from NICs on different network cards.",
    source=source("DERIVED"),
    facts=("NET-12", "NET-13", "CERT-29"),
    applies=has_teams,
)
def one_card(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each team whose member NICs on a node are all ports of the same card.

    Cards that ``shared_card`` already reports are skipped.
    """
    reported = reported_cards(plan)
    for team in plan.teams:
        node_labels = []
        strands_vms = False
        for node, nics in members(plan, team):
            cards = {nic.card.casefold() for nic in nics if nic.card}
            is_reported = node.name in reported and cards <= reported[node.name]
            if len(nics) < 2 or len(cards) > 1 or is_reported:
                continue
            if all(nic.card for nic in nics):
                node_labels.append(f"{node.name} ({nics[0].card})")
                strands_vms |= _strands_vms(plan, node.name, cards.pop())
            else:
                yield from _ask_for_nic_field(node.name, nics, "card")
        if node_labels:
            message = (
                f"All members of NIC team “{team.name}” share one network card on "
                f"{join_names(node_labels)}."
            )
            if strands_vms:
                message += " If the card fails, VMs stay on the node and are unreachable."
            yield Problem(path("teams", team.name), message, is_minor=not strands_vms)


def _strands_vms(plan: Plan, node: str, card: str) -> bool:
    """Return whether losing a card, whose name is casefolded, leaves a node's VMs unreachable."""
    for point in single_points(plan):
        is_this_card = point.part.kind == "card" and point.part.last.casefold() == card
        if is_this_card and node in point.nodes:
            return point.strands_vms
    return False


def _ask_for_nic_field(node: str, nics: list[Nic], field: str) -> Iterator[Unknown]:
    for nic in nics:
        if getattr(nic, field) is None:
            yield Unknown(path("nodes", node, "nics", nic.name), field)


@rule(
    Level.ADVICE,
    title="Team with a single NIC",
    why="If the team's only NIC, its cable or its switch port fails, the team goes offline.",
    remedy="Add a second NIC to the team, or use the NIC without a team.",
    source=source("W-LBFO"),
    facts=("TEAM-04", "TEAM-08"),
    applies=has_teams,
)
def single_link(plan: Plan) -> Iterator[Problem | Unknown]:
    for team in plan.teams:
        nodes = [node.name for node, nics in members(plan, team) if len(nics) == 1]
        if nodes:
            message = f"NIC team “{team.name}” has only one member on {join_names(nodes)}."
            yield Problem(path("teams", team.name), message)


@rule(
    since("2012", Level.ADVICE),
    title="Vendor teaming instead of SET or LBFO",
    why=(
        "Third-party teaming software is supported only by its vendor, and Microsoft may ask you "
        "to remove it during troubleshooting. If it is misconfigured, VMs can lose network "
        "connectivity."
    ),
    remedy=(
        "Use a SET or LBFO team, or ask the vendor to confirm that its teaming software supports "
        "Hyper-V on your Windows Server version."
    ),
    source=source("S-TEAM08"),
    facts=("TEAM-01",),
    applies=has_teams,
)
def foreign_team(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each vendor team on Windows Server 2012 or later, which has built-in teaming.

    Other rules report an open question if the team type is not set.
    """
    version = plan.node_versions[-1]
    for team in plan.teams:
        if team.kind == "vendor" and at_least(version, "2012"):
            message = f"NIC team “{team.name}” uses the vendor's teaming software."
            yield Problem(path("teams", team.name), message, version)


@rule(
    since("2012", Level.RISK),
    title="Host IP address bypasses the virtual switch",
    why=(
        "If the host uses the team through a second team interface, the virtual switch might not "
        "have access to that interface's VLAN and bandwidth."
    ),
    remedy="Connect the host through a virtual NIC on the team's virtual switch.",
    source=source("W-BPA-TEAMNICS"),
    facts=("TEAM-06",),
    origin="bpa",
    applies=lambda plan: bool(plan.teams) and bool(plan.virtual_switches),
)
def beside_the_virtual_switch(plan: Plan) -> Iterator[Problem | Unknown]:
    switch_by_uplink = switch_names_by_uplink(plan)
    for team in plan.teams:
        switch = switch_by_uplink.get(team.name.casefold())
        if team.kind == "lbfo" and switch is not None:
            networks = _networks_directly_on_team(plan, team)
            if networks:
                usage = (
                    f"The hosts use NIC team “{team.name}” directly for {join_names(networks)} "
                    "traffic"
                )
                yield Problem(
                    path("teams", team.name),
                    f"{usage}, but virtual switch “{switch}” is already bound to that team.",
                )


def _networks_directly_on_team(plan: Plan, team: NicTeam) -> list[str]:
    """Return the names of the networks that hosts reach over the team without a virtual switch.

    The names are in plan order.
    """
    names = {
        connection.network.name
        for connection in plan.connections
        if connection.team is team and connection.virtual_switch is None
    }
    return [network.name for network in plan.networks if network.name in names]
