"""Tests for asking and answering a plan's open questions, and for reviewing the answers.

They cover the Questions page and question links, through which people outside the team answer.
"""

from dataclasses import replace
from datetime import timedelta
from uuid import uuid4

import pytest
from django.core import mail
from django.core.exceptions import ValidationError
from django.test import Client
from django.utils import timezone

from planner.engine import plan_json
from planner.engine.core.paths import part_at, replace_at
from planner.engine.core.running.guessed_hardware import guessed_hardware
from planner.engine.designer.answering import derive
from planner.engine.designer.quick_start import quick_start
from planner.engine.documents.open_questions.texts import TEXTS
from planner.engine.rules import check
from planner.engine.schema import Cluster
from planner.models import ClientQuestion, Event, Membership, OutgoingEmail, QuestionLink
from planner.services.background.mail import deliver_waiting
from planner.services.links import client_question_answers, client_questions, sharing
from planner.services.links.client_questions import Answer
from planner.services.plans.saving import create_plan, save_plan
from planner.services.plans.stored_plan import snapshot
from planner.web.checks.question_forms import wizard_field
from planner.web.parts.findings.fix_links import PlanLinks
from planner.web.parts.findings.question_list import form_topics, group_into_questions
from tests.sizing.answer_sets import THREE_NODES
from tests.support.builders import EXAMPLES, example
from tests.support.owned import ARRAYS, owning
from tests.support.pages import form_data, markup
from tests.web.design.pages import Page, visit

pytestmark = pytest.mark.django_db

PASSWORD = "blue harbour"
VLAN = {"places": ["networks/Management"], "field": "vlan"}
SERVERS = {"places": ["directory"], "field": "dns_servers"}
DEP = {"places": ["nodes/HV01/processor", "nodes/HV02/processor"], "field": "dep"}
OWN = {"words": "Who cables the racks?"}


@pytest.fixture
def plan():
    return plan_json.loads((EXAMPLES / "half-done-2019.json").read_bytes())


@pytest.fixture
def row(team, alice, plan):
    return create_plan(team=team, plan=plan, by=alice)


@pytest.fixture
def ask(row, alice):
    """Return a function that creates a link through which outsiders answer plan questions.

    The function takes one dict of ``ClientQuestion`` fields per question, and returns the link and
    its URL.
    """

    def made(*questions, **options):
        values = {"label": "Network team", "days": 30, "owner": "network", **options}
        asked = [ClientQuestion(**each) for each in questions or [VLAN]]
        link, token = client_questions.create_question_link(
            row=row, by=alice, questions=asked, **values
        )
        return link, f"/ask/{token}/"

    return made


def answered(link, answers, who="Jan"):
    """Save a respondent's answers to the questions of a question link.

    ``answers`` maps each question's index in the link to its answer, and ``who`` is the
    respondent's name.
    """
    ids = list(link.questions.values_list("pk", flat=True))
    said = {ids[index]: each for index, each in answers.items()}
    client_questions.save_answers(
        link=link, answers=said, who=who, page="http://h/plans/x/questions/"
    )


def management(row):
    row.refresh_from_db()
    return next(each for each in snapshot(row).networks if each.name == "Management")


def question_list(web, row):
    return visit(web, f"/plans/{row.code}/questions/")


def listed(page):
    return page.texts("//*[@id='open-questions']//p[@id]")


def open_review(web, row):
    page = question_list(web, row)
    query, *_ = page.tree.xpath("//*[@id='answers-to-review']//a/@href")
    return web.get(page.path + query)


def review(web, row, **changes):
    """Submit the form of the first answer that awaits review, and return the response.

    ``changes`` maps field labels, with underscores for spaces, to the values to enter.
    """
    address = f"/plans/{row.code}/questions/"
    page = open_review(web, row)
    form = page.context["form"]
    names = {info.label: inputs[0].field.html_name for info, inputs in form.inputs_by_field}
    data = {names[name.replace("_", " ")]: value for name, value in changes.items()}
    return web.post(address, {**form_data(page), **data}, follow=True)


# What a question link shows


def test_question_link_shows_questions_but_no_other_plan_data(client, ask, plan):
    _, address = ask(VLAN, OWN)

    page = client.get(address)

    assert page.status_code == 200
    assert all(
        each in page.text
        for each in ("Management", "VLAN", OWN["words"], "put the servers on the right networks")
    )
    assert not any(each.name in page.text for each in plan.nodes)
    assert not any(each in page.text for each in ("iSCSI", "Fabrikam", "10."))
    assert page.cookies == {}


