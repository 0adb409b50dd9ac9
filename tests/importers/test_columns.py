"""Property tests that importing a VM list yields a valid plan, whatever its cells contain."""

import csv
import io
from dataclasses import replace

import pytest
from hypothesis import given, settings, strategies as st

from planner.engine import plan_json, sandbox
from planner.engine.core.editing.renaming import canonical
from planner.engine.importers import table_export
from planner.engine.importers.columns import ColumnIndex
from planner.engine.importers.known_headers import SPELLINGS
from planner.engine.importers.left_out import TOTALS
from planner.engine.importers.vms import rvtools
from planner.engine.importers.vms.files import MissingColumnsError
from planner.engine.importers.vms.merge import RowOutcome, merge_inventory
from planner.engine.importers.vms.own_list import vm_table
from planner.engine.importers.vms.selection import ImportChoices
from planner.engine.schema import Vm, VmDisk, VmNic
from tests.importers.vms.reading import read
from tests.support.builders import a_plan, a_volume, storage

pytestmark = pytest.mark.slow

HOSTILE = (
    *("=1+1", "@SUM(A1)", "-1", "+1", "1e999", "nan", "9" * 400, "<b>", "'", '"', ";", "16,384"),
    *("0x10", "½", "٣", "\u202e", "TRUE", "10.0.0.300", "::1", "4095", "a\nb", " ", "[a] b"),
)
ANY_TEXT = st.text(st.characters(exclude_categories=["Cc", "Cs"]), max_size=12)
CELLS = st.sampled_from(HOSTILE) | ANY_TEXT | st.integers(-5, 2**60).map(str)


def table(headers):
    """Return a Hypothesis strategy for CSV files with the given headers and arbitrary cells."""
    row = st.tuples(*[CELLS] * len(headers))
    return st.lists(row, min_size=1, max_size=4).map(lambda rows: written([headers, *rows]))


def written(rows):
    text = io.StringIO(newline="")
    csv.writer(text).writerows(rows)
    return text.getvalue().encode()


INFO = ["VM", "Powerstate", "CPUs", "Memory", "Firmware", "Cluster rule name(s)", "Network #1"]
DISK = ["VM", "Disk", "Capacity MiB", "Thin", "Path"]
LIST = [heads.split(",")[0] for heads in SPELLINGS["Vm"].values()]


@settings(max_examples=60)
@given(st.one_of(st.tuples(table(INFO), table(DISK)), st.tuples(table(LIST))))
def test_vm_import_with_arbitrary_cells_yields_valid_plan(files):
    try:
        inventory = read(*files)
    except sandbox.Refusal, MissingColumnsError:  # no row has a name
        return

    plan = canonical(merge_inventory(a_plan(), inventory, ImportChoices()).plan)

    assert plan_json.loads(plan_json.dumps(plan)) == plan


NAMES = st.text(st.characters(categories=["L", "N", "P", "S"], exclude_characters=";"), min_size=1)
SIZES = st.integers(1, 64_000) | st.sampled_from([0.5, 2.125, 1.5])
DISKS = st.builds(VmDisk, name=NAMES, size_gib=st.integers(1, 64_000), volume=st.just("CSV01"))
NICS = st.builds(VmNic, name=NAMES, vlan=st.none() | st.integers(0, 4094))
VMS = st.builds(
    Vm,
    name=NAMES.filter(lambda name: not TOTALS.fullmatch(name)),  # "Total" is read as a totals row
    count=st.integers(1, 50),
    vcpus=st.integers(1, 240),
    memory_gib=SIZES,
    generation=st.sampled_from([None, 1, 2]),
    priority=st.sampled_from([None, "high", "no_auto_start"]),
    guest_os=st.none() | NAMES,
    disks=st.lists(DISKS, max_size=3, unique_by=lambda disk: disk.name.casefold()).map(tuple),
    nics=st.lists(NICS, max_size=3, unique_by=lambda nic: nic.name.casefold()).map(tuple),
)


@settings(max_examples=60)
@given(st.lists(VMS, min_size=1, max_size=4, unique_by=lambda vm: vm.name.casefold()))
def test_reimporting_exported_vm_list_changes_nothing(vms):
    plan = storage(a_plan(vms=tuple(vms)), volumes=(a_volume("CSV01"),))
    data = table_export.write_table(vm_table(plan), "csv")

    back = merge_inventory(plan, read(data), ImportChoices(prefer_source=True, leave_out=()))
    fresh = merge_inventory(
        storage(a_plan(), volumes=plan.storage.volumes), read(data), ImportChoices(leave_out=())
    )

    assert {line.outcome for line in back.lines} == {RowOutcome.SAME}
    assert tuple(replace(vm, source=None) for vm in fresh.plan.vms) == plan.vms


def test_rvtools_vinfo_sheet_is_recognized_by_headers():
    kinds = {
        sheet: ColumnIndex([headers[0] for headers in fields.values()])
        for sheet, fields in rvtools.HEADERS.items()
    }

    assert rvtools.kind_of(kinds["vinfo"]) == "vinfo"
