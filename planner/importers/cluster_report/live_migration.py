"""Reads the live migration settings from a cluster report into the plan."""

from collections.abc import Callable
from typing import Any

from planner.importers.cluster_report.reading import Reading, identifier
from planner.importers.cluster_report.report import Answers, Values

AUTHENTICATIONS: dict[str | int, str] = {
    0: "credssp",
    1: "kerberos",
    "credssp": "credssp",
    "kerberos": "kerberos",
}
PERFORMANCES: dict[str | int, str] = {
    0: "tcpip",
    1: "compression",
    2: "smb",
    "tcpip": "tcpip",
    "compression": "compression",
    "smb": "smb",
}


def read_live_migration(reading: Reading) -> None:
    reading.section = "operation"
    live_migration = reading.plan["live_migration"]
    vm_settings = reading.cluster.one("Get-ClusterResourceType")
    if vm_settings is not None and "MigrationExcludeNetworks" in vm_settings:
        _read_networks(reading, vm_settings)

    cluster = reading.cluster.one("Get-Cluster") or Values({})
    if max_parallel := cluster.integer("MaximumParallelMigrations"):
        reading.put(live_migration, "simultaneous", max_parallel)
    else:
        _read_host_setting(
            reading, "simultaneous", lambda host: host.integer("MaximumVirtualMachineMigrations")
        )
    if live_migration.get("authentication") != "certificate":  # Windows does not report this value
        _read_host_setting(
            reading,
            "authentication",
            lambda host: host.choice("VirtualMachineMigrationAuthenticationType", AUTHENTICATIONS),
        )
    _read_host_setting(
        reading,
        "performance",
        lambda host: host.choice("VirtualMachineMigrationPerformanceOption", PERFORMANCES),
    )


def _read_networks(reading: Reading, vm_settings: Values) -> None:
    """Read the networks that live migration may use, in order of preference."""
    live_migration = reading.plan["live_migration"]
    # A direct cable between two nodes may not be listed as a cluster network.
    planned = [name for name in live_migration["networks"] if name in reading.networks.values()]
    unlisted = [name for name in live_migration["networks"] if name not in planned]
    uses = {network["name"]: network.get("cluster_use") for network in reading.plan["networks"]}
    excluded_ids = _network_ids(vm_settings, "MigrationExcludeNetworks")
    preferred_ids = _network_ids(vm_settings, "MigrationNetworkOrder")

    reported = []
    for network_id in dict.fromkeys([*preferred_ids, *reading.networks]):
        name = reading.networks.get(network_id)
        if name is None or network_id in excluded_ids:
            continue
        if name in planned or uses.get(name) != "none":
            reported.append(name)

    has_other_order = any(preferred_ids) and reported != planned
    if set(reported) != set(planned) or has_other_order:
        reading.put(live_migration, "networks", reported + unlisted)
    else:
        reading.count_value()


def _network_ids(vm_settings: Values, name: str) -> list[str]:
    return [identifier(guid) for guid in vm_settings.folded(name).split(";")]


def _read_host_setting(reading: Reading, field: str, read: Callable[[Values], Any]) -> None:
    """Set a field to the value that ``read`` extracts from each node's Get-VMHost output."""

    def read_node(answers: Answers) -> Any:
        host = answers.one("Get-VMHost")
        return None if host is None else read(host)

    part = reading.plan["live_migration"]
    reading.put_from_nodes(part, field, read_node, subject="live_migration", kind="LiveMigration")
