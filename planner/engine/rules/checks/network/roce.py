"""Rules about mixing RoCE and RoCE v2 in one cluster."""

from collections.abc import Iterator

from planner.engine.core.grouping import by_key
from planner.engine.core.plan import Plan
from planner.engine.rules.base import Level, Problem, Unknown, rule, since
from planner.engine.rules.facts import source
from planner.engine.rules.node_differences import groups_text
from planner.engine.rules.queries.network import rdma_traffic_nics, uses_roce

WORDS = {"roce": "RoCE", "roce_v2": "RoCE v2"}


@rule(
    since("2012", Level.RISK),
    title="RoCE and RoCE v2 in the same cluster",
    why=(
        "RoCE and RoCE v2 are incompatible, so SMB falls back to TCP between NICs that use "
        "different versions."
    ),
    remedy="Set “RDMA” to “RoCE v2” for all NICs that carry storage traffic.",
    source=source("PRACTICE"),
    applies=uses_roce,
)
def two_versions(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report a problem if the NICs that carry storage traffic mix RoCE and RoCE v2."""
    nodes = by_key(
        (WORDS[nic.rdma], node.name) for node, nic in rdma_traffic_nics(plan) if nic.rdma in WORDS
    )
    if len(nodes) > 1:
        yield Problem("nodes", f"The NICs use different RoCE versions: {groups_text(nodes)}.")
