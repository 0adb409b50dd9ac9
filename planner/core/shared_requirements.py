"""Keeps the client's requirements in sync across all plans of a project.

The plans share one list of requirements, but each plan records separately whether and how it meets
them.
"""

from collections.abc import Iterable
from dataclasses import replace

from planner.core.paths import names_in, path
from planner.core.plan import Plan
from planner.core.rename_detection import apply_renames, follow_path, moved_paths
from planner.schema import Requirement


def with_own_evidence(
    demanded: Iterable[Requirement], own: Iterable[Requirement]
) -> tuple[Requirement, ...]:
    """Return the requirements ``demanded`` with ``met`` and ``evidence`` taken from ``own``.

    ``demanded`` holds the client requirements that several plans share, and ``own`` holds one
    plan's copies of them, matched by name. A requirement without a copy in ``own`` has both fields
    cleared. As an exception, it keeps ``evidence`` if ``met`` is None, because that text then
    describes proof that is still to be provided.
    """
    own_by_name = {requirement.name.casefold(): requirement for requirement in own}
    unsaid = Requirement(name="")
    pairs = (
        (
            requirement,
            own_by_name.get(
                requirement.name.casefold(), requirement if requirement.met is None else unsaid
            ),
        )
        for requirement in demanded
    )
    return tuple(
        replace(requirement, met=its.met, evidence=its.evidence) for requirement, its in pairs
    )


def follow_requirements(
    plan: Plan, old: Plan, new: Plan, before: Iterable[Requirement] = ()
) -> Plan:
    """Return ``plan`` with the changes that a related plan made to the client's requirements.

    The related plan belongs to the same project and changed from ``old`` to
    ``new``. Requirements that only ``plan`` has are kept. ``before`` holds requirements that
    ``plan`` had earlier, so that a restored requirement gets its ``met`` and ``evidence`` values
    back.
    """
    place, moves = ("requirements",), moved_paths(old, new)
    names = {
        requirement.name: names_in(follow_path(path(*place, requirement.name), moves))[-1]
        for requirement in old.requirements
    }
    plan = apply_renames(plan, place, "", names)
    shared = with_own_evidence(new.requirements, (*before, *plan.requirements))
    shared_names = {
        requirement.name.casefold() for requirement in (*old.requirements, *new.requirements)
    }
    others = (
        requirement
        for requirement in plan.requirements
        if requirement.name.casefold() not in shared_names
    )
    return replace(plan, requirements=(*shared, *others))
