import pytest

from planner.engine.rules import Problem
from planner.engine.rules.checks.nodes.host import (
    complete_memory_dump,
    other_roles,
    own_clocks,
)
from planner.engine.schema import Host
from tests.support.builders import a_node, a_plan, an_array, storage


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


@pytest.mark.parametrize(
    ("runs_on_nodes", "roles"), [(True, "DHCP Server"), (False, "StarWind VSAN and DHCP Server")]
)
def test_software_of_an_array_on_the_nodes_is_not_reported_as_another_role(runs_on_nodes, roles):
    array = an_array(vendor="StarWind", runs_on_nodes=runs_on_nodes)
    plan = a_host("2025", a_node(), other_roles=("StarWind VSAN", "DHCP Server"))

    (problem,) = other_roles(storage(plan, arrays=(array,), type="iscsi"))
    assert problem.message.endswith(f"following: {roles}.")
