"""The capacity diagram, which compares VM memory with node memory after node failures.

Each row shows the usable memory as a bar with one segment per node. The memory of the VMs is drawn
below it on the same scale. The largest nodes are on the right and fail first.
"""

from collections.abc import Iterator
from dataclasses import dataclass

from planner.engine.analysis.capacity.memory import MemorySum, NodeMemory, memory_after_failures
from planner.engine.analysis.failures import FailureResult
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import format_rounded, pluralize
from planner.engine.diagrams.failure_overlay import FailureOverlay
from planner.engine.diagrams.legend import LINE
from planner.engine.diagrams.names import common_start
from planner.engine.diagrams.shapes import Box, BoxKind, Diagram, Label, Line, ShapeGroup
from planner.engine.diagrams.text import NAME, NOTE, SMALL, clean_text, width_of

MARGIN = 12
SUPPLY_HEIGHT = 18
DEMAND_HEIGHT = 10
HEADER_HEIGHT = 22
MIN_SEGMENT_WIDTH = 5  # narrower segments are drawn without their own outline
THIN_SPACE = "\u202f"


@dataclass(frozen=True, slots=True)
class Layout:
    """The dimensions of the diagram, and the positions of the parts of each row."""

    width: int
    row_height: int
    bar_left: int
    bar_top: int  # more than 0 if the captions are above the bar rather than beside it
    bar_width: int
    result_left: int

    @property
    def has_captions_above(self) -> bool:
        return self.bar_top > 0


WIDE = Layout(width=776, row_height=54, bar_left=178, bar_top=0, bar_width=420, result_left=614)
NARROW = Layout(width=324, row_height=82, bar_left=12, bar_top=34, bar_width=300, result_left=190)


@dataclass(frozen=True, slots=True)
class CapacityRow:
    """One row of the capacity diagram, showing the usable memory after some nodes fail.

    ``down`` names the failed nodes, and ``supply_gib`` is the usable memory of the others.
    ``must_tolerate`` is True if the plan must tolerate this many node failures.
    """

    title: str
    caption: str
    down: tuple[str, ...]
    supply_gib: float
    must_tolerate: bool


def capacity_diagram(
    plan: Plan, failure: FailureResult | None = None, layout: Layout = WIDE
) -> Diagram | None:
    """Draw the available memory with zero, one and two nodes down.

    If ``failure`` is given, draw the memory before and after that failure instead. Return None if
    the plan lacks the necessary values.
    """
    memory = memory_after_failures(plan)
    if memory.demand_gib is None or not memory.supply_all_gib:
        return None
    nodes = sorted(memory.nodes, key=lambda node: node.usable_gib or 0)
    if failure:
        down = {node.name for node in nodes} - set(failure.nodes_up)
        nodes.sort(key=lambda node: node.name in down)  # failed nodes go on the right
        rows = tuple(_before_and_after_rows(nodes, down))
    else:
        rows = tuple(_failure_count_rows(memory, nodes))
    damage = FailureOverlay(plan, failure)
    scale = layout.bar_width / max(memory.supply_all_gib, memory.demand_gib)
    top = MARGIN + HEADER_HEIGHT
    groups = [_demand_marker(memory, scale, top, len(rows), layout)]
    for index, row in enumerate(rows):
        groups.append(_draw_row(row, memory, nodes, scale, top + index * layout.row_height, layout))
    key, bottom = _legend(memory, rows, top + len(rows) * layout.row_height, layout.width)
    return Diagram(
        width=layout.width,
        height=bottom + 4,
        title=clean_text(damage.title(f"Memory capacity after node failures for {plan.title}")),
        description=clean_text(damage.describe(" ".join(_describe_rows(memory, rows)))),
        groups=(*groups, key),
    )


def _failure_count_rows(memory: MemorySum, nodes: list[NodeMemory]) -> Iterator[CapacityRow]:
    """Yield a capacity diagram row for 0, 1 and 2 failed nodes, and for the tolerated number.

    The tolerated number is how many node failures the plan must survive. Cases that leave no node
    running are skipped.
    """
    failures = memory.failures_to_tolerate
    for count in sorted({0, 1, 2, failures}):
        if count < len(nodes):
            survivors = nodes[: len(nodes) - count]
            supply = sum(node.usable_gib or 0 for node in survivors)
            down = tuple(node.name for node in nodes[len(survivors) :])
            yield CapacityRow(
                _title(count),
                _describe_down_nodes(count, nodes),
                down,
                round(supply, 6),
                must_tolerate=count <= failures,
            )


