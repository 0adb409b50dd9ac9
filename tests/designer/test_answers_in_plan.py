"""Tests for recovering the quick start answers from a generated plan."""

from dataclasses import replace

import pytest

from planner.engine import plan_json
from planner.engine.core.editing.assumptions import assumed_places, confirm
from planner.engine.designer.answering import answers_of, derive
from planner.engine.designer.questions.answers import default_answers
from planner.engine.designer.stages.vms import vm_row
from tests.sizing import answer_sets
from tests.support.builders import EXAMPLES

NAMED = replace(
    answer_sets.THREE_NODES,
    vms=(
        vm_row(name="DC1", count=1, vcpus=2, memory_gib=8, disk_gib=80),
        vm_row(name="DC2", count=1, vcpus=2, memory_gib=8, disk_gib=80),
        vm_row(name="SQL2019", count=5, vcpus=2, memory_gib=8, disk_gib=800),
        vm_row(count=9, vcpus=2, memory_gib=8, disk_gib=80),
    ),
)


@pytest.mark.sampled(1)
@pytest.mark.parametrize("name", answer_sets.SETS)
def test_plan_has_the_answers_that_it_was_designed_for(name):
    given = answer_sets.answers_of(name)

    found = answers_of(derive(given))

    converted = {"vms", "usable_gib", "drives", "certifications"}
    names = given.changed_from(default_answers()) - converted
    assert {e: getattr(found, e) for e in names} == {e: getattr(given, e) for e in names}
    assert found.defaults == given.defaults


def test_only_generated_vm_names_are_assumed():
    plan = derive(NAMED)

    assumed = [vm.name for vm in plan.vms if f"vms/{vm.name}/name" in assumed_places(plan)]
    assert assumed == ["VM-D"]


def test_80_mostly_unnamed_vm_groups_get_different_names():
    kinds = [
        vm_row(count=1 + index % 3, vcpus=2, memory_gib=4, disk_gib=50 + index)
        for index in range(80)
    ]
    kinds[5] = replace(kinds[5], name="VM-B")  # the name generated for the second kind

    plan = derive(replace(answer_sets.THREE_NODES, vms=tuple(kinds)))

    assert sum(vm.count for vm in plan.vms) == sum(kind.count for kind in kinds)
    assert len({vm.name for vm in plan.vms}) == 80


def test_assumed_values_that_user_confirmed_are_recovered_as_quick_start_answers():
    plan = derive(answer_sets.THREE_NODES)

    found = answers_of(confirm(plan, assumed_places(plan)))

    assert answers_of(plan).memory_gib is None
    assert found.memory_gib == plan.nodes[0].memory_gib
    assert [vm.count for vm in found.vms] == [30, 2]


@pytest.mark.parametrize("file", sorted(EXAMPLES.glob("*.json")), ids=lambda file: file.stem)
def test_example_plans_have_answers(file):
    plan = plan_json.loads(file.read_bytes())

    found = answers_of(plan)

    assert (found.nodes, found.storage) == (len(plan.nodes), plan.storage.type)
    assert [vm.name for vm in found.vms] == [vm.name for vm in plan.vms]
