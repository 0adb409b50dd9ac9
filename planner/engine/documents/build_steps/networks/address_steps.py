"""Build steps that name the NICs and assign IP addresses to physical and virtual adapters."""

from collections.abc import Iterator, Sequence
from functools import partial

from planner.engine.core.hardware.name_resolution import dns_servers, lacks_dns_servers
from planner.engine.core.plan import Connection, Plan
from planner.engine.core.text.formatting import and_list
from planner.engine.documents.build_steps.command_line import command, netsh
from planner.engine.documents.build_steps.model import Step, each_node, run
from planner.engine.documents.build_steps.networks.address_commands import (
    address_commands,
    is_moved_by_atc,
    temporary_commands,
)
from planner.engine.documents.build_steps.networks.connections import is_tagged, temporary_interface
from planner.engine.documents.build_steps.networks.manual_settings import (
    adapter_order,
    frame_size,
    in_driver,
    unbind_smb,
)
from planner.engine.documents.build_steps.nodes.node_data import rdma_settings
from planner.engine.documents.build_steps.plan_terms import (
    behind_switch_or_team,
    first_connections,
    interface_alias,
    is_2008r2,
)
from planner.engine.documents.build_steps.repetition import Variable, per_node
from planner.engine.documents.content.steps import Instruction
from planner.engine.schema import Nic, Node

SET_ADDRESSES = "Set-IP-addresses.ps1"


def management_access(plan: Plan) -> Iterator[Step]:
    """Yield the steps that put a node on the management network before Hyper-V is installed."""
    if any(node.nics for node in plan.nodes):
        yield _rename_nics(plan)
    if not joins_with_temporary_addresses(plan):
        yield from nic_addresses(plan)
    interfaces = [temporary_interface(plan, node) for node in plan.nodes]
    if any(interfaces):
        yield _temporary_address(plan, list(filter(None, interfaces)))


def new_nic_commands(plan: Plan, nics: Sequence[Nic]) -> Iterator[str]:
    """Yield the commands that name new ports, and turn RDMA off where the plan has none."""
    for nic in nics:
        if is_2008r2(plan):
            yield netsh("interface set interface", name=None, newname=nic.name)
        else:
            yield command("Rename-NetAdapter -Name <name>", NewName=nic.name)
    if without_rdma := [nic.name for nic in nics if "WithoutRdma" in rdma_settings(plan, [nic])]:
        yield command("Disable-NetAdapterRdma", Name=without_rdma, ErrorAction="SilentlyContinue")


def _rename_nics(plan: Plan) -> Step:
    def rename(node: Node, _: Variable) -> Iterator[str]:
        return new_nic_commands(plan, node.nics)

    return each_node(
        plan,
        "Rename the NICs",
        key="rename-nics",
        script="Rename-NICs.ps1",
        how=(
            "Find each port's current name by briefly unplugging its cable.",
            run(
                "netsh interface show interface" if is_2008r2(plan) else "Get-NetAdapter -Physical"
            ),
            "Rename the ports. If another port already has a planned name, as onboard ports often "
            "do, rename that one first.",
            *per_node(plan.nodes, rename),
        ),
        expected="Every cabled NIC is renamed and connected at its planned speed.",
    )


def joins_with_temporary_addresses(plan: Plan) -> bool:
    """Return whether every node reaches the domain through a temporary management address.

    If so, the physical NICs can get their own addresses later, in the Networks stage.
    """
    return all(temporary_interface(plan, node) for node in plan.nodes)


def nic_addresses(plan: Plan) -> Iterator[Step]:
    """Yield the step that assigns addresses to the physical NICs.

    If the plan has no connections at all, the step asks the engineer to agree on addresses.
    """
    connections = [
        connection for connection in plan.connections if not behind_switch_or_team(connection)
    ]
    if connections or not plan.connections:
        yield _assign_nic_addresses(plan, connections)


def _assign_nic_addresses(plan: Plan, connections: Sequence[Connection]) -> Step:
    dns_notes = _unknown_dns(plan, connections)
    manual_actions = list(adapter_order(plan, connections))
    if is_2008r2(plan):
        manual_actions += [*unbind_smb(plan, connections), *frame_size(plan, connections)]
    if not connections:
        manual_actions.append(
            "Agree on the nodes' IP addresses and DNS servers with the network team, and set them."
        )
    expected = _expected_addresses(first_connections(plan, connections))
    has_gateway = any(
        connection.network.gateway or connection.network.dhcp for connection in connections
    )
    if has_gateway or not connections:
        expected += ", with no more than one default gateway."
    else:
        expected += ", without a gateway."
    commands = per_node(plan.nodes, partial(address_commands, plan, connections))
    return each_node(
        plan,
        "Assign IP addresses to the NICs",
        key="assign-nic-addresses",
        script=SET_ADDRESSES if connections else "",
        how=(*dns_notes, *commands, *manual_actions),
        verify="ipconfig /all",
        expected=expected,
        automatic=not (dns_notes or manual_actions),
    )


