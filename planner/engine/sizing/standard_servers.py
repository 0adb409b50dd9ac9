"""Sizes servers for a plan's VMs as the wizard does, which needs no candidates and no prices."""

from dataclasses import replace

from planner.engine.core.plan import Plan
from planner.engine.schema import Node, Processor
from planner.engine.sizing.licenses import LicensePrices
from planner.engine.sizing.node_count import THREADS_PER_CORE, Workload
from planner.engine.sizing.node_size import SOCKETS, VCPUS_PER_CORE, sized_node, usual_node_count
from planner.engine.sizing.server_choice import ServerChoice, choice_of_nodes


def standard_servers(plan: Plan) -> ServerChoice | str:
    """Return the servers that the wizard suggests, or the reason why it cannot suggest any.

    The plan has no nodes, and all of its VMs have a size.
    """
    count = usual_node_count(plan)
    ratio = plan.capacity.vcpus_per_core_limit or VCPUS_PER_CORE
    if plan.capacity.node_failures_to_tolerate >= count:
        return "At least one node must keep running. Reduce the node failures to tolerate."
    processor = Processor(sockets=SOCKETS, threads_per_core=THREADS_PER_CORE)
    with_ratio = replace(plan, capacity=replace(plan.capacity, vcpus_per_core_limit=ratio))
    node = sized_node(with_ratio, Node(name="", processor=processor, numa_nodes=SOCKETS), count)
    nodes = tuple(replace(node, name=str(number)) for number in range(count))
    work = Workload.of_vms(plan.vms)
    prices = LicensePrices(standard=None, datacenter=None)
    return choice_of_nodes(replace(plan, nodes=nodes), work, prices) or "There are no VMs."
