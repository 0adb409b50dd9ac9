"""Tests that the instructions for extending a volume cannot be mistaken for shrinking it."""

from planner.engine.change_plan import change_plan
from planner.engine.core.paths import change_part
from planner.engine.core.running.baseline import start_change
from planner.engine.core.text.formatting import gib
from planner.engine.documents.change_chapters.team_sheets import team_sheets
from planner.engine.documents.change_steps import task_steps
from planner.engine.documents.change_steps.volumes import NEVER_SHRINK
from planner.engine.documents.content.blocks import Text
from planner.engine.documents.content.steps import Checklist
from tests.documents.conftest import INFO
from tests.support.running import running_cluster


def extension():
    today = running_cluster(volumes={"Data": "5 TB"})
    return change_part(start_change(today), "storage/volumes/Data", size_gib=5888)


def test_step_gives_the_amount_to_add():
    plan = extension()
    (task,) = (task for task in change_plan(plan).tasks if task.kind == "extend_volumes")

    parts = (part for step in task_steps(plan, task) for part in step.body)

    (table,) = (part for part in parts if isinstance(part, Checklist))
    assert table.rows == (("Data", gib(5120), gib(768), gib(5888)),)


def test_storage_sheet_gives_the_amount_to_add_and_warns_of_shrinking():
    (sheet,) = team_sheets(extension(), INFO, own_pages=False)

    assert Text(f"Add {gib(768)} to Data. {NEVER_SHRINK}") in sheet.body
