"""Keeps a new cluster from being built on a Windows Server version at the end of its support."""

from collections.abc import Iterator, Sequence
from dataclasses import replace
from functools import partial

from planner.core.formatting import day, join_names
from planner.core.labels import version_name
from planner.core.lifecycle import SUPPORT, upgrade_declared
from planner.core.paths import with_value
from planner.core.plan import VERSIONS, Plan, at_least
from planner.designer.teaming import TEAMINGS
from planner.recommendation.change import Option, Outcome, RecommendedChange, Remedy
from planner.recommendation.goals import EXTENDED_SUPPORT
from planner.recommendation.remedies.named_items import change_items
from planner.recommendation.server_age import old_servers
from planner.rules import Finding
from planner.schema.fields import Version

END_OF_SUPPORT_RULES = ("lifecycle.out-of-support", "lifecycle.support-ends-soon")


def _options(plan: Plan, _: Sequence[Finding]) -> Iterator[Option]:
    """Yield the two latest versions, unless that takes a migration or a new design."""
    if plan.is_existing or upgrade_declared(plan) or plan.environment == "lab":
        return
    if at_least(plan.oldest_version, "2012r2") and not old_servers(plan):
        for version in reversed(VERSIONS[-2:]):
            yield [partial(use_version, version)]


def use_version(version: Version, plan: Plan) -> Outcome:
    plan = replace(plan, windows_server=version)
    for pattern in ("nodes/*/windows_server", "nodes/*/update_level"):
        plan = with_value(plan, pattern, None)
    actions = [
        f"It is supported until {day(SUPPORT[version].extended)}. Check that the hardware and the "
        "backup software support it. The VMs can keep their own versions."
    ]
    if teams := [team.name for team in plan.teams if team.kind != "set"]:
        plan = change_items(plan, "teams/*", teams, **TEAMINGS["set"])
        actions.append(f"Use SET for {join_names(teams)}, without port channels on the switches.")
    return plan, RecommendedChange(
        key="windows-version",
        title=f"Build the cluster on {version_name(version)}",
        actions=tuple(actions),
        objection="The version must stay",
    )


REMEDY = Remedy((*END_OF_SUPPORT_RULES, EXTENDED_SUPPORT), _options)
