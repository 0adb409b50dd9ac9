"""Build steps that create the NIC teams, virtual switches and virtual SANs."""

from collections.abc import Iterator

from planner.engine.analysis.network_atc import uses_network_atc
from planner.engine.core.plan import Connection, Plan, at_least
from planner.engine.core.text.formatting import and_list, choice
from planner.engine.documents.build_steps.command_line import command
from planner.engine.documents.build_steps.model import DESK, Step, each_node, once, run
from planner.engine.documents.build_steps.networks.address_commands import remove_temporary_commands
from planner.engine.documents.build_steps.networks.address_steps import host_address_steps
from planner.engine.documents.build_steps.networks.connections import is_tagged, temporary_interface
from planner.engine.documents.build_steps.networks.manual_settings import frame_size, in_driver
from planner.engine.documents.build_steps.networks.network_checks import check_connections
from planner.engine.documents.build_steps.networks.switch_commands import (
    replaces_temporary,
    switch_commands,
    virtual_nics,
)
from planner.engine.documents.build_steps.nodes.node_data import own_switches, virtual_san_data
from planner.engine.documents.build_steps.plan_terms import (
    behind_switch_or_team,
    first_connections,
    has_server_core,
    hyper_v_manager,
    interface_alias,
    is_2008r2,
    nic_models_text,
    vlan_adapters,
    vlan_text,
)
from planner.engine.documents.build_steps.repetition import Variable, per_node
from planner.engine.documents.content.steps import Caution, Instruction
from planner.engine.schema import Nic, NicTeam, Node, VirtualSwitch

AT_CONSOLE = Caution("This step interrupts the network. Work at the console or through the BMC.")
KEEP_CONSOLE = Caution("This step interrupts the network. Keep the node's console open.")


def switch_steps(plan: Plan) -> Iterator[Step]:
    """Yield the steps in order. With Network ATC, most of them follow the cluster's creation."""
    team_steps = list(_manual_teams(plan))
    virtual_switch_steps, address_steps = _switch_and_address_steps(plan)
    yield from team_steps
    if is_2008r2(plan) and not _hosts_use_virtual_switch(plan):
        # Hyper-V Manager can connect to a Server Core node only after the node has an address.
        yield from address_steps + virtual_switch_steps
    else:
        yield from virtual_switch_steps + address_steps
    if plan.virtual_sans and plan.nodes and not is_2008r2(plan):
        yield _virtual_sans(plan)

    connections = list(plan.connections)
    if uses_network_atc(plan):  # the virtual adapters do not exist yet
        connections = [
            connection for connection in connections if not behind_switch_or_team(connection)
        ]
    creation_steps = team_steps + virtual_switch_steps
    last_key = creation_steps[-1].key if creation_steps else ""
    yield from check_connections(plan, connections, created_by=last_key)


def _switch_and_address_steps(plan: Plan) -> tuple[list[Step], list[Step]]:
    """Return the steps that create virtual switches, and those that address the host adapters."""
    if is_2008r2(plan):
        manual_steps = [_virtual_network_2008r2(plan, switch) for switch in plan.virtual_switches]
        return manual_steps, list(host_address_steps(plan))
    if plan.network_setup == "vmm" and plan.virtual_switches:
        return [_switches_of_vmm(plan)], []  # this step covers the addresses too
    if uses_network_atc(plan):
        return [], []
    return list(create_switches(plan)), list(host_address_steps(plan))


def _manual_teams(plan: Plan) -> Iterator[Step]:
    for team in plan.teams:
        if _is_impossible(plan, team):
            yield _select_team_type(team)
        elif team.kind == "vendor":
            yield _vendor_team(plan, team)


def create_switches(plan: Plan) -> Iterator[Step]:
    """Yield the step for the teams, switches and virtual NICs that Network ATC does not create."""
    if not plan.nodes:
        return
    node = plan.nodes[0]
    teams = [team for team in plan.teams if team.kind == "lbfo"]
    names = [switch.name for switch in own_switches(plan)]
    if not (teams or names or virtual_nics(plan, node)):
        return
    switch_noun = "virtual switches" if len(names) > 1 else "virtual switch"
    if teams:
        title = "Create the NIC teams" if len(teams) > 1 else "Create the NIC team"
        if names:
            title += f" and {switch_noun}"
    elif names:
        title = f"Create the {switch_noun} {and_list(names)}"
    else:
        title = "Create the remaining virtual NICs"
    if teams:
        verify = "Get-NetLbfoTeam"
        expected = f"shows {and_list(team.name for team in teams)} as Up."
    elif virtual_nics(plan, node):
        verify = "Get-NetAdapter"
        expected = "lists the new vEthernet adapters."
    else:
        verify = "Get-VMSwitch"
        expected = f"lists {and_list(names)}."
    yield each_node(
        plan,
        title,
        key="create-virtual-switches",
        script="Create-virtual-switches.ps1",
        how=(
            AT_CONSOLE if any(replaces_temporary(plan, host) for host in plan.nodes) else "",
            *per_node(plan.nodes, lambda host, _: switch_commands(plan, host)),
            *_after_teaming(plan, teams),
        ),
        verify=verify,
        expected=expected,
    )


