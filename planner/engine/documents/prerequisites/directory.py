"""Active Directory prerequisites: OU, accounts, permissions, DNS, time source and policies."""

from collections.abc import Iterator

from planner.engine.analysis.failures.phrases import by_number
from planner.engine.change_plan import change_plan
from planner.engine.change_plan.effects.domain_outages import first_domain_outage
from planner.engine.core.hardware.hosted_arrays import physical_arrays
from planner.engine.core.hardware.name_resolution import uses_hosts_files
from planner.engine.core.hardware.rooms import node_sites, site_noun
from planner.engine.core.plan import Plan, at_least
from planner.engine.core.running.kept_hosts import kept_hosts
from planner.engine.core.text.formatting import and_list
from planner.engine.core.workload.guest_os import WINDOWS_2019
from planner.engine.core.workload.vm_origins import source_servers
from planner.engine.core.workload.vms import vms_by_guest_system
from planner.engine.documents.acceptance.conditions import has_cno
from planner.engine.documents.build_steps.plan_terms import is_rolling_upgrade
from planner.engine.documents.prerequisites.model import (
    Prerequisite,
    ask_for,
    during_build,
    names_in_sentence,
    need,
)
from planner.engine.schema.fields import same_name


def directory(plan: Plan) -> Iterator[Prerequisite]:
    """Yield the Active Directory prerequisites in the order in which they should be done."""
    if plan.directory.mode == "workgroup":
        yield from _workgroup(plan)
    else:
        yield from _domain(plan)
        if not is_rolling_upgrade(plan):
            yield from during_build(*_directory_changes(plan))
    yield from _dns(plan)
    yield from _time(plan)
    if plan.directory.mode != "workgroup":
        yield from _policies(plan)
    yield from _witness(plan)


def _workgroup(plan: Plan) -> Iterator[Prerequisite]:
    yield need(
        "The name and password of a local administrator account have been agreed",
        "The account must be identical on every node. Provide the password separately from this "
        "document.",
        facts=("AD-17",),
    )


def _domain(plan: Plan) -> Iterator[Prerequisite]:
    yield _organizational_unit(plan)
    yield _build_account(plan)
    if plan.has_storage("smb") and not is_rolling_upgrade(plan):
        yield need(
            "A domain group for Hyper-V administrators exists",
            "The build team's account must be a member, because the group will be granted access "
            "to the VM shares.",
            ask_for("Group"),
        )
    if len(node_sites(plan)) > 1:
        yield need(
            "The node subnets are assigned to the correct Active Directory sites",
            "After a node has joined the domain, nltest /dsgetsite shows its site.",
        )
    are_all_controllers_on_cluster = plan.directory.controller_outside is False
    if not are_all_controllers_on_cluster:
        yield _external_controller(plan)
    elif plan.moves_from_hosts and (task := first_domain_outage(change_plan(plan))):
        yield from during_build(
            need(
                f"A domain controller with DNS runs outside the cluster before task {task.number}",
                "That task stops all others. A VM on a node's local disk is enough, if it is not "
                "a clustered role.",
            )
        )


def _organizational_unit(plan: Plan) -> Prerequisite:
    domain = plan.directory.domain or "the domain"
    if unit := plan.cluster.organizational_unit:
        details = [f"The planned OU is {unit}."]
    else:
        details = [ask_for("Distinguished name")]
    if "2016" in plan.node_versions:
        details.append(
            "Authenticated Users must have read access to the default Computers container."
        )
    return need(
        f"An organizational unit (OU) for the nodes and the cluster exists in {domain}",
        *details,
        facts=("AD-03", "AD-13"),
    )


def _build_account(plan: Plan) -> Prerequisite:
    details = ["It also needs local administrator rights on them."]
    if plan.cluster.upgrade_from:
        details.append(
            "For nodes that keep their names, use a domain administrator account or the account "
            "that created their computer objects."
        )
    return need(
        "The build team has a domain account that can join the nodes to the domain",
        *details,
        ask_for("Account"),
        facts=("AD-10",),
    )


