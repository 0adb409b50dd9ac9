"""Build steps for the Windows roles and features, and the initiators that the array needs."""

from collections.abc import Iterator

from planner.engine.core.hardware.host_ports import is_direct
from planner.engine.core.plan import Plan
from planner.engine.documents.build_steps.command_line import argument, block, command
from planner.engine.documents.build_steps.data_file import features
from planner.engine.documents.build_steps.model import ONE_NODE, Step, each_node, once, run
from planner.engine.documents.build_steps.name_lists import awaits_nodes, every_node
from planner.engine.documents.build_steps.nodes.node_data import own_iqn
from planner.engine.documents.build_steps.plan_terms import (
    has_mixed_models,
    has_server_core,
    hbas_for,
    is_2008r2,
    uses_storage_replica,
)
from planner.engine.documents.build_steps.repetition import Variable, per_node
from planner.engine.schema import Node

COMPARE_NODES = "compare-nodes"
SHOW_IQN_2008R2 = r"Get-WmiObject -Namespace 'root\WMI' -Class MSiSCSIInitiator_MethodClass"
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
    "nodes to TrustedHosts. On {nodes}, allow remote management from this computer in the "
    "firewall's Public profile. If Hyper-V Manager cannot connect, follow the steps for hosts with "
    "no domain in Microsoft's “Remotely manage Hyper-V hosts with Hyper-V Manager.”"
)


def roles_and_features(plan: Plan) -> Iterator[Step]:
    names = argument(features(plan), "Name")
    hotfixes = []
    if "2012r2" in plan.node_versions:
        hotfixes.append(HOTFIXES_2012R2)
    if is_2008r2(plan) and len(plan.nodes) > 2:
        hotfixes.append(HOTFIX_2008R2)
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
        yield compare_nodes(plan)
    if has_server_core(plan):
        yield _management_computer(plan)


def initiators(plan: Plan) -> Iterator[Step]:
    if plan.has_storage("iscsi"):
        yield _iscsi_initiator(plan)
    if plan.has_storage("fibre_channel"):
        yield _check_wwpns(plan)


def _management_computer(plan: Plan) -> Step:
    tools = "RSAT-Clustering, RSAT-Hyper-V-Tools"
    if uses_storage_replica(plan):
        tools += ", RSAT-Storage-Replica"
    commands = [f"Install-WindowsFeature -Name {tools} -IncludeAllSubFeature"]
    if is_2008r2(plan):
        commands = [
            "Import-Module -Name ServerManager",
            "Add-WindowsFeature -Name RSAT-Clustering, RSAT-Hyper-V",
        ]
    nodes = every_node(plan, "each node")
    return once(
        "Install the management tools",
        "the management computer",
        key="install-management-tools",
        how=(
            f"On {nodes}, use SConfig to allow remote management." if is_2008r2(plan) else "",
            WORKGROUP_ACCESS.format(nodes=nodes) if plan.directory.mode == "workgroup" else "",
            "On a PC, add the Failover Clustering and Hyper-V management tools. On Windows "
            "Server, run:",
        ),
        expected=f"Hyper-V Manager connects to {every_node(plan)}.",
        commands=commands,
    )


def _iscsi_initiator(plan: Plan) -> Step:
    def start(node: Node, var: Variable) -> Iterator[str]:
        yield "Set-Service -Name MSiSCSI -StartupType Automatic"
        yield "Start-Service -Name MSiSCSI"
        port = "Get-InitiatorPort -ConnectionType iSCSI"
        iqn = own_iqn(node)
        if not iqn:  # show the IQN that Windows chose, so that the engineer can record it
            yield SHOW_IQN_2008R2 if is_2008r2(plan) else port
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
        expected=f"{'The' if awaits_nodes(plan) else 'Every'} node has its own IQN.",
        automatic=is_planned,
    )


def _check_wwpns(plan: Plan) -> Step:
    hbas = [hba for node in plan.nodes for hba in hbas_for(node, "fibre_channel")]
    are_wwpns_planned = bool(hbas) and all(hba.wwpn is not None for hba in hbas)
    if are_wwpns_planned:
        how = "List the WWPNs of the HBA ports."
        expected = "Every port has its planned WWPN."
    else:
        how = (
            "Record the WWPNs of the HBA ports. You will need them to register the node on the "
            "array."
        )
        has_several_ports = any(len(hbas_for(node, "fibre_channel")) > 1 for node in plan.nodes)
        if has_several_ports and any(map(is_direct, hbas)):
            how += (
                " To tell the ports apart, look up their WWPNs in the HBA's firmware setup or "
                "management tool."
            )
        elif has_several_ports:
            how += " To tell the ports apart, check which WWPN is logged in on each switch port."
        expected = "The WWPN of every port is recorded."
    list_wwpns = "Get-InitiatorPort | Format-Table -Property PortAddress, ConnectionType"
    if is_2008r2(plan):
        list_wwpns = (
            r"Get-WmiObject -Namespace 'root\WMI' -Class MSFC_FibrePortHBAAttributes | "
            "ForEach-Object { [BitConverter]::ToString($_.Attributes.PortWWN) }"
        )
    return each_node(
        plan,
        "Check the WWPNs",
        key="check-wwpns",
        script="Check-WWPNs.ps1",
        how=how,
        expected=expected,
        commands=[list_wwpns],
        automatic=are_wwpns_planned,
    )


def compare_nodes(plan: Plan) -> Step:
    is_manual = is_2008r2(plan)
    has_hbas = any(node.hbas for node in plan.nodes)
    list_features = "Get-WindowsFeature | Where-Object { $_.Installed }"
    if is_manual:
        commands = [
            "Import-Module -Name ServerManager",
            "Get-HotFix",
            "driverquery /v",
            list_features,
        ]
        expected = "The updates, drivers and features match"
    else:
        queries = (
            "(Get-HotFix).HotFixID",
            "(Get-NetAdapter -Physical).DriverVersion | Sort-Object -Unique",
            f"({list_features}).Name",
        )
        invoke = command("$found = Invoke-Command", ComputerName=[node.name for node in plan.nodes])
        commands = [
            *block(f"{invoke} -ScriptBlock", queries),
            f"$found | Group-Object | Where-Object {{ $_.Count -lt {len(plan.nodes)} }}",
        ]
        expected = "No update, driver or feature is listed as different"
    if has_mixed_models(plan):
        expected += ", except for the drivers of different devices"
    return once(
        "Compare the nodes",
        "all nodes" if is_manual else ONE_NODE,
        key=COMPARE_NODES,
        script="" if is_manual else "Compare-nodes.ps1",
        how="Compare the HBA driver versions manually." if has_hbas else "",
        expected=f"{expected}.",
        commands=commands,
        automatic=not (is_manual or has_hbas),
    )
