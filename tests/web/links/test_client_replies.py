"""Tests for client replies on a shared release and how the team is notified of them."""

import pytest
from django.urls import reverse

from planner.models import ClientReply, Guest
from planner.services.links import sharing
from planner.services.plans.saving import create_plan
from planner.services.releases import release_plan
from tests.support.builders import a_node, a_plan

pytestmark = pytest.mark.django_db

JANE = {"name": "Jane Doe", "role": "CFO"}


@pytest.fixture
def row(team, alice):
    return create_plan(team=team, plan=a_plan(a_node("HV01"), title="Harbour"), by=alice)


@pytest.fixture
def share(row, alice):
    def made(**options):
        values = {"label": "Client", "days": 30, "follows_releases": True, **options}
        return f"/s/{sharing.create_link(row=row, by=alice, **values)[1]}/"

    return made


def test_client_can_ask_question_read_answer_and_accept(
    client, sign_in, share, row, alice, mail_server, django_capture_on_commit_callbacks
):
    release_plan(row=row, by=alice, status="approval")
    address, hub, web = share(), reverse("plan", args=[row.code]), sign_in(alice)

    question = {"reply": "question", "text": "Is backup included?", "email": "jane@client.example"}
    with django_capture_on_commit_callbacks(execute=True):
        client.post(address, {**question, **JANE})
    assert "Is backup included?" in web.get(hub).text
    settle = reverse("plan-client-reply", args=[row.code, ClientReply.objects.get().pk])
    with django_capture_on_commit_callbacks(execute=True):
        web.post(settle, {"answer": "No, see page 8."})

    asked, answered = mail_server
    assert (asked.to, answered.to) == ([alice.email], ["jane@client.example"])
    assert "Is backup included?" in asked.body
    assert "No, see page 8." in answered.body
    assert address in answered.body
    assert "No, see page 8." in client.get(address).text
    assert "Send reply" not in web.get(hub).text

    client.post(address, {"reply": "accepted", **JANE})
    assert "Accepted on" in web.get(hub).text
    history = web.get(reverse("plan-history", args=[row.code])).text
    assert "Jane Doe (CFO)" in history
    assert "Accepted version 1" in history
    again = client.post(address, {"reply": "declined", **JANE})
    assert "Jane Doe (CFO) has already accepted version 1." in again.text


def test_client_cannot_accept_draft_or_superseded_release(client, share, row, alice):
    draft = share()
    client.post(draft, {"reply": "accepted", **JANE})
    assert "Your response" not in client.get(draft).text

    first = release_plan(row=row, by=alice, status="approval")
    fixed, newest = share(release=first, follows_releases=False), share()
    release_plan(row=row, by=alice, status="approval")

    refused = client.post(fixed, {"reply": "accepted", **JANE})
    assert "Version 1 is no longer valid. Ask the sender for the current version." in refused.text
    assert ClientReply.objects.count() == 0
    client.post(newest, {"reply": "accepted", **JANE})
    assert ClientReply.objects.get().release.number == 2


def test_client_reply_requires_senders_job_title_and_is_hidden_from_guests(
    client, sign_in, share, row, alice, bob
):
    release_plan(row=row, by=alice, status="approval")
    address = share()

    wrong = client.post(address, {"reply": "accepted", "name": "Jane Doe"})
    assert "Enter your role, such as IT manager." in wrong.text
    assert 'value="Jane Doe"' in wrong.text
    assert ClientReply.objects.count() == 0

    client.post(address, {"reply": "accepted", **JANE})
    row.team.memberships.filter(user=bob).delete()
    Guest.objects.create(plan=row, user=bob, role="editor")
    assert "Jane Doe" not in sign_in(bob).get(reverse("plan", args=[row.code])).text
