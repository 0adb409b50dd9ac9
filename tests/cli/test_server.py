"""Tests for CLI commands that use ``--server`` to work with plans through the REST API."""

import json
from dataclasses import replace

import pytest

from planner import cli
from planner.engine.rules import check
from planner.models import ApiToken, Plan as PlanRow
from planner.services.accounts.api_tokens import create_token
from planner.services.background import jobs
from planner.services.documents import exports
from planner.services.plans.saving import create_plan
from tests.support.builders import EXAMPLES, example

FILE = str(EXAMPLES / "article-3nic-iscsi.json")


@pytest.fixture
def run(live_server, alice, monkeypatch, capsys):
    """Return a function that runs a command with Alice's API token, giving exit code and output."""
    _, token = create_token(user=alice, name="Test", scope="write", days=1)
    monkeypatch.setenv("CLUSTERWRIGHT_TOKEN", token)
    monkeypatch.setenv("CLUSTERWRIGHT_SERVER", "")

    def run(*arguments, server=live_server.url):
        code = cli.main(["--server", server, *arguments])
        return code, capsys.readouterr()

    return run


def test_plan_can_be_imported_checked_and_exported_over_api(run, team):
    code, said = run("import", FILE, "--team", "platform")
    stored = said.out.strip()

    checked, findings = run("check", stored, "--format", "json")
    _, document = run("export", stored)

    assert (code, checked) == (0, 0)
    assert str(PlanRow.objects.get().code) == stored
    assert json.loads(findings.out)["verdict"] == "supported"
    assert json.loads(document.out) == json.loads((EXAMPLES / FILE).read_text("utf-8"))


def test_server_commands_report_unknown_plan_unknown_team_http_url_and_missing_token(
    run, team, live_server, monkeypatch
):
    unknown = "00000000-0000-4000-8000-000000000000"
    # This spelling of the test server's address is not one of those that may use plain HTTP.
    not_local = f"http://127.1:{live_server.thread.port}"

    assert run("export", unknown)[1].err.endswith("rejected the request: Not found.\n")
    assert run("import", FILE, "--team", "Nobody")[0] == 2
    assert "must start with https://" in run("export", unknown, server=not_local)[1].err
    monkeypatch.setenv("CLUSTERWRIGHT_TOKEN", "")
    assert "API tokens" in run("export", unknown)[1].err


@pytest.fixture
def refused(team, alice):
    """Create a plan with a risk finding that its team policy does not allow."""
    team.policy = {"refused": ["hardware.no-error-correction"]}
    team.save()
    plan = example("article-2nic-lab")
    assert check(plan).acceptable
    return create_plan(team=team, plan=plan, by=alice)


@pytest.mark.parametrize("form", ["text", "json"])
def test_check_of_stored_plan_applies_team_policy(run, refused, form):
    code, said = run("check", str(refused.code), "--format", form)

    assert code == 1
    if form == "json":
        assert json.loads(said.out)["acceptable"] is False
    else:
        assert ": unsupported, not acceptable for lab (" in said.out


def test_team_policy_overrides_the_provisional_verdict_of_a_stored_plan(run, team, alice):
    team.policy = {"refused": ["hardware.no-error-correction"]}
    team.save()
    plan = example("iscsi-2node-2025")
    nodes = (replace(each, ecc_memory=False, certification=None) for each in plan.nodes)
    row = create_plan(team=team, plan=replace(plan, nodes=tuple(nodes)), by=alice)

    code, said = run("check", str(row.code))

    assert code == 1
    assert ", not acceptable for production (" in said.out.splitlines()[0]


@pytest.mark.parametrize(
    ("command", "kind"), [(["pdf"], "build_plan"), (["zip", "--annex"], "build_kit_annex")]
)
def test_documents_of_stored_plan_are_downloaded_from_server(
    run, refused, monkeypatch, tmp_path, command, kind
):
    """The server must render the document, because only the server has the team's data.

    A document rendered locally would lack the team policy, the logo and the plan's releases.
    """

    def worker(seconds):
        exports.store_document(jobs.claim_job(refused.exports.get(kind=kind)), b"of the server")

    monkeypatch.setattr("planner.cli.server.sleep", worker)
    ApiToken.objects.update(scope="read")

    code, _ = run(*command, str(refused.code), "-o", str(tmp_path / "made"))

    assert (code, (tmp_path / "made").read_bytes()) == (0, b"of the server")


def test_stored_plan_gets_the_same_recommendation_as_its_file(run, alice, team):
    row = create_plan(team=team, plan=example("article-3nic-iscsi"), by=alice)

    for options in ([], ["--change", "ports", "-o", "-"]):
        assert run("recommend", str(row.code), *options) == (0, run("recommend", FILE, *options)[1])
