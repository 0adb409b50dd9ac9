"""Tests that the same replacements give the same purchases and tasks, however they were reached."""

from functools import cache

import pytest

from clusterwright import recommend
from planner.engine.change_plan import change_plan
from planner.engine.core.running.baseline import start_change
from planner.engine.designer.answering import answers_of, change_answers
from planner.engine.designer.changes.change_request import REPLACEABLE, ChangeRequest
from planner.engine.designer.changes.planned_changes import ChangeError
from planner.engine.offers.purchases import purchases
from planner.engine.recommendation.completion import design_request
from planner.engine.recommendation.requested_change import plan_request
from planner.web.design.wizard.origins import KEPT, NEW, with_origin
from tests.recommendation.designs import client_cluster
from tests.support.clusters import any_cluster, for_any_cluster, seeded

EVERYTHING = frozenset(REPLACEABLE)


@cache
def old_cluster(witness="disk"):
    cards = {"Slot 1": "2 x 10", "Slot 2": "2 x 10"}
    return client_cluster(windows_server="2016", cards=cards, switches=2, witness=witness)


def requested(today, kinds, version=None):
    return design_request(today, ChangeRequest(frozenset(kinds), version))


def answered(plan, **answers):
    return change_answers(plan, answers_of(plan).given(**answers))


def selected(plan, kind, origin):
    """Select Kept or New as the wizard does, which first restores the number of kept servers."""
    if (kind, origin) == ("servers", KEPT) and len(plan.nodes) < len(plan.baseline.nodes):
        plan = answered(plan, nodes=len(plan.baseline.nodes))
    groups = {
        "servers": plan.nodes,
        "array": plan.storage.arrays,
        "switches": [switch for switch in plan.switches if switch.kind == "ethernet"],
    }
    return with_origin(plan, groups[kind], origin)


def outcome(plan):
    tasks = [
        (task.key, task.title, task.downtime, task.minutes) for task in change_plan(plan).tasks
    ]
    return [*purchases(plan), *tasks]


@for_any_cluster(30, everyday=1)
def test_requesting_more_and_keeping_the_rest_makes_no_difference(seed):
    today = any_cluster(seed, scenario="existing_cluster")
    kinds = []
    plans = [start_change(today)]
    for kind in seeded(seed).sample(REPLACEABLE, len(REPLACEABLE)):
        try:
            plans.append(requested(today, [*kinds, kind]))
        except ChangeError:  # For example, the cluster has no array.
            continue
        kinds.append(kind)

    plan = plans.pop()
    while kinds:
        plan = selected(plan, kinds.pop(), KEPT)
        assert outcome(plan) == outcome(plans.pop()), kinds


@pytest.mark.parametrize("kind", REPLACEABLE)
@pytest.mark.parametrize(("witness", "version"), [("disk", None), ("none", "2022")])
def test_kept_and_new_lead_to_the_plans_of_the_requests(kind, witness, version):
    more = requested(old_cluster(witness), EVERYTHING, version)
    fewer = requested(old_cluster(witness), EVERYTHING - {kind}, version)

    assert outcome(selected(more, kind, KEPT)) == outcome(fewer)
    assert outcome(selected(fewer, kind, NEW)) == outcome(more)


@pytest.mark.parametrize(
    ("kind", "answers"),
    [
        ("switches", {"memory_gib": 768, "processor": "Xeon Gold 6526Y"}),
        ("array", {"processor_vendor": "amd"}),
        ("array", {"nodes": 4}),
        ("switches", {"nodes": 2}),
        ("servers", {"usable_gib": 50_000}),
    ],
)
def test_own_choices_survive_keeping_other_hardware(kind, answers):
    more = answered(requested(old_cluster(), EVERYTHING), **answers)
    fewer = answered(requested(old_cluster(), EVERYTHING - {kind}), **answers)

    assert outcome(selected(more, kind, KEPT)) == outcome(fewer)


def test_keeping_the_servers_keeps_a_chosen_newest_version():
    request = ChangeRequest(frozenset({"servers"}), "2025")
    with_servers = plan_request(old_cluster(), request, recommend, keys=()).plan
    upgrade = requested(old_cluster(), (), "2025")
    assert outcome(selected(with_servers, "servers", KEPT)) == outcome(upgrade)

    entered = answered(start_change(old_cluster()), windows_server="2025")
    assert selected(selected(entered, "servers", NEW), "servers", KEPT).windows_server == "2025"
