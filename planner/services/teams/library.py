"""A team's library of reusable hardware models and templates."""

import json
from collections.abc import Collection, Iterable, Sequence
from dataclasses import dataclass, replace
from typing import Any

from django.db import transaction
from django.utils import timezone

from planner.engine.core.hardware.components import (
    MAX_NAME_LENGTH,
    HardwareModel,
    is_stale,
    model_name,
)
from planner.engine.core.hardware.like_parts import LikeParts, like_parts, with_certifications
from planner.engine.core.plan import Plan
from planner.engine.importers.hardware_list import KINDS, SLUGS
from planner.engine.plan_json import compact, document, part_from_document
from planner.engine.schema import Certification, Node, Vm
from planner.engine.schema.fields import same_name
from planner.models import LibraryEntry, Team, User
from planner.services.teams.audit import record

CATALOG_DAYS = 180  # days until a Windows Server Catalog lookup is outdated
MAX_OFFERED = 30  # models per kind that a page lists; larger libraries need a search


TEMPLATE_CLASSES: dict[str, type] = {"plan": Plan, "networks": Plan, "node": Node, "vm": Vm}


class LibraryError(Exception):
    """Raised when a library operation fails. The message is shown to the user."""


@dataclass(frozen=True, slots=True)
class LibraryItem:
    """A library entry with its parsed hardware model.

    ``stale`` lists the Windows Server versions for which the model's certification was last checked
    too long ago.
    """

    entry: LibraryEntry
    model: HardwareModel
    stale: tuple[str | None, ...]


def catalog_days(team: Team) -> int:
    """Return the number of days after which the team must look up a certification again."""
    return CATALOG_DAYS if team.catalog_days is None else team.catalog_days


def hardware_entries(team: Team, ids: Collection[int] | None = None) -> list[LibraryItem]:
    """Return a team's hardware library entries, sorted by kind and name.

    Pass ``ids`` to load only some of them, because reading thousands of entries takes seconds.
    """
    entries = team.library.filter(kind__in=KINDS).select_related("kept_by")
    if ids is not None:
        entries = entries.filter(pk__in=ids)
    items = [library_item(entry, team) for entry in entries]
    return sorted(items, key=lambda item: _sort_key(item.entry.kind, item.entry.name))


def _sort_key(kind: str, name: str) -> tuple[int, str]:
    return list(KINDS).index(kind), name.casefold()


def find_hardware(team: Team, text: str = "") -> list[int]:
    """Return the IDs of models whose name contains every word of ``text``, by kind and name."""
    matches = [
        (_sort_key(kind, name), pk)
        for pk, kind, name in _hardware_index(team)
        if _matches_search(name, text)
    ]
    return [pk for _, pk in sorted(matches)]


def _hardware_index(team: Team) -> Iterable[tuple[int, str, str]]:
    """Return the ID, kind and name of each hardware model in the team's library."""
    return team.library.filter(kind__in=KINDS).values_list("pk", "kind", "name")


def _matches_search(name: str, text: str) -> bool:
    return all(word in name.casefold() for word in text.casefold().split())


@dataclass(frozen=True, slots=True)
class Wanted:
    """A plan component to look up in the library: its kind, model name and selected entry ID."""

    kind: str
    model: str
    chosen: str = ""


def offer_hardware(
    team: Team, wanted: Sequence[Wanted], text: str = ""
) -> tuple[list[list[LibraryItem]], int]:
    """Return the library models to choose from for each plan component in ``wanted``.

    The result is a pair: one list of models per component, and the number of models in the library.
    That number is 0 unless the library is too large to list in full.

    If there are many models of a component's kind, only those that match the search ``text`` are
    listed, or without ``text`` those that match the component's model name. The component's exact
    model and its selected library entry are always included.
    """
    names: dict[str, dict[int, str]] = {kind: {} for kind in KINDS}
    for pk, kind, name in _hardware_index(team):
        names[kind][pk] = name
    ids_per_component = [
        _select_entry_ids(names[component.kind], component, text) for component in wanted
    ]
    items = hardware_entries(team, set().union(*ids_per_component))
    choices = [[item for item in items if item.entry.pk in ids] for ids in ids_per_component]
    counts = [len(names_of_kind) for names_of_kind in names.values()]
    library_size = sum(counts) if max(counts) > MAX_OFFERED else 0
    return choices, library_size


