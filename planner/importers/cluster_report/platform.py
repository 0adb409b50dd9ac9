"""Reads Windows, cluster, directory, quorum and live migration settings from a cluster report."""

import ipaddress
from collections import Counter
from collections.abc import Mapping
from typing import Any

from planner.core.lifecycle import FUNCTIONAL_LEVELS
from planner.core.paths import path
from planner.core.plan import VERSIONS
from planner.importers.cluster_report.editions import editions_by_node
from planner.importers.cluster_report.reading import (
    Part,
    Reading,
    RemarkKind,
    identifier,
)
from planner.importers.cluster_report.report import Answers, Values
from planner.schema.fields import Version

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
WITNESSES = {
    "Physical Disk": "disk",
    "File Share Witness": "file_share",
    "Cloud Witness": "cloud",
}
AUTHENTICATIONS: dict[str | int, str] = {0: "credssp", 1: "kerberos"} | {
    name: name for name in ("credssp", "kerberos")
}
PERFORMANCES: dict[str | int, str] = {0: "tcpip", 1: "compression", 2: "smb"} | {
    name: name for name in ("tcpip", "compression", "smb")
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
    builds = {
        (node.text("Name") or "").casefold(): version_of_build(node.integer("BuildNumber"))
        for node in reading.cluster.rows("Get-ClusterNode") or ()
    }
    versions = {name: version for name, version in builds.items() if version}
    ranks: dict[str, int] = {version: rank for rank, version in enumerate(VERSIONS)}
    oldest_first = sorted(versions.values(), key=lambda version: ranks[version])
    # During a rolling upgrade, the plan's version is the newer of the two.
    _set_with_overrides(
        reading,
        reading.plan,
        "windows_server",
        versions,
        oldest_first[-1] if oldest_first else None,
    )
    _set_with_overrides(reading, reading.plan, "edition", editions_by_node(reading))
    installations = _by_node(reading, "CurrentVersion", "InstallationType", INSTALLATIONS)
    _set_with_overrides(reading, reading.plan, "installation", installations)
    cluster = reading.cluster.one("Get-Cluster")
    level = LEVELS.get((cluster and cluster.integer("ClusterFunctionalLevel")) or 0)
    # For an existing plan, compare with the oldest node. Nodes that are older than planned are
    # reported as separate deviations.
    reached = oldest_first[-1 if reading.is_new else 0] if oldest_first else None
    is_behind = level is not None and reached is not None and ranks[level] < ranks[reached]
    if is_behind and not reading.plan["cluster"].get("upgrade_from"):
        reading.put(reading.plan["cluster"], "upgrade_from", level)


def _by_node(
    reading: Reading, command: str, name: str, meanings: Mapping[str | int, str]
) -> dict[str, str]:
    value_by_node = {}
    for answers in reading.report.nodes:
        values = answers.one(command)
        value = values and values.choice(name, meanings)
        if value:
            value_by_node[answers.name.casefold()] = value
    return value_by_node


def _set_with_overrides(
    reading: Reading, top: Part, field: str, values: Mapping[str, str], common: str | None = None
) -> None:
    """Store a setting as one plan-wide value, with an override on each node that differs.

    ``values`` maps casefolded node names to the reported values. The plan-wide value is
    ``top[field]``. It stays as planned if some node reports it, and otherwise becomes ``common``
    or, without that, the most frequent value.
    """
    nodes = {node["name"].casefold(): node for node in reading.plan["nodes"]}
    seen = {name: value for name, value in values.items() if name in nodes}
    if not seen:
        return
    reading.counts[reading.section] += 1
    effective = {name: nodes[name].get(field) or top.get(field) for name in seen}
    if all((effective[name] or "").casefold() == seen[name].casefold() for name in seen):
        return
    planned = next(
        (value for value in seen.values() if value.casefold() == (top.get(field) or "").casefold()),
        None,
    )
    common = planned or common or Counter(seen.values()).most_common(1)[0][0]
    others = {name: node.get(field) or top.get(field) for name, node in nodes.items()}
    top[field] = common
    for name, node in nodes.items():
        value = seen.get(name, common if reading.is_new else others[name])
        node[field] = None if value == common else value


def read_cluster(reading: Reading) -> None:
    """Read the cluster's name, IP addresses, directory settings and non-default properties."""
    reading.section = "platform"
    cluster, reported = reading.plan["cluster"], reading.cluster.one("Get-Cluster") or Values({})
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
        if (node.text("State") or "").casefold() in ("paused", "2"):
            reading.remark(RemarkKind.NORMAL, path("nodes", name), "paused", f"{name} is paused.")


def _read_directory(reading: Reading, cluster: Values) -> None:
    directory = reading.plan["directory"]
    systems = [answers.one("Win32_ComputerSystem") for answers in reading.report.nodes]
    domain_flags = {system.flag("PartOfDomain") for system in systems if system}
    if domain_flags == {False}:
        reading.put(directory, "mode", "workgroup")
        return
    if domain_flags != {True}:
        return
    access_point = (cluster.text("AdministrativeAccessPoint") or "").casefold()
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
    if reading.is_new and any(
        group.text("GroupType") == "ClusterAwareUpdating" for group in groups
    ):
        reading.put(reading.plan["operations"], "updating", "cluster_aware")


def resources(reading: Reading, kind: str) -> list[Values]:
    rows = reading.cluster.rows("Get-ClusterResource") or ()
    return [row for row in rows if (row.text("ResourceType") or "").casefold() == kind.casefold()]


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
    core = [
        resource for resource in resources(reading, "IP Address") if resource.flag("IsCoreResource")
    ]
    # A Scale-Out File Server role also has a distributed name, which is not the cluster's.
    if any(
        resource.flag("IsCoreResource")
        for resource in resources(reading, "Distributed Network Name")
    ):
        reading.put(cluster, "addressing", "distributed")
    elif any(resource_values(resource).flag("EnableDhcp") for resource in core):
        reading.put(cluster, "addressing", "dhcp")
    elif core:
        reading.put(cluster, "addressing", "static")
        ips = [resource_values(resource).text("Address") for resource in core]
        addresses = [
            {"network": network["name"], "address": address}
            for address in ips
            if address and (network := network_of(reading, address))
        ]
        planned = cluster["addresses"]
        if addresses and {address["address"] for address in planned} != {
            address["address"] for address in addresses
        }:
            reading.put(cluster, "addresses", addresses)
        elif addresses:
            reading.counts[reading.section] += 1


def network_of(reading: Reading, address: str) -> Part | None:
    """Return the network with the smallest subnet that contains ``address``, or None.

    Several networks may match, because a large VM network can contain other subnets.
    """
    try:
        ip = ipaddress.ip_address(address)
    except ValueError:
        return None
    fitting = [
        (subnet.prefixlen, network)
        for network in reading.plan["networks"]
        if network.get("subnet") and ip in (subnet := ipaddress.ip_network(network["subnet"]))
    ]
    return max(fitting, key=lambda match: match[0])[1] if fitting else None


def read_quorum(reading: Reading) -> None:
    """Read the quorum witness and the node votes.

    ``DynamicWeight`` is ignored because the cluster changes it automatically.
    """
    reading.section = "quorum"
    quorum, reported = reading.plan["quorum"], reading.cluster.one("Get-ClusterQuorum")
    if reported is not None:
        name = reported.text("QuorumResource")
        resource = next(
            (
                row
                for row in reading.cluster.rows("Get-ClusterResource") or ()
                if name and (row.text("Name") or "").casefold() == name.casefold()
            ),
            None,
        )
        kind = WITNESSES.get((resource and resource.text("ResourceType")) or "")
        if name is None:
            reading.put(quorum["witness"], "type", "none")
        elif kind is not None and resource is not None:
            _read_witness(reading, kind, reported, resource)
    dynamic = (reading.cluster.one("Get-Cluster") or Values({})).flag("DynamicQuorum")
    reading.put(quorum, "dynamic_quorum", dynamic)
    nodes = reading.cluster.rows("Get-ClusterNode")
    if nodes is not None:
        without = {node.text("Name") or "" for node in nodes if node.integer("NodeWeight") == 0}
        names = [node["name"] for node in reading.plan["nodes"]]
        folded = {name.casefold() for name in without}
        reading.put(quorum, "no_vote", [name for name in names if name.casefold() in folded])


def _read_witness(reading: Reading, kind: str, quorum: Values, resource: Values) -> None:
    witness = reading.plan["quorum"]["witness"]
    if kind == "disk" and (quorum.text("QuorumType") or "").casefold() in ("diskonly", "4"):
        kind = "disk_only"
    if witness.get("type") == "usb" and kind == "file_share":
        kind = "usb"
    reading.put(witness, "type", kind)
    if kind in ("disk", "disk_only"):
        name = resource.text("Name") or ""
        volume = reading.volumes.get(name.casefold())
        if volume and volume.casefold() != (witness.get("volume") or "").casefold():
            witness["volume"] = volume
    elif kind in ("file_share", "usb"):
        reading.put(witness, "path", resource_values(resource).text("SharePath"))


def read_live_migration(reading: Reading) -> None:
    reading.section = "operation"
    live, vm_type = reading.plan["live_migration"], reading.cluster.one("Get-ClusterResourceType")
    if vm_type is not None and "MigrationExcludeNetworks" in vm_type:
        excluded = set(map(identifier, (vm_type.text("MigrationExcludeNetworks") or "").split(";")))
        order = [
            identifier(guid) for guid in (vm_type.text("MigrationNetworkOrder") or "").split(";")
        ]
        uses = {network["name"]: network.get("cluster_use") for network in reading.plan["networks"]}
        networks = [
            name
            for key, name in sorted(
                reading.networks.items(),
                key=lambda pair: order.index(pair[0]) if pair[0] in order else len(order),
            )
            if key not in excluded
        ]
        # A direct cable between two nodes may not be listed as a cluster network.
        planned = [name for name in live["networks"] if name in reading.networks.values()]
        unlisted = [name for name in live["networks"] if name not in planned]
        networks = [name for name in networks if name in planned or uses.get(name) != "none"]
        if {*networks} != {*planned} or (any(order) and networks != planned):
            reading.put(live, "networks", networks + unlisted)
        else:
            reading.counts[reading.section] += 1
    max_parallel = (reading.cluster.one("Get-Cluster") or Values({})).integer(
        "MaximumParallelMigrations"
    )
    if max_parallel:
        reading.put(live, "simultaneous", max_parallel)
    else:
        _read_migration_setting(
            reading,
            live,
            "simultaneous",
            lambda host: host.integer("MaximumVirtualMachineMigrations"),
        )
    if live.get("authentication") != "certificate":  # Windows does not report this value
        name = "VirtualMachineMigrationAuthenticationType"
        _read_migration_setting(
            reading, live, "authentication", lambda host: host.choice(name, AUTHENTICATIONS)
        )
    name_ = "VirtualMachineMigrationPerformanceOption"
    _read_migration_setting(
        reading, live, "performance", lambda host: host.choice(name_, PERFORMANCES)
    )


def _read_migration_setting(reading: Reading, part: Part, field: str, value: Any) -> None:
    def read(answers: Answers) -> Any:
        host = answers.one("Get-VMHost")
        return host and value(host)

    reading.put_from_nodes(part, field, read, subject="live_migration", kind="LiveMigration")
