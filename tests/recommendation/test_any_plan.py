"""What a recommendation promises, for generated designs, the examples and running clusters."""

from dataclasses import replace

import pytest

from planner.engine import plan_json
from planner.engine.core.paths import map_parts
from planner.engine.core.running.ownership import as_today, with_ownership
from planner.engine.core.running.pending_purchases import as_change
from planner.engine.designer.quick_start import quick_start
from planner.engine.recommendation import recommend
from planner.engine.recommendation.completion import is_safe_to_save
from planner.engine.rules import Level
from tests.designs import DESIGNS
from tests.recommendation.designs import faults
from tests.recommendation.promises import assert_keeps_promises
from tests.support.any_plan import BENT, INVENTED, for_any
from tests.support.builders import example
from tests.support.clusters import any_cluster, for_any_cluster
from tests.support.generated import select_cases

AMOUNTS = {
    "memory": lambda node: node.memory_gib,
    "processors": lambda node: node.processor.cores,
    "ports": lambda node: len(node.nics),
    "hba": lambda node: len(node.hbas),
    "space": lambda node: sum(row.count for row in node.drives if row.role != "cache"),
}
EXAMPLES = ("article-2nic-lab", "article-3nic-iscsi", "article-fc", "half-done-2019")
# The other designs take the recommendation through all the code that these do.
SIMILAR_DESIGNS = {
    "blades_2012r2",
    "branch_office",
    "converged_2012r2",
    "direct_fibre_2022",
    "eight_nodes_2012",
    "fibre_channel_2016",
    "file_server_2016",
    "pool_and_san_2025",
    "roce_on_three_nodes_2022",
    "set_with_iscsi",
    "switchless_2022",
    "vendor_team_2008r2",
}


def installed(plan, key):
    """Return how much each of the client's devices has of what a change would add."""
    if key == "nodes":
        return {"cluster": len(plan.nodes)}
    if key == "controller":
        arrays = (array for array in with_ownership(plan).storage.arrays if array.owned)
        return {array.name: len({port.controller for port in array.ports}) for array in arrays}
    return {node.name: AMOUNTS[key](node) for node in with_ownership(plan).nodes if node.owned}


@for_any_cluster(40)
def test_declined_change_does_not_return_under_another_name(seed):
    plan = as_today(replace(any_cluster(seed), scenario="existing_cluster"))
    for change in recommend(plan).changes[seed % 2 :: 2]:
        found = assert_keeps_promises(replace(plan, declined_changes=(change.key,)))

        assert [declined.key for declined in found.declined] == [change.key]
        assert all(
            change.key != other.key and change.title != other.title for other in found.changes
        )
        if change.objection and change.key in (*AMOUNTS, "nodes", "controller"):
            before = installed(plan, change.key)
            assert all(
                amount <= before[name] for name, amount in installed(found.plan, change.key).items()
            )


@for_any_cluster(400, sample=8)
def test_changes_to_any_design_are_sufficient_harmless_and_all_needed(seed):
    assert_keeps_promises(any_cluster(seed))


@pytest.mark.parametrize(
    "name", select_cases([*EXAMPLES, "broken-everything"], exhaustive_only={"broken-everything"})
)
def test_changes_to_an_example_are_sufficient_harmless_and_all_needed(name):
    assert_keeps_promises(example(name))


@pytest.mark.parametrize("name", select_cases(DESIGNS, exhaustive_only=SIMILAR_DESIGNS))
def test_handmade_design_with_one_card_and_little_memory_keeps_the_promises(name):
    plan = DESIGNS[name]()
    nodes = (
        replace(
            node,
            memory_gib=node.memory_gib / 4,
            nics=tuple(replace(e, card="Onboard", port=None) for e in node.nics),
        )
        for node in plan.nodes
    )

    assert_keeps_promises(replace(plan, nodes=tuple(nodes)))


@for_any_cluster(120)
def test_lab_buys_only_what_removes_a_blocker(seed):
    found = assert_keeps_promises(any_cluster(seed, environment="lab"))

    bought = [each for each in found.changes if each.purchases]
    assert all(Level.BLOCKER in {e.level for e in each.resolves} for each in bought)


@for_any(INVENTED | BENT, few=20, many=1000, sample=7)
def test_any_plan_that_can_be_stored_gets_a_storable_result_without_a_new_fault(plan):
    new = recommend(plan).plan

    assert plan_json.loads(plan_json.dumps(new)) == new
    # A declared upgrade can have faults that only show once it is written as a change.
    start = as_change(plan) if plan.is_existing else plan
    assert faults(new) <= faults(plan) | faults(start)


def test_volume_is_not_extended_beyond_what_a_plan_file_can_hold():
    plan = map_parts(quick_start({}), "storage/arrays/*/usable_gib", lambda *_: None)
    for size in ("vms/*/disks/*/size_gib", "storage/volumes/*/size_gib"):
        plan = map_parts(plan, size, lambda *_: plan_json.MAX_NUMBER)

    new = recommend(plan).plan

    assert plan_json.loads(plan_json.dumps(new)) == new


def test_change_that_duplicates_an_interface_is_not_storable():
    plan = quick_start({})

    doubled = map_parts(plan, "nodes/*/interfaces", lambda _, each: (*each, each[0]))

    assert (is_safe_to_save(plan, plan), is_safe_to_save(plan, doubled)) == (True, False)
