"""The table of network cards reads a line from a quote."""

from functools import cache

import pytest

from planner.engine.designer.quick_start import quick_start
from planner.web.design.networking.networking import NetworkingForm
from tests.support.stored import now
from tests.web.design.pages import open_step

LINE = "Mellanox ConnectX-5 Dual Port 10/25GbE SFP28, OCP NIC 3.0"


@cache
def s2d_plan():
    return quick_start({"nodes": 2, "storage": "S2D"})


def typed(**cells):
    form = NetworkingForm(s2d_plan(), {f"card_1_{name}": text for name, text in cells.items()})
    form.full_clean()
    form.cards.describe_models()
    return form


@pytest.mark.parametrize(
    ("line", "ports", "speed"),
    [
        (LINE, 2, 25),
        ("Intel E810-XXVDA4 Ethernet 10Gb/25Gb 4\u2011port SFP28 Adapter for HPE", 4, 25),
        ("ThinkSystem Broadcom 5719 1GbE RJ45 4-Port OCP Ethernet Adapter", 4, 1),
        ("HPE Eth 10/25Gb 2p 640SFP28 Adptr", 2, 25),
        ("Cisco VIC 15428 4x 10/25/50G mLOM", 4, 50),
        ("Intel X710-T4L Quad Port 10GBASE-T", 4, 10),
        ("Intel X710-DA4 10GbE", 4, 10),
        ("Fabrikam QP 10/100/1000BASE-T", 4, 1),
        ("Fabrikam Quad Port Gigabit", 4, 1),
        ("1 x ConnectX-6 Dx PCIe 4.0 x16 100 Gbit/s Single-Port", 1, 100),
        ("Intel I350 Quad Port PCIe 2.1 x1 5GT/s", 4, 1),
        ("OCP 4x10", 4, 10),
    ],
)
def test_line_fills_the_ports_and_the_speed(line, ports, speed):
    form = typed(name=line)

    assert not form.errors
    assert form.cards.cards[0][:3] == (line, ports, speed)


@pytest.mark.parametrize(
    ("line", "remedy"),
    [
        ("Intel X710 Dual Port 10GbE + I350 Dual Port 1GbE", "each type of port"),
        ("Onboard 2x10GbE/2x1GbE", "each type of port"),
        (f"2 x {LINE}", "each card"),
        (f"{LINE} (2x)", "each card"),
        ("Onboard 10GbE", "number of ports"),
        ("Fabrikam Dual Port", "speed"),
        ("Emulex Dual Port 32Gb Fibre Channel", "speed"),
    ],
)
def test_unclear_line_needs_the_other_cells(line, remedy):
    assert remedy in typed(name=line).errors["card_1_name"][0]
    assert not typed(name=line, ports="2", speed="10").errors


def test_cells_take_precedence_over_the_line():
    table = typed(name=LINE, ports="1", speed="10").cards

    assert table.cards[0][1:3] == (1, 10)
    assert "The name says 2 ports, but" in table.notes[1]


@pytest.mark.parametrize(
    ("cells", "rdma"),
    [
        ({"name": "Broadcom 57416"}, "roce_v2"),
        ({"name": "Intel E810"}, "iwarp"),
        ({"name": "Intel X710"}, "none"),
        ({"name": "Fabrikam RoCEv2 adapter"}, "roce_v2"),
        ({"name": "Intel X722", "rdma": "roce_v2"}, "roce_v2"),
    ],
)
def test_only_an_untouched_rdma_choice_follows_the_model(cells, rdma):
    assert typed(ports="2", speed="10", **cells).cards.cards[0].rdma == rdma


def test_line_is_saved_as_entered_values(web, store):
    row = store(s2d_plan())
    line = "Broadcom 57416 Dual Port 10GbE BASE-T Adapter"

    open_step(web, row, "networking").save(card_1_name=line, card_2_name=line)

    nics = now(row).nodes[0].nics
    assert [(nic.speed_gbps, nic.rdma) for nic in nics] == [(10, "roce_v2")] * 4
    assert open_step(web, row, "networking").values["card_1_speed"] == "10"
