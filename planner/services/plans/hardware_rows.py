"""Derives the rows of the hardware models from a plan document, as plain column values."""

from collections.abc import Iterator
from dataclasses import replace
from typing import Any, NamedTuple, get_args

from planner.core.host_ports import vm_switches
from planner.core.paths import path
from planner.core.plan import Plan
from planner.rules.base import Problem
from planner.rules.checks.nodes.certification import (
    certified_for_another_version,
    not_certified,
    not_looked_up,
)
from planner.schema import Certification, Hba, Nic, Node, StorageArray
from planner.schema.fields import Purpose

MAX_INTEGER = 2**31 - 1  # the limit of an integer column, which plan fields do not have
Columns = dict[str, Any]


class NicRows(NamedTuple):
    """The columns of a NIC, and its traffic roles."""

    columns: Columns
    roles: tuple[Purpose, ...]


class NodeRows(NamedTuple):
    """The columns of a node and of its ports."""

    columns: Columns
    nics: list[NicRows]
    hbas: list[Columns]


class HardwareRows(NamedTuple):
    """Everything that the hardware models record about a plan."""

    nodes: list[NodeRows]
    storage: list[Columns]


def may_change_rows(old: Plan, new: Plan) -> bool:
    """Return False if only VMs, assumptions or network settings differ, which no row records."""
    old_networks, new_networks = (
        ([(network.name, network.purposes) for network in plan.networks], vm_switches(plan))
        for plan in (old, new)
    )
    return (
        old_networks != new_networks
        or replace(old, vms=new.vms, assumed=new.assumed, networks=new.networks) != new
    )


def hardware_rows(plan: Plan) -> HardwareRows:
    """Return the column values for a plan's nodes, NICs, HBAs and storage."""
    doubts = _certification_doubts(plan)

    def common(part: Node | Nic | Hba | StorageArray, *subject: str) -> Columns:
        certification = part.certification or Certification()
        return {
            **_copy(part, "name", "model", "firmware"),
            "certification_status": certification.status,
            "certification_windows_server": certification.windows_server,
            "certification_checked_on": certification.checked_on,
            "is_certified": doubts.get(path(*subject, part.name), True),
        }

    def node_rows(node: Node) -> NodeRows:
        roles = _traffic_roles(plan, node)
        nics = [
            NicRows(
                common(nic, "nodes", node.name, "nics") | _copy(nic, "speed_gbps", "driver"),
                tuple(role for role in get_args(Purpose) if (nic.name, role) in roles),
            )
            for nic in node.nics
        ]
        hbas = [
            common(hba, "nodes", node.name, "hbas")
            | _copy(hba, "kind", "speed_gbps", "driver", "wwpn", "address")
            for hba in node.hbas
        ]
        return NodeRows(common(node, "nodes") | _node_columns(node), nics, hbas)

    storage = [
        common(array, "storage", "arrays")
        | _copy(array, "vendor", "owned", "single_subnet", "standby_controller")
        | {"type": plan.type_of(array)}
        for array in plan.storage.arrays
    ]
    if plan.storage.type and not plan.arrays_of(plan.storage.type):
        storage.append({"name": "", "type": plan.storage.type, "is_array": False})
    return HardwareRows([node_rows(node) for node in plan.nodes], storage)


def _copy(part: object, *names: str) -> Columns:
    return {name: getattr(part, name) for name in names}


def _node_columns(node: Node) -> Columns:
    processor = node.processor
    return {
        **_copy(node, "vendor", "serial", "management_address", "memory_gib", "owned"),
        "processor_vendor": processor.vendor,
        "processor_model": processor.model,
        "processor_sockets": _fit_integer(processor.sockets),
        "processor_cores_per_socket": _fit_integer(processor.cores_per_socket),
    }


def _fit_integer(value: int | None) -> int | None:
    """Return a number if a column can hold it, so that a typing error cannot fail the save."""
    return value if value is None or value <= MAX_INTEGER else None


def _certification_doubts(plan: Plan) -> dict[str, bool | None]:
    """Map the path of each component that the certification rules do not pass to the reason.

    The reason is False if the component is not certified, and None if that is an open question.
    """
    return {
        result.subject: False if isinstance(result, Problem) else None
        for rule in (not_looked_up, certified_for_another_version, not_certified)
        for result in rule(plan)
    }


def _traffic_roles(plan: Plan, node: Node) -> set[tuple[str, Purpose]]:
    """Return a (NIC name, role) pair for each kind of traffic on each of a node's NICs.

    A NIC has the roles of the networks that the host reaches through it. VM traffic is the
    exception: once a plan has virtual switches, it runs only over those that VMs use.
    """
    roles = {
        (nic.name, role)
        for connection in plan.connections_by_node[node.name.casefold()]
        for role in connection.network.purposes
        if role != "vm" or not plan.virtual_switches
        for nic in connection.nics
    }
    return roles | {(nic.name, "vm") for nic in _external_uplinks(plan, node)}


def _external_uplinks(plan: Plan, node: Node) -> Iterator[Nic]:
    for switch in vm_switches(plan):
        yield from plan.nics_below(node, switch.name)[0]
