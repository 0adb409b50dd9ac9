"""The catalog of all Test-Cluster tests, with lookups by name and Windows Server version."""

from functools import cache

from planner.engine.schema.fields import Version
from planner.engine.validation.forecast.cluster_tests import (
    CLUSTER_TESTS,
    HYPER_V_TESTS,
    NETWORK_TESTS,
    SPACES_DIRECT_TESTS,
)
from planner.engine.validation.forecast.host_tests import STORAGE_TESTS, SYSTEM_TESTS
from planner.engine.validation.forecast.inventory_tests import LISTS
from planner.engine.validation.forecast.tests import ELLIPSIS, ClusterTest

TESTS: dict[str, ClusterTest] = {
    test.id: test
    for test in sorted(
        (
            *LISTS,
            *NETWORK_TESTS,
            *HYPER_V_TESTS,
            *CLUSTER_TESTS,
            *SPACES_DIRECT_TESTS,
            *STORAGE_TESTS,
            *SYSTEM_TESTS,
        ),
        key=lambda test: (test.category, test.name.casefold()),
    )
}
CATEGORIES = tuple(dict.fromkeys(test.category for test in TESTS.values()))


def find_test(category: str, name: str) -> ClusterTest | None:
    """Find a test by its category and any of its names, or return None if it is unknown.

    Case and extra spaces are ignored. A name that is truncated in our only source is matched by its
    prefix.
    """
    category = _normalize(category)
    name = _normalize(name)
    by_full_name, by_prefix = _names()
    if (category, name) in by_full_name:
        return by_full_name[category, name]
    for (test_category, prefix), test in by_prefix.items():
        if test_category == category and name.startswith(prefix):
            return test
    return None


@cache
def _names() -> tuple[dict[tuple[str, str], ClusterTest], dict[tuple[str, str], ClusterTest]]:
    """Return two dicts that map a normalized (category, test name) to a validation test.

    The first has the full test names. The second has the names that are only known in truncated
    form.
    """
    exact: dict[tuple[str, str], ClusterTest] = {}
    truncated: dict[tuple[str, str], ClusterTest] = {}
    for test in TESTS.values():
        for name in test.names:
            key = (_normalize(test.category), _normalize(name.removesuffix(ELLIPSIS)))
            if name.endswith(ELLIPSIS):
                truncated[key] = test
            else:
                exact[key] = test
    return exact, truncated


def _normalize(text: str) -> str:
    return " ".join(text.split()).casefold()


@cache
def tests_of(version: Version) -> tuple[tuple[ClusterTest, str], ...]:
    """Return a (test, name) pair for each validation test in a Windows Server version.

    ``name`` is what that version calls the test. The pairs are in the order of a Test-Cluster
    report.
    """
    named_tests = []
    for test in TESTS.values():
        if name := test.name_in(version):
            named_tests.append((test, name))
    return tuple(sorted(named_tests, key=_report_order))


def _report_order(named_test: tuple[ClusterTest, str]) -> tuple[str, str]:
    test, name = named_test
    return test.category, name.casefold()
