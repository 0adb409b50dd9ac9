"""Rules about the security of the hosts: firewall, SMB bindings, NTLM policy, antivirus."""

from collections.abc import Iterator

from planner.engine.core.plan import Plan, at_least
from planner.engine.core.text.formatting import join_names
from planner.engine.core.text.labels import version_name
from planner.engine.rules.base import Level, Problem, Unknown, rule, since, until
from planner.engine.rules.facts import source
from planner.engine.rules.queries.storage import uses_s2d


@rule(
    Level.ADVICE,
    title="Firewall disabled on the nodes",
    why=(
        "Disabling the firewall is unnecessary because Windows automatically opens the ports that "
        "failover clustering and Hyper-V require."
    ),
    remedy="Turn on Windows Firewall on every node.",
    source=source("PRACTICE"),
)
def firewall_off(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report a disabled firewall, or an open question if the firewall setting is missing."""
    if plan.host.firewall is None:
        yield Unknown("host", "firewall")
    elif plan.host.firewall == "off":
        yield Problem("host", "The firewall is disabled on the nodes.")


@rule(
    Level.ADVICE,
    title="Third-party firewall on the nodes",
    why=(
        "The Cluster service and live migration need specific ports between the nodes, so a "
        "firewall that blocks these ports disrupts both."
    ),
    remedy=(
        "Create rules in the third-party firewall that allow the following traffic between all "
        "nodes: UDP and TCP port 3343, TCP ports 135, 445 and 6600, the dynamic RPC ports and "
        "ICMP. Then run cluster validation."
    ),
    source=source("PRACTICE"),
    more_sources=(source("S-PORTS"),),
    source_note=(
        "The page lists the ports for the Cluster service and live migration. It does not cover "
        "every additional port that a finding names."
    ),
    facts=("PORT-01", "PORT-02", "PORT-03", "PORT-04", "PORT-06", "PORT-07", "PORT-08", "PORT-09"),
    applies=lambda plan: plan.host.firewall is not None,
)
def third_party_firewall(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report a third-party firewall, listing the extra ports that this plan needs opened.

    Unlike Windows Firewall, it does not get the cluster's rules automatically.
    """
    if plan.host.firewall != "third_party":
        return
    extra_ports = []
    if "iscsi" in plan.storage_types:
        extra_ports.append("TCP port 3260 to the iSCSI storage")
    if plan.quorum.witness.type == "cloud":
        extra_ports.append("TCP port 443 to the cloud witness")
    if uses_s2d(plan):
        extra_ports.append("TCP port 5985 for the Health Service")
    if plan.operations.updating == "cluster_aware":
        extra_ports.append("TCP port 5985 and remote shutdown for Cluster-Aware Updating")
    message = "The nodes use a third-party firewall."
    if extra_ports:
        message += f" In addition to the ports between nodes, allow {join_names(extra_ports)}."
    yield Problem("host", message)


@rule(
    Level.UNSUPPORTED,
    title="File sharing disabled on cluster networks",
    why=(
        "Nodes use SMB to reach the owner of a CSV, so file sharing must be enabled on every "
        "adapter that carries cluster traffic."
    ),
    remedy=(
        "On every cluster network, enable both Client for Microsoft Networks and File and Printer "
        "Sharing."
    ),
    source=source("W-CSV"),
    facts=("NET-30", "CSV-11"),
    tests=("STO-03",),
)
def smb_unbound(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report a problem if SMB is unbound from the cluster networks' adapters.

    Report an open question if the setting is missing.
    """
    if plan.host.smb_bindings is None:
        yield Unknown("host", "smb_bindings")
    elif not plan.host.smb_bindings:
        message = "“Client for Microsoft Networks” and “File and Printer Sharing” are disabled"
        yield Problem("host", f"{message} on the cluster networks.")


@rule(
    until("2016", Level.UNSUPPORTED),
    title="NTLM blocked on Windows Server 2016 or earlier",
    why=(
        "In Windows Server 2016 and earlier, Cluster Shared Volumes require NTLM authentication "
        "between the nodes."
    ),
    remedy="Allow NTLM between the nodes, or run Windows Server 2019 or later on all nodes.",
    source=source("W-CSV"),
    facts=("CSV-10", "SEC-02"),
    applies=lambda plan: not at_least(plan.oldest_version, "2019"),
)
def ntlm_blocked_too_early(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report a policy that blocks NTLM if a node runs Windows Server 2016 or earlier."""
    if plan.host.ntlm_blocked is None:
        yield Unknown("host", "ntlm_blocked")
    elif plan.host.ntlm_blocked:
        old_nodes = [node for node in plan.nodes if not at_least(plan.version_of(node), "2019")]
        if old_nodes:
            names = join_names(node.name for node in old_nodes)
            verb = "run" if len(old_nodes) > 1 else "runs"
        else:
            names = "the plan"
            verb = "uses"
        version = plan.oldest_version
        message = (
            f"NTLM is blocked, but the cluster requires it because {names} {verb} "
            f"{version_name(version)}"
        )
        if len({plan.version_of(node) for node in old_nodes}) > 1:
            message = f"{message} or another version earlier than Windows Server 2019"
        yield Problem("host", f"{message}.", version, names_version=True)


@rule(
    since("2019", Level.ADVICE),
    title="NTLM blocked on the nodes",
    why=(
        "In Windows Server 2019 and later, the cluster itself does not use NTLM, so it can run "
        "where NTLM is disabled. However, the block also applies to all other software on the "
        "nodes."
    ),
    remedy="Before handover, test the backup, monitoring and management tools with NTLM blocked.",
    source=source("PRACTICE"),
    more_sources=(source("W-NEWFC"),),
    source_note="The page covers only the cluster itself, not other software on the nodes.",
    facts=("CSV-10",),
    applies=lambda plan: at_least(plan.oldest_version, "2019"),
)
def ntlm_blocked(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report a policy that blocks NTLM if all nodes run Windows Server 2019 or later."""
    if plan.host.ntlm_blocked is None:
        yield Unknown("host", "ntlm_blocked")
    elif plan.host.ntlm_blocked:
        yield Problem("host", "NTLM is blocked on the nodes.", plan.oldest_version)


@rule(
    Level.RISK,
    title="Missing antivirus exclusions for Hyper-V",
    why=(
        "Without the exclusions that Microsoft recommends, antivirus software can cause VMs to go "
        "missing or to fail when you create or start them."
    ),
    remedy=(
        "Add antivirus exclusions for the ClusterStorage folder and the witness disk. Also exclude "
        "the folders, file types and processes that VMs use."
    ),
    source=source("S-AV"),
    source_note=(
        "Microsoft Defender Antivirus has automatic exclusions, so it may not need any others."
    ),
    facts=("CSV-25", "CSV-26", "CSV-23"),
)
def antivirus_without_exclusions(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report antivirus software that runs on the nodes without Hyper-V exclusions.

    Report an open question if either setting is missing.
    """
    if plan.host.antivirus is None:
        yield Unknown("host", "antivirus")
    elif plan.host.antivirus:
        if plan.host.antivirus_exclusions is None:
            yield Unknown("host", "antivirus_exclusions")
        elif not plan.host.antivirus_exclusions:
            yield Problem(
                "host", "Antivirus software runs on the nodes without exclusions for Hyper-V."
            )
