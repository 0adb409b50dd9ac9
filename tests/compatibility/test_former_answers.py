"""Tests that quick start answers are read as they were in version 1.1.0."""

import pytest

import clusterwright


@pytest.mark.parametrize(("text", "percent"), [("12.000", 12), ("7,000%", 7), ("100.000", 100)])
def test_growth_takes_only_reading_in_range(text, percent, recwarn):
    plan = clusterwright.quick_start({"growth": text})

    assert plan.capacity.growth_percent_per_year == percent
    assert not recwarn.list


def test_growth_without_reading_in_range_is_refused():
    with pytest.raises(clusterwright.ClusterwrightError, match="0 to 100"):
        clusterwright.quick_start({"growth": "150.000"})
