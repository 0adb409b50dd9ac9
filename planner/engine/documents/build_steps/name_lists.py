"""Lists of names in instructions, where "and 5 more" would leave the engineer guessing."""

import re
from collections.abc import Iterable, Sequence

from planner.engine.core.plan import Plan
from planner.engine.core.running.kept_hosts import kept_hosts
from planner.engine.core.text.formatting import and_list
from planner.engine.core.text.name_ranges import name_ranges, natural_sorted

MAX_NAMES = 8


def all_names(names: Iterable[str]) -> str:
    """Join all names, as ranges such as ``CSV01 to CSV12`` if there are many."""
    name_list = list(names)
    return and_list(
        name_ranges(natural_sorted(name_list)) if len(name_list) > MAX_NAMES else name_list
    )


def vm_list(names: Sequence[str]) -> str:
    """Name the VMs, or refer to their chapter if even a list of ranges would be too long."""
    if len(name_ranges(natural_sorted(names))) > MAX_NAMES:
        return f"the {len(names):,} VMs identified in “Virtual machines”"
    return all_names(names)


def awaits_nodes(plan: Plan) -> bool:
    """Return whether this has only some of the nodes of a cluster that existing hosts join."""
    hosts = plan.migration.hosts if plan.migration and plan.moves_from_hosts else ()
    kept = {host.becomes_node.casefold() for host in hosts if host.becomes_node}
    return bool(kept) and (len(plan.nodes) == 1 or not kept.issubset(plan.node_by_name))


def every_node(plan: Plan, phrase: str = "every node") -> str:
    """Return the phrase, or the nodes' names if it could be taken to include an existing host."""
    return all_names(node.name for node in plan.nodes) if awaits_nodes(plan) else phrase


def sheet_for_build(plan: Plan) -> str:
    """Refer to a team's sheet, without its work on hosts that still run VMs."""
    if awaits_nodes(plan) or kept_hosts(plan):
        return "sheet (except the items for existing hosts)"
    return "sheet"


def name_pattern(names: Iterable[str]) -> re.Pattern[str]:
    """Return a pattern that finds the names, except as part of a longer name or a path."""
    choices = "|".join(re.escape(name) for name in sorted(names, key=len, reverse=True) if name)
    return re.compile(rf"(?<![\w.\\-])(?:{choices or '(?!)'})(?![\w-]|\.\w)")
