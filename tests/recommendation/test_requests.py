"""The advice to upgrade or replace, and its combination with what the client wants."""

from functools import partial

import pytest

import clusterwright
from planner.engine.change_plan import change_plan
from planner.engine.core.paths import with_value
from planner.engine.designer.changes.change_request import ChangeRequest
from planner.engine.recommendation import recommend
from planner.engine.recommendation.requested_change import plan_request
from tests.recommendation.designs import ENTERED, client_cluster, keys
from tests.support.running import running_cluster

advise = partial(recommend, today="2026-12-01")
EXPIRING = {"windows_server": "2016", "teaming": "LBFO"}
OLD_AND_FULL = {"windows_server": "2016", "server": "Dell R730, 128 GB", "vms": "30 x 2/8/80"}
NEW_SERVERS = ChangeRequest(frozenset({"servers"}))


def test_upgrade_is_the_first_change_and_can_be_declined():
    today = client_cluster(**EXPIRING, switches=1)

    advice = advise(today)

    assert keys(advice) == ["windows-version", "switch"]
    assert "Windows Server 2025" in advice.changes[0].purchases[0].item
    assert (advice.plan.windows_server, advice.plan.work.upgrade_method) == ("2025", "in_place")
    assert advise(today, declined=["windows-version"]).plan.windows_server == "2016"


@pytest.mark.parametrize("wish", [{"replace": "servers"}, {"windows_server": 2025}])
def test_new_servers_and_an_upgrade_end_on_the_newest_version_with_set(wish):
    result = clusterwright.changes(client_cluster(**EXPIRING), **wish)

    assert (result.plan.windows_server, result.blocked_by) == ("2025", ())
    assert {team.kind for team in result.plan.teams} == {"set"}


@pytest.mark.parametrize("answers", [OLD_AND_FULL, {"windows_server": "2012 R2"}])
def test_advice_to_replace_the_cluster_is_a_change(answers):
    today = client_cluster(**answers)

    advice = advise(today)

    assert keys(advice) == ["replace-cluster"]
    assert list(advice.plan.node_by_name) == ["hv04", "hv05", "hv06"]
    assert not any(point.is_decisive for point in advice.considerations)


def test_added_node_is_not_called_old():
    advice = advise(client_cluster(**OLD_AND_FULL), declined=["replace-servers", "memory"])

    assert keys(advice) == ["nodes"]
    assert "HV01 to HV03 belong" in advice.considerations[0].text


def test_new_cluster_is_sized_afresh_and_leaves_the_old_stack_alone():
    today = client_cluster(
        windows_server="2012 R2",
        nodes=5,
        server="Dell R720, Intel, 2 x 12 cores, 64 GB",
        cards={"A": "2 x 1", "B": "2 x 1"},
        switches="2, stacked",
    )

    advice = advise(today)

    assert keys(advice) == ["replace-cluster"]
    assert [(node.processor.cores, node.memory_gib) for node in advice.plan.nodes] == [
        (16, 128)
    ] * 3
    assert advice.plan.edition == "datacenter"
    assert [switch.stacked_with for switch in advice.plan.switches] == [None, None]


def test_unstacking_running_switches_is_only_something_to_consider():
    advice = advise(client_cluster(vms="24 x 2/16/50", switches="2, stacked", **ENTERED))

    assert keys(advice) == ["memory"]
    assert change_plan(advice.plan).downtime != "unknown"
    assert "independent switches" in advice.considerations[0].title


def test_recommended_array_keeps_its_own_name_and_addresses():
    advice = advise(client_cluster(storage="iSCSI, QNAP TS-873A, 8 TB, 1 controller"))

    assert keys(advice) == ["replace-array"]
    assert list(advice.plan.array_by_name) == ["san02"]
    assert "cable_array" not in {task.kind for task in change_plan(advice.plan).tasks}


@pytest.mark.parametrize(("selected", "repairs"), [(None, ["switch"]), (["memory", "ports"], [])])
def test_nothing_is_both_repaired_and_replaced(selected, repairs):
    planned = plan_request(running_cluster(), NEW_SERVERS, advise, selected)

    assert [repair.key for repair in planned.repairs] == repairs
    assert len(planned.plan.switches) == 1 + len(repairs)


def test_requested_version_overrides_the_recommended_one():
    request = ChangeRequest(windows_server="2016")

    plan = plan_request(client_cluster(**OLD_AND_FULL), request, advise).plan

    assert (plan.windows_server, plan.nodes[0].name) == ("2016", "HV04")


@pytest.mark.parametrize(
    ("wish", "message"),
    [
        ({"replace": "racks"}, "servers, array, switches"),
        ({"windows_server": 2030}, "2022, 2025"),
        ({"windows_server": 2019}, "already runs Windows Server 2022"),
        ({"add_nodes": -1}, "0 or more"),
        ({"add_nodes": 500}, "no more than 64 nodes"),
    ],
)
def test_invalid_request_says_what_is_allowed(wish, message):
    with pytest.raises(clusterwright.ClusterwrightError, match=message):
        clusterwright.changes(running_cluster(), **wish)


@pytest.mark.parametrize("guest", ["2016", "2022"])
def test_upgrade_advice_covers_the_gap_in_updates_for_nodes_and_guests(guest):
    today = with_value(client_cluster(**EXPIRING), "vms/*/guest_os", f"Windows Server {guest}")

    text = " ".join(advise(today).changes[0].actions)

    assert "12 January 2027" in text
    assert "Extended Security Updates" in text
    assert ("on the same day" in text) == (guest == "2016")


@pytest.mark.parametrize(
    "answers",
    [
        {"windows_server": "2019", "nodes": 3, "storage": "FC, 6 TB"},
        {"windows_server": "2016", "nodes": 2, "storage": "SAS, 6 TB"},
    ],
)
def test_stack_with_lacp_teams_is_replaced_by_independent_switches(answers):
    site = {"switches": "2, stacked", "teaming": "LACP", "witness": "disk", "mpio": "yes"}
    load = {"server": "AMD, 1 x 16 cores, 256 GB", "vms": "9 x 2/8/120"}
    today = clusterwright.quick_start({"scenario": "existing_cluster", **answers, **site, **load})

    change = clusterwright.changes(today, replace=["switches"])

    assert not any(switch.stacked_with for switch in change.plan.switches)
    assert {team.mode for team in change.plan.teams} == {"switch_independent"}
    assert (change.blocked_by, change.downtime) == ((), "none")
