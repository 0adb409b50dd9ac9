"""Tests for choosing the cheapest servers, checked by manual calculation and an exact solver."""

from collections import Counter
from dataclasses import replace
from math import ceil
from random import Random
from time import process_time

import pytest

from planner.engine.designer.chosen_servers import Site, with_whole_plan
from planner.engine.sizing.licenses import LicensePrices, licenses_by_placement
from planner.engine.sizing.node_count import (
    USUAL_RATIOS,
    Workload,
    combined_ratio,
    every_vm_restarts,
    nodes_by_limit,
    nodes_needed,
)
from planner.engine.sizing.server_choice import as_node, compare_servers
from planner.engine.sizing.volumes import drives_for
from tests.analysis.placement.cases import solved
from tests.sizing.servers import PRICES, a_cluster, a_server, with_windows, workload
from tests.sizing.worked_examples import WITH_GIANT
from tests.support.builders import a_vm, a_vm_disk
from tests.support.generated import count_cases

SIZES_GIB = (1, 2, 3, 4, 6, 8, 12, 16, 24, 32, 48)


def nodes_of(server, work, plan):
    choices = compare_servers(plan, work, [server], PRICES).choices
    return choices[0].nodes if choices else None


def least_nodes(server, work, plan):
    """Return the fewest nodes of type ``server``, including spares, that can run ``work``.

    An exact solver places the VMs of the workload ``work`` under the capacity policy of ``plan``.
    Return ``None`` if the VMs do not fit on 64 nodes.
    """
    policy, vms = plan.capacity, list(work.sizes.items())
    growth = 1 + policy.growth_percent / 100
    usable = server.memory_gib - max(4, server.memory_gib / 10) - 1
    vcpus = server.cores * policy.vcpus_per_core_limit
    node_counts = range(1, 65) if max(size for (size, _), _ in vms) * growth <= usable else ()
    for up in node_counts:
        nodes = range(up)
        rows = [({(v, n): 1 for n in nodes}, count, count) for v, (_, count) in enumerate(vms)]
        for n in nodes:
            sizes = [((v, n), size) for v, (size, _) in enumerate(vms)]
            rows.append(({variable: memory * growth for variable, (memory, _) in sizes}, 0, usable))
            rows.append(({variable: cpus * growth for variable, (_, cpus) in sizes}, 0, vcpus))
        if solved([[count] * up for _, count in vms], rows):
            return max(2, up + policy.node_failures_to_tolerate)
    return None


def a_random_case(seed):
    """Return a random server, workload and plan, with a few VMs that may be large."""
    random = Random(seed)  # noqa: S311 - sizes, no secrets
    server = a_server(random.choice((4, 8, 12, 16)), random.choice((64, 72, 96, 128)))
    sizes = Counter(
        {
            (random.choice(SIZES_GIB), random.choice((1, 2, 4, 6, 8))): random.randint(1, 4)
            for _ in range(random.randint(2, 9))
        }
    )
    growth, ratio = random.choice((0, 10, 20, 33)), random.choice((2, 3, 4))
    return server, Workload(sizes), a_cluster(growth, random.randint(0, 2), ratio)


def check_against_the_solver(seeds):
    """Assert that sizing never picks fewer nodes than the exact solver finds necessary.

    Each of ``seeds`` generates one random case. Sizing may pick more nodes than the solver in at
    most 1% of the cases.
    """
    more = 0
    for seed in seeds:
        case = a_random_case(seed)
        found, minimum = nodes_of(*case), least_nodes(*case)
        assert (found or 0) >= (minimum or 0), f"seed {seed}: {found} nodes, {minimum} are needed"
        assert bool(found) == bool(minimum), f"seed {seed}: {found} nodes, {minimum} are needed"
        more += found != minimum
    assert more <= len(seeds) / 100


@pytest.mark.slow
def test_node_count_matches_exact_solver():
    check_against_the_solver(range(60))


@pytest.mark.very_slow
def test_node_count_matches_exact_solver_in_many_random_cases():
    check_against_the_solver(range(1000, 1000 + count_cases(500, sample=10)))


def test_servers_too_small_for_largest_vm_are_ruled_out():
    servers = [
        a_server(32, 512, 10_000),
        a_server(48, 1024, 30_000),
        a_server(48, 1280, 34_000),
        a_server(48, 1536, 38_000),
    ]

    found = compare_servers(a_cluster(), workload(WITH_GIANT, 21), servers, PRICES)

    totals = [(each.server, each.nodes, each.total) for each in found.choices]
    assert totals == [(servers[3], 2, 116_626), (servers[2], 3, 162_939)]
    (advice,) = found.choices[0].advice
    assert advice.startswith(
        "The largest VM may run more slowly because it spans NUMA nodes. With 2 sockets, each "
        "NUMA node has 24 cores and 768 GiB"
    )
    assert [each.why for each in found.others] == [
        f"Does not fit: the largest VM needs 1,024 GiB of memory, but each node has only {usable} "
        "GiB available for VMs"
        for usable in ("459.8", "920.6")
    ]


