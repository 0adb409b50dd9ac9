"""The last step and the Questions page ask the open guesses, and save the answers in Today."""

import pytest
from django.urls import reverse

from planner.engine.core.running.stored_baseline import starts_from
from planner.models import Guest, Project
from planner.services.plans.stored_plan import snapshot
from planner.services.plans.today import create_project
from tests.change_plan.guesses.guessed_clusters import cluster
from tests.support.pages import form_data
from tests.support.running import running_cluster
from tests.web.design.pages import Page, browser_of, open_step, skip_next_page, visit
from tests.web.design.running_clusters import last_step, post_changes

QUESTION = "Does a domain controller run outside the cluster?"


@pytest.fixture
def today(team, alice):
    return create_project(team=team, plan=cluster(), by=alice)


@pytest.fixture
def option(web, today):
    url = reverse("plan-changes", args=[today.code])
    skip_next_page(web, web.post(url, {"version": today.version, "windows_server": "2025"}))
    return today.other_plans.get()


def question_list(page):
    return visit(page.client, reverse("plan-questions", args=[page.row.code]))


def guesses_on(page):
    ids = page.tree.xpath("//p/@id[starts-with(., 'question-guess-')]")
    return {name.removeprefix("question-guess-") for name in ids}


def asked(page):
    """Return the guesses on the last step, together with those behind Show all."""
    return guesses_on(page) | guesses_on(question_list(page))


@pytest.mark.parametrize("answer", ["no", "yes"])
def test_answer_settles_the_guess_and_updates_the_advice(web, today, answer):
    before = asked(last_step(web, today))

    page = post_changes(web, today, **{answer: "domain-controller"})

    assert before - asked(page) == {"domain-controller"}
    assert ("Run a domain controller outside" in page.text) == (answer == "no")


@pytest.mark.parametrize(
    "answer",
    [{"yes": "clustered"}, {"yes": "edition"}, {"yes": "controllers"}, {"no": "domain-controller"}],
)
def test_answer_in_an_option_corrects_today_and_plans_no_work(web, today, option, answer):
    before = last_step(web, option)
    asked_before = asked(before)
    (version,) = before.tree.xpath("//*[@id='open-questions']/input[@name='version']/@value")

    page = post_changes(web, option, version=version, **answer)

    today.refresh_from_db()
    assert (page.row, today.version) == (option, int(version) + 1)
    assert asked_before - asked(page) == set(answer.values())
    assert page.texts("//*[@id='tasks']//b") == before.texts("//*[@id='tasks']//b")


@pytest.mark.parametrize("answer", ["no", "yes"])
def test_accepted_option_receives_its_own_yes_or_no(web, today, option, answer):
    Project.objects.filter(pk=option.project_id).update(accepted=option)
    before = visit(web, reverse("plan-questions", args=[option.code]))
    form = before.tree.get_element_by_id("open-questions")
    assert "domain-controller" in form.xpath(".//button[@name=$name]/@value", name=answer)
    data = dict(form.form_values()) | {answer: "domain-controller"}

    page = Page(web, web.post(form.action, data, follow=True))

    today.refresh_from_db()
    assert page.path == before.path
    assert guesses_on(before) - guesses_on(page) == {"domain-controller"}
    for row in (today, page.row):
        assert snapshot(row).directory.controller_outside is (answer == "yes")
    assert starts_from(snapshot(page.row), snapshot(today))


def test_accepted_option_does_not_replace_an_answer_that_today_has(web, today, option):
    Project.objects.filter(pk=option.project_id).update(accepted=option)
    today.refresh_from_db()
    today = post_changes(web, today, no="domain-controller").row

    page = post_changes(web, option, version=today.version, yes="domain-controller")

    today.refresh_from_db()
    assert "Today already has this answer. Update this option from Today." in page.text
    assert snapshot(today).directory.controller_outside is False
    assert page.row.version == option.version


@pytest.mark.parametrize("data", [{"yes": "other"}, {"yes": "volumes"}, {"no": "clustered"}])
def test_answer_that_was_not_offered_saves_nothing(web, today, data):
    page = post_changes(web, today, **data)

    assert "Your answer was not saved" in page.text
    assert page.row.version == today.version


def test_outdated_answer_does_not_replace_a_newer_one(web, today):
    post_changes(web, today, no="domain-controller")

    page = post_changes(web, today, yes="domain-controller")

    assert snapshot(page.row).directory.controller_outside is False


def test_guest_of_an_option_cannot_answer_for_today(today, option, django_user_model):
    guest = django_user_model.objects.create_user(email="guest@example.org")
    Guest.objects.create(plan=option, user=guest, role="editor")
    today.refresh_from_db()
    version = today.version

    page = post_changes(browser_of(guest), option, version=version, yes="clustered")

    today.refresh_from_db()
    assert today.version == version
    assert "clustered" in asked(page)
    controls = "//li[div/p[starts-with(@id, 'question-guess-')]]//*[self::a or self::button]"
    assert page.tree.xpath(controls) == question_list(page).tree.xpath(controls) == []


def test_link_for_the_client_starts_with_the_questions(web, today):
    page = last_step(web, today).follow("Ask the client")

    assert QUESTION in page.text
    assert "text-guess-domain-controller" in form_data(page.response, "asking")["picked"]


def test_client_can_be_asked_about_the_guesses_behind_the_advice(web, store):
    page = last_step(web, store(running_cluster()))

    form = page.follow("Ask the client")

    questions = page.texts("//*[@id='open-questions']/ul//p[@id]")
    assert questions
    assert [question for question in questions if question not in form.text] == []


def test_host_of_the_witness_share_is_open_until_the_storage_step_answers_it(web, today):
    for selection in ("no", "yes", "open"):
        open_step(web, today, "storage").save(witness="file_share", witness_on_cluster=selection)

        page = last_step(web, today)

        assert ("witness-host" in asked(page)) is (selection == "open")
        assert snapshot(page.row).quorum.witness.on_cluster is (selection == "yes")
