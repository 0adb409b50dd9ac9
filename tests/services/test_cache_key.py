"""Tests that the document cache key changes with any file or library used for rendering."""

import subprocess
import sys
from pathlib import Path

import pytest

from planner.engine.documents.html import STEPS_STYLE, STYLE
from planner.engine.rules.pack import PACK_FOLDERS
from planner.paths import source_files
from planner.services.documents import cache_key
from planner.services.documents.cache_key import (
    PRINTED_FROM,
    ROOT,
    document_format,
    document_source_files,
)

LOADED = """
import sys
import planner.engine.documents.pdf.child
files = (getattr(each, "__file__", None) for each in list(sys.modules.values()))
print(*(file for file in files if file), sep="\\n")
"""


@pytest.fixture(autouse=True)
def _read_anew():
    document_format.cache_clear()
    yield
    document_format.cache_clear()


@pytest.mark.slow
def test_document_cache_key_depends_on_every_project_module_that_pdf_process_imports():
    command = [sys.executable, "-c", LOADED]
    loaded = subprocess.run(command, cwd=ROOT, check=True, capture_output=True, text=True).stdout
    ours = {Path(each) for each in loaded.split() if Path(each).is_relative_to(ROOT / "planner")}
    in_the_pack = {file for folder in PACK_FOLDERS for file in source_files(ROOT / folder)}

    assert ours - in_the_pack - set(document_source_files()) == set()
    assert ROOT / "planner/engine/diagrams/svg.py" in ours


def test_document_cache_key_covers_the_printed_style_sheets():
    assert {STYLE, STEPS_STYLE} <= set(document_source_files())


def test_library_version_change_changes_document_cache_key(monkeypatch):
    before = document_format()
    monkeypatch.setattr(cache_key, "version", lambda _library: "next")
    document_format.cache_clear()

    assert document_format() != before


def test_editing_a_source_file_changes_document_cache_key(monkeypatch, tmp_path):
    template = tmp_path / "templates/documents/page.html"
    template.parent.mkdir(parents=True)
    template.write_text("<p>")
    monkeypatch.setattr(cache_key, "ROOT", tmp_path)
    monkeypatch.setattr(cache_key, "PRINTED_FROM", ("templates/documents",))
    before = document_format()
    template.write_text("<p>\n")
    document_format.cache_clear()

    assert document_format() != before


def test_document_cache_key_fails_if_a_source_is_missing(monkeypatch):
    monkeypatch.setattr(cache_key, "PRINTED_FROM", (*PRINTED_FROM, "templates/gone"))

    with pytest.raises(FileNotFoundError):
        document_format()
