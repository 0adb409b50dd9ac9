"""Reads an order list as a distributor would, and finds what does not fit together."""

import re
from collections import Counter

from planner.engine.analysis.connections.cable_counts import cable_kinds
from planner.engine.analysis.connections.cables import device_at_other_end
from planner.engine.analysis.connections.port_speeds import port_speed
from planner.engine.analysis.network_layout.cables import port_groups
from planner.engine.core.hardware.known_hardware.adapters import ONBOARD
from planner.engine.core.paths import part_at
from planner.engine.core.running.ownership import is_owned, with_ownership
from planner.engine.offers.bill_of_materials import bill_of_materials
from planner.engine.offers.connectors import connector
from planner.engine.offers.omitted_links import omitted_links
from planner.engine.schema import Nic, StorageArray, Switch

# The ports that take a cable with each connector
SOCKETS = {
    "RJ45": ("RJ45",),
    "SFP+": ("SFP+", "SFP28"),
    "SFP28": ("SFP28",),
    "QSFP+": ("QSFP+", "QSFP28"),
    "QSFP28": ("QSFP28", "QSFP56"),
}


def _connectors(line):
    return set(re.findall(r"RJ45|Q?SFP(?:\+|28|56)", line.specification))


def _ethernet_cables(plan):
    """Yield the speed and both ends of each cable, as devices or NICs."""
    for port, kind in cable_kinds(plan):
        if kind.medium == "ethernet" and kind.purpose not in ("stack", "site_link"):
            part = part_at(plan, port.place)
            near = part if isinstance(part, Nic) else port.device
            yield port_speed(plan, port), (near, device_at_other_end(plan, port))
    for pair, kind in omitted_links(plan).items():
        if kind.medium == "ethernet" and kind.purpose == "link":
            ends = tuple(plan.switch_by_name[name.casefold()] for name in pair)
            yield from [(kind.speed_gbps, ends)] * 2


def misfits(plan):
    """Describe each cable that has no port on a new switch or array, as the list specifies it."""
    plan = with_ownership(plan)
    lines = [line for line in bill_of_materials(plan) if line.group in ("Switches", "Storage")]
    unnamed = (line for line in lines if line.piece and not line.piece.model)
    line_of = {name: line for line in unnamed for name in line.devices}
    faults, used_ports = [], Counter()
    for speed, ends in _ethernet_cables(plan):
        plug = connector(plan, "ethernet", speed)
        for end in ends:
            if not isinstance(end, Switch | StorageArray) or end.owned or end.name not in line_of:
                continue
            used_ports[end.name] += 1
            sockets = _connectors(line_of[end.name])
            if plug and sockets and sockets.isdisjoint(SOCKETS[plug]):
                faults.append(f"{end.name} has no port for {plug}")
            sold = line_of[end.name].piece.inside
            if len(sold) > 1 and speed and speed > float(sold[1].split()[0]):
                faults.append(f"{end.name} is sold with {sold[1]}, but needs {speed}")
    for name, count in used_ports.items():
        if (sold := line_of[name].piece.inside) and count > int(sold[0].split()[0]):
            faults.append(f"{name} is sold with {sold[0]}, but needs {count}")
    return sorted(set(faults))


def unused_cards(plan):
    """Return the network cards to buy of which no port carries anything."""
    plan, unused = with_ownership(plan), []
    for node in plan.nodes:
        used = {nic.card for group in port_groups(plan, node) for nic in group.nics}
        bought = {nic.card for nic in node.nics if nic.card and not is_owned(node, nic)}
        unused += [f"{node.name}/{card}" for card in bought - used if not ONBOARD.search(card)]
    return unused
