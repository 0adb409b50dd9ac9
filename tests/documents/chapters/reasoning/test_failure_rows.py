"""Tests for how the build plan's failure tables name failures and word open results."""

from dataclasses import replace

import pytest

from planner.engine.analysis.failures import failure_matrix
from planner.engine.documents.chapters.reasoning.failure_summary import (
    describe_result,
    failure_table,
)
from tests.documents.corpus import for_every_plan, plan_named

TWO_SITES = "design:two_sites"


def pairs_of(plan):
    return {
        title.casefold(): row.loss for row in failure_matrix(plan).pairs for title in row.titles
    }


@for_every_plan
def test_no_cell_chains_alternative_failures(name):
    assert not [row for row in failure_table(plan_named(name)).rows if ", or" in row[0].text]


@pytest.mark.parametrize(
    ("name", "failure"),
    [
        ("answers:2019-sas", "Both Ethernet switches"),
        ("answers:2019-sas", "Both network cards in one node"),
        ("answers:2019-sas", "Both HBAs in one node"),
        ("answers:2019-sas", "Both controllers on SAN01"),
        (TWO_SITES, "Both Fibre Channel switches at East"),
        (TWO_SITES, "Both arrays"),
        (TWO_SITES, "Both fabrics"),
        (TWO_SITES, "Switches East-FC-A and West-FC-B"),
        ("example:iscsi-2node-2025", "Switches SW-LAN-A and SW-LAN-B"),
    ],
)
def test_two_components_are_called_both_only_if_there_is_no_third(name, failure):
    assert failure.casefold() in pairs_of(plan_named(name))


def test_lost_paths_are_told_apart_from_a_lost_array_while_the_failover_mode_is_open():
    results = pairs_of(plan_named(TWO_SITES))

    assert results["switches east-fc-a and west-fc-b"].far
    assert not results["switches east-fc-a and west-fc-b"].volumes_lost
    assert results["both controllers on dx-east"].volumes_lost


@pytest.mark.parametrize(("is_automatic", "is_conditional"), [(None, True), (False, False)])
def test_unreachable_array_loses_its_volumes_only_without_failover(is_automatic, is_conditional):
    plan = plan_named(TWO_SITES)
    arrays = tuple(replace(each, automatic_failover=is_automatic) for each in plan.storage.arrays)
    plan = replace(plan, storage=replace(plan.storage, arrays=arrays))

    row = next(e for e in failure_matrix(plan).pairs if "Channel switches at East" in e.title)
    result = describe_result(plan, row)

    assert "volumes go offline" in result
    assert result.startswith("Unless the storage fails over automatically") is is_conditional
