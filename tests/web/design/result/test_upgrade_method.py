"""Choosing the upgrade method on the last step."""

import pytest
from django.urls import reverse

import clusterwright
from planner.engine.core.paths import with_value
from planner.engine.core.text.formatting import hours
from planner.services.plans.today import create_project
from tests.change_plan.running_clusters import upgrade
from tests.documents.change_steps.changes import sound
from tests.support.stored import now
from tests.web.design.pages import Page, open_step

SECTION = "//*[@aria-label='Upgrade method']"


def choose(web, row, method):
    url = reverse("plan-upgrade-method", args=[row.code])
    return Page(web, web.post(url, {"version": row.version, "method": method}, follow=True))


@pytest.mark.parametrize(
    ("posted", "stored", "button"),
    [("in_place", "in_place", "Reinstall instead"), ("other", None, "Upgrade in place instead")],
)
def test_only_a_known_method_is_stored(web, team, alice, posted, stored, button):
    row = create_project(team=team, plan=upgrade(sound(), "2025", None), by=alice)

    page = choose(web, row, posted)

    assert now(row).work.upgrade_method == stored
    assert page.texts(f"{SECTION}//button") == [button]
    assert "New servers" not in page.texts(SECTION)[0]


def test_excluded_upgrade_gives_the_reason_instead_of_a_choice(web, team, alice):
    plan = with_value(upgrade(sound(), "2025"), "edition", "standard")

    page = open_step(web, create_project(team=team, plan=plan, by=alice), "build-plan")

    assert "from Datacenter to Standard" in page.texts(SECTION)[0]
    assert page.texts(f"{SECTION}//button") == []


def test_several_rounds_are_compared_with_new_servers(web, team, alice):
    today = sound(windows_server="2016")
    minutes = sum(task.minutes for task in clusterwright.changes(today, replace="servers").tasks)
    row = create_project(team=team, plan=upgrade(today, "2025"), by=alice)

    page = open_step(web, row, "build-plan")

    assert " ".join(f"about {hours(minutes / 60)} of work".split()) in page.texts(SECTION)[0]
