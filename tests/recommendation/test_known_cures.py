"""The advice offers the cheapest known cure, whatever else is wrong with the cluster."""

from dataclasses import replace

import pytest

import clusterwright
from planner.engine.analysis.network_atc import uses_network_atc
from planner.engine.change_plan import change_plan
from planner.engine.core.paths import with_value
from planner.engine.recommendation import recommend
from planner.engine.rules import check
from tests.documents.change_steps.reading import steps_of, text_of
from tests.recommendation.designs import client_cluster, keys

TODAY = "2026-12-01"
FIRST_SCALABLE = "2 x Intel Xeon Gold 6130, 256 GB"
ONE_FAST_CARD = {
    "storage": "FC, 20 TB",
    "cards": {"Onboard": "2 x 1", "Slot 1": "2 x 10"},
    "ports": {"NIC1, NIC2": "management", "NIC3, NIC4": "VMs, heartbeat, live migration"},
}


@pytest.fixture(params=["alone", "beside another fault"])
def cluster(request):
    def build(**answers):
        plan = client_cluster(**answers)
        return plan if request.param == "alone" else with_value(plan, "host/automount", False)

    return build


def rule_ids(plan):
    return {finding.rule.id for finding in check(plan, today=TODAY).findings if not finding.missing}


def checks(plan):
    return {point.key for point in change_plan(plan).confirmations}


@pytest.mark.parametrize("declined", [(), ("ports",)])
def test_team_on_one_card_gets_the_free_setting_although_a_stack_remains(cluster, declined):
    plan = cluster(**ONE_FAST_CARD, switches="2, stacked")

    advice = recommend(plan, today=TODAY, declined=declined)

    assert "live-migration" in keys(advice)
    assert not any(change.purchases for change in advice.changes)
    assert advice.remaining


@pytest.mark.parametrize(
    ("nodes", "vms", "is_slow"),
    [(3, "6 x 4/90/80", True), (3, "6 x 4/48/80", False), (8, "8 x 4/60/80", False)],
)
def test_slow_drain_is_judged_by_a_whole_round_of_updates(cluster, nodes, vms, is_slow):
    answers = ONE_FAST_CARD | {"cards": {"Onboard": "2 x 1", "Slot 1": "2 x 1"}}

    assert ("transfer.slow-drain" in rule_ids(cluster(**answers, nodes=nodes, vms=vms))) == is_slow


@pytest.mark.parametrize(
    ("server", "version"),
    [
        (FIRST_SCALABLE, "2022"),
        ("1 x AMD EPYC 7351, 256 GB", "2022"),
        ("2 x Intel Xeon Gold 6230, 256 GB", "2025"),
    ],
)
def test_upgrade_stops_at_2022_for_a_processor_that_is_not_listed(cluster, server, version):
    advice = recommend(cluster(windows_server="2016", server=server), today=TODAY)

    assert advice.plan.windows_server == version
    assert bool(advice.changes[0].alternative) == (version == "2022")


def test_requested_upgrade_asks_about_a_processor_that_is_not_listed(cluster):
    today = cluster(windows_server="2022", server=FIRST_SCALABLE)

    assert "processor-list" in checks(clusterwright.changes(today, windows_server=2025).plan)


def test_workgroup_is_offered_the_upgrade_that_allows_live_migration(cluster):
    advice = recommend(cluster(windows_server="2022", domain_controllers="none"), today=TODAY)

    assert (advice.plan.windows_server, advice.remaining) == ("2025", ())


def test_workgroup_upgrade_sets_up_live_migration_only_afterward(cluster):
    today = cluster(windows_server="2022", domain_controllers="none")

    plan = clusterwright.changes(today, windows_server=2025).plan
    kinds = [task.kind for task in change_plan(plan).tasks]

    assert plan.live_migration.authentication == "certificate"
    assert "live-migration" not in checks(plan)
    assert {"quick-migration", "workgroup-migration"} <= checks(plan)
    assert kinds.index("raise_functional_level") < kinds.index("change_settings")
    assert "Enable-VMMigration" in text_of(steps_of(plan, "change_settings"))


@pytest.mark.parametrize(
    ("nodes", "resiliency", "cure"),
    [(3, "dual_parity", "three_way_mirror"), (2, "three_way_mirror", "nested_two_way_mirror")],
)
def test_resiliency_that_needs_more_nodes_is_replaced(cluster, nodes, resiliency, cure):
    plan = cluster(scenario=None, nodes=nodes, storage="S2D, 6 x 3.84 TB NVMe")

    advice = recommend(with_value(plan, "storage/volumes/*/resiliency", resiliency), today=TODAY)

    assert {volume.resiliency for volume in advice.plan.storage.volumes} == {cure}
    assert advice.remaining == ()


def test_network_atc_gets_the_same_findings_in_both_forms_of_an_upgrade(cluster):
    upgrade = clusterwright.changes(cluster(windows_server="2022"), windows_server=2025).plan
    change = replace(upgrade, network_setup="network_atc")
    declared = with_value(replace(change, baseline=None), "cluster/upgrade_from", "2022")

    assert "atc.existing-cluster" in rule_ids(change)
    assert rule_ids(change) == rule_ids(declared)
    assert not uses_network_atc(change)
    assert "manual" not in [task.kind for task in change_plan(recommend(change).plan).tasks]


def test_network_atc_suits_a_new_cluster_beside_the_old_one():
    today = client_cluster(windows_server="2016")
    change = clusterwright.changes(today, replace="servers", windows_server=2025).plan

    assert uses_network_atc(replace(change, network_setup="network_atc"))
