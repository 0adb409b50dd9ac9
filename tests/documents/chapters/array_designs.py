"""Designs whose array is named, or runs on the nodes."""

from planner.engine.designer.answering import answers_of, change_answers
from planner.engine.schema import ArrayPort
from tests.support.builders import a_network, a_nic, a_node, a_plan, an_array, an_interface, storage


def on_nodes(second="10.0.1.2", port=None, **values):
    """Return two nodes with a data cable and a mirror cable, and an array at their addresses."""
    networks = {"Data": "10.0.1", "Sync": "10.0.2"}
    nodes = (
        a_node(
            f"HV{number}",
            nics=tuple(a_nic(name, direct_cable=True) for name in networks),
            interfaces=tuple(an_interface(n, n, f"{net}.{number}") for n, net in networks.items()),
        )
        for number in (1, 2)
    )
    ports = tuple(
        ArrayPort(name=name, controller=name, network="Data", address=address, **(port or {}))
        for name, address in (("HV1", "10.0.1.1"), ("HV2", second))
    )
    plan = a_plan(*nodes, networks=tuple(a_network(name, "iscsi") for name in networks))
    return storage(plan, type="iscsi", arrays=(an_array(ports=ports, rack="R1", **values),))


def answered(plan, **answers):
    return change_answers(plan, answers_of(plan).given(**answers))
