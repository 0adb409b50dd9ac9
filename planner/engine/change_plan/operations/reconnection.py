"""The operation that changes all connections at once, where they cannot change node by node."""

from planner.engine.change_plan.effects.states import edits_of
from planner.engine.change_plan.operations.backlog import Backlog
from planner.engine.change_plan.operations.differences import Difference
from planner.engine.change_plan.operations.node_operations import CONNECTION_FIELDS, needs_set
from planner.engine.change_plan.work import Reconnect
from planner.engine.core.paths import find_item
from planner.engine.core.plan import Plan, at_least


def converted_arrays(today: Plan, target: Plan) -> tuple[str, ...]:
    """Return the arrays that stay, but get another kind of host interface."""
    return tuple(
        array.name
        for key, array in target.array_by_name.items()
        if key in today.array_by_name
        and len({today.type_of(today.array_by_name[key]), target.type_of(array)} - {None}) > 1
    )


def reconnect(backlog: Backlog, network_roles: list[Difference]) -> None:
    """Give the nodes and arrays that stay their planned connections."""
    current, target = backlog.current, backlog.target
    if needs_set(backlog) and not at_least(current.oldest_version, "2016"):
        return  # The planned teams cannot be built yet.
    converted = converted_arrays(current, target)
    changes = backlog.left("storage/type", "storage/arrays/*/type") if converted else []
    changes += backlog.left("storage/arrays/*/chap", "storage/arrays/*/single_subnet")
    changes += (*backlog.states.setup_changes, *network_roles)
    edits = edits_of(changes)
    for change in backlog.left("storage/arrays/*/ports"):
        changes.append(change)
        edits[change.names[:4]] = find_item(target.storage.arrays, change.names[2]).ports
    for change in backlog.left(*(f"nodes/*/{field}" for field in CONNECTION_FIELDS)):
        _, node, field = change.names[:3]
        if node.casefold() not in backlog.servers_to_add:
            changes.append(change)
            edits["nodes", node, field] = getattr(find_item(target.nodes, node), field)
    if changes:
        backlog.add(Reconnect(tuple(changes), converted), edits)
        backlog.nodes_with_new_setup.update(node.name for node in current.nodes)
