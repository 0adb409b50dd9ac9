"""Draws a node or a stack of nodes: the memory grid on top, then the chassis and its ports."""

from collections.abc import Sequence
from dataclasses import dataclass

from planner.core.formatting import pluralize
from planner.diagrams.cluster.labels import NAME, SPEC, Block, fit
from planner.diagrams.cluster.memory_grid import grid_rows, memory_grid
from planner.diagrams.cluster.model import Server
from planner.diagrams.cluster.shapes import Group, Rect, Shape, spread
from planner.diagrams.cluster.symbols import TARGET, badge, light, mark, port_shape

PADDING = 8
BAYS, BAY_PITCH, MIN_BAYS = 6, 9, 3
MAX_DRIVES = 48  # more would be too thin to see


def port_slots(server: Server) -> int:
    """Return the number of places that the ports and their certification marks take."""
    return len(server.ports) + bool(server.nic_mark) + bool(server.hba_mark)


@dataclass(frozen=True, slots=True)
class NodeStyle:
    """The measurements that all nodes of a drawing share."""

    width: float
    tray_height: float
    chassis_height: float
    rows: int
    bays: int

    @property
    def height(self) -> float:
        return self.tray_height + self.chassis_height


def node_style(servers: Sequence[Server], width: float) -> NodeStyle:
    blocks = [_label(server, width) for server in servers]
    text_width = max((block.width for block in blocks), default=0)
    bays = min(BAYS, int((width - text_width - 36) // BAY_PITCH))
    is_unknown = any(server.is_unread for server in servers) and not any(
        server.vms for server in servers
    )
    return NodeStyle(
        width,
        tray_height=round(max(58, width * 0.4)),
        chassis_height=max([46, *(block.height + 16 for block in blocks)]),
        rows=0 if is_unknown else grid_rows(servers, width - 2 * PADDING),
        bays=bays if bays >= MIN_BAYS else 0,
    )


def _label(server: Server, width: float) -> Block:
    return fit(server.title, NAME, width - 32) + fit(server.note, SPEC, width - 18)


def node_shape(server: Server, x: float, y: float, style: NodeStyle, noun: str) -> Group:
    outline = Rect(x, y, style.width, style.height)
    chassis = Rect(x, y + style.tray_height, style.width, style.chassis_height)
    grid = Rect(x + PADDING, y + PADDING, style.width - 2 * PADDING, style.tray_height - 14)
    offsets = (8, 4) if server.count > 1 else ()
    shapes: list[Shape] = [
        *(
            Rect(x + offset, y - offset, style.width, style.height, "d-tray", 6)
            for offset in offsets
        ),
        Rect(x, y, style.width, style.tray_height + 6, "d-tray", 6),
        *(memory_grid(server.vms, server.usable_gib, grid, style.rows) if style.rows else ()),
        chassis.styled(f"d-chassis is-{server.state}" if server.state else "d-chassis", 5),
        *_label(server, style.width).at(x + 11, chassis.y + chassis.height / 2 - 1),
        *_bays(server, chassis, style.bays),
        *mark(chassis.right - 5, chassis.y - 1, server.mark),
    ]
    if text := badge_text(server, noun):
        shapes += badge(outline.center, y - 5, text, f"is-{server.state}" if server.state else "")
    if not server.state and not server.is_unread:
        shapes.append(light(chassis.right - 12, chassis.y + 14))
    return Group(shapes, part=server.id, component=server.component)


def badge_text(server: Server, noun: str = "node") -> str:
    """Return the text above a node: its state, the VMs that it gains, or the size of its stack.

    A stack is a multiple of the node in front only if all of its nodes have the same load.
    """
    is_stack = server.count > 1
    if server.state:
        return f"{server.count} {server.state}" if is_stack else server.state.capitalize()
    if count := server.arrivals:
        return f"+{count:,} in total" if is_stack else f"+{pluralize(count, 'VM')}"
    if server.vm_total is not None:
        return f"{pluralize(server.count, noun)}, {pluralize(server.vm_total, 'VM')}"
    return f"\u00d7 {server.count}" if is_stack else ""


def _bays(server: Server, chassis: Rect, count: int) -> list[Shape]:
    """Return a bay for each of the pool's drives, in the space of ``count`` full-size bays."""
    if not count:
        return []
    drives = min(server.pool_drives, MAX_DRIVES) or count
    rows = 1 if drives <= count else 2
    columns = -(-drives // rows)
    pitch = min(BAY_PITCH, count * BAY_PITCH / columns)
    first_x, step = chassis.right - 19 - columns * pitch, (chassis.height - 18) / rows
    places = (divmod(index, rows) for index in range(drives))
    bays = [
        Rect(
            first_x + x * pitch, chassis.y + 9 + y * step, pitch * 2 / 3, step - 2, radius=pitch / 6
        )
        for x, y in places
    ]
    style = "d-bay is-pool" if server.pooled and not server.state else "d-bay"
    failed, working = bays[: server.failed_drives], bays[server.failed_drives :]
    capacity = max(0, len(working) - (0 if server.state else server.cache_drives))
    groups = (
        (failed, "d-bay is-failed"),
        (working[:capacity], style),
        (working[capacity:], "d-bay is-cache"),
    )
    return [Group(shapes, css) for shapes, css in groups if shapes]


def node_port_shapes(
    server: Server, outline: Rect, *, selectable: bool
) -> tuple[list[Shape], dict[str, float]]:
    """Return a node's ports with their marks, and the horizontal position of each port by ID.

    If the node has both NICs and HBAs, each kind has its mark on its own side.
    """
    slots = port_slots(server)
    pitch = min(TARGET + 2 if selectable else 24, (outline.width - 4) / max(1, slots))
    places, y = spread(outline.center, slots, pitch), outline.bottom + 1
    shapes: list[Shape] = []
    if last := server.hba_mark or server.nic_mark:
        shapes += mark(places.pop(), y + 2, last)
    if server.hba_mark and server.nic_mark:
        shapes += mark(places.pop(0), y + 2, server.nic_mark)
    placed = list(zip(server.ports, places, strict=True))
    shapes += [port_shape(port, x, y, pitch, selectable=selectable) for port, x in placed]
    return shapes, {port.id: x for port, x in placed}
