"""Tests for the Nodes step."""

import pytest

from planner.engine.designer.quick_start import quick_start
from planner.services.releases import release_plan
from tests.support.stored import now
from tests.web.design.pages import example, open_step

ADD = "Add a different server"


def server(key, *values):
    columns = ("count", "product", "processor", "sockets", "cores", "memory")
    return {f"server_{key}_{e}": str(value) for e, value in zip(columns, values, strict=True)}


def memory(row):
    return [node.memory_gib for node in now(row).nodes]


@pytest.fixture
def unlike(store):
    return store(quick_start({"servers": ["256 GB", "384 GB", "256 GB"], "owned": "servers"}))


def test_unlike_servers_give_quick_start_plan_and_are_shown_again(web, row):
    typed = server(1, 1, "Fabrikam R2", "Intel", 2, 16, 256) | server(2, 2, "", "AMD", 1, 24, 384)
    typed |= {"owns_servers": "on"}

    open_step(web, row, "nodes").submit(ADD, servers="known").leave(**typed)

    servers = ["Fabrikam R2, Intel, 2 x 16 cores, 256 GB", *["AMD, 1 x 24 cores, 384 GB"] * 2]
    assert now(row) == quick_start({"servers": servers, "owned": "servers"})
    assert typed.items() <= open_step(web, row, "nodes").values.items()
    assert "AMD" in open_step(web, row, "nodes").checks[0][1]


@pytest.mark.parametrize(
    "typed",
    [{"server_1_memory": "", "server_1_count": ""}, {"servers": "sized", "suggest_nodes": "on"}],
)
def test_entered_values_can_be_handed_back(web, store, typed):
    row = store(quick_start({"server": "1024 GB", "nodes": 5}))

    open_step(web, row, "nodes").save(**typed)

    assert now(row) == quick_start({})


def test_suggested_size_follows_the_quantity(web, row):
    page = open_step(web, row, "nodes")

    update = page.type(servers="known", server_1_count="2")

    assert [e.suggested["server_1_memory"] for e in (page, update)] == ["384", "768"]


def test_nodes_keep_their_servers_when_a_quantity_grows(web, unlike):
    open_step(web, unlike, "nodes").save(server_1_count="3")

    assert memory(unlike) == [256, 384, 256, 256]


def test_removing_a_row_keeps_other_input_and_saves_nothing_yet(web, unlike):
    page = open_step(web, unlike, "nodes").submit("Remove server 1", server_2_count="2")
    assert page.row.version == 1

    page.save()

    assert memory(unlike) == [384, 384]


def test_removing_a_row_removes_its_own_nodes(web, store):
    row = store(
        quick_start({"servers": ["256 GB", "384 GB", "384 GB"], "node_names": "OAK, ELM, ASH"})
    )

    open_step(web, row, "nodes").submit("Remove server 1").save()

    assert list(row.nodes.values_list("name", "memory_gib")) == [("ELM", 384), ("ASH", 384)]


def test_unlike_servers_can_be_sized_again(web, unlike):
    open_step(web, unlike, "nodes").save(servers="sized")

    assert now(unlike) == quick_start({"nodes": 3})


def test_link_with_number_of_nodes_presets_the_last_quantity(web, unlike):
    assert open_step(web, unlike, "nodes", nodes=4).values["server_2_count"] == "2"


def test_too_many_servers_in_total_are_refused_at_a_quantity(web, unlike):
    page = open_step(web, unlike, "nodes").submit(server_2_count="63")

    assert list(page.errors) == ["server_2_count"]


def test_owned_checkbox_can_be_cleared(web, unlike):
    page = open_step(web, unlike, "nodes")
    page.tree.get_element_by_id("id_owns_servers").checked = False

    page.save()

    assert not any(node.owned for node in now(unlike).nodes)


def test_review_names_the_nodes_that_change(web, unlike, alice):
    release_plan(row=unlike, by=alice, status="approval")

    review = open_step(web, unlike, "nodes").submit(server_2_memory="512")

    assert review.texts("//*[@class='lede']")[0].startswith("512 GiB of memory in HV02")


def test_vendor_follows_the_processor_model(web, store):
    row = store(example("iscsi-2node-2025"))

    open_step(web, row, "nodes").save(server_1_processor="AMD EPYC 9124")

    assert {node.processor.vendor for node in now(row).nodes} == {"amd"}


def test_node_added_to_owned_servers_is_new_and_named_beside_the_checkbox(web, store):
    row = store(quick_start({"nodes": 2, "server": "2 x 16 cores, 768 GB", "owned": "servers"}))

    open_step(web, row, "nodes").save(server_1_count="3")

    assert [node.owned for node in now(row).nodes] == [True, True, False]
    assert "HV03" in open_step(web, row, "nodes").texts("//label[@for='id_owns_servers']")[0]
