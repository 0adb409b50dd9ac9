"""Decides which nodes can be upgraded in place, following Microsoft's upgrade paths."""

from planner.engine.core.paths import path
from planner.engine.core.plan import VERSIONS, Plan, at_least
from planner.engine.core.running.baseline import existing_device
from planner.engine.core.text.formatting import choice
from planner.engine.core.text.labels import version_name
from planner.engine.schema import NicTeam, Node
from planner.engine.schema.work import UpgradeMethod

EDITIONS = ("hyper_v_server", "standard", "enterprise", "datacenter", "datacenter_azure")  # rising


def preferred_method(plan: Plan) -> UpgradeMethod:
    """Return the method for a new change."""
    return "reinstall" if in_place_obstacle(plan) else "in_place"


def in_place_obstacle(plan: Plan) -> str:
    """Return why a change can upgrade none of its nodes in place, or ""."""
    today, reasons = plan.baseline or plan, reinstallation_reasons(plan)
    for node in plan.nodes:
        if old := existing_device(plan, node):
            rounds = VERSIONS.index(plan.version_of(node)) - VERSIONS.index(today.version_of(old))
            if rounds > (1 if node.name in reasons else 0):
                return ""
    return next(iter(reasons.values()), "")


def reinstallation_reasons(plan: Plan) -> dict[str, str]:
    """Map each node whose present installation Setup cannot upgrade to the reason.

    Once such a node has been reinstalled, it can take any further versions in place.
    """
    today = plan.baseline or plan
    planned = {old.name: node for node in plan.nodes if (old := existing_device(plan, node))}
    reasons = {}
    for old in today.nodes:
        node = planned.get(old.name, old)
        if reason := _exclusion(today, old, plan, node):
            reasons[node.name] = reason
    return reasons


def _exclusion(today: Plan, old: Node, plan: Plan, new: Node) -> str:
    version = today.version_of(old)
    if not at_least(version, "2016"):
        return f"A {version_name(version)} cluster cannot be upgraded in place."
    old_edition, new_edition = today.edition_of(old), plan.edition_of(new)
    if old_edition == "hyper_v_server":
        return "Hyper-V Server cannot be upgraded in place."
    if old_edition and new_edition and EDITIONS.index(new_edition) < EDITIONS.index(old_edition):
        return (
            f"An in-place upgrade cannot change the edition from {choice(old_edition, 'edition')} "
            f"to {choice(new_edition, 'edition')}."
        )
    if len({today.installation_of(old), plan.installation_of(new)} - {None}) > 1:
        return "An in-place upgrade cannot switch between Server Core and Desktop Experience."
    for fault in today.observed:
        if fault.kind == "evaluation_edition" and fault.subject == path("nodes", old.name):
            return f"{old.name} runs an evaluation edition, which cannot be upgraded in place."
    return ""


def teams_to_remove(setup: Plan, node: Node) -> list[NicTeam]:
    """Return the node's teams that must not exist while Setup upgrades it."""
    return [
        team
        for team in setup.teams
        if team.kind not in ("set", None) and setup.nics_below(node, team.name).nics
    ]
