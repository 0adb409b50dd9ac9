"""A small model of who may do what. It knows nothing of the product's code."""

from dataclasses import dataclass, field

WRITERS = ("owner", "editor")


@dataclass
class Invitation:
    url: str
    person: str
    role: str
    team: str
    plan: str | None
    by: str


@dataclass
class Owned:
    """A share link to a plan, or a team's webhook."""

    row: object
    place: str
    owner: str
    is_suspended: bool = False
    is_revoked: bool = False


@dataclass
class Model:
    members: dict  # roles by team and person
    team_of: dict  # by plan
    guests: dict = field(default_factory=dict)  # roles by plan and person
    invitations: list = field(default_factory=list)  # only the open ones
    links: list = field(default_factory=list)
    webhooks: list = field(default_factory=list)

    def role(self, person, plan):
        return self.members.get((self.team_of[plan], person)) or self.guests.get((plan, person))

    def owns(self, person, team):
        return self.members.get((team, person)) == "owner"

    def may_take_link(self, person, link):
        """A guest manages only their own links."""
        is_member = (self.team_of[link.place], person) in self.members
        return self.role(person, link.place) in WRITERS and (is_member or link.owner == person)

    def may_take_webhook(self, person, webhook):
        return self.owns(person, webhook.place)

    def is_last_owner(self, person, team):
        owners = [name for (_, name) in self.members if self.owns(name, team)]
        return set(owners) == {person}

    def withdraw(self, **values):
        for invitation in list(self.invitations):
            if all(getattr(invitation, name) == value for name, value in values.items()):
                self.invitations.remove(invitation)

    def set_member(self, person, team, role):
        """Join or change the role, or leave if ``role`` is None."""
        if role is None or (team, person) not in self.members:
            self.withdraw(team=team, person=person)
        if role != "owner":
            self.withdraw(team=team, by=person)
        self.members[team, person] = role
        self._end_guest_roles_of_members()
        if role is None:
            del self.members[team, person]
            for webhook in self.webhooks:
                webhook.is_suspended |= (webhook.place, webhook.owner) == (team, person)
        self._suspend_links()

    def set_guest(self, person, plan, role):
        self.guests[plan, person] = role
        if role is None:
            del self.guests[plan, person]
        self._suspend_links()

    def move(self, plan, team, *, keep_guests, keep_links):
        self.team_of[plan] = team
        for invitation in list(self.invitations):
            if invitation.plan == plan:
                invitation.team = team
                is_member = (team, invitation.person) in self.members
                if is_member or not (keep_guests and self.owns(invitation.by, team)):
                    self.invitations.remove(invitation)
        if not keep_guests:
            self.guests = {key: role for key, role in self.guests.items() if key[0] != plan}
        for link in self.links:
            link.is_revoked |= link.place == plan and not keep_links
        self._end_guest_roles_of_members()
        self._suspend_links()

    def _end_guest_roles_of_members(self):
        for plan, person in list(self.guests):
            if (self.team_of[plan], person) in self.members:
                del self.guests[plan, person]

    def _suspend_links(self):
        for link in self.links:
            link.is_suspended |= self.role(link.owner, link.place) not in WRITERS
