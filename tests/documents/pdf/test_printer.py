"""Tests for ``Printer``, which renders each PDF in its own, optionally prestarted, subprocess."""

import io
import os
import signal
import tempfile
from dataclasses import replace

import pikepdf
import pytest

from planner.engine import plan_json, sandbox
from planner.engine.documents.content.document_info import DocumentInfo
from planner.engine.documents.pdf.process import DocumentError, Printer, render
from tests.support.builders import a_node, a_plan, a_vm

INFO = DocumentInfo(made_on="2026-11-20", author="Alice Example", revision=3)
PLAN = a_plan(a_node("HV01"), a_node("HV02"), vms=(a_vm("VM01"),))


def render_summary(printer):
    return printer.render(plan_json.dumps(PLAN), INFO, part="summary")


@pytest.mark.very_slow
def test_printer_renders_same_pdf_with_prestarted_process_and_after_that_process_is_killed(
    tmp_path, monkeypatch
):
    monkeypatch.setattr(tempfile, "tempdir", str(tmp_path))
    with Printer() as printer:
        printer.keep_ready(1)
        first = render_summary(printer)
        second = render_summary(printer)
        os.kill(printer._ready[0]._process.pid, signal.SIGKILL)
        printer._ready[0]._process.wait()

        from_new_process = render_summary(printer)

        assert first == second == from_new_process
        assert list(tmp_path.iterdir()) != []

    assert list(tmp_path.iterdir()) == []


@pytest.mark.parametrize(
    ("limits", "length", "reason"),
    [
        (sandbox.Limits(seconds=0.2), 1, "Processing timed out after 0.2 seconds."),
        # Python must be the first to need memory, because Pango crashes without giving a reason.
        (
            sandbox.Limits(memory_mib=64),
            100_000_000,
            "Processing exceeded the memory limit of 64 MiB.",
        ),
    ],
    ids=["time", "memory"],
)
def test_exceeding_time_or_memory_limit_raises_readable_error(limits, length, reason):
    plan = replace(PLAN, notes="x" * length)

    with pytest.raises(DocumentError) as error:
        render(plan, INFO, limits=limits)

    assert str(error.value) == f"The PDF could not be created. {reason}"


def test_annex_pdf_starts_with_findings_and_has_no_attached_plan():
    with Printer() as printer:
        annex = printer.render(plan_json.dumps(PLAN), INFO, annex=True)

    with pikepdf.open(io.BytesIO(annex)) as document:
        assert list(document.attachments) == []
        with document.open_outline() as outline:
            assert outline.root[0].title == "1 Findings and sources"
