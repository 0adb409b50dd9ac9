"""Tests for VM placement on the Capacity page when the URL marks nodes as down."""

import re

import pytest
from django.urls import reverse

from planner.engine.schema import CapacityPolicy
from planner.services.plans.saving import create_plan
from tests.support.builders import a_node, a_plan, a_vm
from tests.support.pages import markup

pytestmark = pytest.mark.django_db


@pytest.fixture
def page_of(sign_in, alice, team):
    def page_of(plan, **asked):
        row = create_plan(team=team, plan=plan, by=alice)
        return sign_in(alice).get(reverse("plan-capacity", args=[row.code]), asked)

    return page_of


def cluster(*vms, nodes=3, memory_gib=72):
    hosts = [a_node(f"HV{number:02}", memory_gib=memory_gib) for number in range(1, nodes + 1)]
    policy = CapacityPolicy(host_reserve_gib=8)
    return a_plan(*hosts, windows_server="2016", vms=vms, capacity=policy)


def test_vms_of_failed_node_are_listed_first(page_of):
    page = page_of(cluster(a_vm("WEB", count=6, memory_gib=8, vcpus=2)), down="hv01")

    assert (
        page.context["placement_answer"]
        == "With HV01 down, 2 VMs are affected. All VMs fit at today's size."
    )
    first, second, *others = page.context["vms"]
    assert {before for *_, before in (first, second)} == {"HV01"}
    assert {before == host for *_, host, before in others} == {True}


def test_vms_that_do_not_fit_are_listed_by_name(page_of):
    vms = (a_vm("SQL", count=3, memory_gib=60, vcpus=4, priority="high"), a_vm("T", memory_gib=2))

    page = page_of(cluster(*vms), down=["HV01", "HV02"], show="out")

    assert page.context["without"] == "SQL-1, SQL-2"
    assert [name for name, *_ in page.context["vms"]] == ["SQL-1", "SQL-2"]


def test_placement_with_all_nodes_down_reports_that_no_vm_runs(page_of):
    page = page_of(cluster(a_vm("WEB", memory_gib=8)), down=["HV01", "HV02", "HV03"])

    assert page.context["placement_answer"] == "All nodes are down, so no VMs are running."


def test_placement_is_incomplete_when_vm_memory_is_not_set(page_of):
    page = page_of(cluster(a_vm("WEB")), down="HV01")

    assert "VM placement is incomplete because some values are not set." in page.text
    assert "Memory</a> for WEB" in page.text


def test_node_links_toggle_node_failure_and_page_title_names_the_failed_node(page_of):
    page = page_of(cluster(a_vm("WEB", count=6, memory_gib=8, vcpus=2)), down="HV01")

    assert "after the failure of HV01</title>" in page.text
    assert '<a id="node-1" href="?" aria-current="true">HV01</a>' in markup(page)
    assert '<a id="node-2" href="?down=HV01&amp;down=HV02">HV02</a>' in markup(page)


def test_capacity_page_for_8000_vms_stays_under_size_limit(page_of):
    vms = (a_vm("VM-WITH-A-LONG-NAME", count=8000, memory_gib=4, vcpus=2),)

    page = markup(page_of(cluster(*vms, nodes=64, memory_gib=600), down="HV07"))

    (drawing,) = re.findall(r'(?s)<section [^>]*"Your cluster">.*?</section>', page)
    for part in (drawing, page.replace(drawing, "")):
        assert len(part.encode()) < 60_000
        assert part.count("<") - part.count("</") < 1_500


def test_next_page_link_keeps_failed_node_selection(page_of):
    page = page_of(cluster(a_vm("WEB", count=120, memory_gib=0.5)), down="HV01")

    assert "down=HV01&amp;page=2" in markup(page).split(">Next</a>")[0].rpartition("<a href=")[2]
