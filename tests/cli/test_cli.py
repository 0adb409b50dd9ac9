import io
import json
import sys
import zipfile
from pathlib import Path

import pypdf
import pytest

from planner import cli, models
from planner.engine import plan_json
from planner.engine.rules import RULES
from planner.engine.validation.draft_plan import MISSING
from tests.cli.running import run
from tests.support.builders import EXAMPLES, a_node, a_plan, example

pytestmark = pytest.mark.everyday

VALIDATION_REPORT = Path(__file__).parent.parent / "data" / "validation-report" / "windows-2016.htm"


@pytest.fixture(autouse=True)
def _log_as_before(monkeypatch):
    """Stop a repeated Django setup from pointing the loggers at this test's captured output."""
    monkeypatch.setattr("django.utils.log.configure_logging", lambda *_given: None)


def file(name):
    return str(EXAMPLES / f"{name}.json")


def test_check_exits_with_worst_code_of_all_files(capsys):
    good, lab, half = file("article-fc"), file("article-2nic-lab"), file("half-done-2019")

    assert run(capsys, "check", good, lab)[0] == 0
    assert run(capsys, "check", good, half)[0] == 1
    assert run(capsys, "check", good, half, "nowhere.json")[0] == 2


def test_check_json_prints_one_line_per_file(capsys, tmp_path):
    bad = tmp_path / "bad.json"
    bad.write_text("{}")

    code, out, err = run(
        capsys, "check", file("article-fc"), str(bad), file("half-done-2019"), "--format", "json"
    )

    first, second, third = (json.loads(line) for line in out.splitlines())
    assert code == 2
    assert err == ""
    assert (first["file"], first["verdict"], first["acceptable"]) == (
        file("article-fc"),
        "supported",
        True,
    )
    assert first["format"] == "cluster-plan-findings/1"
    assert second == {
        "file": str(bad),
        "error": "format: must be “cluster-plan/1” for a plan, but is missing or is not a string.",
    }
    assert third["verdict"] == "incomplete"
    assert all(f["missing"] for f in third["findings"] if f["level"] == "unknown")


def test_check_command_text_output_shows_verdict_and_finding_location(capsys):
    code, out, _ = run(capsys, "check", file("article-2nic-lab"))

    assert code == 0
    assert out.startswith(f"{file('article-2nic-lab')}: unsupported, acceptable for lab (")
    assert "LAN on LAB-HV1" in out


def test_check_command_text_output_groups_similar_findings(capsys, tmp_path):
    document = json.loads((EXAMPLES / "iscsi-6node-2022.json").read_bytes())
    for node in document["nodes"]:
        node["processor"]["hardware_virtualization"] = False
    broken = tmp_path / "broken.json"
    broken.write_text(json.dumps(document))
    rule = "hardware.hardware-virtualization-off"
    names = [node["name"] for node in document["nodes"]]

    _, text, _ = run(capsys, "check", str(broken))
    _, found, _ = run(capsys, "check", str(broken), "--format", "json")

    lines = text.splitlines()
    index = next(index for index, line in enumerate(lines) if f"[{rule}]" in line)
    assert text.count(rule) == 1
    assert lines[index - 1].endswith(f": {names[3]} to {names[-1]}.")
    rows = [each["subject"] for each in json.loads(found)["findings"] if each["rule"] == rule]
    assert rows == [f"nodes/{name}" for name in names]


def test_check_command_text_output_keeps_distinct_messages_for_same_location(capsys, tmp_path):
    document = json.loads((EXAMPLES / "iscsi-6node-2022.json").read_bytes())
    for node, version in zip(document["nodes"], ("2012", "2012r2"), strict=False):
        node["windows_server"] = version
    broken = tmp_path / "broken.json"
    broken.write_text(json.dumps(document))

    _, text, _ = run(capsys, "check", str(broken), "--date", "2026-01-01")

    lines = text.splitlines()
    index = next(index for index, line in enumerate(lines) if "[lifecycle.out-of-support]" in line)
    assert lines[index - 2 : index] == [
        "    Extended support for Windows Server 2012 R2 ended on 10 October 2023.",
        "    Extended support for Windows Server 2012 ended on 10 October 2023.",
    ]


def test_check_reads_standard_input(capsys, monkeypatch):
    class Input:
        buffer = io.BytesIO((EXAMPLES / "article-fc.json").read_bytes())

    monkeypatch.setattr(sys, "stdin", Input)

    code, out, _ = run(capsys, "check", "-")

    assert code == 0
    assert out.startswith("-: valid, but out of support, acceptable for production")


