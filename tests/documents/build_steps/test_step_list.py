"""Tests for the list of build steps that ``Build-node.ps1`` runs."""

from planner import plan_json
from planner.documents.build_steps import steps
from planner.documents.build_steps.step_list import step_data, step_list
from tests.build.kits import KITS
from tests.documents.build_steps.plans import all_plans


def titles(plan, key):
    return [step["Title"].text for step in step_data(plan) if key in step]


def test_it_has_every_step_of_the_build_plan_in_its_order():
    plan = KITS["iscsi"]()

    assert [(step["Number"], step["Title"].text) for step in step_data(plan)] == [
        (step.number, step.title) for phase in steps(plan) for step in phase.steps
    ]
    assert f"Plan = '{plan_json.fingerprint(plan_json.document(plan))}'" in step_list(
        plan, moves=False
    )


def test_scripts_for_other_computers_are_started_by_people():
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


def test_nodes_wait_for_each_other_where_a_step_needs_them():
    assert titles(KITS["smb"](), "Together")[:4] == [
        "Check the connections between the nodes",
        "Compare the nodes",
        "Check the connections between the nodes",
        "Check that SMB uses RDMA",
    ]


def test_in_an_upgrade_no_node_waits_for_one_that_leaves_after_it():
    upgrade = next(p for p in all_plans("2025") if p.cluster.upgrade_from)

    waits = titles(upgrade, "Together")

    assert "Validate the finished cluster" in waits
    assert "Check the connections between the nodes" not in waits


def test_people_choose_the_vms_to_create_where_others_are_moved():
    plan = KITS["smb"]()

    new, moved = (
        next(
            step for step in step_data(plan, moves=moves) if step["Title"].text == "Create the VMs"
        )
        for moves in (False, True)
    )

    assert "ByHand" not in new
    assert moved["ByHand"]
