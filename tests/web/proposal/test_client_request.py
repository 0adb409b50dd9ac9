"""The client's request is entered on Prices, checked on Send, and its budget stays in the team."""

import io
import json
import zipfile

import pytest

from planner.engine.documents.word.writer import write_word
from planner.engine.offers.client_request import ClientRequest
from planner.models import Membership, Plan as PlanRow, Release, Review, User
from planner.services.accounts.api_tokens import create_token
from planner.services.approval import answer_review, request_review
from planner.services.offers.approved_totals import draft_approvals
from planner.services.offers.drafts import draft
from planner.services.offers.storing import current_offer
from planner.services.projects.status_cache import status_of
from tests.agreement.extras import Job, stored
from tests.documents.proposal.reading import no_pictures
from tests.support.jobs import editing_guest
from tests.support.pages import form_data
from tests.support.requests import own_line, prices_with, request_for
from tests.web.design.pages import visit

pytestmark = pytest.mark.django_db
BUDGET = "987,654"
TYPED = {
    "concern": "slow_storage",
    "budget": BUDGET,
    "term_months": "3 years",
    "lease_rate": "30.90",
    "rack_units": "12U",
    "power_watts": "3000 W",
}


@pytest.fixture
def job(team, alice):
    return Job(stored(request_for("new_cluster"), team, alice), alice)


def has_budget(text):
    return BUDGET in text or BUDGET.replace(",", "") in text


def warnings(job):
    return [hurdle.text for hurdle in job.get("plan-proposal-send").context["mismatches"]]


def test_prices_takes_the_request_and_can_clear_it(job):
    assert not visit(job.web, job.url("plan-proposal-edit-prices")).tree.xpath(
        "//details[@id='request'][@open]"
    )

    job.save_prices(TYPED)

    assert job.offer.request == ClientRequest(
        concern="slow_storage",
        budget_cents=98_765_400,
        term_months=36,
        lease_rate=30.9,
        rack_units=12,
        power_watts=3000,
    )
    job.enter(finish_by="2030-01-01")
    assert job.offer.request.term_months == 36
    job.save_prices(dict.fromkeys(TYPED, ""))
    assert job.offer.request is None


def test_prices_refuses_an_impossible_value_and_keeps_the_rest(job):
    web, url = job.web, job.url("plan-proposal-edit-prices")
    sent = form_data(web.get(url)) | TYPED
    wrong = {"budget": "USD 5,000", "term_months": "0", "lease_rate": "3090", "rack_units": "many"}

    for name, text in wrong.items():
        response = web.post(url, sent | {name: text})

        assert list(response.context["form"].errors) == [name]
        assert response.context["editor"].request.is_open
        assert job.offer.request is None


def test_send_warns_about_an_unstated_budget_that_is_exceeded(job):
    before = warnings(job)

    job.save_prices({"budget": "1,000"})

    (warning,) = set(warnings(job)) - set(before)
    assert "budget" in warning


@pytest.mark.slow
@pytest.mark.usefixtures("stub_proposal_pdf")
@pytest.mark.parametrize("is_stated", [False, True])
def test_budget_reaches_the_client_only_if_it_is_stated(job, is_stated):
    job.save_prices(TYPED | ({"states_budget": "on"} if is_stated else {}))
    shown = draft(job.first, job.offer, job.user)
    word = zipfile.ZipFile(io.BytesIO(write_word(shown.document(), no_pictures)))

    page = job.open_link()

    version = Release.objects.get()
    texts = (page.text, job.proposal_text, version.document, json.dumps(version.page))
    texts += (word.read("word/document.xml").decode(),)
    assert [has_budget(text) for text in texts] == [is_stated] * len(texts)
    assert "As a lease" in page.text


