"""Reads and writes the answers about the networks' VLANs, subnets and addresses."""

from __future__ import annotations

import re
from collections.abc import Iterator
from dataclasses import replace
from ipaddress import ip_address, ip_network
from itertools import count
from typing import TYPE_CHECKING, Any, NamedTuple

from planner.engine.analysis.network_layout.networks import free_name
from planner.engine.analysis.network_layout.proposed_addresses import ENDPOINT_PATTERNS
from planner.engine.core.editing.assumptions import is_assumed
from planner.engine.core.paths import Names, map_parts, parts_at, pattern_of
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import and_list
from planner.engine.designer.assumptions import assume_changes, assume_values, with_entered
from planner.engine.designer.networks.wiring import VM_NETWORK, is_named_after_vlan, with_networks
from planner.engine.designer.questions.answer_checks import subnet_fault, vlan_fault
from planner.engine.designer.questions.question import AnswersError
from planner.engine.designer.stages.addresses import is_host
from planner.engine.designer.stages.networks import lan_of
from planner.engine.schema import Network
from planner.engine.schema.fields import normalize_address, normalize_subnet

if TYPE_CHECKING:
    from planner.engine.designer.questions.answers import Answers

SHORT_ADDRESS = re.compile(r"(?:\.\d{1,3}){1,3}|\d{1,3}")


class Numbering(NamedTuple):
    """What the user entered about a network. The LAN's VLAN and subnet are answers of their own."""

    name: str
    vlan: int | None = None
    subnet: str | None = None
    first_address: str | None = None  # of the first node on the network


def dns_servers(plan: Plan) -> tuple[str, ...]:
    if plan.directory.dns_servers:
        return plan.directory.dns_servers
    lan = lan_of(plan)
    return lan.dns_servers if lan else ()


def with_dns_servers(plan: Plan, answers: Answers) -> Plan:
    """Return the plan with new DNS servers wherever it lists the domain's."""
    old_servers = dns_servers(plan)

    def update(_: Names, servers: tuple[str, ...]) -> tuple[str, ...]:
        return answers.dns_servers if servers and servers == old_servers else servers

    plan = map_parts(plan, "networks/*/dns_servers", update)
    return replace(plan, directory=replace(plan.directory, dns_servers=answers.dns_servers))


def with_lan_subnet(plan: Plan, answers: Answers) -> Plan:
    lan = plan.networks_for("management")[0]
    return _move_network(plan, lan, normalize_subnet(answers.subnet))


def _move_network(plan: Plan, network: Network, subnet: str) -> Plan:
    """Give a network another subnet, in which its entered addresses keep their host numbers.

    An address that does not fit is marked as assumed, so that the designer replaces it.
    """
    old_subnet = ip_network(network.subnet or subnet)
    new_subnet = ip_network(subnet)
    entered_paths = {
        names for names in _address_paths(plan, network) if not is_assumed(plan, *names)
    }
    out_of_range = []

    def move_address(names: Names, address: str | None) -> str | None:
        if not address or names not in entered_paths:
            return address
        if is_host(address, new_subnet) or not is_host(address, old_subnet):
            return address
        host_number = int(ip_address(address)) - int(old_subnet.network_address)
        if host_number < new_subnet.num_addresses - 1:
            return str(new_subnet[host_number])
        out_of_range.append(names)
        return address

    moved_network = replace(network, subnet=subnet)
    networks = tuple(moved_network if other is network else other for other in plan.networks)
    plan = replace(plan, networks=networks)
    for field in {pattern_of(Plan, names) for names in entered_paths}:
        plan = map_parts(plan, field, move_address)
    return assume_values(plan, out_of_range)


def _address_paths(plan: Plan, network: Network) -> Iterator[Names]:
    yield "networks", network.name, "gateway"
    for pattern in (*ENDPOINT_PATTERNS, "nodes/*/hbas/*"):
        for names, endpoint in parts_at(plan, pattern):
            if endpoint.network == network.name:
                yield (*names, "address")


def with_gateway(plan: Plan, answers: Answers) -> Plan:
    lan = plan.networks_for("management")[0]
    gateway = None
    if answers.gateway:
        gateway = _host_address(answers.gateway, lan.subnet or answers.subnet, "gateway")
    return with_entered(plan, {("networks", lan.name, "gateway"): gateway})


def _host_address(text: str, subnet: str, answer: str, part: tuple[str, str] | None = None) -> str:
    """Return an address in full, or raise ``AnswersError``. Its end is enough, as in ".11"."""
    network = ip_network(subnet)
    if network.version == 4 and SHORT_ADDRESS.fullmatch(text):
        last_octets = text.lstrip(".").split(".")
        first_octets = str(network.network_address).split(".")[: -len(last_octets)]
        text = ".".join(first_octets + last_octets)
    try:
        address = normalize_address(text)
    except ValueError as error:
        raise AnswersError(answer, f"{text} {error}.", part) from None
    if not is_host(address, network):
        message = (
            f"{address} is not a valid host address in {subnet}. Enter the subnet that it belongs "
            "to, or correct the address."
        )
        raise AnswersError(answer, message, part)
    return address


