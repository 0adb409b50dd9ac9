import pytest

from planner.rules import Problem
from planner.rules.checks.nodes.host import (
    complete_memory_dump,
    own_clocks,
)
from planner.schema import Host
from tests.support.builders import a_node, a_plan


def a_host(version="2019", *nodes, **host):
    return a_plan(*nodes, windows_server=version, host=Host(**host))


@pytest.mark.parametrize(
    ("time_source", "in_step"),
    [
        ("local clock", False),
        ("hardware clocks of the servers", False),
        ("none", False),
        ("ntp.example.com", True),
        ("domain hierarchy, the PDC takes its own clock", True),
        ("No-name NTP appliance", True),
    ],
)
def test_time_source_naming_local_clock_or_none_is_reported(time_source, in_step):
    assert (list(own_clocks(a_host(time_source=time_source))) == []) is in_step


def test_complete_memory_dump_is_reported_even_if_memory_is_unknown():
    assert list(complete_memory_dump(a_host("2019", a_node(), memory_dump="complete"))) == [
        Problem(
            "host",
            "The nodes are configured to write a complete memory dump, which includes all of a "
            "node's memory.",
        )
    ]
