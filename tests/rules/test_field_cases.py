"""Faults of running clusters: an oversized CSV cache, old VM versions and long VM names."""

from dataclasses import replace

import pytest

import clusterwright
from planner.engine.core.paths import change_part
from planner.engine.recommendation.search import recommend
from planner.engine.rules import check

SHORTAGES = ("capacity.too-little-memory", "capacity.too-little-memory-after-failures")
OLD_VERSION = "vms.old-configuration-version"


def messages(plan, *rules):
    findings = check(plan).findings
    return [each.message for each in findings if each.rule.id in rules and not each.missing]


def with_cache(cache_gib, vm_gib):
    plan = clusterwright.quick_start({"nodes": 2, "vms": "4 x 2/16/100"})
    plan = replace(
        plan,
        nodes=tuple(replace(node, memory_gib=128) for node in plan.nodes),
        vms=(replace(plan.vms[0], memory_gib=vm_gib),),
    )
    return change_part(plan, "cluster/properties", csv_cache_mib=cache_gib * 1024)


def with_vm(windows_server="2019", **values):
    answers = {"nodes": 2, "vms": "1 x 2/8/100", "windows_server": windows_server}
    plan = clusterwright.quick_start(answers)
    return replace(plan, vms=(replace(plan.vms[0], **values),))


@pytest.mark.parametrize("cache_gib", [64, 96], ids=["after a failure", "with all nodes"])
def test_shortage_that_the_cache_causes_is_resolved_without_a_purchase(cache_gib):
    plan = with_cache(cache_gib, vm_gib=16)

    (message,) = messages(plan, *SHORTAGES)
    advice = recommend(plan)

    assert "would fit" in message
    assert [change.key for change in advice.changes] == ["csv-cache-of-1-gib"]
    assert [node.memory_gib for node in advice.plan.nodes] == [128, 128]


@pytest.mark.parametrize("cache_gib", [1, 64])
def test_cache_is_not_blamed_for_vms_that_would_not_fit_anyway(cache_gib):
    (message,) = messages(with_cache(cache_gib, vm_gib=40), *SHORTAGES)

    assert "would fit" not in message


@pytest.mark.parametrize(
    ("windows_server", "version", "is_reported"),
    [
        ("2016", 5, True),
        ("2019", 7.1, True),
        ("2019", 8, False),
        ("2019", None, False),
        ("2012r2", 5, False),
    ],
)
def test_vm_below_version_8_is_named_where_it_can_be_updated(windows_server, version, is_reported):
    plan = with_vm(windows_server, name="APP1", configuration_version=version)

    assert len(messages(plan, OLD_VERSION)) == is_reported


def test_recommendation_names_the_vms_below_version_8():
    points = recommend(with_vm(name="APP1", configuration_version=5)).considerations

    assert any("APP1" in point.text and "Shut down" in point.text for point in points)


@pytest.mark.parametrize(
    ("length", "count", "is_reported"), [(100, 1, False), (101, 1, True), (98, 10, True)]
)
def test_vm_name_is_limited_to_100_characters(length, count, is_reported):
    plan = with_vm(name="a" * length, count=count)

    assert len(messages(plan, "vms.name-too-long")) == is_reported
