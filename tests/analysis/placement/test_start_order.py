import pytest

from planner.engine.analysis.placement.start_order import circular_dependencies
from tests.support.builders import a_plan, a_vm


def a_fleet(**after):
    return a_plan(vms=tuple(a_vm(name, depends_on=names) for name, names in after.items()))


@pytest.mark.parametrize(
    ("plan", "found"),
    [
        (a_fleet(A=(), B=("A",), C=("A", "B")), []),
        (a_fleet(A=("B",), B=("C",), C=()), []),
        (a_fleet(A=("B",), B=("C",), C=("A",)), [["A", "B", "C"]]),
        (a_fleet(A=("A",)), [["A"]]),
        (a_fleet(A=("B",), B=("A",), C=("B",), D=("E",), E=("D",)), [["A", "B"], ["D", "E"]]),
        (a_fleet(A=("B", "C"), B=("A",), C=("A",)), [["A", "B"], ["A", "C"]]),
    ],
    ids=["downward", "upward", "circle", "itself", "two circles", "one shared"],
)
def test_circular_dependencies_lists_each_cycle(plan, found):
    assert list(circular_dependencies(plan)) == found


def test_cycle_detection_handles_chain_of_5000_vms():
    names = [f"VM{index}" for index in range(5000)]
    vms = [a_vm(name, depends_on=(before,)) for name, before in zip(names[1:], names, strict=False)]

    open_chain = a_plan(vms=(a_vm(names[0]), *vms))
    closed = a_plan(vms=(a_vm(names[0], depends_on=(names[-1],)), *vms))

    assert list(circular_dependencies(open_chain)) == []
    assert [len(circle) for circle in circular_dependencies(closed)] == [5000]
