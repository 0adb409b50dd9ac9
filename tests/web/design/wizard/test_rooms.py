"""Tests for the wizard's questions about two server rooms."""

import pytest

from planner.engine.designer.questions.question import AnswersError
from planner.engine.designer.quick_start import quick_start
from tests.support.stored import now
from tests.web.design.pages import open_step


@pytest.fixture
def stretched(store):
    return store(quick_start({"rooms": 2}))


def test_selecting_two_and_next_gives_the_plan_of_an_answer_file(first_step):
    page = first_step.submit(rooms=2).continue_to("build-plan")

    assert page.texts("//h1") == ["Your build plan is ready"]
    assert "If either room fails, its VMs restart in the other room." in page.text
    assert "If the rooms lose contact, one room keeps quorum" in page.text
    assert "The links between the rooms follow separate cable routes." in page.text
    assert now(page.row) == quick_start({"rooms": 2})


def test_one_room_has_no_further_questions(web, row, stretched):
    def fields(plan_row):
        return set(open_step(web, plan_row).form.inputs.keys())

    assert fields(stretched) - fields(row) >= {
        *("server_1_room", "arrays", "automatic_failover", "witness_room"),
        *("routes", "route_gbps", "round_trip_ms"),
    }


def test_going_back_to_one_room_needs_no_review(web, stretched):
    page = open_step(web, stretched, "project").submit(rooms=1)

    assert not page.is_review
    assert now(stretched) == quick_start({})


def test_repeated_room_name_is_reported_at_its_field(web, row):
    page = open_step(web, row, "project").submit(rooms=2, room_1="North", room_2="north")

    assert page.errors == {"room_2": "Give each room a unique name."}


@pytest.mark.parametrize(
    ("field", "value", "text"),
    [
        ("storage", "sas", "SAS"),
        ("storage", "smb", "SMB"),
        ("storage", "storage_spaces_direct", "S2D"),
        ("storage_cabling", "direct", "direct"),
    ],
)
def test_choice_is_disabled_with_the_message_of_an_answer_file(web, store, field, value, text):
    version = {"windows_server": "2022"}
    with pytest.raises(AnswersError) as refusal:
        quick_start({"rooms": 2, field: text, **version})

    storage = open_step(web, store(quick_start({"rooms": 2, **version})), "storage")
    project = open_step(web, store(quick_start({field: text, **version})), "project")

    assert value not in storage.offered(field)
    assert project.offered("rooms") == ["1"]
    assert refusal.value.message in storage.text
    assert refusal.value.message in project.text


def test_known_servers_go_into_their_rooms(web, stretched):
    typed = {"server_1_count": "2", "server_1_room": "1", "server_1_memory": "512"}
    typed |= {"server_2_count": "2", "server_2_room": "2", "server_2_memory": "384"}

    open_step(web, stretched, "nodes").submit("Add a different", servers="known").save(**typed)

    nodes = [(node.site, node.memory_gib, node.nics[0].switch) for node in now(stretched).nodes]
    assert nodes == [("Room 1", 512, "LAN-A")] * 2 + [("Room 2", 384, "LAN-A2")] * 2
    assert typed.items() <= open_step(web, stretched, "nodes").values.items()


def test_confirmed_facts_are_no_longer_conditions(web, stretched):
    page = open_step(web, stretched, "storage").submit(automatic_failover="automatic")

    page = page.continue_to("build-plan", routes=2, route_gbps="10", round_trip_ms="0.3 ms")

    routes = [(link.bandwidth_mbps, link.round_trip_ms) for link in now(stretched).site_links]
    assert routes == [(10_000, 0.3)] * 2
    assert page.texts("//*[@class='room-outcomes']//li") == [
        "The arrays' mediator runs outside both rooms.",
        "Each room has its own internet connection.",
        "The core network, gateway, DNS and Active Directory do not depend on one room.",
    ]


@pytest.mark.parametrize(
    ("step", "typed", "finding"),
    [
        ("storage", {"arrays": 1}, "does not replicate"),
        ("storage", {"witness": "file_share", "witness_room": 2}, "same site"),
        ("networking", {"routes": 1}, "same route"),
        ("nodes", {"servers": "known", "server_1_memory": 256}, "Room"),
    ],
)
def test_weakness_is_a_risk_on_its_step(web, stretched, step, typed, finding):
    level, text = open_step(web, stretched, step).type(**typed).checks[0]

    assert "Risk" in level
    assert finding in text


def test_going_back_to_one_room_names_the_entered_values_that_it_discards(web, stretched):
    open_step(web, stretched).save(room_1="North", room_2="South", routes=2, round_trip_ms="0.4")

    page = open_step(web, stretched, "project").submit(rooms=1)

    assert page.is_review
    assert "Discard the room names North and South." in page.text
    assert "Discard the entered cable routes and round-trip time between the rooms." in page.text


@pytest.mark.parametrize(
    ("rooms", "positions"), [([1, 2, 1, 2], "1 and 3"), ([2, 1, 1, 2], "2 and 3")]
)
def test_node_names_say_which_positions_are_in_the_first_room(web, store, rooms, positions):
    row = store(quick_start({"rooms": ["North", "South"], "nodes": 4, "node_rooms": rooms}))

    assert f"North gets names {positions}." in open_step(web, row, "addresses").text
