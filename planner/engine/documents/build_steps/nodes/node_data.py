"""Per-node section of the data file that the build scripts read.

None marks a missing value, at which a script stops. Inside ``omit_empty``, it leaves the key out.
"""

from collections.abc import Iterable

from planner.engine.analysis.capacity.storage_pool import pool_drives
from planner.engine.analysis.connections.storage_paths import StoragePort, paths
from planner.engine.analysis.network_atc import host_adapter, intents, uses_network_atc
from planner.engine.core.grouping import common
from planner.engine.core.hardware.host_ports import guest_networks, host_networks, uses_weights
from planner.engine.core.hardware.traffic_classes import TrafficClasses, roce_nics, traffic_classes
from planner.engine.core.plan import Connection, Plan, at_least
from planner.engine.documents.build_steps.guesses import derived
from planner.engine.documents.build_steps.networks.connections import (
    adapter_mtu,
    is_tagged,
    needs_tag,
    serves_iscsi_alone,
    temporary_interface,
)
from planner.engine.documents.build_steps.plan_terms import (
    BLOCK,
    hbas_for,
    hyper_v_switch_name,
    interface_alias,
    is_2008r2,
    jumbo_mtu,
    port_text,
    uses_mpio,
    uses_s2d,
    vlan_adapters,
)
from planner.engine.documents.build_steps.psd1 import Data, Shown, omit_empty
from planner.engine.documents.build_steps.storage.storage_data import is_presented
from planner.engine.schema import (
    ArrayPort,
    Network,
    Nic,
    NicTeam,
    Node,
    StorageArray,
    VirtualSan,
    VirtualSwitch,
)

MODES = {"switch_independent": "SwitchIndependent", "static": "Static", "lacp": "Lacp", None: None}
BALANCING = {"dynamic": "Dynamic", "hyper_v_port": "HyperVPort"}
BANDWIDTH = {"none": "None", "weight": "Weight", "absolute": "Absolute"}
CHAP = {"one_way": "ONEWAYCHAP", "mutual": "MUTUALCHAP"}
# The values of the driver setting *NetworkDirectTechnology.
RDMA_TECHNOLOGIES = {"iwarp": 1, "infiniband": 2, "roce": 3, "roce_v2": 4}
CARRIES_SMB = {"smb", "cluster", "live_migration"}


def node_data(plan: Plan, node: Node) -> dict[str, Data]:
    """Return one node's section of ``cluster.psd1``, the data file that the build scripts read."""
    connections = plan.connections_by_node[node.name.casefold()]
    section: dict[str, Data] = {"Name": node.name, **omit_empty(Serial=node.serial)}
    if plan.directory.mode != "workgroup":
        section["Domain"] = plan.domain_of(node)
    section["Nics"] = [
        {"Name": nic.name, "Place": Shown(port_text(nic)), **rdma_settings(plan, [nic])}
        for nic in node.nics
    ]
    section["Addresses"] = [address_data(plan, connection) for connection in connections]
    if temporary := temporary_interface(plan, node):
        section["Temporary"] = temporary_data(plan, temporary)
    if plan.has_storage("iscsi"):
        section |= omit_empty(Iqn=own_iqn(node))
        section["Sessions"] = session_data(plan, node)
    if plan.has_storage("fibre_channel"):
        hbas = hbas_for(node, "fibre_channel")
        section["Hbas"] = [
            {"Name": hba.name, **omit_empty(Wwpn=_without_colons(hba.wwpn))} for hba in hbas
        ]
    if plan.has_storage(*BLOCK):
        section["Luns"] = sum(
            is_presented(plan, volume, node) for volume in plan.volumes_on(*BLOCK)
        )
    if not is_2008r2(plan):
        drives = pool_drives(node) if uses_s2d(plan) else ()
        section |= omit_empty(
            Teams=[lbfo_data(plan, node, team) for team in plan.teams if team.kind == "lbfo"],
            VirtualSwitches=[
                virtual_switch_data(plan, node, switch) for switch in own_switches(plan)
            ],
            HostAdapters=host_adapter_data(plan, scripted_adapters(plan, connections)),
            Rdma=None if uses_network_atc(plan) else _rdma(plan, node),
            VirtualSans=[virtual_san_data(node, san) for san in plan.virtual_sans],
            PoolDrives=sum(drive.count or 0 for drive in drives),
        )
    return section


def own_switches(plan: Plan) -> tuple[VirtualSwitch, ...]:
    """Return the virtual switches that the build scripts create, as opposed to Network ATC."""
    if not uses_network_atc(plan):
        return plan.virtual_switches
    atc_switch_ids = {id(intent.virtual_switch) for intent in intents(plan)}
    return tuple(switch for switch in plan.virtual_switches if id(switch) not in atc_switch_ids)


