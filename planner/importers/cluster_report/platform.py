"""Reads Windows, cluster, directory, quorum and live migration settings from a cluster report."""

import ipaddress
from collections import Counter
from collections.abc import Mapping
from typing import Any

from planner.core.lifecycle import FUNCTIONAL_LEVELS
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
    each: each for each in ("credssp", "kerberos")
}
PERFORMANCES: dict[str | int, str] = {0: "tcpip", 1: "compression", 2: "smb"} | {
    each: each for each in ("tcpip", "compression", "smb")
}


def version_of_build(build: int | None) -> Version | None:
    """Return the Windows Server version that a build number belongs to."""
    known = [version for first, version in BUILDS.items() if build and build >= first]
    return known[-1] if known else None


def read_windows(reading: Reading) -> None:
    """Read the Windows Server version, edition and installation type.

    Each is set for the plan as a whole, with an override on any node that differs.
    """
    reading.section = "platform"
    builds = {
        (each.text("Name") or "").casefold(): version_of_build(each.integer("BuildNumber"))
        for each in reading.cluster.rows("Get-ClusterNode") or ()
    }
    versions = {name: version for name, version in builds.items() if version}
    ranks: dict[str, int] = {version: rank for rank, version in enumerate(VERSIONS)}
    found = sorted(versions.values(), key=lambda each: ranks[each])
    # During a rolling upgrade, the plan's version is the newer of the two.
    _set_with_overrides(
        reading, reading.plan, "windows_server", versions, found[-1] if found else None
    )
    _set_with_overrides(reading, reading.plan, "edition", editions_by_node(reading))
    installations = _by_node(reading, "CurrentVersion", "InstallationType", INSTALLATIONS)
    _set_with_overrides(reading, reading.plan, "installation", installations)
    own = reading.cluster.one("Get-Cluster")
    level = LEVELS.get((own and own.integer("ClusterFunctionalLevel")) or 0)
    # For an existing plan, compare with the oldest node. Nodes that are older than planned are
    # reported as separate deviations.
    reached = found[-1 if reading.is_new else 0] if found else None
    is_behind = level is not None and reached is not None and ranks[level] < ranks[reached]
    if is_behind and not reading.plan["cluster"].get("upgrade_from"):
        reading.put(reading.plan["cluster"], "upgrade_from", level)


def _by_node(
    reading: Reading, command: str, name: str, meanings: Mapping[str | int, str]
) -> dict[str, str]:
    found = {}
    for answers in reading.report.nodes:
        own = answers.one(command)
        value = own and own.choice(name, meanings)
        if value:
            found[answers.name.casefold()] = value
    return found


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
        (v for v in seen.values() if v.casefold() == (top.get(field) or "").casefold()), None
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
    cluster, own = reading.plan["cluster"], reading.cluster.one("Get-Cluster") or Values({})
    reading.put(cluster, "name", own.text("Name"))
    for field, (name, defaults) in PROPERTIES.items():
        value = own.integer(name)
        if cluster["properties"].get(field) is not None or value not in (None, *defaults):
            reading.put(cluster["properties"], field, value)
    _read_directory(reading, own)
    _read_addresses(reading)
    _read_updating(reading)
    for node in reading.cluster.rows("Get-ClusterNode") or ():
        name = node.text("Name") or ""
        if (node.text("State") or "").casefold() in ("paused", "2"):
            reading.remark(RemarkKind.NORMAL, f"nodes/{name}", "paused", f"{name} is paused.")


def _read_directory(reading: Reading, own: Values) -> None:
    directory = reading.plan["directory"]
    systems = [each.one("Win32_ComputerSystem") for each in reading.report.nodes]
    joined = {each.flag("PartOfDomain") for each in systems if each}
    if joined == {False}:
        reading.put(directory, "mode", "workgroup")
        return
    if joined != {True}:
        return
    point = (own.text("AdministrativeAccessPoint") or "").casefold()
    modes = {
        "activedirectoryanddns": "domain",
        "1": "domain",
        "dns": "ad_detached",
        "2": "ad_detached",
    }
    reading.put(directory, "mode", modes.get(point))
    domains = {
        answers.name.casefold(): domain
        for answers, each in zip(reading.report.nodes, systems, strict=True)
        if each and (domain := each.text("Domain"))
    }
    _set_with_overrides(reading, directory, "domain", domains)


def _read_updating(reading: Reading) -> None:
    groups = reading.cluster.rows("Get-ClusterGroup") or ()
    if reading.is_new and any(each.text("GroupType") == "ClusterAwareUpdating" for each in groups):
        reading.put(reading.plan["operations"], "updating", "cluster_aware")


def resources(reading: Reading, kind: str) -> list[Values]:
    found = reading.cluster.rows("Get-ClusterResource") or ()
    return [
        each for each in found if (each.text("ResourceType") or "").casefold() == kind.casefold()
    ]


def resource_values(resource: Values) -> Values:
    return resource.one("Get-ClusterParameter") or Values({})


def cluster_addresses(reading: Reading) -> set[str]:
    """Return the IP addresses of the cluster and its roles.

    The node that currently owns such an address also reports it as one of its own.
    """
    found = (*resources(reading, "IP Address"), *resources(reading, "IPv6 Address"))
    return {address for each in found if (address := resource_values(each).text("Address"))}


