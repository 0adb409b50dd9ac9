"""A change to a running cluster is selected by default only if it has a procedure."""

from dataclasses import replace

import pytest

import clusterwright
from planner.engine.change_plan import change_plan
from planner.engine.change_plan.work import Manual, Reconnect
from planner.engine.core.editing.assumptions import confirm
from planner.engine.core.editing.rename_detection import apply_renames
from planner.engine.core.text.formatting import gib
from planner.engine.documents.change_steps import task_steps
from planner.engine.recommendation import recommend
from planner.engine.recommendation.remedies import CHANGE_KEYS, all_remedies
from planner.engine.recommendation.remedies.settings import NOT_RECOMMENDED
from planner.engine.recommendation.search import first_trial, recommend_from
from planner.engine.recommendation.trial import fault_key
from planner.engine.rules import RULES, check
from planner.engine.rules.fixes import FIXES
from planner.web.help.rule_examples import examples
from tests.change_plan.storage_changes import two_csvs
from tests.recommendation.designs import keys
from tests.recommendation.running_clusters import with_two_faults
from tests.support.generated import EXHAUSTIVE
from tests.support.running import running_cluster

REMEDIES = all_remedies((), ())
# On a running cluster, these remedies resolve none of their rules' examples.
WITHOUT_ADVICE = {
    # Advice never replaces an entered address, name or domain.
    "addresses.duplicate-address",
    "addresses.mixed-families",
    "identity.name-refused",
    "membership.several-domains",
    # Only two like rooms get a second array, and this example already has one.
    "replication.no-copy-in-another-site",
    # Only servers that are not bought yet are left out.
    "sas.unconnected-hbas",
    # The example's LBFO team cannot carry a virtual switch on the newest version.
    "uplinks.bound-to-a-team-member",
}


def has_procedures(plan):
    change = change_plan(plan)
    is_manual = any(type(task.work) in (Manual, Reconnect) for task in change.tasks)
    return not is_manual and not change.is_blocked


def advice_for_examples(remedy):
    """Yield the faults and the advice of each of a remedy's examples, as a running cluster."""
    rule_ids = [rule_id for rule_id in RULES if rule_id.startswith(remedy.rules)]
    cases = [(rule_id, example) for rule_id in rule_ids for example in examples()[rule_id]]
    for rule_id, example in cases:
        if not isinstance(example.fails, dict):
            continue
        plan = example.plan(example.fails, example.versions[-1])
        plan = replace(plan, scenario="existing_cluster")
        start = first_trial(plan, check, ())
        others = [finding for finding in start.report.findings if finding.rule.id != rule_id]
        start = replace(start, accepted_at_start=frozenset(map(fault_key, others)))
        yield start.faults, recommend_from(plan, start, ())


@pytest.mark.very_slow
@pytest.mark.parametrize("remedy", REMEDIES, ids=lambda remedy: remedy.rules[0])
def test_remedy_has_a_procedure_or_is_left_out_with_a_reason(remedy):
    has_faults = has_advice = False
    for faults, advice in advice_for_examples(remedy):
        has_faults |= bool(faults)
        if not advice.changes:
            assert faults.keys() <= set(map(fault_key, advice.report.findings))
            continue
        has_advice = True
        plan = advice.select(advice.default_keys).plan

        assert has_procedures(plan)
        assert all(task_steps(plan, task) for task in change_plan(plan).tasks)
        for key in set(keys(advice)) - set(advice.default_keys):
            assert advice.missing_procedures[key]
        if not EXHAUSTIVE:
            break

    assert (has_faults and not has_advice) == (remedy.rules[0] in WITHOUT_ADVICE)


def test_closed_heartbeat_network_is_opened_although_that_uncovers_a_single_nic():
    example = examples()["network.single-cluster-network"][0]
    plan = replace(example.plan(example.fails, "2022"), scenario="existing_cluster")

    advice = recommend(plan)

    assert {"second-cluster-network", "ports"} <= set(advice.default_keys)
    assert not advice.remaining


def test_invalid_node_name_orders_no_server():
    today = apply_renames(running_cluster(), ("nodes",), "nodes", {"HD-HV1": "HD_HV1"})

    advice = recommend(confirm(today, ["nodes/HD_HV1/name"]))

    assert [node.name for node in advice.plan.nodes] == ["HD_HV1", "HD-HV2"]
    assert [problem.findings[0].rule.id for problem in advice.remaining] == [
        "identity.name-unfit-for-dns"
    ]


def test_every_fix_is_a_remedy_or_never_recommended():
    for name, fix in FIXES.items():
        if name in NOT_RECOMMENDED:
            assert name not in CHANGE_KEYS
        else:
            assert fix.resolves in [remedy.rules for remedy in REMEDIES]


def test_only_the_change_without_a_procedure_is_left_out():
    advice = recommend(with_two_faults())
    listed = {change["key"]: change["missing_procedure"] for change in advice.as_json()["changes"]}

    assert advice.default_keys == ("ntfs",)
    assert (listed["ntfs"], bool(listed["dhcp-off"])) == ("", True)


@pytest.mark.parametrize("added_nodes", [0, 1])
def test_planning_the_recommended_changes_warns_of_the_one_left_out(added_nodes):
    overview = clusterwright.changes(with_two_faults(), recommended=True, add_nodes=added_nodes)
    (warning,) = overview.as_json()["warnings"]

    assert has_procedures(overview.plan)
    assert {volume.file_system for volume in overview.plan.storage.volumes} == {"ntfs"}
    assert FIXES["dhcp-off"].title in warning


def test_new_format_on_a_full_array_is_left_out_with_the_missing_space():
    advice = recommend(two_csvs(free_gib=1700, file_system="refs"))

    assert advice.default_keys == ()
    assert gib(300) in advice.missing_procedures["ntfs"]


def test_design_that_is_not_built_needs_no_procedure():
    advice = recommend(replace(with_two_faults(), scenario=None))

    assert {"ntfs", "dhcp-off"} <= set(advice.default_keys)
