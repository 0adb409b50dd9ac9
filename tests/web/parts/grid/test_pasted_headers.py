"""Tests that a grid recognizes its own headers, whatever units they have."""

import pytest
from django.http import QueryDict

from planner.web.parts.grid.pasted_headers import column_labels, match_headers
from planner.web.parts.grid.row_paste import paste_into_row_grid
from planner.web.parts.grid.sections import PLAN_SECTIONS
from planner.web.teams.price_list import PriceForm

GRIDS = [spec for section in PLAN_SECTIONS for spec in section.grids]


@pytest.mark.parametrize("spec", GRIDS, ids=lambda spec: spec.title)
def test_every_grid_header_matches_its_own_column(spec):
    headers = match_headers([list(spec.headers)], spec, column_labels(spec))

    assert [header.key for header in headers] == [column.key for column in spec.columns]


@pytest.mark.parametrize(
    ("header", "amount"),
    [
        ("Memory, GiB", "2"),
        ("Memory", "2"),
        ("Memory (G)", "2"),
        ("Memory (MB)", "2048"),
        ("Memory (M)", "2048"),
        ("Mémoire (Mo)", "2048"),
    ],
)
def test_price_list_reads_memory_in_the_unit_of_its_header(header, amount):
    data = QueryDict(mutable=True)
    data["prices-text"] = f"Name\t{header}\tPrice\nR760\t{amount}\t9000"

    pasted, _, _ = paste_into_row_grid(data, "prices", PriceForm)

    assert PriceForm().fields["memory_gib"].clean(pasted["prices-0-memory_gib"]) == 2
