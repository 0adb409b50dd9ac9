import pytest

from planner.engine.rules import RULES, check
from planner.engine.rules.checks.vms.applications import copied_storage, disk_type, dynamic_memory
from planner.engine.schema import DynamicMemory, Operations, Storage
from tests.support.builders import a_node, a_plan, a_vm, a_vm_disk, a_volume, an_array

EXCHANGE = "Windows Server 2022 with Exchange Server 2019"
GROWS = DynamicMemory(minimum_gib=8, maximum_gib=64)


@pytest.mark.parametrize(
    ("values", "is_found"),
    [
        ({"guest_os": EXCHANGE}, True),
        ({"roles": ("sharepoint",)}, True),
        ({"roles": ("sql_cluster",)}, False),
        ({"name": "EX01"}, False),
        ({"local_device": "NVIDIA L4"}, True),
        ({"local_device": "GPU partition"}, False),
        ({"local_device": "ISO file on C:"}, False),
    ],
)
def test_dynamic_memory_is_reported_for_exchange_sharepoint_or_assigned_gpu(values, is_found):
    plan = a_plan(vms=(a_vm(dynamic_memory=GROWS, **values),))

    assert bool(list(dynamic_memory(plan))) is is_found


@pytest.mark.parametrize(
    ("storage", "disk", "expected"),
    [
        (
            "smb",
            {"kind": "dynamic", "format": "vhdx"},
            "a dynamically expanding disk on an SMB share",
        ),
        ("smb", {"kind": "fixed", "format": "vhdx"}, ""),
        ("iscsi", {"kind": "dynamic", "format": "vhdx"}, ""),
        ("iscsi", {"kind": "dynamic", "format": "vhd"}, "a dynamically expanding VHD"),
        ("iscsi", {"kind": "differencing", "format": "vhdx"}, "a differencing disk"),
        ("iscsi", {"kind": None, "format": "pass_through"}, ""),
        ("smb", {"kind": None, "format": "vhdx"}, ""),
    ],
)
def test_disk_types_unsupported_by_exchange_are_reported(storage, disk, expected):
    vm = a_vm(guest_os=EXCHANGE, disks=(a_vm_disk("Mail", volume="CSV01", **disk),))
    plan = a_plan(vms=(vm,), storage=Storage(type=storage, volumes=(a_volume("CSV01"),)))

    found = [problem.message for problem in disk_type(plan)]

    assert bool(found) is bool(expected)
    assert all(message.endswith(f"its “Mail” disk is {expected}.") for message in found)


def test_sharepoint_vm_is_reported_only_on_replicated_volume():
    arrays = (an_array("A", replicates_to="B"), an_array("B"))
    volumes = (a_volume("Copied", array="A"), a_volume("Local", array="B"))
    storage = Storage(type="iscsi", arrays=arrays, volumes=volumes)
    vms = [
        a_vm(volume, roles=("sharepoint",), disks=(a_vm_disk(volume=volume),))
        for volume in ("Copied", "Local")
    ]

    found = list(copied_storage(a_plan(vms=tuple(vms), storage=storage)))

    assert [problem.subject for problem in found] == ["vms/Copied"]


@pytest.mark.parametrize("role", ["exchange", "sql_cluster", "domain_controller"])
def test_redundant_vms_without_anti_affinity_are_a_risk(role):
    plan = a_plan(a_node("HV01"), a_node("HV02"), vms=(a_vm(count=3, roles=(role,)),))

    found = [each for each in check(plan).findings if each.rule.id.endswith("-together")]

    assert [each.level for each in found] == ["risk"]


@pytest.mark.parametrize(
    ("role", "disk", "product", "is_found"),
    [
        ("sql_cluster", "Shared VHD Set", "Data Protection Manager, host level", True),
        ("sql_cluster", "Shared data", None, True),
        ("other", "Files.vhds", "Veeam, agentless", True),
        ("sql_cluster", "Shared VHD Set", "Veeam, with agents inside the guests", False),
        ("sql_cluster", "Data", "Veeam", False),
        ("other", "Shared folders", "Veeam", False),
    ],
)
def test_shared_virtual_disk_needs_in_guest_backup(role, disk, product, is_found):
    vm = a_vm(roles=(role,), disks=(a_vm_disk(disk, format="vhdx"),))
    plan = a_plan(vms=(vm,), operations=Operations(backup_product=product))

    assert any(RULES["applications.shared-disk-backup"].check(plan)) is is_found
