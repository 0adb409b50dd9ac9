"""Each kind of server has its own cards, and carries the cluster's networks on them."""

import pytest

from planner.engine import plan_json
from planner.engine.core.editing.assumptions import is_assumed
from planner.engine.core.editing.renaming import rename_own_nics
from planner.engine.core.paths import replace_at
from planner.engine.designer.answering import answers_of, change_answers
from planner.engine.designer.changes.planned_changes import add_node
from planner.engine.designer.networks.port_traffic import fits_one_table
from planner.engine.designer.questions.cards import Card, NodeCards
from planner.engine.designer.questions.question import AnswersError
from planner.engine.designer.quick_start import quick_start
from planner.engine.rules import Level, check
from tests.support.clusters import any_cluster, for_any_cluster
from tests.support.running import running_cluster

OLD = "Fabrikam R2, Intel, 2 x 16 cores, 384 GB"
NEW = {
    "server": "Fabrikam R9, Intel, 2 x 16 cores, 384 GB",
    "cards": {"OCP": "2 x 25", "Slot 1": "2 x 25"},
}
FAST_CARDS = (Card("OCP", 2, 25), Card("Slot 1", 2, 25))


def answer(plan, **answers):
    return change_answers(plan, answers_of(plan).given(**answers))


def faults(plan):
    findings = check(plan, stage="proposal").findings
    return {f.rule.id for f in findings if f.level in (Level.BLOCKER, Level.UNSUPPORTED)}


def assert_connected(plan):
    assert plan_json.loads(plan_json.dumps(plan)) == plan
    for connection in plan.connections:
        assert connection.interface.address
        assert connection.nics
        assert all(nic.switch_port for nic in connection.nics)


@pytest.fixture
def mixed():
    return running_cluster(scenario=None, servers=[OLD, OLD, NEW], switches=2)


def test_server_with_fewer_ports_shares_its_team(mixed):
    paths = {
        connection.network.name: [(nic.card, nic.switch) for nic in connection.nics]
        for connection in mixed.connections_by_node["hd-hv3"]
    }

    team = [("OCP", "LAN-A"), ("Slot 1", "LAN-B")]
    assert paths == {
        **dict.fromkeys(("LAN", "Heartbeat", "Live-Migration"), team),
        "iSCSI-A": [("OCP", "LAN-A")],
        "iSCSI-B": [("Slot 1", "LAN-B")],
    }
    assert [len(node.nics) for node in mixed.nodes] == [6, 6, 4]
    assert answers_of(mixed).node_cards == (NodeCards("HD-HV3", FAST_CARDS),)
    assert faults(mixed) == set()


@pytest.mark.slow
@pytest.mark.parametrize(
    "answers",
    [
        {"storage": "smb"},
        {"storage": "fibre_channel"},
        {"ports": ()},
        {"nodes": 4},
        {"switches": 4},
        {"storage_cabling": "direct"},
    ],
)
def test_other_answers_keep_the_cards_of_each_kind(mixed, answers):
    plan = answer(mixed, **answers)

    assert answers_of(plan).node_cards[0] == NodeCards("HD-HV3", FAST_CARDS)
    assert len({len(node.interfaces) for node in plan.nodes}) == 1
    assert_connected(plan)
    assert faults(plan) == set()


def test_node_can_get_the_cards_of_the_first_again(mixed):
    plan = answer(mixed, node_cards=(NodeCards("HD-HV3", ()),))

    assert fits_one_table(plan)
    assert_connected(plan)


def test_servers_without_cards_get_assumed_ones():
    plan = quick_start({"servers": [{"cards": {"Onboard": "4 x 10"}}, OLD]})

    assert [node.nics[0].speed_gbps for node in plan.nodes] == [10, 25]
    assert [is_assumed(plan, "nodes", n.name, "nics", "NIC1", "card") for n in plan.nodes] == [
        False,
        True,
    ]


@pytest.mark.parametrize(
    ("entry", "message"),
    [
        ({"card": {}}, "Server 2: Use a text"),
        ({"cards": "4 x 1"}, "Server 2: Use a text"),
        ({"cards": {"A": "fast"}}, "Server 2: “fast” was not recognized"),
        ({"cards": {"A": "40 x 1"}}, "Enter up to 16"),
        ({"cards": {"A": "2 x 10"}}, "has 2 ports, but this layout needs at least 3"),
    ],
)
def test_unusable_server_entry_is_refused(entry, message):
    with pytest.raises(AnswersError, match=message):
        quick_start({"servers": [OLD, entry]})


def test_cards_leave_a_node_with_other_nic_names_alone():
    plan = running_cluster(scenario=None)
    plan = replace_at(plan, ("nodes", 1, "nics", 2, "name"), "Ethernet 3")
    plan = rename_own_nics(plan, {"HD-HV2": {"NIC3": "Ethernet 3"}})

    changed = answer(plan, cards=(Card("Onboard", 4, 1), Card("Card 2", 2, 25)))

    assert changed.nodes[0].nics[-1].speed_gbps == 25
    assert changed.nodes[1] == plan.nodes[1]


def test_cards_of_an_added_node_leave_the_running_cluster_alone():
    today = running_cluster()

    plan = answer(add_node(today), node_cards=(NodeCards("HD-HV3", FAST_CARDS),))

    assert (plan.nodes[:2], plan.networks, plan.storage) == (
        today.nodes,
        today.networks,
        today.storage,
    )
    assert_connected(plan)
    assert faults(plan) == set()


@for_any_cluster(40)
def test_node_with_better_cards_adds_no_fault(seed):
    plan = any_cluster(seed)
    rdma = plan.nodes[0].nics[-1].rdma
    cards = (Card("Left", 4, 25, rdma), Card("Right", 6, 25, rdma))

    changed = answer(plan, node_cards=(NodeCards(plan.nodes[-1].name, cards),))

    assert [node.interfaces for node in changed.nodes[:-1]] == [
        node.interfaces for node in plan.nodes[:-1]
    ]
    assert len(changed.connections) == len(plan.connections)
    assert_connected(changed)
    assert faults(changed) - faults(plan) == set()
