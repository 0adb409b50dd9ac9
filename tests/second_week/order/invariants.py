"""What the pages must show, given the year's own record."""

from collections import Counter

from django.utils import timezone

from tests.second_week.order.pages import (
    PRICES,
    SEND,
    hardware_in,
    plain,
    planned_tasks,
    read_price_rows,
)
from tests.second_week.order.sale_actions import send_dates_with_api
from tests.second_week.stage_actions import ORDER
from tests.web.design.pages import text_of


def details_leave_the_order_alone(year):
    """Nothing differs from the order, and moved dates can be sent, also after an undone change."""
    page = year.open(SEND)
    heading, text = text_of(page.find(".//h1")), text_of(page.find(".//main"))
    assert _offers_dates(year) == year.has_unsent_dates, f"Send says: {heading}"
    assert "instead of" not in text, f"Send lists other quantities: {text}"
    if not year.has_unsent_dates:
        assert heading.endswith("has accepted"), f"Send urges a new version: {text}"
    assert "In this draft" not in text, f"Send finds a difference: {text}"


def real_change_needs_a_new_order(year):
    page = year.open(SEND)
    assert "In this draft" in text_of(page.find(".//main")), "Send finds no difference"
    assert not _offers_dates(year), "Order offers new dates"
    assert send_dates_with_api(year).status_code == 409, "The API sent new dates"


def _offers_dates(year):
    return year.open(ORDER).get_element_by_id("new-dates", None) is not None


def costs_stay_with_their_products(year):
    """The record ignores details and saves, so their order cannot change a cost or a price."""
    rows = read_price_rows(year.open(PRICES))
    for letter, items in year.items.items():
        expected = Counter(item.cost for item in items.elements())
        shown = Counter(row.cost for row in _units(rows, letter))
        assert shown == expected, f"Option {letter} has other costs: {rows}"


def prices_follow_costs_until_fixed(year):
    """A price is its cost plus the markup, unless it was typed or the client has accepted it."""
    rows = read_price_rows(year.open(PRICES))
    for letter, items in year.items.items():
        expected = Counter((item.cost, year.price_of(item)) for item in items.elements())
        shown = Counter((row.cost, row.price) for row in _units(rows, letter))
        assert shown == expected, f"Option {letter} has other prices: {rows}"


def _units(rows, letter):
    for row in rows:
        yield from [row] * row.quantities.get(letter, 0)


def new_version_has_the_planned_dates(year):
    """Its open tasks have the plan's dates, and no outage has passed without a warning."""
    planned = [(row, task) for row in year.clusters for task in planned_tasks(year, row)]
    has_passed_outage = False
    for (row, task), (title, offered) in zip(planned, year.new_version.tasks, strict=True):
        if task.number > year.done_tasks[row]:
            assert offered == plain(task.when), f"{title} is planned for {task.when}, not {offered}"
            has_passed_outage |= any(day < timezone.localdate() for day in task.outage_days)
    if has_passed_outage:
        assert "has passed" in year.new_version.warnings, "Send does not warn of a passed outage"


def change_starts_from_installed_hardware(year):
    if year.next_change:
        hardware = hardware_in(year.read_plan(year.next_change))
        assert year.installed, (
            f"Nobody was asked about the work, and a change starts from {hardware}"
        )
        assert hardware == year.installed
