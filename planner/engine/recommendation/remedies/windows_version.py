"""Moves a design or a running cluster off a Windows Server version that no longer suits it."""

from collections.abc import Iterator, Sequence
from dataclasses import replace
from functools import partial

from planner.engine.analysis.placement.live_migration import can_live_migrate
from planner.engine.core.dates.lifecycle import SUPPORT, upgrade_declared
from planner.engine.core.hardware.known_hardware.nodes import unlisted_processor_note
from planner.engine.core.paths import with_value
from planner.engine.core.plan import VERSIONS, Plan, at_least
from planner.engine.core.running.added_parts import new_cards
from planner.engine.core.text.formatting import day, join_names
from planner.engine.core.text.labels import version_name
from planner.engine.core.workload.guest_os import SERVERS
from planner.engine.core.workload.vms import vms_by_guest_system
from planner.engine.designer.changes.change_request import ChangeRequest
from planner.engine.designer.changes.planned_changes import ChangeError
from planner.engine.designer.networks.teaming import TEAMINGS
from planner.engine.designer.stages.inherited_settings import with_workgroup_authentication
from planner.engine.recommendation.change import Option, Outcome, RecommendedChange, Remedy
from planner.engine.recommendation.completion import design_request
from planner.engine.recommendation.goals import EXTENDED_SUPPORT
from planner.engine.recommendation.remedies.named_items import change_items
from planner.engine.recommendation.server_age import old_servers
from planner.engine.rules import Finding
from planner.engine.schema.fields import Version

END_OF_SUPPORT_RULES = ("lifecycle.out-of-support", "lifecycle.support-ends-soon")
QUICK_MIGRATION_ONLY = "membership.workgroup-without-live-migration"


def _options(plan: Plan, findings: Sequence[Finding]) -> Iterator[Option]:
    """Yield the two latest versions, unless that takes a migration or a new design."""
    if upgrade_declared(plan) or plan.environment == "lab" or old_servers(plan):
        return
    if at_least(plan.oldest_version, "2016" if plan.is_existing else "2012r2"):
        is_urgent = any(finding.rule.id in END_OF_SUPPORT_RULES for finding in findings)
        remedy = partial(_upgrade, is_urgent=is_urgent) if plan.is_existing else _build_on
        previous, latest = VERSIONS[-2:]
        is_unlisted = bool(unlisted_processor_note(plan.nodes, latest))
        for version in (previous, latest) if is_unlisted else (latest, previous):
            yield [partial(remedy, version)]


def _upgrade(version: Version, plan: Plan, *, is_urgent: bool) -> Outcome | None:
    request = ChangeRequest(windows_server=version)
    try:
        new_plan = design_request(plan, request)
    except ChangeError:  # The end of support is then named as a decision.
        return None
    change = _change(f"Upgrade to {version_name(version)}", plan, new_plan)
    if is_urgent:
        change = replace(change, actions=(*change.actions, _gap_advice(plan.oldest_version)))
    return new_plan, replace(change, request=request)


def _gap_advice(version: Version) -> str:
    return (
        f"Nodes on {version_name(version)} get no regular security updates after "
        f"{day(SUPPORT[version].extended)}. Schedule the first round of upgrades early, and buy "
        "Extended Security Updates for any time after that date."
    )


def _guest_advice(plan: Plan) -> str:
    """Say what a later version on the nodes means for the VMs, including those on the old one."""
    version = plan.oldest_version
    for guest, _, _ in vms_by_guest_system(plan):
        if guest.family == "windows_server" and guest.version == SERVERS[version]:
            return (
                f"Any VMs on {version_name(version)} lose their updates on the same day as nodes "
                "on that version, so plan their upgrade too."
            )
    return "This does not upgrade the guest OS of any VM."


def _build_on(version: Version, plan: Plan) -> Outcome:
    new_plan = replace(plan, windows_server=version)
    for pattern in ("nodes/*/windows_server", "nodes/*/update_level"):
        new_plan = with_value(new_plan, pattern, None)
    teams = [team.name for team in plan.teams if team.kind != "set"]
    new_plan = change_items(new_plan, "teams/*", teams, **TEAMINGS["set"])
    new_plan = with_workgroup_authentication(new_plan, version)
    return new_plan, _change(f"Build the cluster on {version_name(version)}", plan, new_plan)


def _change(title: str, before: Plan, after: Plan) -> RecommendedChange:
    actions = [
        f"It is supported until {day(SUPPORT[after.windows_server].extended)}. Check that the "
        f"hardware and the backup software support it. {_guest_advice(before)}"
    ]
    if teams := [team.name for team in after.teams if team not in before.teams]:
        actions.append(f"Use SET for {join_names(teams)}, without port channels on the switches.")
        if any(map(new_cards, before.nodes, after.nodes, strict=False)):
            actions.append("SET needs identical cards, so replace those that do not match.")
    alternatives = []
    if can_live_migrate(after) and not can_live_migrate(before):
        alternatives.append("Joining the nodes to a domain would also allow live migration.")
    if note := unlisted_processor_note(after.nodes, VERSIONS[-1]):
        alternatives.append(f"{note} Choose that version only if the server vendor supports it.")
    return RecommendedChange(
        key="windows-version",
        title=title,
        actions=tuple(actions),
        alternative=" ".join(alternatives),
        objection="The version must stay",
    )


REMEDY = Remedy((*END_OF_SUPPORT_RULES, EXTENDED_SUPPORT, QUICK_MIGRATION_ONLY), _options)
