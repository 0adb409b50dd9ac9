"""The advice for particular faults."""

from dataclasses import replace

import pytest

from planner.engine.core.faults import ArgumentError
from planner.engine.core.paths import with_value
from planner.engine.designer.quick_start import quick_start
from planner.engine.recommendation import recommend, search
from planner.engine.recommendation.remedies.port_assignment import Need, Port, assign
from planner.engine.schema import AcceptedFinding
from tests.recommendation.designs import ENTERED, drawn_design, faults
from tests.support.builders import example

SMALL = {"vms": "10 x 2/8/120", "nodes": 2} | ENTERED
ON_ONE_CARD = {"NIC1, NIC2": "management, VMs, heartbeat, live migration", "NIC3, NIC4": "iSCSI"}


def bought(found):
    return {each.key: sum(e.quantity for e in each.purchases[:1]) for each in found.changes}


def test_default_plan_needs_no_change():
    found = recommend(plan := quick_start({}))

    assert (found.changes, found.remaining, found.plan) == ((), (), plan)


def test_drawn_design_needs_a_switch_two_cards_and_memory_for_one_node():
    found = recommend(drawn_design())

    assert list(bought(found).items()) == [("switch", 1), ("ports", 2), ("memory", 1)]
    assert not faults(found.plan)
    assert [(e.memory_gib, e.owned_memory_gib) for e in found.plan.nodes] == [
        (384, 256),
        (384, None),
    ]
    assert [e.speed_gbps for e in found.plan.nodes[0].nics if e.owned is False] == [10, 10]
    assert [each.owned for each in found.plan.switches] == [True, False]
    assert found.plan.nodes[0].name in found.changes[-1].purchases[0].item


@pytest.mark.parametrize(
    ("answers", "expected"),
    [
        ({"witness": "none"}, {"witness": 0}),
        ({"domain_controllers": "inside"}, {"domain-controller": 1}),
        ({"switches": "2, stacked"}, {"unstack": 2}),  # cables for the link
        ({"cards": {"A": "2 x 10", "B": "2 x 10"}, "ports": ON_ONE_CARD}, {"ports": 0}),
        ({"cards": {"A": "2 x 10"}}, {"ports": 2}),
        ({"storage": "FC, 1 HBA port"}, {"hba": 2, "fabric": 1}),
        ({"storage": "SAS, 1 HBA card"}, {}),
        ({"storage": "iSCSI, 1 controller"}, {"controller": 1}),
        ({"storage": "iSCSI, 1 controller", "storage_cabling": "direct"}, {"controller": 1}),
        ({"storage": "iSCSI, 1 TB"}, {"space": 1}),
        ({"storage": "S2D, 4 x 480 GB SSD", "nodes": 3}, {"space": 9}),
        ({"server": "1 x 4 cores, 256 GB"}, {"processors": 2}),
        ({"server": "1 x 4 cores, 256 GB", "owned": "servers"}, {"processors": 2}),
        ({"servers": ["Intel, 256 GB", "AMD, 192 GB"]}, {"replace-servers": 1}),
        ({"certification": "NIC not certified"}, {"replace-cards": 4}),
        ({"certification": "array not certified"}, {"replace-array": 1}),
        ({"certification": "server not certified"}, {"replace-servers": 2}),
    ],
    ids=str,
)
def test_one_fault_gets_its_own_remedy(answers, expected):
    found = recommend(quick_start(SMALL | answers))

    assert bought(found) == expected
    assert not faults(found.plan)


def test_idle_second_switch_is_used_instead_of_buying_one():
    plan = quick_start(SMALL | {"storage": "FC"})
    plan = with_value(
        with_value(plan, "nodes/*/nics/*/switch", "LAN-A"), "nodes/*/nics/*/switch_port", None
    )

    assert bought(recommend(plan)) == {"switch-cables": 0}


def test_team_is_not_spread_to_a_switch_that_has_no_route_to_the_lan():
    plan = recommend(example("article-3nic-iscsi")).plan

    first, second = (plan.switch_by_name[e.switch.casefold()] for e in plan.nodes[0].nics if e.team)
    assert second.name in first.connected_to


def test_live_migration_keeps_its_faster_port():
    ports = {"NIC1": "management, VMs", "NIC3": "heartbeat, live migration", "NIC4": "storage"}
    answers = {"storage": "S2D", "cards": {"A": "2 x 1", "B": "2 x 10"}, "ports": ports}

    plan = recommend(quick_start(SMALL | answers | {"owned": "servers"})).plan

    used = (e for e in plan.connections if "live_migration" in e.network.purposes)
    assert {nic.speed_gbps for each in used for nic in each.nics} == {10}
    assert not faults(plan)


