"""Keeps the client's requirements in sync across all plans of a project.

The plans share one list of requirements, but each plan records separately whether and how it meets
them.
"""

from collections.abc import Iterable
from dataclasses import replace

from planner.engine.core.editing.rename_detection import apply_renames, follow_path, moved_paths
from planner.engine.core.paths import names_in, path
from planner.engine.core.plan import Plan
from planner.engine.schema import Requirement


def with_own_evidence(
    shared: Iterable[Requirement], own: Iterable[Requirement]
) -> tuple[Requirement, ...]:
    """Return the requirements ``shared`` with ``met`` and ``evidence`` taken from ``own``.

    ``shared`` holds the client requirements that several plans share, and ``own`` holds one
    plan's copies of them, matched by name. A requirement without a copy in ``own`` has both fields
    cleared. As an exception, it keeps ``evidence`` if ``met`` is None, because that text then
    describes proof that is still to be provided.
    """
    copy_by_name = {requirement.name.casefold(): requirement for requirement in own}
    requirements = []
    for requirement in shared:
        copy = copy_by_name.get(requirement.name.casefold())
        if copy is not None:
            requirements.append(replace(requirement, met=copy.met, evidence=copy.evidence))
        elif requirement.met is None:
            requirements.append(requirement)
        else:
            requirements.append(replace(requirement, met=None, evidence=None))
    return tuple(requirements)


def follow_requirements(
    plan: Plan, old: Plan, new: Plan, restorable: Iterable[Requirement] = ()
) -> Plan:
    """Return ``plan`` with the changes that a related plan made to the client's requirements.

    The related plan belongs to the same project and changed from ``old`` to ``new``. Requirements
    that only ``plan`` has are kept. ``restorable`` holds requirements that ``plan`` had earlier, so
    that a restored requirement gets its ``met`` and ``evidence`` values back.
    """
    moves = moved_paths(old, new)
    new_names = {}
    for requirement in old.requirements:
        new_path = follow_path(path("requirements", requirement.name), moves)
        new_names[requirement.name] = names_in(new_path)[-1]
    plan = apply_renames(plan, ("requirements",), "", new_names)

    shared = with_own_evidence(new.requirements, (*restorable, *plan.requirements))
    shared_names = {
        requirement.name.casefold() for requirement in (*old.requirements, *new.requirements)
    }
    unshared = (
        requirement
        for requirement in plan.requirements
        if requirement.name.casefold() not in shared_names
    )
    return replace(plan, requirements=(*shared, *unshared))
