"""Provides a network for each VLAN of the VMs, and connects new VMs."""

from dataclasses import replace

from planner.engine.analysis.network_layout.existing_networks import switch_for_vms
from planner.engine.analysis.network_layout.networks import with_vm_vlans
from planner.engine.core.paths import Names, map_parts
from planner.engine.core.plan import Plan
from planner.engine.designer.edit import Edit
from planner.engine.designer.networks.wiring import (
    VM_NETWORK,
    is_named_after_vlan,
    private_role,
    with_networks,
)
from planner.engine.designer.stage import stage
from planner.engine.designer.stages.networks import lan_of
from planner.engine.designer.stages.vms import completes_vms
from planner.engine.schema import Network, VmNic


@stage(reads=["vms/*/nics/*/vlan", "networks/*/vlan"])
def provide_vm_networks(plan: Plan, edit: Edit) -> Plan:
    """Add a network for each VLAN that the user put VMs on, and remove it when they leave."""
    if not edit.designs("networks/*/purposes"):
        return plan
    lan = lan_of(plan)
    if lan:  # The default VM network is on the LAN's VLAN until the user enters another.
        plan = edit.suggest(
            plan,
            "networks/*",
            lambda network: {"vlan": lan.vlan} if network.name == VM_NETWORK else {},
        )

    needed_networks = _networks_for_vm_vlans(plan, edit)
    needed_names = {network.name for network in needed_networks}
    networks = [
        network
        for network in plan.networks
        if network.name in needed_names or not _is_generated(network, edit)
    ]
    former_vlans = _former_vlans_to_skip(plan, edit, lan)
    for network in needed_networks:
        if network.vlan not in former_vlans and network.name.casefold() not in plan.network_by_name:
            networks.append(network)
    return plan if tuple(networks) == plan.networks else with_networks(plan, networks)


def _former_vlans_to_skip(plan: Plan, edit: Edit, lan: Network | None) -> set[int | None]:
    """Return the VLANs that had a VM network before the edit, and do not get another.

    If the LAN moves from VLAN 10 to 20, its VMs are still on 10 at this point, but ``connect_vms``
    moves them later. VLAN 10 needs a network only if the user entered it for a VM.
    """
    vlans = {network.vlan for network in edit.before.networks_for("vm")}
    if lan and edit.former("networks", lan.name, "vlan") != lan.vlan:
        vlans -= _entered_vm_vlans(plan, edit)
    return vlans


def _is_generated(network: Network, edit: Edit) -> bool:
    """Return whether this is a network such as VM-20, with nothing entered about it."""
    return is_named_after_vlan(network) and edit.may_replace("networks", network.name)


def _networks_for_vm_vlans(plan: Plan, edit: Edit) -> tuple[Network, ...]:
    """Return a network for each VLAN that VMs use and that no fixed network has.

    A network is not fixed if this stage generated it, or if a later one may give it another VLAN.
    """
    fixed_networks = []
    for network in plan.networks:
        has_entered_vlan = edit.is_entered("networks", network.name, "vlan")
        can_be_renumbered = private_role(network, plan) and not has_entered_vlan
        if not (can_be_renumbered or _is_generated(network, edit)):
            fixed_networks.append(network)
    extended_plan, _ = with_vm_vlans(
        replace(plan, networks=tuple(fixed_networks)), added_networks=[]
    )
    return extended_plan.networks[len(fixed_networks) :]


def _entered_vm_vlans(plan: Plan, edit: Edit) -> set[int | None]:
    return {
        nic.vlan
        for vm in plan.vms
        for nic in vm.nics
        if edit.is_entered("vms", vm.name, "nics", nic.name, "vlan")
    }


@stage(
    reads=[
        "vms/*/nics/*/virtual_switch",
        "networks/*/vlan",
        "networks/*/purposes",
        "virtual_switches/*",
    ],
    fills=["vms/*/nics"],
)
def connect_vms(plan: Plan, edit: Edit) -> Plan:
    """Connect new VMs to the main virtual switch, and to the first VM network by default."""
    has_vms_to_design = edit.designs("vms") or plan.vms is not edit.before.vms
    if not (has_vms_to_design and completes_vms(plan, edit)):
        return plan
    switch = switch_for_vms(plan, None)
    networks = plan.networks_for("vm")
    if not (switch and networks):
        return plan
    former_vlans = {network.vlan for network in edit.before.networks_for("vm")}
    removed_vlans = former_vlans - {network.vlan for network in networks}

    def connect(names: Names, nic: VmNic) -> VmNic:
        values: dict[str, object] = {}
        if not nic.virtual_switch:
            values["virtual_switch"] = switch.name
        if nic.vlan is None or nic.vlan in removed_vlans:
            values["vlan"] = networks[0].vlan
        if not values:
            return nic
        return edit.suggest_for(names, nic, values, fill_empty=edit.is_new(*names))

    return map_parts(plan, "vms/*/nics/*", connect)
