"""Rules about bandwidth on virtual switches: weights, guarantees and load balancing."""

from collections.abc import Iterator

from planner.engine.core.caching import once_per_plan
from planner.engine.core.hardware.host_ports import host_networks, uses_weights
from planner.engine.core.hardware.link_speeds import at_link_speeds
from planner.engine.core.paths import path
from planner.engine.core.plan import Connection, Plan, at_least
from planner.engine.core.text.formatting import join_names
from planner.engine.rules.base import Level, Problem, Unknown, rule, since, until
from planner.engine.rules.checks.network.redundancy import carries_heartbeats
from planner.engine.rules.facts import source
from planner.engine.schema import Network, Nic, VirtualSwitch

FAST_GBPS = 10  # TEAM-10
GUARANTEE_MODES = ("weight", "absolute")


def _uplink_rdma_types(plan: Plan, switch: VirtualSwitch) -> dict[str, str | None]:
    return {
        path("nodes", node.name, "nics", nic.name): nic.rdma
        for node in plan.nodes
        for nic in plan.nics_below(node, switch.name).nics
    }


def _has_traffic_classes(plan: Plan, switch: VirtualSwitch) -> bool:
    """Return whether DCB traffic classes can divide the virtual switch's bandwidth.

    That is the case if the virtual switch is on a SET team and every NIC in the team connects to a
    physical switch with DCB.
    """
    if not _is_on_set_team(plan, switch):
        return False
    nics = [nic for node in plan.nodes for nic in plan.nics_below(node, switch.name).nics]
    physical_switches = [plan.switch_by_name.get((nic.switch or "").casefold()) for nic in nics]
    return bool(physical_switches) and all(
        physical is not None and physical.dcb for physical in physical_switches
    )


def _has_rdma(kinds: dict[str, str | None]) -> bool:
    """Return whether any NIC uses RDMA, given each NIC's RDMA type as a value in ``kinds``.

    RDMA traffic bypasses the virtual switch, so DCB divides the link's bandwidth instead.
    """
    return any(kind not in ("none", None) for kind in kinds.values())


@once_per_plan
def _weighted_switches(plan: Plan) -> list[tuple[VirtualSwitch, list[Network]]]:
    """Return (virtual switch, host networks) for each switch that may use bandwidth weights.

    A switch in the default bandwidth mode is left out if it does not need weights. That is the case
    if it carries a single network, or if no weight is set and it uses RDMA or a SET team.
    """
    switches = []
    for switch in plan.virtual_switches:
        networks = host_networks(plan, switch)
        if not networks:
            continue
        if switch.bandwidth_mode == "default" and not _needs_weights(plan, switch, networks):
            continue
        is_undecided = switch.bandwidth_mode is None and at_least(plan.windows_server, "2012")
        if is_undecided or uses_weights(switch):
            switches.append((switch, networks))
    return switches


def _needs_weights(plan: Plan, switch: VirtualSwitch, networks: list[Network]) -> bool:
    if len(networks) == 1:
        return False
    if any(network.bandwidth_weight is not None for network in networks):
        return True
    return not _is_on_set_team(plan, switch) and not _has_rdma(_uplink_rdma_types(plan, switch))


