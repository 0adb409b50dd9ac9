"""Sizes a separate cluster for each group of VMs, for ``bin/plan size --by``."""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from typing import Any

from planner.engine.core.grouping import by_key
from planner.engine.core.text.formatting import pluralize
from planner.engine.sizing.export_sizing import ExportSizing
from planner.engine.sizing.server_choice import ServerChoice
from planner.engine.vmware.clusters import group_names
from planner.engine.vmware.move_settings import Pools, SplitBy


@dataclass(frozen=True, slots=True)
class ClusterOfGroup:
    """The sizing result for one group of VMs. ``choice`` is None if no server model fits."""

    name: str
    vms: int
    choice: ServerChoice | None


def size_separate_clusters(sizing: ExportSizing, by: SplitBy) -> tuple[ClusterOfGroup, ...]:
    """Split the exported VMs into groups, and choose servers for one cluster per group.

    ``by`` is the grouping selected with ``--by``. The group with the most VMs comes first.
    """
    name_of = group_names(by, Pools())
    groups = by_key((name_of(vm), vm) for vm in sizing.inventory.machines)
    # A group may have no measured VMs. So each is sized by its allocated vCPUs, with the ratio of
    # vCPUs to cores that --basis gave for the whole inventory.
    policy = sizing.plan.capacity
    clusters = []
    for name, vms in groups.items():
        inventory = replace(sizing.inventory, machines=tuple(vms))
        group_sizing = replace(sizing, inventory=inventory, policy=policy, basis="allocated")
        if number := group_sizing.counted.work.vms:
            best = next(iter(group_sizing.comparison.choices), None)
            clusters.append(ClusterOfGroup(name, number, best))
    return tuple(sorted(clusters, key=lambda cluster: -cluster.vms))


def clusters_text(clusters: Sequence[ClusterOfGroup]) -> Iterator[str]:
    """Yield the sizing of the separate clusters as lines of terminal output."""
    yield from ("", pluralize(len(clusters), "separate cluster"))
    for cluster in clusters:
        choice = cluster.choice
        servers = (
            f"{choice.nodes} x {choice.server.name}: {choice.total:,}"
            if choice
            else "no suitable server"
        )
        yield f"  {cluster.name}, {pluralize(cluster.vms, 'VM')}: {servers}"
    choices = [cluster.choice for cluster in clusters if cluster.choice]
    if len(choices) == len(clusters):
        nodes = sum(choice.nodes for choice in choices)
        total = sum(choice.total for choice in choices)
        yield f"  Total: {pluralize(nodes, 'node')} at a cost of {total:,}"


def clusters_json(clusters: Sequence[ClusterOfGroup]) -> list[dict[str, Any]]:
    return [
        {
            "name": cluster.name,
            "vms": cluster.vms,
            "server": cluster.choice.server.name if cluster.choice else None,
            "nodes": cluster.choice.nodes if cluster.choice else None,
            "total": cluster.choice.total if cluster.choice else None,
        }
        for cluster in clusters
    ]