def _read_addresses(reading: Reading) -> None:
    if not reading.cluster.has_read("Get-ClusterResource"):
        return
    cluster = reading.plan["cluster"]
    core = [each for each in resources(reading, "IP Address") if each.flag("IsCoreResource")]
    # A Scale-Out File Server role also has a distributed name, which is not the cluster's.
    if any(each.flag("IsCoreResource") for each in resources(reading, "Distributed Network Name")):
        reading.put(cluster, "addressing", "distributed")
    elif any(resource_values(each).flag("EnableDhcp") for each in core):
        reading.put(cluster, "addressing", "dhcp")
    elif core:
        reading.put(cluster, "addressing", "static")
        found = [resource_values(each).text("Address") for each in core]
        addresses = [
            {"network": network["name"], "address": address}
            for address in found
            if address and (network := network_of(reading, address))
        ]
        planned = cluster["addresses"]
        if addresses and {each["address"] for each in planned} != {
            each["address"] for each in addresses
        }:
            reading.put(cluster, "addresses", addresses)
        elif addresses:
            reading.counts[reading.section] += 1


def network_of(reading: Reading, address: str) -> Part | None:
    """Return the network with the smallest subnet that contains ``address``, or None.

    Several networks may match, because a large VM network can contain other subnets.
    """
    try:
        wanted = ipaddress.ip_address(address)
    except ValueError:
        return None
    fitting = [
        (subnet.prefixlen, network)
        for network in reading.plan["networks"]
        if network.get("subnet") and wanted in (subnet := ipaddress.ip_network(network["subnet"]))
    ]
    return max(fitting, key=lambda each: each[0])[1] if fitting else None


def read_quorum(reading: Reading) -> None:
    """Read the quorum witness and the node votes.

    ``DynamicWeight`` is ignored because the cluster changes it automatically.
    """
    reading.section = "quorum"
    quorum, own = reading.plan["quorum"], reading.cluster.one("Get-ClusterQuorum")
    if own is not None:
        name = own.text("QuorumResource")
        resource = next(
            (
                each
                for each in reading.cluster.rows("Get-ClusterResource") or ()
                if name and (each.text("Name") or "").casefold() == name.casefold()
            ),
            None,
        )
        kind = WITNESSES.get((resource and resource.text("ResourceType")) or "")
        if name is None:
            reading.put(quorum["witness"], "type", "none")
        elif kind is not None and resource is not None:
            _read_witness(reading, kind, own, resource)
    dynamic = (reading.cluster.one("Get-Cluster") or Values({})).flag("DynamicQuorum")
    reading.put(quorum, "dynamic_quorum", dynamic)
    nodes = reading.cluster.rows("Get-ClusterNode")
    if nodes is not None:
        without = {each.text("Name") or "" for each in nodes if each.integer("NodeWeight") == 0}
        known = [node["name"] for node in reading.plan["nodes"]]
        folded = {name.casefold() for name in without}
        reading.put(quorum, "no_vote", [name for name in known if name.casefold() in folded])


def _read_witness(reading: Reading, kind: str, own: Values, resource: Values) -> None:
    witness = reading.plan["quorum"]["witness"]
    if kind == "disk" and (own.text("QuorumType") or "").casefold() in ("diskonly", "4"):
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
    live, own = reading.plan["live_migration"], reading.cluster.one("Get-ClusterResourceType")
    if own is not None and "MigrationExcludeNetworks" in own:
        excluded = set(map(identifier, (own.text("MigrationExcludeNetworks") or "").split(";")))
        order = [identifier(each) for each in (own.text("MigrationNetworkOrder") or "").split(";")]
        uses = {network["name"]: network.get("cluster_use") for network in reading.plan["networks"]}
        used = [
            name
            for key, name in sorted(
                reading.networks.items(),
                key=lambda each: order.index(each[0]) if each[0] in order else len(order),
            )
            if key not in excluded
        ]
        # A direct cable between two nodes may not be listed as a cluster network.
        planned = [each for each in live["networks"] if each in reading.networks.values()]
        unlisted = [each for each in live["networks"] if each not in planned]
        used = [each for each in used if each in planned or uses.get(each) != "none"]
        if {*used} != {*planned} or (any(order) and used != planned):
            reading.put(live, "networks", used + unlisted)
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
            lambda each: each.integer("MaximumVirtualMachineMigrations"),
        )
    if live.get("authentication") != "certificate":  # Windows does not report this value
        name = "VirtualMachineMigrationAuthenticationType"
        _read_migration_setting(
            reading, live, "authentication", lambda each: each.choice(name, AUTHENTICATIONS)
        )
    name_ = "VirtualMachineMigrationPerformanceOption"
    _read_migration_setting(
        reading, live, "performance", lambda each: each.choice(name_, PERFORMANCES)
    )


def _read_migration_setting(reading: Reading, part: Part, field: str, value: Any) -> None:
    def read(answers: Answers) -> Any:
        own = answers.one("Get-VMHost")
        return own and value(own)

    reading.put_from_nodes(part, field, read, subject="live_migration", kind="LiveMigration")
