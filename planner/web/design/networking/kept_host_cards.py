"""What the Networking step says about the cards of existing hosts that become nodes."""

from planner.engine.core.grouping import by_key
from planner.engine.core.hardware.similar_nodes import NodeGroup
from planner.engine.core.plan import Plan
from planner.engine.core.running.kept_hosts import kept_hosts
from planner.engine.core.running.ownership import added_cards
from planner.engine.core.text.formatting import join_names, pluralize
from planner.engine.core.text.name_ranges import name_ranges
from planner.engine.schema import Nic

NOTHING_ORDERED = "Enter the cards that each kept host has today. So far, none is ordered for it."


def with_host_names(plan: Plan, kind: NodeGroup) -> str:
    """Name some nodes together with the hosts that they are today, as in "HV02 (HOST1)"."""
    hosts = [host.name for host, node in kept_hosts(plan) if node.name in kind.names]
    return f"{kind.who} ({join_names(name_ranges(hosts))})" if hosts else kind.who


def describe_ordered_cards(plan: Plan) -> str:
    hosts_by_count = by_key(
        (sum(isinstance(ports[0], Nic) for ports in added_cards(node)), host.name)
        for host, node in kept_hosts(plan)
    )
    sentences = []
    for count, names in hosts_by_count.items():
        if count:
            hosts = f"each of {join_names(name_ranges(names))}" if len(names) > 1 else names[0]
            sentences.append(f"{pluralize(count, 'card is', 'cards are')} ordered for {hosts}.")
    return " ".join(sentences) or NOTHING_ORDERED
