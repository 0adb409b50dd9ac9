"""The benchmark of all features must learn of each new route, command and function."""

import clusterwright
from bench.features import entries
from planner.cli.parser import COMMANDS


def test_everything_is_timed_or_has_a_reason_to_be_skipped():
    assert entries.lacking_arguments() == []


def test_a_new_route_command_or_function_is_noticed(monkeypatch):
    monkeypatch.delitem(entries.ARGUMENTS, "plan-item")
    monkeypatch.setitem(COMMANDS, "tidy", COMMANDS["check"])
    monkeypatch.setattr(clusterwright, "tidy", lambda: None, raising=False)
    monkeypatch.setattr(clusterwright, "__all__", [*clusterwright.__all__, "tidy"])

    assert entries.lacking_arguments() == ["plan-item", "tidy", "tidy"]
