"""The Networks page: the networks, what each port carries, and the switches and teams."""

from collections.abc import Iterator

from planner.analysis.network_atc import intents, uses_network_atc
from planner.core.formatting import and_list, choice, pluralize
from planner.core.grouping import by_key
from planner.core.host_ports import ports
from planner.core.plan import Plan
from planner.core.similar_nodes import group_similar_nodes
from planner.documents.chapters.configuration import Setting, names_text
from planner.documents.chapters.nodes import address_tables, network_tables
from planner.documents.chapters.wiring import site_link_tables, switch_tables
from planner.web.design.network_layout import LayoutForm, lacks_layout
from planner.web.design.summaries.parts import (
    NOT_KNOWN,
    Figure,
    Panel,
    Summary,
    count_figure,
)
from planner.web.design.summaries.port_rows import port_rows
from planner.web.findings.fix_links import PlanLinks


def summarize(plan: Plan, links: PlanLinks) -> Summary:
    if not (plan.nodes or plan.networks or plan.switches):
        return Summary("The plan has no networks yet.")
    groups = group_similar_nodes(plan)
    wirings = [
        (names_text(group.names) if len(groups) > 1 else "", list(port_rows(plan, group.nodes)))
        for group in groups
        if ports(group.nodes[0])
    ]
    return Summary(
        _answer(plan),
        tuple(_figures(plan)),
        main=(
            Panel("Networks", "networks", tables=network_tables(plan)),
            Panel("IP addresses", "interfaces", tables=tuple(address_tables(plan))),
            Panel("Switches", "switches", tables=switch_tables(plan)),
            Panel("Site links", "site-links", tables=site_link_tables(plan)),
        ),
        side=(
            Panel("Node ports", "nics", template="design/summaries/_ports.html" * bool(wirings)),
            Panel("NIC teams", "teams", tuple(_teams(plan))),
            Panel("Virtual switches", "virtual-switches", tuple(_virtual_switches(plan))),
            Panel("Network ATC intents", "network-setup", tuple(_intents(plan))),
        ),
        context={"wirings": wirings, "layout_form": lacks_layout(plan) and LayoutForm(plan=plan)},
    )


def _answer(plan: Plan) -> str:
    if not plan.networks:
        return "The plan has no networks yet."
    counts = {len(plan.connections_by_node[node.name.casefold()]) for node in plan.nodes}
    networks = pluralize(len(plan.networks), "network")
    if not any(counts):
        return f"The plan has {networks}, but no node is connected yet."
    nics = {len(node.nics) for node in plan.nodes}
    if 0 in counts or 0 in nics:
        return f"The plan has {networks}, but not every node is connected yet."
    span = f"{min(nics)} to " if len(nics) > 1 else ""
    return f"The cluster uses {networks} over {span}{pluralize(max(nics), 'NIC port')} per node."


def _figures(plan: Plan) -> Iterator[Figure]:
    yield count_figure(len(plan.networks), "network")
    fabric = sum(each.kind == "fibre_channel" for each in plan.switches)
    yield count_figure(len(plan.switches) - fabric, "Ethernet switch", "Ethernet switches")
    if fabric:
        yield count_figure(fabric, "Fibre Channel switch", "Fibre Channel switches")
    speeds = sorted({nic.speed_gbps or 0 for node in plan.nodes for nic in node.nics})
    text = and_list(f"{each:g}" for each in speeds)
    yield f"{text}\u202fGbit/s" if speeds and all(speeds) else NOT_KNOWN, "NIC speed"


def _teams(plan: Plan) -> Iterator[Setting]:
    for team in plan.teams:
        members = by_key(
            (and_list(nic.name for nic in plan.nics_below(node, team.name)[0]), node.name)
            for node in plan.nodes
        )
        kind = choice(team.kind, "NicTeam.kind") if team.kind else "Team"
        lines = (
            f"{names_text(nodes)}: " * (len(members) > 1) + f"{kind} with {nics or 'no NICs'}"
            for nics, nodes in members.items()
        )
        yield team.name, "\n".join(lines) or kind


def _virtual_switches(plan: Plan) -> Iterator[Setting]:
    for switch in plan.virtual_switches:
        kind = choice(switch.type, "VirtualSwitch.type") if switch.type else "Type not set"
        yield switch.name, f"{kind}, on {switch.via}" if switch.via else kind


def _intents(plan: Plan) -> Iterator[Setting]:
    for intent in intents(plan) if uses_network_atc(plan) else ():
        yield intent.name, f"{and_list(intent.types).capitalize()} on {and_list(intent.nics)}"
