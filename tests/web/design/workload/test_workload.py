"""Tests for the Workload step's table of VM sizes."""

from dataclasses import replace

import pytest
from django.urls import reverse

from planner.engine import plan_json
from planner.engine.core.editing.assumptions import is_assumed
from planner.engine.core.limits import MAX_VMS, MAX_VOLUMES
from planner.engine.designer.answering import derive
from planner.engine.designer.quick_start import quick_start
from planner.engine.rules import check
from planner.engine.schema import CapacityPolicy, Vm, VmDisk
from planner.models import Plan as PlanRow
from tests.sizing.answer_sets import THREE_NODES
from tests.support.pages import form_data, tab_url
from tests.support.stored import now
from tests.web.design.pages import a_file, example, open_step

WEB = {"name": "Web", "count": "3", "vcpus": "2", "memory_gib": "4", "disk_gib": "1 TiB"}


@pytest.fixture
def page(web, row):
    return open_step(web, row, "workload")


def new_row(number=0, **cells):
    return {f"vm_new{number}_{name}": text for name, text in cells.items()}


def names(row):
    return [vm.name for vm in now(row).vms]


def test_add_a_size_keeps_input_and_saves_only_on_next(page, row):
    page = page.submit("Add a size", growth="20").submit("Add a size", **new_row(**WEB))
    assert page.row.version == 1

    page.save()  # with the second new row left empty

    vms = "Small: 30 x 2/8/100, Medium: 6 x 4/16/200, Large: 2 x 8/64/500, Web: 3 x 2/4/1024"
    assert now(row) == quick_start({"vms": vms, "growth": 20})


@pytest.mark.parametrize(
    ("cells", "wrong"),
    [({"vcpus": ""}, "vcpus"), ({"count": ""}, "count"), ({"name": "small"}, "name")],
)
def test_new_row_must_be_complete_and_have_its_own_name(page, cells, wrong):
    page = page.submit("Add a size").submit(**new_row(**WEB | cells))

    assert list(page.errors) == [f"vm_new0_{wrong}"]


@pytest.mark.parametrize("quantity", ["0", ""])
def test_row_without_quantity_is_removed_whatever_else_it_holds(page, row, quantity):
    cells = {page.name_of("Medium: quantity"): quantity, page.name_of("Medium: memory"): ""}

    page.submit("Add a size").save(**cells, **new_row(name="Unwanted", count="0"))

    assert names(row) == ["Small", "Large"]


def test_last_row_cannot_be_removed(page):
    cells = {name: "0" for name in page.values if name.endswith("_count")}

    assert list(page.submit(**cells).errors.values()) == ["Small: quantity. Enter at least one VM"]


def test_unnamed_sizes_can_be_resized(web, store):
    row = store(derive(THREE_NODES))
    page, before = open_step(web, row, "workload"), names(row)

    page.save(**{page.name_of(f"{before[0]}: memory"): "16"})

    assert [(vm.name, vm.memory_gib) for vm in now(row).vms] == list(
        zip(before, (16, 64), strict=True)
    )
    assert row.revisions.get(number=2).summary.endswith(f"New sizes for {before[0]}")


def test_changing_vcpus_keeps_sizes_of_vm_with_several_disks(web, store):
    disks = (VmDisk(name="System", size_gib=80.125), VmDisk(name="Data", size_gib=500))
    vm = Vm(name="SQL01", vcpus=4, memory_gib=16.125, disks=disks)
    row = store(derive(replace(THREE_NODES, vms=(vm,))))
    page = open_step(web, row, "workload")
    assert "580.12 in 2 disks" in page.text

    page.save(**{page.name_of("SQL01: vCPUs"): "8"})

    (saved,) = now(row).vms
    assert (saved.vcpus, saved.memory_gib) == (8, 16.125)
    assert [disk.size_gib for disk in saved.disks] == [80.125, 500]


def test_size_of_plan_without_edits_can_be_renamed_but_not_to_another_rows_name(web, row):
    page = open_step(web, row, "workload")
    name = page.name_of("Large: name")

    refused = page.submit(**{name: "small"})
    page.save(**{name: "SQL"})

    assert list(refused.errors) == [name]
    assert [vm.name for vm in now(row).vms] == ["Small", "Medium", "SQL"]


