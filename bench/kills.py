"""Stress test with random ``kill -9``: ``.venv/bin/python -m bench.kills [--kills 200]``.

Simulated users save and import plans while the service generates documents. The test kills
processes during a save, an import, an export and a database migration in turn. It kills a web
worker, a document worker or the whole service, which it then restarts as a service manager would.
The service must be ready again within five seconds each time. At the end, every confirmed change
must be stored, every plan must be intact, and each document must have been generated exactly once.

Runs on SQLite, or on an empty PostgreSQL database given in DATABASE_URL (``bin/with-postgres``
creates one). Exits with status 1 if any check fails.
"""

from __future__ import annotations

import argparse
import hashlib
import random
import sys
import time
from collections.abc import Callable
from dataclasses import dataclass, field
from pathlib import Path
from statistics import median
from threading import Event, Thread
from typing import Any

from bench.editing import Editor, editors, faults_of_edits
from tests.support.service import (
    PATIENCE_S,
    Browser,
    NoAnswerError,
    Service,
    find_descendants,
    installation,
    kill,
)

EXAMPLE = Path(__file__).resolve().parent.parent / "planner" / "examples" / "article-2nic-lab.json"
LIMIT_LOCKED_S = 10  # after a web worker is killed while it counts the uploads of a user
PEOPLE, PLANS = 4, 2  # the last user imports instead of editing
PAUSE_S = 0.5  # between a user's actions, to leave time for generating documents
KILLS_A_DOCUMENT = 8  # after this many kills, pending documents finish undisturbed
READY_S = 5.0
LEASE_S = 5
SETTLE_S = 600.0
TITLE = "Lab cluster on commodity hardware, two NICs per node"
BOUNDARY = "a-part-of-the-form"


def main() -> int:
    """Run the kill test, print the results and return the exit status."""
    parser = argparse.ArgumentParser(description="Kill processes and see that nothing is lost.")
    parser.add_argument("--kills", type=int, default=20)
    parser.add_argument("--seed", type=int, default=int(time.time()))
    parser.add_argument("--ready", type=float, default=READY_S, help="seconds until it answers")
    asked = parser.parse_args()
    attempts = str(asked.kills + 3)  # or documents that are killed repeatedly would fail
    with installation(DOCUMENT_LEASE_SECONDS=str(LEASE_S), DOCUMENT_ATTEMPTS=attempts):
        return Run(random.Random(asked.seed), asked.ready).go(asked.kills, asked.seed)  # noqa: S311 - no secret


@dataclass(slots=True)
class Importer:
    """A simulated user who imports plan files.

    ``made`` maps the title of each uploaded plan to whether the server confirmed its import.
    """

    browser: Browser
    team: int
    made: dict[str, bool] = field(default_factory=dict)
    faults: list[str] = field(default_factory=list)

    def import_plan(self) -> None:
        """Upload one plan file with a unique title, without retrying if the response is lost."""
        title = f"Import {len(self.made) + 1}"
        self.browser.page("/plans/new/")
        self.made[title] = False
        try:
            answer = self._send(EXAMPLE.read_text("utf-8").replace(TITLE, title))
            if answer == 429:
                time.sleep(LIMIT_LOCKED_S)
                answer = self._send(EXAMPLE.read_text("utf-8").replace(TITLE, title))
        except NoAnswerError:
            return
        if answer != 302:
            self.faults.append(f"{title} was answered {answer}")
        self.made[title] = answer == 302

    def _send(self, text: str) -> int:
        """Upload the plan file as a multipart form, and return the HTTP status."""
        fields = {"csrfmiddlewaretoken": self.browser.cookies["csrftoken"], "team": self.team}
        parts = [
            f'--{BOUNDARY}\r\nContent-Disposition: form-data; name="{name}"\r\n\r\n{value}\r\n'
            for name, value in fields.items()
        ]
        parts.append(
            f'--{BOUNDARY}\r\nContent-Disposition: form-data; name="file"; filename="plan.json"\r\n'
            f"Content-Type: application/json\r\n\r\n{text}\r\n--{BOUNDARY}--\r\n"
        )
        kind = f"multipart/form-data; boundary={BOUNDARY}"
        return self.browser.send("POST", "/plans/new/file/", "".join(parts).encode(), kind).status


@dataclass(slots=True)
class Kill:
    """A record of one kill: the process, the operation it interrupted and the recovery time."""

    moment: str
    victim: str
    ready_s: float


