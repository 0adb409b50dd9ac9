"""A stateful test of a project with options: edits, renames, undo, sending and acceptance.

Nothing that a user entered disappears without being announced, open options never differ in
workload without a warning, and no date precedes one that it depends on.
"""

import datetime
from contextlib import contextmanager
from dataclasses import dataclass, replace
from itertools import count, pairwise

import pytest
from django.contrib.messages.storage.base import BaseStorage
from django.db import transaction
from django.template.loader import render_to_string
from django.test import RequestFactory
from django.utils import timezone
from hypothesis import Phase, settings, strategies as st
from hypothesis.stateful import (
    RuleBasedStateMachine,
    invariant,
    precondition,
    rule,
    run_state_machine_as_test,
)

from planner.engine.change_plan import dated_tasks
from planner.engine.core.editing.rename_detection import apply_renames
from planner.engine.core.paths import replace_at
from planner.engine.schema import Client, Cluster, MaintenanceWindow, OwnWork
from planner.models import Guest
from planner.services.clients.client_choice import ClientChange
from planner.services.offers.drafts import draft
from planner.services.offers.options import add_option
from planner.services.offers.storing import current_offer, read_offer, save_offer
from planner.services.plans.saving import save_plan, save_with_others
from planner.services.projects.project_dates import project_dates
from planner.services.projects.project_schedule import project_schedule
from planner.web.parts.grid.undo import message_saved, undo
from planner.web.project.alignment import align, rename
from tests.support.builders import a_vm, a_vm_disk
from tests.support.generated import count_cases
from tests.support.projects import a_bare_project, accept, plans_of, release

START = {
    "client": Client(name="Nordsee Logistics"),
    "cluster": Cluster(name="HVC01"),
    "vms": tuple(
        a_vm(f"Size{n}", count=5, vcpus=n, memory_gib=n, disks=(a_vm_disk(size_gib=100 * n),))
        for n in (2, 4)
    ),
}
INDEXES = st.integers(0, 2)
DAYS = st.sampled_from([-10, 3, 45, 200])
WORKLOAD = ("growth", "vm name", "vm count")


class Inbox(BaseStorage):
    """Holds the messages of a single request."""

    def _get(self):
        return [], True


@dataclass
class Save:
    """A revision of one option, and every option's entered values before and after its save."""

    letter: str
    number: int
    before: dict
    after: dict


def entered_values(plan):
    """Return the values that the rules enter. A VM is identified by its unique number of vCPUs."""
    return {
        ("client",): plan.client.name,
        ("title",): plan.title,
        ("notes",): plan.notes,
        ("growth",): plan.capacity.growth_percent,
        ("cluster",): plan.cluster.name,
        **{("node", index): node.name for index, node in enumerate(plan.nodes)},
        **{("vm name", vm.vcpus): vm.name for vm in plan.vms},
        **{("vm count", vm.vcpus): vm.count for vm in plan.vms},
    }


def differences(before, after):
    return {key for key in before | after if before.get(key) != after.get(key)}


