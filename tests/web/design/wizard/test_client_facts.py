"""The wizard's questions about what the client keeps."""

import pytest

from clusterwright import quick_start
from planner.engine.core.running.baseline import start_change
from planner.engine.core.running.guessed_hardware import GUESSED_VOLUMES
from planner.engine.core.workload.vms import disks_by_volume
from planner.engine.designer.changes.planned_changes import replace_array
from planner.engine.offers.purchases import purchases
from planner.services.plans.today import create_project
from planner.web.design.networking.networking import NetworkingForm
from planner.web.design.storage.storage import StorageForm
from tests.designer.answering import volumes
from tests.support.running import running_cluster
from tests.support.stored import now
from tests.web.design.pages import open_step

FACTS = (
    "volume_1_size",
    "array_free",
    "mpio",
    "internet_lines",
    "switch_speed",
    "storage_switch_speed",
)


@pytest.fixture
def store(team, alice):
    return lambda plan: create_project(team=team, plan=plan, by=alice)


def asked(plan):
    forms = (StorageForm(plan, {}), NetworkingForm(plan, {}))
    return [name for name in FACTS if any(form.is_visible(name) for form in forms)]


@pytest.mark.parametrize(
    ("answers", "names"),
    [
        ({}, []),
        ({"owned": "storage"}, ["array_free"]),
        ({"owned": "switches", "storage": "FC"}, ["switch_speed", "storage_switch_speed"]),
        ({"rooms": 2}, ["internet_lines"]),
        ({"rooms": 2, "witness": "file share"}, []),
        ({"scenario": "existing_cluster"}, ["volume_1_size", "array_free", "mpio", "switch_speed"]),
        ({"scenario": "existing_cluster", "storage": "S2D"}, ["volume_1_size", "switch_speed"]),
    ],
)
def test_questions_are_asked_only_where_they_apply(answers, names):
    assert asked(quick_start(answers)) == names


def test_change_asks_only_about_what_it_keeps_and_its_planned_volumes():
    assert asked(start_change(running_cluster())) == ["array_free", "switch_speed"]
    assert asked(replace_array(running_cluster())) == ["volume_1_size", "switch_speed"]


def test_wizard_gives_the_same_storage_as_an_answer_file(web, store):
    row = store(running_cluster())
    page = open_step(web, row, "storage").submit("Remove volume 2")

    page.save(
        volume_1_name="Data", volume_1_size="4", volume_1_free="8%", array_free="0", mpio="no"
    )

    expected = running_cluster(volumes={"Data": "4 TB, 8% free"}, array_free="0", mpio="no")
    assert now(row).storage == expected.storage
    assert list(disks_by_volume(now(row))) == ["data"]
    saved_page = open_step(web, row, "storage")
    assert "Data is 92% full" in saved_page.text
    assert GUESSED_VOLUMES in page.text
    assert GUESSED_VOLUMES not in saved_page.text


@pytest.mark.parametrize(("free", "shown"), [("8%", "8%"), ("1 TB", "1"), ("1.3 TB", "1.3")])
def test_free_space_comes_back_in_its_rounder_unit(free, shown):
    form = StorageForm(running_cluster(volumes={"Data": f"4 TB, {free} free"}), {})

    assert form.text("volume_1_free") == shown


def test_free_percentage_applies_to_a_corrected_size(web, store):
    row = store(running_cluster(volumes={"Data": "4000 GiB, 8% free"}))

    open_step(web, row, "storage").save(volume_1_size="5000 GiB")

    assert volumes(now(row)) == [("Data", 5000, 4600)]


def test_untouched_cells_keep_their_exact_values(web, store):
    row = store(running_cluster(volumes={"A": "4096 GiB, 1111 GiB free"}))
    page = open_step(web, row, "storage").submit("Add a volume")

    page.save(volume_1_name="Data1", volume_2_size="1 TiB")

    assert volumes(now(row)) == [("Data1", 4096, 2985), ("Data2", 1024, None)]


def test_volumes_use_the_units_of_windows_and_the_array_those_of_its_vendor():
    typed = {"volume_1_size": "2048 GB", "volume_1_free": "0.5", "array_free": "1"}
    form = StorageForm(running_cluster(volumes={"Data": "3 TiB"}), typed)

    assert form.is_valid()
    changes = form.facts.changes()
    assert [(row.size_gib, row.free_gib) for row in changes["volumes"]] == [(2048, 512)]
    assert round(changes["array_free_gib"]) == 931


def test_long_list_of_volumes_is_summarized(web, store):
    sizes = {f"Data{number}": "1 TB, 50% free" for number in range(10)}

    page = open_step(web, store(running_cluster(volumes=sizes)), "storage")

    assert "volume_1_size" not in page.values
    assert "10 volumes for VMs with a total of 10 TiB, of which 5 TiB is free" in page.text
    assert page.follow("Edit the volumes").path.endswith("/storage/volumes/")


@pytest.mark.parametrize(
    ("step", "typed", "field"),
    [
        ("storage", {"volume_2_size": "2", "volume_2_free": "2.5"}, "volume_2_free"),
        ("storage", {"volume_1_size": "2", "volume_1_free": "120%"}, "volume_1_free"),
        ("storage", {"volume_1_free": "8%"}, "volume_1_size"),
        ("storage", {"volume_1_name": "Data", "volume_2_name": "DATA"}, "volume_2_name"),
        ("storage", {"array_free": "13"}, "array_free"),
        ("networking", {"switch_speed": "0"}, "switch_speed"),
    ],
)
def test_bad_input_gets_a_message_at_its_field_and_is_kept(web, store, step, typed, field):
    row = store(running_cluster())
    before = now(row)

    page = open_step(web, row, step).submit(**typed)

    assert list(page.errors) == [field]
    assert typed.items() <= page.values.items()
    assert now(row) == before


def test_switch_answers_come_and_go_with_the_ownership(web, row):
    def described():
        return {(switch.model, switch.port_speed_gbps) for switch in now(row).switches}

    page = open_step(web, row, "networking")
    page.save(owns_switches="on", switch_model="N24", switch_speed="10")
    assert described() == {("N24", 10)}

    open_step(web, row, "networking").save(owns_switches="")
    assert described() == {(None, None)}


@pytest.mark.parametrize("answers", [{"storage": "Fibre Channel"}, {"switches": 4}])
def test_lan_and_storage_switches_have_their_own_owners(web, store, answers):
    row = store(quick_start(answers))

    def owned():
        return [bool(switch.owned) for switch in now(row).switches]

    open_step(web, row, "networking").save(owns_switches="on")
    assert owned() == [True, True, False, False]
    open_step(web, row, "networking").save(new_storage_switch_model="G620")
    assert [line.quantity for line in purchases(now(row)) if "G620" in line.item] == [2]

    page = open_step(web, row, "networking")
    page.save(owns_switches="", owns_storage_switches="on", storage_switch_model="300")
    assert owned() == [False, False, True, True]
    assert [switch.model for switch in now(row).switches] == [None, None, "300", "300"]
    assert all(switch.owned for switch in quick_start(answers | {"owned": ["switches"]}).switches)


def test_storage_switches_that_are_added_beside_an_owned_lan_are_new(web, store):
    row = store(quick_start({"owned": ["switches"]}))

    open_step(web, row, "networking").save(switches="4")

    assert [bool(switch.owned) for switch in now(row).switches] == [True, True, False, False]


def test_single_internet_line_is_saved(web, store):
    row = store(quick_start({"rooms": 2}))

    open_step(web, row, "storage").save(internet_lines="1")

    assert now(row).quorum.witness.internet_at_each_site is False
