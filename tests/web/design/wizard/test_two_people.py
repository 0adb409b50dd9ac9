"""Tests that two people who are in the wizard at the same time lose nothing."""

import pytest

from planner.engine.designer.quick_start import quick_start
from tests.support.stored import now
from tests.web.design.pages import browser_of, open_step, step_after

pytestmark = pytest.mark.everyday


@pytest.fixture
def bobs(bob):
    return browser_of(bob)


def test_changes_on_different_steps_are_both_kept(web, bobs, row):
    mine = open_step(web, row, "networking")
    open_step(bobs, row, "storage").leave(storage="storage_spaces_direct")

    mine.save(switches="1")

    assert now(row) == quick_start({"storage": "S2D", "switches": 1})


@pytest.mark.parametrize("step", ["addresses", ""])
def test_changes_to_different_fields_are_both_kept(web, bobs, row, step):
    mine = open_step(web, row, step)
    open_step(bobs, row, "addresses").leave(domain="corp.contoso.com")

    mine.save(vlan="20")

    answers = {"domain": "corp.contoso.com", "lan": "VLAN 20"}
    assert now(row) == quick_start(answers)


def test_unchanged_step_does_not_undo_colleagues_change(web, bobs, row):
    mine = open_step(web, row, "nodes")
    open_step(bobs, row, "nodes").leave(nodes_other="9")

    mine.save()

    assert mine.row.version == 2


@pytest.mark.parametrize("typed", [{"nodes": "2"}, {"nodes_other": "7"}])
def test_change_to_same_field_is_saved_only_when_submitted_again(web, bobs, row, typed):
    mine = open_step(web, row, "nodes")
    open_step(bobs, row, "nodes").leave(nodes_other="9", processor_vendor="amd")

    page = mine.submit(**typed)

    (conflict,) = page.summary
    assert "Bob" in conflict
    assert "Number of nodes is now 9 nodes" in conflict
    assert len(now(row).nodes) == 9
    page.save()
    assert now(row) == quick_start({"nodes": next(iter(typed.values())), "server": "AMD"})


def test_same_answer_from_both_is_no_conflict(web, bobs, row):
    mine = open_step(web, row, "nodes")
    open_step(bobs, row, "nodes").leave(nodes="4")

    assert mine.submit(nodes_other="4").step == step_after("nodes")


def test_answer_that_colleague_made_irrelevant_is_reported(web, bobs, row):
    mine = open_step(web, row, "storage")
    open_step(bobs, row, "storage").leave(storage="storage_spaces_direct")

    (conflict,) = mine.submit(capacity="80").summary

    assert "Usable capacity (TB) is no longer part of the plan (you entered 80)" in conflict


def test_different_cells_of_the_only_server_are_both_kept(web, bobs, row):
    mine = open_step(web, row, "nodes")
    open_step(bobs, row, "nodes").leave(servers="known", server_1_cores="24")

    mine.save(servers="known", server_1_memory="640")

    assert {(e.processor.cores_per_socket, e.memory_gib) for e in now(row).nodes} == {(24, 640)}


def test_added_server_survives_colleagues_save_and_the_review(web, bobs, edited):
    mine = open_step(web, edited, "nodes")
    open_step(bobs, edited, "addresses").save(node_names="N1")
    review = mine.submit("Add a different server").submit(server_2_memory="640")
    open_step(bobs, edited, "addresses").save(node_names="X1")

    review.leave("Apply")

    assert [(e.name, e.memory_gib) for e in now(edited).nodes[2:]] == [("X3", 512), ("X4", 640)]


def test_cell_does_not_pass_to_the_server_that_took_its_row(web, bobs, store):
    row = store(quick_start({"servers": ["256 GB", "384 GB", "512 GB"]}))
    mine = open_step(web, row, "nodes")
    open_step(bobs, row, "nodes").submit("Remove server 1").save()

    page = mine.submit(server_2_memory="400")

    assert "The list of servers has changed" in page.summary[0]
    page.save()
    assert [node.memory_gib for node in now(row).nodes] == [256, 400, 512]


def test_vm_rows_are_merged_by_name(web, bobs, row):
    mine = open_step(web, row, "workload").submit("Add a size")
    theirs = open_step(bobs, row, "workload")
    theirs.leave(**{theirs.name_of("Small: quantity"): "0"})
    sizes = {"name": "Web", "count": 3, "vcpus": 2, "memory_gib": 4, "disk_gib": 60}

    mine.save(
        **{f"vm_new0_{k}": v for k, v in sizes.items()}, **{mine.name_of("Large: quantity"): 5}
    )

    assert [(vm.name, vm.count) for vm in now(row).vms] == [("Medium", 6), ("Large", 5), ("Web", 3)]


def test_status_is_kept_when_colleague_names_the_model(web, bobs, row):
    mine = open_step(web, row, "certification")
    open_step(bobs, row, "certification").leave(nic_1_model="Intel E810")

    mine.save(nic_1_status="certified")

    nic = now(row).nodes[0].nics[0]
    assert (nic.model, nic.certification.status) == ("Intel E810", "certified")


def test_status_does_not_pass_to_model_that_colleague_entered_instead(web, bobs, store):
    row = store(quick_start({"certification": "NIC Intel E810 not checked"}))
    mine = open_step(web, row, "certification")
    open_step(bobs, row, "certification").save(nic_1_model="Realtek 8125")

    (conflict,) = mine.submit(nic_1_status="certified").summary

    assert "Network adapter model is now Realtek 8125" in conflict
    assert now(row).nodes[0].nics[0].certification is None


def test_change_saved_during_review_is_kept(web, bobs, edited):
    review = open_step(web, edited, "nodes").submit(server_1_count="4")
    open_step(bobs, edited, "nodes").save(server_1_processor="AMD")

    review.leave("Apply")

    assert [node.processor.vendor for node in now(edited).nodes] == ["amd"] * 4


@pytest.mark.parametrize("order", [1, -1])
def test_renaming_a_size_and_changing_its_quantity_are_both_kept(web, bobs, row, order):
    pages = [open_step(each, row, "workload") for each in (web, bobs)]
    edits = [("Small: name", "Web"), ("Small: quantity", "33")][::order]

    for page, (label, text) in zip(pages, edits, strict=True):
        page.save(**{page.name_of(label): text})

    assert (now(row).vms[0].name, now(row).vms[0].count) == ("Web", 33)


def test_answer_for_a_removed_size_is_reported_as_not_saved(web, bobs, row):
    mine = open_step(web, row, "workload")
    cell = mine.name_of("Small: quantity")
    open_step(bobs, row, "workload").save(**{cell: "0"})

    (conflict,) = mine.submit(**{cell: "33"}).summary

    assert "cannot be saved" in conflict
