"""Generates ``steps.psd1``, the list of build steps that Build-node.ps1 runs on each node."""

from collections.abc import Iterator
from itertools import takewhile

from planner.engine import plan_json
from planner.engine.change_plan.work import BuildCluster
from planner.engine.core.plan import Plan
from planner.engine.core.running.kept_hosts import kept_hosts
from planner.engine.documents.build_steps import Step, steps
from planner.engine.documents.build_steps.migration.beside_cluster import built_plan
from planner.engine.documents.build_steps.migration.hyper_v_migration import FIRST_STEP
from planner.engine.documents.build_steps.model import EVERY_NODE, ONE_NODE
from planner.engine.documents.build_steps.own_steps import logged_title
from planner.engine.documents.build_steps.psd1 import Data, Shown, omit_empty, write
from planner.engine.documents.build_steps.script_files import BUILD_NODE
from planner.engine.former_wording.released_titles import released_titles

NAME = "steps.psd1"
HEAD = f"""\
# This file lists the build steps in the order that {BUILD_NODE} runs them.
# The plan values are in cluster.psd1.
"""
REMOVE_NODE = "Remove-node.ps1"
ADD_NODE = "Add-node.ps1"


def step_list(plan: Plan) -> str:
    """Return the text of ``steps.psd1``, which lists the build steps for Build-node.ps1."""
    data: dict[str, Data] = {
        "Plan": plan_json.fingerprint(plan_json.document(plan)),
        "Steps": list(step_data(built_plan(plan))),
    }
    return f"{HEAD}{write(data)}\n"


def step_data(plan: Plan) -> Iterator[dict[str, Data]]:
    all_steps = [step for stage in steps(plan) for step in stage.steps]
    # The migration takes weeks, so Build-node.ps1 ends before its first step.
    listed_steps = list(takewhile(lambda step: step.key != FIRST_STEP, all_steps))
    if kept_hosts(plan):  # A host can join before the first wave, but not by script.
        while listed_steps and listed_steps[-1].task_key != BuildCluster.kind:
            listed_steps.pop()
    # A node's log has only the steps that are done on that node.
    per_node_numbers = {step.key: step.number for step in listed_steps if step.nodes}
    # In a rolling upgrade, each node rejoins the cluster before the next one is removed.
    is_node_away = False
    for step in listed_steps:
        if step.script.endswith(REMOVE_NODE):
            is_node_away = True
        yield _step(step, one_node_at_a_time=is_node_away, checks=per_node_numbers.get(step.checks))
        if step.script.endswith(ADD_NODE):
            is_node_away = False


def _step(step: Step, *, one_node_at_a_time: bool, checks: str | None) -> dict[str, Data]:
    """Return the ``steps.psd1`` entry for one build step.

    In the entry, ``Where`` is set if the engineer performs the step somewhere other than this node,
    and a step without ``Nodes`` is done once. ``Together`` means that the other nodes must have
    reached the same step. ``ByHand`` means that the engineer performs the step or starts its
    script. ``FormerTitles`` lets a build continue from the log of an earlier build kit.
    NICs may be missing until the step with ``InstallsDrivers`` is done. ``Before`` is the manual
    work that the engineer must confirm before the script starts. ``Checks`` is the number of the
    step that must precede this one in the log.

    ``one_node_at_a_time`` suppresses ``Together`` while a rolling upgrade reinstalls a node.
    """
    location = "another node" if step.script.endswith(REMOVE_NODE) else step.where
    is_elsewhere = location not in (EVERY_NODE, ONE_NODE)
    waits_for_nodes = not one_node_at_a_time and (location == ONE_NODE or step.together)
    return {
        "Number": step.number,
        "Title": Shown(logged_title(step.title)),
        **omit_empty(
            FormerTitles=tuple(title for title in released_titles(step.key) if title != step.title),
            Script=step.script,
            Checks=checks,
            Nodes=step.nodes,
            Where=location if is_elsewhere else None,
            ByHand=True if is_elsewhere or not step.script.endswith(".ps1") else None,
            InstallsDrivers=True if step.key == "install-drivers" else None,
            Together=True if waits_for_nodes else None,
            Before=Shown(step.before_script) if step.before_script else None,
            Note=Shown(" ".join(step.note.split())) if step.note else None,
            How=None if step.automatic else Shown(" ".join(_manual_work(step))),
        ),
        "Expected": Shown(step.expected),
    }


def _manual_work(step: Step) -> Iterator[str]:
    if step.optional:
        yield f"This step is optional. To leave it out, use -Skip {step.number}."
    if step.commands and not step.script:
        yield "The build plan has the commands for this step."
    yield step.how or "Confirm the expected result."
    if step.unscripted:
        yield f"Run this yourself: {'; '.join(step.unscripted)}"
