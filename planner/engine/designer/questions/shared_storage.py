"""Reads and writes the answers about the storage and the witness."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from math import floor
from typing import TYPE_CHECKING, Any

from planner.engine.analysis.failures.cluster_state import witness_disk
from planner.engine.analysis.failures.volume_state import array_of_volume
from planner.engine.analysis.network_layout.cables import port_groups
from planner.engine.core.editing.copies import copy_as
from planner.engine.core.editing.renaming import without_broken_references
from planner.engine.core.hardware.array_types import is_equallogic_or_nimble
from planner.engine.core.hardware.rooms import cloud_witness
from planner.engine.core.hardware.standby import dormant_ports, standby_ports
from planner.engine.core.paths import Names, map_parts, with_value
from planner.engine.core.plan import Plan
from planner.engine.core.running.baseline import is_other_storage
from planner.engine.core.workload.vms import disks_by_volume
from planner.engine.designer.assumptions import assume_changes, assume_fields
from planner.engine.designer.edit import Edit
from planner.engine.designer.networks.wiring import without_idle_storage_networks
from planner.engine.designer.questions.certification import HARDWARE, with_model
from planner.engine.designer.questions.question import AnswersError
from planner.engine.designer.stage import run_stages
from planner.engine.designer.stages import storage
from planner.engine.designer.stages.controllers import (
    controller_names,
    ports_for_controllers,
    usual_controllers,
)
from planner.engine.designer.stages.storage import BLOCK_STORAGE, IN_FABRIC, SIDES, new_hba
from planner.engine.schema import Hba, Nic, StorageArray, Witness

if TYPE_CHECKING:
    from planner.engine.designer.questions.answers import Answers

OVER_HBAS = ("fibre_channel", "sas")


def with_array(plan: Plan, answers: Answers) -> Plan:
    return map_parts(
        plan, HARDWARE["array"], lambda _, array: with_model(array, answers.array_model)
    )


def with_single_subnet(plan: Plan, answers: Answers) -> Plan:
    """Store the layout. Choosing one subnet does not say that the vendor supports it."""

    def set_layout(_: Names, array: StorageArray) -> StorageArray:
        if array.single_subnet == answers.single_subnet:
            return array
        if answers.single_subnet:
            support = array.single_subnet_support or "unknown"
            return replace(array, single_subnet=True, single_subnet_support=support)
        return replace(array, single_subnet=answers.single_subnet, single_subnet_support=None)

    return map_parts(plan, "storage/arrays/*", set_layout)


def with_storage(plan: Plan, answers: Answers) -> Plan:
    """Change the storage type, removing what only the former type could use, even if entered."""
    old_type, new_type = plan.storage.type, answers.storage
    has_storage_design = plan.storage.volumes or plan.storage.arrays
    if new_type == old_type and has_storage_design:
        return plan
    with_type = with_value(plan, "storage/type", new_type)
    if is_other_storage(old_type, new_type):  # An array cannot be kept as a file server.
        with_type = map_parts(
            with_type, "storage/arrays/*/replacement", lambda _, is_new: is_new or None
        )
    if not storage.has_simple_storage(plan):
        return with_type

    edit = Edit(
        before=plan,
        after=with_type,
        others=answers.others,
        is_first_design=new_type == old_type,  # The plan named its type, but had no design for it.
        overrides_entered=True,
    )
    new_plan = edit.suggest(with_type, "storage/arrays/*", _array_values_to_clear)
    new_plan = run_stages((storage.change_storage_type, storage.provide_fabrics), new_plan, edit)
    new_plan = without_idle_storage_networks(new_plan, edit)
    if new_type not in BLOCK_STORAGE:
        new_plan = _without_cluster_disks(plan, new_plan)
    if new_type in OVER_HBAS:
        new_plan = _without_storage_cables(plan, new_plan)

    new_plan = assume_changes(with_type, without_broken_references(new_plan, plan))
    if "smb" in (old_type, new_type):  # The path changes between a share and a local folder.
        new_plan = assume_fields(new_plan, "host/vm_path")
    return new_plan


def _array_values_to_clear(array: StorageArray) -> dict[str, Any]:
    """Clear what depends on the storage type.

    An unnamed array that is still to be bought becomes another product, which may not be certified.
    """
    certification = array.certification
    if certification and certification.status == "certified" and not (array.model or array.owned):
        certification = None
    cleared = ("type", "target", "single_subnet", "single_subnet_support")
    return dict.fromkeys(cleared) | {"certification": certification}


def _without_cluster_disks(old_plan: Plan, plan: Plan) -> Plan:
    """Turn the cluster disks that hold VMs into CSVs, and remove the others and a disk witness."""
    vm_volumes = {disk.volume for vm in old_plan.vms for disk in vm.disks}
    volumes = tuple(
        replace(volume, purpose="csv")
        for volume in plan.storage.volumes
        if volume.purpose == "csv" or volume.name in vm_volumes
    )
    plan = with_value(plan, "storage/volumes", volumes)
    if old_plan.quorum.witness.volume:
        plan = with_value(plan, "quorum/witness", Witness())
    return plan


def _without_storage_cables(old_plan: Plan, plan: Plan) -> Plan:
    """Unplug the NICs of the former storage, and remove the switches that only they used."""
    old_cabling = _switch_by_used_nic(old_plan)
    new_cabling = _switch_by_used_nic(plan)
    freed_nics = old_cabling.keys() - new_cabling.keys()

    def unplug_if_freed(names: Names, nic: Nic) -> Nic:
        if names in freed_nics:
            return replace(nic, switch=None, switch_port=None, direct_cable=None)
        return nic

    plan = map_parts(plan, "nodes/*/nics/*", unplug_if_freed)
    idle_names = {old_cabling[nic] for nic in freed_nics} - set(new_cabling.values())
    idle_names -= {node.management_switch for node in plan.nodes}
    switches = [
        switch for switch in plan.switches if switch.name not in idle_names or switch.uplink_cables
    ]
    return replace(plan, switches=tuple(switches))


def _switch_by_used_nic(plan: Plan) -> dict[Names, str | None]:
    return {
        ("nodes", node.name, "nics", nic.name): nic.switch
        for node in plan.nodes
        for group in port_groups(plan, node)
        for nic in group.nics
    }


def with_capacity(plan: Plan, answers: Answers) -> Plan:
    size_gib = None if answers.usable_gib is None else floor(answers.usable_gib)
    return with_value(plan, "storage/arrays/*/usable_gib", size_gib)


def controllers(plan: Plan) -> int | None:
    if not plan.storage.arrays:
        return None
    names = {port.controller for port in plan.storage.arrays[0].ports} - {None}
    return len(names) or None


def with_controllers(plan: Plan, answers: Answers) -> Plan:
    def set_controllers(_: Names, array: StorageArray) -> StorageArray:
        count = answers.controllers or usual_controllers(array)
        return replace(array, ports=ports_for_controllers(array.ports, count))

    new = map_parts(plan, "storage/arrays/*", set_controllers)
    return assume_changes(plan, new)


def has_standby(plan: Plan) -> bool:
    return any(map(standby_ports, plan.storage.arrays))


def with_standby(plan: Plan, answers: Answers) -> Plan:
    return map_parts(plan, "storage/arrays/*", lambda _, array: _set_standby(array, answers))


def _set_standby(array: StorageArray, answers: Answers) -> StorageArray:
    if answers.standby and standby_ports(array):
        return array
    dormant = dormant_ports(array)
    if dormant and is_equallogic_or_nimble(array) and answers.storage_cabling != "direct":
        message = (
            "This array model always has one controller on standby. Select that option, or "
            "change the model."
        )
        raise AnswersError("standby", message)
    # Ports that are no longer on standby get addresses of their own from the designer.
    ports = tuple(replace(port, address=None) if port in dormant else port for port in array.ports)
    names = controller_names(array.ports)
    standby_controller = names[-1] if answers.standby and len(names) > 1 else None
    return replace(array, ports=ports, standby_controller=standby_controller)


def storage_hbas(hbas: Sequence[Hba], storage_type: str | None) -> list[Hba]:
    """Return the ports that reach Fibre Channel or SAS storage."""
    if storage_type == "fibre_channel":
        return [hba for hba in hbas if hba.kind in IN_FABRIC]
    if storage_type == "sas":
        return [hba for hba in hbas if hba.kind == "sas"]
    return []


def _hbas_of_first_node(plan: Plan) -> list[Hba]:
    return storage_hbas(plan.nodes[0].hbas, plan.storage.type) if plan.nodes else []


def hba_ports(plan: Plan) -> int | None:
    return len(_hbas_of_first_node(plan)) or None


def with_hba_ports(plan: Plan, answers: Answers) -> Plan:
    """Remove each node's last HBA ports, or add ports that copy the existing ones in turn."""
    if plan.storage.type not in OVER_HBAS:
        return plan
    count = answers.hba_ports or len(SIDES)
    keeps_cards = answers.hba_cards == hba_cards(plan)

    def resize(_: Names, hbas: tuple[Hba, ...]) -> tuple[Hba, ...]:
        old_ports = storage_hbas(hbas, plan.storage.type)
        for index in range(len(old_ports), count):
            default = new_hba(hbas, index, plan.storage.type)
            hba = copy_as(old_ports[index % len(old_ports)], default.name) if old_ports else default
            card = hba.card if keeps_cards and hba.card else default.card
            # The copy of a node's only port must not end up on the same switch.
            switch = hba.switch if len(old_ports) > 1 else None
            hbas += (replace(hba, card=card, port=None, switch=switch),)
        surplus_ports = old_ports[count:]
        return tuple(hba for hba in hbas if hba not in surplus_ports)

    return assume_changes(plan, map_parts(plan, "nodes/*/hbas", resize))


