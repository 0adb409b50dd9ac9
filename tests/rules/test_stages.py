import json

import pytest

from planner import cli
from planner.engine import plan_json
from planner.engine.rules import check
from planner.engine.rules.stages import STAGES, stage_of
from tests.support.builders import EXAMPLES

HALF_DONE = EXAMPLES / "half-done-2019.json"


@pytest.mark.parametrize(
    ("field", "stage"),
    [
        ("memory_gib", "proposal"),
        ("witness/type", "proposal"),
        ("certification", "order"),
        ("certification/windows_server", "order"),
        ("processor/model", "order"),
        ("wwpn", "build"),
        ("backup_product", "handover"),
    ],
)
def test_each_field_maps_to_project_stage_in_which_it_is_first_required(field, stage):
    assert stage_of(field) == stage


def test_each_project_stage_includes_open_questions_of_earlier_stages():
    plan = plan_json.loads(HALF_DONE.read_bytes())
    full_report = check(plan)
    reports = [check(plan, stage=stage) for stage in STAGES]

    counts = [report.question_count for report in reports]
    assert counts == sorted(counts)
    assert counts[0] < counts[-1] == full_report.question_count
    assert reports[-1].findings == full_report.findings
    for report in reports:
        assert {*map(id, report.findings)}.isdisjoint(map(id, report.later))
        assert len(report.findings) + len(report.later) == len(full_report.findings)


def test_check_command_stage_option_defers_open_questions_of_later_project_stages(capsys):
    cli.main(["check", "--stage", "proposal", "--format", "json", str(HALF_DONE)])
    proposal = json.loads(capsys.readouterr().out)
    cli.main(["check", "--format", "json", str(HALF_DONE)])
    full_report = json.loads(capsys.readouterr().out)

    assert proposal["stage"] == "proposal"
    assert proposal["questions"] + proposal["later"] == full_report["questions"]
    assert "stage" not in full_report
