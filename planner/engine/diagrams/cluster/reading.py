"""Reads a plan into the model of the drawing, and sorts its hardware into sites."""

from collections.abc import Iterable, Iterator, Sequence
from itertools import chain, count

from planner.engine.analysis.connections.storage_paths import stack_members
from planner.engine.analysis.connections.switch_links import uplinks
from planner.engine.analysis.failures import Component
from planner.engine.analysis.placement import place_all
from planner.engine.core.grouping import by_key
from planner.engine.core.hardware.hosted_arrays import hosted_arrays, physical_arrays
from planner.engine.core.hardware.rooms import site_noun
from planner.engine.core.paths import path
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import gbps, ms
from planner.engine.diagrams.cluster.changes import is_new
from planner.engine.diagrams.cluster.model import (
    CLIENT_NETWORK,
    Cluster,
    Part,
    Server,
    Site,
    Store,
    ports_of,
)
from planner.engine.diagrams.cluster.options import DrawingOptions
from planner.engine.diagrams.cluster.ports import drawn_switches, read_cables, switch_id
from planner.engine.diagrams.cluster.servers import read_servers, site_count, vm_notice
from planner.engine.diagrams.cluster.stores import StorageReader
from planner.engine.diagrams.failure_overlay import FailureOverlay
from planner.engine.diagrams.text import SEPARATOR
from planner.engine.schema import Node, StorageArray, Switch


def read_cluster(plan: Plan, options: DrawingOptions, columns: int) -> Cluster:
    """Return the model of a plan, with its nodes folded into about ``columns`` columns."""
    damage = FailureOverlay(plan, options.failure)
    storage = StorageReader(plan, options, damage)
    is_stretched = site_count(plan) > 1
    node_servers = list(read_servers(plan, options, damage, columns))
    array_stores = [(array, storage.array(array)) for array in physical_arrays(plan)]
    sites = tuple(_read_sites(plan, options, damage, node_servers, array_stores))
    servers = [server for _, server in node_servers]
    stores = [store for _, store in array_stores]

    pools = [storage.array(array) for array in hosted_arrays(plan)]
    if pool := storage.without_array():
        pools.insert(0, pool)
    witness = storage.witness([*stores, *pools])

    shared: list[Store | Part] = []
    if is_stretched:
        shared += _site_links(plan, damage)
    shared += storage.replication()
    shared += pools
    if witness:
        shared.append(witness)

    has_uplinks = any(site.client_network for site in sites)
    is_witness_remote = has_uplinks and not is_stretched and _has_remote_witness(plan)
    down_ports = set(_down_ports(servers, stores))
    return Cluster(
        sites=sites,
        cables=read_cables(plan, ports_of(servers, stores), down_ports, damage),
        shared=tuple(shared),
        notice=vm_notice(plan, options),
        is_placed=not place_all(plan).undecided,
        is_existing=plan.is_existing,
        remote_witness=witness if is_witness_remote else None,
    )


def _read_sites(
    plan: Plan,
    options: DrawingOptions,
    damage: FailureOverlay,
    node_servers: Sequence[tuple[Node, Server]],
    array_stores: Sequence[tuple[StorageArray, Store]],
) -> Iterator[Site]:
    """Sort the hardware into sites. Unless the cluster is stretched, there is one unnamed site."""
    is_stretched = site_count(plan) > 1

    def site_key(device: Node | Switch | StorageArray) -> str:
        return (device.site or "").casefold() if is_stretched else ""

    servers = by_key((site_key(node), server) for node, server in node_servers)
    switches = by_key((site_key(switch), switch) for switch in drawn_switches(plan))
    stores = by_key((site_key(array), store) for array, store in array_stores)
    numbers = _switch_numbers(chain.from_iterable(switches.values()))
    uplink_switches = {uplink.switch for uplink in uplinks(plan)}

    site_keys = list(dict.fromkeys([*servers, *switches, *stores])) or [""]
    for key in site_keys:
        site_switches = switches.get(key, [])
        switch_parts = [
            _switch(plan, switch, numbers[switch.name], options, damage) for switch in site_switches
        ]
        has_uplink = any(switch.name in uplink_switches for switch in site_switches)
        yield Site(
            part=_site(plan, key, damage) if is_stretched else None,
            servers=tuple(servers.get(key, [])),
            switches=tuple(switch_parts),
            client_network=_client_network(plan, key, options) if has_uplink else None,
            stores=tuple(stores.get(key, [])),
        )


