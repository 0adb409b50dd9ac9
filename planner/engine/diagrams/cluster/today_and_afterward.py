"""Draws a migration's existing hosts beside the nodes of the finished cluster."""

from collections.abc import Sequence

from planner.engine.core.plan import Plan
from planner.engine.core.running.kept_hosts import existing_hosts, kept_hosts
from planner.engine.core.text.formatting import pluralize
from planner.engine.diagrams.cluster.drawing import Drawing
from planner.engine.diagrams.cluster.old_hosts import host_server, placement_key, vms_by_host
from planner.engine.diagrams.cluster.options import DrawingOptions, Pin
from planner.engine.diagrams.cluster.panels import Panel, draw_panels
from planner.engine.diagrams.cluster.reading import read_cluster


def draw_today_and_afterward(
    plan: Plan, pins: Sequence[Pin] = (), *, narrow: bool = False
) -> Drawing:
    """Draw a plan that has at least one existing host and one node."""
    options = DrawingOptions(focus="nodes", pins=tuple(pins), narrow=narrow)
    hosts = existing_hosts(plan)
    vms = vms_by_host(plan, hosts)
    today = [host_server(host, vms[host.name.casefold()]) for host in hosts]
    cluster = read_cluster(plan, options, len(plan.nodes))
    nodes = pluralize(len(plan.nodes), "node")
    if kept := kept_hosts(plan):
        nodes += f", including {pluralize(len(kept), 'kept host')}"
    panels = (
        Panel("Today", pluralize(len(hosts), "host"), today),
        Panel("Afterward", cluster.notice or nodes, cluster.servers, "node"),
    )
    return draw_panels("Existing hosts and planned nodes", panels, options, placement_key(plan))
