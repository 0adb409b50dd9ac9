"""Lays out the storage map, which connects each volume to the nodes that can access it.

A bar next to the volume's name shows how full it can get. Its VMs are summarized to the right of
the nodes.
"""

import math
from collections.abc import Iterator
from dataclasses import dataclass
from itertools import compress

from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import pluralize
from planner.engine.core.text.name_ranges import name_span
from planner.engine.diagrams.legend import LegendItem, legend
from planner.engine.diagrams.names import common_start
from planner.engine.diagrams.shapes import (
    Box,
    BoxKind,
    Diagram,
    Dot,
    Label,
    Line,
    ShapeGroup,
    visible_labels,
)
from planner.engine.diagrams.storage_map_data import (
    Section,
    StorageMap,
    VolumeRow,
    size_text,
    storage_map,
    volume_count_text,
)
from planner.engine.diagrams.text import (
    NAME,
    NOTE,
    SEPARATOR,
    SMALL,
    clean_text,
    truncate_text,
    width_of,
)

MARGIN = 12
NAME_WIDTH = 280
BAR_WIDTH = 200
USAGE_WIDTH = 150
EDGE = 9
ROW_HEIGHT = 34
HEADER_HEIGHT = 22  # height of the row of node names
PLATE_HEIGHT = 22  # height of an array's name
SECTION_GAP = 16
BAR_HEIGHT = 9
MIN_COLUMN_WIDTH = 30  # minimum width of a node
ALL_COLUMNS_WIDTH = 420  # total width of the node columns


@dataclass(frozen=True, slots=True)
class MapFrame:
    """The x positions of the storage map's node columns and VM column, and its bar scale."""

    node_xs: tuple[int, ...]
    names: tuple[str, ...]
    usage_x: int
    width: int
    scale: float


def storage_map_diagram(plan: Plan) -> Diagram | None:
    """Draw each volume with its array, nodes and VMs, or return None if there are no volumes."""
    content = storage_map(plan)
    if not content.sections:
        return None
    frame = _frame(content)
    top = MARGIN + HEADER_HEIGHT
    groups: list[ShapeGroup] = []
    for section in content.sections:
        groups += _draw_section(section, frame, top)
        top += PLATE_HEIGHT + ROW_HEIGHT * len(section.rows) + SECTION_GAP
    node_columns = tuple(_draw_node_columns(frame, content, top - SECTION_GAP))
    items = tuple(_legend_items(content))
    key, bottom = legend(items, top=top - 4, left=MARGIN, width=frame.width - MARGIN)
    return Diagram(
        width=frame.width,
        height=bottom + 4,
        title=clean_text(f"Volumes and the nodes that use them in {plan.title}"),
        description=clean_text(" ".join(_describe_map(content))),
        groups=(*node_columns, *groups, key),
    )


