"""Short phrases for what a change brings, and for what a task needs."""

from collections.abc import Iterator, Sequence

from planner.engine.change_plan import ChangePlan, Task
from planner.engine.change_plan.work import (
    Kind,
    RaiseFunctionalLevel,
    Reconnect,
    UpgradeWindows,
    VisitNode,
)
from planner.engine.core.text.formatting import and_list, gib
from planner.engine.core.text.labels import version_name
from planner.engine.documents.chapters.design.resilience import capitalize, in_words

MAX_SUBJECTS = 3  # as many as fit on the subtitle's line
NEW_DEVICES: dict[Kind, tuple[str, str]] = {
    "add_node": ("a new server", "new servers"),
    "add_array": ("a new array", "new arrays"),
    "install_array": ("new storage", "new storage"),
    "add_switch": ("a new switch", "new switches"),
}
RESULTS: dict[Kind, str] = {
    "add_drives": "more storage",
    "add_volumes": "more storage",
    "extend_volumes": "more storage",
    "set_witness": "a witness change",
    "change_settings": "new settings",
}


def describe_change(change: ChangePlan) -> str:
    """Say what is new, as in "A new switch and more memory", or else count the tasks."""
    subjects = list(dict.fromkeys(_subjects(change.tasks)))
    if len(subjects) > MAX_SUBJECTS:
        subjects[MAX_SUBJECTS:] = ["other changes"]
    return capitalize(and_list(subjects) if subjects else in_words(len(change.tasks), "task"))


def _subjects(tasks: Sequence[Task]) -> Iterator[str]:
    kinds = [task.kind for task in tasks]
    upgrades = [
        task.work for task in tasks if isinstance(task.work, UpgradeWindows | RaiseFunctionalLevel)
    ]
    visits = [task.work for task in tasks if isinstance(task.work, VisitNode)]
    if "build_cluster" in kinds:
        yield f"a new {version_name(tasks[-1].after.windows_server)} cluster"
    if "install_switches" in kinds:
        yield "new switches"
    if upgrades:
        yield f"an upgrade to {version_name(upgrades[-1].new)}"
    if any(isinstance(task.work, Reconnect) for task in tasks):
        yield "new storage connections"
    for kind, (one, several) in NEW_DEVICES.items():
        if kind in kinds:
            yield one if kinds.count(kind) == 1 else several
    yield from _node_upgrades(visits)
    yield from (result for kind, result in RESULTS.items() if kind in kinds)


def _node_upgrades(visits: Sequence[VisitNode]) -> Iterator[str]:
    if cards := sum(map(_card_count, visits)):
        yield in_words(cards, "adapter card")
    if gpus := sum(visit.added_gpus for visit in visits):
        yield in_words(gpus, "GPU")
    if any(visit.added_memory_gib > 0 for visit in visits):
        yield "more memory"
    if any(visit.enables_mpio for visit in visits):
        yield "MPIO"


def _card_count(visit: VisitNode) -> int:
    return len({port.card or port.name for port in visit.installed_ports})


def task_needs(task: Task) -> Iterator[str]:
    """Yield what to bring to the work on a node."""
    work = task.work
    if isinstance(work, VisitNode):
        if work.added_memory_gib > 0:
            yield f"{gib(work.added_memory_gib)} of memory"
        if work.changes_processors:
            yield "the processors"
        if work.added_gpus:
            yield in_words(work.added_gpus, "GPU")
        if cards := _card_count(work):
            yield in_words(cards, "card")
        if work.recabled_ports:
            yield "cables"
        yield "console access"
    elif task.kind in ("add_node", "upgrade_windows"):
        yield from ("the installation media", "the drivers", "a product key", "console access")