def test_question_link_omits_questions_already_answered_in_plan(client, ask, row, alice, plan):
    _, address = ask(VLAN, SERVERS)
    networks = (replace(plan.networks[0], vlan=7), *plan.networks[1:])

    save_plan(row=row, plan=replace(plan, networks=networks), version=1, by=alice)

    page = client.get(address).text
    assert ("VLAN" in page, "DNS servers" in page) == (False, True)


@pytest.mark.parametrize("plan", [owning(quick_start({}), ARRAYS)])
@pytest.mark.parametrize("factor", [1, 2])
def test_client_answer_settles_a_guess_about_owned_hardware(web, ask, row, plan, factor):
    (guess,), size_gib = guessed_hardware(plan), factor * plan.storage.arrays[0].usable_gib
    link, _ = ask({"places": [guess.subject], "field": guess.field})
    assert client_questions.is_open(link.questions.get(), plan)

    answered(link, {0: Answer(size_gib, False, "")})
    review(web, row)

    row.refresh_from_db()
    assert snapshot(row).storage.arrays[0].usable_gib == size_gib
    assert guessed_hardware(snapshot(row)) == ()


def test_question_link_token_is_not_stored_cached_or_leaked(client, ask):
    _, address = ask()

    page = client.get(address)

    assert page.headers["X-Robots-Tag"] == "noindex, nofollow, noarchive"
    assert page.headers["Referrer-Policy"] == "no-referrer"
    assert "no-store" in page.headers["Cache-Control"]
    assert address.split("/")[2] not in page.text
    assert address.split("/")[2] not in str(QuestionLink.objects.values().get())


@pytest.mark.parametrize("method", ["get", "post"])
def test_revoked_or_expired_question_link_shows_404_page_saying_whom_to_ask_for_new_link(
    client, ask, alice, row, method
):
    def dead(address):
        answer = getattr(client, method)(address)
        return answer.status_code, dict(answer.headers.items()), answer.content

    unknown = dead(f"/ask/{'x' * 43}/")
    ended, at_ended = ask()
    sharing.revoke_link(link=ended, by=alice)
    expired, at_expired = ask()
    QuestionLink.objects.filter(pk=expired.pk).update(expires_at=timezone.now())
    _, at_open = ask()
    _, share = sharing.create_link(row=row, by=alice, label="x", days=1)

    assert dead(at_ended) == dead(at_expired) == dead(f"/ask/{share}/") != unknown
    assert b"Ask Alice for a new link" in dead(at_ended)[2]
    assert (unknown[0], dead(at_ended)[0]) == (404, 404)
    assert client.get(at_open).status_code == 200


# Answering


def test_answers_sent_through_question_link_are_validated_and_stored_without_changing_plan(
    client, ask, row
):
    link, address = ask(VLAN, SERVERS, OWN)
    first, second, _ = link.questions.values_list("pk", flat=True)
    data = {**form_data(client.get(address)), f"q{first}": ["4095"], "note": ["Ask Eva"]}

    wrong = client.post(address, data)
    right = client.post(address, {**form_data(wrong), f"q{first}": ["20"], "who": ["Jan"]})
    page = client.get(f"{address}{right.headers['Location'][2:]}")
    data = {**form_data(page), f"q{second}": ["10.0.0.1, 10.0.0.2"]}
    page = client.post(address, data, follow=True)
    end = client.post(address, {**form_data(page), "unsure": "1"}, follow=True)

    assert "must not exceed 4094" in wrong.text
    assert 'value="4095"' in wrong.text
    assert "All other answers have been saved." in wrong.text
    assert "You have entered 2 of 3 answers." in page.text
    assert "Thank you" in end.text
    assert list(ClientQuestion.objects.values_list("value", "unsure", "note", "answered_by")) == [
        (20, False, "Ask Eva", "Jan"),
        (["10.0.0.1", "10.0.0.2"], False, "", "Jan"),
        (None, True, "", "Jan"),
    ]
    assert management(row).vlan is None
    assert row.version == 1


