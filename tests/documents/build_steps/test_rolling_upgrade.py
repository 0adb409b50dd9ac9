"""Tests for the order and the conditions of a rolling upgrade's steps."""

from dataclasses import replace

import pytest
from django.urls import reverse

from planner.engine.change_plan import change_plan
from planner.engine.change_plan.starting_point import as_change
from planner.engine.documents.build_plan import build_plan
from planner.engine.documents.build_progress import all_tasks
from planner.engine.documents.build_steps.script_folder import script_folder
from planner.engine.documents.build_steps.step_list import step_data
from planner.engine.documents.change_steps import task_steps
from planner.engine.documents.html import document_html
from planner.engine.rules import check
from planner.services.plans.saving import create_plan
from tests.designs import DESIGNS
from tests.documents.build_steps.plans import by_key, printed, read, upgraded, with_tpm
from tests.documents.chapters.array_designs import on_nodes
from tests.documents.conftest import INFO

ISCSI, POOLED = read("iscsi-2node-2025"), read("s2d-4node-2022")


@pytest.mark.parametrize("plan", [with_tpm(ISCSI), with_tpm(ISCSI, None), replace(ISCSI, vms=())])
def test_backup_and_certificates_are_secured_before_a_node_is_erased(plan):
    order = [
        "verify-backups",
        "back-up-tpm-certificates",
        "distribute-tpm-certificates",
        "remove-node",
        "install-features",
        "restore-tpm-certificates",
        "add-node",
    ]

    assert [key for key in by_key(upgraded(plan, "2022", "2025")) if key in order] == order


@pytest.mark.parametrize(
    ("has_tpm", "old", "new"), [(False, "2022", "2025"), (True, "2012r2", "2016")]
)
def test_cluster_without_virtual_tpms_has_no_certificates_to_back_up(has_tpm, old, new):
    assert "back-up-tpm-certificates" not in by_key(upgraded(with_tpm(ISCSI, has_tpm), old, new))


def test_nodes_that_are_already_upgraded_exchange_certificates_too():
    steps = by_key(with_tpm(DESIGNS["upgrading_2019"]()))

    assert len(steps["back-up-tpm-certificates"].nodes) == 4
    assert len(steps["distribute-tpm-certificates"].nodes) == 4
    assert steps["restore-tpm-certificates"].nodes == ("UP-HV3", "UP-HV4")


def test_build_script_waits_for_all_certificates_before_the_first_drain():
    plan = upgraded(with_tpm(ISCSI), "2022", "2025")

    numbers = {step["Number"] for step in step_data(plan) if "Together" in step}

    waiting = {key for key, step in by_key(plan).items() if step.number in numbers}
    assert {"distribute-tpm-certificates", "pause-backups"} <= waiting
    assert not {"remove-node", "restore-tpm-certificates", "add-node"} & waiting


@pytest.mark.parametrize(
    ("old", "new", "level"), [("2016", "2019", 9), ("2019", "2022", 10), ("2022", "2025", 11)]
)
def test_checks_and_maintenance_mode_depend_on_the_versions(old, new, level):
    steps = by_key(upgraded(POOLED, old, new))

    assert f"functional level is {level}" in steps["check-upgrade-readiness"].expected
    assert ("8.0" in steps["check-vms"].expected) is (new != "2019")
    assert ("Enable-StorageMaintenanceMode" in printed(steps["remove-node"])) is (old == "2016")
    assert ("Disable-StorageMaintenanceMode" in printed(steps["add-node"])) is (old == "2016")


@pytest.mark.parametrize("note", ["-HwThreadCountPerCore 0", "newly created ReFS volumes"])
def test_follow_up_work_is_listed_only_for_an_upgrade_from_2016(note):
    assert note in by_key(upgraded(POOLED, "2016", "2019"))["finish-upgrade"].how
    assert note not in by_key(upgraded(POOLED, "2019", "2022"))["finish-upgrade"].how


