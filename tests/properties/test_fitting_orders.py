"""Whatever is ordered for a design, an option or a change fits together, also after a fix."""

import re
from collections import Counter

from planner.engine.core.hardware.host_ports import physical_port
from planner.engine.core.running.ownership import is_owned, with_ownership
from planner.engine.designer.changes.change_request import ChangeRequest
from planner.engine.designer.changes.planned_changes import ChangeError
from planner.engine.designer.questions.question import AnswersError
from planner.engine.offers.adapter_materials import UNUSED
from planner.engine.offers.bill_of_materials import bill_of_materials
from planner.engine.offers.pieces import pieces
from planner.engine.recommendation.completion import design_request
from planner.engine.recommendation.single_fix import FixSearch
from planner.engine.recommendation.trial import fault_key
from planner.engine.rules import check
from planner.engine.rules.problems import problems
from planner.engine.rules.report import FAULTS
from planner.web.design.review.hardware_changes import describe_hardware, describe_licenses
from tests.support.clusters import any_answers, any_cluster, for_any_cluster, seeded
from tests.support.designed_plans import design_once
from tests.support.order_fit import misfits, unused_cards

UNEVEN_CARDS = (
    ("2 x 10", "1 x 1"),
    ("3 x 10",),
    ("1 x 25", "2 x 1"),
    ("2 x 100", "2 x 10"),
    ("2 x 25", "3 x 1"),
    ("1 x 10", "1 x 10", "1 x 1"),
)
REQUESTS = ({"servers"}, {"switches"}, {"servers", "switches"}, {"servers", "switches", "array"})
# These seeds run all the code that the first 60 do.
VARIED_SEEDS = (
    0, 2, 3, 4, 5, 8, 9, 17, 18, 20, 21, 22, 26, 28, 29, 33, 34, 37, 41, 43, 46, 55, 56, 59,
)  # fmt: skip


def with_uneven_cards(seed):
    """Return a design in the suggested layout, if the wizard takes these cards for it."""
    cards = seeded(f"cards {seed}").choice(UNEVEN_CARDS)
    answers = {key: value for key, value in any_answers(seed).items() if key != "ports"}
    by_slot = {f"Slot {slot}": card for slot, card in enumerate(cards, start=1)}
    try:
        return design_once(answers | {"cards": by_slot})
    except AnswersError:
        return design_once(answers)


def as_change(seed):
    answers = {key: value for key, value in any_answers(seed).items() if key != "owned"}
    request = ChangeRequest(frozenset(seeded(f"request {seed}").choice(REQUESTS)))
    try:
        return design_request(design_once(answers | {"scenario": "existing_cluster"}), request)
    except AnswersError, ChangeError:
        return None


def assert_cards_are_ordered_as_designed(plan):
    designed = Counter()
    for node in with_ownership(plan).nodes:
        cards = {}
        for nic in node.nics:
            if nic.card and not is_owned(node, nic):
                cards.setdefault(nic.card, set()).add(physical_port(nic))
        designed.update(map(len, cards.values()))
    ordered = Counter()
    for line in bill_of_materials(plan):
        if line.item.startswith("Network adapter") and line.group == "Servers":
            ordered[int(re.search(r"(\d+)\sport", line.specification)[1])] += line.quantity
    assert ordered == designed


@for_any_cluster(300, only=VARIED_SEEDS)
def test_every_cable_has_a_port_and_every_card_a_use(seed):
    suggested, change = with_uneven_cards(seed), as_change(seed)

    for plan in filter(None, (any_cluster(seed), suggested, change)):
        assert misfits(plan) == []
        # A card that the user entered stays on the list, which then points it out.
        pointed_out = (line for line in bill_of_materials(plan) if UNUSED in line.remark)
        assert sum(line.quantity for line in pointed_out) == len(unused_cards(plan))
    assert change is None or unused_cards(change) == []


@for_any_cluster(120, everyday=1, sample=16)
def test_fix_resolves_its_finding_and_is_described_as_it_is_ordered(seed):
    plan = with_uneven_cards(seed) if seed % 2 else any_cluster(seed)
    report = check(plan)
    found = tuple(problem for problem in problems(plan, report) if problem.level in FAULTS)
    search = FixSearch(plan, check, report, found)

    for problem in found:
        if (fix := search.smallest_fix(problem)) is None:
            continue
        remaining = set(map(fault_key, check(fix.plan).findings))
        assert not set(map(fault_key, problem.findings)) <= remaining
        assert misfits(fix.plan) == []
        assert set(unused_cards(fix.plan)) <= set(unused_cards(plan))
        if any(change.key == "ports" for change in fix.changes):
            assert_cards_are_ordered_as_designed(fix.plan)
        review = describe_hardware(plan, fix.plan) + describe_licenses(plan, fix.plan)
        assert review or pieces(fix.plan) == pieces(plan)
