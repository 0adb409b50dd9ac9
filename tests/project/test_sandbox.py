import signal
import subprocess
import sys
import time
from pathlib import Path

import pytest

from planner.engine import sandbox

BODIES = {
    "echo": "return request.upper()",
    "refuses": "raise child.Refusal('No, because of this.')",
    "prints": "print('noise'); return b'answer'",
    "eats": "return b'x' * (1 << 30)",
    "sleeps": "import time; time.sleep(60); return b''",
    "computes": "exec('while True: pass')",
    "crashes": "raise RuntimeError('a fault')",
    "environment": "import os; return '\\n'.join(sorted(os.environ)).encode()",
    "forks": (
        "import subprocess, sys, time; "
        "p = subprocess.Popen([sys.executable, '-c', 'import time; time.sleep(60)']); "
        "import pathlib; pathlib.Path(request.decode()).write_text(str(p.pid)); "
        "time.sleep(60); return b''"
    ),
}


@pytest.fixture
def run(tmp_path, monkeypatch):
    """Return a function that runs a code snippet in a sandboxed subprocess and returns its reply.

    The function takes the snippet's key in ``BODIES``, the request bytes, an optional monitoring
    callback and resource limits.
    """

    def start(name, request=b"", check=None, **limits):
        module = tmp_path / f"body_{name}.py"
        module.write_text(
            f"import sys; sys.path.insert(0, {str(sandbox.ROOT)!r})\n"
            "from planner.engine import sandbox as child\n\n"
            f"def work(request):\n    {BODIES[name]}\n\n"
            "child.serve(work)\n"
        )
        monkeypatch.setattr(sandbox, "ROOT", tmp_path)
        limits = sandbox.Limits(**{"seconds": 20, **limits})
        if check is None:
            return sandbox.run(f"body_{name}", request, limits)
        with sandbox.Child(f"body_{name}", limits) as child:
            return child.ask(request, check)

    return start


def test_sandbox_returns_response_of_subprocess(run):
    assert run("echo", b"hello") == b"HELLO"


def test_monitored_subprocess_handles_request_larger_than_pipe_buffer(run):
    assert run("echo", b"x" * 1_000_000, check=lambda: None) == b"X" * 1_000_000


def test_subprocess_is_aborted_when_callback_that_monitors_it_raises_exception(run):
    def give_up():
        raise InterruptedError

    begun = time.monotonic()
    with pytest.raises(InterruptedError):
        run("sleeps", check=give_up, seconds=50)

    assert time.monotonic() - begun < 40


def test_subprocess_print_output_is_not_part_of_response(run):
    assert run("prints") == b"answer"


def test_refusal_in_subprocess_raises_refused_error_in_parent_with_same_message(run):
    with pytest.raises(sandbox.RefusedError, match=r"^No, because of this\.$"):
        run("refuses")


def test_exceeding_memory_limit_raises_out_of_memory_error(run):
    with pytest.raises(sandbox.OutOfMemoryError, match="memory limit of 256 MiB"):
        run("eats", memory_mib=256)


@pytest.mark.parametrize(("kib", "mib"), [(900_000, 878.90625), (2_000_000, 1024)])
def test_lower_of_inherited_and_requested_memory_limit_applies(kib, mib):
    code = (
        "import resource; from planner.engine import sandbox; sandbox.limit_process(1024, 1); "
        "print(*(each / 2**20 for each in resource.getrlimit(resource.RLIMIT_AS)))"
    )
    command = f'ulimit -v {kib}; exec "$0" -c "$1"'

    ended = subprocess.run(
        ["/bin/sh", "-c", command, sys.executable, code],
        cwd=sandbox.ROOT,
        capture_output=True,
        text=True,
        check=True,
    )

    assert [float(each) for each in ended.stdout.split()] == [mib, mib]


