"""Lets the hardware that a change suggests follow a correction of Today.

The change's purchases are planned twice more: for Today as it was, and as it is now. What differs
between these two suggestions is merged into the change, in which the user's own values win.
"""

from dataclasses import replace

from planner.engine.core.editing.assumptions import follow_assumed
from planner.engine.core.plan import Plan
from planner.engine.core.running.baseline import DEVICE_LISTS, retired_devices
from planner.engine.core.running.corrections import apply_corrections, rename_at_once
from planner.engine.designer.changes.kept_or_new import (
    new_devices_of,
    with_addresses_of,
)
from planner.engine.designer.changes.new_cluster import follow_new_cluster
from planner.engine.designer.changes.overlooked_nodes import with_overlooked_nodes
from planner.engine.designer.changes.planned_changes import ChangeError
from planner.engine.designer.changes.suggestions import as_requested, merge_suggestions
from planner.engine.designer.edit import Edit
from planner.engine.designer.stage import run_stages
from planner.engine.designer.stages.capacity import size_storage
from planner.engine.designer.stages.servers import size_nodes
from planner.engine.schema import Node, StorageArray

KINDS = (Node, StorageArray)


def with_corrected_hardware(change: Plan, corrected: Plan, *, keeps_hardware: bool = False) -> Plan:
    """Update the new hardware in ``corrected``, which ``apply_corrections`` made of ``change``."""
    today = corrected.baseline
    if today is None or not any(new_devices_of(change, kind) for kind in KINDS):
        return corrected
    plan = with_overlooked_nodes(change, corrected, keeps_count=keeps_hardware)
    if keeps_hardware:
        return follow_new_cluster(change, plan)
    if len(retired_devices(change)) == len(retired_devices(corrected)):
        plan = _with_current_suggestion(change, plan, today)
    # The change may plan another workload than Today has.
    plan = run_stages((size_storage, size_nodes), plan, Edit(change, plan))
    return follow_new_cluster(change, plan)


def _with_current_suggestion(change: Plan, plan: Plan, today: Plan) -> Plan:
    try:
        former = as_requested(change, change.windows_server)
        current = as_requested(plan, plan.windows_server)
    except ChangeError:  # The hardware needs the rest of the change, so it stays as planned.
        return plan
    former = with_overlooked_nodes(former, apply_corrections(former, today).plan)
    if not _quantities(former) == _quantities(current) == _quantities(plan):
        return plan
    return merge_suggestions(plan, _named_like(plan, former), _named_like(plan, current))


def _quantities(plan: Plan) -> list[int]:
    return [len(new_devices_of(plan, kind)) for kind in KINDS]


def _named_like(plan: Plan, suggestion: Plan) -> Plan:
    """Give the suggested devices the names and addresses of the planned ones and their cluster."""
    for kind in KINDS:
        pairs = zip(new_devices_of(suggestion, kind), new_devices_of(plan, kind), strict=True)
        names = {suggested.name: planned.name for suggested, planned in pairs}
        list_path, reference = DEVICE_LISTS[kind]
        renamed = rename_at_once(suggestion, names, list_path=list_path, kind=reference)
        suggestion = follow_assumed(suggestion, renamed)
    planned_nodes = {node.name: node for node in new_devices_of(plan, Node)}
    nodes = (
        with_addresses_of(planned_nodes.get(node.name, node), node) for node in suggestion.nodes
    )
    return replace(suggestion, nodes=tuple(nodes), cluster=plan.cluster)
