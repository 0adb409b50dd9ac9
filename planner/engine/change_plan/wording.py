"""Words each task's title, summary and rollback."""

from collections.abc import Iterable, Iterator
from functools import singledispatch
from typing import NamedTuple

from planner.engine.analysis.connections.storage_paths import array_cables
from planner.engine.analysis.connections.switch_links import switch_links
from planner.engine.analysis.unnamed_vms import describe_vms
from planner.engine.change_plan import work as kinds
from planner.engine.change_plan.effects.vm_versions import has_dynamic_mode
from planner.engine.change_plan.operations.backlog import device_name
from planner.engine.change_plan.operations.differences import Difference
from planner.engine.change_plan.operations.from_differences import COMPATIBILITY_MODE
from planner.engine.change_plan.operations.routines import Routine
from planner.engine.core.plan import Plan
from planner.engine.core.running.health import summarize_faults
from planner.engine.core.text.formatting import and_list, gib, join_names, pluralize, rough_size
from planner.engine.core.text.labels import label, lower_first, version_name
from planner.engine.core.workload.vms import MIN_VM_VERSION
from planner.engine.schema import Hba, Nic

WITNESSES = {
    "disk": "a disk witness",
    "disk_only": "a quorum disk",
    "file_share": "a file share witness",
    "cloud": "a cloud witness",
    "usb": "a USB file share witness",
}
NUMBERS = {2: "two", 3: "three", 4: "four", 5: "five", 6: "six", 7: "seven", 8: "eight"}
MAX_LISTED_VALUES = 2


class Wording(NamedTuple):
    title: str
    summary: str
    way_back: str = ""
    is_reversible: bool = True


@singledispatch
def describe(work: kinds.Work, _after: Plan) -> Wording:
    """Word a task, given the cluster after it."""
    raise TypeError(f"There is no wording for {work.kind}.")


def _count(number: int, article: str, noun: str) -> str:
    return f"{article} {noun}" if number == 1 else f"{NUMBERS.get(number, number)} {noun}s"


def _sentence(clauses: Iterable[str]) -> str:
    *first, last = clauses
    text = f"{', '.join(first)}, and {last}" if first else last
    return f"{text[0].upper()}{text[1:]}."


@describe.register
def _prepare(work: kinds.Prepare, _after: Plan) -> Wording:
    clauses = ["compare the cluster with this plan", "check the backups"]
    if work.checks_vms:
        clauses[0] = "check every VM for the migration"
    elif work.tpm_vms:
        clauses.append("export any virtual TPM certificates")
    summary = _sentence(clauses)
    if work.labels:
        labels = and_list(f"today's {name} as {new_name}" for name, new_name in work.labels)
        summary += f" The tasks refer to {labels}."
    if work.other_faults:
        summary += f" {summarize_faults(work.other_faults)} The work can start regardless."
    return Wording("Prepare", summary)


@describe.register
def _set_witness(work: kinds.SetWitness, _after: Plan) -> Wording:
    way_back = "Set the old witness again." if work.old.type in WITNESSES else "Remove the witness."
    if work.retired_volume:
        way_back = "Reattach the old disk, and make it the witness."
    if work.new.type not in WITNESSES:
        return Wording("Remove the witness", "Leave the quorum votes to the nodes.", way_back)
    place = f" on {work.new_volume.array}" if work.new_volume and work.new_volume.array else ""
    is_temporary = isinstance(work, kinds.SetTemporaryWitness)
    title = "Set a temporary witness" if is_temporary else "Set the witness"
    return Wording(title, f"Configure {WITNESSES[work.new.type]}{place}.", way_back)


@describe.register
def _add_domain_controller(work: kinds.AddDomainController, _after: Plan) -> Wording:
    return Wording(
        f"Add {_count(len(work.names) or 1, 'a', 'domain controller')} outside the cluster",
        f"Promote {join_names(work.names) or 'a server'}, and extend the nodes' DNS server lists.",
        "Restore the DNS lists, and demote the server.",
    )


