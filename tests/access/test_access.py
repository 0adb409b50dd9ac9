"""Tests of which roles may use which routes, and of the responses to users without access.

The expected permissions are listed in ``tests.support.policy``. A route that is missing there fails
these tests.
"""

import pytest
from django.urls import get_resolver

from planner import models
from planner.services.plans.saving import create_plan
from tests.support import world
from tests.support.builders import a_node, a_plan
from tests.support.matrix import (
    closest_refusals,
    other_rights,
    other_standing,
    sample,
    select_cells,
    wrong_among,
)
from tests.support.pages import markup
from tests.support.policy import DOORS, ROUTES

pytestmark = [pytest.mark.django_db, pytest.mark.everyday]


@pytest.fixture(scope="module")
def there(django_db_setup, django_db_blocker):
    with django_db_blocker.unblock(), world.undone():
        built = world.build()
        world.store_statuses(built.ours.team, built.theirs.team)
        yield built


@pytest.fixture
def alice(there):
    return there.ours.owner


@pytest.fixture
def team(there):
    return there.ours.team


def by_plan(cells):
    """Put the requests for each plan together, because a process caches only a few plans."""
    return sorted(cells, key=lambda cell: (cell.actor.name, cell.ownership))


def test_permission_table_lists_every_named_route():
    names = {name for name in get_resolver().reverse_dict if isinstance(name, str)}

    assert names == set(ROUTES)


def test_role_permissions_match_access_policy():
    assert other_rights() == {}


def test_every_route_refuses_weaker_roles_and_a_sample_enforces_permission_matrix(there):
    routes = list(ROUTES)[::12]
    picked = [cell for turn, route in enumerate(routes) for cell in sample(route, turn)]
    picked += [cell for route in ROUTES for cell in closest_refusals(route)]

    assert other_standing(there) == []
    assert "\n".join(wrong_among(there, by_plan(picked))) == ""
    assert {cell.actor for cell in picked} == set(world.ACTORS)
    assert {cell.ownership for cell in picked} == set(world.OWNERSHIPS)


@pytest.mark.very_slow
def test_all_routes_enforce_permission_matrix(there):
    picked = [cell for route in ROUTES for cell in select_cells(route)]

    assert "\n".join(wrong_among(there, by_plan(picked))) == ""


@pytest.fixture
def address(alice, team):
    row = create_plan(team=team, plan=a_plan(a_node()), by=alice)
    return lambda name: world.address(name, row)


def test_viewer_post_gets_404_with_read_only_message(address, bob, team, sign_in):
    models.Membership.objects.filter(user=bob).update(role="viewer")

    page = sign_in(bob).post(address("plan-servers"), {"version": 1})

    assert page.status_code == 404
    assert "You have read-only access to this plan." in page.text
    assert f'<a href="{address("plan")}">Open the plan</a>' in markup(page)


def test_refused_form_input_is_restored_once_user_is_editor_again(address, bob, team, sign_in):
    roles, web = models.Membership.objects.filter(user=bob), sign_in(bob)
    roles.update(role="viewer")
    page = f"{address('plan')}requirements/engagement/"
    kept = web.post(page, {"version": 1, "client-contact": "Kept"}).context["kept"]

    while_a_viewer = web.get(kept)
    roles.update(role="editor")

    assert 'value="Kept"' not in while_a_viewer.text
    assert 'value="Kept"' in web.get(kept).text


@pytest.mark.parametrize(
    ("name", "headers"), [("plan-delete", {}), ("plan-servers", {"HX-Request": "true"})]
)
def test_refused_delete_or_htmx_post_stores_no_form_input(
    address, bob, team, sign_in, name, headers
):
    models.Membership.objects.filter(user=bob).update(role="viewer")

    page = sign_in(bob).post(address(name), {"version": 1}, headers=headers)

    assert page.context["kept"] == ""


def test_non_member_post_gets_generic_404_page(address, bob, team, sign_in):
    models.Membership.objects.filter(user=bob).delete()

    page = sign_in(bob).post(address("plan-servers"), {"version": 1})

    assert page.status_code == 404
    assert "This page does not exist" in page.text


def is_text(kind):
    return kind.startswith("text/") or "xml;" in f"{kind};"


def test_every_route_sends_security_headers(there):
    """Every route sends the security headers, whatever its status code or content type."""
    owner = next(each for each in world.ACTORS if each.name == "owner")
    wrong, files = [], set()
    for route, row in ROUTES.items():
        headers = there.ask(owner, "GET", there.address(route, owner, "own")).headers
        files |= {route} if "Content-Disposition" in headers else set()
        policy = headers.get("Content-Security-Policy", "")
        found = (
            "default-src 'none'" in policy and "unsafe" not in policy,
            headers.get("X-Content-Type-Options") == "nosniff",
            headers.get("X-Frame-Options") == "DENY",
            headers.get("Referrer-Policy") in ("same-origin", "no-referrer"),
            row.below != "plan" or "no-store" in headers.get("Cache-Control", ""),
            not is_text(kind := headers.get("Content-Type", "")) or "; charset=" in kind,
        )
        if not all(found):
            wrong.append((route, found))

    assert wrong == []
    assert files <= set(DOORS), "a file has no row in DOORS"
