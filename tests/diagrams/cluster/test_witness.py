"""Tests the line between the client's network and a witness outside the cluster."""

from dataclasses import replace

import pytest

from planner.engine.diagrams.cluster.model import CLIENT_NETWORK
from planner.engine.diagrams.cluster.stores import WITNESS_ID
from planner.engine.schema import Quorum, Witness
from tests.diagrams.cluster.plans import ends, frame, having, parts, svg_of
from tests.documents.corpus import plan_named
from tests.support.faults import WITNESS, cluster_with


def drawn(witness, **options):
    plan = replace(plan_named("answers:2019-sas"), quorum=Quorum(witness=witness))
    return svg_of(plan, **options)


@pytest.mark.parametrize("narrow", [False, True])
@pytest.mark.parametrize("kind", ["cloud", "file_share"])
def test_remote_witness_is_joined_to_the_client_network(kind, narrow):
    svg = drawn(Witness(type=kind), narrow=narrow)

    (line,) = having(svg, "d-site-link")

    for part in (WITNESS_ID, CLIENT_NETWORK):
        left, top, right, bottom = frame(having(parts(svg)[part], "d-outside")[0])
        assert any(left - 1 < x < right + 1 and top - 1 < y < bottom + 1 for x, y in ends(line))


def test_witness_share_on_the_cluster_has_no_line():
    assert not having(drawn(Witness(type="file_share", on_cluster=True)), "d-site-link")


@pytest.mark.parametrize("compact", [False, True])
def test_line_of_the_witness_crosses_no_box(compact):
    boxes = parts(drawn(Witness(type="file_share"), compact=compact))

    _, _, witness_right, _ = frame(having(boxes[WITNESS_ID], "d-outside")[0])
    network_left, *_ = frame(having(boxes[CLIENT_NETWORK], "d-outside")[0])

    assert witness_right < network_left


@pytest.mark.parametrize(
    ("kind", "compact"), [("disk", False), ("cloud", False), ("file_share", True)]
)
def test_offline_witness_is_marked(kind, compact):
    plan = cluster_with(WITNESS)
    plan = replace(plan, quorum=Quorum(witness=replace(plan.quorum.witness, type=kind)))

    for faults in ((WITNESS,), ()):
        box = parts(svg_of(replace(plan, observed=faults), compact=compact))[WITNESS_ID]
        assert ("Offline" in "".join(box.itertext())) == bool(faults)
