"""Prices the Windows Server licenses that a plan buys, so that the editions can be compared."""

from fractions import Fraction

from planner.engine.analysis.capacity.owned_licenses import cores_to_buy, in_edition
from planner.engine.change_plan.kept_hosts.interim_licenses import interim_cores
from planner.engine.core.plan import Plan
from planner.engine.schema.fields import Edition
from planner.engine.sizing.licenses import CORES_PRICED, exact
from planner.engine.sizing.prices import LICENSE_PRICES


def list_cost(plan: Plan, edition: Edition) -> Fraction:
    """Return the list price in an edition, including the licenses that only a migration needs."""
    plan = in_edition(plan, edition)
    cores = cores_to_buy(plan) + interim_cores(plan)
    return cores * exact(LICENSE_PRICES.of(edition) or 0) / CORES_PRICED
