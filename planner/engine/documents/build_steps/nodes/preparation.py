"""Build steps for plan review, then racking, cabling and firmware."""

from collections.abc import Iterator, Sequence
from itertools import combinations

from planner.engine.analysis.capacity.storage_pool import pool_drives
from planner.engine.analysis.connections.joining_links import joining_links
from planner.engine.analysis.connections.storage_paths import fabric_of
from planner.engine.analysis.connections.switch_networks import (
    lacking_uplink,
    lacks_link,
    linked_groups,
    switches_by_network,
)
from planner.engine.core.grouping import by_key
from planner.engine.core.hardware.host_ports import is_direct
from planner.engine.core.hardware.hosted_arrays import physical_arrays
from planner.engine.core.paths import find_item
from planner.engine.core.plan import Plan, at_least
from planner.engine.core.running.added_parts import is_uncertified
from planner.engine.core.running.baseline import (
    existing_device,
    is_client_hardware,
    renamed_baseline,
)
from planner.engine.core.running.kept_hosts import kept_hosts
from planner.engine.core.text.formatting import and_list
from planner.engine.core.text.labels import choices, version_name
from planner.engine.documents.build_steps.command_line import literal
from planner.engine.documents.build_steps.model import ARRAY, DESK, Step, each_node, once
from planner.engine.documents.build_steps.name_lists import (
    awaits_nodes,
    every_node,
    sheet_for_build,
)
from planner.engine.documents.build_steps.networks.connections import is_direct_iscsi
from planner.engine.documents.build_steps.networks.rdma_steps import has_switched_roce
from planner.engine.documents.build_steps.plan_terms import (
    OVER_IP,
    has_mixed_models,
    jumbo_mtu,
    needs_controller,
    uses_s2d,
)
from planner.engine.documents.chapters.design.resilience import in_words
from planner.engine.documents.content.steps import Caution, Instruction
from planner.engine.documents.installers import TEAMS, array_setup, client_devices
from planner.engine.documents.shared_hardware import (
    is_shared,
    new_links,
    new_uplinks,
    shared_ethernet_arrays,
    shared_switches,
    unused_ports,
)
from planner.engine.schema import Hba, Nic, Node, StorageArray, Switch

SWITCHES = "the switches"
RUNNING_NETWORK = (
    "A loop, a new spanning tree root or a new stack member can interrupt the running network."
)


def paper_check(plan: Plan) -> Iterator[Step]:
    """Yield the review of the plan before hardware is ordered or unpacked."""
    yield once(
        "Resolve outstanding findings",
        DESK,
        key="resolve-findings",
        how="Review the findings and open questions with the client.",
        expected="No blockers remain, and the client accepts any risks.",
    )
    yield _check_certifications(plan)
    yield _check_free_names(plan)
    if plan.is_change:
        yield from _check_private_addresses(plan)
    elif arrays := shared_ethernet_arrays(plan):
        yield _check_storage_networks(plan, arrays)


def _check_storage_networks(plan: Plan, arrays: list[StorageArray]) -> Step:
    has_iscsi = any(plan.type_of(array) == "iscsi" for array in arrays)
    return once(
        "Check the existing storage networks",
        ARRAY,
        key="check-storage-networks",
        how=(
            Caution("A duplicate address can cut an existing host off from its storage."),
            "Record the addresses, VLANs and MTU with which the existing hosts reach "
            f"{and_list(array.name for array in arrays)}, and compare them with this plan.",
            "Do the same with the CHAP mode. The nodes must use the one that is in effect today, "
            "unless the array can set it for each host."
            if has_iscsi
            else "",
        ),
        expected="The plan changes no port that is in use, and its new addresses are free. "
        "Otherwise, have the plan corrected first.",
    )


def _check_private_addresses(plan: Plan) -> Iterator[Step]:
    """Yield the check of the networks that only the running cluster's nodes can reach."""
    addresses = [
        connection.interface.address
        for connection in plan.connections
        if connection.interface.address and "management" not in connection.network.purposes
    ]
    caution = Caution("A duplicate address can cut an old node off from its storage.")
    if addresses:
        yield once(
            "Check the addresses on the cluster's own networks",
            "an old node",
            key="check-private-addresses",
            how=(
                caution if renamed_baseline(plan).has_storage(*OVER_IP) else "",
                "Compare the subnets and addresses with the settings that you recorded earlier, "
                "and with the storage's own ports. Then ping the new addresses.",
            ),
            commands=[f"{literal(addresses, 'address')} | ForEach-Object {{ ping $_ }}"],
            expected="No device has any of them. Otherwise, have the plan corrected first.",
        )


