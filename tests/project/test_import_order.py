"""The packages of the documents use each other, so a cycle can depend on the first import."""

import subprocess
import sys

import pytest

pytestmark = pytest.mark.slow


@pytest.mark.parametrize(
    "module", ["acceptance.test_cases", "change_steps", "build_steps.migration.kept_hosts.stages"]
)
def test_module_can_be_imported_first(module):
    command = [sys.executable, "-c", f"import planner.engine.documents.{module}"]

    result = subprocess.run(command, capture_output=True, text=True)

    assert (result.returncode, result.stderr) == (0, "")
