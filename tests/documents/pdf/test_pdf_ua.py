"""Tests that build plan PDFs pass each PDF/UA check in ``ua``, and that each check can fail."""

import io
import subprocess
from functools import cache

import pikepdf
import pytest

from tests.documents.conftest import RARELY_PRINTED
from tests.documents.pdf import ua
from tests.documents.pdf.tagged import Tagged
from tests.documents.pdf.ua_faults import FAULTS, small_document
from tests.documents.pdf.ua_links import parts_on_the_cover
from tests.support.builders import EXAMPLES, example
from tests.support.generated import select_cases

DEFAULT = ("article-3nic-iscsi",)
ALL = sorted(file.stem for file in EXAMPLES.glob("*.json"))
NAMES = [
    pytest.param(name, marks=() if name in DEFAULT else pytest.mark.very_slow, id=name)
    for name in select_cases(ALL, exhaustive_only=RARELY_PRINTED)
]


@pytest.fixture(scope="module")
def tagged(drawn):
    return cache(lambda name: Tagged(pikepdf.open(io.BytesIO(drawn(name)))))


@cache
def small():
    with small_document() as document, io.BytesIO() as file:
        document.save(file)
        return file.getvalue()


@pytest.mark.parametrize("name", NAMES)
@pytest.mark.parametrize("statement", ua.STATEMENTS)
def test_example_build_plan_passes_pdf_ua_check(tagged, name, statement):
    assert ua.STATEMENTS[statement](tagged(name)) == []


@pytest.mark.parametrize("name", NAMES)
def test_table_of_contents_parser_finds_every_part(tagged, name):
    """Guard against the table of contents check passing by comparing two empty lists."""
    assert len(parts_on_the_cover(tagged(name))) >= (3 if example(name).is_existing else 4)


@pytest.mark.slow
@pytest.mark.parametrize("name", NAMES)
def test_qpdf_and_pdfinfo_accept_build_plan_as_tagged_pdf(drawn, name, tmp_path):
    file = tmp_path / "plan.pdf"
    file.write_bytes(drawn(name))

    checked = subprocess.run(
        ["qpdf", "--check", str(file)],  # noqa: S607 - where PATH says
        capture_output=True,
        text=True,
        check=False,
    )
    info = subprocess.run(
        ["pdfinfo", str(file)],  # noqa: S607 - likewise
        capture_output=True,
        text=True,
        check=True,
    )

    said = dict(line.split(":", 1) for line in info.stdout.splitlines())
    told = {key: said[key].strip() for key in ("Tagged", "Form", "JavaScript", "Encrypted")}
    assert (checked.returncode, checked.stderr) == (0, "")
    assert info.stderr == ""
    assert told == {"Tagged": "yes", "Form": "none", "JavaScript": "no", "Encrypted": "no"}


# Each check must detect a deliberate violation.


@pytest.mark.parametrize(
    ("name", "make"), FAULTS, ids=[f"{at}-{name}" for at, (name, _) in enumerate(FAULTS)]
)
def test_pdf_ua_check_detects_injected_fault(name, make):
    document = pikepdf.open(io.BytesIO(small()))

    make(document)

    assert ua.STATEMENTS[name](Tagged(document)) != []


@pytest.mark.parametrize("statement", ua.STATEMENTS)
def test_pdf_ua_check_passes_on_conforming_document(statement):
    assert ua.STATEMENTS[statement](Tagged(pikepdf.open(io.BytesIO(small())))) == []


def test_every_pdf_ua_check_has_a_test_case_that_makes_it_fail():
    assert set(ua.STATEMENTS) == {name for name, _make in FAULTS}
