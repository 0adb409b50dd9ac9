"""The list of open questions simulates failures, so the most frequent requests must avoid it."""

from unittest.mock import Mock

from django.urls import reverse

from planner.engine.designer.answering import derive
from planner.engine.designer.questions.answers import default_answers
from planner.engine.documents import open_questions
from planner.services.plans.today import create_project
from tests.support.pages import form_data, tab_url


def test_live_updates_and_plan_list_do_not_compute_open_questions(web, team, alice, monkeypatch):
    # This plan's verdict is Incomplete, so even the verdict's sentence would need the list.
    plan = derive(default_answers(scenario="existing_cluster"))
    row = create_project(team=team, plan=plan, by=alice)
    edits = {
        reverse("plan-wizard", args=[row.code, "addresses"]): {"node_names": "TYPED01"},
        tab_url(row.code, "nodes"): {"nodes-0-name": "TYPED01-IS-FAR-TOO-LONG"},
    }
    forms = {url: form_data(web.get(url)) | typed for url, typed in edits.items()}
    # Callers import the function by name, so watch one that it always calls.
    computed = Mock(wraps=open_questions.open_placeholders)
    monkeypatch.setattr(open_questions, "open_placeholders", computed)

    for url, data in forms.items():
        assert "TYPED01" in web.post(url, data, headers={"HX-Request": "true"}).text
        assert not computed.called, url
    assert str(row.code) in web.get(reverse("plans")).text
    assert not computed.called

    web.get(reverse("plan-questions", args=[row.code]))
    assert computed.called
