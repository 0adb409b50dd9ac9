"""Tests that the page of details reads an organizational unit as the wizard does."""

import pytest

from planner.engine.designer.quick_start import quick_start
from planner.services.plans.saving import create_plan
from tests.support.pages import form_data, tab_url
from tests.support.stored import now

pytestmark = pytest.mark.django_db
UNIT = "cluster-organizational_unit"


def save(web, row, values):
    url = tab_url(row.code, "platform")
    return web.post(url, form_data(web.get(url)) | values)


@pytest.mark.parametrize(
    ("answers", "values"),
    [
        ({}, {UNIT: "fabrikam.com/IT/Hosts"}),
        ({"domain": "fabrikam.com"}, {UNIT: "IT/Hosts"}),
        ({"domain": "old.example"}, {UNIT: "IT/Hosts", "directory-domain": "fabrikam.com"}),
    ],
)
def test_path_becomes_a_distinguished_name(web, team, alice, answers, values):
    row = create_plan(team=team, plan=quick_start(answers), by=alice)

    save(web, row, values)

    assert now(row).cluster.organizational_unit == "OU=Hosts,OU=IT,DC=fabrikam,DC=com"


def test_path_without_a_domain_is_questioned_and_kept(web, team, alice):
    row = create_plan(team=team, plan=quick_start({}), by=alice)

    page = save(web, row, {UNIT: "IT/Hosts"})

    assert "Organizational unit does not give" in page.text
    assert 'value="IT/Hosts"' in page.text
    assert now(row) == quick_start({})
