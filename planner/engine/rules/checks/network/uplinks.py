"""Rules about virtual switch uplinks, and about host networks on switches without an uplink."""

import re
from collections.abc import Iterator

from planner.engine.core.paths import path
from planner.engine.core.plan import Plan, at_least
from planner.engine.core.text.formatting import join_names
from planner.engine.core.workload.vms import virtual_nics_by_switch
from planner.engine.rules.base import Level, Problem, Unknown, rule, since, until
from planner.engine.rules.facts import source
from planner.engine.rules.vendor_conditions import condition_for, vendor_conditions
from planner.engine.schema import VirtualSwitch

INTER_HOST_PURPOSES = {"management", "cluster", "live_migration", "iscsi", "smb"}
ISOLATED_TYPES = ("internal", "private")


def _external_uplinks(plan: Plan) -> list[tuple[VirtualSwitch, str]]:
    """Return (virtual switch, uplink name) for each external virtual switch that has an uplink."""
    external = (switch for switch in plan.virtual_switches if switch.type == "external")
    return [(switch, switch.via) for switch in external if switch.via]


@rule(
    Level.BLOCKER,
    title="Virtual switch bound to a team member",
    why="Windows cannot bind a virtual switch to a NIC that belongs to a team.",
    remedy="Select the team as the virtual switch's “Uplink”, or remove the NIC from the team.",
    source=source("PRACTICE"),
    applies=lambda plan: bool(_external_uplinks(plan)) and bool(plan.teams),
)
def bound_to_a_team_member(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each external virtual switch bound to a NIC that is a team member on any node."""
    for switch, via in _external_uplinks(plan):
        if via.casefold() in plan.team_by_name:
            continue
        nodes = [
            node.name
            for node in plan.nodes
            if any(nic.team and nic.name.casefold() == via.casefold() for nic in node.nics)
        ]
        if nodes:
            message = (
                f"Virtual switch “{switch.name}” is bound to {via}, which is a member of a NIC "
                f"team on {join_names(nodes)}."
            )
            yield Problem(path("virtual_switches", switch.name), message)


def _is_older_driver(driver: str, fixed_version: str) -> bool:
    """Return whether the driver's version number is lower than ``fixed_version``.

    Return ``False`` if ``driver`` contains no number.
    """
    installed = _version_numbers(driver)
    return bool(installed) and installed < _version_numbers(fixed_version)


def _version_numbers(version: str) -> list[int]:
    return [int(number) for number in re.findall(r"\d+", version)]


@rule(
    {"2012": Level.RISK, "2012r2": Level.RISK},
    title="Virtual switch NIC with a known VMQ issue",
    why=(
        "With the affected NIC driver, VMs can randomly lose network connectivity while VMQ is "
        "enabled."
    ),
    remedy=(
        "Install driver version 16.8 or later for each affected NIC, or disable VMQ on those NICs."
    ),
    source=vendor_conditions("vmq_faults")[0].source,
    facts=("HAS-33",),
    applies=lambda plan: bool(_external_uplinks(plan)),
)
def faulty_vmq(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each NIC model and driver with a known VMQ bug, and the nodes that use it.

    Report an open question for an affected NIC whose driver is not set.
    """
    nodes_by_driver: dict[str, list[str]] = {}
    for node in plan.nodes:
        if plan.version_of(node) not in ("2012", "2012r2"):
            continue
        nics = [
            nic for _, via in _external_uplinks(plan) for nic in plan.nics_below(node, via).nics
        ]
        for nic in nics:
            fault = condition_for("vmq_faults", nic.model)
            if fault and nic.driver is None:
                yield Unknown(path("nodes", node.name, "nics", nic.name), "driver")
            elif fault and nic.driver and _is_older_driver(nic.driver, fault.values["cured_by"]):
                description = (
                    f"{nic.model} NICs with driver version {nic.driver}, which is earlier than "
                    f"{fault.values['cured_by']}"
                )
                nodes_by_driver.setdefault(description, []).append(node.name)
    for description, nodes in nodes_by_driver.items():
        yield Problem(
            "nodes", f"VMs on {join_names(nodes)} use {description}.", plan.oldest_version
        )


@rule(
    Level.BLOCKER,
    title="Multiple virtual switches on one uplink",
    why="A NIC or SET team supports only one external virtual switch.",
    remedy=(
        "Use separate NICs for each external virtual switch, or use a single virtual switch with "
        "VLANs."
    ),
    source=source("PRACTICE"),
    applies=lambda plan: len(_external_uplinks(plan)) > 1,
)
def shared_uplink(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each NIC or SET team that more than one external virtual switch is bound to.

    LBFO and vendor teams are exempt. An LBFO team can have a separate interface for each switch,
    and NIC vendor software creates an adapter for each VLAN.
    """
    switches_by_uplink: dict[tuple[str, int | None], list[str]] = {}
    spellings: dict[str, str] = {}
    for switch, via in _external_uplinks(plan):
        team = plan.team_by_name.get(via.casefold())
        if team is None or team.kind == "set":
            spellings.setdefault(via.casefold(), via)
            # Each VLAN of a NIC counts as an uplink of its own. A SET team has no VLAN interfaces.
            vlan = switch.uplink_vlan if team is None else None
            switches_by_uplink.setdefault((via.casefold(), vlan), []).append(switch.name)
    for (key, _), switches in switches_by_uplink.items():
        if len(switches) > 1:
            uplink = f"the same uplink ({spellings[key]}), which supports only one virtual switch"
            message = f"Virtual switches {join_names(switches)} are bound to {uplink}."
            yield Problem("virtual_switches", message)


@rule(
    Level.BLOCKER,
    title="Host network on an internal or private switch",
    why=(
        "Traffic on an internal or private virtual switch cannot leave the node, so it never "
        "reaches the other nodes."
    ),
    remedy="Connect the host network through a physical NIC, a team or an external virtual switch.",
    source=source("W-PLANNET"),
    facts=("NET-51",),
    applies=lambda plan: any(connection.virtual_switch for connection in plan.connections),
)
def hosts_on_an_inner_switch(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each host network that a node reaches via an internal or private virtual switch.

    Another rule reports an open question if a virtual switch's type or uplink is not set.
    """
    for network in plan.networks:
        if INTER_HOST_PURPOSES.isdisjoint(network.purposes):
            continue
        nodes: dict[str, list[str]] = {}
        for connection in plan.connections_by_network[network.name.casefold()]:
            switch = connection.virtual_switch
            if switch is not None and switch.type in ISOLATED_TYPES:
                switch_label = f"{switch.type} virtual switch {switch.name}"
                nodes.setdefault(switch_label, []).append(connection.node.name)
        for switch_label, names in nodes.items():
            message = f"The {network.name} network uses the {switch_label} on {join_names(names)}."
            yield Problem(path("networks", network.name), message)


def _networks_on_switch(plan: Plan, switch: VirtualSwitch) -> list[str]:
    """Return the distinct names of the networks that hosts reach through the virtual switch."""
    return list(
        dict.fromkeys(
            connection.network.name
            for connection in plan.connections
            if connection.virtual_switch is switch
        )
    )


@rule(
    until("2008r2", Level.BLOCKER),
    title="Multiple host networks on one virtual switch",
    why=(
        "In Windows Server 2008 R2, a virtual switch provides the host with only one virtual NIC "
        "on a single VLAN."
    ),
    remedy="Use a separate NIC for each host network, or use a later Windows Server version.",
    source=source("PRACTICE"),
    applies=lambda plan: any(connection.virtual_switch for connection in plan.connections),
)
def several_host_adapters(plan: Plan) -> Iterator[Problem | Unknown]:
    if not at_least(plan.oldest_version, "2012"):
        for switch in plan.virtual_switches:
            networks = _networks_on_switch(plan, switch)
            if len(networks) > 1:
                message = (
                    f"The hosts use virtual switch {switch.name} for multiple networks: "
                    f"{join_names(networks)}."
                )
                yield Problem(path("virtual_switches", switch.name), message, plan.oldest_version)


@rule(
    Level.ADVICE,
    title="Unused host virtual NIC",
    why=(
        "An unused host virtual NIC exposes the management OS to the VM network. Microsoft "
        "recommends isolating VM networks from the host so that they do not appear as cluster "
        "networks."
    ),
    remedy="Set “Shared with the management OS” to No for the virtual switch.",
    source=source("W-HVNET"),
    facts=("NET-15",),
    applies=lambda plan: bool(plan.connections) and bool(_external_uplinks(plan)),
)
def idle_host_adapter(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each external virtual switch shared with the management OS but unused by the hosts."""
    for switch, _ in _external_uplinks(plan):
        if switch.allow_management_os is False or _networks_on_switch(plan, switch):
            continue
        subject = path("virtual_switches", switch.name)
        if switch.allow_management_os is None:
            yield Unknown(subject, "allow_management_os")
        else:
            message = (
                f"Virtual switch “{switch.name}” is shared with the management OS, but no host "
                "network uses it."
            )
            yield Problem(subject, message)


@rule(
    since("2012", Level.RISK),
    title="Virtual switch bound to a team's VLAN interface",
    why=(
        "A virtual switch that is bound to a team's VLAN interface cannot access the other VLANs, "
        "and SET teams do not provide team interfaces at all."
    ),
    remedy=(
        "Clear “Uplink VLAN” for the virtual switch, and set the VLANs on the virtual NICs instead."
    ),
    source=source("W-BPA-TEAMVLAN"),
    more_sources=(source("W-SET"),),
    facts=("TEAM-06",),
    origin="bpa",
    applies=lambda plan: any(switch.via for switch in plan.virtual_switches) and bool(plan.teams),
)
def one_vlan_of_a_team(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each virtual switch that is bound to a single VLAN of an LBFO or SET team."""
    for switch, via in _external_uplinks(plan):
        team = plan.team_by_name.get(via.casefold())
        if team is None or not switch.uplink_vlan:
            continue
        if team.kind is None:
            yield Unknown(path("teams", team.name), "kind")
        elif team.kind != "vendor":
            message = (
                f"Virtual switch “{switch.name}” is bound only to VLAN {switch.uplink_vlan} on NIC "
                f"team “{team.name}”."
            )
            yield Problem(path("virtual_switches", switch.name), message)


@rule(
    Level.RISK,
    title="VLAN not available on a virtual switch",
    why="A virtual switch that is bound to one VLAN cannot carry traffic for any other VLAN.",
    remedy="Clear “Uplink VLAN” for the virtual switch, or create one virtual switch per VLAN.",
    source=source("DERIVED"),
    applies=lambda plan: any(switch.via for switch in plan.virtual_switches),
)
def vlan_out_of_reach(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each virtual switch that is bound to one VLAN but has to carry other VLANs.

    The other VLANs are those of the host networks and VMs that use the switch. Other rules report
    an open question if a VLAN is not set.
    """
    for switch, via in _external_uplinks(plan):
        uplink_vlan = switch.uplink_vlan
        if not uplink_vlan:
            continue
        vlan_by_network = {
            connection.network.name: connection.network.vlan
            for connection in plan.connections
            if connection.virtual_switch is switch
        }
        unreachable = [
            f"{name} (VLAN {vlan})"
            for name, vlan in vlan_by_network.items()
            if vlan not in (None, 0, uplink_vlan)
        ]
        users = virtual_nics_by_switch(plan).get(switch.name.casefold(), ())
        unreachable += [
            f"{vm.name} (VLAN {vm_nic.vlan})"
            for vm, vm_nic in users
            if vm_nic.vlan not in (None, 0, uplink_vlan)
        ]
        if unreachable:
            message = (
                f"Virtual switch {switch.name} is bound to VLAN {uplink_vlan} on uplink {via}, so "
                f"it cannot carry traffic for {join_names(unreachable)}."
            )
            yield Problem(path("virtual_switches", switch.name), message)
