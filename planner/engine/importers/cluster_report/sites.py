"""Reads the sites, racks and chassis of the nodes from a cluster report."""

import re
from collections.abc import Iterator, Mapping

from planner.engine.core.grouping import by_key
from planner.engine.importers.cluster_report.reading import Reading, find_by_name
from planner.engine.importers.cluster_report.report import Values

# Windows names the sites that it creates after a subnet or an Active Directory site.
AUTOMATIC_SITE = re.compile(r"[\d:]/\d+$|default-first-site-name", re.IGNORECASE)


def read_sites(reading: Reading) -> None:
    """Read each node's site, rack and chassis, if they are configured as fault domains."""
    reading.section = "nodes"
    domains = reading.cluster.rows("Get-ClusterFaultDomain") or ()
    domain_by_name = {domain.folded("Name"): domain for domain in domains}
    sites = {}
    for node in reading.plan["nodes"]:
        for kind, name in _enclosing_domains(node["name"], domain_by_name):
            if kind == "site":
                sites[node["name"]] = name
            elif kind in ("rack", "chassis"):
                reading.put(node, kind, name)
    _put_sites(reading, sites)


def _enclosing_domains(
    node_name: str, domain_by_name: Mapping[str, Values]
) -> Iterator[tuple[str, str]]:
    """Yield the type and name of each fault domain around a node, from the inside out."""
    domain = domain_by_name.get(node_name.casefold())
    if domain is None:
        return
    for _ in range(3):  # chassis, rack, site
        domain = domain_by_name.get(domain.folded("ParentName"), Values({}))
        name = domain.text("Name")
        if name is None:
            return
        yield domain.folded("Type"), name


def _put_sites(reading: Reading, sites: Mapping[str, str]) -> None:
    """Store each node's site, given the reported site by node name.

    Windows Server 2019 or later can create sites by itself, and those are ignored. In a new plan,
    that is a single site with a generated name. In an existing plan, it is an unplanned site whose
    nodes are exactly those of a planned site, or exactly those without a site.
    """
    nodes = reading.plan["nodes"]
    planned = by_key(((node.get("site") or "").casefold(), node["name"]) for node in nodes)
    reported = by_key((site, name) for name, site in sites.items())
    for site, members in reported.items():
        if find_by_name(reading.plan["sites"], site) is None:
            if reading.is_new:
                is_automatic = len(reported) == 1 and bool(AUTOMATIC_SITE.search(site))
            else:
                is_automatic = any({*members} == {*names} for names in planned.values())
            if is_automatic:
                continue
            reading.plan["sites"].append({"name": site})
        for node in nodes:
            if node["name"] in members:
                reading.put(node, "site", site)
