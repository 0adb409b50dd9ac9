"""The ports of the array, and the far end of each cable."""

from collections import defaultdict
from collections.abc import Iterator, Sequence
from dataclasses import replace
from functools import partial
from itertools import permutations
from math import ceil
from typing import Any

from planner.analysis.network_layout.addresses import with_array_ports
from planner.analysis.network_layout.cables import (
    STORAGE,
    TO_CLIENTS,
    PortGroup,
    ethernet_switches,
    port_groups,
    switches_of,
    with_cables,
)
from planner.core.array_types import has_one_port_per_controller, has_port_failover
from planner.core.grouping import by_key
from planner.core.name_series import next_name
from planner.core.ownership import added_controllers
from planner.core.paths import Names, map_parts, parts_at, with_value
from planner.core.plan import Plan
from planner.core.standby import twin_ports, with_expected_standby
from planner.designer.edit import Edit, stage
from planner.designer.port_traffic import has_direct_nics
from planner.designer.stages.storage import (
    ARRAY_MODEL,
    IN_FABRIC,
    SIDES,
    has_direct_hbas,
    has_new_type,
)
from planner.designer.stages.switches import storage_switches, switch_names
from planner.designer.wiring import duties, unplugged
from planner.schema import ArrayPort, Hba, Nic, Node, StorageArray

NICS, HBAS, ARRAY_PORTS = "nodes/*/nics/*", "nodes/*/hbas/*", "storage/arrays/*/ports/*"
PORTS = (NICS, HBAS, ARRAY_PORTS)
SWITCHES = " ".join(f"{each}/switch" for each in PORTS)
MAX_SAS_PORTS = 4  # per controller, one for each node (STO-SAS-02)


def _has_lost_switch(at: Names, plan: Plan, edit: Edit) -> bool:
    was = edit.former(*at, "switch")
    return bool(was) and was.casefold() not in plan.switch_by_name


def _is_loose(at: Names, port: Any, plan: Plan, edit: Edit) -> bool:
    """Return whether a port has no switch, and the designer may choose one."""
    if port.switch or getattr(port, "direct_cable", None):
        return False
    return edit.may_fill(*at, "switch") or _has_lost_switch(at, plan, edit)


@stage(
    f"{NICS}/switch {NICS}/team {NICS}/card nodes/*/interfaces/*/via virtual_switches/*/via",
    writes=f"{NICS}/switch",
)
def nic_cables(plan: Plan, edit: Edit) -> Plan:
    def cabled(at: Names, node: Node) -> Node:
        bare = [e for e in node.nics if not (e.switch or e.direct_cable)]
        loose = {e.name for e in bare if _is_loose((*at, "nics", e.name), e, plan, edit)}
        if bare and edit.designs("nodes/*/interfaces/*/via"):
            used = duties(edit.before, was) if (was := edit.former(*at)) else {}
            now = duties(plan, node)
            unused = (each.name for each in bare if not each.switch_port)
            loose |= {name for name in unused if now.get(name) != used.get(name)}
        switches_for = partial(_switches_for, plan, edit, node)
        return with_cables(plan, node, loose, switches_for) if loose else node

    if edit.is_answered("cards") and _ports_by_card(plan) != _ports_by_card(edit.before):
        plan = unplugged(plan, edit, NICS)
    return map_parts(plan, "nodes/*", cabled)


def _ports_by_card(plan: Plan) -> list[list[str]]:
    return list(
        by_key((nic.card, nic.name) for node in plan.nodes[:1] for nic in node.nics).values()
    )


def _switches_for(plan: Plan, edit: Edit, node: Node, group: PortGroup) -> Sequence[str]:
    """Return the switches that some ports may use. The former cables show what each is for."""
    names = ethernet_switches(plan, node)
    if apart := storage_switches(plan):
        return [each for each in names if (each in apart) == group.is_for_storage] or names
    if edit.is_answered("switches"):
        return names
    to_clients = {e.name for e in plan.switches if e.uplink_cables}
    to_storage = set()
    was = edit.former("nodes", node.name)
    for each in port_groups(edit.before, was) if was and not to_clients.issuperset(names) else ():
        ends = {nic.switch for nic in each.nics if nic.switch in names}
        to_clients |= ends if each.purposes & TO_CLIENTS else set()
        to_storage |= ends if each.is_for_storage else set()
    wanted = to_clients if group.purposes & TO_CLIENTS else set(names) - (to_storage - to_clients)
    if group.is_for_storage:
        ports = (e for at, e in parts_at(plan, ARRAY_PORTS) if edit.is_entered(*at, "switch"))
        at_array = {each.switch for each in ports if each.network in group.networks}
        wanted = at_array or (to_storage if len(to_storage) > 1 else to_storage | to_clients)
    return [each for each in names if each in wanted] or names


