"""Two people who act at the same moment get one of the two serial outcomes."""

from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from threading import Event
from types import SimpleNamespace

import pytest
from django.db import connection, transaction

from planner.engine.offers import offer_json
from planner.models import Order, Plan as PlanRow
from planner.services.links.client_replies import NewReply, ReplyError, save_reply
from planner.services.links.proposal_links import versions_of
from planner.services.offers.drafts import draft
from planner.services.offers.storing import current_offer, read_offer
from planner.services.projects.orders import OrderError
from planner.services.projects.stages import enter_stage
from planner.services.releases import NotReleasedError, release_proposal, withdraw_release
from tests.support.database_states import wait_until_blocked

pytestmark = [
    pytest.mark.skipif(connection.vendor != "postgresql", reason="SQLite has no row locks"),
    pytest.mark.django_db(transaction=True),
    pytest.mark.everyday,
]


def race(winner, loser):
    """Start ``loser`` while ``winner`` holds its locks, and return the loser's error, if any."""
    is_done = Event()

    def win():
        with closing(connection), transaction.atomic():
            winner()
            is_done.set()
            wait_until_blocked()

    def lose():
        with closing(connection):
            assert is_done.wait(30)
            loser()

    with ThreadPoolExecutor(2) as pool:
        won, lost = pool.submit(win), pool.submit(lose)
    assert won.exception() is None
    return lost.exception()


def actions(deal, number):
    """Prepare each action with what it has read before the race."""
    first, user = deal.first, deal.user
    version, link, stored = deal.version(number), first.links.get(), current_offer(first)
    shown, option_a = draft(first, read_offer(stored), user), deal.option("A")
    reply = NewReply(kind="accepted", name="Jane Doe", option="B")
    own_copy = deal.version(number)
    return SimpleNamespace(
        accept=lambda: save_reply(link=link, release=version, new=reply, page=""),
        withdraw=lambda: withdraw_release(release=own_copy, by=user, because="Wrong"),
        publish=lambda: release_proposal(stored=stored, draft=shown, by=user, printer=None),
        mark_a=lambda: enter_stage(row=option_a, stage="ordered", by=user),
    )


def outcome(deal):
    first = PlanRow.objects.get(code=deal.code)
    ordered, chosen = versions_of(first).ordered, first.project.chosen
    assert first.project.accepted == (ordered and ordered.order.option)
    return ordered and ordered.number, chosen and chosen.letter


@pytest.fixture
def sent(deal):
    return deal.price().publish()


def test_withdrawal_ends_the_order_that_came_just_before(sent):
    do = actions(sent, 1)

    assert race(do.accept, do.withdraw) is None
    assert outcome(sent) == (None, None)
    assert Order.objects.get().ended_at


def test_acceptance_just_after_a_withdrawal_is_refused(sent):
    do = actions(sent, 1)

    assert isinstance(race(do.withdraw, do.accept), ReplyError)
    assert not Order.objects.exists()


def test_version_that_was_printed_before_an_acceptance_is_not_published(sent):
    do = actions(sent, 1)

    assert isinstance(race(do.accept, do.publish), NotReleasedError)
    assert outcome(sent) == (1, "B")
    assert offer_json.loads(sent.publish().version(2).document).replaces_order.version == 1


def test_acceptance_just_after_a_new_version_is_refused(sent):
    do = actions(sent, 1)

    assert isinstance(race(do.publish, do.accept), ReplyError)
    assert outcome(sent) == (None, None)


@pytest.fixture
def revised(sent):
    sent.accept(1, "A")
    return sent.price(day_rate=1100).publish()


def test_mark_just_after_the_acceptance_of_another_option_is_refused(revised):
    do = actions(revised, 2)

    assert isinstance(race(do.accept, do.mark_a), OrderError)
    assert (outcome(revised), revised.first.project.ordered_at) == ((2, "B"), None)


def test_acceptance_just_after_the_mark_of_another_option_is_refused(revised):
    do = actions(revised, 2)

    assert isinstance(race(do.mark_a, do.accept), ReplyError)
    assert outcome(revised) == (1, "A")
    assert not revised.version(2).replies.exists()
