"""A proposal for hosts that become nodes bills each once, and promises only what the tasks give."""

import re
from dataclasses import replace

import pytest

from planner.engine.change_plan import change_plan, dated_tasks
from planner.engine.change_plan.schedule.durations import MINUTES
from planner.engine.change_plan.schedule.timetable import date_range
from planner.engine.core.paths import with_value
from planner.engine.core.text.formatting import date, storage_size
from planner.engine.documents.chapters.work.host_states import failover_notice
from planner.engine.documents.proposal.build_days import build_days, missing_days
from planner.engine.documents.proposal.change_days import phase_visits
from planner.engine.documents.proposal.english.kept_hosts import task_notes
from planner.engine.documents.proposal.english.licenses import FULLER_HOSTS
from planner.engine.documents.proposal.preparation import remarks
from planner.engine.offers.clauses import Clause
from planner.engine.offers.phases import PHASES
from planner.engine.offers.schema import Migration, MoveWave, Offer, Scope
from planner.engine.schema import TaskEdit
from planner.engine.vmware.listed_waves import listed_waves
from tests.change_plan.migrations import with_work
from tests.documents.proposal.jobs import esxi, standalone, work_of
from tests.documents.proposal.owned_clusters import prepared
from tests.documents.proposal.scheduled_work import client_page
from tests.documents.proposal.texts import INFO, sections, text_of
from tests.support.kept_hosts import HOST, one_kept_host, standalone_hosts

DESIGN, _, BUILD, MIGRATION, _ = PHASES
both_sites = pytest.mark.parametrize("site", [standalone, esxi], ids=["standalone", "esxi"])


def dated(plan):
    return dated_tasks(plan, prepared(plan).proposal.task_dates)


@both_sites
def test_each_node_is_installed_in_exactly_one_phase(site, monkeypatch):
    def days(minutes):
        for activity in ("Install a new node", "Reinstall a node"):
            monkeypatch.setitem(MINUTES, activity, minutes)
        plan = replace(site())  # A copy has no cached tasks.
        return build_days(BUILD, plan) + sum(visit.days for visit in phase_visits(MIGRATION, plan))

    assert days(720) - days(360) == len(site().nodes)


@both_sites
def test_only_work_that_stops_vms_is_billed_at_the_second_rate(site):
    visits = phase_visits(MIGRATION, site())

    late = [task for visit in visits if visit.kind == "after_hours" for task in visit.tasks]
    assert late == list(change_plan(site()).window_tasks)


def test_days_of_a_build_with_all_nodes_are_pointed_out():
    stored = with_value(standalone(), "migration/setup_hours", None)  # as old as those days
    at_once = replace(stored, migration=None)

    def notes(plan):
        phases = (replace(BUILD, days={"A": build_days(BUILD, plan)}), MIGRATION)
        return " ".join(remarks(Offer(), prepared(stored, phases=phases)))

    assert "billed twice" in notes(at_once)
    assert "billed twice" not in notes(stored)
    assert build_days(DESIGN, standalone()) == build_days(DESIGN, at_once)


@both_sites
def test_failover_and_approval_are_stated_even_without_the_migration_chapter(site):
    change = dated(site())
    found = sections(site(), replace(INFO, left_out=("migration",)), phases=None)
    last_unprotected = max(period.ends_on for period in change.periods_without_failover)

    for blocks in (found[""], found["Order form"], client_page(site()).warnings):
        text = text_of(*blocks)
        assert date(last_unprotected) in text
        assert re.search(f"{date(change.point_of_no_return.starts_on)}[^.]*your approval", text)
        assert ("As is the case today" in text) == (site is standalone)
        assert "needs other hardware" not in text


@both_sites
def test_kept_hosts_are_neither_retired_nor_named(site):
    key = change_plan(site()).last_host_task.key
    plan = with_work(site(), edits=(TaskEdit(name=key, done_by="Contoso"),))
    plan = with_value(plan, "migration/vmware_ends_on", "2027-01-15")

    text = text_of(*(block for body in sections(plan).values() for block in body))

    assert not re.findall(r".{30}(?:[Rr]etire|HOST1|ESX\d|hosts that we replace).{30}", text)
    assert Clause.TESTED.value not in text
    assert "Before go-live" not in text
    assert (FULLER_HOSTS in text) == (site is esxi)


def test_host_that_is_not_kept_is_retired():
    plan = one_kept_host(hosts=[HOST, HOST | {"name": "HOST2", "becomes_node": False}])

    assert work_of(plan).kept_hosts.servers == (
        "We will reuse one of your servers. We will add one new server and retire one server."
    )


