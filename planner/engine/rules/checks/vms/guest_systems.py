"""Rules about the operating systems inside VMs."""

from collections import Counter
from collections.abc import Callable, Iterator

from planner.engine.core.caching import once_per_plan
from planner.engine.core.dates.lifecycle import SUPPORT
from planner.engine.core.editing.assumptions import is_assumed
from planner.engine.core.plan import Plan, at_least
from planner.engine.core.text.formatting import day, format_rounded, join_names, pluralize
from planner.engine.core.text.labels import version_name
from planner.engine.core.workload.guest_os import (
    NT4,
    SERVERS,
    VISTA,
    WINDOWS_7,
    WINDOWS_8,
    WINDOWS_11,
    WINDOWS_2000,
    WINDOWS_2003,
    WINDOWS_2008,
    WINDOWS_2008_R2,
    WINDOWS_2016,
    WINDOWS_2019,
    WINDOWS_2022,
    WINDOWS_2025,
    XP,
    Family,
    GuestOs,
    Numbers,
)
from planner.engine.core.workload.vms import vms_by_guest_system
from planner.engine.rules.base import (
    PACK_DATE,
    Level,
    Problem,
    Unknown,
    rule,
    since,
    until,
    vm_subject,
)
from planner.engine.rules.facts import source
from planner.engine.schema import DynamicMemory, Vm
from planner.engine.schema.fields import Version

# The oldest and newest host versions on which Microsoft supports a Windows guest. Each row applies
# from its guest version up to that of the next row. The pages about hosts before 2016 do not name a
# newest guest.
Hosts = tuple[Version, Version] | None
WINDOWS_GUESTS: dict[Family, dict[Numbers, Hosts]] = {
    "windows_server": {
        WINDOWS_2000: ("2008r2", "2008r2"),
        WINDOWS_2003: ("2008r2", "2012r2"),
        WINDOWS_2008: ("2008r2", "2025"),
        WINDOWS_2022: ("2019", "2025"),
        WINDOWS_2025: ("2022", "2025"),
    },
    "windows": {
        NT4: None,
        XP: ("2008r2", "2012r2"),
        WINDOWS_7: ("2008r2", "2025"),
        WINDOWS_11: ("2019", "2025"),
    },
}
# The oldest release of a Linux distribution that Microsoft's pages name for hosts from 2016 on.
LINUX_GUESTS: dict[Family, Numbers] = {
    "ubuntu": (16, 4),
    "debian": (7,),
    "red_hat": (5, 2),
    "oracle": (6, 4),
    "suse": (11,),
}

# The maximum number of vCPUs for a Windows guest (LIM-44). Each row applies from its version up to
# that of the next row.
MAX_VCPUS: dict[Family, dict[Numbers, int]] = {
    "windows_server": {
        WINDOWS_2008: 8,
        WINDOWS_2008_R2: 64,
        WINDOWS_2016: 240,
        WINDOWS_2022: 1024,
        WINDOWS_2025: 2048,
    },
    "windows": {VISTA: 2, WINDOWS_7: 4, WINDOWS_8: 32},
}
RHEL_FOR_2019 = (8, 5)  # generation 2 needs 2019 hosts from this release on

# The figures of the Best Practices Analyzer.
MIN_GIB = 0.5
MIN_DYNAMIC_MINIMUM_GIB = 0.25


def _recommended_memory_gib(guest: GuestOs) -> int | None:
    """Return the GiB of memory recommended for a Windows guest OS, or ``None`` if not known."""
    if guest.family == "windows" and VISTA <= guest.version < WINDOWS_11:
        return 1
    if guest.family == "windows_server" and WINDOWS_2008 <= guest.version < WINDOWS_2019:
        return 1 if guest.version >= WINDOWS_2016 else 2
    return None


def is_unlisted_linux(guest: GuestOs) -> bool:
    oldest = LINUX_GUESTS.get(guest.family)
    return oldest is not None and guest.is_before(oldest)