def _before_and_after_rows(nodes: list[NodeMemory], down: set[str]) -> Iterator[CapacityRow]:
    """Yield two capacity diagram rows: with all nodes up, and with the nodes in ``down`` failed."""
    for title, failed_names in (("Before", set()), ("After", down)):
        supply = sum(node.usable_gib or 0 for node in nodes if node.name not in failed_names)
        count = len(failed_names)
        caption = f"{pluralize(count, 'node')} down" if count else "all nodes up"
        names = tuple(node.name for node in nodes if node.name in failed_names)
        yield CapacityRow(title, caption, names, round(supply, 6), must_tolerate=True)


def _title(count: int) -> str:
    """Return the row title for ``count`` failed nodes, such as ``N`` or ``N-1``."""
    return f"N\u2212{count}" if count else "N"


def _describe_down_nodes(down: int, nodes: list[NodeMemory]) -> str:
    """Return a label for ``down`` failed nodes, such as "any 2 nodes down".

    If the nodes differ in usable memory, the label says that the largest ones are down.
    """
    if not down:
        return "all nodes up" if len(nodes) > 1 else "single node up"
    identical = nodes[0].usable_gib == nodes[-1].usable_gib
    if down == 1:
        return "any one node down" if identical else "largest node down"
    return f"any {down} nodes down" if identical else f"{down} largest nodes down"


def _gib(value: float) -> str:
    return f"{format_rounded(value)}{THIN_SPACE}GiB"


def _headroom_text(row: CapacityRow, memory: MemorySum) -> str:
    spare = round(row.supply_gib - (memory.demand_gib or 0), 6)
    return f"{_gib(abs(spare))} {'shortfall' if spare < 0 else 'free'}"


def _draw_row(
    row: CapacityRow,
    memory: MemorySum,
    nodes: list[NodeMemory],
    scale: float,
    top: int,
    layout: Layout,
) -> ShapeGroup:
    result = _headroom_text(row, memory)
    captions = (
        Label(MARGIN, top + 13, row.title, NAME),
        Label(MARGIN, top + 27, row.caption, NOTE),
        Label(layout.result_left, top + 13, result, NAME),
        Label(layout.result_left, top + 27, f"{_gib(row.supply_gib)} usable", NOTE),
    )
    boxes: list[Box] = []
    x, y = float(layout.bar_left), top + layout.bar_top
    for node in nodes:
        width = (node.usable_gib or 0) * scale
        kind: BoxKind = "gone" if node.name in row.down else "plate"
        boxes.append(Box(round(x, 1), y, round(width, 1), SUPPLY_HEIGHT, kind))
        x += width
    title = clean_text(f"{row.title}, {row.caption}: {result}")
    names = _node_labels([node.name for node in nodes], boxes)
    return ShapeGroup(
        "bar",
        title,
        (*_merge_narrow_boxes(boxes), *_demand_boxes(row, memory, scale, layout.bar_left, y)),
        labels=(*captions, *names),
    )


def _node_labels(names: list[str], boxes: list[Box]) -> Iterator[Label]:
    """Yield node name labels for the bar segments, dropping a common prefix if space is short."""
    cleaned = [clean_text(name) for name in names]
    start = len(common_start(cleaned).rstrip("0123456789"))
    for texts in (cleaned, [name[start:] for name in cleaned]):
        pairs = list(zip(texts, boxes, strict=True))
        if all(text and width_of(text, SMALL) <= box.width - 7 for text, box in pairs):
            for text, box in pairs:
                yield Label(box.x + 4, box.y + 12.5, text, SMALL)
            return


def _merge_narrow_boxes(boxes: list[Box]) -> Iterator[Box]:
    """Yield the per-node segments of a memory bar, merging them if any is too narrow to draw.

    Merging leaves one segment for the running nodes and one for the failed nodes.
    """
    if all(box.width >= MIN_SEGMENT_WIDTH for box in boxes):
        yield from boxes
        return
    for kind in ("plate", "gone"):
        segments = [box for box in boxes if box.kind == kind]
        if segments:
            width = segments[-1].x + segments[-1].width - segments[0].x
            yield Box(
                segments[0].x, segments[0].y, round(width, 1), SUPPLY_HEIGHT, segments[0].kind
            )


