"""Methods for migrating VMs to Hyper-V, with their limits and warnings."""

from dataclasses import dataclass, replace


@dataclass(frozen=True, slots=True, kw_only=True)
class MoveMethod:
    """A method for migrating VMs.

    If ``changes_only`` is true, VMs keep running while most of their data is copied. ``last_step``
    describes the cutover, and ``removes_tools`` says whether it includes uninstalling VMware Tools.
    ``source`` is the URL of the source page, or "" for a rule of thumb.
    """

    title: str
    downtime: str
    limits: str
    last_step: str
    warning: str = ""
    changes_only: bool = False
    removes_tools: bool = False
    source: str = ""


METHODS = {
    "backup": MoveMethod(
        title="Restore from backup",
        downtime="Duration of the final backup and restore",
        limits=(
            "This method does not require a conversion tool. For example, Veeam can restore VMs "
            "to Hyper-V."
        ),
        warning="Test one VM of each type during the pilot.",
        last_step=(
            "Remove VMware Tools, shut down the VMs, back them up and restore them to the cluster"
        ),
        removes_tools=True,
    ),
    "scvmm": MoveMethod(
        title="System Center VMM 2025",
        downtime="VMs are offline for the entire transfer",
        limits=(
            "VMM requires ESXi and vCenter 7.0 or 8.0 and does not support IDE disks. It "
            "converts up to 10 VMs at a time per pair of hosts."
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
            "snapshots or Windows Server guests older than 2012 R2."
        ),
        warning=(
            "This method requires the VMware VDDK, which Broadcom stopped offering for download "
            "in August 2026."
        ),
        last_step="Start the cutover, which shuts down the VMs and copies the final changes",
        changes_only=True,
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
        changes_only=True,
    ),
}


FOR_ANY_PLATFORM = ("backup", "guest")  # the other methods convert VMware VMs


def method_for(key: str, *, from_vmware: bool) -> MoveMethod:
    """Return a migration method, with its VMware Tools steps only if the VMs run on VMware."""
    method = METHODS[key]
    if from_vmware or not method.removes_tools:
        return method
    return replace(
        method,
        last_step="Shut down the VMs and transfer them to the cluster",
        warning=METHODS["backup"].warning,
        removes_tools=False,
    )


def methods_for(selected: str, *, from_vmware: bool) -> dict[str, MoveMethod]:
    """Return the methods that suit the source platform, and the ``selected`` one, by key."""
    keys = (key for key in METHODS if from_vmware or key in (*FOR_ANY_PLATFORM, selected))
    return {key: method_for(key, from_vmware=from_vmware) for key in keys}
