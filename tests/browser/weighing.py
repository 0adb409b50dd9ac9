"""Counts the bytes that a browser transfers for a page."""

from __future__ import annotations

import json
import tempfile
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path

from playwright.sync_api import Browser, BrowserContext, Page

from planner.engine import plan_json
from tests.support.large_plans import plan_of
from tests.support.temporary_server import WAIT_S

STEPS = (
    "requirements",
    "servers",
    "networks",
    "networks/nics",
    "storage",
    "cluster",
)
FIRST_KB = 110
LATER_KB = 30


@dataclass(slots=True)
class Weight:
    """The number of requests and bytes that loading a page takes."""

    requests: int = 0
    bytes: int = 0

    @property
    def kb(self) -> float:
        """Return the transferred size in kilobytes (1,000 bytes)."""
        return self.bytes / 1000

    def __add__(self, other: Weight) -> Weight:
        """Return the combined requests and bytes of two pages."""
        return Weight(self.requests + other.requests, self.bytes + other.bytes)


class Scale:
    """Measures the network traffic of the pages that one browser tab loads."""

    def __init__(self, page: Page) -> None:
        self.page = page
        self.addresses: dict[str, str] = {}
        self.sizes: dict[str, int] = {}
        self.kept: set[str] = set()
        self.session = session = page.context.new_cdp_session(page)
        session.send("Network.enable")
        session.on("Network.responseReceived", self._on_response)
        session.on("Network.requestServedFromCache", lambda each: self.kept.add(each["requestId"]))
        session.on("Network.loadingFinished", self._on_loading_finished)

    def _on_response(self, event: dict) -> None:
        answer = event["response"]
        kept = answer.get("fromDiskCache") or event["requestId"] in self.kept
        if not kept and not answer["url"].startswith("data:"):
            self.addresses[event["requestId"]] = answer["url"]

    def _on_loading_finished(self, event: dict) -> None:
        self.sizes[event["requestId"]] = int(event["encodedDataLength"])

    def slow_down(self) -> None:
        """Emulate a slow connection, so that a page's files arrive one after another."""
        speed = {"downloadThroughput": 50_000, "uploadThroughput": 50_000}
        line = {"offline": False, "latency": 20, **speed}
        self.session.send("Network.emulateNetworkConditions", line)

    def weigh(self, address: str) -> Weight:
        """Load a page completely and return the requests and bytes that it took."""
        self.addresses.clear()
        self.sizes.clear()
        answer = self.page.goto(address)
        assert answer is not None
        assert answer.ok, f"{address} answers {answer.status}"
        self.page.wait_for_load_state("networkidle")
        self.page.evaluate("document.fonts.ready.then(() => true)")
        return Weight(len(self.addresses), sum(self.sizes.get(each, 0) for each in self.addresses))

    def parts(self) -> list[tuple[str, int]]:
        """Return the URL and size of each file that the last page loaded, largest first."""
        found = [(address, self.sizes.get(each, 0)) for each, address in self.addresses.items()]
        return sorted(found, key=lambda part: -part[1])


@contextmanager
def open_browser_context(
    browser: Browser, address: str, state: str | None
) -> Iterator[BrowserContext]:
    """Yield a Playwright browser context with an empty cache for the server at ``address``.

    ``state`` is the JSON storage state of a signed-in user, or None to stay signed out.
    """
    context = browser.new_context(
        base_url=address,
        viewport={"width": 1440, "height": 900},
        storage_state=json.loads(state) if state else None,
    )
    context.set_default_timeout(WAIT_S * 1000)
    yield context
    context.close()


def import_plan(page: Page, nodes: int, vms: int) -> str:
    """Upload a generated plan of the given size and return its URL path."""
    with tempfile.TemporaryDirectory() as folder:
        file = Path(folder) / "plan.json"
        file.write_text(plan_json.dumps(plan_of(nodes, vms)))
        page.goto("/plans/new/")
        page.set_input_files("#file input[type=file]", file)
        with page.expect_navigation():
            page.locator("#file button[type=submit]").click()
    code = page.url.partition("/plans/")[2].partition("/")[0]
    return f"/plans/{code}/"