@stage(
    f"storage/type networks/*/purposes {HBAS}/direct_cable {NICS}/direct_cable",
    f"{ARRAY_PORTS}/network",
    ARRAY_MODEL,
    writes=f"{ARRAY_PORTS}/network",
)
def array_ports(plan: Plan, edit: Edit) -> Plan:
    """Give each controller a port on every storage network, or its share of the direct cables."""
    is_designed = edit.designs(f"{ARRAY_PORTS}/name") or edit.designs("nodes/*/interfaces/*/via")
    is_other = edit.changed(plan, "storage/type") or _paths(plan) != _paths(edit.before)
    if (
        len(plan.storage.arrays) != 1
        or not is_designed
        or not (_paths(plan) or _paths(edit.before))
    ):
        return plan
    (array,) = plan.storage.arrays
    at, ports = ("storage", "arrays", array.name, "ports"), array.ports
    networks = [each.name for each in plan.networks_for(plan.storage.type or "")]
    carried_over = ("controller", "owned")
    if is_other and all(edit.owns(*at, each.name, ignoring=carried_over) for each in ports):
        known = {(each.name, each.network): each for each in ports}
        ports = tuple(
            known.get((each.name, each.network), each) for each in _usual_ports(plan, array)
        )
    elif is_other:
        ports = _extended_ports(
            array, list(_usual_ports(plan, array)), is_direct=has_direct_nics(plan)
        )
    new = with_value(plan, "storage/arrays/*/ports", ports)
    is_open = is_other or any(not e.network and edit.is_open(*at, e.name, "network") for e in ports)
    return with_array_ports(new, set(networks)) if is_open and not has_direct_nics(plan) else new


def _paths(plan: Plan) -> dict[str, int]:
    """Return the numbers that decide which ports the array needs. With fabrics, there are none."""
    networks = len(plan.networks_for(plan.storage.type or ""))
    controllers = len({port.controller for _, port in parts_at(plan, ARRAY_PORTS)})
    if plan.storage.type == "sas" or has_direct_hbas(plan):
        return {"cables": len(parts_at(plan, HBAS)), "controllers": controllers}
    if has_direct_nics(plan):
        return {"cables": networks, "controllers": controllers}
    if plan.storage.type in STORAGE:
        return {"networks": networks, "ports_per_network": _ports_per_network(plan)}
    return {}


def _ports_per_network(plan: Plan) -> int:
    """Return the number of ports that a controller has on each switched storage network."""
    has_several_networks = len(plan.networks_for(plan.storage.type or "")) > 1
    has_one_port = any(map(has_one_port_per_controller, plan.storage.arrays))
    return 1 if has_several_networks or has_one_port else len(SIDES)


def _usual_ports(plan: Plan, array: StorageArray) -> Iterator[ArrayPort]:
    controllers = list(dict.fromkeys(port.controller for port in array.ports))
    networks = [each.name for each in plan.networks_for(plan.storage.type or "")]
    for index, controller in enumerate(controllers):
        own: Sequence[str | None]
        if has_direct_nics(plan):
            own = networks[index :: len(controllers)] or [None]
        elif networks:
            own = networks * _ports_per_network(plan)
        else:
            cables = ceil(len(parts_at(plan, HBAS)) / len(controllers)) if _paths(plan) else 0
            cables = min(cables, MAX_SAS_PORTS) if plan.storage.type == "sas" else cables
            own = [None] * max(len(SIDES), cables)
        owned = False if controller in added_controllers(array) else None
        for number, network in enumerate(own):
            yield ArrayPort(
                name=f"{controller}{number}", controller=controller, network=network, owned=owned
            )


