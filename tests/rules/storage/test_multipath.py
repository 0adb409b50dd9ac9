import pytest

from planner.engine.rules import RULES, Problem
from planner.engine.rules.checks.storage.multipath import (
    unlike_numbers_of_ports,
)
from planner.engine.schema import Mpio
from tests.support.builders import a_node, a_plan, an_hba, storage


def on_fc(*nodes, **mpio):
    return storage(a_plan(*nodes), type="fibre_channel", mpio=Mpio(**{"enabled": True, **mpio}))


@pytest.mark.parametrize(
    ("plan", "applies"),
    [
        (on_fc(), True),
        (on_fc(enabled=False), False),
        (on_fc(enabled=None), False),
        (storage(on_fc(), type="smb"), False),
    ],
    ids=["on", "off", "open", "no LUNs"],
)
def test_mpio_policy_rules_apply_only_to_luns_with_mpio_enabled(plan, applies):
    assert RULES["multipath.no-policy"].applies(plan) is applies
    assert RULES["multipath.fail-over-only"].applies(plan) is applies


ONE = (an_hba(),)
TWO = (an_hba(), an_hba("HBA2"))


@pytest.mark.parametrize(
    ("hbas", "expected"),
    [
        ((TWO, TWO), []),
        (
            (TWO, ONE),
            [
                Problem(
                    "nodes",
                    "The number of storage ports differs between nodes: 2 ports on HV00 and 1 port "
                    "on HV01.",
                )
            ],
        ),
        ((TWO, ()), []),
    ],
    ids=["alike", "unlike", "one without any"],
)
def test_nodes_with_different_storage_port_counts_are_reported(hbas, expected):
    plan = on_fc(*(a_node(f"HV0{index}", hbas=each) for index, each in enumerate(hbas)))

    assert list(unlike_numbers_of_ports(plan)) == expected


def test_storage_port_count_rule_needs_two_nodes_and_block_storage():
    applies = RULES["multipath.unlike-numbers-of-ports"].applies

    assert applies(on_fc(a_node("A"), a_node("B"))) is True
    assert applies(on_fc(a_node("A"))) is False
    assert applies(storage(on_fc(a_node("A"), a_node("B")), type="smb")) is False
