"""Splits the VMs in an export into several clusters, and compares that with a single cluster.

The VMs are first sorted into *groups* by source cluster, site or purpose. Each group gets a new
cluster, and groups that the user gives the same name share one. A *part* is one new cluster's VMs.
"""

import re
from collections import Counter, defaultdict
from collections.abc import Callable, Iterable, Sequence
from dataclasses import dataclass, replace
from typing import get_args

from planner.engine.core.editing.renaming import remove_references
from planner.engine.core.grouping import by_key
from planner.engine.core.plan import Plan
from planner.engine.core.references import reference_faults
from planner.engine.importers.server_list import ServerOffer
from planner.engine.importers.vms.inventory import Inventory, SourceVm
from planner.engine.schema import Directory, Storage, Vm
from planner.engine.sizing.licenses import LicensePrices
from planner.engine.sizing.node_count import Workload
from planner.engine.sizing.server_choice import ServerChoice, ServerComparison, compare_servers
from planner.engine.sizing.standard_servers import standard_servers
from planner.engine.vmware.move_settings import ClusterSplit, Pools, SplitBy

DATABASES, OTHERS = "Databases", "Other VMs"
FALLBACK_NAMES = {"cluster": "Without a cluster", "site": "Without a datacenter"}
DATABASE = re.compile(
    r"sql|oracle|postgres|mongo|mariadb"
    r"|(?<![a-z])(?:db|ora|hana)(?![a-z])"  # matches DB01 and APP-DB, but not SANDBOX
    r"|db(?=prod|test|tst|dev|srv|server|\d|\b)",
    re.IGNORECASE,
)
LONGEST_TITLE = 200


def group_names(by: SplitBy, pools: Pools) -> Callable[[SourceVm], str]:
    """Return a function that gives the name of a VM's group when splitting into clusters.

    ``by`` selects whether VMs are grouped by source cluster, site or purpose (databases or others).
    A VM counts as a database if its name or folder suggests one, or if it matches the database name
    patterns in ``pools``.
    """
    if by == "cluster":
        return lambda vm: vm.cluster or FALLBACK_NAMES[by]
    if by == "site":
        return lambda vm: vm.site or FALLBACK_NAMES[by]

    def purpose(vm: SourceVm) -> str:
        looks_like_database = DATABASE.search(vm.name) or DATABASE.search(vm.group)
        return DATABASES if looks_like_database or pools.has(vm.name, "database") else OTHERS

    return purpose


def possible_splits(vms: Iterable[SourceVm], pools: Pools) -> tuple[SplitBy, ...]:
    """Return the criteria (source cluster, site, purpose) that would split these VMs.

    A criterion is included if it divides the VMs into more than one group.
    """
    vms = [*vms]
    return tuple(
        criterion
        for criterion in get_args(SplitBy)
        if len({*map(group_names(criterion, pools), vms)}) > 1
    )


@dataclass(frozen=True, slots=True)
class ClusterPart:
    """The VMs that get a cluster of their own.

    ``groups`` lists the export's groups that they come from, each with its VM count.
    """

    name: str
    groups: tuple[tuple[str, int], ...]
    vms: tuple[Vm, ...]

    @property
    def number(self) -> int:
        return sum(vm.count for vm in self.vms)


def split_vms(
    vms: Iterable[Vm], exported: Iterable[SourceVm], split: ClusterSplit, pools: Pools
) -> tuple[ClusterPart, ...]:
    """Divide a plan's VMs among new clusters, and return the clusters, largest first.

    ``split`` says whether to group the VMs by source cluster, site or purpose. That information
    comes from each VM's row in the VM export, ``exported``.
    """
    group_name = group_names(split.by or "cluster", pools)
    group_by_vm = {vm.name.casefold(): group_name(vm) for vm in exported}
    groups = by_key((group_by_vm[vm.name.casefold()], vm) for vm in vms)
    parts = by_key((split.names.get(group, group), group) for group in groups)
    clusters = (
        ClusterPart(
            name,
            tuple((group, sum(vm.count for vm in groups[group])) for group in members),
            tuple(vm for group in members for vm in groups[group]),
        )
        for name, members in parts.items()
    )
    return tuple(sorted(clusters, key=lambda part: (-part.number, part.name.casefold())))


@dataclass(frozen=True, slots=True)
class SizedCluster:
    """A new cluster together with the best server choice for its VMs.

    ``spare`` is the number of node failures that it tolerates. If no server fits, ``choice`` is
    None and ``why`` explains why the first candidate server does not.
    """

    part: ClusterPart
    choice: ServerChoice | None
    spare: int
    why: str = ""

    @property
    def groups(self) -> frozenset[str]:
        return frozenset(group for group, _ in self.part.groups)

    @property
    def cores(self) -> int:
        """Return the total cores of all nodes, which matters for licensing SQL Server."""
        return self.choice.nodes * self.choice.server.cores if self.choice else 0

    @property
    def licensed_cores(self) -> int:
        """Return the number of Windows Server core licenses that the cluster needs."""
        return self.choice.licenses.cores(self.choice.edition) if self.choice else 0


