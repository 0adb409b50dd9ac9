"""Tests for the button that fills a section's empty fields with recommended values."""

import re

import pytest

from planner.models import Plan as PlanRow
from planner.services.plans.saving import create_plan
from planner.services.plans.stored_plan import snapshot
from tests.support.builders import example
from tests.support.pages import form_data, tab_url

pytestmark = pytest.mark.django_db


@pytest.fixture
def row(team, alice):
    plan = example("half-done-2019")
    return create_plan(team=team, plan=plan, by=alice)


def test_recommended_values_button_fills_empty_fields_and_keeps_typed_values(web, row):
    url = f"{row.get_absolute_url()}cluster/windows/"
    page = web.get(url)
    offered = re.search(
        r"<span title=\"[^\"]*\">[0-9]+ empty fields have a recommended value",
        page.content.decode(),
    )
    assert "System drive" in offered[0]
    typed = {**form_data(page), "host-power_plan": "balanced", "recommended": "1"}

    answer = web.post(url, typed, follow=True)

    host = snapshot(PlanRow.objects.get(pk=row.pk)).host
    assert (host.system_drive, host.firewall) == ("C:", "windows")
    assert host.power_plan == "balanced"
    assert "Applied the recommended values:" in answer.content.decode()


def test_recommended_values_button_is_hidden_when_there_is_nothing_to_recommend(web, team, alice):
    row = create_plan(team=team, plan=example("iscsi-2node-2025"), by=alice)

    page = web.get(tab_url(row.code, "nodes")).content.decode()

    assert 'name="recommended"' not in page
