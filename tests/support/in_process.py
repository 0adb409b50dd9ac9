"""Saves starting a subprocess in tests whose subject is neither the sandbox nor a PDF."""

from contextlib import contextmanager
from unittest.mock import patch

from planner.engine import sandbox


@contextmanager
def without_subprocess(*readers):
    """Call these functions directly, instead of the subprocess that would run each one."""
    reader_by_module = {reader.__module__: reader for reader in readers}
    run_subprocess = sandbox.run

    def run(module, request, limits):
        if module not in reader_by_module:
            return run_subprocess(module, request, limits)
        try:
            return reader_by_module[module](request)
        except sandbox.Refusal as refusal:
            raise sandbox.RefusedError(str(refusal)) from None

    with patch.object(sandbox, "run", run):
        yield


def skip_proposal_pdf(monkeypatch):
    monkeypatch.setattr("planner.services.background.worker.print_next_answer", lambda: False)
    monkeypatch.setattr("planner.services.releases.sign_pdf", lambda pdf, release: pdf)
    monkeypatch.setattr("planner.services.offers.drafts.Draft.file", lambda *_: b"%PDF")
