"""Reads the nodes of a plan, and the VMs that the placement analysis puts on each of them."""

from collections import Counter, defaultdict
from collections.abc import Hashable, Iterator, Mapping, Sequence
from dataclasses import replace

from planner.analysis.capacity.storage_pool import drive_roles
from planner.analysis.failures import Component, FailureResult
from planner.analysis.failures.identical_components import OF_NODES
from planner.analysis.placement import place_all
from planner.analysis.placement.model import PARTS_OF_A_GIB, node_rooms, vm_instances
from planner.core.formatting import choice, gib, pluralize
from planner.core.host_ports import ports
from planner.core.name_ranges import are_consecutive, name_span
from planner.core.paths import path
from planner.core.plan import Plan
from planner.core.unread_nodes import unread_nodes
from planner.diagrams.cluster.certification import worst_mark
from planner.diagrams.cluster.folding import Stack, fold_nodes
from planner.diagrams.cluster.model import Server, State, Vm, VmState
from planner.diagrams.cluster.options import DrawingOptions
from planner.diagrams.cluster.ports import node_ports
from planner.diagrams.failure_overlay import FailureOverlay
from planner.diagrams.text import SEPARATOR
from planner.schema import Node

STATES: dict[str, State] = {"lost": "failed", "hit": "stopped", "": ""}


def site_count(plan: Plan) -> int:
    """Return the number of sites that have nodes."""
    return len({node.site.casefold() for node in plan.nodes if node.site})


def read_servers(
    plan: Plan, options: DrawingOptions, damage: FailureOverlay, columns: int
) -> Iterator[tuple[Node, Server]]:
    """Yield each column with the node in front, which is the one that a failure affects most."""
    parts = options.failure.parts if options.failure else ()
    selected = {part.names[0] for part in parts if part.kind in OF_NODES}
    vms = _vms_by_node(plan, options.failure)
    arrivals = _arrivals(options.failure)

    def traits(node: Node) -> tuple[Hashable, ...]:
        cabling = tuple((port.switch or "").casefold() for port in ports(node))
        return (node.site or "").casefold(), damage.node(node.name), cabling, _size(plan, node)

    for stack in fold_nodes(
        plan.nodes, columns, alone=lambda node: node.name in selected, traits=traits
    ):
        front = max(stack, key=lambda node: _affected_gib(vms[node.name]))
        ordered = (front, *(node for node in stack if node is not front))
        server = _server(plan, ordered, vms[front.name], options, damage)
        server = replace(
            server,
            arrivals=sum(arrivals[node.name] for node in stack),
            vm_total=_total_if_unlike([vms[node.name] for node in stack]),
        )
        if server.arrivals and len(stack) > 1:
            name = f"server {plan.nodes.index(front) + 1}" if options.anonymous else front.name
            server = replace(server, note=f"Showing {name} (+{arrivals[front.name]:,})")
        yield front, _with_marks(plan, stack, server) if options.marks else server


def _arrivals(failure: FailureResult | None) -> Counter[str]:
    """Count the VMs that restart on, or live migrate to, each node."""
    if failure is None:
        return Counter()
    return Counter(failure.hosts[name] for name in {*failure.restarted, *failure.moved})


def _total_if_unlike(loads: Sequence[Sequence[Vm]]) -> int | None:
    """Count the VMs on the nodes of a stack, or return None if they all have the same tiles."""
    if len({tuple(sorted((vm.memory_gib, vm.state) for vm in vms)) for vms in loads}) == 1:
        return None
    return sum(vm.state != "gone" for vms in loads for vm in vms)


def _affected_gib(vms: Sequence[Vm]) -> float:
    return sum(vm.memory_gib for vm in vms if vm.state != "running")


