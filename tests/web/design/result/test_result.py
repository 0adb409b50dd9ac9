"""The recommended changes on the wizard's last step."""

import pytest
from django.urls import reverse

from planner.engine.core.paths import with_value
from planner.engine.designer.quick_start import quick_start
from planner.engine.recommendation.declining import with_declined
from planner.models import Plan as PlanRow
from planner.services.plans.stored_plan import snapshot
from tests.recommendation.designs import drawn_design, faults
from tests.web.design.pages import open_step, visit

ALL = ["switch", "ports", "memory"]


@pytest.fixture
def row(store):
    return store(drawn_design())


def post(web, row, keys, *, follow=True, **more):
    data = {"version": row.version, "change": keys, **more}
    return web.post(reverse("plan-changes", args=[row.code]), data, follow=follow)


def stored(row):
    return snapshot(PlanRow.objects.get(pk=row.pk))


def test_applied_changes_leave_a_sound_plan_with_nothing_more_to_recommend(web, row):
    response = post(web, row, ALL)

    assert not faults(stored(row))
    assert not response.context[0]["lines"]


def test_last_step_with_advice_opens_on_the_entered_design_and_its_download(web, row):
    page = open_step(web, row, "build-plan")

    download = "//h2[.='Design summary']/preceding-sibling::*[1][preceding::input[@name='change']]"
    buttons = page.texts(f"{download}//*[contains(@class, 'btn')]")
    assert buttons == ["Download build plan", "View and print"]
    assert page.tree.xpath("//input[@name='shown'][@checked]/@value") == ["before"]


def test_applied_changes_survive_the_next_edit_in_the_wizard(web, row):
    post(web, row, ALL, follow=False)
    nodes = stored(row).nodes

    open_step(web, row, "storage").save(witness="cloud")

    assert (stored(row).quorum.witness.type, stored(row).nodes) == ("cloud", nodes)


def test_changes_saved_as_an_option_leave_the_first_plan_alone(web, row):
    option = post(web, row, ALL, as_option="").context["row"]

    assert (stored(row), faults(stored(option))) == (drawn_design(), set())


@pytest.mark.parametrize(("keys", "left"), [(ALL, 0), (ALL[:2], 1), ([], 3), (["unknown"], 3)])
def test_selection_is_checked_without_being_saved(web, row, keys, left):
    response = post(web, row, keys, preview="")

    assert len(response.context["changed_faults"]) == left
    assert stored(row) == drawn_design()


@pytest.mark.parametrize("keys", [[], ["switch", "unknown"]])
def test_empty_or_unknown_selection_saves_nothing(web, row, keys):
    response = post(web, row, keys)

    assert [each.level_tag for each in response.context["messages"]] == ["warning"]
    assert stored(row) == drawn_design()


def test_changes_for_an_older_revision_are_not_applied(web, row):
    post(web, row, ["memory"], follow=False)

    post(web, row, ["switch"])

    assert len(stored(row).switches) == 1


@pytest.mark.parametrize("scenario", [{}, {"scenario": "existing_cluster"}])
def test_declined_change_is_remembered_until_it_is_reconsidered(web, store, scenario):
    row = store(drawn_design(**scenario))

    response = post(web, row, [], decline="memory")

    assert stored(row).declined_changes == ("memory",)
    assert "memory" not in [line.change.key for line in response.context["lines"]]
    assert "The next best choice is to add a node." in response.text

    row.refresh_from_db()
    response = post(web, row, [], reconsider="memory")

    assert stored(row).declined_changes == ()
    assert [line.change.key for line in response.context["lines"]] == ALL


def test_last_change_can_be_reconsidered_although_none_is_left(web, store):
    row = store(quick_start({"storage": "SAS, 1 HBA port"}))

    response = post(web, row, [], decline="hba")

    assert "We found no alternative." in response.text
    assert 'name="reconsider" value="hba"' in response.text


def test_change_that_is_not_listed_cannot_be_declined(web, row):
    response = post(web, row, [], decline="cache")

    assert "Nothing was applied" in response.text
    assert stored(row).declined_changes == ()


def test_assumption_behind_a_purchase_links_to_its_answer(web, store):
    row = store(quick_start({"nodes": 2, "server": "2 x 16 cores, 1024 GB", "vms": "29 x 1/32/60"}))

    page = web.get(reverse("plan-wizard-result", args=[row.code])).text

    assert '">Confirm the reserve' in page


def test_assessment_without_changes_still_says_what_to_decide_and_consider(web, store):
    answers = {
        "windows_server": "2019",
        "server": "Dell R730",
        "storage": "FC, 20 TB, 2 HBA ports, 1 HBA card",
    }
    row = store(quick_start({"scenario": "existing_cluster", **answers}))

    text = web.get(reverse("plan-wizard-result", args=[row.code])).content.decode()

    assert "Plan the replacement of" in text
    assert "Also consider" in text


def test_find_fixes_without_a_fix_leads_to_the_value(web, store):
    plan = quick_start({"rooms": 2, "storage": "S2D"})
    row = store(with_value(plan, "site_links/*/round_trip_ms", 80))

    findings = visit(web, reverse("plan-findings", args=[row.code]))
    page = visit(web, reverse("plan-changes", args=[row.code]))

    assert "80" in findings.follow("Edit").tree.xpath("//input/@value")
    assert "We have no change to recommend for the following problem" in page.text
    title, *_ = page.texts("//*[@id='unsolved']//li/a")
    assert "80" in page.follow(title).tree.xpath("//input/@value")


def test_missing_site_links_are_asked_for_with_a_link_to_their_grid(web, store):
    row = store(with_value(quick_start({"rooms": 2}), "site_links", ()))

    page = visit(web, reverse("plan-changes", args=[row.code]))

    answer = "//li[contains(., 'site links')]/*[@class='question-answers']/a/@href"
    (url,) = page.follow("Checks").follow("Open questions").tree.xpath(answer)
    assert "Add site link" in visit(web, url).follow("Site links").text


@pytest.mark.parametrize("scenario", ["new_cluster", "existing_cluster"])
@pytest.mark.parametrize("has_dep", [True, False])
def test_problem_that_the_changes_leave_is_listed_before_their_button(
    web, store, scenario, has_dep
):
    answers = {
        "scenario": scenario,
        "nodes": 2,
        "switches": 1,
        "owned": "servers",
        "witness": "disk",
    }
    plan = quick_start(answers | {"server": "2 x 16 cores, 512 GB", "vms": "6 x 2/8/80"})

    page = open_step(web, store(with_value(plan, "nodes/*/processor/dep", has_dep)), "build-plan")

    listed = "//ol[@aria-label='Recommended changes']/following-sibling::*[@id='unsolved']"
    links = page.tree.xpath(f"{listed}[following-sibling::*[@class='step-nav']]//li/a")
    assert any("DEP" in link.text or "Execution" in link.text for link in links) != has_dep
    assert page.tree.xpath("//input[@name='change']")


def test_problem_of_a_declined_change_is_not_listed_as_having_no_change(web, store):
    page = open_step(web, store(with_declined(drawn_design(), "ports")), "build-plan")

    assert page.texts("//*[@class='declined-change']")
    assert not page.texts("//*[@id='unsolved']")
