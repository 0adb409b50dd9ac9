"""Test of the built package, installed in a fresh virtual environment outside the checkout."""

import os
import re
import socket
import subprocess
import sys
from pathlib import Path
from time import monotonic, sleep

import pypdf
import pytest

from planner import __version__
from tests.conftest import PASSWORD

pytestmark = [pytest.mark.browser, pytest.mark.package]

ROOT = Path(__file__).parents[2]
START_S = 120


def run(*command, **options):
    return subprocess.run(command, check=True, capture_output=True, text=True, **options).stdout


@pytest.fixture(scope="module")
def packages(tmp_path_factory):
    """Build the wheel and the sdist, and return their paths keyed by file suffix."""
    folder = tmp_path_factory.mktemp("packages")
    tools = environment(folder / "tools")
    run(tools / "pip", "install", "--quiet", "build")
    run(tools / "python", "-m", "build", "--outdir", folder / "dist", ROOT)
    return {file.suffix: file for file in (folder / "dist").iterdir()}


def environment(folder):
    run(sys.executable, "-m", "venv", folder)
    return folder / "bin"


@pytest.mark.parametrize("suffix", [".whl", ".gz"])
def test_installed_package_runs_cli_and_serves_first_plan(packages, suffix, tmp_path, browser):
    programs = environment(tmp_path / "env")
    run(programs / "pip", "install", "--quiet", packages[suffix])
    command = programs / "clusterwright"
    plan = ROOT / "planner" / "examples" / "iscsi-2node-2025.json"
    own = {"PATH": os.environ["PATH"], "HOME": str(tmp_path), "CLUSTERWRIGHT_ENV": ""}
    outside = {"cwd": tmp_path, "env": own}

    assert run(command, "--version", **outside) == f"clusterwright {__version__}\n"
    assert "supported" in run(command, "check", plan, **outside)
    script = "import clusterwright as c, sys; print(c.check(c.read(sys.argv[1])).verdict)"
    assert run(programs / "python", "-c", script, plan, **outside) == "supported\n"
    run(command, "pdf", plan, "-o", "plan.pdf", **outside)
    assert pypdf.PdfReader(tmp_path / "plan.pdf").metadata.producer.startswith("WeasyPrint")

    with socket.socket() as free:
        free.bind(("127.0.0.1", 0))
        port = str(free.getsockname()[1])
    with (tmp_path / "log").open("w") as log:
        server = subprocess.Popen(
            [command, "serve", "--port", port], stdout=log, stderr=subprocess.STDOUT, **outside
        )
    try:
        code = setup_code(tmp_path / "log")
        wait_until_open(int(port))
        page = browser.new_context(base_url=f"http://127.0.0.1:{port}").new_page()
        first_plan(page, code)
        assert page.locator("h1").inner_text() == "First cluster"
        assert "First cluster" in view_and_download(page, tmp_path / "served.pdf")
        assert pypdf.PdfReader(tmp_path / "served.pdf").metadata.producer.startswith("WeasyPrint")
        assert (tmp_path / ".local/share/clusterwright/clusterwright.sqlite3").exists()
    finally:
        server.terminate()
        server.wait(START_S)


def setup_code(log):
    """Wait for the server to write the setup code to its log, and return the code."""
    until = monotonic() + START_S
    while monotonic() < until:
        if found := re.search(r"code\s+(\S+)", log.read_text()):
            return found[1]
        sleep(0.2)
    raise TimeoutError(log.read_text())


def wait_until_open(port):
    """Wait until the server listens on the port, which is shortly after it prints the code."""
    until = monotonic() + START_S
    while monotonic() < until:
        with socket.socket() as probe:
            if probe.connect_ex(("127.0.0.1", port)) == 0:
                return
        sleep(0.1)
    raise TimeoutError(port)


def first_plan(page, code):
    page.goto("/setup/")
    values = {"code": code, "name": "Alice", "email": "alice@example.org", "password": PASSWORD}
    for name, text in values.items():
        page.fill(f"[name={name}]", text)
    page.locator("main button[type=submit]").click()
    page.wait_for_url("**/plans/**")
    page.goto("/plans/new/")
    page.fill("[name=title]", "First cluster")
    page.select_option("[name=environment]", "lab")
    page.select_option("[name=windows_server]", "2025")
    page.locator("form:has([name=title]) button[type=submit]").click()
    page.wait_for_url(re.compile(r"/plans/[0-9a-f-]{36}/"))


def view_and_download(page, file):
    """Open the build plan page, save its PDF to ``file``, and return the page's heading."""
    page.goto(re.search(r"/plans/[0-9a-f-]{36}/", page.url)[0] + "documents/build-plan/")
    heading = page.locator("h1").inner_text()
    with page.expect_download(timeout=START_S * 1000) as download:
        page.get_by_role("button", name="Download PDF").click()
    download.value.save_as(file)
    return heading