def _after_teaming(plan: Plan, teams: list[NicTeam]) -> Iterator[str]:
    for team in teams:
        if team.mode in ("static", "lacp"):
            yield f"Then have the network team enable the port channel for {team.name}."
    uplinks = {(switch.via or "").casefold() for switch in plan.virtual_switches}
    uplink_teams = [team for team in teams if team.name.casefold() in uplinks]
    if gigabit_teams := [team.name for team in uplink_teams if _is_gigabit(plan, team)]:
        yield (
            f"Disable VMQ on the NICs in {and_list(gigabit_teams)}, unless their vendor advises "
            "otherwise."
        )
    # The NICs of a static or LACP team share their VMQ processors.
    independent = [team for team in uplink_teams if team.mode not in ("static", "lacp")]
    if names := [team.name for team in independent if team.name not in gigabit_teams]:
        yield (
            "If VMQ is enabled, use Set-NetAdapterVmq with -BaseProcessorNumber and -MaxProcessors "
            f"to give each NIC in {and_list(names)} its own range of processors, excluding "
            "processor 0."
        )


def _is_gigabit(plan: Plan, team: NicTeam) -> bool:
    speeds = {nic.speed_gbps for node in plan.nodes for nic in _members(plan, node, team)}
    return speeds == {1}


def _members(plan: Plan, node: Node, team: NicTeam) -> tuple[Nic, ...]:
    return plan.nics_below(node, team.name).nics


def _virtual_sans(plan: Plan) -> Step:
    def create(node: Node, _: Variable) -> Iterator[str]:
        for virtual_san in plan.virtual_sans:
            san = virtual_san_data(node, virtual_san)
            yield command(
                "New-VMSan",
                Name=san["Name"],
                WorldWideNodeName=san["Nodes"],
                WorldWidePortName=san["Ports"],
            )

    npiv = "Make sure that NPIV is enabled on the HBA ports and the switch ports."
    return each_node(
        plan,
        "Create the virtual SANs",
        key="create-virtual-sans",
        before_script=npiv,
        script="Create-virtual-SANs.ps1",
        how=(npiv, *per_node(plan.nodes, create)),
        expected=f"Get-VMSan lists {and_list(san.name for san in plan.virtual_sans)}.",
    )


def _switches_of_vmm(plan: Plan) -> Step:
    """Return the step that creates the virtual switches in Virtual Machine Manager (VMM).

    VMM does not manage virtual switches that were created elsewhere.
    """
    names = and_list(switch.name for switch in plan.virtual_switches)
    how = "Add the host to VMM and apply the logical switch."
    if _hosts_use_virtual_switch(plan):
        how += (
            " Create a virtual NIC for each host network on that switch, with the address in "
            "“Values”."
        )
    return each_node(
        plan,
        f"Create {names} in VMM",
        key="create-vmm-switches",
        how=how,
        expected=f"Get-VMSwitch lists {names}, and ipconfig /all shows the planned addresses.",
    )


def _hosts_use_virtual_switch(plan: Plan) -> bool:
    return any(connection.virtual_switch for connection in plan.connections)


def _is_impossible(plan: Plan, team: NicTeam) -> bool:
    """Return whether a NIC team cannot be created as planned.

    This is the case if its type is not set, if the Windows Server version does not support the
    type, or if it is a SET team without a virtual switch.
    """
    if team.kind == "set":
        has_switch = any(
            (switch.via or "").casefold() == team.name.casefold()
            for switch in plan.virtual_switches
        )
        return not at_least(plan.oldest_version, "2016") or not has_switch
    return team.kind is None or (team.kind == "lbfo" and is_2008r2(plan))


def _select_team_type(team: NicTeam) -> Step:
    if team.kind is None:
        how = "Decide how the NICs will be teamed."
    else:
        how = "This Windows Server version cannot create the team as planned."
    return once(
        f"Select a different type for NIC team {team.name}",
        DESK,
        key=f"select-team-type:{team.name}",
        how=how,
        expected="This Windows Server version supports the selected team type.",
    )


