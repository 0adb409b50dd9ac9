"""Tests for what a client sees before and after replying, and what the team does with the reply."""

import pytest
from django.urls import reverse

from planner.engine.designer.answering import derive
from planner.engine.designer.questions.answers import Answers
from planner.engine.designer.stages.vms import vm_row
from planner.engine.documents.proposal.english.comparison import comparison
from planner.engine.documents.proposal.english.options import recommendation
from planner.engine.offers.clauses import Clause
from planner.engine.offers.schema import Provider
from planner.engine.rules import check
from planner.models import ClientReply
from planner.services.background.mail import deliver_waiting
from planner.services.links import sharing
from planner.services.links.client_replies import settle_reply
from planner.services.links.link_mail import mail_link
from planner.services.links.link_visits import link_by_token
from planner.services.offers.page_content import load_released_proposal
from planner.services.offers.storing import current_offer, read_offer
from planner.services.plans.saving import create_plan
from planner.services.plans.stored_plan import snapshot
from planner.services.teams.teams import document_branding
from tests.documents.proposal.reading import Html, plain
from tests.support.builders import example
from tests.support.pages import form_data
from tests.support.projects import a_bare_project
from tests.support.released_proposals import release_offer

pytestmark = pytest.mark.django_db
JANE = {"name": "Jane Doe", "role": "CFO"}
QUESTION = {"reply": "question", "text": "Can you start in May?", **JANE}
ORDER = {"reply": "accepted", "is_order": "on", **JANE}


def send(team, by, plans, **changes):
    """Publish a proposal, and return the first plan, the version and the client's URL."""
    rows = {key: create_plan(team=team, plan=plan, by=by) for key, plan in plans.items()}
    release = release_offer(rows, plans, by, **changes)
    shown = {"label": "Client", "days": 30, "shows": "proposal", "follows_releases": True}
    return rows["A"], release, f"/s/{sharing.create_link(row=rows['A'], by=by, **shown)[1]}/"


def a_wizard_plan():
    return derive(
        Answers(
            client="Harbour",
            windows_server="2025",
            nodes=3,
            nics=((25, "none"),) * 4,
            storage="iscsi",
            usable_gib=20_000,
            vms=(vm_row(count=10, vcpus=2, memory_gib=8, disk_gib=100),),
            domain="harbour.example",
            subnet="10.20.10.0/24",
        )
    )


def text_of(page):
    return plain(" ".join(Html(page.text).texts))


@pytest.fixture
def one_circuit(client, team, alice):
    """A plan whose client accepted the proposal but denied having two power circuits."""
    row, _, url = send(team, alice, {"A": a_wizard_plan()})
    client.post(url, {**ORDER, "assumption0": "No", "assumption1": "No"})
    assert f"{Clause.TWO_CIRCUITS.value[:-1]}: No" in ClientReply.objects.get().text
    return row


def power_findings(row):
    return [e for e in check(snapshot(row)).findings if e.rule.id == "hardware.single-power-feed"]


def test_denied_assumption_changes_plan_once_team_member_accepts_it(one_circuit, sign_in, alice):
    web, overview = sign_in(alice), reverse("plan", args=[one_circuit.code])
    step = web.get(overview).context["next"]
    assert step.title == "Review 2 assumptions that the client did not confirm"
    assert "Single power feed" in web.get(step.url).text
    assert not power_findings(one_circuit)

    page = web.post(step.url, {"apply": "1"}, follow=True)

    assert len(power_findings(one_circuit)) == 3
    assert snapshot(one_circuit).notes.count(": No (Jane Doe") == 2
    assert "did not confirm" not in page.context["next"].title
    assert web.post(step.url, {"apply": "1"}).status_code == 302
    assert one_circuit.revisions.count() == 2


def test_denied_assumption_can_be_reviewed_without_changing_plan(one_circuit, sign_in, alice):
    web = sign_in(alice)
    step = web.get(reverse("plan", args=[one_circuit.code])).context["next"]
    assert "did not confirm" in step.title

    page = web.post(step.url, {"keep": "1"}, follow=True)

    assert "did not confirm" not in page.context["next"].title
    assert one_circuit.revisions.count() == 1


def test_client_page_compares_options_like_pdf(client, team, alice):
    plans = {"A": example("iscsi-2node-2025"), "B": example("s2d-4node-2022")}
    _, release, url = send(team, alice, plans)

    page = text_of(client.get(url))

    proposal = load_released_proposal(release, team.pk)
    (table, *_), (advice,) = comparison(proposal), recommendation(proposal)
    texts = [advice.title, advice.text, *(cell.text for row in table.rows for cell in row)]
    assert [each for each in texts if plain(each) not in page] == []


def test_client_lands_on_confirmation_and_sees_new_answer_first(client, team, alice):
    _, _, url = send(team, alice, {"A": example("iscsi-2node-2025")})

    landing = client.post(url, QUESTION).url
    top = client.get(url).text.partition("<h1")[0]
    assert f'id="{landing.partition("#")[2]}"' in top
    assert "has received your question." in top

    settle_reply(reply=ClientReply.objects.get(), answer="Yes, on 3 May.", by=alice)
    page = client.get(url)
    assert "Yes, on 3 May." in page.text.partition("<h1")[0]
    assert page.context["reply"]["forms"]["accepted"].initial == JANE

    assert client.post(url, ORDER).url == landing
    top, _, rest = client.get(url).text.partition("<h1")
    assert f'id="{landing.partition("#")[2]}"' in top
    assert "Yes, on 3 May." in rest


def test_client_page_and_email_name_company_of_proposal(client, team, alice, mailoutbox):
    plans = {"A": example("iscsi-2node-2025")}
    _, _, url = send(team, alice, plans, provider=Provider(name="Northwind GmbH"))
    link = link_by_token(url.split("/")[2])

    mail_link(link=link, to="jane@example.com", address=url, by=alice)
    deliver_waiting()

    assert '<p class="shared-team">Northwind GmbH</p>' in client.get(url).text
    assert "Northwind GmbH" in mailoutbox[0].body


def test_company_name_reaches_documents_and_unsent_proposals(sign_in, team, alice):
    row, web = a_bare_project(team, alice)["A"], sign_in(alice)
    url = reverse("team-company", args=[team.pk])

    web.post(url, form_data(web.get(url)) | {"name": "Northwind GmbH"})

    assert document_branding(team)["team"] == "Northwind GmbH"
    for each in (row, a_bare_project(team, alice)["A"]):
        assert read_offer(current_offer(each)).provider.name == "Northwind GmbH"


@pytest.mark.parametrize("name", ["Jane Doe", ""])
def test_asking_a_question_keeps_the_choices_in_the_order_form(client, team, alice, name):
    _, _, url = send(team, alice, {"A": a_wizard_plan(), "B": a_wizard_plan()})
    chosen = {"option": "B", "assumption0": "No", "purchase_order": "PO 7"}
    sent = {**QUESTION, **chosen, "name": name, "release": "1", "is_order": "on"}

    page = client.post(url, sent | {"reply": ["accepted", "question"]}, follow=True)

    form = page.context["reply"]["forms"]["accepted"]
    assert {key: form[key].value() for key in chosen} == chosen
    assert (form["role"].value(), form["is_order"].value()) == ("CFO", None)
    assert [each.kind for each in ClientReply.objects.all()] == (["question"] if name else [])
    assert ('id="question_name"' in page.text) == (not name)  # the target of the error link
    other_version = client.get(url, {**chosen, "release": "2"})
    assert other_version.context["reply"]["forms"]["accepted"]["option"].value() is None
