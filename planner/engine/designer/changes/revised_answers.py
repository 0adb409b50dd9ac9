"""Removes the traces of an answer that a planned change replaces with another one.

Writing an answer is not reversible. Fibre Channel removes the iSCSI networks, and going back to
iSCSI designs new ones, although the cluster still has the old. To find such traces, Today gets the
new answer twice: *directly*, and on a *detour* through the former answer. Whatever differs between
the two results is then taken back in the change, by a three-way merge.
"""

from dataclasses import replace

from planner.engine.core.editing.assumptions import is_assumed
from planner.engine.core.editing.edit_merge import merge_edits
from planner.engine.core.editing.merge import Conflict
from planner.engine.core.paths import find_part, path, replace_part
from planner.engine.core.plan import Plan
from planner.engine.core.references import reference_faults
from planner.engine.core.running.baseline import DEVICE_LISTS, existing_device, retired_devices
from planner.engine.designer.design import design
from planner.engine.rules import Level, check

NODE_BY_NODE = frozenset({"nodes", "servers", "node_rooms", "node_cards", "node_names"})


def without_detour(
    plan: Plan, detour: Plan, direct: Plan, others: tuple[Plan, ...], *, keeps_hardware: bool
) -> Plan:
    """Return a change without the traces, unless the rest of it has come to depend on them."""
    direct = _ignoring_retired_devices(plan, detour, direct)
    if replace(direct, assumed=()) == replace(detour, assumed=()):
        return plan
    merged = merge_edits(detour, mine=plan, theirs=direct)
    restored = merged.plan
    for conflict in merged.clashes:
        if not _is_suggestion(plan, conflict):
            # The values of one part belong together, such as a witness's type and its disk.
            subject = path(*conflict.place[:-1])
            part = find_part(plan, subject) if conflict.field else None
            if part is None or find_part(restored, subject) is None:
                return plan
            restored = replace_part(restored, subject, part)
    if reference_faults(restored):
        return plan
    restored = design(plan, restored, others, keeps_hardware=keeps_hardware)
    if _broken_rules(restored) <= _broken_rules(plan) | _broken_rules(direct):
        return restored
    return plan


def mean_the_same(names: frozenset[str], plan: Plan, direct: Plan) -> bool:
    """Return whether answers that go by a node's position or a port's name suit both plans."""
    if names & NODE_BY_NODE and list(plan.node_by_name) != list(direct.node_by_name):
        return False
    return "ports" not in names or _ports(plan) == _ports(direct)


def _ports(plan: Plan) -> set[tuple[str, str | None]]:
    return {(nic.name, nic.card) for node in plan.nodes for nic in node.nics}


def _ignoring_retired_devices(plan: Plan, detour: Plan, direct: Plan) -> Plan:
    """Leave the traces on retired devices, or the merge would apply them to their successors."""
    for device in retired_devices(plan):
        subject = path(*DEVICE_LISTS[type(device)].names, device.name)
        with_traces = find_part(detour, subject)
        if with_traces and existing_device(detour, with_traces):
            direct = replace_part(direct, subject, with_traces)
    return direct


def _is_suggestion(plan: Plan, conflict: Conflict) -> bool:
    return bool(conflict.field) and is_assumed(plan, *conflict.place)


def _broken_rules(plan: Plan) -> set[str]:
    findings = check(plan, stage="proposal").findings
    return {finding.rule.id for finding in findings if finding.level.is_worse_than(Level.RISK)}
