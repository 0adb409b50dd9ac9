"""Tests for what an import stores about the place where each VM runs today."""

from dataclasses import replace

import pytest

from planner.engine import plan_json
from planner.engine.comparison import changes_summary
from planner.engine.comparison.change_lines import change_lines
from planner.engine.comparison.changes import changes
from planner.engine.core.editing.copies import copy_as
from planner.engine.core.editing.plan_templates import for_other_clients, item_template
from planner.engine.core.paths import change_part
from planner.engine.core.running.kept_hosts import existing_hosts
from planner.engine.designer.design import design
from planner.engine.importers.vms.inventory import (
    Inventory,
    SourceDisk,
    SourceHost,
    SourceNic,
    SourceVm,
)
from planner.engine.importers.vms.merge import merge_inventory
from planner.engine.importers.vms.old_hosts import without_vacated_hosts
from planner.engine.importers.vms.selection import ImportChoices
from planner.engine.schema import MigrationChoices, OldHost, Processor, VmSource
from planner.engine.vmware.existing_vms import without_other_vms
from planner.engine.vmware.split_migration import with_share_of_migration
from tests.importers.vms.reading import read
from tests.support.builders import a_plan, a_vm
from tests.support.kept_hosts import one_kept_host
from tests.support.workbooks import workbook

ESX1 = SourceHost("esx1.corp.test", "Prod", "Dell", "R640", "Xeon Gold 6130", 2, 32, 2.1, 384)
HOSTS = (ESX1, SourceHost("spare", "Prod"), SourceHost("lab1", "Lab"))


def row(name="ERP01", **values):
    return SourceVm(**{"row": 2, "name": name, "cluster": "Prod", "host": ESX1.name, **values})


def imported(plan, *rows, history=(), hosts=HOSTS):
    return merge_inventory(plan, Inventory("RVTools", rows, hosts=hosts), ImportChoices(), history)


def host_names(plan):
    return [host.name for host in plan.migration.hosts]


def test_import_stores_the_source_and_the_hosts_of_its_cluster():
    vm = row(
        power="off",
        used_gib=41.5,
        group="Finance",
        traits=("vsan",),
        rules=("Pair", "Spread"),
        apart=("Spread",),
        disks=(SourceDisk("Quorum", 1, shared="quorum.vmdk"),),
        nics=(SourceNic("1", "LAN"), SourceNic("2", "LAN")),
    )

    plan = imported(a_plan(), vm).plan

    assert plan.vms[0].source == VmSource(
        inventory="RVTools",
        host="esx1.corp.test",
        used_gib=41.5,
        folder="Finance",
        networks=("LAN",),
        traits=("vsan", "powered_off"),
        together=("disk quorum.vmdk", "rule Pair"),
        apart=("Spread",),
        counted_files=("quorum.vmdk",),
    )
    processor = Processor(vendor="intel", model="Xeon Gold 6130", sockets=2, cores_per_socket=16)
    assert plan.migration.hosts == (
        OldHost(name="esx1.corp.test", model="Dell R640", processor=processor, memory_gib=384),
        OldHost(name="spare"),
    )
    assert plan_json.loads(plan_json.dumps(plan)) == plan


@pytest.mark.slow
@pytest.mark.parametrize(
    "export",
    [
        [("VM", "Powerstate", "CPUs", "Memory", "Host"), ("A", "poweredOn", 2, 4096, "OLD7")],
        [("Name", "VMId", "HostName", "ClusterName", "ProcessorCount"), ("A", "1", "OLD7", "", 2)],
        b"Name,vCPUs,Memory (GiB),VMHost\nA,2,4,OLD7\n",
        b"VMName,ProcessorCount,Memory (GiB),ComputerName\nA,2,4,OLD7\nB,2,4,OLD7\n",
    ],
)
def test_each_kind_of_export_names_the_host(export):
    inventory = read(export if isinstance(export, bytes) else workbook({"vInfo": export}))

    plan = merge_inventory(a_plan(), inventory, ImportChoices()).plan

    assert [plan.vms[0].source.host] == host_names(plan) == ["OLD7"]


def test_guest_host_names_are_no_old_hosts_but_the_vms_still_move():
    inventory = read(b"VM Name,vCPUs,Hostname\nMail,2,srv1\nFiles,2,srv2\n")

    plan = merge_inventory(a_plan(), inventory, ImportChoices()).plan

    assert (plan.migration, plan.moves_from_hosts) == (None, True)