def _frame(content: StorageMap) -> MapFrame:
    names = _column_names(content)
    widths = _widths(names)
    if sum(widths) > ALL_COLUMNS_WIDTH:
        max_width = max(MIN_COLUMN_WIDTH, ALL_COLUMNS_WIDTH // len(names))
        widths = [min(width, max_width) for width in widths]
    x = MARGIN + NAME_WIDTH + BAR_WIDTH + 2 * EDGE + 22
    node_xs = []
    for width in widths:
        node_xs.append(x)
        x += width
    usage_x = x + 4

    rows = [row for section in content.sections for row in section.rows]
    largest_gib = max(max(row.size_gib or 0, row.used_gib) for row in rows)
    scale = BAR_WIDTH / max(largest_gib, 1)
    return MapFrame(tuple(node_xs), tuple(names), usage_x, usage_x + USAGE_WIDTH + MARGIN, scale)


def _column_names(content: StorageMap) -> list[str]:
    """Return the headings of the node columns, without their common prefix if space is short."""
    names = [clean_text(name_span(column)) for column in content.columns]
    if len(names) > 1 and sum(_widths(names)) > ALL_COLUMNS_WIDTH:
        prefix = common_start(names).rstrip("0123456789")
        return [name.removeprefix(prefix) or name for name in names]
    return names


def _widths(names: list[str]) -> list[int]:
    return [max(MIN_COLUMN_WIDTH, math.ceil(width_of(name, SMALL)) + 12) for name in names]


def _draw_node_columns(frame: MapFrame, content: StorageMap, bottom: int) -> Iterator[ShapeGroup]:
    """Draw the storage map's node columns, each as a name above a thin vertical line."""
    for index, x in enumerate(frame.node_xs):
        next_x = frame.node_xs[index + 1] if index + 1 < len(frame.node_xs) else frame.usage_x
        name = truncate_text(frame.names[index], SMALL, next_x - x - 2)
        labels = (Label(x - 3, MARGIN + 10, name, SMALL),) if name else ()
        line = Line(x, MARGIN + 15, x, bottom, "hair", "other")
        yield ShapeGroup(
            "node",
            clean_text(name_span(content.columns[index])),
            lines=(line,),
            labels=labels,
        )


def _draw_section(section: Section, frame: MapFrame, top: int) -> Iterator[ShapeGroup]:
    width = NAME_WIDTH + BAR_WIDTH + 2 * EDGE
    box = Box(MARGIN, top, width, PLATE_HEIGHT + ROW_HEIGHT * len(section.rows), "array")
    plate = Box(MARGIN, top, width, PLATE_HEIGHT, "plate")
    name = truncate_text(clean_text(section.name), NAME, width / 2)
    start = MARGIN + EDGE + (width_of(name, NAME) + 10 if name else 0)
    note = truncate_text(
        clean_text(SEPARATOR.join(section.notes)), NOTE, MARGIN + width - EDGE - start
    )
    labels = visible_labels(
        Label(MARGIN + EDGE, top + 15, name, NAME), Label(round(start, 1), top + 15, note, NOTE)
    )
    title = clean_text(", ".join((section.name, *section.notes)))
    yield ShapeGroup("array", title, (box, plate), labels=labels)
    for index, row in enumerate(section.rows):
        yield _draw_row(row, frame, top + PLATE_HEIGHT + ROW_HEIGHT * index)


def _draw_row(row: VolumeRow, frame: MapFrame, top: int) -> ShapeGroup:
    middle = top + ROW_HEIGHT / 2
    bar = MARGIN + EDGE + NAME_WIDTH
    dot_xs = [x for x, has_access in zip(frame.node_xs, row.access, strict=True) if has_access]
    right_edge = MARGIN + NAME_WIDTH + BAR_WIDTH + 2 * EDGE
    lines = (Line(right_edge, middle, dot_xs[-1], middle, "drop", "storage"),) if dot_xs else ()
    name = truncate_text(clean_text(row.name), NAME, NAME_WIDTH - 8)
    note = truncate_text(clean_text(f"{volume_count_text(row)}{row.note}"), NOTE, NAME_WIDTH - 8)
    usage, allocation = _usage_texts(row)
    texts = (
        Label(MARGIN + EDGE, top + 15, name, NAME),
        Label(MARGIN + EDGE, top + 28, note, NOTE),
        Label(frame.usage_x, top + 15, usage, NOTE),
        Label(frame.usage_x, top + 28, allocation, SMALL),
    )
    title = clean_text(", ".join(filter(None, (row.name, row.note, usage, allocation))))
    return ShapeGroup(
        "bar",
        title,
        tuple(_bar(row, frame, bar, top + 13)),
        lines,
        tuple(Dot(x, middle, "storage") for x in dot_xs),
        visible_labels(*texts),
    )


def _bar(row: VolumeRow, frame: MapFrame, x: int, y: int) -> Iterator[Box]:
    """Draw a bar for a volume's size, filled up to the maximum size of its virtual disks."""
    size = row.size_gib or 0
    parts: tuple[tuple[float, float, BoxKind], ...] = (
        (0, size, "plate"),
        (0, min(size, row.used_gib), "used"),
        (size, row.used_gib if row.size_gib else 0, "short"),
    )
    for start, end, kind in parts:
        width = round((end - start) * frame.scale, 1)
        if width > 0:
            yield Box(round(x + start * frame.scale, 1), y, max(width, 1), BAR_HEIGHT, kind)


def _usage_texts(row: VolumeRow) -> tuple[str, str]:
    """Return two lines of text: what uses the volume, and how much of it is allocated."""
    if row.witness:
        return "quorum witness", ""
    if not row.vm_count:
        return "no VMs", ""
    vms = pluralize(row.vm_count, "VM")
    if not row.used_gib:
        return vms, "disk sizes not set"
    suffix = " each" if len(row.names) > 1 else ""
    return vms, f"{size_text(row.used_gib)} allocated{suffix}"


def _legend_items(content: StorageMap) -> Iterator[LegendItem]:
    rows = [row for section in content.sections for row in section.rows]
    yield LegendItem("Presented to the node", "storage", "dot")
    if any(row.used_gib for row in rows):
        yield LegendItem("Bar: share of the volume used by virtual disks at maximum size")
    if content.omitted_volumes:
        yield LegendItem(f"Volumes not shown: {content.omitted_volumes}")
    if content.unassigned_disks:
        yield LegendItem(f"Disks not assigned to a volume: {content.unassigned_disks}")


def _describe_map(content: StorageMap) -> Iterator[str]:
    for section in content.sections:
        yield f"{', '.join((section.name, *section.notes))}."
        for row in section.rows:
            usage, _ = _usage_texts(row)
            yield (
                f"{row.name} ({volume_count_text(row)}{row.note}): {usage}, "
                f"presented to {_nodes_with_access(content, row)}."
            )


def _nodes_with_access(content: StorageMap, row: VolumeRow) -> str:
    if not any(row.access):
        return "no nodes"
    if all(row.access):
        return "all nodes"
    return ", ".join(name_span(names) for names in compress(content.columns, row.access))
