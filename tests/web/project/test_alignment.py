"""Tests that a project's open options share a title and a workload, however they are saved."""

import json
from dataclasses import replace

import pytest
from django.urls import reverse

from planner.engine import plan_json
from planner.engine.core.paths import replace_at
from planner.engine.core.workload.vms import total_load
from planner.engine.importers.vms.inventory import Inventory, SourceDisk, SourceVm
from planner.models import Guest, Membership, Plan as PlanRow
from planner.services.accounts.api_tokens import create_token
from planner.services.background.worker import run_batch
from planner.services.offers.options import add_option
from planner.services.plans.saving import create_plan, save_plan
from planner.services.workload.import_vms import imported_vms
from planner.services.workload.moves import stored_move
from planner.services.workload.vm_uploads import request_reading
from tests.support.exports import rvtools, vm_row
from tests.support.jobs import open_page
from tests.support.pages import form_data, markup
from tests.support.projects import a_project, accept, plans_of, release
from tests.support.stored import now
from tests.support.vm_imports import add_export
from tests.web.design.pages import open_step

pytestmark = [pytest.mark.django_db, pytest.mark.usefixtures("module_project")]

WARNING = "The options have different"


@pytest.fixture(scope="module")
def module_project(module_team):
    return a_project(*module_team)


@pytest.fixture
def project(module_project, db):
    return dict(sorted(plans_of(module_project["A"]).items()))


@pytest.fixture
def guest(project, mallory):
    """Return a guest who may edit option B only."""
    Guest.objects.create(plan=project["B"], user=mallory, role="editor")
    return mallory


def fresh(row):
    return PlanRow.objects.get(pk=row.pk)


def change(row, by, place, value):
    row = fresh(row)
    return save_plan(row=row, plan=replace_at(now(row), place, value), version=row.version, by=by)


def post(web, name, row, *args, **data):
    address = reverse(name, args=[row.code, *args])
    return web.post(address, {"version": fresh(row).version, **data}, follow=True)


def type_into(web, address, old, new):
    """Replace the first value ``old`` in a page's form with ``new``, and save the form."""
    data = form_data(web.get(address))
    name = next(name for name in data if data[name] in (old, [old]) and name != "version")
    return web.post(address, {**data, name: new}, follow=True)


def vm_page(row):
    return reverse("plan-workload-tab", args=[row.code, "vms"])


def counts(project):
    return [total_load(now(row)).vms for row in project.values()]


def test_grid_save_reaches_other_option_and_undo_reverts_both(web, project):
    before = [now(row) for row in project.values()]

    page = type_into(web, vm_page(project["A"]), "30", "50")

    assert counts(project) == [58, 58]
    assert "This also changed option B." in page.text

    page = post(web, "plan-undo", project["A"])

    assert [now(row) for row in project.values()] == before
    assert "This also changed option B." in page.text

    post(web, "plan-undo", project["B"])  # redo, from the other option

    assert counts(project) == [58, 58]


def test_rest_save_carries_title_and_growth_but_not_design(client, alice, project):
    _, token = create_token(user=alice, name="Test", scope="write", days=1)
    capacity = {"growth_percent": 70, "node_failures_to_tolerate": 2}
    client.patch(
        f"/api/plans/{project['B'].code}/",
        json.dumps({"title": "Refresh", "capacity": capacity}),
        content_type="application/json",
        headers={"Authorization": f"Bearer {token}", "If-Match": f'"{project["B"].version}"'},
    )

    plan = now(project["A"])
    assert (plan.title, plan.capacity.growth_percent) == ("Refresh", 70)
    assert plan.capacity.node_failures_to_tolerate == 1
    assert plan_json.loads(plan_json.dumps(plan)) == plan


def test_vm_import_reaches_other_option_until_it_is_undone(web, alice, project):
    vm = SourceVm(row=1, name="ERP", vcpus=4, memory_gib=32, disks=(SourceDisk("Disk 1", 500),))

    add_export(row=project["B"], by=alice, inventory=Inventory("", (vm,)), file_name="vms.csv")

    assert [now(row).vms[-1].name for row in project.values()] == ["ERP", "ERP"]
    first = fresh(project["A"])
    assert stored_move(first).file_name == "vms.csv"
    assert [each.name for each in imported_vms(first, now(first))] == ["ERP"]

    post(web, "plan-undo", project["B"])

    assert (counts(project), imported_vms(fresh(first), now(first))) == ([38, 38], ())


