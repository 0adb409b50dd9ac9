"""Reads the tables and values of the configuration chapters."""

import re

from planner.engine.documents.chapters.configuration.nodes import nodes
from planner.engine.documents.chapters.configuration.port_tables import port_tables
from planner.engine.documents.chapters.configuration.settings import settings
from planner.engine.documents.chapters.configuration.storage_layout import storage_layout
from planner.engine.documents.chapters.configuration.vms import vms
from planner.engine.documents.chapters.configuration.wiring import cabling, wiring
from planner.engine.documents.content.blocks import DASH, Panels, Table, Text

RANGE = re.compile(r"(\S*?)(\d+)(\D*?) to \1(\d+)\3")


def texts(table):
    return [tuple(cell.text for cell in row) for row in table.rows]


def rows_of(plan):
    """Return (switch, port, far end, untagged, tagged) for every printed row."""
    blocks = [*port_tables(plan), *port_tables(plan, fibre_channel=True)]
    blocks += [each.body[0] for e in blocks if isinstance(e, Panels) for each in e.panels]
    rows = (
        (
            each.caption or row[0][1].text,
            {label: cell.text.strip(DASH) for label, cell in row},
        )
        for each in blocks
        if isinstance(each, Table)
        for row in each.labeled_rows
    )
    return [
        (name, *(row.get(e, "") for e in ("Port", "Cable to", "Untagged", "Tagged")))
        for name, row in rows
    ]


def expand(text):
    """Yield the names in a list such as "HV01 to HV03 and HV07"."""
    for item in re.split(", | and ", text):
        if match := re.fullmatch(r"(.*?)(\d+)(\D*) to \1(\d+)\3", item):
            start, first, end, last = match.groups()
            for number in range(int(first), int(last) + 1):
                yield f"{start}{number:0{len(first)}}{end}"
        else:
            yield item


def one_row_per_port(plan):
    for switch, ports, far_end, *vlans in rows_of(plan):
        mark = "*" if ports.endswith("*") else ""
        numbers = list(expand(ports.rstrip("*")))
        ends = [far_end] * len(numbers)
        names, is_merged, devices = far_end.partition(" of ")
        if is_merged and switch != "Not chosen yet":
            ends = [f"{device} {name}" for device in expand(devices) for name in expand(names)]
        for number, end in zip(numbers, ends, strict=True):
            yield (switch, number + mark, end, *vlans)


def printed_text(plan):
    """Return the configuration chapters with a line per row, each value after its label."""
    blocks = (
        *nodes(plan),
        *cabling(plan),
        *wiring(plan),
        *storage_layout(plan),
        *settings(plan),
        *vms(plan),
    )
    lines = [block.text for block in blocks if isinstance(block, Text)]
    for table in (block for block in blocks if isinstance(block, Table)):
        labels = [heading.label for heading in table.headings]
        for row in table.rows:
            texts = [cell.text.replace("\n", " ") for cell in row]
            pairs = [texts] if labels == ["Setting", "Value"] else zip(labels, texts, strict=True)
            lines.append(" | ".join(map(": ".join, pairs)))
        lines.append(table.note)
    text = re.sub(r"(?<=\d),(?=\d{3})", "", "\n".join(lines)).replace("\u202f", " ")
    text = re.sub(r"(?<=\b[0-9a-fA-F]{2}):(?=[0-9a-fA-F]{2}\b)", "", text) + f"\n{text}"  # WWNs
    return RANGE.sub(lambda found: f"{found[0]} ({' '.join(names_in(*found.groups()))})", text)


def names_in(start, first, end, last):
    return (f"{start}{each:0{len(first)}}{end}" for each in range(int(first), int(last) + 1))
