"""Tests that surviving the loss of a site is promised only for a complete design."""

from dataclasses import replace

import pytest

from planner.engine.core.paths import replace_at
from planner.engine.documents.proposal.failures import open_places, site_failure
from planner.engine.documents.proposal.preparation import prepare
from planner.engine.schema import RecoveryGroup, Requirement, StorageArray, Witness
from tests.documents.conftest import example
from tests.documents.proposal.texts import INFO, sections, text_of
from tests.support.offers import offer_for

EXAMPLE = example("fc-8node-2025")
SOURCE = EXAMPLE.storage.arrays[0]
REPLICA = replace(EXAMPLE.storage.arrays[1], replicates_to=None)
MEASURES = ("site_failure", "component_failure", "recovery")


def stretched(replica=REPLICA, method="array"):
    """Return a cluster at two sites, with all volumes on an array that has the ``replica``."""
    storage = replace(
        EXAMPLE.storage,
        arrays=(replace(SOURCE, replicated_by=method), replica),
        volumes=tuple(replace(volume, array=SOURCE.name) for volume in EXAMPLE.storage.volumes),
    )
    group = RecoveryGroup(
        name="All",
        lost_minutes=0,
        down_hours=8,
        method="stretched_cluster",
        changed_gib_per_day=50,
        line_mbps=10_000,
    )
    requirements = tuple(Requirement(name=measure, measure=measure) for measure in MEASURES)
    return replace(EXAMPLE, storage=storage, recovery=(group,), requirements=requirements)


def proposal_for(plan):
    return prepare(offer_for({"A": plan}), {"A": plan}, INFO).proposal


@pytest.mark.slow
@pytest.mark.parametrize("method", ["array", "storage_replica"])
@pytest.mark.parametrize(
    ("replica", "missing"),
    [
        (StorageArray(name=REPLICA.name, site=REPLICA.site), "ports"),
        (replace(REPLICA, usable_gib=None), "usable_gib"),
        (
            replace(REPLICA, ports=tuple(replace(port, switch=None) for port in REPLICA.ports)),
            "switch",
        ),
    ],
)
def test_incomplete_replica_leaves_every_promise_that_relies_on_it_open(replica, missing, method):
    plan = stretched(replica, method)

    proposal = proposal_for(plan)

    assert site_failure(plan).is_open
    assert proposal.best.failure("storage").outcome.is_open
    assert [answered.answer.is_met for answered in proposal.answers("A")] == [None] * 3
    assert missing in {field for _, field in open_places(plan)}
    assert proposal.best.one_down.is_survived


@pytest.mark.slow
@pytest.mark.parametrize(
    ("method", "needs_mediator"), [("array", True), ("storage_replica", False)]
)
def test_complete_design_is_promised_with_mediator_if_it_needs_one(method, needs_mediator):
    plan = stretched(method=method)

    proposal, printed = proposal_for(plan), sections(plan)

    assert site_failure(plan).is_survived
    assert [answered.answer.is_met for answered in proposal.answers("A")] == [True] * 3
    assert ("mediator" in text_of(*printed[""])) == needs_mediator
    assert ("mediator" in text_of(*printed["Your requirements"])) == needs_mediator
    assert ("mediator" in " ".join(proposal.offer.assumptions)) == needs_mediator


def test_promise_with_cloud_witness_requires_internet_at_each_site():
    plan = replace_at(stretched(), ("quorum", "witness"), Witness(type="cloud"))

    assert "each room has its own internet connection" in text_of(*sections(plan)[""])


def test_recovery_by_stretched_cluster_is_not_met_without_replica():
    plan = replace_at(stretched(), ("storage", "arrays", 0, "replicates_to"), None)

    *_, recovery = proposal_for(plan).answers("A")

    assert recovery.answer.is_met is False
