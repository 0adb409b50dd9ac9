"""Tests for how a project's options (alternative plans for one client) appear in the interface.

They cover the plan page, the plan list, search and the recycle bin.
"""

import json
import re
from dataclasses import replace

import pytest
from django.urls import reverse
from django.utils import timezone

from planner.engine.offers.schema import Price
from planner.engine.rules import pack_version
from planner.engine.schema import Client
from planner.engine.validation.report import ReportedTest, ValidationReport
from planner.models import Guest, Order, Plan as PlanRow
from planner.services.accounts.api_tokens import create_token
from planner.services.build.validation import store_validation_report
from planner.services.links import sharing
from planner.services.offers.storing import current_offer, read_offer, save_offer
from planner.services.plans.saving import save_plan
from planner.services.plans.stored_plan import snapshot
from planner.services.teams import teams
from tests.support.builders import a_node
from tests.support.projects import a_bare_project, accept, current_status, plans_of, release
from tests.support.stages import summaries

pytestmark = [pytest.mark.django_db, pytest.mark.usefixtures("module_project")]


@pytest.fixture(scope="module")
def module_project(module_team):
    team, alice = module_team
    project = a_bare_project(team, alice)
    nodes = (a_node("HV01", serial="CZ1"), a_node("HV02", memory_gib=64))
    save_plan(
        row=project["B"], plan=replace(snapshot(project["B"]), nodes=nodes), version=1, by=alice
    )
    return project


@pytest.fixture
def project(module_project, db):
    """Return a project's alternative plans, keyed by option letter; option B has two nodes."""
    return plans_of(module_project["A"])


def page_of(row):
    return reverse("plan", args=[row.code])


def test_plan_page_lists_options_and_their_differences(sign_in, alice, project):
    page = sign_in(alice).get(page_of(project["B"]))

    options = page.context["options"]
    assert [each.row for each in options] == [project["A"], project["B"]]
    assert {each.price for each in options} == {"not priced"}
    assert "64 GiB" in options[1].differs
    assert "64 GiB" not in options[0].differs
    assert [each.name for each in options] == ["One server", "Two servers"]
    assert [each.state for each in options] == ["", ""]  # nobody recommended one


def test_guest_sees_only_project_options_they_were_invited_to_and_no_prices(
    sign_in, mallory, project
):
    Guest.objects.create(plan=project["B"], user=mallory)
    web = sign_in(mallory)

    assert "options" not in web.get(page_of(project["B"])).context
    assert page_of(project["B"]) in web.get("/plans/").text
    assert web.get(page_of(project["A"])).status_code == 404

    Guest.objects.create(plan=project["A"], user=mallory)
    assert {each.price for each in web.get(page_of(project["B"])).context["options"]} == {""}


def test_plan_list_shows_number_of_project_options_until_client_accepts_one(
    sign_in, alice, mallory, project
):
    Guest.objects.create(plan=project["A"], user=mallory)
    assert "1 node, 2 options" in sign_in(alice).get("/plans/").text
    assert "2 options" not in sign_in(mallory).get("/plans/").text

    accept(release(project["A"], alice), alice, "B")
    assert "2 options" not in sign_in(alice).get("/plans/").text


def test_adding_project_option_creates_plan_with_next_letter_and_opens_it(sign_in, alice, project):
    answer = sign_in(alice).post(reverse("plan-option-add", args=[project["B"].code]), follow=True)

    assert answer.context["row"] == plans_of(project["A"])["C"]
    assert "Option C was added" in answer.text


def test_all_options_share_one_proposal_page(sign_in, alice, project):
    web = sign_in(alice)

    for row in project.values():
        page = web.get(reverse("plan-proposal", args=[row.code]))
        assert (page.context["row"], page.context["stored"].plan) == (row, project["A"])