def _check_certifications(plan: Plan) -> Step:
    to_look_up, uncertified = [], []
    for kind, parts in _certifiable_parts(plan):
        if parts and all(map(is_uncertified, parts)):
            uncertified.append(kind)
        else:
            to_look_up.append(kind)
    version = version_name(plan.windows_server)
    how = []
    if to_look_up:
        how.append(f"Save the Windows Server Catalog entries for the {and_list(to_look_up)}.")
    if uncertified:
        how.append(
            f"The plan lists the {and_list(uncertified)} as not certified, so check that the "
            "vendors supply any drivers that you need."
        )
    return once(
        "Verify hardware certifications",
        DESK,
        key="check-certifications",
        how=how,
        expected=f"Their status for {version} is recorded."
        if to_look_up
        else f"You have the drivers for {version}.",
    )


def _certifiable_parts(
    plan: Plan,
) -> Iterator[tuple[str, Sequence[Node | Nic | Hba | StorageArray]]]:
    """Yield each kind of hardware, with the parts whose certification the plan can record."""
    yield "servers", plan.nodes
    yield "NICs", [nic for node in plan.nodes for nic in node.nics]
    if hbas := [hba for node in plan.nodes for hba in node.hbas]:
        yield "HBAs", hbas
    if arrays := _block_arrays(plan):
        yield "storage array" if len(arrays) == 1 else "storage arrays", arrays
    if servers := [array for array in physical_arrays(plan) if plan.type_of(array) == "smb"]:
        yield "file server", servers
    if uses_s2d(plan):
        yield "drives", ()


def _block_arrays(plan: Plan) -> list[StorageArray]:
    """Return the storage devices that are installed with the cluster, unlike a file server."""
    return [array for array in physical_arrays(plan) if plan.type_of(array) != "smb"]


def _check_free_names(plan: Plan) -> Step:
    names = [node.name for node in plan.nodes]
    if plan.cluster.name:
        names.append(plan.cluster.name)
    addresses = []
    uses_dhcp = plan.cluster.addressing == "dhcp"
    for connection in plan.connections:
        if "management" not in connection.network.purposes:
            continue
        if connection.network.dhcp:
            uses_dhcp = True
        elif connection.interface.address:
            addresses.append(connection.interface.address)
    addresses += [cluster_ip.address for cluster_ip in plan.cluster.addresses if cluster_ip.address]
    commands = [f"{literal(names, 'Name')} | ForEach-Object {{ nslookup $_ }}"]
    if addresses:
        commands.append(f"{literal(addresses, 'address')} | ForEach-Object {{ ping $_ }}")
    if uses_dhcp and not addresses:
        how = ""
        expected = "No other computer uses these names."
    else:
        how = "Confirm that no DHCP scope includes the static addresses."
        expected = "No other computer uses these names or addresses."
    if kept_hosts(plan):
        expected += " Only an existing host may have those of the node that it becomes."
    return once(
        "Check the names and addresses",
        "a computer on the management network",
        key="check-free-names",
        script="Check-free-names.ps1",
        how=how,
        expected=expected,
        commands=commands,
    )


def connect_switches(plan: Plan) -> Iterator[Step]:
    cables = [*_link_actions(plan), *_uplink_actions(plan)]
    fibre_switches = [switch for switch in plan.switches if switch.kind == "fibre_channel"]
    if shared_switches(plan).issuperset(switch.name for switch in fibre_switches):
        fibre_switches = []
    if cables or len(fibre_switches) > 1 or _has_switch_task(plan):
        yield _connect_switches(plan, cables, fibre_switches)


def _has_switch_task(plan: Plan) -> bool:
    return plan.is_change and len(shared_switches(plan)) < len(plan.switches)


def rack_and_cables(plan: Plan) -> Iterator[Step]:
    if not _has_switch_task(plan):
        yield from connect_switches(plan)
    if plan.networks:
        yield check_switch_ports(plan)
    yield rack_servers(plan)
    yield from rack_arrays(plan)
    yield from firmware_steps(plan)


def rack_arrays(plan: Plan) -> Iterator[Step]:
    if arrays := [array for array in _block_arrays(plan) if any(_array_actions(plan, array))]:
        yield _rack_storage(plan, arrays)


