"""Fixtures and helpers that run Chromium against the live server.

A test that uses ``page`` fails if the page violates the Content Security Policy or logs an error.
"""

import os
import socket
from pathlib import Path

import pytest
from axe_playwright_python.sync_playwright import Axe
from django.contrib.staticfiles.handlers import StaticFilesHandler
from django.test import Client
from django.urls import reverse
from playwright.sync_api import expect
from pytest_django.live_server_helper import LiveServer

from planner.models import User
from tests.support.generated import select_cases
from tests.support.temporary_server import chromium

os.environ.setdefault("DJANGO_ALLOW_ASYNC_UNSAFE", "true")

ARGUMENTS = [
    "--disable-gpu",
    "--disable-quic",
    "--disable-background-networking",
    "--disable-component-update",
    "--disable-sync",
    "--no-first-run",
    # No page lives long enough to profit from optimized code or from collecting garbage early.
    "--js-flags=--no-opt --no-maglev --min-semi-space-size=32 --single-threaded-gc",
]
TIMEOUT_MS = 60_000  # Only a failing test waits this long, so it can allow for a slow computer.
expect.set_options(timeout=TIMEOUT_MS)
CACHE_SECONDS = 10**9  # The server's date can be years behind the browser's.

# htmx logs these when a newer request replaces an older one. A real failure has more text.
REPLACED = ("htmx:afterRequest,", "htmx:sendAbort,")

NO_SCRIPT = pytest.param("no script", marks=pytest.mark.very_slow)
SCRIPT_MODES = select_cases(["script", NO_SCRIPT], exhaustive_only=[NO_SCRIPT])
in_both_modes = pytest.mark.parametrize("page", ["script", NO_SCRIPT], indirect=True)


@pytest.fixture(scope="session")
def browser_type_launch_args(browser_type):
    path = chromium() or browser_type.executable_path
    if not Path(path).exists():
        pytest.skip("Chromium is missing. Run bin/test or 'playwright install chromium'.")
    return {"executable_path": path, "args": ARGUMENTS, "headless": True}


class CachedStaticFiles(StaticFilesHandler):
    """Lets the browser keep static files, as in production, instead of asking on every page."""

    def serve(self, request):
        response = super().serve(request)
        response["Cache-Control"] = f"max-age={CACHE_SECONDS}"
        return response


@pytest.fixture(scope="session")
def live_server():
    server = LiveServer("localhost", start=False)
    server.thread.static_handler = CachedStaticFiles
    server.start()
    # Django sends headers and body separately, and the body would wait for a delayed ACK.
    server.thread.httpd.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
    yield server
    server.stop()


@pytest.fixture(scope="session", autouse=True)
def _import_views():
    """Import all views up front, so that the import does not use up the first page's timeout."""
    reverse("account_login")


@pytest.fixture(params=SCRIPT_MODES)
def page(request, browser, live_server):
    """Yield a browser page, once with JavaScript and once without.

    Only exhaustive runs try every test without JavaScript, because ``tests/web`` already posts
    every form without it. Use ``in_both_modes`` for what only a browser can show.
    """
    context = browser.new_context(
        base_url=live_server.url,
        java_script_enabled=request.param == "script",
        viewport={"width": 1440, "height": 900},
        accept_downloads=True,
    )
    context.set_default_timeout(TIMEOUT_MS)
    page = context.new_page()
    complaints = []
    page.on("console", lambda m: complaints.append(m.text) if m.type == "error" else None)
    page.on("pageerror", lambda error: complaints.append(str(error)))
    yield page
    context.close()
    assert [text for text in complaints if not text.startswith(REPLACED)] == []


@pytest.fixture
def scripted(browser, live_server):
    """Yield a browser page with JavaScript enabled."""
    context = browser.new_context(base_url=live_server.url)
    context.set_default_timeout(TIMEOUT_MS)
    yield context.new_page()
    context.close()


def add_session(page, email):
    """Sign the user in with a session cookie. The form has its own tests."""
    client = Client()
    client.force_login(User.objects.get(email=email))
    value = client.cookies["sessionid"].value
    page.context.add_cookies(
        [{"name": "sessionid", "value": value, "domain": "localhost", "path": "/"}]
    )


def sign_in(page, email, path="/plans/"):
    """Sign the user in and open ``path``."""
    add_session(page, email)
    page.goto(path)


def find_message(page, text, **options):
    """Locate a message in the main content, ignoring its copy in the live region.

    The live region repeats the message after half a second.
    """
    return page.get_by_role("main").get_by_text(text, **options)


def barriers(page, *, on_phone=False):
    """Check the page for accessibility problems, and return a dict of the checks that failed.

    ``"light"`` and ``"dark"`` hold the axe violations in each color scheme. In dark mode, only
    color contrast is checked, because nothing else differs. ``"wide"`` and ``"phone"`` hold the
    horizontal overflow in pixels, in the current window and at phone width. With ``on_phone``,
    axe also checks the page at phone width, and ``"light phone"`` holds those violations.
    """
    found = {"light": violations(page), "wide": sideways_px(page)}
    page.emulate_media(color_scheme="dark")
    found["dark"] = violations(page, "color-contrast")
    page.emulate_media(color_scheme="light")
    window = page.viewport_size
    page.set_viewport_size({"width": 390, "height": 844})
    found["phone"] = sideways_px(page)
    if on_phone:
        found["light phone"] = violations(page)
    page.set_viewport_size(window)
    return {where: each for where, each in found.items() if each}


def sideways_px(page):
    """Return the number of pixels by which the page overflows its window horizontally."""
    return page.evaluate(
        "document.documentElement.scrollWidth - document.documentElement.clientWidth"
    )


def violations(page, *only):
    """Return the rule ID, impact and first three elements of each violation that axe finds.

    Pass rule IDs as ``only`` to run just those rules.
    """
    page.wait_for_load_state()  # A click returns before the next page has its styles and scripts.
    options = {"resultTypes": ["violations"], **({"runOnly": list(only)} if only else {})}
    axe = Axe()
    if page.evaluate("window.axe === undefined"):
        page.evaluate(axe.axe_script)
    found = page.evaluate("async options => (await axe.run(options)).violations", options)
    return [
        (each["id"], each["impact"], [node["target"] for node in each["nodes"]][:3])
        for each in found
    ]
