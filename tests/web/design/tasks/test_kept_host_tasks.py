"""The turns of kept hosts on the Migration step and on the Waves page."""

import pytest
from django.urls import reverse

from planner.engine.change_plan import change_plan, dated_tasks
from planner.engine.core.text.formatting import date
from planner.services.projects.project_dates import project_dates
from tests.support.kept_host_input import ESXI_INPUT, ONE_HOST_INPUT
from tests.support.kept_hosts import one_kept_host, three_esxi_hosts, with_older_guests
from tests.support.stored import now
from tests.web.design.pages import STEPS, open_step, visit
from tests.web.design.tasks.editing import press, select
from tests.web.proposal.changes import create, edit

pytestmark = pytest.mark.django_db

LIMITS = "//ul[@aria-label='Failover and rollback']/li"


@pytest.mark.parametrize(("entries", "joins"), [(ONE_HOST_INPUT, 1), (ESXI_INPUT, 2)])
def test_wizard_leads_to_a_priced_proposal_and_a_build_plan(web, team, alice, entries, joins):
    url = reverse("wizard", query={"scenario": "hyper_v_migration"})
    assert url in web.get(reverse("plan-new")).text
    page = visit(web, url)
    assert page.values["scenario"] == "hyper_v_migration"
    for step in STEPS:
        page = page.apply(**entries.get(step, {}))
    create(web, page.row)
    edit(web, page.row, {"use-estimates": ""})

    titles = [task.title for task in change_plan(now(page.row)).tasks if task.kind == "add_node"]
    build_plan = page.follow("Next").follow("View and print").response.text
    assert len(titles) == joins
    assert all(title in page.text and title in build_plan for title in titles)
    assert (
        "Publish and get link" in web.get(reverse("plan-proposal-send", args=[page.row.code])).text
    )


@pytest.mark.parametrize("build", [one_kept_host, three_esxi_hosts])
def test_step_states_failover_and_both_pages_the_rollback_deadline(web, store, build):
    row = store(build())
    create(web, row)
    change = dated_tasks(now(row), project_dates(row))
    pilot = change.waves[0]

    tasks = open_step(web, row, "migration", task=pilot.number)
    waves = tasks.follow("Waves")

    *periods, no_return = tasks.texts(LIMITS)
    assert periods == [period.statement for period in change.periods_without_failover]
    assert no_return == change.no_return_statement
    assert date(change.rollback_deadline(pilot)) in dict(tasks.checks)["Rollback"]
    for number, wave in enumerate(change.waves, 1):
        (details,) = waves.texts(f"//*[@id='wave-{number}']//details")
        assert date(change.rollback_deadline(wave)) in details


@pytest.mark.parametrize(
    ("build", "answers", "step", "remedy"),
    [
        (three_esxi_hosts, {"array_free": "3 TB"}, "storage", {"array_free": "8 TB"}),
        (one_kept_host, {"server": "Intel, 64 GB"}, "nodes", {"server_1_memory": "256"}),
    ],
)
def test_refusal_links_to_the_step_that_remedies_it(web, store, build, answers, step, remedy):
    plan = build(**answers)
    row = store(plan)
    (reason,) = (" ".join(text.split()) for text in change_plan(plan).obstacles)

    link = f"Open the {step.capitalize()} step"
    for slug in ("migration", "build-plan"):
        page = open_step(web, row, slug)
        assert page.texts("//p[contains(@class, 'alert')]") == [f"{reason} {link}"]
        assert not page.texts("//*[@id='tasks']")
        assert "cluster can be built" not in page.text
    assert "cluster can be built" not in web.get(row.get_absolute_url()).text

    page = page.follow(link)
    assert reason in page.checks[0][1]
    page.save(**remedy)
    assert change_plan(now(row)).keeps_hosts


def test_host_cannot_be_erased_before_its_last_wave(web, store):
    plan = with_older_guests(one_kept_host())
    row = store(plan)

    page = press(select(web, row, change_plan(plan).point_of_no_return.key), "Earlier")

    assert "HOST1" in page.texts("//*[@class='messages']")[0]
    assert now(row).work == plan.work
