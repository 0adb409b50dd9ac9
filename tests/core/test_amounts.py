"""Tests for parsing numbers and sizes with different units and separators."""

import pytest
from hypothesis import given, settings, strategies as st

from planner.engine.core.text.amounts import (
    APOSTROPHES,
    DISKS,
    MEMORY,
    NARROW,
    USUAL,
    AmbiguousError,
    AmountReader,
    decimal_separator,
    unambiguous_text,
)

SETTINGS = settings(max_examples=150)
UNITS = {"KB": 1 / 1024**2, "MiB": 1 / 1024, "Mo": 1 / 1024, "GB": 1, "gib": 1, "T": 1024}


def written(value, thousands, decimal):
    """Format a number with the given separators, for example 1234.5 as ``1'234,5``."""
    text = f"{value:,.12f}".rstrip("0").rstrip(".")
    return text.translate({ord(","): thousands, ord("."): decimal})


NOTATIONS = st.sampled_from(
    [(sign, decimal) for sign in (*NARROW, *APOSTROPHES, " ", "") for decimal in ".,"]
    + [(",", "."), (".", ",")]
)


@SETTINGS
@given(
    st.integers(0, 2**40) | st.integers(0, 2**30).map(lambda eighths: eighths / 8),
    NOTATIONS,
)
def test_number_round_trips_in_every_supported_notation(value, notation):
    thousands, decimal = notation

    assert AmountReader(decimal=decimal).one(written(value, thousands, decimal)) == value


@SETTINGS
@given(st.integers(1, 9999), NOTATIONS, st.sampled_from(sorted(UNITS)), st.sampled_from(["", " "]))
def test_size_with_unit_is_converted_to_gib(number, notation, unit, blank):
    thousands, decimal = notation
    text = f"{written(number, thousands, decimal)}{blank}{unit}"

    assert AmountReader("GiB", decimal=decimal).one(text) == number * UNITS[unit]


@pytest.mark.slow
@SETTINGS
@given(
    st.lists(st.integers(10, 9999), min_size=1, max_size=4),
    st.sampled_from(["; ", ";", "\n", "\r\n", " / ", "/", "+", " + ", ", ", " | ", " & ", " und "]),
    st.sampled_from(["", " GB", "GB", " GiB"]),
)
def test_disk_sizes_in_one_cell_are_split_at_any_separator(sizes, between, unit):
    text = between.join(f"{size}{unit}" for size in sizes)

    assert DISKS.several(text) == tuple(sizes)


@SETTINGS
@given(st.floats(0, 2**40).map(lambda value: round(value, 6)))
def test_number_formatted_unambiguously_parses_back_to_same_value(value):
    assert AmountReader().one(unambiguous_text(value)) == value


@pytest.mark.parametrize("text", ["1,500", "1.500", "2,125 GB", "16.384"])
def test_single_separator_before_three_digits_is_ambiguous(text):
    with pytest.raises(AmbiguousError):
        MEMORY.one(text)


def test_ambiguity_error_suggests_unambiguous_alternatives():
    with pytest.raises(
        AmbiguousError,
        match=r"^could mean 2125 GB or 2\.1250 GB\. Enter the value that you intended$",
    ):
        MEMORY.one("2,125 GB")


@pytest.mark.parametrize(
    ("column", "text", "gib"),
    [
        (["1,500", "8.5"], "1,500", 1500),
        (["1,500", "8,5"], "1,500", 1.5),
        (["1.500", "1.234.567"], "1.500", 1500),
        (["1,500", "1'234.50"], "1,500", 1500),
    ],
)
def test_decimal_separator_is_inferred_from_other_column_values(column, text, gib):
    assert AmountReader("GiB", decimal=decimal_separator(column)).one(text) == gib


def test_conflicting_column_values_give_no_decimal_separator():
    assert decimal_separator(["8,5", "8.5"]) == ""


@pytest.mark.parametrize(
    ("reader", "text", "value"),
    [
        (AmountReader("W", integer=True), "1,400", 1400),
        (AmountReader("W", integer=True), "1.4 kW", 1400),
        (AmountReader(integer=True, maximum=2048), "4.000", 4),
        (AmountReader(), "4 vCPU", 4),
        (AmountReader("GiB", header_unit="MB"), "8,192", 8),
        (AmountReader("Gbit/s", header_unit="Mbit/s"), "10.000", 10),
        (AmountReader("Gbit/s"), "25 GbE", 25),
        (AmountReader("GiB", header_unit="bytes"), "8589934592", 8),
        (AmountReader("GiB", header_unit="bytes"), "8,589934592E+09", 8),
    ],
)
def test_amount_parser_converts_units_and_uses_field_limits_to_resolve_ambiguity(
    reader, text, value
):
    assert reader.one(text) == value


