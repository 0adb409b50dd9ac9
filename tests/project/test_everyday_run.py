"""Tests for how the everyday tests are chosen."""

import pytest

from planner.paths import ROOT
from tests.support.slow_tests import SLOW_FOLDERS, is_slow, mark_slow_tests


class Case:
    """Stands in for a collected test."""

    def __init__(self, nodeid, *marks):
        self.nodeid, self.marks = nodeid, {mark.name: mark for mark in marks}

    def get_closest_marker(self, name):
        return self.marks.get(name)

    def add_marker(self, name):
        self.marks[name] = getattr(pytest.mark, name)


@pytest.mark.parametrize(
    ("folder", "markers", "expected"),
    [
        ("rules", [], False),
        ("rules", ["very_slow"], True),
        ("build", [], True),
        ("build", ["everyday"], False),
        ("web", ["browser"], True),
        ("web", ["database"], True),
        ("web", ["database", "everyday"], False),
        ("web", ["database", "everyday", "slow"], True),
    ],
)
def test_folder_and_markers_decide_whether_a_test_is_slow(folder, markers, expected):
    marks = [getattr(pytest.mark, name) for name in markers]
    case = Case(f"tests/{folder}/test_x.py::test_x", *marks)

    mark_slow_tests([case])

    assert ("slow" in case.marks) == expected


def test_sample_counts_only_the_cases_that_are_not_slow_anyway():
    cases = [Case(f"tests/test_x.py::test_x[{n}]", pytest.mark.sampled(2)) for n in range(4)]
    cases[0].add_marker("slow")

    mark_slow_tests(cases)

    assert [is_slow(case) for case in cases] == [True, False, False, True]


def test_slow_folders_exist():
    assert [folder for folder in SLOW_FOLDERS if not (ROOT / folder).is_dir()] == []
