"""The Proposal page after acceptance, which shows the order at its published prices."""

from django.http import HttpResponse
from django.shortcuts import render

from planner.core.grouping import by_key
from planner.documents.proposal.english.prices import GROUPS, line_name, line_quantity
from planner.documents.proposal.english.words import (
    amount,
    discount_amount,
    discount_name,
    has_cents,
    percent,
    quantity,
)
from planner.offers.prices import IN_TOTAL, lines_of, total, vat
from planner.services.acceptance_answers import order_details
from planner.services.offers.accepted import AcceptedOrder
from planner.services.plans.verdicts import settle_verdicts
from planner.services.projects.design_changes import changed_designs
from planner.web.http import PageRequest
from planner.web.proposal.access import OpenedProposal
from planner.web.proposal.price_table import unit_of
from planner.web.proposal.tabs import tab_links


def order_page(request: PageRequest, opened: OpenedProposal, order: AcceptedOrder) -> HttpResponse:
    """Show the accepted option's price lines, whatever has happened to the draft since."""
    offer, key, exact = order.offer, order.key, has_cents(order.offer)
    units = {price.name: unit_of(price) for price in offer.prices or () if price.piece}
    groups = by_key(
        (
            line.group,
            (
                line_name(line),
                quantity(line.quantity(key), units[line.name])
                if line.name in units
                else line_quantity(line, key),
                amount(line.unit_price_cents, exact=exact),
                amount(line.cents(key), exact=exact),
            ),
        )
        for line in lines_of(offer, key)
        if not line.is_optional
    )
    net, tax = total(offer, key), vat(offer, key)
    sums = [("Total excluding VAT", amount(net, exact=exact))]
    if offer.discount_percent:
        sums.insert(0, (discount_name(offer), discount_amount(offer, key, exact=exact)))
    if net is not None and tax is not None:
        sums.append((f"VAT ({percent(offer.vat_percent or 0)})", amount(tax, exact=exact)))
        sums.append(("Total including VAT", amount(net + tax, exact=exact)))
    accepted = opened.row.chosen_option
    settle_verdicts([accepted])
    due = accepted.counts["due"]
    context = {
        "row": opened.option,
        "accepted": accepted,
        "has_questions": order.status.stage == "accepted" and bool(due["proposal"] or due["order"]),
        "is_changed": any(changed_designs([opened.row.project])),
        "editable": opened.editable,
        "tabs": tab_links(opened, "order"),
        "order": order,
        "option": next((option for option in offer.options if option.key == key), None),
        "total": amount(net, exact=exact),
        "groups": [(GROUPS[group], groups[group]) for group in IN_TOTAL if group in groups],
        "sums": sums,
        "annual": groups.get("yearly"),
        "has_optional": any(line.is_optional for line in lines_of(offer, key)),
        "details": order_details(order.reply) if order.reply else (),
    }
    return render(request, "proposal/order.html", context)
