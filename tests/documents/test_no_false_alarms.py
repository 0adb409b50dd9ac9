"""Tests that findings and the opening chapters report nothing untrue about a sound design."""

from dataclasses import replace

from planner.engine.analysis.failures import Component, simulate_failure
from planner.engine.documents.chapters.design.sizing import sizing
from planner.engine.rules import check
from tests.documents.chapters.reading import TWO_NODES, text_of
from tests.documents.corpus import plan_named, texts_of


def test_workgroup_nodes_that_report_the_default_credssp_get_no_additional_finding():
    plan = plan_named("design:workgroup_2025")

    def rules(authentication, guard):
        changed = replace(
            plan,
            host=replace(plan.host, credential_guard=guard),
            live_migration=replace(plan.live_migration, authentication=authentication),
        )
        return {each.rule.id for each in check(changed).findings}

    assert rules("credssp", True) == rules("certificate", True)
    assert rules("credssp", False) == rules("certificate", False)
    assert "membership.workgroup-without-certificates" in rules("kerberos", False)


def test_vcpu_ratio_says_how_many_nodes_are_down():
    plan = plan_named(TWO_NODES)
    plan = replace(plan, capacity=replace(plan.capacity, vcpus_per_core_limit=None))

    assert ":1 with one node down." in text_of(sizing(plan))


def test_node_that_receives_the_vms_is_not_named_as_affected():
    plan = plan_named("design:switchless_2022")
    first = plan.nodes[0]
    switch = next(each.name for each in plan.virtual_switches)
    one, other = plan.nics_below(first, switch).nics
    parts = [Component("nic", (first.name, one.name)), Component("switch", (other.switch,))]

    assert f"The VMs on {first.name} depend on" in simulate_failure(plan, parts).why


def test_sizing_deducts_no_csv_cache_on_a_cluster_that_only_uses_file_shares():
    shares, luns = (plan_named(f"answers:2025-{each}") for each in ("smb-rdma", "fc-16nodes"))

    assert "CSV cache" not in set(texts_of(sizing(shares)))
    assert "CSV cache" in set(texts_of(sizing(luns)))
