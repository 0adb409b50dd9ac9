"""Tests that start the real server in each way that people install it, and download a PDF."""

import os
import shutil
import subprocess
import sys
import zipfile
from contextlib import contextmanager

import pypdf
import pytest

from planner import __version__
from planner.paths import ROOT
from tests.browser.walk import download_button, skip_to_step
from tests.project.scripts import wait_until
from tests.support.service import command_of, find_descendants, free_port
from tests.support.temporary_server import START_S, set_up, wait_for, wait_until_open

pytestmark = pytest.mark.browser


def run(*command, **options):
    return subprocess.run(command, check=True, capture_output=True, text=True, **options).stdout


def outside_checkout(folder):
    """Return subprocess options that pass on neither the tests' settings nor their import path."""
    variables = {"PATH": os.environ["PATH"], "HOME": str(folder), "CLUSTERWRIGHT_ENV": ""}
    return {"cwd": folder, "env": variables}


@contextmanager
def serving(browser, folder, *command):
    """Run a server, and yield its process and a page on which the first account is signed in."""
    port, log = free_port(), folder / "log"
    with log.open("w") as out:
        server = subprocess.Popen(
            [*command, str(port)], stdout=out, stderr=out, **outside_checkout(folder)
        )
    try:
        code = wait_for(log, rf":{port}/setup/\?code=(\S+)")
        wait_until_open(port)
        with browser.new_context(base_url=f"http://127.0.0.1:{port}") as context:
            context.set_default_timeout(START_S * 1000)
            page = context.new_page()
            set_up(page, code)
            yield server, page
    finally:
        server.terminate()
        server.wait(START_S)


def check_help_and_first_pdf(page):
    assert "Inter" in page.evaluate("getComputedStyle(document.body).fontFamily")
    assert "Importing VMs" in page.request.get("/guide/").text()
    skip_to_step(page, "Build plan")
    with page.expect_download() as download:
        download_button(page).click()
    assert pypdf.PdfReader(download.value.path()).metadata.producer.startswith("WeasyPrint")


@pytest.fixture
def image(tmp_path, empty_database):
    """Return a folder with the files that the Containerfile copies, and an empty database."""
    for line in (ROOT / "contrib/Containerfile").read_text().splitlines():
        if line.startswith("COPY "):
            _, source, target = line.split()
            (tmp_path / target).mkdir(exist_ok=True)
            if (ROOT / source).is_dir():
                shutil.copytree(ROOT / source, tmp_path / target, symlinks=True, dirs_exist_ok=True)
            else:
                shutil.copy(ROOT / source, tmp_path / target)
    (tmp_path / "var").mkdir()
    shutil.copy(empty_database, tmp_path / "var")
    return tmp_path


@pytest.mark.django_db
def test_files_of_the_container_serve_help_and_a_pdf(image, browser):
    with serving(browser, image, sys.executable, "manage.py", "serve", "--port") as (_, page):
        check_help_and_first_pdf(page)


@pytest.mark.django_db
def test_runserver_prints_a_pdf_and_reloads_with_its_worker(image, browser):
    with serving(browser, image, sys.executable, "manage.py", "runserver") as (server, page):

        def workers():
            return {pid for pid in find_descendants(server.pid) if "worker" in command_of(pid)}

        check_help_and_first_pdf(page)
        page.goto("/s/token-of-a-share-link/")
        [first] = workers()
        (image / "planner/engine/documents/pdf/child.py").touch()
        wait_until(lambda: workers() - {first}, START_S)
        [second] = workers()

    wait_until(lambda: not command_of(first) and not command_of(second))
    assert "GET /s/(secret)/" in (image / "log").read_text()


@pytest.fixture(scope="module")
def programs(tmp_path_factory):
    """Return the program folder of a new virtual environment."""
    folder = tmp_path_factory.mktemp("env")
    run(sys.executable, "-m", "venv", folder)
    return folder / "bin"


@pytest.fixture(scope="module")
def wheel(programs, tmp_path_factory):
    """``build`` creates the wheel from the source distribution, so this tests both."""
    folder = tmp_path_factory.mktemp("wheel")
    run(programs / "pip", "install", "--quiet", "--target", folder / "tools", "build")
    run(programs / "python", "-m", "build", "--outdir", folder, ROOT, cwd=folder / "tools")
    [path] = folder.glob("*.whl")
    return path


def git_url(folder):
    """Commit the files as they are now to a new repository, so that unsaved work is tested too."""
    repository = folder / "clusterwright.git"
    run("git", "init", "--quiet", "--bare", repository)
    git = ("git", f"--git-dir={repository}", f"--work-tree={ROOT}")
    run(*git, "add", "--all", cwd=ROOT)
    run(*git, "-c", "user.name=Test", "-c", "user.email=test@example.org", "commit", "-m", "Test")
    return f"git+{repository.as_uri()}"


def file_checksums(wheel):
    with zipfile.ZipFile(wheel) as archive:
        return {file.filename: file.CRC for file in archive.infolist()}


@pytest.mark.package
def test_git_url_installs_the_same_files_as_the_wheel(tmp_path, programs, wheel):
    """To install from a git URL, pip first builds a wheel in this way."""
    run(programs / "pip", "wheel", "--no-deps", "--wheel-dir", tmp_path, git_url(tmp_path))

    assert file_checksums(tmp_path / wheel.name) == file_checksums(wheel)


@pytest.mark.package
def test_installed_package_runs_cli_and_serves_first_plan(tmp_path, browser, programs, wheel):
    outside = outside_checkout(tmp_path)
    run(programs / "pip", "install", "--quiet", "--no-compile", wheel)
    command = programs / "clusterwright"
    plan = ROOT / "planner" / "examples" / "iscsi-2node-2025.json"

    assert run(command, "--version", **outside) == f"clusterwright {__version__}\n"
    assert "supported" in run(command, "check", plan, **outside)
    script = "import clusterwright as c, sys; print(c.check(c.read(sys.argv[1])).verdict)"
    assert run(programs / "python", "-c", script, plan, **outside) == "supported\n"
    run(command, "pdf", plan, "--part", "summary", "-o", "plan.pdf", **outside)
    assert pypdf.PdfReader(tmp_path / "plan.pdf").metadata.producer.startswith("WeasyPrint")
    with serving(browser, tmp_path, command, "serve", "--port") as (_, page):
        check_help_and_first_pdf(page)
    assert (tmp_path / ".local/share/clusterwright/clusterwright.sqlite3").exists()
