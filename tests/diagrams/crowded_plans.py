"""Plans whose names and networks are hard to draw."""

from itertools import combinations

from planner.engine.schema import ArrayPort
from tests.support.builders import (
    EXAMPLES,
    a_network,
    a_nic,
    a_node,
    a_plan,
    an_array,
    an_interface,
    example,
    storage,
)
from tests.support.large_plans import plan_of

LONG = "W" * 200
ARABIC = "\u0634\u0628\u0643\u0629 \u0627\u0644\u062a\u062e\u0632\u064a\u0646 " * 8
CHINESE = "\u7f51\u7edc\u5b58\u50a8" * 12
HOSTILE = "</text><script>&\"'\x00\u202e\ud7ff\ufffe {{ x }}"
MARKED = "e\u0301" * 60


def named(text, nodes=3):
    """Return a plan whose nodes, NICs, networks and array have names that start with ``text``."""
    networks = [
        a_network(f"{text}{index}", kind) for index, kind in enumerate(("vm", "iscsi", "smb"))
    ]
    nics = tuple(a_nic(f"{text}N{index}") for index in range(3))
    meets = tuple(
        an_interface(f"{text}{index}", f"{text}N{index}", f"10.0.{index}.7") for index in range(3)
    )
    servers = [
        a_node(f"{text}H{index}", vendor=text, model=text, site=text, nics=nics, interfaces=meets)
        for index in range(nodes)
    ]
    ports = tuple(ArrayPort(name=f"{text}P{index}", network=f"{text}{index}") for index in range(3))
    plan = a_plan(*servers, title="T", networks=tuple(networks))
    return storage(plan, type="iscsi", arrays=(an_array(f"{text}A", model=text, ports=ports),))


def crowded():
    """Return a plan that crowds the network diagram.

    It has 20 nodes of different models, each with two NICs on the same network, and five arrays
    with up to 20 ports each.
    """
    meets = (an_interface("LAN", "A", "10.0.0.1"), an_interface("LAN", "B", "10.0.0.2"))
    nodes = [
        a_node(f"HV{index}", nics=(a_nic("A"), a_nic("B")), interfaces=meets, model=f"M {index}")
        for index in range(20)
    ]
    ports = tuple(
        ArrayPort(name=f"P{index}", network="LAN", address="10.0.0.9") for index in range(20)
    )
    arrays = tuple(an_array(f"SAN{index}", ports=ports[: 20 - index]) for index in range(5))
    plan = a_plan(*nodes, networks=(a_network("LAN", subnet="10.0.0.0/24"),))
    return storage(plan, arrays=arrays)


def many_networks():
    networks = tuple(
        a_network(f"Network {index}", subnet=f"10.{index}.0.0/16") for index in range(40)
    )
    meets = tuple(
        an_interface(n.name, "NIC1", f"10.{index}.0.1") for index, n in enumerate(networks)
    )
    return a_plan(a_node(nics=(a_nic(),), interfaces=meets), networks=networks)


PLANS = {
    **{file.stem: example(file.stem) for file in sorted(EXAMPLES.glob("*.json"))},
    **{f"{count} nodes": plan_of(count, 10) for count in (2, 8, 16, 17, 64)},
    "long names": named(LONG),
    "long names in rows": named(LONG, nodes=13),
    "right to left": named(ARABIC),
    "Chinese": named(CHINESE),
    "hostile": named(HOSTILE),
    "marks": named(MARKED),
    "one letter": named("i"),
    "crowded": crowded(),
    "many networks": many_networks(),
    "networks alone": a_plan(networks=(a_network("LAN", "vm"), a_network(LONG))),
    "a node alone": a_plan(a_node()),
    "an array alone": storage(a_plan(), arrays=(an_array(),)),
}


def overlapping(labels):
    """Return the texts of each pair of labels whose bounding boxes overlap."""
    frames = [(label.text, *label.frame) for label in labels]
    return [
        (one[0], other[0])
        for one, other in combinations(frames, 2)
        if one[1] < other[3] and other[1] < one[3] and one[2] < other[4] and other[2] < one[4]
    ]
