"""The stages of the build, with the acceptance tests and the page for failed steps."""

from collections.abc import Iterator, Sequence
from itertools import islice

from planner.engine.change_plan import change_plan
from planner.engine.core.dates.lifecycle import upgrade_obstacle
from planner.engine.core.grouping import by_key
from planner.engine.core.plan import Plan, at_least
from planner.engine.core.running.kept_hosts import kept_hosts
from planner.engine.diagrams.cluster import DrawingOptions, draw_cluster, standalone_svg
from planner.engine.documents.acceptance.rounds import acceptance_rounds
from planner.engine.documents.build_progress import Task, stage_progress
from planner.engine.documents.build_steps import BUILD_LETTER, BuildStage, Step, steps
from planner.engine.documents.build_steps.command_line import wrapped
from planner.engine.documents.build_steps.handover import ACCEPTANCE
from planner.engine.documents.build_steps.migration.beside_cluster import built_plan
from planner.engine.documents.build_steps.migration.published_waves import published_stages
from planner.engine.documents.build_steps.model import EVERY_NODE, ONE_NODE
from planner.engine.documents.build_steps.name_lists import all_names, awaits_nodes
from planner.engine.documents.build_steps.plan_terms import (
    has_server_core,
    is_2008r2,
    is_rolling_upgrade,
)
from planner.engine.documents.build_steps.troubleshooting import remedies
from planner.engine.documents.chapters.configuration.wiring import host_diagrams
from planner.engine.documents.chapters.work.acceptance import acceptance_tests
from planner.engine.documents.chapters.work.confirmation_tables import confirmations
from planner.engine.documents.chapters.work.milestones import milestone_text
from planner.engine.documents.chapters.work.repeated_hosts import repeated_steps, with_short_hosts
from planner.engine.documents.chapters.work.repeated_waves import with_short_waves
from planner.engine.documents.content.blocks import (
    Block,
    Bullets,
    Callout,
    Figure,
    Heading,
    Section,
    StageOpening,
    Table,
    TableCell,
)
from planner.engine.documents.content.boxes import progress_boxes
from planner.engine.documents.content.document_info import DocumentInfo
from planner.engine.documents.content.steps import StepBlock, instructions
from planner.engine.documents.work import work_stages
from planner.engine.rules import Report
from planner.engine.vm_moves.choices import source_platform

UNTESTED = (
    "These commands and the build kit's scripts have not been run on Windows. "
    "They have been tested only on simulated clusters."
)
OTHER_PATHS = (
    "Plan a separate upgrade for each version, starting from Windows Server 2012 R2 or later, or "
    "migrate the VMs to a new cluster."
)
TROUBLESHOOTING = "If a step fails"
STORAGE_DRAWING = DrawingOptions(focus="storage", compact=True)
STORAGE_DRAWING_MM = 58
MAX_DRAWING_WIDTH = 520  # pixels; a wider drawing would be illegible beside the goal
UPGRADE_HEADINGS = tuple(
    Heading(label, 25, "text") for label in ("Work, in order", "Downtime", "Risk", "Rollback")
)


def stages(plan: Plan, report: Report, info: DocumentInfo) -> Iterator[Section]:
    """Yield a section for each stage. If the steps are left out, the acceptance tests remain."""
    stored_plan, plan = plan, built_plan(plan)
    if obstacle := upgrade_obstacle(plan):
        notice = Callout("This upgrade has no steps", f"{obstacle} {OTHER_PATHS}", is_warning=True)
        yield Section("", "Rolling upgrade", (notice,))
        return
    if info.moves and plan.moves_from_hosts:
        build_stages = published_stages(plan, info.moves)
    else:
        build_stages = steps(plan, dates=info.dates)
    all_stages = work_stages(stored_plan) if plan.is_change else build_stages
    progress = stage_progress(stored_plan, all_stages, info.attempts)
    tasks = {task.number: task for group in progress for task in group.tasks}
    if "steps" in info.left_out or not build_stages:
        if tests := acceptance_tests(plan, report, info):
            yield Section("", "Acceptance tests", tests)
        return

    introduction = Bullets("", tuple(build_instructions(plan)))
    if plan.is_change:  # Its first task has the notice.
        yield Section("", "Before you build", (introduction,))
    else:
        yield Section(
            "", "Before you start", (*milestone_text(info), build_notice(plan), introduction)
        )
    if is_rolling_upgrade(plan):
        yield Section("", "Order, downtime and rollback", tuple(upgrade_overview(plan)))
    all_steps = [step for stage in build_stages for step in stage.steps]
    models = dict(repeated_steps(plan, all_steps))
    letter = BUILD_LETTER if plan.is_change else ""
    for number, stage in enumerate(build_stages, start=1):
        body = list(stage_opening(stage.cluster or plan, build_stages, number))
        for step in stage.steps:
            # Finished work has no progress for a step that was added to it later.
            task = tasks.get(step.number) or Task(step.number, step.key, step.title, "", step.nodes)
            block = step_block(stage.cluster or plan, step, task)
            if step.action == ACCEPTANCE:
                body += acceptance_tests(
                    plan, report, info, block, acceptance_rounds(plan).get(step.key)
                )
            else:
                body.append(block)
        blocks = tuple(with_short_hosts(with_short_waves(body, all_steps), models))
        yield Section("", f"Stage {letter}{number}: {stage.title}", blocks, is_in_header=True)
    yield Section("", TROUBLESHOOTING, tuple(remedy_blocks(plan, all_steps)), is_whole=True)


