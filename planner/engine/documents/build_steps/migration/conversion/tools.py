"""The steps that differ from one migration tool to another.

They follow the Veeam 13 user guide, and Microsoft's pages on converting VMware VMs with Virtual
Machine Manager and with Windows Admin Center.
"""

from collections.abc import Collection, Iterator

from planner.engine.change_plan import ChangePlan, Task
from planner.engine.core.plan import Plan
from planner.engine.core.workload.vm_origins import has_only_physical, migrated_rows, rows_of
from planner.engine.documents.build_steps.migration.conversion.notes import (
    disk_notes,
    firmware_notes,
    possible_linux_vms,
)
from planner.engine.documents.build_steps.model import Step, once
from planner.engine.documents.content.steps import Caution, Instruction
from planner.engine.schema.migration import Method
from planner.engine.vm_moves.choices import has_foreign_disks, wanted_methods

TOOL = "the migration tool"
KEEP_SOURCE = Caution("Keep the originals powered off after the transfer, and do not delete them.")
KEEP_PUBLISHING = Caution(
    "Until Migrate to production has finished, the VM runs from the backup. Never select Stop "
    "publishing, which deletes the VM and its changes, and do not restart its node or the backup "
    "repository."
)
TITLES: dict[Method, str] = {
    "backup": "Restore the VMs from backup",
    "instant_recovery": "Start Instant Recovery",
    "scvmm": "Convert the VMs with VMM",
    "starwind": "Convert the VMs with StarWind V2V Converter",
    "wac": "Migrate the VMs with Windows Admin Center",
}


def may_run_from_backup(plan: Plan, method: Method) -> bool:
    """Return whether a method may use Instant Recovery, which Veeam needs to change hypervisors."""
    if method == "backup":
        return has_foreign_disks(plan)
    return method == "instant_recovery"


def rehearsed_waves(plan: Plan, change: ChangePlan) -> list[Task]:
    """Return the waves before which the client must rehearse the recovery of the VMs."""
    return [
        task
        for task, wave in zip(change.waves, change.vm_moves, strict=True)
        if any(may_run_from_backup(plan, method) for method in wave.methods)
    ]


def fixed_disk_note(plan: Plan, method: Method) -> str:
    """Return how to get the plan's fixed disks, if the method may not create them."""
    has_fixed_disks = any(disk.kind == "fixed" for vm in migrated_rows(plan) for disk in vm.disks)
    if not has_fixed_disks or not may_run_from_backup(plan, method):
        return ""
    return (
        "With Veeam Instant Recovery, even a disk that is listed as Fixed arrives as dynamically "
        "expanding. Leave it that way. Converting it with Edit Disk in Hyper-V Manager is not part "
        "of this work, and takes another shutdown and space for a second copy."
    )


def set_up(plan: Plan, methods: Collection[Method]) -> Iterator[str]:
    """Yield what each tool needs once, before the first wave."""
    if any(may_run_from_backup(plan, method) for method in methods):
        yield "Add the new cluster to the backup software."
    if "scvmm" in methods:
        yield (
            "Add the new cluster, vCenter and then the ESXi hosts to Virtual Machine Manager "
            "(VMM), with Run As accounts."
        )
    if "wac" in methods:
        yield (
            "Install the VM Conversion extension, PowerCLI, VMware VDDK 8.0.3 and the Visual C++ "
            "runtimes on the Windows Admin Center gateway."
        )


