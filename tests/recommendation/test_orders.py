"""Hardware that has not been ordered yet gets the smallest correction."""

import pytest

from planner.engine.designer.networks.nic_cards import server_kinds
from planner.engine.designer.quick_start import quick_start
from planner.engine.recommendation import recommend
from tests.recommendation.designs import keys

XEON = "2 x Xeon Gold 6330, 512 GB"
EPYC = "2 x EPYC 7313, 512 GB"


def order(*servers, **answers):
    return quick_start({"vms": "30 x 4/16/100", "servers": list(servers)} | answers)


@pytest.mark.parametrize(
    ("servers", "vms", "odd_name"),
    [
        ((XEON, XEON, EPYC), "30 x 4/16/100", "HV03"),
        ((XEON, EPYC, EPYC, EPYC), "8 x 2/8/100", "HV01"),
        ((XEON, "2 x EPYC 7313, 384 GB"), "20 x 2/16/100", "HV02"),
    ],
    ids=["cheaper vendor is odd", "fewer nodes would do", "one of a pair is too small"],
)
def test_odd_server_is_ordered_like_the_others(servers, vms, odd_name):
    plan = order(*servers, vms=vms)

    advice = recommend(plan)

    assert (keys(advice), advice.remaining) == (["replace-servers"], ())
    assert [node.name for node in advice.plan.nodes if node not in plan.nodes] == [odd_name]
    assert len(advice.plan.nodes) == len(servers)
    assert len({(node.processor, node.memory_gib) for node in advice.plan.nodes}) == 1
    assert len(server_kinds(advice.plan)) == 1


def test_odd_server_is_left_out_if_no_other_is_possible():
    plan = order(XEON, XEON, EPYC, vms="8 x 2/8/100")

    advice = recommend(plan, declined=["replace-servers"])

    assert [change.key for change in advice.declined] == ["replace-servers"]
    assert [node.name for node in advice.plan.nodes] == ["HV01", "HV02"]


def test_change_says_that_the_switches_on_order_must_grow():
    answers = {"nodes": 5, "storage": "FC", "server": "2 x 16 cores, 256 GB"}
    plan = quick_start(answers | {"vms": "60 x 2/16/80", "growth": "0%"})

    changes = recommend(plan, declined=["memory", "replace-servers"]).changes

    notes = [note for change in changes for note in change.purchase_notes]
    assert sum("with 24 ports instead of 8" in note for note in notes) == 1


def test_lab_whose_vms_cannot_start_gets_enough_memory():
    advice = recommend(quick_start({"environment": "lab", "nodes": 2, "server": "64 GB"}))

    assert ("memory" in keys(advice), advice.remaining) == (True, ())
