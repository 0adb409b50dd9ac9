import pytest

from planner.engine.rules import Problem, Unknown
from planner.engine.rules.checks.network.cabling import port_taken_twice, too_few_direct_cables
from planner.engine.schema import ArrayPort, Storage
from tests.support.builders import (
    a_network,
    a_nic,
    a_node,
    a_plan,
    a_switch,
    an_array,
    an_hba,
    an_interface,
)


def cabled(first, second):
    """Return a plan with NIC1 of HV01 and HBA1 of HV02 cabled to the given (switch, port) pairs."""
    nic = a_nic(switch=first[0], switch_port=first[1])
    hba = an_hba(switch=second[0], switch_port=second[1])
    nodes = (a_node("HV01", nics=(nic,)), a_node("HV02", hbas=(hba,)))
    return a_plan(*nodes, switches=(a_switch("SW1"), a_switch("SW2")))


@pytest.mark.parametrize(
    ("plan", "expected"),
    [
        (cabled(("SW1", "1"), ("SW1", "2")), []),
        (cabled(("SW1", "1"), ("SW2", "1")), []),
        (cabled(("SW1", None), ("SW1", None)), []),
        (
            cabled(("SW1", "Gi0/1"), ("sw1", "gi0/1 ")),
            [
                Problem(
                    "switches/SW1",
                    "Port Gi0/1 on switch SW1 is assigned to more than one connection: NIC1 on "
                    "HV01 and HBA1 on HV02.",
                )
            ],
        ),
    ],
    ids=["two ports", "two switches", "not decided", "one port"],
)
def test_switch_port_assigned_to_two_adapters_is_reported(plan, expected):
    assert list(port_taken_twice(plan)) == expected


def on_port_7(nodes=(), **ports):
    """Return a plan with ``nodes`` and an array whose ports all connect to port 7 of SW1.

    ``ports`` maps the name of each array port to its (controller, network).
    """
    targets = (
        ArrayPort(name=name, switch="SW1", switch_port="7", controller=side, network=network)
        for name, (side, network) in ports.items()
    )
    storage = Storage(arrays=(an_array(ports=tuple(targets)),))
    networks = (a_network("iSCSI-1"), a_network("iSCSI-2"))
    return a_plan(*nodes, switches=(a_switch("SW1"),), storage=storage, networks=networks)


def with_bmc(name="HV01", **values):
    return a_node(name, management_switch="SW1", management_switch_port="7", **values)


@pytest.mark.parametrize(
    ("plan", "names"),
    [
        (on_port_7((with_bmc(),), P1=("A", None)), "P1 on SAN01 and BMC on HV01"),
        (on_port_7((with_bmc(), with_bmc("HV02"))), "BMC on HV01 and BMC on HV02"),
        (on_port_7(P1=("A", "iSCSI-1"), P2=("A", "iSCSI-1")), "P1 on SAN01 and P2 on SAN01"),
        (on_port_7(P1=("A", "iSCSI-1"), P2=("B", "iSCSI-2")), "P1 on SAN01 and P2 on SAN01"),
        (on_port_7(P1=("A", "iSCSI-1"), P2=("A", "iSCSI-2")), ""),
        (on_port_7((with_bmc(chassis="C1"), with_bmc("HV02", chassis="c1"))), ""),
        (on_port_7((with_bmc(nics=(a_nic(switch="SW1", switch_port="7"),)),)), ""),
    ],
    ids=["array", "BMCs", "one VLAN", "controllers", "VLANs", "chassis", "shared with a NIC"],
)
def test_switch_port_conflicts_include_array_ports_and_bmcs(plan, names):
    found = [each.message for each in port_taken_twice(plan)]

    message = f"Port 7 on switch SW1 is assigned to more than one connection: {names}."
    assert found == ([message] if names else [])


def test_nic_with_unset_switch_is_open_question_not_direct_cable_if_other_nodes_use_switch():
    def node(name, **values):
        return a_node(name, nics=(a_nic(switch_port="7", **values),), interfaces=(an_interface(),))

    on_switch = tuple(node(name, switch="SW1") for name in ("HV01", "HV02"))
    networks = (a_network("LAN", "cluster"),)
    still_open = a_plan(*on_switch, node("HV03"), networks=networks)
    alone = a_plan(*on_switch, node("HV03", direct_cable=True), networks=networks)

    assert list(too_few_direct_cables(still_open)) == [Unknown("nodes/HV03/nics/NIC1", "switch")]
    assert [found.subject for found in too_few_direct_cables(alone)] == ["networks/LAN"]