def _vendor_team(plan: Plan, team: NicTeam) -> Step:
    adapters = [interface_alias(plan, connection) for connection in vlan_adapters(plan, team)]
    if adapters:
        expected = f"Windows lists the adapters {and_list(adapters)}, and all team members are up."
    else:
        expected = f"Windows shows a single adapter named {team.name}, and all team members are up."
    return each_node(
        plan,
        f"Create NIC team {team.name}",
        key=f"create-team:{team.name}",
        how=_vendor_team_actions(plan, team),
        expected=expected,
    )


def _first_temporary_interface(plan: Plan) -> Connection | None:
    for node in plan.nodes:
        if connection := temporary_interface(plan, node):
            return connection
    return None


def _vendor_team_actions(plan: Plan, team: NicTeam) -> Iterator[Instruction]:
    temporary = _first_temporary_interface(plan)
    address_removal = []
    # The vendor's teaming software would hide an address that is left on one of the team's NICs.
    if temporary is not None and temporary.team is team:
        yield AT_CONSOLE
        yield (
            f"Remove the temporary IP address from {temporary.nics[0].name}, either manually or "
            "with Set-temporary-address.ps1 -Undo."
        )
        address_removal = list(remove_temporary_commands(plan, temporary))
        yield run(*address_removal)
        if is_2008r2(plan) and is_tagged(plan, temporary):
            yield f"Also remove its VLAN ID {in_driver(plan)}."
    nics = _members(plan, plan.nodes[0], team) if plan.nodes else ()
    members = f" from {and_list(nic.name for nic in nics)}" if nics else ""
    yield f"Create the team{members} with the NIC vendor's teaming software."
    if team.mode:
        yield f"Select the teaming mode that corresponds to “{choice(team.mode, 'NicTeam.mode')}”."
    adapters = [
        f"{interface_alias(plan, connection)} ({vlan_text(connection.network)})"
        for connection in vlan_adapters(plan, team)
    ]
    if adapters:
        yield f"Create one adapter for each VLAN, using the following names: {and_list(adapters)}."
    connections = [connection for connection in plan.connections if connection.team is team]
    yield from frame_size(plan, connections)
    if team.mode in ("static", "lacp"):
        yield "Then have the network team enable the port channel."
    creates_switch_remotely = is_2008r2(plan) and has_server_core(plan)
    if address_removal and creates_switch_remotely and _hosts_use_virtual_switch(plan):
        yield (
            "Finally, assign the temporary IP address to the team, so that Hyper-V Manager can "
            "connect to the node."
        )


def _virtual_network_2008r2(plan: Plan, switch: VirtualSwitch) -> Step:
    """Return the manual step that creates a virtual network on Windows Server 2008 R2.

    In that version, virtual networks can be created only in Hyper-V Manager.
    """
    kind = switch.type or "external"
    uplink = f" on {nic_models_text(plan, switch.via)}" if switch.via else ""
    how: list[Instruction] = []
    if any(connection.virtual_switch is switch for connection in plan.connections):
        how.append(KEEP_CONSOLE if has_server_core(plan) else AT_CONSOLE)
    how.append(
        f"In {hyper_v_manager(plan)}, open Virtual Network Manager and create "
        f"{'a' if kind == 'private' else 'an'} {kind} network{uplink}."
    )
    if kind == "external":
        how += _host_sharing_2008r2(plan, switch)
    return each_node(
        plan,
        f"Create the virtual network {switch.name}",
        key=f"create-virtual-network:{switch.name}",
        how=how,
        expected=(
            "Hyper-V Manager shows the virtual network with exactly the same name on every node."
        ),
    )


def _host_sharing_2008r2(plan: Plan, switch: VirtualSwitch) -> Iterator[str]:
    connections = first_connections(
        plan, (connection for connection in plan.connections if connection.virtual_switch is switch)
    )
    verb = "Allow" if connections or switch.allow_management_os else "Do not allow"
    yield f"{verb} the management operating system to share the adapter."
    if not connections or not connections[0].network.vlan:
        return
    connection = connections[0]
    yield f"Enable virtual LAN identification, and enter VLAN {connection.network.vlan}."
    if connection == temporary_interface(plan, connection.node) and connection.team is None:
        nic = connection.nics[0].name
        yield f"Then, at the node's console, remove the VLAN ID from {nic} {in_driver(plan)}."
