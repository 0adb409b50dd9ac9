"""Generates the build steps for a plan, grouped into stages and linked to their scripts."""

from collections.abc import Iterable
from dataclasses import replace
from itertools import islice

from planner.engine.change_plan import dated_tasks
from planner.engine.change_plan.build_obstacle import build_obstacle
from planner.engine.core.caching import latest_per_plan
from planner.engine.core.dates.lifecycle import upgrade_obstacle
from planner.engine.core.dates.project_dates import ProjectDates
from planner.engine.core.plan import Plan
from planner.engine.core.running.kept_hosts import kept_node_names
from planner.engine.documents.build_steps.migration.migration_tasks import (
    with_offer_facts,
    with_own_tasks,
    with_tasks,
)
from planner.engine.documents.build_steps.model import BuildStage, Step, run
from planner.engine.documents.build_steps.nodes.upgrade_stages import upgrade_stages
from planner.engine.documents.build_steps.own_steps import with_own_steps
from planner.engine.documents.build_steps.plan_terms import is_rolling_upgrade
from planner.engine.documents.build_steps.stages import new_cluster
from planner.engine.documents.build_steps.step_references import with_references
from planner.engine.documents.content.steps import Commands, Instruction

__all__ = ["BUILD_LETTER", "BuildStage", "Step", "steps"]
BUILD_LETTER = "B"  # as in step B5.2 of a change plan, whose plain numbers belong to its tasks
MAX_COMMAND_CHARACTERS = 4500  # a page of full lines
MAX_BLOCK_LINES = 64  # a page of short ones


def steps(plan: Plan, *, dates: ProjectDates | None = None) -> tuple[BuildStage, ...]:
    """Return the numbered stages of the build in order, leaving out those without steps.

    ``dates`` affect only the facts of the steps. An existing cluster has no steps unless
    it is being upgraded. Neither does an upgrade that cannot work, or a build that would erase the
    VMs that it is meant to receive.

    A step's number, such as 5.2, is also the prefix of its script's name. It is padded with zeros
    there, so that the scripts sort in order.
    """
    return _steps(plan, dates)


@latest_per_plan
def _steps(plan: Plan, dates: ProjectDates | None) -> tuple[BuildStage, ...]:
    stages = unnumbered_stages(plan, dates)
    return numbered(plan, (with_offer_facts(stage, dates) for stage in stages))


def unnumbered_stages(plan: Plan, dates: ProjectDates | None) -> Iterable[BuildStage]:
    if plan.is_change and plan.is_existing:  # its tasks have the steps
        return ()
    if upgrade_obstacle(plan) or (plan.is_existing and not is_rolling_upgrade(plan)):
        return ()
    if build_obstacle(plan):
        return ()
    if kept_node_names(plan):
        # These stages reuse the change steps and the acceptance tests, which import this package.
        from planner.engine.documents.build_steps.migration.kept_hosts.stages import (
            kept_host_stages,
        )

        change = dated_tasks(plan, dates)
        return with_own_tasks(list(kept_host_stages(plan, change)), change)
    stages = upgrade_stages(plan) if is_rolling_upgrade(plan) else new_cluster(plan, dates)
    return with_tasks(list(stages), dated_tasks(plan, dates)) if plan.moves_from_hosts else stages


def numbered(plan: Plan, stages: Iterable[BuildStage]) -> tuple[BuildStage, ...]:
    stages_with_steps = (stage for stage in stages if stage.steps)
    numbered_stages = [
        _number_steps(plan, stage, number)
        for number, stage in enumerate(stages_with_steps, start=1)
    ]
    all_steps = with_references([step for stage in numbered_stages for step in stage.steps])
    return tuple(
        replace(stage, steps=tuple(islice(all_steps, len(stage.steps))))
        for stage in numbered_stages
    )


def _number_steps(plan: Plan, stage: BuildStage, stage_number: int) -> BuildStage:
    digits = len(str(len(stage.steps)))
    letter = BUILD_LETTER if plan.is_change else ""
    numbered_steps = []
    for step_number, step in enumerate(stage.steps, start=1):
        prefix = f"{stage_number:02}.{step_number:0{digits}}"
        script = f"{prefix}-{step.script}" if step.script else ""
        numbered_step = replace(step, number=f"{letter}{stage_number}.{step_number}", script=script)
        numbered_steps.append(_shorten_commands(numbered_step))
    all_steps = with_own_steps(numbered_steps, plan.work, (stage.cluster or plan).nodes)
    return replace(stage, steps=all_steps)


def _exceeds_page(step: Step) -> bool:
    blocks = (part for part in step.body if isinstance(part, Commands))
    has_long_block = any(len(block.lines) > MAX_BLOCK_LINES for block in blocks)
    return has_long_block or sum(map(len, step.commands)) > MAX_COMMAND_CHARACTERS


def _shorten_commands(step: Step) -> Step:
    """Return the step with a call to its script in place of commands that are too long to type."""
    if not step.script or not _exceeds_page(step):
        return step
    body: list[Instruction] = []
    last_command_position = 0
    for instruction in step.body:
        if isinstance(instruction, Commands):
            last_command_position = len(body)
        else:
            body.append(instruction)
    lead = (
        "The commands would fill more than a page, so run the script from the build kit. "
        "The technical appendix lists the values that it applies."
    )
    body.insert(last_command_position, run(f".\\{step.script}", lead=lead))
    return replace(step, body=tuple(body))
