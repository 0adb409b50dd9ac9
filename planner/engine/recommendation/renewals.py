"""Decides when obsolete hardware is renewed instead of repaired.

A *renewal* costs more than the repair, so the search would never choose it. It is recommended if
the repair would put money into the obsolete hardware, and the repair is then the second choice.
"""

from collections.abc import Callable, Iterator, Sequence
from functools import partial
from typing import NamedTuple

from planner.engine.core.plan import Plan, at_least
from planner.engine.core.running.guessed_hardware import SERVER_SIZES, guessed_topics, owns_servers
from planner.engine.designer.networks.port_traffic import has_direct_nics
from planner.engine.recommendation.change import RecommendedChange, Step
from planner.engine.recommendation.remedies.fast_network import renew_network
from planner.engine.recommendation.remedies.new_cluster import replace_cluster
from planner.engine.recommendation.remedies.new_parts import owned_names, renewal_advice
from planner.engine.recommendation.remedies.old_servers import replace_old_servers
from planner.engine.recommendation.remedies.switch_speeds import (
    slow_speed,
)
from planner.engine.recommendation.remedies.windows_version import END_OF_SUPPORT_RULES
from planner.engine.recommendation.server_age import is_past_upgrading, old_servers
from planner.engine.recommendation.solutions import Solution
from planner.engine.recommendation.trial import Trial
from planner.engine.rules import Finding


class Renewal(NamedTuple):
    step: Step
    purpose: list[Finding]  # the faults for which money must be spent either way


def renewals(start: Trial, repair: Solution, others: Sequence[Plan]) -> Iterator[Renewal]:
    """Yield the renewals that are better than a repair, the most thorough first."""
    plan = start.plan
    if plan.environment == "lab" or not owns_servers(plan):
        return
    network_faults = _slow_network_faults(plan, repair)
    expiry = [fault for fault in start.faults.values() if fault.rule.id in END_OF_SUPPORT_RULES]
    if expiry and plan.is_existing and _has_obsolete_servers(plan, repair):
        if {"replace-servers", "windows-version"}.isdisjoint(plan.declined_changes):
            yield Renewal(partial(replace_cluster, others), expiry)
        return  # A stopgap should cost as little as possible.
    names = [name for name in old_servers(plan) if name in owned_names(plan)]
    may_replace = not guessed_topics(plan) & SERVER_SIZES
    if may_replace and at_least(plan.oldest_version, "2012r2"):
        faults = _old_server_faults(repair)
        if len(names) == len(plan.nodes):  # A fast network would need cards for the old servers.
            faults += network_faults
        if faults and owned_names(repair.trial.plan).intersection(names):
            yield Renewal(partial(replace_old_servers, names, others), faults)
    if network_faults and "ports" not in plan.declined_changes:
        yield Renewal(partial(renew_network, others), network_faults)


def _has_obsolete_servers(plan: Plan, repair: Solution) -> bool:
    """Return whether an upgrade is not worth it, or the servers need parts that are not sold."""
    keys = {change.key for change in repair.trial.changes.values()}
    if keys & {"processors", "nodes"} and renewal_advice(plan):
        return True
    return is_past_upgrading(plan)


def _old_server_faults(repair: Solution) -> list[Finding]:
    """Return the faults for which the repair upgrades an old server, or buys another like it."""
    paths = {("nodes", name) for name in old_servers(repair.trial.plan)}
    return _paid_for(repair, lambda change: any(part[:2] in paths for part in change.parts))


def _slow_network_faults(plan: Plan, repair: Solution) -> list[Finding]:
    """Return the faults for which the repair adds cards or switches to a slow storage network."""
    if not slow_speed(plan, "iscsi", "smb") or "cards" in guessed_topics(plan):
        return []
    if has_direct_nics(repair.trial.plan) or not at_least(plan.oldest_version, "2016"):
        return []
    return _paid_for(repair, lambda change: change.key in ("switch", "ports"))


def _paid_for(repair: Solution, matches: Callable[[RecommendedChange], bool]) -> list[Finding]:
    faults = []
    for step, change in repair.trial.changes.items():
        if matches(change) and repair.trial.buys_hardware(step):
            faults += repair.purposes[step]
    return faults
