"""Rules about shared SAS storage: the HBAs, and whether the array has a port for each cable."""

import re
from collections.abc import Iterator

from planner.engine.analysis.connections.storage_paths import storage_hbas
from planner.engine.core.paths import path
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import pluralize
from planner.engine.rules.base import Level, Problem, Unknown, array_subject, rule
from planner.engine.rules.checks.storage.reach import has_local_replica
from planner.engine.rules.facts import source
from planner.engine.schema import StorageArray

# Names of RAID controllers, which tie their disks to one server. The few models that can share
# disks say so in their name.
RAID = re.compile(r"\b(?:raid|megaraid|perc|serveraid|smart ?array p\d\w*)\b", re.IGNORECASE)
SHARED = re.compile(r"\b(?:hba|shared|syncro)\b", re.IGNORECASE)


def on_sas(plan: Plan) -> bool:
    return plan.has_storage("sas") and bool(plan.nodes)


def directly_cabled_arrays(plan: Plan) -> list[StorageArray]:
    """Return the SAS arrays that have ports but no switch, so that each port takes one cable."""
    return [
        array
        for array in plan.arrays_of("sas")
        if array.ports and not any(port.switch for port in array.ports)
    ]


@rule(
    Level.BLOCKER,
    title="Fewer SAS ports than nodes",
    why="Each node needs its own SAS cable to the array, and each cable needs its own array port.",
    remedy="Use an array with more ports, add SAS switches or reduce the number of nodes.",
    source=source("DERIVED"),
    facts=("STO-SAS-02",),
    applies=on_sas,
)
def too_few_ports(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each directly cabled SAS array that has fewer ports than there are nodes.

    Nodes in a site with a replica do not count because they connect to the replica. Another rule
    reports an open question for an array without ports.
    """
    for array in directly_cabled_arrays(plan):
        nodes = [node for node in plan.nodes if not has_local_replica(plan, node, array)]
        if len(array.ports) < len(nodes):
            ports = pluralize(len(array.ports), "SAS port")
            message = f"{array.name} has only {ports} for {pluralize(len(nodes), 'node')}."
            yield Problem(array_subject(array), message)


@rule(
    Level.RISK,
    title="More SAS ports on nodes than on arrays",
    why=(
        "If some of the nodes' SAS ports cannot be connected to an array, the nodes will have "
        "fewer storage paths than planned."
    ),
    remedy="Use an array with one port for each storage path, or add SAS switches.",
    source=source("DERIVED"),
    facts=("STO-SAS-02", "STO-10"),
    applies=on_sas,
)
def unconnected_hbas(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report a problem if the nodes have more SAS ports than all arrays together.

    This applies only if the arrays have at least one port per node.
    """
    arrays = directly_cabled_arrays(plan)
    if not arrays or len(arrays) < len(plan.arrays_of("sas")):
        return
    node_ports = sum(len(storage_hbas(plan, node, "sas")) for node in plan.nodes)
    array_ports = sum(len(array.ports) for array in arrays)
    if node_ports > array_ports >= len(plan.nodes):
        message = (
            f"The nodes have {pluralize(node_ports, 'SAS port')} in total, but the storage has "
            f"only {pluralize(array_ports, 'port')} to connect them to."
        )
        yield Problem("storage", message)


@rule(
    Level.RISK,
    title="RAID controller instead of a SAS HBA",
    why=(
        "A conventional RAID controller ties its disks to a single node, so the disks cannot fail "
        "over to another node."
    ),
    remedy="Install a SAS HBA that the array vendor supports.",
    source=source("PRACTICE"),
    facts=("STO-SAS-03",),
    applies=on_sas,
)
def raid_controller(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each SAS HBA whose model name indicates a RAID controller.

    Another rule reports open questions for missing models.
    """
    for node in plan.nodes:
        for hba in storage_hbas(plan, node, "sas"):
            model = hba.model or ""
            if RAID.search(model) and not SHARED.search(model):
                message = (
                    f"{hba.name} on {node.name} appears to be a RAID controller, based on its "
                    f"model name ({model})."
                )
                yield Problem(path("nodes", node.name, "hbas", hba.name), message)
