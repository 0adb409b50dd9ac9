"""Rules about VMs: version limits, generation, virtual TPM and dependence on a single host."""

from collections.abc import Callable, Iterable, Iterator

from planner.engine.analysis.placement.start_order import circular_dependencies
from planner.engine.core.hardware.hosted_arrays import storage_vms
from planner.engine.core.plan import Plan, at_least
from planner.engine.core.text.formatting import format_rounded, join_names, pluralize
from planner.engine.core.text.labels import version_name
from planner.engine.core.workload.guest_os import (
    WINDOWS_8,
    WINDOWS_11,
    Family,
    GuestOs,
    Numbers,
    parse_guest_os,
)
from planner.engine.core.workload.host_devices import has_assigned_device, local_drives
from planner.engine.core.workload.vms import (
    clustered_vms,
    is_outdated,
    vms_by_guest,
    vms_by_guest_system,
    vms_by_owners,
    vms_of_generation_1,
)
from planner.engine.rules.base import Level, Problem, Unknown, rule, since, until, vm_subject
from planner.engine.rules.facts import source
from planner.engine.rules.vm_limits import (
    MEMORY_GIB,
    NICS,
    VCPUS,
    check_vm_limit,
    smallest_limit,
    vms_near_a_limit,
)
from planner.engine.schema import Vm

MAX_NAME_LENGTH = 100  # VM-29

# The first release of each Linux distribution that boots in a generation 2 VM.
LINUX_ON_GENERATION_2: dict[Family, Numbers] = {
    "red_hat": (6,),
    "debian": (8,),
    "suse": (12,),
    "ubuntu": (14,),
}


def is_old_or_32_bit(guest: GuestOs) -> bool:
    """Return whether the guest OS is 32-bit or predates Windows 8 and Server 2012 (VM-02)."""
    return guest.is_32_bit or (guest.is_windows and guest.is_before(WINDOWS_8))


def is_too_old_for_generation_2(guest: GuestOs) -> bool:
    return is_old_or_32_bit(guest) or guest.is_before(LINUX_ON_GENERATION_2.get(guest.family, ()))


@rule(
    Level.BLOCKER,
    title="VM has too many vCPUs",
    why=(
        "Hyper-V limits the number of vCPUs in a VM based on the VM's generation and the host's "
        "Windows Server version."
    ),
    remedy=(
        "Give the VM fewer vCPUs, or use a later Windows Server version. In Windows Server 2016 "
        "or later, generation 2 VMs have a higher limit."
    ),
    source=source("W-MAX"),
    more_sources=(source("T-JJ680093"), source("T-EE405267")),
    facts=("LIM-09", "LIM-10"),
)
def too_many_vcpus(plan: Plan) -> Iterator[Problem | Unknown]:
    lowest_limit = smallest_limit(plan, VCPUS)
    for vm in vms_near_a_limit(plan):
        if vm.vcpus is None:
            yield Unknown(vm_subject(vm), "vcpus")
        elif vm.vcpus > lowest_limit:
            yield from check_vm_limit(plan, vm, vm.vcpus, VCPUS, pluralize(vm.vcpus, "vCPU"))


