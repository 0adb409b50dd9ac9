"""Tests for the results that the design pages show beside their values."""

import html
import re
from dataclasses import replace

import pytest
from django.urls import reverse
from django.utils.html import strip_tags

from planner.engine.analysis.capacity.storage_pool import pool_space
from planner.engine.analysis.capacity.usable_storage import usable_storage_gib
from planner.engine.core.text.formatting import storage_size
from planner.engine.diagrams.cluster import DrawingOptions, draw_cluster, page_svg
from planner.engine.schema import Quorum, Witness
from planner.models import Membership
from planner.services.plans.saving import create_plan
from planner.web.design.details.summaries import cluster, networks, servers, storage
from planner.web.parts.grid.section import tab_or_404
from tests.documents.corpus import for_every_plan, plan_named
from tests.support.builders import a_node, a_plan, example
from tests.support.pages import form_data, tab_url

pytestmark = [pytest.mark.django_db, pytest.mark.everyday]

PAGES = {"servers": servers, "networks": networks, "storage": storage, "cluster": cluster}


@pytest.fixture
def show(web, team, alice):
    def get(plan, word):
        row = create_plan(team=team, plan=plan, by=alice)
        return web.get(tab_url(row.code, word))

    return get


def words(page):
    main = re.sub(r"<svg.*?</svg>", "", page.text.partition("<main")[2], flags=re.DOTALL)
    return " ".join(html.unescape(strip_tags(main.replace("<", " <"))).split())


def summary_of(plan, word):
    return PAGES[word].summarize(plan)


@for_every_plan
def test_every_plan_has_a_drawing_and_panels_for_existing_tabs(name):
    plan = plan_named(name)

    for word in PAGES:
        summary = summary_of(plan, word)
        panels = [each for each in summary.panels if each]
        texts = [text for each in panels for _, text in each.facts]
        assert not [text for text in texts if not text or re.search(r"\w None\b|^not set", text)]
        assert all(tab_or_404(word, each.tab) for each in panels if each.tab)
    for only in ("nodes", "storage"):
        drawn = page_svg(draw_cluster(plan, DrawingOptions(focus=only, narrow=True)))
        assert "Client network" not in drawn


def test_networks_page_shows_subnets_and_what_each_port_carries(show):
    plan = example("iscsi-2node-2025")

    text = words(show(plan, "networks"))

    assert all(each.subnet in text for each in plan.networks if each.subnet)
    assert "Team: management, VMs" in text


def test_storage_page_shows_the_pool_only_for_storage_spaces_direct(show):
    pool, array = (words(show(example(e), "storage")) for e in ("s2d-4node-2022", "article-fc"))

    assert "Drives in each node" in pool
    assert "Raw capacity of the pool" in pool
    assert "Raw capacity" not in array


def test_volumes_of_the_usable_size_fill_the_pool_up_to_its_reserve():
    plan = example("s2d-4node-2022")
    usable, allocated = usable_storage_gib(plan), sum(e.size_gib for e in plan.storage.volumes)
    volumes = (replace(e, size_gib=e.size_gib * usable / allocated) for e in plan.storage.volumes)

    full = replace(plan, storage=replace(plan.storage, volumes=tuple(volumes)))

    assert pool_space(full).spare_gib == pytest.approx(0, abs=5)


def test_array_that_holds_only_replicas_adds_no_usable_capacity():
    plan = example("iscsi-2node-2025")
    (array,) = plan.storage.arrays
    volumes = tuple(replace(each, array=array.name) for each in plan.storage.volumes)
    arrays = (replace(array, replicates_to="DR"), replace(array, name="DR", ports=()))
    plan = replace(plan, storage=replace(plan.storage, arrays=arrays, volumes=volumes))

    assert summary_of(plan, "storage").figures[0][0] == storage_size(array.usable_gib)


@pytest.mark.parametrize(
    ("nodes", "witness", "tolerated"),
    [(2, "cloud", 1), (2, "none", 0), (4, "none", 1), (4, "file_share", 2), (3, None, None)],
)
def test_node_failures_that_quorum_survives(nodes, witness, tolerated):
    made = (a_node(f"HV{number}") for number in range(nodes))
    plan = a_plan(*made, quorum=Quorum(witness=Witness(type=witness)))

    assert cluster.tolerated_node_failures(plan) == tolerated


def test_viewer_gets_links_to_the_values_but_not_to_the_wizard(sign_in, team, alice, bob):
    row = create_plan(team=team, plan=example("iscsi-2node-2025"), by=alice)
    Membership.objects.filter(user=bob, team=team).update(role=Membership.Role.VIEWER)

    page = sign_in(bob).get(reverse("plan-servers", args=[row.code]))

    assert reverse("plan-item", args=[row.code, "servers", "nodes", 1]) in page.text
    assert "/wizard/" not in page.text.partition("<main")[2]
    assert "back-link" not in page.text


def test_storage_drawing_leaves_out_the_switches_that_carry_no_storage():
    plan = example("fc-8node-2025")

    drawn = page_svg(draw_cluster(plan, DrawingOptions(focus="storage")))

    shown = {each.kind for each in plan.switches if each.name in drawn}
    assert shown == {"fibre_channel"}


@pytest.mark.parametrize(
    ("name", "has_pool"), [("s2d-4node-2022", True), ("iscsi-6node-2022", False)]
)
def test_quorum_table_says_where_the_pool_stops_although_quorum_holds(show, name, has_pool):
    text = words(show(example(name), "quorum"))

    warning = "3 nodes Storage Spaces Direct volumes can go offline with 3 nodes down."
    assert (f"{warning} Stops Keeps quorum only" in text) is has_pool
    assert ("can go offline" in text) is has_pool
    assert "with 2 nodes down" not in text


def test_drive_editors_show_the_values_and_do_not_count_rows_as_drives(web, team, alice):
    row = create_plan(team=team, plan=example("s2d-4node-2022"), by=alice)
    drives = web.get(tab_url(row.code, "storage"))
    nodes = web.get(tab_url(row.code, "storage/ports"))
    node = web.get(reverse("plan-item", args=[row.code, "storage", "nodes", 1]))

    assert re.search(r"All \d+ rows:", words(drives))
    assert re.search(r"Local drives \(\d rows?\)", words(node))
    assert "nodes-0-controller_mode" in form_data(nodes)
    assert {"drives-0-count", "drives-0-size_gib", "drives-0-role"} <= set(form_data(drives))


def test_pool_panel_arrives_at_the_usable_capacity_and_what_is_left_of_it():
    plan = example("s2d-4node-2022")
    usable_gib = usable_storage_gib(plan)

    facts = next(
        dict(e.facts) for e in summary_of(plan, "storage").panels if e.title == "Storage pool"
    )

    assert facts["Usable capacity"] == storage_size(usable_gib)
    assert facts["Unassigned"] == storage_size(usable_gib - pool_space(plan).volumes_gib)


@pytest.mark.parametrize(
    ("name", "witness", "has_order", "has_pool"),
    [
        ("s2d-4node-2022", "cloud", True, True),
        ("iscsi-2node-2025", "cloud", True, False),
        ("iscsi-6node-2022", "none", False, False),
    ],
)
def test_quorum_notes_explain_only_the_outcomes_in_the_table(name, witness, has_order, has_pool):
    plan = replace(example(name), quorum=Quorum(witness=Witness(type=witness)))

    notes = " ".join(summary_of(plan, "cluster").context["outcome_notes"])

    assert ("only if the witness fails while at least two nodes" in notes) is has_order
    assert ("“Keeps quorum only” means" in notes) is has_pool
