"""Prerequisites for the network team: VLANs, MTU, port channels and firewall ports."""

from collections import Counter
from collections.abc import Iterator

from planner.engine.analysis.connections.cabled_ports import cabled_ports
from planner.engine.analysis.connections.file_servers import needs_lan_connection
from planner.engine.analysis.connections.management_ports import management_ports
from planner.engine.analysis.connections.port_speeds import link_speed
from planner.engine.analysis.connections.route_cables import cables_by_route
from planner.engine.analysis.connections.switch_networks import (
    STANDARD_MTU,
    frame_bytes,
    network_nics,
)
from planner.engine.analysis.failures.phrases import by_number
from planner.engine.core.grouping import by_key
from planner.engine.core.hardware.host_ports import is_direct, point_to_point_networks
from planner.engine.core.hardware.hosted_arrays import physical_arrays
from planner.engine.core.hardware.rooms import has_like_rooms
from planner.engine.core.hardware.traffic_classes import switched_roce_nics, traffic_classes_text
from planner.engine.core.plan import Plan
from planner.engine.core.running.baseline import renamed_baseline
from planner.engine.core.running.kept_hosts import kept_hosts
from planner.engine.core.text.formatting import and_list, number, pluralize, with_unit
from planner.engine.documents.build_steps.networks.connections import storage_on
from planner.engine.documents.build_steps.networks.switch_ports import (
    cable_networks,
    trunk_text,
    with_guest_vlans,
)
from planner.engine.documents.build_steps.plan_terms import is_rolling_upgrade
from planner.engine.documents.host_turns import first_node_names
from planner.engine.documents.prerequisites.model import (
    Prerequisite,
    during_build,
    names_in_sentence,
    need,
)
from planner.engine.documents.prerequisites.openings import openings
from planner.engine.documents.prerequisites.storage import iscsi_flow_control
from planner.engine.documents.prerequisites.switch_links import (
    carries_roce,
    links_and_uplinks,
    uplink_ports,
)
from planner.engine.documents.shared_hardware import (
    cable_today,
    is_shared,
    shared_ethernet_arrays,
    shared_switches,
    unused_ports,
)
from planner.engine.schema import Network, SiteLink, Switch

MBIT_PER_GBIT = 1000
ROCE_SHEET = "RoCE ports"


def network(plan: Plan) -> Iterator[Prerequisite]:
    """Yield the network team's prerequisites in the order in which they should be done."""
    if is_rolling_upgrade(plan):  # the nodes keep their ports and addresses
        return
    if client_switches := [switch.name for switch in plan.switches if switch.owned]:
        yield need(
            f"No other system uses the planned ports on {names_in_sentence(client_switches)}",
            "Reconfiguring a port disconnects whatever is on it, so write in a free one instead.",
            "A node may take over the ports of its own host at its turn, but not those of another."
            if kept_hosts(plan)
            else "",
        )
    yield from _storage_networks_in_use(plan)
    extended_plan = with_guest_vlans(plan)
    added_networks = [network for network in extended_plan.networks if network not in plan.networks]
    if added_vlans := [str(network.vlan) for network in added_networks]:
        yield need(
            "The additional VLANs that the VMs use have been confirmed",
            f"Confirm the purpose and subnet of {by_number(added_vlans, 'VLAN', 'VLANs')} "
            f"{names_in_sentence(added_vlans)}.",
        )
    yield from during_build(
        *_first_ports(plan),
        *_vlans(extended_plan),
        *_added_vlans(extended_plan),
        *links_and_uplinks(extended_plan),
        *_jumbo(plan),
        *_iscsi_flow_control(plan),
        *_port_channels(plan),
        *_priority_flow_control(plan),
    )
    yield from uplink_ports(extended_plan)
    yield from _management_ports(plan)
    yield from _address_reservations(plan)
    yield from _dhcp(plan)
    yield from _site_links(extended_plan)
    yield from _openings(plan)


def _storage_networks_in_use(plan: Plan) -> Iterator[Prerequisite]:
    arrays = [array for array in shared_ethernet_arrays(plan) if not unused_ports(plan, array)]
    if names := and_list(array.name for array in arrays):
        yield need(
            f"The storage networks have the VLANs, subnets and MTU in use for {names} today",
            "Write in any differences. Never change the storage's switch ports, which carry "
            "running VMs.",
        )


def _first_ports(plan: Plan) -> Iterator[Prerequisite]:
    if kept_hosts(plan):
        yield need(
            f"Among the servers' ports, only those of {names_in_sentence(first_node_names(plan))} "
            "are changed for the items below",
            "The VMs' VLANs must reach both the nodes and the existing hosts until the last wave.",
        )


def switched_networks(plan: Plan) -> Iterator[Network]:
    """Yield the networks that do not consist of direct cables alone."""
    point_to_point = point_to_point_networks(plan)
    for network in plan.networks:
        nics = list(network_nics(plan, network))
        is_cabled_directly = bool(nics) and all(map(is_direct, nics))
        if network.name not in point_to_point and not is_cabled_directly:
            yield network


