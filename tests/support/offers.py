"""Test offers: a builder for fully priced offers and a Hypothesis strategy for any offer."""

import datetime
import random
from dataclasses import replace

from hypothesis import strategies as st

from planner.engine.documents.proposal.languages import LANGUAGES
from planner.engine.documents.proposal.proposal import complete_offer
from planner.engine.offers import schema
from planner.engine.offers.placeholders import placeholders_in
from planner.engine.offers.schema import Offer
from tests.documents.pdf.hostile import MARKUP, UNUSUAL

TODAY = datetime.date(2026, 12, 22)
HARDWARE = 1_234_550  # cents
CENTS = {"drive": 90_000, "licences": 592_000}


def offer_for(plans, **changes):
    """Return a fully priced offer for ``plans``, a dict of plans by option letter.

    The only hardware in the offer is that of the plans. ``changes`` overrides fields of the offer.
    """
    options = tuple(schema.Option(key=key, name=f"Way {key}") for key in plans)
    offer = Offer(
        currency="EUR",
        vat_percent=19,
        day_rate_cents=124_000,
        provider=schema.Provider(name="Fabrikam IT", contacts=(schema.Contact(name="Marta Lind"),)),
        options=() if list(plans) == ["A"] else options,
    )
    offer = complete_offer(offer, plans, TODAY, LANGUAGES["en"].texts)
    prices = tuple(
        replace(each, unit_price_cents=CENTS.get(each.piece.kind, HARDWARE))
        for each in offer.prices
    )
    phases = tuple(replace(each, days=dict.fromkeys(plans, 2.5)) for each in offer.phases)
    return replace(offer, prices=prices, phases=phases, **changes)


def _scribble(chance):
    """Return a short random string that contains no Unicode surrogates."""
    codes = (chance.choice((0x7F, 0x2FF, 0xD7FF)) for _ in range(chance.randint(1, 12)))
    return "".join(chr(chance.randint(1, maximum)) for maximum in codes)


# Texts are drawn from a fixed list, because Hypothesis takes much longer to generate them.
SCRIBBLES = [_scribble(random.Random(seed)) for seed in range(200)]  # noqa: S311 - no secret
words = st.sampled_from([t for t in (*MARKUP, *UNUSUAL, *SCRIBBLES) if not placeholders_in(t)])
maybe = st.none() | words
few = {"max_size": 2}
dates = st.dates(datetime.date(2026, 1, 1), datetime.date(2027, 12, 31)).map(str)
numbers = st.integers(0, 4000).map(lambda quarters: quarters / 4)
money = st.integers(0, 10**8)


def _tuples(each, **sizes):
    return st.lists(each, **{**few, **sizes}).map(tuple)


def _parts(kind, **fields):
    return _tuples(st.builds(kind, **fields))


@st.composite
def offers(draw):
    """Draw an offer with one to three options and payments that add up to 100%."""
    keys = draw(st.sampled_from(["A", "AB", "ABC"]))
    amounts = st.dictionaries(st.sampled_from(keys), numbers)
    first = draw(st.integers(0, 100))
    shares = (first, 100 - first)
    return Offer(
        reference=draw(maybe),
        title=draw(maybe),
        subtitle=draw(maybe),
        offered_on="2026-01-01",
        valid_until=draw(dates),
        start_on=draw(st.none() | dates),
        currency=draw(st.sampled_from([None, "EUR", "CHF"])),
        vat_percent=draw(st.sampled_from([None, 0, 8.1, 19])),
        recommended=draw(st.sampled_from([None, *keys])),
        provider=draw(
            st.builds(
                schema.Provider,
                name=maybe,
                address=maybe,
                registration=maybe,
                contacts=_parts(schema.Contact, name=words, role=maybe, email=maybe, phone=maybe),
            )
        ),
        client=draw(st.builds(schema.Buyer, signatory=maybe, role=maybe, address=maybe)),
        situation=draw(
            st.none()
            | st.builds(
                schema.Situation,
                text=_tuples(words),
                windows_server=maybe,
                support_ends_on=st.none() | dates,
                stops=st.none() | st.integers(0, 5),
                stopped_hours=st.none() | numbers,
                cost_per_hour=st.none() | numbers,
            )
        ),
        goals=draw(st.none() | _parts(schema.Goal, goal=words, proof=maybe)),
        options=tuple(
            schema.Option(key=key, name=draw(maybe), suits=draw(maybe), plan=draw(words))
            for key in keys
        ),
        prices=draw(
            _parts(
                schema.Price,
                group=st.sampled_from(["hardware", "licences", "services", "yearly"]),
                name=words,
                unit=maybe,
                unit_price_cents=money,
                quantity=amounts,
                optional=st.booleans(),
            )
        ),
        day_rate_cents=draw(money),
        phases=draw(
            _parts(
                schema.Phase,
                name=words,
                weeks=numbers.map(lambda n: n / 100),
                days=amounts,
                result=maybe,
            )
        ),
        payments=tuple(schema.Payment(percent=each, when=draw(words)) for each in shares),
        duties=draw(
            st.none() | st.builds(schema.Duties, provider=_tuples(words), client=_tuples(words))
        ),
        assumptions=draw(st.none() | _tuples(words)),
        exclusions=draw(st.none() | _tuples(words)),
        questions=draw(
            st.none()
            | _parts(schema.Question, question=words, who=maybe, by=st.none() | dates, effect=maybe)
        ),
        payment_days=draw(st.sampled_from([None, 0, 30])),
        hardware_support_years=draw(st.sampled_from([None, 0, 5])),
        liability=draw(maybe),
        terms=draw(st.none() | _parts(schema.Term, title=words, text=words)),
    )