@describe.register
def _add_switch(work: kinds.AddSwitch, after: Plan) -> Wording:
    name = work.switch.name
    links = [link for link in switch_links(after) if name in (link.a, link.b)]
    ends = [f"to {link.b if link.a == name else link.a}" for link in links]
    if work.switch.uplink_cables:
        ends.append("to the client's network")
    summary = f"Link it {and_list(ends)}." if ends else "Mount it, and configure its ports."
    return Wording(f"Install the switch {name}", summary, "Unplug the switch.")


@describe.register
def _remove_switch(work: kinds.RemoveSwitch, _after: Plan) -> Wording:
    return Wording(
        f"Remove the switch {work.switch.name}",
        "Check that no other device uses it, and disconnect it.",
        "Connect the switch again.",
    )


@describe.register
def _cable_array(work: kinds.CableArray, after: Plan) -> Wording:
    first, count = work.ports[0], len(work.ports)
    if first.old is None and first.new and not first.new.switch and array_cables(after):
        return Wording(
            f"Add {_count(count, 'a', 'port')} to {work.array}",
            f"Install the hardware for {join_names(port.name for port in work.ports)}. Direct "
            "cables are connected in each node's task.",
            "Remove the new hardware.",
        )
    cables = _count(count, "an", "array cable")
    noun = "cable" if count == 1 else "cables"
    if first.old is None:
        verb, title, way_back = "connect", f"Add {cables}", f"Remove the new paths and {noun}."
    elif first.new is None:
        verb, title, way_back = "unplug", f"Remove {cables}", f"Connect the {noun} again."
    elif first.new.switch and first.new.switch != first.old.switch:
        verb, title = "move", f"Move {cables} to {first.new.switch}"
        way_back = f"Move the {noun} back."
        if any(old and new and old.address != new.address for _, old, new in work.ports):
            way_back = "Restore cables, addresses and sessions."
    else:
        verb, title = "change", f"Change {_count(count, 'a', 'port')} of {work.array}"
        way_back = "Restore cables and addresses."
    clauses = [f"{verb} {first.name}", "check the paths"]
    if others := [port.name for port in work.ports[1:]]:
        clauses.append(f"then {verb} {join_names(others)}{' in turn' if count > 2 else ''}")
    return Wording(title, _sentence(clauses), way_back)


@describe.register
def _visit_node(work: kinds.VisitNode, _after: Plan) -> Wording:
    connections = list(_connection_clauses(work))
    clauses = [*_hardware_clauses(work), *connections] or ["change its settings"]
    way_back = "Restore cables and settings."
    if work.changes_processors or work.removed_ports or work.added_memory_gib < 0:
        way_back = "Restore the old parts and settings."
    elif work.powers_off and not connections:
        way_back = "Remove the new parts."
    if work.enables_mpio:
        way_back += " Leave MPIO installed."
    verb = "Upgrade" if work.powers_off else "Reconfigure"
    summary = _sentence(clauses)
    if cards := work.disused_cards:
        subject = _count(len(cards), "one", "existing card").capitalize()
        names = join_names(nic.model or nic.card or nic.name for nic in cards)
        stay = "stays installed, but is" if len(cards) == 1 else "stay installed, but are"
        summary += f" {subject} ({names}) {stay} no longer used."
    return Wording(f"{verb} {work.old.name}", summary, way_back)


def _cards(ports: tuple[Nic | Hba, ...]) -> Iterator[str]:
    for kind, article, noun in ((Nic, "a", "network card"), (Hba, "an", "HBA")):
        if cards := {port.card for port in ports if isinstance(port, kind)}:
            yield _count(len(cards), article, noun)


