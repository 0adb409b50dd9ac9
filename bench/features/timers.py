"""Times the entries of one job, in milliseconds of CPU time."""

import os
import subprocess
import sys
import time
from collections import deque
from collections.abc import Callable
from functools import partial
from itertools import count
from typing import Any

from django.test import Client

import clusterwright
from bench.features import entries
from bench.features.jobs import Job
from planner.services.accounts.api_tokens import create_token
from planner.services.background.jobs import register_worker
from planner.services.background.worker import Worker, run_batch
from planner.web.parts.navigation import areas_of
from tests.support.commands import ROOT

QUOTE_ROWS = 500
Times = tuple[float, float]  # of the first call after a save, and of a repeated one
cluster_numbers = count()


def cpu_ms(work: Callable[[], object]) -> float:
    """Include the child processes, which run the commands and print the documents."""

    def now() -> float:
        return time.process_time() + sum(os.times()[2:4])

    start = now()
    work()
    return (now() - start) * 1000


def large_quote() -> str:
    rows = ["Part\tDescription\tQty\tList price\tDiscount\tNet price\tTotal"]
    for number in range(1, QUOTE_ROWS):
        quantity, net = number % 12 + 1, 100 + number * 7.31
        amounts = f"{net / 0.8:,.2f}\t20%\t{net:,.2f}\t{net * quantity:,.2f}"
        rows.append(f"PN-{number}\tComponent {number} for the server\t{quantity}\t{amounts}")
    return "\n".join(rows)


class Timers:
    """``by_name`` has a function for each entry, whose name starts with its kind."""

    def __init__(self, job: Job, web: Client, edit: str) -> None:
        self.job, self.web = job, web
        self.save = job.rename_cluster if edit == "name" else job.change_serial
        _, token = create_token(user=job.user, name="Bench", scope="write", days=1)
        self.rest = Client(headers={"Authorization": f"Bearer {token}"})
        self.by_name: dict[str, Callable[[], Times]] = {}
        root = job.row.get_absolute_url()
        for pattern, name in entries.viewed_routes().items():
            path = pattern.removeprefix("plans/<uuid:code>/")
            self._add_request(path if path != pattern else f"/{pattern}", pattern, name)
        for path in entries.navigation_paths(areas_of(job.row.document)):
            self._add(f"page {path}", partial(self._get, root + path))
        self._add("upload proposal/quote/", partial(self._post_quote, root))
        self.by_name["page /plans/ after the worker"] = partial(
            self._after_save, partial(self._get, "/plans/"), lets_worker_run=True
        )
        for kind in entries.DOCUMENTS:
            self._add(f"document {kind}", partial(self._print, kind))
        for name, arguments in entries.COMMAND_ARGUMENTS.items():
            self.by_name[f"command {name}"] = partial(self._run, name, arguments)
        for name, call in entries.CALLS.items():
            self.by_name[f"Python {name}"] = partial(self._call, call)

    def _add(self, name: str, request: Callable[[], object]) -> None:
        self.by_name[name] = partial(self._after_save, request)

    def _add_request(self, path: str, pattern: str, name: str) -> None:
        def url() -> str:
            return entries.url_of(pattern, name, self.job)

        if name in entries.BODIES:
            body = (self.job.folder / entries.BODIES[name]).read_bytes()
            self._add(f"REST {path}", lambda: self._post(url(), body))
        elif pattern.startswith("api/"):
            self._add(f"REST {path}", lambda: _check(self.rest.get(url())))
        else:
            self._add(f"{'file' if '.' in path else 'page'} {path}", lambda: self._get(url()))

    def _after_save(self, request: Callable[[], object], lets_worker_run: bool = False) -> Times:
        self.save(f"CL{next(cluster_numbers)}")
        register_worker("bench")
        while lets_worker_run and Worker().run_idle_task():
            pass
        return cpu_ms(request), cpu_ms(request)

    def _get(self, url: str) -> None:
        _check(self.web.get(url))

    def _post(self, url: str, body: object) -> Any:
        return _check(self.rest.post(url, body, "application/json"))

    def _post_quote(self, root: str) -> None:
        _check(self.web.post(f"{root}proposal/quote/", {"text": large_quote()}))

    def _print(self, kind: str) -> None:
        url = f"/api/plans/{self.job.row.code}/documents/"
        queued = self._post(url, {"kind": kind}).json()
        run_batch()
        _check(self.rest.get(f"{url}{queued['code']}/file"))

    def _run(self, name: str, arguments: str) -> Times:
        command = [sys.executable, "-m", "planner.cli", name, *arguments.split()]
        environment = os.environ | {"PYTHONPATH": str(ROOT)}
        run = partial(subprocess.run, cwd=self.job.folder, capture_output=True, check=True)
        took = cpu_ms(partial(run, command, env=environment))
        return took, took

    def _call(self, call: Callable[..., object]) -> Times:
        plan = clusterwright.read(self.job.folder / "plan.json")
        work = partial(call, plan, self.job.folder)
        return cpu_ms(work), cpu_ms(work)


def _check(response: Any) -> Any:
    """Read the whole response. A redirect would time the wrong page."""
    if response.status_code >= 300:
        raise RuntimeError(f"{response.request['PATH_INFO']} answered {response.status_code}.")
    if response.streaming:
        deque(response.streaming_content, maxlen=0)
    return response