def test_import_in_the_background_names_the_other_option(web, alice, project):
    row, files = project["A"], [rvtools([vm_row("ERP")])]
    job = request_reading(row=row, by=alice, files=files, name="vms.xlsx")
    run_batch()

    page = web.get(reverse("plan-workload-reading", args=[row.code, job.code]), follow=True)
    page = web.post(page.request["PATH_INFO"], {"version": fresh(row).version}, follow=True)

    assert counts(project) == [1, 1]
    assert "1 VM imported" in page.text
    assert "This also changed option B." in page.text


def test_restore_reaches_other_option(web, alice, project):
    change(project["A"], alice, ("vms", 0, "count"), 50)

    page = post(web, "plan-history-restore", project["A"], 1)

    assert counts(project) == [38, 38]
    assert "This also changed option B." in page.text


def test_rejected_option_keeps_its_workload_and_title_even_in_an_undo(web, alice, project):
    shared = change(project["B"], alice, ("vms", 0, "count"), 50)
    accept(release(project["A"], alice), alice, "B")
    rejected = now(project["A"])

    post(web, "plan-undo", shared)
    change(project["B"], alice, ("title",), "As ordered")

    assert (counts(project), now(project["A"])) == ([58, 38], rejected)
    assert WARNING not in web.get(reverse("plan", args=[shared.code])).text


def test_other_cluster_keeps_its_workload_and_title(web, team, alice, project):
    one, other = (create_plan(team=team, plan=now(project["A"]), by=alice) for _ in "12")
    PlanRow.objects.filter(pk=one.pk).update(cluster="Production")
    one.project.add_plan(other, cluster="Test")

    change(one, alice, ("vms", 0, "count"), 50)
    change(one, alice, ("title",), "Production")

    assert fresh(other).version == 1
    assert WARNING not in web.get(reverse("plan-proposal", args=[one.code])).text


def test_undo_reaches_option_that_was_added_after_the_save(web, alice, project):
    row = change(project["A"], alice, ("vms", 0, "count"), 50)
    project["C"] = add_option(row=row, by=alice)

    post(web, "plan-undo", row)

    assert counts(project) == [38, 38, 38]


def test_undo_gives_each_option_back_its_own_value(web, alice, guest, project):
    change(project["B"], guest, ("vms", 0, "count"), 40)
    row = change(project["A"], alice, ("vms", 0, "count"), 50)

    post(web, "plan-undo", row)

    assert counts(project) == [38, 48]


def test_undo_is_refused_if_other_option_has_edited_the_same_value(web, alice, guest, project):
    row = change(project["A"], alice, ("vms", 0, "count"), 50)
    change(project["B"], guest, ("vms", 0, "count"), 40)

    page = post(web, "plan-undo", row)

    assert counts(project) == [58, 48]
    assert "The same values were edited later in option B: VM Small: Quantity." in page.text


def test_guest_neither_changes_nor_hears_of_other_option(sign_in, alice, guest, project):
    web, option = sign_in(guest), project["B"]
    shared = change(project["A"], alice, ("title",), "Refresh")

    pages = [
        post(web, "plan-undo", option),
        type_into(web, vm_page(option), "30", "50"),
        type_into(
            web,
            reverse("plan-cluster-tab", args=[option.code, "platform"]),
            now(option).cluster.name,
            "X",
        ),
        post(web, "plan-options-rename", option),
        web.get(reverse("plan", args=[option.code])),
        web.get(reverse("plan-history", args=[option.code])),
    ]

    assert (fresh(shared).version, counts(project)) == (shared.version, [38, 58])
    for page in pages:
        assert "option a " not in markup(page).lower().replace(".", " ")
        assert WARNING not in page.text
        assert str(shared.code) not in page.text


def test_option_is_not_shown_as_saved_by_editor_of_another_option(web, guest, project):
    change(project["B"], guest, ("notes",), "Mine")

    assert f"by {guest}" not in markup(web.get(reverse("plan", args=[project["A"].code])))


@pytest.mark.parametrize("name", ["plan", "plan-proposal", "plan-proposal-send"])
def test_page_warns_about_different_workloads(web, guest, project, name):
    address = reverse(name, args=[project["A"].code])
    change(project["B"], guest, ("vms", 0, "count"), 50)

    page = web.get(address)

    assert f"{WARNING} workloads." in page.text
    assert "These VMs differ: Small." in page.text
    assert "58 VMs" in page.text


