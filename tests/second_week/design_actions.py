"""Correcting Today, and changing the option's design."""

import json
from dataclasses import replace

from django.urls import reverse

from planner.engine.core.paths import change_part
from planner.models import Nic
from tests.second_week.invariants import hardware_of
from tests.second_week.person import main_form
from tests.support.pages import tab_url


def rename_node(week, person):
    yield from _rename_in_today(week, person, "nodes")


def rename_vms(week, person):
    yield from _rename_in_today(week, person, "vms")


def recount_vms(week, person):
    form = _open_form(person, tab_url(week.today.code, "vms"))
    yield
    person.submit(form, {f"vms-{week.choose([0, 1])}-count": week.choose([2, 4, 5])})
    _update_option(week, person)


def correct_windows_version(week, person):
    form = _open_form(person, reverse("plan-wizard", args=[week.today.code, "project"]))
    yield
    other_version = "2019" if form.fields["windows_server"] == "2016" else "2016"
    _save_step(person, form, {"windows_server": other_version})
    _update_option(week, person)


def reverse_nodes(week, person):
    path = f"plans/{week.today.code}/"
    response = person.call("GET", path)
    yield
    today = response.json()
    today["nodes"].reverse()
    assert person.call("PUT", path, json.dumps(today), response["ETag"]).status_code in (200, 412)
    _update_option(week, person)


def change_memory(week, person):
    """Plan or drop the memory upgrade of one of the first two nodes."""
    form = _open_form(person, tab_url(week.option.code, "nodes"))
    field = f"nodes-{week.choose([0, 1])}-memory_gib"
    yield
    person.submit(form, {field: 256 if form.fields[field] == "512" else 512})
    week.asked_hardware = {"memory"}


def add_vms_in_table(week, person):
    form = _open_form(person, tab_url(week.option.code, "vms"))
    yield
    person.submit(form, {"vms-0-count": int(form.fields["vms-0-count"]) + 4})


def add_vms_in_wizard(week, person):
    form = _open_form(person, week.url("plan-wizard", "workload"))
    field = next(name for name in form.fields if name.endswith("_count"))
    yield
    review = person.submit(form, {field: int(form.fields[field]) + 4}).page
    if review is None:
        return
    if (
        review.xpath("//button[@name='resize']")
        and week.choose(["keep", "keep", "resize"]) != "keep"
    ):
        person.submit(main_form(review), {"resize": ""})
        week.asked_hardware = set(hardware_of(week.plan))
    else:
        person.submit(main_form(review), {})


def save_model(week, person):
    """Set a NIC's firmware as a script would, which must change nothing else."""
    yield
    nic = Nic.objects.filter(node__plan=week.option).earliest("node__name", "name")
    nic.firmware = f"22.{week.new_number()}"
    nic.save(by=person.user)
    path = f"nodes/{nic.node.name}/nics/{nic.name}"
    expected = change_part(week.plan, path, firmware=nic.firmware)
    week.look()
    # With kept hosts, any save also stores the order of the work that has started.
    expected = replace(expected, work=replace(expected.work, turns=week.plan.work.turns))
    assert week.plan == expected, "More than the firmware changed"
    assert week.schedule == week.before.schedule, "The waves or dates changed"


def _rename_in_today(week, person, grid):
    form = _open_form(person, tab_url(week.today.code, grid))
    field = f"{grid}-{week.choose([0, 1])}-name"
    yield
    person.submit(form, {field: week.new_name(form.fields[field])})
    _update_option(week, person)


def _open_form(person, url):
    return person.open(url).get_element_by_id("answers")


def _save_step(person, form, values):
    review = person.submit(form, values).page
    if review is not None:
        form = main_form(review)
        button = form.find(".//button")
        person.submit(form, {button.get("name", "save"): button.get("value", "")})


def _update_option(week, person):
    """Apply the corrections that need a review, and select "As planned" in each conflict."""
    if not week.plan.is_change:  # A migration is its project's only plan.
        return
    page = person.open(week.url("plan-today-update"))
    if page is not None:
        form = page.get_element_by_id("update")
        choices = dict.fromkeys(form.xpath(".//input[@type='radio']/@name"), "theirs")
        assert person.submit(form, choices) == (None, False)
