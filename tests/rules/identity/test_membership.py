import pytest

from planner.engine.documents.acceptance.cluster import name_resolution
from planner.engine.documents.build_steps.nodes.identity import join_domain
from planner.engine.rules import RULES, check
from planner.engine.schema import Directory, LiveMigration
from tests.support.builders import a_network, a_node, a_plan


def a_pair(version="2019", *, mode="domain", domain="contoso.com", other=None, **values):
    return a_plan(
        a_node("HV01"),
        a_node("HV02", domain=other),
        windows_server=version,
        directory=Directory(mode=mode, domain=domain),
        **values,
    )


def migrating(version="2019", authentication=None, **values):
    return a_pair(
        version,
        networks=(a_network("LM"),),
        live_migration=LiveMigration(networks=("LM",), authentication=authentication),
        **values,
    )


@pytest.mark.parametrize(
    ("mode", "applies"),
    [("domain", True), ("ad_detached", True), ("workgroup", False), (None, False)],
)
@pytest.mark.parametrize("name", ["several-domains", "several-domains-too-old"])
def test_rules_for_nodes_in_different_domains_apply_only_to_domain_joined_nodes(
    name, mode, applies
):
    assert RULES[f"membership.{name}"].applies(a_pair(mode=mode)) is applies


def test_missing_certificate_rule_applies_only_to_workgroup_cluster_with_live_migration():
    applies = RULES["membership.workgroup-without-certificates"].applies

    assert applies(migrating("2025", mode="workgroup")) is True
    assert applies(migrating("2025", mode="domain")) is False
    assert applies(a_pair("2025", mode="workgroup")) is False


def name_resolution_findings(mode, dns_servers):
    management = a_network("LAN", "management", dns_registration=False)
    plan = a_plan(
        a_node("HV01"),
        windows_server="2025",
        networks=(management,),
        directory=Directory(mode=mode, dns_servers=dns_servers, primary_dns_suffix="plant.example"),
    )
    return [(each.rule.id, each.level) for each in check(plan).findings if "dns" in each.rule.id]


@pytest.mark.parametrize("dns_servers", [(), ("10.0.0.1", "10.0.0.2")], ids=["no DNS", "DNS"])
def test_workgroup_that_does_not_register_in_dns_gets_only_a_recommendation(dns_servers):
    assert name_resolution_findings("workgroup", dns_servers) == [
        ("membership.workgroup-without-dns", "advice")
    ]


def test_domain_members_cannot_rely_on_hosts_files():
    assert set(name_resolution_findings("domain", ())) == {
        ("routing.management-not-in-dns", "risk"),
        ("directory.single-dns-server", "unknown"),
    }


@pytest.mark.parametrize("dns_servers", [(), ("10.0.0.1",)], ids=["no DNS", "DNS"])
def test_build_steps_and_checklist_use_hosts_files_only_without_a_dns_server(dns_servers):
    directory = Directory(mode="workgroup", dns_servers=dns_servers)
    plan = a_plan(a_node(), windows_server="2025", directory=directory)

    (step,) = join_domain(plan)
    assert ("hosts file" in step.how) is (not dns_servers)
    assert ("hosts file" in name_resolution.write(plan).expect) is (not dns_servers)
