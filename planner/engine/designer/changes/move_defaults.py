"""The decisions that a new migration or replacement starts with.

They are stored by the edit that first calls for them, because people rely on the waves and the
dates of a plan that was made without them.
"""

from dataclasses import replace

from planner.engine.analysis.new_cluster import is_new_cluster, replaces_all_servers
from planner.engine.analysis.quorum.witness_advice import BLOCK_STORAGE
from planner.engine.analysis.spare_lun import ONLY_SPARE_LUN, is_usual_omission, unused_lun
from planner.engine.core.hardware.witness import may_need_temporary_witness
from planner.engine.core.paths import with_value
from planner.engine.core.plan import Plan, with_migration
from planner.engine.core.running.baseline import existing_device
from planner.engine.core.running.kept_hosts import kept_hosts
from planner.engine.core.workload.vm_origins import has_only_physical
from planner.engine.schema import TaskEdit
from planner.engine.vm_moves.appliances import (
    converted_appliances,
    possible_appliances,
    with_restored,
    with_retired,
)
from planner.engine.vm_moves.choices import choices_of, source_platform

SETUP_HOURS = 4
ERASE_HOURS = 1


def with_move_defaults(before: Plan, plan: Plan) -> Plan:
    """Store each default that an edit calls for, and remove those that no longer apply."""
    if _needs_setting(before) != _needs_setting(plan):
        plan = with_value(plan, "work/even_waves", _needs_setting(plan) or None)
    if may_need_temporary_witness(before) != may_need_temporary_witness(plan):
        plan = with_value(plan, "work/temporary_witness", may_need_temporary_witness(plan) or None)
    choices = choices_of(plan)
    if before.moves_from_hosts != plan.moves_from_hosts:
        hours = (choices.setup_hours or SETUP_HOURS) if plan.moves_from_hosts else None
        erase_hours = (choices.erase_hours or ERASE_HOURS) if plan.moves_from_hosts else None
        choices = replace(choices, setup_hours=hours, erase_hours=erase_hours)
    if has_only_physical(before) != has_only_physical(plan):
        if has_only_physical(plan):
            choices = replace(choices, method=choices.method or "backup")
        elif choices.method == "backup":
            choices = replace(choices, method=None)
    if _keeps_hyper_v_host(before) != _keeps_hyper_v_host(plan):
        days = (choices.kept_host_wait_days or 1) if _keeps_hyper_v_host(plan) else None
        choices = replace(choices, kept_host_wait_days=days)
    return plan if choices == choices_of(plan) else with_migration(plan, choices)


def _keeps_hyper_v_host(plan: Plan) -> bool:
    keeps_host = any(host.becomes_node for host in choices_of(plan).hosts)
    return keeps_host and source_platform(plan) == "hyper_v"


def _needs_setting(plan: Plan) -> bool:
    return plan.moves_from_hosts or replaces_all_servers(plan)


def with_appliances_retired(before: Plan, plan: Plan) -> Plan:
    """Keep VMware's appliances out of the workload for as long as the job leaves VMware."""
    if plan.vms is before.vms and plan.scenario == before.scenario:
        return plan
    if source_platform(plan) != "vmware":
        names = [vm.name for vm in choices_of(plan).retired_vms]
        return with_restored(plan, names) if names else plan
    converted = converted_appliances(plan)
    names = [vm.name for vm in possible_appliances(plan) if vm not in converted]
    return with_retired(plan, names) if names and plan.work.even_waves else plan


def with_usual_validation(before: Plan, plan: Plan) -> Plan:
    """Leave out the validation that stops all VMs once a joining node has a spare LUN to test."""
    if _tests_spare_lun(before) == _tests_spare_lun(plan):
        return plan
    edits = tuple(_without_omission(edit) for edit in plan.work.edits if edit != ONLY_SPARE_LUN)
    if _tests_spare_lun(plan) and all(edit.name != ONLY_SPARE_LUN.name for edit in edits):
        edits += (ONLY_SPARE_LUN,)
    return with_value(plan, "work/edits", edits)


def _without_omission(edit: TaskEdit) -> TaskEdit:
    return replace(edit, omitted_because=None) if is_usual_omission(edit.omitted_because) else edit


def _tests_spare_lun(plan: Plan) -> bool:
    if plan.is_change:  # Its last task borrows a spare LUN if the plan has none.
        adds_node = any(existing_device(plan, node) is None for node in plan.nodes)
        return adds_node and not is_new_cluster(plan) and bool(plan.volumes_on(*BLOCK_STORAGE))
    return bool(plan.work.even_waves and kept_hosts(plan) and unused_lun(plan))
