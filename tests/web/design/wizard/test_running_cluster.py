"""The wizard for a running cluster: its description, its assessment and the change plan."""

from dataclasses import replace

import pytest
from django.core.files.uploadedfile import SimpleUploadedFile
from django.urls import resolve, reverse

from planner.engine.change_plan import change_plan
from planner.engine.core.editing.assumptions import assumed_places, confirm, is_assumed
from planner.engine.core.hardware.rooms import has_like_rooms, mirror_array, room_routes, rooms_of
from planner.engine.core.paths import with_value
from planner.engine.core.running.baseline import start_change
from planner.engine.core.running.guessed_hardware import guessed_volumes
from planner.engine.designer.answering import with_design
from planner.engine.designer.changes.planned_changes import replace_servers
from planner.engine.documents.proposal.english.measures import describe_scope
from planner.engine.offers.purchases import purchases
from planner.engine.recommendation import recommend, result as recommendation_result
from planner.models import Guest, Plan as PlanRow
from planner.services.plans.stored_plan import snapshot
from planner.services.plans.today import create_project
from planner.web.design.tasks import tasks
from planner.web.parts.wizard_steps import summaries
from tests.support.cluster_reports import report_bytes
from tests.support.faults import WITNESS, cluster_with
from tests.support.running import running_cluster
from tests.web.design.pages import STEPS, a_file, browser_of, open_step
from tests.web.design.running_clusters import (
    last_step,
    post_changes,
    with_blocker,
    with_downtime,
)


@pytest.fixture
def store(team, alice):
    return lambda plan: create_project(team=team, plan=plan, by=alice)


@pytest.fixture
def today(store):
    return store(running_cluster())


@pytest.fixture(scope="module")
def improved():
    return recommend(running_cluster()).plan


def heading(page):
    return page.texts("//h1")[0]


def step_note(page, slug):
    return page.texts(f"//*[@id='stop-{slug}']/small")[0]


def drawing_key(page):
    return page.texts("//*[@class='board-wide']/*[@class='board-key']/span")


def test_running_cluster_is_never_sized_or_asked_for_its_owner(first_step):
    page = first_step.submit(scenario="existing_cluster")
    asked = set()
    while page.step in STEPS:
        asked.update(page.form.inputs.keys())
        page = page.submit()

    assert "server_1_memory" in asked
    assert asked.isdisjoint({"servers", "nodes", "owns_servers", "owns_storage", "owns_switches"})
    assert page.row.is_today
    assert page.texts("//*[@aria-current='step']/b") == ["Assessment"]
    assert heading(page) == "This assessment needs more answers"


def test_guessed_witness_is_not_preselected_and_can_be_confirmed(web, store):
    page = open_step(web, store(running_cluster(witness=None)), "storage")
    assert "witness" not in page.values
    assert page.passed == ""

    assert not is_assumed(snapshot(page.apply(witness="disk").row), "quorum", "witness", "type")


def test_guessed_addresses_do_not_pass(web, store):
    page = open_step(web, store(running_cluster(domain_controllers=None)), "addresses")

    assert "domain_controllers" not in page.values
    assert page.passed == "The cluster and node names are valid for Windows and DNS."
    row = page.apply(domain_controllers="outside").row
    assert open_step(web, row, "addresses").values["domain_controllers"] == "outside"


def test_job_can_be_corrected_by_going_back(first_step):
    page = first_step.submit(scenario="existing_cluster").submit("Back")

    row = page.apply(scenario="new_cluster").row

    assert not row.is_today
    assert not any(node.owned for node in snapshot(row).nodes)


def test_page_with_all_steps_takes_the_servers_of_a_running_cluster(one_page):
    page = one_page.submit(scenario="existing_cluster", server_1_count=2, server_1_memory=640)

    assert [node.memory_gib for node in snapshot(page.row).nodes] == [640, 640]


def test_cluster_report_leads_to_the_assessment(first_step):
    report = SimpleUploadedFile("report.json", report_bytes(running_cluster()))

    page = first_step.submit(scenario="existing_cluster", client="Harbor", report=report)

    plan = snapshot(page.row)
    assert (page.step, page.row.is_today) == ("build-plan", True)
    assert (plan.client.name, plan.windows_server, len(plan.nodes)) == ("Harbor", "2022", 2)


def test_wrong_report_is_refused_and_keeps_the_answers(first_step):
    page = first_step.submit(scenario="existing_cluster", client="Harbor", report=a_file())

    assert "Get-ClusterReport.ps1" in page.errors["report"]
    assert (page.values["scenario"], page.values["client"]) == ("existing_cluster", "Harbor")
    assert not PlanRow.objects.exists()


def test_vmware_export_starts_a_migration_with_the_answers(first_step):
    page = first_step.submit(scenario="vmware_migration", windows_server="2022", export=a_file())

    plan = snapshot(page.row)
    assert (plan.scenario, plan.windows_server, plan.nodes) == ("vmware_migration", "2022", ())
    assert "import" in page.path


@pytest.mark.usefixtures("vm_lists_here")
def test_upload_is_not_dropped_after_going_back_in_the_browser(first_step):
    first_step.leave()

    assert "import" in first_step.submit(scenario="vmware_migration", export=a_file()).path


