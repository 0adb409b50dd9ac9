"""Correcting Today, and changing the option's design."""

import json

from django.urls import reverse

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