def _extended_ports(
    array: StorageArray, usual: Sequence[ArrayPort], *, is_direct: bool
) -> tuple[ArrayPort, ...]:
    """Keep the user's ports, and give each controller the networks that it lacks."""
    fitting = {(each.controller, each.network) for each in usual}
    ports = [  # A direct cable's network reaches only one controller.
        replace(e, network=None, address=None)
        if is_direct and (e.controller, e.network) not in fitting
        else e
        for e in array.ports
    ]
    for wanted in (each for each in usual if each.network):
        own = [each for each in ports if each.controller == wanted.controller]
        if any(each.network == wanted.network for each in own):
            continue
        if free := next((each for each in own if not each.network), None):
            ports[ports.index(free)] = replace(free, network=wanted.network)
        else:
            ports.append(replace(wanted, name=next_name(own[-1].name, (e.name for e in ports))))
    return tuple(ports)


@stage(
    SWITCHES,
    f"switches/* storage/type {ARRAY_PORTS}/network",
    ARRAY_MODEL,
    writes=f"{HBAS}/switch {ARRAY_PORTS}/switch",
)
def storage_cables(plan: Plan, edit: Edit) -> Plan:
    """Spread each node's HBAs and each controller's ports over the switches of their paths."""
    fabrics = switch_names(plan, "fibre_channel")
    was, now = ({len(node.hbas) for node in each.nodes} for each in (edit.before, plan))
    has_second = len(switch_names(edit.before, "fibre_channel")) == 1 < len(fabrics)
    if fabrics and (has_second or was.isdisjoint(now)):
        plan = unplugged(unplugged(plan, edit, HBAS), edit, ARRAY_PORTS)
    if _has_port_failover(plan) != _has_port_failover(edit.before):
        plan = unplugged(plan, edit, ARRAY_PORTS)

    def options(owner: Any, port: Hba | ArrayPort) -> list[str]:
        if port.network:
            return switches_of(plan, port.network)
        kind = port.kind if isinstance(port, Hba) else plan.type_of(owner)
        near = (e for e in fabrics if plan.switch_by_name[e.casefold()].site in (None, owner.site))
        return list(near) if kind in IN_FABRIC else []

    def cabled(key: str, at: Names, owner: Any) -> Any:
        ports = list(getattr(owner, key))
        for index, port in enumerate(ports):
            here, names = (*at, key, port.name), options(owner, port)
            is_astray = port.switch and port.switch not in names and edit.is_open(*here, "switch")
            is_new = (
                not port.switch
                and (edit.is_open(*here, "name") or has_new_type(plan, edit))
                and (edit.former(*here) != port or has_new_type(plan, edit))
                and edit.changed(plan, f"storage/type {HBAS} {ARRAY_PORTS}")
            )
            if names and (is_astray or is_new or _is_loose(here, port, plan, edit)):
                peers = [e for e in ports if key == "hbas" or e.controller == port.controller]
                used = [each.switch for each in peers if each.switch] or [e.switch for e in ports]
                ports[index] = replace(port, switch=min(names, key=used.count))
        return replace(owner, **{key: tuple(ports)})

    new = map_parts(plan, "nodes/*", partial(cabled, "hbas"))
    return map_parts(new, "storage/arrays/*", partial(cabled, "ports"))


def _has_port_failover(plan: Plan) -> bool:
    return any(map(has_port_failover, plan.storage.arrays))


@stage(f"{ARRAY_PORTS}/switch", ARRAY_MODEL)
def twin_cables(plan: Plan, edit: Edit) -> Plan:
    """Cable each standby port to another switch than the active port that it can replace."""

    def cabled(at: Names, port: ArrayPort) -> ArrayPort:
        active = twin_ports(with_expected_standby(plan.array_by_name[at[2].casefold()])).get(port)
        if active is None or active.switch != port.switch or edit.is_entered(*at, "switch_port"):
            return port
        others = (name for name in switches_of(plan, port.network) if name != active.switch)
        return edit.suggested(at, port, {"switch": next(others, port.switch)})

    return map_parts(plan, ARRAY_PORTS, cabled)


