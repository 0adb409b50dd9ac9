"""Tests for finding migration issues in a VMware export and grouping VMs into waves."""

from dataclasses import replace
from typing import get_args

import pytest

from planner.engine.analysis.waves import MoveRules
from planner.engine.importers.vms.files import read_inventory
from planner.engine.importers.vms.inventory import SourceDisk, SourceNic, SourceVm, Trait
from planner.engine.schema import Application
from planner.engine.vm_moves.obstacles import OBSTACLES, obstacles_of
from planner.services.former_moves.groups import propose_groups
from planner.services.former_moves.packing import plan_waves
from planner.services.workload.moves import pack_inventory, unpack_inventory

WEB = SourceVm(
    row=2,
    name="web01",
    power="on",
    vcpus=4,
    memory_gib=8,
    generation=2,
    guest_os="Microsoft Windows Server 2022 (64-bit)",
    disks=(SourceDisk("Hard disk 1", 80),),
    used_gib=40,
)


def test_every_vm_property_flagged_by_vm_import_has_migration_issue_definition():
    assert set(get_args(Trait)) <= set(OBSTACLES)


@pytest.mark.parametrize(
    ("changes", "found"),
    [
        ({}, ()),
        ({"guest_os": "Microsoft Windows Server 2003 (32-bit)"}, ("old_guest",)),
        ({"guest_os": "Microsoft Windows XP Professional (32-bit)"}, ("old_guest",)),
        ({"guest_os": "Microsoft Windows Server 2008 R2 (64-bit)"}, ("older_windows",)),
        ({"guest_os": "Microsoft Windows Server 2012 (64-bit)"}, ()),
        ({"guest_os": "Ubuntu Linux (64-bit)"}, ("not_windows",)),
        ({"guest_os": ""}, ("unknown_guest",)),
        ({"power": "off"}, ("powered_off",)),
        ({"disks": (SourceDisk("D", 2048),)}, ()),
        ({"disks": (SourceDisk("D", 2049),)}, ("large_disk",)),
        ({"disks": (SourceDisk("D", 65537),)}, ("huge_disk",)),
        ({"generation": 1, "vcpus": 64, "memory_gib": 1024}, ()),
        ({"generation": 1, "vcpus": 65}, ("generation_1_limits",)),
        ({"generation": 1, "memory_gib": 1025}, ("generation_1_limits",)),
        (
            {"power": "off", "traits": ("snapshots", "shared_disk")},
            ("shared_disk", "snapshots", "powered_off"),
        ),
    ],
)
def test_migration_issues_are_detected_and_sorted_by_severity(changes, found):
    assert obstacles_of(replace(WEB, **changes)) == found


def vm(name, **changes):
    return replace(WEB, name=name, **changes)


def names(groups):
    return {group.name: set(group.names) for group in groups}


def test_vms_linked_by_shared_disk_or_rule_stay_in_one_group():
    """SQL1 and SQL2 share a disk, and SQL2 and APP share a rule, so they migrate together."""
    disk = SourceDisk("Quorum", 1, shared="[ds1] sql/quorum.vmdk")
    found = propose_groups(
        [
            vm("SQL1", disks=(disk,), traits=("shared_disk",)),
            vm("other"),
            vm("APP", rules=("near the database",)),
            vm("SQL2", disks=(disk,), rules=("near the database",)),
        ],
        max_vms=2,
    )

    assert names(found) == {"APP and 2 more": {"SQL1", "SQL2", "APP"}, "other": {"other"}}
    (blocked,) = (group for group in found if group.blockers)
    assert blocked.name == "APP and 2 more"
    assert blocked.blockers[0].startswith("Disk shared by a guest cluster: Use a VHD Set")


def waves_of(vms):
    waves = plan_waves(propose_groups(vms), MoveRules())
    return [{name for group in wave.groups for name in group.names} for wave in waves]


def test_anti_affinity_vms_migrate_in_different_waves():
    """VMs with similar names get separate waves if an anti-affinity setting keeps them apart.

    The setting may be a VMware cluster rule or an anti-affinity group in the plan.
    """
    headers = "VM,Powerstate,Template,CPUs,Memory,VM ID,Cluster rule(s),Cluster rule name(s)"
    rows = [
        f"DC{number},poweredOn,False,2,4096,{number},Anti Affinity,Separate DCs"
        for number in (1, 2)
    ]
    export = read_inventory("\n".join([headers, *rows]).encode())
    planned = [vm(name, anti_affinity="Domain controllers") for name in ("DC1", "DC2")]

    assert sorted(map(sorted, waves_of(export.machines))) == [["DC1"], ["DC2"]]
    assert sorted(map(sorted, waves_of(planned))) == [["DC1"], ["DC2"]]
    stored = replace(export, machines=tuple(replace(vm, apart=()) for vm in export.machines))
    assert unpack_inventory(pack_inventory(stored)) == export  # even if stored without ``apart``


