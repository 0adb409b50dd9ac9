"""SVG charts for nontechnical proposal readers. All text is passed in as parameters."""

import datetime
import math
from collections.abc import Callable, Sequence
from dataclasses import dataclass

from django.utils.safestring import SafeString

from planner.engine.diagrams.text import Face, width_of
from planner.engine.documents.content.document import tint
from planner.engine.documents.proposal.canvas import (
    EDGE,
    HAIR,
    LABEL,
    NOTE,
    PALE,
    SOFT,
    TITLE,
    WARN,
    WIDTH,
    Canvas,
)

MAX_IN_A_ROW = 8  # servers per row
MAX_SERVER_ROWS = 2  # with more rows of servers, VMs are shown as counts
MAX_DOT_ROWS = 6  # with more rows of dots per server, VMs are shown as counts
BARS_LEFT, BARS_WIDTH = 215.0, 265.0  # the bars of the capacity chart
SMALL = Face("small", 9.5)
STRONG = Face("strong", 10, strong=True)


@dataclass(frozen=True, slots=True)
class ServerLoad:
    """A server in the diagram that shows where the VMs run after a server failure.

    ``own`` counts the VMs that normally run on it, and ``arrived`` those that it took over.
    """

    name: str
    own: int
    arrived: int
    failed: bool = False


def failure_picture(
    servers: Sequence[ServerLoad], labels: tuple[str, str, str], accent: str, alt: str
) -> SafeString:
    """Draw every server after a failure, with one dot for each of its VMs.

    ``labels`` holds the legend text for VMs that keep running, that restarted and that are down.
    """
    rows = math.ceil(len(servers) / MAX_IN_A_ROW)
    columns = math.ceil(len(servers) / rows)
    width = (WIDTH - 12 * (columns - 1)) / columns
    max_vms = max(server.own + server.arrived for server in servers)
    # The pitch is the spacing of the dots. It is 0 if they do not fit, and counts replace them.
    pitch = _dot_pitch(max_vms, width) if rows <= MAX_SERVER_ROWS else 0
    height = 32 + (pitch * _dot_rows(max_vms, width, pitch) if pitch else 18)
    canvas = Canvas(rows * (height + 10) + 18, accent, alt)
    for index, server in enumerate(servers):
        row, column = divmod(index, columns)
        x = column * (width + 12)
        y = row * (height + 10)
        fill = "#ffffff" if server.failed else PALE
        color = WARN if server.failed else SOFT
        canvas.box((x + 0.5, y + 0.5, width - 1, height - 1), fill, dashed=server.failed)
        canvas.text((x + 9, y + 17), server.name, STRONG, color, max_width=width - 12)
        if pitch:
            _draw_dots(canvas, server, (x + 9, y + 31), width, pitch)
        else:
            _draw_counts(canvas, server, (x + 9, y + 37))
    running, restarted, down = labels
    legend = [(accent, accent, running), (WARN, WARN, restarted), ("#ffffff", EDGE, down)]
    canvas.legend(rows * (height + 10) + 9, legend)
    return canvas.svg()


def _dot_pitch(count: int, width: float) -> int:
    """Return the widest spacing at which ``count`` dots fit in a server, or 0 if they never do."""
    for pitch in (16, 13, 10):
        if _dot_rows(count, width, pitch) <= MAX_DOT_ROWS:
            return pitch
    return 0


