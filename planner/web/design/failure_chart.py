"""Draw an SVG bar chart of each node's memory load after the first node fails."""

import math
from collections.abc import Sequence
from os.path import commonprefix

from django.utils.html import format_html, format_html_join
from django.utils.safestring import SafeString

from planner.core.formatting import format_rounded, pluralize
from planner.diagrams.text import Face, width_of
from planner.sizing.restarts import Restarts


class Drawing:
    """Builder for an SVG chart in which CSS classes give each shape its role."""

    def __init__(self, width: float, height: float, label: str) -> None:
        self.size = width, height
        self.label = label
        self.parts: list[SafeString] = []

    def line(self, d: str, css: str) -> None:
        self.parts.append(format_html('<path d="{}" class="{}"/>', d, css))

    def box(self, place: tuple[float, float, float, float], css: str) -> None:
        x, y, width, height = (f"{each:.1f}" for each in place)
        self.parts.append(
            format_html(
                '<rect x="{}" y="{}" width="{}" height="{}" class="{}"/>', x, y, width, height, css
            )
        )

    def text(self, x: float, y: float, content: str, css: str = "") -> None:
        self.parts.append(
            format_html(
                '<text x="{}" y="{}" class="{}">{}</text>', f"{x:.1f}", f"{y:.1f}", css, content
            )
        )

    def svg(self, css: str) -> SafeString:
        """Render the chart as SVG. ``css`` is the page layout it is for: wide or narrow."""
        return format_html(
            '<svg class="{}" viewBox="0 0 {} {}" role="img" aria-label="{}">{}</svg>',
            css,
            *(f"{each:g}" for each in self.size),
            self.label,
            format_html_join("", "{}", ([part] for part in self.parts)),
        )


MAX_NAMED = 16  # nodes up to which the bars have room for names and percentages
MAX_NARROW = 8
NOTE = Face("note", 12)
TOP, HEIGHT, LEFT, RIGHT = 40.0, 160.0, 84.0, 128.0


def failure_chart(
    outcome: Restarts, names: Sequence[str], room_gib: float, growth_percent: float
) -> SafeString:
    """Render an SVG bar chart of each node's memory use after the node failure ``outcome``.

    The bars show the use today and with the planned growth. ``names`` are the node names. The
    result contains a wide and a narrow version of the chart.
    """
    label = (
        f"A failure of {' and '.join(outcome.down)} causes "
        f"{pluralize(len(outcome.restarted), 'VM')} to restart on the remaining nodes. The most "
        f"heavily loaded node has {format_rounded(outcome.min_free_gib)} GiB free."
    )
    wide = _draw_bars(outcome, names, room_gib, growth_percent, Drawing(1006, 240, label))
    narrow = _draw_bars(outcome, names, room_gib, growth_percent, Drawing(326, 240, label))
    return SafeString(wide.svg("wide") + narrow.svg("narrow"))


def _draw_bars(
    outcome: Restarts, names: Sequence[str], room_gib: float, growth_percent: float, chart: Drawing
) -> Drawing:
    is_wide = chart.size[0] > 500
    left, right_margin = (LEFT, RIGHT) if is_wide else (0.0, 0.0)
    pitch = (chart.size[0] - left - right_margin) / len(names)
    has_names = len(names) <= (MAX_NAMED if is_wide else MAX_NARROW)
    labels = fitting_names(names, pitch)
    bottom = TOP + HEIGHT
    fullest = 0.0
    for index, name in enumerate(names):
        x, width = left + index * pitch + pitch * 0.1, pitch * 0.8
        if name in outcome.down:
            chart.box((x, TOP, width, HEIGHT), "gone")
            if has_names:
                chart.text(x + width / 2, TOP + HEIGHT / 2, "fails", "mid name bad")
        else:
            share = min(1.0, outcome.used_gib.get(name, 0) / room_gib) if room_gib else 0
            today = share / (1 + growth_percent / 100)
            fullest = max(fullest, share)
            chart.box((x, TOP + HEIGHT * (1 - share), width, HEIGHT * share), "more")
            chart.box((x, TOP + HEIGHT * (1 - today), width, HEIGHT * today), "full")
            if has_names:
                chart.text(x + width / 2, bottom - 8, f"{today:.0%}", "mid on")
        if has_names:
            chart.text(x + width / 2, bottom + 20, labels[index], "mid note")
    chart.line(f"M{left} {TOP}H{chart.size[0] - right_margin}", "limit")
    if is_wide:
        chart.text(left - 8, TOP + 4, f"{room_gib:,.0f} GiB", "end name")
        chart.text(left - 8, TOP + 20, "for VMs", "end note")
        chart.text(
            chart.size[0] - right_margin + 10,
            TOP + 14,
            f"{math.floor(100 * fullest)}% full",
            "name",
        )
        if growth_percent:
            growth = f"with {format_rounded(growth_percent)}% growth"
            chart.text(chart.size[0] - right_margin + 10, TOP + 30, growth, "note")
    down = "One node fails" if len(outcome.down) == 1 else f"{len(outcome.down)} nodes fail"
    vms = pluralize(len(outcome.restarted), "VM")
    caption = (
        f"{down}: {vms} restarted on the remaining nodes" if is_wide else f"{down}: {vms} restarted"
    )
    chart.text(left, 18, caption, "name")
    return chart


def fitting_names(names: Sequence[str], room: float) -> Sequence[str]:
    """Return a chart label for each node name, each narrower than the width ``room``.

    The common prefix of the names is dropped if necessary. If the shortened names still do not fit,
    the labels are empty.
    """
    shared = commonprefix(names).rstrip("0123456789")  # noqa: RUF071 - names, not paths
    short = [name.removeprefix(shared) for name in names]
    for labels in (names, short):
        if max(width_of(label, NOTE) for label in labels) < room:
            return labels
    return [""] * len(names)