def test_link_from_1_5_0_marks_an_invalid_answer_and_keeps_the_others(web, ask, row):
    """Version 1.5.0 stored a row for each missing value, and a guess as a custom question."""
    guess = {"words": "Does a domain controller run outside the cluster?"}
    link, address = ask(VLAN, {**VLAN, "field": "mtu"}, guess)
    vlan, mtu, free_text = (f"q{question.pk}" for question in link.questions.all())
    client = Client()
    data = {"q": "networks", "who": "Jan", f"initial-{vlan}": "", f"initial-{mtu}": ""}

    refusal = client.post(address, data | {vlan: "4095", mtu: "9000"})

    errors, shown = Page(client, refusal).errors, form_data(refusal)
    assert list(errors) == [vlan]
    assert "must not exceed 4094" in errors[vlan]
    assert (shown[vlan], shown[mtu]) == (["4095"], ["9000"])
    assert [question.value for question in link.questions.all()] == [None, 9000, None]

    page = client.post(address, shown | {vlan: "20"}, follow=True)
    client.post(address, form_data(page) | {free_text: "Yes, DC03"})
    review(web, row)
    review(web, row)

    assert (management(row).vlan, management(row).mtu) == (20, 9000)
    assert f"{guess['words']}\nYes, DC03 (Network team, Jan, " in snapshot(row).notes


@pytest.mark.parametrize("plan", [quick_start({})])
def test_free_text_answer_to_a_guess_goes_to_the_notes_and_leaves_it_open(web, row, plan):
    question, choice = "What are the domain's name and DNS servers?", "text-guess-domain-name"
    send_page = question_list(web, row).follow("Ask the client")
    data = form_data(send_page.response, "asking")
    assert choice in data["picked"]

    address = web.post(send_page.url, data | {"picked": choice}, follow=True).context["address"]
    unsent = form_data(web.get(send_page.url), "asking")["picked"]
    assert set(data["picked"]) - set(unsent) == {choice}

    page = visit(Client(), address)
    assert question in page.text
    answer = {f"q{ClientQuestion.objects.get().pk}": "birch.example, 192.0.2.53", "who": "Jan"}
    page.client.post(address, form_data(page.response) | answer)
    after = Page(web, review(web, row))

    assert f"{question}\nbirch.example, 192.0.2.53 (Client, Jan, " in after.row.document.notes
    assert after.row.document.directory == plan.directory
    assert question in listed(after)


def test_respondent_name_is_asked_once_and_note_field_is_collapsed(client, ask):
    _, address = ask(VLAN, SERVERS)

    page = client.get(address)
    first, rest = page.text.split("<details", 1)
    assert 'name="who"' in first
    assert "open" not in rest.split(">", 1)[0]
    page = client.post(address, {**form_data(page), "who": "Jan", "note": "Ask Eva"}, follow=True)
    first, rest = page.text.split("<details", 1)
    assert 'name="who"' not in first
    assert 'name="who" value="Jan"' in rest


def test_multiple_choice_answer_saves_all_selected_values(client, ask, row, alice, sign_in):
    link, address = ask({"places": ["vms/ERP01"], "field": "roles"})
    name = f"q{link.questions.get().pk}"

    client.post(address, {**form_data(client.get(address)), name: ["dns", "management"]})
    review(sign_in(alice), row)

    vms = snapshot(type(row).objects.get(pk=row.pk)).vms
    assert next(each.roles for each in vms if each.name == "ERP01") == ("dns", "management")


def test_concurrent_respondents_do_not_overwrite_each_others_answers(client, ask):
    link, address = ask(VLAN, {**VLAN, "field": "mtu"})
    first, second = link.questions.values_list("pk", flat=True)
    mine, hers = (form_data(client.get(address)) for _ in range(2))
    mine[f"q{first}"] = ["20"]
    hers[f"q{second}"] = ["1500"]

    client.post(address, mine)
    client.post(address, hers)

    assert list(ClientQuestion.objects.values_list("value", flat=True)) == [20, 1500]


def test_respondent_can_withdraw_answer_only_until_it_is_reviewed(client, ask, row, alice, sign_in):
    link, address = ask()
    name = f"q{link.questions.get().pk}"
    client.post(address, {**form_data(client.get(address)), name: ["20"]})

    data = form_data(client.get(f"{address}?q=networks"))
    assert data[name] == ["20"]
    client.post(address, {**data, name: [""]})
    assert not client_question_answers.pending_answers(row).exists()

    client.post(address, {**data, f"initial-{name}": [""]})
    review(sign_in(alice), row)
    client.logout()
    late = client.post(address, {**data, name: ["30"]})
    assert "saved=settled" in late.headers["Location"]
    assert ClientQuestion.objects.get().value == 20


