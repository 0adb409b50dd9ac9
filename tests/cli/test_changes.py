"""The ``changes`` command."""

import json
from dataclasses import replace
from datetime import date

import pytest

import clusterwright
from planner import cli
from planner.engine import plan_json
from planner.engine.change_plan.new_cluster.wave_editing import with_earliest_date
from tests.change_plan.migrations import migration, vm
from tests.support.running import running_cluster


@pytest.fixture
def write(tmp_path):
    def write_plan(name, plan):
        file = tmp_path / f"{name}.json"
        file.write_text(plan_json.dumps(plan), "utf-8")
        return str(file)

    return write_plan


def with_memory(plan, memory_gib):
    return replace(plan, nodes=tuple(replace(node, memory_gib=memory_gib) for node in plan.nodes))


def test_from_sets_the_baseline_and_output_keeps_it(write, tmp_path, capsys):
    today = running_cluster()
    files = [write("planned", with_memory(today, 384)), "--from", write("today", today)]
    output = tmp_path / "change.json"

    assert cli.main(["changes", *files, "-o", str(output), "--format", "json"]) == 0

    result = json.loads(capsys.readouterr().out)
    _prepare, upgrade, _validate = result["tasks"]
    assert (upgrade["subject"], upgrade["downtime"]) == ("HD-HV2", "none")
    assert [purchase["quantity"] for purchase in result["purchases"]] == [1]
    assert clusterwright.read(output).baseline == today
    assert clusterwright.changes(clusterwright.read(output)).as_json() == result


def test_text_names_every_task_purchase_and_stopped_vm(write, capsys):
    today = with_memory(running_cluster(), 128)
    overview = clusterwright.changes(with_memory(today, 384), today)

    assert cli.main(["changes", write("change", overview.plan)]) == 0

    text = capsys.readouterr().out
    assert overview.downtime == "some"
    for task in overview.tasks:
        assert all(words in text for words in (task.title, *task.stopped_vms))
    assert overview.purchases[0].item in text


def test_plan_without_a_baseline_asks_for_one(write, capsys):
    assert cli.main(["changes", write("today", running_cluster())]) == 2
    assert "--from" in capsys.readouterr().err


def test_unreadable_baseline_is_named(write, capsys):
    assert cli.main(["changes", write("planned", running_cluster()), "--from", "gone.json"]) == 2
    assert "gone.json: " in capsys.readouterr().err


def test_change_that_introduces_a_blocker_fails(write, capsys):
    today = running_cluster()
    first, second = today.nodes
    planned = replace(today, nodes=(first, replace(second, interfaces=first.interfaces)))
    file = write("change", clusterwright.changes(planned, today).plan)

    assert cli.main(["changes", file, "--format", "json"]) == 1

    result = json.loads(capsys.readouterr().out)
    assert result["blocked_by"]
    assert result["tasks"] == []


def test_flags_plan_one_change_from_today(write, capsys):
    flags = ["--replace", "servers,array", "--windows-server", "2022", "--add-nodes", "1"]

    code = cli.main(
        ["changes", write("today", running_cluster()), *flags, "--recommended", "-o", "-"]
    )

    plan = plan_json.loads(capsys.readouterr().out)
    assert (code, plan.windows_server, len(plan.switches)) == (0, "2022", 2)
    assert [*plan.node_by_name, *plan.array_by_name] == ["hd-hv3", "hd-hv4", "hd-hv5", "san02"]


def test_migration_lists_each_waves_method_remarks_and_date(write, capsys):
    plan = migration([vm("PROXY", guest_os="FreeBSD 14")], method="wac")
    file = write("migration", with_earliest_date(plan, "pilot", date(2040, 3, 1)))

    assert cli.main(["changes", file, "--format", "json"]) == 0
    wave = json.loads(capsys.readouterr().out)["tasks"][-2]["wave"]
    assert (wave["method"], wave["live"], wave["members"][0]["name"]) == (
        "starwind",
        False,
        "PROXY",
    )

    assert cli.main(["changes", file]) == 0
    text = capsys.readouterr().out
    assert all(words in text for words in ("Method: StarWind", wave["remarks"][0], "2040-03-01"))