def scripted_adapters(plan: Plan, connections: Iterable[Connection]) -> list[Connection]:
    """Return the connections whose virtual NIC the scripts create, as opposed to Network ATC."""
    virtual_connections = [connection for connection in connections if connection.virtual_switch]
    if not uses_network_atc(plan):
        return virtual_connections
    return [connection for connection in virtual_connections if not host_adapter(plan, connection)]


def address_data(plan: Plan, connection: Connection) -> dict[str, Data]:
    settings: dict[str, Data] = {
        "Network": connection.network.name,
        "Adapter": interface_alias(plan, connection),
    }
    if not connection.network.dhcp:
        settings["IPAddress"] = connection.interface.address
    switch_or_team = connection.virtual_switch or connection.team
    return settings | omit_empty(
        Over=switch_or_team.name if switch_or_team else None,
        VlanId=connection.network.vlan if needs_tag(connection) else None,
        Mtu=adapter_mtu(connection),
        WithoutSmb=True if serves_iscsi_alone(connection) else None,
    )


def temporary_data(plan: Plan, connection: Connection) -> dict[str, Data]:
    can_tag = is_tagged(plan, connection) and not is_2008r2(plan)
    return {
        **address_data(plan, connection),
        "Adapter": connection.nics[0].name,
        "Temporary": True,
        **omit_empty(VlanId=connection.network.vlan if can_tag else None),
    }


def own_iqn(node: Node) -> str | None:
    """Return the node's planned IQN, or None if it has iSCSI HBAs, whose IQN Windows cannot set."""
    return None if hbas_for(node, "iscsi") else node.iscsi_initiator


def session_data(plan: Plan, node: Node) -> list[Data]:
    """Return the script data for a node's iSCSI sessions.

    There is one session for each pair of a node NIC and an array port that are on the same network.
    """
    return [
        _session(plan, array, path.port, path.target)
        for array in plan.storage.arrays
        for path in paths(plan, node, array)
        if path.port.kind == "nics" and path.port.network is not None
    ]


def _session(
    plan: Plan, array: StorageArray, initiator: StoragePort, port: ArrayPort
) -> dict[str, Data]:
    return {
        "Array": Shown(array.name),
        # The script discovers the target names from the array, so they are optional in the plan.
        **omit_empty(Target=array.target),
        "Portal": port.address,
        "Initiator": initiator.address,
        "Multipath": uses_mpio(plan),
        **omit_empty(Chap=CHAP.get(array.chap or "")),
    }


def _without_colons(wwn: str | None) -> str | None:
    """Return a WWPN or WWNN without colons, which is the format that the cmdlets expect."""
    return wwn.replace(":", "") if wwn else None


def _largest_jumbo_mtu(networks: Iterable[Network]) -> int | None:
    return max(filter(None, map(jumbo_mtu, networks)), default=None)


def lbfo_data(plan: Plan, node: Node, team: NicTeam) -> dict[str, Data]:
    members = plan.nics_below(node, team.name).nics
    networks = [connection.network for connection in plan.connections if connection.team is team]
    adapters: list[Data] = [
        {"Name": interface_alias(plan, connection), "VlanId": connection.network.vlan}
        for connection in vlan_adapters(plan, team, node)
    ]
    return {
        "Name": team.name,
        "Members": [nic.name for nic in members] or None,
        "Mode": MODES[team.mode] or "SwitchIndependent",
        "LoadBalancing": _lbfo_balancing(plan, team),
        **omit_empty(Mtu=_largest_jumbo_mtu(networks), Adapters=adapters),
    }


def _lbfo_balancing(plan: Plan, team: NicTeam) -> str:
    switches = [
        switch
        for switch in plan.virtual_switches
        if (switch.via or "").casefold() == team.name.casefold()
    ]
    if switches and switches[0].load_balancing == "hyper_v_port":
        return "HyperVPort"
    if at_least(plan.oldest_version, "2012r2"):
        return "Dynamic"
    return "HyperVPort" if switches else "TransportPorts"


def virtual_switch_data(plan: Plan, node: Node, switch: VirtualSwitch) -> dict[str, Data]:
    if switch.type in ("internal", "private"):
        return {"Name": switch.name, "Type": switch.type.capitalize()}
    nics, team, _ = plan.nics_below(node, switch.name)
    is_set_team = team is not None and team.kind == "set" and at_least(plan.oldest_version, "2016")
    uplinks = []
    if is_set_team:
        uplinks = [nic.name for nic in nics]
    elif switch.via:
        uplinks = [switch.via]
    networks = host_networks(plan, switch)
    bandwidth_mode = BANDWIDTH.get(switch.bandwidth_mode or "", "Default")
    has_physical_uplinks = is_set_team or team is None
    balancing = BALANCING.get(switch.load_balancing or "") if is_set_team else None
    return {
        "Name": switch.name,
        "Type": "External",
        "Uplinks": uplinks or None,
        # The host's virtual NICs are created separately.
        "AllowManagementOS": not networks and switch.allow_management_os is True,
        "BandwidthMode": derived(bandwidth_mode, switch.bandwidth_mode),
        "SrIov": switch.sr_iov is True,
        **omit_empty(
            Embedded=True if is_set_team else None,
            Mtu=_largest_jumbo_mtu(networks) if has_physical_uplinks else None,
            LoadBalancing=balancing,
            DefaultWeight=_guest_weight(plan, switch) or None,
        ),
    }