def _select_entry_ids(names: dict[int, str], wanted: Wanted, text: str) -> set[int]:
    if len(names) <= MAX_OFFERED:
        return set(names)
    query = text if text.strip() else wanted.model
    matches = sorted(
        (name.casefold(), pk)
        for pk, name in names.items()
        if query and _matches_search(name, query)
    )
    required_ids = {
        pk
        for pk, name in names.items()
        if str(pk) == wanted.chosen or same_name(name, wanted.model)
    }
    return required_ids | {pk for _, pk in matches[:MAX_OFFERED]}


def _entries_named(team: Team, models: set[tuple[str, str]]) -> dict[tuple[str, str], LibraryItem]:
    """Map each (kind, case-folded name) pair in ``models`` to its entry in the team's library.

    Models that are not in the library are omitted.
    """
    ids = {pk for pk, kind, name in _hardware_index(team) if (kind, name.casefold()) in models}
    items = hardware_entries(team, ids)
    return {(item.entry.kind, item.entry.name.casefold()): item for item in items}


def library_item(entry: LibraryEntry, team: Team) -> LibraryItem:
    part: Any = part_from_document(KINDS[entry.kind], {**entry.content, "name": entry.name})
    certifications = tuple(
        part_from_document(Certification, certification) for certification in entry.certifications
    )
    today = timezone.localdate()
    days = catalog_days(team)
    stale = tuple(
        certification.windows_server
        for certification in certifications
        if is_stale(certification, today, days)
    )
    return LibraryItem(entry, HardwareModel(part, certifications), stale)


def with_known_certifications(plan: Plan, team: Team) -> Plan:
    item_by_key = _entries_named(team, {_key(like.first) for like in like_parts(plan)})

    def find(like: LikeParts) -> Certification | None:
        item = item_by_key.get(_key(like.first))
        return item.model.get_certification(like.version) if item else None

    return with_certifications(plan, find)


def _key(part: Any) -> tuple[str, str]:
    """Return a component's library key: its kind (empty for a processor) and case-folded name."""
    return SLUGS.get(type(part), ""), model_name(part)[:MAX_NAME_LENGTH].casefold()


@transaction.atomic
def save_hardware_models(
    *, team: Team, models: Iterable[HardwareModel], by: User
) -> tuple[int, int]:
    """Save hardware models to the library, and return the counts of new and changed models.

    For a model that is already in the library, the given values replace the old ones. Its
    certifications for other Windows Server versions are kept. Of two certifications for the same
    version, the one that was checked more recently is kept.
    """
    Team.objects.select_for_update().get(pk=team.pk)
    models = list(models)
    item_by_key = _entries_named(team, {_key(model.part) for model in models})
    new = changed = 0
    for model in models:
        kind = SLUGS[type(model.part)]
        name = model_name(model.part)[:MAX_NAME_LENGTH]
        key = (kind, name.casefold())
        old = item_by_key.get(key)
        if old is None:
            entry = LibraryEntry(team=team, kind=kind, name=name)
            item_by_key[key] = _store(entry, model, by)
            new += 1
        elif adds_to_library(old.model, model):
            item_by_key[key] = _store(old.entry, _merge_models(old.model, model), by)
            changed += 1
    if new or changed:
        record(
            team=team,
            kind="library.kept",
            text=f"saved {_count_text(new + changed)} to the library",
            by=by,
        )
    return new, changed


def _count_text(count: int) -> str:
    return "a hardware model" if count == 1 else f"{count} hardware models"


def adds_to_library(old: HardwareModel, new: HardwareModel) -> bool:
    return _merge_models(old, new) != old


