"""Benchmark of a proposal's preview with 50 edits: ``.venv/bin/python -m bench.proposal_edits``.

It measures the request that updates the preview while a user types. Every editable passage is
rewritten, and any remaining edits are outdated. The exit code is 1 if the edits add more than a
tenth to the processor time or to the peak memory.
"""

import gc
import sys
import time
import tracemalloc
from collections.abc import Callable
from dataclasses import replace
from typing import Any

from django.conf import settings
from django.test import Client, override_settings

from bench.memory import in_memory

EDITS, ROUNDS, MAX_RATIO = 50, 15, 1.1
UNCOLLECTED_FILES = "django.contrib.staticfiles.storage.StaticFilesStorage"
ANSWERS = {"scenario": "vmware_migration", "storage": "iSCSI, 30 TB", "vms": "80 x 2/8/200"}


def prepare_preview(team: Any, user: Any, edit_count: int) -> Callable[[], None]:
    """Store a proposal, and return a function that requests its preview."""
    from planner.offers.schema import Edit
    from planner.services.offers.drafts import draft
    from planner.services.offers.storing import read_offer, save_offer
    from planner.services.plans.saving import create_plan
    from planner.sizing import quick_start
    from tests.support.pages import form_data

    row = create_plan(team=team, plan=quick_start(ANSWERS), by=user)
    url = f"/plans/{row.code}/proposal/"
    client = Client(headers={"Host": "localhost"})
    client.force_login(user)
    client.post(f"{url}new/")
    stored = row.project.offers.get()
    offer = read_offer(stored)
    passages = draft(row, offer, user).passages
    texts = sorted({passage.text for passage in passages if passage.is_editable})
    texts += [f"{texts[number % len(texts)]} {number}" for number in range(edit_count)]
    edits = tuple(Edit(replaces=text, text=f"Rewritten: {text}") for text in texts[:edit_count])
    save_offer(stored=stored, offer=replace(offer, edits=edits), version=stored.version, by=user)
    data = form_data(client.get(url))

    def preview() -> None:
        response = client.post(f"{url}preview/", data, headers={"HX-Request": "true"})
        if (b"Rewritten:" if edits else b"data-pages") not in response.content:
            raise RuntimeError("The response does not contain the preview.")

    return preview


def measure_ms(preview: Callable[[], None]) -> float:
    start = time.process_time()
    preview()
    return 1000 * (time.process_time() - start)


def measure_kib(preview: Callable[[], None]) -> float:
    gc.collect()
    tracemalloc.start()
    preview()
    _, peak = tracemalloc.get_traced_memory()
    tracemalloc.stop()
    return peak / 1024


def main() -> bool:
    team, user = in_memory()
    storages = settings.STORAGES | {"staticfiles": {"BACKEND": UNCOLLECTED_FILES}}
    override_settings(STORAGES=storages).enable()
    team.memberships.create(user=user, role="owner")
    previews = [prepare_preview(team, user, count) for count in (0, EDITS)]
    meets_goals = True
    for measure, unit, rounds in ((measure_ms, "ms", ROUNDS), (measure_kib, "KiB", 2)):
        samples = [[measure(preview) for preview in previews] for _ in range(rounds)]
        plain, edited = map(min, zip(*samples, strict=True))
        print(
            f"{plain:,.0f} {unit} without edits, and {edited:,.0f} {unit} with {EDITS}: "
            f"{edited / plain - 1:+.1%} (goal: {MAX_RATIO - 1:+.0%})"
        )
        meets_goals &= edited <= MAX_RATIO * plain
    return meets_goals


if __name__ == "__main__":
    sys.exit(not main())
