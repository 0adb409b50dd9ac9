import pytest

from planner.engine.rules import RULES
from planner.engine.schema import Host
from tests.support.builders import a_nic, a_node, a_plan


def found(version, *hardening, rdma="roce_v2"):
    """Return the IDs, without their prefix, of the hardening rules that report a finding."""
    node = a_node(nics=(a_nic(rdma=rdma),))
    plan = a_plan(node, windows_server=version, host=Host(hardening=hardening))
    return {
        rule.id.removeprefix("hardening.")
        for rule in RULES.values()
        if rule.id.startswith("hardening.") and rule.applies(plan) and list(rule.check(plan))
    }


@pytest.mark.parametrize(
    ("version", "setting", "rdma", "expected"),
    [
        ("2025", "cis_2025_v1", "none", {"stops-the-cluster-service"}),
        ("2022", "no_custom_ssps", "none", {"stops-the-cluster-service"}),
        ("2019", "smb_signing", "roce_v2", {"slow-rdma"}),
        ("2019", "smb_signing", "none", set()),
        ("2022", "smb_encryption", "roce_v2", set()),
        ("2012r2", "smb_encryption", "roce_v2", set()),
        ("2022", "tls_1_3", "none", {"tls-1-3-forced"}),
        ("2025", "tls_1_3", "none", set()),
    ],
)
def test_hardening_setting_is_reported_only_where_harmful(version, setting, rdma, expected):
    assert found(version, setting, rdma=rdma) == expected


def test_hosts_without_hardening_get_no_hardening_findings():
    assert found("2025") == set()
