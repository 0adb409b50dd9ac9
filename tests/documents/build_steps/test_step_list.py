"""Tests for the list of build steps that ``Build-node.ps1`` runs."""

from dataclasses import replace

import pytest

from planner.engine import plan_json
from planner.engine.documents.build_steps import steps
from planner.engine.documents.build_steps.step_list import step_data, step_list
from tests.build.kits import KITS
from tests.documents.build_steps.plans import all_plans


def titles(plan, key):
    return [step["Title"].text for step in step_data(plan) if key in step]


def test_step_list_matches_build_plan_steps_in_order():
    plan = KITS["iscsi"]()

    assert [(step["Number"], step["Title"].text) for step in step_data(plan)] == [
        (step.number, step.title) for phase in steps(plan) for step in phase.steps
    ]
    assert f"Plan = '{plan_json.fingerprint(plan_json.document(plan))}'" in step_list(plan)


@pytest.mark.slow
def test_steps_whose_scripts_run_on_another_computer_are_marked_as_manual():
    by_hand = {
        step["Script"].partition("-")[2]
        for version in ("2008r2", "2025")
        for plan in all_plans(version)
        for step in step_data(plan)
        if "ByHand" in step and "Script" in step
    }

    assert by_hand == {
        *("Check-free-names.ps1", "Prestage-cluster-name.ps1"),
        *("Enable-PowerShell.cmd", "Remove-node.ps1"),
    }


def test_cross_node_checks_wait_for_all_nodes():
    assert titles(KITS["smb"](), "Together")[:3] == [
        "Compare the nodes",
        "Test connectivity between the nodes",
        "Verify that SMB uses RDMA",
    ]


def test_rolling_upgrade_does_not_wait_for_all_nodes_in_connection_check():
    upgrade = next(p for p in all_plans("2025") if p.cluster.upgrade_from)

    waits = titles(upgrade, "Together")

    assert "Validate the completed cluster" in waits
    assert "Test connectivity between the nodes" not in waits


def test_step_list_of_migration_has_test_vm_instead_of_planned_vms():
    plan = KITS["smb"]()

    new, moved = (
        {step["Title"].text: step for step in step_data(replace(plan, scenario=scenario))}
        for scenario in (plan.scenario, "vmware_migration")
    )

    assert "ByHand" not in new["Create the VMs"]
    assert moved["Create a test VM"]["ByHand"]
    assert not {"Create the VMs", "Prepare for migration"} & set(moved)
