"""Tests for marking upgrades to the client's hardware in the grids."""

import pytest

from planner.engine.offers.pieces import pieces
from planner.services.plans.saving import create_plan
from tests.support.client_designs import client_design
from tests.support.pages import form_data, tab_url
from tests.support.stored import now


@pytest.mark.django_db
@pytest.mark.parametrize(
    ("slug", "cell", "value", "upgrade"),
    [
        ("nodes/nodes", "nodes-0-owned_memory_gib", "128", "memory"),
        ("adapters/nics", "nics-4-owned", "no", "nic"),
        ("storage/arrays", "arrays-0-owned_usable_gib", "8000", "capacity"),
    ],
)
def test_upgrade_entered_in_a_grid_is_priced(web, team, alice, slug, cell, value, upgrade):
    row = create_plan(team=team, plan=client_design(1), by=alice)
    url = tab_url(row.code, slug)
    more_columns = {f"columns-{slug.partition('/')[2]}": "more"}
    data = form_data(web.post(url, form_data(web.get(url)) | more_columns))
    assert cell in data

    web.post(url, data | {cell: value})

    assert [each.type for each in pieces(now(row)) if each.kind == "upgrade"] == [upgrade]
