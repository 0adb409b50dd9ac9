import random
from dataclasses import replace

import pytest

from planner.cli.capacity import capacity_lines
from planner.engine.analysis.failures import Component, simulate_failure
from planner.engine.analysis.placement.site_loss import site_losses
from planner.engine.analysis.placement.tolerance import placement_tolerance
from planner.engine.analysis.placement.tolerance_json import capacity_json
from planner.engine.documents.chapters.reasoning.capacity import undecided_fields
from planner.engine.documents.chapters.reasoning.site_capacity import site_answer, site_table
from planner.engine.rules import check
from planner.engine.rules.checks.capacity.reserve import no_growth_without_a_site, none_for_a_site
from planner.engine.schema import CapacityPolicy, Processor, Site
from planner.web.checks.capacity_answer import capacity_answer
from tests.designs import DESIGNS
from tests.support.builders import a_node, a_plan, a_vm


def stretched(*vms, sites="AABB", **policy):
    """Return a plan whose nodes have 8 cores and 96 GiB for VMs, one per letter of ``sites``."""
    processor = Processor(sockets=1, cores_per_socket=8)
    nodes = (
        a_node(f"HV{index}", site=site.strip() or None, memory_gib=101, processor=processor)
        for index, site in enumerate(sites)
    )
    return a_plan(
        *nodes,
        sites=(Site(name="A"), Site(name="B")),
        vms=vms,
        capacity=CapacityPolicy(host_reserve_gib=4, **policy),
    )


def servers(count=10, memory_gib=16, name="APP", **values):
    return a_vm(name, count=count, memory_gib=memory_gib, vcpus=2, **values)


def test_shortfall_that_comes_only_with_growth_is_shown_everywhere():
    plan = stretched(servers(), growth_percent=25)
    tolerance = placement_tolerance(plan)
    short = "the remaining nodes are 8 GiB short of the 200 GiB of memory that the VMs need."
    answer = f"With site A down, today's VMs fit, but with growth, {short}"
    site = capacity_json(plan, tolerance)["sites"][0]

    assert capacity_answer(check(plan)).sentences[-1] == answer
    assert answer in capacity_lines(plan, tolerance)
    assert (site["today"]["fits"], site["with_growth"]["fits"]) == (True, False)
    assert [row[-1].text for row in site_table(plan).rows] == ["0", "2", "0", "2"]
    assert list(none_for_a_site(plan)) == []
    assert [each.message for each in no_growth_without_a_site(plan)] == [
        f"If site {name} fails after the planned growth, {short}" for name in "AB"
    ]


@pytest.mark.parametrize(
    ("plan", "expected"),
    [
        (
            stretched(servers(), vcpus_per_core_limit=1),
            "With site A down, the VMs need 20 vCPUs, but the plan allows only 16 on the remaining "
            "nodes.",
        ),
        (
            stretched(servers(3, 60)),
            "With site A down, no suitable node has enough free capacity for 1 VM.",
        ),
        (
            stretched(servers(), sites="ABBB"),
            "With site B down, the remaining nodes are 64 GiB short of the 160 GiB of memory that "
            "the VMs need.",
        ),
        (
            stretched(servers(), servers(1, 64, "DC", owners=("HV0", "HV1")), sites="AAABBB"),
            "With any one site down, the remaining nodes have enough capacity. This excludes 1 VM "
            "that cannot change sites.",
        ),
        (stretched(servers(), sites="AAAA"), ""),
    ],
    ids=["vCPUs", "large VMs", "uneven sites", "bound to a site", "one site"],
)
def test_site_answer_names_what_runs_out(plan, expected):
    assert site_answer(plan) == expected


def test_node_without_a_site_leaves_the_loss_of_a_site_open():
    plan = stretched(servers(), sites="AAB ")

    assert site_losses(plan) == ()
    assert "cannot be calculated" in site_answer(plan)
    assert ("nodes/HV3", "site") in undecided_fields(plan)


def test_capacity_answer_mentions_vms_that_fit_only_in_total():
    answer = capacity_answer(check(stretched(servers(3, 60), sites="AAA")))

    assert answer.outcome == "fail"
    assert answer.sentences[0].startswith("There is no suitable node for 1 VM")


def test_site_capacity_and_failure_analysis_leave_the_same_vms_offline():
    base, outcomes = DESIGNS["two_sites"](), set()
    volumes = tuple(replace(each, array="DX-East") for each in base.storage.volumes)
    base = replace(base, storage=replace(base.storage, volumes=volumes))  # West holds no data
    chance = random.Random(1)  # noqa: S311 - plans, no secrets
    names = [node.name for node in base.nodes]
    for _ in range(12):
        vms = tuple(
            replace(
                base.vms[0],
                name=f"VM{index}",
                count=chance.randint(1, 5),
                memory_gib=chance.choice((8, 64, 160)),
                owners=chance.choice(((), (), (), tuple(chance.sample(names, 2)))),
                highly_available=chance.random() > 0.2,
            )
            for index in range(4)
        )
        plan = replace(base, vms=vms)
        _, loss = site_losses(plan)
        result = simulate_failure(plan, [Component("site", (loss.site,))])
        assert {*result.vms_not_placed, *result.gone} == {*loss.today.left_out, *loss.stranded}
        outcomes.add(bool(loss.today.left_out))

    assert outcomes == {True, False}
