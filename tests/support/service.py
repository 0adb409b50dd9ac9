"""Stress test helpers that run the service as in production and simulate browsers."""

from __future__ import annotations

import os
import shutil
import signal
import socket
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterator, Mapping
from contextlib import contextmanager, suppress
from dataclasses import dataclass, field
from http.client import HTTPConnection, HTTPException
from pathlib import Path
from typing import Any
from urllib.parse import urlencode

from tests.support.commands import ROOT

HOST = "127.0.0.1"
FORM = "application/x-www-form-urlencoded"
PATIENCE_S = 300.0


class NoAnswerError(Exception):
    """Raised when the connection fails or closes before the complete response arrives."""


@contextmanager
def installation(**settings: str) -> Iterator[None]:
    """Set up Django with a temporary data folder for the duration of the ``with`` block.

    ``settings`` are extra environment variables. The database is SQLite unless DATABASE_URL is set.
    BENCH_EMPTY_DATABASE can name a SQLite file to start from, which saves creating the tables.
    Exit the program if the database already has users, because its data would be at risk.
    """
    with tempfile.TemporaryDirectory(prefix="clusterwright-bench-") as folder:
        os.environ |= {"DJANGO_SETTINGS_MODULE": "planner.settings", "VAR_DIR": folder, **settings}
        if empty := os.environ.get("BENCH_EMPTY_DATABASE"):
            shutil.copy(empty, Path(folder, "clusterwright.sqlite3"))
        import django

        django.setup()
        from planner.management.commands.serve import prepare
        from planner.models import User

        prepare()
        if User.objects.exists():
            raise SystemExit("DATABASE_URL names a database in use; this needs an empty one.")
        yield


@dataclass(slots=True)
class Answer:
    """An HTTP response with its status code, redirect location and body."""

    status: int
    location: str
    content: bytes


@dataclass(slots=True)
class Browser:
    """An HTTP client with one session and one connection, which it reopens after an error.

    ``headers`` are added to every request.
    """

    port: int
    cookies: dict[str, str]
    headers: Mapping[str, str] = field(default_factory=dict)
    connection: HTTPConnection | None = None
    sending: bool = False

    def ask(self, path: str, data: Mapping[str, Any] | None = None) -> Answer:
        """Send a GET request, or POST ``data`` as a form, and return the response.

        Raise ``NoAnswerError`` if no complete response arrives.
        """
        if data is None:
            return self.send("GET", path)
        token = {"csrfmiddlewaretoken": self.cookies["csrftoken"]}
        return self.send("POST", path, urlencode({**data, **token}, doseq=True).encode(), FORM)

    def send(self, method: str, path: str, body: bytes | None = None, kind: str = "") -> Answer:
        """Send an HTTP request with the content type ``kind``, and return the response.

        ``self.sending`` is true while a request with a body, which may change data, is in flight.
        """
        cookies = "; ".join(f"{name}={value}" for name, value in self.cookies.items())
        headers = {**self.headers, "Cookie": cookies}
        if kind:
            headers["Content-Type"] = kind
        self.sending = body is not None
        try:
            if self.connection is None:
                self.connection = HTTPConnection(HOST, self.port, timeout=PATIENCE_S)
            self.connection.request(method, path, body, headers)
            answer = self.connection.getresponse()
            content = answer.read()
        except (OSError, HTTPException) as error:
            self.close()
            raise NoAnswerError(f"{method} {path}: {error!r}") from error
        finally:
            self.sending = False
        for name, value in answer.getheaders():
            if name.lower() == "set-cookie":
                key, _, rest = value.partition("=")
                self.cookies[key] = rest.partition(";")[0]
        return Answer(answer.status, answer.getheader("Location") or "", content)

    def page(self, path: str) -> Answer:
        """Get a page, retrying until the server responds or ``PATIENCE_S`` has passed."""
        until = time.monotonic() + PATIENCE_S
        while True:
            try:
                return self.ask(path)
            except NoAnswerError:
                if time.monotonic() > until:
                    raise
                time.sleep(0.05)

    def close(self) -> None:
        """Close the connection if it is open."""
        if self.connection is not None:
            self.connection.close()
            self.connection = None


