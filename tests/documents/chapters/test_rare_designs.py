"""Decisions, procedures and advice that only a few designs call for."""

from planner.engine.analysis.network_atc import with_network_atc
from planner.engine.core.paths import with_value
from planner.engine.documents.chapters.design.network_decisions import network_decisions
from planner.engine.documents.chapters.operations.procedures import KEEP_CERTIFICATES, procedures
from planner.engine.recommendation.considerations import considerations
from planner.engine.rules import check
from tests.documents.chapters.reading import procedure, text_of
from tests.documents.corpus import plan_named

POOL_OF_TWO = "design:nested_mirror_2019"


def test_network_atc_is_a_design_decision():
    plan = plan_named("design:converged_direct_2025")

    assert "Network ATC" in text_of(tuple(network_decisions(with_network_atc(plan))))
    assert "Network ATC" not in text_of(tuple(network_decisions(plan)))


def test_third_node_gives_a_two_way_mirror_no_third_copy():
    nested = plan_named(POOL_OF_TWO)
    mirror = with_value(nested, "storage/volumes/*/resiliency", "two_way_mirror")

    assert "only two copies" in procedure(mirror, "Adding a third node")
    assert "only two copies" not in procedure(nested, "Adding a third node")


def test_upgrade_keeps_the_certificates_only_if_a_vm_has_a_tpm():
    def warns(has_tpm):
        plan = with_value(plan_named(POOL_OF_TWO), "vms/*/virtual_tpm", has_tpm)
        return KEEP_CERTIFICATES in [duty.how for duty in procedures(plan)]

    assert (warns(True), warns(False)) == (True, False)


def test_pool_on_reused_servers_needs_the_vendors_confirmation():
    def warns(is_owned):
        report = check(with_value(plan_named(POOL_OF_TWO), "nodes/*/owned", is_owned))
        return any("Reused servers" in point.title for point in considerations(report))

    assert (warns(True), warns(False)) == (True, False)
