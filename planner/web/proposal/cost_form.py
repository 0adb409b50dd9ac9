"""The form for the assumptions and prices of the cost comparison."""

from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass
from typing import Any

from django import forms
from django.http import QueryDict
from django.utils import timezone

from planner.engine.core.text.formatting import date, pluralize
from planner.engine.core.text.money import currency_in, read_cents
from planner.engine.core.text.quantities import RENEWAL_MONTHS
from planner.engine.offers.schema import ComparedPrice, Comparison
from planner.engine.sizing.prices import MIN_ORDER_PAGE, Price
from planner.engine.vm_moves.choices import choices_of
from planner.engine.vmware.costs import (
    ITEMS,
    LINES,
    MIN_CORES_PER_ORDER,
    MIN_CORES_PER_PROCESSOR,
    OPTIONAL,
    TERMS,
    YEARLY_TOTAL,
    RunningCosts,
    cores_billed,
)
from planner.engine.vmware.move_overview import MoveOverview
from planner.engine.vmware.saved_comparison import comparison_in
from planner.web.parts.forms.fields import ParsedField, amount_field, integer_field, show_number

ASSUMPTIONS = (
    "renewal",
    "term",
    "vmware_cores",
    "months_until_moved",
    "old_watts",
    "new_watts",
    "least_order",
    "replaces_hosts",
)
MAX_PRICE = 1_000_000_000
MAX_WATTS = 10_000_000


