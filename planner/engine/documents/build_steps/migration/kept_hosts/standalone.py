"""The steps on standalone Hyper-V hosts that come before one of them is erased."""

from collections.abc import Iterator, Sequence
from dataclasses import replace

from planner.engine.analysis.unnamed_vms import describe_vms
from planner.engine.change_plan import Task
from planner.engine.change_plan.kept_hosts.work import EmptyHost, HostMove, ReuseHost
from planner.engine.core.grouping import by_key
from planner.engine.core.plan import Plan, at_least
from planner.engine.core.text.formatting import storage_size
from planner.engine.documents.build_steps.command_line import Code, literal
from planner.engine.documents.build_steps.migration.kept_hosts.states import remaining_hosts
from planner.engine.documents.build_steps.migration.waves import access, transfer
from planner.engine.documents.build_steps.model import Step, as_unit, once
from planner.engine.documents.build_steps.name_lists import all_names
from planner.engine.documents.build_steps.nodes import tpm_certificates as tpm
from planner.engine.documents.build_steps.nodes.erasure import erasure_caution
from planner.engine.documents.build_steps.nodes.temporary_controller import keep_domain_controller
from planner.engine.documents.build_steps.repetition import for_each
from planner.engine.documents.change_steps.transition import RACK
from planner.engine.documents.content.steps import Caution, Checklist, Instruction
from planner.engine.schema import OldHost

FIND_VM = "$vm = Get-VM | Where-Object { $_.Name -eq $name }"


def empty_standalone_host(plan: Plan, task: Task, work: EmptyHost | ReuseHost) -> Iterator[Step]:
    host = work.host
    targets = list(dict.fromkeys(move.target for move in work.moves))
    if host.windows_server is None or at_least(host.windows_server, "2016"):
        yield from _save_certificates(host, targets)
    if peers := list(dict.fromkeys(move.target for move in work.moves if _uses_move_vm(move))):
        yield from access.allow_host_moves(plan, host.name, peers)
    if work.moves:
        yield from keep_domain_controller(task)
        yield _vacate(plan, host, work.moves)
    yield _save_data(host)
    yield _confirm_empty(host, remaining_hosts(task))


def _uses_move_vm(move: HostMove) -> bool:
    return move.cause not in ("version", "domain")


def _save_certificates(host: OldHost, targets: Sequence[str]) -> Iterator[Step]:
    yield once(
        f"Save the virtual TPM certificates of {host.name}",
        host.name,
        key="save-host-certificates",
        how=(
            Caution(
                "Erasing the host destroys its certificates. Without them, a VM with a virtual TPM "
                "cannot start, even from a backup."
            ),
            "Use one share and one password for all certificates of this migration. The share must "
            "be on a computer that is not erased, and only administrators may read it.",
            tpm.ASK_SHARE_PASSWORD,
            tpm.EXPORT_TO_SHARE,
        ),
        verify="Get-ChildItem -Path $store",
        expected="lists the host's certificates, if any. Each has a .pfx file on the share.",
    )
    if targets:
        yield once(
            f"Import the certificates of {host.name}",
            all_names(targets),
            key="import-host-certificates",
            how=(tpm.ASK_SHARE_PASSWORD, tpm.IMPORT_FROM_SHARE),
            expected="Every file is imported without an error.",
        )


def _vacate(plan: Plan, host: OldHost, moves: Sequence[HostMove]) -> Step:
    rows = []
    for (target, method), group in by_key(
        ((move.target, _method(move)), move) for move in moves
    ).items():
        is_known = all(move.is_size_known for move in group)
        size = storage_size(sum(move.data_gib for move in group)) if is_known else "Unknown"
        rows.append((describe_vms(plan, [move.vm for move in group]), target, size, method))
    return once(
        f"Move the remaining VMs off {host.name}",
        host.name,
        key="vacate-host",
        how=(
            transfer.FULL_VOLUME,
            Checklist(("VMs", "Destination", "Data", "Method"), tuple(rows)),
            "Check that each destination has the free memory, a virtual switch of the same name "
            "and the VMs' VLANs. Eject any ISO files, and pause each VM's backup job only "
            "while that VM moves.",
            *_moving_actions(moves),
            "Point the backup jobs to the VMs' new hosts, and run them.",
        ),
        expected="Each VM runs on its destination, responds on the network and has a new backup.",
    )