def test_change_is_listed_after_the_one_that_it_builds_on():
    answers = {
        "storage": "S2D, 6 x 3.84 TB SSD",
        "server": "1 x 4 cores, 256 GB",
        "owned": "servers",
    }

    found = recommend(
        quick_start(SMALL | answers | {"windows_server": "2016"}),
        declined=["processors", "windows-version"],
    )

    assert list(bought(found)) == ["nodes", "resiliency"]


def test_large_cluster_gets_one_node_instead_of_memory_in_all():
    plan = quick_start(
        {"nodes": 16, "server": "2 x 16 cores, 512 GB", "vms": "330 x 1/16/60"} | ENTERED
    )

    assert bought(recommend(plan)) == {"nodes": 1}


def test_guessed_memory_of_the_clients_servers_gets_no_upgrade():
    plan = with_value(quick_start(SMALL | {"owned": "servers", "growth": 10}), "vms/*/count", 14)
    plan = with_value(plan, "vms/*/disks/*/size_gib", 10)

    assert faults(plan)
    assert bought(recommend(plan)) == {}


def test_lab_is_not_told_to_buy_redundancy():
    found = recommend(drawn_design(environment="lab", witness="none"))

    assert not any(bought(found).values())
    assert "witness" in bought(found)
    assert found.remaining


def test_accepted_findings_are_left_alone():
    plan = drawn_design()
    findings = recommend(plan).changes[0].resolves
    accepted = (
        AcceptedFinding(rule=e.rule.id, subject=e.subject, reason="Budget") for e in findings
    )

    found = recommend(replace(plan, accepted=tuple(accepted)))

    assert set(bought(found)) == {"ports", "memory"}
    assert not found.remaining


def test_selection_is_checked_again():
    found = recommend(plan := quick_start(SMALL | {"storage": "FC, 1 HBA port"}))

    assert found.select(["hba"]).remaining
    assert faults(found.select(["fabric"]).plan) >= {
        e for e in faults(plan) if e[0] == "paths.single-path"
    }
    assert found.select([]).plan == plan
    with pytest.raises(ArgumentError):
        found.select(["memory"])


def test_search_says_that_it_stopped_early(monkeypatch):
    plan = drawn_design(witness="none")
    assert not recommend(plan).stopped_early
    monkeypatch.setattr(search, "MAX_CHECKS", 1)
    monkeypatch.setattr(search, "MIN_CHECKS", 1)

    found = recommend(plan)

    assert found.stopped_early
    assert bought(found) == {"witness": 0}


def test_new_switch_has_ports_for_the_node_that_another_change_adds():
    answers = {"switches": 1, "server": "1 x 4 cores, 256 GB", "owned": "servers"}
    found = recommend(
        with_value(quick_start(SMALL | answers), "switches/*/link_cables", 1),
        declined=["processors"],
    )

    switch, node = (each.purchases[0].item for each in found.changes)

    assert "(24 ports" in switch
    assert "(8 ports" in found.select(["switch"]).changes[0].purchases[0].item
    assert "4 network ports" in node


def test_team_with_one_member_is_assigned_one_port():
    ports = tuple(Port(name, "Card 1", 10, "none", "") for name in ("NIC1", "NIC2"))
    team = Need(ports[:1], speed_gbps=10, has_rdma=None, is_team=True, min_cards=1)

    assert assign((team,), ports) == {"NIC1": "NIC1"}


def test_memory_purchase_counts_one_kit_for_each_node():
    plan = quick_start(
        {"owned": "servers", "nodes": 4, "server": "2 x 24 cores, 192 GB", "vms": "55 x 2/8/60"}
        | ENTERED
    )

    (change,) = recommend(plan).changes

    assert change.purchases == ((4, "64\u202fGiB memory kit (one kit per node, for HV01 to HV04)"),)


def test_new_fast_team_takes_over_live_migration_before_the_cluster_is_built():
    plan = recommend(drawn_design()).plan

    connections = plan.connections_by_network["live-migration"]
    assert {nic.speed_gbps for connection in connections for nic in connection.nics} == {10}
    assert [node.nics[3].switch for node in plan.nodes] == [None, None]
