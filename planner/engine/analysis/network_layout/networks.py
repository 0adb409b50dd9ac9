"""Creates the networks that a layout needs and fills in missing values of existing ones."""

from collections.abc import Iterable
from dataclasses import replace
from ipaddress import ip_address, ip_network
from typing import Literal

from planner.engine.analysis.network_layout.existing_networks import Uplink
from planner.engine.analysis.network_layout.free_ranges import FreeRanges, overlaps
from planner.engine.analysis.network_layout.network_sets import WantedNetwork
from planner.engine.core.hardware.host_ports import guest_networks, host_networks, uses_weights
from planner.engine.core.plan import Plan
from planner.engine.schema import Network

USUAL_MTU = 1500
# Bandwidth weights (RDMA-09). Storage gets half of a link, and the VMs get the remainder.
WEIGHTS = {"management": 10, "cluster": 10, "live_migration": 30}
STORAGE_WEIGHT = 50
TOTAL_WEIGHT = 100
Use = Literal["none", "cluster_only", "cluster_and_client"]


def free_name(wanted: str, taken: Iterable[str]) -> str:
    """Return ``wanted``, with a number appended if the name is already taken, ignoring case."""
    folded = {name.casefold() for name in taken}
    name, number = wanted, 1
    while name.casefold() in folded:
        number += 1
        name = f"{wanted}-{number}"
    return name


def vlans_of_vms(plan: Plan) -> tuple[int, ...]:
    """Return the VLANs that VMs use but that no network has, in plan order."""
    network_vlans = {network.vlan for network in plan.networks}
    vm_vlans = (nic.vlan for vm in plan.vms for nic in vm.nics if nic.vlan)
    return tuple(dict.fromkeys(vlan for vlan in vm_vlans if vlan not in network_vlans))


def with_networks(plan: Plan, uplinks: list[Uplink]) -> tuple[Plan, list[WantedNetwork]]:
    """Create the networks that the uplinks need but the plan lacks.

    Only each network's name and purposes are set. It is also appended to its uplink's ``networks``,
    to which the hosts are connected later. Return the new plan and the list of added networks.
    """
    added_networks: list[WantedNetwork] = []
    networks = list(plan.networks)
    for uplink in uplinks:
        for wanted_network in uplink.new_networks:
            name = free_name(wanted_network.name, (network.name for network in networks))
            network = Network(name=name, purposes=wanted_network.purposes)
            networks.append(network)
            uplink.networks.append(network)
            added_networks.append(replace(wanted_network, name=name))
    return replace(plan, networks=tuple(networks)), added_networks


def with_vm_vlans(
    plan: Plan, added_networks: list[WantedNetwork]
) -> tuple[Plan, list[WantedNetwork]]:
    """Provide a network for each VLAN that VMs use but that no network in the plan has.

    The first VLAN goes to a VM network that the layout has just added, if there is one. Each other
    VLAN gets a new network. Return the new plan and the extended list of ``added_networks``.
    """
    vlans = vlans_of_vms(plan)
    vm_networks = [network for network in added_networks if "vm" in network.purposes]
    if len(vlans) > 1:  # A network that the hosts use too may take only the VMs' sole VLAN.
        vm_networks = [network for network in vm_networks if network.purposes == ("vm",)]
    networks = plan.networks
    if vlans and vm_networks:
        networks = tuple(
            replace(network, vlan=vlans[0]) if network.name == vm_networks[0].name else network
            for network in networks
        )
        vlans = vlans[1:]
    for vlan in vlans:
        name = free_name(f"VM-{vlan}", (network.name for network in networks))
        networks = (*networks, Network(name=name, purposes=("vm",), vlan=vlan, mtu=USUAL_MTU))
        added_networks = [*added_networks, WantedNetwork(name, ("vm",))]
    return replace(plan, networks=networks), added_networks


def cluster_use_of(network: Network) -> Use:
    purposes = set(network.purposes)
    if purposes & {"management", "replica"}:
        return "cluster_and_client"
    return "none" if purposes <= {"vm", "iscsi"} else "cluster_only"