def test_server_is_reranked_when_placement_needs_extra_node():
    """Three 40 GiB VMs need three 60 GiB nodes, although two nodes would hold their total."""
    tight, roomy = a_server(16, 68, 10_000), a_server(16, 128, 13_000)
    work = Workload({(40, 2): 3})

    found = compare_servers(a_cluster(), work, [tight, roomy], PRICES)

    assert [(each.server, each.nodes) for each in found.choices] == [(roomy, 3), (tight, 4)]
    assert found.choices[1].by_limit["memory"] == pytest.approx(120 / 60.2)


def test_extra_node_is_chosen_when_license_savings_exceed_cost():
    """With 8 nodes, each runs 3 VMs and needs two sets of Windows Server Standard licenses.

    With 11 nodes, each needs only one set.
    """
    work = with_windows({(64, 2): 20}, 20)

    (choice,) = compare_servers(a_cluster(), work, [a_server(16, 256, 1000)], PRICES).choices

    assert (choice.nodes, choice.total) == (11, 11 * (1000 + 1176))
    assert (
        "10 nodes would be enough, but licensing would cost more because each node would run "
        "more VMs"
    ) in choice.advice


def cheapest_by_trying(plan, work, server):
    """Return the lowest total cost for this server by trying every node count from 2 to 16."""
    node = as_node(server)
    return min(
        nodes * server.price + ceil(licenses.cost(licenses.cheaper(PRICES), PRICES))
        for nodes in range(2, 17)
        if nodes >= nodes_needed(plan, nodes_by_limit(plan, node, work).values())
        and every_vm_restarts(plan, node, work, nodes)
        for licenses in (licenses_by_placement(plan, node, nodes, work),)
    )


@pytest.mark.sampled(1)
@pytest.mark.parametrize("seed", range(12))
def test_server_choices_match_brute_force_totals_cheapest_first(seed):
    random = Random(seed)  # noqa: S311 - sizes, no secrets
    plan = a_cluster(random.choice((0, 20)))
    sizes = {(random.choice((8, 16, 64, 100)), 2): random.randint(1, 12) for _ in range(3)}
    work = with_windows(sizes, random.randint(0, sum(sizes.values())))
    servers = [
        a_server(16 * random.randint(1, 3), memory, random.choice((500, 4000, 12_000)))
        for memory in (256, 384, 512)
    ]

    found = compare_servers(plan, work, servers, PRICES).choices

    assert [each.total for each in found] == sorted(
        cheapest_by_trying(plan, work, server) for server in servers
    )


@pytest.mark.parametrize(
    ("vms", "windows", "edition", "licenses"),
    [
        (10, 10, "standard", 2 * 5 * 32 * 1176 / 16),
        (11, 11, "datacenter", 2 * 32 * 6771 / 16),
        (11, 0, "standard", 2 * 32 * 1176 / 16),
    ],
)
def test_cheaper_edition_is_chosen_by_windows_vms_per_node(vms, windows, edition, licenses):
    work = with_windows({(4, 2): vms}, windows)

    (choice,) = compare_servers(a_cluster(), work, [a_server()], PRICES).choices

    assert (choice.edition, choice.licenses_cost) == (edition, licenses)


def test_overall_vcpu_to_core_ratio_is_based_on_sum_of_cores_for_each_workload_type():
    """Each workload type needs 100 cores: 200 database, 400 general and 600 test vCPUs."""
    ratio = combined_ratio({USUAL_RATIOS["database"]: 200, USUAL_RATIOS["general"]: 400, 6: 600})
    work = Workload({(1, 4): 300})

    (choice,) = compare_servers(a_cluster(ratio=ratio), work, [a_server(50)], PRICES).choices

    assert ratio == 4
    assert (choice.by_limit["vcpus"], choice.nodes) == (6, 7)


def test_large_cluster_gets_advice_to_tolerate_two_failures():
    work = Workload({(200, 4): 16})
    one, two = (
        compare_servers(a_cluster(failures=failures), work, [a_server()], PRICES).choices[0]
        for failures in (1, 2)
    )

    assert one.advice == (
        "With 9 nodes, consider sizing the cluster to tolerate two node failures",
    )
    assert (two.nodes, two.advice) == (10, ())