def hba_cards(plan: Plan) -> int | None:
    cards = {hba.card for hba in _hbas_of_first_node(plan)} - {None}
    return len(cards) or None


def with_hba_cards(plan: Plan, answers: Answers) -> Plan:
    count = answers.hba_cards or len(SIDES)
    if hba_cards(plan) == count:
        return plan

    def spread_over_cards(_: Names, hbas: tuple[Hba, ...]) -> tuple[Hba, ...]:
        ports = storage_hbas(hbas, plan.storage.type)
        cards = {port: f"HBA card {index % count + 1}" for index, port in enumerate(ports)}
        return tuple(replace(hba, card=cards[hba]) if hba in cards else hba for hba in hbas)

    return map_parts(plan, "nodes/*/hbas", spread_over_cards)


def _without_planned_witness_disk(plan: Plan) -> Plan:
    """Remove a LUN that a change would create only to serve as its witness."""
    today, disk = plan.baseline, witness_disk(plan)
    if today is None or disk is None or disk.purpose != "witness":
        return plan
    key = disk.name.casefold()
    old_disk = today.volume_by_name.get(key)
    exists = old_disk and array_of_volume(today, old_disk) == array_of_volume(plan, disk)
    if exists or key in disks_by_volume(plan):
        return plan
    others = tuple(volume for volume in plan.storage.volumes if volume is not disk)
    return with_value(plan, "storage/volumes", others)


def with_witness(plan: Plan, answers: Answers) -> Plan:
    """Set the type of witness. The designer then adds a witness disk or removes an assumed one."""
    kind: Any = answers.witness
    if kind == plan.quorum.witness.type:
        return plan
    if kind not in (None, "disk", "disk_only"):
        plan = _without_planned_witness_disk(plan)
    witness = cloud_witness(plan) if kind == "cloud" else Witness(type=kind)
    if kind == "file_share":
        witness = replace(witness, on_cluster=False, uses_dfs=False)
    return assume_changes(plan, with_value(plan, "quorum/witness", witness))
