"""Build steps for the Windows roles and features, and the initiators that the array needs."""

from collections.abc import Iterator

from planner.core.host_ports import is_direct
from planner.core.plan import Plan
from planner.documents.build_steps.command_line import argument, block, command
from planner.documents.build_steps.data_file import features
from planner.documents.build_steps.model import ONE_NODE, Step, each_node, once, run
from planner.documents.build_steps.node_data import own_iqn
from planner.documents.build_steps.plan_terms import (
    has_mixed_models,
    has_server_core,
    hbas_for,
    is_2008r2,
    uses_storage_replica,
)
from planner.documents.build_steps.repetition import Variable, per_node
from planner.schema import Node

COMPARE_NODES = "compare-nodes"
HOTFIXES_2012R2 = (
    "Then install KB3137728, KB3091057, KB3145384 and KB3063283, which are not included in the "
    "monthly rollups, and restart as required. Skip any that Windows reports as not applicable."
)
HOTFIX_2008R2 = (
    "Then install KB2531907, unless Windows reports it as not applicable. Without it, validation "
    "can fail on three or more nodes while cluster disks are online."
)
WORKGROUP_ACCESS = (
    "Create the nodes' administrator account on this computer too, sign in with it, and add the "
    "nodes to TrustedHosts. On each node, allow remote management from this computer in the "
    "firewall's Public profile. If Hyper-V Manager cannot connect, follow the steps for hosts with "
    "no domain in Microsoft's “Remotely manage Hyper-V hosts with Hyper-V Manager.”"
)


def roles_and_features(plan: Plan) -> Iterator[Step]:
    names = argument(features(plan), "Name")
    hotfixes = [HOTFIXES_2012R2] * ("2012r2" in plan.node_versions)
    hotfixes += [HOTFIX_2008R2] * (is_2008r2(plan) and len(plan.nodes) > 2)
    install = [f"Install-WindowsFeature -Name {names} -IncludeManagementTools -Restart"]
    if is_2008r2(plan):
        install = [
            "Import-Module -Name ServerManager",
            f"Add-WindowsFeature -Name {names} -Restart",
        ]
    yield each_node(
        plan,
        "Install roles and features",
        key="install-features",
        script="Install-features.ps1",
        how=(run(*install), *hotfixes),
        verify="Get-WindowsFeature",
        expected="shows them as installed after up to two restarts.",
        automatic=not hotfixes,
    )
    if len(plan.nodes) > 1:
        yield _compare_nodes(plan)
    if has_server_core(plan):
        yield _management_computer(plan)


def initiators(plan: Plan) -> Iterator[Step]:
    if plan.has_storage("iscsi"):
        yield _iscsi_initiator(plan)
    if plan.has_storage("fibre_channel"):
        yield _check_wwpns(plan)


def _management_computer(plan: Plan) -> Step:
    old = is_2008r2(plan)
    return once(
        "Install the management tools",
        "the management computer",
        key="install-management-tools",
        how=(
            "On each node, use SConfig to allow remote management." * old,
            WORKGROUP_ACCESS * (plan.directory.mode == "workgroup"),
            "On a PC, add the Failover Clustering and Hyper-V management tools. On Windows "
            "Server, run:",
        ),
        expected="Hyper-V Manager connects to every node.",
        commands=(
            (
                "Import-Module -Name ServerManager",
                "Add-WindowsFeature -Name RSAT-Clustering, RSAT-Hyper-V",
            )
            if old
            else (
                "Install-WindowsFeature -Name RSAT-Clustering, RSAT-Hyper-V-Tools"
                f"{', RSAT-Storage-Replica' if uses_storage_replica(plan) else ''} "
                "-IncludeAllSubFeature",
            )
        ),
    )


def _iscsi_initiator(plan: Plan) -> Step:
    def start(node: Node, var: Variable) -> Iterator[str]:
        yield "Set-Service -Name MSiSCSI -StartupType Automatic"
        yield "Start-Service -Name MSiSCSI"
        port = "Get-InitiatorPort -ConnectionType iSCSI"
        if not (iqn := own_iqn(node)):
            yield (
                r"Get-WmiObject -Namespace 'root\WMI' -Class MSiSCSIInitiator_MethodClass"
                if is_2008r2(plan)
                else port
            )
        elif is_2008r2(plan):
            yield f"iscsicli NodeName {argument(var('iqn', iqn), 'IQN')}"
        else:
            yield command(
                f"Set-InitiatorPort -NodeAddress ({port}).NodeAddress",
                NewNodeAddress=var("iqn", iqn),
            )

    is_planned = all(map(own_iqn, plan.nodes))
    return each_node(
        plan,
        "Start the iSCSI initiator",
        key="start-iscsi-initiator",
        script="Start-iSCSI-initiator.ps1",
        how=(*per_node(plan.nodes, start), "" if is_planned else "Record the IQN in “Values”."),
        expected="Every node has its own IQN.",
        automatic=is_planned,
    )


def _check_wwpns(plan: Plan) -> Step:
    hbas = [hba for node in plan.nodes for hba in hbas_for(node, "fibre_channel")]
    is_open = not hbas or any(hba.wwpn is None for hba in hbas)
    has_several = any(len(hbas_for(node, "fibre_channel")) > 1 for node in plan.nodes)
    identify = (
        " To tell the ports apart, look up their WWPNs in the HBA's firmware setup or "
        "management tool."
        if any(map(is_direct, hbas))
        else " To tell the ports apart, check which WWPN is logged in on each switch port."
    )
    return each_node(
        plan,
        "Check the WWPNs",
        key="check-wwpns",
        script="Check-WWPNs.ps1",
        how=f"{'Record' if is_open else 'List'} the WWPNs of the HBA ports."
        + (" You will need them to register the node on the array." if is_open else "")
        + (identify if is_open and has_several else ""),
        expected="The WWPN of every port is recorded."
        if is_open
        else "Every port has its planned WWPN.",
        commands=(
            r"Get-WmiObject -Namespace 'root\WMI' -Class MSFC_FibrePortHBAAttributes | "
            "ForEach-Object { [BitConverter]::ToString($_.Attributes.PortWWN) }"
            if is_2008r2(plan)
            else "Get-InitiatorPort | Format-Table -Property PortAddress, ConnectionType",
        ),
        automatic=not is_open,
    )


def _compare_nodes(plan: Plan) -> Step:
    old = is_2008r2(plan)
    has_hbas = any(node.hbas for node in plan.nodes)
    installed = "Get-WindowsFeature | Where-Object { $_.Installed }"
    commands = ["Import-Module -Name ServerManager", "Get-HotFix", "driverquery /v", installed]
    if not old:
        drivers = "(Get-NetAdapter -Physical).DriverVersion | Sort-Object -Unique"
        start = command("$found = Invoke-Command", ComputerName=[node.name for node in plan.nodes])
        commands = [
            *block(
                f"{start} -ScriptBlock", ("(Get-HotFix).HotFixID", drivers, f"({installed}).Name")
            ),
            f"$found | Group-Object | Where-Object {{ $_.Count -lt {len(plan.nodes)} }}",
        ]
    return once(
        "Compare the nodes",
        "all nodes" if old else ONE_NODE,
        key=COMPARE_NODES,
        script="" if old else "Compare-nodes.ps1",
        how="Compare the HBA driver versions manually." * has_hbas,
        expected=(
            "The updates, drivers and features match"
            if old
            else "No update, driver or feature is listed as different"
        )
        + (", except for the drivers of different devices." if has_mixed_models(plan) else "."),
        commands=commands,
        automatic=not (old or has_hbas),
    )