@pytest.mark.parametrize(("sent", "kept"), [(0, True), (client_questions.MAX_SAVES, False)])
def test_answers_over_rate_limit_are_rejected_with_retry_message(client, ask, sent, kept):
    link, address = ask()
    QuestionLink.objects.update(saves=sent, saves_since=timezone.now())
    name = f"q{link.questions.get().pk}"

    answer = client.post(address, {**form_data(client.get(address)), name: ["20"]})

    assert ClientQuestion.objects.filter(value=20).exists() is kept
    if not kept:
        assert "Try again in 15 minutes" in answer.text


def test_answer_sent_to_password_protected_link_is_saved_after_password_is_entered(client, ask):
    link, address = ask(password=PASSWORD)
    name = f"q{link.questions.get().pk}"
    data = {name: "20", f"initial-{name}": ""}

    locked = client.post(address, data)
    assert "Password required" in locked.text
    assert not ClientQuestion.objects.filter(value=20).exists()

    again = client.post(address, {**data, "password": PASSWORD}, follow=True)
    assert [status for _, status in again.redirect_chain] == [307, 302]
    assert ClientQuestion.objects.get().value == 20


def test_link_creator_gets_no_second_email_about_new_answers_until_first_ones_are_reviewed(
    ask, row, alice, sign_in
):
    link, _ = ask(VLAN, SERVERS)
    answered(link, {0: Answer(20)})
    answered(link, {1: Answer(["10.0.0.1"])})

    email = OutgoingEmail.objects.get()
    assert email.to == "alice@example.org"
    assert email.due_at > timezone.now() + timedelta(minutes=15)
    assert mail.outbox == []

    review(sign_in(alice), row)
    answered(ask(DEP)[0], {0: Answer(note="Ask Eva")})
    assert OutgoingEmail.objects.count() == 2


# Reviewing the answers


def test_accepted_answers_create_revision_naming_respondent(ask, row, alice, sign_in):
    link, _ = ask(VLAN, {**VLAN, "field": "mtu"}, DEP, OWN)
    answered(link, dict(enumerate([Answer(20), Answer(9000), Answer(True), Answer("Eva")])))
    web = sign_in(alice)

    shown = web.get(f"/plans/{row.code}/questions/").text
    following = review(web, row, MTU="")

    assert following.context["question"].slug == f"nodes-of-{link.pk}"
    assert "Answered by Network team, Jan, " in shown
    now = snapshot(row := type(row).objects.get(pk=row.pk))
    assert (management(row).vlan, management(row).mtu) == (20, None)
    summary = row.revisions.first().summary
    assert summary.startswith("Answers from Network team, Jan, ")
    assert summary.endswith(": VLAN, MTU")

    review(web, row)
    page = review(web, row)
    now = snapshot(type(row).objects.get(pk=row.pk))
    assert [node.processor.dep for node in now.nodes] == [True, True, None]
    assert "Who cables the racks?\nEva (Network team, Jan, " in now.notes
    assert list(ClientQuestion.objects.values_list("revision", flat=True)) == [2, None, 3, 4]
    assert "revision 2</a> by Alice" in markup(page)
    assert "Declined by Alice" in markup(page)
    kinds = set(Event.objects.values_list("kind", flat=True))
    assert {"questions.accepted", "questions.declined", "questions.answered"} <= kinds


def test_reviewing_answer_keeps_newer_plan_value_unless_reviewer_retypes_the_answer(
    ask, row, alice, sign_in, plan
):
    link, _ = ask(VLAN, {**VLAN, "field": "mtu"})
    answered(link, {0: Answer(20), 1: Answer(9000)})
    networks = (replace(plan.networks[0], vlan=7, mtu=1500), *plan.networks[1:])
    save_plan(row=row, plan=replace(plan, networks=networks), version=1, by=alice)
    web = sign_in(alice)

    assert "Answer: 20" in open_review(web, row).text
    review(web, row, MTU="9000")

    assert (management(row).vlan, management(row).mtu) == (7, 9000)


