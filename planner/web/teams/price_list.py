"""The page for a team's price list, which covers hardware, licenses, services and day rates."""

from collections.abc import Iterable, Mapping
from dataclasses import replace
from datetime import date
from typing import Any

from django import forms
from django.contrib import messages
from django.http import HttpResponse
from django.shortcuts import get_object_or_404, redirect, render
from django.utils import timezone
from django.utils.text import slugify
from django.views.decorators.http import require_http_methods, require_safe

from planner.engine.core.price_list import KINDS, ListedPrice
from planner.engine.core.text.formatting import date as written_date, pluralize
from planner.engine.core.text.money import (
    UNCLEAR_CROWNS,
    cents_text,
    currency_in,
    has_crown_sign,
    read_cents,
    read_currency,
)
from planner.engine.core.text.quantities import SERVER_CORES, SERVER_MEMORY
from planner.engine.importers.dates import read_date
from planner.engine.importers.table_export import CONTENT_TYPES, ExportTable, write_table
from planner.engine.sizing.prices import DAYS_CURRENT
from planner.engine.vmware.costs import ITEMS
from planner.models import ALLOWED, Action, Team
from planner.services.teams import prices
from planner.web.http.recovered_input import take_input
from planner.web.http.requests import PageRequest, file_headers
from planner.web.parts.forms.fields import ParsedField, read_count, show_number
from planner.web.parts.grid.row_form import RowForm
from planner.web.parts.grid.row_grid import RowGrid
from planner.web.parts.plan_access import plan_page, recoverable_form_page
from planner.web.proposal.cost_sheets import keep_listed_costs


def _read_day(text: str) -> date:
    return date.fromisoformat(read_date(text))


def _amount_field(label: str, read: Any, mode: str = "decimal") -> ParsedField:
    return ParsedField(
        read=read, label=label, required=False, widget=forms.TextInput({"inputmode": mode})
    )


class PriceForm(RowForm):
    widths = {"name": "l", "kind": "m", "currency": "xs", "unit": "s", "cores": "xs"}
    names = {"name": "priced", "unit": "units"}  # each field's suggestions in ``_name_lists``
    keys = ("name", "kind", "cores", "memory_gib")
    part = "ListedPrice"
    dates = ("valid_until",)
    amounts = ("cents", "cost_cents")
    labels_and_units = {"memory_gib": ("Memory", "GiB")}

    name = forms.CharField(
        label="Name", max_length=200, error_messages={"required": "Enter a name."}
    )
    kind = forms.ChoiceField(label="Type", choices=KINDS, initial="server")
    cores = _amount_field("Cores", read_count(SERVER_CORES), "numeric")
    memory_gib = _amount_field("Memory, GiB", SERVER_MEMORY.read)
    unit = forms.CharField(label="Unit", max_length=50, required=False)
    cents = _amount_field("Price", read_cents)
    cost_cents = _amount_field("Cost price", read_cents)
    currency = ParsedField(read=read_currency, label="Currency", required=False, empty="")
    valid_until = ParsedField(read=_read_day, label="Valid until", required=False)

    def clean(self) -> dict[str, Any]:
        """Require amounts in the row's currency, and allow cores and memory only for servers."""
        values = self.cleaned_data
        for name in self.amounts:
            text = self[name].value() or ""
            amount_currency = currency_in(text, values.get("currency"))
            if not amount_currency or name in self.errors or "currency" in self.errors:
                continue
            if not values.get("currency") and has_crown_sign(text):
                self.add_error("currency", UNCLEAR_CROWNS)
            elif not values.get("currency"):
                values["currency"] = amount_currency
            elif amount_currency != values["currency"]:
                self.add_error(
                    name,
                    f"This amount is in {amount_currency}, but the row's currency is "
                    f"{values['currency']}. Use the same currency for the whole row.",
                )
        for name in ("cores", "memory_gib"):
            if values.get(name) and values.get("kind") not in (None, "server"):
                self.add_error(
                    name,
                    "This value applies only to servers. Set “Type” to “Server”, or clear the "
                    "value.",
                )
        return values


def _cell_texts(price: ListedPrice) -> dict[str, str]:
    return {
        "name": price.name,
        "kind": price.kind,
        "cores": str(price.cores or ""),
        "memory_gib": show_number(price.memory_gib) if price.memory_gib else "",
        "unit": price.unit,
        "cents": "" if price.cents is None else cents_text(price.cents),
        "cost_cents": "" if price.cost_cents is None else cents_text(price.cost_cents),
        "currency": price.currency,
        "valid_until": price.valid_until.isoformat() if price.valid_until else "",
    }


