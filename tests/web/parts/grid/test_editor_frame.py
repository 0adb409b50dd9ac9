"""Tests for the frame of the editors: tabs, their counts, and groups of folded fields."""

import re
from dataclasses import replace

import pytest
from django.urls import reverse
from django.utils.html import strip_tags

from planner.engine.schema import Site, Vm
from planner.services.plans.saving import create_plan
from planner.web.parts.forms.field_groups import FieldGroup, arrange_fields
from planner.web.parts.navigation import DETAILS
from planner.web.parts.wizard_steps.steps import BY_SLUG
from tests.support.builders import a_node, a_plan, example
from tests.support.pages import form_data, markup, tab_url
from tests.support.stored import now

pytestmark = pytest.mark.django_db
VMS = (Vm(name="Small", count=40, vcpus=2, memory_gib=4), Vm(name="Large", count=20, memory_gib=8))


@pytest.fixture
def store(team, alice):
    def store(**values):
        plan = a_plan(a_node("HV01", power_feeds=("A", "B"), chassis="C1"), vms=VMS)
        plan = replace(plan, windows_server="2025", **values)
        return create_plan(team=team, plan=plan, by=alice)

    return store


def folded_lists(page):
    return re.findall(r'<details class="tab-part" id="list-(\w+)">', markup(page))


def open_folds(page):
    """Return the headings of the groups whose rarely used fields are unfolded."""
    summary = r"<summary>\s*(?:<h2>|More settings<[^>]*> for )([^<]+)"
    return re.findall(rf'folded-fields" open>\s*{summary}', page.text)


@pytest.mark.parametrize("slug", ["workload", "nodes", "storage", "networking", "addresses"])
def test_details_of_a_wizard_step_lead_back_to_it(web, store, slug):
    plan, step = reverse("plan", args=[store().code]), BY_SLUG[slug]

    assert f'back-link" href="{plan}{step.path}"' in web.get(plan + DETAILS[slug][0].path).text


def test_requirements_lead_with_totals_and_count_vms_rather_than_rows(web, store):
    page = markup(web.get(tab_url(store().code, "vms"))).replace("\u202f", " ")

    assert "<dd>60</dd>" in page
    assert page.index("<dd>320 GiB</dd>") < page.index('<table class="grid"')


def test_rare_list_is_folded_until_the_plan_uses_it(web, store):
    unused, used = store(), store(sites=(Site(name="North"),))

    assert folded_lists(web.get(tab_url(unused.code, "networks/switches"))) == ["sites"]
    assert folded_lists(web.get(tab_url(used.code, "networks/switches"))) == ["site_links"]


def test_folded_fields_stay_closed_and_show_their_values(web, store):
    page = web.get(reverse("plan-item", args=[store().code, "servers", "nodes", 1]))

    assert open_folds(page) == []
    text = " ".join(strip_tags(page.text).split())
    assert "Location Chassis: C1 · Power feeds: A, B Site" in text
    assert "BMC cabling BMC switch · BMC switch port" in text


def test_error_unfolds_only_its_own_group(web, store):
    url = reverse("plan-item", args=[store().code, "servers", "nodes", 1])

    page = web.post(url, {**form_data(web.get(url)), "item-rack_unit": "top", "stay": "1"})

    assert open_folds(page) == ["Location"]


def test_field_that_no_group_names_is_kept_and_empty_groups_are_left_out():
    groups = [FieldGroup("First", ("b",)), FieldGroup("Gone", ("z",)), FieldGroup("Last", ("f",))]

    assert arrange_fields(list("abcdf"), groups) == [
        FieldGroup("First", ("b",), ("a", "c", "d")),
        FieldGroup("Last", ("f",)),
    ]


@pytest.mark.parametrize("is_used", [False, True])
def test_vm_form_shows_related_fields_with_their_lists_and_saves_them(web, team, alice, is_used):
    plan = example("iscsi-2node-2025")
    volume = plan.storage.volumes[-1].name
    vm = Vm(name="Small", count=4, more_volumes=(volume,), virtual_fibre_channel=is_used)
    row = create_plan(team=team, plan=replace(plan, vms=(vm,)), by=alice)
    url = reverse("plan-item", args=[row.code, "requirements", "vms", 1])

    page = web.get(url)
    web.post(url, {**form_data(page), "item-vcpus": "2", "stay": "1"})

    ids = ["rows-disks", "div_id_item-more_volumes", "rows-nics", "rows-hbas"]
    ids.append("div_id_item-virtual_fibre_channel")
    assert re.findall(f' id="({"|".join(ids)})"', page.text) == ids
    assert ("Not required for this storage type" in page.text) is not is_used
    assert now(row).vms == (replace(vm, vcpus=2),)


def test_headers_of_number_columns_are_marked_for_right_alignment(web, store):
    page = web.get(tab_url(store().code, "nodes")).text

    assert 'class="n-s">Memory (GiB)</th>' in page
    assert 'class="w-l">Model</th>' in page


def test_certification_is_called_not_checked_and_its_former_label_is_still_pasted(web, store):
    url = tab_url(store().code, "nodes")
    rows = "Node\tCertification\nHV02\tNot set\nHV03\tNot checked"

    page = web.post(url, {**form_data(web.get(url)), "nodes-text": rows, "paste-nodes": "1"})

    assert page.text.count('<option value="" selected>Not checked</option>') >= 3
    assert 'value="HV03"' in page.text
    assert "not a valid choice" not in page.text
