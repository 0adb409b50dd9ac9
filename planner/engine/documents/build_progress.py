"""Tracks build progress by matching recorded attempts to build steps and acceptance tests.

A *task* is a step or a test. Its *places* are where it needs a result: the name of each node, or
just ``ONCE``. An *attempt* is one result, from a script's log or entered by a user. Attempts
outlive changes to the plan, so ``TaskIndex`` has to find the task that each belongs to now.
"""

import re
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass, field, replace
from functools import lru_cache
from typing import NamedTuple

from planner.engine.change_plan.new_cluster.fixed_waves import wave_in_key
from planner.engine.core.dates.project_dates import ProjectDates
from planner.engine.core.plan import Plan
from planner.engine.core.running.kept_hosts import kept_hosts
from planner.engine.core.text.formatting import pluralize
from planner.engine.documents.acceptance.numbered import LETTER, numbered_tests
from planner.engine.documents.acceptance.rounds import Round, rounds_of
from planner.engine.documents.build_steps import BUILD_LETTER, BuildStage, Step
from planner.engine.documents.build_steps.added_steps import (
    ADDED_BESIDE_HYPER_V,
    ADDED_TO_CHANGES,
    ADDED_TO_MIGRATIONS,
    ADDED_TO_REPLACEMENTS,
    ONE_ENDING,
    RESULT_FOR_EACH_ROUND,
)
from planner.engine.documents.build_steps.migration.beside_cluster import (
    built_plan,
    replaces_cluster,
)
from planner.engine.documents.build_steps.own_steps import logged_title
from planner.engine.documents.build_steps.workload.replica_steps import PREPARE_STEP
from planner.engine.documents.change_steps.storage_migration import BATCH_STEP, MOVE_STEP
from planner.engine.documents.content.document_info import Attempt
from planner.engine.documents.work import work_stages
from planner.engine.former_wording.released_titles import (
    SPLIT_FROM,
    SUCCESSORS,
    key_of_released_title,
)

DONE, SKIPPED, FAILED = "done", "skipped", "failed"
ACCEPTED = "accepted"  # The client accepts a test although it has failed.
ONCE = ""  # used in place of a node name for a task that is done once
FORMER_ACTIONS = {"move-stopped-vms": "import-source-vms", "recable": "move-array-cables"}


@dataclass(frozen=True, slots=True)
class Task:
    """A build step or acceptance test, with the progress that users recorded for it.

    ``nodes`` are the nodes on which the task must be done, and ``last`` maps node names to the
    latest attempt there. A task without nodes is done once for the cluster, and ``last`` then has
    at most one attempt. ``checks`` is the key of the step whose work this one tests, if any.
    """

    number: str
    key: str
    title: str
    script: str
    nodes: tuple[str, ...]
    last: Mapping[str, Attempt] = field(default_factory=dict)
    checks: str = ""
    is_in_change: bool = False
    former_key: str = ""
    other_keys: tuple[str, ...] = ()  # as in ``AcceptanceTest``
    step: Step | None = None  # None for a test

    @property
    def places(self) -> tuple[str, ...]:
        """Return the nodes that each need a result, or ``(ONCE,)`` for a one-time task."""
        return self.nodes or (ONCE,)

    @property
    def is_done_once(self) -> bool:
        """Return whether a result counts regardless of the node for which it was recorded."""
        return not self.nodes or (self.step is not None and self.step.is_done_once)

    @property
    def anchor(self) -> str:
        """Return the task's HTML element ID."""
        return element_id(self.number)

    @property
    def is_done(self) -> bool:
        return all(self._result(place) == DONE for place in self.places)

    @property
    def is_pending(self) -> bool:
        """Return whether the task is not yet done, skipped or accepted in one of its places."""
        return any(self._result(place) not in (DONE, SKIPPED, ACCEPTED) for place in self.places)

    def places_with(self, result: str) -> list[str]:
        return [place for place in self.places if self._result(place) == result]

    @property
    def is_accepted(self) -> bool:
        return bool(self.places_with(ACCEPTED)) and not self.is_pending

    @property
    def ticked(self) -> dict[str, str]:
        """Map each node on which the task is done to the ISO date of completion.

        Once the whole task is done, the result also has the key ``ONCE`` with the latest of those
        dates.
        """
        dates = {
            place: self.last[place].ended[:10]
            for place in self.places
            if self._result(place) == DONE
        }
        return {**dates, ONCE: max(dates.values())} if self.is_done else dates

    def _result(self, place: str) -> str:
        return self.last[place].result if place in self.last else ""


