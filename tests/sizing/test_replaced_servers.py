"""New servers keep the headroom of those that they replace, unless it is more than ample."""

import pytest

from planner.engine.core.paths import with_value
from planner.engine.designer.answering import answers_of, change_answers
from planner.engine.designer.changes.change_request import ChangeRequest, apply_request
from planner.engine.designer.quick_start import quick_start
from planner.web.design.nodes.node_counts import count_card


def replaced(servers, count=3, vms="30 x 3/10/100"):
    answers = {"scenario": "existing_cluster", "windows_server": "2022", "vms": vms, "nodes": count}
    today = quick_start(answers | ({"servers": [servers] * count} if servers else {}))
    return apply_request(today, ChangeRequest(frozenset({"servers"})))


def answer(plan, **answers):
    return change_answers(plan, answers_of(plan).given(**answers))


def sizes(plan):
    return [(node.processor.cores, node.memory_gib) for node in plan.nodes]


@pytest.mark.parametrize(
    ("servers", "count", "expected"),
    [
        pytest.param("2 x 12 cores, 256 GB", 3, (24, 256), id="cores"),
        pytest.param("1 x 24 cores, 256 GB", 3, (24, 256), id="one-socket"),
        pytest.param("2 x 8 cores, 384 GB", 3, (16, 384), id="memory"),
        pytest.param("2 x 6 cores, 192 GB", 5, (24, 384), id="fewer-nodes"),
        pytest.param("2 x 32 cores, 1024 GB", 3, (24, 384), id="oversized"),
        pytest.param("2 x 4 cores, 64 GB", 3, (16, 256), id="overloaded"),
    ],
)
def test_new_servers_keep_useful_headroom(servers, count, expected):
    assert sizes(replaced(servers, count)) == [expected] * 3


def test_guessed_sizes_are_no_reason_to_buy_more():
    plan = with_value(replaced(None), "baseline/nodes/*/memory_gib", 1024)

    assert sizes(answer(plan, nodes=4)) == [(16, 192)] * 4


def test_entered_size_stays_below_that_of_today():
    plan = answer(replaced("2 x 12 cores, 256 GB"), cores_per_socket=8)

    assert sizes(answer(plan, memory_gib=512)) == [(16, 512)] * 3


def test_node_count_is_offered_with_the_size_that_it_gets():
    plan = replaced("2 x 12 cores, 256 GB")

    assert sizes(answer(plan, nodes=2)) == [(48, 512)] * 2
    assert count_card(plan, 2).detail.split() == ["48", "cores", "512", "GiB", "each"]
