"""Tests that an unrelated edit cannot change the cases that Hypothesis tries."""

import pkgutil
from importlib import import_module

import pytest
from hypothesis import given, settings, strategies as st

import clusterwright
import planner
from tests.support.generated import ENTRY_POINTS

pytestmark = pytest.mark.slow


def generate_cases():
    cases = []

    @settings(max_examples=200)
    @given(st.tuples(st.integers(), st.floats(allow_nan=False), st.text(), st.binary()))
    def record(case):
        cases.append(case)

    record()
    return cases


def import_application():
    for package in (planner, clusterwright):
        for module in pkgutil.walk_packages(package.__path__, f"{package.__name__}."):
            if module.name not in ENTRY_POINTS:
                import_module(module.name)


def test_generated_cases_do_not_depend_on_imported_source_code(tmp_path, monkeypatch):
    constants = [(-number, -number - 0.5, f"!{number}") for number in range(7000, 7050)]
    (tmp_path / "unrelated_feature.py").write_text(f"CONSTANTS = {constants}", encoding="utf-8")
    monkeypatch.syspath_prepend(tmp_path)
    cases_before = generate_cases()

    import_application()
    import_module("unrelated_feature")

    assert generate_cases() == cases_before, "Use the Hypothesis version in requirements-dev.txt."
