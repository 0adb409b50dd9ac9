"""Tests that the letter case of a plan's references never affects a result."""

import io
import zipfile
from dataclasses import replace

import pytest

import clusterwright
from planner.engine import plan_json, rules
from planner.engine.core.editing.renaming import rename_all_references, respell_references
from planner.engine.core.references import WORDS, Targets
from planner.services.plans.saving import create_plan, save_plan
from tests.support.builders import a_plan, a_vm, a_vm_disk, a_volume, example, storage

PLAN = example("broken-everything")


def in_other_case(plan):
    """Return the plan with the case of every reference swapped, and its names unchanged."""
    targets, changed = Targets(plan), plan
    for kind in WORDS:
        names = targets["nics" if kind == "own_nics" else kind].values()
        changed = rename_all_references(changed, kind, {name: name.swapcase() for name in names})
    assert changed != plan
    return changed


@pytest.mark.parametrize(
    "analyze", [rules.check, clusterwright.check, clusterwright.capacity, clusterwright.failures]
)
def test_analysis_ignores_case_of_references(analyze):
    assert analyze(in_other_case(PLAN)).as_json() == analyze(PLAN).as_json()


def test_diff_finds_no_change_in_case_of_references():
    unchanged = clusterwright.diff(PLAN, PLAN).as_json()

    assert clusterwright.diff(PLAN, in_other_case(PLAN)).as_json() == unchanged


def test_build_workbook_ignores_case_of_references():
    def sheets(plan):
        with zipfile.ZipFile(io.BytesIO(clusterwright.registers(plan, date="2026-01-31"))) as file:
            return {each.filename: each.CRC for each in file.infolist() if "xl/" in each.filename}

    assert sheets(in_other_case(PLAN)) == sheets(PLAN)


def test_plan_file_is_respelled_when_it_is_read():
    assert plan_json.loads(plan_json.dumps(in_other_case(PLAN))) == PLAN


def test_stored_plan_has_same_digests_in_either_case(team, alice):
    digests = create_plan(team=team, plan=PLAN, by=alice).digests

    row = create_plan(team=team, plan=in_other_case(PLAN), by=alice)
    saved = save_plan(row=row, plan=in_other_case(PLAN), version=1, by=alice)

    assert (saved.version, saved.digests) == (1, digests)


def test_respelling_finds_single_reference_inside_last_vm():
    first, last = (a_vm(name, disks=(a_vm_disk(volume="CSV01"),)) for name in ("VM01", "VM02"))
    plan = storage(a_plan(vms=(first, last)), volumes=(a_volume("CSV01"),))
    edited = replace(plan, vms=(first, replace(last, disks=(a_vm_disk(volume="csv01"),))))

    assert respell_references(edited) == plan


def test_respelling_keeps_consistent_plan_and_its_cached_results():
    assert respell_references(PLAN) is PLAN
