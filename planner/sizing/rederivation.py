"""Changes a derived plan that was edited since, by deriving it again and merging the edits."""

from collections.abc import Iterable
from dataclasses import replace

from planner.analysis.network_layout.new_numbers import with_new_numbers
from planner.analysis.several_clusters import names_in_use
from planner.core.merge import Conflict, Side, merge
from planner.core.name_series import extend_names
from planner.core.plan import Plan, names_in, path
from planner.core.references import reference_faults
from planner.core.rename_detection import LISTS, apply_renames, items_at, moved_paths
from planner.core.renaming import (
    rename_all_references,
    rename_own_nics,
    without_broken_references,
)
from planner.sizing.answers import Answers
from planner.sizing.answers_in_plan import answers_of, has_like_nics
from planner.sizing.derivation import derive
from planner.sizing.nodes import with_known_hardware

SERVER_SIZES = ("memory_gib", "sockets", "cores_per_socket")
STRUCTURE = ("nodes", "nics", "storage")


def rederive(plan: Plan, before: Answers, after: Answers) -> Plan | None:
    """Return the plan for the answers ``after``, with the edits that were made to ``plan``.

    The edits are the differences between ``plan`` and the plan for its answers, ``before``. Return
    None if they keep the new answers from taking effect.
    """
    old, new = (_with_names_of(plan, derive(each), after.others) for each in (before, after))
    old, new = _apply_plan_renames(plan, old, new)
    old, new = (replace(each, assumed=plan.assumed) for each in (old, new))
    merged = merge(old, new, plan)
    sides: dict[str, Side] = {each.key: "mine" for each in merged.clashes if _answer_wins(each)}
    changed = without_broken_references((merge(old, new, plan, sides) if sides else merged).plan)
    changed = with_new_numbers(with_known_hardware(changed, plan), plan, after.others)
    if reference_faults(changed) or not has_like_nics(changed):
        return None
    now = answers_of(changed)
    return changed if all(getattr(now, e) == getattr(after, e) for e in STRUCTURE) else None


def _answer_wins(clash: Conflict) -> bool:
    """Return whether a changed answer overrides a conflicting manual edit.

    The answer wins for server sizes, for removed objects and for volumes that have to grow.
    """
    if clash.field == "size_gib":
        return (clash.mine or 0) > (clash.theirs or 0)
    return clash.field in SERVER_SIZES or (not clash.field and clash.mine is None)


def _apply_plan_renames(plan: Plan, old: Plan, new: Plan) -> tuple[Plan, Plan]:
    """Return the plans ``old`` and ``new`` with their objects named as the user has in ``plan``.

    ``old`` and ``new`` were derived from the previous and the changed answers. This
    covers networks, volumes and other named objects.
    """
    moves = moved_paths(old, plan)
    for place, kind in LISTS:
        names = {
            item.name: names_in(there)[-1]
            for item in items_at(old, place)
            if (there := moves.get(path(*place, item.name).casefold())) is not None
        }
        old, new = (apply_renames(each, place, kind, names) for each in (old, new))
    return old, new


def _with_names_of(plan: Plan, derived: Plan, others: Iterable[Plan]) -> Plan:
    """Return the plan ``derived`` with its nodes and NICs named as in ``plan``.

    Additional nodes and NICs continue the numbering. Node names that are used in ``others``, the
    plans of the deal's other clusters, are skipped.
    """
    taken = names_in_use(others)
    names = extend_names([node.name for node in plan.nodes], len(derived.nodes), taken)
    nodes, nics_by_node = [], {}
    for index, (node, name) in enumerate(zip(derived.nodes, names, strict=False)):
        like = plan.nodes[min(index, len(plan.nodes) - 1)]
        nic_names = extend_names([nic.name for nic in like.nics], len(node.nics))
        named = list(zip(node.nics, nic_names, strict=False))
        nics_by_node[name] = {nic.name: new for nic, new in named}
        initiator = node.iscsi_initiator
        nodes.append(
            replace(
                node,
                name=name,
                nics=tuple(replace(nic, name=new) for nic, new in named),
                iscsi_initiator=initiator and initiator.replace(node.name.lower(), name.lower()),
            )
        )
    renamed = {node.name: name for node, name in zip(derived.nodes, names, strict=False)}
    derived = rename_all_references(replace(derived, nodes=tuple(nodes)), "nodes", renamed)
    return rename_own_nics(derived, nics_by_node)
