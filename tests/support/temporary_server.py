"""Helpers that start a server with an empty database and drive it with a browser."""

from __future__ import annotations

import os
import re
import shutil
import socket
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from playwright.sync_api import Page

from tests.support.commands import ROOT

WAIT_S = 60
START_S = 180  # creating the tables can take more than a minute on a busy computer
PASSWORD = "a sturdy fence 42"
ARGUMENTS = ["--disable-gpu", "--disable-background-networking", "--no-first-run"]


@contextmanager
def run_temporary_server(database: Path | None = None) -> Iterator[tuple[str, str]]:
    """Run a server with an empty database; yield its URL and the code for the setup page.

    The code is needed to create the first account. If ``database`` is given, the server starts from
    a copy of that SQLite file, which saves creating the tables.
    """
    with tempfile.TemporaryDirectory() as var:
        if database:
            shutil.copy(database, Path(var) / "clusterwright.sqlite3")
        with socket.socket() as probe:
            probe.bind(("127.0.0.1", 0))
            port = probe.getsockname()[1]
        command = [sys.executable, "manage.py", "serve", "--port", str(port)]
        environment = {**os.environ, "VAR_DIR": var}
        log = Path(var) / "server.log"
        with log.open("w") as out:
            server = subprocess.Popen(command, cwd=ROOT, env=environment, stdout=out, stderr=out)
        try:
            code = wait_for(log, r"/setup/\?code=(\S+)")
            wait_until_open(port)
            yield f"http://127.0.0.1:{port}", code
        finally:
            server.terminate()
            server.wait(WAIT_S)


def chromium() -> str | None:
    """Return the path of the fastest installed Chromium, or None to use Playwright's own."""
    names = ("chromium-headless-shell", "chromium", "chromium-browser")
    return next(filter(None, map(shutil.which, names)), None)


def wait_for(log: Path, pattern: str) -> str:
    """Wait until ``pattern`` appears in the server log, and return its first group."""
    until = time.monotonic() + START_S
    while time.monotonic() < until:
        found = re.search(pattern, log.read_text())
        if found:
            return found[1]
        time.sleep(0.1)
    raise RuntimeError(log.read_text())


def wait_until_open(port: int) -> None:
    """Wait until the local port accepts connections, or raise ``RuntimeError`` on timeout."""
    until = time.monotonic() + WAIT_S
    while time.monotonic() < until:
        with socket.socket() as probe:
            if probe.connect_ex(("127.0.0.1", port)) == 0:
                return
        time.sleep(0.1)
    raise RuntimeError(f"nothing listens on port {port}")


def set_up(page: Page, code: str) -> None:
    """Create the first account with the server's setup ``code``.

    This opens the link that the server prints, and signs the new user in.
    """
    page.goto(f"/setup/?code={code}")
    answers = {"name": "Alice", "email": "alice@example.org", "password": PASSWORD}
    for name, text in answers.items():
        page.fill(f"[name={name}]", text)
    with page.expect_navigation():
        page.locator("main button[type=submit]").click()
