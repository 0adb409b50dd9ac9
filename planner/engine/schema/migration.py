"""Plan classes for VMs that come from VMware or from standalone Hyper-V hosts."""

from typing import Annotated, Literal

from planner.engine.schema.field_info import optional, plan_model, required
from planner.engine.schema.fields import (
    Count,
    CountFromOne,
    Date,
    Name,
    NodeRef,
    Number,
    Text,
    Version,
    WholeNumber,
)
from planner.engine.schema.nodes import Processor

MAX_ROLLBACK_DAYS = 365
MAX_SETUP_HOURS = 200

Method = Literal["hyper_v", "backup", "instant_recovery", "scvmm", "starwind", "wac", "guest"]
Criticality = Literal["low", "medium", "high"]
BootDevice = Literal["drives", "sd_or_usb", "san"]
RollbackDays = Annotated[int, WholeNumber(0, MAX_ROLLBACK_DAYS)]
SetupHours = Annotated[int, WholeNumber(0, MAX_SETUP_HOURS)]


@plan_model
class VmSource:
    """What an inventory says about a VM where it runs today.

    VMs with the same entry in ``together`` share a disk or an affinity rule, and those with the
    same entry in ``apart`` an anti-affinity rule. A trait that is not known has no effect.
    ``counted_files`` are the shared disks that are listed with this VM, and with no other.
    """

    inventory: Text | None = optional("Inventory format", "Example: RVTools.", added=True)
    host: Text | None = optional("Existing host", added=True)
    used_gib: Number | None = optional("Used space", unit="GiB", added=True)
    folder: Text | None = optional("Folder", added=True)
    networks: tuple[Text, ...] = optional("Port groups", default=(), added=True)
    traits: tuple[Name, ...] = optional("Migration issues", default=(), added=True)
    together: tuple[Text, ...] = optional("Affinity rules", default=(), added=True)
    apart: tuple[Text, ...] = optional("Anti-affinity rules", default=(), added=True)
    counted_files: tuple[Text, ...] = optional("Shared disks", default=(), added=True)


@plan_model
class Application:
    """VMs that move in the same wave. In their names, ``*`` matches any text."""

    name: Name = required("Application", added=True)
    vms: tuple[Text, ...] = optional("VMs", default=(), added=True)
    criticality: Criticality | None = optional("Criticality", added=True)
    pilot: bool | None = optional("Pilot", added=True)


@plan_model
class OldHost:
    """A server that runs some of the VMs today. If it becomes a node, that stores its hardware."""

    name: Name = required("Existing host", added=True)
    model: Text | None = optional("Model", added=True)
    windows_server: Version | None = optional("Windows Server version", added=True)
    processor: Processor | None = optional("Processor", added=True)
    memory_gib: Number | None = optional("Memory", unit="GiB", added=True)
    in_domain: bool | None = optional("Member of the cluster's domain", added=True)
    becomes_node: NodeRef | None = optional("Becomes node", added=True)
    boot_device: BootDevice | None = optional("Boot device", added=True)


@plan_model
class RetiredVm:
    """An appliance, such as vCenter, that runs on the existing hosts until they are erased."""

    name: Name = required("Retired VM", added=True)
    count: CountFromOne | None = optional("Quantity", added=True)
    vcpus: Count | None = optional("vCPUs", added=True)
    memory_gib: Number | None = optional("Memory", unit="GiB", added=True)
    disk_gib: Number | None = optional("Disk size", unit="GiB", added=True)
    guest_os: Text | None = optional("Guest OS", added=True)
    generation: Literal[1, 2] | None = optional("Generation", added=True)
    source: VmSource | None = optional("Source", added=True)


@plan_model
class MigrationChoices:
    method: Method | None = optional("Method", empty="Automatic", added=True)
    applications: tuple[Application, ...] = optional("Applications", default=(), added=True)
    max_vms_per_wave: CountFromOne | None = optional("Maximum VMs per wave", added=True)
    rollback_days: RollbackDays | None = optional("Rollback period", unit="days", added=True)
    vmware_ends_on: Date | None = optional("End of the VMware subscription", added=True)
    hosts: tuple[OldHost, ...] = optional("Existing hosts", default=(), added=True)
    retired_vms: tuple[RetiredVm, ...] = optional("VMs retired with VMware", default=(), added=True)
    migrated_appliances: tuple[Name, ...] = optional(
        "VMware appliances to migrate", default=(), added=True
    )
    confirmed_vms: tuple[Name, ...] = optional(
        "VMs whose migration or retirement is confirmed", default=(), added=True
    )
    setup_hours: SetupHours | None = optional(
        "Preparation of the first wave", unit="hours", added=True
    )
    erase_hours: SetupHours | None = optional("Erasing an existing host", unit="hours", added=True)
    kept_host_wait_days: RollbackDays | None = optional(
        "Business days before a kept host is erased",
        "This applies to a host that is emptied live, unless a rollback period is set.",
        added=True,
    )
