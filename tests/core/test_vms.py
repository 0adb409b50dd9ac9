from planner.engine.core.workload import vms as workload
from planner.engine.schema import DynamicMemory
from tests.support.builders import a_plan, a_vm, a_vm_disk, a_vm_nic

WEB = a_vm(
    "WEB",
    count=3,
    vcpus=4,
    memory_gib=8.0,
    generation=2,
    owners=("HV01",),
    roles=("dns",),
    disks=(a_vm_disk("C", volume="CSV01", format="vhdx"), a_vm_disk("D", volume=None)),
    nics=(a_vm_nic("LAN", vlan=5, virtual_switch="V1", address="10.0.0.5"),),
)
DB = a_vm(
    "DB",
    vcpus=None,
    memory_gib=2.5,
    generation=1,
    highly_available=False,
    dedicated_nic="NIC4",
    dynamic_memory=DynamicMemory(),
    disks=(a_vm_disk("C", volume="csv01", format="vhd", kind="fixed"),),
    nics=(a_vm_nic("A", vlan=None, virtual_switch="v1"), a_vm_nic("B", vlan=5)),
)
DC = a_vm(
    "DC",
    vcpus=2,
    memory_gib=None,
    generation=None,
    roles=("domain_controller", "dns"),
    depends_on=("WEB",),
    disks=(),
    nics=(),
)
PLAN = a_plan(vms=(WEB, DB, DC))


def named(found):
    """Return a name for each item of ``found``, which is a VM or a ``(VM, disk or NIC)`` pair.

    A pair is named ``VM/device``.
    """
    return [
        each.name if not isinstance(each, tuple) else f"{each[0].name}/{each[1].name}"
        for each in found
    ]


def test_total_vm_load_multiplies_each_vm_entry_by_its_count_and_skips_unset_values():
    assert workload.total_load(PLAN) == workload.VmLoad(vms=5, vcpus=14, memory_gib=26.5, nics=5)
    assert workload.clustered_load(PLAN) == workload.VmLoad(
        vms=4, vcpus=14, memory_gib=24.0, nics=3
    )
    assert named(workload.clustered_vms(PLAN)) == ["WEB", "DC"]


def test_vms_are_indexed_by_possible_owners_and_name():
    assert {key: named(vms) for key, vms in workload.vms_by_owners(PLAN).items()} == {
        ("HV01",): ["WEB"],
        (): ["DB", "DC"],
    }
    assert list(workload.vm_by_name(PLAN)) == ["web", "db", "dc"]


def test_vm_filters_select_vms_with_special_settings():
    assert named(workload.domain_controllers(PLAN)) == ["DC"]
    assert named(workload.vms_with_dynamic_memory(PLAN)) == ["DB"]
    assert named(workload.vms_of_generation_1(PLAN)) == ["DB"]
    assert named(workload.vms_with_own_nic(PLAN)) == ["DB"]
    assert workload.dedicated_nics(PLAN) == {"nic4"}
    assert named(workload.dependent_vms(PLAN)) == ["DC"]


def test_virtual_disks_are_grouped_by_format_type_and_volume():
    assert named(workload.virtual_disks(PLAN)) == ["WEB/C", "WEB/D", "DB/C"]
    assert named(workload.disks_by_format(PLAN)["vhd"]) == ["DB/C"]
    assert named(workload.disks_by_kind(PLAN)["fixed"]) == ["DB/C"]
    assert {key: named(found) for key, found in workload.disks_by_volume(PLAN).items()} == {
        "csv01": ["WEB/C", "DB/C"],
        None: ["WEB/D"],
    }


def test_disk_size_is_flagged_as_unusual_when_unset_zero_or_above_vhd_limit():
    sizes = (None, 0.0, 0.1, 2040.0, 2040.1)
    vm = a_vm("VM", disks=tuple(a_vm_disk(str(size), size_gib=size) for size in sizes))

    odd = workload.disks_with_unusual_size(a_plan(vms=(vm,)))
    assert named(odd) == ["VM/None", "VM/0.0", "VM/2040.1"]


def test_virtual_nics_are_grouped_by_vlan_and_switch():
    assert {key: named(found) for key, found in workload.virtual_nics_by_vlan(PLAN).items()} == {
        5: ["WEB/LAN", "DB/B"],
        None: ["DB/A"],
    }
    assert {key: named(found) for key, found in workload.virtual_nics_by_switch(PLAN).items()} == {
        "v1": ["WEB/LAN", "DB/A"],
        None: ["DB/B"],
    }
    assert named(workload.virtual_nics_with_address(PLAN)) == ["WEB/LAN"]


def test_group_by_vm_collects_disks_under_their_vm():
    together = workload.group_by_vm(workload.virtual_disks(PLAN))

    assert [(vm.name, named(found)) for vm, found in together] == [
        ("WEB", ["C", "D"]),
        ("DB", ["C"]),
    ]


def test_plan_without_vms_has_zero_load_and_empty_indexes():
    assert workload.total_load(a_plan()) == workload.VmLoad(vms=0, vcpus=0, memory_gib=0.0, nics=0)
    assert workload.vms_by_owners(a_plan()) == {}
    assert workload.disks_by_volume(a_plan()) == {}
