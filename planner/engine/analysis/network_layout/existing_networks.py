"""Matches a layout's uplinks with the networks and virtual switches that the plan already has.

An uplink is a NIC or a NIC team, with or without a virtual switch, that carries networks.
"""

from collections.abc import Iterable
from dataclasses import dataclass, field, replace

from planner.engine.analysis.network_layout.network_sets import UplinkSpec, WantedNetwork
from planner.engine.analysis.network_layout.nics import team_members
from planner.engine.core.plan import Plan
from planner.engine.schema import Network, VirtualSwitch
from planner.engine.schema.fields import same_name

# Required purposes: a cluster needs a network for each of these that its layout has.
ESSENTIAL = ("management", "cluster", "iscsi", "smb")
NAME_BY_PURPOSE = {"management": "Management", "cluster": "Heartbeat", "iscsi": "iSCSI", "vm": "VM"}


@dataclass(slots=True)
class Uplink:
    """An uplink of the layout. It starts with what the plan already has, and is then completed."""

    spec: UplinkSpec
    networks: list[Network] = field(default_factory=list)  # already in the plan
    new_networks: list[WantedNetwork] = field(default_factory=list)  # still to be added
    nics: tuple[str, ...] = ()  # names that exist on every node
    team: str | None = None
    switch: str | None = None  # the virtual switch
    is_switch_unbound: bool = False  # the plan has that switch, but without a NIC or team
    is_switch_new: bool = False
    via: str | None = None  # the NIC, team or virtual switch through which the hosts connect

    @property
    def is_shared_with_host(self) -> bool:
        """Return whether the hosts get an address on any of this uplink's networks."""
        networks: list[Network | WantedNetwork] = [*self.networks, *self.new_networks]
        return any(network.purposes != ("vm",) for network in networks)

    @property
    def team_or_nic(self) -> str | None:
        return self.team or next(iter(self.nics), None)

    @property
    def missing_nics(self) -> int:
        """Return how many more NICs this uplink needs."""
        if self.team:
            return 0
        must_bind_switch = self.spec.has_switch and (self.switch is None or self.is_switch_unbound)
        shortfall = max(0, self.spec.width - len(self.nics))
        if must_bind_switch:
            return shortfall
        if self.via:  # The hosts are already connected.
            return 0
        if self.spec.has_switch:  # The hosts cannot use the switch, so they need their own NIC.
            return 1 if self.is_shared_with_host else 0
        return shortfall


def match_uplinks(plan: Plan, specs: tuple[UplinkSpec, ...]) -> list[Uplink]:
    """Assign each existing network to the most suitable of the layout's uplinks, ``specs``.

    Return one ``Uplink`` per uplink. Networks that suit no uplink are left out.
    """
    uplinks = [Uplink(spec) for spec in specs]
    for network in plan.networks:
        uplink = _best_uplink(plan, network, uplinks)
        if uplink is not None:
            uplink.networks.append(network)
    has_vm_network = bool(plan.networks_for("vm"))
    for uplink in uplinks:
        uplink.new_networks = list(_missing_networks(uplink, has_vm_network))
        _adopt_existing_adapters(plan, uplink)
    return uplinks


def with_purposes_by_name(plan: Plan, specs: tuple[UplinkSpec, ...]) -> Plan:
    """Give each network without purposes those of the layout's network of the same name."""
    purposes_by_name = {
        network.name.casefold(): network.purposes for spec in specs for network in spec.networks
    }
    networks = []
    for network in plan.networks:
        if not network.purposes and network.name.casefold() in purposes_by_name:
            network = replace(network, purposes=purposes_by_name[network.name.casefold()])
        networks.append(network)
    return replace(plan, networks=tuple(networks))


def _best_uplink(plan: Plan, network: Network, uplinks: list[Uplink]) -> Uplink | None:
    """Return the uplink whose traffic types best match the network's, or None.

    Ties go to the uplink whose networks use the same host adapter as this network, and then to the
    uplink with the fewest networks.
    """
    adapters = _host_adapters(plan, network)

    def similarity(uplink: Uplink) -> float:
        uplink_purposes = {
            purpose
            for wanted_network in uplink.spec.networks
            for purpose in wanted_network.purposes
        }
        common = uplink_purposes & set(network.purposes)
        existing_purposes = {purpose for other in uplink.networks for purpose in other.purposes}
        already_has_this_storage = common & existing_purposes & {"iscsi", "smb"}
        if len(uplink.spec.networks) == 1 and already_has_this_storage:
            return 0  # each storage path needs its own network
        return len(common) / len(uplink_purposes | set(network.purposes))

    def uses_same_adapter(uplink: Uplink) -> bool:
        return any(adapters & _host_adapters(plan, other) for other in uplink.networks)

    best = max(
        uplinks,
        key=lambda uplink: (similarity(uplink), uses_same_adapter(uplink), -len(uplink.networks)),
    )
    return best if similarity(best) else None


