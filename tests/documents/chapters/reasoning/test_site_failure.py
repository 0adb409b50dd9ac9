"""Tests what the build plan and the proposal say about the loss of a site."""

import datetime
from dataclasses import replace

import pytest

from planner.engine.analysis.preferred_site import preferred_site
from planner.engine.documents.acceptance.numbered import numbered_tests
from planner.engine.documents.build_steps.nodes.cluster import create
from planner.engine.documents.chapters.work.acceptance import untested_failures
from planner.engine.documents.content.blocks import Figure
from planner.engine.documents.proposal.english.failure_table import resilience
from planner.engine.documents.proposal.facts import Facts
from planner.engine.rules import check
from tests.designs import DESIGNS
from tests.support.builders import example, storage
from tests.support.guessed_jobs import proposal_of

TWO_SITES = DESIGNS["two_sites"]()


def with_data_in(site, **policy):
    volumes = tuple(replace(each, array=f"DX-{site}") for each in TWO_SITES.storage.volumes)
    arrays = tuple(replace(each, automatic_failover=False) for each in TWO_SITES.storage.arrays)
    plan = storage(TWO_SITES, volumes=volumes, arrays=arrays)
    return replace(plan, capacity=replace(plan.capacity, **policy))


def site_tests(plan):
    tests = (test for _, group in numbered_tests(plan) for test in group)
    return [test for test in tests if test.key.startswith("fail-site:")]


def test_only_the_site_whose_loss_is_survived_is_tested_and_then_restored():
    plan = with_data_in("East")

    (test,) = site_tests(plan)

    fail, restore = test.do.split("Check the result")
    assert test.key == "fail-site:west"
    assert "Cut the power to WEST-HV1" in fail
    assert restore.index("DX-West") < restore.index("WEST-HV1") < restore.index("back in sync")
    assert "The test VM restarts on another node" in test.expect
    assert "site East" in next(each for each in untested_failures(plan) if "Do not test" in each)


@pytest.mark.parametrize(
    "plan",
    [
        TWO_SITES,
        storage(with_data_in("East"), volumes=TWO_SITES.storage.volumes),
        with_data_in("East", host_reserve_gib=400),
        example("iscsi-6node-2022"),
    ],
    ids=["failover not set", "manual failover of some volumes", "too little memory", "one site"],
)
def test_site_is_not_tested_if_its_loss_would_stop_vms(plan):
    assert site_tests(plan) == []


def test_both_sites_are_tested_if_the_storage_fails_over_automatically():
    arrays = tuple(replace(each, automatic_failover=True) for each in TWO_SITES.storage.arrays)

    keys = [test.key for test in site_tests(storage(TWO_SITES, arrays=arrays))]

    assert keys == ["fail-site:east", "fail-site:west"]


def test_preferred_site_follows_the_active_storage_and_then_the_witness():
    witness = replace(TWO_SITES.quorum.witness, site="West")
    undecided = storage(TWO_SITES, volumes=())
    with_witness = replace(undecided, quorum=replace(undecided.quorum, witness=witness))

    assert preferred_site(with_data_in("West")) == ("West", "the primary storage is there")
    assert preferred_site(with_witness) == ("West", "it holds the quorum witness")
    assert preferred_site(undecided).name == "East"
    assert preferred_site(example("iscsi-6node-2022")) is None


@pytest.mark.parametrize(
    ("policy", "expected"),
    [
        ({"growth_percent": 0}, "have enough capacity for all VMs."),
        ({"growth_percent": 200}, "for your current VMs, but not for the planned growth."),
        ({"host_reserve_gib": 400}, "cannot run all of your current VMs."),
    ],
)
def test_proposal_says_whether_the_remaining_site_has_enough_capacity(policy, expected):
    plan = with_data_in("East", **policy)
    today = datetime.date(2026, 12, 1)

    blocks = resilience(proposal_of(plan), Facts(plan, check(plan), today, today), "#000000")

    (chart,) = [each for each in blocks if isinstance(each, Figure)]
    assert expected in chart.caption
    assert "Not all VMs fail over between rooms automatically." in chart.caption
    assert "One room down" not in chart.alt


def test_build_step_names_the_preferred_site():
    (step,) = [e for e in create(with_data_in("West")) if e.key == "set-fault-domains"]

    assert "(Get-Cluster).PreferredSite = 'West'" in step.commands
