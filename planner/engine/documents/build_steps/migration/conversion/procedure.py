"""Combines the steps of the methods that a migration uses into one procedure."""

from collections.abc import Iterator, Sequence
from dataclasses import replace

from planner.engine.analysis.capacity.licenses import windows_guests
from planner.engine.analysis.waves import is_domain_controller
from planner.engine.core.plan import Plan, at_least
from planner.engine.core.text.formatting import and_list, join_names
from planner.engine.core.workload.vm_origins import has_only_physical, rows_of, source_vm
from planner.engine.documents.build_steps.migration.conversion import tools
from planner.engine.documents.build_steps.migration.conversion.notes import (
    configure,
    converted_vm_notes,
    disk_notes,
    driver_note,
    only_migrated,
    source_notes,
)
from planner.engine.documents.build_steps.model import Step, once
from planner.engine.documents.build_steps.name_lists import awaits_nodes
from planner.engine.documents.build_steps.plan_terms import hyper_v_manager
from planner.engine.documents.build_steps.workload.vm_commands import (
    special_settings,
)
from planner.engine.documents.build_steps.workload.vms import assign_gpus
from planner.engine.documents.content.steps import Caution
from planner.engine.schema.migration import Method
from planner.engine.vm_moves.choices import source_platform, wanted_methods
from planner.engine.vm_moves.methods import METHODS, converts_disks

SOURCE = "the existing platform"
GUEST = "each guest OS"
REMOVE_TOOLS = "remove-vmware-tools"
ROLL_BACK = "roll-back-migration"
ENCRYPT_AGAIN = "Re-enable any disk encryption that you suspended or removed."


def conversion_steps(plan: Plan, methods: Sequence[Method]) -> Iterator[Step]:
    """Yield the steps of some methods. A step has the same key in every combination of them."""
    # Both procedures use the same keys, which stay with the one that the migration began with.
    began_in_guest = wanted_methods(plan)[0] == "guest"
    if "guest" in methods:
        for step in _rebuild(plan):
            yield step if began_in_guest else replace(step, key=f"{step.key}-in-guest")
    conversions: list[Method] = [method for method in methods if method != "guest"]
    if conversions:
        for step in _convert(plan, conversions):
            yield replace(step, key=f"{step.key}-in-conversion") if began_in_guest else step
    yield _verify(plan, conversions or methods)


def trial_conversion(methods: Sequence[Method]) -> Iterator[Step]:
    """Yield the proof that VMs can be converted, before more hosts are given up for them."""
    titles = [f"“{METHODS[key].title}”" for key in methods if converts_disks(key)]
    if titles:
        yield once(
            "Convert a test VM",
            tools.TOOL,
            key="convert-test-vm",
            how=(
                Caution("Do not empty another host or start a wave until this has succeeded."),
                "Clone a typical VM of each guest OS, and keep the clones' NICs disconnected.",
                f"Follow the waves' steps for {and_list(titles)} to bring the clones to the "
                "cluster. Time the copy, and start them without a network.",
                "Delete the clones and their copies. If the copy was slower than planned, have "
                "the waves recalculated.",
            ),
            expected="Each copy has started on Hyper-V with all of its volumes.",
        )


def _convert(plan: Plan, methods: Sequence[Method]) -> Iterator[Step]:
    yield once(
        f"Prepare the {source_vm(plan)}s",
        SOURCE,
        key="prepare-source-vms",
        how=source_notes(plan),
        expected="Each VM has a valid backup and no snapshots, and its settings are recorded.",
    )
    yield from tools.before_cutover(plan, methods)
    if any(method != "wac" for method in methods):
        yield _shut_down(plan)
    for method in methods:
        yield tools.transfer(plan, method)
    # A converted VM already has MAC addresses, so it gets its own note about them.
    notes = [*special_settings(only_migrated(plan), without="StaticMac"), *converted_vm_notes(plan)]
    yield configure(plan, "Configure the migrated VMs", "While each VM is off, set", notes)
    yield from assign_gpus(only_migrated(plan))
    yield _cut_over(plan)
    if "wac" in methods:
        yield once(
            "Remove VMware Tools",
            GUEST,
            key=REMOVE_TOOLS,
            how="If VMware Tools is still installed, remove it and restart the VM.",
            expected="No VMware services are running in the guest OS.",
        )
    if "instant_recovery" in methods:
        yield tools.migrate_to_production()


def _shut_down(plan: Plan) -> Step:
    if source_platform(plan) != "vmware":
        return once(
            f"Shut down the {source_vm(plan)}s",
            SOURCE,
            key="shut-down-source-vms",
            how=(
                *_stop_applications(plan),
                "If a VM does not run on Hyper-V, uninstall its hypervisor's guest tools."
                if source_platform(plan) != "hyper_v"
                else "",
                f"Shut down each {'server' if has_only_physical(plan) else 'VM'}.",
            ),
            expected="The VMs are powered off.",
        )
    return once(
        "Remove VMware Tools and shut down the source VMs",
        GUEST,
        # Windows Admin Center removes the tools in a later step, which then has this key.
        key="shut-down-source-vms" if "wac" in wanted_methods(plan) else REMOVE_TOOLS,
        how=(
            *_stop_applications(plan),
            "Uninstall VMware Tools before the conversion, because the uninstaller can fail "
            "on Hyper-V. Use the VM console, since the VM may lose its network connection.",
            "Shut down the guest OS.",
        ),
        expected="VMware Tools is uninstalled, and the VMs are powered off.",
    )


