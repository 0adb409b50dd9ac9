"""The page for a team's standard texts, which are the defaults for new proposals."""

from typing import Any

from django import forms
from django.contrib import messages
from django.http import HttpResponse, QueryDict
from django.shortcuts import get_object_or_404, redirect, render
from django.views.decorators.http import require_http_methods

from planner.engine.core.text.formatting import pluralize
from planner.engine.offers.placeholders import PLACEHOLDERS
from planner.models import StandardText, Team
from planner.services.teams import standard_texts
from planner.services.teams.standard_texts import OWN_TERM_KINDS, Kind
from planner.web.http.recovered_input import take_input
from planner.web.http.requests import PageRequest
from planner.web.parts.forms.fields import labeled_errors
from planner.web.parts.grid.row_form import RowForm
from planner.web.parts.grid.row_grid import RowGrid
from planner.web.parts.plan_access import recoverable_form_page

LONGEST = 2000


def _text_field(label: str, *, required: bool = True) -> forms.CharField:
    return forms.CharField(
        label=label,
        max_length=LONGEST,
        required=required,
        widget=forms.Textarea,
        error_messages={"required": "Enter the text."},
    )


def _use_by_default_field() -> forms.BooleanField:
    return forms.BooleanField(label="Use by default", required=False, initial=True)


class TextForm(RowForm):
    """A grid row for a standard text, which may contain only known placeholders."""

    widths = {"title": "xl", "text": "text", "chosen": "xs"}

    text = _text_field("Text")
    chosen = _use_by_default_field()

    def clean(self) -> dict[str, Any]:
        """Add an error for the first unknown placeholder in each field."""
        for name in ("title", "text"):
            if fault := standard_texts.placeholder_error(self.cleaned_data.get(name) or ""):
                self.add_error(name, fault)
        return self.cleaned_data


class GoalForm(TextForm):
    """A grid row for a client goal and how to prove that it was met."""

    title = forms.CharField(label="Objective", max_length=200, widget=forms.Textarea)
    text = _text_field("Success criteria", required=False)
    chosen = _use_by_default_field()
    field_order = ("title", "text", "chosen")


class TermForm(TextForm):
    title = forms.CharField(label="Title", max_length=200)
    text = _text_field("Text")
    chosen = _use_by_default_field()
    field_order = ("title", "text", "chosen")


class OwnTermsForm(forms.Form):
    """Edits the terms that have no sample text, because only the team can decide on them."""

    def __init__(self, data: QueryDict | None, stored: list[StandardText], *, editable: bool):
        super().__init__(
            data, initial={standard_text.kind: standard_text.text for standard_text in stored}
        )
        for kind in OWN_TERM_KINDS.values():
            self.fields[kind] = forms.CharField(
                label=kind.label,
                max_length=LONGEST,
                required=False,
                disabled=not editable,
                widget=forms.Textarea({"rows": 3}),
            )

    def clean(self) -> dict[str, Any]:
        """Add an error for the first unknown placeholder in each field."""
        for name, text in [*self.cleaned_data.items()]:
            if fault := standard_texts.placeholder_error(text):
                self.add_error(name, fault)
        return self.cleaned_data

    def texts(self) -> list[StandardText]:
        """Return the terms that were entered. Call ``is_valid()`` first."""
        return [
            StandardText(kind=kind, text=text) for kind, text in self.cleaned_data.items() if text
        ]


GRIDS: tuple[tuple[str, str, str, type[TextForm]], ...] = (
    (Kind.GOAL, "Objectives", "objective", GoalForm),
    (Kind.OUR_DUTY, "Our responsibilities", "responsibility", TextForm),
    (Kind.CLIENT_DUTY, "Client responsibilities", "responsibility", TextForm),
    (Kind.ASSUMPTION, "Assumptions", "assumption", TextForm),
    (Kind.EXCLUSION, "Exclusions", "exclusion", TextForm),
    (Kind.TERM, "Terms", "term", TermForm),
)


@recoverable_form_page
@require_http_methods(["GET", "HEAD", "POST"])
def page(request: PageRequest, pk: int) -> HttpResponse:
    """Show the standard texts, and replace all of them on POST."""
    is_post = request.method == "POST"
    editable_teams = Team.objects.editable_by(request.user)
    team = get_object_or_404(editable_teams if is_post else Team.objects.of(request.user), pk=pk)
    stored, has_team_texts = standard_texts.texts_of(team)
    form_data = request.POST if is_post else take_input(request)
    digest_seen = (
        standard_texts.texts_digest(stored) if form_data is None else form_data.get("seen", "")
    )
    editable = editable_teams.filter(pk=pk).exists()
    grids = _grids(form_data, stored, editable=editable)
    form = OwnTermsForm(form_data, stored, editable=editable)
    fault = ""
    if is_post and form.is_valid() and all(grid.is_valid() for grid in grids):
        texts = [
            StandardText(kind=grid.name, **values) for grid in grids for values in grid.values()
        ]
        texts += form.texts()
        try:
            standard_texts.save_texts(team=team, texts=texts, seen=digest_seen, by=request.user)
        except standard_texts.StaleTextsError:
            fault = (
                "Your changes were not saved because a colleague changed the standard texts while "
                "you were editing. Your entries are still in the form. Save again to overwrite "
                "your colleague's changes."
            )
            digest_seen = standard_texts.texts_digest(stored)
        else:
            messages.success(request, f"{pluralize(len(texts), 'standard text')} saved.")
            return redirect("team-texts", pk)
    field_errors = [
        (field.id_for_label, error) for field in form for error in labeled_errors(field)
    ]
    context = {
        "form": form,
        "team": team,
        "grids": grids,
        "errors": [error for grid in grids for error in grid.errors] + field_errors,
        "fault": fault,
        "seen": digest_seen,
        "are_own": has_team_texts,
        "editable": editable,
        "restored": not is_post and form_data is not None,
        "asked": any(grid.is_adding_rows for grid in grids),
        "placeholders": [f"{{{name}}}" for name in PLACEHOLDERS],
    }
    return render(request, "teams/standard_texts.html", context)


def _grids(
    form_data: QueryDict | None, stored: list[StandardText], *, editable: bool
) -> list[RowGrid]:
    return [
        RowGrid(
            form_data,
            name=kind,
            title=title,
            item_noun=noun,
            form=form,
            rows=[
                {
                    "title": standard_text.title,
                    "text": standard_text.text,
                    "chosen": standard_text.chosen,
                }
                for standard_text in stored
                if standard_text.kind == kind
            ],
            editable=editable,
        )
        for kind, title, noun, form in GRIDS
    ]
