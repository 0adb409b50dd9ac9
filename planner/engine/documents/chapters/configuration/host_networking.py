"""Tables of the hosts' virtual switches, teams, Network ATC intents, adapters and RDMA settings.

``values`` are what the build scripts will apply. They are empty for an existing cluster, whose
settings come from the plan instead. A setting whose value is None or "" is not printed.
"""

from collections.abc import Iterable, Iterator
from functools import partial

from planner.engine.analysis.network_atc import Intent, intents, uses_network_atc
from planner.engine.core.hardware.host_ports import host_networks, uses_weights
from planner.engine.core.hardware.traffic_classes import roce_nics, traffic_classes
from planner.engine.core.plan import Connection, Plan, at_least
from planner.engine.core.text.formatting import and_list, choice, number, percent, yes_no
from planner.engine.documents.build_steps.networks.address_commands import ETHERNET_HEADER
from planner.engine.documents.build_steps.networks.connections import is_tagged
from planner.engine.documents.build_steps.nodes.node_data import own_switches, traffic_class_data
from planner.engine.documents.build_steps.plan_terms import (
    hyper_v_switch_name,
    interface_alias,
    is_2008r2,
)
from planner.engine.documents.chapters.configuration.shared_tables import (
    Header,
    Row,
    Setting,
    Values,
    node_rows_table,
    node_settings,
    script_values,
    script_values_of,
    settings_table,
)
from planner.engine.documents.content.blocks import Table
from planner.engine.schema import NicTeam, Node, VirtualSwitch

# PowerShell values that the consoles spell differently.
CONSOLE_NAMES = {
    "HyperVPort": "Hyper-V Port",
    "TransportPorts": "Address Hash (TransportPorts)",
    "SwitchIndependent": "Switch independent",
    "Lacp": "LACP",
}
TEAM_KINDS = {"lbfo": "LBFO team", "vendor": "Vendor team"}
SET = "Switch Embedded Teaming (SET)"
RDMA_IGNORES_WEIGHTS = "Bandwidth weights do not apply to RDMA traffic."


def host_networking_tables(plan: Plan) -> tuple[Table, ...]:
    return (*settings_table("Host network settings", _setting_groups(plan)), *_adapters(plan))


def _setting_groups(plan: Plan) -> Iterator[tuple[str, Iterable[Setting]]]:
    atc_intents = intents(plan) if uses_network_atc(plan) else ()
    for intent in atc_intents:
        yield f"Network ATC intent {intent.name}", _intent(plan, intent)
    if atc_intents:
        yield "Network ATC cluster overrides", _cluster_overrides(plan)
    for team in plan.teams:
        if team.kind != "set":
            yield _team_title(team), node_settings(plan, partial(_team, plan, team))
    for switch in own_switches(plan):
        yield f"Virtual switch {switch.name}", node_settings(plan, partial(_switch, plan, switch))
    rdma_settings = _recorded_rdma if plan.is_existing else _planned_rdma
    yield "RDMA", node_settings(plan, partial(rdma_settings, plan))


def _find_entry(sections: Values, key: str, name: str) -> Values:
    """Return the entry called ``name`` in the list ``sections[key]``, or {} if there is none."""
    return next((entry for entry in sections.get(key, ()) if entry["Name"] == name), {})


def _console_name(value: str | None) -> str | None:
    return value and CONSOLE_NAMES.get(value, value)


def _jumbo_packet(mtu: int | None) -> str | None:
    return f"{mtu + ETHERNET_HEADER} bytes (MTU {mtu})" if mtu else None


def _yes_no(value: bool | None) -> str | None:
    return None if value is None else yes_no(value)


def _intent(plan: Plan, intent: Intent) -> Iterator[Setting]:
    values = _find_entry(script_values(plan), "NetworkIntents", intent.name)
    yield "Traffic types", and_list(intent.types)
    yield "NICs", and_list(intent.nics)
    if switch := intent.virtual_switch:
        yield "Virtual switch", hyper_v_switch_name(plan, switch.name)
        if switch.load_balancing:
            yield "Load balancing", choice(switch.load_balancing, "VirtualSwitch.load_balancing")
        yield "SR-IOV", _yes_no(switch.sr_iov)
    if intent.management and intent.management.vlan:
        yield "Management VLAN", str(intent.management.vlan)
    vlans = (str(network.vlan) for network in intent.storage if network.vlan is not None)
    yield "Storage VLANs", and_list(vlans)
    if values and intent.storage:
        yield "Automatic storage IP addresses", "no"
    if frame := values.get("JumboPacket"):
        yield "Jumbo packet size", _jumbo_packet(frame - ETHERNET_HEADER)
    if values.get("WithoutRdma"):
        yield "RDMA", "disabled"
    yield from _traffic_classes(plan, values.get("Qos", {}))