def _hardware_clauses(work: kinds.VisitNode) -> Iterator[str]:
    if work.removed_ports:
        yield f"remove {and_list(_cards(work.removed_ports))}"
    parts = list(_cards(work.installed_ports))
    if work.added_gpus:
        parts.append(_count(work.added_gpus, "a", "GPU"))
    if work.added_memory_gib > 0:
        parts.insert(0, f"{gib(work.added_memory_gib)} of memory")
    elif work.changes_memory:
        yield f"change its memory to {gib(work.new.memory_gib)}"
    if parts:
        yield f"add {and_list(parts)}"
    if work.changes_processors:
        yield "change its processors"


def _connection_clauses(work: kinds.VisitNode) -> Iterator[str]:
    if work.enables_mpio:
        yield "enable MPIO"
    if _has_port_channel(work.old_setup) and not _has_port_channel(work.new_setup):
        yield "remove its port channels"
    if work.recabled_ports:
        yield "recable it"
    elif work.old.interfaces != work.new.interfaces:
        yield "change its network interfaces"
    for switch in work.rebuilt_switches:
        team = work.new_setup.nics_below(work.new, switch.name).team
        teaming = " with a SET team" if team and team.kind == "set" else ""
        yield f"create the virtual switch {switch.name} again{teaming}"
    if any(change.is_in("host") for change in work.settings):
        yield "change its host settings"


def _has_port_channel(plan: Plan) -> bool:
    return any(team.mode in ("lacp", "static") for team in plan.teams)


@describe.register
def _add_node(work: kinds.AddNode, after: Plan) -> Wording:
    version = version_name(after.version_of(work.node))
    clauses = [f"install {version} on the new server", "connect it", "add it to the cluster"]
    way_back = ["drain and evict the node"]
    if work.predecessor:
        clauses[-1:] = [f"retire the drives of {work.predecessor}", "add the new node"]
        way_back.insert(0, "return the retired drives to service")
    return Wording(f"Add {work.node.name}", _sentence(clauses), _sentence(way_back))


def _evacuation(cluster: Plan, local_vms: tuple[str, ...]) -> list[str]:
    vms = describe_vms(cluster, local_vms, max_items=4)
    return [f"move {vms} to another node"] if local_vms else []


@describe.register
def _remove_node(work: kinds.RemoveNode, after: Plan) -> Wording:
    clauses = [*_evacuation(after, work.local_vms), "drain and evict the node"]
    if work.has_retired_drives:
        clauses.insert(0, "wait until its retired drives are empty")
    elif after.storage.type == "storage_spaces_direct":
        clauses.append("wait until the pool has moved its data")
    else:
        clauses.append("remove its access to the storage")
    summary = _sentence(clauses)
    return Wording(
        f"Remove {work.node.name}", summary, "Reconnect the node and its storage, and add it again."
    )


@describe.register
def _upgrade_windows(work: kinds.UpgradeWindows, after: Plan) -> Wording:
    title = f"Upgrade {work.node.name} to {version_name(work.new)}"
    if work.is_in_place:
        return Wording(
            title,
            "Drain the node, upgrade Windows in place, and resume it.",
            f"Drain the node, and restore its {version_name(work.old)} image.",
        )
    way_back = ["evict the node", f"restore its {version_name(work.old)} image"]
    if after.directory.mode != "workgroup":  # Joining the domain has reset the account's password.
        way_back.append("repair its domain trust")
    clauses = [
        "drain and evict the node",
        "erase its system disk",
        "reinstall Windows",
        "add the node again",
    ]
    return Wording(
        title,
        _sentence([*_evacuation(after, work.local_vms), *clauses]),
        _sentence([*way_back, "add it again"]),
    )


@describe.register
def _raise_functional_level(work: kinds.RaiseFunctionalLevel, _after: Plan) -> Wording:
    return Wording(
        f"Complete the upgrade to {version_name(work.new)}",
        "Raise the cluster functional level within four weeks of the first node.",
        f"This is final, because {version_name(work.old)} nodes can no longer join.",
        is_reversible=False,
    )


