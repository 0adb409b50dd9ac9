"""Assigns the cables between two rooms to the cable routes."""

from itertools import cycle

from planner.engine.analysis.connections.switch_links import SwitchLink, switch_links
from planner.engine.core.hardware.rooms import are_same_sites, room_routes, rooms_of
from planner.engine.core.plan import Plan


def cables_by_route(plan: Plan) -> dict[str, list[SwitchLink]]:
    """Map each route's name to the switch links on it, with one entry for each cable.

    A link's cables alternate between the routes, so that it survives the loss of one. The result
    is empty for cables that are already laid, and if a site link may stand for several routes.
    """
    routes = room_routes(plan)
    if plan.is_existing or not routes or not all(route.single_route for route in routes):
        return {}
    cables: list[SwitchLink] = []
    for link in switch_links(plan):
        if joins_rooms(plan, link):
            cables += [link] * link.cables
    by_route: dict[str, list[SwitchLink]] = {}
    for cable, route in zip(cables, cycle(routes)):
        by_route.setdefault(route.name, []).append(cable)
    return by_route


def joins_rooms(plan: Plan, link: SwitchLink) -> bool:
    sites = {plan.switch_by_name[name.casefold()].site for name in (link.a, link.b)}
    return are_same_sites(sites, rooms_of(plan))
