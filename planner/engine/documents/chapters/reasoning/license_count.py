"""Shows how the core licenses add up, so that a reader can check them by hand."""

from collections import Counter
from collections.abc import Iterator

from planner.engine.analysis.capacity.license_needs import needs_by_node
from planner.engine.analysis.capacity.licenses import (
    RIGHTS_OF_STANDARD,
    licenses,
    licenses_in_a_set,
    max_guests_by_node,
)
from planner.engine.analysis.capacity.owned_licenses import is_counted_in_cores
from planner.engine.core.grouping import common
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import TIMES, choice, number, pluralize


def describe_license_count(plan: Plan) -> Iterator[str]:
    if not is_counted_in_cores(plan):
        return
    needs = needs_by_node(plan).values()
    nodes_by_size: Counter[tuple[int, int]] = Counter()
    for need in needs:
        cores = licenses_in_a_set(need.node, need.version) or need.quantity
        nodes_by_size[cores, need.quantity // cores] += 1
    products = []
    for (cores, sets), nodes in nodes_by_size.items():
        factors = [pluralize(nodes, "node"), pluralize(cores, "core")]
        if sets > 1:
            factors.append(pluralize(sets, "set"))
        products.append(f" {TIMES} ".join(factors))
    edition = common(need.edition for need in needs)
    unit = f"cores of {choice(edition, 'Plan.edition')}" if edition else "core licenses"
    total = number(sum(need.quantity for need in needs))
    yield f"The cluster needs {total} {unit}: {' + '.join(products)}."
    if edition == "standard":
        yield from _describe_sets(plan)


def _describe_sets(plan: Plan) -> Iterator[str]:
    nodes = licenses(plan, plan.capacity.node_failures_to_tolerate).nodes
    busiest = max(nodes, key=lambda node: node.guests)
    subject = "each node" if common(node.sets for node in nodes) else busiest.name
    rights = pluralize(busiest.sets * RIGHTS_OF_STANDARD, "Windows Server VM")
    host = ", of which the host's other roles take one" if plan.host.other_roles else ""
    yield f"A set covers two VMs, so {subject} is licensed for {rights}{host}."
    if today := max_guests_by_node(plan)[busiest.name.casefold()]:
        when = "After a failover" if plan.capacity.node_failures_to_tolerate else "Today"
        growth = f", or {number(busiest.guests)} with growth" if busiest.guests > today else ""
        yield f"{when}, it may run {number(today)}{growth}."