@describe.register
def _update_vm_versions(work: kinds.UpdateVmVersions, _after: Plan) -> Wording:
    if work.vms:
        vms = pluralize(len(work.vms), "VM")
        too_old = f"configuration versions below {MIN_VM_VERSION}"
    else:
        vms = "each VM"
        too_old = f"the VMs of {version_name(work.origin)}"
    return Wording(
        "Update the VM configuration versions",
        f"Shut down and update {vms}, because {version_name(work.new)} cannot run {too_old}.",
        "This is final, because a configuration version cannot be lowered.",
        is_reversible=False,
    )


@describe.register
def _add_drives(work: kinds.AddDrives, _after: Plan) -> Wording:
    count = sum(drives.quantity for drives in work.drives)
    return Wording(
        f"Add {_count(count, 'a', 'drive')} to the pool",
        f"Install the drives in {join_names(drives.node for drives in work.drives)}. The pool then "
        "rebalances in the background, which can take days.",
        "Retire the drives, if the data still fits.",
    )


@describe.register
def _add_volumes(work: kinds.AddVolumes, _after: Plan) -> Wording:
    return Wording(
        f"Add {_count(len(work.volumes), 'a', 'volume')}",
        f"Create {join_names(volume.name for volume in work.volumes)}.",
        "Remove each volume while it is empty.",
    )


@describe.register
def _extend_volumes(work: kinds.ExtendVolumes, _after: Plan) -> Wording:
    sizes = [
        f"{new.name} by {gib((new.size_gib or 0) - (old.size_gib or 0))}"
        for old, new in work.volumes
    ]
    title = f"Extend {_count(len(sizes), 'a', 'volume')}"
    summary = f"Extend {join_names(sizes)}."
    if work.are_guessed:
        added_gib = sum((new.size_gib or 0) - (old.size_gib or 0) for old, new in work.volumes)
        title = "Extend the volumes"
        summary = f"Add {rough_size(added_gib)} in total, depending on their real sizes."
    return Wording(
        title,
        summary,
        "This is final, because a volume cannot safely shrink.",
        is_reversible=False,
    )


@describe.register
def _add_array(work: kinds.AddArray, after: Plan) -> Wording:
    return Wording(
        f"Install the array {work.array.name}",
        "Mount it, and register the nodes."
        if array_cables(after)
        else "Cable it, and connect the nodes to it.",
        "Disconnect the array.",
    )


@describe.register
def _move_storage(work: kinds.MoveStorage, after: Plan) -> Wording:
    for old, new in work.successors:
        if (old.name, old.array) == (new.name, new.array):
            return Wording(
                f"Replace the volume {old.name}",
                "Create a volume in the planned format, move the VMs' disks to it, and delete the "
                "old one.",
                "Move the disks back, until their old volume is deleted.",
            )
    count = 0 if work.unlocated_vms else len({move.vm for move in work.moves})
    clauses = [f"move the disks of {pluralize(count, 'VM') if count else 'the VMs'}"]
    if work.new_volumes:
        clauses.insert(0, f"create and validate {_count(len(work.new_volumes), 'a', 'volume')}")
    way_back = "Move the disks back."
    has_pool = after.storage.type == "storage_spaces_direct"
    if has_pool and any(not volume.array for volume in work.retired_volumes):
        clauses.append(f"delete {join_names(volume.name for volume in work.retired_volumes)}")
        way_back = "Move the disks back, until their old volume is deleted."
    elif work.retired_volumes:
        clauses.append("take the emptied volumes out of the cluster")
        way_back = "Reattach the old volumes, and move the disks back."
    places = [volume.array or volume.name for volume in work.new_volumes]
    target = join_names(places or sorted(volume.name for volume in work.targets))
    if work.batch_count > 1:
        target = join_names(sorted(volume.array or volume.name for volume in work.targets))
        target += f" (batch {work.batch} of {work.batch_count})"
    return Wording(f"Move VM storage to {target}", _sentence(clauses), way_back)