def test_concurrent_edit_during_review_shows_conflict_chooser(ask, row, alice, bob, sign_in, plan):
    link, _ = ask()
    answered(link, {0: Answer(20)})
    web, address = sign_in(alice), f"/plans/{row.code}/questions/"
    data = form_data(open_review(web, row))
    networks = (replace(plan.networks[0], vlan=7), *plan.networks[1:])
    save_plan(row=row, plan=replace(plan, networks=networks), version=1, by=bob)

    page = web.post(address, data)

    (choice,) = page.context["chooser"].questions
    assert (choice.mine, choice.theirs, management(row).vlan) == ("20", "7", 7)
    assert client_question_answers.pending_answers(row).count() == 1
    web.post(address, {**data, choice.name: "mine", "seen": page.context["chooser"].version})
    assert management(row).vlan == 20


def test_answer_changed_during_review_is_not_accepted(ask, row, alice, sign_in):
    link, _ = ask()
    answered(link, {0: Answer(20)})
    web, address = sign_in(alice), f"/plans/{row.code}/questions/"
    data = form_data(open_review(web, row))
    answered(link, {0: Answer(30)})

    page = web.post(address, data)

    assert "One of the answers has changed" in page.text
    assert "Answer: 30" in page.text
    assert management(row).vlan is None


def test_answer_naming_unknown_switch_can_be_corrected_in_review(ask, row, alice, sign_in, plan):
    link, _ = ask({"places": ["nodes/HV01/nics/NIC1"], "field": "switch"})
    answered(link, {0: Answer("SW-7")})
    web = sign_in(alice)

    page = review(web, row)
    assert "there is no switch with that name." in page.text
    assert client_question_answers.pending_answers(row).count() == 1

    review(web, row, Switch="")
    assert not client_question_answers.pending_answers(row).exists()


def test_answer_about_removed_vm_is_declined(ask, row, alice, sign_in, plan):
    link, _ = ask({"places": ["vms/ERP01"], "field": "generation"})
    answered(link, {0: Answer(2)})
    vms = tuple(each for each in plan.vms if each.name != "ERP01")
    save_plan(row=row, plan=replace(plan, vms=vms), version=1, by=alice)

    web = sign_in(alice)

    review(web, row)

    assert "Declined by Alice" in markup(question_list(web, row))


def test_question_stays_open_when_respondent_does_not_know(client, ask, row, alice, sign_in):
    link, _ = ask(VLAN, OWN)
    answered(link, {0: Answer(unsure=True, note="Ask Eva"), 1: Answer(note="Later")})
    web = sign_in(alice)

    review(web, row)
    page = review(web, row)

    assert "Unknown “Ask Eva”" in page.text, "in the history"
    assert row.version == 1
    assert [str(each) for each in client_questions.open_questions(link)] == [
        "vlan of networks/Management",
        "Who cables the racks?",
    ]
    answered(link, {0: Answer(20)})
    review(web, row)
    assert management(row).vlan == 20
    assert len(client_questions.open_questions(link)) == 1


def test_answers_of_other_plan_cannot_be_accepted(ask, mallory, sign_in, plan):
    link, _ = ask()
    answered(link, {0: Answer(20)})
    hers = create_plan(team=mallory.teams.get(), plan=plan, by=mallory)
    question = link.questions.get()
    data = {"version": 1, "q": f"networks-of-{link.pk}", f"q{question.pk}": "20"}

    sign_in(mallory).post(
        f"/plans/{hers.code}/questions/", {**data, "editions": f"{question.pk}-1"}
    )

    assert link.questions.get().decided_at is None
    assert management(hers).vlan is None


# Answering within the team


def test_saving_answer_updates_plan_and_returns_to_the_list(web, row):
    question = "Which Windows Server edition do you own or plan to buy?"
    before = question_list(web, row)
    (url,) = before.tree.xpath("//a[@aria-describedby='question-licences']/@href")
    page = visit(web, url)
    (field,) = page.response.context["form"].values

    response = web.post(page.path, form_data(page.response) | {field: "datacenter"})

    assert page.texts("//h1") == [question]
    assert response.url == before.path
    assert page.row.document.edition == "datacenter"
    assert set(listed(before)) - set(listed(question_list(web, row))) == {question}


