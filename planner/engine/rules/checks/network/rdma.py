"""Rules about RDMA: mixed RDMA types, RDMA in teams and virtual switches, and RoCE requirements."""

from collections.abc import Iterator

from planner.engine.analysis.network_atc import uses_network_atc
from planner.engine.core.caching import once_per_plan
from planner.engine.core.grouping import by_key
from planner.engine.core.hardware.traffic_classes import has_roce, roce_nics, traffic_classes
from planner.engine.core.paths import path
from planner.engine.core.plan import Plan, at_least
from planner.engine.core.text.formatting import join_names, pluralize
from planner.engine.rules.base import Level, Problem, Unknown, rule, since
from planner.engine.rules.facts import source
from planner.engine.rules.node_differences import groups_text
from planner.engine.rules.queries.network import (
    RDMA_PURPOSES,
    RDMA_TYPES,
    rdma_traffic_nics,
    roce_file_server_ports,
    switch_names_by_uplink,
    switch_not_set,
    uses_rdma,
    uses_roce,
)
from planner.engine.schema import Nic, Node

INFINIBAND_GBPS = 10  # the slowest four-lane link
HIGHEST_PRIORITY = 7  # the priority field has three bits


@rule(
    since("2012", Level.RISK),
    title="Mixed RDMA types in the cluster",
    why=(
        "An RDMA adapter works only with adapters that use the same RDMA protocol, so nodes with "
        "different RDMA types cannot use RDMA with each other."
    ),
    remedy="Use NICs with the same RDMA type on every node.",
    source=source("A-HOSTNET"),
    facts=("RDMA-02",),
    applies=uses_rdma,
)
def mixed_kinds(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report a problem if the NICs that carry storage traffic use more than one RDMA type."""
    nodes: dict[str, list[str]] = {}
    undecided = []
    for node, nic in rdma_traffic_nics(plan):
        if nic.rdma is None:
            undecided.append(path("nodes", node.name, "nics", nic.name))
        elif nic.rdma in RDMA_TYPES:
            nodes.setdefault(RDMA_TYPES[nic.rdma], []).append(node.name)
    if len(nodes) > 1:
        yield Problem("nodes", f"The NICs use different RDMA types: {groups_text(nodes)}.")
    else:
        for subject in undecided:
            yield Unknown(subject, "rdma")


@rule(
    since("2012", Level.UNSUPPORTED),
    title="RoCE over a switch without DCB",
    why=(
        "RoCE relies on priority flow control for reliable delivery, so Microsoft requires Data "
        "Center Bridging (DCB) on every port that carries it, including switch ports."
    ),
    remedy=(
        "Use switches that have DCB configured on every port that carries RoCE traffic, or use "
        "iWARP NICs instead."
    ),
    source=source("A-HOSTNET"),
    more_sources=(source("W-SET"),),
    facts=("RDMA-01",),
    applies=uses_roce,
)
def roce_without_dcb(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each switch without DCB that is cabled to a RoCE NIC or to storage that uses RoCE."""
    nics: dict[str, list[str]] = {}
    for node, nic in rdma_traffic_nics(plan):
        if RDMA_TYPES.get(nic.rdma or "") != "RoCE":
            continue
        if switch_not_set(nic):
            yield Unknown(path("nodes", node.name, "nics", nic.name), "switch")
        elif nic.switch is not None:
            nics.setdefault(nic.switch.casefold(), []).append(f"{nic.name} on {node.name}")
    for array, port in roce_file_server_ports(plan):
        if port.switch is not None:
            nics.setdefault(port.switch.casefold(), []).append(f"{port.name} on {array.name}")
    for switch in plan.switches:
        cabled = nics.get(switch.name.casefold())
        subject = path("switches", switch.name)
        if cabled and switch.dcb is None:
            yield Unknown(subject, "dcb")
        elif cabled and not switch.dcb:
            message = (
                f"Data Center Bridging (DCB) is not enabled on switch {switch.name}, which "
                "carries RoCE traffic"
            )
            yield Problem(subject, f"{message} for {join_names(cabled)}.")


@rule(
    since("2016", Level.UNSUPPORTED),
    title="Untagged RoCE traffic",
    why=(
        "RoCE requires a nonzero VLAN so that its frames can be marked for priority flow control. "
        "Network ATC also rejects RoCE NICs that have no VLAN."
    ),
    remedy="Put the network in a tagged VLAN.",
    source=source("W-ATC"),
    more_sources=(source("W-SET"),),
    facts=("RDMA-05",),
    applies=lambda plan: (
        uses_roce(plan) and (bool(plan.virtual_switches) or uses_network_atc(plan))
    ),
)
def untagged_roce(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each untagged SMB network on RoCE NICs that uses a virtual switch or Network ATC."""
    reported: set[str] = set()
    for connection in plan.connections:
        network = connection.network
        roce = any(RDMA_TYPES.get(nic.rdma or "") == "RoCE" for nic in connection.nics)
        needs_vlan = connection.virtual_switch is not None or uses_network_atc(plan)
        if not roce or not needs_vlan or "smb" not in network.purposes:
            continue
        if network.vlan or network.name in reported:
            continue
        reported.add(network.name)
        subject = path("networks", network.name)
        if network.vlan is None:
            yield Unknown(subject, "vlan")
        else:
            via = connection.interface.via
            yield Problem(
                subject, f"The {network.name} network carries untagged RoCE traffic over {via}."
            )


@rule(
    {"2012": Level.UNSUPPORTED, "2012r2": Level.UNSUPPORTED},
    title="RDMA NIC in a team or virtual switch",
    why=(
        "Before Windows Server 2016, RDMA does not work on NICs that are teamed or bound to a "
        "virtual switch."
    ),
    remedy=(
        "Use different NICs for the team or virtual switch, or set “RDMA” to “None” for the "
        "affected NICs."
    ),
    source=source("W-SET"),
    facts=("TEAM-11",),
    applies=lambda plan: bool(plan.teams) or bool(plan.virtual_switches),
)
def taken_nic(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each RDMA NIC in a team or virtual switch on Windows Server 2012 or 2012 R2."""
    for node, nic, owner in _bound_nics(plan):
        version = plan.version_of(node)
        subject = path("nodes", node.name, "nics", nic.name)
        if version not in ("2012", "2012r2"):
            continue
        if nic.rdma is None:
            yield Unknown(subject, "rdma")
        elif nic.rdma != "none":
            message = (
                f"NIC “{nic.name}” on {node.name} cannot use RDMA because it is "
                f"{'a member of team' if nic.team else 'bound to virtual switch'} “{owner}”."
            )
            yield Problem(subject, message, version)


@rule(
    since("2012", Level.BLOCKER),
    title="Virtual switch on an InfiniBand adapter",
    why=(
        "The Hyper-V virtual switch does not support InfiniBand, so an InfiniBand adapter can be "
        "used only if it is not bound to the switch."
    ),
    remedy="Bind the virtual switch to an Ethernet NIC.",
    source=source("W-ARCH"),
    facts=("RDMA-06",),
    applies=lambda plan: bool(plan.virtual_switches),
)
def infiniband_below_virtual_switch(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each InfiniBand adapter used by an external virtual switch, directly or in a team.

    A missing RDMA type is an open question only if the NIC is fast enough to be InfiniBand.
    """
    for node in plan.nodes:
        version = plan.version_of(node)
        if not at_least(version, "2012"):
            continue
        for switch in plan.virtual_switches:
            for nic in plan.nics_below(node, switch.name).nics:
                subject = path("nodes", node.name, "nics", nic.name)
                if nic.rdma is None and (nic.speed_gbps or 0) >= INFINIBAND_GBPS:
                    yield Unknown(subject, "rdma")
                elif nic.rdma == "infiniband":
                    message = (
                        f"Virtual switch {switch.name} uses an InfiniBand adapter ({nic.name} "
                        f"on {node.name})."
                    )
                    yield Problem(subject, message, version)


@rule(
    since("2016", Level.ADVICE),
    title="RDMA NICs in a non-SET team",
    why=(
        "SET is the only type of team that supports RDMA, so NICs in any other team lose their "
        "RDMA capability."
    ),
    remedy="Use a SET team, or remove the RDMA NICs from the team.",
    source=source("A-HOSTNET"),
    more_sources=(source("W-HVNET"),),
    facts=("TEAM-11",),
    applies=lambda plan: bool(plan.teams) and uses_rdma(plan),
)
def lost_in_a_team(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each LBFO or vendor team whose RDMA NICs carry storage traffic."""
    nics: dict[str, dict[str, None]] = {}
    for connection in plan.connections:
        team = connection.team
        if (
            team is None
            or team.kind == "set"
            or RDMA_PURPOSES.isdisjoint(connection.network.purposes)
        ):
            continue
        rdma_nics = (nic for nic in connection.nics if nic.rdma in RDMA_TYPES)
        nic_labels = (f"{nic.name} on {connection.node.name}" for nic in rdma_nics)
        nics.setdefault(team.name, {}).update(dict.fromkeys(nic_labels))
    for team in plan.teams:
        subject = path("teams", team.name)
        teamed_nics = nics.get(team.name)
        if teamed_nics and team.kind is None:
            yield Unknown(subject, "kind")
        elif teamed_nics:
            yield Problem(
                subject,
                f"Team “{team.name}” contains RDMA NICs ({join_names(teamed_nics)}) but is not a "
                "SET team.",
            )


@rule(
    since("2016", Level.ADVICE),
    title="Fewer SMB networks than RDMA NICs",
    why=(
        "Each host virtual NIC uses only one RDMA NIC at a time, so if there are fewer SMB "
        "networks than RDMA NICs, some NICs carry no storage traffic."
    ),
    remedy=(
        "Create one SMB network for each RDMA NIC in the team, and map each network to its own NIC."
    ),
    source=source("PRACTICE"),
    facts=("TEAM-14",),
    applies=lambda plan: bool(plan.virtual_switches) and uses_rdma(plan),
)
def few_host_adapters(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each virtual switch on which some nodes have fewer SMB networks than RDMA NICs."""
    for switch in plan.virtual_switches:
        nodes_by_counts: dict[tuple[int, int], list[str]] = {}
        for node in plan.nodes:
            smb_connections = [
                connection
                for connection in plan.connections_by_node[node.name.casefold()]
                if connection.virtual_switch is switch and "smb" in connection.network.purposes
            ]
            if not smb_connections:
                continue
            uplink_nics = smb_connections[0].nics  # the same for every connection on this switch
            nic_count = sum(nic.rdma in RDMA_TYPES for nic in uplink_nics)
            network_count = len(smb_connections)
            if network_count < nic_count:
                nodes_by_counts.setdefault((network_count, nic_count), []).append(node.name)
        for (network_count, nic_count), nodes in nodes_by_counts.items():
            shortfall = f"{nic_count} RDMA NICs but only {pluralize(network_count, 'SMB network')}"
            message = f"On {join_names(nodes)}, virtual switch {switch.name} has {shortfall}."
            yield Problem(path("virtual_switches", switch.name), message)


@rule(
    since("2016", Level.ADVICE),
    title="RDMA not available on all nodes",
    why="SMB falls back to TCP for traffic between a node that has RDMA and a node that does not.",
    remedy="Connect every node to the network with RDMA-capable NICs.",
    source=source("PRACTICE"),
    facts=("NET-41",),
    applies=lambda plan: len(plan.nodes) > 1 and uses_rdma(plan),
)
def not_on_every_node(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each SMB network that has RDMA NICs on some nodes but not on others.

    ``mixed_kinds`` reports the open question for NICs whose RDMA type is not set.
    """
    for network in plan.networks_for("smb"):
        with_rdma: list[str] = []
        without_rdma: list[str] = []
        for connection in plan.connections_by_network[network.name.casefold()]:
            kinds = {nic.rdma for nic in connection.nics}
            if not kinds.isdisjoint(RDMA_TYPES):
                with_rdma.append(connection.node.name)
            elif kinds == {"none"}:
                without_rdma.append(connection.node.name)
        if with_rdma and without_rdma:
            message = (
                f"The {network.name} network uses RDMA on {join_names(with_rdma)} but not on "
                f"{join_names(without_rdma)}."
            )
            yield Problem(path("networks", network.name), message)


@once_per_plan
def _bound_nics(plan: Plan) -> tuple[tuple[Node, Nic, str], ...]:
    """Return a tuple for each NIC that is a team member or the uplink of a virtual switch.

    Each tuple holds the node, the NIC, and the name of the team or virtual switch that uses the
    NIC.
    """
    return tuple(_iter_bound_nics(plan))


def _iter_bound_nics(plan: Plan) -> Iterator[tuple[Node, Nic, str]]:
    uplinks = switch_names_by_uplink(plan)
    for node in plan.nodes:
        for nic in node.nics:
            owner = nic.team or uplinks.get(nic.name.casefold())
            if owner:
                yield node, nic, owner


@rule(
    since("2012", Level.BLOCKER),
    title="Invalid traffic priorities for RoCE",
    why=(
        "RoCE requires separate traffic classes for lossless SMB traffic and for heartbeats, on "
        "both the hosts and the switches. Each class needs its own priority from 0 to 7."
    ),
    remedy=(
        "Assign different priorities (0 to 7) to SMB and cluster heartbeat traffic, and use the "
        "same values on the switch ports."
    ),
    source=source("PRACTICE"),
    more_sources=(source("A-HOSTNET"), source("P-NEWQOSPOLICY")),
    source_note=(
        "The requirement for separate traffic classes is published for Azure Local, and the cmdlet "
        "reference gives the range of priorities."
    ),
    facts=("RDMA-01", "RDMA-03"),
    applies=has_roce,
)
def traffic_class_priorities(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report DCB priorities above 7, or the same priority for SMB and the cluster heartbeat."""
    classes = traffic_classes(plan, plan.nodes[0])
    priorities = {"SMB": classes.smb.priority, "the cluster heartbeat": classes.heartbeat.priority}
    too_high = [
        f"{name} is set to {priority}"
        for name, priority in priorities.items()
        if priority > HIGHEST_PRIORITY
    ]
    if too_high:
        yield Problem(
            "host",
            f"The highest allowed DCB priority is {HIGHEST_PRIORITY}, but {join_names(too_high)}.",
        )
    elif classes.smb.priority == classes.heartbeat.priority:
        message = (
            f"SMB and the cluster heartbeat are both set to DCB priority {classes.smb.priority}."
        )
        yield Problem("host", message)


@rule(
    since("2012", Level.BLOCKER),
    title="All bandwidth reserved for SMB and heartbeats",
    why=(
        "All other traffic on the RoCE NICs uses the default traffic class, which cannot be "
        "removed and needs a share of the bandwidth."
    ),
    remedy="Reduce the bandwidth reserved for SMB. A typical value is 50%.",
    source=source("PRACTICE"),
    facts=("RDMA-04",),
    applies=has_roce,
)
def traffic_class_bandwidth(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report nodes where SMB and the cluster heartbeat reserve 100% of the bandwidth or more."""
    nodes_by_classes = by_key(
        (traffic_classes(plan, node), node.name)
        for node in plan.nodes
        if roce_nics(node) and traffic_classes(plan, node).others_percent < 1
    )
    for classes, names in nodes_by_classes.items():
        shares = (
            f"{classes.smb.percent}% of the bandwidth for SMB and {classes.heartbeat.percent}% for "
            "heartbeats, which leaves none for other traffic"
        )
        verb = "reserve" if len(names) > 1 else "reserves"
        yield Problem("host", f"{join_names(names)} {verb} {shares}.")