def firmware_steps(plan: Plan) -> Iterator[Step]:
    yield _update_firmware(plan)
    for mode in dict.fromkeys(node.controller_mode for node in plan.nodes if node.controller_mode):
        yield _controller_mode(plan, mode)


def _controller_mode(plan: Plan, mode: str) -> Step:
    nodes = [node for node in plan.nodes if node.controller_mode == mode]
    drives = [drive for node in nodes for drive in node.drives]
    how: list[Instruction] = []
    if mode == "pass_through" and not needs_controller(drives):
        title = "Verify that the data drives are attached directly"
        how.append("In the firmware setup, make sure that no data drive is part of a RAID volume.")
        expected = "The firmware lists each data drive individually."
    else:
        title = f"Set the storage controllers to {choices('Node', 'controller_mode')[mode]} mode"
        how.append(Caution("Changing the mode can destroy the data on the drives."))
        if mode == "pass_through":
            how.append("Do not change the controller of the boot drives.")
        how.append("Set the mode in the controller's firmware.")
        expected = "The controller firmware shows the planned mode and lists every drive."
    names = [node.name for node in nodes]
    return each_node(
        plan, title, key="set-controller-mode", nodes=names, how=how, expected=expected
    )


def _connect_switches(plan: Plan, cables: list[str], fibre_switches: list[Switch]) -> Step:
    """Return the step that cables the links between the switches, and then their uplinks."""
    is_single = len(plan.switches) == 1
    warnings = (
        "Cable a port only after it has been configured.",
        *((RUNNING_NETWORK,) if cables and (plan.is_change or shared_switches(plan)) else ()),
        *_keep_fabrics_apart(plan, fibre_switches),
    )
    return once(
        "Connect the uplink" if is_single else "Connect the switches",
        "the switch" if is_single else SWITCHES,
        key="connect-switches",
        how=(
            *_switch_setup(plan),
            Caution(" ".join(warnings)),
            *cables,
            *_fabric_actions(plan, fibre_switches),
        ),
        expected="The uplink is up." if is_single else "All links are up.",
    )


def _switch_setup(plan: Plan) -> Iterator[str]:
    sheet = sheet_for_build(plan)
    purchased = (switch.name for switch in plan.switches if not is_client_hardware(plan, switch))
    if names := and_list(purchased):
        yield (
            f"Mount and power on {names}, set up the management ports, update the firmware, and "
            f"configure the other ports as on each team's {sheet}."
        )
    for team in TEAMS:
        devices = client_devices(plan, team)
        if names := and_list(device.name for device in devices if isinstance(device, Switch)):
            yield f"Have the {team} team configure {names} as on its {sheet}."


def _link_actions(plan: Plan) -> Iterator[str]:
    """Yield the links that the plan states, and then those that it needs but omits."""
    pairs_by_cables = by_key(
        (
            in_words(link.cables, "stacking cable" if link.stacked else "cable"),
            f"{link.a} to {link.b}",
        )
        for link in new_links(plan)
    )
    for cables, pairs in pairs_by_cables.items():
        yield f"Connect {and_list(pairs)} with {cables}{' each' if len(pairs) > 1 else ''}."
    if missing_links := _missing_links(plan):
        cables = "two cables each" if len(missing_links) > 1 else "two cables"
        yield f"Link {and_list(missing_links)} with at least {cables}."


def _missing_links(plan: Plan) -> list[str]:
    """Return "SW1 to SW2" for each link that a network needs between its switches."""
    switch_groups = {
        switches_by_network(plan)[network.name]
        for network in plan.networks
        if lacks_link(plan, network)
    }
    pairs = set()
    for group in switch_groups:
        is_part_of_larger_group = any(group < other for other in switch_groups)
        if not is_part_of_larger_group and not group <= shared_switches(plan):
            for pair, _ in joining_links(plan, group):
                pairs.add(pair)
    return [f"{first} to {second}" for first, second in sorted(pairs)]


def _fabric_actions(plan: Plan, switches: list[Switch]) -> Iterator[str]:
    """Yield how to set up the Fibre Channel switches and join each fabric."""
    if not switches:
        return
    all_names = and_list(switch.name for switch in switches)
    yield f"Make sure that enough ports are licensed on {all_names}."
    fabrics = by_key((fabric_of(plan, switch.name), switch) for switch in switches)
    fabrics_to_join = [
        members for members in fabrics.values() if len(members) > 1 and members[0].fabric
    ]
    for members in fabrics_to_join:
        names = and_list(switch.name for switch in members)
        yield f"Give {names} unique domain IDs, and join them into fabric {members[0].fabric}."
    if len(switches) > 1 and not fabrics_to_join:
        yield "Give each new Fibre Channel switch a unique domain ID."