@pytest.mark.parametrize(
    ("text", "message"),
    [
        ("lots", "must be a number that is 0 or greater, such as 1024 or 1.5"),
        ("-8", "must be a number that is 0 or greater, such as 1024 or 1.5"),
        ("1.2.3", "must be a number that is 0 or greater, such as 1024 or 1.5"),
        ("8 GHz", "must be in GiB, not GHz"),
        ("100000", "must not exceed 65,536 GiB"),
    ],
)
def test_invalid_disk_size_is_rejected_with_reason(text, message):
    with pytest.raises(ValueError, match=f"^{message}$"):
        DISKS.one(text)


@pytest.mark.parametrize(
    ("text", "sizes"),
    [
        ("2 x 100 GB", (100, 100)),
        ("C: 60 GB, D: 1 TB", (60, 1024)),
        ("60 GB 100 GB", (60, 100)),
        ("60GB,100GB", (60, 100)),
        ("C: 60 GB D: 1 TB", (60, 1024)),
        ("C:60G D:100G", (60, 100)),
        ("c 60 d 100", (60, 100)),
        ("60 GB (C:) 100 GB (D:)", (60, 100)),
        ("Disk 1: 60 GB; Disk 2: 100 GB", (60, 100)),
        ("1x60 2x100", (60, 100, 100)),
        ("100 GB x 2", (100, 100)),
        ("60 x 2", (60, 60)),
        ("System 60 GB, Data 1 TB", (60, 1024)),
        ("60 GB SSD 1 TB HDD", (60, 1024)),
        ("Hard disk 1 60 GB", (60,)),
        ("(C:) 60 (D:) 100", (60, 100)),
        ("1 500", (1500,)),
        ("2\u202f000", (2000,)),
        ("", ()),
    ],
)
def test_free_form_disk_lists_are_parsed_into_sizes(text, sizes):
    assert DISKS.several(text) == sizes


@pytest.mark.parametrize(
    ("text", "likely"), [("60 100", (60, 100)), ("1,500", (1500,)), ("60,100", None)]
)
def test_error_for_ambiguous_disk_sizes_names_likely_interpretation_if_there_is_one(text, likely):
    with pytest.raises(AmbiguousError) as asked:
        DISKS.several(text)

    assert asked.value.likely == likely


@pytest.mark.parametrize("text", ["2 disks: 60, 100", "TB 2", "160 (60+100)", "60-100"])
def test_disk_text_with_numbers_that_may_not_be_sizes_is_rejected(text):
    with pytest.raises(ValueError, match=r"must be a number|must be in "):
        DISKS.several(text)


def test_disk_cell_100_comma_200_is_ambiguous_in_column_that_uses_decimal_commas():
    with pytest.raises(AmbiguousError, match=r"could mean 100\.2 or 100; 200"):
        DISKS.fit_to_column(["80,5"], several=True).several("100,200")


@pytest.mark.parametrize(
    ("cells", "sizes"),
    [
        (["60, 100", "100,200"], [(60, 100), None]),
        (["2x100", "C: 60 D: 80"], [(100, 100), (60, 80)]),
        (["40960 + 102400", "61440"], [(40, 100), (60,)]),
    ],
)
def test_multi_disk_cells_do_not_distort_inferred_column_unit(cells, sizes):
    reader = DISKS.fit_to_column(cells, several=True)

    for cell, expected in zip(cells, sizes, strict=True):
        if expected:
            assert reader.several(cell) == expected
        else:
            with pytest.raises(AmbiguousError):
                reader.several(cell)


def test_large_unitless_speeds_are_read_as_mbit_or_bit():
    reader = AmountReader("Gbit/s", usual=USUAL["speed_gbps"])

    assert reader.fit_to_column(["1000", "10000"]).one("10000") == 10
    assert reader.fit_to_column(["10000000000"]).one("10000000000") == 10
    assert reader.fit_to_column(["10", "100"]).one("100") == 100


def test_mixing_sizes_with_and_without_unit_is_rejected():
    with pytest.raises(ValueError, match="Add a unit to each"):
        DISKS.several("1 + 2 TB")


@pytest.mark.parametrize(
    ("cells", "sizes"),
    [
        (["8192", "128"], [8, 0.125]),
        (["8", "512"], [8, 512]),
        (["8", "1024", "16"], [8, 1024, 16]),
        (["16,384", "8,192"], [16, 8]),
        (["4294967296"], [4]),
        (["4 GB", "2224 MB"], [4, 2.171875]),
    ],
)
def test_memory_column_unit_is_inferred_from_values(cells, sizes):
    reader = MEMORY.fit_to_column(cells)

    assert [reader.one(cell) for cell in cells] == sizes
