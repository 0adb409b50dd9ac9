import json

import pytest

from planner.engine.offers import offer_json
from planner.engine.offers.offer_json import InvalidOfferError
from planner.engine.offers.schema import Migration, MoveCost
from planner.engine.offers.stored_texts import without_former_costs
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
        ({"pices": []}, "pices: is not a valid field in an offer file. Did you mean “prices”?"),
        ({"xyzzy": 1}, "xyzzy: is not a valid field in an offer file. Remove it"),
        ({"currency": "eur"}, "currency: must be three uppercase letters, such as EUR"),
        (
            {"offered_on": "31.1.2026"},
            "offered_on: must be a date in YYYY-MM-DD format, such as 2026-01-31",
        ),
        (
            {"prices": [{**LINE, "unit_price_cents": 1.5}]},
            (
                "prices[0].unit_price_cents: must be a whole number of cents. For example, enter "
                "15,480.50 as 1548050"
            ),
        ),
        ({"prices": [{"group": "hardware"}]}, "prices[0].name: is required. Add this field"),
        (
            {"prices": [{**LINE, "quantity": {"B": 1}}]},
            "prices[0].quantity: refers to option “B”, which does not exist. Use A",
        ),
        (
            {"prices": [{**LINE, "unit_price_cents": 10**12, "quantity": {"A": 2}}]},
            (
                "prices[0].quantity: results in a total of more than ten billion. Check the "
                "quantity and the price, which is in cents"
            ),
        ),
        ({"recommended": "C"}, "recommended: refers to option “C”, which does not exist. Use A"),
        (
            {"options": [{"key": key} for key in "ABCD"]},
            "options: cannot contain more than 3 options. Remove 1 of them",
        ),
        (
            {"options": [{"key": "A"}, {"key": "A"}]},
            "options: contains the key “A” more than once. Give each option a unique key",
        ),
        (
            {"offered_on": "2026-02-01", "valid_until": "2026-01-31"},
            "valid_until: must not be earlier than the proposal date (2026-02-01)",
        ),
        (
            {"prices": [LINE], "payments": [{"percent": 40, "when": "now"}]},
            (
                "payments: must add up to 100% of the price for hardware. Increase the "
                "percentages by 60 in total"
            ),
        ),
        (
            {"payments": [{"percent": 100, "of": "cables", "when": "now"}]},
            (
                "payments[0].of: is “cables”, which is not a price category. Use “total”, or one "
                "or more of “hardware”, “licenses” and “services”"
            ),
        ),
    ],
)
def test_validation_error_names_field_path_and_hint(content, expected):
    assert errors(**content) == [expected]


def test_unknown_placeholder_is_rejected_with_suggestion():
    (error,) = errors(terms=[{"title": "Price", "text": "Until {valid_untl}."}])

    assert error.startswith(
        "terms[0].text: contains the unknown placeholder {valid_untl}. Use one of the following"
    )
    assert "{valid_until}" in error


@pytest.mark.parametrize("text", ["{{ 7*7 }}", "{{client}}", "{0}", "{two words}", "{% now %}"])
def test_braces_that_are_not_placeholders_are_accepted(text):
    offer_json.loads(json.dumps({**FORMAT, "terms": [{"title": "Price", "text": text}]}))


@pytest.mark.parametrize(
    ("document", "expected"),
    [
        ("", "The file is not valid JSON: Expecting value at line 1, column 1."),
        ("[]", "The file is valid JSON, but an offer file must be a single JSON object."),
        (
            '{"format": "cluster-plan/1"}',
            "format: must be “cluster-offer/1” for an offer file, but is “cluster-plan/1”.",
        ),
    ],
)
def test_file_that_is_not_offer_json_is_rejected(document, expected):
    with pytest.raises(InvalidOfferError) as error:
        offer_json.loads(document)

    assert str(error.value) == expected


@pytest.mark.parametrize(("server_cents", "replaces_hosts"), [(500, True), (0, False)])
def test_former_cost_of_new_servers_for_staying_means_replaced_hosts(server_cents, replaces_hosts):
    renewal = MoveCost(item="VMware", amounts_cents=(300, 0))
    servers = MoveCost(item="Servers", amounts_cents=(server_cents, 900))

    migration = without_former_costs(Migration(years=(3,), costs=(renewal, servers)))

    assert (migration.costs, migration.replaces_hosts) == ((renewal,), replaces_hosts)
