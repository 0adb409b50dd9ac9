"""Tests for comments on a plan: targets, permissions, notifications, editing and deletion."""

from dataclasses import replace
from datetime import timedelta

import pytest
from django.db import connection
from django.test import Client
from django.test.utils import CaptureQueriesContext
from django.urls import reverse
from django.utils import timezone
from lxml import html

from planner.models import Comment, CommentNotice, Event, Guest, Membership, Plan as PlanRow, User
from planner.services import comments
from planner.services.background import comment_notifications
from planner.services.plans.saving import create_plan, save_plan
from tests.support.builders import a_network, a_nic, a_node, a_plan
from tests.support.pages import markup, tab_url
from tests.support.projects import a_bare_project

pytestmark = pytest.mark.django_db

LAN = a_network("LAN", "management", vlan=10, subnet="10.0.0.0/24")
PLAN = a_plan(a_node("HV01", nics=(a_nic(),)), networks=(LAN,))


@pytest.fixture
def row(team, alice, bob):
    return create_plan(team=team, plan=PLAN, by=alice)


def web_of(user):
    web = Client()
    web.force_login(user)
    return web


def address(row, **query):
    return reverse("plan-comments", args=[row.code], query=query or None)


def comments_link(web, row):
    page = html.fromstring(web.get(row.get_absolute_url()).text)
    return page.xpath("normalize-space(//main//a[contains(@href, '/comments/')])")


def say(user, row, text="Why?", about="", **options):
    return web_of(user).post(address(row), {"text": text, "about": about}, **options)


def change(user, comment, do, text=""):
    where = reverse("plan-comment", args=[comment.plan.code, comment.pk])
    return web_of(user).post(where, {"do": do, "text": text})


@pytest.mark.parametrize(
    ("query", "label"),
    [
        ({}, "Entire plan"),
        ({"on": "networks"}, "Networks and switches"),
        ({"subject": "networks/LAN"}, "LAN"),
        ({"subject": "networks/LAN", "field": "vlan"}, "LAN: VLAN"),
        ({"on": "networks", "at": "networks-0-vlan", "was": "LAN"}, "LAN: VLAN"),
        (
            {"on": "adapters", "at": "nics-0-speed_gbps", "was": "NIC1", "of": "HV01"},
            "HV01 / NIC1: Speed",
        ),
        ({"on": "platform", "at": "directory-domain"}, "Directory: Domain"),
        ({"on": "platform", "at": "item-edition"}, "Edition"),
        ({"on": "nodes", "subject": "nodes/HV01", "at": "item-memory_gib"}, "HV01: Memory"),
        ({"on": "networks", "at": "networks-9-vlan", "was": "Other"}, "Entire plan"),
        ({"subject": "networks/Gone"}, "Entire plan"),
        ({"subject": "networks/LAN", "field": "nonsense"}, "Entire plan"),
        ({"on": "nonsense"}, "Entire plan"),
        ({"rule": "nonsense"}, "Entire plan"),
    ],
    ids=lambda each: each if isinstance(each, str) else "",
)
def test_comment_form_preselects_target_from_query_string(row, alice, query, label):
    page = web_of(alice).get(address(row, **query))

    assert page.context["offered"][0].label == label


def test_new_comment_is_attached_to_field_and_counted_as_unresolved(row, bob, alice):
    answer = say(bob, row, about="subject=networks/LAN&field=vlan")

    made = Comment.objects.get()
    assert answer["Location"] == f"{address(row)}#c-{made.pk}"
    assert (made.section, made.subject, made.field) == ("networks", "networks/LAN", "vlan")
    assert PlanRow.objects.get().open_comments == {"networks": 1}
    web = web_of(alice)
    assert ">1 comment</a>" in markup(web.get(reverse("plan-networks", args=[row.code])))
    assert comments_link(web, row) == "1 open comment"
    assert "LAN: VLAN" in web.get(address(row)).text
    assert Event.objects.get().kind == "comment.made"


def test_comment_on_finding_shows_note_when_finding_is_gone(row, alice):
    finding = (
        web_of(alice).get(reverse("plan-findings", args=[row.code])).context["report"].findings[0]
    )
    say(alice, row, about=f"rule={finding.rule.id}&subject={finding.subject}")

    made = Comment.objects.get()
    made.rule = "certification.not-certified"
    assert (made.section != "", made.subject) == (True, finding.subject)
    made.save()

    assert "This finding no longer applies." in web_of(alice).get(address(row)).text


def test_comment_stays_attached_to_renamed_network_and_shows_note_once_network_is_removed(
    row, alice
):
    say(alice, row, about="subject=networks/LAN&field=vlan")
    renamed = replace(PLAN, networks=(replace(LAN, name="Office"),))

    row = save_plan(row=row, plan=renamed, version=1, by=alice)
    assert Comment.objects.get().subject == "networks/Office"
    save_plan(row=row, plan=replace(renamed, networks=()), version=2, by=alice)

    assert "This item is no longer in the plan." in web_of(alice).get(address(row)).text


