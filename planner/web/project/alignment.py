"""Warns when a project's open options differ in workload or title, and offers to align them."""

import re
from dataclasses import dataclass
from uuid import UUID

from django.contrib import messages
from django.core.exceptions import SuspiciousOperation
from django.http import HttpResponse
from django.views.decorators.http import require_POST

from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import (
    and_list,
    growth_text,
    join_names,
    percent,
    pluralize,
    storage_size,
    whole_gib,
)
from planner.engine.core.workload.vms import total_load, virtual_disks
from planner.engine.designer.shared_workload import differing_vms, has_same_workload
from planner.models import Action, Plan as PlanRow, User
from planner.services.permissions import allowed_actions, authorize
from planner.services.plans.alignment import (
    align_title,
    align_workload,
    group_options,
    rename_in_options,
)
from planner.services.plans.shared_changes import open_options
from planner.services.plans.today import is_outdated
from planner.web.http.requests import PageRequest
from planner.web.parts.grid.undo import go_back, message_with_undo
from planner.web.parts.plan_access import open_plan, plan_page, read_version

ALIGN = {"workload": align_workload, "title": align_title}
# Earlier releases titled a new option with the start of the project's title and this suffix.
OPTION_SUFFIX = re.compile(r"(?:, option [A-Z])+$")
MAX_TITLE_BEFORE_SUFFIX = 180


@dataclass(frozen=True, slots=True)
class Variant:
    """A workload or a title, described in ``text``, and the options that have it."""

    rows: list[PlanRow]
    text: str

    @property
    def names(self) -> str:
        return and_list(row.display_name for row in self.rows)


@dataclass(frozen=True, slots=True)
class Difference:
    """The variants of a ``subject`` that all open options should share: workload or title."""

    subject: str
    variants: list[Variant]
    may_align: bool
    vms: str = ""  # the names of the VMs that differ


def option_differences(row: PlanRow, user: User) -> list[Difference]:
    """Return what differs between the open options of the plan ``row``. Guests are told nothing."""
    options = open_options(row, user, Action.READ)
    if row.is_planned_change:  # An outdated option needs its update, not another's workload.
        options = [option for option in options if not is_outdated(option, row.proposal_plan)]
    workload_groups = group_options(options, has_same_workload)
    title_groups = group_options(options, _has_same_title)
    if len(workload_groups) < 2 and len(title_groups) < 2:
        return []
    team_actions = allowed_actions(authorize(user, row.code, Action.READ), for_team=True)
    if Action.READ not in team_actions:
        return []

    may_align = Action.EDIT in team_actions
    differences = []
    if len(workload_groups) > 1:
        differences.append(_workload_difference(workload_groups, may_align=may_align))
    if len(title_groups) > 1:
        titles = [Variant(rows, f"“{rows[0].title}”") for rows in title_groups]
        differences.append(Difference("title", titles, may_align))
    return differences


def _workload_difference(groups: list[list[PlanRow]], *, may_align: bool) -> Difference:
    plans = [rows[0].document for rows in groups]
    variants = [
        Variant(rows, _describe_workload(plan)) for rows, plan in zip(groups, plans, strict=True)
    ]
    vm_names: list[str] = []
    for plan in plans[1:]:
        vm_names += differing_vms(plans[0], plan)
    return Difference("workload", variants, may_align, join_names(dict.fromkeys(vm_names)))


def _has_same_title(first: Plan, second: Plan) -> bool:
    """Return whether the titles are the same, apart from a suffix such as ", option B"."""
    if OPTION_SUFFIX.search(first.title) or OPTION_SUFFIX.search(second.title):
        return _without_suffix(first.title) == _without_suffix(second.title)
    return first.title == second.title


def _without_suffix(title: str) -> str:
    return OPTION_SUFFIX.sub("", title)[:MAX_TITLE_BEFORE_SUFFIX]


def _describe_workload(plan: Plan) -> str:
    load = total_load(plan)
    policy = plan.capacity
    disks_gib = sum(vm.count * (disk.size_gib or 0) for vm, disk in virtual_disks(plan))
    parts = [
        pluralize(load.vms, "VM"),
        pluralize(load.vcpus, "vCPU"),
        f"{whole_gib(load.memory_gib)} of memory",
        f"{storage_size(disks_gib)} of disks",
        f"growth reserve of {growth_text(policy.growth)}",
    ]
    if policy.growth_percent_per_year is not None:
        parts[-1] += f" ({percent(policy.growth_percent_per_year)} per year)"
    if plan.powered_off_vms:
        parts.append(f"{pluralize(plan.powered_off_vms, 'powered-off VM')} not included")
    return ", ".join(parts)


@plan_page
@require_POST
def align(request: PageRequest, code: UUID) -> HttpResponse:
    """Give all open options this option's workload or title."""
    row = open_plan(request, code, for_team=True).row
    subject = request.POST.get("subject", "")
    if subject not in ALIGN:
        raise SuspiciousOperation("the form does not say what to align")
    changed = ALIGN[subject](row=row, by=request.user)
    _announce(request, changed, f"The {subject} of {row.display_name} was copied to")
    return go_back(request, row)


@plan_page
@require_POST
def rename(request: PageRequest, code: UUID) -> HttpResponse:
    """Repeat a revision's renames of the cluster and its nodes in the other open options."""
    row = open_plan(request, code).row
    changed = rename_in_options(row=row, number=read_version(request, row), by=request.user)
    _announce(request, changed, "The new names were applied to")
    return go_back(request, row)


def _announce(request: PageRequest, changed: list[PlanRow], start: str) -> None:
    if changed:
        message_with_undo(
            request, changed[0], f"{start} {and_list(row.display_name for row in changed)}."
        )
    else:
        messages.info(request, "There was nothing left to change.")
