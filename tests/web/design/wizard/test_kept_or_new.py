"""Tests that a change orders what its steps call new, whatever the models are."""

from functools import cache

import pytest

from planner.engine.comparison.planned_values import planned_values
from planner.engine.core.paths import with_value
from planner.engine.core.running.baseline import (
    devices,
    existing_device,
    retired_devices,
    start_change,
)
from planner.engine.designer.changes.change_request import ChangeRequest, apply_request
from planner.engine.designer.changes.planned_changes import add_node, replace_servers
from planner.engine.offers.pieces import pieces
from planner.services.plans.sent_marks import with_marked_replacements
from planner.services.plans.today import create_project
from tests.support.running import running_cluster
from tests.support.stored import now
from tests.web.design.pages import open_step

R640, R660 = "Dell PowerEdge R640", "Dell PowerEdge R660"


@cache
def today(model=""):
    server = f"{model}, Intel, 2 x 12 cores, 256 GB".removeprefix(", ")
    return running_cluster(
        servers=[server] * 3, storage="iSCSI, 20 TB, 2 controllers", node_names="HV1", switches=4
    )


@pytest.fixture
def store(team, alice):
    return lambda plan: create_project(team=team, plan=start_change(plan), by=alice)


def ordered(row):
    plan = now(row)
    return [device.name for device in devices(plan) if not existing_device(plan, device)]


def retired(row):
    return [device.name for device in retired_devices(now(row))]


@pytest.mark.parametrize("model", ["", R640])
def test_new_servers_are_ordered_whole_whatever_today_lists(web, store, model):
    row = store(today(model))

    page = open_step(web, row, "nodes")
    page.save(server_1_origin="new", server_1_product=R660, server_1_memory="512")

    assert (ordered(row), retired(row)) == (["HV4", "HV5", "HV6"], ["HV1", "HV2", "HV3"])
    assert {(node.model, node.memory_gib) for node in now(row).nodes} == {("PowerEdge R660", 512)}
    hardware = {
        piece.kind: count for piece, count in pieces(now(row)).items() if piece.kind != "licences"
    }
    assert hardware == {"server": 3}
    assert open_step(web, row, "nodes").values["server_1_origin"] == "new"


def test_model_of_kept_servers_orders_nothing_and_says_so(web, store):
    row = store(today(R640))
    page = open_step(web, row, "nodes")

    assert "select New" in page.type(server_1_product=R660).text
    page.save(server_1_product=R660)

    assert [node.replacement for node in now(row).nodes] == [False] * 3
    assert ordered(row) == []


def test_stored_change_shows_and_keeps_what_its_models_implied(web, store):
    row = store(with_value(start_change(today(R640)), "nodes/*/model", "PowerEdge R660"))
    page = open_step(web, row, "nodes")
    assert page.values["server_1_origin"] == "new"

    page.save(server_1_product="")

    assert ordered(row) == ["HV1", "HV2", "HV3"]


@pytest.mark.parametrize("model", ["", R640])
def test_added_node_has_a_row_of_its_own(web, store, model):
    row = store(add_node(today(model)))
    page = open_step(web, row, "nodes")
    assert (page.values["server_1_origin"], page.values["server_2_origin"]) == ("kept", "new")

    page.save(server_2_product=R660, server_2_processor="Xeon Gold 6526Y", server_2_cores="")

    assert ordered(row) == ["HV4"]
    assert [node.processor.model for node in now(row).nodes] == [None] * 3 + ["Xeon Gold 6526Y"]


@pytest.mark.parametrize(
    ("origin", "last_node", "expected"), [("new", "HV4", ["HV3"]), ("kept", "HV3", [])]
)
def test_one_server_can_be_replaced_or_upgraded(web, store, origin, last_node, expected):
    row = store(today(R640))
    page = open_step(web, row, "nodes").submit("Add a different server")

    page.save(server_1_count="2", server_2_origin=origin, server_2_memory="512")

    node = now(row).nodes[-1]
    assert (node.name, node.memory_gib, retired(row)) == (last_node, 512, expected)
    assert node.model == ("PowerEdge R640" if origin == "kept" else None)


def test_quantities_move_servers_between_kept_and_new(web, store):
    row = store(replace_servers(today(R640), ["HV3"]))
    open_step(web, row, "nodes").save(server_2_product=R660)

    open_step(web, row, "nodes").save(server_1_count="1", server_2_count="2")
    assert retired(row) == ["HV2", "HV3"]
    assert [node.model[-4:] for node in now(row).nodes] == ["R640", "R660", "R660"]

    open_step(web, row, "nodes").save(server_1_count="3", server_2_count="1")
    assert (retired(row), len(ordered(row))) == ([], 1)


