"""A price that is typed while a colleague changes the design is not lost."""

from dataclasses import replace

import pytest

from tests.support.edits import on_every_node
from tests.support.pages import form_data
from tests.support.projects import save
from tests.web.proposal.prices.costs import (
    names,
)
from tests.web.proposal.pricing import offer_of

pytestmark = pytest.mark.django_db


def change_servers(row, by, **values):
    save(row, by, lambda plan: on_every_node(plan, lambda node: replace(node, **values)))


@pytest.fixture
def sent(editor, row, alice, proposal_url):
    """The form of a proposal whose servers have no model yet."""
    change_servers(row, alice, model=None)
    return form_data(editor.get(proposal_url))


def server_prices(row, model):
    lines = [line for line in offer_of(row).prices if line.piece and line.piece.kind == "server"]
    return [line.unit_price_cents for line in lines if model in line.piece.model]


@pytest.mark.parametrize(("field", "cents"), [(1, 900_000), (0, 990_000)], ids=["price", "cost"])
def test_amount_follows_a_server_whose_model_was_filled_in(
    editor,
    row,
    alice,
    proposal_url,
    sent,
    field,
    cents,
):
    change_servers(row, alice, model="R999")

    editor.post(proposal_url, sent | {names(sent)[0][field]: "9,000", "markup-hardware": "10"})

    assert server_prices(row, "R999") == [cents]


def test_price_of_another_product_comes_back_with_the_form(editor, row, alice, proposal_url, sent):
    change_servers(row, alice, memory_gib=2048)

    page = editor.post(proposal_url, sent | {names(sent)[0][1]: "9,123", "reference": "Q-7"})

    assert "9,123" in page.text
    assert offer_of(row).reference != "Q-7"
    editor.post(proposal_url, form_data(page))
    assert offer_of(row).reference == "Q-7"


def test_untouched_price_of_another_product_does_not_stop_a_save(editor, row, alice, proposal_url):
    sent = form_data(editor.get(proposal_url))
    change_servers(row, alice, memory_gib=2048)

    editor.post(proposal_url, sent | {"reference": "Q-7"})

    assert offer_of(row).reference == "Q-7"
