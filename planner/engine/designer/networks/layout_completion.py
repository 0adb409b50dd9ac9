"""Runs the designer's network stages on a plan whose nodes were entered by hand."""

from collections.abc import Sequence
from dataclasses import replace

from planner.engine.analysis.network_layout.nics import with_nics
from planner.engine.core.editing.renaming import without_broken_references
from planner.engine.core.plan import Plan
from planner.engine.designer.assumptions import assume_changes, with_current_reasons
from planner.engine.designer.edit import Edit
from planner.engine.designer.networks.wiring import extend_layout, has_entered_addresses
from planner.engine.designer.stage import run_stages
from planner.engine.designer.stages import addresses, cables, networks, ports, vm_networks


def complete_layout(plan: Plan, others: Sequence[Plan] = ()) -> Plan:
    """Connect the nodes as if they were new, and mark the added values as assumed.

    Existing values stay, except that a host network moves to the virtual switch that is bound to
    its NIC. ``others`` are the project's other clusters, whose addresses are not reused.
    """
    # Earlier assumptions count as entered, because the connected nodes may already be built.
    confirmed = replace(plan, assumed=())
    edit = Edit(
        before=replace(confirmed, nodes=()),
        after=confirmed,
        others=tuple(others),
        is_first_design=True,
    )
    wired = ports.lay_out_ports.run(networks.with_lan(with_nics(plan)), edit)
    if not all(node.interfaces for node in wired.nodes):
        # The wiring stage skips irregular plans, such as those whose nodes have different cards.
        wired = extend_layout(wired, edit)

    stages = [
        ports.configure_teams,
        vm_networks.provide_vm_networks,
        *cables.STAGES,
        *networks.STAGES,
        addresses.assign_addresses,
        vm_networks.connect_vms,
    ]
    if _rules_out_example_subnet(plan, edit):
        stages.remove(networks.complete_lan)
    completed = without_broken_references(run_stages(stages, wired, edit), plan)
    return with_current_reasons(assume_changes(plan, completed))


def _rules_out_example_subnet(plan: Plan, edit: Edit) -> bool:
    """Return whether the LAN's missing subnet comes from DHCP or follows from entered addresses."""
    lan = networks.lan_of(plan)
    if lan is None or lan.subnet:
        return False
    return bool(lan.dhcp) or has_entered_addresses(plan, edit, lan)
