"""The proposal page's comparison of the cost of staying on VMware with the cost of migrating."""

from collections.abc import Sequence
from dataclasses import dataclass, replace

from django.http import QueryDict
from django.utils import timezone

from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import pluralize
from planner.engine.documents.proposal.change_days import suggested_days
from planner.engine.documents.proposal.dated_work import option_work
from planner.engine.documents.proposal.english.words import quantity
from planner.engine.documents.proposal.hardware_prices import as_planned
from planner.engine.documents.proposal.languages import LANGUAGES
from planner.engine.documents.proposal.proposal import complete_offer, earliest_dates
from planner.engine.offers.move_costs import (
    OFFERED,
    move_costs,
    pays_off_in_month,
    totals,
    unpriced_costs,
)
from planner.engine.offers.phases import MIGRATION
from planner.engine.offers.schema import MoveCost, Offer
from planner.engine.offers.task_dates import published_task_dates
from planner.engine.sizing.restarts import with_servers
from planner.engine.vmware.costs import ITEMS, LINES, RunningCosts, of_years
from planner.engine.vmware.move_overview import MoveOverview
from planner.engine.vmware.saved_comparison import with_comparison
from planner.engine.vmware.team_prices import prices_from_settings
from planner.models import Plan as PlanRow
from planner.services.offers.accepted import accepted_order
from planner.services.offers.agreed_start import with_agreed_start
from planner.services.offers.finished_tasks import option_progress
from planner.services.offers.migration import costs_in, running_costs
from planner.services.offers.offer_defaults import new_offer
from planner.services.offers.options import plan_for_offer, plans_of_options
from planner.services.offers.storing import current_offer, read_offer
from planner.services.workload.move_overview import is_from_vmware
from planner.services.workload.moves import stored_move
from planner.web.http.recovered_input import take_input
from planner.web.http.requests import PageRequest
from planner.web.proposal.access import OpenedProposal
from planner.web.proposal.cost_form import CostForm


@dataclass(frozen=True, slots=True)
class ShownLine:
    """A line in the comparison of VMware costs with migration costs.

    ``key`` identifies the line if the user can exclude it from the comparison, and is empty
    otherwise.
    """

    item: str
    note: str
    amounts: list[int | None]
    open: str
    key: str


@dataclass(frozen=True, slots=True)
class Period:
    """The total cost of staying on VMware and of migrating, each after a number of years.

    A total is None if any cost that it includes has no price yet.
    """

    years: int
    stay: int | None
    move: int | None
    month: int | None

    @property
    def saved(self) -> int | None:
        return None if self.stay is None or self.move is None else self.stay - self.move


class Comparison:
    """The costs of staying on VMware and of migrating, prepared for the proposal page.

    It prices the accepted order, or else the option in the URL. The calculations always price an
    offer's recommended option (``offer.best``), so ``offer`` is a copy that recommends this one,
    and ``recommended`` is the real recommendation. ``open`` lists the prices that are missing.
    """

    def __init__(
        self, request: PageRequest, opened: OpenedProposal, overview: MoveOverview
    ) -> None:
        offer, plans = _offer_and_plans(request, opened, overview)
        self.order = accepted_order(opened.row)
        self.recommended = offer.best
        self.open: tuple[str, ...] = ()
        if self.order:
            self.offer = replace(self.order.offer, recommended=self.order.key)
        else:
            key = opened.option.letter if opened.option.letter in offer.keys else offer.best
            self.offer, self.open = _as_designed(replace(offer, recommended=key), plans)
        has_options = opened.option != opened.row or len(offer.keys) > 1
        if has_options and not opened.row.cluster:
            overview = replace(overview, plan=plans.get(self.offer.best, overview.plan))

        plans = {self.offer.best: overview.plan} | plans
        agreed_dates = published_task_dates(self.offer) if self.order else None
        dates = agreed_dates or earliest_dates(self.offer, plans, timezone.localdate())
        work = option_work(plans[self.offer.best], dates, option_progress(opened.option))
        costs = costs_in(opened.row, overview, self.offer.currency, work)
        self.form = CostForm(cost_input(request), overview, costs)
        self.vmware_cores = overview.vmware_cores
        self.has_yearly_total = costs.has_yearly_total
        self.left_out = [(key, LINES[key]) for key in costs.settings.left_out if key in LINES]
        self.is_estimate = costs.has_estimates
        self.in_proposal = ""
        if (quoted := costs.quoted) and not unpriced_costs(running_costs(quoted)):
            self.in_proposal = of_years(quoted.years)

        rows = move_costs(self.offer, running_costs(costs))
        self.lines = [self._present_line(row, overview) for row in rows]
        self.periods = _periods(rows, costs.years)
        self.last = self.periods[-1]
        self.others = [] if self.last.saved is None else self._what_if_results(costs)

    def _present_line(self, cost: MoveCost, overview: MoveOverview) -> ShownLine:
        note = cost.note or ""
        if not note and cost.item == OFFERED["services"]:
            note = _warn_about_work_days(self.offer, overview)
        amounts = [_round_to_currency_units(cents) for cents in cost.amounts_cents]
        key_by_title = {title: key for key, title in LINES.items()}
        return ShownLine(cost.item, note, amounts, cost.open or "", key_by_title.get(cost.item, ""))

    def _what_if_results(self, costs: RunningCosts) -> list[tuple[str, Period]]:
        """Return a label and the totals of the longest period for each changed assumption."""
        results = []
        for label, variant in costs.others():
            rows = move_costs(self.offer, running_costs(variant))
            longest_period = _periods(rows, variant.years)[-1]
            if longest_period.saved is not None:
                caveat = " (based on an advisor's estimate)" if variant.has_estimates else ""
                results.append((label + caveat, longest_period))
        return results

    @property
    def labeled_lines(self) -> list[tuple[ShownLine, list[tuple[str, int | None]]]]:
        """Return each line with its amounts, which are labeled for screens without columns."""
        durations = [pluralize(period.years, "year") for period in self.periods]
        labels = [
            f"{scenario}, {duration}"
            for duration in durations
            for scenario in ("Renew VMware", "Migrate")
        ]
        return [(line, list(zip(labels, line.amounts, strict=True))) for line in self.lines]

    @property
    def open_lines(self) -> list[ShownLine]:
        return [line for line in self.lines if line.open]

    @property
    def needs_input(self) -> bool:
        """Return whether a line lacks a value that is entered here and not in the proposal."""
        return any(line.item not in OFFERED.values() for line in self.open_lines)

    @property
    def open_keys(self) -> str:
        """Return the space-separated keys of the cost lines that have no price.

        They let the user exclude all these lines from the comparison at once. Return "" unless
        there are at least two.
        """
        keys = [line.key for line in self.open_lines if line.key]
        return " ".join(keys) if len(keys) > 1 else ""


