"""Puts the cluster drawing together from its model, its layout, its key and its description."""

from dataclasses import dataclass

from planner.engine.analysis.failures.components import components_text
from planner.engine.core.plan import Plan
from planner.engine.diagrams.cluster.description import describe
from planner.engine.diagrams.cluster.focus import focus_on, without_details
from planner.engine.diagrams.cluster.key import KeyEntry, key_entries
from planner.engine.diagrams.cluster.layout import Layout
from planner.engine.diagrams.cluster.options import DrawingOptions
from planner.engine.diagrams.cluster.reading import read_cluster
from planner.engine.diagrams.cluster.shapes import Shape
from planner.engine.diagrams.cluster.widths import columns_for
from planner.engine.diagrams.text import clean_text


@dataclass(frozen=True, slots=True)
class Drawing:
    """A finished drawing. It is false if the plan has no nodes, and then shows a placeholder."""

    width: int
    height: int
    title: str
    description: str
    shapes: tuple[Shape, ...]
    key: tuple[KeyEntry, ...]
    options: DrawingOptions
    has_nodes: bool

    def __bool__(self) -> bool:
        return self.has_nodes


def draw_cluster(plan: Plan, options: DrawingOptions | None = None) -> Drawing:
    """Draw a plan's nodes, VMs, switches, cables and storage."""
    options = options or DrawingOptions()
    cluster = focus_on(read_cluster(plan, options, columns_for(plan, options)), options.focus)
    if options.compact:
        cluster = without_details(cluster)
    layout = Layout(cluster, options)
    shapes = layout.shapes()
    title = "Cluster drawing"
    if options.failure and options.failure.parts and not options.anonymous:
        event = "draining" if options.drain else "the failure of"
        title += f" after {event} {components_text(options.failure.parts)}"
    return Drawing(
        layout.width,
        layout.height,
        clean_text(title),
        describe(plan, cluster, options),
        shapes,
        key_entries(cluster, shapes, options),
        options,
        has_nodes=bool(plan.nodes),
    )
