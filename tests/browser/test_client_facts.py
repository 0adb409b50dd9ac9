"""Browser tests of the wizard's questions about what the client keeps."""

import pytest
from playwright.sync_api import expect

from clusterwright import quick_start
from planner.services.plans.today import create_project
from tests.browser.conftest import barriers
from tests.browser.entering import open_step, with_script, without_script
from tests.browser.walk import change_rows, choose
from tests.support.running import running_cluster

pytestmark = [pytest.mark.browser, pytest.mark.very_slow, pytest.mark.django_db(transaction=True)]


@without_script
def test_questions_appear_with_the_answers_that_they_depend_on(page, team, alice):
    row = create_project(team=team, plan=quick_start({"rooms": 2}), by=alice)
    open_step(page, row, "storage")
    free_space = page.get_by_label("Free on each array")
    lines = page.get_by_role("group", name="Each room has its own internet line")
    expect(free_space).to_be_hidden()
    expect(lines).to_be_visible()

    page.get_by_label("already owns this storage").check()
    choose(page, "Quorum witness", "File share")
    expect(free_space).to_be_visible()
    expect(lines).to_be_hidden()

    open_step(page, row, "networking")
    speeds = page.locator("[name$=switch_speed]:visible")
    expect(speeds).to_have_count(0)
    page.get_by_label("LAN switches are already owned").check()
    expect(speeds).to_have_count(1)
    choose(page, "Switches per room", "Two, plus two")
    expect(speeds).to_have_count(1)
    page.get_by_label("Storage switches are already owned").check()
    expect(speeds).to_have_count(2)


@with_script
def test_checks_follow_the_table_of_volumes(page, team, alice):
    open_step(page, create_project(team=team, plan=running_cluster(), by=alice), "storage")

    change_rows(page, "Remove volume 2")
    page.get_by_label("Volume 1 size").fill("4")
    page.keyboard.press("Tab")
    page.keyboard.type("8%")

    expect(page.get_by_role("list", name="Checks")).to_contain_text("CSV01 is 92% full")
    assert barriers(page) == {}
