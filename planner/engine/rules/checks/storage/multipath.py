"""Rules about Multipath I/O (MPIO): the load-balance policy and the storage ports per node."""

import re
from collections.abc import Iterator

from planner.engine.analysis.connections.storage_paths import independent_ports, storage_ports
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import pluralize
from planner.engine.rules.base import Level, Problem, Unknown, rule
from planner.engine.rules.checks.storage.paths import MULTIPATH_TYPES, uses_storage_paths
from planner.engine.rules.facts import source
from planner.engine.rules.node_differences import compare_nodes, several_nodes
from planner.engine.schema import Node

ONE_PATH_AT_A_TIME = re.compile(r"\bfail[\s-]?over\b", re.IGNORECASE)


def with_multipath(plan: Plan) -> bool:
    return uses_storage_paths(plan) and plan.storage.mpio.enabled is True


@rule(
    Level.ADVICE,
    title="MPIO load-balance policy not set",
    why=(
        "If no load-balance policy is set, each node uses its DSM's default policy, which may not "
        "suit the array."
    ),
    remedy="Set “Load-balance policy” to the policy that the array vendor recommends.",
    source=source("PRACTICE"),
    facts=("STO-FC-08", "STO-18"),
    applies=with_multipath,
)
def no_policy(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report an open question if the MPIO load-balance policy is not set."""
    if plan.storage.mpio.policy is None:
        yield Unknown("storage", "mpio/policy")


@rule(
    Level.ADVICE,
    title="MPIO uses only one path at a time",
    why=(
        "With a failover-only policy, one storage path carries all traffic, and the others remain "
        "idle until that path fails."
    ),
    remedy="Use an MPIO load-balance policy that uses all paths, if the array vendor supports one.",
    source=source("PRACTICE"),
    facts=("STO-FC-08",),
    applies=with_multipath,
)
def fail_over_only(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report a failover-only MPIO policy, which uses one path at a time.

    Another rule reports an open question if the policy is not set.
    """
    policy = plan.storage.mpio.policy
    if policy is not None and ONE_PATH_AT_A_TIME.search(policy):
        message = f"The MPIO policy is {policy}, which uses only one path at a time."
        yield Problem("storage", message)


@rule(
    Level.ADVICE,
    title="Number of storage ports differs between nodes",
    why=(
        "A node with fewer storage ports tolerates fewer path failures, and its VMs may have less "
        "storage bandwidth."
    ),
    remedy="Install the same number of HBA ports or iSCSI NICs in each node.",
    source=source("PRACTICE"),
    facts=("STO-10", "CERT-28"),
    applies=lambda plan: several_nodes(plan) and uses_storage_paths(plan),
)
def unlike_numbers_of_ports(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report nodes that have different numbers of storage ports.

    Other rules cover nodes without any storage port. Nodes with an HBA whose type is not set are
    skipped.
    """
    kinds = [kind for kind in MULTIPATH_TYPES if plan.has_storage(kind)]

    def describe_ports(node: Node) -> str | None:
        counts = [independent_ports(storage_ports(plan, node, kind)) for kind in kinds]
        if 0 in counts:
            return None
        return " and ".join(pluralize(count, "port") for count in counts)

    known_nodes = [node for node in plan.nodes if all(hba.kind for hba in node.hbas)]
    connected_nodes = [node for node in known_nodes if describe_ports(node)]
    yield from compare_nodes(
        connected_nodes,
        describe_ports,
        "number of storage ports",
        "hbas",
        is_list=lambda node: len(kinds) > 1,
    )