@stage(f"{HBAS}/kind {HBAS}/direct_cable {ARRAY_PORTS}/name storage/arrays/*/name")
def direct_hbas(plan: Plan, edit: Edit) -> Plan:
    """Cable each node to every controller, if the array has enough ports."""
    hbas = [
        at
        for at, hba in parts_at(plan, HBAS)
        if (hba.kind == "sas" or hba.direct_cable) and not hba.switch
    ]
    are_own = (
        (edit.is_open(*at, "name") or edit.is_answered("storage_cabling"))
        and not edit.is_entered(*at, "switch_port")
        for at in hbas
    )
    if len(plan.storage.arrays) != 1 or not all(are_own):
        return plan
    (array,) = plan.storage.arrays
    controllers = by_key((port.controller, port.name) for port in array.ports).values()
    ends = [f"{array.name} {name}" for names in zip(*controllers, strict=False) for name in names]
    cables = dict(zip(hbas, ends, strict=False)) if len(ends) >= len(hbas) else {}

    def cabled(at: Names, hba: Hba) -> Any:
        values = {"direct_cable": at in cables or None, "switch_port": cables.get(at)}
        return edit.suggested(at, hba, values, fill=True) if at in hbas else hba

    return map_parts(plan, HBAS, cabled)


@stage(
    f"nodes/*/name {NICS}/name {NICS}/switch_port {NICS}/direct_cable",
    f"{ARRAY_PORTS}/name storage/arrays/*/name",
)
def direct_nics(plan: Plan, edit: Edit) -> Plan:
    """Name the other end of each direct cable, which is the only other port on its network."""
    if not (has_direct_nics(plan) and (edit.designs(f"{NICS}/switch_port") or edit.answers)):
        return plan
    on_nodes = (
        (e.network.name, (e.node.name, nic.name))
        for e in plan.connections
        for nic in e.nics
        if nic.direct_cable
    )
    on_arrays = ((port.network, (at[2], port.name)) for at, port in parts_at(plan, ARRAY_PORTS))
    cables = (ends for ends in by_key((*on_nodes, *on_arrays)).values() if len(ends) == 2)
    far = {near: " ".join(other) for ends in cables for near, other in permutations(ends)}

    def cabled(at: Names, nic: Nic) -> Nic:
        end = far.get((at[1], nic.name))
        return edit.suggested(at, nic, {"switch_port": end}, fill=True) if end else nic

    return map_parts(plan, NICS, cabled)


@stage(
    SWITCHES, *(f"{e}/switch_port" for e in PORTS), writes=f"{NICS}/switch_port {HBAS}/switch_port"
)
def switch_ports(plan: Plan, edit: Edit) -> Plan:
    """Give a free port to each cable that is new on its switch, or whose port is taken."""
    ends = [each for pattern in PORTS for each in parts_at(plan, pattern)]
    given = dict(each for pattern in PORTS for each in parts_at(edit.after, f"{pattern}/switch"))
    moved = {at for at, port in ends if port.switch != given.get((*at, "switch"))}
    taken: defaultdict[str | None, list[str]] = defaultdict(list)
    for node in plan.nodes:
        taken[node.management_switch] += filter(None, [node.management_switch_port])

    def rank(at: Names, port: Any) -> int:
        """Rank the claims to a port: entered ones, those that were there, and then the rest."""
        if at not in moved and edit.is_entered(*at, "switch_port"):
            return 0
        return 1 if edit.former(*at, "switch") == port.switch else 2

    ports: dict[Names, str | None] = {}
    for at, port in sorted((e for e in ends if e[1].switch_port), key=lambda e: rank(*e)):
        is_unplugged = not (port.switch or getattr(port, "direct_cable", None))
        if rank(at, port) and (is_unplugged or port.switch_port in taken[port.switch]):
            ports[at] = None
        taken[port.switch].append(port.switch_port)
    for at, port in (each for each in ends if each[1].switch):
        is_open = at[0] == "nodes" and (at in moved or edit.may_fill(*at, "switch_port"))
        if at in ports or (is_open and not port.switch_port):
            known = taken[port.switch]
            known.append(next_name(known[0] if known and not known[0].isdigit() else "0", known))
            ports[at] = known[-1]
    for pattern in PORTS if ports else ():
        plan = map_parts(plan, f"{pattern}/switch_port", lambda at, old: ports.get(at[:-1], old))
    return plan


STAGES = (
    nic_cables,
    array_ports,
    storage_cables,
    twin_cables,
    direct_hbas,
    direct_nics,
    switch_ports,
)
