"""A table for each switch, with the cable, speed and VLANs of every port."""

from collections.abc import Iterable, Iterator
from dataclasses import replace

from planner.analysis.connections.cabled_ports import CabledPort, cabled_ports
from planner.analysis.connections.port_numbers import SwitchPort, link_of, ports_by_switch
from planner.analysis.connections.switch_networks import link_networks, network_nics
from planner.core.formatting import number
from planner.core.name_ranges import natural_sorted
from planner.core.paths import part_at
from planner.core.plan import Plan
from planner.documents.build_steps.switch_ports import cable_networks, with_guest_vlans
from planner.documents.chapters.configuration import rows_table, with_key
from planner.documents.content.blocks import BLANK, Block, Panel, Panels, Table, Text
from planner.documents.content.lean import LINE, fit_columns
from planner.schema import Hba, Network, Nic, Switch

HEADERS = ("Port", "Cable to", "Gbit/s", "Untagged", "Tagged")
MAX_ROWS_BESIDE, MAX_CHARACTERS_BESIDE = 20, 30  # of a table that takes half the page's width
MAX_ROWS_ALONE = 12  # a single switch with more ports is set in two columns
MODES = "Ports with tagged VLANs are trunks."
SUGGESTED = "* Suggested port. If it is in use, write in another."


def port_tables(plan: Plan, *, fibre_channel: bool = False) -> Iterator[Block]:
    """Yield the tables of the Ethernet or the Fibre Channel switches, in pairs if they fit."""
    plan = with_guest_vlans(plan)
    switches = (
        switch for switch in plan.switches if (switch.kind == "fibre_channel") is fibre_channel
    )
    ports = {switch.name: ports_by_switch(plan)[switch.name] for switch in switches}
    if not fibre_channel:
        ports["Switch not chosen yet"] = tuple(
            SwitchPort(BLANK, False, (port,))
            for port in cabled_ports(plan)
            if isinstance(part_at(plan, port.place), Nic) and not (port.switch or port.loose)
        )
    tables = [
        _table(plan, name, switch_ports) for name, switch_ports in ports.items() if switch_ports
    ]
    if len(tables) == 1 and len(rows := tables[0].rows) > MAX_ROWS_ALONE and _is_small(tables[0]):
        whole, half = tables[0], (len(rows) + 1) // 2
        second_half = replace(whole, caption=f"{whole.caption} (continued)", rows=rows[half:])
        tables = [replace(whole, rows=rows[:half]), second_half]
    for pair in (tables[start : start + 2] for start in range(0, len(tables), 2)):
        if len(pair) == 2 and all(map(_is_small, pair)):
            yield Panels(tuple(Panel("", (fit_columns(table, LINE // 2),)) for table in pair))
        else:
            yield from pair
    is_suggested = any(
        port.is_suggested for switch_ports in ports.values() for port in switch_ports
    )
    has_trunks = any(table.headings[-1].label == HEADERS[-1] for table in tables)
    modes = "" if fibre_channel else MODES if has_trunks else "All ports are access ports."
    if tables and (note := f"{modes} {SUGGESTED * is_suggested}".strip()):
        yield Text(note, "small")


def _is_small(table: Table) -> bool:
    width = sum(max(len(cell.text) for cell in column) for column in zip(*table.rows, strict=True))
    return len(table.rows) <= MAX_ROWS_BESIDE and width <= MAX_CHARACTERS_BESIDE


def _table(plan: Plan, switch: str, ports: Iterable[SwitchPort]) -> Table:
    rows, networks_by_row = [], []
    for port in ports:
        sides = zip(*(cable_networks(plan, end) for end in port.ends), strict=True)
        untagged, tagged = (
            [network for networks in side for network in networks] for side in sides
        )
        name = (port.number or "Stack") + "*" * port.is_suggested
        ends = ", ".join(_far_end(switch, end) for end in port.ends)
        speed = _speed(plan, port.ends[0]) if len(port.ends) == 1 else None
        rows.append((name, ends, number(speed), _vlans(untagged), _vlans(tagged)))
        networks_by_row.append((*untagged, *tagged))
    return with_key(rows_table(switch, HEADERS, rows)[0], 1, networks_by_row)


def _far_end(switch: str, end: CabledPort) -> str:
    if not isinstance(end.device, Switch):
        return f"{end.device.name} {end.name}"
    return (end.switch or "Uplink") if end.device.name == switch else end.device.name


def _speed(plan: Plan, end: CabledPort) -> float | None:
    """Return the speed of an adapter, or for a link, that of the fastest NIC that relies on it."""
    if link := link_of(plan, end):
        nics = (nic for network in link_networks(plan, link) for nic in network_nics(plan, network))
        return max((nic.speed_gbps for nic in nics if nic.switch and nic.speed_gbps), default=None)
    part = part_at(plan, end.place)
    return part.speed_gbps if isinstance(part, Nic | Hba) else None


def _vlans(networks: Iterable[Network]) -> str:
    return ", ".join(natural_sorted(str(network.vlan or network.name) for network in networks))