def _temporary_address(plan: Plan, connections: Sequence[Connection]) -> Step:
    first = connections[0]
    nic = first.nics[0].name
    tags_by_hand = is_2008r2(plan) and is_tagged(plan, first)
    tag = f"Set VLAN {first.network.vlan} on {nic} {in_driver(plan)}." if tags_by_hand else ""
    dns_notes = _unknown_dns(plan, connections)
    return each_node(
        plan,
        "Assign a temporary management IP address",
        key="assign-temporary-address",
        nodes=[connection.node.name for connection in connections],
        script="Set-temporary-address.ps1",
        how=(
            tag,
            *dns_notes,
            *per_node(
                [connection.node for connection in connections], partial(temporary_commands, plan)
            ),
        ),
        verify="ipconfig /all",
        expected=_expected_connectivity(plan, [first]),
        automatic=not (tag or dns_notes),
    )


def host_address_steps(plan: Plan) -> Iterator[Step]:
    """Yield the step that assigns addresses to the adapters on teams and virtual switches."""
    connections = list(filter(behind_switch_or_team, plan.connections))
    first_node_connections = first_connections(plan, connections)
    if not first_node_connections:
        return
    atc_checks = [
        "Verify that Network ATC has moved the management IP address to "
        f"{interface_alias(plan, connection)}."
        for connection in first_node_connections
        if is_moved_by_atc(plan, connection)
    ]
    if len(atc_checks) == len(first_node_connections):
        title = "Verify the management IP address"
    else:
        title = "Assign IP addresses to the host adapters"
    renaming = list(_rename_virtual_adapters(plan, first_node_connections))
    dns_notes = _unknown_dns(plan, connections)
    commands = per_node(plan.nodes, partial(address_commands, plan, connections))
    manual_actions = list(adapter_order(plan, connections))
    yield each_node(
        plan,
        title,
        key="assign-virtual-addresses" if is_2008r2(plan) else "assign-host-addresses",
        before_script="Rename each new virtual adapter as described above." if renaming else "",
        script=SET_ADDRESSES,
        how=(*atc_checks, *renaming, *dns_notes, *commands, *manual_actions),
        verify="ipconfig /all",
        expected=_expected_connectivity(plan, first_node_connections),
        automatic=not (dns_notes or manual_actions or renaming),
    )


def _rename_virtual_adapters(
    plan: Plan, connections: Sequence[Connection]
) -> Iterator[Instruction]:
    """Yield how to name the host's virtual adapters, which only Windows Server 2008 R2 needs."""
    if not is_2008r2(plan):
        return
    names = dict.fromkeys(
        interface_alias(plan, connection) for connection in connections if connection.virtual_switch
    )
    commands = []
    for name in names:
        yield f"Rename the host's new virtual adapter to “{name}”."
        commands.append(netsh("interface set interface", name=None, newname=name))
    if commands:
        yield run(*commands)


def _unknown_dns(plan: Plan, connections: Sequence[Connection]) -> list[str]:
    """Return the instruction to set DNS servers that the scripts cannot take from the plan."""
    if any(lacks_dns_servers(plan, connection.network) for connection in connections):
        return ["Use the DNS servers that the directory team gave you."]
    return []


def _expected_addresses(connections: Sequence[Connection]) -> str:
    dhcp_networks = [
        connection.network.name for connection in connections if connection.network.dhcp
    ]
    static_count = len(connections) - len(dhcp_networks)
    phrases = []
    if static_count == 1:
        phrases.append("the planned address")
    elif static_count > 1 or not connections:
        phrases.append("the planned addresses")
    if dhcp_networks:
        phrases.append(f"a DHCP lease on {and_list(dhcp_networks)}")
    return f"shows {and_list(phrases)}"


def _expected_connectivity(plan: Plan, connections: Sequence[Connection]) -> str:
    """Return the expected result of configuring adapters, naming only what their networks have."""
    networks = [connection.network for connection in connections]
    targets = []
    if any(network.gateway for network in networks):
        targets.append("its gateway")
    if any(dns_servers(plan, network) or lacks_dns_servers(plan, network) for network in networks):
        targets.append("its DNS servers")
    expected = _expected_addresses(connections)
    if targets:
        expected += f", and the node reaches {and_list(targets)}"
    return f"{expected}."
