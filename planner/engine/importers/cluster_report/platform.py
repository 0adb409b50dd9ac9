"""Reads the Windows, cluster and directory settings from a cluster report."""

import ipaddress
import statistics
from collections.abc import Mapping

from planner.engine.core.dates.lifecycle import FUNCTIONAL_LEVELS
from planner.engine.core.paths import path
from planner.engine.core.plan import VERSIONS
from planner.engine.importers.cluster_report.editions import editions_by_node
from planner.engine.importers.cluster_report.reading import (
    Part,
    Reading,
    RemarkKind,
)
from planner.engine.importers.cluster_report.report import Values
from planner.engine.schema.fields import Version

# The first build of each version.
BUILDS: dict[int, Version] = {
    7600: "2008r2",
    9200: "2012",
    9600: "2012r2",
    14393: "2016",
    17763: "2019",
    20348: "2022",
    26100: "2025",
}
LEVELS = {level: version for version, level in FUNCTIONAL_LEVELS.items()}
INSTALLATIONS: dict[str | int, str] = {
    "servercore": "server_core",
    "server": "desktop_experience",
}
# Each Windows property with its default values across all versions. Storage Spaces Direct has a
# larger default cache.
PROPERTIES = {
    "same_subnet_delay_ms": ("SameSubnetDelay", (1000,)),
    "same_subnet_threshold": ("SameSubnetThreshold", (5, 10, 20)),
    "cross_subnet_delay_ms": ("CrossSubnetDelay", (1000, 2000)),
    "cross_subnet_threshold": ("CrossSubnetThreshold", (5, 10, 20)),
    "csv_cache_mib": ("BlockCacheSize", (0, 512, 1024)),
}


def version_of_build(build: int | None) -> Version | None:
    """Return the Windows Server version that a build number belongs to."""
    versions = [version for first, version in BUILDS.items() if build and build >= first]
    return versions[-1] if versions else None


def read_windows(reading: Reading) -> None:
    """Read the Windows Server version, edition and installation type.

    Each is set for the plan as a whole, with an override on any node that differs.
    """
    reading.section = "platform"
    versions = {}
    for node in reading.cluster.rows("Get-ClusterNode") or ():
        if version := version_of_build(node.integer("BuildNumber")):
            versions[node.folded("Name")] = version
    oldest = min(versions.values(), key=VERSIONS.index, default=None)
    newest = max(versions.values(), key=VERSIONS.index, default=None)
    # During a rolling upgrade, the plan's version is the newer of the two.
    _set_with_overrides(reading, reading.plan, "windows_server", versions, newest)
    _set_with_overrides(reading, reading.plan, "edition", editions_by_node(reading))
    _set_with_overrides(reading, reading.plan, "installation", _installations_by_node(reading))
    # For an existing plan, compare with the oldest node. Nodes that are older than planned are
    # reported as separate deviations.
    _read_functional_level(reading, newest if reading.is_new else oldest)


def _read_functional_level(reading: Reading, node_version: Version | None) -> None:
    """Record an unfinished upgrade if the cluster functional level is behind ``node_version``."""
    cluster = reading.cluster.one("Get-Cluster") or Values({})
    level = LEVELS.get(cluster.integer("ClusterFunctionalLevel") or 0)
    if level is None or node_version is None:
        return
    is_behind = VERSIONS.index(level) < VERSIONS.index(node_version)
    if is_behind and not reading.plan["cluster"].get("upgrade_from"):
        reading.put(reading.plan["cluster"], "upgrade_from", level)


def _installations_by_node(reading: Reading) -> dict[str, str]:
    installations = {}
    for answers in reading.report.nodes:
        version = answers.one("CurrentVersion") or Values({})
        if installation := version.choice("InstallationType", INSTALLATIONS):
            installations[answers.name.casefold()] = installation
    return installations


def _set_with_overrides(
    reading: Reading, part: Part, field: str, values: Mapping[str, str], fallback: str | None = None
) -> None:
    """Store a setting once in ``part[field]``, with an override on each node that differs.

    ``values`` maps casefolded node names to the reported values.
    """
    nodes = {node["name"].casefold(): node for node in reading.plan["nodes"]}
    reported = {name: value for name, value in values.items() if name in nodes}
    if not reported:
        return
    reading.count_value()
    planned = {name: node.get(field) or part.get(field) for name, node in nodes.items()}
    if all((planned[name] or "").casefold() == reported[name].casefold() for name in reported):
        return
    common = _common_value(list(reported.values()), part.get(field) or "", fallback)
    part[field] = common
    for name, node in nodes.items():
        value_if_unread = common if reading.is_new else planned[name]
        value = reported.get(name, value_if_unread)
        node[field] = None if value == common else value


def _common_value(reported: list[str], planned: str, fallback: str | None) -> str:
    """Return the planned value if a node has it, or else the fallback or the most frequent one."""
    for value in reported:
        if value.casefold() == planned.casefold():
            return value
    return fallback or statistics.mode(reported)


