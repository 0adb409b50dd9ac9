"""The tables of switch ports, with the cable, speed and VLANs of every port."""

from collections import Counter
from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import NamedTuple

from planner.engine.analysis.connections.cabled_ports import cabled_ports
from planner.engine.analysis.connections.joining_links import CABLES_PER_LINK, omitted_fabric_links
from planner.engine.analysis.connections.port_numbers import SwitchPort
from planner.engine.analysis.connections.port_speeds import port_speed, switch_speed
from planner.engine.core.grouping import by_key
from planner.engine.core.paths import part_at
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import WRITE_IN, number
from planner.engine.core.text.name_ranges import name_ranges, natural_sorted
from planner.engine.diagrams.wiring import network_family
from planner.engine.documents.build_steps.networks.switch_ports import (
    cable_networks,
    with_guest_vlans,
)
from planner.engine.documents.chapters.configuration.shared_tables import names_text
from planner.engine.documents.content.blocks import (
    Block,
    Heading,
    Panel,
    Panels,
    Table,
    TableCell,
    Text,
)
from planner.engine.documents.content.lean import LINE, fit_columns, lean
from planner.engine.documents.shared_hardware import new_ports
from planner.engine.schema import Network, Nic, Node, StorageArray, Switch

HEADINGS = (
    Heading("Port", 1, "strong"),
    *(Heading(label, 1, "text") for label in ("Cable to", "Gbit/s", "Untagged", "Tagged")),
)
MAX_CHARACTERS_BESIDE = 35  # of a table that takes half the page's width
MAX_ROWS_BESIDE = 10
TRUNK_NOTE = "Ports with tagged VLANs are trunks."
ORDER_NOTE = "Devices are listed in port order."
SUGGESTION_NOTE = "* Suggested port. If it is in use, write in another."


class _Settings(NamedTuple):
    """What the ports in one row have in common."""

    is_suggested: bool
    speed: str
    untagged: str
    tagged: str
    swatch: str


def port_tables(plan: Plan, *, fibre_channel: bool = False) -> Iterator[Block]:
    """Yield the ports of the Ethernet or the Fibre Channel switches.

    Two small switches are set side by side. Otherwise, one row covers the same port of all nodes.
    """
    plan = with_guest_vlans(plan)
    switches = {
        switch.name: ports
        for switch in plan.switches
        if (switch.kind == "fibre_channel") == fibre_channel
        and (ports := new_ports(plan, switch.name))
    }
    if not fibre_channel and (unassigned := list(_ports_without_switch(plan))):
        switches["Not chosen yet"] = unassigned
    if not switches:
        return
    all_ports = [port for ports in switches.values() for port in ports]
    notes = []
    if not fibre_channel:
        has_trunks = any(_settings(plan, port).tagged for port in all_ports)
        noun = "new ports" if plan.is_change else "ports"
        notes.append(TRUNK_NOTE if has_trunks else f"All {noun} are access ports.")
    panels = _side_by_side(plan, switches)
    if panels is None:
        notes.append(ORDER_NOTE)
    if any(port.is_suggested for port in all_ports):
        notes.append(SUGGESTION_NOTE)
    if fibre_channel:
        yield Text("Fibre Channel switch ports", "heading")
    yield panels or _combined_table(plan, switches, " ".join(notes))
    if panels and notes:
        yield Text(" ".join(notes), "small")


def _combined_table(plan: Plan, switches: Mapping[str, Sequence[SwitchPort]], note: str) -> Table:
    rows = tuple(
        (TableCell(name, "strong"), *row)
        for name, ports in switches.items()
        for row in _rows(plan, name, ports, merge_devices=True)
    )
    headings = (Heading("Switch", 1, "strong"), *HEADINGS)
    return fit_columns(lean(Table("", headings, rows, note=note, dense=True)))


def _ports_without_switch(plan: Plan) -> Iterator[SwitchPort]:
    """Yield the NICs that still need a switch. A spare port needs none."""
    for port in cabled_ports(plan):
        needs_switch = port.uses and not port.switch and not port.loose
        if needs_switch and isinstance(part_at(plan, port.place), Nic):
            yield SwitchPort(number=WRITE_IN, is_suggested=False, ends=(port,))


