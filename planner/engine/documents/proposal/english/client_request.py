"""The first page's answer to the client's request, and the remarks on what the design misses."""

from collections.abc import Collection, Iterator, Mapping

from planner.engine.core.grouping import by_key
from planner.engine.core.text.formatting import and_list, number, pluralize
from planner.engine.documents.content.blocks import Text
from planner.engine.documents.deal.covers import listed_kind
from planner.engine.documents.deal.sold_goods import sold_kinds
from planner.engine.documents.proposal.english.concerns import CONCERNS, REPLIES
from planner.engine.documents.proposal.english.migration import cost_result, savings
from planner.engine.documents.proposal.english.scope import for_options
from planner.engine.documents.proposal.english.words import (
    excluding,
    money,
    options_named,
    sentence,
)
from planner.engine.documents.proposal.proposal import Proposal
from planner.engine.documents.rack_space import RackNeed, rack_need
from planner.engine.offers.client_request import ClientRequest
from planner.engine.offers.lease import monthly_payment, term_total
from planner.engine.offers.prices import annual_total
from planner.engine.offers.schema import Offer

TITLE = "What you asked for"


def request_answer(proposal: Proposal, left_out: Collection[str]) -> Text | None:
    request = proposal.offer.request
    if request is None:
        return None
    sentences = [*_budget(proposal, request), *_lease(proposal, request)]
    if not proposal.is_assessment:
        sentences[:0] = _concern(proposal, request, left_out), _rack(proposal, request)
    text = " ".join(filter(None, sentences))
    return Text(text, calculated="amounts") if text else None


def answer_blocks(proposal: Proposal, left_out: Collection[str]) -> tuple[Text, ...]:
    answer = request_answer(proposal, left_out)
    return (Text(TITLE, "heading"), answer) if answer else ()


def other_cost_result(proposal: Proposal, left_out: Collection[str]) -> str:
    """Return the result of the comparison with VMware, unless it is the answer to the request."""
    request = proposal.offer.request
    return "" if request and request.concern == "license_cost" else cost_result(proposal, left_out)


def _concern(proposal: Proposal, request: ClientRequest, left_out: Collection[str]) -> str:
    if request.concern == "license_cost":
        return cost_result(proposal, left_out)
    if reply := REPLIES.get(request.concern):
        texts = {key: reply(facts, proposal.offer).text for key, facts in proposal.facts.items()}
        return _of_best(proposal, texts)
    return ""


def _of_best(proposal: Proposal, texts: Mapping[str, str]) -> str:
    """Return the recommended option's text, and say so unless it is true of all options."""
    text = texts[proposal.offer.best]
    keys = [key for key in texts if texts[key] == text]
    if not text or len(keys) == len(texts):
        return text
    return f"{sentence(options_named(keys))}: {text}"


def _rack(proposal: Proposal, request: ClientRequest) -> str:
    texts = {}
    for key, need in _rack_needs(proposal).items():
        parts = []
        for needed, free, unit, _ in _rack_figures(need, request):
            if needed and needed <= free:
                parts.append(f"{number(needed)} of your {number(free)} {unit}")
            elif needed:
                parts.append(f"{number(needed)} {unit} (you have {number(free)})")
        subject = "The new equipment"
        if others := _other_hardware(proposal.offer, key):
            subject = f"Apart from {others}, the new equipment"
        texts[key] = f"{subject} needs {', and '.join(parts)}." if parts else ""
    return _of_best(proposal, texts)


def _other_hardware(offer: Offer, key: str) -> str:
    """Name the offer's own hardware, whose size no plan records."""
    lines = (line for line in offer.prices or () if line.group == "hardware" and not line.piece)
    own = (line for line in lines if line.quantity.get(key) and not line.optional)
    kinds = (None, "domain_controller")
    names = [f"“{line.name}”" for line in own if not line.counts and listed_kind(line) in kinds]
    return and_list(names) if len(names) < 3 else f"{names[0]} and other items"


def _rack_needs(proposal: Proposal) -> dict[str, RackNeed]:
    offer = proposal.offer
    return {key: rack_need(plan, sold_kinds(offer, key)) for key, plan in proposal.plans.items()}


def _rack_figures(
    need: RackNeed, request: ClientRequest
) -> Iterator[tuple[float | None, float, str, str]]:
    """Yield what is needed and what is free, with the unit and the devices' field for it."""
    if request.rack_units is not None:
        yield need.units, request.rack_units, "rack units", "height"
    if request.power_watts is not None:
        yield need.watts, request.power_watts, "W", "power"