def _keep_fabrics_apart(plan: Plan, switches: list[Switch]) -> Iterator[str]:
    fabrics = {fabric_of(plan, switch.name) for switch in switches}
    if len(fabrics) < 2 or _links_different_fabrics(plan, switches):
        return
    if len(switches) == 2 and switches[0].site == switches[1].site:
        first, second = switches
        yield (
            f"Do not connect {first.name} to {second.name}, because the fabrics must stay separate."
        )
    elif all(switch.fabric for switch in switches):
        yield "Do not connect switches that belong to different fabrics."


def _links_different_fabrics(plan: Plan, switches: list[Switch]) -> bool:
    for first, second in combinations(switches, 2):
        is_same_fabric = fabric_of(plan, first.name) == fabric_of(plan, second.name)
        if not is_same_fabric and second.name in linked_groups(plan)[first.name]:
            return True
    return False


def _uplink_actions(plan: Plan) -> Iterator[str]:
    """Yield the uplinks that the plan states, and then those that it needs but omits."""
    phrases = []
    switches_by_cable_count = by_key((uplink.cables, uplink.switch) for uplink in new_uplinks(plan))
    for cable_count, switches in switches_by_cable_count.items():
        cables = in_words(cable_count, "cable")
        if len(switches) > 1:
            cables += " each"
        phrases.append(f"{and_list(switches)} to the client's network with {cables}")
    without_uplink = {name for network in plan.networks for name in lacking_uplink(plan, network)}
    without_uplink -= shared_switches(plan)
    if without_uplink:
        phrases.append(f"{and_list(sorted(without_uplink))} to the client's network")
    if phrases:
        yield f"Connect {and_list(phrases)}."


def check_switch_ports(plan: Plan) -> Step:
    direct = {
        connection.network.name
        for connection in plan.connections
        if connection.nics and all(map(is_direct, connection.nics))
    }
    switched = [network for network in plan.networks if network.name not in direct]
    settings = {
        "VLANs": True,
        "MTU": any(map(jumbo_mtu, switched)),
        "DCB settings": has_switched_roce(plan),
    }
    has_channels = any(
        team.mode in ("lacp", "static") and team.kind != "set" for team in plan.teams
    )
    how = ["Compare the ports with the network team's sheet."]
    if awaits_nodes(plan):
        how.append("Leave the ports of the hosts that still run VMs as they are.")
    if has_channels:
        how.append("Do not enable the nodes' port channels until the NIC teams have been created.")
    port = f"port of {every_node(plan)} and the storage" if awaits_nodes(plan) else "port"
    if arrays := and_list(array.name for array in shared_ethernet_arrays(plan)):
        how.append(f"Never change a port that is in use for {arrays}. Correct the plan instead.")
        port = "newly connected port"
    planned_settings = and_list(name for name, is_planned in settings.items() if is_planned)
    return once(
        "Verify the switch ports",
        "the switch" if len(plan.switches) == 1 else SWITCHES,
        key="check-vlans",
        how=how,
        expected=f"Every {port} has the planned {planned_settings}.",
    )


def rack_servers(plan: Plan) -> Step:
    mount = "Mount the server, and connect and label its cables (see “Cabling”)."
    if _has_direct_array_cables(plan) and not awaits_nodes(plan):
        mount += " Leave the cables to the array for the next step."
    has_bmc = any(node.management_address for node in plan.nodes)
    has_feeds = bool(plan.nodes) and all(len(node.power_feeds) > 1 for node in plan.nodes)
    return each_node(
        plan,
        "Rack and cable the servers",
        key="rack-servers",
        how=(
            mount,
            "Connect its power supplies to different power feeds." if has_feeds else "",
            f"Give the BMC {'its planned' if has_bmc else 'an'} IP address and a new password.",
        ),
        expected="The remote console opens, and shows no faults.",
    )


def _has_direct_array_cables(plan: Plan) -> bool:
    """Return whether the nodes are cabled directly to an array."""
    return bool(_block_arrays(plan)) and (
        plan.has_storage("sas")
        or any(is_direct(hba) for node in plan.nodes for hba in node.hbas)
        or any(map(is_direct_iscsi, plan.connections))
    )


