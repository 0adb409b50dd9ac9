"""Tests for how the everyday tests are chosen."""

import pytest

from bench.suite import correct, still_exists
from tests.support.slow_tests import SLOW_LIST, read_slow_list, write_slow_list
from tests.support.time_limits import GROUPS, corrected_count, limit_of


@pytest.mark.parametrize(
    ("test", "group"),
    [
        ("tests/web/test_page.py::test_syntax_is_highlighted", "ordinary"),
        ("tests/web/design/test_page.py::test_step_is_saved", "wizard"),
        ("tests/rules/test_quorum.py::test_votes", "results"),
        ("tests/rules/test_examples.py::test_price", "always"),
    ],
)
def test_highest_matching_limit_applies(test, group):
    assert limit_of(test) == GROUPS[group]["seconds"]


@pytest.mark.parametrize(
    ("times", "before", "after"),
    [
        pytest.param([0.5], 1, 0, id="expensive"),
        pytest.param([0.01], 0, 1, id="cheap"),
        pytest.param([0.15], 1, 1, id="a little over the limit"),
        pytest.param([0.07], 0, 0, id="a little under the limit"),
        pytest.param([0.03] * 20, 20, 3, id="sweep"),
        pytest.param([0.5] * 20, 20, 1, id="sweep of expensive cases"),
    ],
)
def test_only_a_clear_difference_moves_cases(times, before, after):
    assert corrected_count(times, 0.1, before) == after


def test_update_keeps_unmeasured_tests_and_drops_deleted_ones(request, tmp_path):
    kept, deleted = request.node.nodeid, "tests/test_gone.py::test_gone"
    added = "tests/test_new.py::test_new"

    write_slow_list(correct({kept: 2, deleted: 0}, {added: [9]}), tmp_path / "slow.txt")

    assert read_slow_list(tmp_path / "slow.txt") == {kept: 2, added: 0}


@pytest.mark.parametrize("group", GROUPS)
def test_limits_name_existing_tests(group):
    for path in GROUPS[group]["paths"]:
        exists = (
            still_exists(f"tests/{path}") if "::" in path else (SLOW_LIST.parent / path).exists()
        )
        assert exists, path


@pytest.mark.parametrize("group", ["always", "proven"])
def test_safeguards_without_a_limit_are_not_listed_as_slow(group):
    safeguards = tuple(f"tests/{path}" for path in GROUPS[group]["paths"])

    assert [test for test in read_slow_list() if test.startswith(safeguards)] == []
