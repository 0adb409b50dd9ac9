"""Tests that form input survives conflicts and expired sessions without being saved by mistake."""

import re
from dataclasses import replace
from urllib.parse import unquote

import pytest
from django.urls import reverse
from django.utils.html import escape

from planner import models
from planner.engine import plan_json
from planner.engine.rules import check
from planner.services.plans.saving import create_plan, save_plan
from planner.services.plans.stored_plan import snapshot
from tests.support.builders import EXAMPLES, a_plan, a_switch, a_vm, example

pytestmark = [pytest.mark.django_db, pytest.mark.everyday]
LAB = EXAMPLES / "article-2nic-lab.json"


@pytest.fixture
def row(alice, team):
    plan = a_plan(switches=(a_switch("SW1"), a_switch("SW2")), windows_server="2019")
    return create_plan(team=team, plan=plan, by=alice)


def switch_page(row, number):
    return reverse("plan-item", args=[row.code, "networks", "switches", number])


def removed_meanwhile(row, by):
    plan = snapshot(row)
    return save_plan(row=row, plan=replace(plan, switches=plan.switches[1:]), version=1, by=by)


def test_concurrently_removed_item_can_be_restored_with_users_edits(row, alice, bob, sign_in):
    removed_meanwhile(row, bob)
    sent = {"version": "1", "was": "SW1", "item-name": "SW1", "item-kind": "ethernet"}
    sent["item-model"] = "Typed just now"

    client = sign_in(alice)
    answer = client.post(switch_page(row, 1), {**sent, "stay": "1"})

    page = answer.content.decode()
    assert answer.status_code == 200
    assert "Bob changed this plan while you were editing" in page
    assert "Kept, with changes: Model changed from not set to Typed just now" in page
    assert 'value="Typed just now"' in page
    assert [each.name for each in snapshot(row).switches] == ["SW2"]
    choice = {"seen": "2", "choice:switches/sw1": "mine"}
    client.post(switch_page(row, 1), {**sent, **choice, "stay": "1"})
    assert [each.model for each in snapshot(row).switches] == ["Typed just now", None]


def test_concurrently_removed_item_can_be_added_again(row, alice, bob, sign_in):
    version = removed_meanwhile(row, bob).version
    new = reverse("plan-item-new", args=[row.code, "networks", "switches"])

    sign_in(alice).post(new, {"version": version, "was": "", "item-name": "SW1", "stay": "1"})

    assert [each.name for each in snapshot(row).switches] == ["SW2", "SW1"]


def test_input_recovered_after_sign_in_survives_page_reload(row, alice, client, sign_in):
    away = client.post(switch_page(row, 1), {"version": "1", "was": "SW1", "item-model": "Kept"})
    restore = away["Location"].partition("restore%3D")[2]
    client = sign_in(alice)
    address = f"{switch_page(row, 1)}?restore={restore}"

    first, second = client.get(address), client.get(address)

    assert 'value="Kept"' in first.content.decode()
    assert 'value="Kept"' in second.content.decode()


def test_item_with_line_break_in_name_can_be_removed(alice, team, sign_in):
    plan = a_plan(vms=(a_vm("two\nlines"),))
    row = create_plan(team=team, plan=plan, by=alice)
    address = reverse("plan-item-remove", args=[row.code, "requirements", "vms", 1])

    sign_in(alice).post(address, {"version": "1", "was": "two\r\nlines"})

    assert snapshot(models.Plan.objects.get()).vms == ()


def test_open_question_cannot_be_accepted_as_finding(alice, team, sign_in):
    plan = example("half-done-2019")
    row = create_plan(team=team, plan=plan, by=alice)
    report = check(plan)
    sent = {"reason": "Because", "by": "Alice", "version": "1"}
    client = sign_in(alice)

    for finding in (report.at("unknown")[0], report.at("risk")[0]):
        about = {"rule": finding.rule.id, "subject": finding.subject}
        client.post(reverse("plan-findings-accept", args=[row.code]), {**sent, **about})

    accepted = snapshot(models.Plan.objects.get()).accepted
    assert [each.rule for each in accepted] == [report.at("risk")[0].rule.id]


