"""Tests that the ports, cables and VMs in the SVG are those of the plan."""

from collections import Counter
from dataclasses import replace

import pytest

from planner.engine.analysis.capacity.memory import node_memory
from planner.engine.analysis.connections.direct_cables import direct_partners
from planner.engine.analysis.connections.switch_links import switch_links, uplinks
from planner.engine.analysis.placement import place_all
from planner.engine.analysis.placement.model import instance_names
from planner.engine.core.hardware.host_ports import physical_port
from planner.engine.core.paths import path
from planner.engine.diagrams.cluster.memory_grid import GAPS
from planner.engine.schema import Certification
from tests.designs import DESIGNS
from tests.diagrams.cluster.plans import (
    cables_in,
    classes,
    frame,
    having,
    parts,
    plans,
    shown_nodes,
    svg_of,
    texts,
    tiles,
    with_links_between_sites,
)
from tests.support.builders import EXAMPLES, a_node, a_plan, a_vm, example

NAMES = [*(file.stem for file in sorted(EXAMPLES.glob("*.json"))), *DESIGNS]


def ports_in_plan(plan, nodes):
    """Map each physical port of these nodes and of the arrays to its switch."""
    ports = {}
    for node in nodes:
        adapters = [*(("nics", each) for each in node.nics), *(("hbas", e) for e in node.hbas)]
        sockets = {}
        for kind, adapter in sorted(adapters, key=lambda each: each[1].switch is None):
            port = path("nodes", node.name, kind, adapter.name), adapter.switch
            sockets.setdefault(physical_port(adapter), port)
        ports |= dict(sockets.values())
    for array in plan.storage.arrays:
        ports |= {
            path("storage", "arrays", array.name, "ports", e.name): e.switch for e in array.ports
        }
    return ports


def cables_in_plan(plan, ports, switches):
    cables = Counter()
    for port, switch in ports.items():
        partner = direct_partners(plan).get(port)
        if switch:
            cables[frozenset((port, path("switches", switch)))] = 1
        elif partner and partner.subject in ports:
            cables[frozenset((port, partner.subject))] = 1
    for link in switch_links(plan):
        if {link.a, link.b} <= switches:
            cables[frozenset((path("switches", link.a), path("switches", link.b)))] = link.cables
    for uplink in uplinks(plan):
        if uplink.switch in switches:
            cables[frozenset((path("switches", uplink.switch), "client-network"))] = uplink.cables
    return cables


def assert_cabled_as_planned(plan, svg):
    ports = ports_in_plan(plan, shown_nodes(plan, svg))
    drawn = parts(svg)
    switches = {each.name for each in plan.switches if path("switches", each.name) in drawn}

    assert {name for name, part in drawn.items() if having(part, "d-port")} == set(ports)
    assert Counter(ends for ends, _ in cables_in(svg)) == cables_in_plan(plan, ports, switches)


def assert_vms_as_placed(plan, svg):
    memory = {name: vm.memory_gib for vm in plan.vms for name in instance_names(vm)}
    for node in shown_nodes(plan, svg):
        placed = [memory[vm] for vm, host in place_all(plan).hosts.items() if host == node.name]
        shape = parts(svg)[path("nodes", node.name)]
        drawn = list(memory_of_tiles(plan, node, shape))
        is_merged = bool(having(shape, "is-many"))
        single = sorted(placed, reverse=True)[: len(drawn) - is_merged]

        assert drawn[: len(single)] == pytest.approx(single, abs=0.5)
        assert sum(drawn) == pytest.approx(sum(placed), rel=0.02)
        assert is_merged or len(drawn) == len(placed)


def memory_of_tiles(plan, node, shape):
    """Yield the memory that each tile stands for, measured against the node's whole grid."""
    left, top, right, bottom = frame(having(shape, "d-tray")[-1])
    for tile in tiles(shape):
        gap = min(GAPS.values(), key=lambda gap: abs(gap - float(tile.get("rx")) - 0.1))
        x, y, end_x, end_y = frame(tile)
        grid = (right - left - 16 + gap) * (bottom - top - 20 + gap)
        share = (end_x - x + gap) * (end_y - y + gap) / grid
        yield share * node_memory(plan, node).usable_gib


@pytest.mark.sampled(1)
@pytest.mark.parametrize("name", [*NAMES, "16 nodes", "64 nodes", "unlike nodes"])
def test_drawing_shows_the_ports_cables_and_vms_of_the_plan(name):
    plan = plans()[name]

    for svg in (svg_of(plan), svg_of(plan, narrow=True)):
        assert_cabled_as_planned(plan, svg)
        assert_vms_as_placed(plan, svg)