def _switch_numbers(switches: Iterable[Switch]) -> dict[str, int]:
    """Return a number for each switch name, counting Ethernet and Fibre Channel separately."""
    ethernet, fibre_channel = count(1), count(1)
    numbers = {}
    for switch in switches:
        counter = fibre_channel if switch.kind == "fibre_channel" else ethernet
        numbers[switch.name] = next(counter)
    return numbers


def _has_remote_witness(plan: Plan) -> bool:
    witness = plan.quorum.witness
    return witness.type == "cloud" or (witness.type == "file_share" and not witness.on_cluster)


def _down_ports(servers: Sequence[Server], stores: Sequence[Store]) -> Iterator[str]:
    for server in servers:
        yield from (port.id for port in server.ports if port.failed or server.state == "failed")
    for store in stores:
        for controller in store.controllers:
            has_failed = controller.part is not None and controller.part.state == "failed"
            if has_failed or store.part.state == "failed":
                yield from (port.id for port in controller.ports)


def _switch(
    plan: Plan, switch: Switch, number: int, options: DrawingOptions, damage: FailureOverlay
) -> Part:
    kind = "FC switch" if switch.kind == "fibre_channel" else "Switch"
    title = switch.name if options.names_devices else f"{kind} {number}"
    component = Component("switch", (switch.name,))
    if damage.switch(switch.name):
        return Part(switch_id(switch), title, "Failed", "failed", component)
    note = "Stacked" if len(stack_members(plan, switch.name)) > 1 else ""
    if is_new(plan, switch, options):
        note = "New, stacked" if note else "New"
        return Part(switch_id(switch), title, note, component=component, is_new=True)
    return Part(switch_id(switch), title, note, component=component)


def _site(plan: Plan, key: str, damage: FailureOverlay) -> Part:
    name = next((site.name for site in plan.sites if site.name.casefold() == key), None)
    if name is None:
        return Part("", "No site")
    component = Component("site", (name,))
    if damage.loss and key in damage.loss.broken.sites:
        return Part(path("sites", name), f"{name} has failed", "", "failed", component)
    return Part(path("sites", name), name, component=component)


def _client_network(plan: Plan, site: str, options: DrawingOptions) -> Part:
    if options.anonymous:
        return Part(CLIENT_NETWORK, "Your network")
    for network in plan.networks_for("management"):
        is_at_site = not site or not network.site or network.site.casefold() == site
        if is_at_site and network.subnet:
            return Part(CLIENT_NETWORK, "Client network", network.subnet)
    return Part(CLIENT_NETWORK, "Client network")


def _site_links(plan: Plan, damage: FailureOverlay) -> Iterator[Part]:
    """Yield the links between the sites that have nodes."""
    with_nodes = {node.site.casefold() for node in plan.nodes if node.site}
    kind = f"{site_noun(plan).capitalize()} link"
    for link in plan.site_links:
        if not {(link.a or "").casefold(), (link.b or "").casefold()} <= with_nodes:
            continue
        link_id = path("site_links", link.name)
        component = Component("link", (link.name,))
        has_parallel = sum({other.a, other.b} == {link.a, link.b} for other in plan.site_links) > 1
        title = link.name if has_parallel else f"{link.a} to {link.b}"
        if damage.loss and link.name.casefold() in damage.loss.broken.links:
            yield Part(link_id, title, f"{kind} failed", "failed", component)
            continue
        speed = gbps(link.bandwidth_mbps / 1000) if link.bandwidth_mbps else ""
        delay = "" if link.round_trip_ms is None else ms(link.round_trip_ms)
        yield Part(
            link_id, title, SEPARATOR.join(filter(None, (kind, speed, delay))), "", component
        )
