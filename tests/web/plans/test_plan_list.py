"""Tests for what the plan list shows to each person: their own projects and what needs them."""

import re
from dataclasses import replace

import pytest
from django.urls import reverse

from planner.engine.documents.proposal.english.words import money
from planner.engine.offers.prices import total
from planner.engine.schema import Client
from planner.models import ClientReply, Guest, Membership, Plan as PlanRow, Project, Team
from planner.services import approval, comments
from planner.services.background.comment_notifications import choose_frequency
from planner.services.clients.client_choice import ClientChange
from planner.services.links import sharing
from planner.services.links.client_replies import NewReply, save_reply
from planner.services.offers.drafts import draft
from planner.services.offers.storing import current_offer, read_offer, save_offer
from planner.services.offers.value import OfferValue
from planner.services.plans.saving import create_plan, save_plan
from planner.services.projects.stages import enter_stage
from planner.web.plans import plan_lines
from tests.support.builders import a_plan, example
from tests.support.projects import a_bare_project, a_project, accept, release

pytestmark = pytest.mark.django_db


@pytest.fixture
def row(team, alice):
    return create_plan(team=team, plan=a_plan(title="Harbour"), by=alice)


@pytest.fixture
def groups(sign_in):
    """Return a function that maps the headings of a user's plan list to the plan titles."""

    def read(user):
        shown = sign_in(user).get(reverse("plans")).context["groups"]
        return {title: [each.row.title for each in lines] for title, _, lines in shown}

    return read


@pytest.fixture
def inbox(sign_in):
    """Return a function that lists the headlines of what is waiting for a user."""

    def read(user):
        page = sign_in(user).get(reverse("plans")).text
        section = "".join(re.findall(r'<section class="inbox".*?</section>', page, re.DOTALL))
        return re.findall(r"<a [^>]*>([^<]+)", section)

    return read


def ask(row, by):
    link, _ = sharing.create_link(row=row, by=by, label="Client", days=9, shows="proposal")
    new = NewReply(kind="question", name="Jane Doe", role="CFO", text="Is delivery included?")
    save_reply(link=link, release=release(row, by), new=new, page="")


# Project owners


def test_only_own_projects_require_action(groups, row, team, alice, bob):
    assert groups(bob) == {"Other projects": ["Harbour"]}

    create_plan(team=team, plan=a_plan(title="Depot"), by=bob)

    assert groups(bob) == {"Action required": ["Depot"], "Other projects": ["Harbour"]}
    assert groups(alice) == {"Action required": ["Harbour"], "Other projects": ["Depot"]}


def test_changing_owner_in_any_option_hands_over_the_project(groups, sign_in, team, alice, bob):
    project = a_bare_project(team, alice)

    page = sign_in(bob).post(
        reverse("plan-access-owner", args=[project["B"].code]), {"owner": bob.pk}, follow=True
    )

    assert f'<option value="{bob.pk}" selected>' in page.text
    assert (groups(bob), groups(alice)) == (
        {"Action required": ["Harbour"]},
        {"Other projects": ["Harbour"]},
    )
    assert team.events.filter(words="made Bob the project owner").count() == 1


def test_overview_names_owner_instead_of_asking_colleagues_to_act(sign_in, team, alice, bob):
    url = reverse("plan", args=[a_bare_project(team, alice)["B"].code])

    assert "Waiting on" not in sign_in(alice).get(url).text
    assert "Waiting on Alice since" in sign_in(bob).get(url).text


@pytest.mark.parametrize("who", ["viewer", "guest", "nobody"])
def test_only_members_who_may_edit_can_become_owner(web, row, alice, bob, mallory, who):
    Membership.objects.filter(user=bob).update(role="viewer")
    Guest.objects.create(plan=row, user=mallory, role="editor")
    chosen = {"viewer": bob.pk, "guest": mallory.pk, "nobody": "x"}[who]

    page = web.post(reverse("plan-access-owner", args=[row.code]), {"owner": chosen}, follow=True)

    assert "Select a team member who can edit plans." in page.text
    assert PlanRow.objects.get().project.owner == alice