def _age_warnings(price: ListedPrice, today: date) -> dict[str, str]:
    if price.is_old(today):
        return {"valid_until": f"This price expired on {written_date(price.valid_until)}."}
    if price.valid_until or not price.priced_on or (today - price.priced_on).days <= DAYS_CURRENT:
        return {}
    return {
        "cents": (
            f"This price was entered on {written_date(price.priced_on)}. Check that it is still "
            "current."
        )
    }


@plan_page
@require_safe
def download(request: PageRequest, pk: int, form: str) -> HttpResponse:
    """Download the team's price list as a spreadsheet that can be imported again.

    ``form`` names the file format.
    """
    team = get_object_or_404(Team.objects.of(request.user), pk=pk)
    headers = [str(field.label) for field in PriceForm().fields.values()]
    rows = (
        [_cell(price, name) for name in PriceForm().fields]
        for price in _visible_prices(request, team)
    )
    name = f"{slugify(team.name) or 'team'}-prices.{form}"
    return HttpResponse(
        write_table(ExportTable("Prices", headers, rows), form),
        content_type=CONTENT_TYPES[form],
        headers=file_headers(name),
    )


def _visible_prices(request: PageRequest, team: Team) -> tuple[ListedPrice, ...]:
    """Return the price list, without its costs for a viewer."""
    listed = prices.price_list(team)
    if team.memberships.filter(user=request.user, role__in=ALLOWED[Action.APPROVE]).exists():
        return listed
    return tuple(replace(price, cost_cents=None) for price in listed)


def _cell(price: ListedPrice, name: str) -> Any:
    """Return the attribute ``name`` of a price list entry as a value for a spreadsheet cell.

    Cents are converted to currency units, and the entry's kind to its label.
    """
    if name == "kind":
        return KINDS[price.kind]
    value = getattr(price, name)
    return value / 100 if name.endswith("cents") and value is not None else value


@recoverable_form_page
@require_http_methods(["GET", "HEAD", "POST"])
def page(request: PageRequest, pk: int) -> HttpResponse:
    """Show the price list, and replace the entire list on POST."""
    is_post = request.method == "POST"
    editable_teams = Team.objects.editable_by(request.user)
    team = get_object_or_404(editable_teams if is_post else Team.objects.of(request.user), pk=pk)
    stored = _visible_prices(request, team)
    form_data = request.POST if is_post else take_input(request)
    digest_seen = prices.list_digest(stored) if form_data is None else form_data.get("seen", "")
    grid = _grid(
        form_data,
        stored,
        editable=editable_teams.filter(pk=pk).exists(),
        file=request.FILES.get("prices-file"),
    )
    fault = ""
    if is_post and grid.is_valid():
        new_prices = [ListedPrice(**values) for values in grid.values()]
        keep_listed_costs(team)
        try:
            prices.save_price_list(team=team, prices=new_prices, seen=digest_seen, by=request.user)
        except prices.PriceListError as error:
            fault = str(error)
            digest_seen = prices.list_digest(prices.price_list(team))
        else:
            messages.success(request, f"{pluralize(len(new_prices), 'price')} saved.")
            return redirect("team-prices", pk)
    context = {
        "team": team,
        "grid": grid,
        "fault": fault,
        "seen": digest_seen,
        "restored": not is_post and form_data is not None,
        "old": sum(price.is_old(timezone.localdate()) for price in stored),
        "can_export": bool(stored),
        "name_lists": _name_lists(team, stored),
    }
    return render(request, "teams/price_list.html", context)


def _grid(
    form_data: Any, stored: Iterable[ListedPrice], *, editable: bool, file: Any = None
) -> RowGrid:
    today = timezone.localdate()
    return RowGrid(
        form_data,
        name="prices",
        title="Prices",
        item_noun="price",
        form=PriceForm,
        rows=[_cell_texts(price) for price in stored],
        marks=[_age_warnings(price, today) for price in stored],
        editable=editable,
        file=file,
        takes_files=True,
    )


def _name_lists(team: Team, stored: Iterable[ListedPrice]) -> Mapping[str, list[str]]:
    """Return the autocomplete suggestions for the price list's item names and units.

    The item names are the models in the team's hardware library and the licenses.
    """
    priced = [*prices.names_to_price(team)]
    units = {
        "piece",
        "pack",
        "day",
        "year",
        "lump sum",
        *(price.unit for price in stored),
    }
    units |= {item.unit for item in ITEMS.values()}
    return {"priced": priced, "units": sorted(filter(None, units))}
