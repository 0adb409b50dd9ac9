import pytest

from planner.engine.rules import RULES, Problem, Unknown
from planner.engine.rules.checks.operations.operations import (
    cluster_aware_updating_across_domains,
    cluster_aware_updating_beside_another_tool,
    name_servers_not_started,
    name_servers_start_late,
    no_backup,
    no_update_source,
)
from planner.engine.schema import Directory, Operations
from tests.support.builders import a_node, a_plan, a_vm, a_volume, storage


def running(version="2019", *nodes, mode="domain", domain="contoso.com", vms=(), **operations):
    return a_plan(
        *nodes,
        windows_server=version,
        directory=Directory(mode=mode, domain=domain),
        operations=Operations(**operations),
        vms=vms,
    )


@pytest.mark.parametrize(
    ("operations", "missing"),
    [
        ({"updating": "manual", "update_source": "WSUS"}, []),
        ({"updating": "manual"}, ["update_source"]),
        ({"update_source": "WSUS"}, ["updating"]),
        ({}, ["updating", "update_source"]),
    ],
)
def test_missing_update_method_and_source_are_open_questions(operations, missing):
    assert list(no_update_source(running(**operations))) == [
        Unknown("operations", field) for field in missing
    ]


@pytest.mark.parametrize(
    ("plan", "where"),
    [
        (running("2016", mode="workgroup", domain=None), "in a workgroup"),
        (
            running("2016", a_node(), a_node("HV02", domain="fabrikam.com")),
            "in different domains (contoso.com and fabrikam.com)",
        ),
        (running("2016", a_node(), a_node("HV02", domain="Contoso.com")), None),
        (running("2016", a_node(), a_node("HV02", domain="a.com"), domain=None), None),
        (running("2008r2", a_node(), a_node("HV02", domain="fabrikam.com")), None),
    ],
    ids=["workgroup", "two domains", "one domain", "one known", "2008 R2"],
)
def test_cluster_aware_updating_requires_single_domain(plan, where):
    message = f"The plan uses Cluster-Aware Updating, but the nodes are {where}."
    expected = [Problem("operations", message, "2016")] if where else []

    assert list(cluster_aware_updating_across_domains(plan)) == expected


@pytest.mark.parametrize(
    ("product", "days", "expected"),
    [
        ("Veeam", 1, []),
        ("Veeam", None, [Unknown("operations", "backup_interval_days")]),
        (None, 1, [Unknown("operations", "backup_product")]),
        (None, None, [Unknown("operations", "backup_product")]),
    ],
)
def test_missing_backup_product_or_interval_is_open_question(product, days, expected):
    plan = running(backup_product=product, backup_interval_days=days)

    assert list(no_backup(plan)) == expected


@pytest.mark.parametrize(("purpose", "applies"), [("csv", True), ("disk", False)])
def test_windows_server_backup_rule_applies_only_with_csv(purpose, applies):
    plan = storage(running(), volumes=(a_volume(purpose=purpose),))

    assert RULES["operations.windows-server-backup"].applies(plan) is applies


LATE = [
    Problem(
        "vms/VM01",
        "VM01 is a domain controller or DNS server, but its startup priority is set to Medium "
        "instead of High.",
    )
]
OFF = [Problem("vms/VM01", "VM01 does not start automatically after a failure.")]
OPEN = [Unknown("vms/VM01", "priority")]


@pytest.mark.parametrize(
    ("roles", "values", "late", "off"),
    [
        (("dns",), {"priority": "high"}, [], []),
        (("dns",), {"priority": "medium"}, LATE, []),
        (("domain_controller",), {"priority": "no_auto_start"}, [], OFF),
        (("domain_controller",), {}, [], OPEN),
        (("domain_controller",), {"priority": "low", "highly_available": False}, [], []),
        (("management",), {"priority": "low"}, [], []),
    ],
    ids=["high", "medium", "no start", "not decided", "not clustered", "another role"],
)
def test_dns_and_domain_controller_vms_need_high_startup_priority(roles, values, late, off):
    plan = running(vms=(a_vm(roles=roles, **values),))

    assert list(name_servers_start_late(plan)) == late
    assert list(name_servers_not_started(plan)) == off


@pytest.mark.parametrize(
    ("source", "found"),
    [
        ("SCCM01", True),
        ("Microsoft Configuration Manager (MECM)", True),
        ("ManageEngine Patch Manager Plus", True),
        ("WSUS (wsus.contoso.com)", False),
        ("Windows Update", False),
        (None, False),
    ],
)
def test_update_tool_competing_with_cau_is_recognized_by_name(source, found):
    plan = running("2022", updating="cluster_aware", update_source=source)

    assert bool(list(cluster_aware_updating_beside_another_tool(plan))) is found
