"""Tests for sizing several clusters instead of one, checked against a manual calculation."""

from dataclasses import replace

import pytest

from planner.engine.importers.vms.inventory import Inventory, SourceHost, SourceVm
from planner.engine.schema import Vm
from planner.engine.vmware.clusters import (
    ClusterComparison,
    ClusterPart,
    group_names,
    possible_splits,
    size_cluster,
    split_export,
    split_vms,
)
from planner.engine.vmware.move_settings import ClusterSplit, Pools
from tests.sizing.servers import PRICES, a_cluster, a_server

BY_CLUSTER = ClusterSplit(by="cluster")


def exported(name, row=0, **values):
    return SourceVm(row, name, **values)


def an_estate():
    """Return a plan and export rows for 50 production and 10 DMZ VMs, all Windows Server."""
    vms = [
        *(Vm(name=f"app{index}", vcpus=4, memory_gib=16) for index in range(50)),
        *(Vm(name=f"web{index}", vcpus=2, memory_gib=8) for index in range(10)),
    ]
    rows = [
        exported(vm.name, index, cluster="DMZ" if vm.name.startswith("web") else "Production")
        for index, vm in enumerate(vms, 2)
    ]
    return replace(a_cluster(), vms=tuple(vms)), rows


def test_split_and_combined_cluster_costs_match_manual_calculation():
    """A server has 512 - 51.2 - 1 = 459.8 GiB for VMs and runs 32 x 4 = 128 vCPUs.

    Production: 800 GiB need 1.74 servers and 200 vCPUs need 1.56, which makes 2 plus a spare. With
    one server down, each runs 25 Windows VMs, so Datacenter is cheaper: 96 cores / 16 x 6,771 =
    40,626.

    DMZ: 80 GiB need 0.17 servers, which makes 1 plus a spare. Either may run all 10 VMs and needs 5
    sets of Standard: 2 x 5 x 32 = 320 cores, and 320 / 16 x 1,176 = 23,520. That is less than
    Datacenter at 64 / 16 x 6,771 = 27,084.

    Combined: 880 GiB need 1.91 servers and 220 vCPUs need 1.72, so 2 plus a spare are enough for
    all VMs.
    """
    plan, rows = an_estate()
    server = a_server(32, 512, 14_000)

    parts = split_vms(plan.vms, rows, BY_CLUSTER, Pools())
    both = ClusterPart("", (), plan.vms)
    one, production, dmz = (
        size_cluster(plan, e, [server], PRICES, Pools()) for e in (both, *parts)
    )
    found = ClusterComparison(one, (production, dmz))

    def row(each):
        choice = each.choice
        cores = each.licensed_cores
        return choice.nodes, each.spare, choice.edition, cores, choice.licenses_cost, choice.total

    assert [part.name for part in parts] == ["Production", "DMZ"]
    assert row(production) == (3, 1, "datacenter", 96, 40_626, 82_626)
    assert row(dmz) == (2, 1, "standard", 320, 23_520, 51_520)
    assert row(one) == (3, 1, "datacenter", 96, 40_626, 82_626)
    assert (found.nodes, found.spare) == (5, 2)
    assert (found.licenses_cost, found.total) == (64_146, 134_146)


def test_cluster_with_over_8000_vms_gets_no_server_choice():
    plan = replace(a_cluster(), vms=(Vm(name="a", count=8001, vcpus=1, memory_gib=1),))

    found = size_cluster(plan, ClusterPart("", (), plan.vms), [a_server()], PRICES, Pools())

    assert found.choice is None
    assert "8,001 VMs require 2 clusters because a cluster supports up to 8,000 VMs" in found.why


def test_vm_groups_mapped_to_same_name_share_one_cluster():
    plan, rows = an_estate()
    split = replace(BY_CLUSTER, names={"DMZ": "All", "Production": "All"})

    (part,) = split_vms(plan.vms, rows, split, Pools())

    assert (part.name, part.number) == ("All", 60)
    assert part.groups == (("Production", 50), ("DMZ", 10))


@pytest.mark.parametrize("name", ["SQL01", "erp-db", "NTMDBPROD01", "db01", "wasgdbtest", "Oracle"])
def test_database_vms_are_recognized_by_name(name):
    assert group_names("purpose", Pools())(exported(name)) == "Databases"


@pytest.mark.parametrize("name", ["SANDBOX", "MFGSQAUPGR04", "BLDBOMAM", "hanau-fs"])
def test_other_vm_names_are_not_mistaken_for_databases(name):
    assert group_names("purpose", Pools())(exported(name)) == "Other VMs"


def test_custom_name_pattern_marks_vms_as_databases():
    purpose = group_names("purpose", Pools(database=("sap*",)))

    assert [purpose(exported(each)) for each in ("SAP01", "web")] == ["Databases", "Other VMs"]


def test_split_export_assigns_each_vm_and_host_to_one_cluster():
    """The non-database cluster gets the shared hosts, because it has most of their VMs."""
    rows = [
        *(exported(f"app{index}", index, cluster="Old") for index in range(2, 5)),
        exported("sql1", 5, cluster="Old"),
        exported("sql2", 6, cluster="Old", power="off"),
    ]
    hosts = (SourceHost("esx1", "Old"), SourceHost("esx2", "Old"), SourceHost("spare"))
    inventory = Inventory("RVTools", tuple(rows), hosts=hosts)
    split = ClusterSplit(by="purpose")
    vms = [Vm(name=each.name) for each in rows[:4]]
    parts = split_vms(vms, rows[:4], split, Pools())

    others, databases = split_export(inventory, parts, rows[:4], split, Pools())

    assert possible_splits(rows, Pools()) == ("purpose",)
    assert [each.name for each in databases.machines] == ["sql1", "sql2"]
    assert (others.hosts, databases.hosts) == (hosts, ())
