import pytest
from django.urls import reverse

from planner.schema import Storage, Volume
from planner.services.plans.saving import create_plan
from tests.support.builders import a_node, a_plan

pytestmark = pytest.mark.django_db


def test_storage_page_shows_storage_type_on_first_tab_and_volumes_on_separate_tab(
    sign_in, team, alice
):
    plan = a_plan(a_node(), storage=Storage(type="iscsi", volumes=(Volume(name="CSV01"),)))
    row = create_plan(team=team, plan=plan, by=alice)
    web = sign_in(alice)

    page = web.get(reverse("plan-storage", args=[row.code]))
    volumes = web.get(reverse("plan-storage-tab", args=[row.code, "volumes"]))

    assert 'name="storage-type"' in page.text
    assert ("Volumes", 1) in [(title, count) for title, _, count, _ in page.context["tabs"]]
    assert 'value="CSV01"' in volumes.text
