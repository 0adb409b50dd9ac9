"""Reads and writes the answers about the nodes' names and the domain."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from typing import TYPE_CHECKING

from planner.engine.analysis.several_clusters import names_in_use
from planner.engine.core.editing.assumptions import follow_assumed, is_assumed
from planner.engine.core.editing.rename_detection import apply_renames
from planner.engine.core.plan import Plan
from planner.engine.core.text.name_series import extend_names, free_names
from planner.engine.designer.assumptions import assume_fields, with_entered
from planner.engine.designer.node_copies import NODE_NAME_FIELD
from planner.engine.sizing.node_size import FIRST_NODE

if TYPE_CHECKING:
    from planner.engine.designer.questions.answers import Answers


def node_names(plan: Plan) -> tuple[str, ...]:
    """Return the nodes' names up to the last one that was entered."""
    names = [node.name for node in plan.nodes]
    while names and is_assumed(plan, "nodes", names[-1], "name"):
        names.pop()
    return tuple(names)


def with_node_names(plan: Plan, answers: Answers) -> Plan:
    """Give the first nodes the entered names, and the others assumed names that continue them."""
    names = _complete_names(answers.node_names, len(plan.nodes), answers.others)
    plan = assume_fields(with_renamed_nodes(plan, names), NODE_NAME_FIELD)
    return with_entered(plan, {("nodes", name, "name"): name for name in answers.node_names})


def _complete_names(entered: Sequence[str], count: int, others: Sequence[Plan]) -> list[str]:
    used_names = names_in_use(others)
    if not entered:
        return free_names(FIRST_NODE, count, used_names)
    series = list(entered)
    if not any(character.isdigit() for character in series[-1]):
        series[-1] += str(len(series))  # so that OAK and ELM are followed by ELM3
    added_names = extend_names(series, count, used_names)[len(series) :]
    return [*entered, *added_names]


def with_renamed_nodes(plan: Plan, names: Sequence[str]) -> Plan:
    if any(name.casefold() in plan.node_by_name for name in names):  # The names may swap or shift.
        temporary_names = free_names("Node 1", len(names), [*names, *plan.node_by_name])
        plan = _rename_nodes(plan, temporary_names)
    return _rename_nodes(plan, names)


def _rename_nodes(plan: Plan, names: Sequence[str]) -> Plan:
    renames = {node.name: name for node, name in zip(plan.nodes, names, strict=True)}
    return follow_assumed(plan, apply_renames(plan, ("nodes",), "nodes", renames))


def domain_controllers(plan: Plan) -> str | None:
    if plan.directory.mode == "workgroup":
        return "none"
    return {True: "outside", False: "inside", None: None}[plan.directory.controller_outside]


def with_domain_controllers(plan: Plan, answers: Answers) -> Plan:
    directory = plan.directory
    if answers.domain_controllers == "none":
        directory = replace(directory, mode="workgroup", domain_controllers_outside_cluster=None)
    else:
        directory = replace(
            directory,
            mode="ad_detached" if directory.mode == "ad_detached" else "domain",
            domain_controllers_outside_cluster=answers.domain_controllers == "outside",
        )
    return replace(plan, directory=directory)


def unmet_domain_controllers(plan: Plan, answers: Answers) -> str | None:
    if domain_controllers(plan) == answers.domain_controllers:
        return None
    return "The plan lists its domain controllers one by one. Change where they run in that list."