def _external_controller(plan: Plan) -> Prerequisite:
    details = []
    if servers := plan.directory.dns_servers:
        noun = by_number(servers, "server", "servers")
        details.append(f"The nodes use {names_in_sentence(servers)} as their DNS {noun}.")
    if kept_hosts(plan):
        details.append("They must not run on an existing host, because the hosts will be erased.")
    elif plan.is_migration:
        details.append(f"They must keep running after the {source_servers(plan)} are turned off.")
    if len(node_sites(plan)) > 1:
        details.append(
            "A domain controller, a DNS server and the default gateway must remain available if "
            f"any one {site_noun(plan)} fails."
        )
    return need(
        "A domain controller and a DNS server are available outside this cluster",
        *details,
        facts=("AD-08",) if at_least(plan.oldest_version, "2012") else ("AD-07",),
    )


def _directory_changes(plan: Plan) -> Iterator[Prerequisite]:
    """Yield what the directory team must do for the CNO and for delegation during the build."""
    is_kerberos = plan.live_migration.authentication == "kerberos" and len(plan.nodes) > 1
    tasks = {
        "set up the cluster name object (CNO)": has_cno(plan),
        "configure constrained delegation": is_kerberos and at_least(plan.oldest_version, "2012"),
    }
    if needed := and_list(task for task, is_needed in tasks.items() if is_needed):
        yield need(f"A domain administrator is available to {needed}", facts=("AD-10",))
    if has_cno(plan) and plan.cluster.creates_objects is False:
        yield need(
            "A computer object is prestaged for each clustered role that has its own name",
            "The CNO is not allowed to create computer objects, so it needs “Full Control” of "
            "these objects. VMs do not need one.",
            facts=("AD-12",),
        )
    elif has_cno(plan) and not plan.cluster.prestaged:  # if prestaged, a build step grants this
        yield need(
            "The CNO has the “Create Computer objects” permission on the OU",
            "Clustered roles that have their own name need this permission, but VMs do not.",
            facts=("AD-12",),
        )


def _dns(plan: Plan) -> Iterator[Prerequisite]:
    suffix = plan.directory.domain or plan.directory.primary_dns_suffix
    addresses = " or ".join(
        cluster_ip.address for cluster_ip in plan.cluster.addresses if cluster_ip.address
    )
    cluster_name = plan.cluster.name or "The cluster name"
    cluster = f"{cluster_name} must resolve to {addresses}." if addresses else ""
    if uses_hosts_files(plan):
        yield need(
            "The hosts file on every management computer lists all nodes and the cluster",
            "There is no DNS server, so the nodes also rely on their hosts files.",
            f"Enter both the short names and the full names in {suffix}." if suffix else "",
            cluster,
            facts=("AD-17",),
        )
        return
    updates = "nonsecure dynamic" if plan.directory.mode == "workgroup" else "dynamic"
    zone = f"The DNS zone {suffix}" if suffix else "The DNS zone"
    search_list_note = "All nodes must use the same DNS suffix search list in the same order."
    cno_note = "If you create the cluster's record manually, allow the CNO to update it."
    yield need(
        f"{zone} contains the required records or allows {updates} updates",
        _node_records(plan),
        "Change a record that an existing host uses only at its turn." if kept_hosts(plan) else "",
        cluster,
        search_list_note if _has_other_suffix(plan) else "",
        cno_note if has_cno(plan) else "",
        facts=("AD-21",),
    )


def _node_records(plan: Plan) -> str:
    addresses = [
        connection.interface.address
        for node in plan.nodes
        for connection in plan.connections_by_node[node.name.casefold()]
        if "management" in connection.network.purposes
    ]
    if not plan.nodes:
        return ""
    nodes = names_in_sentence(node.name for node in plan.nodes)
    if all(addresses) and len(set(addresses)) == len(plan.nodes) > 1:
        return f"The records for {nodes} are {names_in_sentence(addresses)}, in that order."
    return f"Each node ({nodes}) needs a record for its management IP address."


