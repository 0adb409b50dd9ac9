import pytest

from planner.engine.core.text.formatting import gib_to_tb, sum_text


@pytest.mark.parametrize(
    ("values", "expected"),
    [
        ((), ""),
        ((4000, 500, 4000), "2 x 4,000 + 500"),
        ((6, 5, 4, 3, 2, 1), "6 + 5 + 4 + 3 + 3 for the rest"),
    ],
)
def test_formatted_sum_shows_repeated_values_as_multiplication(values, expected):
    assert sum_text(values) == expected


def test_gib_to_tb_converts_to_decimal_terabytes():
    assert round(gib_to_tb(3576.4), 2) == 3.84