def _server(
    plan: Plan, stack: Stack, vms: Sequence[Vm], options: DrawingOptions, damage: FailureOverlay
) -> Server:
    front = stack[0]
    positions = {node.name: index for index, node in enumerate(plan.nodes)}
    names = tuple(node.name for node in stack)
    if options.anonymous:
        names = tuple(str(positions[name] + 1) for name in names)
    title = " and ".join(names) if len(names) == 2 else name_span(names)
    if options.anonymous:
        is_plural = len(names) == 2 or (len(names) > 2 and are_consecutive(names))
        title = f"{'Servers' if is_plural else 'Server'} {title}"
    component = Component("node", (front.name,))
    drained = options.drain and options.failure and component in options.failure.parts
    drives = options.failure.broken.drives if options.failure else ()
    sizes = {"Not read" if node.name in unread_nodes(plan) else _size(plan, node) for node in stack}
    pooled = plan.storage.type == "storage_spaces_direct" and bool(front.drives)
    return Server(
        id=path("nodes", front.name),
        title=title,
        note=sizes.pop() if len(sizes) == 1 else "Different sizes",
        count=len(stack),
        state="drained" if drained else STATES[damage.node(front.name)],
        component=component,
        ports=node_ports(plan, front, options.failure),
        usable_gib=node_rooms(plan)[positions[front.name]].memory / PARTS_OF_A_GIB,
        vms=tuple(vms),
        pooled=pooled,
        behind=tuple(path("nodes", node.name) for node in stack[1:]),
        pool_drives=sum(drive.count or 0 for drive in front.drives) if pooled else 0,
        cache_drives=cache_drives(front) if pooled else 0,
        failed_drives=sum(node == front.name.casefold() for node, _ in drives),
        is_unread=front.name in unread_nodes(plan),
    )


def cache_drives(node: Node) -> int:
    return sum(drive.count or 0 for drive in drive_roles(node).cache)


def _with_marks(plan: Plan, stack: Stack, server: Server) -> Server:
    """Return the server with the worst marks of any node in its stack."""
    nodes = [(node, plan.version_of(node)) for node in stack]
    return replace(
        server,
        mark=worst_mark(plan, ((node.certification, version) for node, version in nodes)),
        nic_mark=worst_mark(
            plan, ((nic.certification, version) for node, version in nodes for nic in node.nics)
        ),
        hba_mark=worst_mark(
            plan, ((hba.certification, version) for node, version in nodes for hba in node.hbas)
        ),
    )


def _size(plan: Plan, node: Node) -> str:
    """Return a node's cores and memory, with the processor vendor if another node's differs."""
    vendor = node.processor.vendor
    is_mixed = vendor and any(other.processor.vendor not in (vendor, None) for other in plan.nodes)
    noun = f"{choice(vendor, 'Processor.vendor')} core" if is_mixed else "core"
    cores = pluralize(node.processor.cores, noun) if node.processor.cores else ""
    memory = gib(node.memory_gib) if node.memory_gib else ""
    return SEPARATOR.join(filter(None, (cores, memory))) or "Not sized"


def _vms_by_node(plan: Plan, failure: FailureResult | None) -> Mapping[str, list[Vm]]:
    """Return the VMs of each node. A VM that stays down is listed on the node where it ran."""
    by_node: defaultdict[str, list[Vm]] = defaultdict(list)
    before = place_all(plan).hosts
    if not before:
        return by_node
    states = _vm_states(failure)
    after = failure.hosts if failure else before
    emptied = set(before.values()) - set(after.values())
    instances = vm_instances(plan)
    for name in {**before, **after}:
        memory, state = instances[name].vm.memory_gib or 0, states.get(name, "running")
        first = before.get(name)
        host = first if state == "down" else after.get(name, first)
        if host:
            by_node[host].append(Vm(name, memory, state))
        if first and first != host and first in emptied:
            by_node[first].append(Vm(name, memory, "gone"))
    return by_node


def _vm_states(failure: FailureResult | None) -> dict[str, VmState]:
    if failure is None:
        return {}
    worst_last: dict[VmState, tuple[str, ...]] = {
        "moved": failure.moved,
        "restarted": failure.restarted,
        "cut-off": failure.cut_off,
        "down": (*failure.vms_not_placed, *failure.gone),
    }
    return {name: state for state, names in worst_last.items() for name in names}


def vm_notice(plan: Plan, options: DrawingOptions) -> str:
    """Return a sentence about the VMs that have no node, or "" if every VM runs."""
    placement, failure = place_all(plan), options.failure
    if failure and (down := len({*failure.vms_not_placed, *failure.gone})):
        at_worst = "At worst, " if failure.is_undecided else ""
        return f"{at_worst}{pluralize(down, 'VM')} {'stays' if down == 1 else 'stay'} down"
    if placement.undecided and plan.vms and plan.nodes:
        return "" if plan.is_existing or options.anonymous else "VMs appear once all sizes are set"
    if count := len(placement.not_placed):
        host = options.node_noun
        return f"{pluralize(count, 'VM')} {'does' if count == 1 else 'do'} not fit on any {host}"
    return ""
