"""Tests that people can work on the options of one project at the same time."""

from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from dataclasses import replace
from threading import Event

import pytest
from django.db import connection, transaction

from planner.engine.offers.cost_edits import CostEdit
from planner.engine.rules import TeamPolicy
from planner.models import Plan as PlanRow, Project
from planner.services.approval import request_review
from planner.services.links.sharing import create_link, revoke_link
from planner.services.offers.options import add_option
from planner.services.offers.storing import current_offer, read_offer, save_offer
from planner.services.plans.saving import save_plan
from planner.services.projects.history import compute_statuses
from planner.services.teams.company import adopt_company_name
from planner.services.teams.country import adopt_country
from planner.services.teams.members import change_role
from planner.services.teams.team_policy import policy_digest, save_policy
from planner.web.proposal.cost_sheets import save_offer_and_costs
from tests.support.database_states import wait_until_blocked
from tests.support.projects import a_bare_project, a_project, current_status, reloaded

ROUNDS = 6

pytestmark = [
    pytest.mark.skipif(connection.vendor != "postgresql", reason="SQLite has no row locks"),
    pytest.mark.django_db(transaction=True),
    pytest.mark.everyday,
]


def test_concurrent_writes_neither_deadlock_nor_leave_stale_status(team, alice, bob):
    rows = a_bare_project(team, alice)
    actions = (
        lambda row: save_plan(
            row=row, plan=replace(row.document, notes=str(row.version)), version=row.version, by=bob
        ),
        lambda row: request_review(row=row, by=alice, reviewers=[bob]),
        lambda row: revoke_link(link=create_link(row=row, by=bob, label="IT", days=3)[0], by=bob),
        lambda _: change_role(membership=team.memberships.get(user=bob), role="editor", by=alice),
        current_status,
    )

    def repeat(action, letter):
        with closing(connection):
            for _ in range(ROUNDS):
                action(PlanRow.objects.get(letter=letter))

    with ThreadPoolExecutor(len(actions) * len(rows)) as pool:
        runs = [pool.submit(repeat, action, letter) for action in actions for letter in rows]

    assert [run.exception() for run in runs] == [None] * len(runs)
    ((_, recomputed),) = compute_statuses([Project.objects.get()])
    assert current_status(rows["A"]) == recomputed


def save_prices(row, by):
    stored = current_offer(row)
    offer = replace(read_offer(stored), day_rate_cents=99_900)
    save_offer(stored=stored, offer=offer, version=stored.version, by=by)


def save_prices_and_costs(row, by):
    stored = current_offer(row)
    offer = replace(read_offer(stored), day_rate_cents=99_900)
    edit = CostEdit({}, {"markup-hardware": 10}, ())
    save_offer_and_costs(stored=stored, offer=offer, edit=edit, version=stored.version, by=by)


def save_country(row, by):
    adopt_country(row=row, code="DE", by=by)


def save_company_name(row, by):
    adopt_company_name(team=row.team, name="Fabrikam IT", by=by)


def save_team_policy(row, by):
    policy = TeamPolicy(vcpus_per_core_limit=4)
    save_policy(team=row.team, policy=policy, seen=policy_digest(row.team), by=by)


@pytest.mark.parametrize(
    "save", [save_prices, save_prices_and_costs, save_country, save_company_name, save_team_policy]
)
def test_saving_prices_waits_for_a_colleague_who_adds_an_option(team, alice, bob, save):
    row = a_project(team, alice)["A"]
    stored = current_offer(row)
    offer = replace(read_offer(stored), provider=replace(read_offer(stored).provider, name=None))
    save_offer(stored=stored, offer=offer, version=stored.version, by=alice)
    is_locked = Event()

    def add_slowly():
        with closing(connection), transaction.atomic():
            PlanRow.objects.of_project(row).lock()
            is_locked.set()
            wait_until_blocked()
            return add_option(row=row, by=bob)

    def save_meanwhile():
        with closing(connection):
            is_locked.wait()
            save(reloaded(row), alice)

    with ThreadPoolExecutor(2) as pool:
        added, saved = pool.submit(add_slowly), pool.submit(save_meanwhile)

    assert (added.exception(), saved.exception()) == (None, None)
    assert added.result().letter in read_offer(current_offer(row)).keys
