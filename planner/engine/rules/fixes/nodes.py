"""Fixes for node settings: names, host baseline, versions, editions and operations."""

import re
from dataclasses import replace
from typing import Any

from planner.engine.analysis.capacity.memory import CSV_CACHE_DEFAULT_MIB
from planner.engine.core.editing.rename_detection import apply_renames
from planner.engine.core.paths import change_part, names_in
from planner.engine.core.plan import Plan, at_least
from planner.engine.core.running.baseline import with_renames_recorded
from planner.engine.rules.checks.capacity.capacity import cache_causes_shortage
from planner.engine.rules.fixes.base import fix, fix_by_value
from planner.engine.rules.fixes.edits import has_finding
from planner.engine.schema import Node

fix_by_value(
    "system-drive-c",
    title="Set the system drive to C:",
    resolves=("host.unclear-system-drive",),
    system_drive="C:",
)
fix_by_value(
    "high-performance",
    title="Set the power plan to High performance",
    resolves=("host.balanced-power-plan",),
    power_plan="high_performance",
)
fix_by_value(
    "remote-registry-on",
    title="Enable the Remote Registry service",
    resolves=("host.remote-registry-off",),
    remote_registry=True,
)
fix_by_value(
    "prestage",
    title="Prestage the CNO",
    resolves=("directory.not-prestaged",),
    prestaged=True,
)
fix_by_value(
    "do-not-prestage",
    title="Do not prestage a CNO",
    resolves=("directory.prestaged-without-domain",),
    prestaged=False,
)
fix_by_value(
    "automount-on",
    title="Enable automount",
    resolves=("host.automount-off",),
    automount=True,
)
fix_by_value(
    "windows-firewall-on",
    title="Enable Windows Firewall",
    resolves=("protection.firewall-off",),
    firewall="windows",
)
fix_by_value(
    "smb-bindings-on",
    title="Enable file sharing on the cluster networks",
    resolves=("protection.smb-unbound",),
    smb_bindings=True,
)
fix_by_value(
    "ntlm-allowed",
    title="Allow NTLM between the nodes",
    resolves=("protection.ntlm-blocked-too-early",),
    ntlm_blocked=False,
)
fix_by_value(
    "antivirus-exclusions",
    title="Add antivirus exclusions for Hyper-V",
    resolves=("protection.antivirus-without-exclusions",),
    antivirus_exclusions=True,
)
fix_by_value(
    "update-by-hand",
    title="Update the nodes manually",
    resolves=(
        "operations.cluster-aware-updating-too-early",
        "operations.cluster-aware-updating-across-domains",
        "operations.cluster-aware-updating-outruns-repair",
    ),
    updating="manual",
)
fix_by_value(
    "back-up-daily",
    title="Set the backup interval to 1 day",
    resolves=("operations.rare-backup",),
    backup_interval_days=1,
)
fix_by_value(
    "host-reserve-by-rule",
    title="Use the default host memory reserve",
    resolves=("reserve.little-for-the-host",),
    host_reserve_gib=None,
)
fix_by_value(
    "tolerate-one-failure",
    title="Tolerate one node failure",
    resolves=("reserve.no-node-may-fail", "reserve.no-node-left"),
    node_failures_to_tolerate=1,
)


INVALID_CHARACTERS = re.compile(r"[^A-Za-z0-9]+")
MAX_NAME_LENGTH = 15


@fix(
    title="Use the recommended memory dump type",
    resolves=(
        "host.small-memory-dump",
        "host.complete-memory-dump",
        "host.memory-dump-without-guests",
        "host.memory-dump-too-new",
    ),
)
def fitting_memory_dump(plan: Plan, subject: str) -> Plan | None:
    """Select an active memory dump on Windows Server 2016 or later, otherwise a kernel dump."""
    dump = "active" if at_least(plan.oldest_version, "2016") else "kernel"
    return change_part(plan, subject, memory_dump=dump)


@fix(
    title="Use the domain as the time source",
    resolves=("host.own-clocks",),
)
def time_from_the_domain(plan: Plan, subject: str) -> Plan | None:
    """Use the domain hierarchy as the time source, which is the default for domain members."""
    if plan.directory.mode not in ("domain", "ad_detached"):
        return None
    return change_part(plan, subject, time_source="Domain hierarchy")