def test_import_fills_only_the_gaps_of_a_typed_host():
    typed = OldHost(name="ESX1", memory_gib=512, in_domain=False, processor=Processor(vendor="amd"))

    plan = imported(a_plan(migration=MigrationChoices(method="wac", hosts=(typed,))), row()).plan

    assert plan.migration.hosts == (replace(typed, model="Dell R640"), OldHost(name="spare"))
    assert (plan.migration.method, plan.vms[0].source.host) == ("wac", "ESX1")


@pytest.mark.parametrize("names", [["10.0.0.1", "10.0.0.2"], ["esx.north.test", "esx.south.test"]])
def test_hosts_whose_names_start_alike_stay_separate(names):
    first = imported(a_plan(), row(host=names[0]), hosts=()).plan

    assert host_names(imported(first, row("B", host=names[1]), hosts=()).plan) == names


def test_host_is_not_counted_twice_if_the_sheets_name_it_differently():
    assert host_names(imported(a_plan(), row(host="10.0.0.1")).plan) == [ESX1.name, "spare"]


def test_second_import_updates_the_source_and_leaves_removed_hosts_out():
    first = imported(a_plan(), row(used_gib=10, traits=("snapshots",)))
    plan = replace(first.plan, migration=None)

    plan = imported(plan, row(used_gib=20), history=first.import_history).plan

    assert plan.vms[0].source == VmSource(inventory="RVTools", host=ESX1.name, used_gib=20)
    assert plan.migration is None


def test_list_of_sizes_changes_no_source():
    vm = row(used_gib=10, traits=("vsan",), rules=("Pair",), power="off")
    first = imported(a_plan(vms=(a_vm("NEW01"),)), vm)
    sizes = Inventory("A list", (row(host="", vcpus=8), row("NEW01", host="")), by_hand=True)

    plan = merge_inventory(first.plan, sizes, ImportChoices(), first.import_history).plan

    assert [vm.source for vm in plan.vms] == [None, first.plan.vms[1].source]


def test_replacing_the_vms_replaces_their_hosts_unless_somebody_described_them():
    plan = imported(a_plan(), row(host="a"), row("B", host="b"), hosts=()).plan
    plan = change_part(plan, "migration/hosts/b", in_domain=True)

    result = without_other_vms(imported(plan, row("C", host="c"), hosts=()))

    assert host_names(result.plan) == ["b", "c"]


def test_running_cluster_gets_no_old_hosts():
    assert imported(a_plan(scenario="existing_cluster"), row()).plan.migration is None


def test_copies_have_no_source_or_hosts():
    plan = imported(a_plan(), row(group="Finance")).plan
    reused = for_other_clients(plan)

    copies = (reused.vms[0], item_template(plan.vms[0]), copy_as(plan.vms[0], "ERP02"))

    assert {reused.migration, *(vm.source for vm in copies)} == {None}


def test_new_inventory_data_is_one_line_in_a_comparison():
    before = imported(a_plan(), *(row(f"VM{size}", used_gib=size) for size in range(1, 9))).plan
    after = imported(before, *(row(f"VM{size}", used_gib=2 * size) for size in range(1, 9))).plan

    (line,) = change_lines(changes(before, after))

    assert (line.count, line.before, line.after) == (8, "From RVTools", "Updated from RVTools")


def test_first_migration_choice_is_summarized_like_any_other_value():
    after = a_plan(migration=MigrationChoices(hosts=(OldHost(name="ESX1"),)))

    assert changes_summary(a_plan(), after) == "Existing host added: ESX1"


def test_kept_host_gets_only_its_gaps_filled_and_stays_kept():
    typed = one_kept_host(hosts=[{"name": "ESX1", "server": "512 GB", "becomes_node": True}])

    plan = design(typed, imported(typed, row()).plan)

    node = plan.nodes[1]
    assert (node.model, node.processor.cores, node.memory_gib) == ("R640", 32, 512)
    assert plan.migration.hosts[0] == OldHost(name="ESX1", becomes_node="HV02")
    assert imported(plan, row()).plan.migration == plan.migration
    assert without_vacated_hosts(plan, replace(plan, vms=())).migration == plan.migration


def test_split_takes_a_kept_hosts_hardware_from_its_node():
    whole = one_kept_host()

    cluster = with_share_of_migration(a_plan(vms=whole.vms), whole, Inventory("RVTools", ()))

    assert cluster.migration.hosts == (replace(existing_hosts(whole)[0], becomes_node=None),)