@pytest.mark.parametrize(("role", "status"), [("reviewer", 302), ("viewer", 404)])
def test_reviewer_can_comment_and_viewer_can_only_read(row, alice, bob, role, status):
    Membership.objects.filter(user=bob).update(role=role)
    say(alice, row, "Look")

    assert say(bob, row).status_code == status
    assert change(bob, Comment.objects.first(), "resolve").status_code == status
    page = web_of(bob).get(address(row))
    assert "Look" in page.text
    assert ('name="about"' in page.text) == (status == 302)


def test_thread_can_be_answered_resolved_and_reopened(row, alice, bob):
    say(alice, row, about="on=nodes")
    thread = Comment.objects.get()

    change(bob, thread, "answer", "Because.")
    change(bob, thread, "resolve")
    assert PlanRow.objects.get().open_comments == {}
    change(alice, thread, "answer", "Too late")
    change(alice, thread, "reopen")

    assert PlanRow.objects.get().open_comments == {"nodes": 1}
    assert [each.text for each in thread.answers.all()] == ["Because."]
    assert [each.kind for each in Event.objects.order_by("number")] == [
        "comment.made",
        "comment.answered",
        "comment.resolved",
        "comment.reopened",
    ]


def test_only_author_can_edit_comment_within_time_limit(row, alice, bob):
    say(alice, row, "First")
    mine = Comment.objects.get()

    change(bob, mine, "edit", "Not mine")
    change(alice, mine, "edit", "Second")
    assert Comment.objects.get().text == "Second"
    Comment.objects.update(made_at=timezone.now() - comments.EDITABLE_FOR - timedelta(seconds=1))
    change(alice, mine, "edit", "Third")

    assert Comment.objects.get().text == "Second"


def test_deleted_comment_loses_text_and_leaves_placeholder(row, alice, bob):
    say(alice, row, "A secret")
    mine = Comment.objects.get()
    change(bob, mine, "answer", "Hush")

    change(bob, mine, "delete")
    assert Comment.objects.get(pk=mine.pk).text == "A secret"
    change(alice, mine, "delete")
    assert PlanRow.objects.get().open_comments == {"": 1}
    change(bob, mine.answers.get(), "delete")

    assert PlanRow.objects.get().open_comments == {}
    assert "This comment was deleted." in web_of(bob).get(address(row)).text
    assert set(Comment.objects.values_list("text", flat=True)) == {""}


def test_comment_url_returns_404_under_other_teams_plan(row, team, alice, mallory):
    say(alice, row)
    theirs = Comment.objects.get()
    hers = create_plan(team=mallory.teams.get(), plan=PLAN, by=mallory)

    answer = web_of(mallory).post(
        reverse("plan-comment", args=[hers.code, theirs.pk]), {"do": "resolve"}
    )

    assert answer.status_code == 404
    assert Comment.objects.get().resolved_at is None


def told():
    return sorted(CommentNotice.objects.values_list("user__name", flat=True))


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        ("Nobody", ["Alice"]),
        ("@Carol look", ["Alice", "Carol"]),
        ("@carol@example.org, look", ["Alice", "Carol"]),
        ("write to carol@example.org", ["Alice"]),
        ("@Carola and @Mallory", ["Alice"]),
        ("@Bob himself", ["Alice"]),
    ],
)
def test_comment_notifies_mentioned_users_and_last_editor(row, bob, mallory, text, expected):
    carol = User.objects.create_user("carol@example.org", name="Carol")
    Guest.objects.create(plan=row, user=carol, role="viewer")

    say(bob, row, text)

    assert told() == expected


def test_comment_email_names_section_but_omits_comment_text(
    row, alice, bob, mailoutbox, django_capture_on_commit_callbacks
):
    say(bob, row, "The password is swordfish", "on=networks")
    say(bob, row, "More", "subject=networks/LAN")

    with django_capture_on_commit_callbacks(execute=True):
        assert comment_notifications.send_due() == 1
    assert comment_notifications.send_due() == 0

    (email,) = mailoutbox
    assert email.to == ["alice@example.org"]
    assert email.subject == "2 new comments on A plan"
    assert email.body.count("Bob commented on Networks and switches") == 2
    assert address(row) in email.body
    assert reverse("account-notifications") in email.body
    assert "swordfish" not in email.body
    assert "LAN" not in email.body


@pytest.mark.parametrize("choice", ["daily", "never"])
def test_comment_emails_respect_daily_and_never_preferences(row, alice, bob, choice):
    say(bob, row)

    web_of(alice).post(reverse("account-notifications"), {"choice": choice})
    say(bob, row)

    assert comment_notifications.send_due() == 0
    assert told() == (["Alice"] * 2 if choice == "daily" else [])
    assert all(each.due_at.hour == 6 for each in CommentNotice.objects.all())


