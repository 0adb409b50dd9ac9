"""Brings a form for tasks or steps up to date with what was saved while it was open.

The form then describes the current revision, so it can be validated, saved or shown again like one
that has just been opened.
"""

from collections.abc import Iterator
from hashlib import sha256
from typing import Any, Protocol, TypeVar, cast

from django import forms
from django.contrib import messages
from django.http import QueryDict
from django.utils.choices import flatten_choices

from planner.engine.change_plan.new_cluster.fixed_waves import is_regrouped
from planner.engine.core.plan import Plan
from planner.services.plans.conflict_sources import only_author, saves_of_section
from planner.services.plans.revisions import plan_as_of
from planner.services.plans.work_history import WORK_SECTION, work_map_since
from planner.web.http.recovered_input import take_input
from planner.web.http.requests import PageRequest
from planner.web.parts.own_work import WorkForm
from planner.web.parts.plan_access import OpenedPlan, version_seen

IS_GONE = "The task or step that you selected is no longer in the plan."
IS_REGROUPED = "The wave that you selected now has other VMs."
OVERWRITE = "overwrite"
Form_co = TypeVar("Form_co", bound=WorkForm, covariant=True)


class FormFactory(Protocol[Form_co]):
    def __call__(self, data: QueryDict | None, *, query: QueryDict, plan: Plan) -> Form_co: ...


class SeenRevision:
    """The revision that a page showed."""

    def __init__(self, opened: OpenedPlan, version: int) -> None:
        self.opened, self.version = opened, version
        self.plan = plan_as_of(opened.row, version, opened.plan)
        self.is_current = version == opened.row.version
        self.work_map = work_map_since(opened.row, version)

    def follow(self, key: str) -> str | None:
        """Return the current key of a task or step, or None if it is no longer the same work."""
        return None if self._is_regrouped(key) else self.work_map.anchor(key)

    def loss(self, key: str) -> str:
        """Say why a key cannot be followed."""
        return IS_REGROUPED if self._is_regrouped(key) else IS_GONE

    def _is_regrouped(self, key: str) -> bool:
        return is_regrouped(key, self.plan, self.opened.plan)


def current_form[Form_co: WorkForm](
    request: PageRequest, opened: OpenedPlan, build: FormFactory[Form_co]
) -> Form_co | None:
    """Return the request's form. If it followed a link to work that is gone, say so instead."""
    data = request.POST if request.method == "POST" else take_input(request)
    version = version_seen(request, opened.row, (data or request.GET).get("version", ""))
    seen = SeenRevision(opened, version)
    if data is None:
        return _linked_form(request, seen, build)
    if seen.is_current:
        form = build(data, query=request.GET, plan=opened.plan)
    else:
        form = _merged_form(data, seen, build)
    # The page carries a conflict along, because its form already describes the newer revision.
    if not (request.htmx or OVERWRITE in (data.get("save"), data.get("delete"))):
        form.conflict = form.conflict or data.get("conflict", "")
    if form.conflict:
        form.hold_back(f"{form.conflict} To go ahead, select {form.overwrite_label}.")
    form.seen_work = seen.plan.work
    values = sorted(item for item in data.lists() if item[0] != "csrfmiddlewaretoken")
    form.submission_id = sha256(repr(values).encode()).hexdigest()[:8]
    return form


def _linked_form[Form_co: WorkForm](
    request: PageRequest, seen: SeenRevision, build: FormFactory[Form_co]
) -> Form_co | None:
    form = build(None, query=request.GET, plan=seen.plan)
    if seen.is_current:
        return form
    query = request.GET.copy()
    for name in form.key_fields:
        key = query.get(name, "")
        current_key = seen.follow(key)
        if current_key is None:
            messages.warning(request, f"{seen.loss(key)} This page is now up to date.")
            return None
        query[name] = current_key
    return build(None, query=query, plan=seen.opened.plan)


def _merged_form[Form_co: WorkForm](
    data: QueryDict, seen: SeenRevision, build: FormFactory[Form_co]
) -> Form_co:
    """Return a form with the user's changes, and with the current values in all other fields."""
    posted = build(data, query=QueryDict(), plan=seen.plan)
    merged = cast(QueryDict, posted.data).copy()
    losses = {}
    for name in posted.key_fields:
        key = data.get(name, "")
        current_key = seen.follow(key)
        merged[name] = current_key or ""
        if current_key is None:
            losses[name] = seen.loss(key)

    conflicts = []
    is_entry_lost = any(field.name in losses for field in posted.hidden_fields())
    if not is_entry_lost:
        latest = build(merged, query=QueryDict(), plan=seen.opened.plan)
        conflicts = list(_merge_values(merged, seen, posted, latest))
        conflicts += latest.merge_lists(merged, seen.plan.work)

    form = build(merged, query=QueryDict(), plan=seen.opened.plan)
    for loss in {loss for name, loss in losses.items() if not merged.get(name)}:
        form.hold_back(
            f"{loss} Nothing was saved. Select where your entry belongs, and save again."
        )
    if conflicts:
        author = only_author(saves_of_section(seen.opened.row, WORK_SECTION, seen.version))
        opening = f"{author or 'Someone else'} changed this while you were editing."
        form.conflict = " ".join((opening, *conflicts))
    return form


def _merge_values(
    merged: QueryDict, seen: SeenRevision, posted: WorkForm, latest: WorkForm
) -> Iterator[str]:
    """Update the fields that the user has left alone, and yield a sentence for each conflict."""
    is_deletion = "delete" in merged
    fields = [field for field in latest.visible_fields() if field.name in posted.fields]
    if posted.delete_label and not latest.delete_label:
        if is_deletion:
            return
        if any(field.field.required for field in fields):
            yield "It was deleted or moved."
            return

    for field in fields:
        shown, theirs, mine = map(_texts, (posted[field.name].initial, field.initial, field.data))
        is_edited = _texts(posted[field.name].data) != shown
        if field.name in posted.key_fields:
            shown = _texts([seen.work_map.anchor(key) for key in shown])
        if not is_edited:
            merged.setlist(field.name, theirs)
        if theirs != shown and (is_deletion or (is_edited and mine != theirs)):
            yield _current_value(field)


def _texts(value: Any) -> list[str]:
    """Return a stored or posted value in a form in which the two can be compared."""
    values = value if isinstance(value, list | tuple) else [value]
    texts = (str(item or "").replace("\r\n", "\n").strip() for item in values)
    return sorted(filter(None, texts))


def _current_value(field: forms.BoundField) -> str:
    if isinstance(field.field, forms.BooleanField):
        return f"“{field.label}” is now {'selected' if field.initial else 'cleared'}."
    labels = dict(flatten_choices(getattr(field.field, "choices", ())))
    text = ", ".join(str(labels.get(value, value)) for value in _texts(field.initial) or [""])
    value = f"“{text}”" if text else "empty"
    return f"“{field.label}” is now {value}."
