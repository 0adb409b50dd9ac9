"""Fixes for live migration settings: networks, authentication, performance and concurrency."""

from dataclasses import replace
from typing import Literal

from planner.engine.analysis.network_layout.addresses import with_migration_networks
from planner.engine.core.paths import change_part, find_part
from planner.engine.core.plan import Plan, at_least
from planner.engine.rules.checks.operations.migration import (
    OTHER_TRAFFIC,
    unused_migration_networks,
)
from planner.engine.rules.fixes.base import fix, fix_by_value
from planner.engine.rules.fixes.edits import has_finding
from planner.engine.schema import Network

fix_by_value(
    "processor-compatibility-on",
    title="Enable processor compatibility mode",
    resolves=("nodes.unlike-processors-without-compatibility",),
    refused_by=(
        "guest_systems.ubuntu-with-processor-compatibility",
        "guest_systems.red-hat-with-processor-compatibility",
        "guest_systems.windows-11-with-processor-compatibility",
    ),
    processor_compatibility=True,
)
fix_by_value(
    "processor-compatibility-off",
    title="Disable processor compatibility mode",
    resolves=("nodes.compatibility-without-need",),
    processor_compatibility=False,
)
fix_by_value(
    "certificates",
    title="Use certificates for live migration",
    resolves=("membership.workgroup-without-certificates",),
    authentication="certificate",
)


@fix(
    title="Use Kerberos for live migration",
    resolves=(
        "migration.credssp",
        "migration.credssp-refused",
        "migration.credssp-beside-credential-guard",
        "migration.certificates-too-early",
    ),
)
def kerberos(plan: Plan, subject: str) -> Plan | None:
    in_domain = plan.directory.mode in ("domain", "ad_detached")
    return change_part(plan, subject, authentication="kerberos") if in_domain else None


@fix(
    title="Set simultaneous live migrations to the default",
    resolves=("transfer.too-many-at-once", "plausible.no-live-migration-at-once"),
)
def usual_number_at_once(plan: Plan, subject: str) -> Plan | None:
    """Allow two simultaneous live migrations, or one on Windows Server 2008 R2."""
    number = 2 if at_least(plan.oldest_version, "2012") else 1
    return change_part(plan, subject, simultaneous=number)


@fix(
    title="Select the appropriate performance option",
    resolves=(
        "transfer.performance-option-too-new",
        "transfer.smb-without-rdma",
        "transfer.rdma-unused",
    ),
)
def fitting_performance_option(plan: Plan, subject: str) -> Plan | None:
    """Select SMB for live migration if every node has RDMA for it, otherwise compression.

    Before Windows Server 2012 R2, select TCP/IP.
    """
    if not at_least(plan.oldest_version, "2012r2"):
        return change_part(plan, subject, performance="tcpip")
    options: tuple[Literal["smb", "compression"], ...] = ("compression", "smb")
    for option in options:
        fixed_plan = change_part(plan, subject, performance=option)
        if fixed_plan is None:  # This option is already selected.
            continue
        if not has_finding(fixed_plan, "transfer.rdma-unused", "transfer.smb-without-rdma"):
            return fixed_plan
    return None


@fix(
    title="Select live migration networks",
    resolves=("migration.no-network-chosen",),
)
def migration_networks(plan: Plan, subject: str) -> Plan | None:
    """Select the live migration networks if none are selected yet.

    Dedicated live migration networks come first, followed by heartbeat networks.
    """
    fixed_plan = with_migration_networks(plan)
    return (
        fixed_plan if fixed_plan.live_migration.networks != plan.live_migration.networks else None
    )


@fix(
    title="Reorder the live migration networks",
    resolves=("migration.management-network-first", "migration.own-network-left-out"),
)
def management_last(plan: Plan, subject: str) -> Plan | None:
    """Reorder the live migration networks: dedicated networks first, management networks last.

    Dedicated networks that were not selected are added.
    """
    dedicated = (network.name for network in unused_migration_networks(plan))

    def order(name: str) -> tuple[bool, bool]:
        purposes = plan.network_by_name[name.casefold()].purposes
        return "management" in purposes, "live_migration" not in purposes

    names = tuple(sorted((*dedicated, *plan.live_migration.networks), key=order))
    return change_part(plan, subject, networks=names)


@fix(
    title="Add a second live migration network",
    resolves=("migration.no-second-network",),
)
def second_migration_network(plan: Plan, subject: str) -> Plan | None:
    """Add a heartbeat network as a second live migration network.

    Use the first one that carries no iSCSI, VM or management traffic and resolves the finding.
    """
    selected = plan.live_migration.networks
    for network in plan.networks_for("cluster"):
        if network.name not in selected and OTHER_TRAFFIC.isdisjoint(network.purposes):
            fixed_plan = change_part(plan, subject, networks=(*selected, network.name))
            if fixed_plan and not has_finding(fixed_plan, "migration.no-second-network"):
                return fixed_plan
    return None


@fix(
    title="Stop using this network for live migration",
    resolves=("traffic.live-migration-over-iscsi", "roles.live-migration-beside-vms"),
)
def no_migration_here(plan: Plan, subject: str) -> Plan | None:
    """Stop using this network for live migration, provided that another network remains."""
    network = find_part(plan, subject)
    if not isinstance(network, Network):
        return None
    fixed_plan = plan
    other_purposes = tuple(purpose for purpose in network.purposes if purpose != "live_migration")
    if other_purposes:
        fixed_plan = change_part(plan, subject, purposes=other_purposes) or plan
    settings = plan.live_migration
    remaining = tuple(
        name for name in settings.networks if name.casefold() != network.name.casefold()
    )
    fixed_plan = replace(fixed_plan, live_migration=replace(settings, networks=remaining))
    # If none remain, this selects the default networks, which can include the same one again.
    fixed_plan = with_migration_networks(fixed_plan)
    selected = fixed_plan.live_migration.networks
    if not selected or network.name in selected or fixed_plan == plan:
        return None
    return fixed_plan
