"""Follows a plan's devices and tasks through its revisions.

Devices have no stored identity, and a rename can only be recognized between two consecutive saves.
Revisions never change, so each process keeps the little that it needs to know about them.
"""

from collections.abc import Collection
from dataclasses import dataclass, field
from functools import lru_cache
from itertools import count
from typing import NamedTuple

from planner.engine.change_plan.edits.outline import Outline, outline, without_annotations
from planner.engine.change_plan.edits.work_map import SAME_WORK, WorkMap
from planner.engine.core.running.device_ids import DevicePath, device_predecessors
from planner.engine.core.sections import section_of
from planner.models import Plan as PlanRow, SectionDocument
from planner.models.sections import unpack_section
from planner.services.plans.stored_plan import Digests, plan_with

MAX_CACHED_REVISIONS = 2048
MAX_CACHED_OUTLINES = 256
WORK_SECTION = section_of(("work",))
Identities = dict[DevicePath, int]  # A device has the same number in every revision.


@dataclass(frozen=True)
class _Design:
    """A revision's content, which equals that of a revision with other notes, edits or order."""

    content: tuple[object, ...]
    digests: Digests = field(compare=False)


class _Save(NamedTuple):
    design: _Design
    based_on: int  # the previous revision, or the one that was restored


def work_maps(row: PlanRow, revisions: Collection[int], target: int) -> dict[int, WorkMap]:
    """Return the map from each of a plan's ``revisions`` to the revision ``target``."""
    maps = dict.fromkeys(revisions, SAME_WORK)
    others = set(revisions) - {target}
    if not others:
        return maps
    saves = _saves(row, min(target, *others), max(target, *others))
    identities = _identities(saves)
    new = _outline(saves[target].design)
    new_paths = {identities[target][path]: path for path in new.devices}
    for number in others & saves.keys():
        old = _outline(saves[number].design)
        successors = {}
        for path in old.devices:
            if successor := new_paths.get(identities[number][path]):
                successors[path] = successor
        maps[number] = WorkMap(old, new, successors)
    return maps


def work_map_since(row: PlanRow, revision: int) -> WorkMap:
    """Return the map from the revision that a page showed to the current one."""
    return work_maps(row, [revision], row.version)[revision]


def _saves(row: PlanRow, first: int, last: int) -> dict[int, _Save]:
    """Return a range of revisions by number, extended to any that they have brought back."""
    saves = {}
    revisions = row.revisions.filter(number__range=(first, last))
    for number, digests, restores, undoes in revisions.values_list(
        "number", "digests", "restores", "undoes"
    ):
        previous = number - 2 if undoes == number - 1 else number - 1
        saves[number] = _Save(_design(digests), max(restores or previous, row.history_from))
    oldest = min((save.based_on for number, save in saves.items() if number > first), default=first)
    return saves | _saves(row, oldest, first) if oldest < first else saves


def _identities(saves: dict[int, _Save]) -> dict[int, Identities]:
    """Identify each revision's devices. A removed one keeps its number, in case it returns."""
    by_revision: dict[int, Identities] = {}
    unused_numbers = count()
    for number in sorted(saves):
        save = saves[number]
        earlier = by_revision.get(save.based_on, {})
        predecessors = _predecessors(saves.get(save.based_on, save).design, save.design)
        identities = {path: earlier[path] for path in earlier.keys() - predecessors.values()}
        for path, predecessor in predecessors.items():
            if predecessor and predecessor in earlier:
                identities[path] = earlier[predecessor]
            elif path not in identities:
                identities[path] = next(unused_numbers)
        by_revision[number] = identities
    return by_revision


def _design(digests: Digests) -> _Design:
    others = (digests[section] for section in sorted(digests) if section != WORK_SECTION)
    return _Design((*others, *_values_without_annotations(digests[WORK_SECTION])), digests)


@lru_cache(maxsize=MAX_CACHED_REVISIONS)
def _values_without_annotations(digest: str) -> tuple[object, ...]:
    values = unpack_section(WORK_SECTION, SectionDocument.objects.get(pk=digest).data)
    return tuple({**values, "work": without_annotations(values["work"])}.values())


@lru_cache(maxsize=MAX_CACHED_REVISIONS)
def _predecessors(before: _Design, after: _Design) -> dict[DevicePath, DevicePath | None]:
    return device_predecessors(plan_with(before.digests), plan_with(after.digests))


@lru_cache(maxsize=MAX_CACHED_OUTLINES)
def _outline(design: _Design) -> Outline:
    return outline(plan_with(design.digests))
