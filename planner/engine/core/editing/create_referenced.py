"""Creates the objects that a plan refers to but does not contain, inferring their values.

A *kind* names the list that an object belongs in, such as ``switches``. A NIC of the kind ``nics``
is added to every node, and one of the kind ``own_nics`` only to the nodes that refer to it.
"""

from collections.abc import Collection, Mapping
from dataclasses import replace
from typing import Any

from planner.engine.core.paths import field_position, part_at
from planner.engine.core.plan import Plan
from planner.engine.core.references import ReferenceFault, reference_faults
from planner.engine.schema import (
    ArrayPort,
    ClusterAddress,
    Hba,
    Interface,
    LiveMigration,
    Network,
    Nic,
    NicTeam,
    Node,
    Site,
    StorageArray,
    Switch,
    VirtualSan,
    VirtualSwitch,
    Vm,
    VmDisk,
    Volume,
    Witness,
)

NewNames = Mapping[str, Collection[str]]  # keyed by list, as in ``references.WORDS``

KINDS: dict[str, type] = {
    "sites": Site,
    "switches": Switch,
    "networks": Network,
    "teams": NicTeam,
    "virtual_switches": VirtualSwitch,
    "virtual_sans": VirtualSan,
    "nodes": Node,
    "arrays": StorageArray,
    "volumes": Volume,
    "vms": Vm,
}


def create_referenced(
    plan: Plan, names: NewNames, stored: Plan | None = None
) -> tuple[Plan, list[tuple[str, str]]]:
    """Create the objects, such as switches, that the plan refers to but does not contain yet.

    ``names`` holds the names that may be created, keyed by the plan list that they belong in.
    ``stored`` is a valid plan that ``plan`` was derived from. Return the new plan and a ``(list
    name, object name)`` pair for each created object.
    """
    created = []
    new_plan = plan
    for (kind, _), faults in _faults_by_missing_object(plan, names, stored).items():
        name = faults[0].names or ""
        created.append((kind, name))
        if kind == "nics":
            new_plan = _with_nic(new_plan, name, range(len(plan.nodes)))
        elif kind == "own_nics":
            node_indexes = {int(fault.place[1]) for fault in faults}  # ("nodes", index, ...)
            new_plan = _with_nic(new_plan, name, node_indexes)
        else:
            new_plan = with_named(new_plan, kind, name, **_common_values(plan, kind, faults))
    return new_plan, created


def _faults_by_missing_object(
    plan: Plan, names: NewNames, stored: Plan | None
) -> dict[tuple[str, str], list[ReferenceFault]]:
    """Group the dangling references to ``names`` by list and case-folded name."""
    allowed = {(kind, name.casefold()) for kind in names for name in names[kind]}
    if not allowed:
        return {}
    groups: dict[tuple[str, str], list[ReferenceFault]] = {}
    for fault in reference_faults(plan, stored):
        for kind in fault.kinds:
            key = (kind, (fault.names or "").casefold())
            if key in allowed:
                groups.setdefault(key, []).append(fault)
                break
    return groups


def with_named(plan: Plan, to: str, name: str, /, **field_values: Any) -> Plan:
    """Return the plan with a new object called ``name`` added to one of its lists.

    ``to`` names the list, such as ``volumes``, and ``field_values`` are the object's other values.
    """
    new = KINDS[to](name=name, **field_values)
    if to in ("arrays", "volumes"):
        stored: dict[str, Any] = {to: (*getattr(plan.storage, to), new)}
        return replace(plan, storage=replace(plan.storage, **stored))
    values: dict[str, Any] = {to: (*getattr(plan, to), new)}
    return replace(plan, **values)


def _with_nic(plan: Plan, name: str, node_indexes: Collection[int]) -> Plan:
    nodes = (
        replace(node, nics=(*node.nics, Nic(name=name))) if index in node_indexes else node
        for index, node in enumerate(plan.nodes)
    )
    return replace(plan, nodes=tuple(nodes))


def _common_values(plan: Plan, kind: str, faults: Collection[ReferenceFault]) -> dict[str, Any]:
    """Infer field values for a missing object from the plan objects that refer to it.

    ``kind`` names the plan list that the object belongs in, and ``faults`` are the dangling
    references to it. Fields with conflicting values are omitted.
    """
    field_values: dict[str, Any] = {}
    for fault in faults:
        referrer = part_at(plan, field_position(fault.place)[:-1])
        for field, value in _implied_values(kind, referrer).items():
            is_contradicted = field in field_values and field_values[field] != value
            field_values[field] = None if is_contradicted else value
    return {field: value for field, value in field_values.items() if value is not None}


def _implied_values(kind: str, referrer: Any) -> dict[str, Any]:
    """Infer a new object's field values from ``referrer``, an object that refers to it."""
    match kind, referrer:
        case "switches", _:
            return {"kind": _switch_kind(referrer)}
        case "networks", Hba(kind="iscsi"):
            return {"purposes": ("iscsi",)}
        case "networks", LiveMigration():
            return {"purposes": ("live_migration",)}
        case "networks", ClusterAddress():
            return {"cluster_use": "cluster_and_client"}
        case "virtual_switches", Interface():
            return {"allow_management_os": True}
        case "volumes", Witness():
            return {"purpose": "witness"}
        case "volumes", VmDisk(format="pass_through"):
            return {"purpose": "pass_through"}
    return {}


def _switch_kind(referrer: Any) -> str | None:
    """Infer a switch's type from the device that is connected to it, or return None."""
    match referrer:
        case Switch():
            return referrer.kind
        case Hba(kind="fibre_channel"):
            return "fibre_channel"
        case Hba(kind="iscsi" | "fcoe"):
            return "ethernet"
        case Nic():
            return None if referrer.rdma == "infiniband" else "ethernet"
        case ArrayPort() if referrer.wwpn or referrer.address:
            return "fibre_channel" if referrer.wwpn else "ethernet"
    return None