class TaskGroup(NamedTuple):
    """The tasks of one build stage, or of one group of acceptance tests."""

    title: str
    tasks: tuple[Task, ...]

    @property
    def done(self) -> int:
        return sum(task.is_done for task in self.tasks)


def element_id(step_number: str) -> str:
    return f"step-{step_number.replace('.', '-')}"


def step_progress(
    plan: Plan, attempts: Iterable[Attempt], *, dates: ProjectDates | None = None
) -> tuple[TaskGroup, ...]:
    """Return one group of build steps per stage, with the latest attempts at each step."""
    return stage_progress(plan, work_stages(plan, dates=dates), attempts)


def stage_progress(
    plan: Plan, stages: Iterable[BuildStage], attempts: Iterable[Attempt]
) -> tuple[TaskGroup, ...]:
    groups = []
    for number, stage in enumerate(stages, start=1):
        tasks = tuple(
            Task(
                step.number,
                step.key,
                step.title,
                step.script,
                step.nodes,
                checks=step.checks,
                step=step,
                is_in_change=_repeats_title(plan, step),
            )
            for step in stage.steps
        )
        groups.append(TaskGroup(f"{number} {stage.title}", tasks))
    if replaces_cluster(plan):
        groups = _with_former_keys(groups)
    progress = _with_attempts(groups, attempts)
    if replaces_cluster(plan):
        return _without_late_additions(progress, ADDED_TO_REPLACEMENTS)
    if plan.is_change:
        return _without_late_additions(progress, ADDED_TO_CHANGES)
    if not plan.moves_from_hosts:
        return progress
    # Plans with kept hosts always had the steps that release the datastores.
    added = {} if kept_hosts(plan) else ADDED_TO_MIGRATIONS
    if plan.is_hyper_v_migration:
        added = added | ADDED_BESIDE_HYPER_V
    return _without_late_additions(progress, added)


def _without_late_additions(
    groups: tuple[TaskGroup, ...], added: Mapping[str, int]
) -> tuple[TaskGroup, ...]:
    """Leave out each added step whose task or migration was finished before the step existed."""
    steps = [(task, task.step) for group in groups for task in group.tasks if task.step]
    required = [(task, step) for task, step in steps if not (step.optional or step.action in added)]
    late = {*_in_finished_migration(steps, required), *_in_finished_task(steps, required, added)}

    def is_shown(task: Task) -> bool:
        return bool(task.last) or task.number not in late

    return tuple(TaskGroup(title, tuple(filter(is_shown, tasks))) for title, tasks in groups)


def _in_finished_migration(
    steps: list[tuple[Task, Step]], required: list[tuple[Task, Step]]
) -> Iterator[str]:
    """Yield the numbers of the steps before the last task's, if an earlier version finished it."""
    last = [task for task, step in required if step.task_key and not step.is_own][-1:]
    if not _was_finished(last, before_edition=ONE_ENDING):
        return
    for task, step in steps:
        if task is last[0]:
            return
        if not (step.is_own or step.optional):
            yield task.number


def _in_finished_task(
    steps: list[tuple[Task, Step]], required: list[tuple[Task, Step]], added: Mapping[str, int]
) -> Iterator[str]:
    """Yield the numbers of the added steps whose task was finished before they existed."""
    for task, step in steps:
        if step.action in added:
            siblings = [other for other, its in required if _task_of(its) == _task_of(step)]
            if _was_finished(siblings, before_edition=added[step.action]):
                yield task.number


def _task_of(step: Step) -> str:
    """Identify a step's task. In a change, that is the first part of the step's number."""
    return step.task_key or step.number.partition(".")[0]


def _was_finished(tasks: list[Task], *, before_edition: int) -> bool:
    if any(task.is_pending for task in tasks):
        return False
    editions = [attempt.edition for task in tasks for attempt in task.last.values()]
    return bool(editions) and max(editions) < before_edition