@describe.register
def _remove_array(work: kinds.RemoveArray, _after: Plan) -> Wording:
    return Wording(
        f"Disconnect the array {work.array.name}",
        "Check that nothing uses it and that a backup has succeeded, and remove its paths.",
        "Connect the array again.",
    )


def _values(changes: tuple[Difference, ...]) -> str:
    sentences = []
    for change in changes[:MAX_LISTED_VALUES]:
        if change.is_item:
            sentences.append(f"{'Add' if change.new else 'Remove'} {change.label}.")
        elif change.names[-1] == "name" and change.old:
            sentences.append(f"Rename {change.old} to {change.new}.")
        else:
            sentences.append(f"{change.label}: from {change.old_text} to {change.new_text}.")
    if more := len(changes[MAX_LISTED_VALUES:]):
        sentences.append(f"{pluralize(more, 'more value changes', 'more values change')}.")
    return " ".join(sentences)


@describe.register
def _change_settings(work: kinds.ChangeSettings, after: Plan) -> Wording:
    first = work.differences[0]
    way_back = f"Restore the old values{', with another shutdown' if work.needs_shutdown else ''}."
    if len(work.differences) == 1 and first.is_in(COMPATIBILITY_MODE):
        title = f"Turn {'on' if first.new else 'off'} processor compatibility mode"
        summary = "Shut down each VM, change the setting, and start it."
        updates_versions = bool(first.new) and has_dynamic_mode(after)
        if updates_versions:
            way_back += " An older VM's configuration version stays updated."
        return Wording(title, summary, way_back, is_reversible=not updates_versions)
    owner = "VM" if work.needs_shutdown or first.is_in("vms") else "cluster"
    return Wording(f"Change {owner} settings", _values(work.differences), way_back)


@describe.register
def _manual(work: kinds.Manual, _after: Plan) -> Wording:
    changes = work.differences
    sections = [change.names[0] for change in changes]
    if all(change.field.endswith("/name") and change.field != "cluster/name" for change in changes):
        title = f"Rename {join_names(change.old for change in changes)} manually"
    elif "networks" in sections:
        title = "Change the networks manually"
    else:
        subject = device_name(changes[0]) or f"the {lower_first(label('Plan', sections[0]))}"
        title = f"Change {subject} manually"
    return Wording(title, _values(changes), "Plan the rollback before you start.")


@describe.register
def _routine(work: Routine, _after: Plan) -> Wording:
    return Wording(work.worded(work.title), work.summary, work.way_back, work.is_reversible)


@describe.register
def _reconnect(work: kinds.Reconnect, _after: Plan) -> Wording:
    clauses = ["stop the cluster", "change the connections of all nodes", "start it again"]
    if work.converted_arrays:
        clauses.insert(1, f"have the vendor convert {join_names(work.converted_arrays)}")
    return Wording(
        "Recable the cluster in one outage",
        _sentence(clauses),
        "Plan the rollback before you start.",
    )


@describe.register
def _full_validation(work: kinds.FullValidation, _after: Plan) -> Wording:
    return Wording(
        "Run the full validation",
        f"Microsoft asks for it after {and_list(work.causes)}. It can have its own window.",
        "Bring the disks online, and start the VMs.",
    )


@describe.register
def _validate(work: kinds.Validate, _after: Plan) -> Wording:
    clauses = ["remove the temporary VLANs"] if work.removes_vlans else []
    clauses.append(f"validate the cluster{' on a spare LUN' if work.tests_storage else ''}")
    if not work.tested_switches:
        return Wording("Validate and test", _sentence([*clauses, "check a backup"]))
    in_turn = " in turn" if len(work.tested_switches) > 1 else ""
    clauses.append(f"fail {join_names(work.tested_switches)}{in_turn}")
    return Wording("Validate and test", _sentence(clauses), "Power the switch on.")
