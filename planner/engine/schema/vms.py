"""Plan classes for virtual machines, disaster recovery groups and the capacity policy."""

from typing import Literal, NamedTuple

from planner.engine.schema.field_info import optional, plan_model, required
from planner.engine.schema.fields import (
    Address,
    Count,
    CountFromOne,
    Name,
    NicRef,
    NodeRef,
    Number,
    Text,
    VirtualSanRef,
    VirtualSwitchRef,
    VlanId,
    VmRef,
    VolumeRef,
    Wwn,
)
from planner.engine.schema.migration import VmSource


@plan_model
class DynamicMemory:
    """A VM's Dynamic Memory limits. When they are set, ``memory_gib`` is the startup memory."""

    minimum_gib: Number | None = optional("Minimum memory", unit="GiB")
    maximum_gib: Number | None = optional("Maximum memory", unit="GiB")


@plan_model
class VmDisk:
    name: Name = required("Disk")
    size_gib: Number | None = optional("Size", unit="GiB")
    volume: VolumeRef | None = optional("Volume")
    format: Literal["vhdx", "vhd", "pass_through"] | None = optional("Format")
    kind: Literal["fixed", "dynamic", "differencing"] | None = optional("Type", work="if_changed")


@plan_model
class VmNic:
    name: Name = required("NIC")
    virtual_switch: VirtualSwitchRef | None = optional("Virtual switch", removable=True)
    vlan: VlanId | None = optional("VLAN", "Enter 0 for untagged traffic.", removable=True)
    sr_iov: bool | None = optional("SR-IOV")
    address: Address | None = optional(
        "IP address", "Leave blank to use DHCP.", empty="Automatic", client_data=True, unique=True
    )


@plan_model
class VmHba:
    """A VM's virtual Fibre Channel HBA, with two WWPNs for live migration.

    Hyper-V generates any WWPN that is not set.
    """

    name: Name = required("Virtual HBA")
    virtual_san: VirtualSanRef | None = optional("Virtual SAN", removable=True)
    wwpn_a: Wwn | None = optional(
        "WWPN, set A",
        "Leave blank to let Hyper-V generate the WWPN.",
        empty="Automatic",
        client_data=True,
        unique=True,
    )
    wwpn_b: Wwn | None = optional(
        "WWPN, set B",
        "Leave blank to let Hyper-V generate the WWPN.",
        empty="Automatic",
        client_data=True,
        unique=True,
    )


@plan_model
class Vm:
    """A virtual machine, or a group of ``count`` identical virtual machines."""

    name: Name = required("VM")
    count: CountFromOne = optional("Quantity", default=1)
    vcpus: Count | None = optional("vCPUs")
    memory_gib: Number | None = optional(
        "Memory", "If the VM uses Dynamic Memory, enter the startup memory.", unit="GiB"
    )
    dynamic_memory: DynamicMemory | None = optional("Dynamic Memory", removable=True)
    disks: tuple[VmDisk, ...] = optional("Disks", default=())
    more_volumes: tuple[VolumeRef, ...] = optional(
        "Additional volumes",
        "If the quantity is more than 1, the VMs are spread evenly across the volume of their "
        "disks and these volumes.",
        default=(),
        added=True,
        work="always",
    )
    nics: tuple[VmNic, ...] = optional("NICs", default=())
    hbas: tuple[VmHba, ...] = optional("Virtual HBAs", default=())
    generation: Literal[1, 2] | None = optional("Generation", work="if_changed")
    priority: Literal["high", "medium", "low", "no_auto_start"] | None = optional(
        "Startup priority"
    )
    anti_affinity: Text | None = optional(
        "Anti-affinity group",
        "VMs in the same group run on different nodes.",
        empty="None",
        client_data=False,
        unique=False,
        removable=True,
    )
    highly_available: bool = optional(
        "Highly available",
        "If the VM's node fails, the cluster restarts the VM on another node.",
        default=True,
    )
    owners: tuple[NodeRef, ...] = optional(
        "Possible owners", "Leave blank to allow the VM to run on any node.", default=()
    )
    guest_os: Text | None = optional("Guest OS", client_data=False, unique=False, work="if_changed")
    virtual_tpm: bool | None = optional(
        "Virtual TPM", "Windows 11 requires a TPM.", added=True, work="always"
    )
    dedicated_nic: NicRef | None = optional(
        "Dedicated NIC",
        "Select a host NIC that is reserved for this VM.",
        empty="None",
        unique=True,
        removable=True,
    )
    virtual_fibre_channel: bool | None = optional("Virtual Fibre Channel")
    depends_on: tuple[VmRef, ...] = optional(
        "Depends on", "Specify the VMs that must start before this VM.", default=()
    )
    roles: tuple[
        Literal[
            "domain_controller",
            "dns",
            "witness",
            "management",
            "exchange",
            "sql_server",
            "sql_cluster",
            "sharepoint",
            "remote_desktop",
            "other",
        ],
        ...,
    ] = optional("Roles", default=(), work="never")
    local_device: Text | None = optional(
        "Host-bound device or file",
        "Example: a GPU, a GPU partition or an ISO file on drive C.",
        empty="None",
        client_data=False,
        unique=False,
        removable=True,
    )
    shares_disks: bool | None = optional(
        "Shared virtual disk",
        "The VM shares a VHD Set or a VHDX file with other VMs, as in a guest cluster.",
        added=True,
        work="never",
    )
    configuration_version: Number | None = optional(
        "Configuration version",
        "Get-VM shows it as Version. Example: 9.0.",
        added=True,
        work="never",
    )
    source: VmSource | None = optional(
        "Inventory data", client_data=True, unique=True, added=True, work="never"
    )
    origin: Literal["existing", "physical", "new"] | None = optional(
        "Today",
        "In a migration or a change, a new VM counts for sizing and licenses, but is in no wave.",
        empty="Automatic",
        added=True,
        work="never",
    )
    former_name: Name | None = optional(
        "Name today",
        "If this change renames the row or splits it off from another, enter that row's name.",
        empty="Not renamed",
        client_data=True,
        unique=True,
        added=True,
        work="never",
    )

    @property
    def has_virtual_hba(self) -> bool | None:
        """Return whether the VM uses virtual Fibre Channel, or None if that is not set.

        A VM with virtual HBAs always does. Otherwise ``virtual_fibre_channel`` decides.
        """
        return True if self.hbas else self.virtual_fibre_channel


