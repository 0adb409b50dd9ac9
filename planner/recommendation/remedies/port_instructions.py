"""Describes a new port layout as instructions."""

from collections import Counter
from collections.abc import Iterator, Mapping

from planner.analysis.network_layout.cables import STORAGE, port_groups
from planner.core.formatting import and_list, gbps, pluralize
from planner.core.grouping import by_key
from planner.core.paths import Names, PartIndex, parts_at
from planner.core.plan import Plan
from planner.designer.teaming import switches_open_to_vms
from planner.recommendation.change import nodes_text
from planner.schema import Nic, Node

TEAM_KINDS: dict[str | None, str] = {
    "set": "a SET team",
    "lbfo": "an LBFO team",
    "vendor": "a team from the NIC vendor's software",
}


def instructions(before: Plan, after: Plan) -> tuple[str, ...]:
    pairs = zip(before.nodes, after.nodes, strict=True)
    uses = by_key(
        (text, new.name) for old, new in pairs for text in _port_uses(before, old, after, new)
    )
    return (
        *_matching_cards(before, after),
        *_switch_ports(before, after),
        *_networks(before, after),
        *_array_ports(before, after),
        *_direct_cables(before, after),
        *(
            f"{text}."
            if len(node_names) == len(after.nodes)
            else f"{text} on {nodes_text(after, node_names)}."
            for text, node_names in uses.items()
        ),
        *_teams(before, after),
    )


def _matching_cards(before: Plan, after: Plan) -> Iterator[str]:
    """Name the existing ports that are teamed with new ones."""
    former, nics = PartIndex(before), parts_at(after, "nodes/*/nics/*")
    teams = {nic.team for port_path, nic in nics if nic.team and not former[port_path]}
    if names := dict.fromkeys(
        nic.name for port_path, nic in nics if nic.team in teams and former[port_path]
    ):
        yield (
            f"Choose cards with the same controller and driver as {and_list(names)}, "
            "because team members must match."
        )


def _networks(before: Plan, after: Plan) -> Iterator[str]:
    for network in after.networks:
        old = before.network_by_name.get(network.name.casefold())
        if old is None:
            vlan = f" on VLAN {network.vlan}" if network.vlan else ""
            use = "storage" if STORAGE & set(network.purposes) else "heartbeats and live migration"
            yield f"Add the network {network.name} for {use}, such as {network.subnet}{vlan}."
        elif network.purposes == ("iscsi",) != old.purposes:
            yield f"Reserve the network {network.name} for iSCSI, and close it to cluster traffic."


def _port_uses(before: Plan, old: Node, after: Plan, new: Node) -> Iterator[str]:
    old_networks = {
        tuple(nic.name for nic in group.nics): group.networks for group in port_groups(before, old)
    }
    cables = {(nic.name, nic.switch) for nic in old.nics}
    vm_uplinks = [after.nics_below(new, switch.name)[0] for switch in switches_open_to_vms(after)]

    def with_cable(nic: Nic) -> str:
        is_new = nic.switch and after.switches[1:] and (nic.name, nic.switch) not in cables
        return f"{nic.name} (cable it to {nic.switch})" if is_new else nic.name

    # Storage moves first, because a team may take over its former ports.
    for group in sorted(
        port_groups(after, new),
        key=lambda port_group: (not port_group.is_for_storage, len(port_group.nics)),
    ):
        names = tuple(nic.name for nic in group.nics)
        if old_networks.get(names) != group.networks:
            traffic = [*sorted(group.networks), *(["the VMs"] if group.nics in vm_uplinks else [])]
            start = "Team the ports" if names[1:] else "Use the port"
            yield f"{start} {and_list(map(with_cable, group.nics))} for {and_list(traffic)}"
    used_names = {nic.name for group in port_groups(after, new) for nic in group.nics}
    if idle := [name for names in old_networks for name in names if name not in used_names]:
        yield f"Then take {and_list(idle)} out of use"


def _teams(before: Plan, after: Plan) -> Iterator[str]:
    for team in after.teams[len(before.teams) :]:
        switch = next(
            (switch.name for switch in after.virtual_switches if switch.via == team.name), None
        )
        start = f"Create {switch} again on" if switch else f"Make {team.name}"
        yield f"{start} {TEAM_KINDS[team.kind]}."


def _direct_cables(before: Plan, after: Plan) -> Iterator[str]:
    former = PartIndex(before)
    cables = dict.fromkeys(
        " to ".join(sorted((f"{port_path[1]} {nic.name}", nic.switch_port)))
        for port_path, nic in parts_at(after, "nodes/*/nics/*")
        if nic.direct_cable and nic.switch_port not in (None, former[*port_path, "switch_port"])
    )
    if cables:
        yield f"Cable {and_list(cables)}."


def cable_instructions(plan: Plan, switches: Mapping[Names, str]) -> Iterator[str]:
    ports = by_key(
        ((port_path[0], port_path[-3], switch), port_path[-1])
        for port_path, switch in sorted(switches.items())
    )
    owners = by_key(
        ((kind, and_list(port_names), switch), owner)
        for (kind, owner, switch), port_names in ports.items()
    )
    for (kind, names, switch), device_names in owners.items():
        owner = nodes_text(plan, device_names) if kind == "nodes" else and_list(device_names)
        yield f"Connect {names} on {owner} to {switch}."


def _array_ports(before: Plan, after: Plan) -> Iterator[str]:
    former = PartIndex(before)
    ports = parts_at(after, "storage/arrays/*/ports/*")
    moved = by_key(
        ((port_path[2], port.network, port.switch), port_path)
        for port_path, port in ports
        if former[*port_path, "network"] != port.network
    )
    for (array, network, switch), places in moved.items():
        names = and_list(port_path[-1] for port_path in places)
        note = (
            ""
            if all(former[port_path] for port_path in places)
            else " Check that it has these ports free."
        )
        through = f" through {switch}" if switch else ""
        yield f"Connect {names} on {array} to {network}{through}, and use MPIO.{note}"


def _switch_ports(before: Plan, after: Plan) -> Iterator[str]:
    old_counts, now = (
        Counter(
            nic.speed_gbps
            for node in plan.nodes
            for nic in node.nics
            if nic.switch and nic.speed_gbps
        )
        for plan in (before, after)
    )
    if phrases := [
        f"{pluralize(count, 'more switch port')} at {gbps(speed)}"
        for speed, count in (now - old_counts).items()
    ]:
        yield f"The nodes need {and_list(phrases)}."