@pytest.mark.usefixtures("vm_lists_here")
@pytest.mark.parametrize(("name", "stored_name"), [("Annex", "Annex"), ("", "Room 2")])
def test_vmware_export_keeps_the_rooms(first_step, name, stored_name):
    rooms = {"rooms": "2", "room_1": "Cellar", "room_2": name}
    page = first_step.submit(scenario="vmware_migration", export=a_file(), **rooms)

    plan = with_design(snapshot(page.row))

    assert rooms_of(plan) == ("Cellar", stored_name)
    assert has_like_rooms(plan)
    assert mirror_array(plan)
    assert [bool(route.bandwidth_mbps) for route in room_routes(plan)] == [True, True]


@pytest.mark.usefixtures("cluster_reports_here")
def test_cluster_report_says_which_answers_it_overrules(first_step):
    report = SimpleUploadedFile("report.json", report_bytes(running_cluster()))
    answers = {"rooms": "2", "room_1": "Cellar", "room_2": "Annex", "windows_server": "2019"}

    page = first_step.submit(scenario="existing_cluster", report=report, **answers)

    assert "Cellar and Annex were not added" in page.text
    assert "instead of Windows Server 2019" in page.text
    assert len(snapshot(page.row).storage.arrays) == 1


def test_standalone_hosts_get_a_new_cluster(first_step):
    assert snapshot(first_step.submit(scenario="hyper_v_migration").row).is_hyper_v_migration


def test_file_for_another_job_is_ignored(first_step):
    assert first_step.submit(report=a_file()).step == "workload"


def test_planning_the_recommended_changes_leaves_today_alone(web, today):
    before = snapshot(today)
    page = last_step(web, today)
    assert heading(page) == "One failed switch would stop this cluster"
    assert "We recommend three changes. No VM has to stop" in page.text

    page = post_changes(web, today, change=page.tree.xpath("//*[@name='change']/@value"))

    assert heading(page) == "Six tasks, and no VM has to stop"
    notes = [step_note(page, slug) for slug in ("workload", "nodes", "networking")]
    assert notes == ["No change", "+256 GiB", "+1 switch, +2 cards"]
    assert snapshot(PlanRow.objects.get(pk=today.pk)) == before


@pytest.mark.parametrize(
    "wish",
    [{"add_nodes": 1}, {"replace": "servers"}, {"replace": "array"}, {"windows_server": "2025"}],
)
def test_other_change_opens_its_tasks_in_a_new_option(web, today, wish):
    page = post_changes(web, today, **wish)

    assert (page.step, page.row.letter) == ("build-plan", "A")
    assert step_note(page, "workload") == "No change"
    assert last_step(web, page.row).texts("//*[@id='tasks']//li")


@pytest.mark.parametrize("data", [{}, {"planned": "unknown"}, {"change": "unknown"}])
def test_empty_or_unknown_change_creates_no_option(web, today, data):
    assert "Nothing was applied" in post_changes(web, today, **data).text
    assert PlanRow.objects.count() == 1


def test_guest_sees_the_assessment_but_cannot_plan_a_change(today, mallory):
    Guest.objects.create(plan=today, user=mallory, role="editor")
    guest = browser_of(mallory)

    refused = guest.post(reverse("plan-changes", args=[today.code]), {"add_nodes": 1})

    assert (refused.status_code, PlanRow.objects.count()) == (404, 1)
    assert "Plan these changes" not in last_step(guest, today).text


def test_repair_alone_becomes_an_option_with_tasks(web, store):
    row = store(cluster_with(WITNESS))

    post_changes(web, row)

    option = PlanRow.objects.exclude(pk=row.pk).get().document
    assert [task.kind for task in change_plan(option).tasks] == ["repair", "prepare", "validate"]
    assert describe_scope(option) == "repairs"


def test_unchanged_option_has_no_tasks_and_offers_the_recommendations(web, today):
    page = post_changes(web, today, planned="other")

    assert heading(page) == "There is nothing to do yet"
    assert "Download change plan" not in page.texts("//main")[0]
    assert "We recommend 3 changes" in page.follow("Find fixes").texts("//h2")


def test_selected_task_is_drawn(web, store, improved):
    row = store(improved)
    drain = last_step(web, row, task="none")
    switch = last_step(web, row, task=2)

    assert drain.texts("//*[@class='board-title']") == ["During task 4: Upgrade HD-HV2"]
    assert "Live migrated here" in drawing_key(drain)
    assert "Restarted here" not in drawing_key(drain)
    assert "LAN-B" in switch.texts("//*[@id='tasks']//*[@aria-current]/b")[0]
    assert "Live migrated here" not in drawing_key(switch)


def with_manual_task():
    return with_value(start_change(running_cluster()), "cluster/name", "HARBOR")


def with_new_cluster():
    plan = replace_servers(running_cluster())
    nodes = (replace(node, processor=replace(node.processor, vendor="amd")) for node in plan.nodes)
    return replace(plan, nodes=tuple(nodes))


