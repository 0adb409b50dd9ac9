"""Reads the live migration settings from a cluster report into the plan."""

from collections.abc import Callable
from typing import Any

from planner.engine.importers.cluster_report.reading import Reading, identifier
from planner.engine.importers.cluster_report.report import Answers, Values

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
    # A direct cable between two nodes may not be a cluster network, so it stays as planned.
    planned = [name for name in live_migration["networks"] if name in reading.networks.values()]
    unverifiable = [name for name in live_migration["networks"] if name not in planned]

    # A network that the cluster does not use counts only if it was planned for live migration.
    uses = {network["name"]: network.get("cluster_use") for network in reading.plan["networks"]}
    allowed = _allowed_networks(reading, vm_settings)
    reported = [name for name in allowed if name in planned or uses.get(name) != "none"]

    states_order = any(_network_ids(vm_settings, "MigrationNetworkOrder"))
    is_as_planned = reported == planned if states_order else set(reported) == set(planned)
    if is_as_planned:
        reading.count_value()
    else:
        reading.put(live_migration, "networks", reported + unverifiable)


def _allowed_networks(reading: Reading, vm_settings: Values) -> list[str]:
    """Return the names of all cluster networks that are not excluded, the preferred ones first."""
    name_by_id = reading.networks
    excluded_ids = _network_ids(vm_settings, "MigrationExcludeNetworks")
    preferred_ids = _network_ids(vm_settings, "MigrationNetworkOrder")
    return [
        name_by_id[network_id]
        for network_id in dict.fromkeys([*preferred_ids, *name_by_id])
        if network_id in name_by_id and network_id not in excluded_ids
    ]


def _network_ids(vm_settings: Values, name: str) -> list[str]:
    return [identifier(guid) for guid in vm_settings.folded(name).split(";")]


def _read_host_setting(reading: Reading, field: str, read: Callable[[Values], Any]) -> None:
    """Set a field to the value that ``read`` extracts from each node's Get-VMHost output."""

    def read_node(answers: Answers) -> Any:
        host = answers.one("Get-VMHost")
        return None if host is None else read(host)

    part = reading.plan["live_migration"]
    reading.put_from_nodes(part, field, read_node, subject="live_migration", kind="LiveMigration")
