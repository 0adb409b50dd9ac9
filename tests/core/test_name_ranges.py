import time

import pytest

from planner.engine.core.text.name_ranges import name_ranges, natural_sorted


@pytest.mark.parametrize(
    ("names", "expected"),
    [
        ([], ()),
        (["HV01"], ("HV01",)),
        (["HV01", "HV02"], ("HV01, HV02",)),
        (["HV01", "HV02", "HV03"], ("HV01 to HV03",)),
        (["HV01", "HV03", "HV04", "HV05"], ("HV01", "HV03 to HV05")),
        (["Eth1/9", "Eth1/10", "Eth1/11"], ("Eth1/9 to Eth1/11",)),
        (["HV09", "HV010", "HV011"], ("HV09", "HV010, HV011")),
        (["A1", "B2", "C3"], ("A1", "B2", "C3")),
        (["one", "two"], ("one", "two")),
        (["10.0.0.1", "10.0.0.2", "10.0.0.3"], ("10.0.0.1 to 10.0.0.3",)),
        (["a1-x", "a2-x", "a3-y"], ("a1-x, a2-x", "a3-y")),
        (["HV01", "HV01", "HV02", "HV03"], ("HV01 to HV03",)),
    ],
)
def test_consecutive_names_are_collapsed_into_ranges(names, expected):
    assert name_ranges(names) == expected


def test_natural_sort_orders_numbers_in_names_numerically():
    names = ["1/10", "1/2", "Gi2", "Gi10", "gi1", "1/2", "x"]

    assert natural_sorted(names) == ["1/2", "1/10", "gi1", "Gi2", "Gi10", "x"]


def test_long_name_is_split_in_linear_time():
    names = [f"{'x' * 10_000}-{number}" for number in (1, 2, 3)]
    started = time.process_time()

    assert name_ranges(names) == (f"{names[0]} to {names[2]}",)
    assert time.process_time() - started < 0.1
