"""Classes for the questions to ask the client, and for their assumed answers."""

from collections.abc import Callable
from dataclasses import dataclass
from typing import Literal, NamedTuple

from planner.engine.change_plan.guesses.situation import Situation, WorkKind
from planner.engine.core.editing.assumptions import assumed_fields, is_assumed
from planner.engine.core.paths import Names, parts_at
from planner.engine.core.plan import Plan
from planner.engine.core.structure import UNSET


@dataclass(frozen=True, kw_only=True)
class Fact:
    """Something to ask the client while a value at one of the ``paths`` is assumed.

    It is asked only for the kinds of work that it ``decides``. ``statement`` words the guess, or
    returns "" if this work does not depend on it after all. ``how`` to find out is a sentence or a
    command.

    A ``value`` is entered on the wizard's ``step``, or in its grid if there is none. A ``choice``
    can also be confirmed as it is. A ``flag`` is answered with yes or no, and a ``confirmation``
    with yes or by entering the real values. Those two say what happens ``otherwise``, if the
    statement would only repeat the question.
    """

    key: str
    question: str
    paths: tuple[str, ...]
    decides: tuple[WorkKind, ...]
    statement: Callable[[Situation], str]
    how: str
    is_command: bool = False
    step: str = ""
    answer: Literal["value", "choice", "flag", "confirmation"] = "value"
    otherwise: str = ""
    is_open_if_unset: bool = False
    is_condition: bool = True  # A proposal's terms print the statement.
    is_for_client: bool = True  # Otherwise, the consultant has to find out or decide.

    def open_places(self, today: Plan) -> list[Names]:
        places = []
        for pattern in self.paths:
            if not (self.is_open_if_unset or pattern in assumed_fields(today)):
                continue  # This spares a visit to every VM.
            for names, value in parts_at(today, pattern):
                is_open = self.is_open_if_unset if value in UNSET else is_assumed(today, *names)
                if is_open:
                    places.append(names)
        return places


class OpenGuess(NamedTuple):
    fact: Fact
    statement: str

    def as_json(self) -> dict[str, str]:
        return {
            "statement": self.statement,
            "check": self.fact.how,
            "key": self.fact.key,
            "question": self.fact.question,
        }