class Run:
    """One run of the kill test, with its service, simulated users and recorded kills."""

    def __init__(self, chance: random.Random, ready_s: float) -> None:
        self.chance = chance
        self.ready_s = ready_s
        self.service = Service()
        *self.editors, last = editors(self.service.port, PEOPLE, PLANS, chance)
        from planner.models import Team

        self.importer = Importer(last.browser, Team.objects.get().pk)
        self.visitor = Browser(self.service.port, dict(last.browser.cookies))
        self.kills: list[Kill] = []
        self.documents: list[Any] = []
        self.over = Event()

    def go(self, kills: int, seed: int) -> int:
        """Kill service processes ``kills`` times, verify the data and return the exit status."""
        moments = (self.during_a_save, self.during_an_import, self.during_an_export)
        begun = time.monotonic()
        faults: list[str] = []
        try:
            self.service.start()
            self.service.wait(self.visitor, "/plans/")
            threads = [Thread(target=self.work, args=[each], daemon=True) for each in self.people]
            for thread in threads:
                thread.start()
            for number in range(kills):
                self.ask_for_a_document()
                (*moments, self.during_a_migration)[number % 4](number // 4)
                if number % KILLS_A_DOCUMENT == KILLS_A_DOCUMENT - 1:
                    wait_until(self.no_document_waits, SETTLE_S)
            self.over.set()
            for thread in threads:
                thread.join(2 * PATIENCE_S)
            faults += self.unmade_documents()
        finally:
            self.over.set()
            self.service.end()
        faults += [fault for each in self.people for fault in each.faults]
        faults += faults_of_edits([edit for each in self.editors for edit in each.edits])
        faults += self.find_lost_imports()
        slow = [each for each in self.kills if each.ready_s > self.ready_s]
        late = [f"ready {e.ready_s:.1f} s after {e.victim} during {e.moment}" for e in slow]
        self.report(seed, time.monotonic() - begun, faults, late)
        return 1 if faults or late else 0

    @property
    def people(self) -> list[Editor | Importer]:
        """Return all simulated users: the editors and the importer."""
        return [*self.editors, self.importer]

    def work(self, person: Editor | Importer) -> None:
        """Keep a simulated user saving or importing until the run ends."""
        act = person.edit if isinstance(person, Editor) else person.import_plan
        try:
            while not self.over.wait(PAUSE_S):
                act()
        except Exception as error:  # noqa: BLE001 - whatever it is, it is told as a fault
            person.faults.append(f"somebody gave up: {error!r}")

    def during_a_save(self, number: int) -> None:
        """Kill a web worker while a user is saving, or the whole service if ``number`` is odd."""
        self.kill_during_request("a save", number, [each.browser for each in self.editors])

    def during_an_import(self, number: int) -> None:
        """Kill a web worker or the whole service while a plan file is being imported."""
        self.kill_during_request("an import", number, [self.importer.browser])

    def kill_during_request(self, moment: str, number: int, browsers: list[Browser]) -> None:
        """Kill a web worker while one of the ``browsers`` is sending a request.

        If ``number`` is odd, the whole service is killed instead. ``moment`` names the interrupted
        operation for the report, such as "a save".
        """
        wait_until(lambda: any(each.sending for each in browsers))
        time.sleep(self.chance.uniform(0.0, 0.1))
        if number % 2:
            self.kill_and_restart(moment)
            return
        begun = time.monotonic()
        kill(self.chance.choice(self.service.web_workers()))
        self.service.wait(self.visitor, "/plans/")
        self.kills.append(Kill(moment, "a web worker", time.monotonic() - begun))

    def kill_and_restart(self, moment: str) -> None:
        """Kill all processes, restart the service and record the recovery time.

        ``moment`` names the interrupted operation for the report, such as "a save".
        """
        self.service.kill()
        begun = time.monotonic()
        self.service.start()
        self.service.wait(self.visitor, "/plans/")
        self.kills.append(Kill(moment, "everything", time.monotonic() - begun))

    def during_an_export(self, number: int) -> None:
        """Kill a worker process while it is generating a document.

        If ``number`` is odd, the worker's child processes are killed too.
        """
        from planner.models import DocumentWorker, Export

        wait_until(Export.objects.filter(state=Export.State.RUNNING).exists)
        time.sleep(self.chance.uniform(0.0, 3.0))
        wait_until(lambda: bool(self.service.document_workers()))
        worker = self.service.document_workers()[0]
        below = find_descendants(worker) if number % 2 else []
        begun = time.monotonic()
        for pid in (worker, *below):
            kill(pid)
        known = set(DocumentWorker.objects.values_list("name", flat=True))
        wait_until(DocumentWorker.objects.exclude(name__in=known).exists)
        self.kills.append(Kill("an export", "a document worker", time.monotonic() - begun))

    def during_a_migration(self, number: int) -> None:
        """Roll back the latest database migrations, and kill the service as it reapplies them."""
        from django.core.management import call_command
        from django.db import connection
        from django.db.migrations.loader import MigrationLoader

        self.service.kill()
        known = MigrationLoader(connection).disk_migrations
        names = sorted(name for app, name in known if app == "planner")
        call_command("migrate", "planner", names[-3], verbosity=0)
        self.service.start()
        time.sleep(self.chance.uniform(0.4, 1.2))
        self.kill_and_restart("a migration")

    def ask_for_a_document(self) -> None:
        """Request a new document unless one is already pending."""
        from planner.models import Plan as PlanRow
        from planner.services.documents import exports

        if self.no_document_waits():
            row = PlanRow.objects.filter(title__startswith="Import").exclude(
                pk__in=[each.pk for each in self.documents]
            )
            wait_until(row.exists)
            self.documents.append(row[0])
            exports.request_document(row=row[0], by=None)

    def no_document_waits(self) -> bool:
        """Return whether all requested documents are finished."""
        from planner.models import Export

        return not Export.objects.filter(state__in=["waiting", "running"]).exists()

    def unmade_documents(self) -> list[str]:
        """Wait for the requested documents, and report each one not generated exactly once."""
        from django.conf import settings

        wait_until(self.no_document_waits, SETTLE_S)
        found = []
        for row in self.documents:
            exports = list(row.exports.all())
            files = list(Path(settings.DOCUMENTS_DIR, str(row.code)).glob("*-*"))
            digests = [hashlib.sha256(each.read_bytes()).hexdigest() for each in files]
            if [each.state for each in exports] != ["done"] or digests != [exports[0].sha256]:
                found.append(f"{row}: {[(e.state, e.reason) for e in exports]}, {len(files)} files")
        return found

    def find_lost_imports(self) -> list[str]:
        """Return a message for each import that is duplicated, or was confirmed but lost.

        Incomplete imports are detected separately by ``find_integrity_problems``.
        """
        from planner.models import Plan as PlanRow

        there = list(PlanRow.objects.values_list("title", flat=True))
        return [
            f"{title} is there {there.count(title)} times; answered: {answered}"
            for title, answered in self.importer.made.items()
            if there.count(title) > 1 or (answered and title not in there)
        ]

    def report(self, seed: int, took_s: float, faults: list[str], late: list[str]) -> None:
        """Print the recovery times, operation counts and errors of the kill test.

        ``faults`` are messages about lost or damaged data, and ``late`` are messages about slow
        recoveries.
        """
        from django.db import connection

        edits = [edit for each in self.editors for edit in each.edits]
        print(f"database                       {connection.vendor}")
        print(f"seed                           {seed}")
        print(f"kills                          {len(self.kills)}")
        groups: dict[str, list[float]] = {}
        for each in self.kills:
            groups.setdefault(f"{each.victim} during {each.moment}", []).append(each.ready_s)
        groups["all"] = [each.ready_s for each in self.kills]
        for name, times in groups.items():
            print(f"  {name:<37} {len(times):3}, ready after {median(times):.2f} s, ", end="")
            print(f"worst {max(times):.2f} s")
        print(f"saves answered                 {sum(each.saved is True for each in edits)}")
        print(f"imports answered               {sum(self.importer.made.values())}")
        print(f"documents made                 {len(self.documents)}")
        print(f"seconds                        {took_s:.0f}")
        print(f"nothing lost, nothing torn     {'no' if faults else 'yes'}")
        print(f"ready in time                  {len(self.kills) - len(late)}")
        if faults:
            print(self.service.read_log_tail())
        for fault in faults + late:
            print(f"FAULT: {fault}")


def wait_until(true: Callable[[], bool], seconds: float = PATIENCE_S) -> None:
    """Wait until the function ``true`` returns true, or exit the program after ``seconds``."""
    until = time.monotonic() + seconds
    while not true():
        if time.monotonic() > until:
            raise SystemExit(f"Waited {seconds:g} s in vain.")
        time.sleep(0.01)


if __name__ == "__main__":
    sys.exit(main())
