"""Rules about updates, backup, monitoring and the startup priority of infrastructure VMs."""

import re
from collections.abc import Iterator

from planner.engine.core.plan import Plan, at_least
from planner.engine.core.text.formatting import join_names
from planner.engine.core.text.labels import version_name
from planner.engine.core.workload.vms import vms_by_roles
from planner.engine.rules.base import Level, Problem, Unknown, rule, since, until, vm_subject
from planner.engine.rules.facts import source
from planner.engine.rules.queries.backup import is_clustered_backup
from planner.engine.schema import Vm

WINDOWS_BACKUP = re.compile(r"windows server backup|\bwsb\b|\bwbadmin\b", re.IGNORECASE)
OTHER_TOOL = re.compile(
    r"\b(?:sccm|mecm|memcm|configmgr|config(?:uration)? manager|action1|automox|bigfix|ivanti"
    r"|manageengine|ninja(?:one|rmm)|patch ?manager|tanium)(?![a-z])",
    re.IGNORECASE,
)
RARE_BACKUP_DAYS = 7
STARTS_FIRST = {"domain_controller", "dns"}


def cluster_aware(plan: Plan) -> bool:
    return plan.operations.updating == "cluster_aware"


@rule(
    Level.RISK,
    title="Update method or source not set",
    why=(
        "Nodes that use different update sources drift apart, and nodes that are not updated "
        "remain vulnerable."
    ),
    remedy="Decide how the nodes are updated and where they get their updates.",
    source=source("PRACTICE"),
    facts=("OPS-12",),
)
def no_update_source(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report an open question if the update method or the update source is not set."""
    if plan.operations.updating is None:
        yield Unknown("operations", "updating")
    if plan.operations.update_source is None:
        yield Unknown("operations", "update_source")


@rule(
    until("2008r2", Level.BLOCKER),
    title="Cluster-Aware Updating requires Windows Server 2012 or later",
    why=(
        "Cluster-Aware Updating does not work with Windows Server 2008 R2, so it cannot update "
        "these nodes."
    ),
    remedy=(
        "Set “Update method” to “Manual” and update one node at a time, or use Windows Server 2012 "
        "or later."
    ),
    source=source("W-CAUFAQ"),
    facts=("OPS-12", "OPS-10"),
    applies=lambda plan: plan.operations.updating is not None,
)
def cluster_aware_updating_too_early(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report Cluster-Aware Updating in a cluster that runs Windows Server 2008 R2."""
    version = plan.oldest_version
    if cluster_aware(plan) and not at_least(version, "2012"):
        message = f"{version_name(version)} does not support Cluster-Aware Updating."
        yield Problem("operations", message, version, names_version=True)


@rule(
    since("2012", Level.UNSUPPORTED),
    title="Cluster-Aware Updating requires nodes in the same domain",
    why=(
        "Cluster-Aware Updating requires all nodes to be in the same Active Directory domain, and "
        "a domain account with administrator rights on every node."
    ),
    remedy="Join all nodes to the same domain, or update them manually.",
    source=source("W-CAU"),
    facts=("OPS-12",),
    applies=cluster_aware,
)
def cluster_aware_updating_across_domains(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report Cluster-Aware Updating for nodes in a workgroup or in different domains.

    Other rules report open questions for values that are not set.
    """
    if not at_least(plan.oldest_version, "2012"):
        return
    domain_by_node = {node.name: plan.domain_of(node) for node in plan.nodes}
    domains = {domain.casefold(): domain for domain in domain_by_node.values() if domain}
    if plan.directory.mode == "workgroup":
        membership = "in a workgroup"
    elif len(domains) > 1:
        membership = f"in different domains ({join_names(domains.values())})"
    else:
        return
    message = f"The plan uses Cluster-Aware Updating, but the nodes are {membership}."
    yield Problem("operations", message, plan.oldest_version)


@rule(
    since("2012", Level.RISK),
    title="Cluster-Aware Updating combined with another update tool",
    why=(
        "Combining Cluster-Aware Updating with a tool that updates nodes on its own schedule can "
        "interrupt services and cause unplanned downtime."
    ),
    remedy=(
        "Exclude the nodes from the other update tool, and get their updates from WSUS or Windows "
        "Update. Alternatively, do not use Cluster-Aware Updating."
    ),
    source=source("PRACTICE"),
    more_sources=(source("W-CAU"),),
    source_note=(
        "The article warns against tools that update nodes on their own schedule. This rule "
        "recognizes common products by name."
    ),
    facts=("HAS-08",),
    applies=cluster_aware,
)
def cluster_aware_updating_beside_another_tool(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report a problem if Cluster-Aware Updating is combined with another patching tool.

    Tools such as Configuration Manager restart nodes on their own schedule. They are recognized by
    name in the plan's update source. Another rule reports an open question if the update source is
    not set.
    """
    update_source = plan.operations.update_source or ""
    if OTHER_TOOL.search(update_source) and at_least(plan.oldest_version, "2012"):
        message = (
            f"The plan uses both Cluster-Aware Updating and {update_source} to update the nodes."
        )
        yield Problem("operations", message, plan.oldest_version)


@rule(
    {"2016": Level.ADVICE},
    title="Cluster-Aware Updating might not wait for storage repair",
    why=(
        "The check that data resynchronization has finished on each node was introduced in Windows "
        "Server 2019. For Windows Server 2016, the documentation says only that Cluster-Aware "
        "Updating waits for healthy storage before it pauses a node."
    ),
    remedy=(
        "During the first updating run, use Get-StorageJob to confirm that repairs finish before "
        "the next node is paused. If they do not, update the nodes manually."
    ),
    source=source("PRACTICE"),
    more_sources=(source("W-NEWFC"), source("W-CAUFAQ")),
    source_note="Neither page says whether Windows Server 2016 waits for repair jobs to finish.",
    facts=("OPS-13", "OPS-17"),
    applies=lambda plan: plan.storage.type == "storage_spaces_direct",
)
def cluster_aware_updating_outruns_repair(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report Cluster-Aware Updating with Storage Spaces Direct on Windows Server 2016."""
    if cluster_aware(plan) and plan.oldest_version == "2016":
        message = (
            "On Windows Server 2016, Cluster-Aware Updating might not wait for storage repairs to "
            "finish."
        )
        yield Problem("operations", message, "2016", names_version=True)


@rule(
    Level.RISK,
    title="Backup product or interval not set",
    why=(
        "Without backups, you cannot recover data that was deleted or encrypted weeks ago. "
        "Checkpoints and replicas are not a substitute."
    ),
    remedy="Back up the VMs regularly with a CSV-aware backup product.",
    source=source("PRACTICE"),
    facts=("CSV-20", "OPS-15"),
)
def no_backup(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report an open question if the backup product or the backup interval is not set."""
    if plan.operations.backup_product is None:
        yield Unknown("operations", "backup_product")
    elif plan.operations.backup_interval_days is None and not plan.operations.backup_days:
        yield Unknown("operations", "backup_interval_days")


@rule(
    since("2012", Level.RISK),
    title="Windows Server Backup used for VMs on CSVs",
    why=(
        "Windows Server Backup creates only crash-consistent backups of VMs on CSVs, so a restored "
        "VM is in the same state as if it had crashed."
    ),
    remedy="Use a backup product that supports Hyper-V and CSVs, or run backups inside the VMs.",
    source=source("W-CSVM"),
    facts=("CSV-20",),
    applies=lambda plan: any(volume.purpose == "csv" for volume in plan.storage.volumes),
)
def windows_server_backup(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report a backup product whose name matches Windows Server Backup.

    Another rule reports an open question if the product is not set.
    """
    product = plan.operations.backup_product
    if product and WINDOWS_BACKUP.search(product) and at_least(plan.oldest_version, "2012"):
        message = f"{product} creates only crash-consistent backups of VMs on CSVs."
        yield Problem("operations", message, plan.oldest_version)


@rule(
    Level.RISK,
    title="Backup client may run as a clustered role",
    why=(
        "While a backup client is running as a clustered role, a live migration or node drain "
        "can cause the entire cluster to stop responding."
    ),
    remedy=(
        "Install the backup client as a service on every node, or take the backup client's "
        "clustered role offline before you drain a node."
    ),
    source=source("PRACTICE"),
    more_sources=(source("S-TSM"),),
    source_note=(
        "The article traces the problem to IBM Spectrum Protect (TSM) and advises checking other "
        "backup agents. This rule recognizes them by name and reports TSM however it is installed."
    ),
    facts=("HVS-31",),
)
def backup_client_as_cluster_role(plan: Plan) -> Iterator[Problem | Unknown]:
    for role in plan.host.other_roles:
        if is_clustered_backup(role):
            yield Problem("host", f"A backup client ({role}) may run as a clustered role.")


@rule(
    Level.RISK,
    title="More than a week between backups",
    why=(
        "Microsoft recommends backing up VMs at least once a week. Without a recent backup, a "
        "problem with a VM can cause significant data loss."
    ),
    remedy="Run backups daily, or document that the potential data loss is acceptable.",
    source=source("W-BPA-BACKUP"),
    origin="bpa",
    applies=lambda plan: plan.operations.backup_interval_days is not None,
)
def rare_backup(plan: Plan) -> Iterator[Problem | Unknown]:
    days = plan.operations.backup_interval_days or 0
    if days > RARE_BACKUP_DAYS:
        yield Problem("operations", f"Backups run only once every {days:g} days.")


@rule(
    Level.ADVICE,
    title="Monitoring product not set",
    why=(
        "Because the cluster keeps running after a single failure, you might not notice the "
        "problem without monitoring until a second failure affects users."
    ),
    remedy="Use a monitoring product that covers nodes, storage paths, volumes and memory.",
    source=source("PRACTICE"),
)
def no_monitoring(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report an open question if no monitoring product is set."""
    if plan.operations.monitoring is None:
        yield Unknown("operations", "monitoring")


def _name_servers(plan: Plan) -> Iterator[Vm]:
    """Yield the clustered VMs that are domain controllers or DNS servers."""
    for roles, vms in vms_by_roles(plan).items():
        if not STARTS_FIRST.isdisjoint(roles):
            yield from (vm for vm in vms if vm.highly_available)


@rule(
    since("2012", Level.RISK),
    title="Automatic start disabled for domain controller or DNS",
    why=(
        "After a failure, this domain controller or DNS server stays off until an administrator "
        "starts it. If no other one is running, domain sign-in or name resolution fails in the "
        "meantime."
    ),
    remedy="Give domain controllers and DNS servers the startup priority High.",
    source=source("PRACTICE"),
    facts=("OPS-02", "OPS-01"),
    applies=lambda plan: at_least(plan.oldest_version, "2012"),
)
def name_servers_not_started(plan: Plan) -> Iterator[Problem | Unknown]:
    for vm in _name_servers(plan):
        if vm.priority is None:
            yield Unknown(vm_subject(vm), "priority")
        elif vm.priority == "no_auto_start":
            yield Problem(
                vm_subject(vm), f"{vm.name} does not start automatically after a failure."
            )


@rule(
    since("2012", Level.ADVICE),
    title="Domain controller or DNS server starts too late",
    why=(
        "If domain controllers and DNS servers do not have a high startup priority, they might not "
        "be available yet when other VMs start after a power failure."
    ),
    remedy="Give domain controllers and DNS servers the startup priority High.",
    source=source("PRACTICE"),
    facts=("OPS-02", "OPS-01"),
    applies=lambda plan: at_least(plan.oldest_version, "2012"),
)
def name_servers_start_late(plan: Plan) -> Iterator[Problem | Unknown]:
    for vm in _name_servers(plan):
        if vm.priority in ("medium", "low"):
            yield Problem(
                vm_subject(vm),
                f"{vm.name} is a domain controller or DNS server, but its startup priority is set "
                f"to {vm.priority.capitalize()} instead of High.",
            )
