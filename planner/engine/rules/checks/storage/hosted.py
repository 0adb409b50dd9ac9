"""Rules about storage software that runs on the cluster's own nodes."""

from collections.abc import Iterator

from planner.engine.core.hardware.hosted_arrays import host_of, hosted_arrays, mirror_networks
from planner.engine.core.paths import path
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import join_names
from planner.engine.rules.base import Level, Problem, Unknown, array_subject, rule
from planner.engine.rules.facts import source


def _has_hosted_arrays(plan: Plan) -> bool:
    return bool(hosted_arrays(plan))


@rule(
    Level.ADVICE,
    title="Array assumed to run on the nodes",
    why=(
        "An array whose ports all have IP addresses of the nodes is treated as storage software on "
        "those nodes. If it is a separate device, these addresses are duplicates."
    ),
    remedy=(
        "Set “Runs on the nodes” to Yes to confirm this. Otherwise, set it to No and give the "
        "array its own IP addresses."
    ),
    source=source("DERIVED"),
    applies=_has_hosted_arrays,
)
def not_confirmed(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each array that is treated as software on the nodes only because of its addresses."""
    mirrors = join_names(network.name for network in mirror_networks(plan))
    for array in hosted_arrays(plan):
        if array.runs_on_nodes is None:
            hosts = [host_of(plan, array, port) for port in array.ports]
            names = join_names(node.name for node in hosts if node)
            mirror = f" and mirrors its data over {mirrors}" if mirrors else ""
            message = (
                f"{array.name} uses the IP addresses of {names}, so it is treated as storage "
                f"software that runs on these nodes{mirror}."
            )
            yield Problem(array_subject(array), message)


@rule(
    Level.RISK,
    title="Storage software on a single node",
    why=(
        "If the only node that runs the storage software fails or restarts, all nodes lose access "
        "to the volumes that it provides."
    ),
    remedy=(
        "Run the storage software on at least two nodes. Add a port for each, with the node's name "
        "as its controller."
    ),
    source=source("DERIVED"),
    applies=lambda plan: len(plan.nodes) > 1 and _has_hosted_arrays(plan),
)
def on_one_node(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each array whose ports all run on the same node.

    Report an open question for each port whose node cannot be determined.
    """
    for array in hosted_arrays(plan):
        hosts = {port.name: host_of(plan, array, port) for port in array.ports}
        names = {node.name for node in hosts.values() if node}
        undecided = [port for port, node in hosts.items() if node is None]
        for port in undecided:
            yield Unknown(path("storage", "arrays", array.name, "ports", port), "controller")
        if len(names) == 1 and not undecided:
            yield Problem(array_subject(array), f"{array.name} runs only on {names.pop()}.")
