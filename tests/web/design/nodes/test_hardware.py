"""Tests for the questions about storage, NICs and certification."""

from dataclasses import replace

import pytest
from django.urls import reverse

from planner.engine.core.paths import replace_at, with_value
from planner.engine.designer.quick_start import quick_start
from planner.engine.rules import check
from planner.engine.schema import Certification
from tests.support.stored import now
from tests.web.design.pages import example, open_step, visit


def test_controllers_and_hbas_that_plan_lacks_can_be_answered(web, store):
    plan = replace_at(example("half-done-2019"), ("storage", "type"), "fibre_channel")
    row = store(replace(plan, nodes=tuple(replace(node, hbas=()) for node in plan.nodes)))
    page, typed = open_step(web, row, "storage"), {"controllers": "2", "hba_ports": "2"}
    assert page.values.keys().isdisjoint(typed)

    page.save(**typed)

    assert typed.items() <= open_step(web, row, "storage").values.items()


def test_link_presets_its_answers_without_saving(web, row):
    url = f"{reverse('plan', args=[row.code])}wizard/"

    page = visit(web, url, nodes=9, nics=6, storage="smb")

    assert page.row.version == 1
    page.save()
    plan = now(row)
    assert (len(plan.nodes), len(plan.nodes[0].nics), plan.storage.type) == (9, 6, "smb")


def test_versions_offer_only_storage_that_they_support(web, store):
    page = open_step(web, store(quick_start({"windows_server": "2008r2"})), "storage")

    assert page.offered("storage") == ["iscsi", "fibre_channel", "sas"]
    assert "2012 or later" in page.texts("//*[@id='id_storage_unavailable']")[0]
    assert list(page.submit(storage="smb").errors) == ["storage"]


def test_mixed_nic_types_can_be_entered_reopened_and_removed(web, row):
    def kinds():
        return [(nic.speed_gbps, nic.rdma) for nic in now(row).nodes[0].nics]

    typed = {"card_2_ports": "1", "card_2_speed": "100", "card_2_rdma": "roce_v2"}
    page = open_step(web, row, "networking").submit("Add a card", **typed)
    page.save(card_3_ports="1", card_3_speed="1")
    assert kinds() == [(25, "none"), (25, "none"), (100, "roce_v2"), (1, "none")]

    page = open_step(web, row, "networking")
    assert typed.items() <= page.values.items()
    page.submit("Remove card 2").save()
    assert kinds() == [(25, "none"), (25, "none"), (1, "none")]


def test_new_model_does_not_inherit_catalog_page_of_former_one(web, store):
    plan = quick_start({"server": "Dell R660"})
    proof = Certification(status="certified", catalog_url="https://example.com/r660", note="BIOS 2")
    row = store(replace(plan, nodes=tuple(replace(e, certification=proof) for e in plan.nodes)))

    open_step(web, row, "certification").save(server_1_model="HPE DL380")

    assert {e.certification for e in now(row).nodes} == {None}


def test_status_can_be_set_back_to_not_checked(web, store):
    row = store(quick_start({"certification": "server certified"}))

    open_step(web, row, "certification").save(server_1_status="unknown")

    assert now(row) == quick_start({})


def test_standby_controller_is_offered_only_for_an_array(web, store):
    page = open_step(web, store(quick_start({"storage": "SMB"})), "storage")

    update = page.type(storage="iscsi")

    assert page.offered("controllers") == ["1", "2"]
    enabled = update.tree.xpath("//input[@name='controllers'][not(@disabled)]/@value")
    assert enabled == ["1", "2", "standby"]


@pytest.mark.parametrize("storage", ["iSCSI", "iSCSI, standby"])
def test_selecting_smb_makes_a_standby_controller_active(web, store, storage):
    row = store(quick_start({"storage": storage}))

    open_step(web, row, "storage").save(storage="smb", controllers="standby")

    values = open_step(web, row, "storage").values
    assert (values["storage"], values["controllers"]) == ("smb", "2")


def test_stored_standby_controller_stays_selectable_for_smb(web, store):
    row = store(quick_start({"storage": "iSCSI, Dell EqualLogic PS6210"}))

    open_step(web, row, "storage").save(storage="smb")

    page = open_step(web, row, "storage")
    assert page.values.get("controllers") in page.offered("controllers")


ROCE = {"storage": "S2D", "cards": {"Card 1": "2 x 25 RoCE", "Card 2": "2 x 25 RoCE"}}


def test_dcb_is_asked_for_owned_switches_and_ordered_for_new_ones(web, store):
    row = store(quick_start(ROCE))

    open_step(web, row, "networking").save(owns_switches="on")
    page = open_step(web, row, "networking")

    assert {switch.dcb for switch in now(row).switches} == {None}
    assert "Do the switches support Data Center Bridging (DCB)?" in page.text
    page.save(owns_switches="")
    assert {switch.dcb for switch in now(row).switches} == {True}


@pytest.mark.parametrize("answer", [{"owned": "switches"}, {"scenario": "existing_cluster"}])
def test_answer_file_does_not_assume_dcb_for_the_clients_switches(answer):
    assert {switch.dcb for switch in quick_start(ROCE | answer).switches} == {None}


@pytest.mark.parametrize(
    ("answer", "mtu", "questions"),
    [
        ({}, 9000, 0),
        ({"owned": "switches"}, 1500, 0),
        ({"owned": "switches"}, 9000, 2),
        ({"scenario": "existing_cluster"}, 9000, 2),
    ],
)
def test_mtu_of_the_clients_switches_is_asked_only_for_jumbo_frames(answer, mtu, questions):
    plan = with_value(quick_start(answer), "networks/*/mtu", mtu)

    switches = {finding.subject for finding in check(plan).findings if finding.missing == "max_mtu"}
    assert len(switches) == questions


def test_installation_option_is_suggested_until_it_is_selected(web, row):
    open_step(web, row, "project").save(installation="desktop_experience")
    open_step(web, row, "project").save(windows_server="2022")
    assert now(row).installation == "desktop_experience"

    open_step(web, row, "project").save(installation="")

    assert now(row).installation == "server_core"
    assert not open_step(web, row, "project").values["installation"]
