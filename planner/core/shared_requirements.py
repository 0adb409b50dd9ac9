"""What the client demands: one list for all plans of a deal, with the evidence of each plan."""

from collections.abc import Iterable
from dataclasses import replace

from planner.core.plan import Plan, names_in, path
from planner.core.rename_detection import apply_renames, follow_path, moved_paths
from planner.schema import Requirement


def with_own_evidence(
    demanded: Iterable[Requirement], own: Iterable[Requirement]
) -> tuple[Requirement, ...]:
    """The requirements with what a person says of them in a plan that has this ``own`` list.

    Evidence that another plan still has to bring is expected of this one, too.
    """
    said = {each.name.casefold(): each for each in own}
    unsaid = Requirement(name="")
    pairs = ((e, said.get(e.name.casefold(), e if e.met is None else unsaid)) for e in demanded)
    return tuple(replace(each, met=its.met, evidence=its.evidence) for each, its in pairs)


def follow_requirements(
    plan: Plan, old: Plan, new: Plan, before: Iterable[Requirement] = ()
) -> Plan:
    """``plan`` with the list of another plan of its deal, which changes from ``old`` to ``new``.

    Requirements that only ``plan`` has stay. One that comes back has its evidence ``before``.
    """
    place, moves = ("requirements",), moved_paths(old, new)
    names = {
        each.name: names_in(follow_path(path(*place, each.name), moves))[-1]
        for each in old.requirements
    }
    plan = apply_renames(plan, place, "", names)
    shared = with_own_evidence(new.requirements, (*before, *plan.requirements))
    listed = {each.name.casefold() for each in (*old.requirements, *new.requirements)}
    others = (each for each in plan.requirements if each.name.casefold() not in listed)
    return replace(plan, requirements=(*shared, *others))
