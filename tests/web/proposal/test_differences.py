"""Send reports a difference exactly when the client would read something else, and says where."""

import random
from dataclasses import replace

import pytest
from django.test import Client
from django.urls import reverse

from planner.engine.core.paths import with_value
from planner.engine.documents.content.document_info import DocumentInfo
from planner.engine.offers.schema import Price, Term
from planner.models import Membership, Release, Role
from planner.services import approval
from planner.services.documents.exports import leave_out
from planner.services.links.sharing import create_link
from planner.services.offers.differences import differences
from planner.services.offers.drafts import Draft
from planner.services.offers.options import add_option
from planner.services.offers.storing import (
    OfferConflictError,
    current_offer,
    read_offer,
    save_offer,
)
from planner.services.plans.saving import create_plan
from planner.services.releases import withdraw_release
from tests.documents.proposal.reading import Html
from tests.second_week.person import Person
from tests.services.started_work import on
from tests.support.builders import example
from tests.support.generated import count_cases
from tests.support.pages import form_data
from tests.support.projects import accept, reloaded, save, with_node
from tests.web.proposal.changes import create, edit
from tests.web.proposal.dates import Project

pytestmark = [pytest.mark.django_db, pytest.mark.usefixtures("stub_proposal_pdf")]


class Migration(Project):
    """A priced migration that is compared with a VMware renewal of 90,000 a year."""

    def __init__(self, team, user):
        self.user = user
        plan = replace(example("iscsi-6node-2022"), scenario="vmware_migration")
        self.row = create_plan(team=team, plan=plan, by=user)
        create(self.web, self.row)
        edit(self.web, self.row, {"days-2-A": "5"})

    @property
    def web(self):
        """A new session, because days pass in these tests."""
        return Person(self.user).browser

    def url(self, route):
        return reverse(route, args=[self.row.code])

    def quote_renewal(self, amount):
        url = self.url("plan-proposal-costs")
        typed = {"vmware_total": amount, "leave-out": "backup support power"}
        assert self.web.post(url, form_data(self.web.get(url)) | typed).status_code == 302

    def design(self, path, value):
        save(self.row, self.user, lambda plan: with_value(plan, path, value))

    def omit_resilience(self, is_omitted):
        leave_out(reloaded(self.row), ["resilience"], [] if is_omitted else ["resilience"])

    @property
    def differences(self):
        return differences(Release.objects.first(), self.user)


@pytest.fixture
def project(team, alice):
    with on("2027-01-01"):
        project = Migration(team, alice)
    with on("2027-01-02"):
        project.quote_renewal("90,000")  # The proposal prints the day on which it was entered.
        yield project


def with_more_memory(plan):
    vms = tuple(replace(vm, memory_gib=vm.memory_gib * 1.3) for vm in plan.vms)
    return replace(plan, vms=vms)


@pytest.mark.parametrize(
    ("change", "chapter"),
    [
        (lambda project: save(project.row, project.user, with_more_memory), "resilience"),
        (lambda project: project.quote_renewal("30,000"), "migration"),
        (lambda project: project.omit_resilience(True), "resilience"),
    ],
)
def test_edit_that_changes_no_price_is_reported_on_send_and_overview(project, change, chapter):
    project.publish()
    assert "differ" not in project.web.get(project.url("plan")).context["next"].title

    with on("2027-01-03"):
        change(project)
        send = project.web.get(project.url("plan-proposal-send")).context
        step = project.web.get(project.url("plan")).context["next"]

    assert chapter in send["differences"]
    assert not send["up_to_date"]
    assert "differ" in step.title


def generated_edits(project):
    """Return edits as pairs of a function and its values. The first value is the published one."""
    plan = project.row.document
    node = plan.nodes[0]

    def change_node(name):
        return lambda value: save(project.row, project.user, with_node(node.name, **{name: value}))

    terms = read_offer(current_offer(project.row)).terms
    return [
        (lambda title: project.design("title", title), [plan.title, "Renamed"]),
        (lambda name: project.design("client/contact", name), [plan.client.contact, "Jo Smith"]),
        (lambda vms: project.design("vms", vms), [plan.vms, with_more_memory(plan).vms]),
        (change_node("memory_gib"), [node.memory_gib, 2048]),
        (change_node("model"), [node.model, "ProLiant DL360"]),
        (lambda cents: project.revise(discount_cents=cents), [None, 100]),
        (lambda text: project.revise(liability=text), [None, "Limited to the price."]),
        (lambda terms: project.revise(terms=terms), [terms, (Term(title="Travel", text="Free"),)]),
        (lambda text: project.revise(reference=text), [project.draft.offer.reference, "Q-7"]),
        (project.quote_renewal, ["90,000", "30,000"]),
        (project.omit_resilience, [False, True]),
    ]


@pytest.mark.parametrize("seed", range(count_cases(12, sample=1)))
def test_difference_is_reported_exactly_when_the_document_differs(project, seed):
    rng = random.Random(seed)  # noqa: S311
    edits = generated_edits(project)
    sent = project.draft.document()
    project.publish()
    outcomes = set()

    for _ in range(5):
        chosen = rng.sample(edits, rng.choice([1, 2]))
        for position in (1, 0):  # The edits are made, and then taken back.
            for change, values in chosen:
                change(values[position])
            is_different = project.draft.document() != sent
            with on(f"2027-01-{rng.randint(3, 28):02}"):
                assert bool(project.differences) == is_different, (chosen, position)
            outcomes.add(is_different)

    assert outcomes == {True, False}


