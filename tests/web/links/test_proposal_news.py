"""A client who read an earlier version learns of every change to what they would sign."""

from dataclasses import replace

import pytest

from planner.engine.documents.proposal.proposal import Proposal
from planner.engine.offers.schema import Duties, Goal, Offer, Payment, Phase, Price, Question, Term
from planner.web.links.proposal_news import proposal_news

CARE = Price(group="yearly", name="Care plan", unit_price_cents=90_000, quantity={"A": 1})
OFFER = Offer(currency="EUR", day_rate_cents=0, prices=(CARE,), exclusions=("Racks", "Training"))


def news(old, new):
    return proposal_news(Proposal(old, {}), Proposal(new, {}))


@pytest.mark.parametrize(
    ("field", "value", "expected"),
    [
        ("exclusions", ("Racks", "Training", "Weekend work"), "Weekend work"),
        ("assumptions", ("The room is cooled.",), "The room is cooled"),
        ("duties", Duties(client=("Labels the cables",)), "Labels the cables"),
        ("duties", Duties(provider=("Labels the cables",)), "Labels the cables"),
        ("goals", (Goal(goal="Faster backups"),), "Faster backups"),
        ("questions", (Question(question="Which rack?"),), "Which rack?"),
        ("terms", (Term(title="Travel", text="At cost."),), "At cost"),
        ("phases", (Phase(name="Workshop"),), "Workshop"),
        ("prices", (replace(CARE, unit_price_cents=120_000),), "1,200"),
        ("prices", (replace(CARE, optional=True),), "optional"),
        ("payments", (Payment(percent=100, when="On order"),), "payment"),
        ("payment_days", 7, "payment"),
        ("liability", "Limited to the price.", "liability"),
        ("support", "Weekdays only.", "support"),
        ("governing_law", "Irish law", "governing law"),
        ("hardware_support_years", 3, "hardware support"),
        ("vat_percent", 20, "tax"),
    ],
)
def test_addition_and_removal_are_both_listed(field, value, expected):
    edited = replace(OFFER, **{field: value})
    for texts in (news(OFFER, edited), news(edited, OFFER)):
        assert expected in " ".join(texts)
        assert "Racks" not in " ".join(texts)


def test_changed_annual_price_is_not_called_unchanged():
    edited = replace(OFFER, prices=(replace(CARE, unit_price_cents=1),))
    assert "prices have not changed" not in " ".join(news(OFFER, edited))


def test_another_order_is_no_change():
    assert news(OFFER, replace(OFFER, exclusions=("Training", "Racks"))) == news(OFFER, OFFER)
