"""The small symbols of the drawing: ports, status lights, certification marks and badges."""

from planner.engine.diagrams.cluster.labels import BADGE, fit
from planner.engine.diagrams.cluster.model import Port
from planner.engine.diagrams.cluster.shapes import Group, Path, Rect, Shape, short

TOUCH_TARGET = 26  # the width of a selectable port; still 24 pixels when scaled down a little
CROSS = "m-3-3l6 6m0-6l-6 6"
SIGNS: dict[str, str] = {
    "certified": "m-3.4 .2l2.3 2.4l4.4-5",
    "unknown": "m-2.4-2.2a2.4 2.3 0 1 1 3.6 2c-.8 .5-1.2 .9-1.2 1.6m0 2.8v.1",
    "not-certified": CROSS,
    "failed": CROSS,
}


def disc(x: float, y: float, radius: float, style: str) -> Rect:
    return Rect(x - radius, y - radius, 2 * radius, 2 * radius, style, radius)


def light(x: float, y: float) -> Rect:
    return disc(x, y, 3, "d-led")


def mark(x: float, y: float, status: str | None) -> list[Shape]:
    """Return a round mark with a sign for a certification status or a failure, if there is one."""
    if status is None or status not in SIGNS:
        return []
    sign = Path(f"M{short(x)} {short(y)}{SIGNS[status]}", "d-sign")
    return [disc(x, y, 8.5, f"d-mark is-{status}"), sign]


def badge(x: float, y: float, text: str, style: str, room: float = 400) -> list[Shape]:
    """Return a word or short sentence on a colored pill that is centered on a point."""
    block = fit(text, BADGE, room - 20)
    width, height = block.width + 20, block.height + 6
    pill = Rect(x - width / 2, y - height / 2, width, height, f"d-badge {style}".strip(), 10.5)
    return [pill, *block.at(x, y, "middle")]


def port_shape(port: Port, x: float, y: float, pitch: float, *, selectable: bool = False) -> Group:
    """Return a port that is centered on a point, with an invisible target if it is a link."""
    width = min(14, pitch - 2)
    shapes: list[Shape] = [Rect(x - width / 2, y - 5, width, 10, f"d-port is-{port.role}", 2)]
    if port.failed:
        shapes += mark(x, y, "failed")
    if selectable:
        shapes.append(Rect(x - pitch / 2, y - 7, pitch, TOUCH_TARGET + 2, "d-target", 5))
    return Group(shapes, part=port.id, title=port.title, component=port.component)