def after_sign_in(client, answer):
    """Follow the ``next`` URL of a sign-in redirect and return the resulting page."""
    return client.get(unquote(answer["Location"].partition("next=")[2]), follow=True)


@pytest.mark.parametrize(
    ("page", "field"),
    [("plan-comments", "text"), ("plan-findings-accept", "reason"), ("plan-questions-send", "own")],
)
def test_text_posted_after_session_expiry_is_shown_for_copying(
    row, alice, client, sign_in, page, field
):
    text = 'Rack 4 has "one" feed.\r\n<b>Ask Bob.</b>'
    sent = {field: text, "password": "blue harbour", "days": "30"}
    came = f"/plans/{row.code}/questions/?for=network"
    away = client.post(
        reverse(page, args=[row.code]), sent, headers={"Referer": f"http://testserver{came}"}
    )

    shown = after_sign_in(sign_in(alice), away).text

    assert f">\n{escape(text)}</textarea>" in shown
    assert f'href="{came}"' in shown
    assert "blue harbour" not in shown
    assert "blue harbour" not in str(client.session.items())
    assert shown.count("<textarea") == 1
    assert models.Comment.objects.count() == 0


@pytest.mark.parametrize("page", ["plan-comments", "team"])
def test_recovered_input_is_hidden_from_user_of_other_team(
    row, team, mallory, client, sign_in, page
):
    address = reverse(page, args=[team.pk if page == "team" else row.code])
    away = client.post(address, {"text": "For us alone"})

    answer = after_sign_in(sign_in(mallory), away)

    assert answer.redirect_chain[0] == (reverse("plans"), 302)
    assert "For us alone" not in answer.text


def test_htmx_comment_posted_while_signed_out_is_redisplayed(row, client):
    answer = client.post(
        reverse("plan-comments", args=[row.code]),
        {"text": "Ask <Bob>"},
        headers={"HX-Request": "true"},
    )

    assert answer.status_code == 200
    assert "You have been signed out, so your input was not submitted." in answer.text
    assert ">\nAsk &lt;Bob&gt;</textarea>" in answer.text


@pytest.mark.parametrize(
    ("page", "sent"),
    [
        ("team-branding", {"name": "Harbour", "legal": "For your eyes only"}),
        (
            "team-policy",
            {"rule": "host.antivirus", "choice": "silenced"},
        ),
    ],
)
def test_recovered_team_form_is_prefilled_but_not_saved(team, alice, client, sign_in, page, sent):
    address = reverse(page, args=[team.pk])
    away = client.post(address, {**sent, "seen": "then"})

    shown = sign_in(alice).get(unquote(away["Location"].partition("next=")[2])).text

    assert "has not been saved yet" in shown
    for word in (*sent.values(), "then"):
        assert f'value="{word}"' in shown or f">\n{word}</textarea>" in shown
    team.refresh_from_db()
    assert (team.name != "Harbour", team.policy) == (True, None)


def test_page_for_recovering_unsent_input_redirects_to_plan_list_if_url_has_no_key(alice, sign_in):
    assert sign_in(alice).get(reverse("unsent"))["Location"] == reverse("plans")


def test_accept_findings_form_keeps_selected_findings_when_expiry_date_is_invalid(
    alice, team, sign_in
):
    row = create_plan(team=team, plan=plan_json.loads(LAB.read_bytes()), by=alice)
    sent = {"rule": "host.antivirus", "subject": ["a", "b"], "reason": "Lab", "by": "Alice"}

    page = sign_in(alice).post(
        reverse("plan-findings-accept", args=[row.code]), {**sent, "version": "1", "until": "soon"}
    )

    assert re.findall(r'name="subject" value="(.)"', page.text)[:2] == ["a", "b"]