def _without_overrides(plan: Plan, **values: Any) -> Plan | None:
    """Return the plan with the node fields named in ``values`` cleared on every node.

    These fields override plan-wide settings, such as the edition. Return ``None`` if no node has
    any of them set.
    """

    def clear_overrides(node: Node) -> Node:
        overridden = any(getattr(node, name) is not None for name in values)
        return replace(node, **values) if overridden else node

    nodes = tuple(map(clear_overrides, plan.nodes))
    return None if nodes == plan.nodes else replace(plan, nodes=nodes)


@fix(
    title="Use the plan's Windows Server version on all nodes",
    resolves=("platform.mixed-versions", "lifecycle.no-rolling-upgrade"),
)
def one_version(plan: Plan, subject: str) -> Plan | None:
    return _without_overrides(plan, windows_server=None)


@fix(
    title="Use the plan's edition on all nodes",
    resolves=("platform.mixed-editions",),
)
def one_edition(plan: Plan, subject: str) -> Plan | None:
    return _without_overrides(plan, edition=None) if plan.edition else None


@fix(
    title="Use the plan's installation option on all nodes",
    resolves=("platform.mixed-installation-options", "platform.unlike-installation-options"),
)
def one_installation(plan: Plan, subject: str) -> Plan | None:
    return _without_overrides(plan, installation=None) if plan.installation else None


@fix(
    title="Join all nodes to the plan's domain",
    resolves=("membership.several-domains", "membership.several-domains-too-old"),
)
def one_domain(plan: Plan, subject: str) -> Plan | None:
    return _without_overrides(plan, domain=None) if plan.directory.domain else None


@fix(
    title="Use Datacenter edition on all nodes",
    resolves=(
        "platform.azure-edition-on-physical-nodes",
        "platform.storage-spaces-direct-without-datacenter",
    ),
)
def datacenter_edition(plan: Plan, subject: str) -> Plan | None:
    """Use Datacenter edition on all nodes.

    Unlike Azure Edition, it is supported on physical servers. Unlike Standard, it includes Storage
    Spaces Direct.
    """
    fixed_plan = _without_overrides(plan, edition=None) or plan
    fixed_plan = change_part(fixed_plan, "", edition="datacenter") or fixed_plan
    return None if fixed_plan is plan else fixed_plan


@fix(
    title="Restore the default heartbeat settings",
    resolves=(
        "heartbeat.delay-out-of-range",
        "heartbeat.threshold-out-of-range",
        "heartbeat.less-patient-than-default",
    ),
)
def default_heartbeat(plan: Plan, subject: str) -> Plan | None:
    """Reset the heartbeat delays and thresholds to the defaults of the Windows Server version."""
    return change_part(
        plan,
        "cluster/properties",
        same_subnet_delay_ms=None,
        same_subnet_threshold=None,
        cross_subnet_delay_ms=None,
        cross_subnet_threshold=None,
    )


@fix(
    title="Set the CSV cache to 1 GiB",
    resolves=(
        "capacity.csv-cache-too-large",
        "capacity.too-little-memory",
        "capacity.too-little-memory-after-failures",
    ),
)
def csv_cache_of_1_gib(plan: Plan, subject: str) -> Plan | None:
    """Set the CSV cache to the recommended initial size of 1 GiB, if that resolves the finding."""
    if subject == "capacity" and not cache_causes_shortage(plan):
        return None
    new = change_part(plan, "cluster/properties", csv_cache_mib=CSV_CACHE_DEFAULT_MIB)
    return None if new is None or has_finding(new, "capacity.csv-cache-too-large") else new


@fix(
    title="Replace invalid characters in the name",
    resolves=("identity.name-refused", "identity.name-unfit-for-dns"),
)
def name_for_dns(plan: Plan, subject: str) -> Plan | None:
    """Replace invalid characters in a node or cluster name with hyphens.

    The fix does not apply if the new name is already taken or still invalid.
    """
    match names_in(subject):
        case ["cluster"]:
            if new_name := _valid_name(plan, plan.cluster.name or ""):
                return change_part(plan, subject, name=new_name)
        case ["nodes", old_name]:
            if new_name := _valid_name(plan, old_name):
                renamed = apply_renames(plan, ("nodes",), "nodes", {old_name: new_name})
                return None if renamed is plan else with_renames_recorded(plan, renamed)
    return None


def _valid_name(plan: Plan, old_name: str) -> str | None:
    """Return the name with hyphens for its invalid characters, or None if that is not usable."""
    name = INVALID_CHARACTERS.sub("-", old_name).strip("-")
    if not name or name.isdigit() or len(name) > MAX_NAME_LENGTH:
        return None
    names_in_use = {*plan.node_by_name, (plan.cluster.name or "").casefold()}
    return None if name.casefold() in names_in_use else name