@pytest.mark.slow
@pytest.mark.parametrize(
    ("old", "new", "on_nodes"),
    [
        ("2016", "2025", None),
        ("2008r2", "2012", None),
        ("2012", "2016", None),
        ("2022", "2022", None),
        ("2025", "2022", None),
        ("2022", "2025", "2019"),
    ],
)
def test_unsupported_upgrade_gets_its_reason_instead_of_steps(old, new, on_nodes):
    plan = upgraded(ISCSI, old, new)
    plan = replace(plan, nodes=tuple(replace(node, windows_server=on_nodes) for node in plan.nodes))
    report = check(plan)

    assert all_tasks(plan) == ()
    assert set(script_folder(plan)) == {"README.txt", "Get-ClusterReport.ps1"}
    messages = {finding.rule.id: finding.message for finding in report.findings}
    build_part = document_html(build_plan(plan, report, INFO, "build"))
    assert messages["lifecycle.no-rolling-upgrade"] in build_part
    assert "Sign-off" not in document_html(build_plan(plan, report, INFO))


@pytest.mark.django_db
def test_progress_page_explains_why_an_unsupported_upgrade_has_no_steps(sign_in, team, alice):
    row = create_plan(team=team, plan=upgraded(ISCSI, "2016", "2025"), by=alice)

    page = sign_in(alice).get(reverse("plan-steps", args=[row.code])).text

    assert "from Windows Server 2016 to Windows Server 2025 is not supported" in page
    assert "documents an existing cluster" not in page


def test_certificates_are_exported_before_owned_servers_are_erased_for_a_new_cluster():
    plan = replace(ISCSI, nodes=tuple(replace(node, owned=True) for node in ISCSI.nodes))

    assert "Shielded VM Local Certificates" in by_key(plan)["vacate-servers"].how


@pytest.mark.parametrize("cluster", [ISCSI, POOLED])
def test_build_kit_has_the_steps_of_the_upgrade_task(cluster):
    plan = upgraded(cluster, "2022", "2025")
    change = as_change(plan)
    task = next(task for task in change_plan(change).tasks if task.kind == "upgrade_windows")

    in_task = {step.key.partition(":")[0]: step for step in task_steps(change, task)}
    in_kit = {key.partition(":")[0]: step for key, step in by_key(plan).items()}

    # The kit drains a node in the step that removes it, and unmasks its LUNs after Setup.
    assert in_task.keys() - in_kit.keys() <= {"drain-node", "zone", "resume-backups"}
    assert "Resume the backup jobs" in in_kit["put-into-service"].how
    for action in ("install", "install-updates", "validate-configuration", "add-node"):
        assert in_kit[action].body == in_task[action].body
    assert in_task["remove-node"].how in in_kit["remove-node"].how
    assert "The node still has VMs." in printed(in_kit["remove-node"])


def test_titles_are_unique_so_that_the_log_of_an_earlier_kit_still_counts():
    titles = [step["Title"].text for step in step_data(upgraded(POOLED, "2022", "2025"))]

    assert len(titles) == len(set(titles))


def test_document_states_downtime_and_rollback_without_a_second_numbering():
    plan = upgraded(ISCSI, "2022", "2025")

    page = document_html(build_plan(plan, check(plan), INFO, "build"))

    _, first, second, completion, _ = change_plan(plan).tasks
    assert page.index(first.title) < page.index(second.title) < page.index(completion.title)
    assert "keeps quorum with the witness" in page
    assert "nodes can no longer join" in page
    assert "task 2" not in page.casefold()


def test_blocked_upgrade_says_why_before_a_node_is_removed():
    plan = upgraded(replace(ISCSI, nodes=ISCSI.nodes[:1]), "2022", "2025")

    warning = by_key(plan)["remove-node"].body[0].text

    assert "Do not remove a node" in warning
    assert "while it is the only node" in warning


def test_storage_vm_does_not_prevent_the_eviction_of_its_node():
    storage_vm = replace(ISCSI.vms[0], name="HV1", count=1, highly_available=False)
    cluster = replace(on_nodes(), vms=(storage_vm,))  # it has the name of a controller

    removal = by_key(upgraded(cluster, "2022", "2025"))["remove-node"]

    assert "$_.Name -notin 'HV1' }) { throw" in printed(removal)
