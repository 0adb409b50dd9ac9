"""Network ATC intents and their build steps, which run after the cluster has been created."""

from collections.abc import Iterator, Mapping
from dataclasses import replace

from planner.engine.analysis.network_atc import Intent, intents, typical_node, uses_network_atc
from planner.engine.core.hardware.traffic_classes import roce_nics, traffic_classes
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import and_list
from planner.engine.documents.build_steps.command_line import ON, command
from planner.engine.documents.build_steps.model import Step, once, run
from planner.engine.documents.build_steps.name_lists import every_node
from planner.engine.documents.build_steps.networks.address_commands import (
    ETHERNET_HEADER,
    is_moved_by_atc,
)
from planner.engine.documents.build_steps.networks.address_steps import host_address_steps
from planner.engine.documents.build_steps.networks.connections import is_tagged
from planner.engine.documents.build_steps.networks.network_checks import (
    check_connections,
    check_rdma,
)
from planner.engine.documents.build_steps.networks.rdma_steps import has_switched_roce
from planner.engine.documents.build_steps.networks.switch_steps import create_switches
from planner.engine.documents.build_steps.nodes.node_data import (
    BALANCING,
    rdma_settings,
    traffic_class_data,
)
from planner.engine.documents.build_steps.plan_terms import (
    behind_switch_or_team,
    jumbo_mtu,
    migration_performance,
    simultaneous_migrations,
)
from planner.engine.documents.build_steps.psd1 import Data, omit_empty
from planner.engine.documents.content.steps import Caution, Instruction
from planner.engine.schema import Host


def intent_data(plan: Plan) -> list[dict[str, Data]]:
    """Return the ``Add-NetIntent`` data for each intent, including the plan's overrides."""
    return [_intent(plan, intent) for intent in intents(plan)] if uses_network_atc(plan) else []


def _intent(plan: Plan, intent: Intent) -> dict[str, Data]:
    switch = intent.virtual_switch
    vlans = [network.vlan for network in intent.storage]
    max_mtu = max((jumbo_mtu(network) or 0 for network in intent.storage), default=0)
    nics = (nic for node in plan.nodes for nic in node.nics if nic.name in intent.nics)
    return {
        "Name": intent.name,
        "Adapters": list(intent.nics) or None,
        **dict.fromkeys(intent.types, True),
        **omit_empty(
            ManagementVlan=intent.management.vlan if intent.management else None,
            JumboPacket=max_mtu + ETHERNET_HEADER if max_mtu else None,
            LoadBalancing=BALANCING.get(switch.load_balancing or "") if switch else None,
            Qos=_traffic_classes(plan) if intent.storage else None,
        ),
        **rdma_settings(plan, nics),
        **omit_empty(StorageVlans=vlans, SrIov=switch.sr_iov if switch else None),
    }


def _traffic_classes(plan: Plan) -> dict[str, Data] | None:
    """Return the planned traffic classes, or None if they match Network ATC's defaults.

    The result is also None if the nodes have no RoCE NICs.
    """
    node = typical_node(plan)
    if node is None or not roce_nics(node):
        return None
    planned = traffic_classes(plan, node)
    defaults = traffic_classes(replace(plan, host=Host()), node)
    if planned == defaults:
        return None
    return traffic_class_data(planned)


def intent_steps(plan: Plan) -> Iterator[Step]:
    """Yield the Network ATC steps that replace the virtual switch, adapter, RDMA and QoS steps."""
    if not uses_network_atc(plan) or not intents(plan):
        return
    switches = [intent.switch_name for intent in intents(plan) if intent.virtual_switch]
    expected = (
        "After several minutes, Get-NetIntentStatus shows Success and Completed for every intent "
        f"on {every_node(plan)}."
    )
    if switches:
        expected += f" Get-VMSwitch lists {and_list(switches)}."
    yield once(
        "Configure networking with Network ATC",
        key="set-up-network-atc",
        before_script=f"Open the console of {every_node(plan)}, because the script interrupts the "
        "network. Verify that the NICs and the switch ports are ready, as described above.",
        script="Add-network-intents.ps1",
        how=_intent_actions(plan),
        expected=expected,
    )
    yield from create_switches(plan)
    yield from host_address_steps(plan)
    yield from check_connections(
        plan, filter(behind_switch_or_team, plan.connections), created_by="set-up-network-atc"
    )
    yield from check_rdma(plan)