def test_option_that_client_did_not_choose_is_read_only_but_proposal_stays_editable(
    sign_in, alice, project
):
    plan = replace(snapshot(project["A"]), windows_server="2022")
    first = save_plan(row=project["A"], plan=plan, version=1, by=alice)
    accept(release(first, alice), alice, "B")
    web = sign_in(alice)

    assert not web.get(reverse("plan-servers-tab", args=[first.code, "nodes"])).context["editable"]
    assert web.get(reverse("plan-servers-tab", args=[project["B"].code, "nodes"])).context[
        "editable"
    ]
    assert web.get(reverse("plan-proposal", args=[first.code])).context["editable"]
    refused = web.post(reverse("plan-undo", args=[first.code]), {"version": 2})
    assert refused.status_code == 404
    assert "Another option was chosen" in refused.text
    assert web.get(reverse("plan-delete", args=[first.code])).status_code == 200


def test_option_that_client_did_not_choose_links_to_accepted_option_except_for_guests(
    sign_in, alice, mallory, project
):
    accept(release(project["A"], alice), alice, "B")
    Guest.objects.create(plan=project["A"], user=mallory, role="editor")

    step = sign_in(alice).get(page_of(project["A"])).context["next"]
    assert (step.title, step.url) == ("Continue working in option B", page_of(project["B"]))
    theirs = sign_in(mallory).get(page_of(project["A"])).context["next"]
    assert (theirs.title, theirs.url) == ("Another option was chosen", "")


def test_ordering_and_building_accepted_option_advances_stage_of_whole_project(
    sign_in, alice, project
):
    accept(release(project["A"], alice), alice, "B")
    web = sign_in(alice)
    mark = reverse("plan-stage", args=[project["B"].code])

    assert web.get(page_of(project["B"])).context["status"].stage == "accepted"
    assert web.post(mark, {"stage": "ordered"})["Location"] == page_of(project["B"])
    report = ValidationReport((), "", "", (ReportedTest("Net", "Ping", "success", ""),))
    store_validation_report(row=project["B"], data=b"x", file_name="a", report=report, by=alice)

    assert {current_status(row).stage for row in plans_of(project["A"]).values()} == {"built"}
    assert page_of(project["B"]) in web.get("/plans/").text


def test_marking_project_accepted_requires_selecting_option(sign_in, alice, project):
    web, mark = sign_in(alice), reverse("plan-stage", args=[project["A"].code])
    release(project["A"], alice)

    order_form = reverse("plan-proposal-paper-order", args=[project["A"].code])
    assert order_form in web.get(page_of(project["A"])).text
    assert web.get(order_form).text.count('name="option"') == 2
    refused = web.post(mark, {"stage": "accepted"}, follow=True)
    assert "Select the option that the client accepted." in refused.text
    assert (current_status(project["A"]).stage, plans_of(project["A"])["A"].project.accepted) == (
        "sent",
        None,
    )

    page = web.post(mark, {"stage": "accepted", "option": "B"}, follow=True)
    assert page.context["row"] == project["B"]
    first = plans_of(project["A"])["A"]
    assert (first.project.accepted, current_status(first).option) == (project["B"], "B")
    plan = replace(snapshot(first.project.accepted), client=Client(reference="7"))
    save_plan(row=first.project.accepted, plan=plan, version=1, by=alice)  # still the same client
    assert plans_of(first)["A"].project.accepted == project["B"]

    web.post(mark, {"undo": "accepted"})
    assert plans_of(first)["A"].project.accepted is None


def test_accepted_prices_ignore_later_changes_to_draft_offer(sign_in, alice, project):
    stored = current_offer(project["A"])
    lines = (Price(group="hardware", name="All", unit_price_cents=700, quantity={"A": 1, "B": 2}),)
    offer = replace(read_offer(stored), prices=lines)
    save_offer(stored=stored, offer=offer, version=stored.version, by=alice)
    accept(release(project["A"], alice), alice, "B")
    stored.refresh_from_db()
    draft = replace(offer, prices=(replace(lines[0], unit_price_cents=900),))
    save_offer(stored=stored, offer=draft, version=stored.version, by=alice)

    pages = [sign_in(alice).get(page_of(project[key])) for key in "AB"]

    for page in pages:
        assert [each.price for each in page.context["options"]] == ["7", "14"]
        assert [each.state for each in page.context["options"]] == ["Not chosen", "Accepted"]
    rejected, accepted = (summaries(sign_in(alice), project[key])["proposal"] for key in "AB")
    assert rejected == "Not chosen"
    assert re.match(r"Accepted on .+, option B, (\w+ )?14 excluding tax", accepted)