@plan_model
class RecoveryGroup:
    """A group of VMs to recover elsewhere if the whole cluster is lost, with its RPO and RTO.

    A group without ``vms`` contains every VM that no other group lists.
    """

    name: Name = required("Group")
    vms: tuple[VmRef, ...] = optional(
        "VMs", "Leave blank to include all VMs that are not in another group.", default=()
    )
    lost_minutes: Number | None = optional(
        "Recovery point objective (RPO)",
        "Enter the maximum acceptable data loss, in minutes.",
        unit="minutes",
        work="never",
    )
    down_hours: Number | None = optional(
        "Recovery time objective (RTO)",
        "Enter the maximum acceptable downtime, in hours.",
        unit="hours",
        work="never",
    )
    method: (
        Literal[
            "application",
            "stretched_cluster",
            "storage_replica",
            "hyper_v_replica",
            "array",
            "azure",
            "backup",
        ]
        | None
    ) = optional("Method", empty="Automatic")
    target: Text | None = optional(
        "Replication target",
        "Enter the site, cluster or server that will hold the replicas.",
        client_data=True,
        unique=False,
        work="if_changed",
    )
    changed_gib_per_day: Number | None = optional("Daily change rate", unit="GiB", work="never")
    line_mbps: Number | None = optional("Replication bandwidth", unit="Mbit/s")
    vm_count: CountFromOne | None = optional(
        "Number of VMs",
        "To protect only some of these VMs, enter how many. The largest ones count.",
        empty="All",
        added=True,
        work="always",
    )


class Growth(NamedTuple):
    """Planned growth of vCPUs, memory and disks, in percent."""

    vcpus: float = 0
    memory: float = 0
    disks: float = 0


@plan_model
class CapacityPolicy:
    """Capacity planning settings: growth, reserves and the node failures to tolerate.

    ``growth_percent`` applies to the number of VMs and to every resource that has no growth setting
    of its own.
    """

    node_failures_to_tolerate: Count = optional(
        "Node failures to tolerate",
        "All VMs must fit on the remaining nodes after this many nodes have failed.",
        default=1,
    )
    host_reserve_gib: Number | None = optional(
        "Host memory reserve",
        "Default: 4 GiB or 10%, whichever is larger.",
        unit="GiB",
        empty="Automatic",
    )
    vcpus_per_core_limit: Number | None = optional("Maximum vCPUs per core")
    growth_percent: Number = optional(
        "Growth reserve",
        "Enter the capacity to set aside from the start for future growth.",
        default=0,
        unit="%",
    )
    growth_percent_per_year: Number | None = optional(
        "Growth per year", "This rate is used to forecast when capacity will run out.", unit="%"
    )
    volume_free_percent: Number = optional("Free space on volumes", default=15, unit="%")
    vcpu_growth_percent: Number | None = optional(
        "Growth reserve for vCPUs",
        "Leave blank to use the overall growth reserve.",
        unit="%",
        empty="Automatic",
        added=True,
    )
    memory_growth_percent: Number | None = optional(
        "Growth reserve for memory",
        "Leave blank to use the overall growth reserve.",
        unit="%",
        empty="Automatic",
        added=True,
    )
    disk_growth_percent: Number | None = optional(
        "Growth reserve for disks",
        "Leave blank to use the overall growth reserve.",
        unit="%",
        empty="Automatic",
        added=True,
    )

    @property
    def growth(self) -> Growth:
        """Return the growth of vCPUs, memory and disks, each defaulting to ``growth_percent``."""
        rates = self.vcpu_growth_percent, self.memory_growth_percent, self.disk_growth_percent
        return Growth(*(self.growth_percent if rate is None else rate for rate in rates))
