"""Data classes for build stages and their steps, which are done once or on each node."""

from collections.abc import Iterable
from dataclasses import dataclass, field, replace
from typing import Literal, NamedTuple, TypedDict, Unpack

from planner.engine.core.plan import Plan
from planner.engine.documents.content.steps import (
    Commands,
    Instruction,
    Instructions,
    instructions,
    prose,
)

# Where a step is done.
EVERY_NODE = "every node"
ONE_NODE = "one node"
ARRAY = "the storage array"
NETWORK_TEAM = "with the network team"
DESK = ""  # planning and paperwork, which need no location


class Reference(NamedTuple):
    """An action that ends with the numbers of other steps, as in "Follow step 7.3"."""

    lead: str
    keys: tuple[str, ...]


@dataclass(frozen=True, slots=True, kw_only=True)
class Step:
    """One build step, with its instructions and the result to verify before moving on.

    ``key`` identifies the step in recorded progress, so it must stay the same when the title is
    reworded. A step that occurs once per object has the object's name after a colon.

    ``nodes`` are the nodes on which it is done, each with a checkbox. If there are none, the step
    is done once, at the place ``where``. ``script`` is the script's file name, which includes
    ``number``, or "" for a manual step. ``together`` marks a per-node step that requires all other
    nodes to have reached it too. With ``is_done_once``, the only node just says where to work, so
    the step stays done if the plan later suggests another one.

    ``body`` holds the warnings, actions and commands in order. The check is the command
    ``verify``, if there is one, followed by ``result``.
    ``unscripted`` are the last commands, which the script does not run.
    ``automatic`` means that the script does everything that ``how`` describes, so Build-node.ps1
    neither shows ``how`` nor asks for a confirmation afterward. ``before_script`` is the manual
    work that the script depends on, which Build-node.ps1 waits for before it starts the script.
    ``checks`` is the key of the step whose work this one tests. A result from before that work
    does not count, which matters for the logs of build kits that had an earlier test as well.

    ``note`` is the consultant's, and so is the whole step if ``is_own``. ``lasting_key`` is set
    where the plan cannot refer to the step by its ``key``, such as one with a node's name.

    In a migration, ``task_key`` names the step's task, unless all waves share the step. ``facts``
    are labeled values, such as a wave's date. ``references`` become its last actions.
    """

    key: str
    title: str
    body: tuple[Instruction, ...]
    result: str
    where: str
    nodes: tuple[str, ...]
    script: str = ""
    verify: str = ""
    number: str = ""
    together: bool = False
    is_done_once: bool = False
    optional: bool = False
    unscripted: tuple[str, ...] = ()
    automatic: bool = False
    before_script: str = ""
    checks: str = ""
    note: str = ""
    is_own: bool = False
    is_handover: bool = False  # It is dated by the project's handover, and not by its task.
    sold_as: str = ""  # It is the client's work, unless the proposal prices this side purchase.
    lasting_key: str = ""
    task_key: str = ""
    facts: tuple[tuple[str, str], ...] = ()
    references: tuple[Reference, ...] = ()

    @property
    def action(self) -> str:
        """Return the ``key`` without the task or the item that it is for."""
        return self.key.partition(":")[0]

    @property
    def anchor(self) -> str:
        """Return the name by which the plan's notes and own steps refer to this step."""
        return self.lasting_key or self.key

    @property
    def how(self) -> str:
        return prose(self.body)

    @property
    def commands(self) -> tuple[str, ...]:
        lines: list[str] = []
        for instruction in self.body:
            if isinstance(instruction, Commands):
                lines += instruction.lines
        return tuple(lines)

    @property
    def expected(self) -> str:
        return f"{self.verify} {self.result}".lstrip()


@dataclass(frozen=True, slots=True)
class BuildStage:
    """A stage of the build, with what it achieves and what the engineer needs for it.

    ``drawing`` names the part of the cluster that it completes, if a picture of that helps.
    ``cluster`` has the nodes that exist by its end, in the order of joining, if hosts are kept.
    """

    title: str
    goal: str
    steps: tuple[Step, ...]
    needs: str = ""
    drawing: Literal["networks", "storage"] | None = None
    cluster: Plan | None = field(default=None, repr=False)


class Options(TypedDict, total=False):
    script: str
    verify: str
    together: bool
    is_done_once: bool
    optional: bool
    unscripted: tuple[str, ...]
    automatic: bool
    before_script: str
    checks: str
    is_handover: bool


def run(*lines: str, lead: str = "") -> Commands:
    """Return a block of the nonempty command lines, introduced by the sentence ``lead``."""
    return Commands(tuple(filter(None, lines)), lead=lead)


def as_unit(*lines: str, lead: str = "") -> Commands:
    """Return commands that do not start with an unfilled blank, and stop at the first error.

    The console would otherwise run each pasted line regardless of the one before. The block is
    dot-sourced, because cmdlets from script modules see only the session's error preference.
    """
    return run(
        ". { $ErrorActionPreference = 'Stop'",
        *(f"  {line}" for line in lines if line),
        "}",
        lead=lead,
    )


def once(
    title: str,
    where: str = ONE_NODE,
    *,
    key: str,
    expected: str,
    how: Instructions = (),
    commands: Iterable[str] = (),
    **options: Unpack[Options],
) -> Step:
    """Return a step that is done once. Its ``commands`` follow the instructions in ``how``."""
    body = instructions((*instructions(how), run(*commands)))
    first = body[0] if body else None
    # Commands that come before the written actions need a sentence of their own.
    if isinstance(first, Commands) and not first.lead and prose(body):
        body = (replace(first, lead="Run the commands."), *body[1:])
    return Step(key=key, title=title, body=body, result=expected, where=where, nodes=(), **options)


def each_node(
    plan: Plan,
    title: str,
    *,
    key: str,
    expected: str,
    how: Instructions = (),
    commands: Iterable[str] = (),
    nodes: Iterable[str] | None = None,
    **options: Unpack[Options],
) -> Step:
    """Return a step that is done on each of ``nodes``, which defaults to all of the plan's."""
    if nodes is None:
        nodes = [node.name for node in plan.nodes]
    step = once(
        title, EVERY_NODE, key=key, expected=expected, how=how, commands=commands, **options
    )
    return replace(step, nodes=tuple(nodes))
