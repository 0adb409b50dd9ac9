"""Wraps rendered diagrams as document figures."""

from collections.abc import Mapping
from dataclasses import replace

from django.utils.safestring import SafeString

from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import UNDECIDED
from planner.engine.diagrams.cluster import Drawing, DrawingOptions, draw_cluster, standalone_svg
from planner.engine.diagrams.cluster.labels import SPEC
from planner.engine.diagrams.cluster.options import Pin
from planner.engine.documents.content.blocks import DASH, TEXT_WIDTH_MM, Figure, Panel, Panels
from planner.engine.documents.content.one_page import MM_PER_POINT

MIN_LABEL_POINTS, MAX_LABEL_POINTS = 6, 8
MAX_DRAWING_MM = 115
PANEL_GAP_MM = 4
PADDING_MM = 7  # around a drawing, or for the title of its panel
COMPACT = DrawingOptions(compact=True, changes=True)


def diagram_figures(svg: SafeString, caption: str) -> tuple[Figure, ...]:
    """Return a tuple with the diagram's figure, or () if the diagram is empty.

    Values that are not set are shown as dashes.
    """
    return (Figure(SafeString(svg.replace(UNDECIDED, DASH)), caption),) if svg else ()


def cluster_figure(
    plan: Plan, options: DrawingOptions | None = None, caption: str = ""
) -> Figure | None:
    """Return the cluster drawing with its key, or None if the plan has no nodes."""
    drawing = draw_cluster(plan, options)
    return Figure(standalone_svg(drawing), caption) if drawing else None


def text_size_figure(drawing: Drawing, *, key: bool) -> Figure:
    """Return a figure whose labels are no larger than the text around it."""
    figure = _legible(drawing, TEXT_WIDTH_MM, MAX_DRAWING_MM, key=key)
    return figure or Figure(standalone_svg(drawing, key=key), "")


def cluster_panels(
    plans_by_title: Mapping[str, Plan], height_mm: int, options: DrawingOptions | None = None
) -> Panels:
    """Return the drawings of several states of a cluster side by side, without their keys."""
    panels = []
    options = replace(options or DrawingOptions(), changes=True)
    drawings = {title: draw_cluster(plan, options) for title, plan in plans_by_title.items()}
    for title, drawing in _without_twin(drawings).items():
        if drawing:
            figure = Figure(standalone_svg(drawing, key=False), "", max_height_mm=height_mm)
            panels.append(Panel(title, (figure,)))
    return Panels(tuple(panels))


def fitted_drawings(
    plans_by_title: Mapping[str, Plan], free_mm: float, pins: tuple[Pin, ...] = ()
) -> tuple[Figure | Panels, ...]:
    """Draw one or two states of a cluster in as much detail as is legible in ``free_mm``.

    If two states are too wide to stand side by side, only the second is drawn. The ``pins`` mark
    parts of the first state.
    """
    if not all(plan.nodes for plan in plans_by_title.values()):
        return ()
    height_mm = min(free_mm - PADDING_MM, MAX_DRAWING_MM)
    *earlier, (last_title, last_plan) = plans_by_title.items()
    marked = replace(COMPACT, pins=pins)
    if not earlier:
        for options, key in ((DrawingOptions(pins=pins), True), (marked, True), (marked, False)):
            if figure := _legible(
                draw_cluster(last_plan, options), TEXT_WIDTH_MM, height_mm, key=key
            ):
                return (figure,)
        return ()

    drawings = {title: draw_cluster(plan, marked) for title, plan in earlier}
    last = {last_title: draw_cluster(last_plan, COMPACT)}
    for states in (_without_twin(drawings | last), last):
        width_mm = (TEXT_WIDTH_MM + PANEL_GAP_MM) / len(states) - PANEL_GAP_MM
        panels = []
        for title, drawing in states.items():
            if figure := _legible(drawing, width_mm, height_mm, key=False):
                panels.append(Panel(title, (figure,)))
        if len(panels) == len(states):
            return (Panels(tuple(panels)),)
    return ()


def look_alike(first: Plan, second: Plan) -> bool:
    if not (first.nodes and second.nodes):
        return first.nodes == second.nodes
    return draw_cluster(first, COMPACT).shapes == draw_cluster(second, COMPACT).shapes


def _without_twin(drawings: dict[str, Drawing]) -> dict[str, Drawing]:
    """Return one drawing in place of two that look the same."""
    if len(drawings) != 2:
        return drawings
    (first_title, first), (title, second) = drawings.items()
    if first.shapes != second.shapes:
        return drawings
    return {f"{first_title} and {title[:1].lower()}{title[1:]}": second}


def _legible(drawing: Drawing, width_mm: float, height_mm: float, *, key: bool) -> Figure | None:
    """Fit a drawing into a space, or return None if its labels would be too small to read."""
    figure = Figure(standalone_svg(drawing, key=key), "")
    width, height = figure.size or (drawing.width, drawing.height)
    scale_per_point = MM_PER_POINT / SPEC.size
    scale = min(width_mm / width, height_mm / height, MAX_LABEL_POINTS * scale_per_point)
    if scale < MIN_LABEL_POINTS * scale_per_point:
        return None
    return replace(figure, max_height_mm=round(height * scale))
