"""Commands that configure a node's IP addresses, with the values that the build scripts read."""

import ipaddress
from collections.abc import Iterator, Sequence

from planner.analysis.network_atc import uses_network_atc
from planner.core.grouping import by_key
from planner.core.name_resolution import dns_servers, lacks_dns_servers
from planner.core.plan import Connection, Plan
from planner.documents.build_steps.command_line import (
    NO_PROMPT,
    Code,
    Value,
    argument,
    command,
    netsh,
    placeholder,
)
from planner.documents.build_steps.connections import adapter_mtu, temporary_interface
from planner.documents.build_steps.node_data import address_data, temporary_data
from planner.documents.build_steps.plan_terms import interface_alias, is_2008r2
from planner.documents.build_steps.psd1 import Data, omit_empty
from planner.documents.build_steps.repetition import Variable
from planner.schema import Network, Node

ETHERNET_HEADER = 14  # drivers include it in the frame size


def address_commands(
    plan: Plan, connections: Sequence[Connection], node: Node, var: Variable
) -> Iterator[str]:
    """Yield the commands that configure a node's adapters among ``connections``."""
    node_connections = [connection for connection in connections if connection.node is node]
    if is_2008r2(plan):
        yield from _netsh_commands(plan, node_connections, var)
        return
    for connection in node_connections:
        if is_moved_by_atc(plan, connection):
            yield from _set_dns(plan, connection.network, interface_alias(plan, connection))
        else:
            yield from _address(plan, connection, address_data(plan, connection), var)
    # Adapters with the same setting share one command.
    adapters_by_setting = by_key(
        (setting, interface_alias(plan, connection))
        for connection in node_connections
        for setting in _settings(plan, connection)
    )
    for (before_name, after_name), adapters in adapters_by_setting.items():
        yield f"{before_name} {argument(list(dict.fromkeys(adapters)), 'Name')} {after_name}"


def is_moved_by_atc(plan: Plan, connection: Connection) -> bool:
    """Return whether Network ATC moves the address from a physical NIC to its own virtual NIC."""
    return (
        uses_network_atc(plan)
        and connection == temporary_interface(plan, connection.node)
        and interface_alias(plan, connection).startswith("vManagement(")
    )


def temporary_commands(plan: Plan, node: Node, var: Variable) -> Iterator[str]:
    """Yield the commands that put a management IP address on a physical NIC for the time being."""
    connection = temporary_interface(plan, node)
    if connection and is_2008r2(plan):
        yield from _netsh_address(plan, connection, connection.nics[0].name, var, is_first=True)
    elif connection:
        yield from _address(plan, connection, temporary_data(plan, connection), var)


def own_address(plan: Plan, connection: Connection, var: Variable) -> Value:
    """Return a connection's IP address as a variable that has the same name in every step."""
    number = plan.connections_by_node[connection.node.name.casefold()].index(connection) + 1
    return var(f"ip{number}", connection.interface.address or placeholder("IP address"))


def remove_temporary_commands(plan: Plan, connection: Connection) -> Iterator[str]:
    """Yield the commands that reverse ``temporary_commands``."""
    nic, network = connection.nics[0].name, connection.network
    if is_2008r2(plan):
        if not network.dhcp:
            yield netsh("interface ipv4 set address", name=nic, source="dhcp")
        return
    if not network.dhcp:
        family = "IPv6" if ":" in (network.subnet or "") else "IPv4"
        if network.gateway:
            yield command(
                f"Remove-NetRoute {NO_PROMPT}", InterfaceAlias=nic, NextHop=network.gateway
            )
        yield command(f"Remove-NetIPAddress {NO_PROMPT}", InterfaceAlias=nic, AddressFamily=family)
    if temporary_data(plan, connection).get("VlanId"):
        yield command(f"Set-NetAdapter {NO_PROMPT}", Name=nic, VlanID=0)


def frame_size_command(adapters: Data, mtu: int) -> str:
    before_name, after_name = _frame_size(mtu)
    return f"{before_name} {argument(adapters, 'Name')} {after_name}"