def test_single_vm_that_becomes_several_loses_its_ip_address(web, store):
    row = store(example("iscsi-2node-2025"))
    page = open_step(web, row, "workload")

    page.save(**{page.name_of("APP02: quantity"): "3"})

    addresses = {vm.name: [nic.address for nic in vm.nics] for vm in now(row).vms}
    assert (all(addresses["APP01"]), any(addresses["APP02"])) == (True, False)
    assert not check(now(row)).at("blocker")


def test_plan_without_vms_offers_one_empty_row(web, store):
    row = store(replace(example("article-fc"), vms=()))
    page = open_step(web, row, "workload")
    assert "Small" not in page.text

    page.save(**new_row(**WEB))

    assert names(row) == ["Web"]


def test_add_a_size_adds_one_row_after_a_colleagues_save(web, page, row):
    open_step(web, row, "nodes").save(nodes="4")

    added = page.submit("Add a size")

    assert [name for name in added.values if name.startswith("vm_new") and "name" in name] == [
        "vm_new0_name"
    ]


TOTALS = {
    "entry": "totals",
    "total_vms": "37",
    "total_vcpus": "110",
    "total_memory": "500.5",
    "total_disk": "7001",
}


def test_totals_replace_the_sizes_and_stay_until_they_are_cleared(web, page, row):
    examples = names(row)

    page.save(**TOTALS)

    vms = [vm for vm in now(row).vms for _ in range(vm.count)]
    sizes = [(1, vm.vcpus, vm.memory_gib, vm.disks[0].size_gib) for vm in vms]
    assert [sum(each) for each in zip(*sizes, strict=True)] == [37, 110, 500.5, 7001]
    assert check(now(row), stage="proposal").verdict == "supported"
    open_step(web, row, "workload").save(total_vms="40")
    page = open_step(web, row, "workload")
    assert {name: page.values[name] for name in TOTALS} == TOTALS | {"total_vms": "40"}

    page.save(**dict.fromkeys(TOTALS.keys() - {"entry"}, ""))

    assert names(row) == examples


@pytest.mark.parametrize(
    "wrong",
    [{"total_disk": ""}, {"total_vcpus": "36"}, {"total_vms": "0"}, {"total_disk": "9999999"}],
)
def test_totals_must_be_complete_and_give_each_vm_a_size(page, wrong):
    assert list(page.submit(**TOTALS | wrong).errors) == list(wrong)


def test_proposal_does_not_list_the_names_that_totals_generate(web, page, row):
    page.save(**TOTALS)

    web.post(f"/plans/{row.code}/proposal/new/")
    proposal = web.get(f"/plans/{row.code}/proposal/text/").context["pages"]

    assert "37" in proposal
    assert [name for name in names(row) if name in proposal] == []


@pytest.mark.parametrize(("entry", "count"), [("sizes", 13), ("totals", 37), ("list", 38)])
def test_only_the_selected_way_to_enter_the_workload_counts(page, row, entry, count):
    page.save(**TOTALS | {"entry": entry, page.name_of("Small: quantity"): "5"})

    assert sum(vm.count for vm in now(row).vms) == count


def test_totals_without_vcpus_get_an_estimate_until_it_is_confirmed(web, page, row):
    page.save(entry="totals", total_vms="25", total_memory="300 GB", total_disk="6 TB")

    page = open_step(web, row, "workload")
    assert (page.values["total_vcpus"], page.suggested["total_vcpus"]) == ("", "75")
    assert is_assumed(now(row), "vms", names(row)[0], "vcpus")
    assert not is_assumed(now(row), "vms", names(row)[0], "memory_gib")

    page.save(total_vcpus="75")

    assert open_step(web, row, "workload").values["total_vcpus"] == "75"


def test_vcpu_ratio_sizes_the_servers_until_it_is_cleared(web, page, row):
    before = now(row)
    assert page.values["vcpus_per_core_limit"] == ""

    page.save(vcpus_per_core_limit="1.5:1")

    page = open_step(web, row, "workload")
    assert page.values["vcpus_per_core_limit"] == "1.5"
    assert now(row).nodes[0].processor.cores > before.nodes[0].processor.cores

    page.save(vcpus_per_core_limit="")

    assert now(row) == before


