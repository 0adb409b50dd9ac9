"""Completes a changed plan, and checks that it can be saved with the entered names intact."""

from collections import Counter
from collections.abc import Iterable, Sequence
from dataclasses import replace
from functools import partial

from planner.engine.analysis.network_layout.proposed_addresses import (
    with_addresses,
    without_new_conflicts,
)
from planner.engine.analysis.new_cluster import is_new_cluster, replaces_all_servers
from planner.engine.change_plan.operations.upgrade_methods import preferred_method
from planner.engine.core.editing.assumptions import is_assumed
from planner.engine.core.editing.value_changes import changes
from planner.engine.core.paths import Names, PartIndex, Position, names_at, part_at
from planner.engine.core.plan import Plan
from planner.engine.core.references import reference_faults
from planner.engine.core.running.baseline import DEVICE_LISTS, retired_devices
from planner.engine.core.running.purchase_marking import with_upgrades_marked
from planner.engine.designer.changes.change_request import ChangeRequest, apply_request
from planner.engine.designer.design import as_entered
from planner.engine.offers.licenses import single_licenses
from planner.engine.plan_json import MAX_NUMBER
from planner.engine.recommendation.costs import with_cheaper_edition
from planner.engine.recommendation.switch_ports import with_switch_ports
from planner.engine.schema import Interface
from planner.engine.schema.work import UpgradeMethod

IDENTITY_FIELDS = ("name", "address", "subnet", "vlan", "domain")


def complete_change(before: Plan, after: Plan, *, original: Plan, others: Sequence[Plan]) -> Plan:
    """Record a change as entered, mark its purchases, and give them addresses and switch ports.

    ``before`` lacks only this change, whereas ``original`` has none of the recommended changes.
    ``others`` are the project's other clusters. A change that needs more licenses gets them in the
    cheaper edition.
    """
    plan = as_entered(before, after)
    plan = with_addresses(plan, partial(_is_new_address, PartIndex(before), plan), others)
    plan = without_new_conflicts(original, plan, others)
    plan = with_upgrades_marked(original, with_switch_ports(original, plan))
    cheaper = with_cheaper_edition(plan)
    if cheaper is not plan and Counter(single_licenses(plan)) - Counter(single_licenses(before)):
        return as_entered(plan, cheaper)
    return plan


def design_request(plan: Plan, request: ChangeRequest, others: Sequence[Plan] = ()) -> Plan:
    """Apply a request, and choose the edition of any new licenses and the upgrade method."""
    change = apply_request(plan, request, others)
    if request.version:
        change = with_cheaper_edition(change)
    is_upgrade = change.node_versions != plan.node_versions and not replaces_all_servers(change)
    return with_upgrade_planned(change) if is_upgrade else change


def with_upgrade_planned(change: Plan, method: UpgradeMethod | None = None) -> Plan:
    """Choose an upgrade method. With one, a new version stays if the servers are kept after all."""
    has_new_version = change.node_versions != (change.baseline or change).node_versions
    if change.work.upgrade_method or not has_new_version:
        return change
    method = method or preferred_method(change)
    return replace(change, work=replace(change.work, upgrade_method=method))


def _is_new_address(old_parts: PartIndex, plan: Plan, position: Position) -> bool:
    """Return whether an empty address field belongs to a connection that a change has added."""
    *connection_names, field = names_at(plan, position)
    if field != "address":
        return False
    connection_position = position[:-1]
    if "interfaces" in connection_position:
        return _is_new_interface(old_parts, plan, connection_position)
    old_network = old_parts[*connection_names, "network"]
    return bool(part_at(plan, connection_position).network != old_network)


def _is_new_interface(old_parts: PartIndex, plan: Plan, position: Position) -> bool:
    """Return whether an interface is beyond the number that its node had on the same network.

    Interfaces have no names, so they are counted. If a node had one on iSCSI, its second is new.
    """
    list_position = position[:-1]
    index = int(position[-1])
    interfaces = part_at(plan, list_position)
    old_interfaces = old_parts[names_at(plan, list_position)] or ()
    network = interfaces[index].network
    return _count_on(network, interfaces[: index + 1]) > _count_on(network, old_interfaces)


def _count_on(network: str, interfaces: Iterable[Interface]) -> int:
    return sum(interface.network == network for interface in interfaces)


def _retired_parts(before: Plan, after: Plan) -> list[Names]:
    """Return the parts of a running cluster whose successors have names of their own."""
    if not after.is_change:
        return []
    parts = [(*DEVICE_LISTS[type(device)].names, device.name) for device in retired_devices(after)]
    for key, volume in before.volume_by_name.items():
        if key not in after.volume_by_name:
            parts.append(("storage", "volumes", volume.name))
    return [*parts, ("cluster",)] if is_new_cluster(after) else parts


def is_safe_to_save(before: Plan, after: Plan) -> bool:
    """Return whether a changed plan is valid, and keeps the entered names and addresses."""
    former_names = [node.former_name.casefold() for node in after.nodes if node.former_name]
    kept_names = {*after.node_by_name, *former_names}
    kept_nodes = tuple(node for node in before.nodes if node.name.casefold() in kept_names)
    retired = _retired_parts(before, after)
    for change in changes(replace(before, nodes=kept_nodes), after):
        replaces_identity = change.old and change.names[-1] in IDENTITY_FIELDS
        if "drives" in change.field.split("/"):  # Larger drives take the place of several rows.
            replaces_identity = False
        if change.field == "nodes/*/nics/*/name":  # A port's name follows its traffic.
            replaces_identity = False
        if any(change.names[: len(part)] == part for part in retired):
            replaces_identity = False
        if replaces_identity and not is_assumed(before, *change.names):
            return False
        if isinstance(change.new, int | float) and change.new > MAX_NUMBER:
            return False  # A sum of valid sizes can be too large for a plan file.
    return not reference_faults(after, before)  # Teaming NICs can make two interfaces the same.
