"""Reads and writes the answers about the storage and the witness."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from math import ceil, floor
from string import ascii_uppercase
from typing import TYPE_CHECKING, Any

from planner.analysis.network_layout.cables import port_groups
from planner.core.array_types import is_equallogic_or_nimble
from planner.core.copies import copy_as
from planner.core.name_series import extend_names
from planner.core.paths import Names, map_parts, with_value
from planner.core.plan import Plan
from planner.core.renaming import without_broken_references
from planner.core.standby import dormant_ports, standby_ports
from planner.designer.assumptions import assume_changes, assume_fields
from planner.designer.edit import Edit, run_stages
from planner.designer.questions.certification import HARDWARE, with_model
from planner.designer.questions.question import AnswersError
from planner.designer.stages import storage
from planner.designer.stages.storage import BLOCK_STORAGE, IN_FABRIC, SIDES, new_hba
from planner.designer.wiring import without_idle_storage_networks
from planner.schema import ArrayPort, Hba, StorageArray, Witness

if TYPE_CHECKING:
    from planner.designer.questions.answers import Answers

OVER_HBAS = ("fibre_channel", "sas")


def with_array(plan: Plan, answers: Answers) -> Plan:
    return map_parts(
        plan, HARDWARE["array"], lambda _, array: with_model(array, answers.array_model)
    )


def with_storage(plan: Plan, answers: Answers) -> Plan:
    """Replace the storage. What only the former type could use goes too, whoever entered it."""
    kind, old_kind = answers.storage, plan.storage.type
    if kind == old_kind and (plan.storage.volumes or plan.storage.arrays):
        return plan
    with_type = with_value(plan, "storage/type", kind)
    if not storage.has_simple_storage(plan):
        return with_type
    edit = Edit(plan, with_type, answers.others, is_first=kind == old_kind, replaces=True)
    new = edit.suggest(
        with_type,
        "storage/arrays/*",
        lambda array: {
            "type": None,
            "target": None,
            "single_subnet": None,
            "certification": array.certification if array.model else None,
        },
    )
    new = without_idle_storage_networks(
        run_stages((storage.storage_type, storage.fabrics), new, edit), edit
    )
    if kind not in BLOCK_STORAGE:
        vm_volumes = {disk.volume for vm in plan.vms for disk in vm.disks}
        volumes = (
            volume
            for volume in new.storage.volumes
            if volume.purpose == "csv" or volume.name in vm_volumes
        )
        new = with_value(
            new, "storage/volumes", tuple(replace(volume, purpose="csv") for volume in volumes)
        )
        if plan.quorum.witness.volume:
            new = with_value(new, "quorum/witness", Witness())
    if kind in OVER_HBAS:
        new = _without_storage_cables(new, plan)
    new = assume_changes(with_type, without_broken_references(new, plan))
    return assume_fields(new, "host/vm_path") if "smb" in (kind, old_kind) else new


def _without_storage_cables(new: Plan, plan: Plan) -> Plan:
    """Unplug the NICs of the former storage, and remove the switches that only they used."""
    old_switches, now = (
        {
            (node.name, nic.name): nic.switch
            for node in state.nodes
            for group in port_groups(state, node)
            for nic in group.nics
        }
        for state in (plan, new)
    )
    freed = old_switches.keys() - now.keys()
    unplugged: dict[str, Any] = dict.fromkeys(("switch", "switch_port", "direct_cable"))
    new = map_parts(
        new,
        HARDWARE["nic"],
        lambda at, nic: replace(nic, **unplugged) if at[1::2] in freed else nic,
    )
    idle = {old_switches[port] for port in freed} - {
        *now.values(),
        *(node.management_switch for node in new.nodes),
    }
    return replace(
        new,
        switches=tuple(
            switch for switch in new.switches if switch.name not in idle or switch.uplink_cables
        ),
    )


def with_capacity(plan: Plan, answers: Answers) -> Plan:
    size_gib = answers.usable_gib and floor(answers.usable_gib)
    return with_value(plan, "storage/arrays/*/usable_gib", size_gib)


def controllers(plan: Plan) -> int | None:
    return (
        len({port.controller for array in plan.storage.arrays[:1] for port in array.ports} - {None})
        or None
    )


def with_controllers(plan: Plan, answers: Answers) -> Plan:
    number = answers.controllers or len(SIDES)
    new = map_parts(
        plan, "storage/arrays/*/ports", lambda _, ports: ports_for_controllers(ports, number)
    )
    return assume_changes(plan, new)


def ports_for_controllers(ports: Sequence[ArrayPort], number: int) -> tuple[ArrayPort, ...]:
    """Return an array's ports with one controller fewer, or with a copy of the first controller."""
    ports = ports or [ArrayPort(name=f"A{index}", controller="A") for index in range(len(SIDES))]
    if not any(port.controller for port in ports):
        per_controller = ceil(len(ports) / number)
        ports = [
            replace(port, controller=ascii_uppercase[index // per_controller])
            for index, port in enumerate(ports)
        ]
    names = list(dict.fromkeys(port.controller for port in ports))
    kept_ports = tuple(port for port in ports if port.controller in names[:number])
    if len(names) >= number:
        return kept_ports
    other = next(letter for letter in ascii_uppercase[1:] if letter not in names)
    new = extend_names([port.name for port in kept_ports], 2 * len(kept_ports))[len(kept_ports) :]
    if all(port.name.startswith("A") and port.controller == "A" for port in kept_ports):
        new = [other + port.name[1:] for port in kept_ports]
    return (
        *kept_ports,
        *(replace(array_port, controller=other) for array_port in map(copy_as, kept_ports, new)),
    )


def has_standby(plan: Plan) -> bool:
    return any(map(standby_ports, plan.storage.arrays))


def with_standby(plan: Plan, answers: Answers) -> Plan:
    def change(_: Names, array: StorageArray) -> StorageArray:
        if answers.standby and standby_ports(array):
            return array
        is_switched = answers.storage_cabling != "direct"
        if is_equallogic_or_nimble(array) and dormant_ports(array) and is_switched:
            message = (
                "This array model always has one controller on standby. Select that option, or "
                "change the model."
            )
            raise AnswersError("standby", message)
        names = list(dict.fromkeys(port.controller for port in array.ports))
        dormant = dormant_ports(array)  # They get addresses of their own.
        ports = tuple(
            replace(port, address=None) if port in dormant else port for port in array.ports
        )
        return replace(
            array,
            ports=ports,
            standby_controller=names[-1] if answers.standby and names[1:] else None,
        )

    return map_parts(plan, HARDWARE["array"], change)


def storage_hbas(hbas: Sequence[Hba], kind: str | None) -> list[Hba]:
    """Return the ports that reach Fibre Channel or SAS storage."""
    return [
        hba
        for hba in hbas
        if hba.kind in {"fibre_channel": IN_FABRIC, "sas": ("sas",)}.get(kind or "", ())
    ]


def hba_ports(plan: Plan) -> int | None:
    return sum(len(storage_hbas(node.hbas, plan.storage.type)) for node in plan.nodes[:1]) or None


def with_hba_ports(plan: Plan, answers: Answers) -> Plan:
    number, kind = answers.hba_ports or len(SIDES), plan.storage.type

    def change(_: Names, hbas: tuple[Hba, ...]) -> tuple[Hba, ...]:
        ports = storage_hbas(hbas, kind)
        for index in range(len(ports), number):
            new = new_hba(hbas, index, kind)
            like = copy_as(ports[index % len(ports)], new.name) if ports else new
            card = like.card if answers.hba_cards == hba_cards(plan) else new.card
            hbas += (
                replace(
                    like,
                    card=card or new.card,
                    port=None,
                    switch=like.switch if ports[1:] else None,
                ),
            )
        return tuple(hba for hba in hbas if hba not in ports[number:])

    return (
        assume_changes(plan, map_parts(plan, "nodes/*/hbas", change)) if kind in OVER_HBAS else plan
    )


def hba_cards(plan: Plan) -> int | None:
    return (
        len(
            {
                hba.card
                for node in plan.nodes[:1]
                for hba in storage_hbas(node.hbas, plan.storage.type)
            }
            - {None}
        )
        or None
    )


def with_hba_cards(plan: Plan, answers: Answers) -> Plan:
    number = answers.hba_cards or len(SIDES)

    def change(_: Names, hbas: tuple[Hba, ...]) -> tuple[Hba, ...]:
        ports = storage_hbas(hbas, plan.storage.type)
        return tuple(
            replace(hba, card=f"HBA card {1 + ports.index(hba) % number}") if hba in ports else hba
            for hba in hbas
        )

    return plan if hba_cards(plan) == number else map_parts(plan, "nodes/*/hbas", change)


def with_witness(plan: Plan, answers: Answers) -> Plan:
    """Set the type of witness. The designer adds a witness disk, and removes its own."""
    kind: Any = answers.witness
    if kind == plan.quorum.witness.type:
        return plan
    witness = (
        Witness(type=kind, on_cluster=False, uses_dfs=False)
        if kind == "file_share"
        else Witness(type=kind)
    )
    return assume_changes(plan, with_value(plan, "quorum/witness", witness))
