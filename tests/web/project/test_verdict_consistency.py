"""Tests that every page shows the same verdict for a plan.

The verdict depends on the project stage, such as proposal or build, which the plan's latest release
sets.
"""

import re
from dataclasses import replace

import pytest
from django.urls import reverse

from planner.cli import main
from planner.engine import plan_json
from planner.engine.designer.quick_start import quick_start
from planner.engine.documents.chapters.design.cover import cover
from planner.engine.documents.content.document_info import DocumentInfo
from planner.engine.rules import check
from planner.engine.schema import Certification, OldHost
from planner.services.clients.clients import client_key
from planner.services.links import sharing
from planner.services.offers.options import save_as_option
from planner.services.plans.saving import create_plan, save_plan
from planner.services.releases import release_plan
from tests.support.builders import example
from tests.support.kept_hosts import HOST, one_kept_host
from tests.support.pages import tab_url, texts
from tests.support.stages import marks
from tests.web.design.pages import visit

pytestmark = pytest.mark.django_db


@pytest.fixture
def row(team, alice):
    """A plan at revision 2 that is complete except for the nodes' certification status."""
    plan = example("iscsi-2node-2025")
    nodes = tuple(replace(node, certification=None) for node in plan.nodes)
    plan = replace(plan, nodes=nodes)
    row = create_plan(team=team, plan=plan, by=alice)
    return save_plan(row=row, plan=replace(plan, title="Berlin"), version=1, by=alice)


def verdicts(web, row, team):
    """Return the set of verdicts shown on each page, keyed by a short page name."""
    client = client_key(row.client_name)
    addresses = {
        "clients": reverse("team-clients", args=[team.pk]),
        "client": reverse("team-client", args=[team.pk, client]),
        **{
            name: reverse(f"plan-{name}", args=[row.code])
            for name in ("findings", "history", "history-comparison")
        },
    }
    return {
        name: set(re.findall(r'data-verdict="(\w+)"', web.get(address).text))
        for name, address in addresses.items()
    }


def test_every_page_shows_supported_at_proposal_stage_despite_questions_due_at_later_stages(
    row, team, alice, sign_in
):
    found = verdicts(sign_in(alice), row, team)

    assert found.pop("client") == set()  # Like Plans, it leaves out Supported without a risk.
    assert found == {name: {"supported"} for name in found}


def test_share_link_shows_supported_verdict_with_certification_caveat(row, alice, client):
    _, token = sharing.create_link(row=row, by=alice, label="For the client", days=30)

    page = client.get(f"/s/{token}/").text

    assert 'data-verdict="incomplete"' in page  # the neutral color
    assert "only if its hardware is certified" in page


def test_missing_certification_makes_verdict_incomplete_everywhere_after_construction_release(
    row, team, alice, sign_in
):
    release_plan(row=row, by=alice, status="construction")

    found = verdicts(sign_in(alice), row, team)

    assert found.pop("history") == {"supported", "incomplete"}  # the first revision was a proposal
    assert found == {name: {"incomplete"} for name in found}


@pytest.mark.parametrize("path", ["history/", "findings/", "documents/", "servers/nodes/"])
def test_valid_plan_on_version_out_of_support_is_not_shown_as_supported(team, alice, sign_in, path):
    row = create_plan(team=team, plan=example("article-3nic-iscsi"), by=alice)

    page = sign_in(alice).get(reverse("plan", args=[row.code]) + path).text

    assert re.findall(r'class="badge-verdict"[^>]*>([^<]+)', page) == ["Valid, but out of support"]


def test_rule_that_reports_several_locations_counts_once_everywhere(
    sign_in, team, alice, tmp_path, capsys
):
    plan = example("iscsi-2node-2025")
    uncertified = Certification(status="not_certified")
    plan = replace(plan, nodes=tuple(replace(e, certification=uncertified) for e in plan.nodes))
    row, web = create_plan(team=team, plan=plan, by=alice), sign_in(alice)
    (tmp_path / "plan.json").write_text(plan_json.dumps(plan))

    findings = web.get(reverse("plan-findings", args=[row.code]))
    main(["check", str(tmp_path / "plan.json")])

    assert check(plan).counts["unsupported"] == 2
    assert texts(findings, "//h1") == ["1 problem makes the design unsupported"]
    assert len(texts(findings, "//li[@data-level='unsupported']")) == 1
    assert ("unsupported", 1) in web.get(tab_url(row.code, "nodes")).context["counts"]
    assert "(1 unsupported" in capsys.readouterr().out


@pytest.mark.parametrize("answers", [{"switches": 1}, {"windows_server": "2012 R2"}])
def test_first_revision_of_an_option_has_the_same_badge_in_history_and_comparison(
    web, team, alice, answers
):
    first = create_plan(team=team, plan=quick_start(answers), by=alice)
    option = save_as_option(row=first, plan=quick_start({}), version=1, by=alice, summary="")

    history, comparison = (
        set(visit(web, reverse(route, args=[option.code])).texts("//*[@class='badge-verdict']"))
        for route in ("plan-history", "plan-history-comparison")
    )

    assert history == comparison
    assert len(history) == 2


def test_refused_migration_is_nowhere_shown_as_supported(web, team, alice):
    plan = one_kept_host(hosts=[HOST | {"becomes_node": False}])
    namesake = OldHost(name=plan.nodes[0].name)
    plan = replace(plan, migration=replace(plan.migration, hosts=(namesake,)))
    row = create_plan(team=team, plan=plan, by=alice)
    row = save_plan(row=row, plan=replace(plan, title="Leeds"), version=1, by=alice)
    _, token = sharing.create_link(row=row, by=alice, label="For the client", days=30)

    assert marks(web, row)["checks"] == "blocker"
    history = reverse("plan-history", args=[row.code])
    for url in (reverse("plans"), history, reverse("team-clients", args=[team.pk])):
        badges = visit(web, url).texts("//*[@class='badge-verdict']")
        assert set(badges) == {"Valid, but migration blocked"}
    assert 'data-verdict="unsupported"' in web.get(f"/s/{token}/").text  # the warning color
    assert cover(plan, check(plan), DocumentInfo(made_on="2026-12-22")).verdict == "not_buildable"
    assert check(plan).for_stage("proposal").verdict == "supported"