def _side_by_side(plan: Plan, switches: Mapping[str, Sequence[SwitchPort]]) -> Panels | None:
    if len(switches) != 2:
        return None
    tables = [
        lean(Table(name, HEADINGS, _rows(plan, name, ports, merge_devices=False), dense=True))
        for name, ports in switches.items()
    ]
    if not all(map(_fits_half_width, tables)):
        return None
    return Panels(tuple(Panel("", (fit_columns(table, LINE // 2),)) for table in tables))


def _fits_half_width(table: Table) -> bool:
    width = 0
    for index, heading in enumerate(table.headings):
        width += max(len(heading.label), *(len(row[index].text) for row in table.rows))
    return len(table.rows) <= MAX_ROWS_BESIDE and width <= MAX_CHARACTERS_BESIDE


def _rows(
    plan: Plan, switch: str, ports: Sequence[SwitchPort], *, merge_devices: bool
) -> tuple[tuple[TableCell, ...], ...]:
    uses = Counter(port.number for port in ports)

    def row_key(port: SwitchPort) -> tuple[str, _Settings]:
        end = port.ends[0]
        name = _far_ends(switch, [port])
        # A port that is entered twice keeps both rows, so that the mistake is visible.
        is_single = len(port.ends) == 1 and (uses[port.number] == 1 or port.number == WRITE_IN)
        if merge_devices and is_single and not isinstance(end.device, Switch):
            name = f"node {end.name}" if isinstance(end.device, Node) else end.device.name
        return name, _settings(plan, port)

    is_fabric = any(
        other.name == switch and other.kind == "fibre_channel" for other in plan.switches
    )
    rows = []
    for (_, settings), group in by_key((row_key(port), port) for port in ports).items():
        numbers = ", ".join(name_ranges(port.number or "Stack" for port in group))
        rows.append(
            (
                TableCell(f"{numbers}*" if settings.is_suggested else numbers, "strong"),
                TableCell(
                    _far_ends(switch, group), swatch="storage" if is_fabric else settings.swatch
                ),
                *map(TableCell, (settings.speed, settings.untagged, settings.tagged)),
            )
        )
    return (*rows, *_omitted_link_rows(plan, switch))


def _omitted_link_rows(plan: Plan, switch: str) -> Iterator[tuple[TableCell, ...]]:
    """Yield the links that a fabric needs and the plan omits, with blanks for their ports."""
    for first, second in omitted_fabric_links(plan):
        if switch in (first, second):
            speed = switch_speed(plan, (first, second))
            yield (
                TableCell(", ".join([WRITE_IN] * CABLES_PER_LINK), "strong"),
                TableCell(second if switch == first else first, swatch="storage"),
                *map(TableCell, (number(speed) if speed else WRITE_IN, "", "")),
            )


def _settings(plan: Plan, port: SwitchPort) -> _Settings:
    untagged: list[Network] = []
    tagged: list[Network] = []
    for end in port.ends:
        end_untagged, end_tagged = cable_networks(plan, end)
        untagged += end_untagged
        tagged += end_tagged
    networks = untagged + tagged
    swatch = network_family(networks[0]) if networks else "other"
    return _Settings(
        port.is_suggested, _speed(plan, port), _vlans(untagged), _vlans(tagged), swatch
    )


def _speed(plan: Plan, port: SwitchPort) -> str:
    if not port.number:  # a stacking cable
        return ""
    # The speeds of a NIC's partitions do not say how fast their port is.
    speed = port_speed(plan, port.ends[0]) if len(port.ends) == 1 else None
    return number(speed) if speed else WRITE_IN


def _far_ends(switch: str, ports: Sequence[SwitchPort]) -> str:
    ends = [end for port in ports for end in port.ends]
    first = ends[0]
    if isinstance(first.device, Switch):
        # A link is listed on both of its switches, so name the other one. An uplink has no other.
        return first.device.name if first.device.name != switch else first.switch or "Uplink"
    if len(ports) == 1:
        return ", ".join(f"{end.device.name} {end.name}" for end in ends)
    if isinstance(first.device, StorageArray):
        return f"{names_text(end.name for end in ends)} of {first.device.name}"
    return f"{first.name} of {names_text(end.device.name for end in ends)}"


def _vlans(networks: Iterable[Network]) -> str:
    return ", ".join(natural_sorted(str(network.vlan or network.name) for network in networks))
