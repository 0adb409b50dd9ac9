import pytest
from django.urls import reverse

from planner.engine.schema import Storage, Volume
from planner.services.plans.saving import create_plan
from tests.support.builders import a_node, a_plan, example
from tests.support.pages import form_data, markup
from tests.support.stored import now

pytestmark = pytest.mark.django_db


def test_storage_page_shows_storage_type_on_first_tab_and_volumes_on_separate_tab(
    sign_in, team, alice
):
    plan = a_plan(a_node(), storage=Storage(type="iscsi", volumes=(Volume(name="CSV01"),)))
    row = create_plan(team=team, plan=plan, by=alice)
    web = sign_in(alice)

    page = web.get(reverse("plan-storage-tab", args=[row.code, "storage"]))
    volumes = web.get(reverse("plan-storage-tab", args=[row.code, "volumes"]))

    assert 'name="storage-type"' in page.text
    assert ">Volumes</a>" in page.text
    assert 'value="CSV01"' in volumes.text


def test_redesign_button_saves_other_fields_and_previews_new_storage_type_in_wizard(
    sign_in, team, alice
):
    row = create_plan(team=team, plan=example("iscsi-2node-2025"), by=alice)
    web, url = sign_in(alice), reverse("plan-storage-tab", args=[row.code, "storage"])
    page = web.get(url)
    assert 'name="redesign" value="iscsi"' in markup(page)
    changes = {"storage-type": "fibre_channel", "storage-mpio_policy": "Least Queue Depth"}

    preview = web.post(url, {**form_data(page), **changes, "redesign": "iscsi"}, follow=True)

    assert (now(row).storage.type, now(row).storage.mpio.policy) == ("iscsi", "Least Queue Depth")
    assert preview.context["plan"].storage.type == "fibre_channel"
    assert not any(check.level == "blocker" for check in preview.context["checks"].lines)
