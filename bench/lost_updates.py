"""Stress test for lost updates: ``.venv/bin/python -m bench.lost_updates [--edits 5000]``.

Eight simulated users edit four plans concurrently through the real forms while web workers are
killed at random. They resolve conflicts on the conflict page, and resubmit a form if its response
is lost. At the end, each saved edit must appear in its plan exactly once and must have replaced a
value that its author had seen. The revisions must form an unbroken chain.

Runs on SQLite, or on an empty PostgreSQL database given in DATABASE_URL (``bin/with-postgres``
creates one). Exits with status 1 if any check fails.
"""

from __future__ import annotations

import argparse
import random
import sys
import time
from statistics import median, quantiles
from threading import Thread

from bench.editing import Editor, editors, faults_of_edits
from tests.support.service import Service, installation, kill

PEOPLE, PLANS, WEB_WORKERS = 8, 4, 4
BETWEEN_KILLS = (5, 40)  # counted in edits, so that a slow computer still makes progress


def main() -> int:
    """Run the concurrent edits, verify them, print the results and return the exit status."""
    parser = argparse.ArgumentParser(description="Edit plans at once and see that nothing is lost.")
    parser.add_argument("--edits", type=int, default=5000)
    parser.add_argument("--seed", type=int, default=int(time.time()))
    asked = parser.parse_args()
    chance = random.Random(asked.seed)  # noqa: S311 - no secret
    with installation(WEB_WORKERS=str(WEB_WORKERS), DOCUMENT_WORKERS="0"):
        service = Service()
        people = editors(service.port, PEOPLE, PLANS, chance)
        try:
            service.start()
            service.wait(people[0].browser, "/plans/")
            begun = time.monotonic()
            kills = edit_all(service, people, asked.edits, chance)
            took_s = time.monotonic() - begun
        finally:
            service.end()
        faults = [fault for each in people for fault in each.faults]
        faults += faults_of_edits([edit for each in people for edit in each.edits])
        report(people, kills, took_s)
        if faults:
            print(service.read_log_tail())
    print(f"seed                           {asked.seed}")
    print(f"nothing lost, nothing twice    {'no' if faults else 'yes'}")
    for fault in faults:
        print(f"FAULT: {fault}")
    return 1 if faults else 0


def edit_all(service: Service, people: list[Editor], count: int, chance: random.Random) -> int:
    """Have the simulated users make ``count`` edits while web workers are killed at random.

    Return how many workers were killed.
    """

    def edit_on(person: Editor) -> None:
        try:
            for _ in range(count // len(people)):
                person.edit()
        except Exception as error:  # noqa: BLE001 - whatever it is, it is told as a fault
            person.faults.append(f"{person.name} gave up: {error!r}")

    threads = [Thread(target=edit_on, args=[each], daemon=True) for each in people]
    for thread in threads:
        thread.start()
    kills = 0
    next_at = chance.randint(*BETWEEN_KILLS)
    while any(thread.is_alive() for thread in threads):
        time.sleep(chance.uniform(0.0, 0.1))
        workers = service.web_workers()
        if workers and sum(len(each.edits) for each in people) >= next_at:
            kill(chance.choice(workers))
            kills += 1
            next_at += chance.randint(*BETWEEN_KILLS)
    return kills


def report(people: list[Editor], kills: int, took_s: float) -> None:
    """Print the edit, conflict and kill counts and the save times."""
    from django.db import connection

    from planner.models import Revision

    edits = [edit for each in people for edit in each.edits]
    took_ms = [1000 * each for person in people for each in person.took_s]
    print(f"database                       {connection.vendor}")
    print(f"people, plans, web workers     {PEOPLE}, {PLANS}, {WEB_WORKERS}")
    print(f"edits                          {len(edits)}")
    print(f"  saved                        {sum(each.saved is True for each in edits)}")
    print(f"  gave way to another value    {sum(each.saved is False for each in edits)}")
    print(f"  answer lost, then gave way   {sum(each.saved is None for each in edits)}")
    print(f"revisions                      {Revision.objects.count()}")
    print(f"conflicts answered             {sum(each.conflicts for each in people)}")
    print(f"web workers killed             {kills}")
    print(f"forms sent again               {sum(each.resent for each in people)}")
    p95 = quantiles(took_ms, n=20)[-1]
    print(f"save, median and p95           {median(took_ms):.0f}, {p95:.0f} ms")
    print(f"seconds                        {took_s:.0f}")


if __name__ == "__main__":
    sys.exit(main())