def test_revision_names_its_changed_chapters_in_the_pdf_and_on_the_page(project, monkeypatch):
    printed = []

    def print_first_page(draft, printer, form, info):
        printed.append(str(replace(draft, info=info).document().sections[0]))
        return b"%PDF"

    monkeypatch.setattr(Draft, "file", print_first_page)
    project.publish()
    _, token = create_link(
        row=project.row, by=project.user, label="Client", days=90, shows="proposal"
    )
    Client().get(f"/s/{token}/")

    project.revise(liability="Limited to the price.")
    project.publish()
    project.revise(paragraphs={"solution": "We have built this twice."})
    project.publish()

    first, second, third = (text.replace("\\xa0", " ") for text in printed)
    assert "Revised since" not in first
    assert "Revised since version 1: Assumptions and terms." in second
    assert "Revised since version 2: Proposed solution." in third
    news = Html(Client().get(f"/s/{token}/").text).text
    assert "“Assumptions and terms” and “Proposed solution”" in news
    assert project.differences == ()


def test_version_without_document_metadata_can_be_compared(project):
    project.publish()
    project.revise(discount_cents=100)
    version = Release.objects.get()
    version.frozen = {}

    assert differences(version, project.user)[0] == "pricing"


def last_revised():
    return DocumentInfo(**Release.objects.first().frozen).revised


def test_revision_is_compared_with_the_last_version_that_was_not_withdrawn(project):
    project.publish()
    project.revise(discount_cents=100)
    project.publish()
    withdraw_release(release=Release.objects.first(), by=project.user, because="Too early")
    project.publish()

    assert last_revised().since == 1
    assert "Pricing" in last_revised().titles


def test_revision_names_a_schedule_that_has_moved_with_time(team, alice):
    with on("2027-01-01"):
        project = Project(team, alice)
        project.publish()
    with on("2027-02-15"):
        project.publish()

    assert "Project plan" in last_revised().titles
    assert "Proposed solution" not in last_revised().titles


def test_accepting_another_option_and_saving_the_same_comparison_is_no_difference(project):
    option = add_option(row=reloaded(project.row), by=project.user)
    save(option, project.user, lambda plan: replace(plan, nodes=plan.nodes[:5]))
    edit(project.web, project.row, {"days-2-A": "5", "days-2-B": "5"})
    project.publish()
    accept(Release.objects.get(), project.user, "B")

    with on("2027-01-03"):
        project.quote_renewal("90,000")
        assert project.differences == ()

        project.quote_renewal("30,000")
        assert "migration" in project.differences


def test_comparison_whose_price_rows_an_upgrade_changed_is_no_difference(project, monkeypatch):
    project.revise(discount_percent=10)
    with monkeypatch.context() as earlier_version:
        earlier_version.setattr("planner.engine.offers.move_costs.DISCOUNT", "Rebate")
        project.publish()

    with on("2027-01-03"):
        project.quote_renewal("90,000")

        assert project.differences == ()


def test_second_request_for_approval_names_what_differs_from_the_approved_draft(project, bob):
    Membership.objects.filter(user=bob).update(role=Role.REVIEWER)
    reviewer, url = Person(bob).browser, project.url("plan-proposal-send")
    approval.request_review(row=project.row, by=project.user, reviewers=[bob])
    page = reviewer.get(url)
    assert not page.context["since_approval"]
    answer = form_data(page, "answer") | {"answer": "approved"}
    reviewer.post(project.url("plan-proposal-send-answer"), answer)

    project.revise(liability="Limited to the price.")
    approval.request_review(row=project.row, by=project.user, reviewers=[bob])
    assert "the terms differ from the draft that Bob" in Html(reviewer.get(url).text).text

    save(project.row, project.user, with_more_memory)
    assert "resilience" in reviewer.get(url).context["since_approval"].text


def test_history_says_that_restoring_leaves_the_proposal(project):
    project.design("title", "Renamed")
    revisions = f'href="{project.url("plan-proposal-edit-prices")}#revisions"'

    history = project.web.get(project.url("plan-history"))
    restore = project.web.get(reverse("plan-history-restore", args=[project.row.code, 1]))

    assert revisions in history.text
    assert revisions in restore.text
    assert 'id="revisions"' in project.web.get(project.url("plan-proposal-edit-prices")).text


def custom_line(name, cents=400_000):
    return Price(group="services", name=name, unit_price_cents=cents, quantity={"A": 1})


FREIGHT, RACK, TRAINING = map(custom_line, ("Freight", "Rack", "Training"))


@pytest.mark.parametrize(
    ("first", "second"),
    [
        ((RACK, TRAINING), (FREIGHT, RACK)),
        ((FREIGHT, RACK), (RACK, TRAINING)),
        ((RACK, TRAINING), (FREIGHT, RACK, custom_line("Training", 300_000))),
        ((RACK, TRAINING, custom_line("Travel")), (FREIGHT, RACK, custom_line("Training", 1))),
    ],
)
def test_merged_edits_never_bring_back_or_double_a_line(team, alice, first, second):
    project = Project(team, alice)
    project.revise(prices=(FREIGHT, RACK, TRAINING))
    stored = current_offer(project.row)
    late = {"stored": stored, "version": stored.version, "by": alice}
    late["offer"] = replace(read_offer(stored), prices=second)
    project.revise(prices=first)

    with pytest.raises(OfferConflictError):
        save_offer(**late)

    assert save_offer(**late, replaces=True).offer.prices == second