def _host_adapters(plan: Plan, network: Network) -> set[str]:
    """Return the casefolded names of the adapters that hosts use for a network."""
    connections = plan.connections_by_network[network.name.casefold()]
    return {connection.interface.via.casefold() for connection in connections}


def _missing_networks(uplink: Uplink, has_vm_network: bool) -> Iterable[WantedNetwork]:
    """Yield the networks to add. One that partly exists is reduced to its essential remainder."""
    existing_purposes = {purpose for network in uplink.networks for purpose in network.purposes}
    essential = ESSENTIAL if has_vm_network else (*ESSENTIAL, "vm")
    for network in uplink.spec.networks:
        if network.purposes == ("vm",) and has_vm_network:
            continue
        missing = tuple(purpose for purpose in network.purposes if purpose not in existing_purposes)
        remainder = tuple(purpose for purpose in missing if purpose in essential)
        if missing == network.purposes:
            yield network
        elif remainder:
            yield WantedNetwork(NAME_BY_PURPOSE.get(remainder[0], network.name), remainder)


def _adopt_existing_adapters(plan: Plan, uplink: Uplink) -> None:
    """Fill in the uplink's host adapter, virtual switch and NICs from the existing plan."""
    uplink.via = _first_host_adapter(plan, uplink.networks)
    if host_switch := plan.virtual_switch_by_name.get((uplink.via or "").casefold()):
        team_or_nic = host_switch.via
        _adopt_switch(uplink, host_switch)
    elif uplink.spec.has_switch and (vm_switch := switch_for_vms(plan, uplink.via)):
        team_or_nic = uplink.via or vm_switch.via
        _adopt_switch(uplink, vm_switch)
    else:
        team_or_nic = uplink.via
    if team_or_nic:
        _adopt_nics(plan, uplink, team_or_nic)


def _adopt_switch(uplink: Uplink, switch: VirtualSwitch) -> None:
    """Give the uplink this switch. Hosts without an adapter use it if the plan lets them."""
    uplink.switch = switch.name
    uplink.is_switch_unbound = switch.via is None and switch.type in ("external", None)
    needs_host_adapter = uplink.via is None and uplink.is_shared_with_host
    if needs_host_adapter and switch.allow_management_os in (True, None):
        uplink.via = switch.name


def _first_host_adapter(plan: Plan, networks: Iterable[Network]) -> str | None:
    names = {network.name.casefold() for network in networks}
    for node in plan.nodes:
        for interface in node.interfaces:
            if interface.network.casefold() in names:
                return interface.via
    return None


def _adopt_nics(plan: Plan, uplink: Uplink, team_or_nic: str) -> None:
    team = plan.team_by_name.get(team_or_nic.casefold())
    if team is None:
        uplink.nics = (team_or_nic,)
        return
    uplink.team = team.name
    if plan.nodes:
        uplink.nics = tuple(nic.name for nic in team_members(plan.nodes[0], team.name))


def switch_for_vms(plan: Plan, via: str | None) -> VirtualSwitch | None:
    """Return an external virtual switch that is not dedicated to one VM, or None.

    A switch that is bound to the NIC or team named ``via`` is preferred.
    """
    dedicated_nics = [vm.dedicated_nic for vm in plan.vms if vm.dedicated_nic]
    candidates = []
    for switch in plan.virtual_switches:
        is_dedicated = any(_is_bound_to(switch, nic) for nic in dedicated_nics)
        if switch.type in ("external", None) and not is_dedicated:
            candidates.append(switch)
    return max(candidates, key=lambda switch: _is_bound_to(switch, via), default=None)


def _is_bound_to(switch: VirtualSwitch, adapter: str | None) -> bool:
    return switch.via is not None and adapter is not None and same_name(switch.via, adapter)
