"""Reduces the model of the drawing to the parts that a page is about."""

from dataclasses import replace

from planner.engine.diagrams.cluster.model import Cluster, Part, Server, Store
from planner.engine.diagrams.cluster.options import DrawingScope
from planner.engine.diagrams.cluster.stores import is_witness_box


def focus_on(cluster: Cluster, subject: DrawingScope | None) -> Cluster:
    """Return the cluster with only its nodes, or with only what connects them to the storage."""
    if subject is None or not cluster.servers:
        return cluster
    return _only_nodes(cluster) if subject == "nodes" else _only_storage(cluster)


def without_details(cluster: Cluster) -> Cluster:
    """Return the cluster with all its devices and cables, but without what is inside them."""
    sites = tuple(
        replace(
            site,
            servers=tuple(replace(server, vms=(), vm_total=None) for server in site.servers),
            client_network=site.client_network and replace(site.client_network, note=""),
            stores=tuple(map(_closed, site.stores)),
        )
        for site in cluster.sites
    )
    shared = tuple(
        _closed(box) if isinstance(box, Store) else _without_note(box) for box in cluster.shared
    )
    witness = cluster.remote_witness and _without_note(cluster.remote_witness)
    return replace(cluster, sites=sites, shared=shared, notice="", remote_witness=witness)


def _without_note(part: Part) -> Part:
    """Drop a part's note, unless that names its failure."""
    return part if part.state == "failed" else replace(part, note="")


def _closed(store: Store) -> Store:
    controllers = tuple(replace(controller, part=None) for controller in store.controllers)
    return replace(store, controllers=controllers, volumes=(), summary=())


def _only_nodes(cluster: Cluster) -> Cluster:
    sites = tuple(
        replace(site, switches=(), client_network=None, stores=())
        for site in cluster.sites
        if site.servers
    )
    return replace(cluster, sites=sites, cables=(), shared=(), remote_witness=None)


def _only_storage(cluster: Cluster) -> Cluster:
    sites = [
        replace(site, servers=tuple(map(_with_storage_ports, site.servers)), client_network=None)
        for site in cluster.sites
    ]
    port_ids = {port.id for site in sites for port in site.ports}
    switch_ids = _switches_cabled_to(cluster, port_ids)

    visible_sites = []
    for site in sites:
        switches = tuple(switch for switch in site.switches if switch.id in switch_ids)
        if site.servers or switches or site.stores:
            visible_sites.append(replace(site, switches=switches))

    visible_ends = {None, *port_ids, *switch_ids}  # None is the far end of an open cable
    return replace(
        cluster,
        sites=tuple(visible_sites),
        cables=tuple(cable for cable in cluster.cables if {cable.a, cable.b} <= visible_ends),
        shared=tuple(box for box in cluster.shared if not is_witness_box(box)),
        remote_witness=None,
    )


def _switches_cabled_to(cluster: Cluster, port_ids: set[str]) -> set[str]:
    far_ends = {cable.b for cable in cluster.cables if cable.a in port_ids}
    switch_ids = {switch.id for site in cluster.sites for switch in site.switches}
    return switch_ids & far_ends


def _with_storage_ports(server: Server) -> Server:
    """Keep only a node's storage ports, unless it has none or its drives are in the pool."""
    ports = tuple(port for port in server.ports if port.role == "storage")
    return server if server.pooled or not ports else replace(server, ports=ports)
