"""Reduces the model of the drawing to the parts that one design page is about."""

from dataclasses import replace

from planner.diagrams.cluster.model import Cluster, Server
from planner.diagrams.cluster.options import DrawingScope
from planner.diagrams.cluster.stores import WITNESS_ID


def focus_on(cluster: Cluster, subject: DrawingScope | None) -> Cluster:
    """Return the cluster with only its nodes, or with only what connects them to the storage."""
    if subject is None or not cluster.servers:
        return cluster
    return _nodes(cluster) if subject == "nodes" else _storage(cluster)


def _nodes(cluster: Cluster) -> Cluster:
    sites = tuple(
        replace(site, switches=(), client_network=None, stores=())
        for site in cluster.sites
        if site.servers
    )
    return replace(cluster, sites=sites, cables=(), shared=(), remote_witness=None)


def _storage(cluster: Cluster) -> Cluster:
    sites = [
        replace(site, servers=tuple(map(_with_storage_ports, site.servers)), client_network=None)
        for site in cluster.sites
    ]
    ports = {port.id for site in sites for port in site.ports}
    switches = {switch.id for site in sites for switch in site.switches}
    ends = [{cable.a, cable.b} for cable in cluster.cables]
    storage_switches = switches & {end for pair in ends if pair & ports for end in pair}
    visible_ends = {None, *ports, *storage_switches}
    sites = [
        replace(
            site,
            switches=tuple(switch for switch in site.switches if switch.id in storage_switches),
        )
        for site in sites
    ]
    return replace(
        cluster,
        sites=tuple(site for site in sites if site.servers or site.switches or site.stores),
        cables=tuple(cable for cable in cluster.cables if {cable.a, cable.b} <= visible_ends),
        shared=tuple(box for box in cluster.shared if getattr(box, "id", "") != WITNESS_ID),
        remote_witness=None,
    )


def _with_storage_ports(server: Server) -> Server:
    """Keep all ports of a node that has none for storage alone, or that shares its own drives."""
    ports = tuple(port for port in server.ports if port.role == "storage")
    return server if server.pooled or not ports else replace(server, ports=ports)
