"""Writes the cluster drawing as SVG. All text from the plan is cleaned and escaped here."""

import math
import zlib
from collections.abc import Iterable
from dataclasses import dataclass
from html import escape

from django.utils.safestring import SafeString

from planner.engine.analysis.failures import Component
from planner.engine.analysis.failures.components import components_text
from planner.engine.diagrams.cluster.drawing import Drawing
from planner.engine.diagrams.cluster.key import (
    SYMBOL_HEIGHT,
    SYMBOL_WIDTH,
    KeyEntry,
    key_shapes,
    key_symbol,
)
from planner.engine.diagrams.cluster.options import DrawingOptions
from planner.engine.diagrams.cluster.print_styles import WHITE, presentation
from planner.engine.diagrams.cluster.shapes import Group, Path, Rect, Shape, Text, short
from planner.engine.diagrams.text import clean_text

FONTS = "Inter, 'Segoe UI', Arial, 'DejaVu Sans', sans-serif"


def page_svg(drawing: Drawing, *, decorative: bool = False) -> SafeString:
    """Return the drawing, without its key, for a page that links ``drawing.css``.

    A ``decorative`` drawing is hidden from screen readers.
    """
    role = "group" if drawing.options.links else "img"
    accessibility = f'role="{role}" aria-label="{escape(drawing.title)}"'
    opening = f'<svg class="drawing" {_size(drawing.width, drawing.height)}'
    body = _Writer(drawing.options).write(drawing.shapes)
    if decorative:
        return SafeString(f'{opening} aria-hidden="true">{body}</svg>')
    return SafeString(
        f"{opening} {accessibility}><desc>{escape(drawing.description)}</desc>{body}</svg>"
    )


def standalone_svg(drawing: Drawing, *, background: str = WHITE, key: bool = True) -> SafeString:
    """Return the drawing with its own colors, on a ``background`` such as ``#f5f6f3``."""
    legend, legend_height = key_shapes(drawing.key if key else (), drawing.height, drawing.width)
    height = math.ceil(drawing.height + legend_height + (8 if legend else 0))
    color = escape(background)
    return SafeString(
        f'<svg xmlns="http://www.w3.org/2000/svg" {_size(drawing.width, height)} role="img" '
        f'font-family="{FONTS}"><title>{escape(drawing.title)}</title>'
        f"<desc>{escape(drawing.description)}</desc>"
        f'<rect width="{drawing.width}" height="{height}" rx="8" fill="{color}"/>'
        f"{_Writer(drawing.options, color).write((*drawing.shapes, *legend))}</svg>"
    )


def key_symbol_svg(entry: KeyEntry) -> SafeString:
    """Return the sample that goes before an entry of the key on a page."""
    body = _Writer(DrawingOptions()).write(key_symbol(entry, 0, SYMBOL_HEIGHT / 2))
    return SafeString(f'<svg {_size(SYMBOL_WIDTH, SYMBOL_HEIGHT)} aria-hidden="true">{body}</svg>')


def _size(width: int, height: int) -> str:
    return f'width="{width}" height="{height}" viewBox="0 0 {width} {height}"'


def _clean(text: str) -> str:
    return escape(clean_text(text))


@dataclass(frozen=True, slots=True)
class _Writer:
    """Writes shapes with class names or, given a ``background``, with presentation attributes."""

    options: DrawingOptions
    background: str | None = None

    @property
    def _is_interactive(self) -> bool:
        """Return whether to write tooltips, links and paths. Files and buyers get none of them."""
        is_standalone = bool(self.background)
        return not (is_standalone or self.options.anonymous)

    def write(self, shapes: Iterable[Shape]) -> str:
        return "".join([self._shape(shape) for shape in shapes])

    def _style(self, style: str) -> str:
        if not style:
            return ""
        return presentation(style, self.background) if self.background else f' class="{style}"'

    def _shape(self, shape: Shape) -> str:
        if isinstance(shape, Rect):
            x, y, width, height, style, radius, title = shape
            corner = f' rx="{radius:g}"' if radius else ""
            tooltip = self._tooltip(title)
            end = f">{tooltip}</rect>" if tooltip else "/>"
            return (
                f'<rect x="{short(x)}" y="{short(y)}" width="{short(width)}" '
                f'height="{short(height)}"{corner}{self._style(style)}{end}'
            )
        if isinstance(shape, Path):
            return f'<path d="{shape.data}"{self._style(shape.style)}/>'
        if isinstance(shape, Text):
            anchor = "" if shape.align == "start" else f' text-anchor="{shape.align}"'
            return (
                f'<text x="{short(shape.x)}" y="{short(shape.y)}" font-size="{shape.face.size:g}"'
                f"{anchor}{self._style(shape.face.name)}>{escape(shape.text)}</text>"
            )
        return self._group(shape)

    def _group(self, group: Group) -> str:
        attributes = self._style(group.style)
        body = self.write(group.shapes)
        if not self._is_interactive:
            return f"<g{attributes}>{body}</g>" if attributes and body else body
        if group.part:
            attributes += f' data-part="{_clean(group.part)}"'
        links = self.options.links
        if links and group.component and (url := links(group.component)):
            return self._link(group.component, url, attributes, body)
        return f"<g{attributes}>{self._tooltip(group.title)}{body}</g>"

    def _tooltip(self, text: str) -> str:
        return f"<title>{_clean(text)}</title>" if text and self._is_interactive else ""

    def _link(self, component: Component, url: str, attributes: str, body: str) -> str:
        """Return a link with a stable ID, so that it keeps the focus when htmx swaps the page.

        A link within the page needs an ``hx-get``, because ``hx-boost`` ignores those in an SVG.
        """
        failure = self.options.failure
        failed = failure is not None and any(part.key == component.key for part in failure.parts)
        do, undo = ("Drain", "Resume") if self.options.drain else ("Fail", "Restore")
        name = _clean(f"{undo if failed else do} {components_text([component])}")
        checksum = zlib.crc32(ascii(component.key).encode())
        link_id = f"{'narrow' if self.options.narrow else 'wide'}-{checksum:x}"
        swaps = f' hx-get="{escape(url)}"' if url.startswith("?") else ""
        return (
            f'<a href="{escape(url)}"{swaps} id="{link_id}"{attributes}>'
            f"<title>{name}</title>{body}</a>"
        )
