"""Tests that data that the pages hide from a user does not leak through another entry point.

The entry points are lists, searches, downloads, the API, error responses and the log.
``policy.DOORS`` lists those that are web routes, and ``policy.READS`` says who may read which data.
``test_access`` fails if a download route is missing from ``policy.DOORS``.
"""

import logging
from itertools import product

import pytest
from django.test import override_settings

from planner.web.http.request_log import LineFormatter, NoSecrets, access_log
from tests.support import world
from tests.support.api_doors import api_answers, api_refusals
from tests.support.generated import select_cases
from tests.support.marks import SETTINGS, marked, text_of
from tests.support.policy import DOORS, READS

pytestmark = [pytest.mark.django_db, pytest.mark.everyday]
OWNERSHIPS = ("own", "same team", "other team")
SLOW = pytest.mark.very_slow
ALWAYS = {"owner", "guest viewer", "member of another team"}
# These members read no more than an owner and no less than a viewer.
BETWEEN = [each for each in world.ACTORS if each.name in ("editor", "reviewer")]
ACTORS = select_cases(world.ACTORS, exhaustive_only=BETWEEN)


@pytest.fixture(scope="module")
def there(django_db_setup, django_db_blocker):
    with django_db_blocker.unblock(), world.undone(), override_settings(**SETTINGS):
        built = world.build()
        built.marks = marked(built)
        world.store_statuses(built.ours.team, built.theirs.team)
        yield built


@pytest.fixture
def log():
    """Yield a list that collects the server's log lines, including one for each request."""
    lines, formatter, handler = [], LineFormatter(), logging.Handler()
    handler.addFilter(NoSecrets())
    handler.emit = lambda record: lines.append(formatter.format(record))
    logging.getLogger().addHandler(handler)
    level = access_log.level
    access_log.setLevel(logging.INFO)
    yield lines
    access_log.setLevel(level)
    logging.getLogger().removeHandler(handler)


def behind_doors(there, actor):
    """Yield ``(label, response)`` for each web request through which data could leak.

    ``there`` holds the test data, and ``actor`` is the user who sends the requests. The requests
    are a GET of each route in ``DOORS``, searches for the marker words that were planted in the
    test data, and one invalid POST.
    """
    doors = product(DOORS, OWNERSHIPS)
    labels = {there.address(name, actor, whose): f"{name}, {whose}" for name, whose in doors}
    for url, label in labels.items():
        yield label, there.ask(actor, "GET", url)
    for kind, markers in there.marks.items():
        for name, parameter in (("search", "q"), ("hardware", "q"), ("team-activity", "q")):
            url = there.address(name, actor, "own")
            yield f"{name} for {kind}", there.ask(actor, "GET", url, {parameter: markers[0][:5]})
    yield "wrong request", there.ask(actor, "POST", there.address("plan-servers", actor, "own"))


def by_program(there, actor):
    """Yield ``(label, response)`` for each API request through which data could leak.

    The requests read and write the test data ``there`` with an API token of the user ``actor``.
    Nothing is yielded if ``actor`` has no account.
    """
    if actor.name not in there.users:
        return
    user = there.users[actor.name]
    plans = [there.plan(actor, each) for each in OWNERSHIPS]
    queries = [each[0][:5] for each in there.marks.values()]
    with world.undone():
        yield from api_answers(user, plans, queries=queries)
    for scope in ("read", "write"):
        with world.undone():
            yield from api_refusals(user, plans, scope=scope)


@pytest.mark.sampled(1)
@pytest.mark.parametrize(
    "actor",
    [each if each.name in ALWAYS else pytest.param(each, marks=SLOW) for each in ACTORS],
    ids=lambda actor: actor.name,
)
def test_hidden_data_does_not_leak_through_routes_api_or_log(there, log, actor):
    found, seen = set(), set()
    for door, answer in (*behind_doors(there, actor), *by_program(there, actor)):
        text = text_of(answer)
        assert answer.status_code < 500, door
        for kind, markers in there.marks.items():
            if any(word in text for word in markers):
                (seen if actor.name in READS[kind] else found).add((kind, door))

    assert found == set()
    assert {kind for kind, _ in seen} == {kind for kind, who in READS.items() if actor.name in who}
    assert log
    written = "\n".join(log).casefold()
    assert [w for markers in there.marks.values() for w in markers if w in written] == []
