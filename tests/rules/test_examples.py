"""Tests of each rule's examples: two plans that differ in one respect, one passing, one failing."""

from dataclasses import replace

import pytest

from planner.engine import plan_json
from planner.engine.rules import RULES, Problem, Unknown, check
from planner.engine.rules.base import always
from planner.web.help.example_edits import apply_edits
from planner.web.help.rule_examples import (
    DESIGNS,
    InvalidExampleError,
    examples,
    read_example,
)

MODULES = sorted({rule_id.partition(".")[0] for rule_id in examples()})


def wrong_examples(module, wrong):
    """Check every example of the rules in ``module`` and return the errors found.

    ``wrong`` is a function that takes a rule and an example and returns that example's errors. The
    result maps "<rule ID>, example <number>" to those errors.
    """
    found = {}
    for rule_id in (each for each in examples() if each.startswith(f"{module}.")):
        for number, example in enumerate(examples()[rule_id]):
            name = f"{rule_id}, example {number}"
            try:
                found[name] = wrong(RULES[rule_id], example)
            except Exception as error:
                error.add_note(name)
                raise
    assert found
    return {name: each for name, each in found.items() if each}


def checked(rule, plan):
    """Return the set of a rule's outcomes for a plan.

    An outcome is ``not applicable``, ``unknown``, a finding level or ``passed``.
    """
    applies = rule.holds_for_any(frozenset(plan.node_versions)) and rule.applies(plan)
    if applies is False:
        return {"not applicable"}
    results = [applies] if isinstance(applies, Unknown) else rule.check(plan)
    found = {
        "unknown"
        if isinstance(each, Unknown)
        else rule.level_for(each.version or plan.windows_server)
        for each in results
    }
    return found - {None} or {"passed"}


def failing_plan(example, version):
    return example.plan(example.unknown if example.fails is None else example.fails, version)


def wrong_outcomes(rule, example, version, failing):
    """Return what is wrong with the outcomes for the passing plan and the ``failing`` one."""
    outcomes = checked(rule, example.plan(example.passes, version)), checked(rule, failing)
    # That no fault was recorded does not prove that a part works.
    without_problem = "not applicable" if rule.id.startswith("health.") else "passed"
    expected = "unknown" if example.fails is None else rule.level_for(version)
    return [] if outcomes == ({without_problem}, {expected}) else [(version, *outcomes)]


def wrong_messages(rule, example, failing):
    if example.fails is None:
        return []
    found = rule.check(failing)
    told = [f"{each.subject}: {each.message}" for each in found if isinstance(each, Problem)]
    return [] if told == list(example.finds) else [told]


@pytest.mark.parametrize("module", MODULES)
def test_rule_accepts_passing_example_and_flags_failing_one_with_its_documented_messages(module):
    def wrong(rule, example):
        version = example.versions[-1]
        failing = failing_plan(example, version)
        outcomes = wrong_outcomes(rule, example, version, failing)
        return outcomes + wrong_messages(rule, example, failing)

    assert wrong_examples(module, wrong) == {}


@pytest.mark.parametrize("module", MODULES)
def test_rule_accepts_passing_example_and_flags_failing_one_in_earlier_windows_versions(module):
    def wrong(rule, example):
        for version in example.versions[:-1]:
            yield from wrong_outcomes(rule, example, version, failing_plan(example, version))

    assert wrong_examples(module, lambda *each: list(wrong(*each))) == {}


def inapplicable_plan(example):
    if example.not_applicable is None:
        return replace(example, start="", given={}).plan({})
    return example.plan(example.not_applicable)


@pytest.mark.parametrize("module", MODULES)
def test_rule_examples_cover_open_question_and_not_applicable_cases(module):
    def wrong(rule, example):
        if not isinstance(example.unknown, str):
            asked = checked(rule, example.plan(example.unknown))
            if "unknown" not in asked:
                yield "not asked", asked
        if rule.applies is always:
            return
        if checked(rule, inapplicable_plan(example)) != {"not applicable"}:
            yield "applies", example.not_applicable

    assert wrong_examples(module, lambda *each: list(wrong(*each))) == {}


def test_examples_of_each_rule_cover_all_its_documented_facts_and_windows_versions():
    missing = {}
    for rule_id, found in examples().items():
        rule = RULES[rule_id]
        facts = set(rule.facts).difference(*(each.facts for each in found))
        versions = set(rule.levels).difference(*(each.versions for each in found))
        if facts or versions:
            missing[rule_id] = facts | versions

    assert missing == {}


def test_every_rule_has_at_least_one_example():
    assert set(RULES) - set(examples()) == set()


def test_apply_edits_finds_list_items_by_name_without_mutating_input():
    document = {
        "nodes": [{"name": "HV01", "nics": [{"name": "A", "mtu": 1}]}, {"name": "HV02", "nics": []}]
    }

    changed = apply_edits(
        document, {"nodes/hv01/nics/A/mtu": 2, "nodes/HV02": None, "nodes/HV03": {"name": "HV03"}}
    )

    assert changed == {
        "nodes": [{"name": "HV01", "nics": [{"name": "A", "mtu": 2}]}, {"name": "HV03"}]
    }
    assert len(document["nodes"]) == 2


def test_apply_edits_expands_number_range_into_several_items():
    changed = apply_edits({"nics": [{"name": "A"}]}, {"nics/B {1..2}": {"vlan": 4}})

    assert changed["nics"] == [
        {"name": "A"},
        {"name": "B 1", "vlan": 4},
        {"name": "B 2", "vlan": 4},
    ]


def test_apply_edits_raises_key_error_for_unknown_item():
    with pytest.raises(KeyError, match="HV09"):
        apply_edits({"nodes": []}, {"nodes/HV09/memory_gib": 1})


@pytest.mark.parametrize("file", sorted(DESIGNS.glob("*.json")), ids=lambda file: file.stem)
def test_base_designs_of_rule_examples_are_supported(file):
    assert check(plan_json.loads(file.read_bytes())).verdict == "supported"


COMPLETE = {"fails": {"teams/VMs/kind": "set"}, "finds": ["teams/VMs: Wrong."], "unknown": "Never."}


@pytest.mark.parametrize("missing", COMPLETE)
def test_example_with_a_missing_key_gets_an_error_that_names_it(missing):
    content = {key: value for key, value in COMPLETE.items() if key != missing}

    with pytest.raises(InvalidExampleError, match=f'in teams.json is missing the key "{missing}"'):
        read_example("teams.set-before-2016", content)


def test_example_with_a_misspelled_key_gets_an_error_that_names_it():
    with pytest.raises(InvalidExampleError, match='contains the unknown key "form"'):
        read_example("teams.set-before-2016", {"form": "shared-sas-2012", **COMPLETE})


def test_example_of_an_unknown_rule_gets_an_error_that_names_the_rule():
    with pytest.raises(
        InvalidExampleError, match=r"teams\.nope in teams\.json does not match any rule"
    ):
        read_example("teams.nope", COMPLETE)
