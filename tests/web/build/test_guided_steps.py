"""Steps shows one step at a time, as the plan prints it, and saves each tick at once."""

from dataclasses import replace

import pytest
from django.template.loader import render_to_string
from lxml import html

from planner.engine import plan_json
from planner.engine.designer.quick_start import quick_start
from planner.engine.documents.build_plan import build_plan
from planner.engine.documents.build_progress import all_tasks
from planner.engine.documents.content.document_info import DocumentInfo
from planner.engine.documents.guided_steps import acceptance_guide, is_wave, step_guide
from planner.engine.documents.html import document_html
from planner.engine.documents.work import work_stages
from planner.engine.schema import StepNote
from planner.models import StepRecord
from planner.services.plans.today import create_project
from planner.services.projects.project_schedule import project_schedule
from tests.second_week import projects
from tests.support.generated import count_cases
from tests.support.jobs import complete_steps, job_at, main_text, open_page
from tests.support.projects import reloaded, save, with_node
from tests.support.stages import publish_plan, submit
from tests.web.design.pages import browser_of, text_of

STEPS, TESTS = "plan-steps", "plan-acceptance-tests"
CODE = "//*[@class='step-code' or @class='step-verify' or @class='test-code']"
JOBS = [
    lambda: quick_start({"nodes": 2}),
    lambda: quick_start({"nodes": 2, "storage": "storage_spaces_direct"}),
    projects.memory_upgrade,
    projects.windows_upgrade,
    projects.replacement,
    projects.from_vmware,
    projects.from_hyper_v,
    projects.kept_host,
]


@pytest.fixture
def row(team, alice):
    return job_at("design", team, alice, quick_start({"client": "Northwind", "nodes": 2}))


def task_with(row, key):
    return next(task for task in all_tasks(reloaded(row).document) if task.key == key)


def selected(page):
    (number,) = page.texts("//*[@id='ticks']//a[@aria-current]/span[1]")
    return number


def changed_steps(page):
    return page.texts("//*[@id='ticks']//a[*[@class='is-changed']]/span[1]")


def command_lines(tree):
    lines = (line for code in tree.xpath(CODE) for line in code.text_content().splitlines())
    return {line.replace("\u00a0", " ").strip() for line in lines}


def guided_commands(row):
    """Map the number of each step and test to the commands in the guide that its page renders."""
    plan, dates = row.document, project_schedule(row).dates
    stages = work_stages(plan, dates=dates)
    commands = {}
    for task in all_tasks(plan):
        if task.step:
            guide = step_guide(plan, stages, task.number, dates)
        else:
            guide = acceptance_guide(plan, task)
        folded = (block for fold in guide.folds for block in fold.body)
        blocks = (*guide.briefing, *guide.work, *folded)
        markup = render_to_string("documents/_blocks.html", {"body": blocks})
        commands[task.number] = command_lines(html.fromstring(f"<div>{markup}</div>"))
    return commands


