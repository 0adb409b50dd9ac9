"""Sizes a separate cluster for each group of VMs, for ``bin/plan size --by``."""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from typing import Any

from planner.core.formatting import pluralize
from planner.core.grouping import by_key
from planner.sizing.export_sizing import ExportSizing
from planner.sizing.server_choice import ServerChoice
from planner.vmware.clusters import group_names
from planner.vmware.move_settings import Pools, SplitBy


@dataclass(frozen=True, slots=True)
class ClusterOfGroup:
    """The sizing result for one group of VMs. ``choice`` is None if no server model fits."""

    name: str
    vms: int
    choice: ServerChoice | None


def clusters_apart(sizing: ExportSizing, by: SplitBy) -> tuple[ClusterOfGroup, ...]:
    """Split the exported VMs into groups, and choose servers for one cluster per group.

    ``by`` is the grouping selected with ``--by``. The group with the most VMs comes first.
    """
    name_of = group_names(by, Pools())
    groups = by_key((name_of(vm), vm) for vm in sizing.inventory.machines)
    policy = sizing.plan.capacity  # from the chosen basis; a group may lack measurements
    clusters = []
    for name, vms in groups.items():
        inventory = replace(sizing.inventory, machines=tuple(vms))
        own = replace(sizing, inventory=inventory, policy=policy, basis="allocated")
        if number := own.counted.work.vms:
            best = next(iter(own.comparison.choices), None)
            clusters.append(ClusterOfGroup(name, number, best))
    return tuple(sorted(clusters, key=lambda each: -each.vms))


def clusters_text(apart: Sequence[ClusterOfGroup]) -> Iterator[str]:
    """Yield the sizing of the separate clusters as lines of terminal output."""
    yield from ("", pluralize(len(apart), "separate cluster"))
    for each in apart:
        found = each.choice
        what = (
            f"{found.nodes} x {found.server.name}: {found.total:,}"
            if found
            else "no suitable server"
        )
        yield f"  {each.name}, {pluralize(each.vms, 'VM')}: {what}"
    choices = [each.choice for each in apart if each.choice]
    if len(choices) == len(apart):
        nodes, total = sum(e.nodes for e in choices), sum(e.total for e in choices)
        yield f"  Total: {pluralize(nodes, 'node')} at a cost of {total:,}"


def clusters_json(apart: Sequence[ClusterOfGroup]) -> list[dict[str, Any]]:
    return [
        {
            "name": each.name,
            "vms": each.vms,
            "server": each.choice.server.name if each.choice else None,
            "nodes": each.choice.nodes if each.choice else None,
            "total": each.choice.total if each.choice else None,
        }
        for each in apart
    ]