def _cluster_overrides(plan: Plan) -> Iterator[Setting]:
    """Yield the overrides that keep Network ATC from undoing the cluster's own settings."""
    if not plan.is_existing:
        yield "Automatic cluster network naming", "no"
        yield "Automatic live migration network selection", yes_no(not plan.live_migration.networks)
        yield "Automatic live migration performance option", "no"


def _team_title(team: NicTeam) -> str:
    return f"{TEAM_KINDS.get(team.kind or '', 'Team')} {team.name}"


def _team(plan: Plan, team: NicTeam, node: Node) -> Iterator[Setting]:
    values = _find_entry(script_values_of(plan, node), "Teams", team.name)
    nics = plan.nics_below(node, team.name).nics
    yield "Members", and_list(nic.name for nic in nics)
    planned = team.mode and choice(team.mode, "NicTeam.mode")
    yield "Teaming mode", _console_name(values.get("Mode")) or planned
    yield "Load balancing", _console_name(values.get("LoadBalancing"))
    yield "Jumbo packet size on the members", _jumbo_packet(values.get("Mtu"))


def _switch(plan: Plan, switch: VirtualSwitch, node: Node) -> Iterator[Setting]:
    values = _find_entry(script_values_of(plan, node), "VirtualSwitches", switch.name)
    planned_type = switch.type and choice(switch.type, "VirtualSwitch.type")
    yield "Type", values.get("Type") or planned_type
    if switch.type in ("internal", "private"):
        return
    nics, team, _ = plan.nics_below(node, switch.name)
    is_embedded = team is not None and team.kind == "set" and at_least(plan.oldest_version, "2016")
    members = f"{and_list(nic.name for nic in nics)}, teamed with {SET}" if nics else None
    yield "Uplink", members if is_embedded else switch.via
    yield "Uplink VLAN", str(switch.uplink_vlan) if switch.uplink_vlan else None
    # For a new LBFO team, the load balancing is listed with the team.
    lists_load_balancing = is_embedded or (team is not None and plan.is_existing)
    if lists_load_balancing and switch.load_balancing:
        yield "Load balancing", choice(switch.load_balancing, "VirtualSwitch.load_balancing")
    yield "Shared with the management OS", _management_os(plan, switch, values)
    if is_2008r2(plan):
        return
    mode = switch.bandwidth_mode and choice(switch.bandwidth_mode, "VirtualSwitch.bandwidth_mode")
    yield "Minimum bandwidth mode", values.get("BandwidthMode") or mode
    if weight := values.get("DefaultWeight"):
        yield "Default bandwidth weight for VMs", number(weight)
    yield "SR-IOV", _yes_no(values.get("SrIov", switch.sr_iov))
    yield "Jumbo packet size on the uplink", _jumbo_packet(values.get("Mtu"))


def _management_os(plan: Plan, switch: VirtualSwitch, values: Values) -> str | None:
    """Return whether the switch is shared with the host once the build is complete."""
    networks = host_networks(plan, switch)
    if "AllowManagementOS" not in values:
        return "yes" if networks else _yes_no(switch.allow_management_os)
    if not networks:
        return yes_no(values["AllowManagementOS"])
    nics = "NIC" if len(networks) == 1 else "NICs"
    noun_phrase = "a virtual NIC named" if len(networks) == 1 else "virtual NICs named"
    return (
        f"Yes, through {noun_phrase} {and_list(network.name for network in networks)}. Create the "
        f"switch with AllowManagementOS set to false, and then add the virtual {nics}."
    )


def _adapters(plan: Plan) -> tuple[Table, ...]:
    """Return a table of the adapters that carry the hosts' IP addresses."""
    headers: tuple[Header, ...] = (
        "Network",
        "Adapter name",
        "Connected through",
        # An existing cluster's plan does not record whether a NIC or its switch port sets the tag.
        "VLAN" if plan.is_existing else "VLAN ID on the adapter",
        "Bandwidth weight",
        "Jumbo packet size",
    )

    def rows(node: Node) -> Iterator[Row]:
        return (
            _adapter(plan, connection)
            for connection in plan.connections_by_node[node.name.casefold()]
        )

    note = f"{_unbound_adapters(plan)} {_weights_and_rdma(plan)}".strip()
    return node_rows_table(plan, "Host adapters", headers, rows, note=note)


