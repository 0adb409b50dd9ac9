"""Replaces all servers of a running cluster, along with what would hold the new ones back."""

from collections.abc import Sequence
from dataclasses import replace

from planner.engine.analysis.connections.storage_paths import array_cables, stack_of
from planner.engine.analysis.failures.phrases import names_text
from planner.engine.analysis.new_cluster import is_new_cluster, kept_arrays
from planner.engine.core.hardware.link_speeds import switch_port_speeds
from planner.engine.core.plan import VERSIONS, Plan
from planner.engine.core.running.baseline import DEVICE_LISTS, devices, existing_device
from planner.engine.core.running.guessed_hardware import guessed_topics
from planner.engine.core.text.formatting import and_list, gbps
from planner.engine.core.text.labels import version_name
from planner.engine.designer.changes.change_request import ChangeRequest
from planner.engine.designer.changes.planned_changes import (
    ChangeError,
    array_obstacle,
    replaceable_switches,
)
from planner.engine.designer.networks.port_layout import FAST_GBPS
from planner.engine.recommendation.change import Outcome, RecommendedChange
from planner.engine.recommendation.completion import design_request
from planner.engine.recommendation.remedies.new_parts import LOOK_UP
from planner.engine.recommendation.remedies.switch_speeds import slow_speed, slow_switches
from planner.engine.recommendation.remedies.switches import with_redundant_switches
from planner.engine.schema.fields import Version

LATEST = version_name(VERSIONS[-1])
MEANWHILE = (
    "Until the VMs have moved, restrict access to the old nodes, test the backups, and buy any "
    "Extended Security Updates that are still offered."
)


def replace_cluster(others: Sequence[Plan], plan: Plan) -> Outcome | None:
    """Replace the servers of a cluster whose Windows version is at the end of its support."""
    outcome = _replace_on(VERSIONS[-1], "current", others, plan)
    if outcome is None:
        return None
    new_plan, change = outcome
    return new_plan, replace(
        change,
        key="replace-cluster",
        title=f"Replace this cluster with a new one on {LATEST}",
        actions=(*change.actions, MEANWHILE),
        alternative=f"{_scope(change.request)} Upgrading the existing hosts is only a stopgap.",
        objection="A new cluster is not possible",
    )


def _scope(request: ChangeRequest) -> str:
    nouns = {"servers": "servers", "array": "storage", "switches": "switches"}
    hardware = [noun for kind, noun in nouns.items() if kind in request.replace]
    return f"This includes new {and_list(hardware)}."


def replace_all_servers(quality: str, others: Sequence[Plan], plan: Plan) -> Outcome | None:
    """Plan what the choice "New servers" does. ``quality`` is the adjective for them."""
    is_version_chosen = plan.node_versions != (plan.baseline or plan).node_versions
    is_newest_declined = not {"windows-version", "replace-cluster"}.isdisjoint(
        plan.declined_changes
    )
    version = plan.node_versions[-1] if is_version_chosen or is_newest_declined else VERSIONS[-1]
    return _replace_on(version, quality, others, plan)


def _replace_on(
    version: Version, quality: str, others: Sequence[Plan], plan: Plan
) -> Outcome | None:
    if not all(existing_device(plan, node) for node in plan.nodes):
        return None  # The user has already planned new servers.
    reasons = {"array": _reason_for_storage(plan, version), "switches": _reason_for_switches(plan)}
    extras = {kind: reason for kind, reason in reasons.items() if reason}
    request = ChangeRequest(frozenset({"servers", *extras}), version)
    if "switches" in extras:
        request = replace(request, kept_switches=_sound_switches(plan))
    try:
        new_plan = design_request(plan, request, others)
    except ChangeError:  # The replacement is then named as a decision, without purchases.
        return None
    names = names_text([node.name for node in new_plan.nodes])
    windows = version_name(version)
    way = "beside the old cluster" if is_new_cluster(new_plan) else "in the running cluster"
    actions = [f"Install {names} with {windows} {way}.", *extras.values()]
    if "switches" in extras:
        new_plan, switch_actions = with_redundant_switches(new_plan, others)
        actions += switch_actions
    if kept := [array.name for array in kept_arrays(new_plan)]:
        actions.append(
            f"Confirm that the vendor of {and_list(kept)} supports {windows}. Otherwise, replace "
            "the storage too."
        )
    return new_plan, RecommendedChange(
        key="replace-servers",
        title=f"Replace the servers with {quality} ones on {windows}",
        actions=(*actions, LOOK_UP),
        parts=tuple(
            (*DEVICE_LISTS[type(device)].names, device.name)
            for device in devices(new_plan)
            if not existing_device(new_plan, device)
        ),
        alternative=_scope(request) if extras else "",
        objection="Other servers are not possible",
        request=request,
    )


def _reason_for_storage(plan: Plan, version: Version) -> str:
    """Return why a new cluster cannot use the array, or "". Its age is not known."""
    today = plan.baseline or plan
    can_join = VERSIONS.index(version) - VERSIONS.index(today.oldest_version) <= 1
    if can_join or not plan.storage.arrays or array_obstacle(plan):
        return ""
    if array_cables(today):
        obstacle = "is cabled directly to the existing hosts"
    elif (speed := slow_speed(plan, "iscsi", "smb")) and "cards" not in guessed_topics(today):
        obstacle = f"is connected at only {gbps(speed)}"
    else:
        return ""
    return (
        f"New storage is listed because {plan.storage.arrays[0].name} {obstacle}. Keep it if its "
        f"vendor can change that and supports {version_name(version)}."
    )


def _sound_switches(plan: Plan) -> frozenset[str]:
    """Return the client's Ethernet switches that are neither slow nor stacked with a slow one."""
    slow_stacks = {stack_of(plan, name) for name in slow_switches(plan)}
    return frozenset(
        name for name in replaceable_switches(plan) if stack_of(plan, name) not in slow_stacks
    )


def _reason_for_switches(plan: Plan) -> str:
    names = sorted(slow_switches(plan))
    if names and all(name.casefold() in switch_port_speeds(plan) for name in names):
        return f"The ports of {and_list(names)} are too slow for new servers."
    if not names or "cards" in guessed_topics(plan):
        return ""
    return (
        f"New switches are listed because all links from the nodes to {and_list(names)} are "
        f"slower than {gbps(FAST_GBPS)}. Keep any that has enough fast ports."
    )
