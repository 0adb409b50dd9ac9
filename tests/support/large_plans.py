"""Generates plans of any size from an example plan."""

from __future__ import annotations

from dataclasses import replace

from planner.engine import plan_json
from planner.engine.core.plan import Plan
from planner.engine.schema import Interface, Node, Vm
from tests.support.builders import EXAMPLES

EXAMPLE = EXAMPLES / "iscsi-6node-2022.json"


def plan_of(nodes: int, vms: int) -> Plan:
    """Return an iSCSI plan with ``nodes`` uniquely addressed nodes and ``vms`` VM rows."""
    base = plan_json.loads(EXAMPLE.read_bytes())
    return replace(
        base,
        title=f"{nodes} nodes, {vms} virtual machines",
        nodes=tuple(_node(base.nodes[index % len(base.nodes)], index) for index in range(nodes)),
        vms=tuple(_vm(base.vms[index % len(base.vms)], index) for index in range(vms)),
        storage=replace(
            base.storage,
            volumes=tuple(replace(each, presented_to=None) for each in base.storage.volumes),
        ),
        quorum=replace(base.quorum, no_vote=()),
    )


def _node(node: Node, index: int) -> Node:
    return replace(
        node,
        name=f"HV{index + 1:03}",
        interfaces=tuple(_renumber_address(each, index) for each in node.interfaces),
        iscsi_initiator=f"iqn.1991-05.com.microsoft:hv{index + 1:03}.example.com",
        management_address=None,
        hbas=(),
    )


def _renumber_address(interface: Interface, index: int) -> Interface:
    if interface.address is None or ":" in interface.address:
        return interface
    return replace(interface, address=f"{interface.address.rpartition('.')[0]}.{index + 101}")


def _vm(vm: Vm, index: int) -> Vm:
    nics = tuple(replace(nic, address=None) for nic in vm.nics)
    return replace(vm, name=f"VM{index + 1:05}", count=1, owners=(), depends_on=(), nics=nics)
