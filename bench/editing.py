"""Simulated users who edit plans, and a check that no saved change was lost.

Every edit writes a unique word and records the value that it replaces. The history of a field must
therefore form a chain, in which each value was written once, by a user who had seen the previous
value.
"""

from __future__ import annotations

import html
import json
import random
import re
import time
import zlib
from collections import Counter
from collections.abc import Callable, Iterable, Iterator
from dataclasses import dataclass, field
from typing import Any
from uuid import UUID

from tests.support.large_plans import plan_of
from tests.support.pages import form_data
from tests.support.service import PATIENCE_S, Browser, NoAnswerError

NODES, VMS = 2, 4
CONFLICT = b'id="conflict"'
CHOICE = re.compile(
    r'name="(choice:[^"]+)"\s+value="theirs"[^>]*>.*?</span>\s+(.*?)\s*</label>', re.DOTALL
)
SEEN = re.compile(r'name="seen" value="(\d+)"')
GIVES_WAY = 0.3  # share of conflicts resolved with the other user's value


@dataclass(frozen=True, slots=True)
class EditedField:
    """A form field that the simulated users edit.

    ``value`` is a function that reads the field's value from the stored JSON of ``section``.
    """

    page: str
    field: str
    section: str
    value: Callable[[dict[str, Any]], str | None]


def _client(name: str) -> Callable[[dict[str, Any]], str | None]:
    return lambda content: content["client"][name]


def _item_getter(part: str, index: int, name: str) -> Callable[[dict[str, Any]], str | None]:
    return lambda content: content[part][index][name]


EDITED_FIELDS = (
    EditedField("requirements/engagement/", "client-reference", "engagement", _client("reference")),
    EditedField("requirements/engagement/", "client-contact", "engagement", _client("contact")),
    EditedField(
        "networks/switches/", "switches-0-model", "networks", _item_getter("switches", 0, "model")
    ),
    EditedField(
        "networks/switches/", "switches-1-model", "networks", _item_getter("switches", 1, "model")
    ),
    EditedField("servers/nodes/", "nodes-0-model", "nodes", _item_getter("nodes", 0, "model")),
    EditedField("servers/nodes/", "nodes-1-model", "nodes", _item_getter("nodes", 1, "model")),
)
NEW_VM = "requirements/vms/new/"
SHARE_OF_VMS = 0.1


@dataclass(slots=True)
class Edit:
    """One simulated edit, which writes a unique word to a form field.

    ``target`` is the field, or None if the edit adds a VM with the word as its name. ``before`` is
    the value that the user saw in the field. ``saved`` is None if it is unknown whether the edit
    was stored, as when the server's response was lost and the resulting edit conflict was resolved
    in favor of another value.
    """

    word: str
    plan: UUID
    target: EditedField | None
    before: str = ""
    saved: bool | None = False


@dataclass(slots=True)
class Editor:
    """A simulated user who edits plans one field at a time and records the results."""

    name: str
    browser: Browser
    plans: list[UUID]
    chance: random.Random
    edits: list[Edit] = field(default_factory=list)
    took_s: list[float] = field(default_factory=list)
    conflicts: int = 0
    resent: int = 0
    faults: list[str] = field(default_factory=list)

    def edit(self) -> None:
        """Change a random field of a random plan, retrying as often as needed."""
        target = None if self.chance.random() < SHARE_OF_VMS else self.chance.choice(EDITED_FIELDS)
        edit = Edit(f"{self.name}-{len(self.edits) + 1}", self.chance.choice(self.plans), target)
        self.edits.append(edit)
        page = target.page if target else NEW_VM
        name = target.field if target else "item-name"
        address = f"/plans/{edit.plan}/{page}"
        data = form_data(self.browser.page(address))
        edit.before = data[name][0]
        self._save(edit, address, {**data, name: [edit.word], "stay": ["1"]})

    def _save(self, edit: Edit, address: str, data: dict[str, list[str]]) -> None:
        """Post the form ``data`` until the server responds, and resolve any edit conflicts.

        The outcome is recorded in ``edit.saved``.
        """
        unsure = False
        edit.saved = True
        until = time.monotonic() + PATIENCE_S
        while True:
            begun = time.perf_counter()
            try:
                answer = self.browser.ask(address, data)
            except NoAnswerError:  # the browser shows an error, and the user sends the form again
                if time.monotonic() > until:
                    edit.saved = None
                    raise
                self.resent += 1
                unsure = True
                time.sleep(0.05)
                continue
            self.took_s.append(time.perf_counter() - begun)
            if answer.status == 302:
                return
            if answer.status != 200 or CONFLICT not in answer.content:
                edit.saved = None
                self.faults.append(f"{edit.word}: {address} answered {answer.status}, not saved")
                return
            self.conflicts += 1
            text = answer.content.decode()
            (choice, theirs), *_ = CHOICE.findall(text)
            mine = not unsure and self.chance.random() >= GIVES_WAY
            edit.saved = mine or (None if unsure else False)
            if mine:
                edit.before = html.unescape(theirs)
            side, seen = "mine" if mine else "theirs", SEEN.findall(text)[0]
            data = {**form_data(answer), choice: [side], "seen": [seen], "stay": ["1"]}


