"""Lists what a cluster in two rooms relies on, but the client or the vendor has not confirmed."""

from collections.abc import Iterator

from planner.engine.analysis.failures.replicas import serving_arrays
from planner.engine.core.editing.assumptions import is_assumed
from planner.engine.core.hardware.rooms import (
    internet_site,
    mirror_array,
    primary_arrays,
    room_routes,
    site_noun,
)
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import and_list, gbps, ms
from planner.engine.schema import SiteLink


def spans_sites(plan: Plan) -> bool:
    return len(_node_sites(plan)) > 1


def _node_sites(plan: Plan) -> set[str]:
    return {node.site.casefold() for node in plan.nodes if node.site}


def needs_mediator(plan: Plan) -> bool:
    """Return whether a cluster at several sites has arrays that take over from each other."""
    has_active_pair = any(len(serving_arrays(plan, name)) > 1 for name in plan.array_by_name)
    return has_active_pair and spans_sites(plan)


def survival_conditions(plan: Plan) -> Iterator[str]:
    """Yield a clause for each condition of surviving the loss of a room or site."""
    yield from array_conditions(plan)
    if needs_mediator(plan):
        yield f"the arrays' mediator runs outside both {site_noun(plan)}s"
    yield from network_conditions(plan)


def network_conditions(plan: Plan) -> Iterator[str]:
    """Yield the survival conditions that the client's own network has to meet."""
    if not spans_sites(plan):
        return
    witness, place = plan.quorum.witness, site_noun(plan)
    if internet_site(plan) and not witness.site:
        yield f"the only internet line is in {internet_site(plan)}"
    elif assumes_internet_lines(plan):
        yield f"each {place} has its own internet connection"
    elif witness.type == "file_share" and (witness.site or "").casefold() not in _node_sites(plan):
        yield f"each {place} has its own connection to a witness in a separate location"
    yield services_condition(plan, place)


def assumes_internet_lines(plan: Plan) -> bool:
    """Return whether nobody has said if each site can reach the cloud witness on its own."""
    witness = plan.quorum.witness
    return spans_sites(plan) and witness.type == "cloud" and witness.internet_at_each_site is None


def services_condition(plan: Plan, place: str) -> str:
    services = ["the core network", "gateway", "DNS"]
    if plan.directory.mode != "workgroup":
        services.append("Active Directory")
    return f"{and_list(services)} do not depend on one {place}"


def route_conditions(plan: Plan) -> Iterator[str]:
    """Yield a clause for each assumption about the routes between the rooms."""
    yield from separation_conditions(plan)
    yield from _performance_conditions(plan)


def separation_conditions(plan: Plan) -> Iterator[str]:
    routes = room_routes(plan)
    if len(routes) > 1 and any(_is_assumed(plan, route, "name") for route in routes):
        yield "the links between the rooms follow separate cable routes"


def _performance_conditions(plan: Plan) -> Iterator[str]:
    for route in room_routes(plan)[:1]:
        if route.bandwidth_mbps and _is_assumed(plan, route, "bandwidth_mbps"):
            yield f"each route carries {gbps(route.bandwidth_mbps / 1000)}"
        if route.round_trip_ms and _is_assumed(plan, route, "round_trip_ms"):
            yield f"the round-trip time is at most {ms(route.round_trip_ms)}"


def array_conditions(plan: Plan) -> Iterator[str]:
    if mirror_array(plan):
        array = primary_arrays(plan)[0]
        is_guess = is_assumed(plan, "storage", "arrays", array.name, "automatic_failover")
        if array.automatic_failover and is_guess:
            yield "the arrays take over from each other automatically"


def _is_assumed(plan: Plan, route: SiteLink, field: str) -> bool:
    return is_assumed(plan, "site_links", route.name, field)
