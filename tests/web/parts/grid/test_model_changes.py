"""Tests that a certification stays with its model when a grid or a detail page is edited."""

from dataclasses import replace

import pytest
from django.urls import reverse

from planner.engine.schema import Certification
from planner.services.plans.saving import create_plan
from tests.support.builders import a_nic, a_node, a_plan
from tests.support.pages import form_data, tab_url
from tests.support.stored import now

CERTIFIED = Certification(
    status="certified", windows_server="2022", checked_on="2026-01-31", note="Rev. B"
)
REFUSED = Certification(status="not_certified", windows_server="2022")


@pytest.fixture
def row(team, alice):
    nics = (
        a_nic("NIC1", model="X710", certification=CERTIFIED),
        a_nic("NIC2", model="RTL8125", certification=REFUSED),
    )
    nodes = (
        a_node("HV01", vendor="Dell", model="R760", certification=CERTIFIED, nics=nics),
        a_node("HV02", vendor="Acme", model="Tower", certification=REFUSED, nics=nics),
    )
    return create_plan(team=team, plan=a_plan(*nodes, windows_server="2022"), by=alice)


def edit(web, url, old_model, values):
    """Change the first row or item on a page that has the model ``old_model``."""
    data = form_data(web.get(url))
    field = next(name for name, value in data.items() if value in (old_model, [old_model]))
    for name, value in values.items():
        data[field.removesuffix("model") + name] = value
    page = web.post(url, data, follow=True)
    assert page.redirect_chain
    return page


@pytest.mark.parametrize(
    ("values", "expected"),
    [
        ({"model": "R250", "name": "HV09"}, None),
        ({"model": "Dell r760", "vendor": ""}, CERTIFIED),
        ({"vendor": "Acme"}, None),
        ({"vendor": "Dell Inc."}, CERTIFIED),
        ({"vendor": "Acme", "model": "Tower"}, REFUSED),
        ({"model": "R250", "certification_status": "not_certified"}, REFUSED),
        ({"model": "R250", "certification_note": "Ask Dell"}, Certification(note="Ask Dell")),
        (
            {"model": "R250", "certification_checked_on": "2026-02-01"},
            replace(CERTIFIED, checked_on="2026-02-01", note=None),
        ),
    ],
)
def test_server_keeps_only_what_is_known_about_its_new_model(web, row, values, expected):
    edit(web, reverse("plan-item", args=[row.code, "servers", "nodes", 1]), "R760", values)

    node = now(row).nodes[0]
    assert node.certification == expected
    assert node.nics[0].certification == CERTIFIED


def test_grid_resets_the_replaced_nic_and_says_so(web, row):
    page = edit(web, tab_url(row.code, "adapters/nics"), "X710", {"model": "USB adapter"})

    assert [node.nics[0].certification for node in now(row).nodes] == [None, CERTIFIED]
    assert "X710 no longer applies" in page.text