def read_cluster(reading: Reading) -> None:
    """Read the cluster's name, IP addresses, directory settings and non-default properties."""
    reading.section = "platform"
    cluster = reading.plan["cluster"]
    reported = reading.cluster.one("Get-Cluster") or Values({})
    reading.put(cluster, "name", reported.text("Name"))
    for field, (name, defaults) in PROPERTIES.items():
        value = reported.integer(name)
        if cluster["properties"].get(field) is not None or value not in (None, *defaults):
            reading.put(cluster["properties"], field, value)
    _read_directory(reading, reported)
    _read_addresses(reading)
    _read_updating(reading)
    for node in reading.cluster.rows("Get-ClusterNode") or ():
        name = node.text("Name") or ""
        if node.folded("State") in ("paused", "2"):
            reading.remark(RemarkKind.NORMAL, path("nodes", name), "paused", f"{name} is paused.")


def _read_directory(reading: Reading, cluster: Values) -> None:
    directory = reading.plan["directory"]
    systems = [answers.one("Win32_ComputerSystem") for answers in reading.report.nodes]
    domain_flags = {system.flag("PartOfDomain") for system in systems if system}
    if domain_flags == {False}:
        reading.put(directory, "mode", "workgroup")
        return
    if domain_flags != {True}:  # The nodes disagree, or their membership was not read.
        return
    access_point = cluster.folded("AdministrativeAccessPoint")
    modes = {
        "activedirectoryanddns": "domain",
        "1": "domain",
        "dns": "ad_detached",
        "2": "ad_detached",
    }
    reading.put(directory, "mode", modes.get(access_point))
    domains = {
        answers.name.casefold(): domain
        for answers, system in zip(reading.report.nodes, systems, strict=True)
        if system and (domain := system.text("Domain"))
    }
    _set_with_overrides(reading, directory, "domain", domains)


def _read_updating(reading: Reading) -> None:
    groups = reading.cluster.rows("Get-ClusterGroup") or ()
    has_updating_role = any(group.text("GroupType") == "ClusterAwareUpdating" for group in groups)
    if reading.is_new and has_updating_role:
        reading.put(reading.plan["operations"], "updating", "cluster_aware")


def resources(reading: Reading, kind: str) -> list[Values]:
    rows = reading.cluster.rows("Get-ClusterResource") or ()
    return [row for row in rows if row.folded("ResourceType") == kind.casefold()]


def resource_values(resource: Values) -> Values:
    return resource.one("Get-ClusterParameter") or Values({})


def cluster_addresses(reading: Reading) -> set[str]:
    """Return the IP addresses of the cluster and its roles.

    The node that currently owns such an address also reports it as one of its own.
    """
    ip_resources = (*resources(reading, "IP Address"), *resources(reading, "IPv6 Address"))
    return {
        address
        for resource in ip_resources
        if (address := resource_values(resource).text("Address"))
    }


def _read_addresses(reading: Reading) -> None:
    if not reading.cluster.has_read("Get-ClusterResource"):
        return
    cluster = reading.plan["cluster"]
    ip_settings = [resource_values(resource) for resource in _core_resources(reading, "IP Address")]
    # A Scale-Out File Server role also has a distributed name, but not as a core resource.
    if _core_resources(reading, "Distributed Network Name"):
        reading.put(cluster, "addressing", "distributed")
    elif any(settings.flag("EnableDhcp") for settings in ip_settings):
        reading.put(cluster, "addressing", "dhcp")
    elif ip_settings:
        reading.put(cluster, "addressing", "static")
        _read_static_addresses(reading, ip_settings)


def _core_resources(reading: Reading, kind: str) -> list[Values]:
    return [resource for resource in resources(reading, kind) if resource.flag("IsCoreResource")]


def _read_static_addresses(reading: Reading, ip_settings: list[Values]) -> None:
    addresses = []
    for settings in ip_settings:
        ip = settings.text("Address") or ""
        if network := network_of(reading, ip):
            addresses.append({"network": network["name"], "address": ip})
    if not addresses:
        return
    cluster = reading.plan["cluster"]
    planned_ips = {address["address"] for address in cluster["addresses"]}
    if {address["address"] for address in addresses} == planned_ips:
        reading.count_value()
    else:
        reading.put(cluster, "addresses", addresses)


def network_of(reading: Reading, address: str) -> Part | None:
    """Return the network with the smallest subnet that contains ``address``, or None.

    Several networks may match, because a large VM network can contain other subnets.
    """
    try:
        ip = ipaddress.ip_address(address)
    except ValueError:
        return None
    best_network: Part | None = None
    longest_prefix = -1
    for network in reading.plan["networks"]:
        if not network.get("subnet"):
            continue
        subnet = ipaddress.ip_network(network["subnet"])
        if ip in subnet and subnet.prefixlen > longest_prefix:
            best_network = network
            longest_prefix = subnet.prefixlen
    return best_network
