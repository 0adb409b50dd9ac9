"""Tests that rendering a PDF from malicious text opens no connections and starts no programs.

The PDF is rendered once under an audit hook, which sees what Python does, and once under strace,
which also sees what native libraries do.
"""

import io
import json
import os
import re
import shutil
import subprocess
import sys
import sysconfig
from dataclasses import replace
from pathlib import Path

import pikepdf
import pytest

from planner.engine import plan_json, sandbox
from planner.engine.sandbox import ROOT
from tests.documents.conftest import example
from tests.documents.pdf.hostile import MARKUP, filled
from tests.documents.pdf.marked import painted
from tests.support.strategies import repaired

pytestmark = pytest.mark.everyday

WRITES = os.O_WRONLY | os.O_RDWR | os.O_CREAT | os.O_TRUNC | os.O_APPEND
PYTHON = [
    *(sys.prefix, sys.base_prefix, os.path.realpath(sys.base_prefix)),
    *(sysconfig.get_path(name) for name in ("stdlib", "platstdlib", "purelib", "platlib")),
]
SYSTEM = [
    *("/lib", "/lib64", "/usr/lib", "/usr/lib64", "/usr/local/lib", "/etc/ld.so.cache"),
    *("/etc/ld.so.preload", "/etc/ld.so.conf", "/etc/ld.so.conf.d", "/usr/share/locale"),
    *("/usr/share/zoneinfo", "/etc/localtime", "/usr/share/mime", "/etc/mime.types"),
    *("/etc/locale.alias", "/etc/ssl/openssl.cnf", "/proc/filesystems"),
    *("/dev/null", "/dev/urandom", "/sys/devices/system/cpu", "/proc/self/maps"),
    *(
        "/proc/meminfo",
        "/proc/cpuinfo",
        "/proc/mounts",
        "/proc/self/cgroup",
        "/proc/self/fd",
        "/proc/self/status",
        "/sys/fs/cgroup",
        "/proc/sys/vm/overcommit_memory",
    ),
]
FONTS = [
    *("/usr/share/fonts", "/usr/local/share/fonts", "/usr/share/fontconfig", "/etc/fonts"),
    *("/var/cache/fontconfig", "/usr/share/ghostscript", "/usr/share/poppler"),
    *(Path.home() / each for each in (".cache/fontconfig", ".fonts", ".local/share/fonts")),
    *(Path.home() / each for each in (".config/fontconfig", ".fonts.conf", ".fonts.conf.d")),
]
OURS = [ROOT / each for each in ("planner", "templates", "static", "tests", "pyproject.toml")]
PRESSED = """
import sys
from planner.engine import plan_json
from planner.engine.documents.pdf.process import render
from tests.documents.pdf.hostile import info
plan = plan_json.loads(sys.stdin.buffer.read())
sys.stdout.buffer.write(render(plan, info()))
"""


def elsewhere(paths, places):
    """Return the ``paths`` that are not under any directory in ``places``, resolving symlinks."""
    homes = {Path(os.path.realpath(place)) for place in places}
    return sorted(path for path in paths if homes.isdisjoint(_lineage(path)))


def _lineage(path):
    real = Path(os.path.realpath(path))
    return {real, *real.parents}


@pytest.fixture(scope="module")
def plan():
    """Return the JSON of a small, quickly rendered plan that is filled with malicious text."""
    full_plan = example("article-3nic-iscsi")
    small = replace(full_plan, nodes=full_plan.nodes[:1], vms=full_plan.vms[:2])
    return plan_json.dumps(filled(repaired(small), MARKUP)).encode()


@pytest.fixture(scope="module")
def folder(tmp_path_factory):
    """Return the temporary directory, which is the only place the PDF process may write to."""
    folder = tmp_path_factory.mktemp("sealed")
    (folder / "tmp").mkdir()
    return folder


def run(command, plan, folder):
    done = subprocess.run(
        command,
        input=plan,
        capture_output=True,
        cwd=ROOT,
        env={**os.environ, **sandbox.FIXED_VARIABLES, "TMPDIR": str(folder / "tmp")},
        check=False,
    )
    assert (done.returncode, done.stderr.decode()) == (0, "")
    return done.stdout


# Under the audit hook


@pytest.fixture(scope="module")
def watched(plan, folder):
    """Render the plan's PDF under a Python audit hook, and return the PDF and the audit events."""
    log = folder / "events"
    pdf = run([sys.executable, "-m", "tests.documents.pdf.watched", str(log)], plan, folder)
    return pdf, [json.loads(line) for line in log.read_text().splitlines()]


def opened(watched):
    """Return ``(path, is_write)`` for each file that was opened by name while rendering the PDF.

    ``watched`` is the result of the fixture of that name: the PDF and its audit events.
    """
    return {
        (str(path), bool(flags & WRITES))
        for event, (path, _mode, flags) in (each for each in watched[1] if each[0] == "open")
        if isinstance(path, str)
    }


def test_audit_hook_records_files_sockets_and_subprocesses(tmp_path):
    """Without this check, an empty audit log in the other tests would prove nothing."""
    log = tmp_path / "events"
    code = (
        f"from tests.documents.pdf.watched import watch; watch({str(log)!r})\n"
        "import socket, subprocess, urllib.request\n"
        "open('/etc/passwd').close()\n"
        "socket.socket().close()\n"
        "subprocess.run(['true'])\n"
    )

    subprocess.run([sys.executable, "-c", code], cwd=ROOT, check=True)

    seen = [json.loads(line) for line in log.read_text().splitlines()]
    assert ["open", ["/etc/passwd", "r", 524288]] in seen
    assert {"socket.__new__", "subprocess.Popen"} <= {event for event, _arguments in seen}


