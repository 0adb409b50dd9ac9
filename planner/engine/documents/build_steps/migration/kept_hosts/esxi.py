"""The steps that take an ESXi host out of vSphere, so that it can be reinstalled as a node.

A plan does not describe datastores, licenses or distributed switches, so those are checked on site.
"""

from collections.abc import Iterator, Sequence

from planner.engine.analysis.unnamed_vms import describe_vms
from planner.engine.change_plan import Task
from planner.engine.change_plan.kept_hosts.sides import Sides
from planner.engine.change_plan.kept_hosts.work import EmptyHost, HostMove, ReuseHost
from planner.engine.core.grouping import by_key
from planner.engine.core.plan import Plan
from planner.engine.core.running.kept_hosts import kept_hosts
from planner.engine.documents.build_steps.migration.datastores import (
    HOST_CLIENT,
    VSPHERE,
    detach_datastores,
    retire_vcenter,
)
from planner.engine.documents.build_steps.model import ARRAY, NETWORK_TEAM, Step, once
from planner.engine.documents.build_steps.name_lists import all_names
from planner.engine.documents.content.steps import Caution, Checklist, Instruction
from planner.engine.schema import OldHost
from planner.engine.vm_moves.choices import choices_of


def check_esxi_hosts(plan: Plan) -> Step:
    hosts = choices_of(plan).hosts
    return once(
        "Check that the ESXi hosts can be reused",
        VSPHERE,
        key="check-esxi-hosts",
        how=(
            *_boot_device_checks(plan),
            "Look up the vSphere edition. Essentials has no vMotion, so each move between hosts "
            "then needs a shutdown and a maintenance window. That can also apply to mixed "
            "processors without EVC. A passed-through device ties its VM to the host."
            if len(hosts) > 1
            else "",
            "Record each datastore with its LUN's serial number, and each host's serial number, "
            "initiators and switch ports. If a host provides storage to others, as in vSAN, stop "
            "and have the plan changed.",
            "Check that no backup repository or witness share is on these hosts or their "
            "datastores. Install any conversion tool outside the VMs that it converts.",
        ),
        expected="Each host can be emptied, and has or will get a boot device that Windows "
        "supports.",
    )


def _boot_device_checks(plan: Plan) -> Iterator[str]:
    names = by_key((host.boot_device, host.name) for host, _ in kept_hosts(plan))
    if None in names:
        yield (
            f"Look up the boot device of {all_names(names[None])}. Windows Setup refuses SD cards "
            "and USB drives, so such a host needs mirrored boot drives. A host that boots from the "
            "SAN needs a new boot LUN."
        )
    if "sd_or_usb" in names:
        yield f"Check that the ordered boot drives fit {all_names(names['sd_or_usb'])}."
    if "san" in names:
        yield f"Ask the storage team for a new boot LUN for {all_names(names['san'])}."


def empty_esxi_host(plan: Plan, task: Task) -> Iterator[Step]:
    """Yield the steps that leave a task's host empty, turned off and cut off from its datastores.

    Only an ESXi host can detach a datastore, so the last one does that first.
    """
    if task.sides is None or not isinstance(task.work, EmptyHost | ReuseHost):
        raise TypeError(f"The task {task.key} empties no host.")
    host, remaining = task.work.host, task.sides.existing.names
    if remaining:
        yield _empty(plan, host, task.work.moves, task.sides)
    else:
        yield retire_vcenter()
        yield detach_datastores()
    yield _remove(host, is_last=not remaining)
    yield _mask(host, is_last=not remaining)
    yield _switch_ports(host)


def _empty(plan: Plan, host: OldHost, moves: Sequence[HostMove], sides: Sides) -> Step:
    return once(
        f"Empty {host.name}",
        VSPHERE,
        key="vacate-host",
        how=_emptying_actions(plan, host, moves, sides),
        expected=f"{host.name} is in maintenance mode and lists no VM or template. Its local "
        "datastores hold nothing that is still needed.",
    )


