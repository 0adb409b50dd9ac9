import pytest

from planner.engine.core.workload.applications import vms_by_application
from planner.engine.core.workload.vms import domain_controllers
from tests.support.builders import a_plan, a_vm


def applications(**values):
    return list(vms_by_application(a_plan(vms=(a_vm(**values),))))


@pytest.mark.parametrize(
    ("guest", "expected"),
    [
        ("Windows Server 2022 with Exchange Server 2019", ["exchange"]),
        ("Exchange 2016 on Windows Server 2016", ["exchange"]),
        ("Windows Server 2022, SQL Server 2022", ["sql_server"]),
        ("Windows Server 2022, SQL Server 2022 Always On availability group", ["sql_cluster"]),
        ("Windows Server 2019 (SharePoint)", ["sharepoint"]),
        ("Windows Server 2025, domain controller", ["domain_controller"]),
        ("Windows Server 2025, Remote Desktop Session Host", ["remote_desktop"]),
        ("Ubuntu 24.04 with MySQL Server", []),
        ("Debian 12 with PostgreSQL", []),
        ("Windows Server 2022", []),
    ],
)
def test_application_is_detected_from_guest_os_text(guest, expected):
    assert applications(guest_os=guest) == expected


@pytest.mark.parametrize(
    ("name", "expected"),
    [
        ("Exchange01", ["exchange"]),
        ("Exchange-MBX-2", ["exchange"]),
        ("Exchange Server B", ["exchange"]),
        ("SQL-Server-01", ["sql_server"]),
        ("SHAREPOINT-APP1", ["sharepoint"]),
        ("EX01", []),
        ("SQL01", []),
        ("SP01", []),
        ("DC01", []),
        ("File-Exchange", []),
        ("Exchange-Rates", []),
    ],
)
def test_application_is_detected_from_vm_name_with_full_product_name_not_abbreviation(
    name, expected
):
    assert applications(name=name) == expected


def test_application_is_detected_from_vm_role():
    assert applications(roles=("sharepoint", "other")) == ["sharepoint"]


def test_domain_controller_is_detected_by_role_or_guest_os():
    by_role = a_vm("A", roles=("domain_controller",))
    by_guest = a_vm("B", guest_os="Windows Server 2022, domain controller")

    assert domain_controllers(a_plan(vms=(by_role, by_guest, a_vm("C")))) == [by_role, by_guest]
