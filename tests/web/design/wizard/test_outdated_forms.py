"""Tests for wizard pages that stayed open in a browser while Clusterwright was upgraded."""

import pytest
from django.urls import reverse

import planner
from planner.engine.core.editing.assumptions import is_assumed
from planner.models import Plan as PlanRow
from tests.support.stored import now
from tests.web.design.nodes.hardware import PLAN, with_cards
from tests.web.design.pages import STEPS, Page, a_file, open_step, visit


@pytest.fixture
def upgrade(monkeypatch):
    return lambda: monkeypatch.setattr(planner, "__version__", "99.0.0")


def post_outdated(web, row, step, fields):
    """Post a form of another version, and check that nothing is saved."""
    before = now(row)
    data = {"app_version": "1.8.0-2", "version": 1, **fields}
    page = Page(web, web.post(reverse("plan-wizard", args=[row.code, step]), data))
    assert has_notice(page)
    assert now(row) == before
    return page


def has_notice(page):
    return bool(page.texts("//*[@id='outdated-form']"))


def left_over(page):
    return page.texts("//*[@id='outdated-form']//li")


@pytest.mark.parametrize("step", ["", *STEPS])
def test_form_is_shown_again_with_all_its_answers_after_an_upgrade(web, edited, upgrade, step):
    page = open_step(web, edited, step)
    upgrade()

    again = page.submit()

    assert has_notice(again)
    assert (again.answers, left_over(again)) == (page.answers, [])
    again.leave()


def test_change_that_was_reviewed_before_an_upgrade_is_reviewed_again(web, edited, upgrade):
    review = open_step(web, edited, "storage").submit(storage="fibre_channel")
    assert review.is_review
    upgrade()

    second_review = review.submit().submit()

    assert second_review.is_review
    assert now(edited).storage.type == "iscsi"
    second_review.leave()
    assert now(edited).storage.type == "fibre_channel"


@pytest.mark.parametrize("route", ["wizard", "wizard-all"])
def test_new_plan_is_created_only_from_the_current_form(web, upgrade, route):
    page = visit(web, reverse(route))
    upgrade()

    again = page.submit(client="Tailspin")

    assert not PlanRow.objects.exists()
    assert again.submit().row.client_name == "Tailspin"


def test_live_checks_are_refused_for_an_outdated_form(web, row, upgrade):
    page = open_step(web, row, "nodes")
    upgrade()

    response = web.post(page.path, page.values, headers={"HX-Request": "true"})

    assert (response.status_code, response["Clusterwright-Banner"]) == (409, "true")


def test_answers_that_moved_to_another_step_are_kept(web, row):
    post_outdated(web, row, "networking", {"dns_servers": "10.0.0.53"}).save()

    assert open_step(web, row, "addresses").answers["dns_servers"] == "10.0.0.53"
    assert is_assumed(now(row), "directory", "domain")


def test_answers_without_a_field_are_listed(web, row):
    typed = {"rack_name": "<b>R7", "export": a_file()}

    page = post_outdated(web, row, "networking", typed)

    assert left_over(page) == ["Rack name: <b>R7", "Export: vms.csv"]


def test_certification_is_not_applied_to_rows_that_were_regrouped(web, store):
    typed = {"server_1_status": "certified", "nic_1_status": "certified"}

    page = post_outdated(web, store(with_cards(PLAN)), "certification", typed)

    assert [page.answers[name] for name in typed] == ["certified", "unknown"]
    assert left_over(page) == ["Nic 1 status: certified"]


def test_outdated_form_keeps_what_a_colleague_saved(web, row, upgrade):
    mine = open_step(web, row, "addresses")
    open_step(web, row, "addresses").save(domain="ad.tailspin.com")
    upgrade()

    page = mine.submit(dns_servers="10.0.0.53")

    assert has_notice(page)
    assert (page.answers["domain"], page.answers["dns_servers"]) == ("ad.tailspin.com", "10.0.0.53")


@pytest.mark.parametrize(("more", "node_count"), [({}, 4), ({"memory": "768"}, 3)])
def test_post_of_a_script_is_saved_unless_an_answer_would_be_lost(web, row, more, node_count):
    web.post(reverse("plan-wizard", args=[row.code, "nodes"]), {"version": 1, "nodes": 4, **more})

    assert len(now(row).nodes) == node_count


def test_outdated_form_is_not_saved_even_if_it_was_reviewed(web, row):
    page = open_step(web, row, "storage")

    web.post(
        page.path, page.values | {"app_version": "1.4.0", "witness": "cloud", "reviewed": "yes"}
    )

    row.refresh_from_db()
    assert row.version == 1
