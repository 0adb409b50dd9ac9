"""Tests that the documented CLI and Python examples run, and that all commands are documented."""

import json
import re
import shlex
from pathlib import Path
from typing import NamedTuple

import pytest

import clusterwright
from planner import cli
from planner.cli.parser import build_parser
from planner.engine import plan_json
from planner.engine.documents.pdf import process
from tests.support.builders import EXAMPLES
from tests.support.commands import ROOT

PAGE = (ROOT / "docs" / "command-line.md").read_text("utf-8")
PYTHON = (ROOT / "docs" / "api.md").read_text("utf-8").partition("\n## REST\n")[0]
COMMANDS = dict(re.findall(r"^\| `([a-z-]+)(.*)", PAGE.partition("\n## ")[0], re.MULTILINE))
MENTIONED = re.compile(r"`([\w./-]+\.(?:csv|json|ya?ml))`")
VMS = "Name,vCPUs,Memory GB,Disk GB,Guest OS\nerp,8,64,500,Windows Server 2019\n"


class Example(NamedTuple):
    """A fenced code block from a documentation page.

    ``file`` is the first file name mentioned in the line before the block, or "" if there is none.
    """

    kind: str
    text: str
    file: str


def examples(page):
    parts = page.split("```")
    for before, block in zip(parts[::2], parts[1::2], strict=False):
        kind, _, text = block.partition("\n")
        named = MENTIONED.findall(before.rstrip().rpartition("\n")[2])
        yield Example(kind, text, named[0] if named else "")


def write_files(page):
    """Write each code block that has a file name to that file in the current directory."""
    for each in examples(page):
        if each.file:
            Path(each.file).parent.mkdir(parents=True, exist_ok=True)
            Path(each.file).write_text(each.text, "utf-8")


@pytest.fixture
def run(tmp_path, monkeypatch, capsys):
    """Return a function that runs a command line and returns its exit code and output.

    The command runs in a temporary folder that holds the example files from the documentation page.
    """
    monkeypatch.chdir(tmp_path)
    write_files(PAGE)

    def run(line):
        command, _, output = line.partition(" > ")
        arguments = []
        for word in shlex.split(command)[1:]:
            arguments += sorted(map(str, Path().glob(word))) if "*" in word else [word]
        code, printed = cli.main(arguments), capsys.readouterr().out
        if output:
            Path(output).write_text(printed, "utf-8")
        return code, printed

    return run


def test_documentation_lists_every_cli_command():
    listed = re.findall(r"^    ([a-z-]+)", build_parser().format_help(), re.MULTILINE)

    assert listed
    assert sorted(COMMANDS) == sorted(listed)


@pytest.mark.parametrize("command", COMMANDS)
def test_command_help_has_description_and_documented_options(capsys, command):
    with pytest.raises(SystemExit):
        cli.main([command, "--help"])

    shown = capsys.readouterr().out
    assert re.fullmatch(r"[A-Z].+\.", shown.split("\n\n")[1], re.DOTALL)
    assert [each for each in re.findall(r"--[a-z-]+", COMMANDS[command]) if each not in shown] == []


def test_documented_quick_start_answers_create_plan(run):
    assert run("clusterwright quick-start answers.json -o plan.json") == (0, "")
    assert clusterwright.read("plan.json").client.name == "Contoso"


def test_documented_offer_file_creates_price_workbook(run):
    for option in ("lean", "balanced"):
        Path(f"{option}.json").write_bytes((EXAMPLES / "article-fc.json").read_bytes())

    assert run("clusterwright proposal --offer offer.json -o prices.xlsx") == (0, "")
    assert Path("prices.xlsx").read_bytes().startswith(b"PK")


def test_size_command_picks_server_model_from_example_list_in_documentation(run):
    Path("vms.csv").write_text(VMS)

    code, shown = run("clusterwright size vms.csv --servers servers.csv --physical physical.csv")

    assert code == 0
    assert "R660 512 GB" in shown


def test_documented_repository_commands_check_and_compare_plans(run):
    Path("plans").mkdir()
    for name, plan in (("berlin", "article-fc"), ("hamburg", "article-3nic-iscsi")):
        Path(f"plans/{name}.json").write_bytes((EXAMPLES / f"{plan}.json").read_bytes())
    workflow = next(each.text for each in examples(PAGE) if each.file.endswith("plans.yml"))
    lines = next(each.text for each in examples(PAGE) if each.kind == "sh").splitlines()
    lines += re.findall(r"run: (clusterwright .+)", workflow)

    ended = [run(line) for line in lines]

    assert [code for code, _ in ended] == [1, 0, 0, 1]
    assert "Fibre Channel → iSCSI" in ended[2][1]
    assert json.loads(Path("findings.sarif").read_text("utf-8"))["version"] == "2.1.0"


def test_documented_python_examples_print_expected_output(tmp_path, monkeypatch, capsys):
    """PDF rendering is stubbed because other tests cover it."""
    monkeypatch.chdir(tmp_path)
    monkeypatch.setattr(process, "render", lambda plan, _info, part: plan_json.dumps(plan).encode())
    write_files(PYTHON)

    exec("\n".join(each.text for each in examples(PYTHON) if each.kind == "python"), {})  # noqa: S102

    fabrikam, contoso, changed, faults = capsys.readouterr().out.splitlines()
    assert re.fullmatch(r"Fabrikam \w+ \d+\.0", fabrikam)
    assert contoso.startswith("Contoso: nodes: “two”")
    assert changed == "Node failures to tolerate (capacity policy): 1 → 2"
    assert "'stage'" in faults
    assert Path("Fabrikam.pdf").read_text("utf-8") == Path("Fabrikam.json").read_text("utf-8")


def test_first_documented_python_example_has_at_most_30_lines():
    script = next(each.text for each in examples(PYTHON) if each.kind == "python")

    assert len(script.splitlines()) <= 30


def test_documented_installation_needs_no_tag_and_works_in_private_repositories():
    hook, workflow = (each.text for each in examples(PAGE) if each.kind == "yaml")

    assert "rev: main" in hook
    assert re.search(r"pip install git\+https://[^@\s]+\n", workflow)
    assert "actions: read" in workflow
