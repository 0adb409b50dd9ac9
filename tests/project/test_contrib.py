"""Tests that the supplied deployment files agree with the application."""

import re
import subprocess

import pytest
from django.urls import reverse

from planner.engine.documents.pdf.process import LIMITS
from planner.paths import ROOT

CONTRIB = ROOT / "contrib"
LOCATIONS = dict(
    re.findall(r"location ([^{]+) \{(.*?)\n    \}", (CONTRIB / "nginx.conf").read_text(), re.DOTALL)
)
SECRET_URLS = {
    "shared": ["token"],
    "asked": ["token"],
    "join": ["token"],
    "setup": [],
    "account_reset_password_from_key": ["1", "key"],
    "account_confirm_email": ["key"],
    "openid_connect_callback": ["company"],
}


@pytest.mark.parametrize("name", SECRET_URLS)
def test_proxies_are_told_not_to_log_secret_url(name):
    url = reverse(name, args=SECRET_URLS[name])
    guide = (ROOT / "docs/deployment.md").read_text().partition("## Behind a proxy")[2]

    [location] = [each for each in LOCATIONS if each[0] == "~" and re.search(each[2:], url)]

    assert "access_log off;" in LOCATIONS[location]
    assert url.startswith(tuple(re.findall(r"`(/\S+/)`", guide)))


def test_nginx_logs_no_url_while_the_application_is_down():
    assert "access_log off;" in LOCATIONS["@away"]


@pytest.mark.parametrize(
    ("file", "pattern"),
    [
        ("clusterwright-worker@.service", r"TimeoutStopSec=(\d+)"),
        ("compose.yaml", r"stop_grace_period: (\d+)s"),
    ],
)
def test_stopping_worker_has_time_for_a_build_plan_and_its_appendix(file, pattern):
    assert int(re.search(pattern, (CONTRIB / file).read_text())[1]) > 2 * LIMITS.seconds


def test_git_ignores_the_file_with_the_database_password():
    command = ["git", "check-ignore", "--quiet", "contrib/.env"]

    assert subprocess.run(command, cwd=ROOT, check=False).returncode == 0
