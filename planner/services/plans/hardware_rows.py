"""Derives the rows of the hardware models from a plan document, as plain column values."""

from dataclasses import replace
from typing import Any, NamedTuple, get_args

from planner.engine.core.hardware.host_ports import vm_switches
from planner.engine.core.paths import path
from planner.engine.core.plan import Plan
from planner.engine.rules.base import Problem
from planner.engine.rules.checks.nodes.certification import (
    certified_for_another_version,
    not_certified,
    not_looked_up,
)
from planner.engine.schema import Certification, Hba, Nic, Node, StorageArray
from planner.engine.schema.fields import Purpose

MAX_INTEGER = 2**31 - 1  # the limit of an integer column, which plan fields do not have
Columns = dict[str, Any]
# ``is_certified`` by component path: False, or None if unknown. Certified components are absent.
Doubts = dict[str, bool | None]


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
    if _network_purposes(old) != _network_purposes(new) or vm_switches(old) != vm_switches(new):
        return True  # These decide the traffic roles.
    with_unrecorded_changes = replace(old, vms=new.vms, assumed=new.assumed, networks=new.networks)
    return with_unrecorded_changes != new


def _network_purposes(plan: Plan) -> list[tuple[str, tuple[Purpose, ...]]]:
    return [(network.name, network.purposes) for network in plan.networks]


def hardware_rows(plan: Plan) -> HardwareRows:
    """Return the column values for a plan's nodes, NICs, HBAs and storage."""
    doubts = _certification_doubts(plan)
    nodes = [_node_rows(plan, node, doubts) for node in plan.nodes]
    return HardwareRows(nodes, _storage_rows(plan, doubts))


def _node_rows(plan: Plan, node: Node, doubts: Doubts) -> NodeRows:
    roles = _traffic_roles(plan, node)
    nics = []
    for nic in node.nics:
        columns = _component_columns(nic, path("nodes", node.name, "nics", nic.name), doubts)
        columns |= _copy_fields(nic, "speed_gbps", "driver")
        nic_roles = tuple(role for role in get_args(Purpose) if (nic.name, role) in roles)
        nics.append(NicRows(columns, nic_roles))
    hbas = []
    for hba in node.hbas:
        columns = _component_columns(hba, path("nodes", node.name, "hbas", hba.name), doubts)
        columns |= _copy_fields(hba, "kind", "speed_gbps", "driver", "wwpn", "address")
        hbas.append(columns)
    columns = _component_columns(node, path("nodes", node.name), doubts) | _node_columns(node)
    return NodeRows(columns, nics, hbas)


def _storage_rows(plan: Plan, doubts: Doubts) -> list[Columns]:
    """Return a row for each array, and one for the plan's storage type if no array provides it."""
    rows = []
    for array in plan.storage.arrays:
        columns = _component_columns(array, path("storage", "arrays", array.name), doubts)
        columns |= _copy_fields(array, "vendor", "owned", "single_subnet", "standby_controller")
        columns["type"] = plan.type_of(array)
        rows.append(columns)
    if plan.storage.type and not plan.arrays_of(plan.storage.type):
        rows.append({"name": "", "type": plan.storage.type, "is_array": False})
    return rows


def _component_columns(
    part: Node | Nic | Hba | StorageArray, part_path: str, doubts: Doubts
) -> Columns:
    certification = part.certification or Certification()
    return {
        **_copy_fields(part, "name", "model", "firmware"),
        "certification_status": certification.status,
        "certification_windows_server": certification.windows_server,
        "certification_checked_on": certification.checked_on,
        "is_certified": doubts.get(part_path, True),
    }


def _copy_fields(part: object, *names: str) -> Columns:
    return {name: getattr(part, name) for name in names}


def _node_columns(node: Node) -> Columns:
    processor = node.processor
    return {
        **_copy_fields(node, "vendor", "serial", "management_address", "memory_gib", "owned"),
        "processor_vendor": processor.vendor,
        "processor_model": processor.model,
        "processor_sockets": _fit_integer(processor.sockets),
        "processor_cores_per_socket": _fit_integer(processor.cores_per_socket),
    }


def _fit_integer(value: int | None) -> int | None:
    """Return a number if a column can hold it, so that a typing error cannot fail the save."""
    return value if value is None or value <= MAX_INTEGER else None


def _certification_doubts(plan: Plan) -> Doubts:
    """Return the components for which a certification rule reports a problem or a question."""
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
    roles: set[tuple[str, Purpose]] = set()
    for connection in plan.connections_by_node[node.name.casefold()]:
        for role in connection.network.purposes:
            if role != "vm" or not plan.virtual_switches:
                roles.update((nic.name, role) for nic in connection.nics)
    for switch in vm_switches(plan):
        uplinks = plan.nics_below(node, switch.name).nics
        roles.update((nic.name, "vm") for nic in uplinks)
    return roles
