"""What the pages from an export to the waves keep beside the plan: scope, prices, dates."""

from __future__ import annotations

import datetime
from collections import defaultdict
from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field, replace
from fnmatch import fnmatchcase
from typing import Literal, get_args

from planner.importers.server_list import ServerOffer
from planner.schema import Vm
from planner.sizing.existing_vms import CountRules
from planner.sizing.measured_use import Basis
from planner.sizing.move_groups import Application
from planner.sizing.node_count import USUAL_RATIOS, combined_ratio
from planner.sizing.prices import Price
from planner.sizing.waves import MoveRules

Renewal = Literal["vcf", "vvf"]
Term = Literal[1, 3, 5]  # years for which VMware is sold
SplitBy = Literal["cluster", "site", "purpose"]
Pool = Literal["database", "test"]
POOLS: tuple[Pool, ...] = get_args(Pool)


@dataclass(frozen=True, slots=True, kw_only=True)
class Pools:
    """VMs with their own ratio of vCPUs to cores, by names with ``*``; ``general`` is for others.

    ``general`` is None while the plan's ratio is that of all VMs. These are ratios of allocated
    vCPUs; by another ``basis``, the measured use decides instead. ``given`` is what they gave the
    plan as its vCPUs per core.
    """

    general: float | None = None
    database: tuple[str, ...] = ()
    test: tuple[str, ...] = ()
    basis: Basis = "allocated"
    given: float | None = None

    def ratio(self, vms: Iterable[Vm]) -> float:
        """One ratio that needs as many cores as the pools by themselves."""
        general = self.general or USUAL_RATIOS["general"]
        ratios: defaultdict[float, int] = defaultdict(int)
        for vm in vms:
            pool = next((each for each in POOLS if self.has(vm.name, each)), "")
            ratios[USUAL_RATIOS.get(pool, general)] += vm.count * (vm.vcpus or 0)
        return round(combined_ratio(ratios), 3) if any(ratios.values()) else general

    def has(self, name: str, pool: Pool) -> bool:
        """Whether a VM of this name is in a pool."""
        name = name.casefold()
        return any(fnmatchcase(name, each.casefold()) for each in getattr(self, pool))


@dataclass(frozen=True, slots=True, kw_only=True)
class ClusterSplit:
    """How the VMs are split into several clusters; None for the first way that makes several.

    ``names`` are those of new clusters, by the groups of the export that were renamed or merged.
    """

    by: SplitBy | None = None
    names: Mapping[str, str] = field(default_factory=dict)


@dataclass(frozen=True, slots=True, kw_only=True)
class WaveSettings:
    """Dates and limits of the waves; None is derived."""

    first_day: datetime.date | None = None
    vmware_ends: datetime.date | None = None
    start_hour: int = 20
    days_between: int = 7
    days_to_return: int = 14  # for which the old VMs stay
    method: str = "backup"
    rules: MoveRules = field(default_factory=MoveRules)
    applications: tuple[Application, ...] = ()


@dataclass(frozen=True, slots=True, kw_only=True)
class CostSettings:
    """The assumptions of the comparison of costs; None and "" are derived.

    With ``least_order``, VMware sells no fewer cores than its minimum. ``term`` is the only one to
    compare. The watts are those of all hosts of a side. ``prices`` has those that were entered, by
    the name of their item, and ``left_out`` the lines that somebody does not compare.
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
    """Everything that was entered on these pages and is no part of the plan.

    ``servers`` are candidates that were entered on ``servers_on``, ``owners`` say who removes an
    obstacle, by its slug.
    """

    count: CountRules = field(default_factory=CountRules)
    owners: Mapping[str, str] = field(default_factory=dict)
    pools: Pools = field(default_factory=Pools)
    servers: tuple[ServerOffer, ...] = ()
    servers_on: datetime.date | None = None
    costs: CostSettings = CostSettings()
    waves: WaveSettings = WaveSettings()
    clusters: ClusterSplit = ClusterSplit()

    def without_prices(self) -> MoveSettings:
        """These settings for guests of a plan."""
        return replace(self, servers=(), costs=CostSettings())
