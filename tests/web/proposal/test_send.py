"""Tests for the Send page: requesting and giving approval, and releasing or withdrawing a plan."""

from dataclasses import replace
from datetime import date

import pytest
from django.urls import reverse
from django.utils.html import strip_tags

from planner.engine import plan_json
from planner.models import Event, Guest, Membership, Review, User
from planner.services import approval, releases
from planner.services.offers.storing import current_offer, read_offer, save_offer
from planner.services.plans.saving import create_plan, save_plan
from planner.services.plans.stored_plan import snapshot
from planner.services.releases import NotReleasedError, release_plan
from tests.support.builders import EXAMPLES
from tests.support.pages import form_data, markup
from tests.support.projects import a_bare_project, release

pytestmark = pytest.mark.django_db


@pytest.fixture
def carol(team):
    carol = User.objects.create_user("carol@example.org", name="Carol")
    Membership.objects.create(team=team, user=carol, role="reviewer")
    return carol


@pytest.fixture
def row(team, alice):
    plan = plan_json.loads((EXAMPLES / "article-fc.json").read_bytes())
    return create_plan(team=team, plan=plan, by=alice)


def changed(row, by):
    plan = replace(snapshot(row), title="Another title")
    return save_plan(row=row, plan=plan, version=row.version, by=by)


def answered(row, by, reviewer, answer="approved"):
    (review,) = approval.request_review(row=row, by=by, reviewers=[reviewer])
    return approval.answer_review(review=review, answer=answer, comment="", version=row.version)


def page(row, name="proposal-send", *arguments):
    return reverse(f"plan-{name}", args=[row.code, *arguments])


def test_approval_request_emails_each_reviewer(
    row, alice, bob, carol, sign_in, mailoutbox, django_capture_on_commit_callbacks
):
    web = sign_in(bob)
    asked = {"reviewers": [alice.pk, carol.pk], "note": "The zoning", "wanted_by": "2027-01-31"}

    with django_capture_on_commit_callbacks(execute=True):
        assert web.post(page(row), asked).status_code == 302

    assert sorted(email.to for email in mailoutbox) == [[alice.email], [carol.email]]
    assert f"http://testserver{page(row)}" in mailoutbox[0].body
    review = Review.objects.get(reviewer=carol)
    assert (review.note, review.wanted_by, review.revision.number) == (
        "The zoning",
        date(2027, 1, 31),
        1,
    )
    assert f'<a href="{page(row)}">' in sign_in(carol).get("/plans/").text  # above the plan list
    event = Event.objects.get(kind="review.asked")
    assert event.words == "requested approval of revision 1 from Alice, Carol"


def test_approval_request_rejects_users_without_approval_permission(
    row, alice, bob, mallory, sign_in
):
    answer = sign_in(alice).post(page(row), {"reviewers": [bob.pk, mallory.pk]})

    assert answer.status_code == 200
    assert not Review.objects.exists()


def test_approval_does_not_carry_over_to_next_revision(row, alice, carol, sign_in):
    answered(row, alice, carol)
    assert approval.approved_revision_numbers(row) == {1}

    row = changed(row, alice)
    text = sign_in(alice).get(page(row)).text

    assert not approval.approvals(row.revisions.get(number=2))
    assert "Revision 1 of the plan has been approved" in text
    assert f"{reverse('plan-history-comparison', args=[row.code])}?from=1" in text


def test_requesting_changes_requires_comment(row, alice, carol, sign_in):
    approval.request_review(row=row, by=alice, reviewers=[carol])
    web, sent = sign_in(carol), {"version": 1, "answer": "returned"}

    assert (
        "Describe the changes that are needed."
        in web.post(page(row, "proposal-send-answer"), sent).text
    )
    web.post(page(row, "proposal-send-answer"), {**sent, "comment": "Two fabrics"})

    review = Review.objects.get()
    assert (review.answer, review.comment) == ("returned", "Two fabrics")
    assert approval.approved_revision_numbers(row) == set()


