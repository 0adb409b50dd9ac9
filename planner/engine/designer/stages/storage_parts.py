"""Orders the HBAs or drives that the client's servers need for a new cluster's storage."""

from dataclasses import replace

from planner.engine.core.paths import Names, map_parts
from planner.engine.core.plan import Plan
from planner.engine.core.running.kept_hosts import kept_node_names
from planner.engine.designer.edit import Edit
from planner.engine.designer.stage import stage
from planner.engine.schema import Drive, Hba
from planner.engine.vm_moves.choices import source_platform


@stage(
    reads=[
        "assumed",  # Entering the suggested number of parts changes nothing else.
        "migration",
        "scenario",
        "nodes/*/owned",
        "nodes/*/hbas/*/kind",
        "nodes/*/drives/*",
        "storage/arrays/*/owned",
    ]
)
def order_storage_parts(plan: Plan, edit: Edit) -> Plan:
    """Change only the marks that the edit affects, so that one that a person set stays."""
    if plan.is_existing or not any(node.owned for node in (*plan.nodes, *edit.before.nodes)):
        return plan
    before = edit.before
    as_before, as_now = Edit(before, before), Edit(before, edit.after)

    def mark(names: Names, part: Hba | Drive) -> Hba | Drive:
        former_node, former = edit.former(*names[:2]), edit.former(*names)
        if isinstance(part, Hba) and former and former.kind != part.kind:
            former = None
        was_lacking = bool(former) and _is_lacking(
            before, as_before, ("nodes", former_node.name, names[2], former.name)
        )
        # A pool has no array that could record who owns the storage.
        is_lacking = _is_lacking(plan, as_now, names) and not edit.answers.get("owns_storage")
        if is_lacking and not was_lacking:
            return replace(part, owned=False)
        if was_lacking and not is_lacking:
            return replace(part, owned=plan.node_by_name[names[1].casefold()].owned or None)
        return part

    return map_parts(map_parts(plan, "nodes/*/hbas/*", mark), "nodes/*/drives/*", mark)


def _is_lacking(plan: Plan, edit: Edit, names: Names) -> bool:
    """Return whether nothing says that the client's server has this HBA port or these drives."""
    _, node_name, parts, _ = names
    if plan.is_existing or not plan.node_by_name[node_name.casefold()].owned:
        return False
    if parts == "hbas" and any(array.owned for array in plan.storage.arrays):
        return False
    if node_name in kept_node_names(plan):  # A standalone host has had no array so far.
        return parts == "hbas" and source_platform(plan) == "hyper_v"
    field = "kind" if parts == "hbas" else "count"
    return edit.designs("nodes") and not edit.is_entered(*names, field)
