"""The test in which two rooms lose contact, which no failure of a single component covers."""

from collections.abc import Iterator

from planner.engine.analysis.failures import Component, simulate_failure
from planner.engine.analysis.failures.effects import FAILOVER
from planner.engine.core.hardware.rooms import mirror_array, room_routes
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import and_list
from planner.engine.documents.acceptance.conditions import storage_is_repaired
from planner.engine.documents.acceptance.failure_actions import ALIGN_ARRAYS
from planner.engine.documents.acceptance.model import AcceptanceTest
from planner.engine.documents.acceptance.test_cases import FAILURE_FACTS, choose_failover_tests
from planner.engine.documents.content.steps import Caution


def lost_contact_tests(plan: Plan) -> Iterator[AcceptanceTest]:
    """Yield the test if there are several routes, and the VMs survive the loss of all of them."""
    routes = [route.name for route in room_routes(plan)]
    if len(routes) < 2 or "site" not in choose_failover_tests(plan).kinds:
        return
    loss = simulate_failure(plan, [Component("link", (route,)) for route in routes])
    if loss.is_undecided or loss.effect != FAILOVER:
        return
    signs = ["all nodes are Up", *storage_is_repaired(plan)]
    expect = "One room keeps quorum, and the test VM runs or restarts there."
    if mirror_array(plan):
        signs.append("replication is back in sync")
        expect += " The array in that room serves the volumes."
    yield AcceptanceTest(
        key="fail-all-routes",
        title="Loss of contact between the rooms",
        body=(
            Caution("Schedule a window if production traffic passes between the rooms."),
            f"Disconnect {and_list(routes)} at the same time, along with any path between the "
            "rooms through the client's network.",
            f"Check the result, then reconnect everything. Wait until {and_list(signs)}.",
            *((ALIGN_ARRAYS,) if mirror_array(plan) else ()),
        ),
        expect=expect,
        facts=FAILURE_FACTS,
    )
