"""Draws a node or a stack of nodes: the memory grid on top, then the chassis and its ports."""

import math
from collections.abc import Sequence
from dataclasses import dataclass

from planner.engine.core.text.formatting import pluralize
from planner.engine.diagrams.cluster.labels import NAME, SPEC, Block, fit
from planner.engine.diagrams.cluster.memory_grid import grid_rows, memory_grid
from planner.engine.diagrams.cluster.model import Server
from planner.engine.diagrams.cluster.shapes import Group, Rect, Shape, spread
from planner.engine.diagrams.cluster.symbols import TOUCH_TARGET, badge, light, mark, port_shape
from planner.engine.diagrams.text import SEPARATOR

PADDING = 8
MIN_BAYS, MAX_BAYS = 3, 6  # drive bays on a chassis
BAY_PITCH = 9
MAX_DRIVES = 48  # more would be too thin to see
PORTS_PADDING = 4  # at both ends of a node's row of ports together


def port_slots(server: Server) -> int:
    """Return the number of places that the ports and their certification marks take."""
    return len(server.ports) + bool(server.nic_mark) + bool(server.hba_mark)


@dataclass(frozen=True, slots=True)
class NodeStyle:
    """The measurements that all nodes of a drawing share."""

    width: float
    tray_height: float  # the tray is the panel that holds the memory grid
    chassis_height: float
    rows: int  # of the memory grid, or 0 to leave it out
    bays: int

    @property
    def height(self) -> float:
        return self.tray_height + self.chassis_height


def node_style(servers: Sequence[Server], width: float, *, compact: bool) -> NodeStyle:
    labels = [_label(server, width) for server in servers]
    text_width = max((label.width for label in labels), default=0)
    text_height = max((label.height for label in labels), default=0)
    bays = min(MAX_BAYS, int((width - text_width - 36) // BAY_PITCH))
    if compact:
        has_badges = any(server.count > 1 or server.change for server in servers)
        padding = 16 if has_badges else 11
        return NodeStyle(width, tray_height=0, chassis_height=text_height + padding, rows=0, bays=0)
    has_vms = any(server.vms for server in servers)
    is_load_unknown = not has_vms and any(server.is_unread for server in servers)
    return NodeStyle(
        width,
        tray_height=round(max(58, width * 0.4)),
        chassis_height=max(46, text_height + 16),
        rows=0 if is_load_unknown else grid_rows(servers, width - 2 * PADDING),
        bays=bays if bays >= MIN_BAYS else 0,
    )


def _label(server: Server, width: float) -> Block:
    return fit(server.title, NAME, width - 32) + fit(SEPARATOR.join(server.facts), SPEC, width - 18)


def node_shape(server: Server, x: float, y: float, style: NodeStyle, noun: str) -> Group:
    shapes: list[Shape] = []
    if server.count > 1:  # two outlines behind the node suggest a stack
        for offset in (8, 4):
            shapes.append(Rect(x + offset, y - offset, style.width, style.height, "d-tray", 6))
    if style.tray_height:
        shapes.append(Rect(x, y, style.width, style.tray_height + 6, "d-tray", 6))
    if style.rows:
        grid = Rect(x + PADDING, y + PADDING, style.width - 2 * PADDING, style.tray_height - 14)
        shapes += memory_grid(server.vms, server.usable_gib, grid, style.rows)

    chassis = Rect(x, y + style.tray_height, style.width, style.chassis_height)
    look = server.state or ("new" if server.change == "new" else "")
    shapes += [
        chassis.styled(f"d-chassis is-{look}" if look else "d-chassis", 5),
        *_label(server, style.width).at(x + 11, chassis.y + chassis.height / 2 - 1),
        *_bays(server, chassis, style.bays),
        *mark(chassis.right - 5, chassis.y - 1, server.mark),
    ]
    if text := badge_text(server, noun):
        tone = server.state or ("change" if server.change else "")
        shapes += badge(chassis.center, y - 5, text, f"is-{tone}" if tone else "")
    if not server.state and not server.is_unread:
        shapes.append(light(chassis.right - 12, chassis.y + 14))
    return Group(shapes, part=server.id, component=server.component)


def badge_text(server: Server, noun: str = "node") -> str:
    """Return the text above a node: its state, the VMs that it gains, or the size of its stack.

    A stack is a multiple of the node in front only if all of its nodes have the same load.
    """
    is_stack = server.count > 1
    if state := server.state or server.change:
        return f"{server.count} {state}" if is_stack else state.capitalize()
    if count := server.arrivals:
        return f"+{count:,} in total" if is_stack else f"+{pluralize(count, 'VM')}"
    if server.vm_total is not None:
        return f"{pluralize(server.count, noun)}, {pluralize(server.vm_total, 'VM')}"
    return f"\u00d7 {server.count}" if is_stack else ""


def _bays(server: Server, chassis: Rect, count: int) -> list[Shape]:
    """Return a bay for each of the node's pool drives, or ``count`` bays if it has none."""
    if not count:
        return []
    drives = min(server.pool_drives, MAX_DRIVES) or count
    bays = _bay_outlines(chassis, drives, count)
    failed_bays, working_bays = bays[: server.failed_drives], bays[server.failed_drives :]
    is_running = not server.state
    cache_count = server.cache_drives if is_running else 0
    capacity_count = max(0, len(working_bays) - cache_count)
    capacity_style = "d-bay is-pool" if server.pooled and is_running else "d-bay"
    groups = (
        Group(failed_bays, "d-bay is-failed"),
        Group(working_bays[:capacity_count], capacity_style),
        Group(working_bays[capacity_count:], "d-bay is-cache"),
    )
    return [group for group in groups if group.shapes]


def _bay_outlines(chassis: Rect, drives: int, full_size_bays: int) -> list[Rect]:
    """Fit ``drives`` bays into the space of ``full_size_bays``, in two rows if necessary."""
    rows = 1 if drives <= full_size_bays else 2
    columns = math.ceil(drives / rows)
    pitch = min(BAY_PITCH, full_size_bays * BAY_PITCH / columns)
    row_pitch = (chassis.height - 18) / rows
    first_x = chassis.right - 19 - columns * pitch
    bays = []
    for index in range(drives):
        column, row = divmod(index, rows)
        x = first_x + column * pitch
        y = chassis.y + 9 + row * row_pitch
        bays.append(Rect(x, y, pitch * 2 / 3, row_pitch - 2, radius=pitch / 6))
    return bays


def node_port_shapes(
    server: Server, outline: Rect, *, selectable: bool
) -> tuple[list[Shape], dict[str, float]]:
    """Return a node's ports with their marks, and the horizontal position of each port by ID.

    If the node has both NICs and HBAs, each kind has its mark on its own side.
    """
    slots = port_slots(server)
    pitch = min(
        TOUCH_TARGET + 2 if selectable else 24, (outline.width - PORTS_PADDING) / max(1, slots)
    )
    free_xs = spread(outline.center, slots, pitch)
    y = outline.bottom + 1
    shapes: list[Shape] = []
    if server.hba_mark and server.nic_mark:
        shapes += mark(free_xs.pop(), y + 2, server.hba_mark)
        shapes += mark(free_xs.pop(0), y + 2, server.nic_mark)
    elif only_mark := server.hba_mark or server.nic_mark:
        shapes += mark(free_xs.pop(), y + 2, only_mark)
    placed = list(zip(server.ports, free_xs, strict=True))
    shapes += [port_shape(port, x, y, pitch, selectable=selectable) for port, x in placed]
    return shapes, {port.id: x for port, x in placed}
