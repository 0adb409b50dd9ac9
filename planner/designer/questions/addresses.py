"""Reads and writes the answers about the networks' VLANs, subnets and addresses."""

from __future__ import annotations

import re
from dataclasses import replace
from ipaddress import ip_address, ip_network
from itertools import count
from typing import TYPE_CHECKING, Any, NamedTuple

from planner.analysis.network_layout.networks import free_name
from planner.analysis.network_layout.proposed_addresses import ENDS
from planner.core.assumptions import is_assumed
from planner.core.formatting import and_list
from planner.core.grouping import by_key
from planner.core.paths import Names, map_parts, parts_at, path, pattern_of
from planner.core.plan import Plan
from planner.designer.assumptions import assume, assume_changes, with_entered
from planner.designer.questions.answer_checks import subnet_fault, vlan_fault
from planner.designer.questions.question import AnswersError
from planner.designer.stages.addresses import is_host, lan_of
from planner.designer.wiring import VM_NETWORK, with_networks
from planner.schema import Network
from planner.schema.fields import normalize_address, normalize_subnet

if TYPE_CHECKING:
    from planner.designer.questions.answers import Answers

SHORT_ADDRESS = re.compile(r"(?:\.\d{1,3}){1,3}|\d{1,3}")


class Numbering(NamedTuple):
    """What the user entered about a network. The LAN's VLAN and subnet are answers of their own."""

    name: str
    vlan: int | None = None
    subnet: str | None = None
    first_address: str | None = None  # of the first node on the network


def dns_servers(plan: Plan) -> tuple[str, ...]:
    return plan.directory.dns_servers or getattr(lan_of(plan), "dns_servers", ())


def with_dns_servers(plan: Plan, answers: Answers) -> Plan:
    """Return the plan with new DNS servers wherever it lists the domain's."""
    old, new = dns_servers(plan), answers.dns_servers
    plan = map_parts(
        plan, "networks/*/dns_servers", lambda _, servers: new if servers == old != () else servers
    )
    return replace(plan, directory=replace(plan.directory, dns_servers=new))


def with_lan_subnet(plan: Plan, answers: Answers) -> Plan:
    return _with_subnet(plan, plan.networks_for("management")[0], normalize_subnet(answers.subnet))


def _with_subnet(plan: Plan, network: Network, subnet: str) -> Plan:
    """Move a network with its entered addresses. The designer replaces those that do not fit."""
    old, new = ip_network(network.subnet or subnet), ip_network(subnet)
    ends = (part for pattern in (*ENDS, "nodes/*/hbas/*") for part in parts_at(plan, pattern))
    places = {(*value_path, "address") for value_path, end in ends if end.network == network.name}
    places.add(("networks", network.name, "gateway"))
    unfit = []

    def moved(value_path: Names, address: str | None) -> str | None:
        is_entered = value_path in places and not is_assumed(plan, *value_path)
        if not (is_entered and address and is_host(address, old)) or is_host(address, new):
            return address
        if (number := int(ip_address(address)) - int(old.network_address)) < new.num_addresses - 1:
            return str(new[number])
        unfit.append((pattern_of(Plan, value_path), path(*value_path)))
        return address

    changed = map_parts(
        plan,
        "networks/*",
        lambda _, other: replace(other, subnet=subnet) if other is network else other,
    )
    for field in {pattern_of(Plan, names) for names in places}:
        changed = map_parts(changed, field, moved)
    return assume(changed, by_key(unfit))


def with_gateway(plan: Plan, answers: Answers) -> Plan:
    lan = plan.networks_for("management")[0]
    gateway = answers.gateway and _host_address(
        answers.gateway, lan.subnet or answers.subnet, "gateway"
    )
    return with_entered(plan, {("networks", lan.name, "gateway"): gateway or None})


def _host_address(text: str, subnet: str, answer: str, part: tuple[str, str] | None = None) -> str:
    """Return an address in full, or raise ``AnswersError``. Its end is enough, as in ".11"."""
    network = ip_network(subnet)
    if network.version == 4 and SHORT_ADDRESS.fullmatch(text):
        end = text.lstrip(".").split(".")
        text = ".".join([*str(network.network_address).split(".")[: -len(end)], *end])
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
    connected = (
        network for network in plan.networks if plan.connections_by_network[network.name.casefold()]
    )
    return tuple(_numbering(plan, network) for network in connected)


def _numbering(plan: Plan, network: Network) -> Numbering:
    value_path, address = _first_address(plan, network)
    keys = () if network is lan_of(plan) else ("vlan", "subnet")
    entered = {
        key: getattr(network, key)
        for key in keys
        if not is_assumed(plan, "networks", network.name, key)
    }
    first = (
        shortened(address, network.subnet)
        if address and not is_assumed(plan, *value_path)
        else None
    )
    return Numbering(network.name, first_address=first, **entered)


def shortened(address: str, subnet: str | None) -> str:
    """Return the end of an address, which stays true when its network moves to another subnet."""
    start, _, end = address.rpartition(".")
    return f".{end}" if start and (subnet or "").startswith(f"{start}.") else address


