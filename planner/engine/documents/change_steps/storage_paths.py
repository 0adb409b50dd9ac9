"""Steps that add and remove a node's paths to its LUNs."""

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import replace
from typing import NamedTuple

from planner.engine.analysis.connections.multipath import has_paths_without_mpio
from planner.engine.analysis.connections.storage_paths import paths
from planner.engine.analysis.failures.volume_state import array_of_volume
from planner.engine.core.editing.assumptions import is_assumed
from planner.engine.core.grouping import by_key, common
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import and_list, pluralize
from planner.engine.documents.build_steps.command_line import NO_PROMPT, Code, literal
from planner.engine.documents.build_steps.data_values import Entry, entries
from planner.engine.documents.build_steps.model import Step, as_unit, once
from planner.engine.documents.build_steps.nodes.node_data import CHAP, session_data
from planner.engine.documents.build_steps.plan_terms import is_2008r2, needs_zones, uses_mpio
from planner.engine.documents.build_steps.psd1 import Data
from planner.engine.documents.build_steps.repetition import for_each
from planner.engine.documents.build_steps.storage.iscsi_sessions import (
    WITHOUT_CHAP,
    connect_sessions,
)
from planner.engine.documents.build_steps.storage.storage_connections import configure_mpio
from planner.engine.documents.build_steps.storage.storage_data import (
    claims_disks,
    lun_arrays,
    paths_per_lun,
)
from planner.engine.documents.change_steps.cabling import added_zones, zoning_actions
from planner.engine.documents.change_steps.host_network import changed_connections, sides
from planner.engine.documents.change_steps.transition import (
    STORAGE_TEAM,
    Transition,
    on,
    only_node,
    when_drained,
)
from planner.engine.documents.content.steps import Caution, Commands, Instruction, instructions
from planner.engine.schema import Node


def enable_mpio(plan: Plan, node: Node) -> Iterator[Step]:
    """Yield the steps that make MPIO claim the disks of a drained node, before a second path."""
    install = ["Install-WindowsFeature -Name Multipath-IO -Restart"]
    if is_2008r2(plan):
        install = [
            "Import-Module -Name ServerManager",
            "Add-WindowsFeature -Name Multipath-IO -Restart",
        ]
    yield on(
        node,
        "Install Multipath I/O (MPIO)",
        Caution("Without MPIO, Windows sees a second path as another disk, which can corrupt it."),
        when_drained(plan, *install),
        key="install-mpio",
        verify="Get-WindowsFeature -Name Multipath-IO",
        expected="shows Installed, after a restart if Windows needs one.",
    )
    for step in configure_mpio(only_node(plan, node)):
        body = tuple(
            when_drained(plan, *part.lines, lead=part.lead)
            if isinstance(part, Commands) and len(part.lines) > 1
            else part
            for part in step.body
        )
        yield replace(step, body=body)


def single_path_caution(plan: Plan) -> Instruction:
    if not has_paths_without_mpio(plan):
        return ""
    return Caution(
        "Give a node without MPIO only one path to each LUN, and leave out the others. Windows "
        "would see each path as another disk, which can corrupt it."
    )


def _sessions(plan: Plan, name: str) -> list[Entry]:
    node = plan.node_by_name.get(name.casefold())
    return entries(session_data(plan, node)) if node else []


def _stale_portals(change: Transition, name: str) -> list[Data]:
    """Return the array addresses to which a node must give up a session.

    A persistent login is tied to its adapter, so it does not follow an address to another NIC.
    """
    moved = {
        connection.interface.address
        for connection in changed_connections(*sides(replace(change, subject=name)))
    }
    kept = _sessions(change.after, name)
    portals = (
        session["Portal"]
        for session in _sessions(change.before, name)
        if session not in kept or session["Initiator"] in moved
    )
    return list(dict.fromkeys(portals))


def close_sessions(
    change: Transition, nodes: Sequence[Node], *, is_drained: bool
) -> Iterator[Step]:
    portals = list(
        dict.fromkeys(portal for node in nodes for portal in _stale_portals(change, node.name))
    )
    if not portals:
        return
    addresses = literal(portals, "array address")
    lines = (
        f"$portals = {addresses}",
        "$sessions = @(Get-IscsiConnection | Where-Object { $_.TargetAddress -in $portals } | "
        "Get-IscsiSession)",
        "$sessions | Where-Object { $_.IsPersistent } | Unregister-IscsiSession",
        *for_each(
            "session",
            Code("$sessions"),
            f"Disconnect-IscsiTarget {NO_PROMPT} -NodeAddress $session.TargetNodeAddress "
            "-SessionIdentifier $session.SessionIdentifier",
        ),
    )
    how: Instruction = when_drained(change.before, *lines) if is_drained else as_unit(*lines)
    if is_2008r2(change.before):
        how = f"In iSCSI Initiator, remove the favorite targets and sessions for {addresses}."
    yield on(
        nodes,
        "Close the iSCSI sessions that change",
        ""
        if is_drained
        else Caution("First check that every LUN in use has a working path to another address."),
        how,
        key="disconnect-iscsi",
        verify="iscsicli ListPersistentTargets",
        expected="no longer lists these addresses. If a session is in use, "
        f"{'restart' if is_drained else 'drain and restart'} the node to close it.",
    )


