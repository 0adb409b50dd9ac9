"""Tests of cable labels generated from a team's label pattern."""

import pytest

from planner.engine.analysis.connections.cable_labels import (
    DEFAULT_PATTERN,
    CableEnd,
    InvalidPatternError,
    cable_label,
    check_pattern,
)

HERE, THERE = CableEnd("HV01", "NIC1", "R1", "10"), CableEnd("SW1", "12", "R2", "42")


@pytest.mark.parametrize(
    ("pattern", "expected"),
    [
        (DEFAULT_PATTERN, "HV01 NIC1 > SW1 12"),
        ("{device}-{port} > {other}-{other_port}", "HV01-NIC1 > SW1-12"),
        ("{rack}.{unit}.{port}/{other_rack}.{other_unit}.{other_port}", "R1.10.NIC1/R2.42.12"),
        ("LAN {other}:{other_port}", "LAN SW1:12"),
    ],
)
def test_cable_label_fills_pattern_placeholders(pattern, expected):
    check_pattern(pattern)

    assert cable_label(pattern, HERE, THERE) == expected


@pytest.mark.parametrize(
    ("pattern", "end", "other", "expected"),
    [
        ("{device}-{port} > {other}-{other_port}", HERE, CableEnd("SW1"), "HV01-NIC1 > SW1"),
        ("{device}-{port} > {other}-{other_port}", CableEnd("SW1"), HERE, "SW1 > HV01-NIC1"),
        (DEFAULT_PATTERN, HERE, CableEnd(port="A1"), "HV01 NIC1 > A1"),
        (
            "{rack} {unit} {port} > {other} ({other_port})",
            HERE,
            CableEnd("SW1"),
            "R1 10 NIC1 > SW1",
        ),
    ],
)
def test_cable_label_drops_separators_of_missing_values(pattern, end, other, expected):
    assert cable_label(pattern, end, other) == expected


@pytest.mark.parametrize(
    ("pattern", "message"),
    [
        (
            "{device} {switch}",
            (
                r"\{switch\} is not a valid placeholder\. "
                r"Use one of the following: \{device\}, \{port\}"
            ),
        ),
        ("{device}-{port", "The pattern contains an unmatched brace"),
        ("{device} > {other}", "would give every cable on a device the same label"),
        ("", "would give every cable on a device the same label"),
    ],
)
def test_invalid_label_pattern_raises_explanatory_error(pattern, message):
    with pytest.raises(InvalidPatternError, match=message):
        check_pattern(pattern)