class NetworkDefaults:
    """Fills in the missing VLAN, subnet and other settings of the networks in ``network_names``.

    ``new_names`` are those among them that the layout has added.
    """

    def __init__(
        self, plan: Plan, ranges: FreeRanges, network_names: set[str], new_names: set[str]
    ) -> None:
        self.plan = plan
        self.ranges = ranges
        self.network_names = network_names
        self.new_names = new_names
        self.has_gateway = any(network.gateway for network in plan.networks)
        self.vlan_by_network: dict[str, int | None] = {
            network.name: network.vlan for network in plan.networks if network.vlan is not None
        }

    def apply_to_plan(self) -> Plan:
        networks = []
        for network in self.plan.networks:
            in_layout = network.name in self.network_names
            networks.append(self._complete_network(network) if in_layout else network)
        return replace(self.plan, networks=tuple(networks))

    def _complete_network(self, network: Network) -> Network:
        is_management = "management" in network.purposes
        if network.vlan is None:
            network = replace(network, vlan=self._vlan_for(network))
            self.vlan_by_network[network.name] = network.vlan
        if network.subnet is None:
            network = self._with_subnet(network, is_management)
        if network.dns_registration is None:
            network = replace(network, dns_registration=is_management)
        if network.dhcp is None:
            network = replace(network, dhcp=False)
        if network.cluster_use is None:
            network = replace(network, cluster_use=cluster_use_of(network))
        if is_management and not network.dns_servers:
            network = replace(network, dns_servers=self.plan.directory.dns_servers)
        if network.mtu is None:
            network = replace(network, mtu=self._mtu_like_siblings(network))
        return network

    def _vlan_for(self, network: Network) -> int | None:
        """Return the VLAN of another network on the same NIC, or else the next free VLAN.

        A NIC without a team or virtual switch carries only one VLAN.
        """
        for connection in self.plan.connections_by_network[network.name.casefold()]:
            if connection.virtual_switch is not None or connection.team is not None:
                continue
            for other in self.plan.connections_by_node[connection.node.name.casefold()]:
                is_same_adapter = (
                    other.interface.via.casefold() == connection.interface.via.casefold()
                )
                if is_same_adapter and self.vlan_by_network.get(other.network.name) is not None:
                    return self.vlan_by_network[other.network.name]
        return self.ranges.take_vlan(with_subnet=network.subnet is None)

    def _with_subnet(self, network: Network, is_management: bool) -> Network:
        subnet = self._subnet_for(network)
        if subnet is None:
            return network
        network = replace(network, subnet=subnet)
        has_default_route = network.dhcp or network.gateway or self.has_gateway
        if is_management and not has_default_route:
            return self._with_gateway(network, self.ranges.take_gateway(subnet))
        return network

    def _subnet_for(self, network: Network) -> str | None:
        if network.dhcp:
            return None
        if network.purposes == ("vm",) and not self._wants_subnet_for_vms(network):
            return None
        addresses = [
            connection.interface.address
            for connection in self.plan.connections_by_network[network.name.casefold()]
            if connection.interface.address
        ]
        if addresses:
            return self._take_subnet_around(addresses)
        return self.ranges.take_subnet(network.vlan)

    def _wants_subnet_for_vms(self, network: Network) -> bool:
        """Return whether to suggest a subnet for a VM network.

        A subnet is suggested only if the network is new, the plan sets no VLAN for it, and no VM
        has an IP address.
        """
        has_vm_addresses = any(nic.address for vm in self.plan.vms for nic in vm.nics)
        has_vlan = self.plan.network_by_name[network.name.casefold()].vlan is not None
        return network.name in self.new_names and not has_vm_addresses and not has_vlan

    def _take_subnet_around(self, addresses: list[str]) -> str | None:
        """Reserve and return the /24 or /64 subnet that holds all these addresses.

        Return None if they do not fit in one such subnet, or if it overlaps a subnet in use.
        """
        first = ip_address(addresses[0])
        subnet = ip_network(f"{first}/{24 if first.version == 4 else 64}", strict=False)
        inside = all(ip_address(address) in subnet for address in addresses)
        overlaps_others = overlaps(subnet, self.ranges.used_subnets)
        if not inside or overlaps_others:
            return None
        self.ranges.use_subnet(str(subnet))
        return str(subnet)

    def _with_gateway(self, network: Network, gateway: str | None) -> Network:
        fits = gateway and network.subnet and ip_address(gateway) in ip_network(network.subnet)
        if not fits:
            return network
        self.has_gateway = True
        self.ranges.used_addresses.add(ip_address(str(gateway)))
        return replace(network, gateway=gateway)

    def _mtu_like_siblings(self, network: Network) -> int:
        """Return the MTU of the other networks for the same storage, or the default MTU.

        Jumbo frames are never suggested otherwise, because every device on the path must support
        them.
        """
        if {"iscsi", "smb"}.isdisjoint(network.purposes):
            return USUAL_MTU
        siblings = [other for other in self.plan.networks if other.purposes == network.purposes]
        mtu = max((sibling.mtu for sibling in siblings if sibling.mtu), default=USUAL_MTU)
        switches = [switch for switch in self.plan.switches if switch.kind == "ethernet"]
        max_mtu = min((switch.max_mtu for switch in switches if switch.max_mtu), default=mtu)
        return mtu if mtu <= max_mtu else USUAL_MTU


def with_weights(plan: Plan, network_names: set[str], limit: float = TOTAL_WEIGHT) -> Plan:
    """Return the plan with missing bandwidth weights set for the networks in ``network_names``.

    This applies only to virtual switches that use weights. A weight is not set if it would take the
    switch's total above ``limit``. Weights are relative, so a total of 100 is only a convention.
    """
    weights: dict[str, int] = {}
    for switch in plan.virtual_switches:
        if not uses_weights(switch):
            continue
        on_host = host_networks(plan, switch)
        sharing = [*on_host, *guest_networks(plan, switch)]
        free_weight = limit - sum(network.bandwidth_weight or 0 for network in sharing)
        smb_count = sum("smb" in network.purposes for network in on_host)
        for network in on_host:
            if network.name not in network_names or network.bandwidth_weight is not None:
                continue
            is_smb = "smb" in network.purposes
            weight = STORAGE_WEIGHT // smb_count if is_smb else weight_of(network)
            if weight <= free_weight:
                weights[network.name] = weight
                free_weight -= weight
    networks = tuple(
        replace(network, bandwidth_weight=weights[network.name])
        if network.name in weights
        else network
        for network in plan.networks
    )
    return replace(plan, networks=networks) if weights else plan


def weight_of(network: Network) -> int:
    """Return a network's bandwidth weight, doubled if management and VMs share the network."""
    if {"management", "vm"} <= set(network.purposes):
        return 2 * WEIGHTS["management"]
    return max(WEIGHTS.get(purpose, 10) for purpose in network.purposes)
