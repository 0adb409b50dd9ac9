"""The values that the client's teams look after, in one state of a cluster.

Each function maps what a row of a team's sheet is about to its value. Comparing two states gives
the sheet.
"""

from collections.abc import Iterable, Iterator
from typing import NamedTuple

from planner.engine.analysis.capacity.array_space import volumes_by_array
from planner.engine.analysis.connections.cabled_ports import cabled_ports
from planner.engine.analysis.connections.fibre_channel_zones import build_fabric_zones
from planner.engine.analysis.connections.port_speeds import port_speed
from planner.engine.analysis.connections.storage_paths import array_cables
from planner.engine.analysis.connections.switch_links import switch_links, uplinks
from planner.engine.analysis.connections.switch_networks import link_networks, uplink_networks
from planner.engine.core.editing.assumptions import is_assumed
from planner.engine.core.editing.derived_values import default_iqn
from planner.engine.core.grouping import by_key
from planner.engine.core.hardware.host_ports import ports
from planner.engine.core.hardware.traffic_classes import roce_nics, traffic_classes
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import NARROW, WRITE_IN, and_list, gbps, gib, pluralize
from planner.engine.core.text.name_ranges import natural_sorted
from planner.engine.documents.build_steps.networks.switch_ports import (
    cable_networks,
    with_guest_vlans,
)
from planner.engine.documents.build_steps.plan_terms import BLOCK, jumbo_mtu
from planner.engine.documents.chapters.configuration.shared_tables import switch_port_text
from planner.engine.documents.confirmed_values import confirmed_cluster_name
from planner.engine.documents.content.blocks import BLANK
from planner.engine.schema import Network, Node, Switch, Volume


class Subject(NamedTuple):
    device: str
    detail: str = ""


class Value(NamedTuple):
    """A value, with the VLANs that it carries if it is a switch port or a link."""

    text: str
    vlans: str = ""


Cables = dict[Subject, Value]
Values = dict[Subject, str]


def _join(*details: str | None) -> str:
    return ", ".join(filter(None, details))


def vlans(networks: Iterable[Network]) -> str:
    """Name networks by their VLAN if they have one, as in "LAN network and VLANs 11, 12"."""
    networks = tuple(networks)
    names = [f"{network.name} network" for network in networks if not network.vlan]
    if ids := sorted({network.vlan for network in networks if network.vlan}):
        names.append(f"{'VLAN' if len(ids) == 1 else 'VLANs'} {', '.join(map(str, ids))}")
    mtu = max((jumbo_mtu(network) or 0 for network in networks), default=0)
    return and_list(names) + (f" (MTU {mtu})" if mtu else "")


def networks(plan: Plan) -> Values:
    return {
        Subject(network.name): _join(
            f"VLAN {network.vlan}" if network.vlan else "",
            network.subnet,
            network.gateway and f"gateway {network.gateway}",
            f"MTU {network.mtu}" if jumbo_mtu(network) else "",
        )
        for network in plan.networks
    }


def frame_settings(plan: Plan) -> Values:
    """Return each network's flow control, and its MTU unless ``networks`` states it."""
    return {
        Subject(network.name): _join(
            "" if jumbo_mtu(network) else f"MTU {network.mtu or WRITE_IN}",
            "flow control as on the array" if "iscsi" in network.purposes else "",
        )
        for network in plan.networks
    }


def link_subject(switches: Iterable[str]) -> Subject:
    return Subject(" to ".join(natural_sorted(switches)))


def links(plan: Plan) -> Cables:
    plan = with_guest_vlans(plan)
    values = {}
    for link in switch_links(plan):
        cables = "Stack" if link.stacked else pluralize(link.cables, "cable")
        values[link_subject((link.a, link.b))] = Value(cables, vlans(link_networks(plan, link)))
    for uplink in uplinks(plan):
        carried = vlans(uplink_networks(plan, uplink.switch))
        values[Subject(uplink.switch, "uplink")] = Value(pluralize(uplink.cables, "cable"), carried)
    return values


def ethernet_ports(plan: Plan) -> Cables:
    return dict(_switch_ports(with_guest_vlans(plan), fibre_channel=False))


def fibre_channel_ports(plan: Plan) -> Cables:
    return dict(_switch_ports(plan, fibre_channel=True))


def _switch_ports(plan: Plan, *, fibre_channel: bool) -> Iterator[tuple[Subject, Value]]:
    for port in cabled_ports(plan):
        switch = plan.switch_by_name.get((port.switch or "").casefold())
        if switch is None or isinstance(port.device, Switch):
            continue
        if (switch.kind == "fibre_channel") == fibre_channel:
            untagged, tagged = map(vlans, cable_networks(plan, port))
            far_end = switch_port_text(switch.name, port.switch_port)
            value = Value(far_end, _join(untagged, tagged and f"tagged {tagged}"))
            yield Subject(port.device.name, port.name), value