def _address(
    plan: Plan, connection: Connection, entry: dict[str, Data], var: Variable
) -> Iterator[str]:
    nic, network = entry["Adapter"], connection.network
    if vlan := entry.get("VlanId"):
        yield command(f"Set-NetAdapter {NO_PROMPT}", Name=nic, VlanID=vlan)
        yield "Start-Sleep -Seconds 30"  # the NIC restarts
    if network.dhcp:
        yield command("Set-NetIPInterface", InterfaceAlias=nic, Dhcp="Enabled")
    else:
        yield command(
            "New-NetIPAddress",
            InterfaceAlias=nic,
            IPAddress=own_address(plan, connection, var),
            PrefixLength=_prefix_length(network),
            **omit_empty(DefaultGateway=network.gateway),
        )
    yield from _set_dns(plan, network, nic)


def _set_dns(plan: Plan, network: Network, nic: Data) -> Iterator[str]:
    if servers := _dns_servers(plan, network):
        yield command(
            "Set-DnsClientServerAddress",
            InterfaceAlias=nic,
            ServerAddresses=Code(argument(servers, "DNS servers")),
        )


def _dns_servers(plan: Plan, network: Network) -> tuple[str | None, ...]:
    """Return the servers to print, where None becomes a placeholder."""
    return (None,) if lacks_dns_servers(plan, network) else dns_servers(plan, network)


def _settings(plan: Plan, connection: Connection) -> Iterator[tuple[str, str]]:
    """Yield the commands for an adapter's other settings, split where the adapter's name goes."""
    network = connection.network
    if network.dns_registration is False:
        yield "Set-DnsClient -InterfaceAlias", "-RegisterThisConnectionsAddress $false"
    if network.metric:
        yield "Set-NetIPInterface -InterfaceAlias", f"-InterfaceMetric {network.metric}"
    if mtu := adapter_mtu(connection):
        yield _frame_size(mtu)
    if address_data(plan, connection).get("WithoutSmb"):
        yield "Disable-NetAdapterBinding -Name", "-ComponentID ms_msclient, ms_server"


def _frame_size(mtu: int) -> tuple[str, str]:
    return (
        "Set-NetAdapterAdvancedProperty -Name",
        f"-RegistryKeyword '*JumboPacket' -RegistryValue {mtu + ETHERNET_HEADER}",
    )


def _prefix_length(network: Network) -> int | None:
    return ipaddress.ip_network(network.subnet).prefixlen if network.subnet else None


def _netsh_commands(plan: Plan, connections: Sequence[Connection], var: Variable) -> Iterator[str]:
    configured_nics: set[str] = set()
    for connection in connections:
        nic = interface_alias(plan, connection)
        yield from _netsh_address(plan, connection, nic, var, is_first=nic not in configured_nics)
        configured_nics.add(nic)
        if metric := connection.network.metric:
            yield netsh("interface ipv4 set interface", interface=nic, metric=metric)
        if mtu := adapter_mtu(connection):
            yield netsh(
                "interface ipv4 set subinterface", interface=nic, mtu=mtu, store="persistent"
            )


def _netsh_address(
    plan: Plan, connection: Connection, nic: str, var: Variable, *, is_first: bool
) -> Iterator[str]:
    """Yield the netsh commands for an address. Only an adapter's first one replaces the others."""
    network, address = connection.network, connection.interface.address
    if network.dhcp:
        yield netsh("interface ipv4 set address", name=nic, source="dhcp")
    elif address and ":" in address:
        length = _prefix_length(network)
        address_with_prefix = f"{address}/{length}" if length else address
        yield netsh("interface ipv6 add address", interface=nic, address=address_with_prefix)
        if network.gateway:
            yield netsh(
                "interface ipv6 add route", prefix="::/0", interface=nic, nexthop=network.gateway
            )
    else:
        yield netsh(
            f"interface ipv4 {'set' if is_first else 'add'} address",
            name=nic,
            **({"source": "static"} if is_first else {}),
            address=own_address(plan, connection, var),
            mask=str(ipaddress.ip_network(network.subnet).netmask) if network.subnet else None,
            **({"gateway": network.gateway} if network.gateway else {}),
        )
    skips_dns_registration = network.dns_registration is False
    servers = _dns_servers(plan, network)
    if servers or skips_dns_registration:
        yield netsh(
            "interface ipv4 set dnsservers",
            name=nic,
            source="static",
            address=next(iter(servers), "none"),
            register="none" if skips_dns_registration else "primary",
        )
    for server in servers[1:]:
        yield netsh("interface ipv4 add dnsservers", name=nic, address=server)
