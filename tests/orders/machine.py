"""A state machine with one rule for each event that can reach an order.

A rule asks the model whether its action is allowed. If it is, the action must succeed. If not, it
is sometimes tried anyway, as from a page that has stayed open, and must then change no row.
"""

import datetime
from dataclasses import replace

from django.core.cache import cache
from django.db import transaction
from hypothesis import strategies as st
from hypothesis.stateful import RuleBasedStateMachine, initialize, invariant, precondition, rule

from planner.engine.offers import offer_json
from planner.models import ClientReply, Event, NewDates, Order, Plan as PlanRow, Project, Release
from planner.services.clients.client_choice import ClientChange
from planner.services.plans.recycle_bin import move_to_recycle_bin, restore_plan
from planner.services.plans.transfer import move_plan
from planner.services.plans.undo import undo_save
from planner.services.projects.history import compute_statuses
from planner.services.projects.orders import update_choice
from tests.orders import deal as deals, pages
from tests.orders.deal import Deal, with_memory
from tests.orders.model import Acceptance, Model, Version
from tests.support.jobs import complete_steps
from tests.support.projects import current_status, save

KINDS = {
    "options": lambda team, by: deals.two_options(team, by, nodes=(2, 3)),
    "change": deals.change,
    "assessment": deals.assessment,
    "clusters": deals.two_clusters,
}
MAX_OPTIONS = 3
PICKS = st.integers(0, 5)  # selects among the options or the versions
STALE = st.sampled_from([False, False, True])  # whether to try an action that is not allowed
READ = "read all pages"
CHANGE_CLIENT = "change the client and undo that"
BLOCK = "block the chosen design and undo that"
MARKS = ("ordered_at", "in_operation_at", "closed_at")
CHOICE = ("chosen", "accepted", "accepted_at")


def stored_rows():
    return [
        list(Order.objects.values()),
        list(Project.objects.order_by("pk").values(*MARKS, *CHOICE)),
        list(PlanRow.objects.order_by("pk").values("version", "completed_in")),
        list(Release.objects.values("number", "withdrawn_at")),
        [ClientReply.objects.count(), NewDates.objects.count()],
        Event.objects.filter(kind__startswith="plan.").count(),
    ]