def test_many_anti_affinity_pairs_fit_in_pilot_and_two_waves():
    pairs = [
        vm(f"{letter}{number}", anti_affinity=letter) for letter in "abcdefgh" for number in (1, 2)
    ]

    pilot, *others = waves_of(pairs)

    assert (len(pilot), len(others)) == (1, 2)
    for names_of_wave in others:
        assert len({name[0] for name in names_of_wave}) == len(names_of_wave)


def test_anti_affinity_group_is_split_into_two_halves():
    rule = ("apart",)
    farm = [vm(f"web{index}", group="Shop", rules=rule, apart=rule) for index in range(6)]

    groups = propose_groups([*farm, vm("shop-db", group="Shop")])

    assert names(groups) == {
        "Shop, part 1": {"web0", "web2", "web4", "shop-db"},
        "Shop, part 2": {"web1", "web3", "web5"},
    }
    assert len(waves_of(farm)) == 2
    together = Application(name="Shop", vms=("web*",))
    assert [group.vms for group in propose_groups(farm, applications=[together])] == [6]


def test_vcenter_and_backup_servers_migrate_last():
    """These servers migrate even after the blocked VMs, whose migration may still need them."""
    old = vm("erp", guest_os="Microsoft Windows Server 2003 (32-bit)")
    tools = [vm("vcenter01", group="Infra"), vm("veeam01", group="Infra")]

    waves = waves_of([*tools, vm("dns", group="Infra"), vm("print", group="Infra"), old])

    assert waves == [{"dns", "print"}, {"erp"}, {"vcenter01", "veeam01"}]


def test_vms_are_grouped_by_folder_or_name_within_wave_limit():
    found = propose_groups(
        [
            *(vm(f"crm-{part}", group="CRM") for part in ("db", "app")),
            *(vm(f"erp{index}", group="All servers") for index in range(3)),
            *(vm(f"file{index}", group="All servers") for index in range(2)),
            vm("10.0.0.5"),
        ],
        max_vms=4,
    )

    assert names(found) == {
        "CRM": {"crm-db", "crm-app"},
        "erp": {"erp0", "erp1", "erp2"},
        "file": {"file0", "file1"},
        "10.0.0.5": {"10.0.0.5"},
    }
    assert [(group.vms, group.data_gib, group.memory_gib) for group in found][:2] == [
        (2, 80, 16),
        (3, 120, 24),
    ]


def test_few_vms_on_dedicated_port_group_form_one_group():
    def on(name, network):
        return vm(name, nics=(SourceNic("NIC 1", network),))

    found = propose_groups(
        [on("alpha", "PG-Shop"), on("beta", "PG-Shop"), *(on(each, "LAN") for each in "cdefghijk")]
    )

    assert names(found)["PG-Shop"] == {"alpha", "beta"}
    assert len(found) == 10


def test_every_exported_vm_is_in_exactly_one_wave():
    vms = [
        vm(
            f"vm{index}",
            rules=(f"rule{index % 7}",) if index % 3 == 0 else (),
            group=f"folder{index % 40}",
        )
        for index in range(300)
    ]

    waves = plan_waves(propose_groups(vms), MoveRules())

    moved = [name for wave in waves for group in wave.groups for name in group.names]
    assert sorted(moved) == sorted(machine.name for machine in vms)
    assert all(group.data_gib == 40 * group.vms for wave in waves for group in wave.groups)
    assert not any(wave.is_blocked for wave in waves)


@pytest.mark.parametrize("traits", [(), ("no_change_tracking",)])
@pytest.mark.parametrize("count", [1, 45])
def test_pilot_avoids_the_vm_that_needs_more_remediation(traits, count):
    old = vm("archive", guest_os="Microsoft Windows Server 2008 R2 (64-bit)", traits=traits)
    current = [
        vm(f"web{index}", guest_os="Microsoft Windows Server 2022 (64-bit)", traits=traits)
        for index in range(count)
    ]

    pilot, *_ = waves_of([old, *current])

    assert "archive" not in pilot


def test_pilot_avoids_a_database_server():
    assert waves_of([vm("SQL01"), vm("WEB01")]) == [{"WEB01"}, {"SQL01"}]
