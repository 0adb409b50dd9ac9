"""Tests for the questions about nodes, NICs and certification."""

from dataclasses import replace

from django.urls import reverse

from planner.core.assumptions import assumed_places
from planner.core.positions import replace_at
from planner.schema import Certification
from planner.sizing import quick_start
from tests.support.stored import now
from tests.web.wizard.pages import example, open_step, visit


def test_entered_memory_is_no_assumption_until_servers_are_sized_again(web, row):
    open_step(web, row, "nodes").submit(servers="known", memory="1024")
    assert {node.memory_gib for node in now(row).nodes} == {1024}
    assert "nodes/HV01/memory_gib" not in assumed_places(now(row))

    open_step(web, row, "nodes").apply(servers="sized")
    assert now(row) == quick_start({})


def test_card_warns_of_node_count_with_too_little_memory(web, row):
    update = open_step(web, row, "nodes").type(servers="known", memory="256")

    assert update.texts("//*[@id='nodes-3-detail']/*[@class='is-warning']") == ["Too little memory"]
    assert update.texts("//*[@id='nodes-4-detail']/*[@class='is-warning']") == []


def test_vendor_and_processor_model_cannot_contradict_each_other(web, store):
    row = store(example("iscsi-6node-2022"))
    page = open_step(web, row, "nodes")
    assert list(page.submit(processor_vendor="amd").errors) == ["processor_vendor"]

    page.apply(processor="AMD EPYC 9124")

    assert {node.processor.vendor for node in now(row).nodes} == {"amd"}


def test_vendor_is_not_asked_if_nodes_have_different_ones(web, store):
    page = open_step(web, store(example("broken-everything")), "nodes")

    assert "processor_vendor" not in page.form.inputs
    assert page.follow("Edit individual nodes").step == "nodes"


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


def test_ipv6_subnet_and_gateway_are_accepted(web, row):
    open_step(web, row, "networking").apply(subnet="2001:db8:10::/64", gateway="2001:db8:10::9")

    assert now(row) == quick_start({"lan": "2001:db8:10::/64, gateway 2001:db8:10::9"})


def test_entered_gateway_stays_and_is_reported_outside_a_new_subnet(web, store):
    row = store(quick_start({"lan": "10.1.1.0/24, gateway 10.1.1.254"}))

    open_step(web, row, "networking").apply(subnet="10.2.2.0/24")

    assert now(row).networks_for("management")[0].gateway == "10.1.1.254"
    assert "10.1.1.254" in open_step(web, row, "networking").checks[0][1]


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
