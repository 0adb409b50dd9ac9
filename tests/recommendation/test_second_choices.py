"""What is recommended once the user has declined a change."""

import pytest

from planner.engine import plan_json
from planner.engine.recommendation import recommend
from tests.recommendation.designs import ENTERED, client_cluster, keys

TWO_PORTS = {"cards": {"Mezzanine": "2 x 25"}}


@pytest.mark.parametrize(
    ("answers", "first", "second"),
    [
        ({"vms": "22 x 2/16/50"} | ENTERED, "memory", "nodes"),
        (
            {"vms": "12 x 2/50/50", "server": "Intel, 2 x 8 cores, 64 GB"},
            "memory",
            "replace-servers",
        ),
        ({"storage": "iSCSI, 9 TB, 1 controller"}, "controller", "replace-array"),
        ({"storage": "iSCSI, 1 TB, 2 controllers"}, "space", "replace-array"),
        ({"storage": "S2D, 4 x 1.92 TB SSD", "vms": "16 x 2/8/380"}, "space", "larger-drives"),
    ],
)
def test_declined_change_gives_way_to_the_next_best(answers, first, second):
    plan = client_cluster(**answers)

    advice = recommend(plan, declined=[first])

    assert (keys(recommend(plan)), keys(advice), advice.remaining) == ([first], [second], ())
    assert advice.declined[0].outcome.startswith("The next best choice is to ")
    assert plan_json.loads(plan_json.dumps(advice.plan)).declined_changes == (first,)


def test_two_ports_without_a_free_slot_carry_everything_as_one_team():
    ports = {"NIC1": "management, VMs", "NIC2": "storage, heartbeat, live migration"}
    plan = client_cluster(**TWO_PORTS, ports=ports, storage="S2D, 4 x 3.84 TB NVMe")
    assert recommend(plan).changes[0].objection == "There is no free slot"

    advice = recommend(plan, declined=["ports"])

    assert (keys(advice), advice.remaining) == (["port-layout"], ())
    assert {len(connection.nics) for connection in advice.plan.connections} == {2}
    assert len(advice.plan.nodes[0].nics) == 2


def test_risk_is_named_if_there_is_no_second_choice():
    advice = recommend(
        client_cluster(vms="22 x 2/16/50", **ENTERED),
        declined=["memory", "nodes", "replace-servers"],
    )

    assert not advice.changes
    assert advice.declined[0].outcome.startswith("We found no alternative. With 1 node down, only")


def test_nested_parity_is_offered_beside_the_mirror_and_can_be_chosen():
    plan = client_cluster(
        nodes=2, vms="8 x 2/8/900", storage="S2D, 5 x 3.84 TB SSD, two-way mirror"
    )

    (mirror,) = recommend(plan).changes
    (parity,) = recommend(plan, declined=[mirror.key]).changes

    many, few = mirror.purchases[0].quantity, parity.purchases[0].quantity
    assert (parity.key, few < many) == ("nested-parity", True)
    assert f"{few} new drives instead of {many}" in mirror.alternative


def test_two_ports_with_iscsi_get_two_paths_and_the_compromise_is_named():
    ports = {"NIC1": "management, VMs, heartbeat, live migration", "NIC2": "iSCSI"}

    advice = recommend(client_cluster(**TWO_PORTS, ports=ports), declined=["ports"])

    (change,) = advice.changes
    assert (change.key, change.purchases) == ("port-layout", ())
    assert "compromise" in change.alternative
    assert len(advice.plan.networks_for("iscsi")) == 2
    rules = {finding.rule.id for problem in advice.remaining for finding in problem.findings}
    assert "teams.teamed-iscsi" in rules
    assert "paths.single-path" not in rules


def test_second_room_gets_nothing_without_a_mirrored_array():
    plan = client_cluster(scenario=None, rooms=2, arrays=1, routes=1)
    assert {"mirror-array", "route", "nodes"} == set(keys(recommend(plan)))

    advice = recommend(plan, declined=["mirror-array"])

    assert not advice.changes
    assert "Hyper-V Replica" in advice.declined[0].outcome


def test_vm_that_may_span_numa_nodes_gets_only_the_memory_that_it_needs():
    plan = client_cluster(scenario=None, vms="1 x 4/300/100")

    choices = (recommend(plan, declined=declined) for declined in ([], ["numa-memory"]))

    assert [advice.plan.nodes[0].memory_gib for advice in choices] == [768, 384]