def _vlans(plan: Plan) -> Iterator[Prerequisite]:
    networks = list(switched_networks(plan))
    if not networks:
        return
    file_servers = []
    for network in networks:
        if carries_roce(plan, [network]):
            arrays = storage_on(plan, network)
            file_servers += [array.name for array in arrays if plan.type_of(array) == "smb"]
    roce_note = (
        f"If {names_in_sentence(file_servers)} uses RoCE, tag the VLANs on its ports instead."
    )
    yield need(
        "The ports are configured as shown above, with edge ports for servers and storage",
        roce_note if file_servers else "",
        facts=("NET-20", "NET-43", "NET-38") if plan.networks_for("vm") else ("NET-20", "NET-43"),
    )


def _added_vlans(plan: Plan) -> Iterator[Prerequisite]:
    """Yield the VLANs that the existing links and uplinks must carry in addition."""
    networks_by_link = {}
    for port in cabled_ports(plan):
        old = cable_today(plan, port)
        if old is None or not isinstance(port.device, Switch):
            continue
        carried: set[int | None] = set()
        if plan.is_change:  # Only a baseline says what a link carries today.
            untagged, tagged = cable_networks(with_guest_vlans(renamed_baseline(plan)), old)
            carried = {network.vlan for network in (*untagged, *tagged)}
        untagged, tagged = cable_networks(plan, port)
        if added := [network for network in (*untagged, *tagged) if network.vlan not in carried]:
            link = f"link from {port.device.name} to {port.switch or 'your network'}"
            networks_by_link[link] = added
    for link, networks in networks_by_link.items():
        yield need(
            f"The existing {link} also carries {trunk_text(networks)}",
            "Keep its cables and its present VLANs.",
        )


def _jumbo(plan: Plan) -> Iterator[Prerequisite]:
    names_by_mtu = by_key((network.mtu, network.name) for network in switched_networks(plan))
    details = []
    for mtu, names in names_by_mtu.items():
        if mtu and mtu > STANDARD_MTU:
            details.append(
                f"Every port and link that carries {' or '.join(names)} traffic must pass frames "
                f"of {number(frame_bytes(mtu))} bytes, including the Ethernet headers."
            )
    if details and shared_switches(plan):
        details.append("If a switch in use must restart for this, arrange a maintenance window.")
    if details:
        facts = ("NET-42", "STO-ISCSI-07") if plan.has_storage("iscsi") else ("NET-42",)
        yield need("Jumbo frames are enabled on the switches", *details, facts=facts)


def _iscsi_flow_control(plan: Plan) -> Iterator[Prerequisite]:
    if any("iscsi" in network.purposes for network in switched_networks(plan)):
        yield iscsi_flow_control(plan)


def _port_channels(plan: Plan) -> Iterator[Prerequisite]:
    for team in plan.teams:
        members = [
            nic
            for node in plan.nodes
            for nic in node.nics
            if (nic.team or "").casefold() == team.name.casefold()
        ]
        if members and all(map(is_direct, members)):
            continue
        switches = list(dict.fromkeys(nic.switch for nic in members if nic.switch))
        nics = names_in_sentence(nic.name for nic in members)
        if team.mode in ("lacp", "static") and team.kind != "set":
            kind = "LACP" if team.mode == "lacp" else "static"
            yield need(
                f"One {kind} port channel per node is prepared for team {team.name}",
                _team_switches_sentence(switches),
                "Enable each port channel only after the team has been created on its node.",
                facts=("TEAM-04",),
            )
        else:
            yield need(
                f"The switch ports for {nics if members else 'the teamed NICs'} are not part of a "
                "port channel",
                facts=("TEAM-09",) if team.kind == "set" else ("TEAM-04",),
            )


def _team_switches_sentence(switches: list[str]) -> str:
    if not switches:
        return ""
    names = names_in_sentence(switches)
    if len(switches) == 1:
        return f"The team connects to {names}."
    return f"{names} must operate as one logical switch (a stack, vPC or MLAG)."


def _priority_flow_control(plan: Plan) -> Iterator[Prerequisite]:
    if ports := switched_roce_nics(plan):
        sheet_note = f"The {ROCE_SHEET} sheet in the build workbook lists the ports."
        yield need(
            "Priority flow control (DCB) is enabled on every switch port that carries RDMA traffic",
            f"{traffic_classes_text(plan)}.",
            "Enable priority flow control only for the SMB priority.",
            "RDMA traffic must be on tagged VLANs, because the tag carries the priority.",
            sheet_note if any(nic.switch for nic in ports) else "",
            facts=("RDMA-01", "RDMA-03", "RDMA-04", "RDMA-05"),
        )


def management_need(plan: Plan) -> Iterator[Prerequisite]:
    ports = management_ports(plan)
    if not ports:
        return
    addresses = pluralize(len(ports), "IP address", "IP addresses")
    uncabled = sum(not port.is_cabled for port in ports)
    counts = Counter(port.kind for port in ports)
    devices = (
        pluralize(count, kind, "switches" if kind == "switch" else f"{kind}s")
        for kind, count in counts.items()
    )
    needs = f"{pluralize(uncabled, 'port')} and {addresses}" if uncabled else addresses
    yield need(
        f"The management network has {needs} for {and_list(devices)}",
        facts=("NET-15",),
    )