def _has_other_suffix(plan: Plan) -> bool:
    """Return whether the nodes' primary DNS suffix differs from their domain name."""
    domain = plan.directory.domain
    suffix = plan.directory.primary_dns_suffix
    if not domain or not suffix:
        return False
    return not same_name(domain, suffix)


def _time(plan: Plan) -> Iterator[Prerequisite]:
    source = plan.host.time_source
    has_named_source = source and source.casefold() != "domain hierarchy"
    devices = ["nodes"]
    if plan.directory.mode != "workgroup":
        devices.append("domain controllers")
    if plan.switches:
        devices.append("switches")
    if physical_arrays(plan):
        devices.append("storage")
    yield need(
        f"A common time source is available for the {and_list(devices)}",
        f"The planned time source is {source}." if has_named_source else ask_for("NTP server"),
        facts=("AD-22", "OPS-18"),
    )


def _policies(plan: Plan) -> Iterator[Prerequisite]:
    lsass_note = (
        "Do not disable the policy “Allow Custom SSPs and APs to be loaded into LSASS”. "
        "If you apply the CIS benchmark for Windows Server 2025, use version 2.0 or later."
    )
    secure_launch_note = "Do not apply the Secure Launch policy to Windows Server 2019 VMs."
    if at_least(plan.oldest_version, "2012"):
        yield need(
            "The security baselines for the nodes allow failover clustering",
            "Authenticated Users must keep the “Access this computer from the network” right.",
            "The local CLIUSR account must remain enabled and able to sign in over the network.",
            lsass_note if "2025" in plan.node_versions else "",
            "Do not force TLS 1.3 through the registry." if plan.oldest_version == "2022" else "",
            facts=("SEC-01",),
        )
        yield need(
            "No Group Policy setting prevents VMs from starting",
            "NT VIRTUAL MACHINE\\Virtual Machines must keep the “Log on as a service” and "
            "“Create symbolic links” rights.",
            "Do not restrict the dynamic RPC port range.",
            secure_launch_note if _has_guest_of_2019(plan) else "",
        )
    if not at_least(plan.oldest_version, "2019"):
        yield need(
            "No Group Policy setting restricts NTLM on the nodes", facts=("CSV-10", "SEC-02")
        )


def _has_guest_of_2019(plan: Plan) -> bool:
    """Return whether any VM runs Windows Server 2019, which does not boot with Secure Launch."""
    return any(guest.version == WINDOWS_2019 for guest, *_ in vms_by_guest_system(plan))


def _witness(plan: Plan) -> Iterator[Prerequisite]:
    witness = plan.quorum.witness
    if witness.type == "file_share":
        if has_cno(plan):
            server_note = "Use Windows Server or a NAS that supports Kerberos and SMB 2 or later."
        else:
            server_note = (
                "The server must support SMB 2 or later and have a local account for the cluster."
            )
        yield need(
            "A file server outside this cluster is available, along with an account that can "
            "create the witness share",
            f"The planned share is {witness.path}." if witness.path else "",
            f"The server must be at the witness site ({witness.site})." if witness.site else "",
            server_note,
            facts=("QRM-15", "QRM-16", "QRM-17", "QRM-18"),
        )
    if witness.type == "usb":
        share = f"The USB share {witness.path}" if witness.path else "The USB share"
        yield need(
            f"{share} is available on a router or storage device",
            "The device must support SMB 2 or later and have a local account for the cluster.",
            facts=("QRM-19",),
        )
    if witness.type is None:
        yield need(
            "The type of quorum witness has been decided",
            facts=("QRM-03",) if at_least(plan.oldest_version, "2012r2") else ("QRM-02",),
        )
