"""The mutation test's verdict on a run of tests."""

import pytest

from tools.mutations import fails


@pytest.mark.slow
@pytest.mark.parametrize(
    ("body", "max_seconds", "is_caught"),
    [("pass", 120, False), ("assert False", 120, True), ("while True: pass", 2, True)],
)
def test_failing_or_endless_test_catches_a_mutant(
    tmp_path, monkeypatch, body, max_seconds, is_caught
):
    monkeypatch.setenv("PYTEST_DISABLE_PLUGIN_AUTOLOAD", "1")
    (tmp_path / "test_mutant.py").write_text(f"def test_mutant():\n    {body}\n")

    assert fails(["test_mutant.py"], tmp_path, max_seconds) is is_caught
