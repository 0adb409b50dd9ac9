"""Tests the last step of a change that builds a new cluster."""

import pytest
from django.http import QueryDict
from django.urls import reverse
from lxml import html

from planner.services.plans.today import create_project
from planner.web.design.result.new_cluster import CopyRateForm
from tests.change_plan.new_cluster.moves import with_new_array
from tests.support.stored import now


@pytest.fixture
def option(team, alice):
    return create_project(team=team, plan=with_new_array(), by=alice)


def texts(response, path):
    elements = html.fromstring(response.text).xpath(path)
    return [" ".join(element.text_content().split()) for element in elements]


def test_wave_shows_the_vms_of_both_clusters(web, option):
    page = web.get(reverse("plan-wizard-result", args=[option.code]), {"task": 5})

    assert texts(page, "//h1") == ["A new cluster, and VMs may need a restart"]
    assert texts(page, "//*[@id='task-drawing']//h3") == [
        "HD-CLUSTER runs 13 VMs",
        f"{with_new_array().cluster.name} runs 14 VMs",
    ]


def test_rate_is_read_in_the_units_that_tools_report():
    rates = {
        "400 GB/h": 400,
        "about 400 GB per hour": 400,
        "1,500": 1500,
        "412.4 gb/hr": 412,
        "1.2 TB/h": 1200,
        "100 MB/s": 360,
        "100 MiB/s": 377,
        "5 GB/min": 300,
        **dict.fromkeys(("400 Mb/s", "1 Gbit/s", "400 GB/day", "400 (per VM)", "100/s", "0")),
    }
    plan = with_new_array()

    for text, rate in rates.items():
        form = CopyRateForm(QueryDict(f"rate={text}"), query=QueryDict(), plan=plan)
        assert (form.cleaned_data["rate"] if form.is_valid() else None) == rate, text


def test_pilot_rate_is_checked_saved_and_removed(web, option):
    def post(**values):
        option.refresh_from_db()
        data = {"version": option.version, "key": "move_vms.pilot", **values}
        return web.post(reverse("plan-tasks-rate", args=[option.code]), data, follow=True)

    assert "rate" in post(rate="0").context["form"].errors
    (checks,) = texts(post(rate="50"), "//*[@id='task-checks']")
    assert "3 h at 50 GB per hour" in checks
    post(delete="")
    assert now(option).work.copy_gb_per_hour is None
