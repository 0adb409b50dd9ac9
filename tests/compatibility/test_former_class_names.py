"""Tests that programs can still import renamed classes by their released names."""

from planner.recommendation import Change, RecommendedChange
from planner.sizing.licences import LicencePrices
from planner.sizing.licenses import LicensePrices


def test_released_names_refer_to_the_renamed_classes():
    assert Change is RecommendedChange
    assert LicencePrices is LicensePrices
