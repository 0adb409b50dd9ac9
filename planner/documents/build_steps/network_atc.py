"""Network ATC intents and their build steps, which run after the cluster has been created."""

from collections.abc import Iterator
from dataclasses import replace

from planner.analysis.network_atc import Intent, intents, typical_node, uses_network_atc
from planner.core.formatting import and_list
from planner.core.plan import Plan
from planner.core.traffic_classes import roce_nics, traffic_classes
from planner.documents.build_steps.model import Step, each_node, once
from planner.documents.build_steps.network import after_switches, check_rdma
from planner.documents.build_steps.node_data import (
    own_adapters,
    own_switches,
    traffic_class_data,
)
from planner.documents.build_steps.plan_terms import behind_switch_or_team, jumbo_mtu
from planner.documents.build_steps.psd1 import Data, omit_empty
from planner.schema import Host

ETHERNET_HEADER = 14  # drivers include it in the frame size
BALANCING = {"dynamic": "Dynamic", "hyper_v_port": "HyperVPort"}


def intent_data(plan: Plan) -> list[Data]:
    """Return the ``Add-NetIntent`` data for each intent, including the plan's overrides."""
    return [_intent(plan, each) for each in intents(plan)] if uses_network_atc(plan) else []


def _intent(plan: Plan, intent: Intent) -> dict[str, Data]:
    switch, vlans = intent.virtual_switch, [network.vlan for network in intent.storage]
    frames = max((jumbo_mtu(network) or 0 for network in intent.storage), default=0)
    return {
        "Name": intent.name,
        "Adapters": list(intent.nics) or None,
        **dict.fromkeys(intent.types, True),
        **omit_empty(
            ManagementVlan=intent.management.vlan if intent.management else None,
            JumboPacket=frames + ETHERNET_HEADER if frames else None,
            LoadBalancing=BALANCING.get(switch.load_balancing or "") if switch else None,
            Qos=_traffic_classes(plan) if intent.storage else None,
        ),
        **({"StorageVlans": vlans} if vlans else {}),
        **({"SrIov": switch.sr_iov} if switch and switch.sr_iov is not None else {}),
    }


def _traffic_classes(plan: Plan) -> dict[str, Data] | None:
    """Return the planned traffic classes, or None if they match Network ATC's defaults.

    The result is also None if the nodes have no RoCE NICs.
    """
    node = typical_node(plan)
    if node is None or not roce_nics(node):
        return None
    planned = traffic_classes(plan, node)
    if planned == traffic_classes(replace(plan, host=Host()), node):
        return None
    return traffic_class_data(planned)


def intent_steps(plan: Plan) -> Iterator[Step]:
    """Yield the Network ATC steps that replace the virtual switch, adapter, RDMA and QoS steps."""
    if not uses_network_atc(plan) or not intents(plan):
        return
    switches = [each.switch_name for each in intents(plan) if each.virtual_switch]
    yield once(
        "Configure networking with Network ATC",
        key="set-up-network-atc",
        script="Add-network-intents.ps1",
        how=(
            "Perform this step at the console or through the BMC. First, verify that every NIC is "
            "connected and uses the vendor's driver, and that VLANs, MTU and DCB are configured "
            "on the switch ports."
        ),
        expected="Every intent has the status Completed on every node"
        + (
            (
                f", and {and_list(switches)} {'exists' if len(switches) == 1 else 'exist'} on each "
                "node."
            )
            if switches
            else "."
        ),
    )
    adapters = dict.fromkeys(each.network.name for each in own_adapters(plan, plan.connections))
    own = [*(each.name for each in own_switches(plan)), *adapters]
    if own or any(map(behind_switch_or_team, plan.connections)):
        yield each_node(
            plan,
            "Assign IP addresses to the host adapters",
            key="assign-host-addresses",
            script="Create-virtual-switches.ps1" if own else "Set-IP-addresses.ps1",
            how=(
                f"The script also creates {and_list(own)}, which "
                f"{'is' if len(own) == 1 else 'are'} not covered by an intent."
            )
            if own
            else "",
            expected="The node responds on all of its IP addresses.",
            shows="host_addresses",
        )
    yield from after_switches(plan)
    yield from check_rdma(plan)
