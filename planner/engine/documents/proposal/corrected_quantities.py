"""Tells the consultant which calculated quantities differ from those in an earlier offer."""

from collections import defaultdict
from collections.abc import Iterator, Mapping

from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import number
from planner.engine.documents.proposal.english.words import quantity
from planner.engine.offers.same_product import counted_as_sold
from planner.engine.offers.schema import DESIGN, Offer, Piece, SidePurchase


def corrected_quantities(
    earlier: Offer, current: Offer, plans: Mapping[str, Plan]
) -> Iterator[str]:
    """Yield a phrase such as "Network adapter: 3 instead of 2" for each difference.

    Quantities that a user entered are left out, and so are options that were added since.
    """
    lines = (*(earlier.prices or ()), *(current.prices or ()))
    names = {line.piece: line.name for line in lines if line.piece and line.counts == DESIGN}
    purchases = {
        line.supplies: line.name
        for line in current.prices or ()
        if line.supplies and line.counts == DESIGN
    }
    earlier_days = {phase.name: phase.days for phase in earlier.phases or ()}
    for key in current.keys:
        before = _quantities(earlier, key)
        after = counted_as_sold(plans[key], _quantities(current, key), before)
        # The lines of a new option have no quantities until its prices are first saved.
        amounts = [(name, before[piece], after[piece]) for piece, name in names.items() if before]
        for kind, name in purchases.items():
            if old_count := _supplied(earlier, key, kind):
                amounts.append((name, old_count, _supplied(current, key, kind)))
        option = f" (option {key})" if len(current.keys) > 1 else ""
        for name, old, new in amounts:
            if old != new:
                yield f"{name}{option}: {number(new)} instead of {number(old)}"
        for phase in current.phases or ():
            if phase.follows_plan and key in earlier_days.get(phase.name, ()):
                old = earlier_days[phase.name][key] * current.units_per_day
                new = phase.days.get(key, 0) * current.units_per_day
                if old != new:
                    work = quantity(new, current.work_unit)
                    yield f"{phase.name}{option}: {work} instead of {number(old)}"


def _supplied(offer: Offer, key: str, kind: SidePurchase) -> float:
    lines = (line for line in offer.prices or () if line.supplies == kind and line.counts == DESIGN)
    return sum(line.quantity.get(key, 0) for line in lines)


def _quantities(offer: Offer, key: str) -> defaultdict[Piece, float]:
    quantities: defaultdict[Piece, float] = defaultdict(float)
    for line in offer.prices or ():
        if line.piece and key in line.quantity:
            is_sold = not (line.piece.owned or line.piece.lacks)
            quantities[line.piece] += line.quantity[key] if is_sold else 0
    return quantities
