"""Tests that imports record whether a plan is an existing cluster or a migration from VMware."""

from dataclasses import replace

import pytest

from planner.engine import plan_json
from planner.engine.as_built.process import plan_as_read
from planner.engine.core.editing.plan_templates import for_other_clients
from planner.engine.designer.answering import answers_of, change_answers
from planner.engine.designer.quick_start import quick_start
from planner.engine.importers.vms.merge import merge_inventory
from planner.engine.importers.vms.selection import ImportChoices
from tests.importers.vms.reading import read
from tests.importers.vms.uploads import SHEETS
from tests.support.builders import a_plan, example
from tests.support.cluster_reports import report_bytes
from tests.support.exports import rvtools, vm_row
from tests.support.workbooks import workbook

VMWARE = rvtools([vm_row("web"), vm_row("sql")])
HYPER_V = workbook(SHEETS)
LIST = b"Name,vCPUs,Memory (GiB)\nweb,2,8\n"


@pytest.mark.parametrize(
    ("before", "export", "after"),
    [
        (None, VMWARE, "vmware_migration"),
        (None, HYPER_V, None),
        (None, LIST, None),
        ("new_cluster", VMWARE, "new_cluster"),
        ("existing_cluster", VMWARE, "existing_cluster"),
        ("vmware_migration", LIST, "vmware_migration"),
        ("vmware_migration", HYPER_V, None),
    ],
    ids=lambda each: "file" if isinstance(each, bytes) else each,
)
def test_vm_import_sets_the_scenario_only_for_a_vmware_export(before, export, after):
    result = merge_inventory(a_plan(scenario=before), read(export), ImportChoices())

    assert result.plan.scenario == after


def test_quick_start_from_a_vmware_export_stays_a_migration_when_answers_change(tmp_path):
    (tmp_path / "vms.xlsx").write_bytes(VMWARE)
    with pytest.warns(UserWarning, match="remarks on the VM export"):
        plan = quick_start({"vms": "file:vms.xlsx"}, tmp_path)

    changed = change_answers(plan, answers_of(plan).given(nodes=5))

    assert (plan.scenario, changed.scenario) == ("vmware_migration", "vmware_migration")
    assert len(changed.nodes) == 5


@pytest.mark.slow
@pytest.mark.usefixtures("cluster_reports_here")
def test_cluster_report_creates_an_existing_cluster_but_leaves_a_planned_one_alone():
    planned = example("iscsi-2node-2025")
    report = report_bytes(planned)

    assert plan_as_read(report).scenario == "existing_cluster"
    assert plan_as_read(report, planned).scenario is None


def test_template_of_an_existing_cluster_is_a_new_cluster():
    plan = replace(example("iscsi-2node-2025"), scenario="existing_cluster")

    assert for_other_clients(plan).scenario is None


def test_plan_without_a_scenario_is_stored_as_before():
    assert "scenario" not in plan_json.dumps(example("iscsi-2node-2025"))