def test_removed_member_gets_no_comment_email(row, alice, bob, mailoutbox):
    say(alice, row, "@Bob look")
    Membership.objects.filter(user=bob).delete()

    assert comment_notifications.send_due() == 0
    assert told() == []
    assert mailoutbox == []


def test_section_page_lists_other_current_viewers(row, alice, bob):
    step = tab_url(row.code, "nodes")

    assert "Also viewing" not in web_of(alice).get(step).text
    assert "Also viewing: Alice</p>" in web_of(bob).get(step).text


def test_comment_panel_shows_only_comments_on_its_section(row, alice, bob):
    say(alice, row, "Here", "on=networks")
    say(alice, row, "There", "on=nodes")

    page = web_of(bob).get(address(row, on="networks"), headers={"HX-Request": "true"})

    assert "Here" in page.text
    assert "There" not in page.text
    assert "<html" not in page.text


def test_html_in_comment_text_is_escaped(row, alice):
    say(alice, row, "<script>alert(1)</script> @Bob<b>")

    page = web_of(alice).get(address(row)).text
    assert "<script>alert" not in page
    assert (
        '&lt;script&gt;alert(1)&lt;/script&gt; <span class="mention">@Bob</span>&lt;b&gt;' in page
    )


def test_comments_page_query_count_is_constant(row, alice):
    web = web_of(alice)
    web.get(address(row))  # The first view stores what the header's marks need.
    counts = []
    for _ in range(2):
        say(alice, row)
        change(alice, Comment.objects.last(), "answer", "So")
        with CaptureQueriesContext(connection) as found:
            web.get(address(row))
        counts.append(len(found))

    assert counts[0] == counts[1]


def test_guest_reads_and_answers_only_comments_shared_with_guests(row, alice, bob, mallory):
    Guest.objects.create(plan=row, user=mallory, role="reviewer")
    say(alice, row, "Between us")
    web_of(alice).post(address(row), {"text": "For everybody", "about": "", "for_guests": "on"})
    inner, outer = Comment.objects.order_by("pk")
    change(bob, inner, "answer", "What does @Mallory say?")
    change(mallory, inner, "answer", "Ask the vendor")
    change(mallory, outer, "answer", "Thank you")

    theirs, ours = (web_of(user).get(address(row)).text for user in (mallory, alice))

    said = ("Between us", "For everybody", "say?", "Ask the vendor", "Thank you")
    assert [each in theirs for each in said] == [False, True, True, True, True]
    assert [each in ours for each in said] == [True] * 5
    assert comments_link(web_of(mallory), row) == "2 open comments"


def test_guest_cannot_read_or_answer_team_only_comment(row, alice, mallory):
    Guest.objects.create(plan=row, user=mallory, role="reviewer")
    say(alice, row, "Between us")

    answer = change(mallory, Comment.objects.get(), "answer", "Hello")

    assert answer.status_code == 404
    assert "Between us" not in web_of(mallory).get(address(row)).text
    assert not CommentNotice.objects.filter(user=mallory).exists()


def test_comments_page_shows_comments_from_all_options_of_the_project(team, alice, bob):
    project = a_bare_project(team, alice)
    say(alice, project["A"], "About the array")
    say(bob, project["B"], "About the drives")

    web = web_of(alice)
    for row in project.values():
        page = web.get(address(row)).text
        assert all(each in page for each in ("About the array", "About the drives"))
        assert all(f"Option {letter}</span>" in page for letter in project)
        assert comments_link(web, row) == "2 open comments"
    drives = Comment.objects.get(plan=project["B"])
    answered = web.post(
        reverse("plan-comment", args=[project["A"].code, drives.pk]),
        {"do": "answer", "text": "Yes"},
    )

    assert answered["Location"] == f"{address(project['A'])}#c-{drives.pk}"
    assert drives.answers.get().plan == project["B"]


def test_guest_sees_comments_only_on_project_options_they_were_invited_to(team, alice, mallory):
    project = a_bare_project(team, alice)
    Guest.objects.create(plan=project["A"], user=mallory, role="reviewer")
    for letter, row in project.items():
        web_of(alice).post(address(row), {"text": f"On {letter}", "about": "", "for_guests": "on"})
    other = Comment.objects.get(plan=project["B"])

    page = web_of(mallory).get(address(project["A"])).text
    assert ["On A" in page, "On B" in page] == [True, False]
    where = reverse("plan-comment", args=[project["A"].code, other.pk])
    assert web_of(mallory).post(where, {"do": "resolve"}).status_code == 404

    Guest.objects.create(plan=project["B"], user=mallory, role="viewer")
    page = web_of(mallory).get(address(project["A"])).text
    assert ["On A" in page, "On B" in page] == [True, True]
    assert page.count('value="resolve"') == 1  # the guest is only a viewer of option B
    assert web_of(mallory).post(where, {"do": "resolve"}).status_code == 404
