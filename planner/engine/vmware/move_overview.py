"""The overview of a migration to Hyper-V: the VMs, the servers and the costs."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, replace
from functools import cached_property

from planner.engine.analysis.capacity.owned_licenses import divide_licenses
from planner.engine.core.plan import Plan
from planner.engine.core.price_list import ListedPrice
from planner.engine.core.workload.vm_origins import rows_of
from planner.engine.importers.server_list import ServerOffer
from planner.engine.importers.vms.inventory import SourceHost, SourceVm
from planner.engine.schema import Node, Processor, Storage
from planner.engine.sizing.alternatives import Alternative, SizedByUse, alternatives, sizes_by_use
from planner.engine.sizing.counted_vms import CountedVms
from planner.engine.sizing.licenses import LicensePrices
from planner.engine.sizing.measured_use import measured_uses
from planner.engine.sizing.node_count import Workload
from planner.engine.sizing.prices import DATACENTER, STANDARD, Price
from planner.engine.sizing.restarts import Restarts, restarts, with_servers
from planner.engine.sizing.server_choice import (
    ServerChoice,
    ServerComparison,
    as_node,
    choice_of_nodes,
    compare_servers,
)
from planner.engine.sizing.vms import is_sized
from planner.engine.vm_moves.obstacles import ObstacleLevel, summarize_obstacles
from planner.engine.vmware.clusters import (
    ClusterComparison,
    ClusterPart,
    best_of,
    possible_splits,
    size_cluster,
    split_vms,
)
from planner.engine.vmware.costs import CostFacts, RunningCosts, cores_billed, vmware_cores
from planner.engine.vmware.existing_vms import ExistingVms
from planner.engine.vmware.move_settings import ClusterSplit, MoveSettings, SplitBy

FEW_VMS, FEW_SHARE = 10, 0.25  # negligible number, or share, of VMs left on the old hosts


@dataclass(frozen=True, kw_only=True)
class MoveOverview:
    """Lazily computed migration results for a plan, its VM export and the migration settings.

    ``servers`` holds the candidate servers. ``listed`` is the team's price list, and
    ``known_licenses`` its Windows Server prices by edition.
    """

    plan: Plan
    existing: ExistingVms
    hosts: Sequence[SourceHost]
    settings: MoveSettings
    servers: Sequence[ServerOffer]
    known_licenses: Mapping[str, float] = field(default_factory=dict)
    listed: Sequence[ListedPrice] = ()

    @cached_property
    def to_size(self) -> Plan:
        """Return a copy of the plan to use as input for the server selection.

        The copy has no nodes, no references from VMs to nodes and no VMs of unknown size. A missing
        storage type defaults to Fibre Channel.
        """
        vms = tuple(
            replace(vm, owners=(), dedicated_nic=None) for vm in self.plan.vms if is_sized(vm)
        )
        storage = self.plan.storage if self.plan.storage.type else Storage(type="fibre_channel")
        return replace(self.plan, nodes=(), vms=vms, storage=storage)

    @cached_property
    def work(self) -> Workload:
        """Return the VM workload that the new servers have to run."""
        return Workload.of_vms(self.to_size.vms)

    @cached_property
    def license_prices(self) -> LicensePrices:
        """Return the Windows Server prices, with None for a price in another currency."""
        return LicensePrices(
            standard=self._license_price("standard", STANDARD),
            datacenter=self._license_price("datacenter", DATACENTER),
        )

    def _license_price(self, edition: str, built_in: Price) -> float | None:
        """Return the entered price, or else the team's price, or else the built-in one."""
        costs = self.settings.costs
        if edition in costs.prices:
            price = costs.prices[edition]
        elif edition in self.known_licenses:
            return self.known_licenses[edition]
        else:
            price = built_in
        return price.amount if price.currency == costs.currency else None

    @cached_property
    def server_comparison(self) -> ServerComparison | None:
        """Return the comparison of the candidate servers, or None without candidates or VMs."""
        if not (self.work.vms and self.servers):
            return None
        return compare_servers(self.to_size, self.work, self.servers, self.license_prices)

    @cached_property
    def proofs(self) -> tuple[tuple[Restarts, ...], ...]:
        """Return the simulated node failures for each of the best server choices.

        The outer tuple has one entry per choice in ``server_comparison``. Each entry is a tuple
        with one ``Restarts`` per failed node, which says where the VMs restart.
        """
        sized = self.to_size
        return tuple(
            tuple(restarts(with_servers(sized, choice, sized.vms)))
            for choice in (self.server_comparison.choices if self.server_comparison else ())
        )

    @cached_property
    def changes(self) -> tuple[Alternative, ...]:
        """Return the alternative server choices that result from changing one assumption."""
        off = Workload.of_vms(vm for vm in self.existing.off if vm.memory_gib and vm.vcpus)
        guests = self.work.windows_guests
        vms = self.existing.counted
        counted_vms = CountedVms(self.work, off, guests, unknown_guests=0, left_out=(), vms=vms)
        if not self.server_comparison:
            return ()
        return alternatives(self.to_size, counted_vms, self.servers, self.license_prices)

    @cached_property
    def by_use(self) -> tuple[SizedByUse, ...]:
        """Return the best server choice for each way of estimating the VMs' CPU demand.

        The first is based on allocated vCPUs, and the others on measured usage, such as average or
        peak. The result is empty if the export has no usage measurements.
        """
        ratio = self.settings.pools.ratio(self.plan.vms)
        uses = measured_uses(self.existing.counted, ratio)
        return sizes_by_use(self.to_size, self.work, self.servers, self.license_prices, uses, ratio)

    @cached_property
    def splits(self) -> tuple[SplitBy, ...]:
        """Return the criteria by which the VMs can be split into several clusters."""
        return possible_splits(self.existing.counted, self.settings.pools)

    @cached_property
    def split(self) -> ClusterSplit:
        """Return the settings for splitting the VMs into several clusters.

        If the chosen split criterion is not possible for these VMs, the first possible criterion is
        used.
        """
        split = self.settings.clusters
        if split.by in self.splits:
            return split
        return replace(split, by=self.splits[0] if self.splits else None)

    @cached_property
    def parts(self) -> tuple[ClusterPart, ...]:
        """Return the VMs that each new cluster would get if the plan were split."""
        return split_vms(self.to_size.vms, self.existing.counted, self.split, self.settings.pools)

    @cached_property
    def clusters(self) -> ClusterComparison:
        """Return the comparison of one cluster for all VMs with several separate clusters."""
        plan = self.to_size
        all_vms = ClusterPart(name="", groups=(), vms=plan.vms)
        shares = divide_licenses(plan, [part.vms for part in self.parts])
        return ClusterComparison(
            best_of(plan, all_vms, self.server_comparison),
            tuple(
                size_cluster(
                    replace(plan, licenses=share),
                    part,
                    self.servers,
                    self.license_prices,
                    self.settings.pools,
                )
                for part, share in zip(self.parts, shares, strict=True)
            ),
        )

    @cached_property
    def choice(self) -> ServerChoice | None:
        """Return the servers for the costs: the plan's nodes, or else the best candidate."""
        if self.plan.nodes:
            return choice_of_nodes(self.plan, self.work, self.license_prices)
        return next(iter(self.server_comparison.choices), None) if self.server_comparison else None

    @cached_property
    def migrated(self) -> tuple[SourceVm, ...]:
        """Return the plan's VMs without the new ones, and with the physical servers marked."""
        new = {vm.name for vm in rows_of(self.plan, "new")}
        physical = {vm.name for vm in rows_of(self.plan, "physical")}
        rows = []
        for row in self.existing.counted:
            if row.name in physical and "physical" not in row.traits:
                rows.append(replace(row, traits=(*row.traits, "physical")))
            elif row.name not in new:
                rows.append(row)
        return tuple(rows)

    @cached_property
    def blocked(self) -> int:
        """Return the number of VMs that are blocked by a migration issue."""
        return sum(
            issue.vms
            for issue in summarize_obstacles(self.migrated)
            if issue.obstacle.level is ObstacleLevel.BLOCKED
        )

    @cached_property
    def nodes(self) -> tuple[Node, ...]:
        """Return the new servers: the plan's nodes, or else nodes for the best candidate."""
        if self.plan.nodes or self.choice is None:
            return self.plan.nodes
        return (as_node(self.choice.server),) * self.choice.nodes

    @cached_property
    def vmware_cores(self) -> int:
        """Return the cores that VMware bills for the existing hosts, or 0 if unknown.

        An entered value takes precedence over the export.
        """
        return self.settings.costs.vmware_cores or cores_billed(self.hosts) or 0

    @property
    def _vms_left(self) -> int:
        """Return how many VMs stay on the existing hosts, or 0 if only a few do.

        A few VMs, such as VMware's own appliances, are expected to stay.
        """
        moved = sum(vm.count for vm in self.migrated)
        remaining_vms = sum(host.vms or 0 for host in self.hosts) - moved
        return remaining_vms if remaining_vms > max(FEW_VMS, FEW_SHARE * moved) else 0

    @cached_property
    def running_costs(self) -> RunningCosts:
        """Return the running costs of staying and of migrating, excluding proposal prices.

        The months depend on the proposal, so ``with_migration_months`` still has to count them.
        """
        default_processor = as_node(self.choice.server).processor if self.choice else Processor()
        processors = [
            node.processor if node.processor.cores else default_processor for node in self.nodes
        ]
        cores = vmware_cores(
            (processor.sockets or 0, processor.cores_per_socket or 0) for processor in processors
        )
        watts = [node.power_watts or 0 for node in self.nodes]
        return RunningCosts(
            self.settings.costs,
            CostFacts(
                nodes=len(self.nodes),
                vmware_cores=self.vmware_cores,
                new_vmware_cores=cores or 0,
                months_until_moved=0,
                watts=sum(watts) if all(watts) else 0,
                vms_left=self._vms_left,
            ),
            self.listed,
        )
