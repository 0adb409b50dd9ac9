import pytest

from planner.engine.rules import RULES, Problem, Unknown
from planner.engine.rules.checks.quorum.sites import (
    addresses_lost_with_one_site,
    campus_too_far_apart,
    no_network_for_a_site,
    replica_too_far_away,
    thin_line,
)
from planner.engine.schema import Site, SiteLink
from tests.support.builders import (
    a_network,
    a_node,
    a_plan,
    an_array,
    storage,
)

SITES = (Site(name="East"), Site(name="West"), Site(name="Witness", witness_only=True))


STANDING = (a_node("HV01", site="East"), a_node("HV02", site="west"))


def stretched(*networks, nodes=STANDING, sites=SITES, **values):
    return a_plan(*nodes, sites=sites, networks=networks, **values)


@pytest.mark.parametrize(
    ("networks", "expected"),
    [
        (
            [a_network("A", "management", site="east"), a_network("B", "management", site="West")],
            [],
        ),
        ([a_network("A", "management", site="East"), a_network("B", "management")], []),
        ([a_network("A", "vm", site="East")], []),
        (
            [a_network("A", "management", "cluster", site="East")],
            [
                Problem("networks", "No network carries management traffic in the West site."),
                Problem("networks", "No network carries heartbeat traffic in the West site."),
            ],
        ),
        (
            [
                a_network("A", "cluster", site="East"),
                a_network("B", "live_migration", cluster_use="cluster_only", site="West"),
            ],
            [],
        ),
        (
            [
                a_network("A", "cluster", site="East"),
                a_network("B", "live_migration", cluster_use="none", site="West"),
            ],
            [Problem("networks", "No network carries heartbeat traffic in the West site.")],
        ),
    ],
    ids=[
        "one each",
        "one for both",
        "for guests",
        "one site without",
        "heartbeats beside live migration",
        "live migration alone",
    ],
)
def test_site_without_management_or_heartbeat_network_is_reported(networks, expected):
    assert list(no_network_for_a_site(stretched(*networks))) == expected


@pytest.mark.parametrize(
    "rule_id",
    ["sites.network-of-another-site", "sites.no-network-for-a-site", "sites.vlan-in-one-site"],
)
def test_site_network_rules_need_two_sites_and_site_specific_network(rule_id):
    network = a_network("A", "management", site="East")
    one_site = stretched(network, sites=(SITES[0], SITES[2]))

    assert RULES[rule_id].applies(stretched(network)) is True
    assert RULES[rule_id].applies(one_site) is False
    assert RULES[rule_id].applies(stretched(a_network("A", "management"))) is False


def linked(round_trip_ms, a="West", b="East", **values):
    link = SiteLink(name="L1", a=a, b=b, round_trip_ms=round_trip_ms)
    return stretched(site_links=(link,), **values)


FAR = "The round-trip time between West and East is {} ms, but {}."
REPLICA = "synchronous Storage Replica requires less than 5 ms"


@pytest.mark.parametrize("turn", [1, -1])
def test_site_link_rules_use_best_latency_and_bandwidth_of_parallel_links(turn):
    near = SiteLink(name="L1", a="West", b="East", round_trip_ms=1, bandwidth_mbps=10)
    wide = SiteLink(name="L2", a="East", b="West", round_trip_ms=30, bandwidth_mbps=10_000)
    plan = stretched(site_links=(near, wide)[::turn])

    assert list(campus_too_far_apart(plan)) == []
    assert list(thin_line(plan)) == []


def test_campus_latency_rule_applies_only_to_multisite_s2d_on_2025():
    rule = RULES["sites.campus-too-far-apart"]
    pooled = "storage_spaces_direct"

    assert rule.applies(storage(stretched(), type=pooled)) is True
    assert rule.applies(storage(stretched(nodes=STANDING[1:]), type=pooled)) is False
    assert rule.applies(storage(stretched(), type="iscsi")) is False
    assert (rule.level_for("2022"), rule.level_for("2025")) == (None, "risk")


def replicating(plan, first="East", second="West"):
    arrays = (
        an_array("S1", site=first, replicates_to="S2", replicated_by="storage_replica"),
        an_array("S2", site=second),
    )
    return storage(plan, arrays=arrays)


@pytest.mark.parametrize(
    ("plan", "expected"),
    [
        (replicating(linked(4.9)), []),
        (replicating(linked(5)), [Problem("site_links/L1", FAR.format(5, REPLICA))]),
        (replicating(linked(None)), [Unknown("site_links/L1", "round_trip_ms")]),
        (replicating(stretched()), [Unknown("", "site_links")]),
        (replicating(linked(9), "East", "East"), []),
        (replicating(linked(9), "East", None), [Unknown("storage/arrays/S2", "site")]),
        (replicating(a_plan(), None, None), []),
    ],
    ids=["below", "at the limit", "not decided", "no link", "one site", "no site yet", "no sites"],
)
def test_storage_replication_requires_round_trip_below_5_ms(plan, expected):
    assert list(replica_too_far_away(plan)) == expected


OFFICES = [
    a_network(f"LAN {site}", "management", site=site, cluster_use="cluster_and_client")
    for site in ("East", "West")
]
HEARTBEAT = a_network("Heartbeat", "cluster", cluster_use="cluster_only")


@pytest.mark.parametrize(
    ("plan", "found"),
    [
        (stretched(*OFFICES, HEARTBEAT), True),
        (stretched(*OFFICES), False),
        (stretched(a_network("LAN", cluster_use="cluster_and_client"), HEARTBEAT), False),
        (stretched(*OFFICES, HEARTBEAT, nodes=(*STANDING, a_node("HV03", site="West"))), False),
        (stretched(*OFFICES, HEARTBEAT, nodes=(a_node("A", site="East"), a_node("B"))), False),
    ],
    ids=["one node each", "no shared network", "one client network", "three nodes", "a site open"],
)
def test_cluster_only_network_spanning_sites_is_reported_only_with_one_node_per_site(plan, found):
    rule = RULES["sites.addresses-lost-with-one-site"]

    assert (rule.applies(plan) and bool(list(addresses_lost_with_one_site(plan)))) is found
