"""Decides which tests are slow, and reports the slow tests that a run left out."""

from collections import Counter

import pytest

SLOW_MARKERS = ("slow", "very_slow")
OUTPUT_KEY = "slow_tests_left_out"
# Most tests here start a browser, PowerShell, the PDF printer or a command, or try many designs.
SLOW_FOLDERS = (
    "tests/browser/",
    "tests/build/",
    "tests/cli/",
    "tests/documents/pdf/",
    "tests/documents/word/",
    "tests/properties/",
    "tests/recommendation/",
)


def default_to_everyday_tests(config):
    """Make a plain ``pytest`` run the same tests as ``bin/test``."""
    names_files = config.args_source == pytest.Config.ArgsSource.ARGS
    if not (names_files or config.option.markexpr or config.option.keyword):
        config.option.markexpr = "not slow and not package"


def is_slow(item):
    return any(map(item.get_closest_marker, SLOW_MARKERS))


def mark_slow_tests(items):
    """Mark the tests that are slow by their kind, and the cases beyond a test's sample."""
    case_counts = Counter()
    for item in items:
        if is_slow(item):
            item.add_marker("slow")  # so that "-m 'not slow'" leaves out the very slow ones too
            continue
        test = item.nodeid.partition("[")[0]
        case_counts[test] += 1
        sampled = item.get_closest_marker("sampled")
        is_beyond_sample = sampled and case_counts[test] > sampled.args[0]
        if is_beyond_sample or (_is_of_slow_kind(item) and not item.get_closest_marker("everyday")):
            item.add_marker("slow")


def _is_of_slow_kind(item):
    needs_service = item.get_closest_marker("database") or item.get_closest_marker("browser")
    return needs_service or item.nodeid.startswith(SLOW_FOLDERS)


class LeftOutReport:
    """A plugin that ends a run with the number of slow tests left out in each folder."""

    def __init__(self):
        self.folders = Counter()

    def pytest_deselected(self, items):
        self.folders.update(
            item.nodeid.split("/")[1].partition("::")[0] for item in items if is_slow(item)
        )

    def pytest_sessionfinish(self, session):
        if hasattr(session.config, "workeroutput"):
            session.config.workeroutput[OUTPUT_KEY] = dict(self.folders)

    @pytest.hookimpl(optionalhook=True)
    def pytest_testnodedown(self, node):
        """Take the count from any xdist worker, because all of them collect the same tests."""
        self.folders |= Counter(getattr(node, "workeroutput", {}).get(OUTPUT_KEY, {}))

    def pytest_terminal_summary(self, terminalreporter):
        if not self.folders:
            return
        counts = ", ".join(f"{name} {count}" for name, count in self.folders.most_common())
        terminalreporter.section(f"{self.folders.total()} slow tests are left for bin/test --full")
        terminalreporter.line(f"By folder: {counts}.")
        terminalreporter.line("To list them, run: .venv/bin/pytest -m slow --collect-only -q")
