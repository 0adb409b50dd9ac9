"""Tests that no document passes off an invented VM name as the client's."""

import re
from dataclasses import replace

import pytest

import clusterwright
from planner.engine.analysis.unnamed_vms import describe_vms
from planner.engine.designer.assumptions import assume
from planner.engine.schema import Vm
from planner.web.design.workload.vm_totals import VmTotals, average_vms, entered_totals
from tests.documents.chapters.work.reading import text_of
from tests.documents.proposal import texts as proposal
from tests.documents.replacements import replacement
from tests.support.builders import a_plan

pytestmark = pytest.mark.slow

ROWS = (
    Vm(name="DC-1"),
    Vm(name="SQL", count=2),
    Vm(name="Databases", count=2),
    Vm(name="VM-C", count=3, memory_gib=8),
    Vm(name="Size-A", memory_gib=11),
    Vm(name="Workload-B", count=2, memory_gib=10),
)


@pytest.mark.parametrize(
    ("names", "description"),
    [
        (["SQL-2", "DC-1"], "DC-1 and 1 SQL VM"),
        (["Databases-1"], "1 VM (Databases)"),
        (["VM-C-1", "VM-C-3"], "2 VMs with 8 GiB of memory each"),
        (["Size-A", "Workload-B-1", "Workload-B-2"], "3 VMs with about 10 GiB of memory each"),
    ],
)
def test_only_real_names_are_printed(names, description):
    plan = assume(replace(a_plan(), vms=ROWS), {"vms/*/name": ["vms/VM-C/name"]})

    assert describe_vms(plan, names).split() == description.split()


def test_new_totals_keep_the_names_of_stored_rows():
    totals = VmTotals(3, 7, 24, 300)

    rows = average_vms(totals, [Vm(name="Size-A")])

    assert [vm.name for vm in rows] == ["Size-A", "Size-B"]
    assert entered_totals(rows) == totals


@pytest.mark.parametrize("name", ["other_vendor", "handover", "2008r2"])
def test_replacement_counts_its_vms(name):
    plan = replacement(name)
    offered = " ".join(proposal.text_of(*blocks) for blocks in proposal.sections(plan).values())

    assert not re.findall(rf".*{plan.vms[0].name}\b.*", offered + text_of(plan))
    described = "the VMs on CSV01" if name == "handover" else r"VMs? with 8\sGiB of memory"
    assert re.search(described, offered)


def test_only_a_build_that_creates_the_vms_has_placeholders():
    plan = clusterwright.quick_start({"vms": "12 x 2/8/400"})

    assert text_of(plan).count("Names such as VM-A-1 are placeholders") == 1
    for scenario in ("hyper_v_migration", "vmware_migration"):
        assert not re.findall(r".*VM-A\b.*", text_of(replace(plan, scenario=scenario)))
