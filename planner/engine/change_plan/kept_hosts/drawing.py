"""Draws where the servers and the VMs are during a task of a migration with kept hosts."""

from collections.abc import Iterator
from dataclasses import replace

from planner.engine.analysis.placement.model import vm_instances
from planner.engine.change_plan.kept_hosts import sides
from planner.engine.change_plan.task import Task
from planner.engine.core.plan import Plan
from planner.engine.core.running.kept_hosts import kept_hosts
from planner.engine.core.text.formatting import pluralize
from planner.engine.diagrams.cluster.drawing import Drawing
from planner.engine.diagrams.cluster.model import Server, Vm
from planner.engine.diagrams.cluster.old_hosts import host_server, placement_key
from planner.engine.diagrams.cluster.options import DrawingOptions
from planner.engine.diagrams.cluster.panels import Panel, draw_panels
from planner.engine.schema import OldHost


def sides_drawing(plan: Plan, task: Task, *, narrow: bool = False) -> Drawing:
    """Draw the existing hosts, the server that is being rebuilt and the nodes in one picture."""
    if task.sides is None:
        raise ValueError("Only the tasks of a migration with kept hosts have sides.")
    return draw_panels(
        f"Hosts and nodes in task {task.number}",
        list(_panels(plan, task.sides)),
        DrawingOptions(focus="nodes", narrow=narrow),
        placement_key(plan) if task.sides.existing.vms else (),
    )


def _panels(plan: Plan, state: sides.Sides) -> Iterator[Panel]:
    if hosts := [_server(plan, host) for host in state.existing.servers]:
        heading = "Existing host" if len(hosts) == 1 else "Existing hosts"
        yield Panel(heading, side_status(state.existing), hosts)
    if rebuilt := state.rebuilt:
        node = next(node for host, node in kept_hosts(plan) if host.name == rebuilt.name)
        server = replace(_server(plan, rebuilt), state="drained")
        yield Panel("Out of service", f"Becomes {node.name}", [server])
    if nodes := [_server(plan, node) for node in state.cluster.servers]:
        yield Panel(plan.cluster.name or "New cluster", side_status(state.cluster), nodes, "node")


def side_status(side: sides.Side) -> str:
    if not side.vms:
        return "No VMs"
    return f"{pluralize(len(side.vms), 'VM')} {'with' if side.has_failover else 'without'} failover"


def _server(plan: Plan, server: sides.Server) -> Server:
    instances = vm_instances(plan)
    # An appliance such as vCenter need not be among the plan's VMs.
    vms = [
        Vm(name, instances[name].vm.memory_gib or 0 if name in instances else 0, "running")
        for name in server.vms
    ]
    drawn = host_server(OldHost(name=server.name, memory_gib=server.memory_gib), vms)
    return replace(drawn, facts=(*drawn.facts, pluralize(len(vms), "VM"))) if vms else drawn
