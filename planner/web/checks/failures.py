"""The Failures page: simulate failures and node drains on the drawing, and list all failures."""

from collections.abc import Iterable
from dataclasses import replace
from uuid import UUID

from django.http import HttpResponse
from django.shortcuts import render
from django.views.decorators.http import require_safe

from planner.engine.analysis.failures import LABELS, FailureMatrix, FailureRow, failure_matrix
from planner.engine.analysis.failures.components import components_text
from planner.engine.analysis.failures.current_faults import faults_caveat
from planner.engine.analysis.failures.effects import RANKS, UNNOTICED
from planner.engine.analysis.quorum.sites import site_topology
from planner.engine.analysis.quorum.witness_advice import witness_advice
from planner.engine.core.caching import once_per_plan
from planner.engine.core.plan import Plan
from planner.engine.core.running.guessed_hardware import (
    RESULTS_ON_GUESSED_LAYOUT,
    RESULTS_ON_GUESSES,
    guessed_hardware,
    has_guessed_layout,
)
from planner.engine.documents.chapters.operations.recovery import recovery_table
from planner.engine.documents.chapters.reasoning.quorum import quorum_outcomes
from planner.engine.schema import SiteLink
from planner.web.checks.failure_outcome import (
    SIGNS,
    drain_outcome,
    failure_outcome,
    intact_outcome,
)
from planner.web.http.requests import PageRequest
from planner.web.parts.failure_selection import (
    AT_ONCE,
    DRAIN,
    IN_ORDER,
    STEP_BY_KIND,
    PartLinks,
    Selection,
    component_choices,
    read_selection,
)
from planner.web.parts.findings.fix_links import PlanLinks
from planner.web.parts.findings.open_questions import open_fields
from planner.web.parts.plan_access import open_plan, plan_page
from planner.web.parts.wizard_steps.steps import WITH_QUESTIONS, Step

TableRow = tuple[FailureRow, str, str, str]  # the row, its sign, its effect and its query string


@plan_page
@require_safe
def page(request: PageRequest, code: UUID) -> HttpResponse:
    """Show the effect of the components in ``?lose=`` failing, or draining with ``how=drain``."""
    opened = open_plan(request, code)
    plan = with_assumed_links(opened.plan)
    selection = read_selection(plan, request.GET)
    context: dict[str, object] = {"row": opened.row, "plan": plan, "selection": selection}
    context["caveat"] = f"{faults_caveat(plan)} {_caveat(plan)}".strip()
    if plan.nodes:
        matrix = failure_matrix(opened.plan)
        if selection.how == DRAIN:
            outcome = drain_outcome(plan, selection.parts, request.GET.get("page"))
        elif selection.parts:
            outcome = failure_outcome(plan, selection.parts, in_order=selection.how == IN_ORDER)
        else:
            outcome = intact_outcome(plan, matrix, opened.report)
        other_order = AT_ONCE if selection.how == IN_ORDER else IN_ORDER
        context |= {
            "outcome": outcome,
            "draining": selection.how == DRAIN,
            "links": PartLinks(selection),
            "choices": component_choices(plan, selection),
            "selected": [
                (components_text([part]), selection.toggle_component(part).query)
                for part in selection.parts
            ],
            "change_steps": _steps_that_change(selection) if opened.editable else [],
            "other_order": replace(selection, how=other_order),
            "open_fields": open_fields(outcome["missing"], PlanLinks(opened.plan, code)),
            "prerequisites": (*matrix.prerequisites, *matrix.assumed),
            "tolerated": quorum_outcomes(plan),
            "assumed": site_topology(opened.plan).assumed,
            "recovery": recovery_table(opened.plan),
            "witness": witness_advice(plan),
            **matrix_rows(matrix, request.GET.get("effect", "")),
        }
    return render(request, "checks/failures.html", context)


def _steps_that_change(selection: Selection) -> list[Step]:
    slugs = {STEP_BY_KIND.get(part.kind) for part in selection.parts}
    return [step for step in WITH_QUESTIONS if step.slug in slugs]


def _caveat(plan: Plan) -> str:
    if guessed_hardware(plan):
        return RESULTS_ON_GUESSES
    return RESULTS_ON_GUESSED_LAYOUT if has_guessed_layout(plan) else ""


@once_per_plan
def with_assumed_links(plan: Plan) -> Plan:
    """Return the plan with the site links added that the analysis assumes but the plan omits.

    Users can then simulate the loss of those links too.
    """
    sites = site_topology(plan)
    assumed = tuple(
        SiteLink(
            name=line.name, a=sites.places[line.ends[0]].name, b=sites.places[line.ends[1]].name
        )
        for line in sites.lines
        if line.assumed
    )
    return replace(plan, site_links=(*plan.site_links, *assumed)) if assumed else plan


def matrix_rows(matrix: FailureMatrix, only: str) -> dict[str, object]:
    """Return the template context for the tables of single and double failures.

    The short table beside the drawing lists every single failure, worst first. In the detailed
    tables, ``only`` limits the rows to one effect, such as "outage". By default, they list the
    failures that have any impact.
    """
    effects = [row.loss.label for row in matrix.rows]
    only = only if only in effects else ""

    def filter_rows(rows: Iterable[FailureRow]) -> list[TableRow]:
        if only:
            return [_table_row(row) for row in rows if row.loss.label == only]
        return [_table_row(row) for row in rows if row.loss.label != UNNOTICED]

    worst_first = sorted(matrix.singles, key=_worst_first)
    return {
        "only": only,
        "noticed": len(effects) - effects.count(UNNOTICED),
        "counts": [
            (name, SIGNS[name], effect, effects.count(name))
            for name, effect in LABELS.items()
            if name in effects
        ],
        "all_singles": [_table_row(row) for row in worst_first],
        "pair_count": len(matrix.pairs),
        "singles": filter_rows(matrix.singles),
        "pairs": filter_rows(matrix.pairs),
    }


def _worst_first(row: FailureRow) -> tuple[bool, bool, int]:
    """Return a sort key that puts unknown results after all known ones that have an impact."""
    return row.loss.label == UNNOTICED, row.loss.is_undecided, -RANKS[row.loss.effect]


def _table_row(row: FailureRow) -> TableRow:
    return row, SIGNS[row.loss.label], row.loss.title, Selection(row.parts).query
