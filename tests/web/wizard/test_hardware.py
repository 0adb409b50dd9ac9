"""Tests for the questions about storage, NICs and certification."""

from dataclasses import replace

from django.urls import reverse

from planner.core.positions import replace_at
from planner.schema import Certification
from planner.sizing import quick_start
from tests.support.stored import now
from tests.web.wizard.pages import example, open_step, visit


def test_controllers_and_hbas_that_plan_lacks_can_be_answered(web, store):
    plan = replace_at(example("half-done-2019"), ("storage", "type"), "fibre_channel")
    row = store(replace(plan, nodes=tuple(replace(node, hbas=()) for node in plan.nodes)))
    page, typed = open_step(web, row, "storage"), {"controllers": "2", "hba_ports": "2"}
    assert page.values.keys().isdisjoint(typed)

    page.apply(**typed)

    assert typed.items() <= open_step(web, row, "storage").values.items()


def test_old_link_presets_its_answers_without_saving(web, row):
    url = f"{reverse('plan', args=[row.code])}requirements/answers/"

    page = visit(web, url, nodes=9, nics=6, storage="smb")

    assert page.row.version == 1
    page.apply()
    assert now(row) == quick_start({"nodes": 9, "nics": "6 x 25", "storage": "SMB"})


def test_versions_offer_only_storage_that_they_support(web, store):
    page = open_step(web, store(quick_start({"windows_server": "2008r2"})), "storage")

    assert page.offered("storage") == ["iscsi", "fibre_channel", "sas"]


def test_mixed_nic_types_can_be_entered_reopened_and_removed(web, row):
    typed = {"nics": "2", "nics_2": "2", "speed_2": "100", "rdma_2": "roce_v2"}
    open_step(web, row, "networking").apply(**typed, nics_3="1", speed_3="1")
    assert now(row) == quick_start({"nics": "2 x 25, 2 x 100 RoCE, 1 x 1"})

    page = open_step(web, row, "networking")
    assert typed.items() <= page.values.items()
    page.apply(nics_2="0")
    assert now(row) == quick_start({"nics": "2 x 25, 1 x 1"})


def test_new_model_does_not_inherit_catalog_page_of_former_one(web, store):
    plan = quick_start({"server": "Dell R660"})
    proof = Certification(status="certified", catalog_url="https://example.com/r660", note="BIOS 2")
    row = store(replace(plan, nodes=tuple(replace(e, certification=proof) for e in plan.nodes)))

    open_step(web, row, "certification").apply(server_1_model="HPE DL380")

    assert {e.certification for e in now(row).nodes} == {Certification(status="certified")}


def test_status_can_be_set_back_to_not_checked(web, store):
    row = store(quick_start({"certification": "server certified"}))

    open_step(web, row, "certification").apply(server_1_status="unknown")

    assert now(row) == quick_start({})
