"""Downloads of a plan's diagrams, as SVG for wikis and emails or as an editable draw.io file."""

from collections.abc import Iterator
from dataclasses import dataclass
from uuid import UUID

from django.http import Http404, HttpResponse
from django.utils.text import slugify
from django.views.decorators.http import require_safe

from planner.engine.core.caching import once_per_plan
from planner.engine.core.hardware.similar_nodes import group_similar_nodes
from planner.engine.core.plan import Plan
from planner.engine.diagrams.capacity import capacity_diagram
from planner.engine.diagrams.cluster import Drawing, draw_cluster, standalone_svg
from planner.engine.diagrams.drawio import drawio_file
from planner.engine.diagrams.ethernet import ethernet_diagram
from planner.engine.diagrams.host import host_diagram
from planner.engine.diagrams.network import network_diagram
from planner.engine.diagrams.quorum import quorum_diagram
from planner.engine.diagrams.rack import rack_diagrams
from planner.engine.diagrams.shapes import Diagram
from planner.engine.diagrams.storage import storage_diagram
from planner.engine.diagrams.storage_map import storage_map_diagram
from planner.engine.diagrams.svg import diagram_svg
from planner.web.http.requests import PageRequest, file_headers
from planner.web.parts.plan_access import OpenedPlan, open_plan, plan_page

HOSTS = 8  # maximum groups of identical nodes to draw; more would not help


@dataclass(frozen=True, slots=True)
class NamedDiagram:
    """A plan diagram with its title and URL slug.

    ``diagram`` is false if there is nothing to draw.
    """

    slug: str
    title: str
    diagram: Diagram | Drawing | None


@once_per_plan
def diagram_titles(plan: Plan) -> list[tuple[str, str]]:
    """Return the slug and title of each nonempty diagram, in the order that explains a design."""
    return [
        (named_diagram.slug, named_diagram.title)
        for named_diagram in _diagrams(plan, plan)
        if named_diagram.diagram
    ]


def _diagrams(plan: Plan, eased: Plan) -> Iterator[NamedDiagram]:
    yield NamedDiagram("glance", "Cluster overview", draw_cluster(plan))
    yield NamedDiagram("network", "Networks, nodes and storage", network_diagram(plan))
    yield NamedDiagram("ethernet", "Ethernet cabling", ethernet_diagram(plan))
    yield NamedDiagram("storage", "Storage paths", storage_diagram(plan))
    yield NamedDiagram("volumes", "Volumes", storage_map_diagram(plan))
    yield NamedDiagram("capacity", "Memory after node failures", capacity_diagram(eased))
    yield NamedDiagram("votes", "Quorum votes", quorum_diagram(plan))
    for number, group in enumerate(group_similar_nodes(plan)[:HOSTS], start=1):
        title = f"Host networking: {group.who}"
        yield NamedDiagram(f"host-{number}", title, host_diagram(plan, group))
    for number, diagram in enumerate(rack_diagrams(plan), start=1):
        yield NamedDiagram(f"racks-{number}", diagram.title, diagram)


@plan_page
@require_safe
def download_svg(request: PageRequest, code: UUID, picture: str) -> HttpResponse:
    """Download a diagram as SVG, or raise 404 if there is nothing to draw yet."""
    opened = open_plan(request, code)
    diagrams = _diagrams(opened.plan, opened.report.eased)
    named_diagram = next((candidate for candidate in diagrams if candidate.slug == picture), None)
    if named_diagram is None or not named_diagram.diagram:
        raise Http404
    diagram = named_diagram.diagram
    name = _file_name(opened, f"{picture}-", "svg")
    svg: str
    if isinstance(diagram, Drawing):
        svg = standalone_svg(diagram)
    else:
        svg = diagram_svg(diagram, prefix=picture)
    return HttpResponse(
        svg,
        content_type="image/svg+xml; charset=utf-8",
        headers=file_headers(name),
    )


@plan_page
@require_safe
def download_drawio(request: PageRequest, code: UUID) -> HttpResponse:
    """Download all diagrams as a single draw.io file with one page per diagram."""
    opened = open_plan(request, code)
    pages = [
        (named_diagram.title, named_diagram.diagram)
        for named_diagram in _diagrams(opened.plan, opened.report.eased)
        if named_diagram.diagram
    ]
    if not pages:
        raise Http404
    return HttpResponse(
        drawio_file(pages),
        content_type="application/vnd.jgraph.mxfile",
        headers=file_headers(_file_name(opened, "diagrams-", "drawio")),
    )


def _file_name(opened: OpenedPlan, prefix: str, extension: str) -> str:
    title = slugify(opened.plan.title)[:80].strip("-") or "plan"
    return f"{title}-{prefix}revision-{opened.row.version}.{extension}"