def test_approval_of_outdated_revision_is_not_recorded(row, alice, carol, sign_in):
    approval.request_review(row=row, by=alice, reviewers=[carol])
    changed(row, alice)

    sign_in(carol).post(page(row, "proposal-send-answer"), {"version": 1, "answer": "approved"})

    assert Review.objects.get().answer == ""


def test_change_request_blocks_approval_until_same_reviewer_approves(row, alice, bob, carol):
    answered(row, bob, alice)
    answered(row, bob, carol, "returned")
    assert approval.approved_revision_numbers(row) == set()

    answered(row, bob, carol)
    assert approval.approved_revision_numbers(row) == {1}


def test_release_requires_approval_by_colleague(row, alice, carol):
    with pytest.raises(NotReleasedError):
        release_plan(row=row, by=alice, status="approval")

    answered(row, alice, carol)

    release = release_plan(row=row, by=alice, status="approval")
    assert release.frozen["approvals"][0][0] == "Carol"


def test_approval_is_waived_without_other_approver_or_by_team_setting(row, alice, team, sign_in):
    assert not approval.needs_approval(row, alice)
    carol = User.objects.create_user("carol@example.org", name="Carol")
    Membership.objects.create(team=team, user=carol, role="reviewer")
    assert approval.needs_approval(row, alice)

    sign_in(alice).post(reverse("team-approval", args=[team.pk]), {"needed": "no"})

    row.team.refresh_from_db()
    assert not approval.needs_approval(row, alice)


def test_releasing_plan_with_blockers_requires_confirmation(team, alice, sign_in):
    plan = plan_json.loads((EXAMPLES / "broken-everything.json").read_bytes())
    row, web = create_plan(team=team, plan=plan, by=alice), sign_in(alice)
    sent = {"status": "discussion"}

    assert "Resolve the open items first" in web.post(page(row, "documents-release", 1), sent).text
    assert not row.releases.exists()
    assert (
        web.post(page(row, "documents-release", 1), {**sent, "confirmed": "on"}).status_code == 302
    )

    release = row.releases.get()
    assert release.exports.get().state == "waiting"
    assert release.frozen["stamp"][2] == f"http://testserver/verify/{release.code}/"


def test_release_form_warns_about_concurrently_saved_revision(row, alice, bob, team, sign_in):
    web = sign_in(alice)
    address = page(row, "documents-release", 1)
    assert "view the changes since" not in web.get(address).text
    changed(row, bob)

    told = web.post(address, {"status": "construction", "newest": "1"})

    assert "has changed since you opened this page and is now at revision 2." in told.text
    assert "view the changes since revision 1" in told.text
    assert not row.releases.exists()
    web.post(address, {"status": "construction", "newest": "2"})
    assert row.releases.get().revision.number == 1


def test_construction_release_with_open_questions_needs_confirmation(team, alice, sign_in):
    plan = plan_json.loads((EXAMPLES / "iscsi-2node-2025.json").read_bytes())
    nodes = tuple(replace(node, certification=None, firmware=None) for node in plan.nodes)
    proposal = replace(plan, nodes=nodes)
    row, web = create_plan(team=team, plan=proposal, by=alice), sign_in(alice)
    address = page(row, "documents-release", 1)

    first = web.get(address).text
    assert "For implementation (needs answers)" in first
    assert "For approval</option>" in first
    assert "Publish with open items" not in first
    told = web.post(address, {"status": "construction"}).text
    assert not row.releases.exists()
    assert f'href="{page(row, "questions")}#question-server"' in told
    assert "Resolve the open items first, or confirm that you want to publish anyway." in told

    web.post(address, {"status": "approval"})
    web.post(address, {"status": "construction", "confirmed": "on"})
    assert [each.status for each in row.releases.all()] == ["construction", "approval"]


