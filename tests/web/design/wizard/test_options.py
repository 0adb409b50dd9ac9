"""Tests for saving a change as another option, and for applying VM changes to all options."""

from dataclasses import replace

import pytest
from django.urls import reverse

from planner.engine.rules import check
from planner.models import Guest
from planner.services.plans.saving import save_plan
from planner.services.releases import release_plan
from tests.support.projects import plans_of
from tests.support.stored import now
from tests.web.design.pages import browser_of, open_step

POOL = {"storage": "storage_spaces_direct"}


@pytest.fixture
def option(web, row):
    return open_step(web, row, "storage").submit("Save as option B", **POOL).row


def with_small_vms(web, row, count, button="", **typed):
    page = open_step(web, row)
    return page.submit(button, **{page.name_of("Small: quantity"): count}, **typed)


def vm_counts(row):
    return [sum(vm.count for vm in now(each).vms) for _, each in sorted(plans_of(row).items())]


@pytest.mark.parametrize("from_review", [False, True])
def test_save_as_option_leaves_plan_unchanged(web, edited, from_review):
    before, page = now(edited), open_step(web, edited, "storage")

    if from_review:
        page = page.submit(**POOL).submit("Save as option B")
    else:
        page = page.submit("Save as option B", **POOL)

    assert (page.row.letter, page.row.project.first_plan) == ("B", edited)
    assert "Saved as option B." in page.text
    assert now(page.row).storage.type == "storage_spaces_direct"
    assert now(edited) == before


def test_new_option_includes_what_colleague_saved_meanwhile(web, row, bob):
    page = open_step(web, row, "storage")
    open_step(browser_of(bob), row, "addresses").leave(domain="corp.contoso.com")

    saved = now(page.submit("Save as option B", **POOL).row)

    assert (saved.directory.domain, saved.storage.type) == ("corp.contoso.com", POOL["storage"])


def test_option_cannot_have_another_client(web, row):
    page = open_step(web, row, "project").submit("Save as option B", client="Contoso")

    assert "all options have the same client" in page.summary[0]
    assert (page.row.version, len(plans_of(row))) == (1, 1)


def test_vms_of_new_option_reach_the_original(web, row):
    review = with_small_vms(web, row, 35, "Save as option B", **POOL)

    page = review.submit()  # Enter must not save the whole change to the original

    assert vm_counts(row) == [43, 43]
    assert (now(row).storage.type, page.row.letter) == ("iscsi", "B")
    assert "Saved as option B. This also changed option A." in page.text


def test_vm_change_resizes_every_option_and_is_undone_in_all(web, row, option):
    before = [now(row), now(option)]

    page = with_small_vms(web, row, 200)

    assert vm_counts(row) == [208, 208]
    assert "This also changed option B." in page.text
    assert now(option).nodes[0].memory_gib > before[1].nodes[0].memory_gib
    assert check(now(option)).verdict == check(before[1]).verdict

    web.post(reverse("plan-undo", args=[row.code]), {"version": page.row.version})

    assert [now(row), now(option)] == before


def test_vm_change_keeps_vm_that_only_the_other_option_has(web, row, option, alice, mallory):
    release_plan(row=option, by=alice, status="approval")
    Guest.objects.create(plan=option, user=mallory, role="editor")
    review, plan = with_small_vms(web, row, 35), now(option)
    assert review.texts("//*[@class='effects']//p[strong='Option B:']")
    vms = (*plan.vms, replace(plan.vms[-1], name="Edited"))
    save_plan(row=option, plan=replace(plan, vms=vms), version=option.version, by=mallory)

    review.leave("Apply")

    assert vm_counts(row) == [43, 45]


def test_message_says_that_only_the_details_reached_the_other_option(web, row, option):
    page = open_step(web, row).apply(title="Depot", nodes=4)

    assert "This also changed the project details of option B." in page.text


def test_step_offers_to_save_as_an_option_with_production_settings(web, row, settings):
    """A condition that Django cannot evaluate is false in production, but true in other tests."""
    [engine] = settings.TEMPLATES
    settings.TEMPLATES = [engine | {"OPTIONS": engine["OPTIONS"] | {"string_if_invalid": ""}}]

    page = web.get(reverse("plan-wizard", args=[row.code, "storage"]))

    assert 'name="as_option"' in page.text
