"""Runs work in a killable subprocess with time and memory limits and without our secrets.

PDFs are created, and untrusted PDFs are read, in a separate process. The parent writes bytes to the
child's standard input and reads bytes from its standard output. The child loads its libraries, sets
its own limits, and only then reads the request. If it rejects the request, it returns one plain
sentence, regardless of what its libraries print.

Only Linux enforces every limit. macOS rejects the memory limit, and on Windows only the parent's
timeout applies.
"""

from __future__ import annotations

import logging
import os
import shutil
import signal
import subprocess
import sys
import threading
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor, wait
from contextlib import suppress
from dataclasses import dataclass
from functools import partial
from tempfile import TemporaryDirectory

from planner.paths import PACKAGE

log = logging.getLogger(__name__)

ROOT = PACKAGE.parent
NICE = 10  # other users' page loads and saves take priority
REFUSED = 65
OUT_OF_MEMORY = 66
STDERR_KEPT = 4000
CHILD_SLOTS = threading.BoundedSemaphore(2)  # leaves two of the four web threads for pages
WAIT_S = 3
CHECK_S = 0.1
PARENT_CHECK_S = 0.5
BUSY = "The server is busy processing other files. Try again in a minute."
CRASHED = "An unexpected error occurred. See the server log for details."
KILLED = "The process was terminated by the system, possibly because the server ran out of memory."

# Environment variables that a child inherits: library, font and cache paths, but no secrets.
INHERITED = (
    "DYLD_FALLBACK_LIBRARY_PATH",
    "DYLD_LIBRARY_PATH",
    "FONTCONFIG_FILE",
    "HOME",
    "LD_LIBRARY_PATH",
    "SYSTEMROOT",
    "TMPDIR",
    "XDG_CACHE_HOME",
)


FIXED_VARIABLES = {
    "LANG": "C.UTF-8",
    "PATH": "/nonexistent",  # keeps ctypes from running compilers to find libraries
    "PYTHONDONTWRITEBYTECODE": "1",
    # Keeps libraries such as fontTools from writing the time. ZIP files know no date before 1980.
    "SOURCE_DATE_EPOCH": "315619200",
}


@dataclass(frozen=True, slots=True)
class Limits:
    """Resource limits for a child process.

    ``seconds`` limits both wall-clock time and CPU time. ``memory_mib`` limits the address space.
    """

    seconds: float = 120
    memory_mib: int = 2048


class ChildError(Exception):
    """Raised when a child process returns no result. The message is a sentence for the user."""


class RefusedError(ChildError):
    """Raised when the child process rejects the request or cannot be started."""


class TookTooLongError(ChildError):
    """Raised when the child process is killed for exceeding its time limit."""


class OutOfMemoryError(ChildError):
    """Raised when the child process reaches its memory limit."""


class CrashedError(ChildError):
    """Raised when the child process fails unexpectedly. Its traceback is in the log."""


class Refusal(Exception):  # noqa: N818 - an answer of the child, not a fault of it
    """Raised inside a child process to return an error message instead of a result."""


class Child:
    """A subprocess that loads ``module``, waits for one request, responds and exits.

    Starting it before the request arrives hides the time that its libraries take to load. Its
    temporary files go in a folder that the parent deletes, because a killed process cannot clean
    up.
    """

    def __init__(self, module: str, limits: Limits) -> None:
        self._module, self._limits = module, limits
        self._folder = TemporaryDirectory(prefix="clusterwright-", ignore_cleanup_errors=True)
        limit = (str(limits.memory_mib), str(int(limits.seconds) + 1))
        self._process = subprocess.Popen(  # noqa: S603 - our own interpreter and our own module
            [sys.executable, "-m", module, *limit, str(os.getpid()), self._folder.name],
            cwd=ROOT,
            env={**environment(), "TMPDIR": self._folder.name},
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            stderr=subprocess.PIPE,
            start_new_session=True,
        )

    def __enter__(self) -> Child:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def is_gone(self) -> bool:
        """Return whether the process has already exited, for example because it was killed."""
        return self._process.poll() is not None

    def ask(self, request: bytes, check: Callable[[], None] | None = None) -> bytes:
        """Send the request to the child process and return its response.

        Raise a subclass of ``ChildError`` if the child rejects the request, exceeds a limit or
        crashes. The optional callback ``check`` is called repeatedly during the wait. If the
        callback raises an exception, the child is killed.
        """
        exchange = partial(self._process.communicate, request, timeout=self._limits.seconds)
        try:
            answer, errors = self._watch(exchange, check) if check else exchange()
        except subprocess.TimeoutExpired:
            raise TookTooLongError(
                f"Processing timed out after {self._limits.seconds:g} seconds."
            ) from None
        _log(self._module, errors)
        return _answer(self._process.returncode, answer, self._limits)

    def _watch(
        self, exchange: Callable[[], tuple[bytes, bytes]], check: Callable[[], None]
    ) -> tuple[bytes, bytes]:
        with ThreadPoolExecutor(1) as pool:
            outcome = pool.submit(exchange)
            try:
                while not wait([outcome], CHECK_S).done:
                    check()
            finally:
                if not outcome.done():
                    self._kill()
            return outcome.result()

    def _kill(self) -> None:
        with suppress(ProcessLookupError, PermissionError):
            if sys.platform == "win32":
                self._process.kill()
            else:
                os.killpg(self._process.pid, signal.SIGKILL)

    def close(self) -> None:
        """Kill the child's process group and delete its temporary files."""
        self._kill()
        self._process.wait()
        for pipe in (self._process.stdin, self._process.stdout, self._process.stderr):
            if pipe is not None:
                with suppress(BrokenPipeError):  # input that it did not read
                    pipe.close()
        self._folder.cleanup()


