"""The next step itself, and the steps for users who have nothing to change in a plan."""

from dataclasses import dataclass

from django.urls import reverse

from planner.engine.rules.stages import Stage
from planner.models import Plan as PlanRow


@dataclass(frozen=True, slots=True)
class Link:
    text: str
    url: str


@dataclass(frozen=True, slots=True)
class NextStep:
    """A suggested next action for a plan, with an explanation and a button.

    ``alternative`` is another way to continue. If the action is to answer open questions, ``asks``
    holds the project stages that need those answers. If it is to publish, ``publishes`` is
    "proposal" or "plan". ``is_waiting`` means that somebody else has to act.
    """

    title: str
    text: str = ""
    button: str = ""
    url: str = ""
    alternative: Link | None = None
    asks: tuple[Stage, ...] = ()
    publishes: str = ""
    resolves_findings: bool = False
    builds_cluster: bool = False
    is_waiting: bool = False


def build_plan(row: PlanRow) -> NextStep:
    """Return the step for users who have nothing to change, which is to read the build plan."""
    url = reverse("plan-documents-print", args=[row.code])
    if row.is_planned_change:
        text = "The change plan contains the tasks in order, with their downtime and rollback."
        return NextStep("Read the change plan", text, "View and print", url)
    text = "The build plan contains the diagrams, prerequisites, build steps and acceptance tests."
    return NextStep("Read the build plan", text, "View and print", url)


def other_option(chosen: PlanRow | None) -> NextStep:
    """Return the step for a passed-over option. ``chosen`` is None if the user cannot see it."""
    if chosen is None:
        return NextStep("Another option was chosen", "No action is required here.")
    name = chosen.part
    text = "Another option was chosen, so no action is required here."
    return NextStep(f"Continue working in {name}", text, f"Open {name}", chosen.get_absolute_url())