def test_forecast_command_lists_cluster_validation_tests_under_their_category(capsys):
    code, out, _ = run(capsys, "forecast", file("article-fc"))

    assert code == 0
    assert out.startswith(f"{file('article-fc')}: validation forecast for Windows Server 2008 R2: ")
    assert "\nNetwork\n  informational: List Network Binding Order\n" in out


def test_forecast_command_prints_single_object_in_json_mode(capsys):
    code, out, _ = run(capsys, "forecast", file("s2d-4node-2022"), "--format", "json")

    told = json.loads(out)
    assert (code, told["file"]) == (0, file("s2d-4node-2022"))
    assert told["format"] == "cluster-plan-forecast/1"


@pytest.mark.slow
def test_pdf_command_attaches_plan_json(capsys, tmp_path):
    source, out = tmp_path / "plan.json", tmp_path / "plan.pdf"
    source.write_text(plan_json.dumps(a_plan(a_node("HV01"))))

    code, _, err = run(capsys, "pdf", str(source), "-o", str(out))

    assert (code, err) == (0, "")
    assert pypdf.PdfReader(out).attachments["plan.json"] == [source.read_bytes()]
    code, findings, err = run(capsys, "check", str(source))
    assert run(capsys, "check", str(out)) == (code, findings.replace(str(source), str(out)), err)
    assert (code, err) == (1, "")


def test_pdf_command_writes_nothing_for_missing_plan_file(capsys, tmp_path):
    out = tmp_path / "plan.pdf"

    code, _, err = run(capsys, "pdf", "nowhere.json", "-o", str(out))

    assert (code, err) == (2, "nowhere.json: cannot read the file: No such file or directory\n")
    assert not out.exists()


@pytest.mark.slow
def test_zip_contains_all_documents_with_fixed_timestamps(capsys, tmp_path):
    out = tmp_path / "plan.zip"

    code, _, err = run(capsys, "zip", file("article-2nic-lab"), "-o", str(out), "--annex")

    assert (code, err) == (0, "")
    with zipfile.ZipFile(out) as archive:
        names = archive.namelist()
        assert names[:3] == ["build-plan.pdf", "annex.pdf", "registers.xlsx"]
        assert {"scripts/cluster.psd1", "scripts/03.1-Set-IP-addresses.ps1"} < set(names)
        assert names[-1] == "plan.json"
        assert {each.date_time for each in archive.infolist()} == {(1980, 1, 1, 0, 0, 0)}
        with zipfile.ZipFile(io.BytesIO(archive.read("registers.xlsx"))) as workbook:
            assert {each.date_time[0] for each in workbook.infolist()} == {1980}
        pdf = pypdf.PdfReader(io.BytesIO(archive.read("build-plan.pdf")))
        assert pdf.attachments["plan.json"] == [archive.read("plan.json")]


def test_zip_command_writes_nothing_for_missing_plan_file(capsys, tmp_path):
    out = tmp_path / "plan.zip"

    code, _, err = run(capsys, "zip", "nowhere.json", "-o", str(out))

    assert (code, err) == (2, "nowhere.json: cannot read the file: No such file or directory\n")
    assert not out.exists()


def test_schema_command_prints_generated_schema(capsys):
    code, out, _ = run(capsys, "schema")

    assert code == 0
    assert json.loads(out) == plan_json.schema()


def test_rules_json_lists_every_rule_sorted_by_id(capsys):
    code, out, _ = run(capsys, "rules", "--format", "json")

    rows = json.loads(out)["rules"]
    assert code == 0
    assert [row["id"] for row in rows] == sorted(RULES)


@pytest.mark.django_db
def test_import_then_export_returns_identical_plan(capsys):
    team = models.Team.objects.create(name="Field team")
    alice = models.User.objects.create(email="alice@example.com")
    models.Membership.objects.create(team=team, user=alice, role="owner")

    code, out, _ = run(capsys, "import", file("s2d-4node-2022"), "--team", "field TEAM")
    exported, text, _ = run(capsys, "export", out.strip())

    assert (code, exported) == (0, 0)
    assert text == (EXAMPLES / "s2d-4node-2022.json").read_text()