def open_sessions(change: Transition, nodes: Iterable[Node]) -> Iterator[Step]:
    """Yield the step for the iSCSI sessions that are new, or that ``close_sessions`` closed."""
    sessions_by_node = {}
    for node in nodes:
        existing = _sessions(change.before, node.name)
        closed = _stale_portals(change, node.name) if existing else []
        if sessions := [
            session
            for session in _sessions(change.after, node.name)
            if session not in existing or session["Portal"] in closed
        ]:
            sessions_by_node[node.name] = sessions
    if not sessions_by_node:
        return
    step = connect_sessions(change.after, sessions_by_node)
    if not is_2008r2(change.after):
        note = _chap_note(change.before)
        step = replace(
            step,
            body=instructions((note, *step.body)),
            result="shows every session as connected and persistent.",
        )
    yield replace(step, body=instructions((single_path_caution(change.after), *step.body)))


def _chap_note(plan: Plan) -> str:
    for array in plan.arrays_of("iscsi"):
        if array.chap == "mutual":
            return "A node has one mutual CHAP secret for all arrays, so keep the existing one."
        if array.chap in CHAP and is_assumed(plan, "storage", "arrays", array.name, "chap"):
            return WITHOUT_CHAP
    return ""


class _HbaPath(NamedTuple):
    port: str
    switch: str | None
    array: str
    array_port: str


def _hba_paths(plan: Plan, node: Node) -> set[_HbaPath]:
    return {
        _HbaPath(route.port.name, route.port.switch, array.name, route.target.name)
        for array in plan.storage.arrays
        for route in paths(plan, node, array)
        if route.port.kind == "hbas"
    }


def _ports_to_register(change: Transition) -> dict[str, list[str]]:
    """Return the HBA ports that are new to each array. A port that only moves keeps its address."""
    installed = {port.name for port in change.visit.installed_ports}
    old = {(path.array, path.port) for path in _hba_paths(change.before, change.old_node)}
    new = {(path.array, path.port) for path in _hba_paths(change.after, change.new_node)}
    return by_key(
        (array, port)
        for array, port in sorted(new)
        if (array, port) not in old or port in installed
    )


def add_hba_paths(change: Transition) -> Iterator[Step]:
    name = change.subject
    old, new = _hba_paths(change.before, change.old_node), _hba_paths(change.after, change.new_node)
    registrations = [
        f"On {array}, make sure that the host entry of {name} includes {and_list(ports)}. The "
        "BMC shows each port's address. Do not change any LUN ID."
        for array, ports in _ports_to_register(change).items()
    ]
    if registrations or new - old:
        yield once(
            "Add the storage paths",
            STORAGE_TEAM,
            key="zone",
            how=(
                *(registrations or ["Leave the node's host entry on the array as it is."]),
                "Put the new WWPNs into the zones of the ports that they replace."
                if needs_zones(change.after) and change.visit.removed_ports
                else "",
                *zoning_actions(added_zones(change)),
            ),
            expected=f"Every cabled port of {name} is logged in to its array.",
        )


def remove_hba_paths(change: Transition) -> Iterator[Step]:
    how: list[Instruction] = [
        f"On {array}, remove only {and_list(ports)} from the host entry of {change.subject}. "
        "Leave MPIO installed."
        for array, ports in _ports_to_register(change.reversed()).items()
    ]
    zones = added_zones(change.reversed())
    if zones.rows:
        how += ["Remove these zones.", zones]
    if how:
        yield once(
            "Remove the storage paths that change",
            STORAGE_TEAM,
            key="unzone",
            how=how,
            expected="The other nodes still have all of their paths.",
        )


def path_check(plan: Plan, nodes: Iterable[Node]) -> str:
    """Return the sentence that says how many paths the nodes must have, and where to see them."""
    if not uses_mpio(plan):
        return "Windows lists each LUN once."
    in_use = {array_of_volume(plan, volume) for volume in plan.storage.volumes}
    arrays = [array for array in lun_arrays(plan) if array.name.casefold() in in_use]
    count = common(
        {paths_per_lun(plan, node, array) for node in nodes for array in arrays or lun_arrays(plan)}
    )
    expected = pluralize(count, "path") if count else "all of its paths"
    if claims_disks(plan):
        return f"Each LUN appears once, and mpclaim -s -d <MPIO disk number> shows {expected}."
    return f"Each LUN appears once, and the vendor's DSM tool shows {expected}."
