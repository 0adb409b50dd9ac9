"""Reads and writes the answers about the nodes' names and the domain."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from typing import TYPE_CHECKING

from planner.analysis.several_clusters import names_in_use
from planner.core.assumptions import follow_assumed, is_assumed
from planner.core.name_series import extend_names, free_names
from planner.core.plan import Plan
from planner.core.rename_detection import apply_renames
from planner.designer.assumptions import assume_fields, with_entered
from planner.designer.node_copies import NAMES
from planner.sizing.node_size import FIRST_NODE

if TYPE_CHECKING:
    from planner.designer.questions.answers import Answers


def node_names(plan: Plan) -> tuple[str, ...]:
    """Return the nodes' names up to the last one that was entered."""
    entered = (
        number
        for number, node in enumerate(plan.nodes, 1)
        if not is_assumed(plan, "nodes", node.name, "name")
    )
    return tuple(node.name for node in plan.nodes[: max(entered, default=0)])


def with_node_names(plan: Plan, answers: Answers) -> Plan:
    entered_names, count, used_names = (
        list(answers.node_names),
        len(plan.nodes),
        names_in_use(answers.others),
    )
    if not entered_names:
        names = free_names(FIRST_NODE, count, used_names)
    else:
        last = (
            entered_names[-1]
            if any(map(str.isdigit, entered_names[-1]))
            else f"{entered_names[-1]}{len(entered_names)}"
        )
        names = (
            entered_names
            + extend_names([*entered_names[:-1], last], count, used_names)[len(entered_names) :]
        )
    plan = assume_fields(with_renamed_nodes(plan, names), NAMES)
    return with_entered(plan, {("nodes", name, "name"): name for name in entered_names})


def with_renamed_nodes(plan: Plan, names: Sequence[str]) -> Plan:
    if any(name.casefold() in plan.node_by_name for name in names):  # The names may swap or shift.
        plan = _renamed(plan, free_names("Node 1", len(names), [*names, *plan.node_by_name]))
    return _renamed(plan, names)


def _renamed(plan: Plan, names: Sequence[str]) -> Plan:
    renames = {node.name: name for node, name in zip(plan.nodes, names, strict=True)}
    return follow_assumed(plan, apply_renames(plan, ("nodes",), "nodes", renames))


def domain_controllers(plan: Plan) -> str | None:
    if plan.directory.mode == "workgroup":
        return "none"
    return {True: "outside", False: "inside", None: None}[plan.directory.controller_outside]


def with_domain_controllers(plan: Plan, answers: Answers) -> Plan:
    old_directory, location = plan.directory, answers.domain_controllers
    if location == "none":
        directory = replace(
            old_directory, mode="workgroup", domain_controllers_outside_cluster=None
        )
    else:
        directory = replace(
            old_directory,
            mode="ad_detached" if old_directory.mode == "ad_detached" else "domain",
            domain_controllers_outside_cluster=location == "outside",
        )
    return replace(plan, directory=directory)


def unmet_domain_controllers(plan: Plan, answers: Answers) -> str | None:
    if domain_controllers(plan) == answers.domain_controllers:
        return None
    return "The plan lists its domain controllers one by one. Change where they run in that list."
