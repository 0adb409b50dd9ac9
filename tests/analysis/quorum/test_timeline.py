"""Tests of the quorum simulator: surviving partitions, step descriptions and assumptions."""

from itertools import permutations

import pytest

from planner.engine.analysis.failures import Component, simulate_failure
from planner.engine.analysis.quorum.sites import site_topology
from planner.engine.analysis.quorum.timeline import (
    WITNESS,
    QuorumComponent,
    failures_left,
    simulate_events,
)
from planner.engine.analysis.quorum.timeline_text import step_text
from planner.engine.schema import Quorum, Site, SiteLink, Witness
from tests.support.builders import a_node, a_plan, a_volume, an_array, example, storage

LINE = (QuorumComponent("line"),)


def fails(*nodes):
    return tuple(QuorumComponent("node", number - 1) for number in nodes)


def a_cluster(nodes, witness="none", version="2019", **values):
    names = [f"HV{number:02}" for number in range(1, nodes + 1)]
    quorum = Quorum(witness=Witness(type=witness))
    return a_plan(*map(a_node, names), windows_server=version, quorum=quorum, **values)


def two_rooms(witness="cloud", site=None, **values):
    nodes = [a_node(f"HV{index}", site="A" if index < 3 else "B") for index in (1, 2, 3, 4)]
    sites = (Site(name="A"), Site(name="B"), Site(name="C", witness_only=True))
    quorum = Quorum(witness=Witness(type=witness, site=site))
    return a_plan(*nodes, sites=sites, quorum=quorum, **values)


def last_words(plan, *events):
    story = simulate_events(plan, events)
    return step_text(story, len(events))


def test_step_text_explains_vote_removal_after_node_failure():
    assert last_words(a_cluster(4, "disk"), fails(3)) == (
        "HV03 fails. 4 of 5 votes are available (3 required), so the cluster keeps running. The "
        "cluster removes the vote of HV03 and removes the witness vote. Quorum now requires 2 of "
        "3 votes."
    )


def test_quorum_simulator_explains_that_last_node_stops_if_witness_fails():
    plan = a_cluster(3, "cloud")

    assert last_words(plan, fails(1), fails(2)) == (
        "HV02 fails. 2 of 3 votes are available (2 required), so the cluster keeps running. With "
        "a witness, the total never drops below 3 votes. Quorum still requires 2 votes, so the "
        "last node stops if the witness fails."
    )
    assert last_words(plan, fails(1), fails(2), (WITNESS,)) == (
        "The witness fails. 1 of 3 votes is available (2 required), so the cluster stops."
    )


def test_static_quorum_stops_without_majority_and_restarts_with_it():
    plan = a_cluster(3, "none", "2008r2")

    assert last_words(plan, fails(1)) == (
        "HV01 fails. 2 of 3 votes are available (2 required), so the cluster keeps running. "
        "Votes are not recalculated, so quorum still requires 2 votes."
    )
    assert last_words(plan, fails(1), fails(2)) == (
        "HV02 fails. 1 of 3 votes is available (2 required), so the cluster stops."
    )
    assert last_words(plan, fails(1), fails(2), fails(1)) == (
        "HV01 is back online. 2 of 3 votes are available (2 required), so the cluster restarts. "
        "Votes are not recalculated, so quorum still requires 2 votes."
    )


def test_two_nodes_without_witness_are_assumed_to_stop_on_failure():
    story = simulate_events(a_cluster(2), [fails(1)])

    assert story.now.running == frozenset()
    assert step_text(story, 1) == (
        "HV01 fails. Dynamic quorum had already removed one node's vote. If that node is one of "
        "the remaining nodes, they do not have a majority. In the worst case, the cluster stops."
    )


def test_preferred_site_survives_site_link_failure():
    story = simulate_events(two_rooms("none"), [LINE])

    assert story.now.running == {"hv1", "hv2"}
    assert story.now.answers == {0}


@pytest.mark.parametrize(
    ("witness", "values", "is_certain"),
    [
        ("none", {}, True),
        ("none", {"windows_server": "2012r2"}, False),
        ("none", {"scenario": "existing_cluster"}, False),
        ("cloud", {}, False),
    ],
)
def test_preferred_site_breaks_a_tie_but_not_a_race_for_the_witness(witness, values, is_certain):
    plan = two_rooms(witness, site_links=(SiteLink(name="WAN", a="A", b="B"),), **values)

    result = simulate_failure(plan, [Component("link", ("WAN",))])

    assert (not result.by_chance and result.nodes_up == ("HV1", "HV2")) == is_certain


def test_one_site_is_assumed_to_win_when_both_reach_cloud_witness():
    assert last_words(two_rooms(), LINE) == (
        "Site link A \u2013 B fails. Either partition could survive. This simulation assumes "
        "that the cluster keeps running on HV1 and HV2. The cluster removes the votes of HV3 and "
        "HV4. Quorum now requires 2 of 3 votes."
    )


