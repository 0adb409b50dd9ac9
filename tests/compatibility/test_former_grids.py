"""Tests that spreadsheets with the headers and choice labels of version 1.0.0 can be pasted."""

import pytest
from django.http import QueryDict

from planner.engine.core.text.labels import choices
from planner.engine.importers.column_headers import matching_option
from planner.web.parts.grid.pasted_rows import read_pasted
from planner.web.parts.grid.row_paste import paste_into_row_grid
from planner.web.parts.grid.sections import PLAN_SECTIONS
from planner.web.proposal.fields import LISTS, line_form
from planner.web.teams.company import ContactForm, PaymentForm
from planner.web.teams.price_list import PriceForm
from planner.web.teams.standard_texts import GoalForm
from tests.compatibility.former_wording import former

HEADERS = former("grid-headers")
GRIDS = {
    grid.list_path: grid
    for section in PLAN_SECTIONS
    for spec in section.lists
    for grid in (spec, *spec.rows)
    if grid.columns
}


@pytest.mark.parametrize("path", GRIDS)
def test_plan_grid_accepts_former_and_current_headers(path):
    spec = GRIDS[path]
    keys = [column.key for column in spec.columns]

    def pasted(headers):
        values = (str(number) for number in range(len(keys)))
        text = "\t".join(headers) + "\n" + "\t".join(values)
        return read_pasted(text, spec, lambda key: key).rows

    expected = [{key: str(number) for number, key in enumerate(keys)}]
    current = {column.key: spec.column_header(column) for column in spec.columns}
    assert pasted(current.values()) == expected
    assert pasted(HEADERS.get(path, {}).get(key, current[key]) for key in keys) == expected


@pytest.mark.parametrize(
    ("form", "cells"),
    [
        (LISTS["goals"].form, {"proof": ("How you prove it", "Test"), "goal": ("Goal", "Uptime")}),
        (
            LISTS["questions"].form,
            {
                "effect": ("Effect on price or dates", "None so far"),
                "by": ("By", "2027-01-31"),
                "who": ("Who answers", "Jo"),
                "question": ("Question", "Which rack?"),
            },
        ),
        (LISTS["phases"].form, {"result": ("Result", "Done"), "name": ("Phase", "Pilot")}),
        (line_form(["A"]), {"cents": ("Price each", "12"), "name": ("Name", "Cables")}),
        (GoalForm, {"title": ("Goal", "Uptime"), "text": ("How we prove it", "Test")}),
        (ContactForm, {"email": ("E-mail", "jo@example.org"), "name": ("Name", "Jo")}),
        (PaymentForm, {"of": ("Of", "licences"), "when": ("When", "on delivery")}),
    ],
)
def test_proposal_and_team_grids_accept_former_headers(form, cells):
    data = QueryDict(mutable=True)
    data["rows-text"] = "\n".join(map("\t".join, zip(*cells.values(), strict=True)))

    pasted, _, _ = paste_into_row_grid(data, "rows", form)

    assert {key: pasted[f"rows-0-{key}"] for key in cells} == {
        key: value for key, (_, value) in cells.items()
    }


@pytest.mark.parametrize(("field", "labels"), former("choices").items())
def test_former_choice_labels_select_the_same_values(field, labels):
    part, _, name = field.rpartition(".")

    matched = [matching_option(label, choices(part, name)) for label in labels.values()]

    assert matched == list(labels)


@pytest.mark.parametrize(
    ("field", "label", "value"),
    [
        (PriceForm.base_fields["kind"], "Licence", "licences"),
        (PriceForm.base_fields["kind"], "Yearly", "yearly"),
        (line_form(["A"]).base_fields["group"], "Licences", "licences"),
        (line_form(["A"]).base_fields["group"], "Yearly costs", "yearly"),
    ],
)
def test_former_price_categories_select_the_same_values(field, label, value):
    assert matching_option(label, dict(field.choices)) == value