@pytest.mark.slow
def test_sleeping_subprocess_is_stopped_at_time_limit(run):
    started = time.monotonic()

    with pytest.raises(sandbox.TookTooLongError, match=r"after 0\.5 seconds"):
        run("sleeps", seconds=0.5)

    assert time.monotonic() - started < 10


@pytest.mark.slow
def test_cpu_time_limit_ends_busy_subprocess_without_help_from_parent_process(tmp_path):
    """If the parent is killed, the subprocess's own CPU time limit must still end it."""
    code = "from planner.engine import sandbox; sandbox.limit_process(1024, 1)\nwhile True: pass"

    ended = subprocess.run([sys.executable, "-c", code], cwd=sandbox.ROOT, timeout=30, check=False)

    assert ended.returncode == -signal.SIGXCPU


@pytest.mark.slow
def test_timeout_also_kills_children_of_subprocess(run, tmp_path):
    note = tmp_path / "pid"

    with pytest.raises(sandbox.TookTooLongError):
        run("forks", str(note).encode(), seconds=3)

    pid = int(note.read_text())
    deadline = time.monotonic() + 10
    while time.monotonic() < deadline and _runs(pid):
        time.sleep(0.05)
    assert not _runs(pid)


@pytest.mark.slow
def test_busy_subprocess_cleans_up_and_exits_when_parent_is_killed(tmp_path):
    (tmp_path / "orphan.py").write_text(
        f"import os, pathlib, sys; sys.path.insert(0, {str(sandbox.ROOT)!r})\n"
        "from planner.engine import sandbox\n"
        "def work(request):\n"
        "    pathlib.Path('note').write_text(f'{os.getpid()} {os.getenv(\"TMPDIR\")}')\n"
        "    os.kill(os.getppid(), 9)\n"
        "    while True: pass\n"
        "sandbox.serve(work)\n"
    )
    code = (
        f"from planner.engine import sandbox; sandbox.ROOT = {str(tmp_path)!r}; "
        "sandbox.run('orphan', b'', sandbox.Limits(seconds=30))"
    )

    subprocess.run([sys.executable, "-c", code], cwd=sandbox.ROOT, check=False)

    pid, folder = (tmp_path / "note").read_text().split(maxsplit=1)
    deadline = time.monotonic() + 20
    while time.monotonic() < deadline and _runs(int(pid)):
        time.sleep(0.05)
    assert not _runs(int(pid))
    assert not Path(folder).exists()


def _runs(pid):
    try:
        return Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()[0] != "Z"
    except FileNotFoundError, ProcessLookupError:
        return False


def test_subprocess_crash_is_logged_but_hidden_from_user(run, caplog):
    with pytest.raises(sandbox.CrashedError) as error:
        run("crashes")

    assert "a fault" not in str(error.value)
    assert "RuntimeError: a fault" in caplog.text


@pytest.mark.parametrize(
    ("status", "said"),
    [(-9, sandbox.KILLED), (-11, sandbox.CRASHED), (1, sandbox.CRASHED)],
)
def test_exit_message_distinguishes_killed_from_crashed(status, said):
    assert sandbox.exit_message(status) == said


def test_sandbox_refuses_request_when_all_slots_are_busy(run, monkeypatch):
    monkeypatch.setattr(sandbox, "WAIT_S", 0.01)
    with sandbox.CHILD_SLOTS, sandbox.CHILD_SLOTS, pytest.raises(sandbox.RefusedError) as error:
        run("echo", b"x")

    assert str(error.value) == sandbox.BUSY


def test_subprocess_environment_contains_no_secrets(run, monkeypatch):
    monkeypatch.setenv("SECRET_KEY", "very secret")
    monkeypatch.setenv("DATABASE_URL", "postgres://user:word@host/base")

    names = set(run("environment").decode().split("\n"))

    assert names.isdisjoint({"SECRET_KEY", "DATABASE_URL"})
    assert names >= {"PATH", "SOURCE_DATE_EPOCH"}
