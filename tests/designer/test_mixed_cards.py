"""The suggested layouts for servers whose cards differ in speed or RDMA type."""

from dataclasses import replace

import pytest

from planner.engine.core.paths import map_parts
from planner.engine.designer.answering import answers_of, change_answers
from planner.engine.designer.networks.port_layout import FAST_GBPS
from planner.engine.designer.networks.port_traffic import ports_of
from planner.engine.designer.questions.cards import Card
from planner.engine.designer.quick_start import quick_start
from planner.engine.rules import Level, check
from planner.engine.rules.report import FAULTS
from tests.recommendation.designs import faults
from tests.support.clusters import CARDS, for_any_cluster, seeded

pytestmark = pytest.mark.slow


def with_cards(storage, *cards, **answers):
    named = {f"Slot {number}": card for number, card in enumerate(cards, 1)}
    return quick_start({"storage": storage, "cards": named, **answers})


def nics_for(plan, traffic):
    carried = dict(ports_of(plan))
    return [nic for nic in plan.nodes[0].nics if traffic in carried[nic.name]]


@pytest.mark.parametrize(("storage", "rdma"), [("S2D", "RoCE"), ("S2D", "iWARP"), ("SMB", "iWARP")])
def test_storage_gets_the_rdma_card_and_the_vms_get_the_other(storage, rdma):
    plan = with_cards(storage, "2 x 10", f"2 x 10 {rdma}")

    assert [nic.card for nic in nics_for(plan, "storage")] == ["Slot 2"] * 2
    assert [nic.card for nic in nics_for(plan, "vm")] == ["Slot 1"] * 2


@pytest.mark.parametrize(
    ("first", "others", "levels"),
    [
        ("none", "roce_v2", {Level.UNSUPPORTED}),
        ("iwarp", "roce_v2", {Level.UNSUPPORTED}),
        ("roce", "roce_v2", set()),
        (None, "roce_v2", {Level.UNKNOWN}),
        (None, "none", set()),
    ],
)
def test_members_of_a_set_team_must_have_the_same_rdma_type(first, others, levels):
    plan = map_parts(
        quick_start({"storage": "FC"}),
        "nodes/*/nics/*",
        lambda _, nic: replace(
            nic, rdma=first if nic.name == "NIC1" else others, model="F25", driver="1", firmware="1"
        ),
    )

    findings = check(plan).findings

    assert {
        finding.level for finding in findings if finding.rule.id == "teams.unlike-set-members"
    } == levels


@pytest.mark.parametrize("storage", ["iSCSI", "FC", "SMB"])
@pytest.mark.parametrize(("slow", "fast"), [("2 x 1", "2 x 25"), ("4 x 1", "2 x 10")])
def test_vms_get_a_team_across_the_fast_cards(storage, slow, fast):
    plan = with_cards(storage, slow, fast, fast)

    assert {nic.card for nic in nics_for(plan, "vm")} == {"Slot 2", "Slot 3"}


def test_card_with_a_suggested_speed_is_teamed_with_one_whose_speed_was_typed():
    plan = quick_start({})
    cards = Card("LOM", 2, 1.0), Card("Suggested", 2, 50), Card("Typed", 2, 50.0)

    changed = change_answers(plan, answers_of(plan).given(cards=cards))

    assert {nic.card for nic in nics_for(changed, "vm")} == {"Suggested", "Typed"}


@pytest.mark.parametrize("storage", ["FC", "S2D", "SMB"])
@pytest.mark.parametrize("slow", [["4 x 1"], ["2 x 1", "2 x 1"]])
def test_vms_stay_on_the_only_fast_card_without_a_risk(storage, slow):
    plan = with_cards(storage, *slow, "2 x 25", nodes=2)

    assert [nic.speed_gbps for nic in nics_for(plan, "vm")] == [25, 25]
    assert not faults(plan)


def shortcomings(plan):
    """Return a sort key. Gigabit storage counts for more than a risk, and gigabit VMs for less."""
    levels = [level for _, level in {(rule, level) for rule, _, level in faults(plan)}]
    blockers, unsupported, risks = map(levels.count, FAULTS)
    has_slow_storage = any(nic.speed_gbps < FAST_GBPS for nic in nics_for(plan, "storage"))
    has_slow_vms = any(nic.speed_gbps < FAST_GBPS for nic in nics_for(plan, "vm"))
    return blockers, unsupported, has_slow_storage, risks, has_slow_vms


@for_any_cluster(300, sample=6)
def test_another_card_never_makes_the_suggested_layout_worse(seed):
    random = seeded(seed)
    storage, cards = random.choice(["iSCSI", "FC", "S2D", "SMB"]), random.choice(CARDS)
    added, nodes = random.choice(random.choice(CARDS)), random.choice([2, 3])

    before = with_cards(storage, *cards, nodes=nodes)
    after = with_cards(storage, *cards, added, nodes=nodes)

    assert shortcomings(after) <= shortcomings(before), (storage, nodes, cards, added)


def test_management_is_not_advised_to_leave_its_team_for_one_spare_port():
    plan = with_cards("iSCSI", "2 x 1", "2 x 25", "2 x 25")

    rules = {finding.rule.id for finding in check(plan).findings}

    assert "network.management-beside-vms" not in rules
