"""Existing hosts that become nodes, on the wizard's Nodes step."""

import pytest

from planner.engine.core.running.kept_hosts import existing_hosts, kept_hosts, other_nodes
from planner.engine.designer.quick_start import quick_start
from tests.support.kept_hosts import HOST, one_kept_host, three_esxi_hosts
from tests.support.stored import now
from tests.web.design.pages import open_step

pytestmark = pytest.mark.django_db

KEPT = {
    "host_1_names": "OAK",
    "host_1_processor": "2 x Xeon Silver 4310",
    "host_1_memory": "384",
    "host_1_afterward": "node",
}


def counts(plan):
    return len(kept_hosts(plan)), len(other_nodes(plan))


@pytest.mark.parametrize(
    ("cells", "expected"),
    [
        ({}, (1, 1)),
        ({"server_1_count": "2"}, (1, 2)),
        ({"host_1_names": "OAK1 to OAK4"}, (4, 0)),
        ({"host_1_names": "OAK, ELM", "server_1_memory": "512"}, (2, 1)),
    ],
)
def test_quantity_counts_only_new_servers(web, store, cells, expected):
    row = store(quick_start({"scenario": "hyper_v_migration"}))

    open_step(web, row, "nodes").save(**KEPT | cells)

    plan = now(row)
    assert counts(plan) == expected
    assert {(node.owned, node.memory_gib) for _, node in kept_hosts(plan)} == {(True, 384)}
    assert not any(node.owned or node.processor.model for node in other_nodes(plan))


def test_different_new_servers_leave_the_kept_host_alone(web, store):
    plan = one_kept_host()
    row = store(plan)
    page = open_step(web, row, "nodes")
    assert (page.values["server_rows"], page.values["server_1_count"]) == ("1", "1")

    page.submit("Add a different server").save(server_2_memory="512")
    assert [node.memory_gib for node in other_nodes(now(row))] == [256, 512]

    open_step(web, row, "nodes").submit("Remove server 1").save()
    assert [node.memory_gib for node in other_nodes(now(row))] == [512]
    assert existing_hosts(now(row)) == existing_hosts(plan)


def test_retiring_the_host_needs_a_second_server(web, store):
    row = store(one_kept_host())

    page = open_step(web, row, "nodes").submit(host_1_afterward="retired")
    assert list(page.errors) == ["server_1_count"]
    page.save(server_1_count="2")

    assert [(node.model, bool(node.owned)) for node in now(row).nodes] == [
        ("PowerEdge R660", False)
    ] * 2
    assert existing_hosts(now(row))[0].model == "Dell PowerEdge R650"


def test_host_keeps_its_description_in_a_row_of_its_own(web, store):
    row = store(three_esxi_hosts())
    page = open_step(web, row, "nodes").submit("Add a different host")

    page.save(host_1_names="ESX1, ESX3", host_1_boot="sd_or_usb", host_2_names="ESX2")

    hosts = existing_hosts(now(row))
    assert counts(now(row)) == (2, 0)
    assert [(host.becomes_node, host.boot_device, host.memory_gib) for host in hosts] == [
        ("HV01", "sd_or_usb", 384),
        ("HV03", "sd_or_usb", 384),
        (None, None, 384),
    ]


def test_described_server_needs_a_quantity(web, store):
    row = store(three_esxi_hosts())

    page = open_step(web, row, "nodes").submit(server_1_memory="512", dep="no")
    assert list(page.errors) == ["server_1_count"]
    page.save(server_1_count="1")

    (added,) = other_nodes(now(row))
    assert (added.memory_gib, added.model, bool(added.owned)) == (512, None, False)
    assert {node.processor.dep for node in now(row).nodes} == {False}


def test_cards_that_a_host_lacks_are_ordered_even_beside_a_server_of_its_model(web, store):
    row = store(one_kept_host(server=HOST["server"]))
    page = open_step(web, row, "networking").submit("Remove HV02 card 2", node2_cards_differ="on")
    assert "HOST1" in page.texts("//*[@class='server-cards']//label")[0]

    page = page.submit("Check", node2_card_1_name="Onboard", node2_card_1_speed="1")
    assert "2 cards are ordered for HOST1" in page.text
    page.save()
    open_step(web, row, "networking").save(node2_card_3_speed="10")

    ((_, node),) = kept_hosts(now(row))
    assert [nic.speed_gbps for nic in node.nics if nic.owned is not False] == [10, 10]
