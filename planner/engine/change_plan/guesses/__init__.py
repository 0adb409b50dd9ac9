"""The guesses about the client's environment that could change the price or the downtime.

``table.py`` declares them. What only a check on site can settle is in ``confirmations.py`` instead,
because the plan has no place for the answer.
"""

from planner.engine.change_plan.guesses.model import Fact, OpenGuess
from planner.engine.change_plan.guesses.situation import situation_of
from planner.engine.change_plan.guesses.table import FACT_BY_KEY, FACTS
from planner.engine.core.caching import once_per_plan
from planner.engine.core.plan import Plan

__all__ = ["FACTS", "FACT_BY_KEY", "Fact", "OpenGuess", "open_guesses"]


@once_per_plan
def open_guesses(plan: Plan) -> tuple[OpenGuess, ...]:
    """Return the guesses that a plan's purchases and tasks depend on, most costly first.

    For an assessment, pass the plan with the recommended changes.
    """
    situation = situation_of(plan)
    guesses = []
    for fact in FACTS:
        if situation.work.isdisjoint(fact.decides) or not fact.open_places(situation.today):
            continue
        if statement := fact.statement(situation):
            guesses.append(OpenGuess(fact, statement))
    return tuple(guesses)
