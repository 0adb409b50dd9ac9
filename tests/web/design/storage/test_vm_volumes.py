"""If volumes are handed over to a new cluster, the last step asks which VMs are on them."""

import pytest
from django.urls import reverse

from planner.engine.change_plan import change_plan
from planner.engine.core.paths import with_value
from planner.engine.designer.changes.planned_changes import add_node
from planner.models import Guest
from planner.services.plans.today import create_project
from tests.change_plan.guesses.guessed_clusters import FULL_ARRAY, cluster, guesses, new_cluster
from tests.support.pages import form_data
from tests.support.stored import now
from tests.web.design.pages import browser_of
from tests.web.design.running_clusters import last_step

PLACEMENT = {"Ledger": "Slow", "Archive": "Slow", "Desk (3 VMs)": "Fast"}


@pytest.fixture
def option(team, alice):
    return create_project(team=team, plan=new_cluster(cluster(**FULL_ARRAY)), by=alice)


def open_form(web, option):
    page = last_step(web, option).follow("Show all")
    (url,) = page.tree.xpath("//a[@aria-describedby='question-guess-vm-volumes']/@href")
    return web.get(url, follow=True)


def answer(web, page, placement):
    data = {field.html_name: placement.get(field.label, "") for field in page.context["form"]}
    return web.post(page.request["PATH_INFO"], form_data(page) | data)


def handovers(plan):
    waves = [task.work for task in change_plan(plan).tasks if task.kind == "move_vms"]
    return {wave.volumes[0].old.name: set(wave.vms) for wave in waves if wave.volumes}


@pytest.mark.parametrize("unset", [None, ("vms/*/disks/*/volume", None), ("vms/*/disks", ())])
def test_answers_correct_today_and_regroup_the_handovers(web, team, alice, unset):
    today = cluster(**FULL_ARRAY)
    plan = new_cluster(with_value(today, *unset) if unset else today)
    option = create_project(team=team, plan=plan, by=alice)

    answer(web, open_form(web, option), PLACEMENT)

    today = now(option.other_plans.get())
    assert [vm.disks[0].volume for vm in today.vms] == list(PLACEMENT.values())
    assert "vm-volumes" not in guesses(now(option))
    assert handovers(now(option)) == {
        "Slow": {"Ledger", "Archive"},
        "Fast": {"Desk-1", "Desk-2", "Desk-3"},
    }


def test_unanswered_vms_stay_open_and_a_stale_form_keeps_its_input(web, option):
    page = open_form(web, option)
    answer(web, page, {"Ledger": "Fast"})

    stale = answer(web, page, PLACEMENT)

    shown = {field.label: field.value() for field in stale.context["form"]}
    assert shown == {"Archive": "Slow", "Desk (3 VMs)": "Fast"}
    assert "vm-volumes" in guesses(now(option))
    assert answer(web, stale, shown).status_code == 302
    assert "Ledger" in handovers(now(option))["Fast"]


def test_guest_of_an_option_cannot_place_the_vms_of_today(option, django_user_model):
    guest = django_user_model.objects.create_user(email="guest@example.org")
    Guest.objects.create(plan=option, user=guest, role="editor")

    assert browser_of(guest).get(reverse("plan-vm-volumes", args=[option.code])).status_code == 404


@pytest.mark.parametrize(
    ("answers", "change"),
    [
        ({}, add_node),
        ({"array_free": "12 TB"}, new_cluster),
        ({"volumes": {"Only": "6 TiB, 50% free"}}, new_cluster),
    ],
)
def test_placement_is_not_asked_if_it_decides_nothing(answers, change):
    assert "vm-volumes" not in guesses(change(cluster(**FULL_ARRAY | answers)))