def _method(move: HostMove) -> str:
    if move.cause == "version":
        return "Copy the disks"
    if move.cause == "domain":
        return "Export and import"
    return "Move while off" if move.cause else "Live migration"


def _moving_actions(moves: Sequence[HostMove]) -> Iterator[Instruction]:
    causes = {move.cause for move in moves}
    if None in causes:
        yield transfer.BUSY_LINKS
    if any(causes):
        yield "In the agreed window, shut down the VMs that are not live migrated."
    if any(map(_uses_move_vm, moves)):
        move_each = for_each(
            "name",
            Code("$names"),
            FIND_VM,
            'if (-not $vm) { "$name is not on this host."; continue }',
            "$report = Compare-VM -VM $vm -DestinationHost $target -IncludeStorage "
            '-DestinationStoragePath "$folder\\$($vm.Id)"',
            *transfer.SKIP_REFUSED,
            transfer.MOVE,
        )
        yield as_unit(
            "$target = <destination host>; $folder = <folder on that host>",
            "$names = <VMs for that host>",
            *transfer.reporting_refused(move_each),
            lead="Move the VMs with their files, for one destination at a time.",
        )
        yield transfer.REFUSED_PROCESSOR if None in causes else ""
    if "domain" in causes:
        yield (
            "For “Export and import,” export the VM in Hyper-V Manager, copy its folder to the "
            "destination, and import it there with “Register the virtual machine in-place.”"
        )
    if "version" in causes:
        yield (
            "For “Copy the disks,” merge any checkpoints, and copy the virtual disks. Create a VM "
            "with the same name, generation, settings and MAC addresses, and attach them in order."
        )
    if any(causes):
        yield "Start the stopped VMs on their destinations. Never start the original of a copy."


def _save_data(host: OldHost) -> Step:
    return once(
        f"Save everything else that is on {host.name}",
        host.name,
        key="save-host-data",
        how=(
            "Look through the host's volumes, shares, roles, programs and scheduled tasks.",
            "Move any backup software or repository, file share, witness share and ISO files to a "
            "computer that is not erased. That includes the shares of this migration.",
            "Move any other role or service, such as DHCP, a license server or UPS software. If "
            "the host itself is a domain controller, have the directory team replace and demote "
            "it.",
            "Record its serial number, product key, BitLocker recovery keys, network settings "
            "and cabling, and check that you can sign in to its BMC.",
        ),
        expected=f"Nothing depends on {host.name}, and the records are stored elsewhere.",
    )


def _confirm_empty(host: OldHost, remaining: Sequence[str]) -> Step:
    step = once(
        f"Confirm that {host.name} is empty",
        host.name,
        key="confirm-empty",
        how=(
            Caution("Do not continue while the host has any VM, even one that is off."),
            "If a VM was copied instead of moved, check that the copy is in service. Only then "
            "delete the original in Hyper-V Manager.",
            "If the host has a VM that the plan does not expect here, have the client decide "
            f"whether to {'move' if remaining else 'migrate'} it or to archive and delete it.",
        ),
        expected=f"Hyper-V Manager lists no VM on {host.name}.",
    )
    if host.windows_server == "2008r2":  # It has no Hyper-V cmdlets.
        return step
    lines = []
    if name := access.computer_name(host.name):
        lines.append(
            f"if ($env:COMPUTERNAME -ne {literal(name, 'host')}) {{ throw 'Wrong host.' }}"
        )
    check = as_unit(
        *lines,
        "$left = @(Get-VM).Name -join ', '",
        'if ($left) { throw "Do not erase this host. It still has $left." }',
        '"$env:COMPUTERNAME is empty."',
        lead="Run the check.",
    )
    return replace(
        step, body=(*step.body, check), result=f"The check reports that {host.name} is empty."
    )


def disconnect_host(host: OldHost, node: str) -> Step:
    return once(
        f"Shut down and disconnect {host.name}",
        RACK,
        key="mask-host",
        how=(
            f"Remove {host.name} from backup and monitoring, but keep its backups. Shut it down.",
            erasure_caution("Access to a LUN can survive a reinstallation."),
            "If the host has used an array, remove it from the host groups, access rules and zones "
            "there. Label and unplug its storage cables and any USB or backup drives.",
            "Have its DNS records deleted."
            if host.in_domain is False
            else "Have its computer account and DNS records deleted.",
            "Have the network team remove its switch ports from any port channel, and configure "
            f"the ports that their sheet lists for {node}.",
        ),
        expected=f"{host.name} is off, and can reach only its internal drives.",
    )
