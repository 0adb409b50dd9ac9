"""Build steps for Active Directory and the CNO, or for a workgroup."""

from collections.abc import Iterator

from planner.engine.core.hardware.name_resolution import uses_hosts_files
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import and_list
from planner.engine.documents.acceptance.conditions import other_nodes
from planner.engine.documents.build_steps.command_line import (
    OMIT,
    ON,
    Code,
    argument,
    command,
    literal,
)
from planner.engine.documents.build_steps.guesses import combined, derived
from planner.engine.documents.build_steps.model import Step, each_node, once, run
from planner.engine.documents.build_steps.name_lists import awaits_nodes
from planner.engine.documents.build_steps.plan_terms import (
    is_2008r2,
    time_server,
)
from planner.engine.documents.build_steps.psd1 import omit_empty
from planner.engine.documents.build_steps.repetition import Variable, for_each, per_node
from planner.engine.schema import Node

DOMAIN_CONTROLLER = "a domain controller"
TCPIP = r"HKLM:\SYSTEM\CurrentControlSet\Services\Tcpip\Parameters"
POLICIES = r"HKLM:\SOFTWARE\Microsoft\Windows\CurrentVersion\Policies\System"
TRUSTED_HOSTS = r"WSMan:\localhost\Client\TrustedHosts"


def join_domain(plan: Plan) -> Iterator[Step]:
    """Yield the steps that join the domain and prepare the CNO, or set up a workgroup."""
    return _workgroup(plan) if plan.directory.mode == "workgroup" else _domain(plan)


def _members(plan: Plan) -> str:
    return "the cluster's nodes" if awaits_nodes(plan) else "every node"


def _workgroup(plan: Plan) -> Iterator[Step]:
    ntp_server = time_server(plan)
    suffix = plan.directory.primary_dns_suffix
    names = [node.name for node in plan.nodes]
    peers = argument(f"/manualpeerlist:{ntp_server}", "server")
    nodes = _members(plan)
    hosts_files = (
        "Because there is no DNS server, add the short and fully qualified names of all nodes and "
        f"the cluster to the hosts file on {nodes}, with their management IP addresses."
    )
    yield each_node(
        plan,
        "Prepare the nodes for a workgroup",
        key="prepare-workgroup",
        before_script=f"Add the same local administrator to {nodes}, and sign in with it.",
        script="Prepare-workgroup.ps1",
        how=(
            "Use SConfig to add a local administrator with the same name and password on "
            f"{nodes}, and use that account for all remaining steps on the nodes.",
            hosts_files if uses_hosts_files(plan) else "",
            "Configure remote administration and the DNS suffix. The node restarts.",
        ),
        expected=(
            f"After the restart, {nodes} can resolve the fully qualified names of all other nodes."
        ),
        commands=(
            command(
                "New-ItemProperty",
                Path=POLICIES,
                Name="LocalAccountTokenFilterPolicy",
                PropertyType="DWord",
                Value=1,
                Force=ON,
            ),
            command(
                "Set-Item",
                Path=TRUSTED_HOSTS,
                Value=combined(
                    ",".join(names), names, "all node names in one comma-separated string"
                ),
                Force=ON,
            ),
            command("Set-ItemProperty", Path=TCPIP, Name="NV Domain", Value=suffix),
            f"w32tm /config {peers} /syncfromflags:manual" if ntp_server else "",
            "Restart-Computer",
        ),
    )


def _domain(plan: Plan) -> Iterator[Step]:
    unit = plan.cluster.organizational_unit
    is_moved_after_join = bool(unit) and is_2008r2(plan)
    nodes = _members(plan)
    time_source = "a domain controller"
    if time_server(plan):
        time_source += " or the planned time server"

    def join(node: Node, var: Variable) -> Iterator[str]:
        yield command(
            "Add-Computer",
            DomainName=var("domain", plan.domain_of(node)),
            **omit_empty(OUPath=None if is_moved_after_join else unit),
            Credential=Code("(Get-Credential)"),
            Restart=OMIT if is_2008r2(plan) else ON,
        )
        if is_2008r2(plan):
            yield "if ($?) { Restart-Computer }"

    yield each_node(
        plan,
        "Join the domain",
        key="join-domain",
        script="Join-domain.ps1",
        how=(
            *per_node(plan.nodes, join),
            f"Move the node's computer account to {unit}." if is_moved_after_join else "",
            f"From now on, sign in with a domain account that is an administrator on {nodes}.",
        ),
        verify="w32tm /query /source",
        expected=f"shows {time_source}.",
    )
    if plan.directory.mode != "ad_detached":
        yield from _prepare_cno(plan)


