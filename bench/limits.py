"""Benchmark of the largest plans under a 1 GiB memory cap: ``.venv/bin/python -m bench.limits``.

Requests the wizard's live update and View and print, for a workload near each limit and for a tenth
of it. Each request runs in a new fork, so that nothing is cached. Exits with status 1 if the CPU
time grows faster than the workload, or if input beyond a limit is not refused within a second.
"""

from __future__ import annotations

import os
import resource
import sys
from collections.abc import Callable
from multiprocessing import get_context
from typing import Any

from bench.memory import in_memory
from planner.engine.core.limits import (
    MAX_PRINT_VIEW_VMS,
    MAX_PRINT_VIEW_VOLUMES,
    MAX_VMS,
    MAX_VOLUMES,
)
from planner.engine.designer.quick_start import quick_start

MEMORY_BYTES = 2**30
MAX_FACTOR = 12  # for ten times the workload, with an allowance for noise
MAX_REFUSAL_S = 1
ROWS = 10
UNCOLLECTED = "django.contrib.staticfiles.storage.StaticFilesStorage"  # needs no manifest
# The number of VMs for the wizard and for View and print, and the GiB of each VM's disk. The
# largest disks get a volume each, and the designer adds a few volumes.
WORKLOADS = {
    "volumes": (MAX_VOLUMES, MAX_PRINT_VIEW_VOLUMES - 2 * ROWS, 65_536),
    "VMs": (MAX_VMS, MAX_PRINT_VIEW_VMS, 10),
    "VMs, spread": (MAX_VMS, MAX_PRINT_VIEW_VMS, 110),  # Every row is on hundreds of volumes.
}


class Pages:
    """A signed-in user's requests for plans with ``ROWS`` VM sizes."""

    def __init__(self) -> None:
        self.team, self.user = in_memory()
        from django.conf import settings
        from django.test import Client, override_settings

        storages = settings.STORAGES | {"staticfiles": {"BACKEND": UNCOLLECTED}}
        override_settings(STORAGES=storages).enable()
        self.team.memberships.create(user=self.user, role="owner")
        self.client = Client(headers={"Host": "localhost"})
        self.client.force_login(self.user)

    def _store(self, vms: int, disk_gib: int) -> Any:
        from planner.services.plans.saving import create_plan

        rows = "; ".join([f"{vms // ROWS} x 2/4/{disk_gib}"] * ROWS)
        return create_plan(team=self.team, plan=quick_start({"vms": rows}), by=self.user)

    def update(self, vms: int, disk_gib: int, *, is_refused: bool = False) -> Callable[[], bool]:
        """Prepare the live update that raises a small workload to this number of VMs."""
        from tests.web.design.pages import open_step

        page = open_step(self.client, self._store(ROWS, disk_gib), "workload")
        typed = {name: vms // ROWS for name in page.values if name.endswith("_count")}
        return lambda: ("Invalid" in dict(page.type(**typed).checks)) == is_refused

    def print_view(
        self, vms: int, disk_gib: int, *, is_refused: bool = False
    ) -> Callable[[], bool]:
        from django.urls import reverse

        url = reverse("plan-documents-print", args=[self._store(vms, disk_gib).code])
        return lambda: self.client.get(url).status_code == (302 if is_refused else 200)


def cpu_seconds(request: Callable[[], bool]) -> float:
    """Time a request in a fork. It returns whether it got the expected response."""
    before = os.times()
    child = get_context("fork").Process(target=lambda: sys.exit(not request()))
    child.start()
    child.join()
    if child.exitcode:
        raise RuntimeError("The request failed, or it ran out of memory.")
    after = os.times()
    return (
        after.children_user + after.children_system - before.children_user - before.children_system
    )


def main() -> int:
    """Print the CPU seconds of each request, and return the exit status."""
    resource.setrlimit(resource.RLIMIT_AS, (MEMORY_BYTES, MEMORY_BYTES))
    pages, is_met = Pages(), True
    requests = {"live update": pages.update, "View and print": pages.print_view}
    for prepare in requests.values():
        prepare(2 * ROWS, 100)()  # loads the modules and templates
    for name, (limit, viewed, disk_gib) in WORKLOADS.items():
        print(name, flush=True)
        sizes = ((limit, 10 * limit), (viewed, limit))
        for (label, prepare), (size, beyond) in zip(requests.items(), sizes, strict=True):
            tenth, full = (cpu_seconds(prepare(e, disk_gib)) for e in (size // 10, size))
            refusal = cpu_seconds(prepare(beyond, disk_gib, is_refused=True))
            print(f"  {label:15} {full:5.2f} s for {size:,}, {full / tenth:.1f} times a tenth")
            print(f"  {'refusal':15} {refusal:5.2f} s for {beyond:,}", flush=True)
            is_met &= full <= MAX_FACTOR * tenth and refusal <= MAX_REFUSAL_S
    print(f"Peak memory: {resource.getrusage(resource.RUSAGE_CHILDREN).ru_maxrss // 1024} MiB")
    return 0 if is_met else 1


if __name__ == "__main__":
    sys.exit(main())