def test_one_question_collects_serials_and_rack_positions_of_all_nodes(team, alice, sign_in):
    row = create_plan(team=team, plan=derive(THREE_NODES), by=alice)
    web, address = sign_in(alice), f"/plans/{row.code}/questions/"
    page = web.get(f"{address}?q=labels")

    (_, serials), (_, racks), (_, units) = page.context["form"].inputs_by_field
    assert [each.place for each in serials] == ["HV01", "HV02", "HV03"]
    values = {each.field.html_name: f"K7Q{index}" for index, each in enumerate(serials)}
    values[racks[1].field.html_name] = "R1"
    web.post(address, {**form_data(page), **values, units[1].field.html_name: "12"})

    row.refresh_from_db()
    nodes = snapshot(row).nodes
    assert [(each.serial, each.rack, each.rack_unit) for each in nodes] == [
        ("K7Q0", None, None),
        ("K7Q1", "R1", 12),
        ("K7Q2", None, None),
    ]


def test_link_to_a_question_that_is_not_open_leads_to_the_list(web, row):
    page = question_list(web, row)

    for query in ({"q": ""}, {"q": "hba"}, {"answer": "hba"}):
        assert listed(visit(web, page.path, **query)) == listed(page) != []


def test_explanation_of_each_question_is_short_and_not_copied_from_a_rule():
    plans = [plan_json.loads(each.read_bytes()) for each in EXAMPLES.glob("*.json")]
    why = {finding.rule.why for plan in plans for finding in check(plan).all_findings}
    texts = {
        question.text
        for plan in [*plans, derive(THREE_NODES)]
        for question in form_topics(plan, check(plan).all_findings, PlanLinks(plan, uuid4()))
    }

    assert len(texts) > 20
    purposes = ("We need ", "We use ", "We will ", "These ", "The cluster uses ")
    assert all(text.reason.startswith(purposes) and len(text.reason) < 90 for text in texts)
    assert not {text.reason for text in texts} & why


def test_no_field_belongs_to_more_than_one_question():
    fields = [field for text in TEXTS.values() for field in text.fields.split()]

    assert len(fields) == len(set(fields))
    assert "*" in fields


def test_answer_typed_while_signed_out_is_restored_after_sign_in(row, client, sign_in, alice):
    address = f"/plans/{row.code}/questions/"
    page = sign_in(alice).get(f"{address}?q=operation")
    name = page.context["form"].inputs_by_field[-1][1][0].field.html_name
    client.logout()
    away = client.post(address, {**form_data(page), name: "Kept"})
    restore = away["Location"].partition("restore%3D")[2]

    again = sign_in(alice).get(f"{address}?restore={restore}")

    assert again.context["question"].slug == "operation"
    assert form_data(again)[name] == ["Kept"]


# Sending questions


def test_question_link_for_network_team_has_only_that_teams_questions_and_custom_questions(
    row, alice, sign_in, client
):
    web, address = sign_in(alice), f"/plans/{row.code}/questions/send/?for=network"
    data = form_data(web.get(address), "asking")
    assert data["label"] == ["Network team"]

    made = web.post(address, {**data, "own": "Who cables?\n\nWho cables?"}, follow=True)

    link = QuestionLink.objects.get()
    assert link.owner == "network"
    fields = [each.field for each in link.questions.all()]
    assert {"vlan", "dhcp", ""} <= set(fields)
    assert "dns_servers" not in fields
    assert fields.count("") == 1
    assert "VLAN" in client.get(made.context["address"]).text
    assert "picked" not in form_data(web.get(address), "asking"), "what is asked is not asked twice"


@pytest.mark.parametrize("plan", [quick_start({})])
def test_send_form_from_1_5_0_is_accepted(web, row):
    address = f"/plans/{row.code}/questions/send/?guess=growth"
    slugs = ["server", "nic", "storage-system", "operation", "domain", "hosts", "labels"]
    (guess,) = visit(web, address).texts("//textarea[@name='own']")

    web.post(address, {"label": "Client", "days": 30, "picked": slugs, "own": guess})

    *topics, custom = group_into_questions(QuestionLink.objects.get().questions.all())
    assert [topic.slug for topic in topics] == slugs
    assert custom.text.words == guess == "How much will the VMs grow?"


def test_reminder_email_contains_link_and_question_count(ask, row, alice, sign_in, settings):
    settings.MAIL_LEAVES = True
    link, address = ask(VLAN, OWN)
    page = f"/plans/{row.code}/questions/links/{link.pk}/"

    sign_in(alice).post(page, {"do": "mail", "email": "jan@example.org"})

    deliver_waiting()
    (email,) = mail.outbox
    assert email.to == ["jan@example.org"]
    assert address in email.body
    assert "has 2 questions for you" in email.body


