import pytest

from planner.engine.rules import RULES, Problem
from planner.engine.rules.checks.identity.directory import (
    cold_start_without_domain_controller,
    dns_on_this_cluster_only,
    no_domain_controller_outside,
    no_such_functional_level,
    prestaged_without_domain,
)
from planner.engine.schema import Cluster, Directory, DomainController, Host
from tests.support.builders import a_node, a_plan, a_vm, a_vm_disk, a_vm_nic


def a_domain(version="2019", *, role=None, vms=(), nodes=("HV01", "HV02"), **directory):
    return a_plan(
        *map(a_node, nodes),
        windows_server=version,
        directory=Directory(**{"mode": "domain", **directory}),
        host=Host(domain_controller_role=role),
        vms=vms,
    )


LOCAL = {"highly_available": False, "disks": (a_vm_disk(),)}
ON_VOLUME = {"highly_available": False, "disks": (a_vm_disk(volume="CSV01"),)}


@pytest.mark.parametrize(
    ("values", "is_silent"),
    [
        ({"role": True}, True),
        ({"domain_controllers": (DomainController(name="hv02.corp.example"),)}, True),
        ({"vms": (a_vm("DC01", roles=("domain_controller",), **LOCAL),)}, True),
        (
            {
                "vms": (a_vm("DC01", **LOCAL),),
                "domain_controllers": (DomainController(name="DC01", on_cluster=True),),
            },
            True,
        ),
        ({"vms": (a_vm("DC01", roles=("domain_controller",), **ON_VOLUME),)}, False),
        ({"vms": (a_vm("DC01", roles=("domain_controller",)),)}, False),
        ({"vms": (a_vm("APP01", **LOCAL),)}, False),
    ],
    ids=["nodes", "a node by name", "local", "local by name", "on a CSV", "clustered", "no DC"],
)
@pytest.mark.parametrize(
    ("rule_check", "version"),
    [(cold_start_without_domain_controller, "2008r2"), (no_domain_controller_outside, "2022")],
)
def test_cold_start_rules_pass_only_if_a_domain_controller_can_start_without_the_cluster(
    rule_check, version, values, is_silent
):
    plan = a_domain(version, **{"domain_controllers_outside_cluster": False, **values})

    assert (list(rule_check(plan)) == []) is is_silent


def with_object(mode="domain", **cluster):
    return a_plan(directory=Directory(mode=mode), cluster=Cluster(**cluster))


def test_prestaged_cno_in_ad_detached_cluster_is_reported():
    message = "The plan specifies a prestaged CNO, but this type of cluster does not use a CNO."
    rule = RULES["directory.prestaged-without-domain"]
    plan = with_object("ad_detached", prestaged=True)

    assert list(prestaged_without_domain(plan)) == [Problem("cluster", message)]
    assert rule.applies(plan) is True
    assert rule.applies(with_object("domain", prestaged=True)) is False


@pytest.mark.parametrize(
    ("values", "is_silent"), [(LOCAL, True), (ON_VOLUME, False)], ids=["local disk", "CSV"]
)
def test_unclustered_dns_vm_is_reported_only_if_stored_on_csv(values, is_silent):
    vm = a_vm("DC01", nics=(a_vm_nic(address="10.0.0.1"),), **values)
    plan = a_domain(dns_servers=("10.0.0.1",), vms=(vm,))

    assert (list(dns_on_this_cluster_only(plan)) == []) is is_silent


@pytest.mark.parametrize(
    ("level", "exists"), [("2016", True), ("2019", False), ("2022", False), ("2025", True)]
)
def test_nonexistent_domain_functional_level_is_reported(level, exists):
    message = f"Active Directory does not have a {level} domain functional level."
    expected = [] if exists else [Problem("directory", message)]

    assert list(no_such_functional_level(a_domain(functional_level=level))) == expected


def test_functional_level_rule_applies_only_to_domain_with_level_set():
    applies = RULES["directory.no-such-functional-level"].applies

    assert applies(a_domain(functional_level="2019")) is True
    assert applies(a_domain()) is False
    assert applies(a_domain(mode="workgroup", functional_level="2019")) is False
