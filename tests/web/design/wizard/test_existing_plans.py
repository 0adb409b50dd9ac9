"""Tests that the wizard edits any plan, and changes only what was asked for."""

from dataclasses import replace
from ipaddress import ip_network

import pytest

from planner.engine.core.editing.assumptions import assumed_places
from planner.engine.core.hardware.components import change_parts
from planner.engine.core.paths import replace_at
from planner.engine.core.plan import Plan
from planner.engine.designer.quick_start import quick_start
from planner.engine.rules import check
from planner.engine.schema import Vm, VmDisk
from planner.models import Guest
from planner.services.offers.first_offer import create_first_offer
from planner.services.offers.options import add_option
from planner.web.parts.wizard_steps.hardware_models import models_of
from tests.support.builders import EXAMPLES
from tests.support.generated import EXHAUSTIVE, select_cases
from tests.support.stored import now
from tests.web.design.pages import STEPS, example, open_step, step_after

NAMES = sorted(each.stem for each in EXAMPLES.glob("*.json"))
# The steps treat these like the other iSCSI examples.
SIMILAR = {"article-3nic-iscsi", "iscsi-2node-2025"}


def with_nodes(plan, place, value):
    return replace(plan, nodes=tuple(replace_at(node, place, value) for node in plan.nodes))


def changes(page, plan):
    """Return input for the page's step, and the plan that must result from it."""
    if page.step == "project":
        other = "lab" if plan.environment == "production" else "production"
        return {"environment": other}, replace(plan, environment=other)
    if page.step == "workload":
        failures = 1 if plan.capacity.node_failures_to_tolerate == 0 else 0
        place = ("capacity", "node_failures_to_tolerate")
        return {"failures_other": failures}, replace_at(plan, place, failures)
    if page.step == "nodes":
        typed = {name: "1536" for name in page.values if name.endswith("_memory")}
        return typed, with_nodes(plan, ("memory_gib",), 1536)
    if page.step == "storage" and plan.storage.arrays:
        unconfirmed = {"certification": None, "supports_design": None}
        other = {"vendor": "HPE", "model": "MSA 2070", **unconfirmed}
        arrays = tuple(replace(array, **other) for array in plan.storage.arrays)
        return {"array": "HPE MSA 2070"}, replace_at(plan, ("storage", "arrays"), arrays)
    if page.step == "storage":
        drives = (replace(plan.nodes[0].drives[0], count=12),)
        return {"drive_count": "12"}, with_nodes(plan, ("drives",), drives)
    if page.step == "addresses":
        lan = plan.networks_for("management")[0]
        gateway = str(ip_network(lan.subnet)[250])
        place = ("networks", plan.networks.index(lan), "gateway")
        return {"gateway": gateway}, replace_at(plan, place, gateway)
    if page.step == "certification":
        first = models_of(plan)[0].devices.parts

        def renamed(place, part):
            if place not in first:
                return part
            certification = None if part.model else part.certification
            return replace(part, vendor="Dell", model="R770", certification=certification)

        return {"server_1_model": "Dell R770"}, change_parts(plan, renamed)
    return {}, plan  # This includes Networking, where any change is a redesign.


@pytest.mark.parametrize("name", select_cases(NAMES, exhaustive_only=SIMILAR))
def test_one_change_per_step_takes_effect_and_changes_nothing_else(web, store, monkeypatch, name):
    if name == "broken-everything" and not EXHAUSTIVE:
        # With this many faults, each step would take seconds to find out which ones have a fix.
        monkeypatch.setattr("planner.web.design.step_checks.fixes.MAX_SEARCHED_FAULTS", 0)
    row = store(example(name))
    all_steps = open_step(web, row)
    all_steps.leave()
    assert all_steps.row.version == 1
    if name != "broken-everything":  # Its advice takes seconds, and the checks' tests open it.
        assert open_step(web, row, "build-plan").step == "build-plan"

    page = open_step(web, row, "project")
    for step in STEPS:
        typed, expected = changes(page, now(row))
        if step == STEPS[-1]:
            page.save(**typed)
        else:
            page = page.apply(**typed)
        assert now(row) == expected, step


