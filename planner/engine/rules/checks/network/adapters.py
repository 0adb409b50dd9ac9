"""Rules about NICs and the teams and virtual switches built on them."""

from collections.abc import Iterable, Iterator

from planner.engine.core.caching import once_per_plan
from planner.engine.core.hardware.host_ports import point_to_point_networks, ports
from planner.engine.core.hardware.link_speeds import at_link_speeds, link_gbps, switch_port_speeds
from planner.engine.core.paths import path
from planner.engine.core.plan import Connection, Plan
from planner.engine.core.running.guessed_hardware import has_guessed_speeds
from planner.engine.core.text.formatting import gbps, join_names
from planner.engine.rules.base import Level, Problem, Unknown, rule, since
from planner.engine.rules.checks.network.network import spare_nics
from planner.engine.rules.facts import source
from planner.engine.rules.node_differences import ask_to_compare, values_text
from planner.engine.rules.queries.network import carrying, switch_names_by_uplink
from planner.engine.schema import Network, Nic, Node

MIN_GBPS = 1  # STO-ISCSI-03, NET-46


@rule(
    Level.BLOCKER,
    title="Virtual switch or team without a NIC",
    why=(
        "An external virtual switch reaches the physical network by binding to a NIC, and a team "
        "needs at least one physical NIC as a member."
    ),
    remedy="Assign at least one physical NIC to the virtual switch or team on every node.",
    source=source("W-PLANNET"),
    more_sources=(source("W-LBFO"), source("W-SET")),
    facts=("NET-49", "NET-51"),
    applies=lambda plan: bool(plan.virtual_switches) or bool(plan.teams),
)
def no_uplink(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each external virtual switch or team in use that has no physical NIC on a node."""
    external_switches = []
    for switch in plan.virtual_switches:
        subject = path("virtual_switches", switch.name)
        if switch.type is None:
            yield Unknown(subject, "type")
        elif switch.type == "external" and switch.via is None:
            yield Unknown(subject, "via")
        elif switch.type == "external":
            external_switches.append(switch.name)
    for node in plan.nodes:
        yield from _check_uplinks(plan, node, external_switches)


def _check_uplinks(
    plan: Plan, node: Node, external_switches: list[str]
) -> Iterator[Problem | Unknown]:
    connections = plan.connections_by_node[node.name.casefold()]
    teams_in_use = [connection.team.name for connection in connections if connection.team]
    adapters = dict.fromkeys([*external_switches, *teams_in_use])
    if adapters and not node.nics:
        yield Unknown(path("nodes", node.name), "nics")
        return
    for adapter in adapters:
        nics, team, virtual_switch = plan.nics_below(node, adapter)
        if nics:
            continue
        if team and not virtual_switch and _is_switch_uplink(plan, team.name, external_switches):
            continue  # This adapter is a team, and its virtual switch is reported instead.
        message = f"No physical NIC is assigned to {adapter} on {node.name}."
        yield Problem(path("nodes", node.name), message, plan.version_of(node))


def _is_switch_uplink(plan: Plan, team: str, switch_names: list[str]) -> bool:
    """Return whether a NIC team is the uplink of a virtual switch named in ``switch_names``."""
    switches = (plan.virtual_switch_by_name[name.casefold()] for name in switch_names)
    return any((switch.via or "").casefold() == team.casefold() for switch in switches)


@rule(
    Level.RISK,
    title="IP address on a teamed or bound NIC",
    why=(
        "Windows removes a NIC's IP address when the NIC is added to a team or bound to a virtual "
        "switch."
    ),
    remedy=(
        "In the host IP address's “Adapter” field, select the virtual switch, or select the team "
        "if there is no virtual switch."
    ),
    source=source("PRACTICE"),
    applies=lambda plan: bool(plan.connections),
)
def nic_used_twice(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each host IP address on a NIC that belongs to a team or a virtual switch."""
    switch_by_uplink = switch_names_by_uplink(plan)
    for connection in plan.connections:
        if connection.team or connection.virtual_switch or not connection.nics:
            continue
        nic = connection.nics[0]
        owner = nic.team or switch_by_uplink.get(nic.name.casefold())
        if owner:
            subject = path("nodes", connection.node.name, "interfaces", connection.network.name)
            address_label = (
                f"The IP address for {connection.node.name} on the {connection.network.name} "
                "network"
            )
            yield Problem(
                subject,
                f"{address_label} is assigned to NIC “{nic.name}”, which is already used by "
                f"{owner}.",
            )


@rule(
    Level.RISK,
    title="iSCSI link below 1 Gbit/s",
    why=(
        "Microsoft recommends Gigabit Ethernet or faster for iSCSI. A slower link limits the "
        "storage performance of the VMs that use it."
    ),
    remedy="Use 1 Gbit/s or faster NICs for iSCSI.",
    source=source("W-CREQ"),
    facts=("STO-ISCSI-03",),
    applies=lambda plan: any(
        "iscsi" in connection.network.purposes for connection in plan.connections
    ),
)
def slow_iscsi_link(plan: Plan) -> Iterator[Problem | Unknown]:
    yield from _check_link_speeds(plan, carrying("iscsi", plan.connections))


@rule(
    since("2012", Level.ADVICE),
    title="iSCSI at only 1 Gbit/s",
    why=(
        "This is the least that Microsoft recommends. All VMs on a node share its links, each of "
        "which carries about 110 MB/s, or less than a single hard disk."
    ),
    remedy="Use 10 Gbit/s or faster for the NICs, switches and array ports that carry iSCSI.",
    source=source("W-CREQ"),
    facts=("STO-ISCSI-03",),
    applies=lambda plan: (
        plan.environment == "production"
        and "iscsi" in plan.storage_types
        and not has_guessed_speeds(plan)
    ),
)
def gigabit_iscsi(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each node whose links all have this speed. Slower and unknown ones have their rule."""
    for node in plan.nodes:
        connections = carrying("iscsi", plan.connections_by_node[node.name.casefold()])
        speeds = {link_gbps(plan, nic) for connection in connections for nic in connection.nics}
        if speeds == {MIN_GBPS}:
            message = f"{node.name} reaches its storage at {gbps(MIN_GBPS)}."
            yield Problem(path("nodes", node.name), message, plan.version_of(node))


@rule(
    Level.RISK,
    title="Live migration link below 1 Gbit/s",
    why=(
        "Over a link slower than 1 Gbit/s, a live migration can be so slow that a TCP timeout "
        "disrupts the network connection."
    ),
    remedy="Use 1 Gbit/s or faster NICs for live migration.",
    source=source("W-BPA-LMSPEED"),
    facts=("NET-46", "NET-07"),
    origin="bpa",
    applies=lambda plan: bool(plan.connections),
)
def slow_live_migration_link(plan: Plan) -> Iterator[Problem | Unknown]:
    preferred = {name.casefold() for name in plan.live_migration.networks}
    migration_connections = (
        connection
        for connection in plan.connections
        if "live_migration" in connection.network.purposes
        or connection.network.name.casefold() in preferred
    )
    yield from _check_link_speeds(plan, migration_connections)


@rule(
    Level.RISK,
    title="Cluster network link below 1 Gbit/s",
    why=(
        "A cluster network also carries redirected CSV I/O, so a slow link can delay heartbeats "
        "and slow down VMs whose node has lost its storage paths."
    ),
    remedy="Use 1 Gbit/s or faster NICs for the cluster network.",
    source=source("PRACTICE"),
    facts=("NET-47", "NET-07"),
    applies=lambda plan: any(
        "cluster" in connection.network.purposes for connection in plan.connections
    ),
)
def slow_cluster_link(plan: Plan) -> Iterator[Problem | Unknown]:
    yield from _check_link_speeds(plan, carrying("cluster", plan.connections))


def _check_link_speeds(
    plan: Plan, connections: Iterable[Connection]
) -> Iterator[Problem | Unknown]:
    reported: set[str] = set()
    for connection in connections:
        for nic in connection.nics:
            subject = path("nodes", connection.node.name, "nics", nic.name)
            if subject in reported:
                continue
            reported.add(subject)
            speed_gbps = link_gbps(plan, nic)
            if speed_gbps is None:
                yield Unknown(subject, "speed_gbps")
            elif speed_gbps < MIN_GBPS:
                connects = (
                    f"{connection.node.name} connects to the {connection.network.name} network"
                )
                message = (
                    f"{connects} through NIC “{nic.name}”, which runs at only {speed_gbps:g} "
                    "Gbit/s."
                )
                yield Problem(subject, message, plan.version_of(connection.node))


@rule(
    since("2016", Level.RISK),
    title="NIC count or speed differs between nodes",
    why=(
        "A node with fewer or slower NICs has less bandwidth for its VMs and live migrations. "
        "Where the cluster sets the SMB bandwidth limit for live migration, nodes that differ also "
        "get different limits."
    ),
    remedy="Connect every node to the network with the same number of NICs at the same speed.",
    source=source("PRACTICE"),
    more_sources=(source("W-SMBBW"), source("W-CREQ")),
    source_note=(
        "The articles recommend matching nodes, and matching NICs for the SMB bandwidth limit in "
        "Windows Server 2022 or later. This rule compares the NICs on each network."
    ),
    facts=("NET-41",),
    applies=lambda plan: len(plan.nodes) > 1 and bool(plan.connections),
)
def unlike_links(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each network on which the nodes differ in the number or speed of their NICs.

    Missing speeds are open questions only on networks where the known speeds agree.
    """
    plan = at_link_speeds(plan)
    nics_to_ask_about: dict[str, None] = {}
    for network in plan.networks:
        nodes_by_speeds: dict[tuple[float, ...], list[str]] = {}
        nics_without_speed: list[str] = []
        for name, nics in _nics_by_node(plan, network).items():
            speeds = [nic.speed_gbps for nic in nics if nic.speed_gbps is not None]
            if len(speeds) == len(nics):
                nodes_by_speeds.setdefault(tuple(sorted(speeds, reverse=True)), []).append(name)
            nics_without_speed += [
                path("nodes", name, "nics", nic.name) for nic in nics if nic.speed_gbps is None
            ]
        if len(nodes_by_speeds) > 1:
            differences = values_text(
                (_format_speeds(speeds), nodes) for speeds, nodes in nodes_by_speeds.items()
            )
            message = (
                f"The nodes connect to the {network.name} network with different link speeds or "
                f"NIC counts: {differences}."
            )
            yield Problem(path("networks", network.name), message)
        else:
            nics_to_ask_about.update(dict.fromkeys(nics_without_speed))
    for subject in nics_to_ask_about:
        yield Unknown(subject, "speed_gbps")


@rule(
    since("2012", Level.RISK),
    title="iSCSI NIC models differ between nodes",
    why="Microsoft recommends using identical network adapters to connect to cluster storage.",
    remedy="Use the same NIC model for iSCSI on every node.",
    source=source("W-CREQ"),
    facts=("STO-ISCSI-02",),
    applies=lambda plan: (
        len(plan.nodes) > 1
        and any("iscsi" in connection.network.purposes for connection in plan.connections)
    ),
)
def unlike_iscsi_nics(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report if the NICs that carry iSCSI traffic are not all the same model."""
    nodes_by_model: dict[str, list[str]] = {}
    spellings: dict[str, str] = {}
    model_by_subject: dict[str, str | None] = {}
    for connection in carrying("iscsi", plan.connections):
        for nic in connection.nics:
            subject = path("nodes", connection.node.name, "nics", nic.name)
            model_by_subject[subject] = nic.model or None
            if nic.model:
                model = spellings.setdefault(nic.model.casefold(), nic.model)
                nodes_by_model.setdefault(model, []).append(connection.node.name)
    if len(nodes_by_model) > 1:
        differences = values_text(nodes_by_model.items())
        yield Problem("nodes", f"The nodes use different NIC models for iSCSI: {differences}.")
    else:
        yield from ask_to_compare(list(model_by_subject.items()), "model")


@rule(
    Level.ADVICE,
    title="NIC names differ between nodes",
    why=(
        "Inconsistent NIC names make mistakes more likely, and Network ATC requires the same "
        "names on every node."
    ),
    remedy="Rename the NICs on this network so that every node uses the same names.",
    source=source("PRACTICE"),
    facts=("NET-40", "ATC-02"),
    applies=lambda plan: len(plan.nodes) > 1 and bool(plan.connections),
)
def unlike_names(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each network whose NIC names differ between nodes.

    Point-to-point networks are skipped, because the names cannot match at both ends of every direct
    cable.
    """
    for network in plan.networks:
        if network.name in point_to_point_networks(plan):
            continue
        nodes_by_names: dict[tuple[str, ...], list[str]] = {}
        for node, nics in _nics_by_node(plan, network).items():
            nic_names = tuple(sorted(nic.name.casefold() for nic in nics))
            nodes_by_names.setdefault(nic_names, []).append(node)
        if len(nodes_by_names) > 1:
            spellings = {
                nic.name.casefold(): nic.name
                for nics in _nics_by_node(plan, network).values()
                for nic in nics
            }
            groups = [
                (join_names(spellings[key] for key in keys), nodes)
                for keys, nodes in nodes_by_names.items()
            ]
            has_several_nics = any(len(keys) > 1 for keys in nodes_by_names)
            differences = values_text(groups, has_list_values=has_several_nics)
            message = (
                f"NIC names on the {network.name} network differ between nodes: {differences}."
            )
            yield Problem(path("networks", network.name), message)


@rule(
    Level.ADVICE,
    title="Management network uses a single NIC",
    why=(
        "Microsoft recommends teaming the NICs of the management OS so that traffic can fail over. "
        "With a single NIC, one hardware failure cuts off management access to the node."
    ),
    remedy="Team the management NIC with an unused NIC.",
    source=source("W-HVNET"),
    facts=("NET-05",),
    applies=lambda plan: bool(plan.networks_for("management")) and bool(plan.connections),
)
def idle_nic(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each management network that uses a single NIC on nodes that have spare NICs.

    A separate rule covers management networks that also carry VM traffic.
    """
    for network in plan.networks_for("management"):
        if "vm" in network.purposes:
            continue
        node_labels = []
        for name, nics in _nics_by_node(plan, network).items():
            if len(nics) == 1 and (spare := spare_nics(plan, plan.node_by_name[name.casefold()])):
                node_labels.append(f"{name} ({join_names(spare)})")
        if node_labels:
            message = (
                f"The {network.name} network uses a single NIC, although unused NICs are available "
                f"on {join_names(node_labels)}."
            )
            yield Problem(path("networks", network.name), message)


def _nics_by_node(plan: Plan, network: Network) -> dict[str, list[Nic]]:
    """Map each node's name to the NICs that carry ``network`` on it, without duplicates."""
    return _nics_by_network(plan)[network.name.casefold()]


@once_per_plan
def _nics_by_network(plan: Plan) -> dict[str, dict[str, list[Nic]]]:
    nics_by_network: dict[str, dict[str, list[Nic]]] = {}
    for network, connections in plan.connections_by_network.items():
        nodes: dict[str, dict[str, Nic]] = {}
        for connection in connections:
            for nic in connection.nics:
                nodes.setdefault(connection.node.name, {})[nic.name] = nic
        nics_by_network[network] = {name: list(nics.values()) for name, nics in nodes.items()}
    return nics_by_network


def _format_speeds(speeds: tuple[float, ...]) -> str:
    if len(set(speeds)) == 1:
        times = f"{len(speeds)} x " if len(speeds) > 1 else ""
        return f"{times}{speeds[0]:g} Gbit/s"
    return " + ".join(f"{speed:g}" for speed in speeds) + " Gbit/s"


@rule(
    Level.ADVICE,
    title="Adapters are faster than their switch ports",
    why="A link runs at the speed of its slower end, and only if both ends support that speed.",
    remedy=(
        "Check that the adapters and their transceivers support the lower speed, or use faster "
        "switches."
    ),
    source=source("DERIVED"),
    applies=lambda plan: bool(switch_port_speeds(plan)),
)
def faster_than_switch(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report the client's switches that slow down a node's NICs or HBAs."""
    switches_by_speeds: dict[tuple[float, float], set[str]] = {}
    for node in plan.nodes:
        for port in ports(node):
            speed_gbps = link_gbps(plan, port)
            if port.switch and port.speed_gbps and speed_gbps and speed_gbps < port.speed_gbps:
                switches_by_speeds.setdefault((port.speed_gbps, speed_gbps), set()).add(port.switch)
    for (adapter_gbps, speed_gbps), names in switches_by_speeds.items():
        message = (
            f"The {gbps(adapter_gbps)} adapters run at {gbps(speed_gbps)} on "
            f"{join_names(sorted(names))}."
        )
        yield Problem(path("switches", min(names)), message)
