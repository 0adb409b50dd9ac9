"""Adds up the capacity and utilization of the client's existing hosts."""

from collections import defaultdict
from collections.abc import Iterable, Sequence
from dataclasses import dataclass

from planner.engine.core.text.formatting import and_list
from planner.engine.importers.vms.inventory import SourceHost
from planner.engine.vmware.costs import cores_billed

ALL_HOSTS = "All"


@dataclass(frozen=True, slots=True)
class OldCluster:
    """Totals for the hosts of an existing cluster, with utilization weighted by host size.

    ``billed`` is the number of cores that VMware bills, or None if a host's cores are unknown.
    """

    name: str
    models: str
    hosts: int
    cores: int
    billed: int | None
    memory_gib: float
    cpu_percent: float | None
    memory_percent: float | None


def cluster_totals(hosts: Iterable[SourceHost]) -> list[OldCluster]:
    """Group the existing hosts into clusters, largest first."""
    by_name: defaultdict[str, list[SourceHost]] = defaultdict(list)
    for host in hosts:
        by_name[host.cluster].append(host)
    clusters = [host_totals(name or "No cluster", members) for name, members in by_name.items()]
    return sorted(clusters, key=lambda old_cluster: -old_cluster.hosts)


def is_usage_a_snapshot(hosts: Iterable[SourceHost]) -> bool:
    """Return whether host utilization is known but was not measured over time."""
    uses = [host.use for host in hosts if host.use.cpu_percent is not None]
    return bool(uses) and not any(use.peak_cpu_percent for use in uses)


def host_totals(name: str, hosts: Sequence[SourceHost]) -> OldCluster:
    cpu_loads = []
    memory_loads = []
    for host in hosts:
        total_ghz = (host.cores or 0) * (host.ghz or 1)
        cpu_loads.append((total_ghz, host.use.cpu_percent))
        if host.memory_gib and host.use.memory_gib is not None:
            memory_percent = 100 * host.use.memory_gib / host.memory_gib
            memory_loads.append((host.memory_gib, memory_percent))
    return OldCluster(
        name=name,
        models="" if name == ALL_HOSTS else _distinct_models(hosts),
        hosts=len(hosts),
        cores=sum(host.cores or 0 for host in hosts),
        billed=cores_billed(hosts),
        memory_gib=sum(host.memory_gib or 0 for host in hosts),
        cpu_percent=_weighted_utilization(cpu_loads),
        memory_percent=_weighted_utilization(memory_loads),
    )


def _distinct_models(hosts: Iterable[SourceHost]) -> str:
    models = []
    for host in hosts:
        model = " ".join(filter(None, (host.vendor, host.model)))
        if model and model not in models:
            models.append(model)
    return and_list(models)


def _weighted_utilization(loads: Iterable[tuple[float, float | None]]) -> float | None:
    """Return the mean utilization in percent across hosts, weighted by their capacity.

    ``loads`` holds a (capacity, utilization) pair for each host. Pairs with an unknown utilization
    or no capacity are ignored. Return None if no pair is left.
    """
    measurements = [(size, percent) for size, percent in loads if percent is not None and size]
    total = sum(size for size, _ in measurements)
    return sum(size * percent for size, percent in measurements) / total if total else None
