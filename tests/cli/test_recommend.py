"""The ``recommend`` command."""

import json

import pytest

import clusterwright
from planner import cli
from planner.engine import plan_json
from tests.recommendation.designs import drawn_design, faults
from tests.support.cluster_reports import report_bytes
from tests.support.running import running_cluster


@pytest.fixture
def file(tmp_path):
    (tmp_path / "plan.json").write_text(plan_json.dumps(drawn_design()))
    return tmp_path / "plan.json"


def test_changes_are_printed_and_the_improved_plan_is_written(file, capsys):
    better, found = file.with_name("better.json"), clusterwright.recommend(drawn_design())

    assert cli.main(["recommend", str(file), "-o", str(better)]) == 0

    printed = capsys.readouterr().out
    assert [each.title in printed for each in found.changes] == [True] * 3
    assert clusterwright.read(better) == found.plan
    assert not faults(found.plan)


def test_selected_change_leaves_the_other_problems(file, capsys):
    cli.main(["recommend", str(file), "--format", "json", "--change", "switch"])

    result = json.loads(capsys.readouterr().out)
    assert ([each["key"] for each in result["changes"]], len(result["remaining"])) == (
        ["switch"],
        2,
    )


def test_unknown_change_is_refused_with_the_known_ones(file, capsys):
    assert cli.main(["recommend", str(file), "--change", "witness"]) == 2
    assert "memory" in capsys.readouterr().err


def test_unknown_change_is_not_blamed_on_the_policy_file(file, capsys):
    policy = file.with_name("policy.json")
    policy.write_text("{}")

    assert cli.main(["recommend", str(file), "--policy", str(policy), "--change", "witness"]) == 2
    assert capsys.readouterr().err.startswith(f"{file}: ")


def test_plan_read_from_a_running_cluster_gets_changes(file, capsys):
    report = file.with_name("report.json")
    report.write_bytes(
        report_bytes(drawn_design(witness="none", servers=["2 x 16 cores, 128 GB"] * 2))
    )
    cli.main(["read", str(report), "-o", str(file)])

    cli.main(["recommend", str(file), "--format", "json"])

    changes = json.loads(capsys.readouterr().out)["changes"]
    assert {"witness", "memory"} <= {each["key"] for each in changes}


def test_running_cluster_stays_the_baseline_of_further_changes(file):
    file.write_text(plan_json.dumps(running_cluster()))

    for key in ("switch", "memory"):
        assert cli.main(["recommend", str(file), "--change", key, "-o", str(file)]) == 0

    assert clusterwright.read(file).baseline == running_cluster()


@pytest.mark.parametrize(
    ("declined", "expected"),
    [(["memory"], {"nodes"}), (["memory", "nodes", "replace-servers"], set())],
)
def test_declined_change_gives_way_to_the_next_best(file, capsys, declined, expected):
    cli.main(
        ["recommend", str(file), "--format", "json", *(f"--decline={key}" for key in declined)]
    )

    keys = {change["key"] for change in json.loads(capsys.readouterr().out)["changes"]}
    assert keys == {"switch", "ports", *expected}


def test_misspelled_key_cannot_be_declined(file, capsys):
    assert cli.main(["recommend", str(file), "--decline", "ram"]) == 2
    assert "memory" in capsys.readouterr().err