def test_search_leads_to_accepted_option_unless_only_another_one_matches(sign_in, alice, project):
    other = replace(snapshot(project["A"]), nodes=(a_node("HV01", serial="ONLY-A"),))
    save_plan(row=project["A"], plan=other, version=project["A"].version, by=alice)
    accept(release(plans_of(project["A"])["A"], alice), alice, "B")
    by_title, in_both, in_a = (
        sign_in(alice).get("/search/", {"q": each}) for each in ("Harbour", "HV01", "ONLY-A")
    )

    assert by_title.context["plans"] == [project["B"]]
    assert "Option B chosen" in by_title.text
    assert [term.plan for term, _ in in_both.context["terms"]] == [project["B"]]
    assert "Option A not chosen" in in_a.text


def test_accepted_option_can_be_selected_later_for_project_marked_accepted_without_one(
    sign_in, alice, project
):
    """Earlier versions of the app did not record which option the client accepted."""
    web, mark = sign_in(alice), reverse("plan-stage", args=[project["A"].code])
    version = release(project["A"], alice)
    accepted_at = timezone.now()
    version.plan.project.orders.create(
        source=Order.Source.BY_HAND, release=version, at=accepted_at, day=timezone.localdate()
    )

    step = web.get(page_of(project["A"])).context["next"]
    assert step.title == "Record which option the client accepted"
    web.post(mark, {"stage": "accepted", "option": "B"})

    first = plans_of(project["A"])["A"]
    assert (first.project.accepted, first.project.accepted_at) == (project["B"], accepted_at)


def test_api_lists_all_project_options_and_refuses_to_update_option_client_did_not_choose(
    alice, client, project
):
    accept(release(project["A"], alice), alice, "B")
    _, token = create_token(user=alice, name="Test", scope="write", days=1)
    headers = {"Authorization": f"Bearer {token}"}
    code = project["A"].code
    plan = client.get(f"/api/plans/{code}/", headers=headers).json() | {"title": "Changed"}

    refused = client.put(
        f"/api/plans/{code}/",
        json.dumps(plan),
        content_type="application/json",
        headers=headers | {"If-Match": '"1"'},
    )
    listed = client.get("/api/plans/", headers=headers).json()["items"]

    assert (refused.status_code, snapshot(project["A"]).title) == (409, "Harbour")
    found = {each["letter"]: (each["option_of"], each["accepted"]) for each in listed}
    assert found == {"A": (None, str(project["B"].code)), "B": (str(code), None)}


def test_plan_list_has_one_row_per_project_with_rule_verdict_of_option_client_accepted(
    sign_in, alice, mallory, project
):
    Guest.objects.create(plan=project["B"], user=mallory, role="editor")
    own_title = replace(snapshot(project["B"]), title="Harbour, option B")
    save_plan(row=project["B"], plan=own_title, version=project["B"].version, by=mallory)
    web = sign_in(alice)

    def listed(**query):
        return [line.row for line in web.get("/plans/", query).context["groups"][0][2]]

    assert listed() == [project["A"]]
    assert listed(q="option B") == [project["A"]]
    accept(release(project["A"], alice), alice, "B")
    PlanRow.objects.update(verdict="supported", rule_pack=pack_version())
    PlanRow.objects.filter(pk=project["A"].pk).update(verdict="unsupported")
    assert listed(verdict="supported") == [project["A"]]
    assert web.get("/plans/", {"verdict": "unsupported"}).context["page"].paginator.count == 0


def test_accepted_project_pages_load_after_rule_pack_update(sign_in, alice, project):
    web = sign_in(alice)
    accept(release(project["A"], alice), alice, "B")
    PlanRow.objects.update(rule_pack="", counts={})

    pages = [web.get(url) for url in ("/plans/", f"/plans/{project['A'].code}/")]

    assert [page.status_code for page in pages] == [200, 200]


