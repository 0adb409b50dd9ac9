import json

import pytest

from planner.offers import offer_json
from planner.offers.offer_json import InvalidOfferError
from tests.support.any_plan import for_any
from tests.support.offers import offers

FORMAT = {"format": "cluster-offer/1"}
LINE = {"group": "hardware", "name": "Server", "unit_price_cents": 100, "quantity": {"A": 1}}


def errors(**content):
    with pytest.raises(InvalidOfferError) as error:
        offer_json.loads(json.dumps({**FORMAT, **content}))
    return [str(each) for each in error.value.errors]


@for_any(offers(), few=25, many=1000)
def test_any_offer_round_trips_through_json(offer):
    text = offer_json.dumps(offer)

    assert offer_json.loads(text) == offer
    assert offer_json.dumps(offer_json.loads(text)) == text


def test_empty_offer_loads_with_single_option_and_no_prices():
    offer = offer_json.loads(json.dumps(FORMAT))

    assert (offer.keys, offer.best) == (("A",), "A")
    assert offer.prices is None


def test_whole_numbers_are_written_without_a_fraction():
    text = offer_json.dumps(offer_json.loads(json.dumps({**FORMAT, "vat_percent": 19.0})))

    assert '"vat_percent": 19,' in text


@pytest.mark.parametrize(
    ("content", "expected"),
    [
        ({"pices": []}, "pices: is no field of an offer: did you mean prices?"),
        ({"xyzzy": 1}, "xyzzy: is no field of an offer: remove it"),
        ({"currency": "eur"}, "currency: has to be three capital letters such as EUR"),
        ({"offered_on": "31.1.2026"}, "offered_on: is not a date such as 2026-01-31"),
        (
            {"prices": [{**LINE, "unit_price_cents": 1.5}]},
            "prices[0].unit_price_cents: has to be in whole cents: write 15,480.50 as 1548050",
        ),
        ({"prices": [{"group": "hardware"}]}, "prices[0].name: is missing: add it"),
        (
            {"prices": [{**LINE, "quantity": {"B": 1}}]},
            'prices[0].quantity: names the option "B", which is not there: use A',
        ),
        (
            {"prices": [{**LINE, "unit_price_cents": 10**12, "quantity": {"A": 2}}]},
            "prices[0].quantity: makes more than ten billion: prices are in cents",
        ),
        ({"recommended": "C"}, 'recommended: names the option "C", which is not there: use A'),
        (
            {"options": [{"key": key} for key in "ABCD"]},
            "options: are more than 3: remove 1",
        ),
        (
            {"options": [{"key": "A"}, {"key": "A"}]},
            'options: has the key "A" twice: give each option its own',
        ),
        (
            {"offered_on": "2026-02-01", "valid_until": "2026-01-31"},
            "valid_until: is before 2026-02-01, the day of the offer",
        ),
        (
            {"prices": [LINE], "payments": [{"percent": 40, "when": "now"}]},
            "payments: do not make 100% of hardware: ask for 60% more",
        ),
        (
            {"payments": [{"percent": 100, "of": "cables", "when": "now"}]},
            'payments[0].of: says "cables", which is no part of the price: use total, or hardware, '
            "licences and services",
        ),
    ],
)
def test_validation_error_names_field_path_and_hint(content, expected):
    assert errors(**content) == [expected]


def test_unknown_placeholder_is_rejected_with_suggestion():
    (error,) = errors(terms=[{"title": "Price", "text": "Until {valid_untl}."}])

    assert error.startswith("terms[0].text: has the placeholder {valid_untl}, which is not known")
    assert "{valid_until}" in error


@pytest.mark.parametrize("text", ["{{ 7*7 }}", "{{client}}", "{0}", "{two words}", "{% now %}"])
def test_braces_that_are_not_placeholders_are_accepted(text):
    offer_json.loads(json.dumps({**FORMAT, "terms": [{"title": "Price", "text": text}]}))


@pytest.mark.parametrize(
    ("document", "expected"),
    [
        ("", "The file is not JSON: Expecting value at line 1, column 1."),
        ("[]", "The file is JSON, but not an object; an offer is one object."),
        (
            '{"format": "cluster-plan/1"}',
            'format: says "cluster-plan/1"; an offer says "cluster-offer/1".',
        ),
    ],
)
def test_file_that_is_not_offer_json_is_rejected(document, expected):
    with pytest.raises(InvalidOfferError) as error:
        offer_json.loads(document)

    assert str(error.value) == expected