@dataclass(slots=True)
class Service:
    """The web and worker processes that ``bin/serve`` starts, running on a free port."""

    port: int = field(default_factory=lambda: free_port())
    process: subprocess.Popen[bytes] | None = None
    log: Path = field(default_factory=lambda: Path(os.environ["VAR_DIR"], "service.log"))
    checkout: Path = ROOT
    python: str = sys.executable

    def start(self) -> None:
        """Start the service as a service manager would, without waiting until it is ready."""
        command = [self.python, "manage.py", "serve", "--bind", HOST, "--port", str(self.port)]
        compiled = os.environ | {"PYTHONDONTWRITEBYTECODE": ""}  # as in ``bin/serve``
        with self.log.open("ab") as log:
            self.process = subprocess.Popen(
                command,
                cwd=self.checkout,
                env=compiled,
                stdout=log,
                stderr=log,
                start_new_session=True,
            )

    def wait(self, browser: Browser, path: str) -> None:
        """Wait until ``path`` responds with status 200, or exit with the log on timeout."""
        until = time.monotonic() + PATIENCE_S
        while True:
            with suppress(NoAnswerError):
                if browser.ask(path).status == 200:
                    return
            if time.monotonic() > until:
                log = self.read_log_tail()
                raise SystemExit(f"{path} was not answered for {PATIENCE_S:g} s. The log:\n{log}")
            time.sleep(0.01)

    def read_log_tail(self) -> str:
        """Return the last 60 lines of the service log, omitting SIGKILL messages."""
        lines = self.log.read_text("utf-8", "replace").splitlines()
        return "\n".join([line for line in lines if "SIGKILL" not in line][-60:])

    def web_workers(self) -> list[int]:
        """Return the PIDs of the gunicorn workers."""
        return [pid for pid in self.processes() if "planner.wsgi" in command_of(parent_of(pid))]

    def document_workers(self) -> list[int]:
        """Return the PIDs of the workers that generate documents."""
        return [pid for pid in self.processes() if command_of(pid)[-1:] == ["worker"]]

    def processes(self) -> list[int]:
        """Return the PIDs of all processes of the service."""
        if self.process is None or self.process.poll() is not None:
            return []
        return [self.process.pid, *find_descendants(self.process.pid)]

    def kill(self) -> None:
        """Kill all service processes at once, as in a power failure, and wait until they end.

        The process group is killed too, because a process that is just starting may not be listed
        yet.
        """
        if self.process is None:
            return
        for pid in self.processes():
            kill(pid)
        until = time.monotonic() + PATIENCE_S
        with suppress(ProcessLookupError):
            while time.monotonic() < until:
                os.killpg(self.process.pid, signal.SIGKILL)
                self.process.poll()
                time.sleep(0.002)

    def end(self) -> None:
        """Stop the service with SIGTERM, then kill any processes that remain."""
        if self.process is not None and self.process.poll() is None:
            self.process.terminate()
            with suppress(subprocess.TimeoutExpired):
                self.process.wait(PATIENCE_S)
            self.kill()


def free_port() -> int:
    """Return a local TCP port that is not in use."""
    with socket.socket() as probe:
        probe.bind((HOST, 0))
        port: int = probe.getsockname()[1]
    return port


def kill(pid: int) -> None:
    """Send SIGKILL to a process, ignoring the error if it has already ended."""
    with suppress(ProcessLookupError):
        os.kill(pid, signal.SIGKILL)


def command_of(pid: int) -> list[str]:
    """Return the command line of a process, or an empty list if it has ended."""
    try:
        return Path(f"/proc/{pid}/cmdline").read_text().split("\0")[:-1]
    except OSError:
        return []


def parent_of(pid: int) -> int:
    """Return the parent PID of a process, or 0 if the process has ended."""
    try:
        return int(Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()[1])
    except OSError:
        return 0


def find_descendants(pid: int) -> list[int]:
    """Return the PIDs of all descendants of a process."""
    children: dict[int, list[int]] = {}
    for folder in Path("/proc").glob("[0-9]*"):
        children.setdefault(parent_of(int(folder.name)), []).append(int(folder.name))
    found: list[int] = []
    waiting = [pid]
    while waiting:
        below = children.get(waiting.pop(), [])
        found += below
        waiting += below
    return found
