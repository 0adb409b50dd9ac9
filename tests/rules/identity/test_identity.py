import pytest

from planner.engine.rules import RULES, Problem, Unknown, check
from planner.engine.rules.checks.identity.identity import (
    client_network_without_cluster_address,
    dhcp_without_dhcp_network,
    name_refused,
    single_label_domain,
)
from planner.engine.schema import Cluster, ClusterAddress, Directory
from tests.support.builders import a_network, a_nic, a_node, a_plan, a_vm, an_interface


def named(cluster, *nodes, **values):
    return a_plan(*map(a_node, nodes), cluster=Cluster(name=cluster), **values)


def test_node_name_with_slash_is_reported_and_slash_is_url_encoded_in_path_of_finding():
    assert list(name_refused(named("CL1", "HV/1"))) == [
        Problem("nodes/HV%2F1", "Windows will reject the node name HV/1 because it contains “/”.")
    ]


def test_rules_for_cluster_named_like_node_or_vm_apply_only_when_both_names_exist():
    node = RULES["identity.cluster-named-like-a-node"].applies
    vm = RULES["identity.cluster-named-like-a-virtual-machine"].applies

    assert (node(named(None, "HV01")), node(named("CL1")), node(named("CL1", "HV01"))) == (
        False,
        False,
        True,
    )
    assert (vm(named(None, vms=(a_vm(),))), vm(named("CL1")), vm(named("CL1", vms=(a_vm(),)))) == (
        False,
        False,
        True,
    )


def addressed(addressing, *networks, addresses=(), **values):
    entries = tuple(ClusterAddress(network=name, address="10.0.0.9") for name in addresses)
    cluster = Cluster(addressing=addressing, addresses=entries)
    return a_plan(a_node(), networks=networks, cluster=cluster, **values)


def clients(name="LAN", **values):
    return a_network(name, "management", cluster_use="cluster_and_client", **values)


@pytest.mark.parametrize(
    ("addressing", "addresses", "applies"),
    [("static", ("LAN",), True), ("static", (), False), ("dhcp", (), True), (None, (), False)],
    ids=["static", "none yet", "DHCP", "open"],
)
def test_missing_cluster_address_rule_applies_only_if_cluster_uses_dhcp_or_has_an_address(
    addressing, addresses, applies
):
    plan = addressed(addressing, clients(), addresses=addresses)

    rule = RULES["identity.client-network-without-cluster-address"]
    assert rule.applies(plan) is applies


@pytest.mark.parametrize(
    ("addressing", "addresses", "dhcp", "expected"),
    [
        ("static", ("North",), (False, True), []),
        ("static", ("South",), (False, True), ["networks/North"]),
        ("dhcp", (), (False, True), ["networks/North"]),
        ("dhcp", ("North",), (False, True), []),
        ("dhcp", (), (True, True), []),
        ("dhcp", (), (False, False), []),
    ],
    ids=[
        "the other by DHCP",
        "the fixed one missing",
        "DHCP on one of two",
        "DHCP and a fixed one",
        "DHCP on both",
        "DHCP on none: said elsewhere",
    ],
)
def test_client_network_needs_cluster_address_unless_it_uses_dhcp(
    addressing, addresses, dhcp, expected
):
    networks = (clients(name, dhcp=by) for name, by in zip(("North", "South"), dhcp, strict=True))
    plan = addressed(addressing, *networks, addresses=addresses)

    found = client_network_without_cluster_address(plan)
    assert [problem.subject for problem in found] == expected


NO_DHCP = (
    "The cluster is set to obtain its IP address through DHCP, but the nodes do not use DHCP on "
    "any client network (LAN)."
)


@pytest.mark.parametrize(
    ("addressing", "dhcp", "expected"),
    [
        ("dhcp", True, []),
        ("dhcp", False, [Problem("cluster", NO_DHCP)]),
        ("dhcp", None, [Unknown("networks/LAN", "dhcp")]),
        (None, False, [Unknown("cluster", "addressing")]),
    ],
    ids=["hosts too", "hosts not", "hosts open", "addressing open"],
)
def test_dhcp_cluster_address_without_dhcp_network_is_reported(addressing, dhcp, expected):
    assert list(dhcp_without_dhcp_network(addressed(addressing, clients(dhcp=dhcp)))) == expected


def test_rule_for_vm_with_same_name_as_node_applies_only_if_plan_has_vms_and_nodes():
    applies = RULES["identity.virtual-machine-named-like-a-node"].applies

    assert applies(named("CL01", "HV01", vms=(a_vm(),))) is True
    assert applies(named("CL01", "HV01")) is False
    assert applies(named("CL01", vms=(a_vm(),))) is False


def in_domain(domain, node_domain=None, mode="domain"):
    node = a_node("HV01", domain=node_domain)
    return a_plan(node, directory=Directory(mode=mode, domain=domain))


@pytest.mark.parametrize(
    ("plan", "expected"),
    [
        (in_domain("contoso.com"), []),
        (in_domain(None), []),
        (
            in_domain("CONTOSO"),
            [Problem("directory", "CONTOSO is a single-label domain name (it contains no dot).")],
        ),
        (
            in_domain("contoso.com", "FABRIKAM"),
            [Problem("nodes/HV01", "HV01 uses the single-label domain name FABRIKAM.")],
        ),
    ],
    ids=["full name", "not decided", "of the plan", "of a node"],
)
def test_single_label_domain_name_is_reported(plan, expected):
    assert list(single_label_domain(plan)) == expected


@pytest.mark.parametrize(
    ("dhcp", "via_node", "level"),
    [(False, True, "blocker"), (True, False, "blocker"), (True, True, "unknown")],
    ids=["static", "DHCP for VMs only", "DHCP on the nodes"],
)
def test_dhcp_cluster_address_is_a_blocker_unless_another_network_could_provide_it(
    dhcp, via_node, level
):
    node = a_node(nics=(a_nic(),), interfaces=(an_interface("Other"),) if via_node else ())
    networks = (clients(dhcp=False), a_network("Other", dhcp=dhcp))
    plan = a_plan(node, networks=networks, cluster=Cluster(addressing="dhcp"))

    rule = RULES["identity.dhcp-without-dhcp-network"]
    assert [each.level for each in check(plan).findings if each.rule is rule] == [level]
