"""Tests that the same plan and metadata always produce a byte-identical PDF."""

import hashlib
import os
import subprocess
import sys
from dataclasses import replace

import pytest

from planner import plan_json
from planner.documents.content.document_info import DocumentInfo
from planner.documents.pdf.process import render
from planner.sandbox import ROOT
from tests.documents.conftest import INFO, ISSUED, example

DRAWN = """
import hashlib, sys
from planner import plan_json
from planner.documents.content.document_info import DocumentInfo
from planner.documents.pdf.typesetter import Typesetter
from planner.documents.printing import make_build_plan
info = DocumentInfo(made_on="2026-11-20", author="Alice Example", revision=3, rule_pack="pack-1")
pdf = make_build_plan(Typesetter(), plan_json.loads(sys.stdin.buffer.read()), info)
print(hashlib.sha256(pdf).hexdigest())
"""


def digest(pdf):
    return hashlib.sha256(pdf).hexdigest()


@pytest.fixture(scope="module")
def plan():
    whole = example("article-2nic-lab")
    return replace(whole, nodes=whole.nodes[:1], vms=whole.vms[:1])


@pytest.fixture(scope="module")
def alone(plan):
    """Return the SHA-256 digest of the plan's PDF, rendered in a separate process."""
    return digest(render(plan, INFO))


@pytest.mark.very_slow
def test_hash_seed_time_zone_and_language_leave_no_trace(plan, alone):
    """The reference PDF also comes from a new process, which has its own hash seed."""
    environment = {"PYTHONHASHSEED": "4242", "TZ": "Asia/Tokyo", "LANG": "C"}

    made = subprocess.run(
        [sys.executable, "-c", DRAWN],
        input=plan_json.dumps(plan),
        cwd=ROOT,
        env={**os.environ, **environment, "SOURCE_DATE_EPOCH": "0"},
        capture_output=True,
        text=True,
        check=True,
    )

    assert made.stdout.strip() == alone


@pytest.mark.parametrize(
    "other",
    [
        {"made_on": "2026-11-21"},
        {"author": "Bob Example"},
        {"revision": 4},
        {"stamp": ISSUED.stamp, "issues": ISSUED.issues},
        {"rule_pack": "pack-2"},
        {"team": "Platform"},
        {"accent": "#1f4e79"},
    ],
    ids=lambda other: next(iter(other)),
)
@pytest.mark.very_slow
def test_everything_known_about_a_document_is_in_its_bytes(plan, alone, other):
    assert digest(render(plan, replace(INFO, **other))) != alone


def test_info_survives_json_with_its_look():
    info = DocumentInfo(made_on="2026-11-20", team="Platform", accent="#1f4e79")

    assert DocumentInfo(**info.as_json()) == info
