"""Draws the hosts that a migration empties, with the VMs that have not left them yet.

They are not a cluster, and often overcommit their memory, so the placement analysis does not apply.
"""

from collections.abc import Mapping, Sequence, Set
from dataclasses import replace

from planner.engine.analysis.failures import Component
from planner.engine.analysis.placement.model import vm_instances
from planner.engine.core.plan import Plan
from planner.engine.core.running.kept_hosts import existing_hosts
from planner.engine.core.text.formatting import gib, join_names, pluralize
from planner.engine.diagrams.cluster.drawing import Drawing
from planner.engine.diagrams.cluster.key import KeyEntry
from planner.engine.diagrams.cluster.layout import Layout
from planner.engine.diagrams.cluster.model import Cluster, Server, Site, Vm
from planner.engine.diagrams.cluster.options import DrawingOptions
from planner.engine.diagrams.cluster.widths import format_of
from planner.engine.diagrams.text import clean_text
from planner.engine.schema import OldHost, VmSource

ALL_HOSTS = OldHost(name="All hosts")
EXAMPLE = KeyEntry("d-vm is-running", "VMs whose host is not known are placed as an example")
MAX_NAMED_HOSTS = 8


def draw_old_hosts(plan: Plan, moved: Set[str], *, narrow: bool = False) -> Drawing:
    options = DrawingOptions(focus="nodes", narrow=narrow)
    hosts = existing_hosts(plan) or (ALL_HOSTS,)
    vms = vms_by_host(plan, hosts)
    column_count = format_of(options).columns
    if len(hosts) > column_count:  # The busiest hosts get the columns, the same after every wave.
        hosts = tuple(sorted(hosts, key=lambda host: -len(vms[host.name.casefold()])))
    servers = [host_server(host, vms[host.name.casefold()], moved) for host in hosts]
    columns = fold_servers(servers, column_count)
    site = Site(part=None, servers=columns, switches=(), client_network=None, stores=())
    layout = Layout(Cluster((site,), cables=(), shared=(), notice="", is_placed=True), options)
    shapes = layout.shapes()
    loads = (f"{server.title} ({pluralize(len(server.vms), 'VM')})" for server in servers)
    return Drawing(
        width=layout.width,
        height=layout.height,
        title="Existing hosts",
        description=clean_text(f"The drawing shows {join_names(loads, MAX_NAMED_HOSTS)}."),
        shapes=shapes,
        key=placement_key(plan),
        options=options,
        has_nodes=True,
    )


def placement_key(plan: Plan) -> tuple[KeyEntry, ...]:
    """Return the drawing's key, which is empty if the host of every VM is known."""
    host_names = {host.name.casefold() for host in existing_hosts(plan)}
    has_guesses = any(_host_name(vm.source) not in host_names for vm in plan.vms)
    return (EXAMPLE,) if has_guesses and len(host_names) > 1 else ()


def _host_name(source: VmSource | None) -> str:
    return (source.host or "").casefold() if source else ""


def vms_by_host(plan: Plan, hosts: Sequence[OldHost]) -> Mapping[str, list[Vm]]:
    """Return each host's VMs before the first wave."""
    tiles: dict[str, list[Vm]] = {host.name.casefold(): [] for host in hosts}
    unplaced: list[Vm] = []
    for name, instance in vm_instances(plan).items():
        tile = Vm(name, instance.vm.memory_gib or 0, "running")
        tiles.get(_host_name(instance.vm.source), unplaced).append(tile)
    for tile in unplaced:
        min(tiles.values(), key=len).append(tile)
    return tiles


def host_server(host: OldHost, vms: Sequence[Vm], moved: Set[str] = frozenset()) -> Server:
    facts = []
    if host.processor and host.processor.cores:
        facts.append(pluralize(host.processor.cores, "core"))
    if host.memory_gib:
        facts.append(gib(host.memory_gib))
    label = host.name.partition(".")[0]
    return Server(
        id="",
        title=label if label and not label.isdigit() else host.name,  # An address stays whole.
        facts=tuple(facts) or ("Size not known",),
        count=1,
        state="",
        component=Component("node", (host.name,)),
        ports=(),
        usable_gib=max(host.memory_gib or 0, sum(vm.memory_gib for vm in vms)),
        vms=tuple(vm for vm in vms if vm.name not in moved),
        pooled=False,
    )


def fold_servers(servers: Sequence[Server], columns: int, noun: str = "host") -> tuple[Server, ...]:
    """Let the last column stand for all servers that have none of their own."""
    if len(servers) <= columns:
        return tuple(servers)
    rest = servers[columns - 1 :]
    vms = tuple(vm for server in rest for vm in server.vms)
    stack = replace(
        rest[0],
        title=f"{len(rest):,} more {noun}s",
        facts=(f"{pluralize(len(vms), 'VM')} in total",),
        count=len(rest),
        behind=tuple(server.id for server in rest[1:] if server.id),
        usable_gib=sum(server.usable_gib for server in rest),
        vms=vms,
    )
    return (*servers[: columns - 1], stack)
