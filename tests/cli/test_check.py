"""Tests for the ``check`` command's failure threshold, SARIF output and team policy file."""

import json
from dataclasses import replace

import jsonschema
import pytest

from planner import cli
from planner.cli.findings_text import finding_lines, read_finding
from planner.engine import plan_json
from planner.engine.documents.chapters.design.cover import cover
from planner.engine.documents.content.document_info import DocumentInfo
from planner.engine.rules import check
from planner.engine.rules.problems import problems
from planner.engine.schema import AcceptedFinding
from tests.support.builders import EXAMPLES, example
from tests.support.client_designs import client_design

pytestmark = pytest.mark.everyday

FILE = str(EXAMPLES / "article-fc.json")  # with risks
TEXT = {"type": "object", "required": ["text"], "properties": {"text": {"minLength": 1}}}
LEVEL = {"enum": ["none", "note", "warning", "error"]}
LOCATION = {
    "required": ["physicalLocation"],
    "properties": {
        "physicalLocation": {
            "required": ["artifactLocation", "region"],
            "properties": {
                "artifactLocation": {"properties": {"uri": {"format": "uri-reference"}}},
                "region": {"properties": {"startLine": {"type": "integer", "minimum": 1}}},
            },
        }
    },
}
RULE = {
    "required": ["id", "shortDescription"],
    "properties": {
        "shortDescription": TEXT,
        "fullDescription": TEXT,
        "help": TEXT,
        "helpUri": {"type": "string", "format": "uri"},
        "defaultConfiguration": {"properties": {"level": LEVEL}},
    },
}
RESULT = {
    "required": ["ruleId", "ruleIndex", "level", "message", "locations"],
    "properties": {
        "level": LEVEL,
        "message": TEXT,
        "locations": {"minItems": 1, "items": LOCATION},
        "suppressions": {"items": {"properties": {"kind": {"enum": ["inSource", "external"]}}}},
    },
}
SARIF = {  # the parts of SARIF 2.1.0 that code hosting services require
    "required": ["version", "runs"],
    "properties": {
        "version": {"const": "2.1.0"},
        "runs": {
            "items": {
                "required": ["tool", "results"],
                "properties": {
                    "tool": {
                        "required": ["driver"],
                        "properties": {
                            "driver": {
                                "required": ["name", "rules"],
                                "properties": {"rules": {"items": RULE}},
                            }
                        },
                    },
                    "results": {"items": RESULT},
                },
            }
        },
    },
}


@pytest.fixture
def run(capsys, tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)

    def run(*arguments):
        return cli.main(["check", *arguments]), capsys.readouterr()

    return run


def sarif(said):
    log = json.loads(said.out)
    jsonschema.validate(log, SARIF, format_checker=jsonschema.FormatChecker())
    return log["runs"][0]


def line(result):
    return result["locations"][0]["physicalLocation"]["region"]["startLine"]


@pytest.mark.parametrize(
    ("level", "code"),
    [("blocker", 0), ("unsupported", 0), ("risk", 1), ("recommendation", 1), ("question", 1)],
)
def test_plan_with_risks_fails_when_threshold_is_risk_or_lower(run, level, code):
    assert run(FILE, "--fail-on", level)[0] == code


def test_accepted_findings_do_not_fail_check(run, tmp_path):
    plan = example("article-fc")
    accepted = tuple(
        AcceptedFinding(rule=each.rule.id, subject=each.subject, reason="Known")
        for each in check(plan).findings
    )
    file = tmp_path / "plan.json"
    file.write_text(plan_json.dumps(replace(plan, accepted=accepted)))

    assert run(str(file), "--fail-on", "question")[0] == 0
    assert all(
        each["suppressions"] for each in sarif(run(str(file), "--format", "sarif")[1])["results"]
    )
    assert sarif(run(str(file), "--format", "sarif", "--omit-accepted")[1])["results"] == []


def test_sarif_reports_line_number_of_each_finding(run, tmp_path):
    text = (EXAMPLES / "half-done-2019.json").read_text("utf-8")
    (tmp_path / "a plan.json").write_text(text, "utf-8")

    run_of_all = sarif(run("a plan.json", "--format", "sarif")[1])

    results = run_of_all["results"]
    rules = run_of_all["tool"]["driver"]["rules"]
    assert len(results) == len(check(example("half-done-2019")).findings)
    assert all(rules[each["ruleIndex"]]["id"] == each["ruleId"] for each in results)
    place = results[0]["locations"][0]["physicalLocation"]["artifactLocation"]
    assert place == {"uri": "a%20plan.json"}
    by_subject = {
        each["locations"][0]["logicalLocations"][0]["fullyQualifiedName"]: line(each)
        for each in results
        if "logicalLocations" in each["locations"][0]
    }
    before = text.splitlines()[: by_subject["nodes/HV02"]]
    assert "".join(before).count('"HV01"') >= 1


