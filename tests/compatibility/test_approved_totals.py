"""An approval covers the totals that the reviewer saw, which can change without a new revision."""

from dataclasses import replace

import pytest
from django.urls import reverse

from planner.engine.offers.prices import all_totals, total
from planner.engine.offers.schema import Offer, Price
from planner.models import Membership, Release, Review, User
from planner.services import approval
from planner.services.background import worker
from planner.services.offers.released import released_offer
from tests.support.pages import form_data
from tests.support.projects import a_running_project, with_node

pytestmark = pytest.mark.usefixtures("stub_proposal_pdf")


class Sale:
    """A memory upgrade for EUR 2,000, which Alice sells and Carol reviews."""

    def __init__(self, team, alice, ask, sign_in):
        self.alice, self.ask, self.sign_in = alice, ask, sign_in
        self.carol = User.objects.create_user("carol@example.org", name="Carol")
        Membership.objects.create(team=team, user=self.carol, role="reviewer")
        self.today, self.row = a_running_project(team, alice, with_node("HD-HV2", memory_gib=384))
        self.offer_path = f"plans/{self.row.code}/offer/"
        (memory,) = ask(alice, "POST", self.offer_path).json()["prices"]
        prices = {
            "currency": "EUR",
            "day_rate_cents": 100_000,
            "prices": {memory["name"]: {"unit_price_cents": 50_000}},
        }
        ask(alice, "PATCH", self.offer_path, prices, **{"If-Match": '"1"'})

    def open(self, user, name="plan-proposal-send"):
        return self.sign_in(user).get(reverse(name, args=[self.row.code]))

    def post(self, user, name, values):
        return self.sign_in(user).post(reverse(name, args=[self.row.code]), values)

    def review_form(self):
        approval.request_review(row=self.row, by=self.alice, reviewers=[self.carol])
        return form_data(self.open(self.carol), "answer")

    def answer(self, answer="approved", form=None):
        values = (form or self.review_form()) | {"answer": answer, "comment": "Mind the margin"}
        return self.post(self.carol, "plan-proposal-send-answer", values)

    def request_publication(self):
        return self.ask(self.alice, "POST", f"{self.offer_path}release/", {}, **{"If-Match": '"2"'})


@pytest.fixture
def sale(team, alice, ask, sign_in):
    return Sale(team, alice, ask, sign_in)


@pytest.fixture
def update_software(monkeypatch):
    """Return a function that installs a version which estimates one more day of work."""

    def update():
        monkeypatch.setattr("planner.engine.documents.proposal.change_days.HANDOVER_DAYS", 1.5)
        monkeypatch.setattr("planner.__version__", "99.0.0")

    return update


@pytest.mark.everyday
def test_changed_total_needs_a_new_approval(sale, alice, update_software):
    sale.answer()
    assert "given by Carol" in sale.open(alice, "plan").text

    update_software()

    refusal = sale.request_publication()
    assert refusal.status_code == 409
    page = sale.open(alice)
    for text in (refusal.json()["detail"], page.text):
        assert "from EUR 2,000 to EUR 3,000" in text
    sale.post(alice, "plan-proposal-send-release", {"seen": page.context["proposal"].seen})
    worker.run_batch()
    assert not Release.objects.exists()
    overview = sale.open(alice, "plan")
    assert "given by Carol" not in overview.text
    assert overview.context["next"].button == "Request approval"

    sale.answer()
    assert "given by Carol" in sale.open(alice, "plan").text
    sale.request_publication()
    worker.run_batch()
    assert total(released_offer(sale.today), "A") == 300_000


@pytest.mark.parametrize("needs_approval", [True, False])
def test_queued_job_and_open_page_do_not_publish_another_total(
    sale, team, alice, update_software, needs_approval
):
    approval.set_approval_required(team=team, needed=needs_approval, by=alice)
    sale.answer()
    form = form_data(sale.open(alice), "publish")
    assert sale.request_publication().status_code == 202

    update_software()
    worker.run_batch()
    sale.post(alice, "plan-proposal-send-release", form)
    worker.run_batch()

    assert not Release.objects.exists()


def test_open_page_does_not_approve_another_total(sale, update_software):
    form = sale.review_form()
    update_software()

    response = sale.answer(form=form)

    assert Review.objects.get().answer == ""
    assert form_data(response, "answer")["comment"] == ["Mind the margin"]


def test_request_for_changes_does_not_lapse(sale, alice, update_software):
    sale.answer("returned")
    update_software()

    assert sale.open(alice).context["is_returned"]


@pytest.mark.parametrize("is_published", [False, True])
def test_approval_without_totals_covers_only_what_is_published(sale, alice, is_published):
    sale.answer()
    if is_published:
        sale.request_publication()
        worker.run_batch()

    Review.objects.update(totals=None)

    page = sale.open(alice)
    assert ("has been approved" in page.text) == bool(page.context["up_to_date"]) == is_published
    assert "only by an editor" not in page.text
    assert "given by Carol" not in sale.open(alice, "plan").text
    assert sale.request_publication().status_code == 409
    assert approval.approvals(sale.row.revisions.get())  # The plan itself has no prices.


def test_totals_include_annual_and_optional_items():
    server = Price(group="hardware", name="Server", unit_price_cents=700, quantity={"A": 2})
    support = replace(server, group="yearly", name="Support", unit_price_cents=30)
    spare = replace(server, name="Spare drive", unit_price_cents=4, optional=True)

    totals = all_totals(Offer(prices=(server, support, spare)))

    assert totals == {"A": {"total": 1400, "annual": 60, "optional": 8}}
