"""Names the method of a Windows upgrade for those who approve it."""

from collections.abc import Iterable

from planner.engine.change_plan.model import ChangePlan, Task, task_numbers
from planner.engine.change_plan.work import UpgradeWindows
from planner.engine.core.text.formatting import and_list
from planner.engine.core.text.labels import version_name
from planner.engine.schema.fields import Version


def is_in_place(task: Task) -> bool:
    return isinstance(task.work, UpgradeWindows) and task.work.is_in_place


def upgrade_rounds(tasks: Iterable[Task]) -> list[Version]:
    """Return the versions that the nodes are upgraded to, in order."""
    versions = [task.work.new for task in tasks if isinstance(task.work, UpgradeWindows)]
    return list(dict.fromkeys(versions))


def describe_rounds(tasks: Iterable[Task]) -> str:
    """Return a phrase such as "Windows Server 2022 and 2025", or "" without an upgrade."""
    rounds = upgrade_rounds(tasks)
    return and_list([version_name(rounds[0]), *rounds[1:]]) if rounds else ""


def method_statement(change: ChangePlan) -> str:
    """Say whether the servers are erased, and how often. Without an upgrade, return ""."""
    upgrades = [task for task in change.tasks if task.kind == "upgrade_windows"]
    if not upgrades:
        return ""
    erasing = [task for task in upgrades if not is_in_place(task)]
    if not erasing:
        statement = "Each server is upgraded in place, and keeps its software and settings."
    elif len(erasing) == len(upgrades):
        statement = "Each server's system disk is erased, and Windows is reinstalled."
    else:
        statement = (
            f"In {task_numbers(erasing)}, a server's system disk is erased and Windows is "
            "reinstalled. The other upgrades are done in place."
        )
    if len(upgrade_rounds(upgrades)) > 1:
        versions = describe_rounds(upgrades)
        statement += f" A cluster cannot skip a version, so there is a round each for {versions}."
    return statement