def _merge_models(old: HardwareModel, new: HardwareModel) -> HardwareModel:
    """Return ``old`` with the values that ``new`` sets, also within parts such as the processor."""
    content = _content(old.part)
    for key, new_value in _content(new.part).items():
        old_value = content.get(key)
        content[key] = old_value | new_value if isinstance(old_value, dict) else new_value
    part = part_from_document(type(old.part), {**content, "name": old.part.name})
    merged_model = replace(old, part=part)
    for certification in new.certifications:
        merged_model = merged_model.with_certification(certification)
    return merged_model


def _content(part: Any) -> dict[str, Any]:
    """Return a component as plan-format JSON, without its name and its unset values."""
    values: dict[str, Any] = _drop_unset(document(part))
    values.pop("name", None)
    return values


def _drop_unset(value: Any) -> Any:
    if not isinstance(value, dict):
        return value
    values = {key: _drop_unset(child) for key, child in value.items()}
    return {key: child for key, child in values.items() if child not in (None, {}, [])}


def _store(entry: LibraryEntry, model: HardwareModel, by: User) -> LibraryItem:
    entry.content = _content(model.part)
    entry.certifications = [
        _drop_unset(document(certification)) for certification in model.certifications
    ]
    entry.kept_at = timezone.now()
    entry.kept_by = by
    entry.save()
    return library_item(entry, entry.team)


@transaction.atomic
def store_template(*, team: Team, kind: str, name: str, part: Any, by: User) -> LibraryEntry:
    """Save a template to the library, or raise ``LibraryError`` if its name is already taken."""
    Team.objects.select_for_update().get(pk=team.pk)
    names = team.library.filter(kind=kind).values_list("name", flat=True)
    if any(same_name(existing_name, name) for existing_name in names):
        raise LibraryError(f"“{name}” already exists in the library. Enter a different name.")
    content = json.loads(compact(type(part), part))
    entry = LibraryEntry(team=team, kind=kind, name=name, content=content)
    entry.kept_at = timezone.now()
    entry.kept_by = by
    entry.save()
    event_text = f"saved a {entry.kind_name} to the library"
    record(team=team, kind="library.kept", text=event_text, by=by, entry=entry.pk)
    return entry


def template_of(entry: LibraryEntry) -> Any:
    return part_from_document(TEMPLATE_CLASSES[entry.kind], entry.content)


def entry_state(entry: LibraryEntry) -> str:
    """Return a value that changes whenever the entry is saved, to detect concurrent edits."""
    return entry.kept_at.isoformat()


@transaction.atomic
def update_certification(
    *, entry: LibraryEntry, certifications: Iterable[Certification], seen: str, by: User
) -> None:
    """Replace a hardware model's certifications for all Windows Server versions.

    ``seen`` is the ``entry_state`` from when the form was loaded. Raise ``LibraryError`` if
    somebody has changed the entry since then.
    """
    entry = LibraryEntry.objects.select_for_update().select_related("team").get(pk=entry.pk)
    if entry_state(entry) != seen:
        raise LibraryError(
            "Your changes were not saved because a colleague has changed this library entry. "
            "Your entries are still in the form. Save again to overwrite your colleague's "
            "changes."
        )
    known_model = library_item(entry, entry.team).model
    new = replace(known_model, certifications=tuple(certifications))
    if new != known_model:
        _store(entry, new, by)
        event_text = f"updated the certification for {entry.name}"
        record(team=entry.team, kind="library.certified", text=event_text, by=by)


@transaction.atomic
def remove_entry(*, entry: LibraryEntry, by: User) -> None:
    """Delete a library entry without changing the plans that used it."""
    number = entry.pk
    entry.delete()
    event_text = f"removed an entry from the library ({entry.kind_name})"
    record(team=entry.team, kind="library.removed", text=event_text, by=by, entry=number)


@transaction.atomic
def set_catalog_days(*, team: Team, days: int, by: User) -> None:
    """Set the number of days after which the team must look up a certification again."""
    team = Team.objects.select_for_update().get(pk=team.pk)
    if catalog_days(team) != days:
        team.catalog_days = days
        team.save(update_fields=["catalog_days"])
        event_text = f"set the certification check interval to {days} days"
        record(team=team, kind="library.days", text=event_text, by=by)
