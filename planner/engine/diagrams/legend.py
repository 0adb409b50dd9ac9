"""Builds a diagram's legend, which explains only the symbols that the diagram uses."""

from collections.abc import Collection, Iterable, Mapping
from dataclasses import dataclass

from planner.engine.diagrams.shapes import FAMILIES, Dot, Family, Label, Line, ShapeGroup
from planner.engine.diagrams.text import NOTE, truncate_text, width_of

SWATCH = 18  # length of a sample line
TEXT_INDENTS = {"line": SWATCH + 6, "dot": 12, "hollow": 12, "": 0}  # by symbol
LINE = 18
GAP = 22
WORDS: dict[Family, str] = {
    "lan": "LAN, management, VMs",
    "cluster": "Cluster, live migration",
    "storage": "Storage",
    "other": "Other",
}
SHORT_ADDRESS_HINT = "Shortened IP addresses omit the subnet prefix"
REPEATED_NETWORKS_HINT = "The same networks are repeated for each row"


@dataclass(frozen=True, slots=True)
class LegendItem:
    """A legend entry: text, optionally with a line or dot in the color of a network category."""

    text: str
    family: Family | None = None
    symbol: str = ""


def legend(
    items: Iterable[LegendItem], *, top: int, left: int, width: int
) -> tuple[ShapeGroup, int]:
    """Lay out a legend between ``left`` and ``width``, and return it with its bottom edge."""
    x, y = left, top
    lines: list[Line] = []
    dots: list[Dot] = []
    labels: list[Label] = []
    for item in items:
        indent = TEXT_INDENTS[item.symbol]
        item_width = indent + width_of(item.text, NOTE)
        if x > left and x + item_width > width:
            x, y = left, y + LINE
        middle = y + 8
        if item.symbol == "line" and item.family:
            lines.append(Line(x, middle, x + SWATCH, middle, "bus", item.family))
        elif item.family:
            dots.append(Dot(x + 4, middle, item.family, item.symbol == "hollow"))
        text = truncate_text(item.text, NOTE, width - x - indent)
        labels.append(Label(x + indent, middle + 3.5, text, NOTE))
        x += int(item_width) + GAP
    group = ShapeGroup(
        "legend", "Legend", lines=tuple(lines), dots=tuple(dots), labels=tuple(labels)
    )
    return group, y + LINE


def families_in(
    present: Collection[Family], words: Mapping[Family, str] = WORDS
) -> list[LegendItem]:
    return [LegendItem(words[family], family, "line") for family in FAMILIES if family in present]


def network_items(groups: list[ShapeGroup], bands: int) -> list[LegendItem]:
    """Return the legend entries that explain the shapes (``groups``) in a network diagram.

    The entries cover line colors, connection dots and shortened IP addresses. ``bands`` is the
    number of device rows. If there are several, a hint about the repeated network lines is added.
    """
    present = {line.family for group in groups for line in group.lines}
    items = families_in(present)
    dots = [dot for group in groups for dot in group.dots]
    if any(dot.hollow for dot in dots):
        items.append(LegendItem("Connected", "other", "dot"))
        items.append(LegendItem("VMs only, no host IP address", "other", "hollow"))
    if any(label.has_short_address for group in groups for label in group.labels):
        items.append(LegendItem(SHORT_ADDRESS_HINT))
    if bands > 1:
        items.append(LegendItem(REPEATED_NETWORKS_HINT))
    return items
