import pytest

from planner.engine.rules import Problem, Unknown
from planner.engine.rules.checks.vms.dynamic_memory import bounds_out_of_order
from planner.engine.schema import DynamicMemory
from tests.support.builders import a_plan, a_vm

VM01 = "vms/VM01"


def between(minimum, startup, maximum):
    bounds = DynamicMemory(minimum_gib=minimum, maximum_gib=maximum)
    return a_plan(vms=(a_vm(memory_gib=startup, dynamic_memory=bounds),))


@pytest.mark.parametrize(
    ("plan", "expected"),
    [
        (between(1, 2, 4), []),
        (between(2, 2, 2), []),
        (
            between(2.1, 2, 4),
            [
                Problem(
                    VM01,
                    "The Dynamic Memory settings for VM01 are inconsistent (minimum 2.1 GiB, "
                    "startup 2 GiB, maximum 4 GiB).",
                )
            ],
        ),
        (
            between(None, 2, 1.9),
            [
                Problem(
                    VM01,
                    "The Dynamic Memory settings for VM01 are inconsistent (startup 2 GiB, "
                    "maximum 1.9 GiB).",
                )
            ],
        ),
        (
            between(4, None, 2),
            [
                Problem(
                    VM01,
                    "The Dynamic Memory settings for VM01 are inconsistent (minimum 4 GiB, "
                    "maximum 2 GiB).",
                )
            ],
        ),
        (between(None, 2, 4), [Unknown(VM01, "dynamic_memory/minimum_gib")]),
        (between(1, 2, None), [Unknown(VM01, "dynamic_memory/maximum_gib")]),
        (between(1, None, 4), []),
    ],
    ids=[
        "in order",
        "all equal",
        "minimum too large",
        "maximum too small",
        "startup open",
        "no minimum",
        "no maximum",
        "startup open, asked for elsewhere",
    ],
)
def test_dynamic_memory_minimum_startup_and_maximum_must_be_in_order(plan, expected):
    assert list(bounds_out_of_order(plan)) == expected
