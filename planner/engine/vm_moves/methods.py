"""Methods for migrating VMs to Hyper-V, with their limits and warnings."""

from dataclasses import dataclass, replace
from typing import Literal

START_SOURCE = "Shut down the new VMs, and start the source VMs, which lack any newer data."
SHORTER_CUTOVER = (
    "choose a method with a shorter cutover, such as “Veeam Instant Recovery,” which starts each "
    "VM before its disks are copied"
)


@dataclass(frozen=True, slots=True, kw_only=True)
class MoveMethod:
    """A method for migrating VMs.

    ``copies`` says when most of the data is copied. ``last_step`` describes the cutover, and
    ``removes_tools`` says whether it includes uninstalling VMware Tools. ``source`` is the URL of
    the source page, or "" for a rule of thumb.
    """

    title: str
    downtime: str
    limits: str
    last_step: str
    warning: str = ""
    rollback: str = START_SOURCE
    copies: Literal["at_cutover", "in_advance", "afterward"] = "at_cutover"
    removes_tools: bool = False
    source: str = ""

    @property
    def changes_only(self) -> bool:
        """Return whether the cutover copies only what has changed since an earlier copy."""
        return self.copies != "at_cutover"


METHODS = {
    "hyper_v": MoveMethod(
        title="Hyper-V's own tools",
        downtime="None with live migration, and otherwise the entire transfer",
        limits=(
            "Live migration requires a common or trusted domain, compatible processors, and a "
            "Windows Server version whose VMs the nodes can import. Other VMs are shut down."
        ),
        warning="A live migration leaves no copy of the VM on its existing host.",
        last_step="Move the VMs to the cluster, and make them highly available",
        rollback="Move the VMs back, which can take a shutdown. No copy stays behind.",
    ),
    "backup": MoveMethod(
        title="Restore from backup",
        downtime="Duration of the final backup and restore",
        limits=(
            "The backup software must be able to restore the VMs to Hyper-V. Veeam restores "
            "VMware VMs only through Instant Recovery, which creates dynamic disks and does not "
            "support BSD guests."
        ),
        warning="Test one VM of each type during the pilot.",
        last_step=(
            "Remove VMware Tools, shut down the VMs, back them up and restore them to the cluster"
        ),
        removes_tools=True,
    ),
    "instant_recovery": MoveMethod(
        title="Veeam Instant Recovery",
        downtime="One incremental backup, plus a few minutes for each VM",
        limits=(
            "Disks arrive as dynamic VHDX files, and Linux guests must mount them by UUID. BSD "
            "guests and free ESXi are not supported. Version 13 requires at least ESXi 7 and "
            "Windows Server 2016."
        ),
        warning=(
            "Each VM runs slowly from the backup until Migrate to production has finished. "
            "Selecting Stop publishing before then deletes the VM and its changes."
        ),
        last_step=(
            "Remove VMware Tools, shut down the VMs, run a Quick Backup and start Instant Recovery "
            "to the cluster"
        ),
        copies="afterward",
        removes_tools=True,
    ),
    "scvmm": MoveMethod(
        title="System Center VMM 2025",
        downtime="VMs are offline for the entire transfer",
        limits=(
            "VMM requires ESXi and vCenter 7.0 or 8.0 and does not support vSAN or IDE disks. It "
            "attaches only four disks of a BIOS-based VM, and converts up to 10 VMs at a time per "
            "pair of hosts."
        ),
        warning=(
            "This method requires System Center. Remove VMware Tools before the conversion. Data "
            "disks will be offline after the conversion."
        ),
        last_step=(
            "Remove VMware Tools, shut down and convert the VMs, and then bring the data disks "
            "online"
        ),
        removes_tools=True,
        source="learn.microsoft.com/system-center/vmm/vm-convert-vmware",
    ),
    "starwind": MoveMethod(
        title="StarWind V2V Converter",
        downtime="VMs are offline for the entire transfer",
        limits=(
            "This tool converts VMDK files to VHDX and can also convert VMs directly between "
            "ESXi and Hyper-V hosts."
        ),
        warning="Ask the vendor about support before you rely on this tool.",
        last_step=(
            "Remove VMware Tools, shut down the VMs and convert them with the cluster as the "
            "destination"
        ),
        removes_tools=True,
        source="starwindsoftware.com/v2v-help",
    ),
    "wac": MoveMethod(
        title="Windows Admin Center (VM Conversion)",
        downtime="Minutes, because only changes are copied at cutover",
        limits=(
            "This preview feature migrates up to 10 VMs at a time. It does not support vSAN, "
            "snapshots, BSD guests, or guests older than Windows Server 2012 R2 or Windows 10."
        ),
        warning=(
            "This method requires VMware VDDK 8.0.3, which Broadcom stopped offering for download "
            "in August 2026. Microsoft then advised customers to stop evaluating the tool."
        ),
        last_step="Start the cutover, which shuts down the VMs and copies the final changes",
        copies="in_advance",
        source="learn.microsoft.com/windows-server/manage/windows-admin-center/use/"
        "vm-conversion-extension-overview",
    ),
    "guest": MoveMethod(
        title="In-guest migration",
        downtime="Minutes",
        limits=(
            "This method uses an availability group, a file copy or an additional domain "
            "controller to migrate the workload to a new VM."
        ),
        warning="Each application owner must be involved.",
        last_step="Switch each application over to its new VM and shut down the source VM",
        rollback="Start the source VMs, and switch each application back with any newer data.",
        copies="in_advance",
    ),
}


def method_for(key: str, *, from_vmware: bool) -> MoveMethod:
    """Return a migration method, with its VMware Tools steps only if the VMs run on VMware."""
    method = METHODS[key]
    if from_vmware or not method.removes_tools:
        return method
    if method.copies == "afterward":
        last_step = "Shut down the VMs, back them up and start Instant Recovery to the cluster"
        return replace(method, last_step=last_step, removes_tools=False)
    return replace(
        method,
        last_step="Shut down the VMs and transfer them to the cluster",
        warning=METHODS["backup"].warning,
        removes_tools=False,
    )


def converts_disks(method: str) -> bool:
    return method not in ("hyper_v", "guest")
