"""Standard licenses cover the VMs that a node runs before the kept hosts have joined."""

from dataclasses import replace
from functools import cache

import pytest

from planner.engine.change_plan import change_plan
from planner.engine.documents.deal import deal
from planner.engine.documents.deal.interim_licenses import ITEM, interim_packs
from planner.engine.documents.deal.price_lines import suggested_lines
from planner.engine.offers.schema import Offer
from planner.engine.schema import FixedWave, OwnedLicenses
from tests.change_plan.migrations import with_work
from tests.documents.proposal.owned_clusters import prepared
from tests.support.kept_hosts import HOST, one_kept_host


@cache
def three_nodes():
    """Return a plan whose 8 VMs need two sets of 24 cores on each node, but all move at once."""
    hosts = [HOST, HOST | {"name": "HOST2"}]
    plan = one_kept_host(
        nodes=3, hosts=hosts, vms="App: 8 x 2/8/100", windows_server="2025 Standard", growth=0
    )
    everything = FixedWave(name="pilot", vms=tuple(f"App-{number}" for number in range(1, 9)))
    return with_work(plan, waves=(everything,))


def test_node_is_licensed_for_the_vms_that_it_runs_alone():
    clusters = [task.sides.cluster for task in change_plan(three_nodes()).tasks]
    peak = max(len(cluster.vms) for cluster in clusters if len(cluster.servers) == 1)

    (line,) = (line for line in deal(three_nodes()) if line.item == ITEM)

    assert peak == 8
    assert line.quantity * 2 == (4 - 2) * 24


@pytest.mark.parametrize(
    "values",
    [
        {"edition": "datacenter"},
        {"licenses": OwnedLicenses(kind="volume", version="2025", edition="standard", cores=192)},
    ],
)
def test_covered_peak_needs_no_licenses(values):
    assert interim_packs(replace(three_nodes(), **values)) == 0


def test_two_nodes_are_already_licensed_to_run_alone():
    assert interim_packs(one_kept_host(windows_server="2025 Standard")) == 0


def test_proposal_prices_the_licenses_or_says_that_they_cost_extra():
    lines = suggested_lines(Offer(), {"A": three_nodes()})
    (line,) = (line for line in lines if line.supplies == "migration_licenses")

    def notes(*prices):
        offer = prepared(three_nodes(), prices=prices).proposal.offer
        return [text for text in (*offer.price_notes, *offer.exclusions) if "48 cores" in text]

    assert line.quantity == {"A": 24}
    assert len(notes()) == 2
    assert notes(replace(line, unit_price_cents=15_000)) == []
