"""Lists the values that a planned change alters in the running cluster."""

from dataclasses import replace

from planner.engine.comparison.change_lines import change_lines
from planner.engine.comparison.changed_values import ChangedValue, changed_value
from planner.engine.comparison.changes import Change, ChangeLocation, changes
from planner.engine.core.paths import part_at, replace_at
from planner.engine.core.plan import Plan
from planner.engine.core.running.baseline import DEVICE_LISTS, existing_device, renamed_baseline
from planner.engine.core.running.purchase_marks import MARK_FIELDS
from planner.engine.core.running.stored_baseline import cluster_description


def planned_values(plan: Plan) -> list[ChangedValue]:
    """Return the differences between a change and its baseline.

    Devices are paired as the change records it, however similar a new one is to a retired one.
    """
    before = cluster_description(renamed_baseline(plan))
    after = cluster_description(plan)
    found = []
    for kind, device_list in DEVICE_LISTS.items():
        location = ChangeLocation(device_list.names)
        unmatched = {device.name: device for device in part_at(before, device_list.names)}
        kept_before, kept_after = [], []
        for device in part_at(plan, device_list.names):
            existing = existing_device(plan, device)
            planned = replace(device, former_name=None, replacement=None)
            if existing is None:
                found.append(Change(location.item(planned), kind, "", None, planned))
                continue
            kept_before.append(unmatched.pop(device.name))
            kept_after.append(planned)
            if existing.name != device.name:
                found.append(
                    Change(location.item(existing), kind, "name", existing.name, device.name)
                )
        for retired in unmatched.values():
            found.append(Change(location.item(retired), kind, "", retired, None))
        before = replace_at(before, device_list.names, tuple(kept_before))
        after = replace_at(after, device_list.names, tuple(kept_after))
    found += [change for change in changes(before, after) if change.field not in MARK_FIELDS]
    return [changed_value(line) for line in change_lines(found) if not line.is_bookkeeping]
