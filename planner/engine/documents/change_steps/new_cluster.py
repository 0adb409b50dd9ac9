"""Steps for the tasks around a new cluster's build: its equipment, and the waves of VMs."""

from collections.abc import Iterator
from dataclasses import replace

from planner.engine.analysis.connections.port_numbers import with_port_numbers
from planner.engine.change_plan.new_cluster.move_vms import MoveVms
from planner.engine.change_plan.work import ExtendVolumes, InstallArray, InstallSwitches
from planner.engine.documents.build_steps.guesses import blank_label, guess
from planner.engine.documents.build_steps.migration.beside_cluster import built_plan
from planner.engine.documents.build_steps.migration.waves import (
    arrival,
    records,
    rollback,
    transfer,
)
from planner.engine.documents.build_steps.migration.waves.methods import (
    transfer_steps,
    uses_move_vm,
)
from planner.engine.documents.build_steps.migration.waves.route import Route
from planner.engine.documents.build_steps.model import Step, as_unit, once
from planner.engine.documents.build_steps.nodes.preparation import connect_switches
from planner.engine.documents.build_steps.plan_terms import OVER_IP, volume_folder
from planner.engine.documents.build_steps.workload.vms import create_new_vms, place_vms
from planner.engine.documents.change_steps.blanks import vm_list
from planner.engine.documents.change_steps.cabling import new_cables
from planner.engine.documents.change_steps.replication import check_replication, finish_replication
from planner.engine.documents.change_steps.retired_vms import retire_vms
from planner.engine.documents.change_steps.settings import default_folder_commands
from planner.engine.documents.change_steps.transition import RACK, Transition, on, placed
from planner.engine.documents.change_steps.vm_names import mark_guessed_names
from planner.engine.documents.change_steps.volume_handover import (
    hand_back_volumes,
    hand_over_volumes,
)
from planner.engine.documents.change_steps.volumes import extend_volumes, retire_volumes
from planner.engine.documents.installers import array_setup


def install_switches(change: Transition, _work: InstallSwitches) -> Iterator[Step]:
    return connect_switches(change.after)


def install_array(change: Transition, work: InstallArray) -> Iterator[Step]:
    array = work.array
    is_switched = any(port.switch for port in array.ports)
    cabling = (
        "Once its switch ports are configured as on the teams' sheets, connect these cables.",
        new_cables(with_port_numbers(change.after), array.name),
    )
    yield once(
        f"Install {array.name}",
        RACK,
        key="rack-storage",
        how=(
            "Mount it, and connect its power supplies to different feeds.",
            "Ping any planned addresses from an old node first, because a duplicate would cut the "
            "running VMs off from their storage."
            if change.before.has_storage(*OVER_IP) and any(port.address for port in array.ports)
            else "",
            f"{array_setup()} Give the old nodes no access to it.",
            *(cabling if is_switched else ()),
        ),
        expected="It reports no fault, and every cabled port has a link.",
    )


def wave_route(change: Transition, wave: MoveVms) -> Route:
    is_exported = wave.cause == "domain"
    keeps_files = bool(wave.volumes) or (wave.keeps_files and not is_exported)
    return Route(change.before, change.after, wave.name, keeps_files, bool(wave.volumes))


def move_vms(change: Transition, wave: MoveVms) -> Iterator[Step]:
    """Yield a wave's steps. ``change`` leads from the old cluster to the new one."""
    route = wave_route(change, wave)
    waves = change.overview.vm_moves
    yield from retire_vms(change, wave.retired_vms)
    if not route.has_cmdlets:
        vms = change.overview.describe_wave(wave) or "every VM"
        yield arrival.recreate_by_hand(f"Move {vms}.", hands_over=bool(wave.volumes))
    else:
        if wave.volumes:
            yield from hand_over_volumes(route, change.before, wave)
        else:
            yield _record(change, route, wave)
            yield from transfer_steps(route, wave)
        yield arrival.add_roles(route)
    yield arrival.accept(are_recreated=wave.recreates)
    yield from check_replication(change, wave)
    on_new_cluster = replace(change, before=change.after)
    grown = tuple(
        pair for pair in wave.volumes if (pair.new.size_gib or 0) > (pair.old.size_gib or 0)
    )
    if grown:
        yield from extend_volumes(on_new_cluster, ExtendVolumes(grown))
    if wave == waves[-1]:
        yield from _after_last_wave(on_new_cluster)


def move_back(change: Transition, wave: MoveVms) -> Iterator[Step]:
    if steps := list(_return_vms(change, wave)):
        yield from steps[:-1]
        yield replace(steps[-1], body=(*steps[-1].body, rollback.RESUME_BACKUPS))


def _return_vms(change: Transition, wave: MoveVms) -> Iterator[Step]:
    route = wave_route(change, wave)
    back = route.reversed(change.before)
    if wave.volumes and route.has_cmdlets:
        yield from hand_back_volumes(route, change.before)
    elif uses_move_vm(wave):
        steps = [transfer.migrate(back, is_live=not wave.needs_shutdown, folder="$record.Source")]
        if wave.needs_shutdown:
            steps.insert(0, transfer.shut_down(back))
        yield replace(steps[0], body=(rollback.ONLY_SOME_VMS, *steps[0].body))
        yield from steps[1:]
        yield arrival.add_roles(back)
    elif route.has_cmdlets:
        yield from rollback.return_to_originals(back)


def _record(change: Transition, route: Route, wave: MoveVms) -> Step:
    marked_by_name = dict(zip(wave.vms, mark_guessed_names(change, wave.vms), strict=True))
    number = next(task.number for task in change.overview.waves if task.key == wave.key)
    calls, unnamed = [], []
    for volume, names in records.vms_by_volume(route.new, wave).items():
        marked = [marked_by_name[name] for name in names]
        destination = f" for {volume}" if volume else ""
        label = f"VMs of task {number}{destination}"
        folder = volume_folder(route.new, volume)
        calls.append({records.DESTINATION: folder, records.VM_NAMES: vm_list(marked, label)})
        if any(map(blank_label, marked)):
            unnamed.append(change.overview.describe_vms(names) + destination)
    choice = f"Choose {'; '.join(unnamed)}." if unnamed else ""
    note = (
        ""
        if route.keeps_files
        else records.spanning_note(route.new, map(wave.planned_name, wave.vms))
    )
    return records.record_wave(route, calls, choice, note, with_hardware=wave.recreates)


def _after_last_wave(change: Transition) -> Iterator[Step]:
    new, built = change.after, built_plan(change.after)
    if built.host.vm_path != new.host.vm_path:
        # A volume that was handed over keeps its folder, whatever the plan calls it.
        folder = guess(new.host.vm_path or "", "default VM folder on the new cluster")
        with_blank = replace(new, host=replace(new.host, vm_path=folder))
        yield on(
            change.peer,
            "Set the default VM folder",
            as_unit(
                *default_folder_commands(with_blank),
                lead="Choose a folder on one of the volumes that were handed over.",
            ),
            key="set-default-folders",
            expected="Every new node's Hyper-V settings show the folder.",
        )
    temporary = [volume for volume in built.storage.volumes if volume not in new.storage.volumes]
    for step in retire_volumes(replace(change, before=built), temporary):
        body = (
            "Delete the test VM and its files.",
            step.body[0],
            "Have the storage team delete its LUN.",
        )
        yield replace(step, title="Remove the test VM's volume", body=body)
    yield from (placed(step, change.peer) for step in (*create_new_vms(new), *place_vms(new)))
    yield from finish_replication(change)