def test_verification_page_says_release_was_withdrawn_but_does_not_show_the_reason(
    row, alice, sign_in, client
):
    release = release_plan(row=row, by=alice, status="approval")
    verify = reverse("verify-release", args=[release.code])
    assert "Version 1 is valid" in markup(client.get(verify))

    sign_in(alice).post(page(row, "proposal-send-withdraw-plan", 1), {"because": "Wrong subnet"})

    assert releases.newest_release(row).standing == "withdrawn"
    client.logout()
    text = markup(client.get(verify))
    assert "Version 1 has been withdrawn" in text
    assert "Wrong subnet" not in text


def test_withdrawal_emails_release_author_and_approver(
    row, alice, bob, carol, mailoutbox, django_capture_on_commit_callbacks
):
    answered(row, bob, carol)
    release = release_plan(row=row, by=bob, status="approval")

    with django_capture_on_commit_callbacks(execute=True):
        releases.withdraw_release(release=release, by=alice, because="Wrong subnet")

    told = [each for each in mailoutbox if "withdrawn" in each.subject]
    assert sorted(email.to for email in told) == [[bob.email], [carol.email]]
    assert "Wrong subnet" in told[0].body


def test_former_member_gets_no_review_or_withdrawal_email(
    row, alice, bob, carol, mailoutbox, django_capture_on_commit_callbacks
):
    answered(row, bob, carol)
    release = release_plan(row=row, by=bob, status="approval")
    (review,) = approval.request_review(row=row, by=bob, reviewers=[carol])
    Membership.objects.filter(user=bob).delete()

    with django_capture_on_commit_callbacks(execute=True):
        approval.answer_review(review=review, answer="returned", comment="Secret", version=1)
        releases.withdraw_release(release=release, by=alice, because="Secret")

    assert not any("Secret" in email.body for email in mailoutbox)


def test_plan_page_shows_pending_approval_to_reviewer_and_requester(row, alice, carol, sign_in):
    approval.request_review(row=row, by=alice, reviewers=[carol])

    assert "awaiting your approval" in sign_in(carol).get(reverse("plan", args=[row.code])).text
    assert "approval pending" in sign_in(alice).get(reverse("plan", args=[row.code])).text


def test_only_requested_reviewer_sees_approval_prompt(row, alice, carol, sign_in):
    approval.request_review(row=row, by=alice, reviewers=[carol])

    assert "has requested your approval" in sign_in(carol).get(page(row)).text
    assert "has requested your approval" not in sign_in(alice).get(page(row)).text


def test_viewer_sees_releases_but_cannot_release_or_withdraw(row, alice, bob, sign_in):
    release_plan(row=row, by=alice, status="approval")
    Membership.objects.filter(user=bob).update(role="viewer")
    web = sign_in(bob)

    assert "For approval" in web.get(page(row)).text
    assert web.get(page(row, "documents-release", 1)).status_code == 404
    assert (
        web.post(page(row, "proposal-send-withdraw-plan", 1), {"because": "x"}).status_code == 404
    )


def test_change_request_comment_survives_save_and_is_hidden_from_guests(
    row, alice, carol, mallory, sign_in
):
    review, *_ = approval.request_review(row=row, by=alice, reviewers=[carol])
    approval.answer_review(review=review, answer="returned", comment="Two fabrics", version=1)
    row = changed(row, alice)
    Guest.objects.create(plan=row, user=mallory, role="viewer")

    told = {
        (user.name, name): sign_in(user).get(page(row, name)).text.count("Two fabrics")
        for user in (alice, mallory)
        for name in ("proposal-send", "history")
    }

    assert told == {
        ("Alice", "proposal-send"): 1,
        ("Alice", "history"): 1,
        ("Mallory", "proposal-send"): 0,
        ("Mallory", "history"): 0,
    }


def test_review_comment_is_kept_in_form_after_concurrent_save(row, alice, carol, sign_in):
    approval.request_review(row=row, by=alice, reviewers=[carol])
    changed(row, alice)

    sent = {"version": 1, "answer": "returned", "comment": "Two fabrics"}
    again = sign_in(carol).post(page(row, "proposal-send-answer"), sent)

    assert (
        "has changed since you opened this page. Review the changes, then respond again."
        in again.text
    )
    assert "Two fabrics</textarea>" in again.text
    sign_in(carol).post(page(row, "proposal-send-answer"), {**sent, "version": 2})
    assert Review.objects.get().comment == "Two fabrics"


