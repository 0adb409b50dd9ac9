"""Settings that the VMware migration pages store next to the plan: scope and prices."""

from __future__ import annotations

import datetime
from collections import defaultdict
from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field, replace
from fnmatch import fnmatchcase
from typing import Literal, get_args

from planner.engine.importers.server_list import ServerOffer
from planner.engine.schema import Vm
from planner.engine.sizing.measured_use import Basis
from planner.engine.sizing.node_count import USUAL_RATIOS, combined_ratio
from planner.engine.sizing.prices import Price
from planner.engine.vmware.existing_vms import CountRules

Renewal = Literal["vcf", "vvf"]
Term = Literal[1, 3, 5]  # VMware subscription term in years
SplitBy = Literal["cluster", "site", "purpose"]
Pool = Literal["database", "test"]
POOLS: tuple[Pool, ...] = get_args(Pool)


@dataclass(frozen=True, slots=True, kw_only=True)
class Pools:
    """Pools of VMs that each have their own vCPU-to-core ratio.

    ``database`` and ``test`` hold VM name patterns with ``*`` wildcards. ``general`` is the ratio
    for all other VMs, and is None while the plan's ratio applies to every VM.

    The ratios are used when ``basis`` is "allocated", which sizes by allocated vCPUs. Any other
    ``basis`` sizes by measured CPU usage instead. ``given`` is the vCPUs-per-core value that was
    last calculated from these settings and saved to the plan.
    """

    general: float | None = None
    database: tuple[str, ...] = ()
    test: tuple[str, ...] = ()
    basis: Basis = "allocated"
    given: float | None = None

    def ratio(self, vms: Iterable[Vm]) -> float:
        """Return one overall vCPU-to-core ratio for these VMs.

        Each VM pool (database, test, general) has its own ratio. The result needs as many cores as
        sizing each pool separately would.
        """
        general = self.general or USUAL_RATIOS["general"]
        ratios: defaultdict[float, int] = defaultdict(int)
        for vm in vms:
            pool = next((name for name in POOLS if self.has(vm.name, name)), "")
            ratios[USUAL_RATIOS.get(pool, general)] += vm.count * (vm.vcpus or 0)
        return round(combined_ratio(ratios), 3) if any(ratios.values()) else general

    def has(self, name: str, pool: Pool) -> bool:
        """Return whether a VM name matches the patterns of ``pool`` ("database" or "test").

        Case is ignored.
        """
        name = name.casefold()
        return any(fnmatchcase(name, pattern.casefold()) for pattern in getattr(self, pool))


@dataclass(frozen=True, slots=True, kw_only=True)
class ClusterSplit:
    """Settings for splitting the VMs of a VMware export into several clusters.

    ``by`` is the criterion for grouping the VMs. If it is None, the first criterion that produces
    several groups is used. ``names`` maps a group's name to the name of its new cluster, for groups
    that the user renamed or merged.
    """

    by: SplitBy | None = None
    names: Mapping[str, str] = field(default_factory=dict)


@dataclass(frozen=True, slots=True, kw_only=True)
class CostSettings:
    """Assumptions for the cost comparison with VMware.

    A field that is None or "" is derived automatically. ``least_order`` applies VMware's minimum
    number of cores per order. If ``term`` is set, only that contract term is compared. The watts
    are totals for all old hosts and for all new hosts. ``prices`` holds the prices that users
    entered, by item name, and ``left_out`` lists the cost lines that are excluded from the
    comparison.
    """

    renewal: Renewal = "vcf"
    term: Term | None = None
    vmware_cores: int | None = None
    least_order: bool = False
    months_until_moved: float | None = None
    replaces_hosts: bool = False
    old_watts: float | None = None
    new_watts: float | None = None
    left_out: tuple[str, ...] = ()
    currency: str = ""
    prices: Mapping[str, Price] = field(default_factory=dict)


@dataclass(frozen=True, slots=True, kw_only=True)
class MoveSettings:
    """All values entered on the migration pages that are not part of the plan itself.

    ``servers`` are the candidate servers, entered on the date ``servers_on``. ``owners`` maps the
    slug of each migration issue to the person who resolves it.
    """

    count: CountRules = field(default_factory=CountRules)
    owners: Mapping[str, str] = field(default_factory=dict)
    pools: Pools = field(default_factory=Pools)
    servers: tuple[ServerOffer, ...] = ()
    servers_on: datetime.date | None = None
    costs: CostSettings = CostSettings()
    clusters: ClusterSplit = ClusterSplit()

    def without_prices(self) -> MoveSettings:
        """Return a copy without server offers and cost settings, for guests of the plan."""
        return replace(self, servers=(), costs=CostSettings())
