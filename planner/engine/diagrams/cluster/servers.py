"""Reads the nodes of a plan, and the VMs that the placement analysis puts on each of them.

Each column of the drawing is a ``Server``. If there are more nodes than columns, similar nodes
share a column as a "stack", which shows the ports and VMs of the node in front.
"""

from collections import Counter, defaultdict
from collections.abc import Hashable, Iterator, Mapping, Sequence
from dataclasses import replace

from planner.engine.analysis.capacity.storage_pool import drive_roles
from planner.engine.analysis.failures import Component, FailureResult
from planner.engine.analysis.failures.identical_components import OF_NODES
from planner.engine.analysis.placement import place_all
from planner.engine.analysis.placement.model import PARTS_OF_A_GIB, node_rooms, vm_instances
from planner.engine.core.hardware.host_ports import ports
from planner.engine.core.paths import path
from planner.engine.core.plan import Plan
from planner.engine.core.running.unread_nodes import unread_nodes
from planner.engine.core.text.formatting import choice, gib, pluralize
from planner.engine.core.text.name_ranges import are_consecutive, name_span
from planner.engine.diagrams.cluster.certification import worst_mark
from planner.engine.diagrams.cluster.changes import node_change
from planner.engine.diagrams.cluster.folding import Stack, fold_nodes
from planner.engine.diagrams.cluster.model import Server, State, Vm, VmState
from planner.engine.diagrams.cluster.options import DrawingOptions
from planner.engine.diagrams.cluster.ports import node_ports
from planner.engine.diagrams.failure_overlay import FailureOverlay
from planner.engine.schema import Node

STATES: dict[str, State] = {"lost": "failed", "hit": "stopped", "": ""}


def site_count(plan: Plan) -> int:
    """Return the number of sites that have nodes."""
    return len({node.site.casefold() for node in plan.nodes if node.site})


def read_servers(
    plan: Plan, options: DrawingOptions, damage: FailureOverlay, columns: int
) -> Iterator[tuple[Node, Server]]:
    """Yield each column with the node in front, which is the one that a failure affects most."""
    vms = _vms_by_node(plan, options.failure)
    arrivals = _arrivals(options.failure)
    stacks = list(_stacks(plan, options, damage, columns))
    shows_totals = any(_are_unlike([vms[node.name] for node in stack]) for stack in stacks)
    for stack in stacks:
        vm_total = sum(vm.state != "gone" for node in stack for vm in vms[node.name])
        front = max(stack, key=lambda node: _affected_gib(vms[node.name]))
        hidden_nodes = [node for node in stack if node is not front]
        server = replace(
            _server(plan, (front, *hidden_nodes), vms[front.name], options, damage),
            arrivals=sum(arrivals[node.name] for node in stack),
            vm_total=vm_total if shows_totals and hidden_nodes else None,
        )
        if server.arrivals and hidden_nodes:
            name = front.name if options.names_devices else f"server {plan.nodes.index(front) + 1}"
            server = replace(server, facts=(f"Showing {name} (+{arrivals[front.name]:,})",))
        if options.marks:
            server = _with_marks(plan, stack, server)
        yield front, server


def _stacks(
    plan: Plan, options: DrawingOptions, damage: FailureOverlay, columns: int
) -> list[Stack]:
    """Stack similar nodes. A node that has failed, or has a failed part, gets its own column."""
    failed_parts = options.failure.parts if options.failure else ()
    node_names = {part.names[0] for part in failed_parts if part.kind in OF_NODES}

    def traits(node: Node) -> tuple[Hashable, ...]:
        cabling = tuple((port.switch or "").casefold() for port in ports(node))
        state = damage.node(node.name), node_change(plan, node, options)
        return (node.site or "").casefold(), state, cabling, _size(plan, node)

    return fold_nodes(
        plan.nodes, columns, alone=lambda node: node.name in node_names, traits=traits
    )


def _arrivals(failure: FailureResult | None) -> Counter[str]:
    """Count the VMs that restart on, or live migrate to, each node."""
    if failure is None:
        return Counter()
    return Counter(failure.hosts[name] for name in {*failure.restarted, *failure.moved})


def _are_unlike(loads: Sequence[Sequence[Vm]]) -> bool:
    """Return whether the nodes of a stack have different tiles."""
    tiles_per_node = [sorted((vm.memory_gib, vm.state) for vm in vms) for vms in loads]
    return any(tiles != tiles_per_node[0] for tiles in tiles_per_node)


def _affected_gib(vms: Sequence[Vm]) -> float:
    return sum(vm.memory_gib for vm in vms if vm.state != "running")


