from dataclasses import replace

import pytest

from planner.engine.rules import RULES, Level, Problem, Unknown, check
from planner.engine.rules.checks.storage.pool import (
    beyond_2016,
    too_few_nodes,
    too_small,
    two_way_mirror,
)
from planner.engine.schema import CapacityPolicy, Drive, Operations, Quorum, Witness
from tests.support.builders import a_node, a_plan, a_volume, storage

V = "storage/volumes/V"


def a_pool(nodes=4, volumes=(), version="2019", **drive):
    drives = (Drive(name="D", media="nvme", **{"count": 4, "size_gib": 1000, **drive}),)
    names = (f"HV{index:02}" for index in range(1, nodes + 1))
    plan = a_plan(*(a_node(name, drives=drives) for name in names), windows_server=version)
    return storage(plan, type="storage_spaces_direct", volumes=volumes)


def volumes(number, **values):
    return tuple(a_volume(f"V{index}", **values) for index in range(number))


@pytest.mark.parametrize(
    ("size_gib", "mirror_percent", "found"),
    [
        (4000, None, []),
        (5500, None, [Unknown(V, "mirror_percent")]),
        (5500, 10, []),
    ],
    ids=["fits as a mirror", "fits with a small mirror", "small mirror"],
)
def test_missing_mirror_percent_is_open_question_only_if_it_decides_whether_volume_fits_pool(
    size_gib, mirror_percent, found
):
    kind = "mirror_accelerated_parity"
    volume = a_volume("V", size_gib=size_gib, resiliency=kind, mirror_percent=mirror_percent)

    assert list(too_small(a_pool(volumes=(volume,)))) == found


def test_pool_too_small_is_not_reported_while_drive_count_is_unknown():
    plan = a_pool(volumes=(a_volume("V", size_gib=99999),), count=None)

    assert list(too_small(plan)) == []
    assert RULES["pool.too-small"].applies(a_pool()) is False


@pytest.mark.parametrize(
    ("nodes", "resiliency", "expected"),
    [
        (3, "three_way_mirror", []),
        (
            2,
            "three_way_mirror",
            [
                Problem(
                    V,
                    "V uses a three-way mirror, which requires at least 3 nodes, but the cluster "
                    "has 2.",
                )
            ],
        ),
        (4, "dual_parity", []),
        (
            3,
            "dual_parity",
            [
                Problem(
                    V, "V uses dual parity, which requires at least 4 nodes, but the cluster has 3."
                )
            ],
        ),
        (4, "mirror_accelerated_parity", []),
        *(
            (
                servers,
                "mirror_accelerated_parity",
                [
                    Problem(
                        V,
                        "V uses mirror-accelerated parity, which requires at least 4 nodes, "
                        f"but the cluster has {servers}.",
                    )
                ],
            )
            for servers in (2, 3)
        ),
        (2, "two_way_mirror", []),
        (1, "two_way_mirror", []),
        (2, "nested_two_way_mirror", []),
        (
            3,
            "nested_two_way_mirror",
            [
                Problem(
                    V,
                    "V uses a nested two-way mirror, which requires exactly two nodes, but the "
                    "cluster has 3.",
                )
            ],
        ),
        (2, None, [Unknown(V, "resiliency")]),
    ],
)
def test_resiliency_type_unsuited_to_node_count_is_reported(nodes, resiliency, expected):
    assert list(too_few_nodes(a_pool(nodes, (a_volume("V", resiliency=resiliency),)))) == expected


@pytest.mark.parametrize(
    ("nodes", "expected"),
    [(2, []), (3, [Problem(V, "V uses a two-way mirror even though the cluster has 3 nodes.")])],
)
def test_two_way_mirror_is_reported_on_three_nodes_but_not_two(nodes, expected):
    plan = a_pool(nodes, (a_volume("V", resiliency="two_way_mirror"),))

    assert list(two_way_mirror(plan)) == expected


def two_node_mirror_findings(plan):
    found = check(plan).findings
    return [each for each in found if each.rule.id == "pool.room-for-nested-mirror"]


@pytest.mark.parametrize(
    ("size_gib", "version", "ending"),
    [
        (1500, "2022", "The pool has enough free capacity for a nested mirror."),
        (2000, "2022", "The pool needs another 2,000 GiB for a nested mirror."),
        (None, "2022", "a drive in the other node."),
        (1500, "2016", "for a nested mirror."),
    ],
    ids=["room for four copies", "no room", "size not set", "before nested resiliency"],
)
def test_two_way_mirror_on_two_production_nodes_is_a_risk(size_gib, version, ending):
    volume = a_volume("V", size_gib=size_gib, resiliency="two_way_mirror")

    [finding] = two_node_mirror_findings(a_pool(2, (volume,), version))

    assert finding.level == Level.RISK
    assert finding.message.endswith(ending)


