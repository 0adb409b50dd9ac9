"""Rules about the host baseline: system drive, memory dump, power, time, services, roles."""

import re
from collections.abc import Iterator

from planner.engine.core.hardware.hosted_arrays import hosted_arrays
from planner.engine.core.plan import Plan, at_least
from planner.engine.core.text.formatting import join_names
from planner.engine.core.text.labels import version_name
from planner.engine.rules.base import Level, Problem, Unknown, rule, since, until
from planner.engine.rules.facts import source
from planner.engine.rules.queries.backup import is_clustered_backup
from planner.engine.rules.queries.storage import system_drive

OWN_CLOCK = re.compile(
    r"\b(own|local|hardware|internal|cmos|bios|rtc)\b.*\bclocks?\b|^\s*none\W*$", re.IGNORECASE
)
COMMON_CLOCK = re.compile(r"\b(ntp|domain|hierarchy|pdc|gps)\b", re.IGNORECASE)
ON_BLOCK_STORAGE = ("iscsi", "fibre_channel", "sas")


def _has_memory_dump(plan: Plan) -> bool:
    """Return whether the plan specifies which type of memory dump the hosts write.

    If it does not, ``small_memory_dump`` is the only rule that reports an open question about the
    type.
    """
    return plan.host.memory_dump is not None


