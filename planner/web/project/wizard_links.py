"""The suggestions on a plan's overview that lead to a step of the wizard."""

from dataclasses import replace
from uuid import UUID

from django.urls import reverse

from planner.engine.core.plan import Plan
from planner.web.project.next_step.step import Link, NextStep


def with_wizard(step: NextStep, plan: Plan, code: UUID) -> NextStep:
    """Return ``step`` leading to the wizard if the plan still lacks a main part of its design.

    The step's own action then becomes the alternative.
    """
    gap = _first_gap(plan)
    if gap is None:
        return step
    name, text = gap
    return replace(
        step,
        text=f"{text} The wizard suggests a design and checks it as you go.",
        button="Continue in the wizard",
        url=reverse("plan-wizard", args=[code, name]),
        alternative=Link(step.button, step.url),
    )


def _first_gap(plan: Plan) -> tuple[str, str] | None:
    """Return the first wizard step whose part of the design is missing, and what is missing."""
    if any(node.memory_gib is None for node in plan.nodes):
        return "nodes", "Not every node has been sized yet."
    if plan.storage.type is None:
        return "storage", "The storage type has not been selected yet."
    if not plan.networks or not all(node.nics for node in plan.nodes):
        return "networking", "The NICs and networks have not been planned yet."
    return None
