"""Keeps the cables, the routes and the witness in line with a cluster's two rooms."""

from dataclasses import replace
from typing import Any

from planner.engine.analysis.network_layout.networks import free_name
from planner.engine.core.hardware.rooms import room_routes, rooms_of
from planner.engine.core.paths import Names, map_parts, parts_at, with_value
from planner.engine.core.plan import Plan
from planner.engine.designer.edit import Edit
from planner.engine.designer.networks.port_patterns import HBAS, NICS
from planner.engine.designer.networks.second_room import local_switches
from planner.engine.designer.stage import stage
from planner.engine.rules.checks.quorum.sites import CAMPUS_MS
from planner.engine.schema import Site

ROUTE_SPEED = "site_links/*/bandwidth_mbps"
ROUND_TRIP = "site_links/*/round_trip_ms"
MBPS_PER_GBPS = 1000
THIRD_SITE = "Third site"


@stage(reads=["nodes/*/site"])
def move_cables(plan: Plan, edit: Edit) -> Plan:
    """Cable a node that changed rooms to the switches there, and number the ports again."""
    if not (rooms_of(plan) or rooms_of(edit.before)):
        return plan
    if all(_stays_in_room(plan, edit, node.name, node.site) for node in plan.nodes):
        return plan

    def move(names: Names, port: Any) -> Any:
        if not port.switch or edit.is_entered(*names, "switch_port"):
            return port
        room = plan.node_by_name[names[1].casefold()].site
        switch = local_switches(plan, room).get(port.switch, port.switch)
        return edit.suggest_for(names, port, {"switch": switch, "switch_port": None})

    return map_parts(map_parts(plan, NICS, move), HBAS, move)


def _stays_in_room(plan: Plan, edit: Edit, node_name: str, room: str | None) -> bool:
    """Compare the rooms by position, because they may have been renamed."""
    former_node = edit.former("nodes", node_name)
    if former_node is None:
        return True
    return (room in rooms_of(plan)[1:]) == (former_node.site in rooms_of(edit.before)[1:])


@stage(reads=["site_links/*", f"{NICS}/speed_gbps"], fills=[ROUTE_SPEED, ROUND_TRIP])
def size_routes(plan: Plan, edit: Edit) -> Plan:
    """Assume routes that are as fast as the nodes' ports, and short enough for any storage."""
    routes = room_routes(plan)
    if not routes:
        return plan
    speed_gbps = max((nic.speed_gbps or 0 for _, nic in parts_at(plan, NICS)), default=0)
    values = {"bandwidth_mbps": speed_gbps * MBPS_PER_GBPS or None, "round_trip_ms": CAMPUS_MS}
    return edit.suggest(plan, "site_links/*", lambda link: values if link in routes else {})


@stage(reads=["sites/*", "quorum/witness"], fills=["quorum/witness/site"])
def place_witness(plan: Plan, edit: Edit) -> Plan:
    """Put a file share witness outside both rooms, and remove that site once it is unused."""
    if not (edit.designs("sites") or edit.designs("quorum/witness/site")):
        return plan
    witness = plan.quorum.witness
    if rooms_of(plan) and witness.type == "file_share" and not witness.site:
        # Where a running cluster has its witness is a question for the client.
        return plan if plan.is_existing else with_witness_outside(plan)
    used_names = {witness.site, *(end for link in plan.site_links for end in (link.a, link.b))}
    sites = tuple(
        site
        for site in plan.sites
        if not site.witness_only
        or site.name in used_names
        or not edit.may_replace("sites", site.name)
    )
    return with_value(plan, "sites", sites)


def with_witness_outside(plan: Plan) -> Plan:
    site = next((site for site in plan.sites if site.witness_only), None)
    if site is None:
        site = Site(name=free_name(THIRD_SITE, rooms_of(plan)), witness_only=True)
        plan = replace(plan, sites=(*plan.sites, site))
    return with_value(plan, "quorum/witness/site", site.name)