def direct_cables(plan: Plan) -> Values:
    values = {
        Subject(node.name, port.name): f"Direct to {port.switch_port or 'its peer'}"
        for node in plan.nodes
        for port in ports(node)
        if port.direct_cable
    }
    for cable in array_cables(plan).values():
        if cable.end:
            start = Subject(cable.start.node.name, cable.start.port.name)
            end = Subject(cable.end.array.name, cable.end.port.name)
            values[start] = f"Direct to {end.device} {end.detail}"
            values[end] = f"Direct to {start.device} {start.detail}"
    return values


def port_speeds(plan: Plan) -> Values:
    """Return the speed of each port, link and uplink, with a blank if only the site knows it."""
    values = {}
    for port in cabled_ports(plan):
        name = port.device.name
        subject = Subject(name, port.name)
        if isinstance(port.device, Switch):
            subject = link_subject((name, port.switch)) if port.switch else Subject(name, "uplink")
        speed = port_speed(plan, port)
        values[subject] = gbps(speed) if speed else f"{WRITE_IN}{NARROW}Gbit/s"
    return values


def port_channels(plan: Plan) -> Values:
    values = {}
    for node in plan.nodes:
        for team in plan.teams:
            members = and_list(nic.name for nic in plan.nics_below(node, team.name).nics)
            if members and team.mode in ("lacp", "static"):
                mode = "LACP" if team.mode == "lacp" else "Static"
                values[Subject(node.name, team.name)] = _join(mode, members)
    return values


def addresses(plan: Plan) -> Values:
    by_subject = by_key(
        (Subject(node.name, f"on {interface.network}"), interface.address)
        for node in plan.nodes
        for interface in node.interfaces
        if interface.address
    )
    return {subject: _join(*natural_sorted(found)) for subject, found in by_subject.items()}


def lossless_ports(plan: Plan) -> Values:
    values = {}
    for node in plan.nodes:
        if nics := and_list(nic.name for nic in roce_nics(node) if nic.switch):
            smb = traffic_classes(plan, node).smb
            values[Subject(node.name)] = (
                f"{nics}: PFC and ETS as for any existing RoCE ports, or else priority "
                f"{smb.priority} with {smb.percent}%"
            )
    return values


def array_ports(plan: Plan) -> Values:
    return {
        Subject(array.name, port.name): _join(port.switch, port.address or port.wwpn) or "Present"
        for array in plan.storage.arrays
        for port in array.ports
    }


def _array_volumes(plan: Plan) -> dict[Subject, Volume]:
    """Return the volumes on arrays, including those that do not name the plan's only one."""
    by_array = volumes_by_array(plan)
    return {
        Subject(array.name, volume.name): volume
        for array in plan.storage.arrays
        for volume in by_array[array.name.casefold()]
    }


def volumes(plan: Plan) -> Values:
    return {
        subject: _join(
            gib(volume.size_gib) if volume.size_gib else "Size not set",
            "" if volume.lun_id is None else f"LUN {volume.lun_id}",
        )
        for subject, volume in _array_volumes(plan).items()
    }


def serial_numbers(plan: Plan) -> Values:
    luns = plan.volumes_on(*BLOCK)
    return {
        subject: f"serial number {BLANK * 2}"
        for subject, volume in _array_volumes(plan).items()
        if volume in luns
    }


def host_access(plan: Plan) -> Values:
    values = {}
    for array in plan.storage.arrays:
        for node in plan.nodes:
            hbas = (hba.wwpn or hba.name for hba in node.hbas if hba.kind == plan.type_of(array))
            initiator = node.iscsi_initiator if plan.type_of(array) == "iscsi" else None
            if initiator == default_iqn(plan, node) and _has_assumed_domain(plan, node):
                initiator = None
            values[Subject(node.name, f"to {array.name}")] = _join(initiator, *hbas) or "Allowed"
    return values


def zones(plan: Plan) -> Values:
    values: Values = {}
    for fabric in build_fabric_zones(plan):
        for zone in fabric.zones:
            for target in zone.targets:
                subject = Subject(zone.initiator.owner, f"{zone.initiator.port} to {target.owner}")
                values[subject] = _join(values.get(subject), target.port)
    return values


def computer_accounts(plan: Plan) -> Values:
    if plan.directory.mode == "workgroup":
        return {}
    values = {}
    for node in plan.nodes:
        domain = None if _has_assumed_domain(plan, node) else plan.domain_of(node)
        values[Subject(node.name)] = f"Member of {domain or 'the domain'}"
    return values


def _has_assumed_domain(plan: Plan, node: Node) -> bool:
    return not node.domain and is_assumed(plan, "directory", "domain")


def directory_services(plan: Plan) -> Values:
    witness = plan.quorum.witness
    values = {Subject("DNS servers"): _join(*plan.directory.dns_servers)}
    if plan.directory.domain_controllers_outside_cluster:
        values[Subject("External domain controller")] = "At least one"
    if witness.type == "file_share":
        access = f"full control for {confirmed_cluster_name(plan) or 'the CNO'}"
        values[Subject("Witness share")] = _join(witness.path, access)
    return values
