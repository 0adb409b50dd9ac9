"""Build steps that name the NICs and assign IP addresses to physical and virtual adapters."""

from collections.abc import Iterator, Sequence
from functools import partial

from planner.core.formatting import and_list
from planner.core.name_resolution import dns_servers, lacks_dns_servers
from planner.core.plan import Connection, Plan
from planner.documents.build_steps.address_commands import (
    address_commands,
    is_moved_by_atc,
    temporary_commands,
)
from planner.documents.build_steps.command_line import command, netsh
from planner.documents.build_steps.connections import is_tagged, temporary_interface
from planner.documents.build_steps.manual_settings import (
    adapter_order,
    frame_size,
    in_driver,
    unbind_smb,
)
from planner.documents.build_steps.model import Step, each_node, run
from planner.documents.build_steps.node_data import rdma_settings
from planner.documents.build_steps.plan_terms import (
    behind_switch_or_team,
    first_connections,
    interface_alias,
    is_2008r2,
)
from planner.documents.build_steps.repetition import Variable, per_node
from planner.schema import Node

SET_ADDRESSES = "Set-IP-addresses.ps1"


def management_access(plan: Plan) -> Iterator[Step]:
    """Yield the steps that put a node on the management network before Hyper-V is installed."""
    if any(node.nics for node in plan.nodes):
        yield _rename_nics(plan)
    yield from nic_addresses(plan, before_domain=True)
    if early := [
        connection for node in plan.nodes if (connection := temporary_interface(plan, node))
    ]:
        yield _temporary_address(plan, early)


def _rename_nics(plan: Plan) -> Step:
    def rename(node: Node, _: Variable) -> Iterator[str]:
        for nic in node.nics:
            if is_2008r2(plan):
                yield netsh("interface set interface", name=None, newname=nic.name)
            else:
                yield command("Rename-NetAdapter -Name <name>", NewName=nic.name)
        if unused := [nic.name for nic in node.nics if "WithoutRdma" in rdma_settings(plan, [nic])]:
            yield command("Disable-NetAdapterRdma", Name=unused, ErrorAction="SilentlyContinue")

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
            "Rename the ports.",
            *per_node(plan.nodes, rename),
        ),
        expected="Every cabled NIC is renamed and connected.",
    )


def nic_addresses(plan: Plan, *, before_domain: bool) -> Iterator[Step]:
    """Yield the step for the physical NICs, which comes early if a node is managed through one."""
    nic_connections = [
        connection for connection in plan.connections if not behind_switch_or_team(connection)
    ]
    can_wait = all(temporary_interface(plan, node) for node in plan.nodes)
    if can_wait is before_domain or (plan.connections and not nic_connections):
        return
    dns_notes, manual_actions = (
        _unknown_dns(plan, nic_connections),
        [*adapter_order(plan, nic_connections)],
    )
    if is_2008r2(plan):
        manual_actions += [*unbind_smb(plan, nic_connections), *frame_size(plan, nic_connections)]
    if not nic_connections:
        manual_actions.append(
            "Agree on the nodes' IP addresses and DNS servers with the network team, and set them."
        )
    has_gateway = any(
        connection.network.gateway or connection.network.dhcp for connection in nic_connections
    )
    yield each_node(
        plan,
        "Assign IP addresses to the NICs",
        key="assign-nic-addresses",
        script=SET_ADDRESSES if nic_connections else "",
        how=(
            *dns_notes,
            *per_node(plan.nodes, partial(address_commands, plan, nic_connections)),
            *manual_actions,
        ),
        verify="ipconfig /all",
        expected=_addresses_shown(first_connections(plan, nic_connections))
        + (
            ", with no more than one default gateway."
            if has_gateway or not nic_connections
            else ", without a gateway."
        ),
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
        expected=_reachable(plan, [first]),
        automatic=not (tag or dns_notes),
    )


def host_address_steps(plan: Plan) -> Iterator[Step]:
    """Yield the step that assigns addresses to the adapters on teams and virtual switches."""
    virtual_connections = [
        connection for connection in plan.connections if behind_switch_or_team(connection)
    ]
    first_node_connections = first_connections(plan, virtual_connections)
    if not first_node_connections:
        return
    uses_netsh = is_2008r2(plan)
    atc_adapters = [
        interface_alias(plan, connection)
        for connection in first_node_connections
        if is_moved_by_atc(plan, connection)
    ]
    adapters_to_rename = dict.fromkeys(
        interface_alias(plan, connection)
        for connection in first_node_connections
        if uses_netsh and connection.virtual_switch
    )
    dns_notes, manual_actions = (
        _unknown_dns(plan, virtual_connections),
        [*adapter_order(plan, virtual_connections)],
    )
    yield each_node(
        plan,
        "Assign IP addresses to the host adapters"
        if len(first_node_connections) > len(atc_adapters)
        else "Verify the management IP address",
        key="assign-virtual-addresses" if uses_netsh else "assign-host-addresses",
        before_script="Rename each new virtual adapter as described above."
        if adapters_to_rename
        else "",
        script=SET_ADDRESSES,
        how=(
            *(
                f"Verify that Network ATC has moved the management IP address to {adapter}."
                for adapter in atc_adapters
            ),
            *(f"Rename the host's new virtual adapter to “{name}”." for name in adapters_to_rename),
            run(
                *(
                    netsh("interface set interface", name=None, newname=name)
                    for name in adapters_to_rename
                )
            ),
            *dns_notes,
            *per_node(plan.nodes, partial(address_commands, plan, virtual_connections)),
            *manual_actions,
        ),
        verify="ipconfig /all",
        expected=_reachable(plan, first_node_connections),
        automatic=not (dns_notes or manual_actions or adapters_to_rename),
    )


def _unknown_dns(plan: Plan, connections: Sequence[Connection]) -> list[str]:
    """Return the instruction to set DNS servers that the scripts cannot take from the plan."""
    is_unknown = any(lacks_dns_servers(plan, connection.network) for connection in connections)
    note = "Ask the client which DNS servers to set."
    return [note] * is_unknown


def _addresses_shown(connections: Sequence[Connection]) -> str:
    dhcp_networks = [
        connection.network.name for connection in connections if connection.network.dhcp
    ]
    static_count = len(connections) - len(dhcp_networks)
    addresses_text = (
        [f"the planned address{'es' * (static_count != 1)}"]
        if static_count or not dhcp_networks
        else []
    )
    if dhcp_networks:
        addresses_text.append(f"a DHCP lease on {and_list(dhcp_networks)}")
    return f"shows {and_list(addresses_text)}"


def _reachable(plan: Plan, connections: Sequence[Connection]) -> str:
    """Return the expected result of configuring adapters, naming only what their networks have."""
    networks = [connection.network for connection in connections]
    has_dns = any(
        dns_servers(plan, network) or lacks_dns_servers(plan, network) for network in networks
    )
    targets = (
        *(("its gateway",) if any(network.gateway for network in networks) else ()),
        *(("its DNS servers",) if has_dns else ()),
    )
    addresses_text = _addresses_shown(connections)
    return (
        f"{addresses_text}, and the node reaches {and_list(targets)}."
        if targets
        else f"{addresses_text}."
    )
