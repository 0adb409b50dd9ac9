"""Benchmark of save times while one user imports a large number of VMs.

    python -m bench.large_import [--vms 49000] [--people 20] [--pause 10]

All users save one change after another through the real server, with a pause in between. One of
them also uploads an RVTools workbook, waits for the worker to read it, reviews the VMs and imports
them.

Runs on SQLite, or on an empty PostgreSQL database given in DATABASE_URL (``bin/with-postgres``
creates one). Exits with status 1 if a save fails or takes longer than a second.
"""

from __future__ import annotations

import argparse
import os
import random
import sys
import time
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field
from statistics import median, quantiles
from threading import Event, Thread

from bench.editing import Editor, editors
from bench.vm_import import build_rvtools_workbook
from planner.engine.core.limits import MAX_VMS
from tests.support.pages import form_data
from tests.support.service import Answer, Browser, NoAnswerError, Service, installation

BOUNDARY = "bench-large-import"
PLANS = 4  # the last one gets the VMs, the others are edited
ALONE_S = 20.0
LONGEST_S = 1.0


@dataclass(slots=True)
class Phases:
    """The durations of other users' saves, grouped by the phase of the VM import."""

    people: list[Editor]
    took_s: dict[str, list[float]] = field(default_factory=dict)

    @contextmanager
    def phase(self, name: str) -> Iterator[None]:
        """Record the saves that finish during the ``with`` block, and print their statistics."""
        before = [len(each.took_s) for each in self.people]
        begun = time.monotonic()
        yield
        lasted = time.monotonic() - begun
        found = [s for e, start in zip(self.people, before, strict=True) for s in e.took_s[start:]]
        self.took_s[name] = found
        if len(found) < 2:
            print(f"{name:9} {lasted:6.1f} s  {len(found)} saves", flush=True)
            return
        print(
            f"{name:9} {lasted:6.1f} s  {len(found):5} saves, median {median(found):.2f} s, "
            f"95 % within {quantiles(found, n=20)[-1]:.2f} s, longest {max(found):.2f} s",
            flush=True,
        )


def upload(browser: Browser, path: str, data: bytes) -> str:
    """Upload a workbook as a multipart form, and return the URL of the progress page."""
    preamble = (
        f'--{BOUNDARY}\r\nContent-Disposition: form-data; name="csrfmiddlewaretoken"\r\n\r\n'
        f"{browser.cookies['csrftoken']}\r\n--{BOUNDARY}\r\n"
        'Content-Disposition: form-data; name="file"; filename="export.xlsx"\r\n'
        "Content-Type: application/octet-stream\r\n\r\n"
    )
    body = preamble.encode() + data + f"\r\n--{BOUNDARY}--\r\n".encode()
    return location(browser.send("POST", path, body, f"multipart/form-data; boundary={BOUNDARY}"))


def location(answer: Answer) -> str:
    """Return the redirect URL of an accepted form, or exit if the response is not a 302."""
    if answer.status != 302:
        raise SystemExit(f"The import was answered {answer.status}.")
    return answer.location


def save_on(person: Editor, pause_s: float, over: Event) -> None:
    """Have a simulated user save edits until the event ``over`` is set.

    The pauses between edits vary randomly around ``pause_s`` seconds, to stagger the users.
    """
    while not over.wait(pause_s * person.chance.uniform(0.5, 1.5)):
        try:
            person.edit()
        except NoAnswerError as error:
            person.faults.append(str(error))


def run(people: list[Editor], importer: Browser, plan: str, data: bytes) -> Phases:
    """Import the RVTools workbook ``data``, and return the other users' save times by phase.

    ``plan`` is the URL path of the plan to import into, and ``people`` are the users who keep
    saving.
    """
    path = f"{plan}requirements/import-vms/"
    phases = Phases(people)
    with phases.phase("alone"):
        time.sleep(ALONE_S)
    importer.page(path)
    with phases.phase("uploaded"):
        reading = upload(importer, path, data)
    with phases.phase("read"):
        while (answer := importer.page(reading)).status == 200:
            time.sleep(0.5)
    with phases.phase("reviewed"):
        review = importer.page(location(answer))
        form = form_data(review, "apply")
    with phases.phase("imported"):
        section = location(importer.ask(answer.location, form))
    with phases.phase("shown"):
        importer.page(section)
        importer.page(plan)
        importer.page("/plans/")
    with phases.phase("after"):
        time.sleep(ALONE_S)
    return phases


def main() -> int:
    """Run the import alongside the simulated users, and return the exit status."""
    parser = argparse.ArgumentParser(description="Measure saves while many VMs are imported.")
    parser.add_argument("--vms", type=int, default=MAX_VMS - 1_000)  # The plan has VMs of its own.
    parser.add_argument("--people", type=int, default=20)
    parser.add_argument("--pause", type=float, default=10.0, help="seconds between two saves")
    asked = parser.parse_args()
    data = build_rvtools_workbook(asked.vms, small=True)
    with installation():
        from django.db import connection

        print(
            f"{asked.vms:,} VMs, {len(data) / 2**20:.1f} MiB, {asked.people} people, "
            f"{connection.vendor}, load {os.getloadavg()[0]:.1f} at the start",
            flush=True,
        )
        service, over = Service(), Event()
        people = editors(service.port, asked.people, PLANS, random.Random(7))  # noqa: S311 - no secret
        importer = Browser(service.port, dict(people[0].browser.cookies))  # in a second window
        try:
            service.start()
            service.wait(importer, "/plans/")
            for each in people:
                *each.plans, target = each.plans
                Thread(target=save_on, args=(each, asked.pause, over), daemon=True).start()
            phases = run(people, importer, f"/plans/{target}/", data)
        finally:
            over.set()
            service.end()
    faults = [fault for each in people for fault in each.faults]
    longest = max(max(found, default=0.0) for found in phases.took_s.values())
    print("\n".join(faults) or "no faults")
    print(f"longest save: {longest:.2f} s, {'within' if longest <= LONGEST_S else 'over'} a second")
    return 1 if faults or longest > LONGEST_S else 0


if __name__ == "__main__":
    sys.exit(main())
