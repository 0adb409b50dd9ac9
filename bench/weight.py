"""Benchmark of the bytes transferred for each page: ``.venv/bin/python -m bench.weight``.

Starts the server as ``bin/serve`` does and opens each page in a real Chromium, once with an empty
cache and once with a warm one. Sizes are the transferred bytes as the browser counts them,
including response headers. Files served from the cache count as zero.

The goal is at most 110 KB for a first visit (the sign-in page or a plan section with an empty
cache) and at most 30 KB for a plan section with a warm cache.
"""

from __future__ import annotations

import argparse
import json
import tempfile
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path

from playwright.sync_api import Browser, BrowserContext, Page, sync_playwright

from bench.browser import ARGUMENTS, WAIT_S, chromium, run_temporary_server, set_up
from bench.plans import plan_of
from planner.engine import plan_json

SIZES = ((2, 12), (16, 200))
STEPS = (
    "requirements",
    "servers",
    "networks",
    "networks/nics",
    "storage",
    "cluster",
)
PAGES = ("", *(f"{step}/" for step in (*STEPS, "findings", "documents")))
FIRST_KB, LATER_KB = 110, 30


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
        speed = {"downloadThroughput": 20_000, "uploadThroughput": 20_000}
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


def weigh_cold_and_warm(
    browser: Browser, base: str, state: str | None, address: str
) -> tuple[Weight, Weight]:
    """Load the page ``address`` twice, and return its ``Weight`` with a cold and a warm cache.

    ``base`` is the server's URL, and ``state`` is the JSON storage state of a signed-in user.
    """
    with open_browser_context(browser, base, state) as context:
        scale = Scale(context.new_page())
        return scale.weigh(address), scale.weigh(address)


def line(name: str, cold: Weight, warm: Weight) -> str:
    """Format a table row with a page's requests and size for a cold and a warm cache."""
    return f"{name:24}{cold.requests:9}{cold.kb:10.1f}{warm.requests:12}{warm.kb:10.1f}"


def main() -> None:
    """Print the transferred size of each page, and of each file if ``--parts`` is given."""
    parser = argparse.ArgumentParser(description="Weigh pages on the wire.")
    parser.add_argument("--parts", action="store_true", help="list what first visits are made of")
    options = parser.parse_args()
    with sync_playwright() as playwright, run_temporary_server() as (base, code):
        browser = playwright.chromium.launch(executable_path=chromium(), args=ARGUMENTS)
        with open_browser_context(browser, base, None) as context:
            page = context.new_page()
            set_up(page, code)
            plans = [(nodes, vms, import_plan(page, nodes, vms)) for nodes, vms in SIZES]
            state = json.dumps(context.storage_state())
        print(f"{'':24}{'empty cache':>19}{'warm cache':>22}")
        print(f"{'page':24}{'requests':>9}{'KB':>10}{'requests':>12}{'KB':>10}")
        print(line("sign in", *weigh_cold_and_warm(browser, base, None, "/account/login/")))
        print(line("rules", *weigh_cold_and_warm(browser, base, None, "/rules/")))
        print(line("plans", *weigh_cold_and_warm(browser, base, state, "/plans/")), flush=True)
        for nodes, vms, address in plans:
            print(f"{nodes} nodes, {vms} virtual machines")
            for each in PAGES:
                cold, warm = weigh_cold_and_warm(browser, base, state, address + each)
                print(line(f"  {each.rstrip('/') or 'hub'}", cold, warm), flush=True)
        visit(browser, base, state, plans[0][2], parts=options.parts)
        browser.close()


def visit(browser: Browser, base: str, state: str, plan: str, *, parts: bool) -> None:
    """Print the transferred size of the sign-in page and then of a plan's table of VMs.

    The browser starts with an empty cache. ``plan`` is the plan's URL path, and ``state`` holds the
    cookies of a signed-in user. With ``parts``, the size of each file is printed too.
    """
    with open_browser_context(browser, base, None) as context:
        scale = Scale(context.new_page())
        first = scale.weigh("/account/login/")
        made_of = scale.parts()
        context.add_cookies(json.loads(state)["cookies"])
        then = scale.weigh(f"{plan}requirements/")
        made_of += scale.parts()
    both_pages = first + then
    print("First visit")
    print(f"  the sign-in page: {first.requests} requests, {first.kb:.1f} KB")
    print(f"  the first step after it: {then.requests} requests, {then.kb:.1f} KB")
    print(f"  together: {both_pages.requests} requests, {both_pages.kb:.1f} KB")
    if parts:
        for address, size in made_of:
            print(f"    {size:7} {address.removeprefix(base)}")


if __name__ == "__main__":
    main()
