"""Tests that the first page, the tasks, the responsibilities and the terms agree."""

from dataclasses import replace

import pytest

from planner.engine.change_plan import change_plan
from planner.engine.documents.proposal.english.basis import exclusions
from planner.engine.documents.proposal.english.offered_work import client_duties, offered_work
from planner.engine.documents.proposal.english.work_summary import price_coverage
from planner.engine.documents.proposal.preparation import prepare
from planner.engine.offers.clauses import Clause
from planner.engine.offers.schema import Price
from planner.engine.schema import OwnWork, TaskEdit
from tests.documents.proposal.jobs import migration, repair, replacement, with_named_vms
from tests.documents.proposal.owned_clusters import first_table, improved, prepared
from tests.documents.proposal.reading import plain
from tests.documents.proposal.scheduled_work import SUNDAYS, client_page, moving, with_work
from tests.documents.proposal.texts import INFO
from tests.support.offers import offer_for

pytestmark = pytest.mark.slow


def test_data_that_no_task_copies_is_a_responsibility_of_the_client():
    old = replacement().baseline
    volumes = tuple(replace(volume, used_gib=volume.size_gib) for volume in old.storage.volumes)
    old = replace(old, storage=replace(old.storage, volumes=volumes))

    proposal = client_page(replace(replacement(), baseline=old)).proposal

    assert "Moves or gives up about" in client_duties(proposal)[-1]
    assert "gives up" not in str(offered_work(proposal, "A").confirmations)


@pytest.mark.parametrize(
    ("job", "excluded"),
    [
        (repair, "The work done by Litware"),
        (repair, "Repair work beyond the 1 h"),
        (replacement, "Extended Security Updates"),
        (migration, "Renewal of your VMware subscription"),
    ],
)
def test_terms_list_what_the_first_page_excludes(job, excluded):
    assert excluded in plain(" ".join(exclusions(client_page(job()).proposal)))


def test_updates_that_are_sold_are_not_excluded():
    line = Price(name="ESU, year 1", group="licences", quantity={"A": 2}, unit_price_cents=100)

    proposal = prepared(replacement(), prices=(line,)).proposal

    assert "Extended Security" not in str(exclusions(proposal))


@pytest.mark.parametrize(("kind", "installs_all"), [("add_switch", False), ("validate", True)])
def test_provider_does_not_promise_to_install_what_others_do(kind, installs_all):
    task = next(task for task in change_plan(improved()).tasks if task.kind == kind)
    plan = with_work(edits=(TaskEdit(name=task.key, done_by="Litware"),))

    duties = prepared(plan).proposal.offer.duties

    assert (Clause.SUPPLIES.value in duties.provider) == installs_all


@pytest.mark.parametrize(
    ("days", "weeks", "ends_with_task"), [(6, None, True), (14, None, False), (6, 3, False)]
)
def test_build_phase_outlasts_its_tasks_only_as_entered(days, weeks, ends_with_task):
    phases = list(prepared(moving()).proposal.offer.phases)
    phases[2] = replace(phases[2], days={"A": days}, weeks=weeks)

    proposal = prepared(moving(), phases=tuple(phases)).proposal

    (cluster,) = proposal.work["A"]
    build = next(task for task in cluster.change.tasks if task.kind == "build_cluster")
    assert (proposal.phases[2].end == build.ends_on) == ends_with_task


def test_waves_name_every_vm():
    plan = replace(with_named_vms(20), work=OwnWork(window=replace(SUNDAYS, hours=12)))

    waves = [task for task in offered_work(prepared(plan).proposal, "A").tasks if task.method]

    for vm in plan.vms:
        assert sum(vm.name in wave.summary for wave in waves) == 1
    assert waves[0].title == "5. Wave 1: pilot"


def test_final_test_has_no_planned_downtime():
    *_, task = offered_work(prepared(improved()).proposal, "A").tasks

    assert task.effect == "No downtime planned"


def test_first_page_has_the_load_of_the_capacity_chart():
    page = client_page(replacement())

    load = page.facts.load_with(servers_down=1)

    *_, afterward = first_table(page.effects)["CPU, one server down"]
    assert afterward == f"{load.cpu.today:.0%} allocated before growth"


@pytest.mark.parametrize(
    ("owns_switches", "sold"),
    [
        (False, "(three servers, shared storage and two switches)"),
        (True, "(three servers and shared storage)"),
    ],
)
def test_first_page_of_a_migration_names_the_hardware_that_is_sold(owns_switches, sold):
    switches = tuple(replace(switch, owned=owns_switches) for switch in moving().switches)
    plans = {"A": replace(moving(), switches=switches)}

    assert sold in price_coverage(prepare(offer_for(plans), plans, INFO).proposal)
