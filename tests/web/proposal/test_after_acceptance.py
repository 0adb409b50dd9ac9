"""Tests for what the pages of published versions say once the client has accepted."""

from django.urls import reverse

from planner.services.links.proposal_links import proposal_for_link
from planner.services.links.sharing import create_link
from planner.services.offers.accepted import accepted_order
from planner.services.releases import withdraw_release
from tests.support.pages import texts
from tests.support.projects import a_bare_project, accept, plans_of, release


def test_versions_page_no_longer_invites_the_client_to_accept(sign_in, alice, project):
    accept(release(project["A"], alice), alice, "B")

    page = sign_in(alice).get(reverse("plan-proposal-send", args=[project["B"].code]))

    assert texts(page, "//h1") == ["Nordsee Logistics has accepted"]
    assert "gets one link" not in page.text


def test_withdrawal_warns_that_it_ends_the_accepted_order(sign_in, team, alice):
    web, row = sign_in(alice), a_bare_project(team, alice)["A"]
    released, url = release(row, alice), f"/plans/{row.code}/proposal/send/1/withdraw/"
    assert "their order ends" not in web.get(url).text
    accept(released, alice, "B")
    assert accepted_order(plans_of(row)["A"])

    assert "their order ends" in web.get(url).text
    web.post(url, {"because": "Wrong prices"})

    first = plans_of(row)["A"]
    assert (first.project.accepted, accepted_order(first)) == (None, None)


def test_link_returns_to_the_earlier_version_when_the_newest_is_withdrawn(team, alice):
    row = a_bare_project(team, alice)["A"]
    first, second = release(row, alice), release(row, alice)
    shown = {"shows": "proposal", "follows_releases": True}
    link, _ = create_link(row=row, by=alice, label="Client", days=30, **shown)

    withdraw_release(release=second, by=alice, because="The price is wrong.")

    assert proposal_for_link(link) == first
