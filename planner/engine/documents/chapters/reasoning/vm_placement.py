"""Text and tables that describe VM placement and node load after node failures."""

from collections.abc import Collection, Sequence
from operator import itemgetter

from planner.engine.analysis.capacity.memory import node_memory
from planner.engine.analysis.failures.explanations import LIMITS
from planner.engine.analysis.failures.phrases import names_text
from planner.engine.analysis.placement import Placement, place_after_failure, place_all
from planner.engine.analysis.placement.model import PARTS_OF_A_GIB, vm_instances
from planner.engine.core.grouping import by_key
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import gib, number, pluralize
from planner.engine.core.text.name_ranges import abbreviate_names, natural_sorted
from planner.engine.documents.content.blocks import Column, Table, table
from planner.engine.schema import Node

NAMES_SHOWN = 24  # name ranges per sentence; the rest are counted


def placement_with_nodes_down(plan: Plan, down: Collection[str]) -> Placement:
    """Return the VM placement when the nodes in ``down`` (casefolded names) have failed."""
    if not down:
        return place_all(plan)
    return place_after_failure(plan, plan.node_by_name.keys() - set(down))


def node_failure_answer(plan: Plan, placement: Placement, down: Sequence[str]) -> str:
    """Return text on how many VMs lose their node in a failure, and whether all can restart.

    ``down`` names the failed nodes, and ``placement`` is the assignment of VMs to nodes after the
    failure.
    """
    if placement.undecided:
        return "VM placement is incomplete because some values are not set."
    if not down:
        placed = pluralize(len(placement.hosts), "VM")
        verb = "is" if len(placement.hosts) == 1 else "are"
        return f"With all nodes up, {placed} {verb} running. {_describe_unplaced(placement)}"
    if len(down) == len(plan.nodes):
        return "All nodes are down, so no VMs are running."
    before = place_all(plan).hosts
    down_keys = {name.casefold() for name in down}
    affected_count = sum(1 for host in before.values() if host.casefold() in down_keys)
    affected_text = (
        "1 VM is affected" if affected_count == 1 else f"{affected_count or 'no'} VMs are affected"
    )
    offline = "The following VMs remain offline because they are not highly available"
    names = abbreviate_names(natural_sorted(placement.gone), NAMES_SHOWN)
    offline_text = f" {offline}: {names}." if names else ""
    unplaced_text = _describe_unplaced(placement)
    return f"With {names_text(down)} down, {affected_text}.{offline_text} {unplaced_text}"


def _describe_unplaced(placement: Placement) -> str:
    """Describe how many VMs do not fit on the remaining nodes.

    The text also says whether it is proven that no placement can run all VMs.
    """
    if not placement.not_placed:
        return f"All {'other ' if placement.gone else ''}VMs fit at today's size."
    certainty = (
        "No placement can run all VMs"
        if placement.proven
        else "No placement was found that runs all VMs, although one may exist"
    )
    why = LIMITS.get(placement.limiting or "")
    reason = f". Limiting resource: {why}" if why else ""
    return f"{pluralize(len(placement.not_placed), 'VM')} cannot run. {certainty}{reason}."


def unplaced_vms(placement: Placement) -> str:
    """List the names of the VMs that cannot restart, lowest priority first, or "" if all can."""
    return abbreviate_names(placement.not_placed, NAMES_SHOWN)


def load_table(plan: Plan, placement: Placement, down: Collection[str]) -> Table:
    """Return each node's load after the nodes in ``down`` (casefolded names) have failed."""
    before = place_all(plan).hosts
    instances = vm_instances(plan)
    hosted = by_key((host, name) for name, host in placement.hosts.items())

    def row(node: Node) -> tuple[str, ...]:
        usable = gib(node_memory(plan, node).usable_gib or 0)
        vms = hosted.get(node.name, ())
        if node.name.casefold() in down:
            return node.name, "down", "", "", usable
        restarted = sum(before.get(name) != node.name for name in vms)
        used_gib = sum(instances[name].kind.memory for name in vms) / PARTS_OF_A_GIB
        return node.name, number(len(vms)), number(restarted), gib(round(used_gib, 2)), usable

    columns: tuple[Column[tuple[str, ...]], ...] = (
        Column("Node", 26, itemgetter(0)),
        Column("VMs", 16, itemgetter(1), "number"),
        Column("VMs restarted", 16, itemgetter(2), "number"),
        Column("Memory used", 20, itemgetter(3), "number"),
        Column("Usable", 22, itemgetter(4), "number"),
    )
    rows = () if placement.undecided else tuple(map(row, plan.nodes))
    return table("Node load", rows, columns, empty="No VMs have been placed yet.")
