"""Tests that the acceptance tests describe what a healthy cluster of each design does."""

import re
from dataclasses import replace

import pytest

from planner.engine.documents.acceptance.numbered import CITABLE_FACTS, numbered_tests
from planner.engine.documents.chapters.work.acceptance import acceptance_tests
from planner.engine.rules.facts import facts
from planner.engine.schema import Directory
from tests.documents.build_steps.plans import by_key as steps_by_key, printed
from tests.documents.conftest import INFO
from tests.documents.corpus import FIRST, for_every_plan, plan_named, texts_of
from tests.support.builders import a_network, a_node, a_plan, example, storage


def by_key(plan):
    return {test.key: test for _, tests in numbered_tests(plan) for test in tests}


def text_of(plan):
    return " ".join(f"{test.title} {printed(test)} {test.expect}" for test in by_key(plan).values())


def test_acceptance_tests_cite_documented_facts():
    assert set(facts()) >= CITABLE_FACTS


@for_every_plan
def test_acceptance_tests_are_few_numbered_and_distinct(name):
    plan = plan_named(name)
    tests = [test for _, group in numbered_tests(plan) for test in group]

    assert bool(tests) is not plan.is_existing
    assert len(tests) <= 36
    assert [test.number for test in tests] == [f"A{n}" for n in range(1, len(tests) + 1)]
    assert (
        len({test.key for test in tests})
        == len({(test.body, test.trials) for test in tests})
        == len(tests)
    )
    assert not re.search(r"\bAsk\b|\bNone\b|  | \.", text_of(plan))


@pytest.mark.parametrize(
    ("name", "file_system", "state"),
    [
        ("iscsi-2node-2025", "ntfs", "Direct on every node."),
        ("iscsi-2node-2025", "refs", "FileSystemRedirected is normal for ReFS"),
        ("iscsi-2node-2025", None, "Direct on every node."),
        ("s2d-4node-2022", "refs", "FileSystemRedirected is normal for ReFS"),
        ("s2d-4node-2022", "ntfs", "writable."),
    ],
)
def test_expected_csv_state_depends_on_file_system_and_storage_type(name, file_system, state):
    plan = example(name)
    volumes = tuple(replace(each, file_system=file_system) for each in plan.storage.volumes)

    expected = steps_by_key(storage(plan, volumes=volumes))["move-csvs"].expected

    assert state in expected
    assert ("Direct on" in expected) is ("Direct on" in state)


def test_vm_network_test_names_only_vm_vlans_and_only_gateways_that_exist():
    networks = (
        a_network("Servers", "vm", vlan=20, gateway="10.0.20.1"),
        a_network("Lab", "vm", vlan=30, gateway=None),
        a_network("Heartbeat", "cluster", vlan=40),
    )
    plan = a_plan(networks=networks, virtual_switches=example("iscsi-2node-2025").virtual_switches)

    action = by_key(plan)["vlans"].do

    assert "ping the gateway (10.0.20.1) on VLAN 20 and another computer on VLAN 30." in action
    assert "40" not in action


def test_tests_for_windows_server_2008_r2_use_nothing_from_later_versions():
    later = "Kerberos|Get-Iscsi|Smart Paging|Get-ClusterSharedVolumeState|[Dd]rain|Cluster-Aware"

    assert re.findall(later, text_of(example("article-3nic-iscsi"))) == []


def test_tests_for_switchless_pool_name_no_parts_that_it_lacks():
    text = text_of(plan_named("design:switchless_2022"))

    assert re.findall("witness disk|cache|switch port|LUN|array", text) == []


@pytest.mark.parametrize(("mtu", "size"), [(1500, None), (4000, 3972), (9014, 8972)])
def test_jumbo_frame_test_uses_the_size_that_fits_the_mtu(mtu, size):
    plan = example("iscsi-2node-2025")
    plan = replace(plan, networks=tuple(replace(each, mtu=mtu) for each in plan.networks))

    assert re.findall(r"ping -f -l (\d+)", text_of(plan)) == ([str(size)] if size else [])


def test_workgroup_before_2025_is_quick_migrated_and_never_drained():
    plan = replace(example("iscsi-6node-2022"), directory=Directory(mode="workgroup"))

    tests = by_key(plan)

    assert "-MigrationType Quick" in printed(steps_by_key(plan)["test-vm-migration"])
    assert tests.keys().isdisjoint({"updating-run", "cno"})
    assert "test-drain" not in steps_by_key(plan)


def test_single_node_has_no_migration_test():
    assert "test-vm-migration" not in steps_by_key(a_plan(a_node()))


@pytest.mark.parametrize("name", FIRST)
def test_tests_before_a_vmware_migration_name_only_the_test_vm(name):
    plan = plan_named(f"vmware_migration:{name}")

    text = text_of(plan)

    assert [vm.name for vm in plan.vms if vm.name in text] == []
    assert not re.search(r"\d VMs", text)


def test_products_that_the_plan_declines_are_not_tested():
    plan = example("iscsi-2node-2025")
    operations = replace(plan.operations, monitoring="None", backup_product="none")

    assert (
        by_key(replace(plan, operations=operations)).keys().isdisjoint({"monitoring", "vm-restore"})
    )


def test_chapter_says_which_failures_are_not_tested_and_why():
    plan = example("article-3nic-iscsi")

    texts = list(texts_of(acceptance_tests(plan, None, INFO)))

    (outages,) = [each for each in texts if "would cause an outage." in each]
    assert "Do not test the failure of SW-LAN, SW-STO" in outages
