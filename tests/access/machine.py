"""Changes access at random through the pages, and compares every way in with the model."""

import json
from collections import Counter

from django.test import Client

from planner.models import Guest, Membership, Plan as PlanRow, User as Account
from planner.services.accounts.api_tokens import create_token
from planner.services.plans.saving import create_plan
from planner.services.teams.teams import create_team
from tests.access.model import WRITERS, Invitation, Model, Owned
from tests.access.office import User, is_announced, works
from tests.support.builders import a_plan

PEOPLE = ("ann", "ben", "cat", "dan")
MEMBERS = {("north", "ann"): "owner", ("south", "ann"): "owner", ("north", "ben"): "owner"}
GUEST_ROLES = ("editor", "editor", "reviewer", "viewer")
WEIGHTS = {
    "invite": 5,
    "join": 6,
    "change_role": 3,
    "remove": 3,
    "move": 2,
    "create_link": 4,
    "take_link": 2,
    "add_webhook": 1,
    "take_webhook": 1,
}


class AccessMachine:
    def __init__(self, random):
        self.random = random
        self.counts = Counter()  # of the actions that were allowed
        self.model = Model(dict(MEMBERS), {"alpha": "north", "beta": "south"})
        self.sent_invitations = []
        self.users, self.programs = {}, {}
        self.checked_grants = {}  # by person and plan
        for name in PEOPLE:
            account = Account.objects.create_user(f"{name}@example.org", name=name, confirmed=True)
            self.users[name] = User(account)
            _, token = create_token(user=account, name="Own", scope="write", days=9)
            self.programs[name] = Client(headers={"Authorization": f"Bearer {token}"})
        founder = self.users["ann"].account
        self.teams = {name: create_team(name=name, by=founder) for name in ("north", "south")}
        Membership.objects.create(
            team=self.teams["north"], user=self.users["ben"].account, role="owner"
        )
        self.plans = {
            plan: create_plan(team=self.teams[team], plan=a_plan(), by=founder)
            for plan, team in self.model.team_of.items()
        }

    def step(self):
        (action,) = self.random.choices(list(WEIGHTS), list(WEIGHTS.values()))
        if getattr(self, action)():
            self.counts[action] += 1

    def _actor(self, is_allowed):
        """Return somebody who may act, but sometimes anybody, and whether they may."""
        allowed = list(filter(is_allowed, PEOPLE))
        names = allowed if allowed and self.random.random() < 0.85 else PEOPLE
        # Ann founded both teams, so she is the least likely to lose anything later.
        (name,) = self.random.choices(names, [1 if name == "ann" else 5 for name in names])
        return name, name in allowed

    def _owner(self, team):
        return self._actor(lambda name: self.model.owns(name, team))

    def _sharer(self, plan):
        return self._actor(lambda name: self.model.role(name, plan) in WRITERS)

    def _place(self, team, plan):
        return {"plan": self.plans[plan]} if plan else {"team": self.teams[team]}

    def _roles(self, plan):
        return GUEST_ROLES if plan else ("owner", *GUEST_ROLES)

    def _holder(self):
        """Return a member or a guest, with their team and plan. Prefer link owners."""
        holders = [(person, team, None) for team, person in self.model.members]
        holders += [(name, self.model.team_of[plan], plan) for plan, name in self.model.guests]
        owned = (*self.model.links, *self.model.webhooks)
        owners = {item.owner for item in owned if not item.is_suspended} - {"ann"}
        weights = [5 if person in owners else 1 for person, _, _ in holders]
        return self.random.choices(holders, weights)[0]

    def invite(self):
        model, plan = self.model, self.random.choice([None, *self.plans])
        team = model.team_of[plan] if plan else self.random.choice(list(self.teams))
        by, is_allowed = self._owner(team)
        person, role = self.random.choice(PEOPLE[1:]), self.random.choice(self._roles(plan))
        url = self.users[by].invite(self.users[person], role, **self._place(team, plan))
        has_access = (team, person) in model.members or (plan, person) in model.guests
        assert bool(url) is (is_allowed and not has_access)
        if url:
            model.withdraw(person=person, team=team, plan=plan)
            model.invitations.append(Invitation(url, person, role, team, plan, by))
            self.sent_invitations.append(model.invitations[-1])
        return url

    def join(self):
        prefers_open = self.model.invitations and self.random.random() < 0.6
        invitations = self.model.invitations if prefers_open else self.sent_invitations
        if not invitations:
            return False
        invitation = self.random.choice(invitations)
        is_open = invitation in self.model.invitations
        assert self.users[invitation.person].join(invitation.url) is is_open
        if is_open:
            self.model.invitations.remove(invitation)
            self._set_role(invitation.person, invitation.team, invitation.plan, invitation.role)
        return is_open

    def change_role(self):
        person, team, plan = self._holder()
        by, is_allowed = self._owner(team)
        role = self.random.choice(self._roles(plan))
        self.users[by].change_role(self.users[person], role, **self._place(team, plan))
        return is_allowed and self._set_role(person, team, plan, role)

    def remove(self):
        person, team, plan = self._holder()
        by, is_allowed = self._owner(team)
        if by == person and not plan:
            self.users[by].post("team-leave", self.teams[team].pk)
            return self._set_role(person, team, plan, None)
        self.users[by].remove(self.users[person], **self._place(team, plan))
        return is_allowed and self._set_role(person, team, plan, None)

    def _set_role(self, person, team, plan, role):
        if plan:
            self.model.set_guest(person, plan, role)
        elif role != "owner" and self.model.is_last_owner(person, team):
            return False
        else:
            self.model.set_member(person, team, role)
        return True

    def move(self):
        plan = self.random.choice(list(self.plans))
        (team,) = self.teams.keys() - {self.model.team_of[plan]}
        by, is_allowed = self._actor(lambda name: all(self.model.owns(name, t) for t in self.teams))
        kept = {name: self.random.random() < 0.8 for name in ("keep_guests", "keep_links")}
        self.users[by].move(self.plans[plan], self.teams[team], **kept)
        if is_allowed:
            self.model.move(plan, team, **kept)
        return is_allowed

    def create_link(self):
        plan = self.random.choice(list(self.plans))
        by, is_allowed = self._sharer(plan)
        link = self.users[by].create_link(self.plans[plan])
        assert bool(link) is is_allowed
        if link:
            self.model.links.append(Owned(link, plan, by))
        return is_allowed

    def add_webhook(self):
        team = self.random.choice(list(self.teams))
        by, is_allowed = self._owner(team)
        if len(self.model.webhooks) >= 4:
            return False
        webhook = self.users[by].add_webhook(self.teams[team])
        assert bool(webhook) is is_allowed
        if webhook:
            self.model.webhooks.append(Owned(webhook, team, by))
        return is_allowed

    def take_link(self):
        links = [link for link in self.model.links if not link.is_revoked]
        return self._take_over(links, self.model.may_take_link, User.take_link)

    def take_webhook(self):
        return self._take_over(self.model.webhooks, self.model.may_take_webhook, User.take_webhook)

    def _take_over(self, candidates, may_take, take):
        suspended = [owned for owned in candidates if owned.is_suspended]
        if not suspended:
            return False
        owned = self.random.choice(suspended)
        by, is_allowed = self._actor(lambda name: may_take(name, owned))
        take(self.users[by], owned.row)
        if is_allowed:
            owned.owner, owned.is_suspended = by, False
        return is_allowed

    def check(self, *, is_thorough):
        """Compare everybody's list of plans, the webhooks and the links with the model.

        The other ways into a plan are tried for the people whose grants have changed since their
        last try, or for everybody if the check ``is_thorough``.
        """
        lists = {person: self.programs[person].get("/api/plans/").text for person in PEOPLE}
        for plan, row in self.plans.items():
            for person in PEOPLE:
                role, grants = self.model.role(person, plan), self._grants(person, plan)
                assert (str(row.code) in lists[person]) == bool(role), (person, plan)
                if is_thorough or grants != self.checked_grants.get((person, plan)):
                    assert self._reads(person, row) == {bool(role)}, (person, plan)
                    assert self._changes(person, row) == {role in WRITERS}, (person, plan)
                    self.checked_grants[person, plan] = grants
            for webhook in self.model.webhooks:
                hears = webhook.place == self.model.team_of[plan] and not webhook.is_suspended
                assert is_announced(webhook.row, row, self.users["ann"]) is hears, webhook
        for link in self.model.links:
            assert works(link.row) is not (link.is_suspended or link.is_revoked), link

    def _grants(self, person, plan):
        """Return what the model and the database hold that could give a person access to a plan."""
        account = self.users[person].account
        return (
            self.model.role(person, plan),
            [(each.team, each.plan) for each in self.model.invitations if each.person == person],
            PlanRow.objects.get(pk=self.plans[plan].pk).team_id,
            set(Membership.objects.filter(user=account).values_list("team", "role")),
            set(Guest.objects.filter(user=account).values_list("plan", "role")),
        )

    def _reads(self, person, row):
        """Return whether a page, a download and the API show the plan."""
        user = self.users[person]
        responses = (
            user.get("plan-history", row.code),
            user.get("plan-json", row.code),
            self.programs[person].get(f"/api/plans/{row.code}/"),
        )
        assert {response.status_code for response in responses} <= {200, 404}
        return {response.status_code == 200 for response in responses}

    def _changes(self, person, row):
        """Return whether the API changes the plan, and whether a page changes it back."""
        versions = PlanRow.objects.filter(pk=row.pk).values_list("version", flat=True)
        before = versions.get()
        self.programs[person].patch(
            f"/api/plans/{row.code}/",
            json.dumps({"notes": f"Edit {before}"}),
            content_type="application/json",
            headers={"If-Match": f'"{before}"'},
        )
        edited = versions.get()
        self.users[person].post("plan-history-restore", row.code, edited - 1 or 1, version=edited)
        return {edited > before, versions.get() > edited}
