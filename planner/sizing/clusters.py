"""Several clusters from one export: its VMs apart, compared with one cluster for all."""

import re
from collections import Counter, defaultdict
from collections.abc import Callable, Iterable, Sequence
from dataclasses import dataclass, replace
from typing import get_args

from planner.core.grouping import by_key
from planner.core.plan import Plan
from planner.core.references import reference_faults
from planner.core.renaming import remove_references
from planner.importers.server_list import ServerOffer
from planner.importers.vms.inventory import Inventory, SourceVm
from planner.schema import Directory, Storage, Vm
from planner.sizing.licences import LicencePrices
from planner.sizing.move_settings import ClusterSplit, Pools, SplitBy
from planner.sizing.node_count import Workload
from planner.sizing.server_choice import ServerChoice, ServerComparison, compare_servers

DATABASES, OTHERS = "Databases", "Other VMs"
NOWHERE = {"cluster": "Without a cluster", "site": "Without a datacenter"}
DATABASE = re.compile(
    r"sql|oracle|postgres|mongo|mariadb"
    r"|(?<![a-z])(?:db|ora|hana)(?![a-z])"  # DB of DB01 and APP-DB, not of SANDBOX
    r"|db(?=prod|test|tst|dev|srv|server|\d|\b)",
    re.IGNORECASE,
)
LONGEST_TITLE = 200


def group_names(by: SplitBy, pools: Pools) -> Callable[[SourceVm], str]:
    """A function that names the group of a VM: its old cluster, its site or its purpose.

    A VM is a database by its name or folder, or by the names that ``pools`` has for databases.
    """
    if by == "cluster":
        return lambda vm: vm.cluster or NOWHERE[by]
    if by == "site":
        return lambda vm: vm.site or NOWHERE[by]

    def purpose(vm: SourceVm) -> str:
        found = DATABASE.search(vm.name) or DATABASE.search(vm.group)
        return DATABASES if found or pools.has(vm.name, "database") else OTHERS

    return purpose


def possible_splits(vms: Iterable[SourceVm], pools: Pools) -> tuple[SplitBy, ...]:
    """The ways to split that give more than one group."""
    vms = [*vms]
    return tuple(by for by in get_args(SplitBy) if len({*map(group_names(by, pools), vms)}) > 1)


@dataclass(frozen=True, slots=True)
class ClusterPart:
    """VMs that get a cluster of their own; ``groups`` are those of the export."""

    name: str
    groups: tuple[tuple[str, int], ...]
    vms: tuple[Vm, ...]

    @property
    def number(self) -> int:
        return sum(vm.count for vm in self.vms)


def split_vms(
    vms: Iterable[Vm], exported: Iterable[SourceVm], split: ClusterSplit, pools: Pools
) -> tuple[ClusterPart, ...]:
    """The VMs of a plan by new cluster, the largest first; ``exported`` knows their groups."""
    name_of = group_names(split.by or "cluster", pools)
    group_of = {vm.name.casefold(): name_of(vm) for vm in exported}
    groups = by_key((group_of[vm.name.casefold()], vm) for vm in vms)
    parts = by_key((split.names.get(group, group), group) for group in groups)
    clusters = (
        ClusterPart(
            name,
            tuple((group, sum(vm.count for vm in groups[group])) for group in members),
            tuple(vm for group in members for vm in groups[group]),
        )
        for name, members in parts.items()
    )
    return tuple(sorted(clusters, key=lambda each: (-each.number, each.name.casefold())))


@dataclass(frozen=True, slots=True)
class SizedCluster:
    """A cluster with its best servers; ``spare`` of its nodes may fail.

    ``choice`` is None where no server fits, and ``why`` says so of the first one.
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
        """The cores of all nodes, by which SQL Server and others may be licensed."""
        return self.choice.nodes * self.choice.server.cores if self.choice else 0

    @property
    def licensed_cores(self) -> int:
        """The core licences of Windows Server."""
        return self.choice.licences.cores(self.choice.edition) if self.choice else 0


@dataclass(frozen=True, slots=True)
class ClusterComparison:
    """One cluster for all VMs, and several ``apart``, the largest first."""

    together: SizedCluster
    apart: tuple[SizedCluster, ...]

    @property
    def is_complete(self) -> bool:
        """Whether there are servers for each of the clusters apart."""
        return all(each.choice for each in self.apart)

    @property
    def nodes(self) -> int:
        """The nodes of the clusters apart."""
        return sum(each.choice.nodes for each in self.apart if each.choice)

    @property
    def spare(self) -> int:
        return sum(each.spare for each in self.apart)

    @property
    def licences_cost(self) -> int:
        return sum(each.choice.licences_cost for each in self.apart if each.choice)

    @property
    def total(self) -> int:
        return sum(each.choice.total for each in self.apart if each.choice)


def size_cluster(
    plan: Plan,
    part: ClusterPart,
    servers: Sequence[ServerOffer],
    prices: LicencePrices,
    pools: Pools,
) -> SizedCluster:
    """Find the best servers for a part of the VMs of a plan, by its growth and failures."""
    policy = plan.capacity
    if pools.ratio(plan.vms) == policy.vcpus_per_core_limit:  # else somebody has changed it since
        policy = replace(policy, vcpus_per_core_limit=pools.ratio(part.vms))
    own = replace(plan, vms=part.vms, capacity=policy)
    found = compare_servers(own, Workload.of_vms(part.vms), servers, prices) if servers else None
    return best_of(plan, part, found)


def best_of(plan: Plan, part: ClusterPart, found: ServerComparison | None) -> SizedCluster:
    """The cluster with the best servers of a comparison; None without any candidates."""
    if found is None:
        return SizedCluster(part, None, 0)
    if not found.choices:
        return SizedCluster(part, None, 0, found.others[0].why)
    return SizedCluster(part, found.choices[0], plan.capacity.node_failures_to_tolerate)


def plan_of_cluster(plan: Plan, part: ClusterPart) -> Plan:
    """A plan for the VMs of one cluster, without nodes, networks and volumes yet."""
    more = f", {part.name}"
    alone = Plan(
        title=f"{plan.title[: LONGEST_TITLE - len(more)]}{more}",
        client=plan.client,
        environment=plan.environment,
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
    return remove_references(alone, tuple(each.place for each in reference_faults(alone)))


def split_export(
    inventory: Inventory,
    parts: Sequence[ClusterPart],
    exported: Iterable[SourceVm],
    split: ClusterSplit,
    pools: Pools,
) -> tuple[Inventory, ...]:
    """The export of each new cluster: its VMs, and the old hosts on which most of them run.

    Each row is in one of them, those that are no VMs of the plan too, so that each old host counts
    once in the renewal. ``exported`` are the VMs of the plan.
    """
    name_of = group_names(split.by or "cluster", pools)
    names = [part.name for part in parts]
    homes = {vm.row: name_of(vm) for vm in exported}  # a VM may have another name in the plan
    machines: defaultdict[str, list[SourceVm]] = defaultdict(list)
    clusters: defaultdict[str, Counter[str]] = defaultdict(Counter)
    for vm in inventory.machines:
        group = homes.get(vm.row) or name_of(vm)
        name = split.names.get(group, group)
        name = name if name in names else names[0]
        machines[name].append(vm)
        clusters[vm.cluster][name] += vm.count
    owners = {old: new.most_common(1)[0][0] for old, new in clusters.items()}
    return tuple(
        replace(
            inventory,
            machines=tuple(machines[name]),
            hosts=tuple(e for e in inventory.hosts if owners.get(e.cluster, names[0]) == name),
        )
        for name in names
    )
