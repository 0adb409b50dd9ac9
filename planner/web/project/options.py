"""The table on the plan page that compares options, the alternative plans for one client.

It shows their differences, verdicts and prices.
"""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace
from uuid import UUID

from django.contrib import messages
from django.http import HttpResponse
from django.shortcuts import redirect
from django.urls import reverse
from django.utils.text import capfirst
from django.views.decorators.http import require_POST

from planner.engine.analysis.several_clusters import addresses_used_twice, names_used_twice
from planner.engine.comparison import changes_summary
from planner.engine.core.plan import Plan
from planner.engine.core.running.stored_baseline import cluster_description
from planner.engine.core.text.formatting import TIMES, join_names
from planner.engine.documents.proposal.english.words import amount
from planner.engine.documents.proposal.languages import LANGUAGES
from planner.engine.offers.pieces import pieces
from planner.models import Action, Plan as PlanRow
from planner.services.offers.option_prices import option_prices
from planner.services.offers.options import CannotPlanError, add_option
from planner.services.plans.today import (
    is_outdated,
    plan_change,
    require_confirmed_work,
)
from planner.services.plans.verdicts import settle_verdicts
from planner.services.projects.design_changes import changed_designs
from planner.web.http.requests import PageRequest
from planner.web.parts.plan_access import OpenedPlan, open_plan, plan_page
from planner.web.parts.project_options import describe_design, project_options


@dataclass(frozen=True, slots=True)
class ShownOption:
    """A row in the table that compares options, the alternative plans offered to one client.

    ``state`` is the option's status in the proposal or in the client's decision, such as
    "Recommended" or "Accepted".
    """

    row: PlanRow
    name: str
    design: str
    differs: str
    price: str
    state: str
    is_changed: bool  # since the client accepted it


def readable_options(request: PageRequest, opened: OpenedPlan) -> list[PlanRow]:
    """Return the plan and its alternatives (options) that the user may read, in letter order."""
    rows = PlanRow.objects.visible_to(request.user).of_project(opened.row).order_by("letter")
    return list(rows.select_related("team", "project"))


def options_context(
    request: PageRequest, opened: OpenedPlan, options: list[PlanRow]
) -> dict[str, object]:
    """Return the context for ``project/_options.html``, which lists a plan's related plans.

    ``options`` holds either alternative plans for the client, or one plan per cluster if the VMs
    were split across clusters. They are listed only if there is more than one.
    """
    row = opened.row
    options = [option for option in options if not option.is_today]
    edits_project = Action.EDIT in opened.team_may
    can_have_more = bool(opened.plan.nodes) and not (row.project.chosen_id or row.cluster)
    if any(option.completed_in for option in options):  # The next change starts from Today.
        can_have_more = row.is_today
    context: dict[str, object] = {
        "may_add_option": edits_project and can_have_more,
        "edits_project": edits_project,
    }
    if row.cluster and len(options) > 1:
        settle_verdicts(options)
        clusters = sorted(options, key=lambda option: option.pk)
        context["clusters"] = project_options(clusters, is_guest=opened.is_guest)
        context["used_twice"] = _describe_duplicates([option.document for option in options])
    elif len(options) > 1 or (options and row.is_today):
        settle_verdicts(options)
        currency, rows = _build_option_rows(request, opened, options)
        context |= {
            "currency": currency,
            "options": rows,
            "has_prices": any(shown_option.price for shown_option in rows),
        }
    return context


def _describe_duplicates(plans: Sequence[Plan]) -> str:
    """Return a text that lists the names and IP addresses used by more than one cluster."""
    lists = names_used_twice(plans), addresses_used_twice(plans)
    return "; ".join(join_names(duplicates) for duplicates in lists if duplicates)


def _build_option_rows(
    request: PageRequest, opened: OpenedPlan, options: list[PlanRow]
) -> tuple[str, list[ShownOption]]:
    """Return the currency and a ``ShownOption`` row for each alternative plan in ``options``.

    Guests see no prices.
    """
    offer = None
    prices: dict[str, str] = {}
    changed_rows = []
    if not opened.is_guest:
        offer, price_by_letter = option_prices(opened.row, request.user)
        prices = _format_prices({key: price.cents for key, price in price_by_letter.items()})
        if opened.row.project.accepted_id:
            changed_rows = [design.row for design in changed_designs([opened.row.project])]
    differences = _differences({row.letter: row.document for row in options})

    def proposal_state(row: PlanRow) -> str:
        letter = row.letter
        if row.is_planned_change and is_outdated(row, opened.row.proposal_plan):
            return "Outdated"
        if not offer:
            return ""
        if letter not in offer.keys:
            return "Not in the proposal"
        return "Recommended" if len(offer.keys) > 1 and letter == offer.recommended_key else ""

    rows = [
        ShownOption(
            row=option.row,
            name=option.name,
            design=describe_design(option.row),
            differs=differences[option.row.letter],
            price=prices.get(option.row.letter, ""),
            state=option.decision or proposal_state(option.row),
            is_changed=option.row in changed_rows,
        )
        for option in project_options(options, is_guest=opened.is_guest)
    ]
    currency = offer.currency if offer else None
    return currency or "", rows


def _format_prices(cents_by_option: Mapping[str, int | None]) -> dict[str, str]:
    """Format the totals alike: all with cents if any of them needs cents."""
    has_cents = any(cents % 100 for cents in cents_by_option.values() if cents)
    return {letter: amount(cents, exact=has_cents) for letter, cents in cents_by_option.items()}


def _differences(plans: Mapping[str, Plan]) -> dict[str, str]:
    """Return a text for each alternative plan that says how it differs, keyed by option letter.

    The text describes the plan's hardware that not all options share. If there is no such hardware,
    it summarizes how else the plan differs from the first option. A change is compared with Today.
    """
    quantities_by_option = {letter: pieces(plan) for letter, plan in plans.items()}
    all_quantities = quantities_by_option.values()
    all_pieces = {piece for quantities in all_quantities for piece in quantities}
    names = LANGUAGES["en"].texts.price_names(all_pieces)
    first_plan = next(iter(plans.values()))

    differences = {}
    for letter, plan in plans.items():
        hardware = []
        for piece, count in quantities_by_option[letter].items():
            is_shared = all(quantities.get(piece) == count for quantities in all_quantities)
            if piece.kind != "licences" and (plan.is_change or not is_shared):
                hardware.append(f"{count} {TIMES} {names[piece]}")
        if hardware:
            differences[letter] = "; ".join(hardware)
        elif plan.baseline:
            summary = changes_summary(cluster_description(plan.baseline), cluster_description(plan))
            differences[letter] = summary or "No change yet"
        else:
            differences[letter] = changes_summary(first_plan, replace(plan, title=first_plan.title))
    return differences


@plan_page
@require_POST
def add(request: PageRequest, code: UUID) -> HttpResponse:
    """Copy the plan as a new option (an alternative for the same client) and open its answers.

    Guests may not do this.
    """
    opened = open_plan(request, code, for_team=True)
    try:
        if opened.row.is_today:
            option = plan_change(row=opened.row, plan=opened.plan, by=request.user)
        else:
            require_confirmed_work(opened.row, request.user)
            option = add_option(row=opened.row, by=request.user)
    except CannotPlanError as error:
        messages.error(request, str(error))
        return redirect(opened.row)
    name = capfirst(option.display_name)
    messages.success(request, f"{name} was added as a copy. Change what should be different.")
    return redirect(f"{reverse('plan-wizard-all', args=[option.code])}?new_option")
