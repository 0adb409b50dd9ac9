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
            f"{text}." if len(e) == len(after.nodes) else f"{text} on {nodes_text(after, e)}."
            for text, e in uses.items()
        ),
        *_teams(before, after),
    )


def _matching_cards(before: Plan, after: Plan) -> Iterator[str]:
    """Name the existing ports that are teamed with new ones."""
    former, nics = PartIndex(before), parts_at(after, "nodes/*/nics/*")
    teams = {nic.team for at, nic in nics if nic.team and not former[at]}
    if names := dict.fromkeys(nic.name for at, nic in nics if nic.team in teams and former[at]):
        yield (
            f"Choose cards with the same controller and driver as {and_list(names)}, "
            "because team members must match."
        )


def _networks(before: Plan, after: Plan) -> Iterator[str]:
    for each in after.networks:
        old = before.network_by_name.get(each.name.casefold())
        if old is None:
            vlan = f" on VLAN {each.vlan}" if each.vlan else ""
            use = "storage" if STORAGE & set(each.purposes) else "heartbeats and live migration"
            yield f"Add the network {each.name} for {use}, such as {each.subnet}{vlan}."
        elif each.purposes == ("iscsi",) != old.purposes:
            yield f"Reserve the network {each.name} for iSCSI, and close it to cluster traffic."


def _port_uses(before: Plan, old: Node, after: Plan, new: Node) -> Iterator[str]:
    was = {tuple(nic.name for nic in each.nics): each.networks for each in port_groups(before, old)}
    cables = {(nic.name, nic.switch) for nic in old.nics}
    vm_uplinks = [after.nics_below(new, switch.name)[0] for switch in switches_open_to_vms(after)]

    def with_cable(nic: Nic) -> str:
        is_new = nic.switch and after.switches[1:] and (nic.name, nic.switch) not in cables
        return f"{nic.name} (cable it to {nic.switch})" if is_new else nic.name

    # Storage moves first, because a team may take over its former ports.
    for each in sorted(port_groups(after, new), key=lambda e: (not e.is_for_storage, len(e.nics))):
        names = tuple(nic.name for nic in each.nics)
        if was.get(names) != each.networks:
            traffic = [*sorted(each.networks), *(["the VMs"] if each.nics in vm_uplinks else [])]
            start = "Team the ports" if names[1:] else "Use the port"
            yield f"{start} {and_list(map(with_cable, each.nics))} for {and_list(traffic)}"
    used = {nic.name for each in port_groups(after, new) for nic in each.nics}
    if idle := [name for names in was for name in names if name not in used]:
        yield f"Then take {and_list(idle)} out of use"


def _teams(before: Plan, after: Plan) -> Iterator[str]:
    for team in after.teams[len(before.teams) :]:
        switch = next((each.name for each in after.virtual_switches if each.via == team.name), None)
        start = f"Create {switch} again on" if switch else f"Make {team.name}"
        yield f"{start} {TEAM_KINDS[team.kind]}."


def _direct_cables(before: Plan, after: Plan) -> Iterator[str]:
    former = PartIndex(before)
    cables = dict.fromkeys(
        " to ".join(sorted((f"{at[1]} {nic.name}", nic.switch_port)))
        for at, nic in parts_at(after, "nodes/*/nics/*")
        if nic.direct_cable and nic.switch_port not in (None, former[*at, "switch_port"])
    )
    if cables:
        yield f"Cable {and_list(cables)}."


def cable_instructions(plan: Plan, switches: Mapping[Names, str]) -> Iterator[str]:
    ports = by_key(((at[0], at[-3], switch), at[-1]) for at, switch in sorted(switches.items()))
    owners = by_key(((kind, and_list(e), to), owner) for (kind, owner, to), e in ports.items())
    for (kind, names, switch), each in owners.items():
        owner = nodes_text(plan, each) if kind == "nodes" else and_list(each)
        yield f"Connect {names} on {owner} to {switch}."


def _array_ports(before: Plan, after: Plan) -> Iterator[str]:
    former = PartIndex(before)
    ports = parts_at(after, "storage/arrays/*/ports/*")
    moved = by_key(
        ((at[2], e.network, e.switch), at) for at, e in ports if former[*at, "network"] != e.network
    )
    for (array, network, switch), places in moved.items():
        names = and_list(at[-1] for at in places)
        note = "" if all(former[at] for at in places) else " Check that it has these ports free."
        through = f" through {switch}" if switch else ""
        yield f"Connect {names} on {array} to {network}{through}, and use MPIO.{note}"


def _switch_ports(before: Plan, after: Plan) -> Iterator[str]:
    was, now = (
        Counter(e.speed_gbps for node in plan.nodes for e in node.nics if e.switch and e.speed_gbps)
        for plan in (before, after)
    )
    if more := [
        f"{pluralize(n, 'more switch port')} at {gbps(speed)}" for speed, n in (now - was).items()
    ]:
        yield f"The nodes need {and_list(more)}."
