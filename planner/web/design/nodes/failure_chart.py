"""Draw an SVG bar chart of each node's memory load after the first node fails."""

import math
from collections.abc import Mapping, Sequence

from django.utils.html import format_html, format_html_join
from django.utils.safestring import SafeString

from planner.engine.analysis.capacity.memory import memory_after_failures, node_memory
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import format_rounded, percent, pluralize, utilization
from planner.engine.diagrams.text import Face, width_of
from planner.engine.sizing.restarts import Restarts


class Drawing:
    """Builder for an SVG chart in which CSS classes give each shape its role."""

    def __init__(self, width: float, height: float, label: str) -> None:
        self.width = width
        self.height = height
        self.label = label
        self.parts: list[SafeString] = []

    def line(self, path_data: str, css: str) -> None:
        self.parts.append(format_html('<path d="{}" class="{}"/>', path_data, css))

    def box(self, place: tuple[float, float, float, float], css: str) -> None:
        x, y, width, height = (f"{length:.1f}" for length in place)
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
            f"{self.width:g}",
            f"{self.height:g}",
            self.label,
            format_html_join("", "{}", ([part] for part in self.parts)),
        )


MAX_NAMED = 16  # nodes up to which the bars have room for names and percentages
MAX_NARROW = 8
ALMOST_FULL_PERCENT = 99  # above this, rounding would hide that memory is left
NOTE = Face("note", 12)
TOP = 40.0  # where a full bar starts
HEIGHT = 160.0  # of a full bar
LEFT_MARGIN = 84.0  # only the wide chart has margins
RIGHT_MARGIN = 128.0


def failure_chart(outcome: Restarts, plan: Plan) -> SafeString:
    """Render an SVG bar chart of each node's memory use after the node failure ``outcome``.

    The bars show the use today and with the planned growth. The result contains a wide and a narrow
    version of the chart, and a caption.
    """
    usable_gib = {node.name: node_memory(plan, node).usable_gib or 0 for node in plan.nodes}
    growth_percent = plan.capacity.growth.memory
    label = (
        f"A failure of {' and '.join(outcome.down)} causes "
        f"{pluralize(len(outcome.restarted), 'VM')} to restart on the remaining nodes. The most "
        f"heavily loaded node has {format_rounded(outcome.min_free_gib)} GiB free."
    )
    wide = _draw_bars(outcome, usable_gib, growth_percent, Drawing(1006, 240, label))
    narrow = _draw_bars(outcome, usable_gib, growth_percent, Drawing(326, 240, label))
    caption = _caption(outcome, usable_gib, plan)
    return format_html(
        '{}{}<figcaption class="muted">{}</figcaption>',
        wide.svg("wide"),
        narrow.svg("narrow"),
        caption,
    )


def _highest_utilization(outcome: Restarts, usable_gib: Mapping[str, float]) -> str:
    """Return the utilization of the fullest node that is left."""
    shares = (
        outcome.used_gib.get(name, 0) / size_gib
        for name, size_gib in usable_gib.items()
        if size_gib
    )
    highest_percent = 100 * min(1, max(shares, default=0))
    if highest_percent > ALMOST_FULL_PERCENT:
        return percent(math.floor(10 * highest_percent) / 10)
    return percent(round(highest_percent))


def _caption(outcome: Restarts, usable_gib: Mapping[str, float], plan: Plan) -> str:
    """Compare the fullest node with the overall utilization, which the Capacity page shows."""
    growth = plan.capacity.growth.memory
    total = memory_after_failures(plan)
    when = f"After {percent(growth)} growth" if growth else "After the failure"
    text = f"The bars are labeled with today's memory use. {when}, the fullest node is "
    text += f"{_highest_utilization(outcome, usable_gib)} full"
    if not (total.demand_gib and total.supply_left_gib):
        return f"{text}."
    overall_use = utilization(total.demand_gib, total.supply_left_gib)
    return f"{text}, and the VMs need {overall_use} of the memory of all remaining nodes together."


def _draw_bars(
    outcome: Restarts, usable_gib: Mapping[str, float], growth_percent: float, chart: Drawing
) -> Drawing:
    is_wide = chart.width > 500
    left_edge = LEFT_MARGIN if is_wide else 0.0
    right_edge = chart.width - (RIGHT_MARGIN if is_wide else 0.0)
    slot_width = (right_edge - left_edge) / len(usable_gib)
    bar_width = slot_width * 0.8
    bottom = TOP + HEIGHT
    has_labels = len(usable_gib) <= (MAX_NAMED if is_wide else MAX_NARROW)
    labels = fitting_names(list(usable_gib), slot_width)

    for index, (name, size_gib) in enumerate(usable_gib.items()):
        x = left_edge + index * slot_width + slot_width * 0.1
        center = x + bar_width / 2
        if name in outcome.down:
            chart.box((x, TOP, bar_width, HEIGHT), "gone")
            if has_labels:
                chart.text(center, TOP + HEIGHT / 2, "fails", "mid name bad")
        else:
            grown_share = min(1.0, outcome.used_gib.get(name, 0) / size_gib) if size_gib else 0
            share_today = grown_share / (1 + growth_percent / 100)
            for share, css in ((grown_share, "more"), (share_today, "full")):
                chart.box((x, TOP + HEIGHT * (1 - share), bar_width, HEIGHT * share), css)
            if has_labels:
                chart.text(center, bottom - 8, f"{share_today:.0%}", "mid on")
        if has_labels:
            chart.text(center, bottom + 20, labels[index], "mid note")

    chart.line(f"M{left_edge} {TOP}H{right_edge}", "limit")
    title = _title(outcome)
    if is_wide:
        _label_margins(outcome, usable_gib, growth_percent, chart)
        title += " on the remaining nodes"
    chart.text(left_edge, 18, title, "name")
    return chart


def _title(outcome: Restarts) -> str:
    failure = "One node fails" if len(outcome.down) == 1 else f"{len(outcome.down)} nodes fail"
    return f"{failure}: {pluralize(len(outcome.restarted), 'VM')} restarted"


def _label_margins(
    outcome: Restarts, usable_gib: Mapping[str, float], growth_percent: float, chart: Drawing
) -> None:
    """Write the size of a full bar on the left, and the highest utilization on the right."""
    sizes = {f"{size_gib:,.0f} GiB" for size_gib in usable_gib.values()}
    chart.text(LEFT_MARGIN - 8, TOP + 4, sizes.pop() if len(sizes) == 1 else "100%", "end name")
    chart.text(LEFT_MARGIN - 8, TOP + 20, "for VMs", "end note")
    x = chart.width - RIGHT_MARGIN + 10
    chart.text(x, TOP + 14, f"{_highest_utilization(outcome, usable_gib)} full", "name")
    chart.text(x, TOP + 30, "on the fullest node", "note")
    if growth_percent:
        chart.text(x, TOP + 46, f"with {format_rounded(growth_percent)}% growth", "note")


def fitting_names(names: Sequence[str], max_width: float) -> Sequence[str]:
    """Return a chart label for each node name, each narrower than the width ``max_width``.

    The common prefix of the names is dropped if necessary. If the shortened names still do not fit,
    the labels are empty.
    """
    shared = names[0]
    while not all(name.startswith(shared) for name in names):
        shared = shared[:-1]
    shared = shared.rstrip("0123456789")
    short = [name.removeprefix(shared) for name in names]
    for labels in (names, short):
        if max(width_of(label, NOTE) for label in labels) < max_width:
            return labels
    return [""] * len(names)