@rule(
    Level.BLOCKER,
    title="VM has too much memory",
    why=(
        "Hyper-V limits a VM's memory based on the VM's generation and the host's Windows Server "
        "version."
    ),
    remedy=(
        "Reduce the VM's memory, or use a later Windows Server version. In Windows Server 2016 "
        "or later, generation 2 VMs have a higher limit."
    ),
    source=source("W-MAX"),
    more_sources=(source("T-JJ680093"), source("T-EE405267")),
    source_note=(
        "Sources differ on the limit for generation 2 VMs on Windows Server 2022. Microsoft's "
        "current page states 240 TiB, and an older page states 12 TiB."
    ),
    facts=("LIM-11", "LIM-12"),
)
def too_much_memory(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each VM whose startup memory or Dynamic Memory maximum exceeds the Hyper-V limit."""
    lowest_limit = smallest_limit(plan, MEMORY_GIB)
    for vm in vms_near_a_limit(plan):
        peak_gib = vm.memory_gib
        if peak_gib is None:
            yield Unknown(vm_subject(vm), "memory_gib")
            continue
        if vm.dynamic_memory is not None:
            peak_gib = max(peak_gib, vm.dynamic_memory.maximum_gib or 0)
        if peak_gib > lowest_limit:
            yield from check_vm_limit(
                plan, vm, peak_gib, MEMORY_GIB, f"{format_rounded(peak_gib)} GiB of memory", " GiB"
            )


@rule(
    Level.BLOCKER,
    title="VM has too many NICs",
    why=(
        "Hyper-V limits the number of virtual NICs based on the VM's generation and the host's "
        "Windows Server version."
    ),
    remedy="Use fewer virtual NICs, for example by configuring VLANs in the guest OS.",
    source=source("W-MAX"),
    more_sources=(source("W-PLANSC"), source("T-JJ680093"), source("T-EE405267")),
    source_note=(
        "Microsoft's pages differ on Windows Server 2019 or later. The 2025 page allows 12 NICs in "
        "a generation 1 VM, and the 2024 page allows 68. The rule uses the higher limit so that it "
        "does not block a VM that might work."
    ),
    facts=("LIM-18", "LIM-19"),
)
def too_many_nics(plan: Plan) -> Iterator[Problem | Unknown]:
    lowest_limit = smallest_limit(plan, NICS)
    for vm in vms_near_a_limit(plan):
        if len(vm.nics) > lowest_limit:
            yield from check_vm_limit(plan, vm, len(vm.nics), NICS, f"{len(vm.nics)} NICs")


@rule(
    until("2012", Level.BLOCKER),
    title="Generation 2 VMs not supported by the hosts",
    why="Versions earlier than Windows Server 2012 R2 support only generation 1 VMs.",
    remedy="Use generation 1. An existing UEFI guest must first be converted to boot from BIOS.",
    source=source("B-GEN2"),
    facts=("VM-01",),
)
def generation_2_too_early(plan: Plan) -> Iterator[Problem | Unknown]:
    for vm in _of_generation(2, plan.vms):
        message = f"{vm.name} is a generation 2 VM, which requires Windows Server 2012 R2 or later."
        yield Problem(vm_subject(vm), message, plan.oldest_version)


@rule(
    since("2012r2", Level.BLOCKER),
    title="Guest OS not supported in generation 2 VMs",
    why=(
        "Generation 2 VMs require a 64-bit guest OS, which must be Windows 8 or later, Windows "
        "Server 2012 or later, or a recent Linux distribution."
    ),
    remedy=(
        "Upgrade the guest OS, or use generation 1. An existing UEFI guest must be converted to "
        "boot from BIOS before it can run in generation 1."
    ),
    source=source("W-GEN"),
    facts=("VM-02",),
)
def guest_too_old_for_generation_2(plan: Plan) -> Iterator[Problem | Unknown]:
    for vm in _of_generation(None, plan.vms):
        yield Unknown(vm_subject(vm), "generation")
    for vm in _of_generation(2, vms_by_guest(plan).get(None, [])):
        yield Unknown(vm_subject(vm), "guest_os")
    for guest, os_name, vms in vms_by_guest_system(plan):
        if is_too_old_for_generation_2(guest):
            for vm in _of_generation(2, vms):
                yield Problem(
                    vm_subject(vm),
                    f"{vm.name} runs {os_name}, which cannot boot in a generation 2 VM.",
                )


def _of_generation(generation: int | None, vms: Iterable[Vm]) -> list[Vm]:
    return [vm for vm in vms if vm.generation == generation]


@rule(
    since("2016", Level.BLOCKER),
    title="Windows 11 in a generation 1 VM",
    why="Windows 11 requires a generation 2 VM with Secure Boot and a TPM.",
    remedy="Create the VM as generation 2.",
    source=source("W-WIN11"),
    facts=("VM-04",),
)
def windows_11_on_generation_1(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each generation 1 VM that runs Windows 11.

    This rule reports no open questions.
    """
    yield from _on_generation_1(plan, needs_tpm)


def needs_tpm(guest: GuestOs) -> bool:
    """Return whether the guest OS is Windows 11 or later, which requires a TPM (VM-04)."""
    return guest.family == "windows" and guest.version >= WINDOWS_11


def _is_modern(guest: GuestOs) -> bool:
    """Return whether generation 2 is recommended but not required for this Windows guest OS."""
    is_recent_windows = guest.is_windows and guest.version >= WINDOWS_8
    return is_recent_windows and not guest.is_32_bit and not needs_tpm(guest)


def _on_generation_1(plan: Plan, is_affected: Callable[[GuestOs], bool]) -> Iterator[Problem]:
    if vms_of_generation_1(plan):
        for guest, os_name, vms in vms_by_guest_system(plan):
            if is_affected(guest):
                for vm in _of_generation(1, vms):
                    yield Problem(vm_subject(vm), f"{vm.name} runs {os_name} in a generation 1 VM.")


@rule(
    since("2016", Level.BLOCKER),
    title="Windows 11 without a virtual TPM",
    why="Windows 11 cannot be installed without a TPM.",
    remedy="Enable the virtual TPM in the VM.",
    source=source("W-WIN11"),
    facts=("VM-04",),
)
def no_virtual_tpm(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each Windows 11 VM whose virtual TPM is turned off.

    If the setting is missing, the VM gets a virtual TPM by default.
    """
    for guest, os_name, vms in vms_by_guest_system(plan):
        if needs_tpm(guest):
            for vm in vms:
                if vm.virtual_tpm is False:
                    yield Problem(
                        vm_subject(vm), f"{vm.name} runs {os_name} but does not have a virtual TPM."
                    )


@rule(
    Level.BLOCKER,
    title="Virtual TPM not available for the VM",
    why="Only generation 2 VMs on Windows Server 2016 or later can have a virtual TPM.",
    remedy="Use a generation 2 VM on Windows Server 2016 or later, or set “Virtual TPM” to No.",
    source=source("W-VMSEC"),
    more_sources=(source("W-HV16"),),
    facts=("VM-08",),
)
def virtual_tpm_not_available(plan: Plan) -> Iterator[Problem | Unknown]:
    too_early = not at_least(plan.oldest_version, "2016")
    for vm in plan.vms:
        if vm.virtual_tpm and (too_early or vm.generation == 1):
            reason = version_name(plan.oldest_version) if too_early else "a generation 1 VM"
            message = f"{vm.name} has a virtual TPM, which {reason} does not support."
            yield Problem(vm_subject(vm), message, plan.oldest_version)


@rule(
    since("2016", Level.RISK),
    title="Virtual TPM requires certificates on every node",
    why=(
        "A VM with a virtual TPM might not start on another node unless the VM's key protector "
        "authorizes that node."
    ),
    remedy="Copy the guardian certificates and their private keys to every node.",
    source=source("W-VMSEC"),
    more_sources=(source("B-VTPM"),),
    facts=("VM-23",),
    applies=lambda plan: len(plan.nodes) > 1,
)
def virtual_tpm_tied_to_host(plan: Plan) -> Iterator[Problem | Unknown]:
    for vm in clustered_vms(plan):
        has_default_tpm = vm.virtual_tpm is None and needs_tpm(parse_guest_os(vm.guest_os or ""))
        if vm.virtual_tpm or has_default_tpm:
            message = (
                f"{vm.name} has a virtual TPM, so the VM can start only on nodes that have its "
                "guardian certificates."
            )
            yield Problem(vm_subject(vm), message)


@rule(
    since("2012r2", Level.ADVICE),
    title="Generation 1 VM that could use generation 2",
    why=(
        "Microsoft recommends generation 2 VMs, which offer Secure Boot and larger boot volumes. "
        "You cannot change a VM's generation after you create it."
    ),
    remedy=(
        "Use generation 2 for a new VM. Keep generation 1 for a migrated VM or a prebuilt virtual "
        "disk that boots with BIOS firmware."
    ),
    source=source("W-GEN"),
    facts=("VM-03",),
)
def old_generation(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each generation 1 VM for whose guest OS generation 2 is recommended.

    This rule reports no open questions. A VM that is migrated from VMware keeps the generation that
    matches its firmware, so there is nothing to recommend.
    """
    if not plan.is_vmware_migration:
        yield from _on_generation_1(plan, _is_modern)


@rule(
    Level.RISK,
    title="Clustered VM tied to one host",
    why=(
        "A VM cannot fail over or be live migrated if it depends on a device or file that is "
        "available on only one host."
    ),
    remedy=(
        "Move the VM's files to cluster storage, and disconnect any local ISO images or host "
        "devices."
    ),
    source=source("DERIVED"),
    facts=("LM-14", "LM-15", "VM-09"),
)
def local_device(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each highly available VM that depends on a drive or file on a single host.

    Assigned devices, such as a GPU, have their own rule.
    """
    for vm in plan.vms:
        if vm.local_device is not None and vm.highly_available and not has_assigned_device(vm):
            drives = local_drives(vm.local_device)
            dependency = "local storage" if drives else "a local device or file"
            message = (
                f"{vm.name} cannot fail over because it uses {dependency} "
                f"({drives or vm.local_device})."
            )
            yield Problem(vm_subject(vm), message)


@rule(
    Level.RISK,
    title="Clustered VM with only one possible owner",
    why="If the VM's only possible owner fails, the VM cannot restart on another node.",
    remedy="Add nodes to the VM's possible owners, or allow it to run on all nodes.",
    source=source("DERIVED"),
    facts=("LM-13",),
    applies=lambda plan: len(plan.nodes) > 1,
)
def single_owner(plan: Plan) -> Iterator[Problem | Unknown]:
    for owners, vms in vms_by_owners(plan).items():
        if len(owners) == 1:
            for vm in vms:
                if vm.highly_available:
                    yield Problem(vm_subject(vm), f"{vm.name} can run only on {owners[0]}.")


@rule(
    Level.ADVICE,
    title="VM not highly available",
    why="If the VM's host fails, the VM does not restart on another node.",
    remedy="If the VM must fail over, store it on cluster storage and add it as a clustered role.",
    source=source("PRACTICE"),
)
def not_highly_available(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each VM that is not a clustered role.

    Domain controllers are exempt because running outside the cluster lets them start before it.
    So are the VMs that run the cluster's storage.
    """
    if len(clustered_vms(plan)) < len(plan.vms):
        for vm in plan.vms:
            is_exempt = "domain_controller" in vm.roles or vm.name in storage_vms(plan)
            if not vm.highly_available and not is_exempt:
                yield Problem(vm_subject(vm), f"{vm.name} is not highly available.")


@rule(
    since("2016", Level.ADVICE),
    title="Circular VM dependency",
    why="The cluster cannot determine a startup order for VMs that depend on each other.",
    remedy=(
        "To break the circular dependency, edit one of the VMs and remove the entry in “Depends "
        "on” that causes it."
    ),
    source=source("DERIVED"),
    facts=("OPS-03",),
)
def wait_for_each_other(plan: Plan) -> Iterator[Problem | Unknown]:
    for cycle in circular_dependencies(plan):
        if len(cycle) == 1:
            yield Problem("vms", f"{cycle[0]} depends on itself.")
        else:
            yield Problem("vms", f"{join_names(cycle)} depend on each other.")


@rule(
    {"2016": Level.ADVICE, "2019": Level.ADVICE},
    title="VM configuration version below 8.0",
    why=(
        "Such a VM may fail to resume from a saved state on recent processors, and by default "
        "lacks the processor features that mitigate CVE-2017-5715."
    ),
    remedy="Shut down each of these VMs, run Update-VMVersion and start it again.",
    source=source("B-VMVER"),
    facts=("VM-28",),
    applies=lambda plan: at_least(plan.oldest_version, "2016"),
)
def old_configuration_version(plan: Plan) -> Iterator[Problem | Unknown]:
    if names := [vm.name for vm in plan.vms if is_outdated(vm)]:
        verb = "has" if len(names) == 1 else "have"
        yield Problem("vms", f"{join_names(names)} {verb} a configuration version below 8.0.")


@rule(
    Level.BLOCKER,
    title="VM name too long",
    why=f"Hyper-V cannot create a VM whose name has more than {MAX_NAME_LENGTH} characters.",
    remedy="Shorten the VM's name.",
    source=source("G-VMNAME"),
    facts=("VM-29",),
)
def name_too_long(plan: Plan) -> Iterator[Problem | Unknown]:
    for vm in plan.vms:
        name = vm.name if vm.count == 1 else f"{vm.name}-{vm.count}"
        if len(name) > MAX_NAME_LENGTH:
            message = (
                f"The name {name} has {len(name)} characters, but the limit is {MAX_NAME_LENGTH}."
            )
            yield Problem(vm_subject(vm), message)
