"""Words the tasks that replace a cluster."""

from planner.engine.change_plan.new_cluster.move_vms import MoveVms
from planner.engine.change_plan.new_cluster.wave_timing import StopCause
from planner.engine.change_plan.wording import Wording, describe
from planner.engine.change_plan.work import (
    AddTemporaryController,
    BuildCluster,
    InstallArray,
    InstallSwitches,
    RetireCluster,
)
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import and_list, join_names, pluralize, storage_size

MAX_NAMED_VMS = 2
PILOT_REASON = "The pilot goes first, and a trial of one business day follows."
STOP_REASONS: dict[StopCause, str] = {
    "version": (
        "The new nodes cannot run the old configuration version, so each VM is shut down and "
        "created again with its disks."
    ),
    "domain": "Live migration needs the old and the new hosts in one domain, or in trusted ones.",
    "vendor": "A running VM cannot move between Intel and AMD processors.",
    "generation": "The new processors lack features of the old ones, so a running VM cannot move.",
    "shared": "A shared virtual disk cannot move while it is in use, so its VMs stop together.",
    "lun": "A pass-through disk or a virtual Fibre Channel LUN cannot move while it is in use.",
    "device": "A VM that uses a device or a file of its host cannot move while it runs.",
    "conversion": "The VMs are off from their shutdown until they start on the new cluster.",
    "handover": "A LUN can belong to only one cluster, so all of its VMs stop together.",
}


@describe.register
def _install_switches(work: InstallSwitches, _after: Plan) -> Wording:
    noun, pronoun = ("switch", "it") if len(work.switches) == 1 else ("switches", "them")
    return Wording(
        f"Install the {noun} {join_names(switch.name for switch in work.switches)}",
        f"Mount, configure and link {pronoun}. The old nodes keep their cables.",
        f"Unplug the new {noun}.",
    )


@describe.register
def _install_array(work: InstallArray, _after: Plan) -> Wording:
    noun = "file server" if work.is_file_server else "array"
    summary = "Mount it, and set it up for the new nodes only."
    if switches := sorted(port.switch for port in work.array.ports if port.switch):
        summary = f"Use {pluralize(len(switches), 'free port')} on {join_names(switches)}."
    return Wording(f"Install the {noun} {work.array.name}", summary, f"Disconnect the {noun}.")


@describe.register
def _build_cluster(work: BuildCluster, _after: Plan) -> Wording:
    nodes = pluralize(len(work.cluster.nodes), "node")
    return Wording(
        f"Build and test {work.cluster.cluster.name or 'the new cluster'}",
        f"Install {nodes}, and test without disturbing the old cluster.",
        "Keep using the old cluster.",
    )


@describe.register
def _add_temporary_controller(_work: AddTemporaryController, _after: Plan) -> Wording:
    return Wording(
        "Add a temporary domain controller",
        "A wave stops every existing one, but needs the domain. Promote a VM on a new node.",
        "Remove it from the nodes' DNS servers, and demote it.",
    )


@describe.register
def _move_vms(wave: MoveVms, _after: Plan) -> Wording:
    summary = _wave_summary(wave)
    if wave.retired_vms:
        summary = f"First retire {_dropped(wave.retired_vms)}. {summary}"
    return Wording(_wave_title(wave), summary, _wave_rollback(wave))


def _dropped(vms: tuple[str, ...]) -> str:
    return f"{pluralize(len(vms), 'VM')} that the new cluster will not run"


def _wave_title(wave: MoveVms) -> str:
    vms = pluralize(len(wave.vms), "pilot VM" if wave.is_pilot else "VM")
    if wave.volumes:
        title = f"Hand over {join_names(old.name for old, _ in wave.volumes)}"
        if wave.has_guessed_vms:
            return f"{title} with {'its' if len(wave.volumes) == 1 else 'their'} VMs"
        return f"{title} with {vms}" if wave.vms else title
    if len(wave.vms) <= MAX_NAMED_VMS and not (wave.is_pilot or wave.has_unnamed_vms):
        vms = and_list(wave.vms) or "the VMs"
    return f"Move {vms}"


def _wave_summary(wave: MoveVms) -> str:
    is_single = len(wave.vms) == 1
    vms, them = ("the VM", "it") if is_single else ("the VMs", "them")
    if wave.has_guessed_vms:
        vms, them = wave.vms_by_place, "them"
    data = storage_size(round(wave.data_gib)) if wave.is_size_known else "the disks"
    if not wave.needs_shutdown:
        if wave.keeps_files:
            return f"Live migrate {vms}, and leave the files on their share."
        return f"Copy {data} while {vms} {'runs' if is_single else 'run'}."
    if wave.volumes:
        transfer = f"move the {'LUN' if len(wave.volumes) == 1 else 'LUNs'} to the new nodes"
        if not (wave.vms or wave.has_guessed_vms):
            return f"Check that no VM is running there, and {transfer}."
        if wave.data_gib:
            transfer = f"copy {data} from other volumes, {transfer}"
    else:
        transfer = "leave the files on their share" if wave.keeps_files else f"copy {data}"
    arrival = f"create {them} again" if wave.recreates else f"start {them} on the new cluster"
    return f"Shut down {vms}, {transfer}, and {arrival}."


def _wave_rollback(wave: MoveVms) -> str:
    if wave.volumes:
        way_back = "Shut down the VMs, and hand each LUN back."
    elif not wave.needs_shutdown:
        way_back = "Move the VM back, which can take a shutdown."
    elif not wave.keeps_source:
        way_back = "Shut down the VM, and return it to the old cluster."
    else:
        return "Shut down the new VM, and start the old one, which lacks any newer data."
    if wave.recreates:
        return way_back
    return f"{way_back} Do not update a moved VM's version until the old cluster is retired."


@describe.register
def _retire_cluster(work: RetireCluster, _after: Plan) -> Wording:
    names = [work.name or "the old cluster", *(array.name for array in work.arrays)]
    summary = "After two weeks and a tested restore, turn off and erase what was replaced."
    if work.vms:
        summary += f" This includes {_dropped(work.vms)}."
    if work.switches:
        switches = join_names(switch.name for switch in work.switches)
        summary += f" Disconnect {switches} last."
    return Wording(
        f"Retire {and_list(names)}",
        summary,
        "This is final, because the old cluster is destroyed and its drives are erased.",
        is_reversible=False,
    )
