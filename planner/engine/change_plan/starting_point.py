"""Gives the running cluster the names that the tasks use, so that everything matches by name."""

from collections.abc import Iterator
from dataclasses import dataclass, replace

from planner.engine.change_plan.operations.differences import Difference
from planner.engine.change_plan.operations.upgrade_methods import reinstallation_reasons
from planner.engine.core.editing.assumptions import is_assumed
from planner.engine.core.editing.rename_detection import apply_renames, find_renames
from planner.engine.core.paths import Names, find_item, map_parts, part_at, parts_at
from planner.engine.core.plan import Plan
from planner.engine.core.running.baseline import (
    DEVICE_LISTS,
    devices,
    existing_device,
    renamed_baseline,
    with_baseline,
)
from planner.engine.core.running.health import without_health
from planner.engine.schema import Node

RENAMABLE_LISTS = (("sites",), ("virtual_switches",), ("storage", "volumes"), ("vms",))
# The designer guesses these from the Windows Server version, but an upgrade changes none of them.
GUESSED_FROM_VERSION = ("vms/*/guest_os", "nodes/*/secure_boot", "nodes/*/tpm")


@dataclass(frozen=True)
class StartingPoint:
    """The running ``cluster`` after the ``renames``, which take work, and the new ``labels``.

    ``new_servers`` are the case-folded names of the planned nodes that are not there today.
    ``nodes_to_reinstall`` have an installation that cannot be upgraded in place.
    """

    cluster: Plan
    renames: tuple[Difference, ...]
    labels: tuple[tuple[str, str], ...]
    new_servers: frozenset[str]
    nodes_to_reinstall: frozenset[str]


def starting_point(plan: Plan) -> StartingPoint:
    cluster = _with_same_guesses(without_health(renamed_baseline(plan)), plan)
    if measured_rate := plan.work.copy_gb_per_hour:  # It applies in every state of the change.
        cluster = replace(cluster, work=replace(cluster.work, copy_gb_per_hour=measured_rate))
    renames = []
    for device in devices(plan):
        old = existing_device(plan, device)
        if old and old.name.casefold() != device.name.casefold():
            renames.append(_rename(DEVICE_LISTS[type(device)].names, old.name, device.name))
    cluster = with_labels(cluster, plan)
    for names in RENAMABLE_LISTS:
        new_names = {rename.old: rename.new for rename in find_renames(cluster, plan, names)}
        cluster = apply_renames(cluster, names, names[-1], new_names)
        renames += [_rename(names, *pair) for pair in new_names.items()]
    return StartingPoint(
        cluster,
        tuple(renames),
        tuple((old_name, label) for _, old_name, label in _labels(plan)),
        frozenset(
            key for key, node in plan.node_by_name.items() if not existing_device(plan, node)
        ),
        frozenset(reinstallation_reasons(plan)),
    )


def _with_same_guesses(today: Plan, plan: Plan) -> Plan:
    """Give today's cluster the plan's guesses, so that a difference between two is not work."""
    for pattern in GUESSED_FROM_VERSION:
        planned = dict(parts_at(plan, pattern))
        guesses = {}
        for names, value in parts_at(today, pattern):
            is_unknown = value is None or is_assumed(today, *names)
            if is_unknown and planned.get(names) not in (None, value) and is_assumed(plan, *names):
                guesses[names] = planned[names]
        if guesses:
            today = map_parts(today, pattern, guesses.get)
    return today


def _rename(list_names: Names, old: str, new: str) -> Difference:
    return Difference("/".join((*list_names, "*", "name")), (*list_names, old, "name"), old, new)


def with_labels(today: Plan, plan: Plan) -> Plan:
    """Return the running cluster with the labels by which a change's tasks refer to its parts."""
    for names, old_name, label in _labels(plan):
        today = apply_renames(today, names, names[-1], {old_name: label})
    return today


def _labels(plan: Plan) -> Iterator[tuple[Names, str, str]]:
    """Yield the list, name and label of each part that only the documents call something else."""
    if not plan.is_change:
        return
    cluster = renamed_baseline(plan)
    for device in devices(plan):
        names = DEVICE_LISTS[type(device)].names
        old = find_item(part_at(cluster, names), device.name)
        # A switch or an array runs beside its successor, but two nodes cannot share a name.
        if old and not isinstance(device, Node) and not existing_device(plan, device):
            yield names, old.name, f"{old.name} (old)"
    new_networks = {
        network.subnet: network
        for key, network in plan.network_by_name.items()
        if network.subnet and key not in cluster.network_by_name
    }
    for key, network in cluster.network_by_name.items():
        if key not in plan.network_by_name and network.subnet in new_networks:
            yield ("networks",), network.name, new_networks.pop(network.subnet).name


def as_change(plan: Plan) -> Plan:
    """Return a plan that only declares ``cluster.upgrade_from`` as a change with a baseline.

    If none of its nodes is listed with the old version, they all still run it.
    """
    old = plan.cluster.upgrade_from
    if plan.is_change or old is None:
        return plan
    new = plan.node_versions[-1] if plan.is_upgrading else plan.windows_server
    nodes = tuple(replace(node, windows_server=None) for node in plan.nodes)
    cluster = replace(plan.cluster, upgrade_from=None)
    work = replace(plan.work, upgrade_method=None)  # The build kit of such a plan reinstalls.
    upgraded = replace(plan, windows_server=new, nodes=nodes, cluster=cluster, work=work)
    today = plan if old in plan.node_versions else replace(upgraded, windows_server=old)
    return with_baseline(upgraded, today)
