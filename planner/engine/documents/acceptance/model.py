"""Data classes for acceptance tests, and the decorator that defines a functional test."""

from collections.abc import Callable
from dataclasses import dataclass
from typing import NamedTuple

from planner.engine.analysis.failures import Component
from planner.engine.core.plan import Plan
from planner.engine.documents.content.steps import (
    Commands,
    Instruction,
    Instructions,
    instructions,
    prose,
)


@dataclass(frozen=True, slots=True, kw_only=True)
class AcceptanceTest:
    """An acceptance test, written with the names and numbers of one plan.

    ``key`` identifies the test in recorded progress, so it must stay the same when the test is
    reworded. ``body`` is the whole action, including how to restore what the test breaks. With
    ``each_node``, the test has a checkbox for each node. ``fails`` is the component that a failure
    test takes down first, and ``facts`` holds the IDs of the facts that the test is based on.
    ``trials`` names the components with which a failure test is run. ``routine`` holds the parts of
    the body that the table of tests leaves out, because its introduction covers them.
    ``other_keys`` are those that a failure test would have if it began with another component.
    """

    key: str
    title: str
    body: tuple[Instruction, ...]
    expect: str
    facts: tuple[str, ...]
    each_node: bool = False
    fails: Component | None = None
    trials: tuple[str, ...] = ()
    trial_nodes: tuple[str, ...] = ()  # the node of each trial, if they are run on nodes
    routine: tuple[Instruction, ...] = ()
    number: str = ""
    other_keys: tuple[str, ...] = ()

    @property
    def do(self) -> str:
        commands = ("; ".join(part.lines) for part in self.body if isinstance(part, Commands))
        return " ".join((prose(self.body), *(f"Run {code}." for code in commands))).lstrip()


class Wording(NamedTuple):
    do: Instructions
    expect: str


Writer = Callable[[Plan], Wording | None]


@dataclass(frozen=True, slots=True)
class FunctionalTest:
    """The definition of a test that causes no failure. ``write`` returns None if it is moot."""

    key: str
    title: str
    facts: tuple[str, ...]
    each_node: bool
    write: Writer

    def for_plan(self, plan: Plan) -> AcceptanceTest | None:
        wording = self.write(plan)
        if wording is None:
            return None
        return AcceptanceTest(
            key=self.key,
            title=self.title,
            body=instructions(wording.do),
            expect=wording.expect,
            facts=self.facts,
            each_node=self.each_node,
        )


def functional_test(
    key: str, title: str, *facts: str, each_node: bool = False
) -> Callable[[Writer], FunctionalTest]:
    """Turn a function that writes a test for a plan into the test's definition."""
    return lambda write: FunctionalTest(key, title, facts, each_node, write)
