"""Tests that a plan's verdict is stored when first viewed, and only for the revision viewed."""

import datetime
from dataclasses import replace
from importlib import import_module
from types import SimpleNamespace

import pytest
from django.urls import reverse
from django.utils import timezone

from planner.engine import rules
from planner.engine.rules import check, pack_version
from planner.models import Plan as PlanRow, Release, SectionDocument
from planner.services.plans import stored_plan, verdicts
from planner.services.plans.saving import create_plan, save_plan
from planner.services.releases import release_plan, withdraw_release
from planner.services.teams.team_policy import policy_digest, save_policy
from tests.support.builders import a_node, a_plan, example

pytestmark = pytest.mark.django_db

PLAN = a_plan(a_node("HV01"))
OTHER = replace(PLAN, nodes=(a_node("HV01"), a_node("HV02")))


@pytest.fixture(autouse=True)
def _nothing_kept():
    stored_plan.plan_of.cache_clear()


@pytest.fixture
def row(team, alice):
    return create_plan(team=team, plan=PLAN, by=alice)


def test_plan_list_recomputes_verdict_after_save(row, alice, sign_in):
    save_plan(row=row, plan=OTHER, version=1, by=alice)
    assert PlanRow.objects.get().rule_pack == verdicts.NOT_CHECKED

    sign_in(alice).get(reverse("plans"))

    report, now = check(OTHER, stage="proposal"), PlanRow.objects.get()
    counts = {**report.points, "later": report.later_count}
    assert (now.verdict, {**now.counts, **counts}) == (report.verdict, now.counts)
    assert now.counts["nodes"] == len(OTHER.nodes)
    assert now.rule_pack == pack_version()


def test_verdict_computed_for_old_revision_is_not_stored_after_plan_is_saved_again(row, alice):
    PlanRow.objects.update(rule_pack="older")
    stale = PlanRow.objects.get()
    save_plan(row=row, plan=OTHER, version=1, by=alice)

    verdicts.settle_verdicts([stale])

    assert PlanRow.objects.get().rule_pack == verdicts.NOT_CHECKED
    assert stale.counts["unknown"] == check(PLAN, stage="proposal").question_count


def test_plan_list_loads_despite_concurrently_deleted_plan(row, alice, sign_in):
    PlanRow.objects.update(rule_pack="older")
    SectionDocument.objects.all().delete()
    stored_plan.plan_of.cache_clear()

    assert sign_in(alice).get(reverse("plans")).status_code == 200


def test_stored_verdict_is_recomputed_when_windows_support_ends(row, monkeypatch):
    verdicts.settle_verdicts([row])
    before = PlanRow.objects.get()
    turned = f"{pack_version('2034-11-15')}"
    monkeypatch.setattr(rules, "pack_version", lambda: turned)
    monkeypatch.setattr(timezone, "localdate", lambda: datetime.date(2034, 11, 15))

    assert verdicts.check_waiting_plans(10) == 1

    now = PlanRow.objects.get()
    assert (now.rule_pack, before.rule_pack != turned) == (turned, True)
    points = check(PLAN, today="2034-11-15", stage="proposal").points
    assert {**now.counts, **points} == now.counts != before.counts


@pytest.fixture
def to_certify(team, alice):
    """Create a complete plan whose servers have no Windows Server Catalog status yet."""
    plan = example("iscsi-2node-2025")
    nodes = tuple(replace(node, certification=None) for node in plan.nodes)
    return create_plan(team=team, plan=replace(plan, nodes=nodes), by=alice)


def checked(row):
    row = PlanRow.objects.get(pk=row.pk)
    verdicts.settle_verdicts([row])
    return row.stage, row.verdict, row.counts["unknown"], row.counts["later"]


def test_run_rules_uses_team_policy_and_stage_as_findings_page_does(to_certify, alice, sign_in):
    def run_rules():
        return PlanRow.objects.get().run_rules()

    assert run_rules().verdict == "supported"
    release_plan(row=to_certify, by=alice, status="construction")
    built = run_rules()
    assert built.verdict == "incomplete"

    policy = rules.TeamPolicy(node_failures_to_tolerate=2)
    save_policy(team=to_certify.team, policy=policy, seen=policy_digest(to_certify.team))
    report = run_rules()

    assert report.findings != built.findings
    page = sign_in(alice).get(reverse("plan-findings", args=[to_certify.code]))
    assert page.context["report"].findings == report.findings


def test_newest_release_that_is_not_withdrawn_sets_project_stage_for_plan_check(to_certify, alice):
    assert checked(to_certify) == ("proposal", "supported", 0, 1)

    release_plan(row=to_certify, by=alice, status="approval")
    assert checked(to_certify) == ("proposal", "supported", 0, 1)
    release = release_plan(row=to_certify, by=alice, status="construction")
    assert checked(to_certify) == ("build", "incomplete", 1, 0)
    withdraw_release(release=release, by=alice, because="Not looked up")
    assert checked(to_certify) == ("proposal", "supported", 0, 1)


def test_verdict_computed_for_proposal_stage_is_not_stored_after_release_for_construction(
    to_certify, alice
):
    PlanRow.objects.update(rule_pack="older")
    stale = PlanRow.objects.get()
    release_plan(row=to_certify, by=alice, status="construction")

    verdicts.settle_verdicts([stale])

    assert (stale.verdict, PlanRow.objects.get().rule_pack) == ("supported", verdicts.NOT_CHECKED)


def test_migration_0038_sets_project_stage_of_plans_without_triggering_rule_change_notice(
    to_certify, team, alice
):
    built = create_plan(team=team, plan=to_certify.document, by=alice)
    release_plan(row=built, by=alice, status="construction")
    withdrawn = create_plan(team=team, plan=to_certify.document, by=alice)
    release = release_plan(row=withdrawn, by=alice, status="as_built")
    withdraw_release(release=release, by=alice, because="A mistake")
    stored = {"verdict": "incomplete", "acceptable": False, "rule_pack": "older"}
    PlanRow.objects.update(
        **stored, stage="proposal", verdict_rules=["certification.not-looked-up"]
    )

    models_by_old_name = {"Plan": PlanRow, "Issue": Release}
    old_apps = SimpleNamespace(get_model=lambda _, name: models_by_old_name[name])

    import_module("planner.migrations.0038_fill_stages_of_plans").fill(old_apps, None)

    found = [checked(row) for row in (to_certify, built, withdrawn)]
    assert found == [
        ("proposal", "supported", 0, 1),
        ("build", "incomplete", 1, 0),
        ("proposal", "supported", 0, 1),
    ]
    assert not PlanRow.objects.filter(verdict_change__isnull=False).exists()
