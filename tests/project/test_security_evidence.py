"""Tests that the security docs cite existing files and tests, and cover each ASVS requirement."""

import re

import pytest

from tests.support.commands import ROOT

PAGES = ("docs/security.md", "docs/asvs.md")
TESTS = {
    name
    for file in (ROOT / "tests").rglob("test_*.py")
    for name in re.findall(r"^\s*def (test_\w+)", file.read_text("utf-8"), re.MULTILINE)
}


@pytest.mark.parametrize("name", PAGES)
def test_files_and_tests_cited_in_security_docs_exist(name):
    text = (ROOT / name).read_text("utf-8")
    quoted = re.findall(r"`([^`\n]+)`", text)
    files = {
        each.partition("::")[0] for each in quoted if re.match(r"[\w.-]+/[\w./-]+(::|$)", each)
    }
    tests = {each.rpartition("::")[2] for each in quoted if re.search(r"(^|::)test_\w+$", each)}

    assert files
    assert [each for each in files if not (ROOT / each).exists()] == []
    assert tests - TESTS == set()


def requirements(page, row):
    """Return the OWASP ASVS requirement numbers in the document ``page``, as tuples of integers.

    ``row`` is a regex that captures the requirement numbers in one table row.
    """
    cells = re.findall(row, (ROOT / page).read_text("utf-8"), re.MULTILINE)
    return [tuple(map(int, each.split("."))) for cell in cells for each in cell.split(", ")]


def test_every_asvs_requirement_is_assessed_exactly_once():
    judged = requirements("docs/asvs.md", r"^\| ([\d., ]+) \| (?:met|n/a|\*\*deviates\*\*) \| \S")

    assert len(judged) == 253  # levels 1 and 2 of version 5.0.0
    assert judged == sorted(set(judged))


def test_every_asvs_deviation_is_listed_in_security_doc():
    deviations = requirements("docs/asvs.md", r"^\| ([\d., ]+) \| \*\*deviates")

    assert deviations
    assert sorted(requirements("docs/security.md", r"^\| (\d[\d., ]+\d) ")) == deviations
