"""Tests that the URLs in the manual open."""

import re

import pytest
from django.test import Client

from planner.engine.designer.quick_start import quick_start
from planner.paths import ROOT
from planner.services.accounts.api_tokens import create_token
from planner.services.plans.saving import create_plan

PAGES = ("api", "command-line", "deployment", "operations", "security", "tutorial", "user-guide")
TEXT = "\n".join((ROOT / f"docs/{page}.md").read_text("utf-8") for page in PAGES)
MANUAL = re.sub("- Do not log URLs that start with.*", "", TEXT)  # test_contrib.py checks these.
FOLDERS = ("/etc/", "/home", "/opt/", "/root", "/var/")
PLAN = "/api/plans/{code}/"


def documented_requests():
    """Yield the method, if the manual names one, and the path of each request."""
    for method, path in re.findall(r"`(?:([A-Z]+) )?(/[a-z][^` ]*)`", MANUAL):
        if not path.startswith(FOLDERS):
            yield method, path.replace("CODE", "{code}")
    for path in re.findall(r"https://plans\.example\.com(/api/[^\s\"']+)", MANUAL):
        yield "", re.sub("[^/]+…", "{code}", path)
    table = MANUAL.partition(f"These paths are relative to `{PLAN}`:\n\n")[2].partition("\n\n")[0]
    for line in table.splitlines():
        for path in re.findall(r"`([^`?]+)[^`]*`", line.split("|")[1]):
            yield "", PLAN + path


REQUESTS = sorted(set(documented_requests()))


@pytest.fixture
def send(alice, team, settings):
    """Return a function that requests a path of a plan with a proposal as the team's owner."""
    plan = quick_start({"scenario": "hyper_v_migration", "vms": "4 x 2/8/100"})
    row = create_plan(team=team, plan=plan, by=alice)
    _, token = create_token(user=alice, name="Test", scope="write", days=1)
    settings.METRICS_TOKEN = token
    client = Client(headers={"Authorization": f"Bearer {token}"})
    client.force_login(alice)

    def send(method, path):
        return client.generic(method, path.format(code=row.code), "{}", "application/json")

    send("POST", f"{PLAN}offer/")
    return send


def test_every_kind_of_documented_url_is_found():
    paths = {path for _, path in REQUESTS}

    assert paths >= {"/healthz", "/api/tools/check/", f"{PLAN}replies/", f"{PLAN}cluster-reports/"}


def test_documented_urls_open(send):
    for method, path in REQUESTS:
        response = send(method or "GET", path)
        if not method and response.status_code == 405:
            response = send("POST", path)

        # A POST request is sent without its values, so it may be refused.
        is_post = response.request["REQUEST_METHOD"] == "POST"
        assert response.status_code in ((200, 201, 409, 422, 428) if is_post else (200,)), path
