"""Changes the storage of a hand-made plan, keeping its volumes and the VMs on them."""

from collections.abc import Collection, Iterator
from dataclasses import replace
from math import floor
from string import ascii_uppercase

from planner.analysis.network_layout.proposed_addresses import proposed_addresses
from planner.core.copies import copy_as
from planner.core.derived_values import default_vm_path
from planner.core.name_series import extend_names
from planner.core.plan import Plan
from planner.core.positions import part_at, replace_at
from planner.core.renaming import without_broken_references
from planner.schema import ArrayPort, Hba, Node, Storage, StorageArray, Volume, Witness
from planner.sizing.answers import Answers, AnswersError
from planner.sizing.defaults import capacity_policy, make_switches, with_storage_defaults
from planner.sizing.nodes import make_hbas
from planner.sizing.storage import make_array, make_drives, make_storage
from planner.sizing.vms import make_vms
from planner.sizing.volumes import BLOCK_STORAGE

# The fields of a volume that depend on the storage type.
VOLUME_FORMAT = (
    *("file_system", "resiliency", "allocation_unit_kib"),
    *("continuously_available", "full_control"),
)


def has_simple_storage(plan: Plan) -> bool:
    """Return whether the storage is simple enough to redesign: one array at most, in one site."""
    return len(plan.storage.arrays) <= 1 and len({node.site for node in plan.nodes}) <= 1


def with_storage_type(plan: Plan, answers: Answers) -> Plan:
    """Return the plan with another type of storage, and the HBAs, drives and switches for it."""
    if not has_simple_storage(plan):
        message = "This plan has several arrays or sites. Change its type on the Storage page."
        raise AnswersError("storage", message)
    storage = _storage(plan, answers)
    is_local = answers.storage == "storage_spaces_direct"
    fabric = [each for each in make_switches(answers) if each.kind == "fibre_channel"]
    ethernet = [each for each in plan.switches if each.kind != "fibre_channel"]
    nodes = (
        replace(
            node,
            hbas=make_hbas(answers, number),
            drives=make_drives(answers, storage),
            controller_mode="pass_through" if is_local else None,
            iscsi_initiator=node.iscsi_initiator if answers.storage == "iscsi" else None,
        )
        for number, node in enumerate(plan.nodes, 1)
    )
    changed = replace(
        plan,
        edition="datacenter" if is_local else plan.edition,
        switches=(*ethernet, *(replace(each, rack=None) for each in fabric)),
        nodes=tuple(nodes),
        storage=storage,
    )
    if plan.quorum.witness.type == "disk" and answers.storage not in BLOCK_STORAGE:
        changed = replace_at(changed, ("quorum", "witness"), Witness())
    if "smb" in (plan.storage.type, answers.storage) and plan.host.vm_path:
        changed = replace_at(changed, ("host", "vm_path"), default_vm_path(changed))
    return with_storage_defaults(without_broken_references(changed))


def _storage(plan: Plan, answers: Answers) -> Storage:
    """Return new storage that has the plan's volumes, or new volumes if the plan has none."""
    new, _ = make_storage(answers, make_vms(answers), capacity_policy(answers))
    volumes = tuple(_volumes(plan, answers, new.volumes[0])) or new.volumes
    if not new.arrays:
        return replace(new, volumes=volumes)
    array = make_array(answers, volumes)
    for was in plan.storage.arrays:
        array = replace(
            was,
            type=None,
            target=None,
            **{e: getattr(array, e) for e in ("chap", "ports", "certification")},
            persistent_reservations=array.persistent_reservations,
        )
    volumes = tuple(replace(volume, array=array.name) for volume in volumes)
    return replace(new, arrays=(array,), volumes=volumes)


def _volumes(plan: Plan, answers: Answers, like: Volume) -> Iterator[Volume]:
    """Yield the plan's volumes in the format of ``like``, which is a volume of the new storage."""
    is_block = answers.storage in BLOCK_STORAGE
    if is_block and plan.storage.type in BLOCK_STORAGE:
        yield from plan.storage.volumes
        return
    used = {disk.volume for vm in plan.vms for disk in vm.disks}
    kept = [e for e in plan.storage.volumes if e.purpose == "csv" or e.name in used]
    for number, volume in enumerate(kept, 1):
        values = {name: getattr(like, name) for name in VOLUME_FORMAT}
        lun_id = number if is_block else None
        yield replace(volume, **values, purpose="csv", array=None, lun_id=lun_id)


def with_storage_details(plan: Plan, answers: Answers, changed: Collection[str]) -> Plan:
    """Return the plan with the answered controllers, HBA ports and drives, if they changed."""
    if "controllers" in changed:
        arrays = tuple(_with_controllers(e, answers.controllers) for e in plan.storage.arrays)
        plan = _with_port_addresses(replace_at(plan, ("storage", "arrays"), arrays))
    if "hba_ports" in changed:
        nodes = (replace(e, hbas=_with_hba_ports(e, answers.hba_ports)) for e in plan.nodes)
        plan = replace(plan, nodes=tuple(nodes))
    if "drives" in changed and plan.storage.type == "storage_spaces_direct":
        plan = replace(plan, nodes=tuple(_with_drives(e, plan, answers) for e in plan.nodes))
    return plan


def _with_controllers(array: StorageArray, number: int) -> StorageArray:
    """Return the array with one controller fewer, or with a copy of its first controller."""
    names = list(dict.fromkeys(port.controller for port in array.ports))
    ports = [port for port in array.ports if port.controller in names[:number]]
    if len(names) == 1 and number > 1:
        other = next(letter for letter in ascii_uppercase[1:] if letter not in names)
        taken = extend_names([port.name for port in ports], 2 * len(ports))[len(ports) :]
        copies: list[ArrayPort] = [copy_as(*each) for each in zip(ports, taken, strict=True)]
        ports += [replace(port, controller=other) for port in copies]
    return replace(array, ports=tuple(ports))


def _with_port_addresses(plan: Plan) -> Plan:
    for place, address in proposed_addresses(plan).items():
        if place[0] == "storage" and part_at(plan, place) is None:
            plan = replace_at(plan, place, address)
    return plan


def _with_hba_ports(node: Node, number: int) -> tuple[Hba, ...]:
    """Return a node's HBAs with this many Fibre Channel ports. New ones copy the existing ones."""
    ports = [hba for hba in node.hbas if hba.kind == "fibre_channel"]
    if not ports:
        return node.hbas
    names = extend_names([hba.name for hba in node.hbas], len(node.hbas) + number)[len(node.hbas) :]
    copies = [
        replace(copy_as(ports[index % len(ports)], name), port=None)
        for index, name in enumerate(names)
    ]
    return (*(hba for hba in node.hbas if hba not in ports), *(ports + copies)[:number])


def _with_drives(node: Node, plan: Plan, answers: Answers) -> Node:
    (new,) = make_drives(answers, plan.storage)
    if len(node.drives) != 1:
        return replace(node, drives=node.drives or (new,))
    size_gib = floor(new.size_gib or 0)
    return replace(node, drives=(replace(node.drives[0], count=new.count, size_gib=size_gib),))