@pytest.mark.parametrize("change", ["removed", "viewer", "deactivated", "deleted"])
def test_project_without_owner_falls_to_team_owners(groups, sign_in, team, alice, bob, change):
    create_plan(team=team, plan=a_plan(title="Depot"), by=bob)
    membership = Membership.objects.filter(user=bob)
    bob.is_active = False
    {
        "removed": membership.delete,
        "viewer": lambda: membership.update(role="viewer"),
        "deactivated": bob.save,
        "deleted": bob.delete,
    }[change]()

    assert groups(alice) == {"Action required": ["Depot"]}
    assert "Unassigned" in sign_in(alice).get(reverse("plans")).text


def test_removing_member_hands_their_projects_to_successor(web, team, alice, bob):
    create_plan(team=team, plan=a_plan(), by=bob)
    member = Membership.objects.get(user=bob)
    assert "Hand over 1 project to" in web.get(reverse("team", args=[team.pk])).text

    web.post(reverse("team-remove", args=[team.pk, member.pk]), {"heir": alice.pk})

    assert PlanRow.objects.get().project.owner == alice


def test_demoting_project_owner_warns_that_projects_are_unassigned(web, team, bob):
    create_plan(team=team, plan=a_plan(), by=bob)
    url = reverse("team-role", args=[team.pk, Membership.objects.get(user=bob).pk])

    assert "Bob can no longer own 1 project" in web.post(url, {"role": "viewer"}, follow=True).text


@pytest.mark.parametrize(("role", "owner"), [("editor", "Bob"), ("viewer", "Alice")])
def test_moved_project_keeps_owner_only_if_they_can_edit_it(web, team, alice, bob, role, owner):
    row = create_plan(team=team, plan=a_plan(), by=bob)
    other = Team.objects.create(name="Other")
    Membership.objects.create(team=other, user=alice, role="owner")
    Membership.objects.create(team=other, user=bob, role=role)

    web.post(reverse("plan-access-move", args=[row.code]), {"to": other.pk})

    assert PlanRow.objects.get(team=other).project.owner.name == owner


# Mentions, approval requests and client questions


def test_mention_is_listed_until_its_thread_is_opened(inbox, sign_in, row, alice, bob):
    choose_frequency(user=bob, choice="never")
    thread = comments.start_thread(row=row, text="@Bob, is VLAN 20 free?", by=alice)

    assert (inbox(bob), inbox(alice)) == (["Alice mentioned you"], [])
    page = sign_in(bob).get(reverse("plans")).text
    assert "is VLAN 20 free?" in page
    url = reverse("plan-comments", args=[row.code])
    assert f'href="{url}#c-{thread.pk}"' in page

    sign_in(alice).get(url)
    assert inbox(bob) == ["Alice mentioned you"]
    sign_in(bob).get(url)
    assert inbox(bob) == []


def test_mention_in_old_thread_is_on_first_page_of_comments(sign_in, row, alice, bob, monkeypatch):
    monkeypatch.setattr("planner.web.project.comments.THREADS_PER_PAGE", 1)
    old = comments.start_thread(row=row, text="Old", by=alice)
    comments.start_thread(row=row, text="New", by=alice)
    comments.reply(thread=old, text="@Bob?", by=alice)

    assert f'id="c-{old.pk}"' in sign_in(bob).get(reverse("plan-comments", args=[row.code])).text


def test_mention_follows_edits_replies_and_deletion(inbox, row, alice, bob):
    comment = comments.start_thread(row=row, text="Who knows?", by=alice)
    for text, count in (("@Bob knows", 1), ("@Bob knows it", 1), ("Nobody", 0), ("@Bob", 1)):
        comments.edit_comment(comment=comment, text=text, by=alice)
        assert len(inbox(bob)) == count

    comments.reply(thread=comment, text="Yes, says @Bob", by=bob)
    assert inbox(bob) == []

    comments.delete_comment(comment=comments.reply(thread=comment, text="@Bob", by=alice), by=alice)
    assert inbox(bob) == []


def test_mention_is_hidden_from_people_who_may_no_longer_read_it(inbox, row, team, alice, bob):
    comments.start_thread(row=row, text="@Bob, our margin is thin.", by=alice)
    Membership.objects.filter(user=bob).delete()
    assert inbox(bob) == []

    Guest.objects.create(plan=row, user=bob, role="reviewer")
    assert inbox(bob) == []

    comments.start_thread(row=row, text="Welcome, @Bob.", by=alice)
    assert inbox(bob) == ["Alice mentioned you"]