@pytest.mark.parametrize(
    ("change", "headline", "text"),
    [
        (with_downtime, "VMs have to stop", "VMs are shut down"),
        (with_manual_task, "the downtime is unknown", "Downtime unknown"),
        (with_blocker, "cannot be made as planned", "DEP"),
        (with_new_cluster, "every VM stops once", "processor"),
    ],
)
def test_change_plan_leads_with_what_stands_in_the_way(web, store, change, headline, text):
    page = last_step(web, store(change()))

    assert heading(page).endswith(headline)
    assert text in page.text
    assert ("Download change plan" in page.texts("//main")[0]) is (change is not with_blocker)


def test_lack_of_space_is_in_the_headline_and_leads_to_the_storage(web, store):
    plan = with_value(with_new_cluster(), "storage/arrays/*/usable_gib", 6000)
    plan = with_value(plan, "storage/volumes/*/file_system", "refs")  # It cannot be handed over.

    page = last_step(web, store(plan))

    assert heading(page) == "A new cluster, whose volumes do not fit"
    (link,) = page.tree.xpath("//a[.='plan more storage']/@href")
    assert web.get(link).status_code == 200


def test_review_says_that_a_version_needs_a_new_cluster(web, publish):
    row = publish(replace_servers(running_cluster(windows_server="2019")))

    review = open_step(web, row, "project").submit(windows_server="2025")

    assert "needs a new cluster" in review.text
    assert "With Windows Server 2022, the servers could be replaced" in review.text


def test_live_updates_show_the_difference_without_computing_tasks(web, today, monkeypatch):
    option = post_changes(web, today, planned="other").row
    for module, name in ((recommendation_result, "change_plan"), (tasks, "dated_tasks")):
        monkeypatch.setattr(module, name, lambda *_: pytest.fail("computed the tasks"))

    update = open_step(web, option, "nodes").type(server_2_memory=384)
    url = reverse("plan-wizard-result", args=[today.code], query={"selected": 1})

    assert step_note(update, "nodes") == "+256 GiB"
    assert ["128 GiB" in line for line in update.texts("//*[@class='states']/dd")] == [True, False]
    assert web.get(url, headers={"HX-Request": "true"}).status_code == 200


def test_review_of_a_change_lists_what_will_be_ordered(web, store):
    row = store(start_change(running_cluster()))
    web.post(reverse("plan-proposal-create", args=[row.code]))

    review = open_step(web, row, "nodes").submit(server_2_memory=384, server_2_cores=24)

    bought = purchases(snapshot(review.submit().row))
    lines = [" ".join(f"{each.quantity} \u00d7 {each.item}".split()) for each in bought]
    assert review.texts("//div[h2='Added to the order']/p") == lines
    assert len(lines) == 3  # memory, processors and licenses


def test_review_of_a_correction_orders_nothing(web, today):
    web.post(reverse("plan-proposal-create", args=[today.code]))

    review = open_step(web, today, "nodes").submit(server_2_cores=24)

    assert "nothing is ordered" in review.text
    assert review.texts("//*[@class='effects']//h2") == ["Hardware", "Findings"]


@pytest.mark.parametrize("is_guessed", [True, False])
def test_volumes_and_addresses_that_nobody_entered_are_marked(web, store, is_guessed):
    plan = running_cluster()
    row = store(plan if is_guessed else confirm(plan, assumed_places(plan)))

    storage = open_step(web, row, "storage")
    (cluster_address,) = open_step(web, row, "addresses").texts("//tr[th='HD-CLUSTER']/td/div")
    summary = summaries.storage(row.document).line

    assert ("Assumed" in storage.texts("//svg//text")) == is_guessed
    assert ("The volumes are guesses" in storage.text) == is_guessed
    assert cluster_address.endswith("(assumed)") == is_guessed
    assert ("CSV" not in summary) == is_guessed
    capacity = web.get(reverse("plan-capacity", args=[row.code]))
    assert ("The volumes are guesses" in capacity.text) == is_guessed


@pytest.mark.parametrize(("witness", "is_guessed"), [("disk", False), (None, True)])
def test_witness_disk_is_a_guess_until_the_witness_is_answered(witness, is_guessed):
    plan = running_cluster(witness=witness)

    assert (plan.quorum.witness.volume in guessed_volumes(plan)) == is_guessed


def test_assessment_leads_to_the_recovery_groups_of_a_new_option(web, today):
    response = web.post(reverse("plan-changes", args=[today.code]), {"planned": "recovery"})

    target = resolve(response.url)
    assert (target.url_name, target.kwargs["tab"]) == ("plan-workload-tab", "recovery")
    assert target.kwargs["code"] != today.code


def test_replication_is_planned_together_with_the_selection(web, today):
    page = last_step(web, today)
    assert page.tree.xpath("//form[@id=//button[@value='recovery']/@form]//*[@name='replace']")

    choices = {"planned": "recovery", "replace": "array", "version": today.version}
    target = resolve(web.post(reverse("plan-changes", args=[today.code]), choices).url)

    option = PlanRow.objects.get(code=target.kwargs["code"]).document
    assert target.kwargs["tab"] == "recovery"
    assert option.storage.arrays != today.document.storage.arrays