def _warn_about_work_days(offer: Offer, overview: MoveOverview) -> str:
    """Return a warning if the whole offer has fewer days than the migration's tasks take."""
    days = sum(phase.days.get(offer.best, 0) for phase in offer.phases or ())
    needed = suggested_days(MIGRATION, overview.plan) or 0
    if not days or days >= needed or offer.declines_migration:
        return ""
    return (
        f"The migration's tasks take about {quantity(needed, 'day')}, but the proposal allows for "
        f"only {days:g}."
    )


def _periods(rows: Sequence[MoveCost], years: Sequence[int]) -> list[Period]:
    periods = []
    for index, year_count in enumerate(years):
        stay, move = totals(rows, index)
        month = pays_off_in_month(rows, years, index)
        periods.append(
            Period(
                year_count, _round_to_currency_units(stay), _round_to_currency_units(move), month
            )
        )
    return periods


def cost_input(request: PageRequest) -> QueryDict | None:
    """Return the data submitted in the cost comparison form, or None if there is none.

    The data is either from this request or recovered after the session expired.
    """
    return request.POST if request.method == "POST" else take_input(request)


def has_cost_source(row: PlanRow, offer: Offer | None) -> bool:
    """Return whether the user has imported a VMware export or entered a price for VMware."""
    move = stored_move(row)
    entered = with_comparison(move.settings.costs, offer.comparison if offer else None)
    has_export = move.read_at and is_from_vmware(row.document, move)
    return bool(has_export or entered.vmware_cores or entered.prices.keys() & ITEMS.keys())


def _offer_and_plans(
    request: PageRequest, opened: OpenedProposal, overview: MoveOverview
) -> tuple[Offer, dict[str, Plan]]:
    """Return the offer (the proposal's data) and the plan of each of its options.

    If there is no saved offer, one for the option in the URL is created in memory. While the plan
    has no nodes, that new offer uses the servers found by sizing.
    """
    row = opened.row
    if stored := current_offer(row):
        offer = with_agreed_start(row, read_offer(stored))
        rows = plans_of_options(row, offer, request.user)
        plans = {key: plan_for_offer(plan) for key, plan in rows.items()}
    else:
        plan = opened.option.document
        if overview.choice and not plan.nodes:
            plan = with_servers(plan, overview.choice, plan.vms)
        plans = {"A": plan}
        entered = prices_from_settings(overview.settings)
        offer = new_offer(team=row.team, plans=plans, by=request.user, entered=entered)
    return offer, plans


def _as_designed(offer: Offer, plans: dict[str, Plan]) -> tuple[Offer, tuple[str, ...]]:
    """Return the offer for the current designs, and the prices that ``offer.best`` lacks."""
    language = LANGUAGES["en"]
    offer = complete_offer(offer, plans, timezone.localdate(), language.texts)
    offer, open_prices = as_planned(offer, plans, language.texts)
    without_options = replace(offer, options=())  # so that no text starts with "Option A:"
    missing = [price for price in open_prices if price.key == offer.best]
    return offer, tuple(language.open_price(without_options, price) for price in missing)


def _round_to_currency_units(cents: int | None) -> int | None:
    """Convert cents to whole units of the currency."""
    return None if cents is None else round(cents / 100)
