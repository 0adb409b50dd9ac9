"""Tests for the hardware models that the wizard suggests and knows."""

import pytest

from planner.engine.designer.questions.shared_storage import controllers
from tests.support.stored import now
from tests.web.design.pages import open_step

NOTE = "//*[@id='server_1_note']"


@pytest.mark.parametrize(
    ("processor", "cores"),
    [
        ("2 x Intel Xeon Gold 6430", 32),
        ("Intel(R) Xeon(R) Gold 6248 CPU @ 2.50GHz", 20),
        ("2 x Intel Xeon-Gold 6426Y 2.5GHz 16-core 185W Processor for HPE", 16),
    ],
)
def test_typed_processor_gives_its_cores(web, row, processor, cores):
    page = open_step(web, row, "nodes")

    live = page.type(servers="known", server_1_processor=processor)
    page.save(servers="known", server_1_processor=processor)

    assert live.suggested["server_1_cores"] == str(cores)
    assert f"{cores} cores" in live.texts(NOTE)[0]
    assert open_step(web, row, "nodes").texts(NOTE) == live.texts(NOTE)
    assert now(row).nodes[0].processor.cores_per_socket == cores


def test_unknown_processor_is_saved_and_its_cores_are_asked(web, row):
    open_step(web, row, "nodes").save(servers="known", server_1_processor="Xeon Gold 6999Z")

    page = open_step(web, row, "nodes")
    assert page.suggested["server_1_cores"] == ""
    assert "enter its cores" in page.texts(NOTE)[0]

    page.save(server_1_cores="28")
    assert now(row).nodes[0].processor.cores == 56


@pytest.mark.parametrize(
    ("step", "field", "model"),
    [
        ("nodes", "server_1_processor", "Intel Xeon Gold 6526Y"),
        ("nodes", "server_1_product", "Dell PowerEdge R660"),
        ("networking", "card_1_name", "Intel X710"),
    ],
)
def test_field_suggests_models_but_no_oem_ones(web, row, step, field, model):
    page = open_step(web, row, step)

    list_id = page.form.inputs[field].get("list")
    models = page.tree.xpath("//datalist[@id=$id]/option/@value", id=list_id)
    assert model in models
    assert "AMD EPYC 7T83" not in models


def test_named_card_limits_its_suggested_speed(web, row):
    live = open_step(web, row, "networking").type(card_1_name="Intel X710")

    assert (live.suggested["card_1_speed"], live.suggested["card_2_speed"]) == ("10", "25")
    assert "Intel X710, 10G" in live.texts("//*[@id='ports']")[0]
    assert "without RDMA" in live.texts("//*[@id='card_1_note']")[0]


def test_array_model_of_another_type_is_questioned(web, row):
    page = open_step(web, row, "storage").submit(array="Northwind 200 16Gb Fibre Channel")
    assert list(page.errors) == ["array"]

    page.save(storage="fibre_channel")
    assert now(row).storage.arrays[0].model == "Northwind 200 16Gb Fibre Channel"


@pytest.mark.parametrize(("selection", "expected"), [({}, 1), ({"controllers": "2"}, 2)])
def test_nas_gets_one_controller_unless_two_are_selected(web, row, selection, expected):
    page = open_step(web, row, "storage").submit("Check", array="Synology DS1821+")
    assert page.values["controllers"] == "1"

    page.save(**selection)
    assert controllers(now(row)) == expected


@pytest.mark.parametrize(("selection", "expected"), [({}, "B"), ({"controllers": "2"}, None)])
def test_active_passive_model_gets_a_standby_controller_unless_two_are_selected(
    web, row, selection, expected
):
    page = open_step(web, row, "storage").submit("Check", array="Synology SA3400D")
    assert page.values["controllers"] == "standby"

    page.save(**selection)

    array = now(row).storage.arrays[0]
    assert array.standby_controller == expected
    assert [bool(port.address) for port in array.ports] == [True, True, *[not expected] * 2]


@pytest.mark.parametrize("is_saved", [False, True])
@pytest.mark.parametrize("model", ["Synology SA3400D", "Synology DS1821+"])
def test_suggested_controllers_follow_a_corrected_model(web, row, model, is_saved):
    page = open_step(web, row, "storage").submit("Check", array=model)
    if is_saved:
        page.save()
        page = open_step(web, row, "storage")

    page = page.submit("Check", array="Dell ME5024")
    assert page.values["controllers"] == "2"

    page.save()
    assert (controllers(now(row)), now(row).storage.arrays[0].standby_controller) == (2, None)


def test_selected_controllers_outlast_a_corrected_model(web, row):
    page = open_step(web, row, "storage").submit("Check", controllers="standby")

    page.submit("Check", array="Synology DS1821+").save()

    assert now(row).storage.arrays[0].standby_controller == "B"
