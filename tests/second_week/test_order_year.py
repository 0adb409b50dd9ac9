"""One consultant takes a project from its quote to the next change, in a seeded order.

These are the years with odd seeds. ``test_second_week.py`` has the others, and the command that
runs more of them.

An action is a function that takes the year. It runs only if the year's record says that it is
possible, so it fails if the product refuses it. To add one, list it in ``ACTIONS``, and put it in
one of the stages below. Those check the invariants only at some points, because the pages are slow.
"""

from random import Random

import pytest

from tests.second_week.action_counts import PROPERTY
from tests.second_week.order import (
    design_actions as design,
    ending_actions as ending,
    invariants,
    price_actions as prices,
    sale_actions as sale,
)
from tests.second_week.order.projects import KINDS
from tests.second_week.order.year import OrderYear
from tests.second_week.story import YEARS

ON_PRICES = (
    prices.import_revised_quote,
    prices.save_prices,
    prices.type_price,
    prices.change_markup,
    sale.revise_order,
)
ACTIONS = (
    *ON_PRICES,
    prices.create_proposal,
    prices.import_first_quote,
    design.enter_model,
    design.enter_firmware,
    design.enter_name,
    design.make_real_change,
    design.undo_real_change,
    sale.publish,
    sale.accept,
    sale.enter_late_delivery,
    sale.send_new_dates,
    sale.finish_tasks_late,
    sale.miss_an_outage,
    sale.finish_all_steps,
    ending.close_project,
    ending.reopen_project,
    ending.try_change_after_closing,
    ending.confirm_work,
    ending.call_off_work,
    ending.go_live,
    ending.plan_next_change,
)


def do(year, *actions):
    for action in actions:
        if action in ON_PRICES:  # The action opens that page anyway.
            check_prices(year)
        year.log(action.__name__)
        action(year)
        year.open_pages.clear()
        year.finished[action.__name__] += 1


def check_prices(year):
    invariants.costs_stay_with_their_products(year)
    invariants.prices_follow_costs_until_fixed(year)


def sell(year):
    other_edit = year.random.choice([prices.save_prices, prices.type_price, prices.change_markup])
    edits = [prices.import_revised_quote, other_edit]
    if year.enters_models and year.random.random() < 0.7:
        edits.append(design.enter_model)
    year.random.shuffle(edits)
    do(year, prices.create_proposal, prices.import_first_quote, *edits)
    check_prices(year)
    do(year, sale.publish, sale.accept)


def wait_for_delivery(year):
    others = (design.enter_firmware, design.enter_name, prices.import_revised_quote)
    edits = [year.random.choice(others)]
    if year.enters_models and len(year.models) < len(year.blank_models):
        edits.append(design.enter_model)
    is_changed = year.random.random() < 0.5
    if is_changed:
        edits.append(design.make_real_change)
    year.random.shuffle(edits)

    # Only while no date has moved can the draft be exactly the order.
    is_delayed_first = year.random.random() < 0.5
    if is_delayed_first:
        do(year, sale.enter_late_delivery)
    for edit in edits:
        do(year, edit)
        if edit is design.make_real_change:
            invariants.real_change_needs_a_new_order(year)
            do(year, design.undo_real_change)
    invariants.details_leave_the_order_alone(year)
    if not is_delayed_first:
        do(year, sale.enter_late_delivery)
    do(year, sale.send_new_dates)
    if not is_changed:
        invariants.details_leave_the_order_alone(year)


def work_late(year):
    if year.row.document.has_tasks:
        delays = (
            [sale.finish_tasks_late],
            [sale.finish_tasks_late, sale.send_new_dates],
            [sale.finish_tasks_late, sale.miss_an_outage],
        )
        do(year, *year.random.choice(delays))
    if year.random.random() < 0.7:
        do(year, sale.revise_order)
        invariants.new_version_has_the_planned_dates(year)
        do(year, sale.accept)
        invariants.details_leave_the_order_alone(year)
    else:
        check_prices(year)


def end(year):
    if year.random.random() < 0.8:
        is_called_off = year.is_change and year.random.random() < 0.5
        if not is_called_off:
            do(year, sale.finish_all_steps)
        do(year, ending.close_project, ending.try_change_after_closing)
        invariants.change_starts_from_installed_hardware(year)
        if is_called_off:
            do(year, ending.call_off_work)
        else:
            do(year, ending.confirm_work if year.is_change else ending.reopen_project)
            do(year, ending.go_live)
    else:
        do(year, ending.go_live)
    do(year, ending.plan_next_change)
    invariants.change_starts_from_installed_hardware(year)


@pytest.mark.slow
@pytest.mark.usefixtures("stub_proposal_pdf")
@pytest.mark.parametrize("seed", [seed for seed in YEARS if seed % 2])
def test_order_and_prices_survive_details_for_a_year(seed, team, alice, clock, record_property):
    kind = KINDS[seed // 2 % len(KINDS)]
    year = OrderYear(kind(team, alice), alice, Random(seed), clock)  # noqa: S311
    year.log(f"The project is {kind.__name__}, and the client wants option {year.letter}")
    year.expect(ACTIONS)

    for stage in (sell, wait_for_delivery, work_late, end):
        stage(year)

    record_property(PROPERTY, dict(year.finished))