@dataclass(frozen=True, slots=True)
class ClusterComparison:
    """Compares one cluster for all VMs (``together``) with several (``apart``, largest first)."""

    together: SizedCluster
    apart: tuple[SizedCluster, ...]

    @property
    def is_complete(self) -> bool:
        """Return whether a server was found for each of the separate clusters."""
        return all(cluster.choice for cluster in self.apart)

    @property
    def nodes(self) -> int:
        """Return the total number of nodes in the separate clusters."""
        return sum(cluster.choice.nodes for cluster in self.apart if cluster.choice)

    @property
    def spare(self) -> int:
        return sum(cluster.spare for cluster in self.apart)

    @property
    def licenses_cost(self) -> int:
        return sum(cluster.choice.licenses_cost for cluster in self.apart if cluster.choice)

    @property
    def total(self) -> int:
        return sum(cluster.choice.total for cluster in self.apart if cluster.choice)


def size_cluster(
    plan: Plan,
    part: ClusterPart,
    servers: Sequence[ServerOffer],
    prices: LicensePrices,
    pools: Pools,
) -> SizedCluster:
    """Return a ``SizedCluster`` with the best of ``servers`` for the VMs in ``part``.

    The plan's capacity policy applies. Its vCPU-to-core ratio is recalculated from ``pools`` for
    these VMs, unless a user has changed it.
    """
    policy = plan.capacity
    if pools.ratio(plan.vms) == policy.vcpus_per_core_limit:  # unless a user changed it
        policy = replace(policy, vcpus_per_core_limit=pools.ratio(part.vms))
    cluster_plan = replace(plan, vms=part.vms, capacity=policy)
    comparison = None
    if servers:
        comparison = compare_servers(cluster_plan, Workload.of_vms(part.vms), servers, prices)
    return best_of(cluster_plan, part, comparison)


def best_of(plan: Plan, part: ClusterPart, comparison: ServerComparison | None) -> SizedCluster:
    """Return a ``SizedCluster`` that pairs the VMs in ``part`` with their best server choice.

    ``comparison`` is the server comparison for those VMs, or None if there are no candidate
    servers. In that case, the servers are sized as in the wizard, without prices.
    """
    if comparison is None:
        choice = standard_servers(replace(plan, vms=part.vms))
        if isinstance(choice, str):
            return SizedCluster(part, None, 0, choice)
        return SizedCluster(part, choice, plan.capacity.node_failures_to_tolerate)
    if not comparison.choices:
        return SizedCluster(part, None, 0, comparison.others[0].why)
    return SizedCluster(part, comparison.choices[0], plan.capacity.node_failures_to_tolerate)


def plan_of_cluster(plan: Plan, part: ClusterPart) -> Plan:
    """Return a new plan for one cluster's VMs, without any nodes, networks or volumes yet."""
    suffix = f", {part.name}"
    cluster_plan = Plan(
        title=f"{plan.title[: LONGEST_TITLE - len(suffix)]}{suffix}",
        client=plan.client,
        environment=plan.environment,
        scenario=None if plan.is_existing else plan.scenario,
        windows_server=plan.windows_server,
        edition=plan.edition,
        installation=plan.installation,
        directory=Directory(domain=plan.directory.domain, dns_servers=plan.directory.dns_servers),
        storage=Storage(type=plan.storage.type),
        capacity=plan.capacity,
        operations=plan.operations,
        requirements=plan.requirements,
        vms=part.vms,
        notes=plan.notes,
    )
    return remove_references(
        cluster_plan, tuple(fault.place for fault in reference_faults(cluster_plan))
    )


def split_export(
    inventory: Inventory,
    parts: Sequence[ClusterPart],
    exported: Iterable[SourceVm],
    split: ClusterSplit,
    pools: Pools,
) -> tuple[Inventory, ...]:
    """Split a VM export into one inventory for each new cluster in ``parts``.

    Each row goes to exactly one inventory, including rows that are not VMs of the plan. The
    existing hosts go to the cluster that receives most of their VMs, so that each host counts only
    once in the VMware renewal cost. ``exported`` holds the export rows of the plan's VMs, and
    ``split`` says how they are grouped.
    """
    group_name = group_names(split.by or "cluster", pools)
    names = [part.name for part in parts]
    # VMs are matched by row, because they may have other names in the plan.
    group_by_row = {vm.row: group_name(vm) for vm in exported}
    machines: defaultdict[str, list[SourceVm]] = defaultdict(list)
    vm_counts: defaultdict[str, Counter[str]] = defaultdict(Counter)  # by old, then new cluster
    for vm in inventory.machines:
        group = group_by_row.get(vm.row) or group_name(vm)
        name = split.names.get(group, group)
        if name not in names:  # Its group gets no cluster, so the row goes to the first one.
            name = names[0]
        machines[name].append(vm)
        vm_counts[vm.cluster][name] += vm.count
    destination_by_source = {}
    for source, counts in vm_counts.items():
        [(destination, _)] = counts.most_common(1)
        destination_by_source[source] = destination
    return tuple(
        replace(
            inventory,
            machines=tuple(machines[name]),
            hosts=tuple(
                host
                for host in inventory.hosts
                if destination_by_source.get(host.cluster, names[0]) == name
            ),
        )
        for name in names
    )
