"""What the build plan's summary, sheets and workbook say about hosts that become nodes."""

import datetime
from dataclasses import replace
from functools import cache

import pytest

from planner.engine.change_plan import change_plan, dated_tasks
from planner.engine.change_plan.build_obstacle import build_obstacle
from planner.engine.change_plan.kept_hosts.periods import joined_periods
from planner.engine.core.dates.project_dates import ProjectDates
from planner.engine.core.paths import with_value
from planner.engine.documents.build_steps import steps
from planner.engine.documents.build_steps.migration.conversion.procedure import ROLL_BACK
from planner.engine.documents.build_steps.migration.kept_hosts.esxi import empty_esxi_host
from planner.engine.documents.build_steps.migration.move import retire_hosts
from planner.engine.documents.build_steps.step_list import step_data
from planner.engine.documents.build_workbook.sheets import acceptance_tests, editable_registers
from planner.engine.documents.build_workbook.workbook import register_workbook
from planner.engine.documents.chapters.design.approval import erasure_warning
from planner.engine.documents.chapters.design.cover import cover
from planner.engine.documents.chapters.design.overview import summary_chapter
from planner.engine.documents.chapters.work.migration_schedule import (
    migration_notices,
    migration_schedule,
)
from planner.engine.documents.chapters.work.prerequisites import team_sheets
from planner.engine.documents.chapters.work.team_turns import turn_checklist, turn_warning
from planner.engine.documents.content.blocks import Figure
from planner.engine.documents.host_turns import host_turns
from planner.engine.importers.build_workbook.entered_values import read_entered_values
from planner.engine.importers.build_workbook.upload import read_workbook
from planner.engine.rules import check
from tests.documents.conftest import INFO
from tests.documents.corpus import texts_of
from tests.support.kept_hosts import one_kept_host, standalone_hosts, three_esxi_hosts

DATED = replace(INFO, dates=ProjectDates(datetime.date(2027, 2, 1)))
standalone, esxi = cache(one_kept_host), cache(three_esxi_hosts)


def text_of(*blocks):
    return " ".join(texts_of(blocks))


@pytest.mark.parametrize("chapter", [migration_notices, migration_schedule])
def test_summary_and_schedule_state_the_limits_of_failover_and_rollback(chapter):
    change = dated_tasks(esxi(), DATED.dates)
    periods = [period.statement for period in joined_periods(change.periods_without_failover)]

    assert periods
    assert text_of(*periods, change.no_return_statement) in text_of(*chapter(esxi(), DATED))


def test_schedule_draws_today_and_each_turn():
    figures = [block for block in migration_schedule(esxi(), INFO) if isinstance(block, Figure)]

    assert ["Out of service" in figure.svg for figure in figures] == [False, True, True, True]


def test_only_a_spare_server_is_said_to_be_erased_by_the_build():
    warning = erasure_warning(with_value(standalone(), "nodes/*/owned", True))

    assert erasure_warning(standalone()) == ""
    assert ("HV01" in warning, "HV02" in warning) == (True, False)


def test_every_team_is_told_to_wait_for_the_hosts_turn():
    plan = standalone()
    (turn,) = host_turns(plan, DATED.dates)
    network, storage, *others = team_sheets(plan, DATED)

    for sheet in (network, storage, *others):
        assert sheet.body[0].is_warning
        assert f"Task {turn.task.number}," in text_of(sheet)
        assert text_of(turn.task.when) in text_of(sheet)
    assert "only those of HV01 are changed" in text_of(network)
    assert "a host group that has only HV01." in text_of(storage)
    assert "to all nodes" not in text_of(storage)


def test_refused_plan_gives_the_teams_its_reason_and_no_work():
    plan = esxi(array_free="3 TB")

    (sheet,) = team_sheets(plan, INFO)

    assert [block.text for block in sheet.body] == [build_obstacle(plan)]


def test_workbook_marks_the_cables_that_must_wait():
    (cables,) = (sheet for sheet in editable_registers(standalone()) if sheet.name == "Cables")
    column = cables.headers.index("Not before")

    marked = {(row[0].value, row[column].value) for row in cables.rows if row[column].value}

    assert ("HV02", "HOST1 is empty") in marked
    assert all(row[column].value for row in cables.rows if row[0].value == "HV02")
    assert not all(row[column].value for row in cables.rows if row[0].value == "HV01")


def test_workbook_is_imported_after_the_host_is_no_longer_kept():
    plan = standalone()
    later = replace(plan, migration=None)
    sheets = read_workbook(register_workbook(plan, "2026-12-23"))

    found = read_entered_values(later, editable_registers(later), sheets, editable_registers(plan))

    assert not found.notes


def test_summary_does_not_blame_live_waves_for_other_downtime():
    plan = standalone()

    summary = text_of(*summary_chapter(plan, check(plan), INFO, None))

    assert text_of(change_plan(plan).downtime_statement) in summary


def test_workbook_warns_of_production_vms_at_the_node_failure_test():
    rows = [[cell.value for cell in row] for row in acceptance_tests(standalone()).rows]

    (group,) = (group for _, group, test, *_ in rows if test.startswith("Node failure"))

    assert "Production VMs" in group
    assert "Production VMs" not in rows[0][1]


def test_build_script_ends_before_the_first_host_that_joins_later():
    listed = list(step_data(esxi()))

    assert {node for step in listed for node in step.get("Nodes", ())} == {"HV01"}


def test_rollback_is_checked_before_the_new_vm_stops():
    (actions,) = (
        step.how for stage in steps(esxi()) for step in stage.steps if step.key == ROLL_BACK
    )

    assert actions.index("deadline") < actions.index("free memory") < actions.index("Shut down")


@pytest.mark.parametrize("retires_a_host", [False, True])
def test_datastores_are_detached_once_while_an_esxi_host_still_runs(retires_a_host):
    hosts = [{"name": "ESX1 to ESX3", "becomes_node": True}, {"name": "OLD", "server": "384 GB"}]
    plan = three_esxi_hosts(hosts=hosts) if retires_a_host else esxi()
    keys = [step.key for turn in host_turns(plan) for step in empty_esxi_host(plan, turn.task)]
    keys += [step.key for step in retire_hosts(plan, change_plan(plan).retirement.work)]

    earlier = keys[: keys.index("detach-datastores")]
    last_mask = max(index for index, key in enumerate(keys) if key == "mask-host")
    assert (keys.count("detach-datastores"), keys.count("mask-host")) == (1, 3)
    assert earlier.count("remove-esxi-host") == (3 if retires_a_host else 2)
    assert earlier[-1] == "retire-vcenter"
    assert keys.index("unmap-datastores") > max(keys.index("detach-datastores"), last_mask)


def test_cover_of_a_refused_plan_gives_the_reason_and_does_not_promise_a_build():
    plan = esxi(array_free="3 TB")

    found = cover(plan, check(plan), INFO)

    assert found.verdict_sentence == build_obstacle(plan)
    assert (found.verdict, found.is_warning) == ("not_buildable", True)


def test_hosts_that_keep_their_names_are_not_introduced_as_themselves():
    plan = standalone_hosts(2)

    (warning,) = turn_warning(plan, "network")

    assert warning.title == "HV01 and HV02 still run VMs"
    assert "Becomes" not in text_of(*turn_checklist(plan, DATED, "network"))
    assert "call it HV0" not in str(steps(plan))
    assert "call it HV02" in str(steps(standalone()))
