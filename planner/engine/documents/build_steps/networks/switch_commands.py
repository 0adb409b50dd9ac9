"""Commands that create a node's NIC teams, virtual switches and virtual NICs.

They use the same data as Create-virtual-switches.ps1, so both build the same configuration.
"""

from collections.abc import Iterator

from planner.engine.core.plan import Plan
from planner.engine.documents.build_steps.command_line import NO_PROMPT, ON, command
from planner.engine.documents.build_steps.networks.address_commands import (
    frame_size_command,
    remove_temporary_commands,
)
from planner.engine.documents.build_steps.networks.connections import temporary_interface
from planner.engine.documents.build_steps.nodes.node_data import (
    host_adapter_data,
    lbfo_data,
    own_switches,
    scripted_adapters,
    virtual_switch_data,
)
from planner.engine.documents.build_steps.plan_terms import (
    interface_alias,
    vlan_adapters,
)
from planner.engine.documents.build_steps.psd1 import Data, omit_empty
from planner.engine.schema import NicTeam, Node


def switch_commands(plan: Plan, node: Node) -> Iterator[str]:
    """Yield the commands in the order in which they must run."""
    temporary = temporary_interface(plan, node)
    if temporary and replaces_temporary(plan, node):
        yield from remove_temporary_commands(plan, temporary)
    for team in plan.teams:
        if team.kind == "lbfo":
            yield from team_commands(plan, node, team)
    for switch in own_switches(plan):
        yield from virtual_switch_commands(virtual_switch_data(plan, node, switch))
    for adapter in virtual_nics(plan, node):
        yield from virtual_nic_commands(adapter)


def replaces_temporary(plan: Plan, node: Node) -> bool:
    """Return whether the commands take over the NIC that has the temporary management address."""
    temporary = temporary_interface(plan, node)
    if temporary is None:
        return False
    # The commands create LBFO teams but no vendor teams. A SET team is part of its virtual switch.
    if temporary.team is not None and temporary.team.kind != "set":
        return temporary.team.kind == "lbfo"
    return temporary.virtual_switch in own_switches(plan)


def virtual_nics(plan: Plan, node: Node) -> list[dict[str, Data]]:
    connections = plan.connections_by_node[node.name.casefold()]
    return host_adapter_data(plan, scripted_adapters(plan, connections))


def team_commands(plan: Plan, node: Node, team: NicTeam) -> Iterator[str]:
    settings = lbfo_data(plan, node, team)
    if isinstance(mtu := settings.get("Mtu"), int):
        yield frame_size_command(settings["Members"], mtu)
    yield command(
        f"New-NetLbfoTeam {NO_PROMPT}",
        Name=team.name,
        TeamMembers=settings["Members"],
        TeamingMode=settings["Mode"],
        LoadBalancingAlgorithm=settings["LoadBalancing"],
    )
    for connection in vlan_adapters(plan, team, node):
        name = interface_alias(plan, connection)
        yield command(
            f"Add-NetLbfoTeamNic {NO_PROMPT}",
            Team=team.name,
            Name=name,
            VlanID=connection.network.vlan,
        )


def virtual_switch_commands(switch: dict[str, Data]) -> Iterator[str]:
    name = switch["Name"]
    if switch["Type"] != "External":
        yield command("New-VMSwitch", Name=name, SwitchType=switch["Type"])
        return
    if isinstance(mtu := switch.get("Mtu"), int):
        yield frame_size_command(switch["Uplinks"], mtu)
    bandwidth_mode = switch["BandwidthMode"]
    yield command(
        "New-VMSwitch",
        Name=name,
        NetAdapterName=switch["Uplinks"],
        AllowManagementOS=switch["AllowManagementOS"],
        **omit_empty(
            EnableEmbeddedTeaming=switch.get("Embedded"),
            MinimumBandwidthMode=None if bandwidth_mode == "Default" else bandwidth_mode,
            AllowNetLbfoTeams=switch.get("AllowLbfo"),
            EnableIov=switch["SrIov"] or None,
        ),
    )
    if balancing := switch.get("LoadBalancing"):
        yield command("Set-VMSwitchTeam", Name=name, LoadBalancingAlgorithm=balancing)
    if weight := switch.get("DefaultWeight"):
        yield command("Set-VMSwitch", Name=name, DefaultFlowMinimumBandwidthWeight=weight)


def virtual_nic_commands(adapter: dict[str, Data]) -> Iterator[str]:
    name = adapter["Name"]
    yield command("Add-VMNetworkAdapter -ManagementOS", Name=name, SwitchName=adapter["Switch"])
    if vlan := adapter.get("VlanId"):
        yield command(
            "Set-VMNetworkAdapterVlan -ManagementOS",
            VMNetworkAdapterName=name,
            Access=ON,
            VlanId=vlan,
        )
    yield from nic_weight_commands(adapter)


def nic_weight_commands(adapter: dict[str, Data]) -> Iterator[str]:
    if weight := adapter.get("Weight"):
        yield command(
            "Set-VMNetworkAdapter -ManagementOS",
            Name=adapter["Name"],
            MinimumBandwidthWeight=weight,
        )
