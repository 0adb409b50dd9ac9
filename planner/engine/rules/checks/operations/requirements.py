"""Rules that check the plan against the client's requirements."""

from collections.abc import Iterator

from planner.engine.analysis.requirements import Answer, answer_requirement
from planner.engine.core.paths import path
from planner.engine.core.plan import Plan
from planner.engine.rules.base import Level, Problem, Unknown, rule
from planner.engine.rules.facts import source

FOUND_ELSEWHERE = Answer(None, "")  # lack of support is reported by other rules


@rule(
    Level.RISK,
    title="Client requirement not met",
    why="The client may refuse to sign off on the cluster if a requirement is not met.",
    remedy=(
        "Resolve the cause described in the finding, or agree on a revised requirement with the "
        "client."
    ),
    source=source("DERIVED"),
    applies=lambda plan: bool(plan.requirements),
)
def missed(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each client requirement that is definitely not met.

    Other rules report open questions for missing values.
    """
    for number, requirement in enumerate(plan.requirements, start=1):
        answer = answer_requirement(plan, requirement, FOUND_ELSEWHERE)
        if answer.is_met is False:
            message = f"Requirement R{number} is not met. {answer.reason}"
            yield Problem(path("requirements", requirement.name), message)