def test_pdf_rendering_opens_no_socket_and_fetches_only_data_urls(watched):
    network = [each for each in watched[1] if each[0].startswith(("socket.", "http.", "ftplib."))]
    fetched = {
        arguments[0].partition(":")[0]
        for event, arguments in watched[1]
        if event == "urllib.Request"
    }

    assert network == []
    assert fetched <= {"data"}


def test_pdf_rendering_starts_no_program_except_library_lookup(watched):
    starting = ("subprocess.", "os.exec", "os.posix_spawn", "os.spawn", "os.system", "pty.")
    started = {str(each[1][0]) for each in watched[1] if each[0].startswith(starting)}

    assert started <= {"/sbin/ldconfig", "ld"}  # started by ctypes; ld is not found without a PATH


def test_pdf_rendering_reads_only_libraries_fonts_and_project_files(watched, folder):
    paths = {path for path, _ in opened(watched)}

    assert elsewhere(paths, [*PYTHON, *SYSTEM, *FONTS, *OURS, folder]) == []


def test_pdf_rendering_writes_only_temporary_files(watched, folder):
    written = {path for path, writes in opened(watched) if writes}

    assert elsewhere(written, [folder, "/dev/null"]) == []


# The document


@pytest.mark.slow
def test_malicious_text_appears_verbatim_in_pdf(watched):
    with pikepdf.open(io.BytesIO(watched[0])) as document:
        pieces = painted(document).pieces
    text = "".join("".join(piece.text.split()) for piece in pieces if piece.mcid is not None)

    missing = [each for each in MARKUP if "".join(each.split()) not in text]

    assert missing == []


def test_malicious_text_adds_no_active_content_to_pdf(watched):
    with pikepdf.open(io.BytesIO(watched[0])) as document:
        links = [each for page in document.pages for each in page.get("/Annots", [])]
        actions = {str(each.A.S) for each in links if "/A" in each}
        addresses = {str(each.A.URI) for each in links if "/URI" in each.get("/A", {})}
        keys = set(document.Root.keys()) | set(document.Root.get("/Names", {}).keys())
        names = list(document.attachments)

    assert names == ["plan.json"]
    assert actions <= {"/URI", "/GoTo"}
    assert [each for each in addresses if not each.startswith("https://")] == []
    assert keys.isdisjoint({"/OpenAction", "/AA", "/AcroForm", "/JavaScript"})


# Under strace


def _can_trace():
    strace = shutil.which("strace")
    if strace is None:
        return False
    tried = subprocess.run([strace, "-o", "/dev/null", "true"], capture_output=True, check=False)
    return tried.returncode == 0


CALL = re.compile(r"^\d+ +(\w+)\((.*?)(?:\) += (-?\d+|\?).*| <unfinished \.\.\.>)$")
OPENED = re.compile(r"(?:(?:AT_FDCWD|\d+)<([^>]*)>, )?\"([^\"]*)\"")


@pytest.fixture(scope="module")
def traced(plan, folder):
    """Render the PDF under strace, and return the name and arguments of each traced call.

    System calls of child processes are included.
    """
    log = folder / "calls"
    traces = "network,open,openat,openat2,creat,execve,execveat,ptrace,mount"
    command = [
        shutil.which("strace"),
        "-f",
        "-y",
        "-qq",
        "-s",
        "4096",
        "-e",
        f"trace={traces}",
        "-o",
        str(log),
    ]
    pdf = run([*command, sys.executable, "-c", PRESSED], plan, folder)
    assert pdf.startswith(b"%PDF-")
    return list(_calls(log.read_text()))


def _calls(text):
    """Yield the name and arguments of each system call in strace output, skipping failed calls."""
    for line in text.splitlines():
        match = CALL.match(line)
        if match and not (match[3] or "").startswith("-"):
            yield match[1], match[2]


needs_strace = pytest.mark.skipif(not _can_trace(), reason="needs strace, and the right to trace")


@pytest.mark.slow
@needs_strace
def test_pdf_process_opens_no_socket(traced):
    network = {"socket", "connect", "bind", "sendto", "sendmsg", "accept", "accept4", "listen"}

    assert [call for call in traced if call[0] in network] == []


@pytest.mark.slow
@needs_strace
def test_pdf_process_executes_only_python_and_ldconfig(traced):
    started = [arguments.split('"')[1] for name, arguments in traced if name.startswith("execve")]

    assert started[:2] == [sys.executable, sys.executable]
    assert set(started[2:]) <= {"/sbin/ldconfig"}  # used to locate shared libraries


@pytest.mark.slow
@needs_strace
def test_pdf_process_reads_and_writes_only_allowed_paths(traced, folder):
    reads, writes = set(), set()
    for name, arguments in traced:
        if name.startswith(("open", "creat")):
            home, path = OPENED.match(arguments).groups("")
            for_writing = re.search(r"O_(WRONLY|RDWR|CREAT)", arguments) or name == "creat"
            (writes if for_writing else reads).add(str(Path(home) / path))

    assert {
        "/etc/ld.so.cache",
        str(ROOT / "planner/engine/documents/pdf/process.py"),
    } & reads != set()
    assert elsewhere(reads - {str(ROOT)}, [*PYTHON, *SYSTEM, *FONTS, *OURS, folder]) == []
    assert elsewhere(writes, [folder, "/dev/null"]) == []
