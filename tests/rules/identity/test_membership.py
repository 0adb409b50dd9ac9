import pytest

from planner.rules import RULES
from planner.schema import Directory, LiveMigration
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
