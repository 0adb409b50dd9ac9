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

from playwright.sync_api import Browser, sync_playwright

from tests.browser.weighing import STEPS, Scale, Weight, import_plan, open_browser_context
from tests.support.temporary_server import ARGUMENTS, chromium, run_temporary_server, set_up

SIZES = ((2, 12), (16, 200))
PAGES = ("", *(f"{step}/" for step in (*STEPS, "findings", "documents")))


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