@pytest.mark.parametrize(
    ("name", "step", "typed", "read"),
    [
        ("iscsi-6node-2022", "nodes", {"server_1_count": "8"}, lambda plan: len(plan.nodes)),
        (
            "article-2nic-lab",
            "networking",
            {"card_1_speed": "40"},
            lambda plan: int(plan.nodes[0].nics[0].speed_gbps),
        ),
        (
            "article-fc",
            "storage",
            {"storage": "iscsi", "array": ""},
            lambda plan: plan.storage.type,
        ),
    ],
)
def test_redesign_is_saved_only_after_its_review(web, publish, name, step, typed, read):
    row = publish(example(name))
    before = now(row)

    review = open_step(web, row, step).submit(**typed)
    assert review.is_review
    back = review.submit("Back to the questions")
    assert typed.items() <= back.values.items()
    assert now(row) == before

    assert review.submit("Apply").step == step_after(step)
    after = now(row)
    assert str(read(after)) == next(iter(typed.values()))
    assert [vm.name for vm in after.vms] == [vm.name for vm in before.vms]
    assert (after.nodes[0].name, after.directory) == (before.nodes[0].name, before.directory)


def test_redesign_keeps_manual_edits_and_assumptions(web, edited):
    open_step(web, edited, "nodes").save(server_1_count="4")

    saved = now(edited)
    assert (len(saved.nodes), saved.host.time_source) == (4, "ntp.fabrikam.com")
    assumed = assumed_places(saved)
    assert {"nodes/HV01/processor/dep", "nodes/HV04/processor/dep"} <= assumed.keys()
    assert "host/time_source" not in assumed
    assert edited.revisions.get(number=2).summary.endswith("4 nodes instead of 3")


def test_servers_of_example_can_be_sized_for_the_workload(web, store):
    row = store(example("iscsi-6node-2022"))

    open_step(web, row, "nodes").save(servers="sized")

    assert open_step(web, row, "nodes").values["servers"] == "sized"


@pytest.mark.parametrize(
    "vms", [(), (Vm(name="SQL01", vcpus=8, memory_gib=64, disks=(VmDisk(name="C", size_gib=90),)),)]
)
def test_plan_without_design_gets_one_and_needs_no_reviews(web, store, vms):
    """A blank plan has no VMs, and an import from VMware has nothing else."""
    row = store(Plan(title="Ours", environment="production", windows_server="2022", vms=vms))

    page = open_step(web, row, "nodes")
    assert not now(row).nodes
    page = page.continue_to("storage", nodes="4")
    page = page.continue_to("networking", storage="fibre_channel").submit(card_1_ports="4")

    plan = now(row)
    assert page.step == step_after("networking")
    assert (plan.title, plan.windows_server, len(plan.nodes)) == ("Ours", "2022", 4)
    assert [vm.name for vm in plan.vms] == (["SQL01"] if vms else ["Small", "Medium", "Large"])
    assert check(plan, stage="proposal").acceptable


@pytest.mark.parametrize(("choice", "is_other"), [("rename", False), ("different", True)])
def test_changed_client_name_asks_whether_it_is_a_rename(web, edited, alice, choice, is_other):
    create_first_offer(row=edited, by=alice)
    question = open_step(web, edited, "project").submit(client="Contoso", environment="lab")
    assert "Is this a new name or a different client?" in question.text
    assert "Select an option before you save." in question.submit("Save changes").text
    assert now(edited).client.name == "Fabrikam"

    page = question.submit("Save changes", **{"client-change": choice})

    assert (now(edited).client.name, now(edited).environment) == ("Contoso", "lab")
    assert (page.step, page.row.client_since == 2) == (step_after("project"), is_other)


def test_first_client_name_is_saved_without_question(web, row):
    assert open_step(web, row, "project").submit(client="Contoso").step == step_after("project")


def test_client_name_is_corrected_without_question_until_an_option_is_shared(
    web, store, alice, mallory
):
    row = store(quick_start({"client": "Fabrikam"}))
    option = add_option(row=row, by=alice)

    private = open_step(web, row, "project").submit(client="Fabricam Foods")
    Guest.objects.create(plan=option, user=mallory, role="viewer")
    shared = open_step(web, row, "project").submit(client="Contoso")

    assert (private.step, private.row.client_since_at) == (step_after("project"), None)
    assert "Is this a new name or a different client?" in shared.text
    assert now(row).client.name == "Fabricam Foods"
