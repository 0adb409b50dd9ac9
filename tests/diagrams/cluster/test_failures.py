"""Tests of the cluster drawing with a simulated failure, and with parts that can be selected."""

from collections import Counter
from dataclasses import replace

import pytest

from planner.engine.analysis.failures import components_of
from planner.engine.analysis.failures.failed_components import FailedComponents
from planner.engine.analysis.placement import place_all
from tests.diagrams.cluster.plans import (
    cables_in,
    failure_of,
    frame,
    having,
    link_to,
    parts,
    plans,
    svg_of,
    texts,
    tiles,
)
from tests.support.builders import example


def names_of_links(svg):
    return [link.findtext("title") for link in svg.iter("a")]


def test_restarted_vms_are_outlined_on_their_new_nodes():
    plan = example("s2d-4node-2022")
    failure = failure_of(plan, "node:EHV-S02")

    drawn = parts(svg_of(plan, failure=failure))

    restarted = {n.name: len(tiles(drawn[f"nodes/{n.name}"], "is-restarted")) for n in plan.nodes}
    assert Counter(restarted) == Counter(failure.hosts[name] for name in failure.restarted)
    assert len(tiles(drawn["nodes/EHV-S02"], "is-gone")) == len(failure.restarted) > 0
    assert "Failed" in texts(drawn["nodes/EHV-S02"])


@pytest.mark.parametrize("count", [4, 5, 13])
def test_node_shows_each_of_its_pool_drives(count):
    plan = example("s2d-4node-2022")
    drives = (replace(plan.nodes[0].drives[0], count=count),)
    plan = replace(plan, nodes=tuple(replace(node, drives=drives) for node in plan.nodes[:2]))

    [bays] = having(parts(svg_of(plan))[f"nodes/{plan.nodes[0].name}"], "d-bay")

    assert len(bays) == count


def test_failed_drive_is_marked_in_its_node():
    plan = example("s2d-4node-2022")
    plan = replace(plan, nodes=plan.nodes[:2])
    failure = failure_of(plan, f"drive:EHV-S02/{plan.nodes[1].drives[0].name}")

    drawn = parts(svg_of(plan, failure=failure))

    marked = [len(having(drawn[f"nodes/{node.name}"], "is-failed")) for node in plan.nodes]
    assert marked == [0, 1]


def test_drawing_of_an_unknown_result_says_that_it_shows_the_worst_case():
    plan = example("fc-8node-2025")
    arrays = tuple(replace(each, automatic_failover=None) for each in plan.storage.arrays)
    plan = replace(plan, storage=replace(plan.storage, arrays=arrays))

    svg = svg_of(plan, failure=failure_of(plan, "array:ALT-A"))

    assert any(text.startswith("At worst, ") for text in texts(svg))


def test_vms_that_stay_down_remain_visible():
    plan = example("article-fc")

    svg = svg_of(plan, failure=failure_of(plan, "array:MSA01"))

    assert len(tiles(svg, "is-down")) == len(tiles(svg)) == 8
    assert "8 VMs stay down" in texts(svg)


@pytest.mark.parametrize(
    ("component", "ends"),
    [
        ("node:HV02", ("nodes/HV02/",)),
        ("nic:HV01/SET-1", ("nodes/HV01/nics/SET-1",)),
        ("switch:SW-LAN-B", ("switches/SW-LAN-B",)),
        ("array:PST01", ("storage/arrays/PST01/",)),
        ("witness", ()),
    ],
)
def test_only_the_cables_of_a_failed_part_are_down(component, ends):
    plan = example("iscsi-2node-2025")

    cables = list(cables_in(svg_of(plan, failure=failure_of(plan, component))))

    assert [down for _, down in cables] == [any(e.startswith(ends) for e in c) for c, _ in cables]
    assert any(down for _, down in cables) == bool(ends)


def test_failed_controller_takes_down_its_own_ports():
    plan = example("iscsi-2node-2025")
    own = {port.name for port in plan.storage.arrays[0].ports if port.controller == "A"}

    svg = svg_of(plan, failure=failure_of(plan, "controller:PST01/A"))

    down = {end for ends, is_down in cables_in(svg) for end in ends if is_down and "ports" in end}
    assert down == {f"storage/arrays/PST01/ports/{name}" for name in own}
    assert "Controller A failed" in texts(svg)


def test_failed_site_link_takes_down_the_cables_between_the_sites():
    plan = plans()["linked sites"]
    sites = {f"switches/{each.name}": each.site for each in plan.switches}

    svg = svg_of(plan, failure=failure_of(plan, f"link:{plan.site_links[0].name}"))

    down = [{sites.get(end) for end in ends} for ends, is_down in cables_in(svg) if is_down]
    assert down
    assert all(each == {"Room A", "Room B"} for each in down)


@pytest.mark.parametrize("narrow", [False, True])
def test_failed_node_is_shown_by_itself(narrow):
    plan = plans()["16 nodes"]

    svg = svg_of(plan, failure=failure_of(plan, "node:HV007,node:HV009"), narrow=narrow)

    assert [texts(parts(svg)[f"nodes/{name}"])[0] for name in ("HV007", "HV009")] == [
        "HV007",
        "HV009",
    ]


def test_every_part_is_a_named_link():
    plan = example("article-fc")
    selectable = ("node", "nic", "hba", "switch", "controller", "array", "witness")

    svg = svg_of(plan, failure=failure_of(plan, "node:FHV02"), links=link_to)

    expected = [link_to(part) for part in components_of(plan) if part.kind in selectable]
    assert sorted(link.get("href") for link in svg.iter("a")) == sorted(expected)
    assert svg.get("role") == "group"
    assert names_of_links(svg)[0] == "Fail FHV01"
    assert [name for name in names_of_links(svg) if "Fail " not in name] == ["Restore FHV02"]


def test_links_keep_their_ids_after_a_failure():
    plan = example("article-fc")

    def ids(**options):
        return [link.get("id") for link in svg_of(plan, links=link_to, **options).iter("a")]

    assert ids(failure=failure_of(plan, "node:FHV02")) == ids()
    assert len({*ids(), *ids(narrow=True)}) == 2 * len(ids())


@pytest.mark.parametrize("narrow", [False, True])
@pytest.mark.parametrize("name", ["iscsi-6node-2022", "many_nics_2019"])
def test_links_are_large_enough_to_select(name, narrow):
    links = svg_of(plans()[name], links=link_to, narrow=narrow).iter("a")

    largest = [max(min(r - x, b - y) for x, y, r, b in map(frame, a.iter("rect"))) for a in links]

    assert min(largest) >= 24.9


def test_drained_node_is_not_shown_as_failed():
    plan = example("iscsi-2node-2025")
    failure = failure_of(plan, "node:HV02")
    moved = tuple(name for name, host in place_all(plan).hosts.items() if host == "HV02")
    drain = replace(
        failure, broken=FailedComponents(), nodes_up=("HV01", "HV02"), restarted=(), moved=moved
    )

    def nodes_only(component):
        return link_to(component) if component.kind == "node" else None

    svg = svg_of(plan, failure=drain, drain=True, links=nodes_only)

    assert names_of_links(svg) == ["Drain HV01", "Resume HV02"]
    assert len(tiles(parts(svg)["nodes/HV01"], "is-moved")) == len(moved)
    assert "Drained" in texts(svg)
    assert having(svg, "is-failed") == []
