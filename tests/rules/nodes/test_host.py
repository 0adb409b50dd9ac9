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
    ("words", "in_step"),
    [
        ("local clock", False),
        ("hardware clocks of the servers", False),
        ("none", False),
        ("ntp.example.com", True),
        ("domain hierarchy, the PDC takes its own clock", True),
        ("No-name NTP appliance", True),
    ],
)
def test_time_source_is_read_for_what_it_says(words, in_step):
    assert (list(own_clocks(a_host(time_source=words))) == []) is in_step


def test_complete_dump_without_a_known_memory_is_told_as_well():
    assert list(complete_memory_dump(a_host("2019", a_node(), memory_dump="complete"))) == [
        Problem("host", "The nodes write a complete memory dump: all memory of a node.")
    ]
