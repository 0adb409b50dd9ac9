"""Property tests that build scripts and a build workbook can be generated for any valid plan.

The scripts and the workbook are part of the build kit.
"""

from dataclasses import replace

import pytest

from planner.engine.change_plan.build_obstacle import build_obstacle
from planner.engine.core.dates.lifecycle import upgrade_obstacle
from planner.engine.documents.build_steps.plan_terms import is_rolling_upgrade
from planner.engine.documents.build_steps.script_folder import script_folder
from planner.engine.documents.build_workbook.sheets import editable_registers, registers
from planner.engine.importers.build_workbook.entered_values import read_entered_values
from planner.engine.importers.build_workbook.upload import NotABuildWorkbookError, UploadedSheet
from tests.support.any_plan import BENT, INVENTED, for_any

pytestmark = pytest.mark.slow

SMALL = 1000  # VMs


def shown(value):
    """Return a cell value as the text that reading the workbook back would produce."""
    return "" if value is None else " ".join(str(value).split())


def assert_whole(plan):
    """Assert that build scripts and a build workbook can be generated for the plan.

    Importing the unedited workbook must not change any value in the plan.
    """
    if upgrade_obstacle(plan):  # it has no steps, so try its values without the upgrade too
        assert_whole(replace(plan, cluster=replace(plan.cluster, upgrade_from=None)))
    if build_obstacle(plan):
        assert_whole(replace(plan, migration=None))
    is_blocked = upgrade_obstacle(plan) or build_obstacle(plan)
    assert ("cluster.psd1" in script_folder(plan)) is (
        not is_blocked and (not plan.is_existing or is_rolling_upgrade(plan))
    )
    if sum(vm.count for vm in plan.vms) <= SMALL:  # the failure tests place every VM
        assert all(len(row) == len(each.headers) for each in registers(plan) for row in each.rows)
    sheets = [
        UploadedSheet(
            each.name, [each.headers, *([shown(cell.value) for cell in row] for row in each.rows)]
        )
        for each in editable_registers(plan)
        if each.rows
    ]
    try:
        found = read_entered_values(plan, editable_registers(plan), sheets)
    except NotABuildWorkbookError:
        assert not sheets
    else:
        assert found.values == ()


@for_any(BENT, few=15, many=600)
def test_build_kit_is_generated_for_realistic_plans_modified_with_unusual_values(plan):
    assert_whole(plan)


@for_any(INVENTED, few=10, many=400, sample=10)
def test_build_kit_is_generated_for_any_plan(plan):
    assert_whole(plan)