@pytest.mark.django_db
def test_import_finds_team_in_any_case_and_prefers_exact_name(capsys, alice):
    for name in ("Süd", "Weiß", "Weiss"):
        team = models.Team.objects.create(name=name)
        models.Membership.objects.create(team=team, user=alice, role="owner")

    for name in ("SÜD", "Weiß"):
        run(capsys, "import", file("article-fc"), "--team", name)

    assert {row.team.name for row in models.Plan.objects.all()} == {"Süd", "Weiß"}


@pytest.mark.django_db
def test_import_into_unknown_team_is_rejected(capsys, team):
    code, _, err = run(capsys, "import", file("article-fc"), "--team", "Nobody")

    assert (code, err) == (
        2,
        f"{file('article-fc')}: the team name “Nobody” was not found or matches more than "
        "one team\n",
    )


@pytest.mark.django_db
def test_export_of_unknown_plan_code_is_rejected(capsys, team):
    assert run(capsys, "export", "nonsense")[::2] == (
        2,
        "plan: no plan was found with the code “nonsense”\n",
    )


@pytest.mark.slow
def test_read_command_drafts_plan_from_validation_report(capsys, tmp_path):
    made = tmp_path / "plan.json"

    code, out, err = run(capsys, "read", str(VALIDATION_REPORT), "-o", str(made))

    assert (code, out, err) == (0, "", f"{MISSING}\n")
    assert len(plan_json.loads(made.read_bytes()).nodes) == 4


@pytest.mark.parametrize("arguments", [("drift",), ("read", "--plan")])
def test_drift_and_read_commands_refuse_to_compare_plan_with_cluster_validation_report(
    capsys, arguments
):
    code, out, err = run(
        capsys, arguments[0], str(VALIDATION_REPORT), *arguments[1:], file("article-fc")
    )

    assert (code, out) == (2, "")
    assert "A Test-Cluster validation report can only be used to create a new plan" in err


@pytest.mark.slow
def test_vms_command_lists_vms_in_rvtools_export(capsys):
    export = str(Path(__file__).parent.parent / "data" / "rvtools" / "example1.xlsx")

    text = run(capsys, "vms", export)
    as_json = run(capsys, "vms", export, "--format", "json")
    refused = run(capsys, "vms", file("article-fc"))

    assert (text[0], as_json[0], refused[0]) == (0, 0, 2)
    assert "vm-3: 3 vCPU, 3.5 GiB of memory, 512 GiB of disk space\n" in text[1]
    assert [vm["name"] for vm in json.loads(as_json[1])["vms"]] == [f"vm-{n}" for n in range(1, 10)]
    assert "\nColumns ignored: " in text[1]
    assert "Heartbeat" in json.loads(as_json[1])["inventory"]["ignored"]
    assert "The file contains JSON instead of a table." in refused[2]


def test_quick_start_reports_how_the_vm_list_was_read(capsys, tmp_path):
    (tmp_path / "vms.csv").write_text("Name,vCPUs,RAM GB,Disk GB,Owner\nerp,4,16,#REF!,Ann")
    (tmp_path / "answers.json").write_text('{"vms": "file:vms.csv"}')

    code, _, err = run(capsys, "quick-start", str(tmp_path / "answers.json"))

    assert code == 0
    assert "Columns ignored: Owner\nRow 2: erp: The Disk GB value was not set" in err


def test_repeated_lose_options_add_up(capsys):
    plan = str(EXAMPLES / "iscsi-6node-2022.json")
    first, second = (f"node:{each.name}" for each in example("iscsi-6node-2022").nodes[:2])

    cli.main(["survive", plan, "--lose", f"{first},{second}"])
    together = capsys.readouterr().out
    cli.main(["survive", plan, "--lose", first, "--lose", second])

    assert capsys.readouterr().out == together != ""


@pytest.mark.parametrize(("command", "start"), [("quick-start", b"{"), ("netbox", b"PK")])
def test_dash_as_output_file_means_standard_output(
    command, start, tmp_path, monkeypatch, capsysbinary
):
    monkeypatch.chdir(tmp_path)
    answers = tmp_path / "answers.json"
    answers.write_text("{}")
    source = answers if command == "quick-start" else EXAMPLES / "iscsi-2node-2025.json"

    assert cli.main([command, str(source), "-o", "-"]) == 0
    assert capsysbinary.readouterr().out.startswith(start)
    assert list(tmp_path.iterdir()) == [answers]
