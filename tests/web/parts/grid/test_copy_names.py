"""Tests that a copy does not get a name that another of the project's clusters uses."""

from dataclasses import replace

import pytest
from django.urls import reverse

from planner.engine.analysis.several_clusters import addresses_used_twice
from planner.engine.designer.quick_start import quick_start
from planner.engine.schema import Cluster, Storage, StorageArray, Switch
from planner.models import LibraryEntry, Plan as PlanRow
from planner.services.plans.saving import create_plan
from tests.support.builders import a_node, a_plan, a_vm
from tests.support.pages import form_data
from tests.support.stored import now


def a_cluster(number, cluster_name):
    return a_plan(
        a_node(f"SRV{number}"),
        cluster=Cluster(name=cluster_name),
        switches=(Switch(name=f"TOR{number}"),),
        storage=Storage(type="iscsi", arrays=(StorageArray(name=f"SAN{number}"),)),
        vms=(a_vm(f"APP{number}"),),
    )


@pytest.fixture
def row(team, alice):
    """Return the first of two clusters, which together use the computer names SRV1 to SRV4."""
    first = create_plan(team=team, plan=a_cluster(1, "SRV3"), by=alice)
    second = create_plan(team=team, plan=a_cluster(2, "srv4"), by=alice)
    PlanRow.objects.filter(pk=first.pk).update(cluster="Office")
    first.project.add_plan(second, cluster="DMZ")
    return first


def node_names(row):
    return [node.name for node in now(row).nodes]


def test_nodes_copied_in_the_grid_get_unused_names(web, row):
    url = f"/plans/{row.code}/servers/nodes/"
    button = {"like": "nodes", "like-nodes-of": "SRV1", "like-nodes-count": "2"}

    web.post(url, form_data(web.get(url)) | button)

    assert node_names(row) == ["SRV1", "SRV5", "SRV6"]


@pytest.mark.parametrize(
    ("page", "kind", "expected"),
    [
        ("servers", "nodes", "SRV5"),
        ("networks", "switches", "TOR3"),
        ("storage", "arrays", "SAN3"),
        ("requirements", "vms", "APP3"),
    ],
)
def test_item_copied_on_its_page_gets_an_unused_name(web, row, page, kind, expected):
    web.post(reverse("plan-item-copy", args=[row.code, page, kind, 1]), {"version": 1})

    plan = now(row)
    items = getattr(plan.storage if kind == "arrays" else plan, kind)
    assert items[-1].name == expected


def test_nodes_from_a_template_get_unused_names(web, row):
    template = {"what": "node/SRV1", "name": "Standard host"}
    web.post(reverse("plan-template", args=[row.code]), template)

    wanted = {"version": 1, "entry": LibraryEntry.objects.get().pk, "count": 2}
    web.post(reverse("plan-servers-library-add", args=[row.code]), wanted)

    assert node_names(row) == ["SRV1", "SRV5", "SRV6"]


def test_recommended_node_gets_an_unused_name_and_address(web, team, alice):
    overloaded = quick_start(
        {"nodes": 2, "vms": "10 x 2/8/120", "server": "1 x 4 cores, 256 GB", "owned": "servers"}
        | {"growth": 10, "vcpus_per_core": 4}
    )
    overloaded = replace(overloaded, declined_changes=("processors",))
    neighbor = quick_start(
        {"nodes": 2, "node_names": "HV03", "networks": {"LAN": "first address .13"}}
    )
    first = create_plan(team=team, plan=overloaded, by=alice)
    PlanRow.objects.filter(pk=first.pk).update(cluster="Office")
    first.project.add_plan(create_plan(team=team, plan=neighbor, by=alice), cluster="DMZ")

    web.post(reverse("plan-changes", args=[first.code]), {"version": 1, "change": "nodes"})

    assert node_names(first) == ["HV01", "HV02", "HV05"]
    assert addresses_used_twice([now(first), neighbor]) == addresses_used_twice(
        [overloaded, neighbor]
    )
