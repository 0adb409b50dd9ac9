"""Detects applications in VMs and records which Hyper-V features each one supports.

Rules and build steps share this table. Live migration is supported for all of the applications. An
application is detected from a VM's roles, or if its guest OS or name spells the application out. An
abbreviation such as EX01 is not enough.
"""

import re
from collections.abc import Iterator, Mapping
from dataclasses import dataclass

from planner.engine.core.caching import once_per_plan
from planner.engine.core.plan import Plan
from planner.engine.schema import Vm

Support = bool | None  # None where Microsoft makes no statement


@dataclass(frozen=True, slots=True, kw_only=True)
class Application:
    """Microsoft's support statements for VMs that run one application.

    ``name`` is worded to follow the verb "runs". ``replica`` is support for Hyper-V Replica, and
    ``write_order`` means that it must keep all disks consistent with each other. ``copied_storage``
    is support for replicating the underlying array or volume. ``growing_disks`` is support for
    dynamically expanding disks on an SMB share. With ``cold_boot``, the VM must never resume from a
    saved state. ``host_time`` is whether the VM may synchronize its time with the host.
    ``vcpus_per_core`` is the highest ratio allowed on its hosts.

    An application that ``copies_itself`` needs no other replication to a second site. ``own_copy``
    describes its counterpart at that site, and ``backup`` says how to back it up.
    """

    name: str
    dynamic_memory: Support = None
    growing_disks: Support = None
    checkpoints: Support = None
    replica: Support = None
    copied_storage: Support = None
    cold_boot: bool = False
    host_time: bool = True
    vcpus_per_core: int | None = None
    write_order: bool = False
    copies_itself: bool = False
    own_copy: str = ""
    backup: str = ""


APPLICATIONS: Mapping[str, Application] = {
    "exchange": Application(  # APP-01 to APP-03
        name="Exchange Server",
        dynamic_memory=False,
        growing_disks=False,
        checkpoints=False,
        cold_boot=True,
        vcpus_per_core=2,
        copies_itself=True,
        own_copy="a database availability group member",
    ),
    "sql_server": Application(  # APP-04, APP-05
        name="SQL Server",
        dynamic_memory=True,
        replica=True,
        write_order=True,
        own_copy="log shipping",
    ),
    "sql_cluster": Application(
        name="a SQL Server availability group or cluster",
        dynamic_memory=True,
        replica=False,
        copies_itself=True,
        own_copy="an availability group replica",
        backup=(  # HVS-47
            "Back up any shared disks from inside the guests, because a host-level backup fails "
            "for a VHD Set that they use as a CSV"
        ),
    ),
    "sharepoint": Application(  # APP-06 to APP-09
        name="SharePoint",
        dynamic_memory=False,
        checkpoints=False,
        replica=False,
        copied_storage=False,
        own_copy="a second farm",
        backup=(
            "Shut down all servers in the farm before backing up their VMs, or take an in-guest "
            "farm backup"
        ),
    ),
    "domain_controller": Application(  # APP-10 to APP-14
        name="a domain controller",
        checkpoints=False,
        replica=True,
        host_time=False,
        copies_itself=True,
        own_copy="another domain controller",
        backup="Take an in-guest system state backup",
    ),
    "remote_desktop": Application(
        name="Remote Desktop sessions",
        own_copy="additional session hosts",
    ),
}

_SQL = r"(?<![a-z])(?:ms ?)?sql ?(?:server|20\d\d)"
_CLUSTERED = r"availability group|always ?on|failover cluster instance|(?<![a-z])fci(?![a-z])"
# Patterns for a guest OS or VM name, after case folding and turning hyphens and underscores into
# spaces.
_WORDS = {
    "exchange": r"(?<![a-z])exchange ?(?:server|se(?![a-z])|20\d\d)|(?:microsoft|ms) ?exchange",
    "sql_cluster": rf"{_SQL}.*(?:{_CLUSTERED})|(?:{_CLUSTERED}).*{_SQL}",
    "sql_server": _SQL,
    "sharepoint": r"(?<![a-z])sharepoint",
    "domain_controller": r"domain ?controller",
    "remote_desktop": r"remote ?desktop ?session ?host",
}
# In a guest OS, "Exchange" means Exchange Server. In a VM name, it may mean something else, such as
# a file exchange.
_IN_GUEST_OS = {**_WORDS, "exchange": r"(?<![a-z])exchange(?![a-z])"}
_IN_NAME = {
    **_WORDS,
    "exchange": rf"{_WORDS['exchange']}"
    r"|^exchange(?: ?(?:mbx|mailbox|edge|cas|dag|node))?(?: ?\d+)?(?: ?[a-z])?$",
}
# Every match contains one of these words, which are much faster to search for than the patterns.
_HINTS = ("exchange", "sql", "sharepoint", "controller", "session")


def _normalize(text: str) -> str:
    return re.sub(r"[-_\s]+", " ", text.casefold())


def _detect_applications(raw_text: str, patterns: Mapping[str, str]) -> tuple[str, ...]:
    """Return the keys of the applications that a guest OS description or VM name mentions.

    ``patterns`` maps each application's key to the regular expression that detects it.
    """
    text = _normalize(raw_text)
    if not any(hint in text for hint in _HINTS):
        return ()
    keys = [key for key, pattern in patterns.items() if re.search(pattern, text)]
    if "sql_cluster" in keys:
        keys.remove("sql_server")  # It matches every SQL Server cluster too.
    return tuple(keys)


@once_per_plan
def vms_by_application(plan: Plan) -> dict[str, list[Vm]]:
    """Return the VMs of each application in the plan, in the order of ``APPLICATIONS``.

    Applications without VMs are left out.
    """
    keys_by_guest_os = {
        guest_os: _detect_applications(guest_os, _IN_GUEST_OS)
        for guest_os in {vm.guest_os for vm in plan.vms}
        if guest_os
    }
    names = "\n".join([vm.name for vm in plan.vms]).casefold()
    names_have_hints = any(hint in names for hint in _HINTS)
    vms_by_key: dict[str, list[Vm]] = {}
    for vm in plan.vms:
        keys = [*vm.roles, *keys_by_guest_os.get(vm.guest_os or "", ())]
        if names_have_hints:
            keys += _detect_applications(vm.name, _IN_NAME)
        for key in dict.fromkeys(keys):
            if key in APPLICATIONS:
                vms_by_key.setdefault(key, []).append(vm)
    return {key: vms_by_key[key] for key in APPLICATIONS if key in vms_by_key}


def applications(plan: Plan) -> Iterator[tuple[Application, list[Vm]]]:
    """Yield each application that the plan's VMs run, together with those VMs."""
    for key, vms in vms_by_application(plan).items():
        yield APPLICATIONS[key], vms


def applications_of(plan: Plan, vm: Vm) -> tuple[Application, ...]:
    return _by_vm(plan).get(vm.name, ())


@once_per_plan
def _by_vm(plan: Plan) -> dict[str, tuple[Application, ...]]:
    applications_by_vm: dict[str, tuple[Application, ...]] = {}
    for application, vms in applications(plan):
        for vm in vms:
            applications_by_vm[vm.name] = (*applications_by_vm.get(vm.name, ()), application)
    return applications_by_vm