class Project(RuleBasedStateMachine):
    """A team member works on every option, and a guest on option B only."""

    def __init__(self, team, member, guest):
        super().__init__()
        self.savepoint = transaction.savepoint_create()
        self.member, self.guest = member, guest
        self.rows = a_bare_project(team, member, **START, scenario="vmware_migration")
        Guest.objects.create(plan=self.rows["B"], user=guest, role="editor")
        self.numbers = count(10)
        self.saves, self.accepted, self.reference = [], None, None

    def teardown(self):
        transaction.savepoint_rollback(self.savepoint)

    def reload(self):
        self.rows = dict(sorted(plans_of(self.rows["A"]).items()))

    def values(self):
        self.reload()
        return {
            (letter, *key): value
            for letter, row in self.rows.items()
            for key, value in entered_values(row.document).items()
        }

    @property
    def open(self):
        return [self.accepted] if self.accepted else list(self.rows)

    def choose(self, index, as_guest=False):
        """Return an open option and its editor."""
        if as_guest and "B" in self.open:
            return self.rows["B"], self.guest
        return self.rows[self.open[index % len(self.open)]], self.member

    @contextmanager
    def request(self, row, by, may_change, **data):
        """Yield a request, and check that it changes only what the user meant and is told about."""
        request = RequestFactory().post("/", data)
        request.user, request._messages = by, Inbox(request)
        before, versions = self.values(), {key: each.version for key, each in self.rows.items()}
        yield request
        after, told = self.values(), " ".join(map(str, request._messages)).lower()
        for letter, *key in differences(before, after):
            assert may_change(letter, tuple(key), before), f"{key} of {letter} was overwritten"
            assert letter == row.letter or f"option {letter.lower()}" in told, "not announced"
            assert letter in self.open or key == ["client"], "a rejected option changed"
            assert letter == "B" or by == self.member, "a guest changed another option"
        assert by == self.member or not any(f"option {each}" in told for each in "ac")
        changed = [key for key in self.open if self.rows[key].version != versions[key]]
        if changed:
            self.saves.append(Save(changed[-1], self.rows[changed[-1]].version, before, after))

    def save(self, row, by, plan, *, is_shared):
        """Save an edit, and check that it reaches the options that it belongs to."""
        old, new = entered_values(row.document), entered_values(plan)
        meant, before = differences(old, new), self.values()
        reached = self.open if is_shared and by == self.member else [row.letter]

        def may_change(letter, key, _):
            return key in meant and (letter in reached or key == ("client",))

        with self.request(row, by, may_change) as request:
            saved = save_with_others(
                row=row, plan=plan, version=row.version, by=by, client_change=ClientChange.RENAME
            )
            message_saved(request, saved)
        after = self.values()
        for key in differences(old, new):
            name = ("vm name", key[-1])  # a VM that a guest renamed or removed no longer follows
            for letter in reached:
                if not key[0].startswith("vm") or before.get((letter, *name)) == old.get(name):
                    assert after.get((letter, *key)) == new.get(key), "the edit did not arrive"

    @rule(index=INDEXES, as_guest=st.booleans(), what=st.sampled_from(["title", "growth", "notes"]))
    def edit_value(self, index, as_guest, what):
        row, by = self.choose(index, as_guest)
        number = next(self.numbers)
        edit = (("capacity", "growth_percent"), number) if what == "growth" else None
        plan = replace_at(row.document, *(edit or ((what,), f"Text {number}")))
        self.save(row, by, plan, is_shared=what != "notes")

    @rule(
        index=INDEXES,
        as_guest=st.booleans(),
        position=INDEXES,
        what=st.sampled_from(["count", "rename", "add", "remove"]),
    )
    def edit_vm(self, index, as_guest, position, what):
        row, by = self.choose(index, as_guest)
        vms, number = list(row.document.vms), next(self.numbers)
        position %= len(vms)
        if what == "add":
            vms.append(replace(vms[position], name=f"New{number}", vcpus=number))
        elif what == "remove" and len(vms) > 1:
            del vms[position]
        elif what == "rename":
            vms[position] = replace(vms[position], name=f"Renamed{number}")
        else:
            vms[position] = replace(vms[position], count=number)
        self.save(row, by, replace(row.document, vms=tuple(vms)), is_shared=True)

    @rule(index=INDEXES)
    def rename_client(self, index):
        row, by = self.choose(index)
        plan = replace_at(row.document, ("client", "name"), f"Client {next(self.numbers)}")
        self.save(row, by, plan, is_shared=True)

    @rule(index=INDEXES, as_guest=st.booleans(), is_node=st.booleans(), everywhere=st.booleans())
    def rename_cluster_or_node(self, index, as_guest, is_node, everywhere):
        row, by = self.choose(index, as_guest)
        plan, name = row.document, f"NAME{next(self.numbers)}"
        if is_node:
            old = plan.nodes[0].name
            plan = apply_renames(plan, ("nodes",), "nodes", {old: name})
        else:
            old, plan = plan.cluster.name, replace_at(plan, ("cluster", "name"), name)
        self.save(row, by, plan, is_shared=False)

        def has_old_name(letter, key, before):
            return before[letter, *key] == old

        if everywhere:
            with self.request(row, by, has_old_name, version=row.version + 1) as request:
                rename(request, code=row.code)
            assert by == self.guest or old not in (
                value for key, value in self.values().items() if key[0] in self.open
            )

    @precondition(lambda self: self.saves)
    @rule(steps_back=INDEXES)
    def undo_save(self, steps_back):
        save = self.saves[max(0, len(self.saves) - 1 - steps_back)]
        row, touched = self.rows[save.letter], differences(save.before, save.after)
        is_latest = self.values() == save.after and save is self.saves[-1] and not self.accepted
        known = {key[0] for key in save.after}

        def is_from_that_save(letter, key, before):
            of_save = (letter if letter in known else save.letter, *key)
            return of_save in touched and before.get((letter, *key)) == save.after.get(of_save)

        with self.request(row, self.member, is_from_that_save, version=save.number) as request:
            if save.letter in self.open:
                undo(request, code=row.code)
        assert not is_latest or self.values() == save.before, "the undo was incomplete"

    @rule(index=INDEXES, subject=st.sampled_from(["workload", "title"]))
    def align_options(self, index, subject):
        row, by = self.choose(index)
        kinds = WORKLOAD if subject == "workload" else ("title",)

        def is_aligned(letter, key, _):
            return letter != row.letter and key[0] in kinds

        with self.request(row, by, is_aligned, subject=subject) as request:
            align(request, code=row.code)
        assert not self.open_options_differ(kinds)

    @precondition(lambda self: len(self.rows) < 3 and not self.accepted)
    @rule(index=INDEXES)
    def add_third_option(self, index):
        add_option(row=self.choose(index)[0], by=self.member)
        self.reload()

    def change_offer(self, change):
        stored = current_offer(self.rows["A"])
        offer = change(read_offer(stored))
        save_offer(stored=stored, offer=offer, version=stored.version, by=self.member)

    @rule(field=st.sampled_from(["start_on", "valid_until"]), days=DAYS)
    def edit_proposal(self, field, days):
        self.reference = f"Quote {next(self.numbers)}"
        day = timezone.localdate() + datetime.timedelta(days=max(days, 1))
        values = {field: day.isoformat(), "reference": self.reference}
        self.change_offer(lambda offer: replace(offer, **values))

    @rule(index=INDEXES, days=DAYS)
    def set_first_cutover(self, index, days):
        day = timezone.localdate() + datetime.timedelta(days=days)
        row = self.choose(index)[0]
        window = MaintenanceWindow(days=("thursday",), hours=8, first_day=day.isoformat())
        plan = replace(row.document, work=OwnWork(window=window))
        save_plan(row=row, plan=plan, version=row.version, by=self.member)
        self.reload()

    @precondition(lambda self: not self.accepted)
    @rule(accepts=st.none() | INDEXES)
    def send_and_maybe_accept(self, accepts):
        first = self.rows["A"]
        with self.request(first, self.member, lambda *_: False):
            self.change_offer(
                lambda offer: draft(first, offer, self.member).prepared.proposal.offer
            )
            sent = release(first, self.member)
            if accepts is not None:
                self.accepted = self.choose(accepts)[0].letter
                accept(sent, self.member, self.accepted)

    def open_options_differ(self, kinds):
        plans = (entered_values(self.rows[letter].document) for letter in self.open)
        chosen = [{key: each[key] for key in each if key[0] in kinds} for each in plans]
        return any(each != chosen[0] for each in chosen)

    @invariant()
    def proposal_is_kept(self):
        assert read_offer(current_offer(self.rows["A"])).reference == self.reference

    @invariant()
    def differences_have_a_warning(self):
        request = RequestFactory().get("/")
        request.user = self.member
        context = {"row": self.rows[self.open[-1]], "request": request, "csrf_token": "token"}
        page = render_to_string("parts/_option_differences.html", context)
        assert ("different workloads" in page) == self.open_options_differ(WORKLOAD)
        assert ("different titles" in page) == self.open_options_differ(("title",))

    @invariant()
    def dates_follow_what_they_depend_on(self):
        dates = project_schedule(self.rows["A"]).phases
        has_entered_start = read_offer(current_offer(self.rows["A"])).start_on
        if not (has_entered_start or self.accepted):
            assert dates.decide_by < dates.start
        assert dates.start <= dates.phases[0].start
        assert all(a.start <= a.end < b.start for a, b in pairwise(dates.phases))
        for row in map(self.rows.get, self.open):
            change = dated_tasks(row.document, project_dates(row))
            days = [wave.starts_on for wave in change.waves]
            tested = change.find("build_cluster").ends_on
            assert dates.delivery.end < tested <= days[0], "VMs migrate before the cluster is ready"
            assert days == sorted(days)


def check_project(team, alice, mallory, *, examples, steps):
    # Shrinking a failure would take minutes, and the report lists its few steps anyway.
    limits = settings(max_examples=examples, stateful_step_count=steps, phases=[Phase.generate])
    run_state_machine_as_test(lambda: Project(team, alice, mallory), settings=limits)


def test_project_keeps_its_invariants_in_short_sequences(team, alice, mallory):
    check_project(team, alice, mallory, examples=3, steps=6)


@pytest.mark.very_slow
def test_project_keeps_its_invariants(team, alice, mallory):
    check_project(team, alice, mallory, examples=count_cases(140, sample=4), steps=20)
