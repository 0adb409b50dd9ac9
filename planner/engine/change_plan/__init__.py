"""Turns a baseline and its plan into ordered tasks, and checks the cluster during each of them."""

from planner.engine.change_plan.model import ChangePlan, Task
from planner.engine.change_plan.planning import change_plan
from planner.engine.change_plan.schedule.dating import dated_clusters, dated_tasks
from planner.engine.core.dates.project_dates import ProjectDates

__all__ = ["ChangePlan", "ProjectDates", "Task", "change_plan", "dated_clusters", "dated_tasks"]