def _prepare_cno(plan: Plan) -> Iterator[Step]:
    unit = plan.cluster.organizational_unit
    if plan.cluster.prestaged:
        yield once(
            "Prestage the CNO",
            DOMAIN_CONTROLLER,
            key="prestage-cno",
            script="Prestage-cluster-name.ps1",
            how=(
                "As a domain administrator, create the cluster name object (CNO) unless it exists.",
                run(
                    *_directory_module(plan),
                    command(
                        "New-ADComputer",
                        Name=plan.cluster.name,
                        **omit_empty(Path=unit),
                        Enabled=False,
                    ),
                ),
                "Give the account that will create the cluster Full Control of it.",
                _object_creation_note(plan),
            ),
            expected="The CNO exists and is disabled.",
        )
        return
    yield once(
        "Verify the permission to create the CNO",
        DOMAIN_CONTROLLER,
        key="delegate-cno",
        how=(
            "The cluster creates its cluster name object (CNO) itself. Check the effective "
            f"permissions on {unit or 'the OU that contains the nodes'} for the account that will "
            "create the cluster."
        ),
        expected="The account has “Create Computer objects” and “Read All Properties”.",
    )


def _object_creation_note(plan: Plan) -> str:
    if plan.cluster.creates_objects is False:
        return ""
    return "Allow the CNO to create computer objects in its OU."


def _directory_module(plan: Plan) -> tuple[str, ...]:
    """Return the command that loads the module, which PowerShell 2.0 does not do by itself."""
    return ("Import-Module -Name ActiveDirectory",) if is_2008r2(plan) else ()


def finish_directory(plan: Plan) -> Iterator[Step]:
    """Yield the Active Directory steps that need the Hyper-V role and the cluster to exist."""
    if plan.directory.mode == "workgroup":
        return
    if plan.directory.mode != "ad_detached":
        yield once(
            "Protect the CNO from accidental deletion",
            DOMAIN_CONTROLLER,
            key="protect-cno",
            how="" if plan.cluster.prestaged else _object_creation_note(plan),
            expected="The CNO's Object tab shows the protection.",
            commands=(
                *_directory_module(plan),
                command("Get-ADComputer", Identity=plan.cluster.name)
                + " | Set-ADObject -ProtectedFromAccidentalDeletion $true",
            ),
        )
    yield from delegation(plan)


def delegation(plan: Plan) -> Iterator[Step]:
    is_kerberos = plan.live_migration.authentication == "kerberos" and not is_2008r2(plan)
    if is_kerberos and len(plan.nodes) > 1 and plan.directory.mode != "workgroup":
        yield _delegation(plan)


def _delegation(plan: Plan) -> Step:
    domain = plan.domain_of(plan.nodes[0])
    servers = [array.name for array in plan.arrays_of("smb")]
    file_services = []
    for server in servers:
        file_services.append(f"cifs/{server}")
        if domain and "." not in server:
            file_services.append(f"cifs/{server}.{domain}")
    suffix = literal(domain and derived(f".{domain}", domain, ".domain"), ".domain")
    # Each node may delegate two services to every other node, by its short and its full name.
    loop_body = [
        f"[string[]] $services = $nodes -ne $node | ForEach-Object {{ $_; $_ + {suffix} }} | "
        'ForEach-Object { "cifs/$_"; "Microsoft Virtual System Migration Service/$_" }'
    ]
    if file_services:
        loop_body.append(f"$services += {literal(file_services, 'Name')}")
    loop_body += [
        "Set-ADComputer -Identity $node -Add @{'msDS-AllowedToDelegateTo' = $services}",
        "Get-ADComputer -Identity $node | Set-ADAccountControl -TrustedToAuthForDelegation $true",
    ]
    return once(
        "Configure constrained delegation",
        DOMAIN_CONTROLLER,
        key="configure-delegation",
        optional=True,
        how=f"Do this only to {'manage' if servers else 'live migrate'} VMs remotely with the "
        "Hyper-V tools. Failover Cluster Manager does not need it.",
        expected=f"Each node's Delegation tab lists {and_list([other_nodes(plan), *servers])}.",
        commands=(
            f"$nodes = {literal([node.name for node in plan.nodes], 'Name')}",
            *for_each("node", Code("$nodes"), *loop_body),
        ),
    )
