import pytest

from planner.engine.rules import Problem, Unknown
from planner.engine.rules.checks.vms.sr_iov import over_an_lbfo_team
from planner.engine.schema import NicTeam, VirtualSwitch
from tests.support.builders import a_nic, a_node, a_plan, a_vm, a_vm_nic

V1 = "virtual_switches/V1"


def with_switch(sr_iov, via="NIC1", kind="lbfo", nic=None, vm=None):
    node = a_node(nics=(a_nic("NIC1", sr_iov=nic),))
    return a_plan(
        node,
        teams=(NicTeam(name="T1", kind=kind),),
        virtual_switches=(VirtualSwitch(name="V1", type="external", via=via, sr_iov=sr_iov),),
        vms=(a_vm(nics=(a_vm_nic(virtual_switch="v1", sr_iov=vm),)),),
    )


@pytest.mark.parametrize(
    ("plan", "expected"),
    [
        (
            with_switch(True, "T1"),
            [Problem(V1, "Virtual switch “V1” has SR-IOV enabled but is bound to LBFO team “T1”.")],
        ),
        (with_switch(True, "T1", "set"), []),
        (with_switch(True, "T1", None), [Unknown("teams/T1", "kind")]),
        (with_switch(True), []),
        (with_switch(False, "T1"), []),
        (with_switch(None, "T1"), [Unknown(V1, "sr_iov")]),
        (with_switch(None, "T1", "set"), []),
    ],
    ids=["LBFO", "SET", "kind not decided", "NIC", "off", "not decided", "not decided over SET"],
)
def test_sr_iov_switch_on_lbfo_team_is_reported(plan, expected):
    assert list(over_an_lbfo_team(plan)) == expected
