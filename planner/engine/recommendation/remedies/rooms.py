"""Changes that let a cluster in two rooms survive the loss of either."""

from collections.abc import Iterator, Sequence
from dataclasses import replace
from functools import partial

from planner.engine.core.hardware.rooms import (
    has_like_rooms,
    mirror_array,
    room_routes,
    rooms_of,
    site_noun,
)
from planner.engine.core.paths import with_value
from planner.engine.core.plan import Plan
from planner.engine.designer.networks.second_room import USUAL_ROUTES, with_mirror, with_route_count
from planner.engine.recommendation.change import Option, Outcome, RecommendedChange, Remedy
from planner.engine.recommendation.remedies.added_nodes import add_nodes
from planner.engine.recommendation.remedies.new_parts import owned_names
from planner.engine.recommendation.remedies.replacement import can_remove, remove_nodes
from planner.engine.rules import Finding


def _add_mirror(others: Sequence[Plan], plan: Plan) -> Outcome | None:
    if not has_like_rooms(plan) or mirror_array(plan):
        return None
    new_plan = with_mirror(plan, others)
    mirror = mirror_array(new_plan)
    if mirror is None:
        return None
    array = plan.storage.arrays[0]
    return new_plan, RecommendedChange(
        key="mirror-array",
        title=f"Mirror {array.name} to a second array in {mirror.site}",
        actions=(
            f"Confirm with the vendor that {array.name} can mirror synchronously and fail over "
            "automatically. Otherwise, both arrays must be new.",
            "Order the replication license, and run the vendor's mediator outside both rooms.",
        ),
        parts=(("storage", "arrays", mirror.name),),
        objection="A second array is not possible",
    )


def _add_route(plan: Plan) -> Outcome | None:
    if len(room_routes(plan)) != 1:
        return None
    new_plan = with_route_count(plan, USUAL_ROUTES)
    return new_plan, RecommendedChange(
        key="route",
        title="Add a second cable route between the rooms",
        actions=(
            "Lay fiber that shares no duct with the first route, and move one of each two links "
            "between the rooms to it. The proposal does not include this cabling work.",
        ),
        parts=(("site_links", room_routes(new_plan)[-1].name),),
    )


def _add_internet_line(plan: Plan) -> Outcome:
    witness = replace(plan.quorum.witness, internet_at_each_site=True, site=None)
    return with_value(plan, "quorum/witness", witness), RecommendedChange(
        key="internet-line",
        title=f"Give each {site_noun(plan)} its own internet line",
        actions=(
            "Order a second line with its own router and firewall. The proposal does not include "
            "it.",
        ),
        alternative="A file share witness in a third location needs no internet access.",
    )


def _balance_options(others: Sequence[Plan], plan: Plan, _: Sequence[Finding]) -> Iterator[Option]:
    """Yield more nodes for the smaller room, and fewer for the larger one.

    Fewer come first only if they are not bought yet, and each room keeps at least two.
    """
    rooms = [[node for node in plan.nodes if node.site == room] for room in rooms_of(plan)]
    if not rooms:
        return
    smaller, larger = sorted(rooms, key=len)
    owned = owned_names(plan)
    larger.sort(key=lambda node: (node.name in owned, node.memory_gib or 0), reverse=True)
    surplus = [node.name for node in larger[len(smaller) :]]
    if not surplus:
        return
    options: list[Option] = [[partial(_add_to_smaller_room, len(surplus), others)]]
    if can_remove(plan, surplus):
        options.append([partial(remove_nodes, surplus)])
    if len(smaller) > 1 and owned.isdisjoint(surplus):
        options.reverse()
    yield from options


def _add_to_smaller_room(count: int, others: Sequence[Plan], plan: Plan) -> Outcome | None:
    outcome = add_nodes(count, others, plan)
    if outcome is None:
        return None
    new_plan, change = outcome
    return new_plan, replace(change, title=f"{change.title} to {new_plan.nodes[-1].site}")


def balance_remedy(others: Sequence[Plan]) -> Remedy:
    """Return the remedy that gives both rooms the same number of nodes."""
    return Remedy(("quorum.uneven-sites", "campus.unlike-rooms"), partial(_balance_options, others))


def remedies(others: Sequence[Plan]) -> tuple[Remedy, ...]:
    add_mirror = partial(_add_mirror, others)
    return (
        Remedy(("replication.no-copy-in-another-site",), lambda *_: [[add_mirror]]),
        Remedy(("sites.single-route",), lambda *_: [[_add_route]]),
        Remedy(("witness_place.single-internet-line",), lambda *_: [[_add_internet_line]]),
    )