def _intent_actions(plan: Plan) -> Iterator[Instruction]:
    if any(intent.management for intent in intents(plan)):
        yield Caution(
            f"Open the console of {every_node(plan)}, because this step interrupts the network."
        )
    yield "Verify that every NIC is connected and uses the vendor's driver."
    if has_switched_roce(plan):
        yield "Verify that DCB is configured on the switch ports."
    yield f"Add the {'intent' if len(intents(plan)) == 1 else 'intents'}."
    yield run(*(line for intent in intent_data(plan) for line in _intent_commands(intent)))
    yield run(
        *_cluster_commands(plan),
        lead="Keep Network ATC from overwriting the network names and live migration settings.",
    )
    for connection in plan.connections:
        if is_moved_by_atc(plan, connection) and is_tagged(plan, connection):
            reset = command("Set-NetAdapter", Name=connection.nics[0].name, VlanID=0)
            yield f"If a node loses its connection, remove its temporary VLAN ID with “{reset}”."
            break


def _intent_commands(intent: dict[str, Data]) -> Iterator[str]:
    """Yield the commands that store an intent's overrides in variables and then add the intent."""
    add_intent = command(
        "Add-NetIntent",
        Name=intent["Name"],
        **{kind: ON for kind in ("Management", "Compute", "Storage") if kind in intent},
        AdapterName=intent["Adapters"],
        **omit_empty(
            ManagementVlan=intent.get("ManagementVlan") or None,
            StorageVlans=intent.get("StorageVlans"),
        ),
    )
    for parameter, variable, create_override in _overrides(intent):
        yield f"{variable} = {create_override}"
        add_intent += f" -{parameter} {variable}"
    yield add_intent


def _overrides(intent: dict[str, Data]) -> Iterator[tuple[str, str, str]]:
    """Yield the ``Add-NetIntent`` parameter, a variable and the command for each override."""
    driver_settings = omit_empty(
        JumboPacket=intent.get("JumboPacket"),
        NetworkDirect=0 if "WithoutRdma" in intent else None,
        NetworkDirectTechnology=intent.get("RdmaTechnology"),
    )
    if driver_settings:
        line = command("New-NetIntentAdapterPropertyOverrides", **driver_settings)
        yield "AdapterPropertyOverrides", "$adapter", line
    if "Storage" in intent:
        line = command("New-NetIntentStorageOverrides", EnableAutomaticIPGeneration=False)
        yield "StorageOverrides", "$storage", line
    if isinstance(qos := intent.get("Qos"), Mapping):
        line = command(
            "New-NetIntentQoSPolicyOverrides",
            PriorityValue8021Action_SMB=qos["SmbPriority"],
            BandwidthPercentage_SMB=qos["SmbPercent"],
            PriorityValue8021Action_Cluster=qos["HeartbeatPriority"],
            BandwidthPercentage_Cluster=qos["HeartbeatPercent"],
        )
        yield "QoSPolicyOverrides", "$qos", line
    switch_settings = omit_empty(
        LoadBalancingAlgorithm=intent.get("LoadBalancing"), EnableIov=intent.get("SrIov")
    )
    if switch_settings:
        line = command("New-NetIntentSwitchConfigurationOverrides", **switch_settings)
        yield "SwitchPropertyOverrides", "$vswitch", line


def _cluster_commands(plan: Plan) -> Iterator[str]:
    yield command(
        "$cluster = New-NetIntentGlobalClusterOverrides",
        EnableNetworkNaming=False,
        EnableLiveMigrationNetworkSelection=not plan.live_migration.networks,
        EnableVirtualMachineMigrationPerformanceSelection=False,
        VirtualMachineMigrationPerformanceOption=migration_performance(plan),
        MaximumVirtualMachineMigrations=simultaneous_migrations(plan),
    )
    yield "Set-NetIntent -GlobalClusterOverrides $cluster"