@pytest.mark.parametrize("narrow", [False, True])
def test_links_between_sites_reach_their_switches(narrow):
    plan = with_links_between_sites(example("fc-8node-2025"))

    assert_cabled_as_planned(plan, svg_of(plan, narrow=narrow))


def test_drawing_invents_no_links_or_uplinks():
    plan = example("iscsi-2node-2025")
    alone = (replace(each, connected_to=(), uplink_cables=None) for each in plan.switches)

    svg = svg_of(replace(plan, switches=tuple(alone)))

    assert "client-network" not in parts(svg)
    assert [e for e, _ in cables_in(svg) if all(n.startswith("switches/") for n in e)] == []


@pytest.mark.parametrize(
    ("name", "narrow", "titles"),
    [
        ("4 nodes", False, ["HV001", "HV002", "HV003", "HV004"]),
        ("4 nodes", True, ["HV001", "HV002 to HV004"]),
        ("64 nodes", False, ["HV001", "HV002 to HV063", "HV064"]),
        (
            "fc-8node-2025",
            False,
            ["FHV-A01", "FHV-A02 to FHV-A04", "FHV-B01", "FHV-B02 to FHV-B04"],
        ),
    ],
)
def test_nodes_fold_into_stacks(name, narrow, titles):
    svg = svg_of(plans()[name], narrow=narrow)

    assert [
        texts(parts(svg)[f"nodes/{n.name}"])[0] for n in shown_nodes(plans()[name], svg)
    ] == titles


def test_stack_of_unlike_nodes_claims_no_size():
    assert "Different sizes" in texts(parts(svg_of(plans()["unlike nodes"]))["nodes/HV002"])


def test_thousands_of_vms_fill_the_grid_by_memory():
    nodes = (a_node(f"HV{number}", memory_gib=1024) for number in range(4))
    plan = a_plan(*nodes, vms=(a_vm(count=2000, memory_gib=1, vcpus=1),))

    svg = svg_of(plan)

    assert [classes(tile) for tile in tiles(svg)] == [{"is-many"}] * 4
    assert_vms_as_placed(plan, svg)


@pytest.mark.parametrize(("size_gib", "label"), [(500, "500 GiB"), (8192, "8 TiB")])
def test_volumes_use_the_units_of_windows(size_gib, label):
    plan = example("article-3nic-iscsi")
    volumes = (replace(each, size_gib=size_gib) for each in plan.storage.volumes)

    svg = svg_of(replace(plan, storage=replace(plan.storage, volumes=tuple(volumes))))

    labels = texts(parts(svg)["storage/volumes/" + plan.storage.volumes[1].name])
    assert labels[-1] == label


def test_vms_without_a_node_are_counted():
    plan = a_plan(a_node(memory_gib=64), vms=(a_vm(count=5, memory_gib=24, vcpus=1),))

    assert "3 VMs do not fit on any node" in texts(svg_of(plan))


def test_vms_of_unknown_size_are_not_shown_as_free_memory():
    assert "VMs appear once all sizes are set" in texts(svg_of(example("half-done-2019")))


@pytest.mark.parametrize(
    ("kind", "title"),
    [
        ("disk", "Witness"),
        ("disk_only", "Witness"),
        ("file_share", "File share witness"),
        ("cloud", "Cloud witness"),
        ("usb", "USB witness"),
        ("none", None),
        (None, None),
    ],
)
def test_witness_is_shown_by_its_type(kind, title):
    plan = example("article-fc")
    quorum = replace(plan.quorum, witness=replace(plan.quorum.witness, type=kind))

    witness = parts(svg_of(replace(plan, quorum=quorum))).get("quorum/witness")

    assert (None if witness is None else texts(witness)[0]) == title


@pytest.mark.parametrize(
    ("status", "version", "mark"),
    [
        ("certified", "2022", "is-certified"),
        ("certified", "2019", "is-unknown"),
        ("certified", None, "is-unknown"),
        ("not_certified", None, "is-not-certified"),
        ("not_certified", "2019", "is-unknown"),
        (None, None, "is-unknown"),
    ],
)
def test_stack_has_the_worst_mark_of_its_nodes(status, version, mark):
    plan = example("iscsi-6node-2022")
    hidden = replace(
        plan.nodes[3], certification=Certification(status=status, windows_server=version)
    )
    plan = replace(plan, nodes=(*plan.nodes[:3], hidden, *plan.nodes[4:]))

    stack = parts(svg_of(plan, marks=True))[path("nodes", plan.nodes[1].name)]

    assert [classes(each) for each in having(stack, "d-mark")] == [{"d-mark", mark}]