def _first_address(plan: Plan, network: Network) -> tuple[Names, str | None]:
    first = plan.connections_by_network[network.name.casefold()][0]
    return (
        "nodes",
        first.node.name,
        "interfaces",
        first.interface.network,
        "address",
    ), first.interface.address


def with_numberings(plan: Plan, answers: Answers) -> Plan:
    for network, old_numbering, now in _rows(plan, answers):
        if now.vlan != old_numbering.vlan:
            if message := vlan_fault(now.vlan):
                raise AnswersError("networks", message, (now.name, "vlan"))
            plan = with_entered(plan, {("networks", network, "vlan"): now.vlan})
        if now.subnet != old_numbering.subnet:
            plan = _with_entered_subnet(plan, plan.network_by_name[network.casefold()], now)
        if now.first_address != old_numbering.first_address:
            plan = _with_first_address(plan, plan.network_by_name[network.casefold()], now)
    return plan


def _with_entered_subnet(plan: Plan, network: Network, entered: Numbering) -> Plan:
    value_path = ("networks", network.name, "subnet")
    if not entered.subnet:
        return with_entered(plan, {value_path: None})
    ends = sum(
        endpoint.network == network.name
        for pattern in ENDS
        for _, endpoint in parts_at(plan, pattern)
    )
    if message := subnet_fault(entered.subnet, ends):
        raise AnswersError("networks", message, (entered.name, "subnet"))
    subnet = normalize_subnet(entered.subnet)
    return with_entered(_with_subnet(plan, network, subnet), {value_path: subnet})


def _with_first_address(plan: Plan, network: Network, entered: Numbering) -> Plan:
    place, part = _first_address(plan, network)[0], (entered.name, "first_address")
    if not entered.first_address:
        return with_entered(plan, {place: None})
    if not (subnet := network.subnet):
        raise AnswersError("networks", "Enter the network's subnet too.", part)
    first = ip_address(_host_address(entered.first_address, subnet, "networks", part))
    # A node's second port on the network follows the first ports of all nodes.
    series = (
        _host_address(str(first + offset), subnet, "networks", part)
        for offset in count(0, len(plan.nodes))
    )
    plan = with_entered(plan, {place: str(first)})
    return map_parts(
        plan,
        pattern_of(Plan, place),
        lambda value_path, old: next(series) if value_path == place else old,
    )


def _rows(plan: Plan, answers: Answers) -> list[tuple[str, Numbering, Numbering]]:
    """Return each answered network's name, with its present numbering and the new one."""
    present = numberings(plan)
    by_name = {name_key(numbering.name): numbering for numbering in present} | {
        numbering.name: numbering for numbering in present
    }
    rows = []
    for network in answers.networks:
        if old_numbering := by_name.get(network.name) or by_name.get(name_key(network.name)):
            rows.append((old_numbering.name, old_numbering, network))
        elif network != Numbering(network.name):
            names = and_list([numbering.name for numbering in present])
            message = f"This design has no network “{network.name}”. Its networks are {names}."
            raise AnswersError("networks", message, (network.name, "subnet"))
    return rows


def name_key(name: str) -> str:
    """Return a key by which "iSCSI A" and "iscsi-a" are the same name."""
    return re.sub(r"[\W_]", "", name.casefold())


def _vm_network(plan: Plan) -> Network | None:
    """Return the network that VMs are on by default, unless they share it with the hosts."""
    return next(
        (network for network in plan.networks_for("vm")[:1] if network.purposes == ("vm",)), None
    )


def vm_vlan(plan: Plan) -> int | None:
    network = _vm_network(plan)
    return (
        network.vlan if network and not is_assumed(plan, "networks", network.name, "vlan") else None
    )


def with_vm_vlan(plan: Plan, answers: Answers) -> Plan:
    """Give the VMs a network of their own, or put them back on the LAN."""
    lan, vm_network = lan_of(plan), _vm_network(plan)
    if lan is None or answers.vm_vlan == vm_vlan(plan):
        return plan
    is_shared = any(
        connection.virtual_switch in plan.virtual_switches[:1]
        for connection in plan.connections_by_network[lan.name.casefold()]
    )
    vlan = lan.vlan if answers.vm_vlan is None else answers.vm_vlan
    name = vm_network.name if vm_network else free_name(VM_NETWORK, plan.network_by_name)
    for_hosts: Any = tuple(purpose for purpose in lan.purposes if purpose != "vm")
    if answers.vm_vlan is None and is_shared:
        first = [replace(lan, purposes=(*for_hosts, "vm"))]
    else:
        first = [
            replace(lan, purposes=for_hosts),
            replace(vm_network or Network(name=name, purposes=("vm",)), vlan=vlan),
        ]
    new = with_networks(
        plan, [*first, *(network for network in plan.networks if network not in (lan, vm_network))]
    )
    value_path, former = ("networks", name, "vlan"), (vm_network or lan).vlan
    new = assume(assume_changes(plan, new), {pattern_of(Plan, value_path): [path(*value_path)]})
    new = map_parts(new, "vms/*/nics/*/vlan", lambda _, old: vlan if old == former else old)
    return new if answers.vm_vlan is None else with_entered(new, {value_path: vlan})