def test_guest_does_not_see_mention_from_time_of_former_client(inbox, team, alice, mallory):
    plan = a_plan(client=Client(name="Contoso"))
    row = create_plan(team=team, plan=plan, by=alice)
    Guest.objects.create(plan=row, user=mallory, role="reviewer")
    comments.start_thread(row=row, text=f"@{mallory.email} Contoso pays late.", by=alice)
    assert len(inbox(mallory)) == 1

    other = replace(plan, client=Client(name="Fabrikam"))
    save_plan(row=row, plan=other, version=1, by=alice, client_change=ClientChange.DIFFERENT)
    Guest.objects.update(former_client="")

    assert inbox(mallory) == []


def test_approval_request_is_listed_for_its_reviewer(inbox, row, alice, bob):
    Membership.objects.filter(user=bob).update(role="reviewer")
    approval.request_review(row=row, by=alice, reviewers=[bob])

    assert (inbox(bob), inbox(alice)) == (["Alice requested your approval"], [])


def test_client_question_is_listed_for_owner_and_sender_until_read(inbox, team, alice, bob):
    ask(a_bare_project(team, alice)["A"], alice)
    asked = ["Jane Doe (CFO) asked a question"]
    assert (inbox(alice), inbox(bob)) == (asked, [])

    Project.objects.update(owner=bob)
    assert (inbox(alice), inbox(bob)) == (asked, asked)

    ClientReply.objects.update(read_at=ClientReply.objects.get().at)
    assert (inbox(alice), inbox(bob)) == ([], [])


def test_query_count_does_not_grow_with_what_is_waiting(
    web, team, alice, bob, django_assert_num_queries, django_assert_max_num_queries
):
    def add_project():
        row = a_bare_project(team, bob)["A"]
        ask(row, alice)
        comments.start_thread(row=row, text="@Alice", by=bob)
        approval.request_review(row=row, by=bob, reviewers=[alice])
        return web.get(reverse("plans"))  # caches the values that the list shows

    add_project()
    with django_assert_max_num_queries(15) as queries:
        web.get(reverse("plans"))
    number = len(queries)

    assert len(add_project().context["inbox"]) == 6
    with django_assert_num_queries(number):
        web.get(reverse("plans"))


# The accepted design and its price


def test_accepted_project_is_listed_with_accepted_design(web, team, alice):
    project = a_bare_project(team, alice)
    design = replace(example("s2d-4node-2022"), client=project["B"].document.client)
    save_plan(row=project["B"], plan=design, version=project["B"].version, by=alice)
    accept(release(project["A"], alice), alice, "B")

    page = web.get(reverse("plans")).text

    assert "4 nodes, Storage Spaces Direct, option B" in page
    assert f'href="{reverse("plan", args=[project["B"].code])}"' in page
    assert str(project["A"].code) not in page


@pytest.mark.parametrize("published", [True, False])
def test_price_stays_that_of_accepted_option_when_proposal_is_revised(web, team, alice, published):
    first, second = a_project(team, alice).values()
    stored = current_offer(first)
    offer = draft(first, read_offer(stored), alice).prepared.proposal.offer
    offer = replace(
        offer,
        recommended="A",
        day_rate_cents=100_000,
        prices=tuple(replace(each, unit_price_cents=100_000) for each in offer.prices),
        phases=tuple(replace(each, days={"A": 1, "B": 2}) for each in offer.phases),
    )
    save_offer(stored=stored, offer=offer, version=stored.version, by=alice)
    if published:
        accept(release(first, alice), alice, "B")
        release(first, alice)
    else:
        enter_stage(row=second, stage="ordered", by=alice)

    ((_, _, (line,)),) = web.get(reverse("plans")).context["groups"]

    assert line.price == money(total(offer, "B"), None) != money(total(offer, "A"), None)


@pytest.mark.parametrize(
    ("cents", "shown"),
    [((100_000, 250_050), ["2,500.50", "1,000.00"]), ((100_000, 250_000), ["2,500", "1,000"])],
)
def test_prices_in_column_have_same_number_of_decimals(web, team, alice, monkeypatch, cents, shown):
    prices = {create_plan(team=team, plan=a_plan(), by=alice).pk: each for each in cents}
    monkeypatch.setattr(
        plan_lines, "listed_value", lambda e, _: (OfferValue("", prices[e.pk], "EUR"), False)
    )

    ((_, _, lines),) = web.get(reverse("plans")).context["groups"]

    assert [each.price for each in lines] == shown
