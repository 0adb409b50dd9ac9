"""Tests what the price table and the order form tell a buyer about the price."""

from dataclasses import replace

from planner.engine.documents.proposal.english.adapters import adapters
from planner.engine.documents.proposal.english.prices import prices
from planner.engine.documents.proposal.english.standard_texts import TEXTS
from planner.engine.documents.proposal.hardware_prices import with_pieces
from planner.engine.documents.proposal.preparation import prepare
from planner.engine.documents.proposal.proposal import Proposal
from planner.engine.offers import offer_json
from planner.engine.offers.prices import total
from planner.engine.offers.schema import Price, Term
from planner.engine.offers.stored_texts import clause_of
from planner.engine.schema import Hba, Nic, Node
from tests.documents.conftest import example
from tests.documents.proposal.texts import INFO, sections, text_of
from tests.support.offers import offer_for

PLANS = {"A": example("iscsi-2node-2025")}
NIC = Nic(name="NIC1", speed_gbps=25, card="Slot 1", port="1")
HBA = Hba(name="HBA1", kind="sas")


def test_server_line_names_its_adapters_only_in_versions_that_were_sent_with_them():
    earlier = with_pieces(offer_for(PLANS), PLANS, TEXTS)
    prepared = prepare(earlier, PLANS, INFO).proposal.offer
    sent = offer_json.loads(offer_json.dumps(prepared))

    new, old = (text_of(*prices(Proposal(each, {}))) for each in (sent, earlier))

    assert new.count("Includes four ") == 1
    assert "Includes" not in old
    assert [each.name for each in sent.prices] == [each.name for each in earlier.prices]


def test_ports_are_counted_only_if_the_count_is_certain():
    node = Node(name="HV01", nics=(NIC,), hbas=(HBA,))
    converged = replace(node, hbas=(replace(HBA, kind="fcoe", card="Slot 1", port="1"),))
    other = replace(node, hbas=(replace(HBA, kind="fibre_channel"),))

    assert adapters([node]).endswith("network port and one SAS port")
    assert adapters([converged]) == "network adapters and storage adapters"
    assert adapters([node, other]) == "network adapters and storage adapters"
    assert adapters([Node(name="HV01")]) == ""


def test_discount_follows_the_amount_that_it_applies_to():
    before = total(offer_for(PLANS), "A") // 100

    text = text_of(*sections(PLANS, discount_percent=10)["Pricing"])

    assert f"Subtotal before discount {before:,}" in text.partition("Discount (10%)")[0]
    assert "before discount" not in text_of(*sections(PLANS)["Pricing"])


def test_order_form_mentions_a_separate_agreement_only_if_the_terms_do():
    line = Price(group="yearly", name="Care", unit_price_cents=900, quantity={"A": 1})
    term = Term(title="Care", text="Care is invoiced each year.")

    usual, covered = (
        text_of(*sections(PLANS, prices=(line,), terms=terms)["Order form"])
        for terms in (None, (term,))
    )

    assert "separate agreement" in usual
    assert "separate agreement" not in covered


def test_stored_promise_to_report_a_delay_on_the_same_day_is_reworded():
    (term,) = (each for each in TEXTS.terms if each.title == "Schedule")
    start = term.text.partition(". ")[0]

    stored = f"{start}. If a date changes, we will notify you the same day."

    assert clause_of(stored).value == term.text != stored


def test_only_generated_price_names_are_put_in_reading_order():
    offer = offer_for(PLANS)
    typed = Price(group="services", name="Server Room visit, on site", quantity={"A": 1})

    found = text_of(*prices(Proposal(replace(offer, prices=(*offer.prices, typed)), {})))

    assert "Dell PowerEdge R660 server with 32 cores and " in found
    assert "Server Room visit, on site" in found