def test_s2d_requires_datacenter_and_at_most_16_nodes():
    work, plan = Workload({(4, 2): 4}), a_cluster(storage="storage_spaces_direct")
    (choice,) = compare_servers(plan, work, [a_server()], PRICES).choices
    assert choice.edition == "datacenter"

    many = Workload({(400, 8): 17})
    found = compare_servers(plan, many, [a_server()], PRICES)
    assert found.others[0].why == (
        "Does not fit: 17 nodes would be required, but a cluster supports no more than 16"
    )


def test_drives_of_server_choice_match_generated_plan():
    """The minimum of four drives per node is enough for 2,000 GiB on two nodes.

    The volumes need 2,000 x 1.2 / 0.85 = 2,824 GiB, and two copies take that much on each node.
    """
    vms = (a_vm("APP", count=20, vcpus=2, memory_gib=8, disks=(a_vm_disk(size_gib=100),)),)
    plan = replace(a_cluster(growth=20, storage="storage_spaces_direct"), vms=vms)
    (choice,) = compare_servers(plan, Workload.of_vms(vms), [a_server()], PRICES).choices

    drives = drives_for(plan, choice.nodes)

    assert (choice.nodes, drives.count, drives.size_gib) == (2, 4, 3576)
    assert with_whole_plan(plan, choice, Site()).nodes[0].drives == (drives,)


def test_costs_round_half_currency_units_up():
    """Two servers at 10,000.25 cost 20,000.50, and 24 cores at 6,771 per 16 cost 10,156.50."""
    work = with_windows({(4, 2): 20}, 20)
    (choice,) = compare_servers(a_cluster(), work, [a_server(24, price=10_000.25)], PRICES).choices
    assert (choice.servers_cost, choice.licenses_cost) == (20_001, 20_313)
    (choice,) = compare_servers(a_cluster(failures=2), work, [a_server(24)], PRICES).choices
    assert choice.licenses_cost == 30_470


def test_servers_with_equal_total_cost_are_ranked_by_fewest_nodes_then_fewest_cores():
    free = LicensePrices(0, 0)
    work = Workload({(100, 4): 8})
    few, many = a_server(32, 1024, 15_000), a_server(32, 512, 10_000)
    more_cores = replace(few, name="More cores", cores=64)

    found = compare_servers(a_cluster(), work, [many, more_cores, few], free)

    assert [each.total for each in found.choices] == [30_000] * 3
    assert [each.server for each in found.choices] == [few, more_cores, many]


@pytest.mark.parametrize(
    ("work", "plan", "why"),
    [
        (
            Workload({(400, 4): 1}),
            a_cluster(growth=20),
            "the largest VM needs 480 GiB of memory after 20% growth, but each node has only "
            "459.8 GiB available for VMs",
        ),
        (
            Workload({(4, 65): 1}),
            a_cluster(),
            "the largest VM has 65 vCPUs, but each node has only 64 logical processors",
        ),
        (
            Workload({(4, 40): 1}),
            a_cluster(ratio=1),
            "the largest VM needs 40 vCPUs, but each node is limited to 32 vCPUs",
        ),
        (
            Workload({(1, 1): 8001}),
            a_cluster(),
            "8,001 VMs require 2 clusters because a cluster supports up to 8,000 VMs. Compare "
            "cluster layouts to split the VMs",
        ),
        (
            Workload({(400, 1): 64}),
            a_cluster(),
            "65 nodes would be required, but a cluster supports no more than 64",
        ),
    ],
    ids=["growth", "logical processors", "vCPUs per core", "too many VMs", "too many nodes"],
)
def test_server_that_does_not_fit_is_listed_with_reason(work, plan, why):
    found = compare_servers(plan, work, [a_server()], PRICES)

    assert found.choices == ()
    assert [each.why for each in found.others] == [f"Does not fit: {why}"]


def test_500_servers_for_800_vms_are_compared_within_one_second():
    random = Random(5)  # noqa: S311 - sizes, no secrets
    kinds = [(random.choice(SIZES_GIB), random.choice((1, 2, 4, 8, 12))) for _ in range(40)]
    work = with_windows(Counter(random.choices(kinds, k=800)), 700)
    servers = [
        a_server(
            cores, memory, 5000 + 120 * cores + 11 * memory + random.randint(0, 3000), str(index)
        )
        for index in range(500)
        for cores, memory in [
            (random.choice(range(16, 257, 8)), random.choice(range(128, 4097, 64)))
        ]
    ]

    start = process_time()
    found = compare_servers(a_cluster(growth=20), work, servers, PRICES)
    seconds = process_time() - start

    assert (len(found.choices), len(found.others)) == (3, 497)
    assert seconds < 1
