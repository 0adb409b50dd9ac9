"""The notes beside the dates in the list of tasks."""

from dataclasses import replace
from datetime import date

from planner.engine.change_plan import ProjectDates, dated_tasks
from planner.web.design.tasks.task_list import task_groups
from tests.support.kept_hosts import HOST, one_kept_host, three_esxi_hosts

DATES = ProjectDates(date(2027, 3, 1))
LAST_DAY = date(2027, 9, 30)


def groups_with_notes(plan):
    plan = replace(plan, migration=replace(plan.migration, vmware_ends_on=LAST_DAY.isoformat()))
    return [group for group in task_groups(plan, dated_tasks(plan, DATES), DATES) if group.note]


def test_subscription_is_needed_until_the_last_host_is_erased():
    plan = three_esxi_hosts()
    erasure = dated_tasks(plan, DATES).last_host_task

    (group,) = groups_with_notes(plan)

    assert erasure.key in [task.key for task in group.tasks]
    assert group.note == f"{(LAST_DAY - erasure.ends_on).days} days before the subscription ends"


def test_hyper_v_hosts_need_no_subscription():
    assert not groups_with_notes(one_kept_host(hosts=[HOST | {"becomes_node": False}]))
