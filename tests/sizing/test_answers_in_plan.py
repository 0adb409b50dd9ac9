"""Tests for recovering the quick start answers from a generated plan."""

from dataclasses import replace

import pytest

from planner import plan_json
from planner.core.assumptions import assumed_places, confirm
from planner.sizing.answers import VmKind
from planner.sizing.answers_in_plan import answers_of, is_derived
from planner.sizing.derivation import derive
from tests.sizing import answer_sets
from tests.support.builders import EXAMPLES

NAMED = replace(
    answer_sets.THREE_NODES,
    vms=(
        VmKind(name="DC1", count=1, vcpus=2, memory_gib=8, disk_gib=80),
        VmKind(name="DC2", count=1, vcpus=2, memory_gib=8, disk_gib=80),
        VmKind(name="SQL2019", count=5, vcpus=2, memory_gib=8, disk_gib=800),
        VmKind(count=9, vcpus=2, memory_gib=8, disk_gib=80),
    ),
)


@pytest.mark.sampled(3)
@pytest.mark.parametrize("name", answer_sets.SETS)
def test_quick_start_answers_recovered_from_plan_generate_same_plan(name):
    plan = derive(answer_sets.answers_of(name))

    assert derive(answers_of(plan)) == plan


def test_recovered_answers_keep_entered_vm_names_and_drop_generated_ones():
    plan = derive(NAMED)

    found = answers_of(plan)

    assert [vm.name for vm in found.vms] == ["DC1", "DC2", "SQL2019", ""]
    assert derive(found) == plan


def test_answers_recovered_from_plan_with_80_mostly_unnamed_vm_groups_rebuild_same_plan():
    kinds = [
        VmKind(count=1 + index % 3, vcpus=2, memory_gib=4, disk_gib=50 + index)
        for index in range(80)
    ]
    kinds[5] = replace(kinds[5], name="VM-B")  # the name generated for the second kind

    plan = derive(replace(answer_sets.THREE_NODES, vms=tuple(kinds)))

    assert sum(vm.count for vm in plan.vms) == sum(kind.count for kind in kinds)
    assert replace(derive(answers_of(plan)), assumed=()) == replace(plan, assumed=())


def test_assumed_values_that_user_confirmed_are_recovered_as_quick_start_answers():
    plan = derive(answer_sets.THREE_NODES)

    found = answers_of(confirm(plan, assumed_places(plan)))

    assert answers_of(plan).server.memory_gib is None
    assert found.server.memory_gib == plan.nodes[0].memory_gib
    assert [vm.count for vm in found.vms] == [30, 2]


@pytest.mark.parametrize("file", sorted(EXAMPLES.glob("*.json")), ids=lambda file: file.stem)
def test_example_plans_have_answers_but_do_not_count_as_derived(file):
    plan = plan_json.loads(file.read_bytes())

    found = answers_of(plan)

    assert (found.nodes, found.storage) == (len(plan.nodes), plan.storage.type)
    assert [vm.name for vm in found.vms] == [vm.name for vm in plan.vms]
    assert not is_derived(plan)


def test_plan_whose_nodes_have_different_nics_does_not_count_as_derived():
    plan = derive(answer_sets.THREE_NODES)
    first, *others = plan.nodes

    assert is_derived(plan)
    assert not is_derived(replace(plan, nodes=(replace(first, nics=first.nics[:3]), *others)))
