"""The steps that retire vCenter and release VMware's datastores after the last wave."""

from collections.abc import Iterator, Sequence
from dataclasses import replace

from planner.engine.change_plan.work import RetireHosts
from planner.engine.core.plan import Plan
from planner.engine.core.running.kept_hosts import existing_hosts
from planner.engine.core.text.formatting import and_list, pluralize
from planner.engine.core.workload.vm_origins import migrated_rows
from planner.engine.documents.build_steps.model import ARRAY, Step, once
from planner.engine.documents.build_steps.name_lists import all_names
from planner.engine.documents.content.steps import Caution, Instruction
from planner.engine.documents.shared_hardware import is_shared

VSPHERE = "the vSphere Client"
HOST_CLIENT = "the ESXi Host Client"


def release_datastores(plan: Plan, work: RetireHosts, *, has_hosts: bool) -> Iterator[Step]:
    """Yield the steps. Without ``has_hosts``, every ESXi host has already become a node."""
    if has_hosts:
        yield retire_vcenter(work.vms, work.rollback_days)
    steps = [detach_datastores()] if has_hosts else []
    condition = _condition(plan)
    for step in (*steps, _unmap_datastores(plan)):
        yield replace(step, optional=True, body=(condition, *step.body)) if condition else step


def _condition(plan: Plan) -> str:
    """Say when the steps apply, or return "" if the hosts can be expected to use an array."""
    if all(vm.source and "vsan" in vm.source.traits for vm in migrated_rows(plan)):
        return "Do this only if the hosts have datastores besides vSAN."
    has_array = any(is_shared(plan, array) for array in plan.storage.arrays)
    if len(existing_hosts(plan)) == 1 and not has_array:
        return "Do this only if the host has datastores on a storage array."
    return ""


def retire_vcenter(appliances: Sequence[str] = (), rollback_days: int = 0) -> Step:
    period = "every rollback period has ended"
    if rollback_days:
        period = (
            f"the rollback period of {pluralize(rollback_days, 'day')} after the last wave is over"
        )
    return once(
        "Retire vCenter and the source VMs",
        VSPHERE,
        key="retire-vcenter",
        how=(
            Caution(
                f"Afterward, no host is left to run a source VM. Wait until {period}, the client "
                "has accepted every VM, and a restore from the new cluster's backups has succeeded."
            ),
            f"No wave moves {all_names(appliances)}." if appliances else "",
            "Check that only VMware's own appliances still run. Copy the templates, ISO files and "
            "unmigrated VMs that the client keeps to storage outside vSphere.",
            "Check that each migrated VM has every disk of its source VM, including those that "
            "backups skip. Then unregister the source VMs, and remove their backup jobs. Keep "
            "their files and backups.",
            "Turn off vSphere HA and Storage I/O Control, and put any vCLS VMs into retreat mode.",
            "Check that you can sign in to the Host Client as root. Then back up vCenter and shut "
            "it down, along with the other appliances, unless they also manage other hosts. In "
            "that case, move them there.",
        ),
        expected="No VM runs on the existing hosts.",
    )


def detach_datastores() -> Step:
    return once(
        "Unmount and detach the datastores",
        HOST_CLIENT,
        key="detach-datastores",
        how=(
            "Record each datastore with its LUN's serial number, unless that is done already.",
            "Unregister the remaining VMs and templates. Move any scratch location and dump file "
            "off the shared datastores, which can require a restart of the host.",
            "On each remaining ESXi host, unmount every shared datastore, and then detach its LUN.",
        ),
        expected="No shared datastore is mounted, and each of their LUNs is shown as detached.",
    )


def _unmap_datastores(plan: Plan) -> Step:
    actions: list[Instruction] = [
        Caution(
            "Identify each LUN by the serial number that you recorded for its datastore. Keep any "
            "LUN that the cluster, a guest OS or another server uses."
        ),
        "Get the client's written approval to give up the source VMs' files. They are the only "
        "fallback apart from the backups, so keep them while any test has an unresolved failure.",
        "Unmap the LUNs of the detached datastores, and delete the ESXi host group.",
    ]
    if kept := and_list(array.name for array in plan.storage.arrays if is_shared(plan, array)):
        actions.append(
            f"On {kept}, delete these LUNs and their snapshots. Wait until the pool shows the "
            "free space before you use it."
        )
    return once(
        "Unmap the datastores' LUNs",
        ARRAY,
        key="unmap-datastores",
        how=actions,
        expected="No datastore is mapped to a host, and the cluster's volumes are still online.",
    )