def numberings(plan: Plan) -> tuple[Numbering, ...]:
    """Return what is entered about each network that the nodes are connected to."""
    return tuple(
        _numbering(plan, network)
        for network in plan.networks
        if plan.connections_by_network[network.name.casefold()]
    )


def _numbering(plan: Plan, network: Network) -> Numbering:
    entered_values: dict[str, Any] = {}
    if network is not lan_of(plan):
        for field in ("vlan", "subnet"):
            if not is_assumed(plan, "networks", network.name, field):
                entered_values[field] = getattr(network, field)
    address_path, address = _first_address(plan, network)
    if address and not is_assumed(plan, *address_path):
        entered_values["first_address"] = shortened(address, network.subnet)
    return Numbering(network.name, **entered_values)


def shortened(address: str, subnet: str | None) -> str:
    """Return the end of an address, which stays true when its network moves to another subnet."""
    prefix, _, last_octet = address.rpartition(".")
    if prefix and subnet and subnet.startswith(f"{prefix}."):
        return f".{last_octet}"
    return address


def _first_address(plan: Plan, network: Network) -> tuple[Names, str | None]:
    """Return the path and the value of the first node's address on a network."""
    connection = plan.connections_by_network[network.name.casefold()][0]
    names = ("nodes", connection.node.name, "interfaces", connection.interface.network, "address")
    return names, connection.interface.address


def with_numberings(plan: Plan, answers: Answers) -> Plan:
    for old, new in _match_numberings(plan, answers):
        if new.vlan != old.vlan:
            if message := vlan_fault(new.vlan):
                raise AnswersError("networks", message, (new.name, "vlan"))
            plan = with_entered(plan, {("networks", old.name, "vlan"): new.vlan})
        if new.subnet != old.subnet:
            plan = _with_entered_subnet(plan, plan.network_by_name[old.name.casefold()], new)
        if new.first_address != old.first_address:
            plan = _with_first_address(plan, plan.network_by_name[old.name.casefold()], new)
    return plan


def _with_entered_subnet(plan: Plan, network: Network, entered: Numbering) -> Plan:
    subnet_path = ("networks", network.name, "subnet")
    if not entered.subnet:
        return with_entered(plan, {subnet_path: None})
    endpoints = [
        endpoint for pattern in ENDPOINT_PATTERNS for _, endpoint in parts_at(plan, pattern)
    ]
    address_count = sum(endpoint.network == network.name for endpoint in endpoints)
    if message := subnet_fault(entered.subnet, address_count):
        raise AnswersError("networks", message, (entered.name, "subnet"))
    subnet = normalize_subnet(entered.subnet)
    return with_entered(_move_network(plan, network, subnet), {subnet_path: subnet})


def _with_first_address(plan: Plan, network: Network, entered: Numbering) -> Plan:
    address_path, _ = _first_address(plan, network)
    if not entered.first_address:
        return with_entered(plan, {address_path: None})
    cell = (entered.name, "first_address")
    subnet = network.subnet
    if not subnet:
        raise AnswersError("networks", "Enter the network's subnet too.", cell)
    first_address = ip_address(_host_address(entered.first_address, subnet, "networks", cell))
    plan = with_entered(plan, {address_path: str(first_address)})

    # If the node has two ports on this network, both have that address now, because they share a
    # path. With three nodes, they get .11 and .14, leaving .12 and .13 to the others.
    offsets = count(step=len(plan.nodes))

    def number_port(names: Names, address: str | None) -> str | None:
        if names != address_path:
            return address
        return _host_address(str(first_address + next(offsets)), subnet, "networks", cell)

    return map_parts(plan, pattern_of(Plan, address_path), number_port)


def wrapped_series(plan: Plan) -> dict[str, str]:
    """Return a message for each network whose nodes do not fit after the entered first address."""
    messages = {}
    for numbering in numberings(plan):
        first, *others = plan.connections_by_network[numbering.name.casefold()]
        start = first.interface.address
        if not (numbering.first_address and start):
            continue
        for other in others:
            address = other.interface.address
            names = ("nodes", other.node.name, "interfaces", other.interface.network, "address")
            if (
                address
                and is_assumed(plan, *names)
                and int(ip_address(address)) < int(ip_address(start))
            ):
                messages[numbering.name] = (
                    f"The subnet has too few free addresses after {start}, so {other.node.name} "
                    f"gets {address}. Enter a lower address for the first node."
                )
                break
    return messages