@rule(
    since("2012", Level.RISK),
    title="Missing bandwidth weights",
    why=(
        "A network without a bandwidth weight has no guaranteed bandwidth of its own, so Microsoft "
        "recommends assigning a weight to every virtual NIC."
    ),
    remedy=(
        "Assign a bandwidth weight to every network on the virtual switch (for example, 10 for "
        "management and 40 for live migration). If the switch uses a SET team, DCB traffic classes "
        "are a better option."
    ),
    source=source("W-HVNET"),
    more_sources=(source("W-SET"),),
    source_note=(
        "Microsoft's guidance is inconsistent. The network guide for Hyper-V clusters recommends "
        "bandwidth weights, but the SET documentation says that VM QoS settings produce "
        "unpredictable results on SET teams."
    ),
    facts=("RDMA-09",),
    applies=lambda plan: bool(_weighted_switches(plan)),
)
def no_bandwidth_weight(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report an open question for each host network that needs a bandwidth weight but has none.

    The sum is not checked because weights are relative. Those in Microsoft's own example add up to
    more than 100.
    """
    for switch, networks in _weighted_switches(plan):
        subject = path("virtual_switches", switch.name)
        if switch.bandwidth_mode is None:
            yield Unknown(subject, "bandwidth_mode")
            continue
        for network in networks:
            if network.bandwidth_weight is None:
                yield Unknown(path("networks", network.name), "bandwidth_weight")


@rule(
    until("2008r2", Level.RISK),
    title="Bandwidth mode set on Windows Server 2008 R2",
    why=(
        "In Windows Server 2008 R2, virtual switches cannot guarantee bandwidth for any type of "
        "traffic."
    ),
    remedy="Set “Bandwidth mode” to “None”, and use separate NICs for each traffic type.",
    source=source("PRACTICE"),
    facts=("RDMA-09",),
    applies=lambda plan: bool(plan.virtual_switches),
)
def too_early(plan: Plan) -> Iterator[Problem | Unknown]:
    for switch in plan.virtual_switches:
        if switch.bandwidth_mode in GUARANTEE_MODES and not at_least(plan.oldest_version, "2012"):
            message = (
                f"Virtual switch {switch.name} cannot guarantee bandwidth on Windows Server 2008 "
                "R2."
            )
            subject = path("virtual_switches", switch.name)
            yield Problem(subject, message, plan.oldest_version, names_version=True)


@rule(
    since("2012", Level.ADVICE),
    title="Bandwidth weights have no effect",
    why=(
        "Bandwidth weights apply only if the virtual switch is in Weight mode, so these networks "
        "will not get their planned share of the link."
    ),
    remedy=(
        "Set “Bandwidth mode” to “Weight” before you create the virtual switch, because you cannot "
        "change the mode later. Alternatively, clear “Bandwidth weight” for the networks on the "
        "virtual switch."
    ),
    source=source("P-NEWVMSWITCH"),
    facts=("RDMA-09",),
    applies=lambda plan: bool(plan.virtual_switches),
)
def unused_weights(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each virtual switch whose bandwidth mode ignores the weights of its networks.

    Switches that ``no_guarantee`` already reports are skipped.
    """
    reported = {problem.subject for problem in no_guarantee(plan) if isinstance(problem, Problem)}
    for switch in plan.virtual_switches:
        if path("virtual_switches", switch.name) in reported:
            continue
        if switch.bandwidth_mode is not None and not uses_weights(switch):
            weighted = [
                network.name for network in host_networks(plan, switch) if network.bandwidth_weight
            ]
            if weighted:
                message = (
                    f"Virtual switch {switch.name} ignores the bandwidth weights set for "
                    f"{join_names(weighted)}."
                )
                yield Problem(path("virtual_switches", switch.name), message)


@rule(
    since("2012", Level.RISK),
    title="Shared link without guaranteed bandwidth",
    why=(
        "Without a guaranteed minimum bandwidth for each traffic type, a burst such as a live "
        "migration can saturate the link and delay heartbeat and management traffic."
    ),
    remedy=(
        "Use a dedicated NIC for live migration, or configure DCB traffic classes on the NICs. "
        "Alternatively, set “Bandwidth mode” to “Weight” and turn off SR-IOV."
    ),
    source=source("PRACTICE"),
    more_sources=(source("W-HVNET"), source("P-NEWVMSWITCH"), source("W-SET")),
    source_note=(
        "The network guide recommends bandwidth weights on virtual switches, although the SET "
        "documentation says that VM QoS settings produce unpredictable results on SET teams. The "
        "check of shared NICs below 10 Gbit/s is based on field practice."
    ),
    facts=("NET-10", "NET-15"),
    applies=lambda plan: bool(plan.connections),
)
def no_guarantee(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report virtual switches without a guarantee, and then slow links that are shared.

    A link is skipped if a virtual switch that is bound to it has already been reported.
    """
    switch_findings = list(_without_guarantee(plan))
    yield from switch_findings
    reported = {finding.subject for finding in switch_findings}
    for virtual_switch_paths, finding in _overloaded_nics(plan):
        if reported.isdisjoint(virtual_switch_paths):
            yield finding


@rule(
    until("2008r2", Level.RISK),
    title="Live migration on a slow shared NIC",
    why=(
        "Live migration can block heartbeat and client traffic because Windows Server 2008 R2 "
        "cannot guarantee bandwidth."
    ),
    remedy=(
        "Put live migration traffic on a dedicated NIC and network, and do the same for heartbeat "
        "traffic."
    ),
    source=source("PRACTICE"),
    facts=("NET-07",),
    applies=lambda plan: bool(plan.connections),
)
def no_nic_for_live_migration(plan: Plan) -> Iterator[Problem | Unknown]:
    for _, problem in _overloaded_nics(plan):
        yield problem


def _without_guarantee(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each virtual switch that carries several host networks with no bandwidth guarantee.

    In the default bandwidth mode, this affects switches with SR-IOV. Switches on RDMA NICs are
    skipped because RDMA bypasses the virtual switch, so the NICs and physical switches divide the
    bandwidth. The same applies to a SET team whose physical switches have DCB.
    """
    for switch in plan.virtual_switches:
        networks = host_networks(plan, switch)
        may_guarantee = switch.bandwidth_mode in (None, "absolute") or uses_weights(switch)
        if may_guarantee or len(networks) < 2:
            continue
        rdma_by_nic = _uplink_rdma_types(plan, switch)
        if not rdma_by_nic or _has_rdma(rdma_by_nic) or _has_traffic_classes(plan, switch):
            continue
        undecided = [subject for subject, kind in rdma_by_nic.items() if kind is None]
        for subject in undecided:
            yield Unknown(subject, "rdma")
        if not undecided:
            names = join_names(network.name for network in networks)
            message = (
                f"Virtual switch {switch.name} carries the {names} networks without guaranteed "
                "bandwidth."
            )
            yield Problem(path("virtual_switches", switch.name), message)


def _overloaded_nics(plan: Plan) -> Iterator[tuple[set[str], Problem | Unknown]]:
    """Find NICs below 10 Gbit/s that carry live migration, client and all heartbeat traffic.

    Yield pairs of a set and a finding. The set holds the plan paths of the virtual switches bound
    to the NIC. The finding is a problem, or an open question if the NIC's speed is not set.
    """
    plan = at_link_speeds(plan)
    nodes_by_link: dict[str, list[str]] = {}
    switches_by_link: dict[str, set[str]] = {}
    for node in plan.nodes:
        connections = [
            connection
            for connection in plan.connections_by_node[node.name.casefold()]
            if connection.nics and carries_heartbeats(plan, connection.network)
        ]
        nic_by_name = {nic.name: nic for connection in connections for nic in connection.nics}
        nics = list(nic_by_name.values())
        if not _is_single_link(plan, nics) or not _competes_with_live_migration(plan, connections):
            continue
        if any((nic.speed_gbps or 0) >= FAST_GBPS for nic in nics):
            continue
        switch_paths = {
            path("virtual_switches", connection.virtual_switch.name)
            for connection in connections
            if connection.virtual_switch
        }
        undecided = [nic.name for nic in nics if nic.speed_gbps is None]
        if undecided:
            nic_path = path("nodes", node.name, "nics", undecided[0])
            yield switch_paths, Unknown(nic_path, "speed_gbps")
        else:
            link_label = _describe_link(nics)
            nodes_by_link.setdefault(link_label, []).append(node.name)
            switches_by_link.setdefault(link_label, set()).update(switch_paths)
    for link_label, names in nodes_by_link.items():
        subject = path("nodes", names[0]) if len(names) == 1 else "nodes"
        message = (
            f"{link_label} on {join_names(names)} carries live migration, heartbeat and client "
            "traffic without guaranteed bandwidth."
        )
        yield switches_by_link[link_label], Problem(subject, message)


def _describe_link(nics: list[Nic]) -> str:
    fastest = max(nics, key=lambda nic: nic.speed_gbps or 0)
    speed = f"{fastest.speed_gbps:g} Gbit/s"
    if len(nics) > 1:
        return f"Team {fastest.team} ({speed} per link)"
    return f"A single {speed} NIC ({fastest.name})"


def _is_single_link(plan: Plan, nics: list[Nic]) -> bool:
    """Return whether the NICs act as one link: a single NIC, or one SET or LBFO team.

    In such a team, each virtual NIC uses only one member's link.
    """
    if len(nics) == 1:
        return True
    team_names = {nic.team for nic in nics}
    if len(team_names) != 1:
        return False
    team = plan.team_by_name.get((team_names.pop() or "").casefold())
    return team is not None and team.kind in ("set", "lbfo")


def _competes_with_live_migration(plan: Plan, connections: list[Connection]) -> bool:
    """Return whether live migration can take bandwidth from heartbeat and client traffic.

    ``connections`` are one node's network connections that share a link. Bandwidth weights protect
    the other traffic only if live migration has a separate network on the virtual switch. DCB
    traffic classes protect it even without a separate network.
    """
    networks = [connection.network for connection in connections]
    selected = {name.casefold() for name in plan.live_migration.networks}
    migration_networks = [
        network
        for network in networks
        if "live_migration" in network.purposes or network.name.casefold() in selected
    ]
    has_client_traffic = any({"management", "vm"} & set(network.purposes) for network in networks)
    if not migration_networks or not has_client_traffic:
        return False
    if _all_have_traffic_classes(plan, connections):
        return False
    has_separate_network = len(migration_networks) < len(networks)
    if not has_separate_network:
        return True
    return not all(
        _may_guarantee_bandwidth(plan, connection.virtual_switch) for connection in connections
    )


def _all_have_traffic_classes(plan: Plan, connections: list[Connection]) -> bool:
    """Return whether DCB traffic classes divide the bandwidth of all these network connections.

    Each connection must use a virtual switch on a SET team whose physical switches have DCB.
    """
    switches = {
        connection.virtual_switch.name: connection.virtual_switch
        for connection in connections
        if connection.virtual_switch
    }
    if any(connection.virtual_switch is None for connection in connections):
        return False
    return all(_has_traffic_classes(plan, switch) for switch in switches.values())


def _may_guarantee_bandwidth(plan: Plan, switch: VirtualSwitch | None) -> bool:
    """Return whether the virtual switch guarantees bandwidth or has no bandwidth mode set yet."""
    if switch is None or not at_least(plan.windows_server, "2012"):
        return False
    return switch.bandwidth_mode in (None, "absolute") or uses_weights(switch)


@rule(
    since("2016", Level.ADVICE),
    title="Load balancing without a SET or LBFO team",
    why=(
        "The load balancing setting has no effect unless the virtual switch is bound to a SET or "
        "LBFO team."
    ),
    remedy="Clear “Load balancing”, or bind the virtual switch to a SET team.",
    source=source("PRACTICE"),
    facts=("TEAM-07", "TEAM-10"),
    applies=lambda plan: any(switch.load_balancing for switch in plan.virtual_switches),
)
def load_balancing_without_set(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each virtual switch that has a load-balancing mode but no SET or LBFO team."""
    for switch in plan.virtual_switches:
        team = plan.team_by_name.get((switch.via or "").casefold())
        if switch.load_balancing is None:
            continue
        if switch.via is None and switch.type in ("external", None):
            yield Unknown(path("virtual_switches", switch.name), "via")
        elif team is not None and team.kind is None:
            yield Unknown(path("teams", team.name), "kind")
        elif team is None or team.kind == "vendor":
            message = (
                f"Load balancing is set for virtual switch {switch.name}, but the switch is not "
                "bound to a SET or LBFO team."
            )
            yield Problem(path("virtual_switches", switch.name), message)


@rule(
    since("2016", Level.ADVICE),
    title="Dynamic load balancing on high-speed NICs",
    why=(
        "Microsoft recommends Hyper-V Port load balancing for the best performance on NICs of 10 "
        "Gbit/s or faster."
    ),
    remedy="Use the Hyper-V Port load-balancing algorithm.",
    source=source("A-HOSTNET"),
    facts=("TEAM-10",),
    applies=lambda plan: any(_is_on_set_team(plan, switch) for switch in plan.virtual_switches),
)
def dynamic_load_balancing(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each virtual switch with dynamic load balancing on a SET team of 10 Gbit/s or more."""
    for switch in plan.virtual_switches:
        if not _is_on_set_team(plan, switch):
            continue
        subject = path("virtual_switches", switch.name)
        nics = [nic for node in plan.nodes for nic in plan.nics_below(node, switch.name).nics]
        top_speed = max((nic.speed_gbps for nic in nics if nic.speed_gbps), default=0)
        if switch.load_balancing is None:
            yield Unknown(subject, "load_balancing")
        elif switch.load_balancing == "dynamic" and top_speed >= FAST_GBPS:
            message = (
                f"Virtual switch {switch.name} uses dynamic load balancing with {top_speed:g} "
                "Gbit/s NICs."
            )
            yield Problem(subject, message)
        elif switch.load_balancing == "dynamic":
            yield from _ask_for_nic_speeds(plan, switch)


def _ask_for_nic_speeds(plan: Plan, switch: VirtualSwitch) -> Iterator[Unknown]:
    for node in plan.nodes:
        for nic in plan.nics_below(node, switch.name).nics:
            if nic.speed_gbps is None:
                yield Unknown(path("nodes", node.name, "nics", nic.name), "speed_gbps")


def _is_on_set_team(plan: Plan, switch: VirtualSwitch) -> bool:
    team = plan.team_by_name.get((switch.via or "").casefold())
    return team is not None and team.kind == "set"
