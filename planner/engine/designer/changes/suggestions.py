"""Plans a change again from Today, to tell what was suggested from what the user has chosen."""

from collections.abc import Callable
from dataclasses import replace

from planner.engine.analysis.new_cluster import replaces_all_servers
from planner.engine.core.editing.assumptions import is_assumed
from planner.engine.core.editing.edit_merge import merge_edits
from planner.engine.core.editing.renaming import without_broken_references
from planner.engine.core.editing.value_changes import changes
from planner.engine.core.paths import Names, map_parts, parts_at, values_at
from planner.engine.core.plan import Plan
from planner.engine.core.running.baseline import DEVICE_LISTS, Device, retired_devices, start_change
from planner.engine.designer.assumptions import with_entered
from planner.engine.designer.changes.change_request import ChangeRequest, apply_request
from planner.engine.designer.changes.kept_or_new import new_devices_of, predecessors
from planner.engine.designer.changes.planned_changes import add_nodes, replace_servers
from planner.engine.designer.networks.port_patterns import PORTS
from planner.engine.designer.node_copies import with_node_count
from planner.engine.schema import StorageArray
from planner.engine.schema.fields import Version


def as_requested(
    change: Plan, version: Version, design: Callable[[Plan, ChangeRequest], Plan] = apply_request
) -> Plan:
    """Return the suggested plan that replaces, adds and removes the same devices as a change.

    Raise ``ChangeError`` if that needs more than a request, such as other cabling.
    """
    today = change.baseline or change
    retired = retired_devices(change)
    replaced: set[Device] = set()
    for kind in DEVICE_LISTS:
        replaced.update(predecessors(change, new_devices_of(change, kind)).values())
    ethernet = [switch for switch in today.switches if switch.kind == "ethernet"]
    is_requested = {
        "servers": replaces_all_servers(change),
        "array": any(isinstance(device, StorageArray) for device in replaced),
        "switches": not replaced.isdisjoint(ethernet),
    }
    needs_version = is_requested["servers"] or version != today.windows_server
    request = ChangeRequest(
        frozenset(kind for kind in is_requested if is_requested[kind]),
        version if needs_version else None,
        kept_switches=frozenset(switch.name for switch in ethernet if switch not in replaced),
        is_planned=True,
    )
    plan = start_change(today)
    if leaving := [node.name for node in today.nodes if node in retired and node not in replaced]:
        plan = with_node_count(plan, len(today.nodes) - len(leaving), (), leaving)
    plan = design(plan, request)
    replaced_names = [node.name for node in today.nodes if node in replaced]
    if replaced_names and not is_requested["servers"]:
        plan = replace_servers(plan, replaced_names)
    return add_nodes(plan, len(change.nodes) - len(plan.nodes))


def merge_suggestions(plan: Plan, former: Plan, current: Plan) -> Plan:
    """Apply what differs between two suggestions to a change, except where the user has chosen."""
    former, current = replace(former, baseline=None), replace(current, baseline=None)
    if replace(former, assumed=()) == replace(current, assumed=()):
        return plan
    former = _with_planned_switch_ports(plan, former, current)
    merged = merge_edits(former, current, replace(plan, baseline=None), protects_theirs=True).plan
    merged = replace(without_broken_references(merged), baseline=plan.baseline)
    chosen_values = {
        value.names: value.old
        for value in changes(plan, merged)
        if value.old is not None and _is_chosen(plan, former, value.names)
    }
    return with_entered(merged, chosen_values)


def _with_planned_switch_ports(plan: Plan, former: Plan, current: Plan) -> Plan:
    """Let assumed port numbers count as suggested if the cables must be numbered again anyway.

    They depend on the order in which the devices were replaced, so a difference is no user's edit.
    """
    patterns = [f"{ports}/switch_port" for ports in PORTS]
    if all(values_at(former, pattern) == values_at(current, pattern) for pattern in patterns):
        return former
    for pattern in patterns:
        numbers = {
            names: number for names, number in parts_at(plan, pattern) if is_assumed(plan, *names)
        }
        former = map_parts(former, pattern, numbers.get)
    return former


def _is_chosen(plan: Plan, suggestion: Plan, names: Names) -> bool:
    """Return whether the user confirmed a suggested value, or chose a model that implies it."""
    if is_assumed(plan, *names):
        return False
    match names:
        case ("nodes", name, "processor", _):
            node = plan.node_by_name[name.casefold()]
            suggested = suggestion.node_by_name.get(name.casefold(), node)
            if (node.model, node.processor.model) != (suggested.model, suggested.processor.model):
                return True
    return is_assumed(suggestion, *names)