PASTED = "Web 1\t3\t2\t4\t80\r\nSQL\t2\t8\t64\t1 TB\r\nFile server\t1\t4\t16\t500\r\n"
WITH_HEADERS = (
    "Name\tvCPUs\tQuantity\tMemory (MB)\tDisk (GiB)\n"
    "Web 1\t2\t3\t4096\t80\nSQL\t8\t2\t65536\t1024\nFile server\t4\t1\t16384\t500"
)


@pytest.mark.parametrize("line_break", ["\n", " "])
@pytest.mark.parametrize("text", [PASTED, WITH_HEADERS])
def test_pasted_rows_fill_the_table_from_their_cell(page, row, text, line_break):
    pasted = {page.name_of("Medium: name"): line_break.join(text.splitlines())}

    page.submit("Check", **pasted).save()

    assert [
        (e.name, e.count, e.vcpus, e.memory_gib, e.disks[0].size_gib) for e in now(row).vms
    ] == [
        ("Small", 30, 2, 8, 100),
        ("Web 1", 3, 2, 4, 80),
        ("SQL", 2, 8, 64, 1024),
        ("File server", 1, 4, 16, 500),
    ]


@pytest.mark.parametrize(
    ("label", "text"),
    [
        ("Small: name", PASTED * 6),
        ("Small: name", "Web\t3\t2\t4\t80\tLinux\n"),
        ("Small: disk", "60 100"),
    ],
)
def test_input_that_does_not_fit_the_table_is_not_saved(page, label, text):
    page = page.submit(**{page.name_of(label): text})

    assert (list(page.errors), page.row.version) == ([page.name_of(label)], 1)


def test_pasted_rows_do_not_overwrite_vms_that_must_keep_their_names(web, store):
    plan = quick_start({})
    vms = (replace(plan.vms[0], depends_on=("Large",)), *plan.vms[1:])
    page = open_step(web, store(replace(plan, vms=vms)), "workload")
    cell = page.name_of("Small: quantity")

    assert list(page.submit("Check", **{cell: WITH_HEADERS}).errors) == [cell]


@pytest.mark.parametrize(("limit", "disk"), [(MAX_VMS, "1"), (MAX_VOLUMES, "65536")])
def test_workload_beyond_a_limit_is_refused(page, limit, disk):
    cell = page.name_of("Small: quantity")

    page = page.submit(**{cell: str(limit), page.name_of("Small: disk"): disk})

    assert f"{limit:,}" in page.errors[cell]
    assert page.row.version == 1


def test_stored_plan_beyond_the_limits_opens_saves_and_exports_but_does_not_grow(web, store):
    plan = quick_start({})
    row = store(replace(plan, vms=(replace(plan.vms[0], count=3 * MAX_VMS), *plan.vms[1:])))
    grid = tab_url(row.code, "vms")

    open_step(web, row, "project").save(title="Huge")
    refused = web.post(grid, form_data(web.get(grid)) | {"vms-0-count": 4 * MAX_VMS})

    assert f"limit for one plan is {MAX_VMS:,}" in refused.text
    exported = plan_json.loads(web.get(reverse("plan-json", args=[row.code])).content)
    assert (exported.title, exported.vms[0].count) == ("Huge", 3 * MAX_VMS)


def test_vmware_export_starts_with_the_default_growth(web, team):
    web.post(reverse("plan-from-export"), {"team": team.pk, "file": a_file()})

    plan = now(PlanRow.objects.get())

    assert (plan.capacity.growth_percent_per_year, plan.capacity.growth_percent) == (10, 33)
    assert is_assumed(plan, "capacity", "growth_percent_per_year")


def test_growth_given_as_a_total_is_offered_as_that_total(web, store):
    plan = replace(quick_start({}), capacity=CapacityPolicy(growth_percent=20))

    page = open_step(web, store(plan), "workload")

    assert page.texts("//label[input[@name='growth'][@checked]]") == ["20% in total"]