def _dots_per_row(width: float, pitch: float) -> int:
    return max(1, int((width - 12) // pitch))


def _dot_rows(count: int, width: float, pitch: float) -> int:
    return math.ceil(count / _dots_per_row(width, pitch))


def _draw_dots(
    canvas: Canvas, server: ServerLoad, start: tuple[float, float], width: float, pitch: float
) -> None:
    own_style = ("#ffffff", EDGE) if server.failed else (canvas.accent, canvas.accent)
    dots = [own_style] * server.own + [(WARN, WARN)] * server.arrived
    per_row = _dots_per_row(width, pitch)
    radius = pitch * 0.33
    x, y = start
    for index, (fill, edge) in enumerate(dots):
        row, column = divmod(index, per_row)
        canvas.dot(x + radius + column * pitch, y + row * pitch, radius, fill, edge)


def _draw_counts(canvas: Canvas, server: ServerLoad, position: tuple[float, float]) -> None:
    text_width = canvas.text(
        position, f"{server.own}", TITLE, SOFT if server.failed else canvas.accent
    )
    if server.arrived:
        canvas.text((position[0] + text_width + 4, position[1]), f"+{server.arrived}", TITLE, WARN)


@dataclass(frozen=True, slots=True)
class ResourceBar:
    """The fractions of a resource's remaining capacity that are used now and after growth."""

    name: str
    today: float
    grown: float
    label: str


@dataclass(frozen=True, slots=True)
class CapacityRow:
    """One state in the capacity chart. ``warning`` says whether some VMs do not run in it."""

    name: str
    bars: tuple[ResourceBar, ...]
    warning: str = ""


def capacity_picture(
    rows: Sequence[CapacityRow], labels: tuple[str, str, str], accent: str, alt: str
) -> SafeString:
    """Draw the capacity chart, with a bar for each resource in each state, all to one scale.

    ``labels`` holds the legend text for today's load, growth and load that exceeds the capacity.
    """
    canvas = Canvas(len(rows) * 36 + 20, accent, alt)
    bars = [bar for row in rows for bar in row.bars]
    largest = max(bar.grown for bar in bars)
    for index, row in enumerate(rows):
        _draw_capacity_row(canvas, row, index * 36.0, BARS_WIDTH / max(1, largest))
    light = tint(accent, 0.4)
    items = [(accent, accent, labels[0])]
    if any(bar.grown > bar.today for bar in bars):
        items.append((light, light, labels[1]))
    if largest > 1:
        items.append((WARN, WARN, labels[2]))
    canvas.legend(len(rows) * 36 + 8, items, BARS_LEFT)
    return canvas.svg()


def _draw_capacity_row(canvas: Canvas, row: CapacityRow, y: float, full: float) -> None:
    """Draw one state of the capacity chart. ``full`` is the width of a bar at 100%."""
    left_x = BARS_LEFT
    right_x = BARS_LEFT + BARS_WIDTH
    canvas.text((0, y + 18), row.name, LABEL, max_width=left_x - 50)
    canvas.box((left_x, y + 0.5, full, 28), PALE, round_by=2)
    for index, bar in enumerate(row.bars):
        top = y + 16.5 - 6 * len(row.bars) + 12 * index
        canvas.text((left_x - 6, top + 7.5), bar.name, NOTE, SOFT, anchor="end")
        # All layers start at the left edge, so the longest is drawn first.
        layers = [(bar.grown, WARN)] if bar.grown > 1 else []
        layers.append((min(1, bar.grown), tint(canvas.accent, 0.4)))
        layers.append((min(1, bar.today), canvas.accent))
        for share, fill in layers:
            canvas.box((left_x, top, share * full, 8), fill, fill, round_by=0)
        canvas.text((right_x + 38, top + 7.5), bar.label, STRONG, SOFT, anchor="end")
    if row.warning:
        canvas.text((right_x + 48, y + 18), row.warning, NOTE, WARN, max_width=WIDTH - right_x - 48)


@dataclass(frozen=True, slots=True)
class Bar:
    """A project phase on the timeline. ``is_waiting`` marks a phase in which no work is done."""

    name: str
    start: datetime.date
    end: datetime.date
    is_waiting: bool = False


def calendar_picture(
    bars: Sequence[Bar],
    marks: Sequence[tuple[datetime.date, str]],
    month: Callable[[datetime.date], str],
    accent: str,
    alt: str,
) -> SafeString:
    """Draw the project phases, ``bars``, on a monthly timeline, and return the SVG markup.

    ``marks`` holds a (date, label) pair for each milestone, and ``month`` is the function that
    formats a month's label. Each phase is labeled with its number, followed by its name or the
    first word of its name if that fits.
    """
    first = min(bars[0].start, *(day for day, _ in marks)).replace(day=1)
    last = _next_month(max(bars[-1].end, *(day for day, _ in marks)))
    canvas = Canvas(62, accent, alt)

    def date_to_x(day: datetime.date) -> float:
        return WIDTH * (day - first).days / (last - first).days

    _draw_months(canvas, (first, last), date_to_x, month)
    pale = tint(accent, 0.2)
    for number, bar in enumerate(bars, start=1):
        x = date_to_x(bar.start)
        # The bars share one row, so a phase that overlaps the next one gives way to it.
        later_starts = (later.start for later in bars[number:] if later.start > bar.start)
        width = date_to_x(min([bar.end + datetime.timedelta(days=1), *later_starts])) - x
        fill = pale if bar.is_waiting else accent
        canvas.box((x + 0.5, 22, max(2, width - 1.5), 17), fill, fill, round_by=2)
        names = (f"{number} {bar.name}", f"{number} {bar.name.partition(' ')[0]}", f"{number}")
        if caption := next((name for name in names if width_of(name, SMALL) <= width - 8), ""):
            color = accent if bar.is_waiting else "#ffffff"
            canvas.text((x + width / 2, 34), caption, SMALL, color, anchor="middle")
    for day, label in marks:
        _draw_milestone(canvas, date_to_x(day), label)
    return canvas.svg()


def _next_month(day: datetime.date) -> datetime.date:
    return (day.replace(day=28) + datetime.timedelta(days=4)).replace(day=1)


def _draw_months(
    canvas: Canvas,
    span: tuple[datetime.date, datetime.date],
    date_to_x: Callable[[datetime.date], float],
    month: Callable[[datetime.date], str],
) -> None:
    """Draw a tick and a label at the start of each month, skipping labels that would overlap."""
    day, end = span
    next_free_x = 0.0
    while day < end:
        x = date_to_x(day)
        canvas.line((x, 0), (x, 18), HAIR)
        if x >= next_free_x:
            label_width = canvas.text((x + 4, 10), month(day), NOTE, SOFT)
            next_free_x = x + label_width + 8
        day = _next_month(day)


def _draw_milestone(canvas: Canvas, x: float, label: str) -> None:
    y = 52.0
    to_left = x + 12 + width_of(label, NOTE) > WIDTH
    canvas.dot(min(x, WIDTH - 5), y, 4.2, WARN)
    position = (x - 9 if to_left else x + 9, y + 3.6)
    canvas.text(position, label, NOTE, WARN, anchor="end" if to_left else "start")
