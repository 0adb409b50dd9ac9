"""Tests that acceptance tests and procedures agree with the cluster that the build steps create."""

from dataclasses import replace

import pytest

from planner.engine.documents.acceptance.numbered import numbered_tests
from planner.engine.documents.acceptance.vms import MAINTENANCE
from planner.engine.documents.build_steps import steps
from planner.engine.documents.build_steps.plan_terms import hyper_v_switch_name
from planner.engine.documents.chapters.operations.operation import duties
from planner.engine.documents.chapters.work.acceptance import untested_failures
from tests.analysis.failures.designs import with_arrays
from tests.documents.build_steps.plans import by_key as steps_by_key, printed
from tests.documents.corpus import plan_named
from tests.support.builders import example

ACTIVE_ACTIVE = with_arrays(example("fc-8node-2025"), automatic_failover=True)


def by_key(plan):
    return {test.key: test for _, tests in numbered_tests(plan) for test in tests}


def procedures_of(plan):
    return {each.title: printed(each) for each in duties(plan)}


@pytest.mark.parametrize(("version", "enforced"), [("2019", None), ("2022", None), ("2022", True)])
def test_anti_affinity_is_set_with_class_names(version, enforced):
    plan = example("iscsi-6node-2022")
    properties = replace(plan.cluster.properties, enforced_anti_affinity=enforced)
    plan = replace(
        plan,
        windows_server=version,
        cluster=replace(plan.cluster, properties=properties),
        vms=(replace(plan.vms[0], count=2, anti_affinity="pair", highly_available=True),),
    )

    built = str([step.commands for phase in steps(plan) for step in phase.steps])

    assert "ClusterAffinityRule" not in built
    assert "AntiAffinityClassNames" in built


def test_luns_of_active_active_arrays_have_paths_to_both_arrays():
    assert "has 8 paths" in steps_by_key(ACTIVE_ACTIVE)["check-disks"].expected


def test_only_active_active_arrays_are_taken_offline():
    manual = with_arrays(ACTIVE_ACTIVE, automatic_failover=False)

    assert "All volumes stay online." in by_key(ACTIVE_ACTIVE)["fail-array:alt-a"].expect
    assert not any(key.startswith("fail-array") for key in by_key(manual))


def test_failure_tests_use_the_switch_name_that_network_atc_assigns():
    plan = replace(example("s2d-4node-2022"), windows_server="2025", network_setup="network_atc")
    name = hyper_v_switch_name(plan, plan.virtual_switches[0].name)

    results = [test.expect for test in by_key(plan).values() if "uplink for" in test.expect]

    assert name != plan.virtual_switches[0].name
    assert results
    assert all(name in each for each in results)


def test_cable_between_two_nodes_is_pulled_once():
    plan = plan_named("design:switchless_2022")

    (test,) = [each for each in by_key(plan).values() if "loses its link" in each.expect]

    assert test.expect.endswith(
        "The node loses its link to the SMB 1 or SMB 2 network, depending on the cable. Storage "
        "traffic continues over the other storage network."
    )
    assert len({each.split()[0] for each in test.trials}) == 1


@pytest.mark.parametrize(("dynamic", "ending"), [(None, "quorum."), (False, "2 of 3 votes.")])
def test_votes_are_counted_only_without_dynamic_quorum(dynamic, ending):
    plan = example("iscsi-2node-2025")
    plan = replace(plan, quorum=replace(plan.quorum, dynamic_quorum=dynamic))

    assert by_key(plan)["fail-witness"].expect.endswith(ending)


def test_fabric_of_one_switch_is_not_listed_as_untested():
    plan = plan_named("answers:2019-fc-2nic")

    assert any(switch.fabric for switch in plan.switches)
    assert "fabric" not in " ".join(untested_failures(plan))


def test_failure_that_drops_remote_sessions_is_caused_from_the_console():
    plan = example("article-3nic-iscsi")

    tests = [each for each in by_key(plan).values() if "lose their network" in each.expect]

    assert tests
    for test in tests:
        assert ("local console" in test.do) is ("unreachable" in test.expect)
    assert "survive" not in " ".join(untested_failures(plan))


def test_maintenance_test_takes_the_precautions_of_the_procedure():
    old, new = (replace(example("s2d-4node-2022"), windows_server=e) for e in ("2019", "2025"))

    before, action = (procedures_of(plan)[MAINTENANCE] for plan in (old, new))

    assert MAINTENANCE in by_key(old)["node-maintenance"].do
    assert action.index("Move-ClusterGroup") < action.index("-Drain") < action.index("restart")
    assert before.index("Disable-StorageMaintenanceMode") < before.index("Resume-ClusterNode")


@pytest.mark.parametrize(
    ("plan", "force"),
    [(example("article-3nic-iscsi"), "net start clussvc /fq"), (ACTIVE_ACTIVE, "-ForceQuorum")],
    ids=["2008 R2", "two sites"],
)
def test_quorum_is_forced_only_after_ruling_out_a_second_partition(plan, force):
    work = procedures_of(plan)["Loss of quorum"]

    assert work.index("really down") < work.index(force)
    assert ("accepts writes" in work) is (plan is ACTIVE_ACTIVE)


def test_drive_and_site_procedures_appear_only_where_they_apply():
    events = {"Shutting down the cluster", "Replacing a drive", "Recovering a failed room"}

    pool, stretched = (procedures_of(each) for each in (example("s2d-4node-2022"), ACTIVE_ACTIVE))

    assert events - pool.keys() == {"Recovering a failed room"}
    assert events - stretched.keys() == {"Replacing a drive"}


def test_disks_must_recover_after_the_only_storage_cable_is_pulled():
    action = by_key(plan_named("example:article-fc"))["fail-port:FHV02/FC1"].do

    assert "cluster disk has returned to its normal status." in action


def test_power_supplies_are_checked_before_a_feed_is_unplugged():
    tests = by_key(plan_named("example:iscsi-2node-2025")).values()

    (test,) = [each for each in tests if each.fails and each.fails.kind == "feed"]

    assert "working power supply on another feed. Unplug" in test.do