def _repeats_title(plan: Plan, step: Step) -> bool:
    """Return whether a step belongs to a change's task, or is repeated for each kept host."""
    if plan.is_change:
        return not step.number.startswith(BUILD_LETTER)
    return bool(step.lasting_key) and not step.is_own


def _with_former_keys(groups: list[TaskGroup]) -> list[TaskGroup]:
    """Link a replacement's steps to those of the build plan that earlier versions printed for it.

    That plan had no waves, so a result counts toward the first wave with such a step.
    """
    taken = {task.key for group in groups for task in group.tasks}

    def link(task: Task) -> Task:
        action = task.key.rpartition(":")[0]
        key = FORMER_ACTIONS.get(action, action)
        if not task.is_in_change or key in taken:
            return task
        taken.add(key)
        return replace(task, former_key=key)

    return [TaskGroup(title, tuple(map(link, tasks))) for title, tasks in groups]


def acceptance_progress(plan: Plan, attempts: Iterable[Attempt]) -> tuple[TaskGroup, ...]:
    """Return the acceptance tests by group, each with its latest attempts."""
    plan = built_plan(plan)
    node_names = tuple(node.name for node in plan.nodes)
    attempts = list(attempts)
    tested_by_node = {attempt.key for attempt in attempts if attempt.node}
    groups = []
    for title, tests in numbered_tests(plan):
        tasks = []
        for test in tests:
            nodes = node_names if test.each_node else ()
            rounds = rounds_of(plan, test.number)
            if len(rounds) > 1 and not nodes:
                nodes = tuple(node for due in rounds.values() for node in due.nodes)
                attempts += _for_each_round(test.key, rounds, attempts)
            elif test.trials and not tested_by_node.isdisjoint((test.key, *test.other_keys)):
                nodes = node_names  # The hosts were kept when that result was recorded.
            task = Task(test.number, test.key, test.title, "", nodes, other_keys=test.other_keys)
            tasks.append(task)
        groups.append(TaskGroup(title, tuple(tasks)))
    return _with_attempts(groups, attempts)


def _for_each_round(
    key: str, rounds: Mapping[str, Round], attempts: list[Attempt]
) -> list[Attempt]:
    """Count a result that names no node for the first round, and for those finished with it."""
    earlier = (attempt for attempt in attempts if attempt.edition < RESULT_FOR_EACH_ROUND)
    completed = {attempt.key for attempt in earlier if attempt.result == DONE}
    completed.add(next(iter(rounds)))
    nodes = [node for step in rounds if step in completed for node in rounds[step].nodes]
    without_node = [attempt for attempt in attempts if attempt.key == key and not attempt.node]
    return [attempt._replace(node=node) for attempt in without_node for node in nodes]


def all_tasks(plan: Plan) -> tuple[Task, ...]:
    """Return every build step and acceptance test for which a result can be recorded."""
    groups = (*step_progress(plan, ()), *acceptance_progress(plan, ()))
    return tuple(task for group in groups for task in group.tasks)


def earlier_attempts(groups: Iterable[TaskGroup], attempts: Iterable[Attempt]) -> list[Attempt]:
    """Return the attempts that count toward none of the tasks in ``groups``, oldest first.

    They were recorded for a step, test or node that the build plan no longer has.
    """
    ordered = sorted(attempts, key=lambda attempt: attempt.started)
    tasks = [task for group in groups for task in group.tasks]
    task_index = TaskIndex(tasks, ordered)
    counted = {last._replace(node=ONCE) for task in tasks for last in task.last.values()}
    unmatched = (attempt for attempt in ordered if task_index.task_and_node(attempt) is None)
    return [attempt for attempt in unmatched if attempt not in counted]


@dataclass(frozen=True, slots=True)
class BuildState:
    """A summary of build progress. A step that was skipped is neither ``done`` nor ``open``."""

    done: int
    total: int
    next: Task | None
    open: int = 0
    failed: int = 0  # These are open too.
    accepted: int = 0

    def __str__(self) -> str:
        if not self.total:
            return "This plan has no build steps."
        sentence = f"{self.done} of {pluralize(self.total, 'build step')} completed."
        if self.next is None:
            return sentence
        return f"{sentence} Next step: {self.next.number} {self.next.title}."


