"""The fields, page and saving that the forms for the consultant's own tasks and steps share."""

from collections.abc import Callable, Sequence
from dataclasses import replace
from typing import Any, ClassVar

from django import forms
from django.contrib import messages
from django.http import HttpResponse, QueryDict
from django.shortcuts import render

from planner.engine.core.plan import Plan
from planner.engine.schema import OwnWork
from planner.engine.schema.fields import normalize_line, normalize_text
from planner.engine.schema.work import MAX_TEXT_LENGTH
from planner.services.plans.merging import FaultyPlanError, StaleSaveError
from planner.services.plans.revisions import plan_as_of
from planner.services.plans.saving import save_with_others
from planner.web.http.requests import PageRequest
from planner.web.parts.forms.fields import ParsedField
from planner.web.parts.grid.undo import message_with_undo
from planner.web.parts.plan_access import OpenedPlan, read_version

MAX_TITLE_LENGTH = 200
LIMIT = f"Up to {MAX_TEXT_LENGTH:,} characters."


class WorkForm(forms.Form):
    """Edits a part of the plan's ``work``.

    ``delete_label`` is empty while there is nothing to delete. ``key_fields`` hold the keys of
    tasks or steps, which can differ between revisions.

    A form that is sent twice has the same ``submission_id`` and the same ``seen_work``, which is
    that of the revision for which it was filled in.
    """

    key_fields: ClassVar[tuple[str, ...]] = ()
    page_template = "parts/work_form.html"
    is_in_navigation = False  # Such a form has its own place in the frame, and readers may open it.
    heading: str
    introduction = ""
    save_label: str
    delete_label = ""
    saved_message: str
    deleted_message = ""
    submission_id: str
    seen_work: OwnWork
    is_held_back = False
    conflict = ""  # what a colleague has changed, until the user chooses to overwrite it
    warning = ""  # about valid input, which is saved nonetheless

    def merge_lists(self, data: QueryDict, seen: OwnWork) -> Sequence[str]:
        """Update posted rows that are not among the form's fields, and describe any conflicts."""
        return ()

    @property
    def is_deletion(self) -> bool:
        return "delete" in self.data and bool(self.delete_label)

    @property
    def overwrite_label(self) -> str:
        return f"{self.delete_label} anyway" if self.is_deletion else "Overwrite with my changes"

    def hold_back(self, message: str) -> None:
        """Neither save nor delete anything until the user has read a message."""
        self.is_held_back = True
        self.add_error(None, message)

    def apply_to(self, plan: Plan) -> Plan:
        return replace(plan, work=self.save_in(plan.work))

    def save_in(self, work: OwnWork) -> OwnWork:
        raise NotImplementedError

    def delete_from(self, work: OwnWork) -> OwnWork:
        raise NotImplementedError


def text_field(label: str, *, rows: int = 4, css_class: str = "", **options: Any) -> ParsedField:
    widget = forms.Textarea({"rows": rows, "class": css_class})
    read = _limited(normalize_text, MAX_TEXT_LENGTH)
    return ParsedField(read=read, label=label, widget=widget, **options)


def line_field(label: str, max_length: int = MAX_TITLE_LENGTH, **options: Any) -> ParsedField:
    return ParsedField(read=_limited(normalize_line, max_length), label=label, **options)


def instructions_field() -> ParsedField:
    return text_field(
        "Instructions", required=False, help_text=f"Write one action per line. {LIMIT}"
    )


def _limited(normalize: Callable[[str], str], max_length: int) -> Callable[[str], str]:
    """Check the length here, because a browser silently cuts pasted text off at ``maxlength``."""

    def read(typed: str) -> str:
        text = normalize(typed)
        if len(text) > max_length:
            raise ValueError(
                f"can have at most {max_length:,} characters. Remove {len(text) - max_length:,}"
            )
        return text

    return read


def render_form(
    request: PageRequest, opened: OpenedPlan, form: WorkForm, back_url: str
) -> HttpResponse:
    is_restored = bool(form.data) and request.method != "POST"
    context = {
        "row": opened.row,
        "form": form,
        "version": opened.row.version,
        "restored": is_restored,
        "back_url": back_url,
        "origin_url": "" if form.is_in_navigation else back_url,
    }
    return render(request, form.page_template, context)


def save_form(request: PageRequest, opened: OpenedPlan, form: WorkForm) -> bool:
    """Save a form that ``current_form`` has brought up to date."""
    version = opened.row.version
    if "delete" in request.POST and form.deleted_message:
        return not form.is_held_back and save_work(
            request, opened, form, form.delete_from, form.deleted_message, version=version
        )
    if not form.is_valid():
        return False
    edited = form.apply_to(plan_as_of(opened.row, version, opened.plan))
    is_saved = _save_plan(request, opened, form, edited, version, form.saved_message)
    if is_saved and form.warning:
        messages.warning(request, form.warning)
    return is_saved


def save_work(
    request: PageRequest,
    opened: OpenedPlan,
    form: forms.BaseForm,
    edit: Callable[[OwnWork], OwnWork],
    message: str,
    level: int = messages.SUCCESS,
    *,
    version: int | None = None,
) -> bool:
    """Apply ``edit`` to a revision, by default the posted one, and merge it with any later ones.

    Return False if nothing was saved, in which case ``form`` has an error that says why.
    """
    version = version or read_version(request, opened.row)
    seen = plan_as_of(opened.row, version, opened.plan)
    edited = replace(seen, work=edit(seen.work))
    return _save_plan(request, opened, form, edited, version, message, level)


def _save_plan(
    request: PageRequest,
    opened: OpenedPlan,
    form: forms.BaseForm,
    edited: Plan,
    version: int,
    message: str,
    level: int = messages.SUCCESS,
) -> bool:
    try:
        saved = save_with_others(
            row=opened.row, plan=edited, version=version, by=request.user, is_derived=True
        )
    except StaleSaveError as error:
        form.add_error(None, _conflict_message(error))
        return False
    except FaultyPlanError as error:
        form.add_error(None, f"This entry {error.references[0].message}.")
        return False
    if saved.made_revision:
        message_with_undo(request, saved.row, message, level=level)
    return True


def _conflict_message(error: StaleSaveError) -> str:
    sentences = [f"{error.by or 'Someone else'} changed this while you were editing."]
    for conflict in error.open:
        if isinstance(conflict.theirs, str | int | float):
            sentences.append(f"{conflict.label} is now “{conflict.theirs}”.")
    return " ".join((*sentences, "Save again to apply your changes."))
