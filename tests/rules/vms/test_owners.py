import pytest

from planner.engine.rules import RULES, Problem
from planner.engine.rules.checks.vms.owners import domain_controllers_together
from planner.engine.rules.fixes import fixes_for
from planner.engine.schema import CapacityPolicy
from tests.support.builders import a_node, a_plan, a_vm

NODES = tuple(a_node(f"HV0{at}") for at in range(1, 5))


def tolerating(failures, *owners, nodes=NODES, **values):
    policy = CapacityPolicy(node_failures_to_tolerate=failures)
    return a_plan(*nodes, capacity=policy, vms=(a_vm(owners=owners, **values),))


def test_possible_owner_count_rule_is_skipped_if_failures_to_tolerate_would_leave_no_node():
    rule = RULES["owners.fewer-than-failures"]

    assert rule.applies(tolerating(3)) is True
    assert rule.applies(tolerating(4)) is False


def controllers(*rows):
    vms = [a_vm(name, roles=("domain_controller",), **values) for name, values in rows]
    return a_plan(*NODES, vms=tuple(vms))


TOGETHER = [
    Problem("vms", "The domain controllers (DC1 and DC2) can all be placed on the same node.")
]


@pytest.mark.parametrize(
    ("plan", "expected"),
    [
        (controllers(("DC1", {}), ("DC2", {})), TOGETHER),
        (controllers(("DC1", {"anti_affinity": "a"}), ("DC2", {"anti_affinity": "b"})), TOGETHER),
        (controllers(("DC1", {"anti_affinity": "dc"}), ("DC2", {"anti_affinity": "DC"})), []),
        (controllers(("DC1", {"owners": ("HV01",)}), ("DC2", {"owners": ("HV02",)})), []),
        (controllers(("DC1", {"owners": ("HV01",)}), ("DC2", {})), TOGETHER),
        (controllers(("DC1", {"owners": ("HV01",)}), ("DC2", {"owners": ("hv01",)})), []),
        (
            controllers(("DC", {"count": 2})),
            [Problem("vms", "The domain controllers (DC) can all be placed on the same node.")],
        ),
        (controllers(("DC", {"count": 2, "anti_affinity": "dc"})), []),
        (controllers(("DC1", {})), []),
        (controllers(("DC1", {}), ("DC2", {"highly_available": False})), []),
    ],
    ids=[
        "nothing",
        "two groups",
        "one group",
        "owners apart",
        "owners overlap",
        "tied to one node: checked elsewhere",
        "row of two",
        "row of two apart",
        "only one",
        "one stays",
    ],
)
def test_domain_controllers_that_can_share_node_are_reported(plan, expected):
    assert list(domain_controllers_together(plan)) == expected


def test_fix_separates_domain_controllers_that_are_known_only_by_name():
    plan = a_plan(*NODES, vms=(a_vm("Domain controllers", count=2), a_vm("Files")))

    (fix,) = fixes_for(plan, "owners.domain-controllers-together", "vms")

    assert [bool(vm.anti_affinity) for vm in fix.apply(plan, "vms").vms] == [True, False]