def build_state(stages: Iterable[TaskGroup]) -> BuildState:
    tasks = [task for stage in stages for task in stage.tasks]
    pending = [task for task in tasks if task.is_pending]
    return BuildState(
        done=sum(task.is_done for task in tasks),
        total=len(tasks),
        next=pending[0] if pending else None,
        open=len(pending),
        failed=sum(bool(task.places_with(FAILED)) for task in pending),
        accepted=sum(task.is_accepted for task in tasks),
    )


def _with_attempts(groups: list[TaskGroup], attempts: Iterable[Attempt]) -> tuple[TaskGroup, ...]:
    latest = _latest_attempts([task for group in groups for task in group.tasks], attempts)

    def with_progress(task: Task) -> Task:
        return replace(task, last=_attempts_to_show(task, latest[task.number]))

    return tuple(TaskGroup(title, tuple(map(with_progress, tasks))) for title, tasks in groups)


def _latest_attempts(
    tasks: list[Task], attempts: Iterable[Attempt]
) -> dict[str, dict[str, Attempt]]:
    """Return the latest attempts by task number and then by node name."""
    by_number: dict[str, dict[str, Attempt]] = {task.number: {} for task in tasks}
    oldest_first = sorted(attempts, key=lambda attempt: attempt.started)
    task_index = TaskIndex(tasks, oldest_first)
    for attempt in oldest_first:
        if match := task_index.task_and_node(attempt):
            task, node = match
            by_number[task.number][node] = attempt

    # A step that was split off from another inherits that step's attempts of the first edition.
    number_by_key = {task.key: task.number for task in tasks}
    originals = dict(SPLIT_FROM)
    for task in tasks:
        if task.key.startswith(BATCH_STEP):
            originals[task.key] = f"{MOVE_STEP}:{task.key.partition(':')[2]}"
    for key, original_key in originals.items():
        number = number_by_key.get(key)
        original_number = number_by_key.get(original_key)
        if number and original_number and not by_number[number]:
            inherited = by_number[original_number].items()
            by_number[number] = {
                node: attempt for node, attempt in inherited if not attempt.edition
            }
    return by_number


def _attempts_to_show(task: Task, attempts: Mapping[str, Attempt]) -> Mapping[str, Attempt]:
    """Return the attempts to show for a task, given the latest attempt on each node.

    For a per-node task, ``attempts`` is returned unchanged. A task that is done only once gets a
    single attempt under the key ``ONCE``: the latest successful one, or else the latest of all.
    A failure that a user recorded afterward outranks the success of a script on any node.
    """
    if task.nodes or not attempts:
        return attempts
    latest = max(attempts.values(), key=lambda attempt: attempt.started)
    if not latest.script:
        return {ONCE: latest}
    successes_last = sorted(
        attempts.values(), key=lambda attempt: (attempt.result == DONE, attempt.started)
    )
    return {ONCE: successes_last[-1]}


