"""Commands that configure a node's IP addresses, with the values that the build scripts read.

``var`` marks a value that may differ between nodes, as the ``repetition`` module explains.
"""

import ipaddress
import re
from collections.abc import Iterator, Sequence
from typing import NamedTuple

from planner.engine.analysis.network_atc import uses_network_atc
from planner.engine.core.hardware.name_resolution import dns_servers, lacks_dns_servers
from planner.engine.core.plan import Connection, Plan
from planner.engine.documents.build_steps.command_line import (
    NO_PROMPT,
    Code,
    Value,
    argument,
    command,
    netsh,
    placeholder,
)
from planner.engine.documents.build_steps.guesses import blank_label, derived
from planner.engine.documents.build_steps.networks.connections import (
    adapter_mtu,
    temporary_interface,
)
from planner.engine.documents.build_steps.nodes.node_data import address_data, temporary_data
from planner.engine.documents.build_steps.plan_terms import interface_alias, is_2008r2
from planner.engine.documents.build_steps.psd1 import Data, omit_empty
from planner.engine.documents.build_steps.repetition import Variable
from planner.engine.schema import Network, Node

ETHERNET_HEADER = 14  # drivers include it in the frame size
MAX_VARIABLE_LENGTH = 24


class AdapterSetting(NamedTuple):
    """A command that changes one setting, split at the place where the adapter names go."""

    before_names: str
    after_names: str

    def command_for(self, adapters: Data) -> str:
        return f"{self.before_names} {argument(adapters, 'Name')} {self.after_names}"


def address_commands(
    plan: Plan,
    connections: Sequence[Connection],
    node: Node,
    var: Variable,
    *,
    may_be_down: Sequence[Connection] = (),
) -> Iterator[str]:
    """Yield the commands that configure a node's adapters among ``connections``.

    Those that ``may_be_down`` use netsh, because New-NetIPAddress needs a link to turn off DHCP.
    """
    node_connections = [connection for connection in connections if connection.node is node]
    if is_2008r2(plan):
        yield from _netsh_commands(plan, node_connections, var)
        return
    # Adapters with the same setting share one command.
    adapters_by_setting: dict[AdapterSetting, list[str]] = {}
    for connection in node_connections:
        adapter = interface_alias(plan, connection)
        if is_moved_by_atc(plan, connection):
            yield from _set_dns(plan, connection.network, adapter)
        else:
            adapter_data = address_data(plan, connection)
            has_link = connection not in may_be_down
            yield from _assign_address(plan, connection, adapter_data, var, has_link=has_link)
        for setting in _settings(plan, connection):
            adapters_by_setting.setdefault(setting, []).append(adapter)
    for setting, adapters in adapters_by_setting.items():
        yield setting.command_for(list(dict.fromkeys(adapters)))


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
        yield from _assign_address(plan, connection, temporary_data(plan, connection), var)


def address_variable(plan: Plan, connection: Connection, var: Variable) -> Value:
    """Return a connection's IP address as a variable that is named after its network.

    The name is the same in every step, and has a number if the node would otherwise use it twice.
    """
    name = _variable_name(connection.network)
    namesakes = [
        other
        for other in plan.connections_by_node[connection.node.name.casefold()]
        if _variable_name(other.network).lower() == name.lower()
    ]
    if len(namesakes) > 1:
        name += f"_{namesakes.index(connection) + 1}"
    return var(name, connection.interface.address or placeholder("IP address"))


def _variable_name(network: Network) -> str:
    """Return a name such as ipIscsiA. The prefix keeps it apart from variables such as $host."""
    words = re.findall(r"[A-Za-z0-9]+", network.name)
    return f"ip{''.join(word.capitalize() for word in words)}"[:MAX_VARIABLE_LENGTH]


def remove_temporary_commands(plan: Plan, connection: Connection) -> Iterator[str]:
    """Yield the commands that reverse ``temporary_commands``."""
    nic = connection.nics[0].name
    network = connection.network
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
    return _frame_size(mtu).command_for(adapters)