@pytest.mark.parametrize(
    ("subject", "place", "value"),
    [("workload", ("vms", 0, "count"), 50), ("title", ("title",), "Mine")],
)
def test_stored_difference_stays_until_it_is_aligned(
    web, alice, guest, project, subject, place, value
):
    change(project["B"], guest, place, value)
    change(project["A"], alice, ("vms", 1, "vcpus"), 6)
    own, back = now(project["B"]), reverse("plan", args=[project["A"].code])
    assert own.vms[1].vcpus == 6
    assert f"{WARNING} {subject}s." in web.get(back).text

    page = post(web, "plan-options-align", project["A"], subject=subject, back=back)

    assert f"The {subject} of option A was copied to option B." in page.text
    assert WARNING not in page.text

    page = post(web, "plan-undo", project["B"], back=back)

    assert (now(project["B"]), counts(project)[0]) == (own, 38)
    assert page.redirect_chain[-1][0] == back
    assert "(option B) <span" in markup(page)


def test_viewer_is_warned_but_not_offered_to_align(sign_in, team, bob, guest, project):
    Membership.objects.update_or_create(team=team, user=bob, defaults={"role": "viewer"})
    change(project["B"], guest, ("title",), "Mine")

    page = sign_in(bob).get(reverse("plan", args=[project["A"].code]))

    assert WARNING in page.text
    assert "Use for all options" not in page.text


def test_renames_of_cluster_and_node_are_offered_for_all_options(web, alice, project):
    first, old = project["B"], now(project["B"])
    page = type_into(
        web, reverse("plan-cluster-tab", args=[first.code, "platform"]), old.cluster.name, "HVC9"
    )
    assert f"Option A still uses {old.cluster.name}." in page.text
    assert now(project["A"]).cluster.name == old.cluster.name

    post(web, "plan-options-rename", first)
    change(first, alice, ("nodes", 0), replace(old.nodes[0], name="NODE9"))
    page = post(web, "plan-options-rename", first)

    plan = now(project["A"])
    assert (plan.cluster.name, plan.nodes[0].name) == ("HVC9", "NODE9")
    assert "node9" in plan.nodes[0].iscsi_initiator
    assert "The new names were applied to option A." in page.text


def newest_summaries(project):
    return [fresh(row).revisions.first().summary for row in project.values()]


def test_wizard_change_and_its_undo_read_the_same_in_every_option(web, project):
    page = open_step(web, project["A"], "workload")
    page.apply(**{page.name_of("Small: quantity"): "90"})
    assert newest_summaries(project) == ["Wizard: 60 more VMs"] * 2

    post(web, "plan-undo", project["B"])
    assert newest_summaries(project) == ["Undone: 60 more VMs"] * 2

    post(web, "plan-undo", project["A"])
    assert newest_summaries(project) == ["Redone: 60 more VMs"] * 2


def test_summary_in_other_option_leaves_out_design_of_saved_option(web, project):
    page = open_step(web, project["A"])
    page.apply(nodes="4", **{page.name_of("Small: quantity"): "35"})

    assert newest_summaries(project) == [
        "Wizard: 5 more VMs and 4 nodes instead of 3",
        "Wizard: 5 more VMs",
    ]


def test_undo_is_marked_in_option_that_inherited_the_save(web, alice, project):
    row = change(project["A"], alice, ("vms", 0, "count"), 50)
    project["C"] = add_option(row=row, by=alice)

    post(web, "plan-undo", row)

    assert newest_summaries(project) == [
        *["Undone: Quantity for VM Small: 30 → 50"] * 2,
        "Undone: 20 more VMs",
    ]


def test_summary_in_history_leads_with_storage_type(web, project):
    page = open_page(web, "plan-history", project["B"])

    newest = page.texts("//tr[@data-kind='revision']/td[1]")[0]

    assert "iSCSI → Storage Spaces Direct" in newest.split("; ")[0]


@pytest.mark.parametrize(
    ("first", "second", "warns"),
    [
        ("Harbour", "Harbour, option B", False),
        ("H" * 190, "H" * 180 + ", option B", False),
        ("Harbour", "Airport, option B", True),
        ("H" * 190, "H" * 180 + "X", True),
    ],
    ids=["suffix", "shortened title with suffix", "other title with suffix", "other ending"],
)
def test_titles_that_differ_only_by_the_former_option_suffix_need_no_warning(
    web, alice, guest, project, first, second, warns
):
    change(project["A"], alice, ("title",), first)
    change(project["B"], guest, ("title",), second)

    page = web.get(reverse("plan-proposal-send", args=[project["A"].code]))

    assert (f"{WARNING} titles" in page.text) is warns
    assert now(project["B"]).title == second
