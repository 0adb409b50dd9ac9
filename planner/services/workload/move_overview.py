"""Builds a stored plan's migration overview: its existing VMs, servers and running costs."""

import datetime
from dataclasses import dataclass, field, replace
from functools import lru_cache
from uuid import UUID

from planner.engine.core.plan import Plan
from planner.engine.core.price_list import ListedPrice
from planner.engine.importers.vms.scenario import is_from_hyper_v
from planner.engine.offers.schema import Comparison
from planner.engine.sizing.prices import STANDARD
from planner.engine.vmware.existing_vms import existing_vms
from planner.engine.vmware.move_overview import MoveOverview
from planner.engine.vmware.saved_comparison import with_comparison
from planner.engine.vmware.team_prices import currency_of, license_amounts, servers_of
from planner.models import Plan as PlanRow
from planner.services.offers.offer_defaults import known_prices
from planner.services.workload.import_vms import imported_vms
from planner.services.workload.moves import StoredMove, stored_move


@dataclass(frozen=True, slots=True)
class _Sources:
    """All inputs of a migration overview, which also serve as its cache key.

    Fields declared with ``compare=False`` are not part of the key.
    """

    code: UUID
    version: int
    changed_at: datetime.datetime | None
    listed: tuple[ListedPrice, ...]
    with_prices: bool
    currency: str
    comparison: str
    plan: Plan = field(compare=False)
    stored: StoredMove = field(compare=False)
    row: PlanRow = field(compare=False)


def move_overview(
    row: PlanRow, plan: Plan, *, with_prices: bool = True, comparison: Comparison | None = None
) -> tuple[MoveOverview, StoredMove]:
    """Return a pair: a plan's migration overview, and its stored VM export and settings.

    ``plan`` is the content of ``row``. Pass ``with_prices=False`` for guests, to leave out prices.
    An offer's ``comparison`` takes the place of the stored cost settings.
    """
    stored = stored_move(row)
    if with_prices:
        currency, list_prices = known_prices(row)
        costs = with_comparison(stored.settings.costs, comparison)
        stored = replace(stored, settings=replace(stored.settings, costs=costs))
    else:
        currency = ""
        list_prices = ()
        stored = replace(stored, settings=stored.settings.without_prices())
    sources = _Sources(
        code=row.code,
        version=row.version,
        changed_at=stored.changed_at,
        listed=list_prices,
        with_prices=with_prices,
        currency=currency,
        comparison=repr(comparison),
        plan=plan,
        stored=stored,
        row=row,
    )
    return _overview(sources), stored


def is_from_vmware(plan: Plan, stored: StoredMove) -> bool:
    return plan.is_vmware_migration and not is_from_hyper_v(stored.inventory)


@lru_cache(maxsize=8)  # several pages show the same overview
def _overview(sources: _Sources) -> MoveOverview:
    stored = sources.stored
    plan = sources.plan
    settings = stored.settings
    imported = imported_vms(sources.row, plan)
    servers = (*settings.servers, *servers_of(sources.listed, settings.costs.currency))
    currency = settings.costs.currency or currency_of(servers) or sources.currency
    currency = currency or STANDARD.currency
    return MoveOverview(
        plan=plan,
        existing=existing_vms(plan, stored.inventory, imported, settings.count),
        hosts=settings.count.hosts_of(stored.inventory),
        settings=replace(settings, costs=replace(settings.costs, currency=currency)),
        servers=[server for server in servers if server.currency in ("", currency)],
        known_licenses=license_amounts(sources.listed, currency),
        listed=sources.listed,
    )
