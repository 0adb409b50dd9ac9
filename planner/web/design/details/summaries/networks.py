"""The totals of the networks and switches, and what each port carries."""

from collections.abc import Iterator

from planner.engine.core.hardware.host_ports import ports
from planner.engine.core.hardware.similar_nodes import group_similar_nodes
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import and_list
from planner.engine.documents.chapters.configuration.shared_tables import names_text
from planner.web.design.details.summaries.parts import (
    NOT_KNOWN,
    Figure,
    Panel,
    Summary,
    count_figure,
)
from planner.web.design.details.summaries.port_rows import port_rows


def summarize(plan: Plan) -> Summary:
    if not (plan.nodes or plan.networks or plan.switches):
        return Summary()
    groups = group_similar_nodes(plan)
    wirings = [
        (names_text(group.names) if len(groups) > 1 else "", list(port_rows(plan, group.nodes)))
        for group in groups
        if ports(group.nodes[0])
    ]
    template = "design/details/summaries/_ports.html" if wirings else ""
    panels = tuple(Panel("Node ports", tab, template=template) for tab in ("networks", "nics"))
    return Summary(tuple(_figures(plan)), panels, {"wirings": wirings})


def _figures(plan: Plan) -> Iterator[Figure]:
    yield count_figure(len(plan.networks), "network")
    fibre_channel_count = sum(switch.kind == "fibre_channel" for switch in plan.switches)
    yield count_figure(
        len(plan.switches) - fibre_channel_count, "Ethernet switch", "Ethernet switches"
    )
    if fibre_channel_count:
        yield count_figure(fibre_channel_count, "Fibre Channel switch", "Fibre Channel switches")
    yield _nic_speeds(plan), "NIC speed"


def _nic_speeds(plan: Plan) -> str:
    """List the distinct speeds, provided that every NIC has one."""
    speeds = sorted({nic.speed_gbps or 0 for node in plan.nodes for nic in node.nics})
    if not speeds or 0 in speeds:
        return NOT_KNOWN
    return and_list(f"{speed:g}" for speed in speeds) + "\u202fGbit/s"