def _guest_weight(plan: Plan, switch: VirtualSwitch) -> int:
    """Return the bandwidth weight of a switch's VM traffic, or 0 if it needs none.

    If no VM network has a weight, the VMs get what the host's virtual NICs leave of 100. Without a
    default weight, they would have almost no guaranteed bandwidth.
    """
    if not uses_weights(switch):
        return 0
    vm_weight = sum(network.bandwidth_weight or 0 for network in guest_networks(plan, switch))
    if vm_weight or plan.is_existing:
        return vm_weight
    host_weight = sum(network.bandwidth_weight or 0 for network in host_networks(plan, switch))
    if host_weight and _carries_vms(plan, switch):
        return max(100 - host_weight, 0)
    return 0


def _carries_vms(plan: Plan, switch: VirtualSwitch) -> bool:
    return len(plan.virtual_switches) == 1 or any(
        (nic.virtual_switch or "").casefold() == switch.name.casefold()
        for vm in plan.vms
        for nic in vm.nics
    )


def host_adapter_data(plan: Plan, connections: Iterable[Connection]) -> list[dict[str, Data]]:
    adapters = []
    for connection in connections:
        switch = connection.virtual_switch
        if switch is None:
            continue
        network = connection.network
        adapter: dict[str, Data] = {
            "Name": network.name,
            "Switch": hyper_v_switch_name(plan, switch.name),
        }
        weight = network.bandwidth_weight if uses_weights(switch) else None
        adapters.append(adapter | omit_empty(VlanId=network.vlan or None, Weight=weight))
    return adapters


def virtual_san_data(node: Node, san: VirtualSan) -> dict[str, Data]:
    hbas = [hba for hba in node.hbas if (hba.virtual_san or "").casefold() == san.name.casefold()]
    return {
        "Name": san.name,
        "Nodes": [_without_colons(hba.wwnn) for hba in hbas] or None,
        "Ports": [_without_colons(hba.wwpn) for hba in hbas] or None,
    }


def rdma_nics(node: Node) -> tuple[Nic, ...]:
    return tuple(nic for nic in node.nics if nic.rdma not in (None, "none"))


def rdma_settings(plan: Plan, nics: Iterable[Nic]) -> dict[str, Data]:
    """Return the RDMA driver settings that NICs share. If the plan has none, the default stays."""
    kind = common(nic.rdma for nic in nics)
    if kind is None or is_2008r2(plan):
        return {}
    return {"WithoutRdma": True} if kind == "none" else {"RdmaTechnology": RDMA_TECHNOLOGIES[kind]}


def _rdma(plan: Plan, node: Node) -> dict[str, Data] | None:
    nics = rdma_nics(node)
    if not nics:
        return None
    settings: dict[str, Data] = {
        "Nics": [nic.name for nic in nics],
        "Mappings": rdma_mappings(plan, node),
    }
    if roce_nics(node):
        settings["RoceNics"] = [nic.name for nic in roce_nics(node)]
        settings |= traffic_class_data(traffic_classes(plan, node))
    return settings


def traffic_class_data(classes: TrafficClasses) -> dict[str, Data]:
    return {
        "SmbPriority": classes.smb.priority,
        "SmbPercent": classes.smb.percent,
        "HeartbeatPriority": classes.heartbeat.priority,
        "HeartbeatPercent": classes.heartbeat.percent,
    }


def rdma_mappings(plan: Plan, node: Node) -> list[dict[str, str]]:
    """Return a node's mappings of virtual SMB NICs to physical RDMA NICs.

    Each virtual NIC that carries SMB gets a different RDMA NIC of its virtual switch, as long as
    one is free.
    """
    if not at_least(plan.oldest_version, "2016"):
        return []
    network_by_nic: dict[str, str] = {}
    for connection in plan.connections_by_node[node.name.casefold()]:
        if not connection.virtual_switch or CARRIES_SMB.isdisjoint(connection.network.purposes):
            continue
        for nic in connection.nics:
            if nic in rdma_nics(node) and nic.name not in network_by_nic:
                network_by_nic[nic.name] = connection.network.name
                break
    return [{"Name": network, "Nic": nic} for nic, network in network_by_nic.items()]
