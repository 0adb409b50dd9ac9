"""Builders for plan objects with neutral defaults, so that a test sets only what it needs."""

from dataclasses import replace
from functools import cache
from pathlib import Path
from typing import Any

from planner.engine import plan_json
from planner.engine.core.plan import Plan
from planner.engine.schema import (
    Certification,
    Hba,
    Interface,
    Network,
    Nic,
    Node,
    Processor,
    StorageArray,
    Switch,
    Vm,
    VmDisk,
    VmNic,
    Volume,
)

EXAMPLES = Path(__file__).resolve().parent.parent.parent / "planner" / "examples"


def a_plan(*nodes: Node, **values: Any) -> Plan:
    """Return a Windows Server 2019 production plan with the given nodes."""
    defaults: dict[str, Any] = {
        "title": "A plan",
        "environment": "production",
        "windows_server": "2019",
        "nodes": nodes,
    }
    return Plan(**{**defaults, **values})


def a_node(name: str = "HV01", **values: Any) -> Node:
    """Return a node, passing values that are not ``Node`` fields to its ``Processor``."""
    mine = {key: value for key, value in values.items() if key in Node.__dataclass_fields__}
    processor = {key: value for key, value in values.items() if key not in mine}
    if processor:
        mine["processor"] = Processor(**processor)
    return Node(name=name, **mine)


def a_nic(name: str = "NIC1", **values: Any) -> Nic:
    return Nic(name=name, **values)


def an_hba(name: str = "HBA1", **values: Any) -> Hba:
    return Hba(name=name, **{"kind": "fibre_channel", **values})


def a_network(name: str = "LAN", *purposes: str, **values: Any) -> Network:
    return Network(name=name, purposes=purposes, **values)


def an_interface(network: str = "LAN", via: str = "NIC1", address: str | None = None) -> Interface:
    return Interface(network=network, via=via, address=address)


def a_switch(name: str = "SW1", **values: Any) -> Switch:
    return Switch(name=name, **{"kind": "ethernet", **values})


def an_array(name: str = "SAN01", **values: Any) -> StorageArray:
    return StorageArray(name=name, **values)


def a_volume(name: str = "CSV01", **values: Any) -> Volume:
    return Volume(name=name, **{"purpose": "csv", **values})


def a_vm(name: str = "VM01", **values: Any) -> Vm:
    return Vm(name=name, **values)


def a_vm_disk(name: str = "Disk 1", **values: Any) -> VmDisk:
    return VmDisk(name=name, **values)


def a_vm_nic(name: str = "NIC 1", **values: Any) -> VmNic:
    return VmNic(name=name, **values)


def certified(windows_server: str = "2019") -> Certification:
    return Certification(status="certified", windows_server=windows_server)


def storage(plan: Plan, **values: Any) -> Plan:
    """Return a copy of the plan with the given storage fields replaced."""
    return replace(plan, storage=replace(plan.storage, **values))


@cache
def example(name):
    return plan_json.loads((EXAMPLES / f"{name}.json").read_bytes())
