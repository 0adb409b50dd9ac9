"""What the consultant did to an option's VMs decides which are migrated, retired and created."""

from dataclasses import replace

import pytest

from planner.engine.analysis.capacity.array_space import is_calculated_minimum
from planner.engine.change_plan import change_plan
from planner.engine.change_plan.new_cluster.dropped_vms import dropped_vms
from planner.engine.core.running.guessed_hardware import guessed_hardware, guessed_volumes
from planner.engine.core.workload.vm_origins import new_rows, new_vm_count
from planner.services.plans.today import become_today, create_project
from planner.web.parts.grid.sections import BY_SLUG
from tests.change_plan.replacements import offline_move
from tests.support.pages import form_data
from tests.support.projects import reloaded, save
from tests.support.waves import edit_sizes

pytestmark = pytest.mark.django_db

WEB = {f"Web-{number}" for number in range(1, 7)}
DB = {"DB-1", "DB-2"}


@pytest.fixture
def option(team, alice):
    change = offline_move(vms="Web: 6 x 2/8/100; DB: 2 x 8/96/500")
    return create_project(team=team, plan=change, by=alice)


def fates(row):
    """Return the VMs that are migrated and retired, and the number that is created."""
    plan = reloaded(row).document
    change = change_plan(plan)
    migrated = {vm for wave in change.vm_moves for vm in wave.vms}
    return migrated, set(change.tasks[-1].work.vms), new_vm_count(plan)


def questions(row):
    confirmations = change_plan(reloaded(row).document).confirmations
    return [question for question in confirmations if question.key.startswith("same-vm")]


@pytest.mark.parametrize("count", [1, 2, 3])
def test_removed_vm_is_retired_and_added_one_is_created(web, option, count):
    edit_sizes(web, option, {"DB: quantity": "0"}, {"name": "Portal", "count": str(count)})

    assert fates(option) == (WEB, DB, count)
    assert [vm.name for vm in new_rows(reloaded(option).document)] == ["Portal"]
    assert not questions(option)


def test_higher_quantity_creates_vms_although_others_are_removed(web, option):
    edit_sizes(web, option, {"DB: quantity": "0", "Web: quantity": "8"})

    assert fates(option) == (WEB, DB, 2)


def test_renamed_and_resized_vm_is_migrated(web, option):
    edit_sizes(web, option, {"DB: name": "SQL", "DB: memory": "128"})
    edit_sizes(
        web, option, {"SQL: name": "Data", "SQL: vCPUs": "4"}, {"name": "Portal", "count": "2"}
    )

    assert fates(option) == (WEB | DB, set(), 2)
    assert not questions(option)


@pytest.mark.parametrize(
    ("answer", "retired", "created"), [("Web", set(), 0), ("*", {"Web-5", "Web-6"}, 2)]
)
def test_row_that_may_be_split_off_is_asked_about(web, option, answer, retired, created):
    added = {"name": "Shop", "count": "2"}

    page = edit_sizes(web, option, {"Web: quantity": "4"}, added)
    assert list(page.errors) == ["vm_new0_origin"]

    edit_sizes(web, option, {"Web: quantity": "4"}, added | {"origin": answer})
    assert fates(option) == (WEB - retired | DB, retired, created)


def test_vm_list_records_a_rename(web, option):
    url = BY_SLUG["vms"].url(option.code)
    data = form_data(web.get(url), "answers")

    web.post(url, data | {"vms-1-name": "SQL", "vms-1-vcpus": "12"})

    assert reloaded(option).document.vms[1].former_name == "DB"
    assert (fates(option), questions(option)) == ((WEB | DB, set(), 0), [])


def test_plan_without_a_record_migrates_by_totals_and_asks(option, alice):
    def edit(plan):
        web_row, db_row = plan.vms
        return replace(plan, vms=(web_row, replace(db_row, name="Portal", memory_gib=8)))

    save(option, alice, edit)

    assert fates(option) == (WEB | DB, set(), 0)
    (question,) = questions(option)
    assert "Portal" in question.statement
    assert "DB" in question.statement


def test_what_a_change_has_installed_is_known_afterward(web, option, alice):
    edit_sizes(web, option, {"DB: name": "SQL"}, {"name": "Portal", "count": "1"})
    option = reloaded(option)
    assert is_calculated_minimum(option.document, option.document.storage.arrays[0])

    today = become_today(row=option, version=option.version, by=alice).document

    assert {guess.topic for guess in guessed_hardware(today)} <= {"switches"}
    assert not is_calculated_minimum(today, today.storage.arrays[0])
    assert not guessed_volumes(today)
    assert {(vm.origin, vm.former_name) for vm in today.vms} == {(None, None)}


def test_row_that_was_new_in_an_earlier_job_is_not_retired_when_renamed(option):
    change = option.document
    web_row, db_row = change.vms
    db_row = replace(db_row, origin="new")
    running = replace(change.baseline, vms=(web_row, db_row))

    renamed = replace(db_row, name="SQL", memory_gib=128)
    change = replace(change, baseline=running, vms=(web_row, renamed))

    assert (dropped_vms(running, change), new_vm_count(change)) == ([], 0)


def test_many_rows_without_a_record_share_one_question(option, alice):
    def edit(plan):
        web_row, db_row = plan.vms
        rows = (replace(web_row, name=f"Shop{letter}", count=1) for letter in "ABCDEF")
        return replace(plan, vms=(*rows, db_row))

    save(option, alice, edit)

    assert fates(option) == (WEB | DB, set(), 0)
    assert len(questions(option)) == 1
