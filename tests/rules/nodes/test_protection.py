import pytest

from planner.engine.rules import Problem, Unknown
from planner.engine.rules.checks.nodes.protection import (
    ntlm_blocked_too_early,
)
from planner.engine.schema import Host
from tests.support.builders import a_node, a_plan


def a_host(version="2019", *nodes, **host):
    return a_plan(*nodes, windows_server=version, host=Host(**host))


ONE = "NTLM is blocked, but the cluster requires it because HV02 runs Windows Server 2016."
TWO = (
    "NTLM is blocked, but the cluster requires it because HV01 and HV02 run Windows Server 2012 "
    "R2 or another version earlier than Windows Server 2019."
)
NONE = "NTLM is blocked, but the cluster requires it because the plan uses Windows Server 2016."


@pytest.mark.parametrize(
    ("plan", "expected"),
    [
        (
            a_host("2019", a_node(), a_node("HV02", windows_server="2016"), ntlm_blocked=True),
            [Problem("host", ONE, "2016", names_version=True)],
        ),
        (
            a_host("2016", a_node(windows_server="2012r2"), a_node("HV02"), ntlm_blocked=True),
            [Problem("host", TWO, "2012r2", names_version=True)],
        ),
        (a_host("2016", ntlm_blocked=True), [Problem("host", NONE, "2016", names_version=True)]),
        (a_host("2016", ntlm_blocked=False), []),
        (a_host("2016"), [Unknown("host", "ntlm_blocked")]),
    ],
    ids=["one old node", "two old versions", "no nodes", "allowed", "not decided"],
)
def test_blocking_ntlm_is_reported_on_2016_and_earlier(plan, expected):
    assert list(ntlm_blocked_too_early(plan)) == expected