def test_nodes_with_stale_cluster_database_do_not_restart_cluster():
    plan = two_rooms("cloud", windows_server="2008r2")

    assert last_words(plan, LINE, fails(1, 2)) == (
        "HV1 and HV2 fail at the same time. The cluster stops because none of the remaining "
        "nodes was an active cluster member."
    )
    assert last_words(plan, LINE, fails(1, 2), LINE) == (
        "Site link A \u2013 B is back online. HV1 and HV2 were the last nodes running and have "
        "the latest copy of the cluster database. The cluster is assumed to remain offline until "
        "those nodes are back online."
    )


@pytest.mark.parametrize("version", ["2008r2", "2012", "2022"])
@pytest.mark.parametrize("witness", ["none", "cloud"])
def test_quorum_simulator_agrees_with_failure_analysis(version, witness):
    links = (SiteLink(name="A-B", a="A", b="B"),)
    plan = two_rooms(witness, windows_server=version, site_links=links)
    mine = {
        Component("node", (node.name,)): QuorumComponent("node", index)
        for index, node in enumerate(plan.nodes)
    }
    mine[Component("link", ("A-B",))] = LINE[0]
    if witness != "none":
        mine[Component("witness")] = WITNESS

    for lost in permutations(mine, 2):
        together = simulate_events(plan, [tuple(mine[part] for part in lost)]).now.running
        in_turn = simulate_events(plan, [(mine[part],) for part in lost]).now.running

        assert together == running(simulate_failure(plan, lost))
        assert in_turn == running(simulate_failure(plan, lost, in_order=True))


def running(failure):
    return {name.casefold() for name in failure.nodes_up} if failure.keeps_quorum else set()


def test_sequential_failures_keep_quorum_where_simultaneous_do_not():
    plan = a_cluster(5, "cloud")

    assert simulate_events(plan, [fails(1, 2, 3)]).now.running == frozenset()
    assert simulate_events(plan, [fails(1), fails(2), fails(3)]).now.running == {"hv04", "hv05"}


@pytest.mark.parametrize(
    ("plan", "more"),
    [
        (a_cluster(5, "cloud"), 4),
        (a_cluster(5, "none"), 3),
        (a_cluster(2, "none"), 0),
        (a_cluster(5, "none", "2008r2"), 2),
        (a_cluster(64, "cloud"), 63),
        (a_cluster(3, "disk_only", "2008r2"), 2),
    ],
    ids=["witness", "none", "two alone", "static", "64", "disk only"],
)
def test_simulator_reports_how_many_more_nodes_can_fail_one_at_a_time(plan, more):
    assert failures_left(simulate_events(plan, []).now) == more


def test_stopped_cluster_tolerates_zero_further_node_failures():
    assert failures_left(simulate_events(a_cluster(2), [fails(1, 2)]).now) == 0


def test_disk_witness_is_located_at_site_of_its_array():
    plan = storage(two_rooms("disk"), arrays=(an_array("SAN", site="A"),))
    plan = storage(plan, volumes=(a_volume("Q", array="SAN", purpose="witness"),))
    quorum = Quorum(witness=Witness(type="disk", volume="Q"))
    plan = a_plan(*plan.nodes, sites=plan.sites, storage=plan.storage, quorum=quorum)

    assert [place.name for place in site_topology(plan).places] == ["A", "B"]
    assert simulate_events(plan, [LINE]).now.running == {"hv1", "hv2"}


def test_site_topology_of_example_plan_lists_rooms_site_links_and_witness_location():
    found = site_topology(example("fc-8node-2025"))

    assert [(place.name, len(place.nodes)) for place in found.places] == [
        ("Room A", 4),
        ("Room B", 4),
        ("Room W", 0),
    ]
    assert [line.name for line in found.lines] == ["A-B", "A-W", "B-W"]
    assert (found.witness, found.assumed) == (2, ())


def test_site_topology_states_its_assumptions_when_site_links_or_witness_site_are_unset():
    links = (SiteLink(name="Dark fibre", a="A", b="B"),)

    assert site_topology(two_rooms("file_share", "C", site_links=links)).assumed == (
        "The site link A \u2013 C is not in the plan, so the analysis assumes that it exists.",
        "The site link B \u2013 C is not in the plan, so the analysis assumes that it exists.",
    )
    assert site_topology(two_rooms("file_share", site_links=links)).assumed == (
        (
            "The witness site is not set, so the analysis assumes that every site can reach the "
            "witness."
        ),
    )


def test_all_nodes_are_treated_as_one_site_if_any_node_has_no_site_set():
    plan = a_plan(a_node("HV1", site="A"), a_node("HV2", site="B"), a_node("HV3"))

    assert [place.name for place in site_topology(plan).places] == [""]
    assert site_topology(plan).assumed == (
        "To simulate site link failures, assign every node to a site.",
    )


def test_vote_total_recovers_when_witness_returns():
    story = simulate_events(a_cluster(4, "cloud"), [(WITNESS,), (WITNESS,)])

    assert [moment.votes.total for moment in story.moments] == [5, 3, 5]
