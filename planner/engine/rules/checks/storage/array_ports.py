"""Rules about whether the arrays have a port for each direct cable from the nodes."""

from collections.abc import Iterator

from planner.engine.analysis.connections.array_cables import ArrayCable
from planner.engine.analysis.connections.storage_paths import array_cables
from planner.engine.core.grouping import by_key
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import join_names, pluralize
from planner.engine.rules.base import Level, Problem, Unknown, array_subject, rule
from planner.engine.rules.facts import source


def _cable_label(cable: ArrayCable) -> str:
    return f"{cable.start.port.name} on {cable.start.node.name}"


@rule(
    Level.BLOCKER,
    title="More direct cables than array ports",
    why="Without a switch, each cable from a node needs an array port of its own.",
    remedy=(
        "Add the missing ports to the array, use fewer cables for each node, or connect the nodes "
        "and the array to switches."
    ),
    source=source("DERIVED"),
    applies=lambda plan: bool(array_cables(plan)),
)
def too_many_cables(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report direct cables for which no array port is left, and array ports with two cables.

    Nothing is reported while an array's ports are not listed, because another rule asks for them.
    The SAS rules cover SAS ports that are not marked as cabled, which may be spares.
    """
    cables = list(array_cables(plan).values())
    yield from _ports_assigned_twice(cables)
    yield from _cables_without_port(plan, cables)


def _ports_assigned_twice(cables: list[ArrayCable]) -> Iterator[Problem]:
    """Report each array port that the plan names as the end of several cables."""
    cables_by_assigned_port = by_key((cable.named, cable) for cable in cables)
    for end, port_cables in cables_by_assigned_port.items():
        if end is not None and len(port_cables) > 1:
            message = (
                f"Port {end.port.name} on {end.array.name} is assigned to more than one direct "
                f"cable: {join_names(map(_cable_label, port_cables))}."
            )
            yield Problem(array_subject(end.array), message)


def _cables_without_port(plan: Plan, cables: list[ArrayCable]) -> Iterator[Problem]:
    """Report the cables for which the plan names no array port and no free one is left."""
    cables_by_storage_type = by_key((cable.start.storage, cable) for cable in cables)
    for storage, storage_cables in cables_by_storage_type.items():
        arrays = plan.arrays_of(storage)
        unconnected = [
            cable
            for cable in storage_cables
            if cable.end is None and cable.named is None and cable.start.port.direct_cable
        ]
        if unconnected and all(array.ports for array in arrays):
            message = (
                f"The nodes have {pluralize(len(storage_cables), 'direct cable')} to "
                f"{join_names(array.name for array in arrays)}, but no array port is available "
                f"for {join_names(map(_cable_label, unconnected))}."
            )
            yield Problem(array_subject(arrays[0]) if len(arrays) == 1 else "storage", message)
