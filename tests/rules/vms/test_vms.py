from dataclasses import replace

import pytest

from planner.engine.rules import RULES, Problem, Unknown, check
from planner.engine.rules.checks.vms.vms import (
    guest_too_old_for_generation_2,
    not_highly_available,
    old_generation,
    single_owner,
    too_much_memory,
    wait_for_each_other,
)
from planner.engine.schema import DynamicMemory
from tests.support.builders import a_node, a_plan, a_vm

VM01 = "vms/VM01"


def with_vm(version="2019", **values):
    return a_plan(a_node("HV01"), a_node("HV02"), windows_server=version, vms=(a_vm(**values),))


def test_vm_memory_limit_applies_to_dynamic_memory_maximum():
    dynamic = DynamicMemory(maximum_gib=2000)
    plan = with_vm(memory_gib=4, generation=1, dynamic_memory=dynamic)

    assert list(too_much_memory(plan)) == [
        Problem(
            VM01,
            "VM01 has 2,000 GiB of memory, but a generation 1 VM on Windows Server 2019 supports "
            "a maximum of 1,024 GiB.",
        )
    ]
    assert list(too_much_memory(with_vm())) == [Unknown(VM01, "memory_gib")]


@pytest.mark.parametrize(
    ("values", "expected"),
    [
        ({}, [Unknown(VM01, "generation")]),
        ({"generation": 2}, [Unknown(VM01, "guest_os")]),
        ({"generation": 1}, []),
    ],
)
def test_open_question_is_reported_if_vm_lacks_generation_or_generation_2_vm_lacks_guest_os(
    values, expected
):
    assert list(guest_too_old_for_generation_2(with_vm(**values))) == expected


@pytest.mark.parametrize(
    ("values", "expected"),
    [
        ({"owners": ("HV01",)}, [Problem(VM01, "VM01 can run only on HV01.")]),
        ({"owners": ("HV01", "HV02")}, []),
        ({}, []),
        ({"owners": ("HV01",), "highly_available": False}, []),
    ],
    ids=["one", "two", "all", "not clustered"],
)
def test_clustered_vm_with_single_possible_owner_is_reported(values, expected):
    assert list(single_owner(with_vm(**values))) == expected
    assert RULES["vms.single-owner"].applies(a_plan(a_node())) is False


def test_domain_controller_need_not_be_highly_available():
    plan = with_vm(highly_available=False, roles=("domain_controller",))

    assert list(not_highly_available(plan)) == []


def test_circular_vm_dependencies_are_reported():
    vms = (
        a_vm("A", depends_on=("b",)),
        a_vm("B", depends_on=("A",)),
        a_vm("C", depends_on=("C",)),
        a_vm("D", depends_on=("A",)),
    )

    assert list(wait_for_each_other(a_plan(vms=vms))) == [
        Problem("vms", "A and B depend on each other."),
        Problem("vms", "C depends on itself."),
    ]


@pytest.mark.parametrize(
    ("generation", "guest_os", "found"),
    [
        (1, "Windows Server 2012 R2", True),
        (1, "Windows Server 2022 Datacenter", True),
        (1, "Windows 10 Enterprise", True),
        (2, "Windows Server 2022", False),
        (None, "Windows Server 2022", False),
        (1, "Windows Server 2008 R2", False),
        (1, "Windows 10, 32-bit", False),
        (1, "Windows 11", False),
        (1, "Ubuntu Server 24.04", False),
        (1, None, False),
    ],
)
def test_generation_1_vm_is_reported_if_guest_os_suits_generation_2(generation, guest_os, found):
    plan = with_vm("2019", generation=generation, guest_os=guest_os)

    expected = [Problem(VM01, f"VM01 runs {guest_os} in a generation 1 VM.")] if found else []
    assert list(old_generation(plan)) == expected
    assert list(old_generation(replace(plan, scenario="vmware_migration"))) == []


@pytest.mark.parametrize(
    ("values", "has_one"),
    [
        ({"guest_os": "Windows 11 Pro"}, True),
        ({"guest_os": "Microsoft Windows 11 (64-bit)"}, True),
        ({"guest_os": "Windows Server 2022", "virtual_tpm": True}, True),
        ({"guest_os": "Windows Server 2022"}, False),
        ({"guest_os": "Windows 11 Pro", "highly_available": False}, False),
    ],
)
@pytest.mark.parametrize("nodes", [1, 2])
def test_clustered_vm_with_virtual_tpm_is_reported_with_multiple_nodes(nodes, values, has_one):
    plan = a_plan(*(a_node(f"HV0{index}") for index in range(nodes)), vms=(a_vm(**values),))
    found = [each.rule.id for each in check(plan).findings]

    assert ("vms.virtual-tpm-tied-to-host" in found) is (has_one and nodes > 1)