@pytest.mark.parametrize(
    ("typed", "field"),
    [
        ({"server_2_origin": "kept"}, "server_2_origin"),
        ({"server_1_processor": "AMD"}, "server_1_processor"),
        ({"server_1_count": "4", "server_1_product": R660}, "server_1_count"),
    ],
)
def test_impossible_kept_row_is_refused_beside_its_field(web, store, typed, field):
    page = open_step(web, store(add_node(today())), "nodes").submit(**typed)

    assert list(page.errors) == [field]
    assert typed.items() <= page.values.items()


def test_one_option_replaces_the_servers_and_the_array(web, store):
    row = store(replace_servers(today()))

    open_step(web, row, "storage").save(array_origin="new", array="Dell ME5024", capacity="40")

    assert ordered(row) == ["HV4", "HV5", "HV6", "SAN02"]
    values = open_step(web, row, "storage").values
    assert (values["array"], values["capacity"]) == ("Dell ME5024", "40")


def test_kept_array_cannot_become_a_file_server(web, store):
    row = store(today())
    open_step(web, row, "storage").save(capacity="40")
    assert now(row).storage.arrays[0].replacement is False

    open_step(web, row, "storage").save(storage="smb")

    assert retired(row) == ["SAN01"]


def test_each_set_of_switches_has_its_own_answer(web, store):
    row = store(with_value(today(), "switches/*/model", "Old 24"))

    open_step(web, row, "networking").save(storage_switch_origin="new")

    assert ordered(row) == ["STOR-A", "STOR-B"]
    assert [switch.model for switch in now(row).switches] == ["Old 24", "Old 24", None, None]


def test_model_of_new_switches_is_ordered_and_leaves_kept_ones_alone(web, store):
    row = store(with_value(today(), "switches/*/model", "Old 24"))

    page = open_step(web, row, "networking")
    page.save(switch_origin="new", new_switch_model="New 48", new_storage_switch_model="Unused")

    assert [switch.model for switch in now(row).switches] == ["New 48"] * 2 + ["Old 24"] * 2
    assert {piece.model: count for piece, count in pieces(now(row)).items()} == {"New 48": 2}
    page = open_step(web, row, "networking")
    assert page.values["new_switch_model"] == "New 48"
    page.save(new_switch_model="Old 24")
    assert ordered(row) == ["LAN-A", "LAN-B"]


def test_keeping_everything_again_leaves_nothing_to_change(web, store):
    row = store(today(R640))
    fields = ("server_1_origin", "array_origin", "switch_origin", "storage_switch_origin")
    open_step(web, row).save(**dict.fromkeys(fields, "new"), server_1_product=R660, array="ME5024")
    assert len(retired(row)) == 8

    open_step(web, row).save(**dict.fromkeys(fields, "kept"))

    assert planned_values(now(row)) == []


def test_only_a_change_asks(web, team, alice):
    described = create_project(team=team, plan=today(), by=alice)

    assert not [name for name in open_step(web, described).values if name.endswith("origin")]


@pytest.mark.parametrize(
    ("step", "field", "summary", "sentence"),
    [
        ("nodes", "server_1_origin", "New hardware in each node", "Remove 3 servers"),
        (
            "storage",
            "array_origin",
            "20 TB of usable capacity and storage set to “New”",
            "Remove 1 storage array",
        ),
        ("networking", "switch_origin", "LAN switches set to “New”", "Replace LAN-A and LAN-B"),
    ],
)
def test_review_describes_a_replacement_and_no_upgrade(
    web, publish, step, field, summary, sentence
):
    row = publish(with_value(today(), "switches/*/model", "Old 24"))

    review = open_step(web, row, step).submit(**{field: "new"}).response.context["review"]

    assert review["summary"].asked.split() == summary.split()
    assert any(text.startswith(sentence) for text in review["summary"].hardware)


def test_kept_array_is_replaced_once_the_api_marks_it_as_a_purchase(web, store):
    row = store(today())
    open_step(web, row, "storage").save(capacity="40")

    plan = with_marked_replacements(now(row), with_value(now(row), "storage/arrays/*/owned", False))

    assert [device.name for device in retired_devices(plan)] == ["SAN01"]


def test_kept_brings_back_all_servers_as_they_are_although_fewer_replaced_them(web, store):
    cluster = running_cluster(servers=["Intel, 2 x 6 cores, 96 GB"] * 4)
    row = store(apply_request(cluster, ChangeRequest(frozenset({"servers"}))))
    assert len(ordered(row)) == 3

    open_step(web, row, "nodes").save(server_1_origin="kept")

    assert planned_values(now(row)) == []