def _demand_boxes(
    row: CapacityRow, memory: MemorySum, scale: float, left: int, top: int
) -> Iterator[Box]:
    """Yield the bar segments for the VMs' memory, the growth reserve and any shortfall."""
    y = top + SUPPLY_HEIGHT + 3
    vms_gib = memory.vms_gib or 0
    required_gib = memory.demand_gib or 0
    supply_gib = row.supply_gib
    parts: tuple[tuple[float, float, BoxKind], ...] = (
        (0, min(vms_gib, supply_gib), "used"),
        (vms_gib, min(required_gib, supply_gib), "growth"),
        (min(supply_gib, required_gib), required_gib, "short" if row.must_tolerate else "beyond"),
    )
    for start, end, kind in parts:
        if end > start:
            x = left + start * scale
            width = (end - start) * scale
            yield Box(round(x, 1), y, round(width, 1), DEMAND_HEIGHT, kind)


def _demand_marker(
    memory: MemorySum, scale: float, top: int, rows: int, layout: Layout
) -> ShapeGroup:
    """Draw the vertical line that marks the required memory across all rows."""
    required_gib = memory.demand_gib or 0
    x = round(layout.bar_left + required_gib * scale) + 0.5
    text = f"{_gib(required_gib)} required"
    lines = []
    for index in range(rows):
        start = top + index * layout.row_height + layout.bar_top + SUPPLY_HEIGHT
        # The line continues to the next bar, unless it would cross that bar's captions.
        continues = index < rows - 1 and not layout.has_captions_above
        length = layout.row_height - SUPPLY_HEIGHT if continues else DEMAND_HEIGHT + 6
        lines.append(Line(x, start, x, start + length, "drop", "other"))

    label_x: float
    if layout.has_captions_above:  # The label goes on the left, after a sample of the line.
        label_x = MARGIN + 6
        lines.append(Line(MARGIN + 0.5, top - 18, MARGIN + 0.5, top - 6, "drop", "other"))
    else:  # The line starts at the label.
        label_x = min(x + 5, layout.width - MARGIN - width_of(text, NOTE))
        lines.insert(0, Line(x, top - 16, x, top, "drop", "other"))
    label = Label(label_x, top - 8, text, NOTE)
    return ShapeGroup("legend", text, lines=tuple(lines), labels=(label,))


def _legend_entries(
    memory: MemorySum, rows: tuple[CapacityRow, ...]
) -> Iterator[tuple[BoxKind, str]]:
    yield "plate", "usable memory"
    yield "used", "VMs"
    if memory.growth_percent:
        yield "growth", f"growth reserve ({format_rounded(memory.growth_percent)}%)"
    if any(row.down for row in rows):
        yield "gone", "down"
    shortfall_rows = [row for row in rows if row.supply_gib < (memory.demand_gib or 0)]
    if any(row.must_tolerate for row in shortfall_rows):
        yield "short", "shortfall"
    if any(not row.must_tolerate for row in shortfall_rows):
        yield "beyond", "shortfall beyond planned failures"


def _legend(
    memory: MemorySum, rows: tuple[CapacityRow, ...], top: int, width: int
) -> tuple[ShapeGroup, int]:
    """Draw the legend, and return it with the y of its bottom edge."""
    boxes, labels = [], []
    x, y = float(MARGIN), top
    for kind, text in _legend_entries(memory, rows):
        entry_width = 20 + width_of(text, NOTE)
        if x > MARGIN and x + entry_width > width - MARGIN:
            x, y = MARGIN, y + LINE
        boxes.append(Box(x, y + 3, 14, 9, kind))
        labels.append(Label(x + 20, y + 11, text, NOTE))
        x = round(x + entry_width + 18)
    return ShapeGroup("legend", "Legend", boxes=tuple(boxes), labels=tuple(labels)), y + LINE


def _describe_rows(memory: MemorySum, rows: tuple[CapacityRow, ...]) -> Iterator[str]:
    growth = (
        f", including a {format_rounded(memory.growth_percent)}% growth reserve"
        if memory.growth_percent
        else ""
    )
    yield f"The VMs require {_gib(memory.demand_gib or 0)} of memory{growth}."
    for row in rows:
        beyond = "" if row.must_tolerate else " (more failures than the plan must tolerate)"
        supply = f"{_gib(row.supply_gib)} usable"
        yield f"{row.title}, {row.caption}: {supply}, {_headroom_text(row, memory)}{beyond}."