class TaskIndex:
    """Finds the task that a recorded attempt belongs to, by key, title or script name.

    Build logs have no keys, so their titles may be current ones or those of an earlier version.
    Step numbers may have changed along with the plan, so they are only used to choose between tasks
    that match equally well. A task that was removed counts toward its successor, if it has one.

    ``attempts`` are all recorded attempts, which show whether a check followed the work it checks.
    """

    def __init__(self, tasks: Iterable[Task], attempts: Iterable[Attempt] = ()) -> None:
        # Keyed by (is a test, name), where the name is a task's key, title or script.
        self._tasks: dict[tuple[bool, str], list[Task]] = {}
        for task in tasks:
            names = {plain_title(task.key), plain_title(task.title), _script_name(task.script)}
            names.update(map(plain_title, (task.former_key, *task.other_keys)))
            for name in filter(None, names):
                self._tasks.setdefault((_is_test(task.number), name), []).append(task)

        # The start time of the first attempt, keyed by (task key, node).
        self._first_starts: dict[tuple[str, str], str] = {}
        for attempt in sorted(attempts, key=lambda attempt: attempt.started):
            for task in self._candidates(attempt.step, attempt.title, attempt.script, attempt.key):
                place = attempt.node.casefold() if task.nodes else ONCE
                self._first_starts.setdefault((task.key, place), attempt.started)

    def task_of(self, *, step: str, title: str, script: str, key: str = "") -> Task | None:
        return next(iter(self._candidates(step, title, script, key)), None)

    def _candidates(self, step: str, title: str, script: str, key: str) -> list[Task]:
        """Return the tasks that match equally well, starting with the closest step number."""
        if key.startswith(f"{PREPARE_STEP}:move_vms."):  # It used to be part of the last wave.
            key = PREPARE_STEP

        def distance(task: Task) -> tuple[int, ...]:
            recorded_number = _step_number(script) or _step_number(step)
            return (*_distance(_step_number(task.number), recorded_number), task.number != step)

        def may_match(task: Task) -> bool:
            # A change repeats its titles for each device, so a title must not overrule a key.
            keys = (plain_title(task.key), plain_title(task.former_key))
            # So does a migration, whose next wave becomes the pilot if that is gone.
            needs_key = task.is_in_change or wave_in_key(task.key)
            return not (key and needs_key) or plain_title(key) in keys

        for lookup in _lookups(step, title, script, key):
            if matches := list(filter(may_match, self._tasks.get(lookup, ()))):
                return sorted(matches, key=distance) if len(matches) > 1 else matches
        return []

    def _is_too_early(self, attempt: Attempt, task: Task) -> bool:
        """Return whether an attempt precedes the work that the task checks."""
        # Users can mark the current steps as complete in any order.
        is_marked_by_hand = not attempt.script and attempt.step == task.number
        if not task.checks or is_marked_by_hand:
            return False
        for place in (attempt.node.casefold(), ONCE):
            if work_started := self._first_starts.get((task.checks, place)):
                return attempt.started < work_started
        return True  # the work has not been attempted at all

    def task_and_node(self, attempt: Attempt) -> tuple[Task, str] | None:
        """Return the task and the node that an attempt counts toward, or None if there are none."""
        if attempt.is_task_gone:
            return None
        candidates = self._candidates(attempt.step, attempt.title, attempt.script, attempt.key)
        task = next((task for task in candidates if not self._is_too_early(attempt, task)), None)
        if task is None:
            return None
        if not task.nodes:
            return task, attempt.node
        is_former_step = task.former_key and attempt.key == task.former_key  # It named no node.
        if is_former_step or task.is_done_once:
            return task, task.nodes[0]
        if attempt.is_node_gone:
            return None
        node = attempt.node.casefold()
        return next(((task, name) for name in task.nodes if name.casefold() == node), None)


def _lookups(step: str, title: str, script: str, key: str) -> Iterator[tuple[bool, str]]:
    """Yield the (is a test, name) pairs under which to look for a task, most reliable first."""
    is_test = _is_test(step)
    yield is_test, plain_title(key)
    key_from_title = key_of_released_title(title)
    # Failure tests of different components share a title, so it must not overrule a test's key.
    is_test_with_key = is_test and bool(key)
    if not is_test_with_key:
        yield is_test, plain_title(title)
        yield is_test, plain_title(key_from_title)
    yield is_test, _script_name(script)
    if successor := SUCCESSORS.get(key or key_from_title):
        yield successor.is_test, successor.key


def _is_test(number: str) -> bool:
    return number.startswith(LETTER)


@lru_cache(maxsize=4096)  # Every page of the guided build matches all attempts again.
def plain_title(title: str) -> str:
    """Normalize a task title's whitespace, case and length, which spreadsheets may alter."""
    return " ".join(logged_title(title).split()).casefold()[:200]


def _script_name(name: str) -> str:
    """Return a script's case-folded file name without its leading step number."""
    return name.partition("-")[2].casefold()


def _step_number(text: str) -> tuple[int, ...]:
    """Parse a leading step number such as 5.2 in a cell or script name into a tuple of integers."""
    match = re.match(r"\D?(\d{1,4})(?:\.(\d{1,4}))?", text)
    return tuple(int(group or 0) for group in match.groups()) if match else ()


def _distance(position: tuple[int, ...], other: tuple[int, ...]) -> tuple[int, ...]:
    return tuple(
        abs(number - other_number) for number, other_number in zip(position, other, strict=False)
    )