def _stop_applications(plan: Plan) -> Iterator[str | Caution]:
    yield "In the downtime window, stop the applications."
    servers = rows_of(plan, "physical")
    if not servers:
        return
    names = join_names(vm.name for vm in servers if is_domain_controller(vm.name, vm.roles))
    controllers = f"{names}, and on any other" if names else "any"
    yield Caution(
        f"On {controllers} physical domain controller, first run Stop-Service NTDS -Force, and "
        "never start that service there again. Otherwise, its copy misses changes and stops "
        "replicating (a USN rollback). It is safer to promote a new VM and demote the server."
    )
    yield "Take each physical server's final backup now, because its agent must be running."


def _cut_over(plan: Plan) -> Step:
    return once(
        "Cut over to the cluster",
        GUEST,
        key="cut-over",
        how=(
            f"Start each new VM after you confirm that its {source_vm(plan)} is off.",
            "If the guest OS detects a new NIC, remove the old one and enter the recorded IP "
            "settings.",
            "Bring any offline data disks online, and compare the volumes with your record.",
            driver_note(plan),
        ),
        expected="Each VM is reachable on the network, and all of its volumes are online.",
    )


def _rebuild(plan: Plan) -> Iterator[Step]:
    """Yield the steps of an in-guest migration, which moves each application to a new VM."""
    yield once(
        "Create the replacement VMs",
        key="create-replacement-vms",
        how=(
            f"In {hyper_v_manager(plan)}, create a VM and its disks for each source VM.",
            f"{' '.join(disk_notes(plan))} Install the guest OS, and give it an unused "
            "computer name and IP address.",
        ),
        expected="Each replacement VM starts, and its source VM is still running.",
    )
    notes = list(special_settings(only_migrated(plan)))
    yield configure(plan, "Configure the replacement VMs", "Shut down each new VM, and set", notes)
    yield from assign_gpus(only_migrated(plan))
    yield once(
        "Cut over to the cluster",
        GUEST,
        key="cut-over",
        how=(
            "Install each application on its new VM and synchronize its data.",
            "In the downtime window, switch the application over and shut down the source VM.",
        ),
        expected="Each application runs on its new VM with current data.",
    )


def _verify(plan: Plan, methods: Sequence[Method]) -> Step:
    return once(
        "Verify the migrated VMs",
        GUEST,
        key="verify-migrated-vms",
        how=(
            "If Veeam recovered a VM, check that Migrate to production has finished. A VM that "
            "still runs from the backup also passes its tests, so do not accept it yet."
            if any(tools.may_run_from_backup(plan, method) for method in methods)
            else "",
            "Have the testers check each application, and confirm that licenses are still "
            "activated.",
            "If a physical server was a domain controller, check that repadmin /showrepl reports "
            "no errors on its VM."
            if rows_of(plan, "physical")
            else "",
            _reactivation(plan),
            "" if "guest" in methods else ENCRYPT_AGAIN,
            "Add each VM to backup and monitoring. Run its first backup after the day's last wave.",
            f"Exclude the {source_vm(plan)} from its backup job, and revoke its backup license. "
            "Protect its last backup from before the downtime against expiry.",
        ),
        expected="The testers have approved every application, and the first backup succeeds.",
    )


def roll_back(plan: Plan, methods: Sequence[Method]) -> Step:
    return once(
        "Roll back if a VM fails its tests",
        SOURCE,
        key=ROLL_BACK,
        how=(
            *_rollback_actions(plan, methods),
            "Remove the new VM's clustered role, and take it out of backup and monitoring. Return "
            f"the {source_vm(plan)} to its backup job, and check that a backup succeeds.",
        ),
        expected=f"After a rollback, the application is running on its {source_vm(plan)} again.",
        optional=True,
    )


def _rollback_actions(plan: Plan, methods: Sequence[Method]) -> Iterator[str | Caution]:
    if awaits_nodes(plan):
        yield Caution(
            "The existing hosts are erased in turns, so each wave has its own rollback deadline. "
            "After that, leave the VM on the cluster, and repair or restore it there."
        )
        yield (
            "Before you stop anything, find the source VM on one of the remaining hosts, and check "
            "that this host has enough free memory to start it."
        )
    if "guest" in methods:
        yield Caution("Any newer data that you do not copy back is lost.")
        yield "If a new VM has taken over its source VM's name or address, change that first."
        yield METHODS["guest"].rollback
        if len(methods) == 1:
            return
        yield "If the VM was converted or restored, do the following instead."
    yield Caution(
        "If the VM is a domain controller, never roll it back. Build a new one instead. Any "
        "changes made after the cutover are lost."
    )
    yield "Shut down the new VM and disconnect its NICs."
    if source_platform(plan) == "vmware" and any(METHODS[key].removes_tools for key in methods):
        yield "Start the source VM, reinstall VMware Tools and check its IP settings."
    else:
        yield f"Start the {source_vm(plan)}."
    yield f"If the {source_vm(plan)} does not start, restore it from its backup. {ENCRYPT_AGAIN}"
    if "instant_recovery" in methods:
        yield "If the VM's recovery is still open, save any newer data and select Stop publishing."


def _reactivation(plan: Plan) -> str:
    if not any(windows_guests(plan).values()):
        return ""
    text = "If Windows Server asks to be activated, use KMS, Active Directory activation or a MAK."
    if all(plan.edition_of(node) == "datacenter" for node in plan.nodes) and at_least(
        plan.oldest_version, "2012r2"
    ):
        text += (
            " On Windows Server 2012 R2 or later, you can instead install the guest's AVMA key "
            "with slmgr /ipk, if it is no newer than the nodes and has Data Exchange enabled."
        )
    return text