@rule(
    Level.RISK,
    title="Invalid system drive letter",
    why=(
        "Cluster Shared Volumes are mounted on the system drive, so all nodes must use the same "
        "system drive letter."
    ),
    remedy=(
        "Set “System drive” to the letter of the drive where Windows is installed (for example, "
        "C:). Use the same letter on all nodes."
    ),
    source=source("DERIVED"),
    more_sources=(source("W-CSV"),),
    source_note=(
        "The page requires the same drive letter on all nodes. A plan has one system drive for all "
        "nodes, so the rule checks only that it is a drive letter."
    ),
    facts=("CSV-09",),
)
def unclear_system_drive(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report a system drive that is not set or is not a drive letter followed by a colon."""
    drive = plan.host.system_drive
    if drive is None:
        yield Unknown("host", "system_drive")
    elif system_drive(plan) is None:
        yield Problem("host", f"The system drive is set to “{drive}”, which is not a drive letter.")


@rule(
    Level.ADVICE,
    title="Small memory dump",
    why=(
        "A small memory dump contains so little information that it may not show why a host "
        "crashed."
    ),
    remedy=(
        "Configure an active memory dump, or a kernel memory dump on versions earlier than Windows "
        "Server 2016."
    ),
    source=source("M-SMALLDUMP"),
    facts=("OS-16",),
    origin="test_cluster",
    tests=("SYS-04",),
)
def small_memory_dump(plan: Plan) -> Iterator[Problem | Unknown]:
    if plan.host.memory_dump is None:
        yield Unknown("host", "memory_dump")
    elif plan.host.memory_dump == "small":
        yield Problem("host", "The nodes are configured to write only a small memory dump.")


@rule(
    Level.ADVICE,
    title="Complete memory dump on a Hyper-V host",
    why=(
        "A complete memory dump includes the memory of every VM, and it needs a page file on the "
        "boot drive that is at least as large as the node's memory."
    ),
    remedy=(
        "Configure an active memory dump, or a kernel memory dump on versions earlier than Windows "
        "Server 2016."
    ),
    source=source("M-ACTIVEDUMP"),
    more_sources=(source("M-FULLDUMP"),),
    facts=("OS-16",),
    applies=_has_memory_dump,
)
def complete_memory_dump(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report a problem if the hosts are set to write a complete memory dump after a crash.

    The message includes the largest node's memory size if it is known.
    """
    if plan.host.memory_dump != "complete":
        return
    largest_gib = max((node.memory_gib or 0 for node in plan.nodes), default=0)
    size = (
        f"which is {largest_gib:,.10g} GiB on the largest node"
        if largest_gib
        else "which includes all of a node's memory"
    )
    yield Problem("host", f"The nodes are configured to write a complete memory dump, {size}.")


@rule(
    since("2016", Level.ADVICE),
    title="Memory dump not set to Active",
    why=(
        "An active memory dump is better suited to troubleshooting a Hyper-V host because it "
        "captures the memory of host processes but excludes VM memory."
    ),
    remedy="Configure an active memory dump on every node.",
    source=source("PRACTICE"),
    more_sources=(source("M-ACTIVEDUMP"), source("W-NEWFC")),
    source_note=(
        "The pages describe the active memory dump as useful on Hyper-V hosts, but they do not "
        "advise against kernel or automatic dumps."
    ),
    facts=("OS-16",),
    applies=lambda plan: at_least(plan.oldest_version, "2016") and _has_memory_dump(plan),
)
def memory_dump_without_guests(plan: Plan) -> Iterator[Problem | Unknown]:
    if plan.host.memory_dump in ("kernel", "automatic"):
        yield Problem(
            "host",
            f"The memory dump type is set to {plan.host.memory_dump.capitalize()} instead of "
            "Active.",
        )


@rule(
    until("2012r2", Level.RISK),
    title="Memory dump type not available in this version",
    why=(
        "Active memory dumps require Windows Server 2016 or later, and automatic memory dumps "
        "require Windows Server 2012 or later. An earlier host cannot write the planned type of "
        "dump."
    ),
    remedy="Configure a kernel memory dump on every node.",
    source=source("W-NEWFC"),
    more_sources=(source("M-AUTODUMP"),),
    source_note=(
        "The page on automatic memory dumps names Windows 8, the client counterpart of Windows "
        "Server 2012."
    ),
    facts=("OS-16",),
    applies=lambda plan: not at_least(plan.oldest_version, "2016"),
)
def memory_dump_too_new(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report an active or automatic memory dump on a Windows Server version that lacks it.

    Another rule reports an open question if the dump type is not set.
    """
    dump = plan.host.memory_dump
    version = plan.oldest_version
    too_new = dump == "active" or (dump == "automatic" and not at_least(version, "2012"))
    if too_new:
        message = (
            f"The memory dump type is set to {str(dump).capitalize()}, which is not available in "
            f"{version_name(version)}."
        )
        yield Problem("host", message, version, names_version=True)


@rule(
    Level.ADVICE,
    title="Balanced power plan",
    why=(
        "The Balanced power plan runs the processors at full speed only when the host is busy, so "
        "VMs on a lightly loaded host can respond more slowly."
    ),
    remedy=(
        "Select the High performance power plan in Windows and the high-performance power profile "
        "in the firmware."
    ),
    source=source("W-HVCONFIG"),
    facts=("OS-18",),
)
def balanced_power_plan(plan: Plan) -> Iterator[Problem | Unknown]:
    if plan.host.power_plan is None:
        yield Unknown("host", "power_plan")
    elif plan.host.power_plan == "balanced":
        yield Problem("host", "The nodes use the Balanced power plan.")


@rule(
    Level.RISK,
    title="No common time source",
    why=(
        "By default, Kerberos tolerates a difference of only five minutes between a node's clock "
        "and the domain controller's, so drifting clocks can cause authentication to fail."
    ),
    remedy="Synchronize the nodes' clocks with the domain hierarchy or with a common NTP server.",
    source=source("PRACTICE"),
    more_sources=(source("M-CLOCKSKEW"),),
    source_note=(
        "The page gives the Kerberos tolerance. Using a common time source is field practice."
    ),
    facts=("AD-22", "OPS-18"),
)
def own_clocks(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report a time source that is not set or that leaves each node on its own clock."""
    clock = plan.host.time_source
    if clock is None:
        yield Unknown("host", "time_source")
    elif OWN_CLOCK.search(clock) and not COMMON_CLOCK.search(clock):
        yield Problem(
            "host", f"The time source is set to “{clock}”, so the nodes' clocks can drift apart."
        )


@rule(
    Level.RISK,
    title="Remote Registry service disabled",
    why=(
        "Cluster validation and the cluster creation tools need remote access to the registry on "
        "each node."
    ),
    remedy=(
        "Enable the Remote Registry service on the nodes, and exempt them from any policy that "
        "stops the service."
    ),
    source=source("PRACTICE"),
    source_note=(
        "The Validate Required Services test checks this service, but its documentation does not "
        "list the services by name."
    ),
    tests=("SYS-08",),
)
def remote_registry_off(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report a disabled Remote Registry service, or an open question if the setting is missing."""
    if plan.host.remote_registry is None:
        yield Unknown("host", "remote_registry")
    elif not plan.host.remote_registry:
        yield Problem("host", "The Remote Registry service is disabled on the nodes.")


@rule(
    Level.RISK,
    title="Automount disabled",
    why=(
        "If automount is disabled, the Validate Disk Failover test can fail because a node cannot "
        "bring the test disk online."
    ),
    remedy="Run mountvol /e on every node to enable automount.",
    source=source("PRACTICE"),
    more_sources=(source("S-AUTOMOUNT"),),
    source_note=(
        "The support article describes this failure for Windows Server 2012 and 2012 R2. The rule "
        "applies it to all versions."
    ),
    tests=("STO-07",),
    applies=lambda plan: plan.has_storage(*ON_BLOCK_STORAGE),
)
def automount_off(plan: Plan) -> Iterator[Problem | Unknown]:
    if plan.host.automount is None:
        yield Unknown("host", "automount")
    elif not plan.host.automount:
        yield Problem("host", "The nodes do not mount new volumes automatically.")


@rule(
    Level.ADVICE,
    title="Other roles on the Hyper-V hosts",
    why=(
        "Additional roles can reduce VM performance, especially if they use significant CPU, "
        "memory or I/O, and they increase the host's attack surface."
    ),
    remedy="Move all additional server roles from the nodes to VMs or other servers.",
    source=source("W-HVCONFIG"),
    facts=("OS-11", "LIC-06"),
    origin="bpa",
)
def other_roles(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report server roles that run on the hosts in addition to Hyper-V.

    A clustered backup client is left out because another rule reports it. So is the software of a
    storage array that runs on the nodes, which cannot be moved anywhere else.
    """
    vendors = [array.vendor.casefold() for array in hosted_arrays(plan) if array.vendor]
    roles = [
        role
        for role in plan.host.other_roles
        if not is_clustered_backup(role) and not any(name in role.casefold() for name in vendors)
    ]
    if roles:
        yield Problem(
            "host", f"In addition to Hyper-V, the nodes run the following: {join_names(roles)}."
        )