def run(module: str, request: bytes, limits: Limits) -> bytes:
    """Run ``python -m module`` with ``request`` as its input and return its output.

    Raise ``RefusedError`` if the child rejects the request or too many children are already
    running. Other failures raise ``TookTooLongError``, ``OutOfMemoryError`` or ``CrashedError``.
    """
    if not CHILD_SLOTS.acquire(timeout=WAIT_S):
        raise RefusedError(BUSY)
    try:
        with Child(module, limits) as child:
            return child.ask(request)
    finally:
        CHILD_SLOTS.release()


def _log(module: str, errors: bytes) -> None:
    text = errors.decode("utf-8", "replace")[-STDERR_KEPT:].strip()
    if text:
        log.warning("Error output from %s: %r", module, text)


def _answer(status: int, answer: bytes, limits: Limits) -> bytes:
    if status == 0:
        return answer
    if status == REFUSED:
        raise RefusedError(answer.decode("utf-8"))
    if status in (OUT_OF_MEMORY, -signal.SIGABRT):  # Rust extensions abort when out of memory
        raise OutOfMemoryError(f"Processing exceeded the memory limit of {limits.memory_mib} MiB.")
    if sys.platform != "win32" and status == -signal.SIGXCPU:
        raise TookTooLongError(
            f"Processing exceeded the CPU time limit of {limits.seconds:g} seconds."
        )
    raise CrashedError(exit_message(status))


def exit_message(status: int) -> str:
    """Return the user-facing message for a child process that was killed or crashed."""
    return KILLED if sys.platform != "win32" and status == -signal.SIGKILL else CRASHED


def environment() -> dict[str, str]:
    """Return the environment variables for a child process, which include no secrets."""
    inherited = {name: os.environ[name] for name in INHERITED if name in os.environ}
    return {**inherited, **FIXED_VARIABLES}


def serve(work: Callable[[bytes], bytes], load: Callable[[], object] = lambda: None) -> None:
    """Act as the child process: set limits, run ``work`` on stdin, write the result and exit.

    ``load`` is called first, before the limits are set. The limits come from the command-line
    arguments that ``Child`` passes. Anything that libraries print is redirected to standard error,
    so that standard output contains only the result.
    """
    result_descriptor = os.dup(1)
    os.dup2(2, 1)
    memory_mib, seconds, parent = (int(text) for text in sys.argv[1:4])
    if sys.platform != "win32":
        os.nice(NICE)
        _exit_with_parent(parent, folder=sys.argv[4])
    try:
        load()
        limit_process(memory_mib, seconds)
        answer, status = work(sys.stdin.buffer.read()), 0
    except Refusal as refusal:
        answer, status = str(refusal).encode(), REFUSED
    except MemoryError:
        answer, status = b"", OUT_OF_MEMORY
    with os.fdopen(result_descriptor, "wb") as stream:
        stream.write(answer)
    sys.stderr.flush()
    os._exit(status)  # a normal interpreter shutdown takes a tenth of a second


def _exit_with_parent(parent: int, folder: str) -> None:
    """Make this process delete its temporary folder and exit if its parent is killed.

    A child has its own session, so signals for the parent's terminal do not reach it. It polls with
    a timer, because a thread would take up part of its limited address space.
    """

    def check(*_: object) -> None:
        if os.getppid() != parent:
            shutil.rmtree(folder, ignore_errors=True)
            os._exit(1)

    signal.signal(signal.SIGALRM, check)
    signal.siginterrupt(signal.SIGALRM, False)
    signal.setitimer(signal.ITIMER_REAL, PARENT_CHECK_S, PARENT_CHECK_S)


def limit_process(memory_mib: int, seconds: int) -> None:
    """Limit this process's address space and CPU time, and disable core dumps.

    Existing limits that are lower stay in effect.
    """
    if sys.platform == "win32":
        return
    import resource  # not available on Windows

    memory = memory_mib * 1024 * 1024
    limits = [(resource.RLIMIT_CPU, seconds, seconds + 5), (resource.RLIMIT_CORE, 0, 0)]
    if sys.platform != "darwin":
        limits.append((resource.RLIMIT_AS, memory, memory))
    for kind, soft, hard in limits:
        existing = [limit for limit in resource.getrlimit(kind) if limit != resource.RLIM_INFINITY]
        if existing:  # A soft limit without a hard one caps both new limits.
            soft = min(soft, min(existing))
            hard = min(hard, max(existing))
        resource.setrlimit(kind, (soft, hard))