def _totals(proposal: Proposal) -> dict[str, int]:
    return {key: cents for key, cents in proposal.totals.items() if cents is not None}


def _budget(proposal: Proposal, request: ClientRequest) -> Iterator[str]:
    if request.budget_cents is None:
        return
    offer = proposal.offer
    budget = f"your budget of {money(request.budget_cents, offer.currency)}"
    excesses = (
        (max(0, cents - request.budget_cents), key) for key, cents in _totals(proposal).items()
    )
    for excess, keys in sorted(by_key(excesses).items()):
        subject = "The price is"
        if len(offer.keys) > 1:
            subject = f"{sentence(options_named(keys))} {'are' if len(keys) > 1 else 'is'}"
        relation = f"{money(excess, offer.currency)} above" if excess else "within"
        yield f"{subject} {relation} {budget}."
        budget = "it"


def _lease(proposal: Proposal, request: ClientRequest) -> Iterator[str]:
    offer, months, rate = proposal.offer, request.term_months, request.lease_rate
    if months is None or len(_totals(proposal)) < len(offer.keys):
        return
    term = pluralize(months, "month")
    if rate:
        payments = {key: monthly_payment(offer, key, rate) for key in offer.keys}
        yield (
            f"As a lease, this is {_amounts(proposal, payments, ' a month')} for {term}, subject "
            "to the lessor's approval."
        )
    totals = {key: term_total(offer, key, months, rate) for key in offer.keys}
    if None in totals.values():
        return
    text = "the term totals" if rate else f"the cost over {term} is"
    if any(annual_total(offer, key) for key in offer.keys):
        text = f"with recurring costs, {text}"
    text = sentence(f"{text} {_amounts(proposal, totals)}")
    yield f"{excluding(offer, text, ',')}."


def _amounts(proposal: Proposal, cents_by_key: Mapping[str, int | None], period: str = "") -> str:
    amounts = []
    for key, cents in cents_by_key.items():
        option = f" (option {key})" if len(cents_by_key) > 1 else ""
        amounts.append(f"{money(cents, proposal.offer.currency)}{period}{option}")
    return " or ".join(amounts)


def request_remarks(
    request: ClientRequest | None, proposal: Proposal, left_out: Collection[str] = ()
) -> Iterator[str]:
    """Check every option. ``request`` is the draft's, which also has an unstated budget."""
    if request is None:
        return
    misses = list(_missed_budgets(proposal, request))
    if not proposal.is_assessment:
        misses[:0] = *_missed_concerns(proposal, request), *_missed_racks(proposal, request)
        yield from _missed_savings(proposal, request, left_out)
    for miss, keys in by_key(misses).items():
        yield for_options(miss, keys, proposal.offer)
    if request.lease_rate and not request.term_months:
        yield "The proposal omits the lease until you enter its term"


def _missed_concerns(proposal: Proposal, request: ClientRequest) -> Iterator[tuple[str, str]]:
    if request.concern and (reply := REPLIES.get(request.concern)):
        for key, facts in proposal.facts.items():
            if miss := reply(facts, proposal.offer).miss:
                yield f"The client's main concern is {CONCERNS[request.concern]}, but {miss}", key


def _missed_savings(
    proposal: Proposal, request: ClientRequest, left_out: Collection[str]
) -> Iterator[str]:
    if request.concern != "license_cost":
        return
    concern = f"The client's main concern is {CONCERNS[request.concern]}"
    if not cost_result(proposal, left_out):
        yield f"{concern}, but the proposal has no comparison with a VMware renewal"
    elif savings(proposal.offer) <= 0:
        yield f"{concern}, but the comparison shows no saving"


def _missed_racks(proposal: Proposal, request: ClientRequest) -> Iterator[tuple[str, str]]:
    for key, need in _rack_needs(proposal).items():
        for needed, free, unit, field in _rack_figures(need, request):
            limit = f"the client's {number(free)} {unit}"
            if needed is None:
                yield f"Enter the {field} of every new device to compare it with {limit}", key
            elif needed > free:
                yield f"The new equipment needs {number(needed)} {unit}, more than {limit}", key


def _missed_budgets(proposal: Proposal, request: ClientRequest) -> Iterator[tuple[str, str]]:
    for key, cents in _totals(proposal).items():
        if request.budget_cents is not None and cents > request.budget_cents:
            excess = money(cents - request.budget_cents, proposal.offer.currency)
            yield f"The price is {excess} above the client's budget", key
