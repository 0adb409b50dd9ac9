"""Tests for a team's activity log: entries, search, .csv export and redaction of secrets."""

import csv
import io

import pytest

from planner.engine.schema import Client
from planner.models import Event
from planner.services.background.webhooks import create_webhook, remove_webhook
from planner.services.links.link_visits import count_view
from planner.services.links.sharing import create_link
from planner.services.plans.saving import create_plan, save_plan
from planner.services.teams import audit, teams
from planner.services.teams.audit_verification import first_broken_event
from tests.support.builders import a_plan
from tests.web.teams.forms import answers

pytestmark = pytest.mark.everyday


@pytest.fixture
def row(team, alice):
    return create_plan(team=team, plan=a_plan(title="Heart"), by=alice)


def told(page):
    deeds = [each for _, those in page.context["days"] for each in those]
    return [(each.name, each.description, each.plan_title) for each in deeds]


def test_activity_lists_saves_downloads_and_link_views_together(sign_in, team, alice, bob, row):
    save_plan(row=row, plan=a_plan(title="Heart", client=Client(name="Acme")), version=1, by=bob)
    link, _ = create_link(row=row, by=alice, label="Acme", days=30)
    count_view(link)
    sign_in(bob).get(f"/plans/{row.code}/documents/plan.json")

    found = told(sign_in(alice).get(f"/teams/{team.pk}/activity/"))

    assert [(who, text.partition(",")[0], title) for who, text, title in found] == [
        ("Bob", "downloaded \u201cheart-revision-2.json\u201d", "Heart"),
        (
            "Visitor without an account",
            "opened the link “Acme” for the first time that day",
            "Heart",
        ),
        ("Alice", "created the link \u201cAcme\u201d", "Heart"),
        ("Bob", "saved revision 2: Client changed", "Heart"),
        ("Alice", "saved revision 1: Created", "Heart"),
    ]


@pytest.mark.parametrize(
    ("query", "count"), [("alice", 2), ("HEART", 2), ("revision 1", 0), ("team", 1), ("", 3)]
)
def test_activity_search_matches_user_plan_title_and_event_text(
    sign_in, team, alice, bob, row, query, count
):
    audit.record(team=team, kind="plan.binned", text="put it away", by=alice, plan=row)
    audit.record(team=team, kind="member.joined", text="joined the team", by=bob)

    page = sign_in(alice).get(f"/teams/{team.pk}/activity/", {"q": query})

    assert len(told(page)) == count


def test_branding_and_policy_changes_appear_in_activity(sign_in, team, alice):
    web = sign_in(alice)
    policy = web.get(f"/teams/{team.pk}/policy/")

    web.post(f"/teams/{team.pk}/branding/", {"name": "Platform", "accent": ""})
    web.post(f"/teams/{team.pk}/logo/remove/")
    web.post(f"/teams/{team.pk}/policy/", answers(policy, volume_free_percent="20"))

    assert [text for _, text, _ in told(web.get(f"/teams/{team.pk}/activity/"))] == [
        "changed the team policy",
        "removed the document logo",
        "changed the document branding",
    ]


def test_only_owners_see_invited_email_addresses_in_activity(sign_in, team, alice, bob):
    teams.invite(team=team, email="carol@example.org", role="viewer", by=alice)

    pages = [sign_in(who).get(f"/teams/{team.pk}/activity/").text for who in (alice, bob)]

    assert ["carol@example.org" in page for page in pages] == [True, False]


def test_activity_shows_only_webhook_host_and_only_to_owners(sign_in, team, alice, bob, settings):
    """Anyone who knows the full webhook URL can post to its channel."""
    settings.WEBHOOK_HOSTS = frozenset({"hooks.example.com"})
    webhook, _ = create_webhook(team=team, url="https://hooks.example.com/T1/GEHEIM", by=alice)
    remove_webhook(webhook=webhook, by=alice)
    earlier = Event.objects.get(number=1)
    Event.objects.filter(pk=earlier.pk).update(words="added https://hooks.example.com/T1/ALT")

    owner, member = (sign_in(who).get(f"/teams/{team.pk}/activity/").text for who in (alice, bob))

    assert "removed the webhook https://hooks.example.com<" in owner
    assert "GEHEIM" not in owner
    assert "hooks.example.com" not in member


def test_event_text_strips_credentials_path_and_query_from_urls(team, alice):
    text = (
        "withdrew release 1: see https://ann:pw1@wiki.example.com/s/KEY?x=KEY, and “http://a/KEY”"
    )

    event = audit.record(team=team, kind="release.withdrawn", text=text, by=alice)

    assert event.words == ("withdrew release 1: see https://wiki.example.com and “http://a”")


def test_activity_csv_includes_hashes_and_escapes_formulas(sign_in, team, alice, row):
    audit.record(team=team, kind="link.made", text="=1+1", by=alice, plan=row)

    answer = sign_in(alice).get(f"/teams/{team.pk}/activity.csv")

    text = b"".join(answer).decode("utf-8-sig")
    event, save = csv.DictReader(io.StringIO(text))
    assert (event["What"], event["Who"]) == ("'=1+1", "Alice <alice@example.org>")
    assert event["SHA-256"] == Event.objects.get(number=1).sha256
    assert save["SHA-256"] == row.history_sha256
    assert Event.objects.first().words == "downloaded \u201cplatform-activity.csv\u201d"
    assert first_broken_event(team) is None


def test_erased_event_remains_as_placeholder_entry(sign_in, team, alice):
    audit.record(team=team, kind="member.joined", text="joined the team", by=alice)
    audit.erase_events(events=Event.objects.all(), by=alice)

    page = sign_in(alice).get(f"/teams/{team.pk}/activity/")

    assert told(page) == [
        ("Alice", "erased the text of activity entries", ""),
        ("Former member", "(text erased)", ""),
    ]


@pytest.mark.parametrize("more", [0, 3])
def test_activity_page_query_count_is_constant(
    sign_in, team, alice, row, django_assert_num_queries, more
):
    for _ in range(more):
        create_plan(team=team, plan=a_plan(), by=alice)
    web = sign_in(alice)

    with django_assert_num_queries(8):
        web.get(f"/teams/{team.pk}/activity/")
