"""Makes Kept and New lead to the plan that a request for the same replacements would give.

Replacements depend on each other: new switches decide the ports of new servers, and new servers the
Windows version. The change is therefore planned twice more from Today, as it was requested and as
it is now. What differs is merged into the change, in which the user's own values win.
"""

from collections.abc import Callable, Sequence

from planner.engine.analysis.new_cluster import replaces_all_servers
from planner.engine.core.paths import part_at
from planner.engine.core.plan import VERSIONS, Plan
from planner.engine.core.running.baseline import DEVICE_LISTS, Device
from planner.engine.core.running.corrections import rename_at_once
from planner.engine.designer.changes.kept_or_new import new_devices_of, predecessors
from planner.engine.designer.changes.planned_changes import ChangeError
from planner.engine.designer.changes.suggestions import as_requested, merge_suggestions
from planner.engine.recommendation.completion import design_request, with_upgrade_planned
from planner.engine.schema import Switch
from planner.engine.schema.fields import Version

Exchange = Callable[[Plan, Sequence[Device]], Plan]


def exchange_devices(plan: Plan, group: Sequence[Device], exchange: Exchange) -> Plan:
    """Apply ``with_kept_devices`` or ``with_new_devices``, and let the other hardware follow."""
    exchanged = exchange(plan, group)
    if plan.baseline is None or exchanged is plan:
        return exchanged
    if replaces_all_servers(exchanged) and not replaces_all_servers(plan):
        exchanged = with_upgrade_planned(exchanged, "reinstall")  # which an unset method means
    try:
        former = as_requested(plan, plan.windows_server, design_request)
        current = as_requested(exchanged, _version_after(plan, exchanged), design_request)
    except ChangeError:  # No request leads to this design, so the rules report what it lacks.
        return exchanged
    counterparts = _counterparts(plan, former, type(group[0]))
    if not all(device in counterparts for device in group):
        return exchanged  # A request does not cover such devices as Fibre Channel switches.
    former = exchange(former, [counterparts[device] for device in group])
    for kind in DEVICE_LISTS:
        exchanged, former, current = _with_same_names(kind, exchanged, former, current)
    return merge_suggestions(exchanged, former, current)


def _version_after(plan: Plan, exchanged: Plan) -> Version:
    """Let the newest version come and go with new servers, unless an upgrade was planned."""
    today = plan.baseline or plan
    had_new_servers, has_new_servers = replaces_all_servers(plan), replaces_all_servers(exchanged)
    if has_new_servers and not had_new_servers and plan.node_versions == today.node_versions:
        return VERSIONS[-1]
    came_with_servers = plan.windows_server == VERSIONS[-1] and plan.work.upgrade_method is None
    if had_new_servers and not has_new_servers and came_with_servers:
        return today.windows_server
    return plan.windows_server


def _counterparts(plan: Plan, suggestion: Plan, kind: type) -> dict[Device, Device]:
    """Pair the devices of one kind that have the same role in two changes."""
    suggested = _by_role(suggestion, kind)
    planned = _by_role(plan, kind)
    return {planned[role]: suggested[role] for role in planned if role in suggested}


def _by_role(plan: Plan, kind: type) -> dict[tuple[str, str | int], Device]:
    """Key devices by the one of today that they are or replace, or else by their number."""
    new_devices = new_devices_of(plan, kind)
    replaced = predecessors(plan, new_devices)
    added = [device for device in new_devices if device not in replaced]
    roles: dict[tuple[str, str | int], Device] = {}
    for device in part_at(plan, DEVICE_LISTS[kind].names):
        if device in replaced:
            roles["replaces", replaced[device].name] = device
        elif device in added:
            roles["added", added.index(device)] = device
        else:
            roles["kept", device.former_name or device.name] = device
    return roles


def _with_same_names(kind: type, plan: Plan, former: Plan, current: Plan) -> list[Plan]:
    """Give a device one name in all three plans: its own, or else the one that is now suggested."""
    states = (plan, former, current)
    roles_by_state = [_by_role(state, kind) for state in states]
    planned, was_suggested, is_suggested = roles_by_state
    names = {role: device.name for role, device in planned.items()}
    for role in planned.keys() & was_suggested.keys() & is_suggested.keys():
        # Only the name of a switch depends on the other replacements.
        if kind is Switch and planned[role].name == was_suggested[role].name:
            names[role] = is_suggested[role].name
    list_path, reference = DEVICE_LISTS[kind]
    renamed = []
    for state, roles in zip(states, roles_by_state, strict=True):
        renames = {device.name: names.get(role, device.name) for role, device in roles.items()}
        renamed.append(rename_at_once(state, renames, list_path=list_path, kind=reference))
    return renamed