def test_guest_can_approve_plan_but_not_proposal(team, alice, carol, mallory, sign_in):
    row = a_bare_project(team, alice)["A"]
    stored = current_offer(row)
    Guest.objects.create(plan=row, user=mallory, role="reviewer")
    approval.request_review(row=row, by=alice, reviewers=[carol, mallory])

    def answer(user):
        sent = form_data(sign_in(user).get(page(row)), "answer")
        sign_in(user).post(page(row, "proposal-send-answer"), sent | {"answer": "approved"})
        return approval.approvals(stored.revisions.get(), {"A": 1, "B": 1})

    to_guest = sign_in(mallory).get(page(row)).text
    assert "client proposal" not in to_guest.lower()
    assert "Proposal steps" not in to_guest
    assert answer(mallory) == []
    assert [each.reviewer for each in answer(carol)] == [carol]
    approved = approval.approvals(row.revisions.get())
    assert {each.reviewer for each in approved} == {carol, mallory}
    save_offer(
        stored=stored,
        offer=replace(read_offer(stored), title="New"),
        version=stored.version,
        by=alice,
    )
    changed_draft = sign_in(alice).get(page(row)).context
    assert (bool(changed_draft["approved"]), changed_draft["lacks_approval"]) == (False, True)


def test_approval_urls_for_plan_and_proposal_each_approve_only_their_own_document(
    team, alice, carol, sign_in
):
    row = a_bare_project(team, alice)["A"]
    revision = current_offer(row).revisions.get()
    url = reverse("plan-proposal-send", args=[row.code])

    approval.request_review(row=row, by=alice, reviewers=[carol])
    sign_in(carol).post(f"{url}answer/", {"version": 1, "answer": "approved"}, follow=True)
    assert approval.approvals(row.revisions.get())
    assert not approval.approvals(revision, {"A": 1, "B": 1})

    approval.request_review(row=row, by=alice, reviewers=[carol])
    sent = {"version": 1, "seen": "1 A1 B1", "answer": "approved"}
    sign_in(carol).post(f"{url}answer/", sent, follow=True)
    assert approval.approvals(revision, {"A": 1, "B": 1})


def test_construction_release_does_not_supersede_proposal_release(team, alice, sign_in):
    row = a_bare_project(team, alice)["A"]
    proposal = release(row, alice)

    built = [release_plan(row=row, by=alice, status="construction") for _ in range(2)]
    releases.withdraw_release(release=built[1], by=alice, because="Wrong subnet")

    listed = list(sign_in(alice).get(page(row)).context["releases"])
    assert [(str(each), each.has_prices, each.standing) for each in listed] == [
        ("Version 2", False, "withdrawn"),
        ("Version 1", False, "superseded"),
        ("Version 1", True, "valid"),
    ]
    assert listed[-1] == proposal


def test_approval_emails_mention_proposal_except_to_guests(
    team, alice, carol, mallory, mailoutbox, django_capture_on_commit_callbacks
):
    row = a_bare_project(team, alice)["A"]
    Guest.objects.create(plan=row, user=mallory, role="reviewer")
    offer = current_offer(row).revisions.get()

    with django_capture_on_commit_callbacks(execute=True):
        review, _ = approval.request_review(row=row, by=alice, reviewers=[carol, mallory])
        approval.answer_review(review=review, answer="approved", comment="", version=1, offer=offer)

    to_member, to_guest, answer = (email.body for email in mailoutbox)
    assert "approve the proposal, including its prices, and the plan “Harbour”" in to_member
    assert "proposal" not in to_guest
    assert "approved the proposal, including its prices, and revision 1 of the plan" in answer


def test_review_page_shows_title_that_client_will_read(team, alice, sign_in):
    row = a_bare_project(team, alice)["A"]

    preview = sign_in(alice).get(page(row)).context["pages"]

    assert "A new Hyper-V platform" in strip_tags(preview)