def test_search_lists_project_once_with_matching_option_letters(sign_in, alice, project):
    web = sign_in(alice)

    ((_, everywhere),) = web.get("/search/", {"q": "CZ1"}).context["terms"]
    ((_, in_b),) = web.get("/search/", {"q": "HV02"}).context["terms"]

    assert ([e.letter for e in everywhere], [e.letter for e in in_b]) == (["A", "B"], ["B"])
    assert web.get("/search/", {"q": "Harbour"}).context["plans"] == [project["A"]]


def test_recycle_bin_lists_project_once_and_restores_all_options(sign_in, alice, team, project):
    web = sign_in(alice)
    web.post(reverse("plan-delete", args=[project["B"].code]))

    ((row, _),) = web.get(reverse("team-recycle-bin", args=[team.pk])).context["plans"]
    assert row == project["A"]
    assert web.get(reverse("team", args=[team.pk])).context["binned_count"] == 1

    web.post(reverse("team-recycle-bin-restore", args=[team.pk, row.code]))
    assert web.get(reverse("team", args=[team.pk])).context["plan_count"] == 1
    assert PlanRow.objects.filter(deleted_at=None).count() == 2


def test_client_link_is_managed_from_any_option_but_not_by_its_guests(
    sign_in, alice, mallory, project
):
    accept(release(project["A"], alice), alice, "B")
    link, code = project["A"].links.get(), project["B"].code
    page = reverse("plan-access", args=[code])
    revoke = reverse("plan-access-link-revoke", args=[code, link.pk])

    Guest.objects.create(plan=project["B"], user=mallory, role="editor")
    web = sign_in(mallory)
    assert (web.get(page).context["links"], web.post(revoke).status_code) == ([], 404)

    web = sign_in(alice)
    assert web.get(page).context["links"] == [link]
    assert web.post(revoke).url == page
    assert project["A"].links.get().ended_at


def test_share_page_covers_all_options_for_members_but_not_for_guests(
    sign_in, team, alice, bob, mallory, project
):
    other, code = project["A"], project["B"].code
    link, _ = sharing.create_link(row=other, by=alice, label="Auditor", days=7)
    guest = Guest.objects.create(plan=other, user=bob)
    teams.invite(team=team, plan=other, email="jo@example.org", role="viewer", by=alice)
    Guest.objects.create(plan=project["B"], user=mallory, role="editor")
    page = reverse("plan-access", args=[code])
    details = ("Auditor", bob.email, "jo@example.org", "option A")
    actions = (
        reverse("plan-access-link-revoke", args=[code, link.pk]),
        reverse("plan-access-guest-remove", args=[code, guest.pk]),
        reverse("plan-access-guest-withdraw", args=[code, other.invitations.get().pk]),
    )

    for user, is_shown, status in ((mallory, False, 404), (alice, True, 302)):
        web = sign_in(user)
        text = web.get(page).text
        assert {each in text for each in details} == {is_shown}
        assert {web.post(each).status_code for each in actions} == {status}
    assert not other.guests.exists()


def test_link_to_the_proposal_can_be_created_from_any_option(sign_in, alice, project):
    release(project["A"], alice)
    data = {"label": "Client", "days": 7, "shows": "proposal", "shown": "newest"}

    sign_in(alice).post(reverse("plan-access-links", args=[project["B"].code]), data)

    assert project["A"].links.get().shows == "proposal"


@pytest.mark.parametrize("route", ["plan-documents-make", "plan-documents-print"])
def test_chapters_of_an_option_that_was_not_chosen_cannot_be_changed(
    sign_in, alice, mallory, project, route
):
    accept(release(project["A"], alice), alice, "A")
    Guest.objects.create(plan=project["B"], user=mallory, role="editor")

    answer = sign_in(mallory).post(reverse(route, args=[project["B"].code]), {"chapters": ""})

    assert (answer.status_code, plans_of(project["A"])["B"].left_out) == (404, None)
