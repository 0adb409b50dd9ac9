import pytest

from planner.engine.analysis.several_clusters import addresses_used_twice, names_used_twice
from planner.engine.schema import ArrayPort, Storage
from tests.support.builders import (
    a_network,
    a_node,
    a_plan,
    a_vm,
    a_vm_nic,
    an_array,
    an_interface,
)


def with_node(address, **network):
    node = a_node(interfaces=(an_interface(address=address),))
    return a_plan(node, networks=(a_network(**network),))


def with_array(name):
    port = ArrayPort(name="A0", address="10.0.0.1")
    return a_plan(storage=Storage(type="iscsi", arrays=(an_array(name, ports=(port,)),)))


def with_vm(address):
    return a_plan(vms=(a_vm(nics=(a_vm_nic(address=address),)),))


ROUTER = a_plan(networks=(a_network(gateway="10.0.0.1"),))


@pytest.mark.parametrize(
    ("one", "other", "is_conflict"),
    [
        (with_node("10.0.0.1"), with_node("10.0.0.1"), True),
        (with_node("10.0.0.1"), with_node("10.0.0.2"), False),
        # separate VLANs, no routing
        (with_node("10.0.0.1", vlan=5), with_node("10.0.0.1", vlan=6), False),
        (with_node("10.0.0.1", vlan=5, gateway="10.0.0.9"), with_node("10.0.0.1", vlan=6), True),
        (with_node("10.0.0.1"), with_vm("10.0.0.1"), True),
        (ROUTER, ROUTER, False),
        (ROUTER, with_node("10.0.0.1"), True),
        (ROUTER, with_vm("10.0.0.1"), False),  # the VM is the router
        (with_array("SAN01"), with_array("san01"), False),  # both clusters share one array
        (with_array("SAN01"), with_array("SAN02"), True),
    ],
)
def test_duplicate_ip_is_conflict_only_between_distinct_devices_on_connected_networks(
    one, other, is_conflict
):
    assert addresses_used_twice([one, other]) == (("10.0.0.1",) if is_conflict else ())


def test_duplicate_computer_names_are_detected_ignoring_case():
    plans = a_plan(a_node("HV01"), a_node("HV02")), a_plan(a_node("hv02"), a_node("HV03"))

    assert names_used_twice(plans) == ("hv02",)