def _match_numberings(plan: Plan, answers: Answers) -> list[tuple[Numbering, Numbering]]:
    """Return the old and the new numbering of each network in the answer.

    An exact name takes precedence over one that differs in case or punctuation.
    """
    old_numberings = numberings(plan)
    by_name = {name_key(numbering.name): numbering for numbering in old_numberings}
    by_name |= {numbering.name: numbering for numbering in old_numberings}
    pairs = []
    for new in answers.networks:
        old = by_name.get(new.name) or by_name.get(name_key(new.name))
        has_values = new != Numbering(new.name)
        if old:
            pairs.append((old, new))
        elif has_values:
            names = and_list(numbering.name for numbering in old_numberings)
            message = f"This design has no network “{new.name}”. Its networks are {names}."
            raise AnswersError("networks", message, (new.name, "subnet"))
    return pairs


def name_key(name: str) -> str:
    """Return a key by which "iSCSI A" and "iscsi-a" are the same name."""
    return re.sub(r"[\W_]", "", name.casefold())


def _vm_network(plan: Plan) -> Network | None:
    """Return the network that VMs are on by default, unless they share it with the hosts."""
    networks = plan.networks_for("vm")
    return networks[0] if networks and networks[0].purposes == ("vm",) else None


def vm_vlan(plan: Plan) -> int | None:
    network = _vm_network(plan)
    if network is None or is_assumed(plan, "networks", network.name, "vlan"):
        return None
    return network.vlan


def with_vm_vlan(plan: Plan, answers: Answers) -> Plan:
    """Give the VMs a network of their own, or put them back on the LAN."""
    lan = lan_of(plan)
    if lan is None or answers.vm_vlan == vm_vlan(plan):
        return plan
    wants_own_vlan = answers.vm_vlan is not None
    vm_network = _vm_network(plan)
    old_vlan = (vm_network or lan).vlan
    new_vlan = answers.vm_vlan if wants_own_vlan else lan.vlan
    if vm_network is None:
        vm_network = Network(name=free_name(VM_NETWORK, plan.network_by_name), purposes=("vm",))

    host_purposes: Any = tuple(purpose for purpose in lan.purposes if purpose != "vm")
    # The VMs can share the LAN's network only if the hosts reach it through the same switch.
    if wants_own_vlan or not _is_on_vm_switch(plan, lan):
        networks = [replace(lan, purposes=host_purposes), replace(vm_network, vlan=new_vlan)]
    else:
        networks = [replace(lan, purposes=(*host_purposes, "vm"))]
    networks += [network for network in plan.networks if network not in (lan, vm_network)]
    plan = assume_changes(plan, with_networks(plan, networks))

    plan = _move_vms_to_vlan(plan, old_vlan, new_vlan)
    vlan_path = ("networks", vm_network.name, "vlan")
    plan = assume_values(plan, [vlan_path])
    return with_entered(plan, {vlan_path: new_vlan}) if wants_own_vlan else plan


def more_vm_vlans(plan: Plan) -> tuple[int, ...]:
    return (
        tuple(network.vlan or 0 for network in _more_vm_networks(plan))
        if vm_vlan(plan) is not None
        else ()
    )


def _more_vm_networks(plan: Plan) -> list[Network]:
    """Return the VM networks whose VLAN was entered after that of the default one."""
    return [
        network
        for network in plan.networks_for("vm")[1:]
        if is_named_after_vlan(network) and not is_assumed(plan, "networks", network.name, "vlan")
    ]


def with_more_vm_vlans(plan: Plan, answers: Answers) -> Plan:
    """Provide a network for each further VLAN, and remove those that are no longer listed."""
    vlans = answers.more_vm_vlans
    removed = [network for network in _more_vm_networks(plan) if network.vlan not in vlans]
    networks = [network for network in plan.networks if network not in removed]
    network_by_vlan = {network.vlan: network for network in plan.networks_for("vm")}
    entered_values: dict[Names, Any] = {}
    for vlan in vlans:
        if message := vlan_fault(vlan):
            raise AnswersError("vm_vlan", message)
        network = network_by_vlan.get(vlan)
        if network is None:
            name = free_name(f"{VM_NETWORK}-{vlan}", plan.network_by_name)
            network = Network(name=name, purposes=("vm",), vlan=vlan)
            networks.append(network)
        entered_values["networks", network.name, "vlan"] = vlan
    return with_entered(assume_changes(plan, with_networks(plan, networks)), entered_values)


def _move_vms_to_vlan(plan: Plan, old: int | None, new: int | None) -> Plan:
    return map_parts(plan, "vms/*/nics/*/vlan", lambda _, vlan: new if vlan == old else vlan)


def _is_on_vm_switch(plan: Plan, network: Network) -> bool:
    """Return whether the hosts reach a network through the VMs' virtual switch, the first one."""
    connections = plan.connections_by_network[network.name.casefold()]
    return any(connection.virtual_switch in plan.virtual_switches[:1] for connection in connections)
