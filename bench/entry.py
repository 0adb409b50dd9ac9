"""Benchmark of the effort that a consultant's tasks take: ``.venv/bin/python -m bench.entry``.

Performs each task in a real Chromium against a server with an empty database, and finds fields and
buttons by their visible labels. Each typed or selected value counts as a field. The browser counts
every page load, and every click on a link, button, radio button, checkbox or fold. A task starts
from the plan list, unless it has another starting point. Exits with status 1 if a task exceeds a
limit.
"""

from __future__ import annotations

import sys

from playwright.sync_api import sync_playwright

from tests.browser.consultant import TASKS, Hand
from tests.support.temporary_server import ARGUMENTS, WAIT_S, chromium, run_temporary_server, set_up

# The wizard's defaults cover the rest: Windows Server 2025, iSCSI and four ports of 25 Gbit/s.

# Reports the user's clicks, but not those that a script makes.


COUNTED = ("fields", "pages", "clicks")


def main() -> None:
    """Run the tasks in order, and print how many fields, pages and clicks each one took."""
    is_within = True
    with sync_playwright() as playwright, run_temporary_server() as (address, code):
        browser = playwright.chromium.launch(executable_path=chromium(), args=ARGUMENTS)
        page = browser.new_page(base_url=address)
        page.set_default_timeout(WAIT_S * 1000)
        set_up(page, code)
        hand = Hand(page)
        print(f"{'':45}" + "".join(f"{name:>8}{'most':>6}" for name in COUNTED))
        for task in TASKS:
            page.goto("/plans/")
            if task.prepare:
                task.prepare(hand)
            hand.start_counting()
            task.do(hand)
            results = [(getattr(hand, name), getattr(task, name)) for name in COUNTED]
            is_within &= all(most is None or count <= most for count, most in results)
            numbers = "".join(f"{count:8}{most or '':>6}" for count, most in results)
            print(f"{task.name:45}{numbers}", flush=True)
        browser.close()
    sys.exit(not is_within)


if __name__ == "__main__":
    main()