@pytest.mark.slow
@pytest.mark.parametrize("job", JOBS)
def test_steps_and_the_printed_plan_have_the_same_commands(web, team, alice, job):
    row = create_project(team=team, plan=job(), by=alice)
    plan = row.document
    document = build_plan(plan, row.run_rules(), DocumentInfo(made_on="2027-01-04"))
    printed = command_lines(html.fromstring(document_html(document)))

    commands = guided_commands(row)

    shown = set().union(*commands.values())
    assert shown
    assert shown - printed == set()
    tasks = list(all_tasks(plan))
    for task in tasks[:: len(tasks) // count_cases(len(tasks), sample=6)]:
        page = open_page(web, STEPS if task.step else TESTS, row, at=task.number, table="")
        assert selected(page) == task.number
        assert command_lines(page.tree) == commands[task.number]


def test_step_shows_its_commands_and_expected_result(web, row):
    task = task_with(row, "validate-configuration")

    page = open_page(web, STEPS, row, at=task.number)

    (code,) = page.tree.xpath("//*[@class='step-code']")
    assert code.text_content().splitlines() == [
        line.replace("\u00a0", " ") for line in task.step.commands
    ]
    assert task.step.result in main_text(page)
    assert page.texts("//h2[@id='selected-phase']") == ["Cluster"]


def test_step_that_validates_offers_the_upload(web, row):
    upload = "//*[@id='selected-step']//form[contains(@action, '/validation/')]"
    number = task_with(row, "validate-cluster").number

    assert open_page(web, STEPS, row, at=number).tree.xpath(upload)
    assert not open_page(web, STEPS, row).tree.xpath(upload)


def test_done_saves_at_once_and_opens_the_next_open_step(web, alice, row):
    complete_steps(row, alice, slice(1, 2))

    page = submit(open_page(web, STEPS, row), "Done")

    assert selected(page) == "1.3"
    assert set(row.step_records.values_list("step", flat=True)) == {"1.1", "1.2"}


@pytest.mark.everyday
def test_two_engineers_who_tick_from_open_pages_lose_nothing(web, bob, row):
    number = next(task.number for task in all_tasks(row.document) if len(task.nodes) == 2)
    mine, theirs = (open_page(user, STEPS, row, at=number) for user in (web, browser_of(bob)))

    submit(mine, "HV01")
    submit(theirs, "Done")

    ticks = row.step_records.order_by("node").values_list("node", "added_by")
    assert [(node, by == bob.pk) for node, by in ticks] == [("HV01", False), ("HV02", True)]


@pytest.mark.everyday
def test_tick_that_is_refused_says_so_and_stays_on_its_step(web, alice, row):
    number = next(task.number for task in all_tasks(row.document) if "iscsi" in task.key)
    stale = open_page(web, STEPS, row, at=number)
    pool = quick_start({"client": "Northwind", "nodes": 2, "storage": "fibre_channel"})
    save(row, alice, lambda _: pool)

    page = submit(stale, "Done")

    assert not row.step_records.exists()
    assert "not marked as done" in page.texts("//*[contains(@class, 'messages')]")[0]
    assert selected(page) == number


def test_step_that_differs_from_the_published_version_says_so_and_is_marked(web, alice, row):
    publish_plan(row, alice)
    save(row, alice, lambda plan: replace(plan, cluster=replace(plan.cluster, name="OTHER")))
    number = task_with(row, "create-cluster").number

    page = open_page(web, STEPS, row, at=number)

    assert number in changed_steps(page)
    assert "1.4" not in changed_steps(page)
    (notice,) = page.tree.find_class("is-different")
    assert row.document.cluster.name in text_of(notice)


@pytest.mark.parametrize("job", [JOBS[0], projects.memory_upgrade, projects.from_vmware])
def test_own_note_is_no_difference(web, team, alice, job):
    row = create_project(team=team, plan=job(), by=alice)
    publish_plan(row, alice)
    task = [task for task in all_tasks(row.document) if task.step][8]
    notes = (StepNote(name=task.step.anchor, note="Ask Jo first."),)
    save(row, alice, lambda plan: replace(plan, work=replace(plan.work, step_notes=notes)))

    page = open_page(web, STEPS, row, at=task.number)

    assert "Ask Jo first." in main_text(page)
    assert changed_steps(page) == []
    assert not page.tree.find_class("is-different")


def test_step_that_a_build_log_skipped_is_not_open(web, alice, row):
    complete_steps(row, alice)
    row.step_records.filter(step="2.2").update(result=StepRecord.Result.SKIPPED, script="x.ps1")
    save(row, alice, with_node("HV01", serial="CZ1"))

    page = open_page(web, STEPS, row)

    assert page.texts("//h1") == ["No step is open"]
    assert page.texts("//*[@id='step-2-2']//small") == ["Skipped"]


def test_wave_differs_if_a_step_that_it_repeats_does(web, team, alice):
    row = create_project(team=team, plan=projects.from_vmware(), by=alice)
    publish_plan(row, alice)
    wave = next(task for task in all_tasks(row.document) if task.step and is_wave(task.step))
    renamed = plan_json.dumps(row.document).replace("VM-Switch", "Other-Switch")
    save(row, alice, lambda _: plan_json.loads(renamed))

    page = open_page(web, STEPS, row, at=wave.number)

    (notice,) = page.tree.find_class("is-different")
    assert "VM-Switch" in text_of(notice)


def test_home_page_names_the_wave_that_steps_opens(web, team, alice):
    row = create_project(team=team, plan=projects.from_vmware(), by=alice)
    numbers = [task.number for task in all_tasks(row.document)]
    complete_steps(row, alice, slice(numbers.index("7.2")))

    number = selected(open_page(web, STEPS, row))

    assert number != "7.2"
    assert f"{number}:" in main_text(open_page(web, "plan", row))
