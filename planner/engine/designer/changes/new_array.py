"""Designs the successor of a running cluster's array or file server.

It has its own name, addresses, switch ports and volumes, so that both can be online while the VMs'
disks move.
"""

import re
from collections.abc import Sequence
from dataclasses import replace
from itertools import cycle

from planner.engine.analysis.connections.storage_paths import array_cables
from planner.engine.analysis.network_layout.cables import switches_of
from planner.engine.core.editing.accepted_findings import remove_accepted
from planner.engine.core.editing.assumptions import is_assumed
from planner.engine.core.hardware.array_types import uses_single_subnet
from planner.engine.core.paths import path, with_value
from planner.engine.core.plan import Plan
from planner.engine.core.text.name_series import next_name
from planner.engine.designer.assumptions import assume_changes
from planner.engine.designer.changes.new_volumes import (
    space_taken_gib,
    successor_sizes,
    with_new_volumes,
)
from planner.engine.designer.changes.successors import with_direct_cables_moved, with_own_addresses
from planner.engine.designer.design import record_edit
from planner.engine.designer.edit import Edit
from planner.engine.designer.questions.shared_storage import storage_hbas
from planner.engine.designer.stages.cable_ends import number_switch_ports
from planner.engine.designer.stages.capacity import SMALL_VOLUMES_GIB
from planner.engine.designer.stages.controllers import ports_for_controllers
from planner.engine.designer.stages.storage import BLOCK_STORAGE, SIDES
from planner.engine.schema import ArrayPort, Mpio, StorageArray, Volume
from planner.engine.sizing.volumes import Sizes, array_size_gib

ARRAYS = ("storage", "arrays")


def with_new_array(plan: Plan) -> Plan:
    """Return a change in which its only array is replaced.

    A cluster report cannot see a Fibre Channel or SAS array, so the plan may list only its LUNs.
    """
    (old,) = plan.storage.arrays or (StorageArray(name="SAN01"),)
    name = _array_name(plan, old)
    volumes = plan.volumes_on(plan.type_of(old))
    sizes = successor_sizes(plan, volumes)
    is_guess = is_assumed(plan, *ARRAYS, old.name, "usable_gib")
    usable_gib = max(_usable_gib(volumes, sizes), 0 if is_guess else old.usable_gib or 0)
    array = _successor(plan, old, name, usable_gib or None)

    draft = _with_mpio(with_value(plan, "storage/arrays", (array,)))
    draft = with_own_addresses(plan, draft, ARRAYS)
    draft = number_switch_ports.run(draft, Edit(plan, draft))
    draft = assume_changes(plan, with_direct_cables_moved(plan, draft, {old.name: name}))
    values = {volume: {"array": name, "size_gib": size or None} for volume, size in sizes.items()}
    draft = _with_witness_share_moved(with_new_volumes(draft, values), old, name)
    return record_edit(plan, remove_accepted(draft, path(*ARRAYS, old.name)))


def _with_mpio(plan: Plan) -> Plan:
    """Install MPIO if it is off, because the two controllers present each LUN twice."""
    if plan.has_storage(*BLOCK_STORAGE) and plan.storage.mpio.enabled is False:
        return with_value(plan, "storage/mpio", Mpio(enabled=True, dsm="microsoft"))
    return plan


def _array_name(plan: Plan, old: StorageArray) -> str:
    """Continue a series such as SAN01. Any other name may describe the old model."""
    taken = [old.name, old.former_name or ""]
    if re.fullmatch(r"[A-Za-z-]+\d{1,2}", old.name):
        return next_name(old.name, taken)
    return next_name("FS01" if plan.type_of(old) == "smb" else "SAN01", taken)


def _successor(plan: Plan, old: StorageArray, name: str, usable_gib: float | None) -> StorageArray:
    return StorageArray(
        name=name,
        replacement=True,
        owned=False,
        type=old.type,
        site=old.site,
        rack=old.rack,
        persistent_reservations=plan.type_of(old) in BLOCK_STORAGE or None,
        chap=old.chap,
        single_subnet=uses_single_subnet(old) or None,
        single_subnet_support="unknown" if uses_single_subnet(old) else None,
        power_feeds=old.power_feeds,
        usable_gib=usable_gib,
        ports=_new_ports(plan, old),
    )


def _new_ports(plan: Plan, old: StorageArray) -> tuple[ArrayPort, ...]:
    """Return ports on the networks and switches of the old ones, on at least two controllers."""
    ports = [
        ArrayPort(
            name=port.name, controller=port.controller, network=port.network, switch=port.switch
        )
        for port in old.ports
    ]
    if len({port.controller for port in ports} - {None}) >= len(SIDES):
        return tuple(ports)
    if ports and array_cables(plan):  # A node's direct cables take turns between the controllers.
        cabled_names = [cable.end.port.name for cable in array_cables(plan).values() if cable.end]
        sides = dict(
            zip(dict.fromkeys((*cabled_names, *(port.name for port in ports))), cycle(SIDES))
        )
        return tuple(replace(port, controller=sides[port.name]) for port in ports)
    paths = [(port.network, port.switch) for port in ports if port.network or port.switch]
    paths = paths or _paths_of_nodes(plan, plan.type_of(old))
    if not paths:
        return ()  # Nothing is known about the cabling, which the rules then ask for.
    first_controller = [
        ArrayPort(name=f"{SIDES[0]}{number}", controller=SIDES[0], network=network, switch=switch)
        for number, (network, switch) in enumerate(dict.fromkeys(paths))
    ]
    return ports_for_controllers(first_controller, len(SIDES))


def _paths_of_nodes(plan: Plan, storage_type: str | None) -> list[tuple[str | None, str | None]]:
    """Return the network and the switch of each path over which the nodes reach their storage."""
    paths: list[tuple[str | None, str | None]] = []
    for network in plan.networks_for(storage_type or ""):
        paths.append((network.name, next(iter(switches_of(plan, network.name)), None)))
    for node in plan.nodes:
        paths += [(None, hba.switch) for hba in storage_hbas(node.hbas, storage_type) if hba.switch]
    return paths


def _usable_gib(volumes: Sequence[Volume], sizes: Sizes) -> int:
    """Return the capacity that holds the volumes, their snapshots and a LUN for validation."""
    total_gib = space_taken_gib(volumes, sizes)
    return array_size_gib(total_gib + SMALL_VOLUMES_GIB) if total_gib else 0


def _with_witness_share_moved(plan: Plan, old: StorageArray, name: str) -> Plan:
    on_old_server = rf"\\\\{re.escape(old.name)}(?P<rest>[.\\].*)"
    if share := re.fullmatch(on_old_server, plan.quorum.witness.path or "", re.IGNORECASE):
        return with_value(plan, "quorum/witness/path", rf"\\{name}{share['rest']}")
    return plan
