"""The plans that the tests of the cluster drawing use, and a reader for its SVG."""

import re
from dataclasses import replace
from functools import cache
from urllib.parse import quote
from xml.etree import ElementTree

from planner.engine import plan_json
from planner.engine.analysis.failures import parse_components, simulate_failure
from planner.engine.core.paths import path
from planner.engine.diagrams.cluster import DrawingOptions, draw_cluster, page_svg
from tests.diagrams.measuring import plans as diagram_plans
from tests.support.builders import a_plan, example
from tests.support.large_plans import plan_of

LONG_PREFIX = "Frankfurt-Datacenter-Production-"


def with_long_names(plan):
    """Return the plan with a long prefix before the names of its hardware, sites and volumes."""
    text = plan_json.dumps(plan)
    storage = plan.storage
    for part in (*plan.nodes, *plan.switches, *plan.sites, *storage.arrays, *storage.volumes):
        text = text.replace(f'"{part.name}"', f'"{LONG_PREFIX}{part.name}"')
    return plan_json.loads(text)


def with_unlike_nodes(plan):
    nodes = (replace(node, memory_gib=256 * (1 + i % 5)) for i, node in enumerate(plan.nodes))
    return replace(plan, nodes=tuple(nodes))


def with_links_between_sites(plan):
    """Return the two-site example with each switch in Room A linked to its peer in Room B."""
    peers = {"TOR-A1": "TOR-B1", "TOR-A2": "TOR-B2", "FC-A-A": "FC-B-A", "FC-A-B": "FC-B-B"}
    switches = (
        replace(each, connected_to=(*each.connected_to, peers[each.name]))
        if each.name in peers
        else each
        for each in plan.switches
    )
    return replace(plan, switches=tuple(switches))


@cache
def plans():
    """Return every example and sound design, clusters of up to 64 nodes, and odd plans."""
    sized = {f"{count} nodes": plan_of(count, 12 * count) for count in (2, 4, 16, 64)}
    both_sites = {**sized, "two sites": example("fc-8node-2025")}
    return {
        **diagram_plans(),
        **sized,
        **{f"{name}, long names": with_long_names(plan) for name, plan in both_sites.items()},
        "unlike nodes": with_unlike_nodes(sized["16 nodes"]),
        "linked sites": with_links_between_sites(both_sites["two sites"]),
        "empty": a_plan(),
    }


def failure_of(plan, components):
    return simulate_failure(plan, parse_components(plan, components))


def link_to(component):
    return f"/fail/?part={quote(str(component))}&view=1"


def svg_of(plan, **options):
    markup = page_svg(draw_cluster(plan, DrawingOptions(**options)))
    return ElementTree.fromstring(markup)  # noqa: S314 (our own output)


def classes(element):
    return set(element.get("class", "").split())


def having(root, *names):
    return [element for element in root.iter() if classes(element) >= set(names)]


def parts(svg):
    return {each.get("data-part"): each for each in svg.iter() if each.get("data-part")}


def frame(rect):
    x, y = float(rect.get("x")), float(rect.get("y"))
    return x, y, x + float(rect.get("width")), y + float(rect.get("height"))


def ends(cable):
    """Return the first and the last point of a cable."""
    points = []
    for command, arguments in re.findall(r"([A-Z])([^A-Z]*)", cable.get("d")):
        numbers = [float(each) for each in arguments.split()]
        if command == "H":
            points.append((numbers[0], points[-1][1]))
        elif command == "V":
            points.append((points[-1][0], numbers[0]))
        else:
            points.append(tuple(numbers[-2:]))
    return points[0], points[-1]


def texts(root):
    return [each.text for each in root.iter("text")]


def tiles(root, state=None):
    groups = having(root, "d-vm", *filter(None, [state]))
    return [tile for group in groups for tile in group.iter("rect")]


def shown_nodes(plan, svg):
    return [node for node in plan.nodes if path("nodes", node.name) in parts(svg)]


def cables_in(svg):
    """Yield the two parts that each cable touches, and whether it is down.

    A cable is followed by its coordinates alone. Stubs, which touch only one part, are left out.
    """
    boxes = [
        (part.get("data-part"), frame(rect))
        for part in svg.iter()
        for rect in part
        if classes(rect) & {"d-port", "d-outside"}
        or (part.get("data-part", "").startswith("switches/") and "d-chassis" in classes(rect))
        if part.get("data-part")
    ]

    def touched(x, y):
        """Return the part at a point. A switch's sockets stand out from it."""
        for name, (left, top, right, bottom) in boxes:
            reach = 4.2 if name.startswith("switches/") else 0.2
            if left - 0.2 <= x <= right + 0.2 and top - reach <= y <= bottom + reach:
                return name
        return None

    for cable in having(svg, "d-cable"):
        names = [touched(*point) for point in ends(cable)]
        is_stub = re.fullmatch(r"M[\d. ]+V[\d.]+", cable.get("d")) and names[0] and not names[1]
        if not is_stub:
            yield frozenset(names), "is-down" in classes(cable)
