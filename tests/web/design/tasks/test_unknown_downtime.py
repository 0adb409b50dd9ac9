"""The open questions include the values that an unknown downtime lacks, and link to them."""

from dataclasses import replace

import pytest
from django.urls import reverse

from planner.engine.change_plan import change_plan
from planner.engine.core.hardware.known_hardware.processors import processor_vendor
from planner.engine.core.paths import with_value
from planner.engine.designer.changes.planned_changes import replace_array, replace_servers
from planner.models import Guest
from planner.services.plans.today import create_project
from tests.change_plan.running_clusters import (
    more_memory,
    sound,
    today_with,
    with_moved_array_cable,
    with_unlike_node,
)
from tests.web.design.pages import browser_of, visit


@pytest.mark.parametrize(
    ("model", "vendor"),
    [
        ("E5-2650 v4", "intel"),
        ("E5-2650v4", "intel"),
        ("E3-1230 v6", "intel"),
        ("E-2388G", "intel"),
        ("X5650", "intel"),
        ("Gold 6226R", "intel"),
        ("EPYC9354", "amd"),
        ("AMD Gold 6226", "amd"),
        ("Ryzen 9 7950X", "amd"),
        ("9354", "amd"),
        ("9999", None),
    ],
)
def test_vendor_is_recognized_without_the_brand(model, vendor):
    assert processor_vendor(model) == vendor


def replaced(old_model, new_model):
    today = today_with(sound(), "nodes/*/processor/vendor", None)
    plan = replace_servers(today_with(today, "nodes/*/processor/model", old_model))
    plan = with_value(plan, "nodes/*/processor/vendor", None)
    return with_value(plan, "nodes/*/processor/model", new_model)


def test_only_intel_servers_join_a_cluster_of_e5_processors():
    assert change_plan(replaced("E5-2650 v4", "EPYC 9354")).new_cluster
    intel = change_plan(replaced("E5-2650 v4", "Xeon Gold 6430"))
    assert intel.without_full_validation.downtime == "none"


CHANGES = {
    "processor/vendor": lambda: replaced("2650 v4", "Xeon Gold 6430"),
    "processor/model": lambda: with_unlike_node(cores_per_socket=8),
    "memory_gib": lambda: more_memory(today_with(sound(), "vms/*/memory_gib", None)),
    "vms": lambda: more_memory(today_with(sound(), "vms", ())),
    "volume": lambda: replace_array(today_with(sound(), "vms/*/disks/*/volume", None)),
    "disks": lambda: replace_array(today_with(sound(), "vms/*/disks", ())),
    "type": lambda: more_memory(today_with(sound(), "quorum/witness/type", None)),
    "enabled": lambda: with_moved_array_cable(today_with(sound(), "storage/mpio/enabled", None)),
}


@pytest.mark.sampled(1)
@pytest.mark.parametrize("field", CHANGES)
def test_unknown_downtime_has_its_missing_value(field):
    change = change_plan(CHANGES[field]()).without_full_validation

    assert change.downtime == "unknown"
    assert [name for _, name in change.missing_values if name.endswith(field)]


@pytest.fixture
def option(team, alice):
    """Return a new cluster whose domain membership is unknown, like the old processors."""
    plan = replace(replace_servers(sound(windows_server="2016")), windows_server="2025")
    plan = with_value(plan, "nodes/*/processor/model", "Xeon Gold 6430")
    plan = with_value(plan, "directory/mode", None)
    return create_project(team=team, plan=plan, by=alice)


def answer_urls(web, option):
    """Return where Answer leads for each value that the downtime lacks, by the value's field."""
    page = visit(web, reverse("plan-questions", args=[option.code]))
    needed = set(change_plan(option.document).missing_values)
    urls = {}
    for question in page.response.context["questions"]:
        for field in {field for _, field in needed.intersection(question.missing)}:
            urls[field] = web.get(page.path, {"answer": question.key}).url
    return urls


def test_each_value_links_to_the_plan_that_lacks_it(web, option):
    urls = answer_urls(web, option)
    in_option, in_today = urls["mode"], urls["processor/model"]

    assert str(option.code) in in_option
    assert "mode" in {value.field for value in web.get(in_option).context["question"].values}
    assert str(option.project.first_plan.code) in in_today
    assert f'id="{in_today.partition("#")[2]}"' in web.get(in_today).text


def test_guest_of_the_option_gets_no_link_to_today(option, mallory):
    Guest.objects.create(plan=option, user=mallory, role="editor")

    urls = answer_urls(browser_of(mallory), option)

    assert {url.split("/")[2] for url in urls.values()} == {str(option.code)}
