"""Reads uploaded files in the test's own process, which saves starting one for each file."""

from contextlib import contextmanager
from unittest.mock import patch

from planner.engine import sandbox


@contextmanager
def without_subprocess(work):
    """Answer requests to the sandbox with ``work``, the function that its subprocess would run."""

    def run(_module, request, _limits):
        try:
            return work(request)
        except sandbox.Refusal as refusal:
            raise sandbox.RefusedError(str(refusal)) from None

    with patch.object(sandbox, "run", run):
        yield