@pytest.mark.everyday
def test_guest_sees_neither_the_budget_nor_the_offers_own_lines(job):
    line = own_line("hardware", "Fabrikam UPS 3000")
    job.revise(prices=prices_with(job.row.document, line))
    job.save_prices(TYPED)
    guest = editing_guest(job.row)

    for route in ("plan", "plan-documents-print", "plan-order", "plan-proposal-send"):
        text = guest.get(job.url(route), follow=True).text
        assert (route, has_budget(text), line.name in text) == (route, False, False)
    assert line.name in job.get("plan-documents-print").text


@pytest.mark.parametrize(
    ("values", "stays"),
    [
        ({"budget": "500,000"}, True),
        ({"budget": "500,000", "states_budget": "on"}, False),
        ({"budget": "500,000", "term_months": "36"}, False),
    ],
)
def test_approval_outlasts_only_an_unstated_budget(job, team, values, stays):
    reviewer = User.objects.create_user("rita@example.org", "unused", name="Rita")
    Membership.objects.create(team=team, user=reviewer, role=Membership.Role.REVIEWER)
    job.save_prices({})
    shown = draft(job.first, job.offer, job.user)
    (review,) = request_review(row=job.first, by=job.user, reviewers=[reviewer])
    answer_review(
        review=review,
        answer=Review.Answer.APPROVED,
        comment="",
        version=job.first.version,
        offer=current_offer(job.first).revisions.first(),
        plans=shown.versions,
        totals=shown.totals,
    )
    approved = status_of(job.first.project)

    job.save_prices({"budget": "400,000"})
    job.save_prices(values)

    revision = current_offer(job.first).revisions.first()
    valid, _ = draft_approvals(revision, draft(job.first, job.offer, job.user))
    assert bool(valid) == stays
    assert (status_of(job.first.project).approval == approved.approval) == stays


@pytest.mark.usefixtures("stub_proposal_pdf")
def test_published_version_stays_current_after_an_unstated_budget(job):
    job.save_prices({})
    job.publish()

    job.save_prices({"budget": BUDGET})

    assert job.get("plan-proposal-send").context["up_to_date"]


def test_client_who_creates_the_vms_is_named_in_the_steps(job):
    def owner():
        (step,) = (step for step in job.steps if step.action == "create-vms")
        return dict(step.facts).get("Done by")

    web, url = job.web, job.url("plan-proposal-edit-text")
    assert owner() is None

    form = form_data(web.get(url))
    del form["creates_vms"]
    web.post(url, form)

    assert owner() == "The client"
    assert "Deployment" not in job.proposal_text
    job.save_prices({"creates_vms": "on"})
    assert (owner(), "Deployment" in job.proposal_text) == (None, True)


def test_rest_takes_the_new_values_and_refuses_impossible_ones(client, team, alice):
    _, token = create_token(user=alice, name="Test", scope="write", days=1)
    sent = {"headers": {"Authorization": f"Bearer {token}"}, "content_type": "application/json"}
    answers = {"software": {"cals": 60}, "backup": "copy at Annex, immutable for 14 days"}
    plan = client.post("/api/tools/quick-start/", answers, **sent).text
    code = client.post(f"/api/plans/?team={team.pk}", plan, **sent).json()["code"]
    url = f"/api/plans/{code}/offer/"
    client.post(url, **sent)

    def patch(path, values):
        headers = sent["headers"] | {"If-Match": client.get(path, **sent)["ETag"]}
        return client.patch(path, values, **sent | {"headers": headers})

    saved = patch(url, {"request": {"budget_cents": 5}, "hardware_support_level": "24x7"})
    refusals = {
        "request.term_months": patch(url, {"request": {"term_months": 0}}),
        "software.cals": patch(f"/api/plans/{code}/", {"software": {"cals": -1}}),
        "operations.backup_immutable_days": patch(
            f"/api/plans/{code}/", {"operations": {"backup_immutable_days": 3}}
        ),
    }

    document = PlanRow.objects.get(code=code).document
    assert (document.software.cals, document.operations.backup_copy_site) == (60, "Annex")
    assert saved.status_code == 204
    assert client.get(url, **sent).json()["request"]["budget_cents"] == 5
    for place, response in refusals.items():
        assert (response.status_code, place in response.text) == (422, True)