def _assign_address(
    plan: Plan,
    connection: Connection,
    adapter_data: dict[str, Data],
    var: Variable,
    *,
    has_link: bool = True,
) -> Iterator[str]:
    nic = adapter_data["Adapter"]
    network = connection.network
    if vlan := adapter_data.get("VlanId"):
        yield command(f"Set-NetAdapter {NO_PROMPT}", Name=nic, VlanID=vlan)
        yield "Start-Sleep -Seconds 30"  # the NIC restarts
    if network.dhcp:
        yield command("Set-NetIPInterface", InterfaceAlias=nic, Dhcp="Enabled")
    elif not has_link and ":" not in (network.subnet or ""):
        yield _netsh_ipv4_address(plan, connection, nic, var, is_first=True)
    else:
        yield command(
            "New-NetIPAddress",
            InterfaceAlias=nic,
            IPAddress=address_variable(plan, connection, var),
            PrefixLength=prefix_length(network),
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


def _settings(plan: Plan, connection: Connection) -> Iterator[AdapterSetting]:
    """Yield what an adapter needs besides its address and DNS servers."""
    network = connection.network
    if network.dns_registration is False:
        yield AdapterSetting(
            "Set-DnsClient -InterfaceAlias", "-RegisterThisConnectionsAddress $false"
        )
    if network.metric:
        yield AdapterSetting(
            "Set-NetIPInterface -InterfaceAlias", f"-InterfaceMetric {network.metric}"
        )
    if mtu := adapter_mtu(connection):
        yield _frame_size(mtu)
    if address_data(plan, connection).get("WithoutSmb"):
        yield AdapterSetting(
            "Disable-NetAdapterBinding -Name", "-ComponentID ms_msclient, ms_server"
        )


def _frame_size(mtu: int) -> AdapterSetting:
    return AdapterSetting(
        "Set-NetAdapterAdvancedProperty -Name",
        f"-RegistryKeyword '*JumboPacket' -RegistryValue {mtu + ETHERNET_HEADER}",
    )


def prefix_length(network: Network) -> int | None:
    if not network.subnet:
        return None
    length = ipaddress.ip_network(network.subnet).prefixlen
    return derived(length, network.subnet, f"prefix length of {network.name}")


def subnet_mask(network: Network) -> str | None:
    if not network.subnet:
        return None
    mask = str(ipaddress.ip_network(network.subnet).netmask)
    return derived(mask, network.subnet, f"subnet mask of {network.name}")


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
    network = connection.network
    address = connection.interface.address
    if network.dhcp:
        yield netsh("interface ipv4 set address", name=nic, source="dhcp")
    elif address and ":" in address:
        length = prefix_length(network)
        label = f"{blank_label(address)} with its prefix length"
        address_with_prefix = derived(f"{address}/{length}", address, label) if length else address
        yield netsh("interface ipv6 add address", interface=nic, address=address_with_prefix)
        if network.gateway:
            yield netsh(
                "interface ipv6 add route", prefix="::/0", interface=nic, nexthop=network.gateway
            )
    else:
        yield _netsh_ipv4_address(plan, connection, nic, var, is_first=is_first)
    yield from _netsh_dns(plan, network, nic)


def _netsh_ipv4_address(
    plan: Plan, connection: Connection, nic: Data, var: Variable, *, is_first: bool
) -> str:
    return netsh(
        f"interface ipv4 {'set' if is_first else 'add'} address",
        name=nic,
        **omit_empty(source="static" if is_first else None),
        address=address_variable(plan, connection, var),
        mask=subnet_mask(connection.network),
        **omit_empty(gateway=connection.network.gateway),
    )


def _netsh_dns(plan: Plan, network: Network, nic: str) -> Iterator[str]:
    skips_dns_registration = network.dns_registration is False
    servers = _dns_servers(plan, network)
    if servers or skips_dns_registration:
        yield netsh(
            "interface ipv4 set dnsservers",
            name=nic,
            source="static",
            address=(servers[0] or placeholder("DNS server")) if servers else "none",
            register="none" if skips_dns_registration else "primary",
        )
    for server in servers[1:]:
        yield netsh("interface ipv4 add dnsservers", name=nic, address=server)
