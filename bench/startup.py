"""Benchmark of startup and the plan list: ``.venv/bin/python -m bench.startup [CHECKOUT]``.

Each run creates a database with 25 plans. A restart is timed from launching ``serve`` until the
plan list arrives. If another checkout is given, the two take turns, so that both run under the same
system load. Run ``bin/serve --help`` in that checkout first to create its ``.venv``.
"""

import argparse
import os
import re
import tempfile
import time
from collections import defaultdict
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from statistics import median

from tests.support.commands import ROOT
from tests.support.service import Browser, Service
from tests.support.temporary_server import PASSWORD

PLANS, RUNS, REQUESTS = 25, 5, 30
SETTLE_S = 4  # The workers finish loading after the web server.
MAX_RATIO = 1.5


class Installation:
    """A checkout with its own data folder, and the times that were measured on it."""

    def __init__(self, checkout: Path, folder: Path, seconds: dict[str, list[float]]) -> None:
        self.folder, self.seconds = folder, seconds
        python = str(checkout / ".venv/bin/python")
        self.service = Service(log=folder / "log", checkout=checkout, python=python)
        self.browser = Browser(self.service.port, {})

    @contextmanager
    def timed(self, task: str) -> Iterator[None]:
        start = time.perf_counter()
        yield
        self.seconds[task].append(time.perf_counter() - start)

    @contextmanager
    def running(self, task: str, path: str) -> Iterator[None]:
        """Run the service, and record how long it takes until ``path`` responds."""
        os.environ |= {"VAR_DIR": str(self.folder), "DATABASE_URL": ""}
        try:
            with self.timed(task):
                self.service.start()
                self.service.wait(self.browser, path)
            yield
        finally:
            self.browser.close()
            self.service.end()

    def set_up(self) -> None:
        with self.running("First start", "/setup/"):
            code = re.findall(r"\b\w{4}(?:-\w{4}){3}\b", self.service.read_log_tail())[0]
            account = {"name": "Alice", "email": "alice@example.org", "password": PASSWORD}
            assert self.browser.ask("/setup/", {"code": code, **account}).status == 302
            for _ in range(PLANS):
                created = self.browser.ask("/plans/new/example/iscsi-2node-2025/", {"team": 1})
                assert re.match(r"/plans/[0-9a-f-]{36}/", created.location), created.status

    def measure(self) -> None:
        with self.running("Restart", "/plans/"):
            time.sleep(SETTLE_S)
            for _ in range(REQUESTS):
                with self.timed("Plan list"):
                    assert self.browser.ask("/plans/").status == 200


def main() -> int:
    """Print the median times, and return 1 if this checkout is too slow beside the other."""
    parser = argparse.ArgumentParser(description="Measure startup and the plan list.")
    parser.add_argument("other", nargs="?", type=Path, help="checkout to compare with")
    other = parser.parse_args().other
    checkouts = [ROOT, other.resolve()] if other else [ROOT]
    results = [(each, defaultdict[str, list[float]](list)) for each in checkouts]
    for checkout, seconds in results * RUNS:
        with tempfile.TemporaryDirectory(prefix="clusterwright-bench-") as folder:
            installation = Installation(checkout, Path(folder), seconds)
            installation.set_up()
            installation.measure()
    ratios = []
    for task in results[0][1]:
        times = [1000 * median(seconds[task]) for _, seconds in results]
        ratios.append(times[0] / times[-1])
        comparison = f", {ratios[-1]:.2f} times the other's {times[-1]:,.0f} ms" if other else ""
        print(f"{task}: {times[0]:,.0f} ms{comparison}")
    return int(max(ratios) > MAX_RATIO)


if __name__ == "__main__":
    raise SystemExit(main())