def editors(port: int, count: int, plans: int, chance: random.Random) -> list[Editor]:
    """Create a team with ``plans`` plans, and return its ``count`` signed-in simulated users.

    ``chance`` seeds each user's random choices.
    """
    from django.conf import settings
    from django.test import Client

    from planner import models
    from planner.services.plans.saving import create_plan

    team = models.Team.objects.create(name="Editors")
    found = []
    for number in range(count):
        user = models.User.objects.create(email=f"editor{number + 1}@example.com")
        models.Membership.objects.create(team=team, user=user, role=models.Role.OWNER)
        client = Client()
        client.force_login(user)
        name = settings.SESSION_COOKIE_NAME
        browser = Browser(port, {name: client.cookies[name].value})
        found.append(Editor(f"E{number + 1}", browser, [], random.Random(chance.random())))  # noqa: S311 - no secret
    codes = [create_plan(team=team, plan=plan_of(NODES, VMS), by=user).code for _ in range(plans)]
    for each in found:
        each.plans += codes
    return found


def faults_of_edits(edits: Iterable[Edit]) -> Iterator[str]:
    """Check the database against the simulated edits, and yield a message for each problem.

    The problems are a corrupt plan, a broken chain of revisions, and a lost or duplicated edit.
    """
    from planner.models import Plan as PlanRow
    from planner.services.backup.integrity_check import find_integrity_problems
    from planner.services.teams.audit_verification import first_broken_revision

    yield from find_integrity_problems()
    by_plan: dict[UUID, list[Edit]] = {}
    for edit in edits:
        by_plan.setdefault(edit.plan, []).append(edit)
    for code, mine in by_plan.items():
        row = PlanRow.objects.get(code=code)
        broken = first_broken_revision(row)
        if broken:
            yield f"plan {code}: revision {broken.number} {broken.reason}"
        yield from (f"plan {code}: {fault}" for fault in _find_lost_edits(row, mine))


def _find_lost_edits(row: Any, edits: list[Edit]) -> Iterator[str]:
    """Compare ``edits`` with the revisions of the plan ``row``, and yield error messages.

    An edit is an error if it was lost, was stored twice, or replaced a value that its author had
    not seen.
    """
    contents = _Contents()
    history = [each.digests for each in row.revisions.order_by("number").only("digests").iterator()]
    written: Counter[str] = Counter()
    for target in EDITED_FIELDS:
        values = [target.value(contents.of(each[target.section])) or "" for each in history]
        chain = [
            value for index, value in enumerate(values) if index == 0 or value != values[index - 1]
        ]
        written.update(chain[1:])
        before = dict(zip(chain[1:], chain, strict=False))
        for edit in edits:
            if edit.target is target and edit.word in before and before[edit.word] != edit.before:
                yield f"{edit.word} stands over {before[edit.word]!r}, not over {edit.before!r}"
    names = [vm["name"] for vm in contents.of(row.digests["vms"])["vms"]][VMS:]
    written.update(names)
    for edit in edits:
        times = written.pop(edit.word, 0)
        if times > 1 or (edit.saved is not None and times != edit.saved):
            yield f"{edit.word} is there {times} times; saved: {edit.saved}"
    if written:
        yield f"nobody wrote {sorted(written)}"


class _Contents:
    """A cache of the parsed JSON of stored plan sections, keyed by content digest."""

    def __init__(self) -> None:
        self.read: dict[str, dict[str, Any]] = {}

    def of(self, digest: str) -> dict[str, Any]:
        from planner.models import SectionDocument

        if digest not in self.read:
            data = SectionDocument.objects.get(digest=digest).data
            self.read[digest] = json.loads(zlib.decompress(data))
        return self.read[digest]
