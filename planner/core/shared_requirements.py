"""Keeps the client's requirements in sync across all plans of a deal.

The plans share one list of requirements, but each plan has its own evidence for meeting them.
"""

from collections.abc import Iterable
from dataclasses import replace

from planner.core.plan import Plan, names_in, path
from planner.core.rename_detection import apply_renames, follow_path, moved_paths
from planner.schema import Requirement


def with_own_evidence(
    demanded: Iterable[Requirement], own: Iterable[Requirement]
) -> tuple[Requirement, ...]:
    """Return the shared requirements with the status and evidence from a plan's ``own`` list.

    Evidence that another plan has yet to provide is expected of this plan too.
    """
    said = {each.name.casefold(): each for each in own}
    unsaid = Requirement(name="")
    pairs = ((e, said.get(e.name.casefold(), e if e.met is None else unsaid)) for e in demanded)
    return tuple(replace(each, met=its.met, evidence=its.evidence) for each, its in pairs)


def follow_requirements(
    plan: Plan, old: Plan, new: Plan, before: Iterable[Requirement] = ()
) -> Plan:
    """Return ``plan`` with the requirement changes made in another plan of the same deal.

    The other plan changed from ``old`` to ``new``. Requirements that only ``plan`` has are kept. A
    requirement that is restored gets its earlier evidence back from ``before``.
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
