"""Tests the lines that are not cables from a port: switch links, and lines to shared parts."""

from dataclasses import replace

import pytest

from planner.engine.diagrams.cluster import DrawingOptions
from planner.engine.diagrams.cluster.reading import read_cluster
from tests.diagrams.cluster.plans import ends, frame, having, parts, plans, svg_of
from tests.support.builders import example

POOL = "s2d-4node-2022"


def link_roles(plan):
    cables = read_cluster(plan, DrawingOptions(), 4).cables
    return {e.role for e in cables if all(str(end).startswith("switches/") for end in (e.a, e.b))}


def touches(line, rect):
    left, top, right, bottom = frame(rect)
    return any(left - 1 < x < right + 1 and top - 1 < y < bottom + 1 for x, y in ends(line))


def test_switch_link_that_carries_storage_and_lan_traffic_has_the_storage_color():
    plan = example(POOL)
    networks = tuple(replace(each, purposes=(*each.purposes, "smb")) for each in plan.networks)

    assert link_roles(plan) == {"lan"}
    assert link_roles(replace(plan, networks=networks)) == {"storage"}


def test_storage_pool_is_joined_to_the_nodes():
    svg = svg_of(example(POOL))

    (line,) = having(svg, "d-pool-link")

    assert touches(line, having(parts(svg)["storage"], "d-pool")[0])
    assert any(touches(line, chassis) for chassis in having(svg, "d-chassis"))


@pytest.mark.slow
def test_everything_that_two_sites_share_is_joined_to_both():
    svg = svg_of(plans()["linked sites"])
    sites, lines = having(svg, "d-site"), having(svg, "d-shared-link")
    shared = [e for e in having(svg, "d-outside") if frame(e)[1] > frame(sites[0])[3]]
    link = next(part for name, part in parts(svg).items() if name.startswith("site_links/"))
    others = [box for box in shared if box not in list(link)]

    assert others
    for box in others:
        for site in sites:
            assert any(touches(line, box) and touches(line, site) for line in lines)
