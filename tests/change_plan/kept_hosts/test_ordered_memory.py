"""Memory that is ordered for a kept host can come too late, or turn out to be unnecessary."""

from dataclasses import replace

import pytest

from planner.engine.change_plan.build_obstacle import build_obstacle
from planner.engine.core.text.formatting import gib
from planner.engine.designer.answering import answers_of, change_answers
from planner.engine.recommendation.considerations import considerations
from planner.engine.recommendation.search import recommend
from planner.engine.rules import check
from tests.support.kept_hosts import HOST, one_kept_host, standalone_hosts, with_ordered_memory

VMS = "25 x 2/12/100"


def test_refusal_says_how_to_use_the_ordered_memory():
    plan = with_ordered_memory(standalone_hosts(2, vms=VMS), 128)
    answers = answers_of(plan)
    upgraded = tuple(replace(host, memory_gib=384) for host in answers.hosts)

    assert "already on the order list" in build_obstacle(plan)
    assert "Nodes step" in build_obstacle(plan)
    assert not build_obstacle(change_answers(plan, answers.given(hosts=upgraded)))


def test_refusal_advises_the_memory_that_the_fix_orders():
    small = HOST | {"name": "HOST2", "server": HOST["server"].replace("256", "128")}
    plan = one_kept_host(hosts=[HOST, small], server=None, vms="20 x 2/8/100")

    fixed = recommend(plan).plan

    assert f"plan {gib(256)} of memory for HV02" in build_obstacle(plan)
    assert [node.memory_gib for node in fixed.nodes] == [256, 256]
    assert not build_obstacle(fixed)


def test_refusal_does_not_rely_on_too_small_an_order():
    plan = with_ordered_memory(standalone_hosts(2, vms=VMS), 16)

    assert "already on the order list" not in build_obstacle(plan)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("host_count", "vms", "ordered_gib", "is_spare"),
    [
        (3, VMS, 128, True),
        (3, VMS, 0, False),
        (2, VMS, 128, False),
        (2, VMS, 16, False),
        (2, "18 x 2/12/100", 128, False),  # Only the growth needs it.
        (2, "18 x 2/12/100", 8, False),
    ],
)
def test_unnecessary_memory_is_pointed_out(host_count, vms, ordered_gib, is_spare):
    plan = with_ordered_memory(standalone_hosts(host_count, vms=vms), ordered_gib)
    plan = replace(plan, capacity=replace(plan.capacity, growth_percent=30))

    titles = [point.title for point in considerations(check(plan))]

    assert ("The memory upgrade may not be needed" in titles) == is_spare