def test_question_link_cannot_be_created_without_questions(row, alice, sign_in):
    page = f"/plans/{row.code}/questions/send/?for=client"

    answer = sign_in(alice).post(page, {"label": "Client", "days": 30})

    assert "Select at least one question, or enter a custom question." in answer.text
    assert not QuestionLink.objects.exists()


def test_viewer_sees_answers_but_cannot_send_accept_or_revoke(ask, row, bob, sign_in):
    link, _ = ask()
    answered(link, {0: Answer(20)})
    Membership.objects.filter(user=bob).update(role="viewer")
    web, page = sign_in(bob), f"/plans/{row.code}/questions/"

    shown = web.get(page).text + open_review(web, row).text
    posts = [
        web.post(f"{page}send/?for=network", {"label": "x", "days": 1, "own": "x"}),
        web.post(page, {"version": 1}),
        web.post(f"{page}links/{link.pk}/", {"do": "revoke"}),
    ]

    assert "Jan" in shown
    assert "Save and continue" not in shown
    assert "Ask the client" not in shown
    assert "Manage link" not in shown
    assert [each.status_code for each in posts] == [404, 404, 404]
    assert client_question_answers.pending_answers(row).count() == 1
    assert QuestionLink.objects.open().count() == 1


def test_query_count_does_not_grow_with_number_of_questions(
    ask, row, alice, sign_in, django_assert_max_num_queries
):
    def counts():
        found = []
        for address in (f"/plans/{row.code}/questions/", f"{link_url}?q=own"):
            with django_assert_max_num_queries(40) as queries:
                web.get(address)
            found.append(len(queries))
        return found

    web = sign_in(alice)
    link, link_url = ask(OWN)
    answered(link, {0: Answer("Eva")})
    counts()  # the first view of a day is recorded
    few = counts()
    link, link_url = ask(OWN, VLAN, SERVERS, DEP)
    answered(link, {0: Answer("Eva"), 1: Answer(20), 2: Answer(unsure=True)})
    counts()

    assert counts() == few


def test_free_ip_address_is_suggested_and_saved_only_on_request(team, alice, sign_in):
    before = example("iscsi-2node-2025")
    place = ("storage", "arrays", 0, "ports", 1, "address")
    row = create_plan(team=team, plan=replace_at(before, place, None), by=alice)
    web, address = sign_in(alice), f"/plans/{row.code}/questions/"
    page = web.get(address, {"q": "array"})
    assert f'placeholder="{part_at(before, place)}"' in page.text

    for button, saved in (("stay", None), ("addresses", part_at(before, place))):
        web.post(address, {**form_data(page), button: "1"})
        row.refresh_from_db()
        assert part_at(snapshot(row), place) == saved


def test_suggested_address_is_not_in_use_in_another_cluster(team, alice, sign_in):
    plan, place = example("iscsi-2node-2025"), ("storage", "arrays", 0, "ports", 1, "address")
    row = create_plan(team=team, plan=replace_at(plan, place, None), by=alice)
    row.project.add_plan(row, cluster="North")
    row.project.add_plan(create_plan(team=team, plan=plan, by=alice), cluster="South")
    web, address = sign_in(alice), f"/plans/{row.code}/questions/"

    web.post(address, {**form_data(web.get(address, {"q": "array"})), "addresses": "1"})

    row.refresh_from_db()
    assert part_at(snapshot(row), place) not in {None, *(each.address for each in plan.addresses)}


def test_organizational_unit_is_completed_with_the_entered_domain():
    field = wizard_field(
        Cluster, "organizational_unit", None, quick_start({"domain": "hd.example"})
    )

    assert field.clean("Servers/Hyper-V") == "OU=Hyper-V,OU=Servers,DC=hd,DC=example"


@pytest.mark.parametrize("sees_plan", [True, False])
def test_organizational_unit_needs_its_full_path_without_a_known_domain(sees_plan):
    field = wizard_field(
        Cluster, "organizational_unit", None, quick_start({}) if sees_plan else None
    )

    assert field.clean("hd.example/Servers") == "OU=Servers,DC=hd,DC=example"
    with pytest.raises(ValidationError, match="full path"):
        field.clean("Servers")
