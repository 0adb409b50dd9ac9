"""Tests for the limits up to which a node accepts VMs."""

import pytest

from planner.engine.analysis.placement.model import NodeRoom, VmKind
from planner.engine.analysis.placement.node_capacity import NodeCapacity

VM = VmKind(memory=8, vcpus=4, nodes=1, exclusive=0)


@pytest.mark.parametrize(
    ("room", "fits"),
    [
        (NodeRoom(memory=8, vcpus=4, vms=1), True),
        (NodeRoom(memory=7, vcpus=4, vms=1), False),
        (NodeRoom(memory=8, vcpus=3, vms=1), False),
        (NodeRoom(memory=8, vcpus=4, vms=0), False),
    ],
)
def test_node_takes_vm_that_fits_exactly_but_nothing_larger(room, fits):
    capacity = NodeCapacity([room], up=1)

    assert capacity.takes(VM, 0) is fits
    assert capacity.spread(VM, 2) == ([0] if fits else [])
