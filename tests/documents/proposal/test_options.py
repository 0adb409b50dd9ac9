"""Tests for how a proposal presents several options."""

from dataclasses import replace

from planner.engine.documents.content.blocks import Callout, KeyFigures, Table
from planner.engine.documents.proposal.english.comparison import FAILURES
from planner.engine.documents.proposal.english.words import money, sentence
from planner.engine.offers.options import without_options
from planner.engine.offers.prices import total
from planner.engine.offers.schema import Offer, Option
from tests.documents.proposal.jobs import with_memory
from tests.documents.proposal.terms import TWO, line, prepared
from tests.documents.proposal.texts import sections, sixty_vms, text_of
from tests.support.offers import offer_for


def compared(plans):
    """Return the cells of the differences and of the common features, by row label."""
    tables = [each for each in sections(plans)["Comparison of options"] if isinstance(each, Table)][
        :2
    ]
    return [{row[0].text: [*map(text_of, row[1:])] for row in each.rows} for each in tables]


def test_first_page_has_the_reason_and_lists_the_options_in_order():
    a, b = (total(offer_for(TWO), key) for key in TWO)

    first = sections(TWO, recommended="B")[""]

    advice, figures = (each for each in first if isinstance(each, Callout | KeyFigures))
    assert money(b - a, "EUR") in text_of(advice)
    assert [text_of(e) for e, _ in figures.items[:2]] == [
        money(e, "EUR", exact=True) for e in (a, b)
    ]


def test_comparison_shows_equal_facts_only_once():
    different, common = compared(TWO)

    assert [label for label, (a, b) in different.items() if a == b] == []
    assert sentence(FAILURES["storage"]) in different
    assert sentence(FAILURES["server"]) in common


def test_less_protection_shows_in_the_table_even_if_only_the_number_of_vms_differs():
    plans = {"A": with_memory(sixty_vms(), 448), "B": with_memory(sixty_vms(), 384)}

    better, worse = compared(plans)[0][sentence(FAILURES["maintenance"])]

    assert FAILURES["maintenance"] in text_of(*sections(plans)[""])
    assert ["option A" in each for each in (better, worse)] == [False, True]


def test_cables_and_azure_are_stated_with_the_totals():
    cables, azure = prepared(TWO).proposal.offer.price_notes

    found = sections(TWO)

    assert ("cables" in cables, "Azure" in azure) == (True, True)
    for title in ("", "Pricing", "Order form"):
        assert f"{cables} {azure}" in text_of(*found[title])


def test_item_costs_extra_until_a_line_prices_it():
    azure, cables = (line(name, keys="AB") for name in ("Azure storage", "DAC, 3 m"))

    priced = prepared(TWO, azure, cables)
    mentioned = prepared(TWO, azure, assumptions=("There is room for the cables.",))

    assert priced.proposal.offer.price_notes is None
    assert "excludes cables" in mentioned.proposal.offer.price_notes[0]


def test_pricing_does_not_present_the_purchase_price_as_a_cost_per_vm():
    plan = sixty_vms()
    fewer = replace(plan, vms=tuple(replace(vm, count=vm.count // 2) for vm in plan.vms))

    assert sections(plan)["Pricing"] == sections(fewer)["Pricing"]


def test_featured_option_is_not_recommended_but_an_older_offer_keeps_its_first():
    def text(**changes):
        return " ".join(text_of(*blocks) for blocks in sections(TWO, **changes).values())

    assert "In option B, we propose" in text(featured="B")
    assert "recommend" not in text(featured="A")
    assert "We recommend option B" in text(featured="A", recommended="B")
    assert "We recommend option A" in text()


def test_removing_the_recommended_option_recommends_no_other():
    offer = Offer(options=tuple(Option(key=key) for key in "ABC"), recommended="B")

    assert without_options(offer, {"B"}).recommended_key is None
    assert without_options(offer, {"C"}).recommended_key == "B"
