"""A minimal SVG canvas for the proposal's charts, with boxes, lines, dots and labels."""

from django.utils.html import escape
from django.utils.safestring import SafeString

from planner.engine.diagrams.text import Face, clean_text, truncate_text, width_of

WIDTH = 680.0  # width of every chart
INK = "#14181b"  # text
SOFT = "#4a555a"  # secondary text
EDGE = "#9aa5a9"  # outlines
HAIR = "#dde2e3"  # grid lines
PALE = "#f4f6f6"  # backgrounds
WARN = "#a35400"
FONTS = "Inter, 'Segoe UI', Arial, 'DejaVu Sans', sans-serif"
TITLE = Face("title", 11.5, strong=True)
LABEL = Face("label", 11)
NOTE = Face("note", 10)


class Canvas:
    """Collects the shapes of one SVG chart. ``alt`` is the chart's alt text."""

    def __init__(self, height: float, accent: str, alt: str) -> None:
        self.accent = accent
        self._dots: dict[tuple[str, str], list[str]] = {}
        self._parts = [
            f'<svg xmlns="http://www.w3.org/2000/svg" width="{WIDTH:g}" height="{height:g}" '
            f'viewBox="-1 0 {WIDTH + 2:g} {height:g}" role="img" font-family="{FONTS}">'
            f"<title>{escape(clean_text(alt))}</title>"
        ]

    def box(
        self,
        place: tuple[float, float, float, float],
        fill: str = "#ffffff",
        edge: str = EDGE,
        *,
        round_by: float = 3,
        dashed: bool = False,
    ) -> None:
        x, y, width, height = place
        dash = ' stroke-dasharray="4 3"' if dashed else ""
        self._parts.append(
            f'<rect x="{x:g}" y="{y:g}" width="{max(width, 0.5):g}" height="{height:g}" '
            f'rx="{round_by:g}" fill="{fill}" stroke="{edge}"{dash}/>'
        )

    def line(
        self, start: tuple[float, float], end: tuple[float, float], color: str, width: float = 1
    ) -> None:
        self._parts.append(
            f'<path d="M{start[0]:g} {start[1]:g}L{end[0]:g} {end[1]:g}" fill="none" '
            f'stroke="{color}" stroke-width="{width:g}"/>'
        )

    def dot(self, x: float, y: float, radius: float, fill: str, edge: str = "none") -> None:
        """Draw a dot centered on a point.

        Dots of the same style are merged into one path, which renders faster.
        """
        half = f"{radius:g} {radius:g} 0 1 0"
        circle = f"M{x - radius:g} {y:g}a{half} {2 * radius:g} 0a{half} {-2 * radius:g} 0"
        self._dots.setdefault((fill, edge), []).append(circle)

    def text(
        self,
        position: tuple[float, float],
        text: str,
        face: Face = LABEL,
        color: str = INK,
        *,
        max_width: float = WIDTH,
        anchor: str = "start",
    ) -> float:
        """Draw a label at ``position``, and return the width of the drawn text.

        Text that is wider than ``max_width`` is truncated. ``face`` sets the font size and weight.
        """
        label = truncate_text(clean_text(text), face, max_width)
        weight = 600 if face.strong else 400
        self._parts.append(
            f'<text x="{position[0]:g}" y="{position[1]:g}" font-size="{face.size:g}" '
            f'font-weight="{weight}" fill="{color}" text-anchor="{anchor}">{escape(label)}</text>'
        )
        return width_of(label, face)

    def legend(self, y: float, items: list[tuple[str, str, str]], x: float = 0) -> None:
        """Draw a horizontal legend from (fill color, edge color, label) entries."""
        for fill, edge, label in items:
            self.dot(x + 5.5, y, 4.5, fill, edge)
            x += 15 + self.text((x + 15, y + 3.6), label, NOTE, SOFT) + 20

    def svg(self) -> SafeString:
        """Return the finished SVG markup, in which all labels are escaped."""
        dots = (
            f'<path d="{"".join(circles)}" fill="{fill}" stroke="{edge}"/>'
            for (fill, edge), circles in self._dots.items()
        )
        return SafeString("".join((*self._parts, *dots, "</svg>")))
