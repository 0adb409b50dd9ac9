"""Brings a project's open options into line on request: their workload, title or names."""

from collections.abc import Callable, Iterable
from dataclasses import dataclass, replace

from django.db import transaction

from planner.engine.core.editing.assumptions import confirm_edited, follow_assumed
from planner.engine.core.editing.rename_detection import apply_renames, moved_paths
from planner.engine.core.paths import names_in, path
from planner.engine.core.plan import Plan
from planner.engine.designer.shared_workload import follow_workload, has_same_workload
from planner.models import Plan as PlanRow, User
from planner.services.plans.designing import is_committed
from planner.services.plans.revisions import plan_as_of
from planner.services.plans.saving import store_together
from planner.services.plans.shared_changes import (
    PlanChange,
    lock_project,
    open_options,
    with_title_of,
)
from planner.services.plans.stored_plan import snapshot


@dataclass(frozen=True, slots=True)
class OptionRename(PlanChange):
    """The change that gives an option's cluster and nodes the new names from another option."""

    @property
    def former_names(self) -> list[str]:
        pairs = zip(
            _cluster_and_node_names(self.old), _cluster_and_node_names(self.new), strict=True
        )
        return [old_name for old_name, new_name in pairs if old_name and old_name != new_name]


def _cluster_and_node_names(plan: Plan) -> list[str | None]:
    return [plan.cluster.name, *(node.name for node in plan.nodes)]


def group_options(
    rows: Iterable[PlanRow], same: Callable[[Plan, Plan], bool]
) -> list[list[PlanRow]]:
    """Group the options that are alike according to ``same``, such as ``has_same_workload``."""
    groups: list[list[PlanRow]] = []
    for row in rows:
        plan = row.document
        for group in groups:
            if all(same(member.document, plan) for member in group):
                group.append(row)
                break
        else:
            groups.append([row])
    return groups


def align_workload(*, row: PlanRow, by: User) -> list[PlanRow]:
    """Give the other open options the workload of ``row``, and return those that changed."""

    def copy_workload(option: PlanRow, plan: Plan, source: Plan) -> Plan:
        if has_same_workload(plan, source):
            return plan
        return follow_workload(plan, plan, source, resize=not is_committed(option))

    return _align(row, by, copy_workload)


def align_title(*, row: PlanRow, by: User) -> list[PlanRow]:
    """Give the other open options the title of ``row``, and return those that changed."""
    return _align(row, by, lambda _, plan, source: with_title_of(plan, source))


@transaction.atomic
def _align(row: PlanRow, by: User, align: Callable[[PlanRow, Plan, Plan], Plan]) -> list[PlanRow]:
    """Save ``align(option, its plan, the plan of row)`` to each of the other open options."""
    lock_project(row)
    source = snapshot(row)
    changes = []
    for option in open_options(row, by):
        if option != row:
            plan = option.document
            changes.append(PlanChange(option, plan, align(option, plan, source)))
    return store_together(changes, by)


def offered_renames(row: PlanRow, number: int, user: User) -> list[OptionRename]:
    """Return the changes that would repeat a revision's renames in the other open options.

    ``number`` is the revision. Only the cluster and the nodes count, and an option is renamed only
    where it still has the former name.
    """
    if not row.letter or number <= row.client_since:
        return []
    current = row.document
    old = plan_as_of(row, number - 1, current)
    new = plan_as_of(row, number, current)
    node_renames = _node_renames(old, new)
    is_cluster_renamed = (
        old.cluster.name and new.cluster.name and old.cluster.name != new.cluster.name
    )
    if not node_renames and not is_cluster_renamed:
        return []

    renames = []
    for option in open_options(row, user):
        plan = option.document
        changed = apply_renames(plan, ("nodes",), "nodes", node_renames)
        if is_cluster_renamed and plan.cluster.name == old.cluster.name:
            changed = replace(changed, cluster=replace(plan.cluster, name=new.cluster.name))
        if changed != plan and option != row:
            changed = follow_assumed(plan, confirm_edited(plan, changed))
            renames.append(OptionRename(option, plan, changed))
    return renames


def _node_renames(old: Plan, new: Plan) -> dict[str, str]:
    """Return the new name of each renamed node by its old name."""
    new_paths = moved_paths(replace(old, vms=()), replace(new, vms=()))
    new_names = {}
    for node in old.nodes:
        if new_path := new_paths.get(path("nodes", node.name).casefold()):
            new_names[node.name] = names_in(new_path)[-1]
    return new_names


@transaction.atomic
def rename_in_options(*, row: PlanRow, number: int, by: User) -> list[PlanRow]:
    """Save the ``offered_renames`` of revision ``number``, and return the options that changed."""
    lock_project(row)
    return store_together(offered_renames(row, number, by), by)
