"""The assessment's form, which combines the recommended changes with the client's wishes."""

import pytest
from django.urls import reverse
from lxml import html

from planner.engine.core.paths import with_value
from planner.models import Plan as PlanRow
from planner.services.offers.storing import current_offer, read_offer
from planner.services.plans.today import create_project
from tests.designer.changes.editing import new_cluster
from tests.recommendation.designs import client_cluster
from tests.support.pages import form_data
from tests.support.running import running_cluster
from tests.support.stored import now
from tests.web.design.running_clusters import last_step, post_changes


@pytest.fixture
def store(team, alice):
    return lambda plan: create_project(team=team, plan=plan, by=alice)


def wishes(page, condition=""):
    return page.tree.xpath(f"//*[@id='wish-list']//input{condition}/@id")


def test_wishes_and_selected_changes_become_one_option(web, store):
    choices = {"change": ["switch", "memory"], "replace": ["servers", "array"], "add_nodes": 1}

    page = post_changes(web, store(running_cluster()), **choices)

    plan = now(page.row)
    assert (page.row.letter, page.step, plan.windows_server) == ("A", "build-plan", "2025")
    assert list(plan.node_by_name) == ["hd-hv3", "hd-hv4", "hd-hv5"]
    assert (list(plan.array_by_name), len(plan.switches)) == (["san02"], 2)


def test_requested_upgrade_is_made_in_place(web, store):
    option = post_changes(web, store(running_cluster()), windows_server="2025").row

    assert now(option).work.upgrade_method == "in_place"


def test_planned_change_links_to_its_printable_plan(web, store):
    page = post_changes(web, store(running_cluster()), windows_server="2025")

    assert page.tree.xpath("//a[.='View and print']/@href") == [
        reverse("plan-documents-print", args=[page.row.code])
    ]


def test_option_that_is_ruled_out_can_be_removed_beside_its_price(web, store):
    today = store(running_cluster())
    first = post_changes(web, today, windows_server="2025").row
    web.post(reverse("plan-proposal-create", args=[first.code]))
    second = post_changes(web, today, replace="array")
    assert "now offers options A and B" in second.response.text

    url = reverse("plan-proposal-edit-prices", args=[second.row.code])
    editor = web.get(url)
    (button,) = html.fromstring(editor.text).xpath(
        "//*[@id='prices']//button[normalize-space()='Remove option A from the proposal']"
    )
    saved = web.post(
        url, form_data(editor) | {button.get("name"): button.get("value")}, follow=True
    )

    assert read_offer(current_offer(today)).keys == ("B",)
    assert "Restore option A" in saved.text
    assert "remove-option" not in saved.text


def test_preview_keeps_the_wishes_and_marks_the_repairs_that_they_replace(web, store):
    choices = {"change": ["switch", "memory"], "replace": "servers"}

    page = post_changes(web, store(running_cluster()), preview="", **choices)

    assert (wishes(page, "[@checked]"), PlanRow.objects.count()) == (["replace-servers"], 1)
    assert page.tree.xpath("//ol//em[normalize-space()]/@id") == ["depends-memory"]
    assert "HD-HV3" in page.texts("//*[@id='changed-drawing']")[0]


def test_recommended_replacement_is_offered_only_once(web, store):
    today = store(client_cluster(windows_server="2012 R2"))

    assert "replace-servers" not in wishes(last_step(web, today))
    assert "replace-servers" in wishes(last_step(web, today, selected=1))


def test_unsuitable_wish_is_disabled_with_its_reason(web, store):
    page = last_step(web, store(client_cluster(storage="S2D")))

    assert wishes(page, "[@disabled]") == ["replace-array"]
    assert "no array" in page.texts("//*[@id='replace-array']/..")[0]


def test_refused_request_keeps_the_choices_and_names_the_way_forward(web, store):
    today = store(client_cluster(windows_server="2019", storage="SAS, 30 TB"))

    refused = post_changes(web, today, replace="servers")

    assert "Replace the array too" in refused.text
    assert (wishes(refused, "[@checked]"), PlanRow.objects.count()) == (["replace-servers"], 1)
    assert post_changes(web, today, replace=["servers", "array"]).row.letter == "A"


@pytest.mark.parametrize("data", [{"replace": "racks"}, {"windows_server": "2022"}])
def test_invalid_or_empty_request_creates_no_option(web, store, data):
    assert "Nothing was" in post_changes(web, store(running_cluster()), **data).text
    assert PlanRow.objects.count() == 1


@pytest.mark.parametrize(
    ("pattern", "value"),
    [("cluster/name", "HD-CLUSTER"), ("cluster/addresses/*/address", "192.168.10.10")],
)
def test_clash_links_to_the_field_that_holds_it(web, store, pattern, value):
    row = store(with_value(new_cluster(), pattern, value))

    page = last_step(web, row).follow("Name, address, port or LUN in use")

    assert page.tree.xpath("//input[@type='text'][@value=$value]", value=value)
