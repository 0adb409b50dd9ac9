"""Arrays with one iSCSI subnet or a standby controller, in rules, failures and the build."""

import pytest

from planner.engine.analysis.connections.fibre_channel_zones import build_fabric_zones
from planner.engine.analysis.failures import failure_matrix
from planner.engine.analysis.failures.vm_requirements import intact_cluster
from planner.engine.core.hardware.standby import standby_ports
from planner.engine.documents.build_steps.nodes.node_data import node_data
from planner.engine.rules.checks.network.addresses import duplicate_address
from planner.engine.rules.checks.network.subnets import iscsi_nics_in_one_subnet
from planner.engine.rules.checks.storage.iscsi import portal_without_address
from planner.engine.rules.checks.storage.reach import array_on_one_switch
from tests.analysis.failures.designs import fail, with_arrays
from tests.designs import DESIGNS
from tests.documents.build_steps.plans import by_key
from tests.support.edits import edited

ONE_SUBNET = with_arrays(DESIGNS["one_iscsi_subnet_2012r2"](), target="iqn.2001-05.com.example:san")
PORTS = "storage/arrays/PS6110/ports"
ACTIVE, STANDBY = "controller:PS6110/CM0", "controller:PS6110/CM1"
BLANK, SHARED = (None, None), ("10.13.20.100", "10.13.20.101")
OWN = ("10.13.20.110", "10.13.20.111")


def with_standby(addresses=BLANK, model="Other", standby="cm1"):
    """Return a plan whose array has the given addresses on its second controller."""
    plan = with_arrays(ONE_SUBNET, model=model, standby_controller=standby)
    for number, address in enumerate(addresses):
        plan = edited(plan, f"{PORTS}/CM1-eth{number}", address=address)
    return plan


def with_first_controller_on_standby(design):
    plan = DESIGNS[design]()
    return with_arrays(plan, standby_controller=plan.storage.arrays[0].ports[0].controller)


@pytest.mark.parametrize(
    ("model", "single_subnet", "findings"),
    [
        ("Nimble HF20", None, 0),
        ("Alletra 5010", None, 0),
        ("Alletra 9060", None, 3),
        ("ME5024", True, 0),
        ("EqualLogic PS6210", False, 3),
    ],
)
def test_one_subnet_is_a_risk_unless_the_array_is_designed_for_it(model, single_subnet, findings):
    plan = with_arrays(ONE_SUBNET, model=model, single_subnet=single_subnet)

    assert len(list(iscsi_nics_in_one_subnet(plan))) == findings


@pytest.mark.parametrize("addresses", [BLANK, SHARED])
def test_only_standby_ports_may_have_blank_or_shared_addresses(addresses):
    def findings(plan):
        return len([*duplicate_address(plan), *portal_without_address(plan)])

    assert findings(with_standby(addresses)) == 0
    assert findings(with_standby(addresses, standby=None)) == 2


def test_standby_port_with_the_address_of_a_node_is_a_duplicate():
    plan = with_standby(("10.13.20.11", None))

    assert [each.subject for each in duplicate_address(plan)] == [f"{PORTS}/CM1-eth0"]


def test_standby_port_needs_an_address_on_a_network_without_an_active_port():
    plan = edited(with_standby(), f"{PORTS}/CM1-eth0", network="CSV")

    assert [each.subject for each in portal_without_address(plan)] == [f"{PORTS}/CM1-eth0"]


@pytest.mark.parametrize(("addresses", "ports"), [(BLANK, 2), (SHARED, 2), (OWN, 0)])
def test_known_family_has_a_standby_if_one_controller_adds_no_address(addresses, ports):
    (array,) = with_standby(addresses, model="Nimble HF20", standby=None).storage.arrays

    assert [port.controller for port in standby_ports(array)] == ["CM1"] * ports


@pytest.mark.parametrize("addresses", [BLANK, SHARED, OWN])
def test_standby_paths_count_only_after_a_takeover_that_restarts_no_vm(addresses):
    plan = with_standby(addresses)
    takeover = fail(plan, ACTIVE)

    assert intact_cluster(plan).views["eql-hv1"].path_counts["array", "ps6110"] == 4
    assert (takeover.label, takeover.restarted, takeover.paused) == ("failover", (), ("PS6110",))
    assert fail(plan, STANDBY).label == "unnoticed"


def test_failure_matrix_lists_the_loss_of_both_controllers():
    pairs = failure_matrix(with_standby()).pairs

    assert [e.loss.label for e in pairs if {*map(str, e.parts)} == {ACTIVE, STANDBY}] == ["outage"]


def test_standby_does_not_make_up_for_an_active_controller_on_one_switch():
    plan = edited(with_standby(), f"{PORTS}/CM0-eth1", switch="SAN-1")

    assert fail(plan, "switch:SAN-1").label == "outage"
    assert [each.subject for each in array_on_one_switch(plan)] == ["storage/arrays/PS6110"]


def test_direct_cable_to_the_active_controller_has_no_substitute():
    plan = with_first_controller_on_standby("direct_fibre_2022")
    node = plan.nodes[0]

    labels = [fail(plan, f"hba:{node.name}/{hba.name}").label for hba in node.hbas]

    assert labels == ["unnoticed", "degraded"]


@pytest.mark.parametrize(
    ("addresses", "portals"), [(BLANK, SHARED), (SHARED, SHARED), (OWN, SHARED + OWN)]
)
def test_each_nic_opens_one_session_to_each_distinct_address(addresses, portals):
    plan = with_standby(addresses)

    sessions = node_data(plan, plan.nodes[0])["Sessions"]

    assert [(each["Initiator"], each["Portal"]) for each in sessions] == [
        (own, portal) for own in ("10.13.20.11", "10.13.20.21") for portal in portals
    ]


def test_fibre_channel_standby_ports_are_zoned():
    plan = with_first_controller_on_standby("fibre_channel_2016")

    assert build_fabric_zones(plan) == build_fabric_zones(DESIGNS["fibre_channel_2016"]())


@pytest.mark.parametrize("design", ["one_iscsi_subnet_2012r2", "fibre_channel_2016"])
def test_build_has_a_step_for_the_timers_only_with_a_standby_controller(design):
    steps = by_key(with_first_controller_on_standby(design))

    assert steps.keys() - by_key(DESIGNS[design]()).keys() == {"set-storage-timers"}


def test_twin_port_on_the_other_switch_makes_up_for_an_active_controller_on_one_switch():
    plan = with_standby(model="EqualLogic PS6110XV")
    plan = edited(plan, f"{PORTS}/CM0-eth1", switch="SAN-1")

    assert fail(plan, "switch:SAN-1").label == "unnoticed"
    assert list(array_on_one_switch(plan)) == []