class OrderMachine(RuleBasedStateMachine):
    """``projects`` has a stored project of each kind, and each sequence is rolled back."""

    def __init__(self, projects, user, teams, clock, counts):
        super().__init__()
        self.projects, self.user, self.teams = projects, user, teams
        self.clock, self.counts = clock, counts
        self.model, self.versions, self.delays = Model(), [], 0
        self.has_changed = self.has_later_project = self.has_outdated_link = False
        self.steps = []  # the names of the actions that were allowed
        self.transaction = transaction.atomic()
        self.transaction.__enter__()

    @initialize(
        kind=st.sampled_from([*KINDS, "options"]),
        stage=st.sampled_from(["ordered", "accepted", "draft"]),
        pick=PICKS,
        is_online=st.booleans(),
    )
    def start(self, kind, stage, pick, is_online):
        """Most projects start with an order, since most events are about one."""
        cache.clear()
        self.deal = Deal(self.projects[kind], self.user)
        self.is_running = kind in ("change", "assessment")
        self.is_assessment, self.has_clusters = kind == "assessment", kind == "clusters"
        self.keys = ["A", "B"] if kind in ("options", "change") else ["A"]
        self.counts["sequences"] += 1
        if stage == "ordered" and not self.is_assessment:
            self.mark_as_ordered(pick, is_stale=False)
        elif stage != "draft":
            self.publish()
            self.accept(pick, has_ups=True, is_online=is_online, is_stale=False)

    def teardown(self):
        transaction.set_rollback(True)
        self.transaction.__exit__(None, None, None)

    @property
    def is_completed(self):
        return self.is_running and "operation" in self.model.marks

    @property
    def has_news(self):
        """Publishing is slow, so an unanswered version is replaced only once."""
        model = self.model
        return not model.open or model.open.is_declined or model.is_closed or len(self.versions) < 2

    def attempt(self, name, action, *, is_allowed, is_stale=False):
        """Run an action unless it is needless, and return whether the model must follow it."""
        if not (is_allowed or is_stale):
            return False
        self.clock.shift(datetime.timedelta(minutes=2))  # stays within the rate limits
        before = stored_rows()
        action()
        assert (stored_rows() != before) == bool(is_allowed), f"{name} in {self.model}"
        self.counts[name if is_allowed else f"{name} (refused)"] += 1
        self.steps += [name] if is_allowed else []
        self.has_changed = True
        return is_allowed

    def pick(self, number):
        """Prefer the chosen option, because most actions on the others are refused."""
        if self.model.chosen and number > 1:
            return self.model.chosen
        return self.keys[number % len(self.keys)]

    @precondition(lambda self: not self.is_completed and self.has_news)
    @rule()
    def publish(self):
        model, number = self.model, len(self.versions) + 1
        name = "publish a revision" if model.order or model.marks else "publish"
        self.deal.price(day_rate=1000 + 10 * number)
        self.attempt(name, self.deal.publish, is_allowed=True)
        keys = offer_json.loads(self.deal.version(number).document).keys
        assert list(keys) == ([model.marked] if model.marked else self.keys)
        model.open = Version(number, {key: self.deal.total(number, key) for key in keys})
        model.is_closed = self.has_outdated_link = False
        self.versions.append(model.open)

    @precondition(lambda self: self.versions and not self.has_outdated_link)
    @rule(pick=PICKS, has_ups=st.booleans(), is_online=st.booleans(), is_stale=STALE)
    def accept(self, pick, has_ups, is_online, is_stale):
        model, version = self.model, self.versions[-1]
        key = self.pick(pick) if len(version.totals) > 1 else next(iter(version.totals))
        if key not in version.totals:
            return
        is_allowed = model.allows_acceptance(key) and not self.is_completed
        accept = self.deal.accept if is_online else self.deal.sign
        if self.attempt(
            "accept online" if is_online else "accept on paper",
            lambda: accept(version.number, key, ups=has_ups),
            is_allowed=is_allowed and (is_online or not model.is_closed),
            is_stale=is_stale,
        ):
            acceptance = Acceptance(version, key, has_ups, is_online, bool(model.marks))
            model.acceptances.append(acceptance)
            model.open, model.is_closed = None, False

    @precondition(lambda self: self.versions and not self.has_outdated_link)
    @rule(is_stale=STALE)
    def decline(self, is_stale):
        model = self.model
        if self.attempt(
            "decline a revision" if model.order else "decline",
            lambda: self.deal.decline(self.versions[-1].number),
            is_allowed=bool(model.open) and not self.is_completed,
            is_stale=is_stale,
        ):
            model.open.is_declined, model.is_closed = True, False

    @precondition(lambda self: self.versions)
    @rule(pick=PICKS, is_stale=STALE)
    def withdraw(self, pick, is_stale):
        model, version = self.model, self.versions[-1 - pick % len(self.versions)]
        is_ordered = model.order and model.order.version is version
        if self.attempt(
            "withdraw the order" if is_ordered else "withdraw another version",
            lambda: self.deal.withdraw(version.number),
            is_allowed=not version.is_withdrawn and model.allows_ending(version),
            is_stale=is_stale,
        ):
            version.is_withdrawn = True
            model.end(version)
            model.open = None if model.open is version else model.open

    def mark(self, stage, pick, is_stale, action):
        model, key = self.model, self.pick(pick)
        is_allowed = model.allows_mark(stage, key)
        name = f"mark as {stage.replace('operation', 'in operation')}"
        if self.attempt(name, lambda: action(key), is_allowed=is_allowed, is_stale=is_stale):
            if model.order and not model.marks:
                for acceptance in model.acceptances:
                    acceptance.follows_mark = False
            model.marks[stage] = key

    @precondition(lambda self: not self.is_assessment)
    @rule(pick=PICKS, is_stale=STALE)
    def mark_as_ordered(self, pick, is_stale):
        self.mark("ordered", pick, is_stale, self.deal.mark_ordered)

    # A first proposal would end the operation of a cluster that was built without one.
    @precondition(lambda self: not self.is_assessment and (self.versions or self.is_running))
    @rule(pick=PICKS, is_stale=STALE)
    def mark_as_in_operation(self, pick, is_stale):
        self.mark("operation", pick, is_stale, self.deal.go_live)

    @rule(stage=st.sampled_from(["accepted", "ordered", "operation"]), is_stale=STALE)
    def undo(self, stage, is_stale):
        model = self.model
        if stage == "operation" and self.is_running and not self.is_completed:
            return  # History has no such revision to undo.
        is_allowed = model.allows_undo(stage) or (stage == "operation" and self.is_completed)
        if is_allowed and stage == "accepted":
            is_allowed = model.allows_ending(model.order.version)
        if not self.attempt(
            f"undo {stage}",
            lambda: self.deal.undo(stage, model.chosen or ""),
            is_allowed=is_allowed,
            is_stale=is_stale,
        ):
            return
        if stage == "accepted":
            version = model.acceptances.pop().version
            model.open = version if version is self.versions[-1] else model.open
        else:
            del model.marks[stage]

    @precondition(lambda self: self.model.order and not self.is_assessment)
    @rule(is_stale=STALE)
    def publish_new_dates(self, is_stale):
        model = self.model
        self.delays += 1
        is_allowed = not (model.is_closed or "operation" in model.marks)
        weeks = 20 + self.delays
        if self.attempt(
            "publish new dates",
            lambda: self.deal.delay(model.chosen, weeks),
            is_allowed=is_allowed,
            is_stale=is_stale,
        ):
            assert NewDates.objects.first().release.number == model.order.version.number
            if model.open:  # It has the earlier dates.
                model.open.is_withdrawn, model.open = True, None

    @precondition(lambda self: len(self.keys) < MAX_OPTIONS and not self.has_later_project)
    @rule()
    def add_option(self):
        model, deal = self.model, self.deal
        if not self.attempt(
            "plan a change after an assessment" if self.is_assessment else "add an option",
            lambda: deal.person.call("POST", f"plans/{deal.code}/options/"),
            is_allowed=self.is_assessment or not (model.chosen or self.has_clusters),
            is_stale=True,
        ):
            return
        option = deal.first.project.plans.latest("pk")
        save(option, self.user, lambda plan: with_memory(plan, 768))
        if self.is_assessment:
            self.keys, self.is_assessment, self.model = [], False, Model()
            self.has_outdated_link = bool(self.versions)
        self.keys.append(option.letter)
        self.model.is_closed &= not self.is_running

    @precondition(lambda self: self.is_running and self.model.marks and not self.has_later_project)
    @rule()
    def plan_next_change(self):
        """A closed project's work is begun and then called off."""
        deal, model = self.deal, self.model
        if self.is_completed:
            name, answer = "plan the next change", {"planned": "other"}
        elif model.is_closed:
            complete_steps(deal.option(model.chosen), self.user, slice(1))
            name, answer = "call off", {"work": "called-off"}
        else:
            return
        self.attempt(name, lambda: deal.post("plan-change", **answer), is_allowed=True)
        self.has_later_project = True
        assert not deal.later_today().project.orders.exists()

    @rule(closes=st.sampled_from([False, False, True]), is_stale=STALE)
    def close_or_reopen(self, closes, is_stale):
        name = "close" if closes else "reopen"
        is_allowed = self.model.is_closed != closes
        action = lambda: self.deal.post(f"plan-{name}")  # noqa: E731
        if self.attempt(name, action, is_allowed=is_allowed, is_stale=is_stale):
            self.model.is_closed = closes

    @precondition(lambda self: self.model.chosen and not self.is_running)
    @precondition(lambda self: CHANGE_CLIENT not in self.steps[-3:])
    @rule()
    def change_client_and_undo(self):
        def change_and_undo():
            option = save(
                self.deal.option(self.model.chosen),
                self.user,
                lambda plan: replace(plan, client=replace(plan.client, name="Contoso")),
                client_change=ClientChange.DIFFERENT,
            )
            project = self.deal.first.project
            assert (project.chosen, project.accepted) == (None, None)
            assert current_status(option).stage == "draft"
            undo_save(row=option, by=self.user, number=option.version)

        self.attempt(CHANGE_CLIENT, change_and_undo, is_allowed=True)

    @precondition(lambda self: self.model.chosen and not (self.is_running or self.has_clusters))
    @precondition(lambda self: not (self.model.is_closed or "operation" in self.model.marks))
    @precondition(lambda self: BLOCK not in self.steps[-3:])
    @rule()
    def block_design_and_undo(self):
        def block_and_undo():
            key = self.model.chosen
            option = save(self.deal.option(key), self.user, lambda plan: with_memory(plan, 4))
            assert "Blocked" in self.deal.line(key)
            undo_save(row=option, by=self.user, number=option.version)

        self.attempt(BLOCK, block_and_undo, is_allowed=True)

    @precondition(lambda self: self.model.chosen and not self.has_later_project)
    @rule(moves=st.booleans())
    def move_or_delete_and_restore(self, moves):
        def move():
            (other,) = self.teams - {self.deal.first.team}
            move_plan(row=self.deal.first, to=other, by=self.user)

        def delete_and_restore():
            move_to_recycle_bin(row=self.deal.first, by=self.user)
            restore_plan(row=self.deal.first, by=self.user)

        name = "change the team" if moves else "delete and restore"
        self.attempt(name, move if moves else delete_and_restore, is_allowed=True)

    @precondition(lambda self: (self.versions or self.model.marks) and self.steps[-1] != READ)
    @rule()
    def read_pages(self):
        """The pages are slow, so they are read only at some points of a sequence."""
        pages.check_team_pages(self)
        if self.versions and not self.has_outdated_link:
            pages.check_client_page(self)
        pages.check_guest_pages(self)
        self.counts[READ] += 1
        self.steps.append(READ)

    @invariant()
    def records_match_the_model(self):
        if not self.has_changed:
            return
        self.has_changed = False
        self.check_choice()
        self.check_status()
        if self.model.order:
            pages.check_api(self)
        if self.is_running:
            self.check_todays()

    def check_choice(self):
        model, project = self.model, self.deal.first.project
        accepted = model.order.key if model.order and not self.is_assessment else None
        chosen = accepted if self.has_clusters or self.is_assessment else model.chosen
        assert project.chosen == (chosen and self.deal.option(chosen))
        assert project.accepted == (accepted and self.deal.option(accepted))

    def check_status(self):
        first, model = self.deal.first, self.model
        cached = current_status(first)
        before = stored_rows()
        update_choice(first.project_id)
        ((_, fresh),) = compute_statuses([Project.objects.get(pk=first.project_id)])
        assert (stored_rows(), fresh) == (before, cached)
        assert bool(cached.closed_at) == model.is_closed
        stages = {"accepted"} if model.order else set()
        if self.versions or not self.is_assessment:  # A running cluster starts in operation.
            assert cached.dates.keys() & {"accepted", "ordered", "operation"} == {
                *stages,
                *model.marks,
            }

    def check_todays(self):
        deal = self.deal
        source = deal.option(self.model.chosen).document if self.is_completed else None
        expected = (source or deals.running_cluster()).nodes[0].memory_gib
        for today in filter(None, (deal.first, deal.later_today())):
            assert today.document.nodes[0].memory_gib == expected
        assert bool(deal.later_today()) == self.has_later_project
