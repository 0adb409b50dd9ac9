"""The Networking step asks for the cards of each kind of server."""

import pytest

from planner.engine.core.paths import names_in
from planner.engine.rules import check
from planner.engine.rules.finding_parts import parts_of
from tests.support.running import running_cluster
from tests.web.design.pages import open_step

OLD = "Fabrikam R2, Intel, 2 x 16 cores, 384 GB"
NEW = "Fabrikam R9, Intel, 2 x 16 cores, 384 GB"
OWN_CARDS = {"node3_cards_differ": "on", "node3_card_1_ports": 2, "node3_card_1_speed": 25}


@pytest.fixture
def step(web, store):
    return open_step(
        web, store(running_cluster(scenario=None, servers=[OLD, OLD, NEW])), "networking"
    )


def speeds(step):
    return [[nic.speed_gbps for nic in node.nics] for node in step.row.document.nodes]


def test_servers_that_differ_only_in_memory_share_one_table(web, store):
    step = open_step(web, store(running_cluster()), "networking")

    assert "Network cards in each node" in step.text
    assert "different cards" not in step.text


def test_further_kind_has_the_same_cards_until_the_user_says_otherwise(step):
    step.save(card_2_speed=25, node3_card_1_speed="hidden and ignored")

    assert speeds(step) == [[1, 1, 1, 1, 25, 25]] * 3


def test_each_kind_gets_its_own_cards_and_can_give_them_up(web, step):
    step.save(card_2_speed=40, **OWN_CARDS)
    assert speeds(step)[1:] == [[1, 1, 1, 1, 40, 40], [25, 25, 10, 10]]

    step = open_step(web, step.row, "networking")
    assert step.values["node3_card_1_speed"] == "25"
    step.save(node3_cards_differ="")
    assert speeds(step) == [[1, 1, 1, 1, 40, 40]] * 3


def test_too_few_ports_are_refused_without_losing_the_input(step):
    step = step.submit("Remove HD-HV3 card 2", **OWN_CARDS).submit()

    assert "HD-HV3 has 2 ports, but this layout needs at least 3" in step.errors["ports"]
    assert step.values["node3_card_1_speed"] == "25"


@pytest.fixture
def mixed():
    new = {"server": NEW, "cards": {"OCP": "2 x 25", "Slot 1": "2 x 25"}}
    return running_cluster(servers=[OLD, OLD, new])


def test_storage_step_asks_for_the_cabling_of_unlike_servers(web, store, mixed):
    step = open_step(web, store(mixed), "storage")
    assert "storage_cabling" in step.values

    step.save(storage_cabling="direct")

    for node in step.row.document.nodes:
        assert sum(nic.switch is None for nic in node.nics) == 2


def test_shared_card_is_marked_only_on_the_servers_that_depend_on_it(mixed):
    marked = set()
    for finding in check(mixed).findings:
        if finding.rule.id in ("redundancy.shared-card", "paths.one-card"):
            marked |= {names_in(part)[1] for part in parts_of(finding, mixed)}

    assert marked == {"HD-HV1", "HD-HV2"}