def before_cutover(plan: Plan, methods: Collection[Method]) -> Iterator[Step]:
    if any(may_run_from_backup(plan, method) for method in methods):
        is_converted = has_foreign_disks(plan)
        yield once(
            "Back up the VMs and rehearse the recovery",
            TOOL,
            key="rehearse-instant-recovery",
            how=(
                "This is the client's work, which takes place before the wave's window.",
                "With Veeam, Linux VMs must mount their file systems by UUID. Their recovery uses "
                "a helper appliance, which the backup server must be able to reach."
                if possible_linux_vms(plan) and is_converted
                else "",
                "Take a full backup in advance, and an incremental one on the day of the wave.",
                "Rehearse each VM's recovery without a network (with Veeam, use Instant Recovery), "
                "and then discard the test VMs.",
                "Check each test VM's generation. Veeam derives it from the partitions, so a GPT "
                "disk can give a VM with BIOS firmware generation 2, in which it does not start."
                if is_converted
                else "",
            ),
            expected="Each VM has started from its backup, and no rehearsal is still running.",
        )
    if "scvmm" in methods:
        yield once(
            "Prepare the conversion with VMM",
            TOOL,
            key="prepare-vmm",
            how=(
                "Move any VM off vSAN and IDE disks, which VMM cannot convert.",
                "To keep data disks online, run Set-StorageSetting -NewDiskPolicy OnlineAll in "
                "each Windows guest that has the cmdlet and no shared disks.",
            ),
            expected="VMM lists the wave's VMs and the new nodes.",
        )
    if "wac" in methods:
        yield once(
            "Synchronize the running VMs",
            TOOL,
            key="synchronize-vms",
            how=(
                "Enable Changed Block Tracking, and leave VMware Tools running until the cutover.",
                "Synchronize up to 10 VMs at a time to cluster storage, where they take up space "
                f"from then on. {' '.join(disk_notes(plan))}",
            ),
            expected="Every VM is fully synchronized before the downtime starts.",
        )


def transfer(plan: Plan, method: Method) -> Step:
    disks = () if method in ("wac", "instant_recovery") else disk_notes(plan)
    notes = (*disks, fixed_disk_note(plan, method), *firmware_notes(plan))
    return once(
        TITLES[method],
        TOOL,
        key="convert-vms" if method == wanted_methods(plan)[0] else f"convert-vms-with-{method}",
        how=(KEEP_SOURCE, *_actions(plan, method), " ".join(filter(None, notes))),
        expected="Hyper-V Manager lists each VM with all of its disks.",
    )


def _instant_recovery(plan: Plan) -> Iterator[Instruction]:
    if not has_only_physical(plan):
        yield "Run a Quick Backup of each powered-off VM."
    if rows_of(plan, "physical"):
        yield "Use each physical server's final backup as its restore point."
    yield KEEP_PUBLISHING
    yield (
        "Start Instant Recovery to Hyper-V from that restore point. Choose the cluster, "
        "registration as a cluster resource, a folder on the VM's volume and the virtual "
        "switch. Leave the VM off for now."
    )
    yield (
        "Check the options for the BIOS UUID, on which licenses can depend, and for "
        "preallocated space."
    )


def _actions(plan: Plan, method: Method) -> Iterator[Instruction]:
    match method:
        case "backup":
            if rows_of(plan, "physical"):
                yield "Restore each physical server's final backup as a VM on a cluster node."
            if not has_only_physical(plan):
                yield (
                    "Take a final backup of each powered-off VM, and restore it to a cluster node."
                )
            if may_run_from_backup(plan, method):
                yield (
                    "With Veeam, use Instant Recovery to Hyper-V, and leave the VM off. Then "
                    "select Migrate to production, and wait for it to finish. Do not select Stop "
                    "publishing, which deletes the VM."
                )
        case "instant_recovery":
            yield from _instant_recovery(plan)
        case "scvmm":
            yield (
                "In Virtual Machine Manager, select Convert Virtual Machine for each powered-off "
                "VM, and choose its generation, node, path and VLAN."
            )
            yield "If a VM with BIOS firmware has more than four disks, attach the rest afterward."
        case "starwind":
            yield "Convert each powered-off VM to a cluster node with StarWind V2V Converter."
        case "wac":
            yield (
                "In the downtime window, stop the applications and select Migrate. This shuts "
                "down the source VM, copies the final changes and imports the VM."
            )
            yield "Keep the browser signed in until it has finished, or the migration can stall."


def migrate_to_production() -> Step:
    return once(
        "Migrate the VMs to production",
        TOOL,
        key="migrate-to-production",
        how=(
            KEEP_PUBLISHING,
            "As soon as a VM has passed a first test, select Migrate to production for it in "
            "Veeam. The VM keeps running while it is copied, but is slower than usual.",
        ),
        expected="Migrate to production has succeeded for every VM, and no Instant Recovery "
        "session is left.",
    )
