"""The build step that enables RDMA and, for RoCE, reserves a lossless priority for SMB."""

from collections.abc import Iterator

from planner.engine.analysis.network_atc import uses_network_atc
from planner.engine.core.grouping import by_key
from planner.engine.core.hardware.traffic_classes import (
    TrafficClass,
    roce_nics,
    switched_roce_nics,
    traffic_classes,
    traffic_classes_text,
)
from planner.engine.core.plan import Plan, at_least
from planner.engine.core.text.formatting import and_list
from planner.engine.documents.build_steps.command_line import NO_PROMPT, Code, command
from planner.engine.documents.build_steps.model import Step, each_node, run
from planner.engine.documents.build_steps.networks.network_checks import check_rdma
from planner.engine.documents.build_steps.nodes.node_data import (
    RDMA_TECHNOLOGIES,
    rdma_mappings,
    rdma_nics,
)
from planner.engine.documents.build_steps.plan_terms import is_2008r2, uses_iwarp
from planner.engine.documents.build_steps.repetition import per_node
from planner.engine.schema import Node

PRIORITIES = range(8)
IWARP_RULE = "FPSSMBD-iWARP-In-TCP"  # built into Windows Firewall, but disabled by default


def has_switched_roce(plan: Plan) -> bool:
    """Return whether RoCE traffic passes through a switch, whose ports then need DCB."""
    return bool(switched_roce_nics(plan))


def rdma_steps(plan: Plan) -> Iterator[Step]:
    nodes = [node for node in plan.nodes if rdma_nics(node)]
    if not nodes or is_2008r2(plan) or uses_network_atc(plan):
        return
    needs_firewall_rule = uses_iwarp(plan) and plan.host.firewall not in ("off", "third_party")
    firewall_commands = (
        (f"Enable-NetFirewallRule -Name {IWARP_RULE}",) if needs_firewall_rule else ()
    )
    switch_check = ""
    if has_switched_roce(plan):
        switch_check = "Confirm that the switch ports use the same priorities and bandwidth shares."
        # Windows Server 2012 has no separate class for the cluster heartbeat.
        if at_least(plan.oldest_version, "2012r2"):
            switch_check += f" {traffic_classes_text(plan)}."
    yield each_node(
        plan,
        "Enable RDMA",
        key="enable-rdma",
        nodes=[node.name for node in nodes],
        script="Configure-RDMA.ps1",
        how=(
            switch_check,
            *per_node(nodes, lambda node, _: _commands(plan, node)),
            run(*firewall_commands),
        ),
        verify="Get-NetAdapterRdma",
        expected=f"shows that RDMA is enabled on {and_list(_adapters(plan, nodes[0]))}.",
        unscripted=firewall_commands,
        automatic=not (firewall_commands or has_switched_roce(plan)),
    )
    yield from check_rdma(plan)


def _adapters(plan: Plan, node: Node) -> list[str]:
    virtual = (f"vEthernet ({mapping['Name']})" for mapping in rdma_mappings(plan, node))
    return [*(nic.name for nic in rdma_nics(node)), *virtual]


def _commands(plan: Plan, node: Node) -> Iterator[str]:
    nics_by_protocol = by_key((nic.rdma or "", nic.name) for nic in rdma_nics(node))
    for protocol, names in nics_by_protocol.items():
        yield command(
            "Set-NetAdapterAdvancedProperty",
            Name=names,
            RegistryKeyword=Code("'*NetworkDirectTechnology'"),
            RegistryValue=RDMA_TECHNOLOGIES[protocol],
        )
    if roce_nics(node):
        yield from _qos_commands(plan, node)
    yield command("Enable-NetAdapterRdma", Name=_adapters(plan, node))
    for mapping in rdma_mappings(plan, node):
        if roce_nics(node):
            yield command(
                "Set-VMNetworkAdapter -ManagementOS", Name=mapping["Name"], IeeePriorityTag="On"
            )
        yield command(
            "Set-VMNetworkAdapterTeamMapping -ManagementOS",
            VMNetworkAdapterName=mapping["Name"],
            PhysicalNetAdapterName=mapping["Nic"],
        )


def _qos_commands(plan: Plan, node: Node) -> Iterator[str]:
    classes = traffic_classes(plan, node)
    priority = classes.smb.priority
    yield command(f"Set-NetQosDcbxSetting {NO_PROMPT}", Willing=False)
    yield from _traffic_class("SMB", "-NetDirectPortMatchCondition 445", classes.smb)
    if at_least(plan.oldest_version, "2012r2"):
        yield from _traffic_class("Cluster", "-Cluster", classes.heartbeat)
    yield command("Enable-NetQosFlowControl", Priority=priority)
    yield command(
        "Disable-NetQosFlowControl", Priority=[other for other in PRIORITIES if other != priority]
    )
    yield command("Enable-NetAdapterQos", Name=[nic.name for nic in roce_nics(node)])


def _traffic_class(name: str, condition: str, share: TrafficClass) -> Iterator[str]:
    yield f"New-NetQosPolicy -Name {name} {condition} -PriorityValue8021Action {share.priority}"
    yield command(
        "New-NetQosTrafficClass",
        Name=name,
        Priority=share.priority,
        BandwidthPercentage=share.percent,
        Algorithm="ETS",
    )