class CostForm(forms.Form):
    """Edits the assumptions of the cost comparison and the prices that are not in the proposal."""

    renewal = forms.ChoiceField(
        label="VMware renewal",
        choices=[("vcf", "Cloud Foundation (VCF)"), ("vvf", "vSphere Foundation (VVF)")],
        widget=forms.RadioSelect,
    )
    term = forms.TypedChoiceField(
        label="VMware subscription term",
        choices=[("", "All"), *((years, pluralize(years, "year")) for years in TERMS)],
        coerce=int,
        empty_value=None,
        required=False,
        widget=forms.RadioSelect,
        help_text=(
            "The three-year and five-year comparisons assume that a one-year subscription is "
            "renewed at today's price."
        ),
    )
    least_order = forms.BooleanField(
        label=f"VMware requires a minimum order of {MIN_CORES_PER_ORDER} cores",
        required=False,
        help_text=(
            "VMware has not confirmed this minimum. It was reported by a licensing advisor "
            f"({MIN_ORDER_PAGE.partition('/')[0]}) and has reportedly been withdrawn in Europe. "
            "Check with your reseller."
        ),
    )
    replaces_hosts = forms.BooleanField(
        label="Existing hosts must be replaced in both scenarios", required=False
    )

    def __init__(self, data: QueryDict | None, overview: MoveOverview, costs: RunningCosts) -> None:
        initial = {name: getattr(costs.settings, name) for name in self.base_fields}
        super().__init__(data, initial=initial)
        self.costs = costs
        self._add_subscription_fields(overview)
        self._add_power_fields()
        for key in self.items:
            self._add_price_fields(key)
        self.saved_texts = {
            name: _text(self[name].initial, field) for name, field in self.fields.items()
        }
        self.conflicts = self._merge_saved_values(data) if data is not None else []

    def _merge_saved_values(self, data: QueryDict) -> list[str]:
        """Take what a colleague has saved meanwhile, and return the fields that both changed."""
        merged = self.data = data.copy()
        conflicts = []
        for name, saved in self.saved_texts.items():
            seen = data.get(f"seen-{name}", saved)
            typed = _text(self[name].data, self.fields[name])
            if typed == seen and seen != saved:
                merged[name] = saved
            elif len({typed, seen, saved}) == 3:
                conflicts.append(name)
        return conflicts

    def clean(self) -> None:
        for name in self.conflicts:
            saved = self.saved_texts[name]
            if name in self.cleaned_data and self.cleaned_data[name] != self.fields[name].clean(
                saved
            ):
                change = f"changed this to {saved}" if saved else "cleared this"
                self.add_error(name, f"Someone else has {change}. Save again to replace it.")

    def _add_subscription_fields(self, overview: MoveOverview) -> None:
        settings, facts = self.costs.settings, self.costs.facts
        cores = cores_billed(overview.hosts)
        if cores and not facts.vms_left:
            cores_help = (
                f"Leave blank to use {cores:,}, the number calculated from the existing hosts."
            )
        else:
            cores_help = (
                "Enter the host cores that the migrated VMs use today, counting at least "
                f"{MIN_CORES_PER_PROCESSOR} cores per processor."
            )
        self.fields["vmware_cores"] = integer_field(
            "VMware licensed cores",
            settings.vmware_cores,
            minimum=1,
            required=False,
            help_text=cores_help,
        )
        self.vmware_ends_on = choices_of(overview.plan).vmware_ends_on
        self.plans_migration = overview.plan.moves_from_hosts
        today = timezone.localdate()
        is_running = self.vmware_ends_on and self.vmware_ends_on > today.isoformat()
        start = "the end of the subscription" if is_running else date(today)
        self.fields["months_until_moved"] = ParsedField(
            read=RENEWAL_MONTHS.read,
            show=show_number,
            label="VMware renewal needed during migration (months)",
            original=settings.months_until_moved,
            required=False,
            help_text=(
                "VMware subscriptions are sold in whole years. Leave blank to use "
                f"{facts.months_until_moved:g}, the number of months from {start} to "
                "the retirement of the existing hosts."
            ),
        )

    def _add_power_fields(self) -> None:
        settings = self.costs.settings
        if planned_watts := self.costs.facts.watts:
            help_text = f"Leave blank to use {planned_watts:,g} W, the total for the planned nodes."
        else:
            help_text = "The plan does not specify the power consumption of every node."
        self.fields["old_watts"] = amount_field(
            "Total power of existing hosts (W)",
            settings.old_watts,
            maximum=MAX_WATTS,
            required=False,
        )
        self.fields["new_watts"] = amount_field(
            "Total power of new hosts (W)",
            settings.new_watts,
            maximum=MAX_WATTS,
            required=False,
            help_text=help_text,
        )

    def _add_price_fields(self, key: str) -> None:
        settings = self.costs.settings
        price = settings.prices.get(key)
        label = f"Price for {ITEMS[key].title}"
        amount = self._shown_amount(price) if price else None
        if key == YEARLY_TOTAL:  # Unlike a price per kWh, "41,000" cannot have three decimals.
            self.fields[key] = ParsedField(
                label=label,
                read=self._read_total,
                show=show_number,
                original=amount,
                required=False,
            )
        else:
            self.fields[key] = amount_field(label, amount, maximum=MAX_PRICE, required=False)
        self.fields[f"{key}_source"] = forms.CharField(
            label=f"Price source for {ITEMS[key].title}",
            initial=price.source if price else "",
            required=False,
            max_length=200,
        )

    def _read_total(self, text: str) -> float:
        currency = currency_in(text, self.costs.settings.currency)
        if currency and currency != self.costs.settings.currency:
            raise ValueError(f"is in {currency}. Convert it to the proposal's currency")
        amount = read_cents(text) / 100
        if amount > MAX_PRICE:
            raise ValueError(f"must not exceed {MAX_PRICE:,}")
        return amount

    @property
    def items(self) -> tuple[str, ...]:
        """Return the keys of the cost items that get a price field, in display order.

        The yearly total comes first, then the prices that are not final. Optional items are last.
        """
        needed = (key for key in self.costs.items if key != YEARLY_TOTAL)
        return (YEARLY_TOTAL, *sorted(needed, key=self.costs.is_final), *OPTIONAL)

    @property
    def assumptions(self) -> list[forms.BoundField]:
        return [self[name] for name in ASSUMPTIONS]

    @property
    def prices(self) -> Iterator[ShownPrice]:
        """Yield the form fields and the status of each price, missing prices first."""
        for key in self.items:
            state, is_open = self._price_status(key)
            yield ShownPrice(
                ITEMS[key].title, ITEMS[key].per, self[key], self[f"{key}_source"], state, is_open
            )

    def _price_status(self, key: str) -> tuple[str, bool]:
        """Return a price's status text, and whether the user needs to enter or check the price."""
        price = self.costs.price(key)
        is_required = key not in OPTIONAL
        if price is None and key == YEARLY_TOTAL:
            return "Enter this, or the prices per core.", False
        if price is None:
            return ("Missing" if is_required else ""), is_required
        if not self.costs.is_final(key):
            return f"{price.amount_text} (advisor's estimate)", is_required
        status = f"{price.amount_text}, {price.origin}" if price.kind == "list" else price.day
        if reason := price.why_old(timezone.localdate()):
            advice = f"Check this price because it is {reason}."
            return (f"{status}. {advice}" if status else advice), True
        return status, False

    def comparison(self) -> Comparison:
        """Return the assumptions, prices and excluded lines. Call ``is_valid()`` first."""
        saved = comparison_in(self.costs.settings)
        return Comparison(
            prices=self._entered_prices(saved.prices),
            left_out=self._excluded_lines(saved.left_out),
            **{name: self.cleaned_data[name] for name in ASSUMPTIONS},
        )

    def _entered_prices(self, old_prices: Mapping[Any, ComparedPrice]) -> dict[Any, ComparedPrice]:
        """Return the prices to store. An unchanged one is kept, and a cleared one is removed."""
        prices = dict(old_prices)
        currency = self.costs.settings.currency
        for key in self.items:
            amount = self.cleaned_data[key]
            source = self.cleaned_data[f"{key}_source"] or None
            old_price = prices.pop(key, None)
            if old_price and amount == self._shown_amount(old_price) and source == old_price.source:
                prices[key] = old_price
            elif amount is not None:
                today = timezone.localdate().isoformat()
                prices[key] = ComparedPrice(
                    amount=amount, currency=currency, priced_on=today, source=source
                )
        return prices

    def _shown_amount(self, price: Price | ComparedPrice) -> float | None:
        """Return the amount for a price's field, which stays empty for another currency."""
        return price.amount if price.currency == self.costs.settings.currency else None

    def _excluded_lines(self, old_keys: Iterable[str]) -> tuple[Any, ...]:
        """Apply a click on Exclude, which posts "leave-out", or Include, which posts "compare"."""
        excluded_keys = {*old_keys, *self.data.get("leave-out", "").split()}
        included_key = self.data.get("compare")
        return tuple(key for key in LINES if key in excluded_keys and key != included_key)


@dataclass(frozen=True, slots=True)
class ShownPrice:
    title: str
    unit: str
    amount: forms.BoundField
    source: forms.BoundField
    state: str
    is_open: bool


def _text(value: object, field: forms.Field) -> str:
    """Return a field's value as a browser posts it."""
    shown = field.prepare_value(value)
    return "" if shown is None or shown is False else str(shown).strip()
