"""Tests for the team policy and for verdicts that change after a rule or policy update."""

import pytest
from django.core.management import call_command
from django.urls import reverse

from planner.engine.core.paths import with_value
from planner.engine.rules.policy_file import read_policy
from planner.models import Membership, Plan as PlanRow
from planner.services.plans.saving import create_plan
from planner.services.plans.verdicts import settle_verdicts
from planner.services.teams.team_policy import policy_of_team
from tests.support.builders import example
from tests.support.pages import markup
from tests.web.teams.forms import answers

pytestmark = [pytest.mark.django_db, pytest.mark.everyday]
RULE = "host.balanced-power-plan"  # yields a recommendation for the plan below


@pytest.fixture
def row(team, alice):
    plan = example("iscsi-6node-2022")
    plan = with_value(plan, "host/power_plan", "balanced")
    return create_plan(team=team, plan=plan, by=alice)


def test_saving_team_policy_flags_plans_with_changed_verdict(sign_in, alice, team, row):
    web = sign_in(alice)
    address = reverse("team-policy", args=[team.pk])

    data = answers(web.get(address), (RULE, "refused"), ("", "raised"), volume_free_percent="20")
    answer = web.post(address, data)

    assert answer.headers["Location"] == address
    team.refresh_from_db()
    assert team.policy == {"refused": [RULE], "volume_free_percent": 20}
    listed = web.get(reverse("plans"), {"verdict": "changed"}).content.decode()
    assert "Verdict changed after a rule update" in listed
    assert reverse("rule", args=[RULE]) in listed
    assert not PlanRow.objects.get().acceptable


@pytest.mark.parametrize(
    ("lines", "error"),
    [
        ([("no.such-rule", "refused")], "no rule with the ID “no.such-rule”."),
        ([(RULE, "refused"), (RULE, "raised")], f"{RULE} is listed twice."),
        (
            [("certification.not-certified", "silenced")],
            "cannot be ignored because its level is higher than Recommendation",
        ),
        ([(RULE, "")], f"Select an action for {RULE}"),
    ],
    ids=["unknown", "twice", "too grave to silence", "no action"],
)
def test_invalid_policy_line_is_redisplayed_with_error(sign_in, alice, team, lines, error):
    web = sign_in(alice)
    address = reverse("team-policy", args=[team.pk])

    page = web.post(address, answers(web.get(address), *lines))

    assert error in " ".join(page.context["form"].non_field_errors())
    assert page.context["form"].lines == lines
    team.refresh_from_db()
    assert team.policy is None


def test_stale_policy_form_does_not_overwrite_concurrent_change(sign_in, alice, team):
    web = sign_in(alice)
    address = reverse("team-policy", args=[team.pk])
    early = web.get(address)
    web.post(address, answers(web.get(address), volume_free_percent="20"))

    late = web.post(address, answers(early, volume_free_percent="30"))

    team.refresh_from_db()
    assert policy_of_team(team).volume_free_percent == 20
    assert "another owner changed" in " ".join(late.context["form"].non_field_errors())
    web.post(address, answers(late, volume_free_percent="30"))
    team.refresh_from_db()
    assert policy_of_team(team).volume_free_percent == 30


def test_editor_can_read_but_not_change_team_policy(sign_in, alice, bob, team):
    Membership.objects.filter(user=bob).update(role="editor")
    address = reverse("team-policy", args=[team.pk])
    of_owner, of_editor = (markup(sign_in(each).get(address)) for each in (alice, bob))

    answer = sign_in(bob).post(address, {"volume_free_percent": "20"})

    assert ("Save</button>" in of_owner, "Save</button>" in of_editor) == (True, False)
    assert answer.status_code == 404


def test_recheck_plans_command_rechecks_plans_last_checked_with_older_rule_pack(row, capsys):
    PlanRow.objects.update(
        rule_pack="2020-01-01-0000000000", verdict="unsupported", verdict_rules=["a.b"]
    )

    call_command("recheck_plans")

    row.refresh_from_db()
    assert row.verdict == "supported"
    assert row.verdict_change == {"verdict": "unsupported", "acceptable": True, "rules": ["a.b"]}
    assert capsys.readouterr().out.startswith("Checked 1 plan.\n")


def test_unchanged_verdict_is_not_flagged_after_rule_update(row):
    PlanRow.objects.update(rule_pack="2020-01-01-0000000000")
    row.refresh_from_db()

    settle_verdicts([row])

    assert row.verdict_change is None
    assert row.revisions.get().rule_pack == row.rule_pack


def test_downloaded_policy_json_parses_back_to_team_policy(sign_in, alice, team):
    team.policy = {"refused": [RULE], "vcpus_per_core_limit": 4.5}
    team.save()

    answer = sign_in(alice).get(reverse("team-policy-file", args=[team.pk]))

    assert "policy.json" in answer.headers["Content-Disposition"]
    assert read_policy(answer.content) == policy_of_team(team)
