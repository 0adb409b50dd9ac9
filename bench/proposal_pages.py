"""Benchmark of a sent proposal and of a large quote: ``.venv/bin/python -m bench.proposal_pages``.

Prints the median CPU time of the pages that compare a draft with the version that was sent, and of
the review of a quote with the most rows that are allowed. It then compares Prices and the preview
for 40 and 400 custom lines that have a cost.
"""

from __future__ import annotations

from dataclasses import replace
from functools import partial
from itertools import count

from bench.many_plans import measure_median_ms
from bench.memory import in_memory
from bench.plans import plan_of
from planner.offers.margin import cost_key
from planner.offers.schema import Price

QUOTE_ROWS = 500
LINE_COUNTS = (40, 400)


def large_quote() -> str:
    rows = ["Part\tDescription\tQty\tList price\tDiscount\tNet price\tTotal"]
    for number in range(1, QUOTE_ROWS):
        quantity, net = number % 12 + 1, 100 + number * 7.31
        amounts = f"{net / 0.8:,.2f}\t20%\t{net:,.2f}\t{net * quantity:,.2f}"
        rows.append(f"PN-{number}\tComponent {number} for the server\t{quantity}\t{amounts}")
    return "\n".join(rows)


def custom_lines(line_count: int) -> list[Price]:
    return [
        Price(group="hardware", name=f"Part {number}", quantity={"A": 2}, unit_price_cents=6000)
        for number in range(line_count)
    ]


def main() -> None:
    team, user = in_memory()
    from django.conf import settings
    from django.test import Client, override_settings

    from planner.models import Membership, Project
    from planner.services.offers.options import first_option
    from planner.services.offers.storing import create_offer, current_offer, read_offer, save_offer
    from planner.services.plans.saving import create_plan
    from planner.web.proposal.cost_sheets import save_costs
    from tests.support.offers import offer_for
    from tests.support.projects import release

    plain = {"BACKEND": "django.contrib.staticfiles.storage.StaticFilesStorage"}
    override_settings(STORAGES={**settings.STORAGES, "staticfiles": plain}).enable()
    Membership.objects.create(team=team, user=user, role="owner")
    plan = plan_of(4, 60)
    row = create_plan(team=team, plan=plan, by=user)
    create_offer(row=row, offer=offer_for({"A": plan}, options=(first_option(row),)), by=user)
    release(row, user)
    web = Client(headers={"Host": "localhost"})
    web.force_login(user)
    discounts = count(100)

    def view(path: str, text: str = "") -> None:
        page = web.post(path, {"text": text}) if text else web.get(path)
        if page.status_code != 200:
            raise SystemExit(f"{path} answered with status {page.status_code}.")

    def edit() -> None:
        stored = current_offer(row)
        assert stored is not None
        offer = replace(read_offer(stored), discount_percent=None, discount_cents=next(discounts))
        save_offer(stored=stored, offer=offer, version=stored.version, by=user)

    def view_overview_first() -> None:
        Project.objects.update(waiting_on=None, offer_value=None)  # as an edit does
        view(f"/plans/{row.code}/")

    edit()
    quote = large_quote()
    tasks = {
        "Overview, first view after an edit": view_overview_first,
        "Plans, repeated view": lambda: view("/plans/"),
        f"Quote of {QUOTE_ROWS} rows": lambda: view(f"/plans/{row.code}/proposal/quote/", quote),
    }
    for name, task in tasks.items():
        print(f"{name:36} {measure_median_ms(task):7.1f} ms")

    stored = current_offer(row)
    assert stored is not None
    offer = read_offer(stored)
    for name, path in (("Prices", "proposal/"), ("Preview", "proposal/text/")):
        times = []
        for line_count in LINE_COUNTS:
            lines = custom_lines(line_count)
            edited = replace(offer, prices=(*(offer.prices or ()), *lines))
            stored = save_offer(stored=stored, offer=edited, version=stored.version, by=user).stored
            save_costs(stored, dict.fromkeys(map(cost_key, lines), 5000))
            times.append(measure_median_ms(partial(view, f"/plans/{row.code}/{path}")))
        few, many = times
        print(
            f"{name + ', by custom lines':36} {few:7.1f} ms, {many:.1f} ms ({many / few:.1f} times)"
        )


if __name__ == "__main__":
    main()
