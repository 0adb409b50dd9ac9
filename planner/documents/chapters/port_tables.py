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
from planner.documents.chapters.configuration import rows_table, with_swatches
from planner.documents.content.blocks import BLANK, Block, Panel, Panels, Table, Text
from planner.documents.content.lean import LINE, fit_columns
from planner.schema import Hba, Network, Nic, Switch

HEADERS = ("Port", "Cable to", "Gbit/s", "Untagged", "Tagged")
MAX_ROWS_BESIDE, MAX_CHARACTERS_BESIDE = 20, 30  # of a table that takes half the page's width
MAX_ROWS_ALONE = 12  # a single switch with more ports is set in two columns
TRUNK_NOTE = "Ports with tagged VLANs are trunks."
SUGGESTION_NOTE = "* Suggested port. If it is in use, write in another."


def port_tables(plan: Plan, *, fibre_channel: bool = False) -> Iterator[Block]:
    """Yield the tables of the Ethernet or the Fibre Channel switches, in pairs if they fit."""
    plan = with_guest_vlans(plan)
    ports_by_caption = {
        switch.name: ports_by_switch(plan)[switch.name]
        for switch in plan.switches
        if (switch.kind == "fibre_channel") == fibre_channel
    }
    if not fibre_channel:
        ports_by_caption["Switch not chosen yet"] = tuple(_ports_without_switch(plan))
    tables = [_table(plan, caption, ports) for caption, ports in ports_by_caption.items() if ports]
    if not tables:
        return
    if len(tables) == 1:
        tables = _split_if_long(tables[0])
    yield from _side_by_side(tables)

    notes = []
    if not fibre_channel:
        # A table keeps its last column only if some port has tagged VLANs.
        has_trunks = any(table.headings[-1].label == HEADERS[-1] for table in tables)
        notes.append(TRUNK_NOTE if has_trunks else "All ports are access ports.")
    if any(port.is_suggested for ports in ports_by_caption.values() for port in ports):
        notes.append(SUGGESTION_NOTE)
    if notes:
        yield Text(" ".join(notes), "small")


def _ports_without_switch(plan: Plan) -> Iterator[SwitchPort]:
    for port in cabled_ports(plan):
        if isinstance(part_at(plan, port.place), Nic) and not port.switch and not port.loose:
            yield SwitchPort(number=BLANK, is_suggested=False, ends=(port,))


def _split_if_long(table: Table) -> list[Table]:
    if len(table.rows) <= MAX_ROWS_ALONE or not _fits_half_width(table):
        return [table]
    middle = (len(table.rows) + 1) // 2
    return [
        replace(table, rows=table.rows[:middle]),
        replace(table, caption=f"{table.caption} (continued)", rows=table.rows[middle:]),
    ]


def _side_by_side(tables: list[Table]) -> Iterator[Block]:
    for start in range(0, len(tables), 2):
        pair = tables[start : start + 2]
        if len(pair) == 2 and all(map(_fits_half_width, pair)):
            narrow_tables = [fit_columns(table, LINE // 2) for table in pair]
            yield Panels(tuple(Panel("", (table,)) for table in narrow_tables))
        else:
            yield from pair


def _fits_half_width(table: Table) -> bool:
    width = sum(max(len(cell.text) for cell in column) for column in zip(*table.rows, strict=True))
    return len(table.rows) <= MAX_ROWS_BESIDE and width <= MAX_CHARACTERS_BESIDE


def _table(plan: Plan, switch: str, ports: Iterable[SwitchPort]) -> Table:
    rows = []
    networks_by_row = []
    for port in ports:
        untagged: list[Network] = []
        tagged: list[Network] = []
        for end in port.ends:
            end_untagged, end_tagged = cable_networks(plan, end)
            untagged += end_untagged
            tagged += end_tagged
        name = port.number or "Stack"
        if port.is_suggested:
            name += "*"
        ends = ", ".join(_far_end(switch, end) for end in port.ends)
        speed = _speed(plan, port.ends[0]) if len(port.ends) == 1 else None
        rows.append((name, ends, number(speed), _vlans(untagged), _vlans(tagged)))
        networks_by_row.append(untagged + tagged)
    (table,) = rows_table(switch, HEADERS, rows)
    return with_swatches(table, column=1, networks_by_row=networks_by_row)


def _far_end(switch: str, end: CabledPort) -> str:
    if not isinstance(end.device, Switch):
        return f"{end.device.name} {end.name}"
    # A link is listed on both of its switches, so name the other one. An uplink has no other.
    if end.device.name != switch:
        return end.device.name
    return end.switch or "Uplink"


def _speed(plan: Plan, end: CabledPort) -> float | None:
    """Return the speed of an adapter, or for a link, that of the fastest NIC that relies on it."""
    if link := link_of(plan, end):
        nics = (nic for network in link_networks(plan, link) for nic in network_nics(plan, network))
        return max((nic.speed_gbps for nic in nics if nic.switch and nic.speed_gbps), default=None)
    part = part_at(plan, end.place)
    return part.speed_gbps if isinstance(part, Nic | Hba) else None


def _vlans(networks: Iterable[Network]) -> str:
    return ", ".join(natural_sorted(str(network.vlan or network.name) for network in networks))