def _rack_storage(plan: Plan, arrays: list[StorageArray]) -> Step:
    actions: list[Instruction] = []
    for array in arrays:
        if unused_ports(plan, array):
            warning = (
                f"Cable and configure only unused ports of {array.name}. Changing a port that is "
                "in use can stop the VMs on the existing hosts."
            )
            actions.append(Caution(warning))
        actions.extend(_array_actions(plan, array))
    if names := and_list(array.name for array in arrays if is_client_hardware(plan, array)):
        actions.append(
            f"Have the storage team configure {names} as on its {sheet_for_build(plan)}."
        )
    subject = "The array reports" if len(arrays) == 1 else "The arrays report"
    return once(
        "Rack and cable the storage",
        ARRAY,
        key="rack-storage",
        how=actions,
        expected=f"{subject} no faults.",
    )


def _array_actions(plan: Plan, array: StorageArray) -> Iterator[str]:
    power = f"power feeds {and_list(array.power_feeds)}" if len(array.power_feeds) > 1 else "power"
    free_ports = list(array.ports)
    is_in_use = is_shared(plan, array)
    if running := existing_device(plan, array):
        free_ports = [port for port in array.ports if not find_item(running.ports, port.name)]
    elif plan.is_change:  # An earlier task has installed it.
        free_ports = []
    elif is_in_use:
        free_ports = unused_ports(plan, array)
    elif array.owned:
        yield f"Check that {array.name} is connected to {power}."
    else:
        yield f"Mount {array.name}, and connect it to {power}."
        yield array_setup(sheet_for_build(plan))
    ports_by_switch = by_key((port.switch, port.name) for port in free_ports if port.switch)
    if ports_by_switch:
        phrases = [f"{and_list(ports)} to {switch}" for switch, ports in ports_by_switch.items()]
        yield f"Connect {', and connect '.join(phrases)}."
    yield from _unswitched_port_actions(plan, array)


def _unswitched_port_actions(plan: Plan, array: StorageArray) -> Iterator[str]:
    is_in_use = is_shared(plan, array)
    other_ports = and_list(port.name for port in array.ports if not port.switch)
    if other_ports and kept_hosts(plan) and _has_direct_array_cables(plan):
        yield f"Connect no server to {array.name} yet, and keep any existing cables."
    elif other_ports and is_in_use and _has_direct_array_cables(plan):
        yield f"Connect the new nodes to free ports of {array.name}. Keep the existing cables."
    elif other_ports and _has_direct_array_cables(plan):
        yield f"Connect {other_ports} directly to the nodes."
    elif other_ports and not is_in_use:
        yield f"Ask the network team where to connect {other_ports}."
    if not array.ports and not is_in_use:
        yield "Ask the storage team how to cable its ports."


def _update_firmware(plan: Plan) -> Step:
    versions = {node.firmware for node in plan.nodes}
    version = versions.pop() if len(versions) == 1 else None
    servers = (
        "servers of the same model" if has_mixed_models(plan) or awaits_nodes(plan) else "nodes"
    )
    version_suffix = f" (to {version})" if version else ""
    update = f"Update the server{version_suffix} and its adapters."
    if _has_hpe_pool(plan):
        update += " HPE SAS expanders require firmware version 4.02 or later."
    is_uefi = at_least(plan.oldest_version, "2012")
    settings = {
        "hardware virtualization": True,
        "Data Execution Prevention": True,
        "Secure Boot": is_uefi and any(node.secure_boot for node in plan.nodes),
        "SR-IOV": is_uefi and any(switch.sr_iov for switch in plan.virtual_switches),
    }
    return each_node(
        plan,
        "Update the firmware",
        key="update-firmware",
        how=(
            update,
            f"Enable {and_list(name for name, is_needed in settings.items() if is_needed)}.",
        ),
        expected=f"All {servers} have the same versions.",
    )


def _has_hpe_pool(plan: Plan) -> bool:
    """Return whether an HPE node contributes SAS or SATA drives to Storage Spaces Direct.

    HPE SAS expanders with older firmware report these drives twice.
    """
    if not uses_s2d(plan):
        return False
    for node in plan.nodes:
        is_hpe = (node.vendor or "").casefold() in ("hpe", "hp", "hewlett packard enterprise")
        if is_hpe and any(drive.media in ("ssd", "hdd") for drive in pool_drives(node)):
            return True
    return False
