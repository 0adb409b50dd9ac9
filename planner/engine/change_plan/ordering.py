"""Finds the permitted order of operations that needs the fewest VM shutdowns."""

from heapq import heappop, heappush

from planner.engine.change_plan.effects.simulation import Simulation
from planner.engine.change_plan.effects.states import Done, Operation
from planner.engine.change_plan.operations.urgent_work import is_urgent
from planner.engine.core.workload.vms import total_load

ALWAYS_SEARCHED = 6  # operations, for which the search always runs to its end
SEARCH_EFFORT = 20_000  # simulations times the size of the cluster, for any more operations
VMS_PER_NODE = 25  # A node takes about as long to simulate as this many VMs.
IMPOSSIBLE = 10**12


def ready_operations(simulation: Simulation, done: Done) -> list[Operation]:
    return [
        operation
        for operation in simulation.states.operations
        if operation not in done and done.issuperset(operation.needs)
    ]


def shutdowns(simulation: Simulation, done: Done, operation: Operation) -> int:
    """Return the cost of an operation. An unknown downtime is worse than stopping every VM."""
    effect = simulation.effect(done, operation)
    if effect.obstacle:
        return IMPOSSIBLE
    if effect.downtime == "unknown":
        return total_load(simulation.states.start).vms + 2 + len(effect.stopped_vms)
    return max(len(effect.stopped_vms), effect.downtime != "none")


def best_order(simulation: Simulation) -> list[Operation]:
    order, cost = _greedy_order(simulation)
    if cost:
        order = _search(simulation, cost) or order
    urgent = [
        operation
        for operation in ready_operations(simulation, frozenset())
        if is_urgent(simulation.states, operation)
        and not shutdowns(simulation, frozenset(), operation)
    ]
    return urgent + [operation for operation in order if operation not in urgent]


def _greedy_order(simulation: Simulation) -> tuple[list[Operation], int]:
    """Return the order and cost of always taking the first of the operations that hurt least.

    Once too many candidates have been rejected, their last known costs decide.
    """
    tries_left = len(simulation.states.operations) + _simulation_limit(simulation)
    costs = dict.fromkeys(simulation.states.operations, 0)
    order: list[Operation] = []
    while ready := ready_operations(simulation, frozenset(order)):
        tried = []
        for operation in ready if tries_left > 0 else sorted(ready, key=costs.__getitem__):
            tried.append(operation)
            costs[operation] = shutdowns(simulation, frozenset(order), operation)
            if costs[operation] == 0 or (tries_left <= 0 and costs[operation] < IMPOSSIBLE):
                break
            tries_left -= 1
        order.append(min(tried, key=costs.__getitem__))
    return order, sum(costs.values())


def _search(simulation: Simulation, max_cost: int) -> list[Operation] | None:
    """Run Dijkstra's algorithm over the sets of finished operations, or give up and return None.

    Of equally good orders, the most usual wins. An order's last operation is simulated only when
    that order is the best candidate, and the order is then queued again with its full cost.
    """
    operations = simulation.states.operations
    limit = len(operations) + _simulation_limit(simulation)
    queue: list[tuple[int, tuple[int, ...], bool]] = [(0, (), True)]
    reached: set[Done] = set()
    while queue and simulation.count <= limit:
        cost, indexes, is_simulated = heappop(queue)
        order = [operations[index] for index in indexes]
        done = frozenset(order)
        if done in reached or cost > max_cost:
            continue
        if not is_simulated:
            cost += shutdowns(simulation, frozenset(order[:-1]), order[-1])
            heappush(queue, (cost, indexes, True))
        elif len(order) == len(operations):
            return order
        else:
            reached.add(done)
            for operation in ready_operations(simulation, done):
                heappush(queue, (cost, (*indexes, operations.index(operation)), False))
    return None


def _simulation_limit(simulation: Simulation) -> int:
    """Limit the simulations by their number, so that every computer finds the same order."""
    start, count = simulation.states.start, len(simulation.states.operations)
    if count <= ALWAYS_SEARCHED:
        return count << count
    size = total_load(start).vms + VMS_PER_NODE * len(start.nodes)
    return SEARCH_EFFORT // size
