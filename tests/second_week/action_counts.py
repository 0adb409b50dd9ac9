"""A pytest plugin that adds up the actions of the years, also across xdist workers."""

from collections import Counter, defaultdict

import pytest

PROPERTY = "finished_actions"
LONG_RUN = 100  # the number of years in which even the rarest action must finish


class ActionCounts:
    def __init__(self):
        self.years = 0
        self.counts_by_test = defaultdict(Counter)

    def pytest_runtest_logreport(self, report):
        finished = dict(report.user_properties).get(PROPERTY)
        if report.when == "call" and finished is not None:
            self.years += 1
            test = report.nodeid.partition("::")[2].partition("[")[0]
            self.counts_by_test[test].update(finished)

    @property
    def missing_actions(self):
        names = []
        if self.years >= LONG_RUN:
            for counts in self.counts_by_test.values():
                names += (name for name, count in counts.items() if not count)
        return names

    def pytest_sessionfinish(self, session):
        if self.missing_actions and session.exitstatus == pytest.ExitCode.OK:
            session.exitstatus = pytest.ExitCode.TESTS_FAILED

    def pytest_terminal_summary(self, terminalreporter):
        terminalreporter.section(f"Completed actions in {self.years} seeded runs")
        for test, counts in sorted(self.counts_by_test.items()):
            terminalreporter.line(test)
            for name, count in sorted(counts.items()):
                terminalreporter.line(f"{count:7} {name}")
        if names := self.missing_actions:
            terminalreporter.line(f"FAILED: No year completed {', '.join(names)}.", red=True)