def _emptying_actions(
    plan: Plan, host: OldHost, moves: Sequence[HostMove], sides: Sides
) -> Iterator[Instruction]:
    if sides.cluster.vms:
        yield Caution(
            "Keep the sources of the migrated VMs until VMware is retired, and move them too. "
            "Never start one, because its name and address are in use."
        )
    yield (
        f"Check the hardware health, uplinks and storage paths of {all_names(sides.existing.names)}"
        ", and the headroom for the VMs' peak CPU load. Resolve any fault first."
    )
    if sides.existing.has_failover:
        yield "If vSphere HA admission control refuses a VM, relax it."
    else:
        yield "Turn off vSphere HA admission control, which could refuse a migration or a rollback."
    yield f"Set any DRS to manual, so that no VM returns to {host.name}."
    if moves:
        yield "Migrate these VMs with vMotion, or shut them down and move them in a window."
        vms_by_host = by_key((move.target, move.vm) for move in moves)
        rows = ((describe_vms(plan, vms), target) for target, vms in vms_by_host.items())
        yield Checklist(("VMs", "Destination"), tuple(rows))
    yield (
        f"Move everything else from {host.name} to {all_names(sides.existing.names)}: vCenter if "
        "it runs there, any other running or stopped VMs, templates and ISO files. Leave the vCLS "
        "VMs to vCenter."
    )
    yield "For anything on a local datastore, change both the compute resource and the storage."
    yield f"Put {host.name} into maintenance mode."


def _remove(host: OldHost, *, is_last: bool) -> Step:
    actions = [
        f"Save the configuration of {host.name} with Get-VMHostFirmware -BackupConfiguration in "
        "PowerCLI, and record its ESXi build. Check that you can sign in as root and to the BMC."
    ]
    if is_last:
        actions.insert(0, "If vCenter is off, connect PowerCLI directly to the host.")
    else:
        actions.append("Check that the backup jobs include the moved VMs on their new hosts.")
    removal = (
        "If the host uses a distributed switch, move its VMkernel adapters and uplinks to a "
        "standard switch, and remove the host from the distributed switch. Then remove it "
        "from the vCenter inventory."
    )
    if is_last:
        removal = f"If vCenter stays in use, put the host into maintenance mode there. {removal}"
    actions.append(removal)
    actions += [
        "Remove the host from monitoring, and revoke any per-socket backup license that it holds.",
        "Shut down the host, and have its DNS records and any computer account deleted.",
    ]
    if host.boot_device in (None, "sd_or_usb"):
        actions.append("Remove any SD card or USB drive that holds ESXi, and keep it.")
    return once(
        f"Shut down {host.name}" if is_last else f"Remove {host.name} from vCenter",
        HOST_CLIENT if is_last else VSPHERE,
        key="remove-esxi-host",
        how=actions,
        expected=f"{host.name} is off, and its configuration is stored on another computer.",
    )


def _mask(host: OldHost, *, is_last: bool) -> Step:
    expected = f"No LUN is mapped to {host.name}"
    if not is_last:
        expected += ", and the other ESXi hosts still have all of their paths"
    cables = "Label and unplug the host's storage cables, and leave them unplugged during Setup."
    if host.boot_device in (None, "san"):
        cables += " A host that boots from the SAN keeps one path, to its new boot LUN only."
    return once(
        f"Mask the datastores from {host.name}",
        ARRAY,
        key="mask-host",
        how=(
            Caution(
                "Windows destroys a VMFS datastore if it initializes the LUN. Fibre Channel and "
                "SAS addresses and IP-based iSCSI rules survive a reinstallation, so finish this "
                "step before Setup starts, even if the cluster uses another array."
            ),
            f"On every array that {host.name} has used, remove it from the ESXi host group, and "
            "delete its host entry. Remove it from any access rules, zones and NFS exports too.",
            cables,
        ),
        expected=f"{expected}.",
    )


def _switch_ports(host: OldHost) -> Step:
    return once(
        f"Reconfigure the switch ports of {host.name}",
        NETWORK_TEAM,
        key="release-switch-ports",
        how=(
            Caution(f"Change only the ports of {host.name}. The other ports carry running VMs."),
            "Save the ports' configuration, and remove them from any port channel, because a SET "
            "team does not support LACP.",
            f"Configure the ports that the network team's sheet lists for {host.becomes_node}.",
        ),
        expected=f"The ports of {host.becomes_node} match the network team's sheet.",
    )