def test_sarif_reports_line_number_of_each_file_error(run, tmp_path):
    (tmp_path / "typo.json").write_text(
        '{"format": "cluster-plan/1", "title": "Lab",\n'
        ' "environment": "test", "windows_server": "2025",\n'
        ' "nodes": [{"name": "HV01"},\n'
        '  {"name": "HV02", "cores": 4}]}'
    )
    (tmp_path / "broken.json").write_text('{\n "format":\n}')
    (tmp_path / "deep.json").write_text("[" * 900 + "]" * 900)

    code, said = run("typo.json", "broken.json", "deep.json", "--format", "sarif")

    assert code == 2
    assert [line(each) for each in sarif(said)["results"]] == [2, 4, 3, 1]
    assert "typo.json: environment" in said.err


def test_check_command_fails_on_finding_that_team_policy_file_does_not_allow(run, tmp_path):
    refused = check(example("article-fc")).findings[0].rule.id
    (tmp_path / "policy.json").write_text(json.dumps({"refused": [refused]}))

    code, said = run(FILE, "--policy", "policy.json", "--fail-on", "blocker")

    assert code == 1
    assert "team policy: must be fixed" in said.out


def test_invalid_policy_file_reports_all_errors(run, tmp_path):
    (tmp_path / "policy.json").write_text(
        '{"refused": ["paths.single-pat"], "volume_free_percent": "15", "ignored": []}'
    )

    code, said = run(FILE, "--policy", "policy.json")

    assert code == 2
    assert "Did you mean paths.single-path?" in said.err
    assert "volume_free_percent: must be a number from 0 to 99" in said.err
    assert "ignored: is not a team policy setting" in said.err


@pytest.fixture
def unchecked(tmp_path):
    """A plan file that is complete except for the nodes' certification, which can wait."""
    plan = example("iscsi-2node-2025")
    plan = replace(plan, nodes=tuple(replace(node, certification=None) for node in plan.nodes))
    (tmp_path / "plan.json").write_text(plan_json.dumps(plan))
    return plan


def test_text_leads_with_the_verdict_on_the_cover_and_says_why_the_check_fails(run, unchecked):
    code, said = run("plan.json")

    headline, reason, *_ = said.out.splitlines()
    label = cover(unchecked, check(unchecked), DocumentInfo(made_on="2026-12-25")).verdict_label
    assert label == "Supported if the hardware is certified"
    assert headline.startswith(f"plan.json: {label.lower()} (")
    assert reason == (
        "  This verdict is provisional until the following values are set: Certification. "
        "Until then, the check passes only with --stage proposal."
    )
    assert (code, run("plan.json", "--stage", "proposal")[0]) == (1, 0)
    assert json.loads(run("plan.json", "--format", "json")[1].out)["verdict"] == "incomplete"


@pytest.mark.usefixtures("unchecked")
@pytest.mark.parametrize(
    ("stage", "expected"),
    [
        ("proposal", "supported if the hardware is certified, acceptable for production"),
        ("order", "incomplete, not acceptable for production"),
    ],
)
def test_text_gives_the_verdict_for_the_requested_stage(run, stage, expected):
    assert run("plan.json", "--stage", stage)[1].out.startswith(f"plan.json: {expected} (")


def test_text_lists_each_problem_once_with_its_remedy_and_rules(run, tmp_path):
    plan = client_design(1)
    (tmp_path / "plan.json").write_text(plan_json.dumps(plan))

    headline, *risks = run("plan.json")[1].out.split("\n  risk: ")

    assert "(3 risks" in headline
    for text, problem in zip(risks, problems(plan, check(plan))[:3], strict=True):
        assert text.startswith(problem.title)
        assert problem.remedy in text
        assert all(each.rule.id in text for each in problem.findings)


def test_text_includes_finding_of_a_rule_that_only_the_server_knows():
    plan = example("article-fc")
    data = check(plan).as_json()["findings"][0] | {"rule": "newer.rule", "remedy": "Replace it."}

    text = " ".join(finding_lines(plan, [read_finding(data)]))

    assert all(data[key] in text for key in ("rule", "message", "remedy"))
