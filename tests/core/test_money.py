import pytest

from planner.engine.core.text.money import currency_in, read_cents


@pytest.mark.parametrize("text", ["0.505", "15,480.505", "9,999,999,999.991"])
def test_fraction_of_a_cent_is_refused_at_any_size(text):
    with pytest.raises(ValueError, match="two decimal places"):
        read_cents(text)


@pytest.mark.parametrize(
    ("text", "cents"), [("9,999,999,999.97", 999_999_999_997), ("1548.1000000000001", 154_810)]
)
def test_floating_point_error_is_not_a_fraction_of_a_cent(text, cents):
    assert read_cents(text) == cents


@pytest.mark.parametrize(
    ("text", "currency", "cents"),
    [
        ("R168 000", "ZAR", 16_800_000),
        ("R 8 410,50", "ZAR", 841_050),
        ("\u20b91,23,456", "INR", 12_345_600),
        ("Rs. 500", "INR", 50_000),
        ("12 500,00 z\u0142", "PLN", 1_250_000),
        ("1.200 kr.", "DKK", 120_000),
        ("kr 1 200,-", "NOK", 120_000),
        ("RM1,200.50", "MYR", 120_050),
        ("Fr. 1'200", "CHF", 120_000),
        ("EUR1234", "EUR", 123_400),
        ("1234CHF", "CHF", 123_400),
    ],
)
def test_usual_sign_of_a_currency_is_read(text, currency, cents):
    assert (read_cents(text), currency_in(text, currency)) == (cents, currency)
    assert currency_in(text, "GBP") not in ("", "GBP")


@pytest.mark.parametrize(
    ("text", "part"),
    [("SRV123", "SRV"), ("12 each", "each"), ("R$ 100", "R"), ("\u00a5 90", "\u00a5")],
)
def test_unreadable_part_of_an_amount_is_quoted(text, part):
    with pytest.raises(ValueError, match=f"\u201c{part}\u201d"):
        read_cents(text)


@pytest.mark.parametrize(
    "text",
    ["\u200f15,480.50\u00a0\u200f\u20aa", "\u200e15,480.50", "\u206615,480.50\u2069 \u061cSAR"],
)
def test_direction_marks_are_ignored(text):
    assert read_cents(text) == 1_548_050