def test_each_wave_has_its_own_rollback_deadline():
    plan = esxi(vms="24 x 2/24/100")
    change = dated(plan)
    deadlines = [change.rollback_deadline(wave) for wave in change.waves]
    offered = [task for task in work_of(plan).tasks if task.method]

    assert len(set(deadlines)) > 1
    assert [wave.kept_until for wave in listed_waves(change)] == deadlines
    assert all(
        date(day) in task.rollback_deadline for day, task in zip(deadlines, offered, strict=True)
    )


def test_risks_of_an_option_that_is_not_recommended_are_compared():
    plans = {"A": esxi(hosts=None, owned=None, array_free=None), "B": esxi()}

    found = sections(plans)

    comparison = next(body for title, body in found.items() if "ompar" in title)
    assert "no failover" in text_of(*comparison)
    assert client_page(esxi()).kept_host_risks == (work_of(esxi()).kept_hosts.risks,)
    assert re.search("Option B: .*no failover", text_of(*found["Order form"]))


def test_refused_plan_gets_no_proposal_and_no_days():
    plan = esxi(array_free="3 TB")

    (obstacle,) = (each for each in prepared(plan).obstacles if each.kind == "tasks")

    assert obstacle.reason == " ".join(change_plan(plan).obstacles)
    assert not any(missing_days(phase, {"A": plan}) for phase in PHASES)


@pytest.mark.parametrize(
    "values",
    [
        {"scope": Scope(migration=False)},
        {"migration": Migration(waves=(MoveWave(name="All", day="2027-06-03", systems=12),))},
    ],
)
def test_hosts_cannot_be_kept_without_their_waves(values):
    assert "scope" in {obstacle.kind for obstacle in prepared(standalone(), **values).obstacles}


def test_price_assumes_the_free_space_for_emptying_a_host():
    assumptions = " ".join(work_of(standalone_hosts(2)).confirmations)

    assert f"{storage_size(6 * 150)} of free disk space" in assumptions
    assert "HV0" not in assumptions


@pytest.mark.parametrize(("site", "trials"), [(standalone, 0), (esxi, 1)])
def test_trial_conversion_is_timed_and_billed_with_the_build(site, trials, monkeypatch):
    def effort(minutes):
        monkeypatch.setitem(MINUTES, "Convert a test VM", minutes)
        plan = replace(site())  # A copy has no cached tasks.
        (build,) = (task for task in change_plan(plan).tasks if task.kind == "build_cluster")
        return build.minutes, build_days(BUILD, plan)

    minutes, days = effort(0)
    assert effort(360) == (minutes + 360 * trials, days + trials)


def failover_in_both_documents(plan):
    (notice,) = failover_notice(plan, dated(plan))
    return notice.text, text_of(*sections(plan)[""])


@pytest.mark.parametrize(
    ("host_count", "vms", "shared"), [(2, 12, "all 12 VMs"), (3, 45, "up to 23 VMs")]
)
def test_both_documents_say_that_more_vms_share_a_server(host_count, vms, shared):
    for text in failover_in_both_documents(standalone_hosts(host_count, vms=f"{vms} x 2/8/100")):
        assert f"{shared} share one server" in text


def test_vms_of_a_single_host_share_no_more_than_today():
    assert not any("share one server" in text for text in failover_in_both_documents(standalone()))


@pytest.mark.parametrize(("host_count", "ending"), [(2, "other host."), (3, "other hosts.")])
def test_vms_move_to_as_many_hosts_as_are_left(host_count, ending):
    change = change_plan(standalone_hosts(host_count))
    emptying = next(task for task in change.tasks if task.kind == "empty_host")

    assert next(task_notes(change, emptying)).endswith(ending)


def test_both_documents_join_overlapping_periods_without_failover():
    plan = esxi(vms="30 x 2/16/50")
    first, *_, last = dated(plan).periods_without_failover

    for text in failover_in_both_documents(plan):
        assert text.count("no failover") == 1
        assert "up to 30 VMs" in text
        assert date_range(first.starts_on, last.ends_on) in text


def test_further_shutdown_is_announced_to_the_client_without_node_names():
    work = work_of(one_kept_host(hosts=[HOST | {"in_domain": False}]))

    (notice,) = (text for text in work.confirmations if "another short" in text)

    assert "The client" not in notice
    assert not any(node.name in notice for node in standalone().nodes)


def test_statement_names_the_task_that_stops_vms_outside_the_waves():
    (outage,) = (task for task in dated(standalone()).tasks if task.downtime != "none")

    assert work_of(standalone()).statement.endswith(f"VMs stop during task {outage.number}.")
    assert "VMs stop" not in work_of(esxi()).statement
