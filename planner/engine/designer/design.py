"""Runs the designer after an edit: it brings the assumed values in line with the entered ones.

``edit.py`` explains which values a stage may change, and ``stage.py`` when a stage runs.
"""

from collections.abc import Sequence
from dataclasses import replace

from planner.engine.core.editing.assumptions import confirm, confirm_edited, follow_assumed
from planner.engine.core.editing.renaming import without_broken_references
from planner.engine.core.paths import path, values_at
from planner.engine.core.plan import Plan
from planner.engine.core.running.baseline import with_renames_recorded
from planner.engine.core.running.pending_purchases import has_marks
from planner.engine.core.running.purchase_marking import with_purchases_marked
from planner.engine.designer.assumptions import assume, assume_changes, with_current_reasons
from planner.engine.designer.changes.host_names import without_host_names
from planner.engine.designer.changes.host_nodes import follow_kept_hosts
from planner.engine.designer.changes.move_defaults import (
    with_appliances_retired,
    with_move_defaults,
    with_usual_validation,
)
from planner.engine.designer.changes.new_cluster import follow_new_cluster
from planner.engine.designer.changes.running_cluster import (
    restore_installed_sizes,
    with_client_hardware,
)
from planner.engine.designer.edit import Edit
from planner.engine.designer.model_facts import with_model_facts
from planner.engine.designer.networks.port_patterns import WIRING
from planner.engine.designer.networks.port_speeds import match_switches
from planner.engine.designer.networks.port_traffic import ports_of
from planner.engine.designer.node_copies import (
    with_copied_assumptions,
    with_copied_confirmations,
    with_counted_nodes,
)
from planner.engine.designer.stage import run_stages
from planner.engine.designer.stages import (
    addresses,
    cables,
    controllers,
    guesses,
    inherited_settings,
    kept_hosts,
    networks,
    nodes,
    ports,
    rooms,
    servers,
    settings,
    storage,
    storage_parts,
    switches,
    vm_networks,
    vms,
    volumes,
    witness,
)
from planner.engine.designer.vendor_answers import without_outdated_answers

STAGES = (
    *vms.STAGES,
    *nodes.STAGES,
    kept_hosts.match_processors,
    rooms.move_cables,
    *storage.STAGES,
    storage_parts.order_storage_parts,
    controllers.count_controllers,
    controllers.suggest_standby,
    *volumes.STAGES,
    *servers.STAGES,
    inherited_settings.follow_version,
    *ports.STAGES,
    vm_networks.provide_vm_networks,
    switches.configure_switches,
    switches.follow_ownership,
    *cables.STAGES,
    match_switches,
    *networks.STAGES,
    addresses.assign_addresses,
    vm_networks.connect_vms,
    *settings.STAGES,
    witness.provide_witness,
    rooms.place_witness,
    rooms.size_routes,
    guesses.cover_free_space,
    guesses.withdraw_small_guesses,
    servers.choose_edition_for_kept_hosts,
)


def as_entered(before: Plan, after: Plan) -> Plan:
    """Return ``after`` with the changes that a person made to ``before`` marked as confirmed."""
    after = confirm_edited(before, after)
    if len(after.networks) < len(before.networks) and ports_of(after) != ports_of(before):
        after = confirm(after, values_at(after, WIRING))  # The layout is the user's now.
    if len(after.nodes) == len(before.nodes):
        return after
    return with_counted_nodes(with_copied_assumptions(before, after))


def design(
    before: Plan, after: Plan, others: Sequence[Plan] = (), *, keeps_hardware: bool = False
) -> Plan:
    """Return ``after``, whose edits are confirmed, with its assumed values brought up to date.

    ``others`` are the project's other clusters, whose names and addresses are not reused. What the
    designer cannot complete is left for the rules to report.
    """
    after = follow_kept_hosts(before, after)
    edit = Edit(before, follow_assumed(before, after), tuple(others), keeps_hardware=keeps_hardware)
    return _with_marks(before, after, design_edit(edit))


def design_edit(edit: Edit) -> Plan:
    """Run the stages, and record the values that they changed as assumed.

    Only fields with an entry in ``reasons.py`` can be assumed. A value that an added node copies
    from another one is entered if it is entered there.
    """
    after = with_move_defaults(edit.before, with_renames_recorded(edit.before, edit.after))
    after = with_appliances_retired(edit.before, after)
    if after is not edit.after:  # The stages must not take a renamed device for a new one.
        edit = replace(edit, after=after)
    edit = with_model_facts(edit)
    plan = restore_installed_sizes(_run_and_assume(edit), edit)
    renamed = without_host_names(plan, edit.others)
    if renamed is not plan:
        plan = _run_and_assume(Edit(plan, renamed, edit.others, keeps_hardware=edit.keeps_hardware))
    plan = without_outdated_answers(edit.before, follow_new_cluster(edit.before, plan, edit.others))
    return with_client_hardware(with_usual_validation(edit.before, plan), edit)


def record_edit(before: Plan, after: Plan) -> Plan:
    """Record the renames and the purchases in an edit that the designer does not follow."""
    after = without_outdated_answers(before, follow_kept_hosts(before, after))
    return _with_marks(before, after, with_renames_recorded(before, after))


def _with_marks(before: Plan, entered: Plan, result: Plan) -> Plan:
    """Mark the purchases in an edit's result. A running cluster keeps those that were entered."""
    keeps_marks = entered.is_existing and not entered.is_change and has_marks(entered)
    return with_purchases_marked(before, result, keeps_marks=keeps_marks)


def _run_and_assume(edit: Edit) -> Plan:
    after = edit.after
    plan = run_stages(STAGES, after, edit)
    if plan == after:
        return after
    plan = assume_changes(after, without_broken_references(plan, after))
    without_added_nodes = replace(plan, nodes=plan.nodes[: len(edit.before.nodes)])
    plan = with_copied_confirmations(without_added_nodes, plan)
    if plan.vms is not after.vms:
        plan = _assume_high_availability(plan, edit)
    return with_current_reasons(plan)


def _assume_high_availability(plan: Plan, edit: Edit) -> Plan:
    """Mark this default of new VMs as assumed. The field is never empty, so no stage writes it."""
    paths = [
        path("vms", vm.name, "highly_available")
        for vm in edit.after.vms
        if vm.highly_available and vm.priority is None and vms.is_new_vm(vm, edit)
    ]
    return assume(plan, {"vms/*/highly_available": paths}) if paths else plan
