"""The template tag that draws a plan's cluster: ``{% cluster_drawing plan %}``."""

from collections.abc import Callable, Sequence, Set
from dataclasses import replace
from functools import partial
from typing import Any

from django import template

from planner.engine.change_plan import Task
from planner.engine.change_plan.kept_hosts.drawing import sides_drawing
from planner.engine.core.plan import Plan
from planner.engine.diagrams.cluster import Drawing, DrawingOptions, draw_cluster, page_svg
from planner.engine.diagrams.cluster.old_hosts import draw_old_hosts
from planner.engine.diagrams.cluster.options import Pin
from planner.engine.diagrams.cluster.svg import key_symbol_svg
from planner.engine.diagrams.cluster.today_and_afterward import draw_today_and_afterward
from planner.engine.diagrams.cluster.widths import format_of

register = template.Library()

MAX_SHRINK = 1.25  # a drawing that is wider than its format by more than this scrolls sideways


@register.inclusion_tag("diagrams/_cluster.html")
def cluster_drawing(
    plan: Plan, *, caption: str = "", thumbnail: bool = False, **options: Any
) -> dict[str, object]:
    """Render the drawing in a wide and a narrow variant, of which ``drawing.css`` shows one.

    ``caption`` replaces the key, and ``thumbnail`` renders only a decorative SVG. The other
    arguments are those of ``DrawingOptions``, and may be empty.
    """
    drawing_options = DrawingOptions(**{name: value for name, value in options.items() if value})
    wide = draw_cluster(plan, drawing_options)
    if thumbnail:
        return {"thumbnail": page_svg(wide, decorative=True)}
    narrow = draw_cluster(plan, replace(drawing_options, narrow=True))
    return {
        "thumbnail": "",
        "variants": [_variant("wide", wide), _variant("narrow", narrow)],
        "caption": caption,
    }


@register.inclusion_tag("diagrams/_cluster.html")
def old_hosts_drawing(plan: Plan, moved: Set[str]) -> dict[str, object]:
    """Render the hosts that a migration empties, without the VMs that have ``moved``."""
    return _both_variants(partial(draw_old_hosts, plan, moved))


@register.inclusion_tag("diagrams/_cluster.html")
def today_and_afterward_drawing(plan: Plan, pins: Sequence[Pin] = ()) -> dict[str, object]:
    return _both_variants(partial(draw_today_and_afterward, plan, pins))


@register.inclusion_tag("diagrams/_cluster.html")
def kept_hosts_drawing(plan: Plan, task: Task) -> dict[str, object]:
    return _both_variants(partial(sides_drawing, plan, task))


def _both_variants(draw: Callable[..., Drawing]) -> dict[str, object]:
    variants = [_variant("wide", draw()), _variant("narrow", draw(narrow=True))]
    return {"thumbnail": "", "variants": variants, "caption": ""}


def _variant(name: str, drawing: Drawing) -> dict[str, object]:
    return {
        "name": name,
        "svg": page_svg(drawing),
        "scrolls": drawing.width > MAX_SHRINK * format_of(drawing.options).width,
        "key": [(key_symbol_svg(entry), entry.text) for entry in drawing.key],
    }