def supported_hosts(guest: GuestOs) -> Hosts:
    """Return the (oldest, newest) Hyper-V host versions that support a Windows guest OS.

    Return ``None`` if no host version supports it. ``guest.version`` must be known.
    """
    rows = WINDOWS_GUESTS[guest.family]
    return rows[max(version for version in rows if version <= guest.version)]


@rule(
    since("2016", Level.UNSUPPORTED),
    title="Guest OS too old for the host",
    why=(
        "Microsoft lists the guest operating systems that Hyper-V supports, and this one is older "
        "than any on the list."
    ),
    remedy="Use a newer guest OS, or keep the VM on an older host.",
    source=source("W-GUESTS"),
    facts=("VM-20",),
)
def too_old_for_host(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each Windows VM whose guest OS is too old for the newest host version in the plan."""
    host = plan.node_versions[-1]
    for guest, os_name, vms in vms_by_guest_system(plan):
        if not guest.is_windows or not guest.version:
            continue
        if hosts := supported_hosts(guest):
            _, newest_host = hosts
            if at_least(newest_host, host):
                continue
        for vm in vms:
            message = (
                f"{vm.name} runs {os_name}, which Hyper-V in {version_name(host)} does not support."
            )
            yield Problem(vm_subject(vm), message, host, names_version=True)


@rule(
    until("2019", Level.RISK),
    title="Guest OS too new for the host",
    why=(
        "Microsoft supports recent guest operating systems only on recent hosts. For example, a "
        "Windows Server 2025 guest requires a host that runs Windows Server 2022 or later."
    ),
    remedy="Use a later Windows Server version on the nodes, or use an earlier guest OS.",
    source=source("W-GUESTS"),
    more_sources=(source("W-RHEL"),),
    facts=("VM-20",),
)
def too_new_for_host(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each VM whose guest OS is too new for the oldest host version in the plan."""
    host = plan.oldest_version
    for guest, os_name, vms in vms_by_guest_system(plan):
        if guest.family == "red_hat" and guest.version >= RHEL_FOR_2019:
            yield from _red_hat_too_new(host, os_name, vms)
        elif guest.is_windows and guest.version:
            yield from _windows_too_new(host, guest, os_name, vms)


def _red_hat_too_new(host: Version, os_name: str, vms: list[Vm]) -> Iterator[Problem]:
    if at_least(host, "2019"):
        return
    for vm in vms:
        if vm.generation == 2:
            message = (
                f"{vm.name} runs {os_name} as a generation 2 VM, which requires "
                f"{version_name('2019')} or later on the nodes."
            )
            yield Problem(vm_subject(vm), message, host)


def _windows_too_new(
    host: Version, guest: GuestOs, os_name: str, vms: list[Vm]
) -> Iterator[Problem]:
    hosts = supported_hosts(guest)
    if hosts is None:  # The guest is too old for any host.
        return
    oldest_host, _ = hosts
    if at_least(host, oldest_host):
        return
    for vm in vms:
        message = (
            f"{vm.name} runs {os_name}, which requires {version_name(oldest_host)} or later on "
            "the nodes."
        )
        yield Problem(vm_subject(vm), message, host)


@rule(
    since("2016", Level.ADVICE),
    title="Linux version not listed as a supported guest",
    why=(
        "Microsoft's lists of supported Linux guests do not include this version, so they do not "
        "say which Hyper-V features work in the VM."
    ),
    remedy="Use a later Linux version, or test the planned version on the host first.",
    source=source("W-UBUNTU"),
    more_sources=(source("W-RHEL"), source("W-DEBIAN"), source("W-ORACLE"), source("W-SUSE")),
    facts=("VM-21",),
)
def old_linux(plan: Plan) -> Iterator[Problem | Unknown]:
    for guest, os_name, vms in vms_by_guest_system(plan):
        if is_unlisted_linux(guest):
            for vm in vms:
                message = (
                    f"{vm.name} runs {os_name}, which Microsoft does not list as a supported guest "
                    "OS for this host."
                )
                yield Problem(vm_subject(vm), message)


STAYS_OUT = (
    "must stay out of processor compatibility mode, so it might not live migrate between nodes "
    "with different processors"
)


def _check_compatibility_mode(
    plan: Plan,
    is_affected: Callable[[GuestOs], bool],
    generation: int | None = None,
    effect: str = STAYS_OUT,
) -> Iterator[Problem | Unknown]:
    """Report each VM that may not start because processor compatibility mode is on.

    ``is_affected`` is a predicate that selects the affected guest operating systems. If
    ``generation`` is given, only VMs of that generation count. Report an open question if the mode
    is not set.
    """
    setting = plan.live_migration.processor_compatibility
    if setting is False:
        return
    for guest, os_name, vms in vms_by_guest_system(plan):
        if not is_affected(guest):
            continue
        for vm in vms:
            if generation is not None and vm.generation != generation:
                continue
            if setting is None:
                yield Unknown("live_migration", "processor_compatibility")
                return
            yield Problem(vm_subject(vm), f"{vm.name} ({os_name}) {effect}.")


@rule(
    {"2022": Level.RISK},
    title="Ubuntu might not start in processor compatibility mode",
    why=(
        "On Windows Server 2022, a generation 2 Ubuntu VM might fail to boot with the error "
        "“can't allocate initrd”."
    ),
    remedy=(
        "Create the Ubuntu VM as a generation 1 VM, or disable processor compatibility mode for it."
    ),
    source=source("G-UBUNTU"),
    source_note=(
        "This rule is based on an issue that was reported to Microsoft's documentation team. "
        "However, Microsoft's Ubuntu page says to enable processor compatibility mode for live "
        "migration of generation 2 VMs."
    ),
    facts=("VM-27",),
)
def ubuntu_with_processor_compatibility(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each generation 2 Ubuntu VM if processor compatibility mode is on."""
    effect = "might not start because processor compatibility mode is on"
    return _check_compatibility_mode(plan, lambda guest: guest.family == "ubuntu", 2, effect)


@rule(
    {"2019": Level.RISK, "2022": Level.RISK},
    title="Windows guest cannot use processor compatibility mode",
    why=(
        "Windows 11 and Windows Server 2025 need the POPCNT and SSE4.2 instructions to install and "
        "boot. Except in a Windows Server 2025 cluster, the VM gets these instructions only if "
        "processor compatibility mode is off."
    ),
    remedy=(
        "Leave the mode off for the VM, and shut the VM down to move it between nodes with "
        "different processors. Alternatively, use Windows Server 2025."
    ),
    source=source("PRACTICE"),
    more_sources=(source("W-GUESTS"),),
    source_note=(
        "The article gives this advice for Windows 11 on Windows Server 2022 hosts. This rule also "
        "applies it to Windows Server 2019 hosts and Windows Server 2025 guests."
    ),
    facts=("VM-22",),
)
def windows_11_with_processor_compatibility(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each Windows 11 or Server 2025 VM if processor compatibility mode is on."""
    return _check_compatibility_mode(plan, lambda guest: guest.is_windows and guest.needs_sse42)


@rule(
    until("2022", Level.RISK),
    title="Linux guest cannot use processor compatibility mode",
    why=(
        "RHEL 9, SLES 16 and their later versions need the POPCNT and SSE4.2 instructions, which "
        "processor compatibility mode hides before Windows Server 2025."
    ),
    remedy=(
        "Leave the mode off for the VM, and shut the VM down to move it between nodes with "
        "different processors. Alternatively, use Windows Server 2025."
    ),
    source=source("DERIVED"),
    more_sources=(source("X-RHEL10"), source("X-RHEL9"), source("W-GUESTS")),
    source_note=(
        "The rule combines Red Hat's processor requirements with what compatibility mode hides "
        "from Windows 11 guests. It also reports rebuilds such as Rocky Linux and Oracle Linux. "
        "SUSE's “Key Differences Between SUSE Linux Enterprise 15 and 16” gives the same "
        "requirement for SLES 16."
    ),
    facts=("VM-25",),
)
def red_hat_with_processor_compatibility(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each Linux VM that needs SSE4.2 if compatibility mode is on."""
    return _check_compatibility_mode(plan, lambda guest: guest.needs_sse42 and not guest.is_windows)


@rule(
    Level.UNSUPPORTED,
    title="More vCPUs than the guest OS supports",
    why=(
        "Each Windows version has its own vCPU limit, which applies even if the host allows more. "
        "For example, Windows 11 supports up to 32 vCPUs."
    ),
    remedy="Give the VM no more vCPUs than its guest OS supports, or use a newer guest OS.",
    source=source("W-GUESTS"),
    more_sources=(source("W-BPA-VISTA"), source("W-CLIENTGUESTS")),
    facts=("LIM-44",),
)
def too_many_vcpus(plan: Plan) -> Iterator[Problem | Unknown]:
    for guest, os_name, vms in vms_by_guest_system(plan):
        limits = MAX_VCPUS.get(guest.family, {})
        older = [version for version in limits if version <= guest.version]
        if not older:
            continue
        max_vcpus = limits[max(older)]
        for vm in vms:
            if (vm.vcpus or 0) > max_vcpus:
                message = (
                    f"{vm.name} has {vm.vcpus} vCPUs, but {os_name} supports a maximum of "
                    f"{max_vcpus:,}."
                )
                yield Problem(vm_subject(vm), message)


@once_per_plan
def _low_memory_candidates(plan: Plan) -> list[tuple[str, Vm, float]]:
    """Return (guest OS name, VM, recommended GiB) for each VM that may have too little memory."""
    candidates: list[tuple[str, Vm, float]] = []
    for guest, os_name, vms in vms_by_guest_system(plan):
        recommended_gib = _recommended_memory_gib(guest)
        if recommended_gib is None:
            continue
        for vm in vms:
            if vm.dynamic_memory is not None or (vm.memory_gib and vm.memory_gib < recommended_gib):
                candidates.append((os_name, vm, recommended_gib))
    return candidates


def _has_minimum_memory(vm: Vm) -> bool:
    """Return whether the VM's startup, minimum and maximum memory are enough to run Windows.

    Values that are not set are ignored.
    """
    bounds = vm.dynamic_memory or DynamicMemory()
    needed = (
        (vm.memory_gib, MIN_GIB),
        (bounds.maximum_gib, MIN_GIB),
        (bounds.minimum_gib, MIN_DYNAMIC_MINIMUM_GIB),
    )
    return all(gib is None or gib >= required_gib for gib, required_gib in needed)


def _format_memory(vm: Vm) -> str:
    """Return the VM's memory in GiB as text: ``0.4``, or ``0.1 to 4`` with Dynamic Memory."""
    bounds = vm.dynamic_memory or DynamicMemory()
    settings = (vm.memory_gib, bounds.minimum_gib, bounds.maximum_gib)
    sizes = [gib for gib in settings if gib is not None]
    if min(sizes) == max(sizes):
        return format_rounded(sizes[0])
    return f"{format_rounded(min(sizes))} to {format_rounded(max(sizes))}"


def _max_memory_gib(vm: Vm) -> float:
    """Return the most memory in GiB that the VM can get, or 0 if no value is set."""
    bounds = vm.dynamic_memory or DynamicMemory()
    return max(vm.memory_gib or 0, bounds.maximum_gib or 0)


@rule(
    Level.RISK,
    title="Insufficient memory for the guest OS",
    why=(
        "With less than 512 MiB of memory, or a Dynamic Memory minimum below 256 MiB, Windows "
        "might run unreliably or not at all."
    ),
    remedy="Set “Memory” to at least 0.5 GiB and “Minimum memory” to at least 0.25 GiB.",
    source=source("PRACTICE"),
    source_note=(
        "The Hyper-V Best Practices Analyzer uses these figures for Windows Server 2012 R2 with "
        "Dynamic Memory. Applying them to other Windows versions and to static memory is field "
        "practice."
    ),
)
def too_little_memory(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each VM with less memory than its Windows guest OS requires.

    Other rules report open questions for missing values.
    """
    for os_name, vm, _ in _low_memory_candidates(plan):
        if not _has_minimum_memory(vm):
            message = (
                f"{vm.name} has {_format_memory(vm)} GiB of memory, which is not enough for "
                f"{os_name}."
            )
            yield Problem(vm_subject(vm), message)


@rule(
    Level.ADVICE,
    title="Less memory than recommended for the guest OS",
    why=(
        "A VM can start with less than the recommended amount of memory, but its applications slow "
        "down when Windows has to use the page file."
    ),
    remedy="Increase the VM's memory, unless its workload is light.",
    source=source("PRACTICE"),
    source_note=(
        "The Hyper-V Best Practices Analyzer recommends 2 GB for Windows Server 2012 R2 with "
        "Dynamic Memory. This rule also covers static memory. It uses 1 GiB for Windows 10 and "
        "earlier clients and for Windows Server 2016, although Desktop Experience needs 2 GB, "
        "because a plan does not record a guest's installation option."
    ),
)
def less_memory_than_advised(plan: Plan) -> Iterator[Problem | Unknown]:
    for os_name, vm, recommended_gib in _low_memory_candidates(plan):
        max_gib = _max_memory_gib(vm)
        if 0 < max_gib < recommended_gib and _has_minimum_memory(vm):
            vm_size = f"{vm.name} has {format_rounded(max_gib)} GiB of memory"
            message = f"{vm_size}, but {recommended_gib} GiB is recommended for {os_name}."
            yield Problem(vm_subject(vm), message)


@once_per_plan
def _count_windows_servers(plan: Plan) -> Counter[Numbers]:
    """Count the VMs by Windows Server version, except those whose guest OS is only assumed."""
    counts = Counter[Numbers]()
    for guest, _, vms in vms_by_guest_system(plan):
        if guest.family != "windows_server" or not guest.version:
            continue
        for vm in vms:
            if not is_assumed(plan, "vms", vm.name, "guest_os"):
                counts[guest.version] += vm.count
    return counts


@rule(
    Level.ADVICE,
    title="Guest OS at the end of support",
    why=(
        "After support ends, vulnerabilities inside a VM remain unpatched, even if its host is up "
        "to date."
    ),
    remedy="Upgrade or replace these VMs, or buy Extended Security Updates while they are offered.",
    source=source("PRACTICE"),
    more_sources=(source("W-RELEASES"), source("W-ESU")),
    source_note="The pages give the dates. Warning one year in advance is field practice.",
    facts=("LIFE-08",),
    applies=lambda plan: bool(_count_windows_servers(plan)),
)
def end_of_support(plan: Plan, today: str = PACK_DATE) -> Iterator[Problem | Unknown]:
    """Count the Windows Server guests whose support has ended or ends within a year."""
    counts = _count_windows_servers(plan)
    ended = Counter[str]()
    for kernel, count in counts.items():
        if kernel <= WINDOWS_2008:
            ended["Windows Server 2008 or earlier"] += count
    sentences = []
    for version, support in SUPPORT.items():
        count = counts[SERVERS[version]]
        if count and support.extended < today:
            ended[version_name(version)] = count
        elif count and support.last_year <= today:
            vms = f"{pluralize(count, 'VM')} ({version_name(version)})"
            sentences.append(f"Support ends on {day(support.extended)} for the guest OS of {vms}.")
    if ended:
        vms = f"{pluralize(ended.total(), 'VM')} ({join_names(ended)})"
        sentences.insert(0, f"Support has ended for the guest OS of {vms}.")
    if sentences:
        yield Problem("vms", " ".join(sentences))
