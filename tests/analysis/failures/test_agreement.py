"""Capacity, the failure analysis and the build scripts agree on which failures a plan survives."""

from dataclasses import replace
from itertools import combinations
from random import Random

import pytest

from planner.cli.capacity import capacity_lines
from planner.engine.analysis.failures import Component, components_of, simulate_failure
from planner.engine.analysis.failures.vm_outcomes import SharedResults
from planner.engine.analysis.placement import place_all
from planner.engine.analysis.placement.site_loss import site_losses
from planner.engine.analysis.placement.tolerance import placement_tolerance
from planner.engine.analysis.resiliency import MIN_SERVERS
from planner.engine.documents.build_steps.data_file import plan_data
from planner.engine.schema import Site
from tests.analysis.failures.designs import pool
from tests.support.builders import a_plan, a_vm, a_vm_disk, example
from tests.support.generated import count_cases

pytestmark = pytest.mark.slow

TWO_ROOMS = example("fc-8node-2025")


def random_pool(chance):
    """Return 2 to 8 Storage Spaces Direct nodes in one or more racks, chassis or rooms."""
    count, places = chance.randint(2, 8), chance.randint(1, 4)
    types = [each for each in MIN_SERVERS if MIN_SERVERS[each] <= count and "rack" not in each]
    field = chance.choice(("rack", "chassis", "site" if places == 2 else "rack"))
    types += ["nested_two_way_mirror"] * (count == 2)
    types += ["rack_level_nested_mirror"] * (places == 2 and field != "chassis" and count in (4, 6))
    plan = pool(["R"] * count, chance.choice(types), windows_server="2025")
    nodes = tuple(replace(n, **{field: f"P{i % places}"}) for i, n in enumerate(plan.nodes))
    sites = (Site(name="P0"), Site(name="P1")) if field == "site" else ()
    return replace(plan, nodes=nodes, sites=sites)


def random_plan(seed):
    chance = Random(seed)  # noqa: S311 -- plans to try, not a secret
    if chance.random() < 0.8:
        plan = random_pool(chance)
    else:
        east, west = chance.randint(1, 3), chance.randint(1, 3)
        plan = replace(TWO_ROOMS, nodes=(*TWO_ROOMS.nodes[:east], *TWO_ROOMS.nodes[-west:]))
    disk = a_vm_disk(volume=next(v.name for v in plan.storage.volumes if v.purpose == "csv"))
    vms = tuple(
        a_vm(name, count=chance.randint(1, len(plan.nodes)), memory_gib=gib, vcpus=1, disks=(disk,))
        for name, gib in (("S", 8), ("M", 24), ("L", chance.choice((32, 64))))
    )
    nodes = tuple(replace(node, memory_gib=chance.choice((128, 192))) for node in plan.nodes)
    return replace(plan, nodes=nodes, vms=vms, capacity=a_plan().capacity)


def built_pool_is_online(data, down):
    """Judge the pool that the scripts build from their data file alone, with nodes ``down``."""
    nodes = [node["Name"] for node in data["Nodes"]]
    domains = [each["Nodes"] for each in data.get("FaultDomains", ())] or [[n] for n in nodes]
    failed = [len(down.intersection(domain)) for domain in domains]
    (volume,) = data["Volumes"]
    redundancy = volume.get("Redundancy", 1 if len(nodes) == 2 else 2)
    assert len(domains) > redundancy or redundancy == 3, "the scripts cannot create this volume"
    has_copy = min(failed) <= 1 if redundancy == 3 else sum(map(bool, failed)) <= redundancy
    return has_copy and 2 * len(down) <= len(nodes)


def check_agreement(seed):
    """Return the effects that were compared, so that the test can tell that they vary."""
    plan = random_plan(seed)
    if place_all(plan).not_placed:
        return set()
    cache, data = SharedResults(plan), plan_data(plan)
    nodes = [Component("node", (node.name,)) for node in plan.nodes]
    places = [(part,) for part in components_of(plan) if part.kind in ("rack", "chassis", "site")]
    cases = [*(c for n in range(1, min(4, len(nodes))) for c in combinations(nodes, n)), *places]
    results = {parts: simulate_failure(plan, parts, cache=cache) for parts in cases}
    with_quorum = {parts: each for parts, each in results.items() if each.keeps_quorum}

    if plan.storage.type == "storage_spaces_direct":
        for parts, failure in with_quorum.items():
            down = {node.name for node in plan.nodes} - set(failure.nodes_up)
            assert built_pool_is_online(data, down) == (not failure.volumes_lost), (seed, parts)

    for count in range(1, min(4, len(nodes))):
        answer = next(capacity_lines(plan, placement_tolerance(plan, count)))
        tried = [results[parts] for parts in combinations(nodes, count)]
        if answer.endswith("all VMs fit."):
            assert all(each.effect == "failover" for each in tried), (seed, count)
        else:
            assert any(each.effect != "failover" for each in tried), (seed, count)

    for loss in site_losses(plan):
        failure = results[(Component("site", (loss.site,)),)]
        if failure.keeps_quorum and not failure.volumes_lost:
            assert loss.fits == (failure.effect == "failover"), (seed, loss.site)
    return {failure.effect for failure in with_quorum.values()}


def test_capacity_failure_analysis_and_build_scripts_agree():
    assert set().union(*map(check_agreement, range(25))) >= {"failover", "degraded", "outage"}


@pytest.mark.very_slow
def test_capacity_failure_analysis_and_build_scripts_agree_on_many_plans():
    assert set().union(*map(check_agreement, range(25, 25 + count_cases(1_000))))
