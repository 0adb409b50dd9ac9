"""The order lines for the licenses that nodes need while kept hosts have yet to join."""

from collections.abc import Iterator

from planner.engine.analysis.capacity.licenses import CORES_IN_A_PACK
from planner.engine.change_plan.kept_hosts.interim_licenses import interim_cores, uncovered_peaks
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import and_list, pluralize
from planner.engine.offers.clusters import clusters_of
from planner.engine.offers.materials import Material

ITEM = "Windows Server Standard for the migration"


def interim_packs(plan: Plan) -> int:
    """Return the 2-core packs to buy in addition to those for the finished clusters."""
    return sum(line.quantity or 0 for line in interim_lines(plan))


def interim_lines(plan: Plan) -> Iterator[Material]:
    for name, cluster in clusters_of(plan):
        if cores := interim_cores(cluster):
            loads = and_list(
                f"{node} runs up to {pluralize(count, 'Windows Server VM')}"
                for node, count in uncovered_peaks(cluster).items()
            )
            yield Material(
                "Licenses",
                ITEM,
                cores // CORES_IN_A_PACK,
                f"{CORES_IN_A_PACK}-core license pack",
                f"Until all hosts have joined, {loads}. Compare the total with Datacenter.",
                cluster=name,
                supplies="migration_licenses",
            )