def _adapter(plan: Plan, connection: Connection) -> Row:
    switch = connection.virtual_switch
    alias = "" if plan.is_existing else interface_alias(plan, connection)
    connected_through = (
        hyper_v_switch_name(plan, switch.name) if switch else connection.interface.via
    )
    if connected_through == alias:
        connected_through = "The team itself" if connection.team else "Direct (no virtual switch)"
    return (
        connection.network.name,
        alias,
        connected_through,
        _adapter_vlan(plan, connection),
        _adapter_weight(plan, connection),
        _adapter_packet_size(plan, connection),
    )


def _adapter_vlan(plan: Plan, connection: Connection) -> str:
    network = connection.network
    if not network.vlan:
        return ""
    is_set_by_atc = uses_network_atc(plan) and any(
        network in intent.storage for intent in intents(plan)
    )
    if plan.is_existing or is_set_by_atc or is_tagged(plan, connection):
        return str(network.vlan)
    return ""


def _adapter_weight(plan: Plan, connection: Connection) -> str:
    switch = connection.virtual_switch
    weight = connection.network.bandwidth_weight
    if not switch or not weight or is_2008r2(plan):
        return ""
    return number(weight) if switch in own_switches(plan) and uses_weights(switch) else ""


def _adapter_packet_size(plan: Plan, connection: Connection) -> str | None:
    for address in script_values_of(plan, connection.node).get("Addresses", ()):
        if address["Network"] == connection.network.name:
            mtu = address.get("Mtu")
            return f"MTU {mtu}" if mtu and is_2008r2(plan) else _jumbo_packet(mtu)
    return None


def _weights_and_rdma(plan: Plan) -> str:
    has_weights = any(map(uses_weights, own_switches(plan)))
    mappings = (script_values_of(plan, node).get("Rdma", {}).get("Mappings") for node in plan.nodes)
    return RDMA_IGNORES_WEIGHTS if has_weights and any(mappings) else ""


def _unbound_adapters(plan: Plan) -> str:
    nodes = script_values(plan).get("Nodes", ())
    unbound = (
        address["Adapter"]
        for node in nodes
        for address in node["Addresses"]
        if address.get("WithoutSmb")
    )
    names = list(dict.fromkeys(unbound))
    if not names:
        return ""
    return (
        "To keep SMB traffic off the iSCSI path, disable the “Client for Microsoft Networks” and "
        f"“File and Printer Sharing” bindings on {and_list(names)}."
    )


def _recorded_rdma(plan: Plan, node: Node) -> Iterator[Setting]:
    host = plan.host
    recorded = {
        "SmbPriority": host.smb_priority,
        "SmbPercent": host.smb_bandwidth_percent,
        "HeartbeatPriority": host.heartbeat_priority,
        "HeartbeatPercent": host.heartbeat_bandwidth_percent,
    }
    if roce_nics(node):
        yield from _traffic_classes(plan, recorded)


def _planned_rdma(plan: Plan, node: Node) -> Iterator[Setting]:
    values = script_values_of(plan, node).get("Rdma", {})
    mappings = [
        (f"vEthernet ({mapping['Name']})", mapping["Nic"]) for mapping in values.get("Mappings", ())
    ]
    yield "RDMA enabled on", and_list((*values.get("Nics", ()), *(name for name, _ in mappings)))
    for name, nic in mappings:
        yield f"Team mapping for {name}", nic
    if roce := values.get("RoceNics"):
        yield "Data Center Bridging (DCB) enabled on", and_list(roce)
        yield "DCBX willing", "no"
        yield "Priority flow control", f"Priority {values['SmbPriority']} only"
        yield from _traffic_classes(plan, values)
        yield "SMB policy condition", "SMB Direct (NetDirect port 445)"
        yield "Bandwidth algorithm", "Enhanced Transmission Selection (ETS)"
    elif (
        uses_network_atc(plan)
        and roce_nics(node)
        and any(intent.storage for intent in intents(plan))
    ):
        yield "RDMA and Data Center Bridging (DCB)", "Configured by Network ATC"
        yield from _traffic_classes(plan, traffic_class_data(traffic_classes(plan, node)))


def _traffic_classes(plan: Plan, values: Values) -> Iterator[Setting]:
    """Yield the DCB traffic classes. Windows Server 2012 cannot classify heartbeat traffic."""
    class_names = {"Smb": "SMB"}
    if at_least(plan.oldest_version, "2012r2"):
        class_names["Heartbeat"] = "Cluster heartbeat"
    for key, name in class_names.items():
        priority = values.get(f"{key}Priority")
        share = values.get(f"{key}Percent")
        yield f"{name} priority", None if priority is None else str(priority)
        yield f"{name} bandwidth reservation", None if share is None else percent(share)
