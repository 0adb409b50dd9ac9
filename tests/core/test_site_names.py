"""Tests that a reference to a site means the same in any mix of uppercase and lowercase."""

import re
from dataclasses import fields, is_dataclass, replace
from itertools import count

import pytest

from clusterwright import fail
from planner.engine import plan_json
from planner.engine.analysis.connections.cables import cables
from planner.engine.analysis.connections.racks import racks
from planner.engine.analysis.fault_domains import fault_domains
from planner.engine.analysis.preferred_site import preferred_site
from planner.engine.analysis.quorum.sites import site_topology
from planner.engine.core.editing.renaming import canonical
from planner.engine.core.references import reference_faults
from planner.engine.diagrams.cluster import DrawingOptions, draw_cluster, standalone_svg
from planner.engine.documents.build_plan import build_plan
from planner.engine.documents.netbox.mapping import netbox_objects
from planner.engine.offers.bill_of_materials import bill_of_materials
from planner.engine.rules import RULES, check
from planner.engine.rules.queries.network import highest_weights
from planner.engine.schema import SiteLink
from planner.engine.sizing.node_count import site_count
from planner.web.help.rule_examples import examples
from tests.documents.conftest import INFO
from tests.documents.corpus import plan_named, texts_of
from tests.documents.proposal.texts import sections

pytestmark = pytest.mark.slow

RESULTS = {
    "findings": lambda plan: tuple(each.message for each in check(plan).findings),
    "proposal": lambda plan: tuple(sections(plan).values()),
    "drawing": lambda plan: re.sub(
        "<.*?>", "|", standalone_svg(draw_cluster(plan, DrawingOptions()))
    ),
    "sites": lambda plan: repr((site_topology(plan), preferred_site(plan), fault_domains(plan))),
    "racks": lambda plan: repr(racks(plan)),
    "materials": lambda plan: repr(bill_of_materials(plan)),
    "NetBox": lambda plan: repr(netbox_objects(plan)),
}


def respell(part, numbers):
    """Return a plan or a part of one in which successive references to a site differ in case."""
    if isinstance(part, tuple):
        return tuple(respell(each, numbers) for each in part)
    if not is_dataclass(part):
        return part
    values = {each.name: respell(getattr(part, each.name), numbers) for each in fields(part)}
    for name in ("a", "b") if isinstance(part, SiteLink) else ("site",):
        if site := values.get(name):
            split = next(numbers) % len(site)
            values[name] = site[:split].lower() + site[split:].upper()
    return replace(part, **values)


def in_lowercase(plan):
    """Return the plan with lowercase site names, which match even without case folding."""
    sites = tuple(replace(each, name=each.name.lower()) for each in plan.sites)
    return canonical(replace(plan, sites=sites))


@pytest.fixture(scope="module")
def plans():
    plan = plan_named("design:two_sites")
    return plan, respell(plan, count())


def test_site_references_in_another_case_are_valid_and_get_respelled(plans):
    plan, respelled = plans

    assert respelled != plan
    assert plan_json.loads(plan_json.dumps(respelled)) == plan


def test_site_names_that_differ_only_in_case_are_duplicates(plans):
    plan, _ = plans
    twin = replace(plan.sites[0], name=plan.sites[0].name.upper())

    assert len(reference_faults(replace(plan, sites=(*plan.sites, twin)))) == 1


@pytest.mark.parametrize("result", RESULTS)
def test_results_ignore_the_case_of_site_references(plans, result):
    def texts(plan):
        return [each.casefold() for each in texts_of(RESULTS[result](plan))]

    plan, respelled = plans

    assert texts(respelled) == texts(in_lowercase(plan))


@pytest.mark.parametrize("sites", [1, 2])
def test_analyses_ignore_the_case_of_the_sites_of_nodes_and_networks(plans, sites):
    def results(plan):
        findings = {each.rule.id for each in check(plan).findings}
        weights = [highest_weights(plan, each) for each in plan.virtual_switches]
        found = (
            sorted(findings),
            weights,
            site_count(plan),
            cables(plan),
            [fail(plan, f"site:{each.name}").as_json() for each in plan.sites],
        )
        return repr(found).casefold()

    plan, _ = plans
    site = plan.nodes[0].site
    networks = (replace(each, site=site, bandwidth_weight=10) for each in plan.networks)
    nodes = (replace(each, site=site) if sites == 1 else each for each in plan.nodes)
    plan = replace(plan, networks=tuple(networks), nodes=tuple(nodes))

    assert results(respell(plan, count())) == results(in_lowercase(plan))


def test_rules_ignore_the_case_of_site_references_in_their_examples():
    def findings(rule_id, plan):
        return [(type(each), each.subject.casefold()) for each in RULES[rule_id].check(plan)]

    cases = [
        (rule_id, plan)
        for rule_id, of_rule in examples().items()
        for example in of_rule
        if "site" in repr(example)
        for plan in (example.plan(example.passes), example.plan(example.fails or {}))
        if plan.sites and RULES[rule_id].applies(plan) is True
    ]

    assert cases
    for rule_id, plan in cases:
        expected = findings(rule_id, in_lowercase(plan))
        assert findings(rule_id, respell(plan, count())) == expected, rule_id


def test_build_plan_is_the_same_with_lowercase_site_names(plans):
    def texts(plan):
        return [each.casefold() for each in texts_of(build_plan(plan, check(plan), INFO).sections)]

    plan, _ = plans

    assert texts(in_lowercase(plan)) == texts(plan)
