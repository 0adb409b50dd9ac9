"""Tests that the same plan and metadata always produce a byte-identical PDF."""

import hashlib
import os
import subprocess
import sys
from dataclasses import replace

import pytest

from planner.engine import plan_json
from planner.engine.documents.content.document_info import DocumentInfo
from planner.engine.documents.html import document_html, team_style
from planner.engine.documents.pdf.process import render
from planner.engine.documents.printing import build_plan_document
from planner.engine.sandbox import ROOT
from tests.documents.conftest import INFO, ISSUED, example

pytestmark = pytest.mark.everyday

DRAWN = """
import hashlib, sys
from planner.engine import plan_json
from planner.engine.documents.content.document_info import DocumentInfo
from planner.engine.documents.pdf.typesetter import Typesetter
from planner.engine.documents.printing import make_build_plan
info = DocumentInfo(made_on="2026-11-20", author="Alice Example", revision=3, rule_pack="pack-1")
pdf = make_build_plan(Typesetter(), plan_json.loads(sys.stdin.buffer.read()), info)
print(hashlib.sha256(pdf).hexdigest())
"""


def digest(pdf):
    return hashlib.sha256(pdf).hexdigest()


@pytest.fixture(scope="module")
def plan():
    full_plan = example("article-2nic-lab")
    return replace(full_plan, nodes=full_plan.nodes[:1], vms=full_plan.vms[:1])


@pytest.fixture(scope="module")
def alone(plan):
    """Return the SHA-256 digest of the plan's PDF, rendered in a separate process."""
    return digest(render(plan, INFO))


@pytest.mark.very_slow
def test_pdf_is_independent_of_hash_seed_time_zone_and_locale(plan, alone):
    """The ``alone`` fixture is the digest of the same PDF, rendered with another hash seed."""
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


def source(plan, info):
    document = build_plan_document(plan, info)
    return document_html(document, printed=True), team_style(document.accent, "a4")


@pytest.fixture(scope="module")
def usual_source(plan):
    return source(plan, INFO)


@pytest.mark.slow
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
def test_document_metadata_changes_what_is_typeset(plan, usual_source, other):
    assert source(plan, replace(INFO, **other)) != usual_source


@pytest.mark.very_slow
def test_accent_color_reaches_the_pdf(setter, plan):
    usual, again, colored = (
        setter.document(build_plan_document(plan, info, "summary"))
        for info in (INFO, INFO, replace(INFO, accent="#1f4e79"))
    )

    assert usual == again != colored


def test_document_info_with_branding_survives_json_round_trip():
    info = DocumentInfo(made_on="2026-11-20", team="Platform", accent="#1f4e79")

    assert DocumentInfo(**info.as_json()) == info