@pytest.mark.parametrize(
    ("resiliency", "environment"),
    [
        ("two_way_mirror", "lab"),
        ("nested_two_way_mirror", "production"),
        ("nested_mirror_accelerated_parity", "production"),
    ],
)
def test_two_node_mirror_is_accepted_in_a_lab_or_if_nested(resiliency, environment):
    plan = a_pool(2, (a_volume("V", size_gib=1000, resiliency=resiliency),))

    assert two_node_mirror_findings(replace(plan, environment=environment)) == []


def test_three_way_mirror_across_three_racks_gets_no_pool_or_quorum_finding():
    mirrors = volumes(9, size_gib=500, resiliency="three_way_mirror", file_system="refs")
    plan = a_pool(9, mirrors, "2025", size_gib=3576)
    plan = replace(
        plan,
        nodes=tuple(replace(node, rack=f"R{i // 3}") for i, node in enumerate(plan.nodes)),
        capacity=CapacityPolicy(node_failures_to_tolerate=2),
        quorum=Quorum(witness=Witness(type="cloud"), dynamic_quorum=True),
    )
    modules = ("pool.", "resiliency.", "campus.", "s2d.", "drives.", "quorum.", "voters.")

    assert [each.rule.id for each in check(plan).findings if each.rule.id.startswith(modules)] == []


@pytest.mark.parametrize(
    ("number", "expected"),
    [
        (32, []),
        (
            33,
            [
                Problem(
                    "storage",
                    "The plan includes 33 volumes, but the recommended maximum for Windows "
                    "Server 2016 is 32.",
                    "2016",
                    names_version=True,
                )
            ],
        ),
        (
            65,
            [
                Problem(
                    "storage",
                    "The plan includes 65 volumes, but the recommended maximum for Windows "
                    "Server 2016 is 32.",
                    "2016",
                    names_version=True,
                )
            ],
        ),
    ],
)
def test_pool_with_more_than_32_volumes_is_reported_for_2016(number, expected):
    assert list(beyond_2016(a_pool(volumes=volumes(number)))) == expected


def test_volume_above_64_tib_is_reported_with_the_maximum_for_2016():
    (problem,) = beyond_2016(a_pool(volumes=(a_volume("V", size_gib=70_000),)))

    assert problem.message.endswith("Windows Server 2016 is 32,768 GiB.")


@pytest.mark.parametrize(
    ("rule_id", "levels"),
    [
        ("pool.too-large", (None, Level.BLOCKER, Level.BLOCKER)),
        ("pool.too-small", (None, Level.RISK, Level.RISK)),
        ("pool.volumes-beyond-drives", (None, Level.BLOCKER, Level.BLOCKER)),
        ("pool.too-few-nodes", (None, Level.BLOCKER, Level.BLOCKER)),
        ("pool.two-way-mirror", (None, Level.RISK, Level.RISK)),
        ("pool.too-many-volumes", (None, None, Level.RISK)),
        ("pool.volume-too-large", (None, None, Level.RISK)),
        ("pool.beyond-2016", (None, Level.RISK, None)),
        ("pool.no-refs", (None, Level.ADVICE, Level.ADVICE)),
    ],
)
def test_pool_rules_apply_only_to_s2d_and_have_expected_finding_level_per_windows_version(
    rule_id, levels
):
    plan = a_pool(volumes=(a_volume("V"),))

    assert tuple(map(RULES[rule_id].level_for, ("2012r2", "2016", "2019"))) == levels
    assert RULES[rule_id].applies(plan) is True
    assert RULES[rule_id].applies(storage(plan, type="iscsi")) is False


def test_uneven_volume_count_rule_applies_only_with_volumes_and_nodes():
    applies = RULES["pool.uneven-number-of-volumes"].applies

    assert applies(a_pool(volumes=volumes(1))) is True
    assert applies(a_pool()) is False
    assert applies(a_pool(nodes=0, volumes=volumes(1))) is False


@pytest.mark.parametrize(
    ("product", "applies"),
    [
        ("Windows Server Backup", True),
        ("wbadmin, weekly", True),
        ("Array snapshots with VSS", True),
        ("Changed block backup", False),
        (None, False),
    ],
)
def test_large_volume_backup_rule_applies_only_to_vss_backup_products(product, applies):
    plan = replace(a_pool(), operations=Operations(backup_product=product))

    assert RULES["pool.volume-large-for-backup"].applies(plan) is applies