def _server(
    plan: Plan, stack: Stack, vms: Sequence[Vm], options: DrawingOptions, damage: FailureOverlay
) -> Server:
    front = stack[0]
    positions = {node.name: index for index, node in enumerate(plan.nodes)}
    if not options.names_devices:
        title = _anonymous_title(tuple(str(positions[node.name] + 1) for node in stack))
    else:
        title = _title(tuple(node.name for node in stack))

    component = Component("node", (front.name,))
    is_drained = options.drain and options.failure and component in options.failure.parts
    failed_drives = options.failure.broken.drives if options.failure else ()
    is_pooled = plan.storage.type == "storage_spaces_direct" and bool(front.drives)
    return Server(
        id=path("nodes", front.name),
        title=title,
        facts=_common_size(plan, stack),
        count=len(stack),
        state="drained" if is_drained else STATES[damage.node(front.name)],
        component=component,
        ports=node_ports(plan, front, options.failure),
        usable_gib=node_rooms(plan)[positions[front.name]].memory / PARTS_OF_A_GIB,
        vms=tuple(vms),
        pooled=is_pooled,
        behind=tuple(path("nodes", node.name) for node in stack[1:]),
        pool_drives=sum(drive.count or 0 for drive in front.drives) if is_pooled else 0,
        cache_drives=cache_drives(front) if is_pooled else 0,
        failed_drives=sum(node == front.name.casefold() for node, _ in failed_drives),
        is_unread=front.name in unread_nodes(plan),
        change=node_change(plan, front, options),
    )


def _title(names: tuple[str, ...]) -> str:
    return " and ".join(names) if len(names) == 2 else name_span(names)


def _anonymous_title(numbers: tuple[str, ...]) -> str:
    is_range = len(numbers) > 2 and are_consecutive(numbers)
    noun = "Servers" if len(numbers) == 2 or is_range else "Server"
    return f"{noun} {_title(numbers)}"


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


def _common_size(plan: Plan, stack: Stack) -> tuple[str, ...]:
    unread_names = unread_nodes(plan)
    sizes = {("Not read",) if node.name in unread_names else _size(plan, node) for node in stack}
    return sizes.pop() if len(sizes) == 1 else ("Different sizes",)


def _size(plan: Plan, node: Node) -> tuple[str, ...]:
    """Return a node's cores and memory, with the processor vendor if another node's differs."""
    vendor = node.processor.vendor
    is_mixed = vendor and any(other.processor.vendor not in (vendor, None) for other in plan.nodes)
    facts = []
    if node.processor.cores:
        noun = f"{choice(vendor, 'Processor.vendor')} core" if is_mixed else "core"
        facts.append(pluralize(node.processor.cores, noun))
    if node.memory_gib:
        facts.append(gib(node.memory_gib))
    return tuple(facts) or ("Not sized",)


def _vms_by_node(plan: Plan, failure: FailureResult | None) -> Mapping[str, list[Vm]]:
    """Return the VMs of each node. A VM that stays down is listed on the node where it ran.

    A node that has lost all of its VMs also lists those that now run elsewhere, as "gone".
    """
    by_node: defaultdict[str, list[Vm]] = defaultdict(list)
    hosts_before = place_all(plan).hosts
    if not hosts_before:
        return by_node
    states = _vm_states(failure)
    hosts_after = failure.hosts if failure else hosts_before
    emptied_nodes = set(hosts_before.values()) - set(hosts_after.values())
    instances = vm_instances(plan)
    for name in {**hosts_before, **hosts_after}:
        memory = instances[name].vm.memory_gib or 0
        state = states.get(name, "running")
        old_host = hosts_before.get(name)
        host = old_host if state == "down" else hosts_after.get(name, old_host)
        if host:
            by_node[host].append(Vm(name, memory, state))
        if old_host and old_host != host and old_host in emptied_nodes:
            by_node[old_host].append(Vm(name, memory, "gone"))
    return by_node


def _vm_states(failure: FailureResult | None) -> dict[str, VmState]:
    if failure is None:
        return {}
    # A VM can be in several of these lists, in which case the last one decides.
    worst_last: dict[VmState, tuple[str, ...]] = {
        "moved": failure.moved,
        "restarted": failure.restarted,
        "cut-off": failure.cut_off,
        "down": (*failure.vms_not_placed, *failure.gone),
    }
    return {name: state for state, names in worst_last.items() for name in names}


def vm_notice(plan: Plan, options: DrawingOptions) -> str:
    """Return a sentence about the VMs that have no node, or "" if every VM runs."""
    placement = place_all(plan)
    failure = options.failure
    if failure and (down := len({*failure.vms_not_placed, *failure.gone})):
        if options.drain:
            return f"{pluralize(down, 'VM')} {'is' if down == 1 else 'are'} shut down"
        at_worst = "At worst, " if failure.is_undecided else ""
        return f"{at_worst}{pluralize(down, 'VM')} {'stays' if down == 1 else 'stay'} down"
    if placement.undecided and plan.vms and plan.nodes:
        return "" if plan.is_existing or options.anonymous else "VMs appear once all sizes are set"
    if count := len(placement.not_placed):
        host = options.node_noun
        return f"{pluralize(count, 'VM')} {'does' if count == 1 else 'do'} not fit on any {host}"
    return ""
