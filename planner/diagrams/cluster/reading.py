"""Reads a plan into the model of the drawing, and sorts its hardware into sites."""

from collections.abc import Iterator, Sequence
from itertools import chain, count

from planner.analysis.connections.storage_paths import stack_members
from planner.analysis.connections.switch_links import uplinks
from planner.analysis.failures import Component
from planner.analysis.placement import place_all
from planner.core.formatting import gbps, ms
from planner.core.grouping import by_key
from planner.core.hosted_arrays import hosted_arrays, physical_arrays
from planner.core.paths import path
from planner.core.plan import Plan
from planner.diagrams.cluster.model import (
    CLIENT_NETWORK,
    Cluster,
    Part,
    Server,
    Site,
    Store,
    ports_of,
)
from planner.diagrams.cluster.options import DrawingOptions
from planner.diagrams.cluster.ports import drawn_switches, read_cables, switch_id
from planner.diagrams.cluster.servers import read_servers, site_count, vm_notice
from planner.diagrams.cluster.stores import StorageReader
from planner.diagrams.failure_overlay import FailureOverlay
from planner.diagrams.text import SEPARATOR
from planner.schema import Node, StorageArray, Switch


def read_cluster(plan: Plan, options: DrawingOptions, columns: int) -> Cluster:
    """Return the model of a plan, with its nodes folded into about ``columns`` columns."""
    damage = FailureOverlay(plan, options.failure)
    storage = StorageReader(plan, options, damage)
    servers = list(read_servers(plan, options, damage, columns))
    arrays = [(array, storage.array(array)) for array in physical_arrays(plan)]
    hosted = [storage.array(array) for array in hosted_arrays(plan)]
    stretched = site_count(plan) > 1

    def site_of(device: Node | Switch | StorageArray) -> str:
        return (device.site or "").casefold() if stretched else ""

    in_sites = by_key((site_of(switch), switch) for switch in drawn_switches(plan))
    ethernet, fibre_channel = count(1), count(1)
    switches = [
        (switch, _switch(plan, switch, next(numbers), options, damage))
        for switch in chain.from_iterable(in_sites.values())
        for numbers in (fibre_channel if switch.kind == "fibre_channel" else ethernet,)
    ]
    with_uplink = {uplink.switch for uplink in uplinks(plan)}
    client_sites = {site_of(switch) for switch, _ in switches if switch.name in with_uplink}
    of_nodes = (site_of(node) for node, _ in servers)
    keys = dict.fromkeys((*of_nodes, *in_sites, *map(site_of, physical_arrays(plan))))
    sites = tuple(
        Site(
            _site(plan, key, damage) if stretched else None,
            tuple(server for node, server in servers if site_of(node) == key),
            tuple(part for switch, part in switches if site_of(switch) == key),
            _client_network(plan, key, options) if key in client_sites else None,
            tuple(store for array, store in arrays if site_of(array) == key),
        )
        for key in keys or [""]
    )
    pools = list(filter(None, (storage.without_array(), *hosted)))
    stores = [store for _, store in arrays]
    links = _site_links(plan, damage) if stretched else ()
    witness = storage.witness([*stores, *pools])
    shared = tuple(filter(None, (*links, *storage.replication(), *pools, witness)))
    remote = witness if client_sites and not stretched and _has_remote_witness(plan) else None
    columns_shown = [server for _, server in servers]
    ports = ports_of(columns_shown, stores)
    cables = read_cables(plan, ports, set(_dead_ports(columns_shown, stores)), damage)
    notice, is_placed = vm_notice(plan, options), not place_all(plan).undecided
    return Cluster(sites, cables, shared, notice, is_placed, plan.is_existing, remote)


def _has_remote_witness(plan: Plan) -> bool:
    witness = plan.quorum.witness
    return witness.type == "cloud" or (witness.type == "file_share" and not witness.on_cluster)


def _dead_ports(servers: Sequence[Server], stores: Sequence[Store]) -> Iterator[str]:
    for server in servers:
        yield from (port.id for port in server.ports if port.failed or server.state == "failed")
    for store in stores:
        for controller in store.controllers:
            if "failed" in (store.part.state, controller.part and controller.part.state):
                yield from (port.id for port in controller.ports)


def _switch(
    plan: Plan, switch: Switch, number: int, options: DrawingOptions, damage: FailureOverlay
) -> Part:
    kind = "FC switch" if switch.kind == "fibre_channel" else "Switch"
    title = f"{kind} {number}" if options.anonymous else switch.name
    component = Component("switch", (switch.name,))
    if damage.switch(switch.name):
        return Part(switch_id(switch), title, "Failed", "failed", component)
    note = "Stacked" if len(stack_members(plan, switch.name)) > 1 else ""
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
    subnets = (
        network.subnet
        for network in plan.networks_for("management")
        if not site or (network.site or site).casefold() == site
    )
    return Part(CLIENT_NETWORK, "Client network", next(filter(None, subnets), ""))


def _site_links(plan: Plan, damage: FailureOverlay) -> Iterator[Part]:
    """Yield the links between the sites that have nodes."""
    with_nodes = {node.site.casefold() for node in plan.nodes if node.site}
    for link in plan.site_links:
        if not {(link.a or "").casefold(), (link.b or "").casefold()} <= with_nodes:
            continue
        link_id, component = path("site_links", link.name), Component("link", (link.name,))
        title = f"{link.a} to {link.b}"
        if damage.loss and link.name.casefold() in damage.loss.broken.links:
            yield Part(link_id, title, "Site link failed", "failed", component)
            continue
        speed = gbps(link.bandwidth_mbps / 1000) if link.bandwidth_mbps else ""
        delay = "" if link.round_trip_ms is None else ms(link.round_trip_ms)
        yield Part(
            link_id, title, SEPARATOR.join(filter(None, ("Site link", speed, delay))), "", component
        )
