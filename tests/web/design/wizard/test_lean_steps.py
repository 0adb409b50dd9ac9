"""The Nodes and Storage steps give figures that a consultant can check by hand."""

import pytest
from django.urls import reverse

from planner.engine.core.running.baseline import existing_device
from planner.engine.designer.changes.change_request import ChangeRequest, apply_request
from planner.services.plans.today import create_project, plan_change
from planner.web.design.nodes.node_counts import count_card, describe_count
from tests.support.lean_jobs import RUNNING_PAIR, TWELVE_VMS, designed
from tests.support.pages import form_data
from tests.support.projects import reloaded

TIMES = "\N{MULTIPLICATION SIGN}"


def step_url(row, step):
    return reverse("plan-wizard", args=[row.code, step])


def text_of(web, url):
    return " ".join(web.get(url).text.split())


def save(web, row, step, **answers):
    url = step_url(row, step)
    response = web.post(url, form_data(web.get(url)) | answers)
    if response.status_code == 200 and response.context.get("review"):
        return web.post(url, form_data(response, "reviewed-answers"))
    return response


@pytest.fixture
def option(team, alice):
    def plan_option(request):
        today = create_project(team=team, plan=designed(RUNNING_PAIR), by=alice)
        change = apply_request(today.document, request)
        return plan_change(row=today, plan=change, by=alice, summary="Planned")

    return plan_option


def test_step_gives_the_reason_for_the_number_of_nodes(web, team, alice):
    row = create_project(team=team, plan=designed(TWELVE_VMS), by=alice)
    text = text_of(web, step_url(row, "nodes"))
    assert "one server with 16 cores and 256 GiB" in text
    assert "no failover" in text


def test_standard_licenses_show_their_arithmetic_on_the_step_and_in_print(web, team, alice):
    plan = designed(TWELVE_VMS, nodes=3, server="Intel, 2 x 16 cores, 384 GB")
    row = create_project(team=team, plan=plan, by=alice)
    for url in (step_url(row, "nodes"), reverse("plan-documents-print", args=[row.code])):
        text = text_of(web, url)
        assert f"3 nodes {TIMES} 32 cores {TIMES} 4 sets" in text
        assert "licensed for 8 Windows Server VMs" in text


def test_storage_step_adds_up_the_need(web, team, alice):
    row = create_project(team=team, plan=designed({}), by=alice)
    text = text_of(web, step_url(row, "storage"))
    assert "9.5 TB: 6.1 TB for their disks and saved memory, 2 TB for growth and 1.4 TB" in text
    assert "rounded up to 10 TB" in text


def test_license_hint_of_an_expansion_includes_the_cores_in_use(web, option):
    row = option(ChangeRequest(add_nodes=1))
    assert "Include the 48 cores" in text_of(web, step_url(row, "nodes"))


@pytest.mark.parametrize("detour", ["storage_spaces_direct", "smb"])
@pytest.mark.parametrize(
    ("hardware", "origin"), [({"servers", "array"}, "new"), ({"servers"}, "kept")]
)
def test_replacement_returns_to_its_array_after_other_storage(
    web, option, detour, hardware, origin
):
    row = option(ChangeRequest(frozenset(hardware)))
    assert save(web, row, "storage", storage=detour).status_code == 302
    assert save(web, row, "storage", storage="iscsi", array_origin=origin).status_code == 302
    plan = reloaded(row).document
    (array,) = plan.storage.arrays
    assert (existing_device(plan, array) is None) == (origin == "new")
    assert array.usable_gib == row.document.storage.arrays[0].usable_gib
    assert plan.quorum.witness.volume not in (None, plan.baseline.quorum.witness.volume)


@pytest.mark.parametrize(("vms", "count", "cores"), [(30, 2, 32), (60, 4, 16)])
def test_card_counts_the_named_processors_that_its_nodes_would_get(vms, count, cores):
    answers = {"vms": f"{vms} x 2/8/100", "server": "Xeon Gold 6526Y"}
    card = count_card(designed(answers), count)
    assert card.detail.startswith(f"{cores} cores")
    assert card == count_card(designed(answers, nodes=count), count)


@pytest.mark.parametrize(
    "answers",
    [
        {"vms": "4 x 2/8/100; 1 x 8/6000/100"},
        TWELVE_VMS | {"nodes": 2, "server": "2 x 8 cores, 64 GB"},
    ],
)
def test_reason_never_claims_that_too_small_a_server_runs_all_vms(answers):
    assert "runs all VMs" not in describe_count(designed(answers))
