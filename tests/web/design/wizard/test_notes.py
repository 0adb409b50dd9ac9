"""Tests for the notes on powered-off VMs and on unassigned array capacity."""

import pytest

from planner.engine.designer.quick_start import quick_start
from planner.engine.documents.content.document_info import DocumentInfo
from planner.engine.documents.proposal.english.basis import exclusions
from planner.engine.documents.proposal.preparation import prepare
from planner.engine.importers.vms.files import read_inventory
from planner.engine.importers.vms.merge import MergeResult
from planner.engine.offers.schema import Offer, Option
from planner.engine.vmware.existing_vms import CountRules, with_counted_vms, with_powered_off
from planner.web.design.storage.storage_need import describe_need
from planner.web.design.workload.vm_totals import estimate_vcpus
from tests.support.stored import now
from tests.web.design.pages import EXPORT, open_step

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("vm_lists_here")]


@pytest.fixture
def imported(tmp_path):
    (tmp_path / "vms.csv").write_bytes(EXPORT)
    return quick_start({"vms": "file:vms.csv"}, tmp_path)


def test_workload_step_keeps_saying_that_powered_off_vms_are_not_included(web, store, imported):
    row = store(imported)

    notes = open_step(web, row, "workload").texts("//*[@class='step-note']")

    assert now(row).powered_off_vms == 1
    assert any(each.startswith("The sizing excludes 1 powered-off VM") for each in notes)


def test_proposal_excludes_the_powered_off_vms(imported):
    offer = Offer(options=(Option(key="A", plan="a"),))

    prepared = prepare(offer, {"A": imported}, DocumentInfo(made_on="2026-12-01"))

    assert "the powered-off VM in your inventory" in exclusions(prepared.proposal)[-1]


def test_including_the_powered_off_vms_removes_the_note(imported):
    result = with_counted_vms(imported, read_inventory(EXPORT), CountRules(with_off=True))

    assert (imported.powered_off_vms, result.plan.powered_off_vms) == (1, None)


def test_storage_step_names_the_capacity_that_is_left_unassigned():
    vms = "54 x 2/8/100; 4 x 8/64/800; 2 x 2/4/80"
    large, sized = (quick_start({"vms": vms, "storage": e}) for e in ("iSCSI, 30 TB", "iSCSI"))

    assert "On SAN01, 10.2\u202fTB (34%) is left unassigned" in describe_need(large)
    assert "unassigned" not in describe_need(sized)


@pytest.mark.parametrize(("memory_gib", "vcpus"), [(80, 40), (400, 100), (4000, 320)])
def test_totals_get_2_to_16_vcpus_for_each_vm(memory_gib, vcpus):
    assert estimate_vcpus(20, memory_gib) == vcpus


def test_importing_another_inventory_keeps_the_count_of_powered_off_vms(imported):
    other = MergeResult(imported, lines=(), import_history=(), absent=(imported.vms[0].name,))

    assert with_powered_off(other).plan.powered_off_vms == 1