def _management_ports(plan: Plan) -> Iterator[Prerequisite]:
    yield from management_need(plan)
    arrays = [array for array in physical_arrays(plan) if not is_shared(plan, array)]
    servers = [
        array.name
        for array in plan.arrays_of("smb")
        if array in arrays and needs_lan_connection(plan, array)
    ]
    if servers:
        yield need(
            f"Switch ports, cables and IP addresses are available to connect {and_list(servers)} "
            "to the LAN",
            "The connection must be redundant, so ask the storage team how many ports are needed. "
            "The bill of materials does not include these switch ports and cables.",
        )


def _address_reservations(plan: Plan) -> Iterator[Prerequisite]:
    cluster = [cluster_ip.address for cluster_ip in plan.cluster.addresses if cluster_ip.address]
    if cluster or any(connection.interface.address for connection in plan.connections):
        yield need(
            "The networks are correct, new VLANs are unused, and the addresses are free and "
            "outside DHCP ranges",
            facts=("NAME-04", "NET-28"),
        )


def _dhcp(plan: Plan) -> Iterator[Prerequisite]:
    host_networks = [connection.network for connection in plan.connections]
    names = list(dict.fromkeys(network.name for network in host_networks if network.dhcp))
    if names:
        yield need(
            f"A DHCP server outside the cluster serves the {and_list(names)} "
            f"{by_number(names, 'network', 'networks')}",
            "Configure a DHCP relay if the server is in another subnet.",
        )


def _site_links(plan: Plan) -> Iterator[Prerequisite]:
    for link in plan.site_links:
        site = link.a or link.b
        ends = f" at {site}" if site else ""
        if link.a and link.b:
            ends = f" between {link.a} and {link.b}"
        yield need(
            f"Site link {link.name} is available{ends}",
            *_route_cables(plan, link),
            *_link_performance(link),
            *_fibre_channel_speed(plan, link),
            _stretched_networks(plan, link),
            facts=("HB-12",) if plan.storage.arrays else (),
        )


def _route_cables(plan: Plan, route: SiteLink) -> Iterator[str]:
    if counts := Counter(cables_by_route(plan).get(route.name, ())):
        cables = and_list(f"{count} from {link.a} to {link.b}" for link, count in counts.items())
        yield f"It carries these cables, each on its own fiber pair or wavelength: {cables}."


def _link_performance(link: SiteLink) -> Iterator[str]:
    if link.bandwidth_mbps is not None:
        yield f"The design assumes a bandwidth of {_bandwidth(link.bandwidth_mbps)}."
    if link.round_trip_ms is not None:
        yield f"The planned round-trip time is {with_unit(link.round_trip_ms, 'ms')}."


def _fibre_channel_speed(plan: Plan, route: SiteLink) -> Iterator[str]:
    """State what the SAN needs, because a route's bandwidth describes only its Ethernet."""
    speeds = [
        link_speed(plan, link)
        for link in cables_by_route(plan).get(route.name, ())
        if plan.switch_by_name[link.a.casefold()].kind == "fibre_channel"
    ]
    if speed := max(filter(None, speeds), default=None):
        yield f"The Fibre Channel cables need another {with_unit(speed, 'Gbit/s')} each."


def _bandwidth(mbps: float) -> str:
    if mbps >= MBIT_PER_GBIT:
        return with_unit(mbps / MBIT_PER_GBIT, "Gbit/s")
    return with_unit(mbps, "Mbit/s")


def _sites_using(plan: Plan, network: Network) -> set[str]:
    """Return the casefolded sites whose nodes or VMs use a network."""
    nodes = [
        connection.node
        for connection in plan.connections_by_network.get(network.name.casefold(), ())
    ]
    if not nodes and "vm" in network.purposes and not network.site:  # the VMs can run on any node
        nodes = [*plan.nodes]
    return {(node.site or "").casefold() for node in nodes}


def _stretched_networks(plan: Plan, link: SiteLink) -> str:
    """Return a sentence on the networks that nodes or VMs use at both ends of a site link."""
    ends = {end.casefold() for end in (link.a, link.b) if end}
    if len(ends) < 2:
        return ""
    shares_arrays = has_like_rooms(plan)  # Each node also reaches an array in the other room.
    names = [
        network.name
        for network in plan.networks
        if (shares_arrays or "iscsi" not in network.purposes)
        and ends.issubset(_sites_using(plan, network))
    ]
    return f"{and_list(names)} must be stretched across the link at layer 2." if names else ""


def _openings(plan: Plan) -> Iterator[Prerequisite]:
    if firewall_rules := list(openings(plan)):
        yield need(
            "Firewalls allow Windows updates, activation and the traffic below",
            *(opening.advice for opening in firewall_rules),
            facts=tuple(fact for opening in firewall_rules for fact in opening.facts),
        )
