"""Tests that run the code examples in docs/api.md against a live server."""

import json
import re
import subprocess
from dataclasses import replace
from pathlib import Path

import pytest

from planner.engine import plan_json
from planner.engine.schema import Client
from planner.services.accounts.api_tokens import create_token
from planner.services.offers.options import add_option
from planner.services.plans.saving import create_plan
from planner.services.projects.stages import enter_stage
from tests.support.builders import EXAMPLES

PAGE = Path(__file__).parents[3] / "docs/api.md"


@pytest.fixture
def examples(live_server):
    """Return the REST section's code blocks by language, pointed at the live server."""
    section = PAGE.read_text("utf-8").partition("## REST\n")[2].partition("\n## ")[0]
    section = section.replace("https://plans.example.com", live_server.url)
    blocks = re.findall(r"```(\w+)\n(.*?)```", section, re.DOTALL)
    return {kind: [text for each, text in blocks if each == kind] for kind in ("sh", "python")}


def test_api_documentation_examples_run_against_live_server(
    examples, alice, team, monkeypatch, capsys
):
    plan = plan_json.loads((EXAMPLES / "article-3nic-iscsi.json").read_bytes())
    plan = replace(plan, client=Client(name="Fabrikam"))
    row = create_plan(team=team, plan=plan, by=alice)
    rejected = add_option(row=row, by=alice)
    enter_stage(row=row, stage="ordered", by=alice)
    _, token = create_token(user=alice, name="Test", scope="write", days=1)
    monkeypatch.setenv("TOKEN", token)

    for command in examples["sh"]:
        shown = subprocess.run(["sh", "-ec", command], capture_output=True, check=True)  # noqa: S607
        listed = {each["code"] for each in json.loads(shown.stdout)["items"]}
        assert listed == {str(row.code), str(rejected.code)}
    exec("\n".join(examples["python"]), {})  # noqa: S102

    summary, address, replies = capsys.readouterr().out.splitlines()
    assert "512" in summary
    assert "/s/" in address
    assert replies == "[]"
    assert [each.number for each in row.releases.all()] == [1]
    assert row.links.get().release == row.releases.get()
