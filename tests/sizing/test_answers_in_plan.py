"""Tests for recovering the quick start answers from a generated plan."""

from dataclasses import replace

import pytest

from planner import plan_json
from planner.core.assumptions import assumed_places, confirm
from planner.sizing.answers import VmKind
from planner.sizing.answers_in_plan import answers_of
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
def test_answers_recovered_from_plan_derive_same_plan(name):
    plan = derive(answer_sets.answers_of(name))

    assert derive(answers_of(plan)) == plan


def test_recovered_answers_keep_entered_vm_names_and_drop_generated_ones():
    plan = derive(NAMED)

    found = answers_of(plan)

    assert [vm.name for vm in found.vms] == ["DC1", "DC2", "SQL2019", ""]
    assert derive(found) == plan


def test_many_unnamed_vm_kinds_survive_answer_recovery():
    kinds = [
        VmKind(count=1 + index % 3, vcpus=2, memory_gib=4, disk_gib=50 + index)
        for index in range(80)
    ]
    kinds[5] = replace(kinds[5], name="VM-B")  # the name generated for the second kind

    plan = derive(replace(answer_sets.THREE_NODES, vms=tuple(kinds)))

    assert sum(vm.count for vm in plan.vms) == sum(kind.count for kind in kinds)
    assert replace(derive(answers_of(plan)), assumed=()) == replace(plan, assumed=())


def test_confirmed_assumptions_are_recovered_as_answers():
    plan = derive(answer_sets.THREE_NODES)

    found = answers_of(confirm(plan, assumed_places(plan)))

    assert answers_of(plan).server.memory_gib is None
    assert found.server.memory_gib == plan.nodes[0].memory_gib
    assert [vm.count for vm in found.vms] == [30, 1, 1]  # single VMs and a split row look the same


@pytest.mark.parametrize("file", sorted(EXAMPLES.glob("*.json")), ids=lambda file: file.stem)
def test_example_plans_yield_no_quick_start_answers(file):
    assert answers_of(plan_json.loads(file.read_bytes())) is None


def test_plan_with_differing_node_nics_yields_no_answers():
    plan = derive(answer_sets.THREE_NODES)
    first, *others = plan.nodes

    assert answers_of(replace(plan, nodes=(replace(first, nics=first.nics[:3]), *others))) is None
