"""Rules about the nodes' domain membership: one domain, several domains or a workgroup."""

from collections.abc import Iterator

from planner.engine.core.hardware.name_resolution import uses_hosts_files
from planner.engine.core.paths import path
from planner.engine.core.plan import Plan, at_least
from planner.engine.core.text.labels import version_name
from planner.engine.rules.base import Level, Problem, Unknown, rule, since, until
from planner.engine.rules.facts import source
from planner.engine.rules.node_differences import compare_overrides


def joins_a_domain(plan: Plan) -> bool:
    return plan.directory.mode in ("domain", "ad_detached")


def uses_live_migration(plan: Plan) -> bool:
    return bool(plan.live_migration.networks or plan.networks_for("live_migration"))


def _compare_domains(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report a problem if the nodes belong to different Active Directory domains.

    Yield an open question instead if the plan-wide domain is not set.
    """
    undecided = Unknown("directory", "domain")
    yield from compare_overrides(plan, plan.domain_of, "domain", undecided)


@rule(
    until("2012r2", Level.BLOCKER),
    title="Multi-domain cluster not available in this version",
    why="In Windows Server 2012 R2 and earlier, all nodes must be members of the same domain.",
    remedy="Join all nodes to the same domain.",
    source=source("W-NEWFC"),
    facts=("AD-01",),
    tests=("SYS-01",),
    applies=lambda plan: joins_a_domain(plan) and bool(plan.nodes),
)
def several_domains_too_old(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report nodes in different domains if any node runs 2012 R2 or earlier."""
    if not at_least(plan.oldest_version, "2016"):
        yield from _compare_domains(plan)


@rule(
    since("2016", Level.RISK),
    title="Nodes in different domains",
    why=(
        "Windows Server 2016 and later can form a cluster from nodes in different domains, but "
        "Microsoft lists a single domain as a prerequisite for a typical deployment."
    ),
    remedy=(
        "Join all nodes to the same domain. If that is not possible, test live migration, "
        "Cluster-Aware Updating and access to file shares before handover."
    ),
    source=source("W-CREATE"),
    more_sources=(source("W-NEWFC"),),
    facts=("AD-02", "OPS-12"),
    tests=("SYS-01",),
    applies=lambda plan: joins_a_domain(plan) and bool(plan.nodes),
)
def several_domains(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report nodes in different domains if all nodes run 2016 or later."""
    if at_least(plan.oldest_version, "2016"):
        yield from _compare_domains(plan)


@rule(
    until("2012r2", Level.BLOCKER),
    title="Workgroup cluster not available in this version",
    why="In Windows Server 2012 R2 and earlier, every node must be a member of a domain.",
    remedy="Join the nodes to a domain, or use Windows Server 2016 or later.",
    source=source("W-NEWFC"),
    more_sources=(source("W-WGC"),),
    facts=("AD-01", "AD-17"),
)
def workgroup_too_old(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report a workgroup cluster if any node runs 2012 R2 or earlier."""
    version = plan.oldest_version
    if at_least(version, "2016"):
        return
    if plan.directory.mode is None:
        yield Unknown("directory", "mode")
    elif plan.directory.mode == "workgroup":
        message = f"{version_name(version)} does not support workgroup clusters."
        yield Problem("directory", message, version, names_version=True)


@rule(
    dict.fromkeys(("2016", "2019", "2022"), Level.UNSUPPORTED),
    title="Live migration not supported in this workgroup cluster",
    why=(
        "Before Windows Server 2025, Microsoft does not support live migration in a workgroup "
        "cluster, so VMs cannot move between nodes without downtime."
    ),
    remedy="Join the nodes to a domain, use Windows Server 2025, or move VMs with quick migration.",
    source=source("W-WGLM"),
    facts=("AD-18",),
)
def workgroup_without_live_migration(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report a workgroup cluster that plans live migration on Windows Server 2016 to 2022.

    These versions support only quick migration in a workgroup.
    """
    version = plan.oldest_version
    if not at_least(version, "2016") or at_least(version, "2025") or not uses_live_migration(plan):
        return
    if plan.directory.mode is None:
        yield Unknown("directory", "mode")
    elif plan.directory.mode == "workgroup":
        os_name = version_name(version)
        message = (
            f"The plan uses live migration, but {os_name} supports only quick migration in a "
            "workgroup cluster."
        )
        yield Problem("directory", message, version, names_version=True)


@rule(
    until("2012", Level.BLOCKER),
    title="AD-detached cluster not available in this version",
    why=(
        "Before Windows Server 2012 R2, every cluster requires a computer object in Active "
        "Directory."
    ),
    remedy="Set “Domain membership” to “Domain”, or use Windows Server 2012 R2 or later.",
    source=source("T-DN265972"),
    facts=("AD-16", "AD-10"),
)
def ad_detached_too_old(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report an AD-detached cluster if any node runs a version before 2012 R2."""
    version = plan.oldest_version
    if plan.directory.mode == "ad_detached" and not at_least(version, "2012r2"):
        message = f"{version_name(version)} does not support a cluster without a CNO."
        yield Problem("directory", message, version, names_version=True)


@rule(
    since("2012r2", Level.RISK),
    title="AD-detached cluster (no CNO)",
    why=(
        "Microsoft recommends an AD-detached cluster only for specific scenarios. Neither the "
        "cluster nor its roles have computer objects in Active Directory."
    ),
    remedy=(
        "Set “Domain membership” to “Domain”. Otherwise, confirm that nothing needs Kerberos "
        "authentication to the cluster name."
    ),
    source=source("W-CREATE"),
    more_sources=(source("W-ADDS"),),
    facts=("AD-16",),
)
def ad_detached(plan: Plan) -> Iterator[Problem | Unknown]:
    if not at_least(plan.oldest_version, "2012r2"):
        return
    if plan.directory.mode is None:
        yield Unknown("directory", "mode")
    elif plan.directory.mode == "ad_detached":
        message = "The cluster has no CNO in Active Directory."
        yield Problem("directory", message, plan.oldest_version)


@rule(
    since("2025", Level.RISK),
    title="Workgroup live migration without certificates",
    why=(
        "A workgroup cluster authenticates live migration with self-signed certificates and "
        "identical local accounts, so a design that relies on Kerberos will not work as planned."
    ),
    remedy=(
        "Create the same local administrator account on every node, and set “Authentication” to "
        "“Certificate” in the plan. To use Kerberos, join the nodes to a domain."
    ),
    source=source("W-WGLM"),
    facts=("AD-18",),
    applies=lambda plan: plan.directory.mode == "workgroup" and uses_live_migration(plan),
)
def workgroup_without_certificates(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report a 2025 workgroup cluster that relies on Kerberos for live migration.

    Hyper-V has no setting for certificates, so correctly built nodes report the default, CredSSP.
    """
    authentication = plan.live_migration.authentication
    if not at_least(plan.oldest_version, "2025"):
        return
    if authentication is None:
        yield Unknown("live_migration", "authentication")
    elif authentication == "kerberos":
        message = "Live migration uses Kerberos, which does not work in a workgroup."
        yield Problem("live_migration", message, plan.oldest_version)


@rule(
    since("2016", Level.RISK),
    title="Workgroup cluster without a primary DNS suffix",
    why=(
        "A workgroup cluster still depends on DNS, and Microsoft requires a common primary DNS "
        "suffix on all of its nodes."
    ),
    remedy="In “Primary DNS suffix”, enter the suffix that all nodes will use.",
    source=source("W-WGC"),
    facts=("AD-17",),
    applies=lambda plan: plan.directory.mode == "workgroup",
)
def workgroup_without_dns_suffix(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report an open question if a workgroup cluster has no primary DNS suffix."""
    if plan.directory.primary_dns_suffix is None:
        yield Unknown("directory", "primary_dns_suffix")


@rule(
    since("2016", Level.ADVICE),
    title="Workgroup cluster without DNS registration",
    why=(
        "The nodes reach each other and the cluster by name, so names that are not registered in "
        "DNS must be maintained manually."
    ),
    remedy=(
        "Add the short and fully qualified names of all nodes and the cluster to the hosts file on "
        "every node and management computer. Alternatively, use a DNS server that has these "
        "records."
    ),
    source=source("PRACTICE"),
    source_note=(
        "Microsoft's guide to workgroup clusters calls for DNS and does not mention hosts files."
    ),
    facts=("AD-17", "AD-21"),
    applies=lambda plan: plan.directory.mode == "workgroup",
)
def workgroup_without_dns(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report a workgroup that has no DNS server or does not register its management addresses."""
    if uses_hosts_files(plan):
        message = (
            "The plan lists no DNS server, so every hosts file must list all nodes and the cluster."
        )
        yield Problem("directory", message, plan.oldest_version)
        return
    for network in plan.networks_for("management"):
        subject = path("networks", network.name)
        if network.dns_registration is None:
            yield Unknown(subject, "dns_registration")
        elif not network.dns_registration:
            message = (
                f"DNS registration is disabled for the {network.name} network, so the nodes and "
                "the cluster need static DNS records or entries in every hosts file."
            )
            yield Problem(subject, message, plan.oldest_version)
