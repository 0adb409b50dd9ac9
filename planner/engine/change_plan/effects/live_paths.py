"""Decides which storage paths a half-changed cluster really has.

Where a plan does not describe one end of a cable, the analysis infers it. During a change, such an
end has usually been unplugged. An inference therefore counts only if the running or the planned
cluster makes it too.
"""

from collections.abc import Iterator

from planner.engine.analysis.connections.storage_paths import (
    StoragePath,
    direct_cable,
    network_of,
    paths,
)
from planner.engine.core.caching import once_per_plan
from planner.engine.core.plan import Plan
from planner.engine.schema import ArrayPort, Node, StorageArray

Inference = tuple[str, ...]


def reached_ports(plan: Plan, node: Node, array: StorageArray) -> set[ArrayPort]:
    """Return the ports of an array or a file server that a node uses."""
    if plan.type_of(array) != "smb":
        return {path.target for path in paths(plan, node, array)}
    networks = {link.network for link in plan.connections_by_node[node.name.casefold()]}
    return {port for port in array.ports if network_of(plan, port) in networks}


def live_ports(
    cluster: Plan, node: Node, array: StorageArray, accepted: frozenset[Inference]
) -> set[ArrayPort]:
    """Return the reached ports whose paths need no other inferences than the ``accepted`` ones."""
    if cluster.type_of(array) == "smb":
        return reached_ports(cluster, node, array)
    return {
        path.target
        for path in paths(cluster, node, array)
        if accepted.issuperset(_path_inferences(cluster, node, array, path))
    }


@once_per_plan
def inferences(plan: Plan) -> frozenset[Inference]:
    found: set[Inference] = set()
    for node in plan.nodes:
        for array in plan.storage.arrays:
            for path in paths(plan, node, array):
                found.update(_path_inferences(plan, node, array, path))
    return frozenset(found)


def _path_inferences(
    plan: Plan, node: Node, array: StorageArray, path: StoragePath
) -> Iterator[Inference]:
    node_port = node.name.casefold(), path.port.name.casefold()
    if cable := direct_cable(plan, node, path.port):
        if not cable.named:
            yield "direct cable", *node_port, array.name.casefold()
        return
    if not path.port.switch:
        yield "node's switch", *node_port
    if not path.target.switch:
        yield "array's switch", array.name.casefold(), path.target.name.casefold()