def build_notice(plan: Plan) -> Callout:
    if kept_hosts(plan) and source_platform(plan) == "vmware":
        return untested_notice(plan, f"{UNTESTED} The steps for ESXi have never been run.")
    return untested_notice(plan, UNTESTED)


def untested_notice(plan: Plan, text: str) -> Callout:
    is_lab = plan.environment == "lab"
    title = "Read each command before you run it" if is_lab else "Try the commands in a lab first"
    return Callout(title, text, is_warning=True)


def stage_opening(plan: Plan, build_stages: Sequence[BuildStage], number: int) -> Iterator[Block]:
    stage = build_stages[number - 1]
    figure = _storage_figure(plan) if stage.drawing == "storage" else None
    is_wide = figure and figure.size and figure.size[0] > MAX_DRAWING_WIDTH
    yield StageOpening(
        goal=f"At the end of this stage, {stage.goal}.",
        needs=f"{stage.needs}." if stage.needs else "",
        stages=tuple(other.title for other in build_stages),
        number=number,
        drawing=None if is_wide else figure,
    )
    if figure and is_wide:
        yield figure
    if stage.drawing == "networks":
        yield from islice(host_diagrams(plan), 1)  # the appendix has those of the other nodes


def _storage_figure(plan: Plan) -> Figure | None:
    drawing = draw_cluster(plan, STORAGE_DRAWING)
    if not drawing:
        return None
    return Figure(standalone_svg(drawing, key=False), "", max_height_mm=STORAGE_DRAWING_MM)


def upgrade_overview(plan: Plan) -> Iterator[Block]:
    """Yield the upgrade's tasks without their numbers, which would compete with the stages'."""
    change = change_plan(plan)
    if change.is_blocked:
        reasons = " ".join(change.blocking_reasons)
        yield Callout("Do not start until this is resolved", reasons, is_warning=True)
        return
    rows = tuple(
        (
            TableCell(task.title, note=task.reason),
            TableCell(task.outcome, lead=task.downtime_label),
            TableCell(task.risk),
            TableCell(task.way_back),
        )
        for task in change.tasks
        if task.kind in ("upgrade_windows", "raise_functional_level")
    )
    yield Table("", UPGRADE_HEADINGS, rows, dense=True)
    yield from confirmations(plan)


def remedy_blocks(plan: Plan, all_steps: list[Step]) -> Iterator[StepBlock]:
    remedies_by_step = by_key((remedy.key, remedy) for remedy in remedies(plan))
    for step in all_steps:
        for remedy in remedies_by_step.get(step.key, ()):
            yield StepBlock(step.number, remedy.symptom, wrapped(instructions(remedy.how)))


def build_instructions(plan: Plan) -> Iterator[str]:
    if is_rolling_upgrade(plan):
        order = (
            "Upgrade one node at a time, from its removal to the end of the Cluster stage. Finish "
            "all nodes within four weeks."
        )
    elif plan.is_change:
        order = (
            "In this task, the nodes and the cluster are always the new ones, unless a step says "
            "otherwise. Finish each step on all nodes before the next."
        )
    elif kept_hosts(plan):
        order = (
            "Follow the steps in order, and only on the servers that they name. An existing host "
            "is not one of “the nodes” until its own steps have emptied and reinstalled it."
        )
    else:
        order = "Finish each step on all nodes before the next."
    yield f"{order} After an error, see “{TROUBLESHOOTING}”."
    server_core_hint = " (exit SConfig)" if has_server_core(plan) else ""
    yield (
        f"Use Windows PowerShell as an administrator{server_core_hint}. "
        "Fill in each <blank> first, with text in single quotes and commas between values."
    )
    if not at_least(plan.oldest_version, "2016"):
        yield "If the >> prompt remains after a block of commands, press Enter again."
    if is_2008r2(plan):
        yield "Once the roles are installed, run Import-Module FailoverClusters in each session."
    yield "A script named beside a step can replace its commands. See the build kit's README."


def step_block(plan: Plan, step: Step, task: Task) -> StepBlock:
    return StepBlock(
        step.number,
        step.title,
        wrapped(step.body),
        tags=tuple(filter(None, (_location(plan, step), "optional" if step.optional else ""))),
        script=step.script,
        after_script=", then the last command" if step.unscripted else "",
        verify=step.verify,
        result=step.result,
        boxes=progress_boxes(task),
        note=step.note,
        facts=step.facts,
    )


def _location(plan: Plan, step: Step) -> str:
    """Return where a step is done, unless its actions already say so."""
    if step.where == ONE_NODE and plan.nodes:
        return plan.nodes[0].name
    if step.where != EVERY_NODE:
        return step.where if step.commands else ""
    is_on_all_nodes = len(step.nodes) == len(plan.nodes) and not awaits_nodes(plan)
    each = "each new node" if plan.is_change else "each node"
    return each if is_on_all_nodes and len(plan.nodes) != 1 else all_names(step.nodes)
