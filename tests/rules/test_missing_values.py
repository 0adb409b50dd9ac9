"""Tests that removing values from a valid plan causes open questions but no other findings.

Filling in a missing value therefore never causes an unrelated finding. It may lead to further open
questions, but they must come from a rule that needed the value or concern the same object.
"""

import random
from dataclasses import replace

import pytest
from hypothesis import strategies as st

from planner.engine.core.paths import path
from planner.engine.core.references import ref_of
from planner.engine.core.structure import field_annotations
from planner.engine.rules import check
from planner.engine.schema import Network
from tests.designs import DESIGNS
from tests.rules.gaps import answered, with_gaps
from tests.support.any_plan import SOUND, for_any, handy
from tests.support.edits import edited

# Fields that determine which other values are needed, including values of other objects: the
# requirements of a storage type or of Active Directory, the VMs that an edition covers, the NICs
# for SR-IOV, and the team for load balancing. Fields that refer to another object do the same.
LEADS_ON = {"model", "type", "kind", "mode", "edition", "sr_iov", "load_balancing"}


def value_at(part, place):
    for step in place:
        part = part[step] if isinstance(step, int) else getattr(part, step)
    return part


def leads_on(plan, place):
    thing = value_at(plan, place[:-1])
    return place[-1] in LEADS_ON or ref_of(field_annotations(type(thing))[place[-1]]) is not None


def subject_of(plan, place):
    """Return the path by which findings refer to the object that holds the field at ``place``.

    For example, ``("nodes", 0, "model")`` gives ``nodes/HV01``.
    """
    names = []
    for length, step in enumerate(place[:-1], 1):
        thing = value_at(plan, place[:length])
        names.append(
            step if isinstance(step, str) else getattr(thing, "name", None) or thing.network
        )
    return path(*names)


def faults(report):
    return {(each.rule.id, each.subject) for each in report.findings if each.missing is None}


def questions(report):
    return {(f.rule.id, f.subject, f.missing) for f in report.findings if f.missing is not None}


def follows(subject, thing):
    """Return whether two object paths are equal, or one object is nested inside the other.

    Arrays and volumes depend on each other, so any two paths below ``storage/`` also match.
    """
    if subject.startswith("storage/") and thing.startswith("storage/"):
        return True
    return f"{subject}/".startswith(f"{thing}/") or f"{thing}/".startswith(f"{subject}/")


@pytest.mark.parametrize(
    ("design", "thing", "answer"),
    [
        ("converged_adapters_2012r2", "nodes/POD-HV1/hbas/FCoE-A", "switch_port"),
        ("converged_adapters_2012r2", "nodes/POD-HV1/nics/LAN-A", "card"),
        ("file_server_2016", "nodes/COMP1/nics/SMB-1", "switch"),
        ("direct_fibre_2022", "nodes/KANZLEI-HV1/hbas/FC-A", "kind"),
        ("virtual_fibre_channel_2016", "nodes/DB-HV1/hbas/FC-A", "kind"),
        ("three_nodes_2008r2", "virtual_switches/Clinic", "via"),
        ("converged_direct_2025", "virtual_switches/VM switch", "via"),
        ("nested_mirror_2019", "nodes/SHOP-N1/drives/Capacity", "role"),
        ("one_iscsi_subnet_2012r2", "storage/volumes/Validation", "purpose"),
        ("converged_2012r2", "storage/volumes/Volume1", "purpose"),
        ("pool_and_san_2025", "storage", "type"),
        ("three_nodes_2008r2", "networks/Heartbeat", "cluster_use"),
    ],
)
def test_removing_one_value_causes_no_new_problem(design, thing, answer):
    plan = DESIGNS[design]()

    assert faults(check(edited(plan, thing, **{answer: None}))) - faults(check(plan)) == set()


def test_san_switch_without_type_and_fabric_causes_no_new_problem():
    plan = DESIGNS["two_sites"]()

    unknown_switch = edited(plan, "switches/West-FC-A", kind=None, fabric=None)

    assert faults(check(unknown_switch)) - faults(check(plan)) == set()


def test_network_without_nodes_hides_no_finding_about_the_csv_network():
    plan = edited(DESIGNS["three_nodes_2008r2"](), "networks/Heartbeat", cluster_use="none")

    with_dmz = replace(plan, networks=(*plan.networks, Network(name="DMZ", purposes=("vm",))))

    assert ("roles.no-csv-network", "networks/Migration") in faults(check(with_dmz))


PLANS = {plan.title: plan for plan in handy(SOUND)}
TITLE_AND_CHANCE = st.tuples(st.sampled_from(list(PLANS)), st.integers())


@for_any(TITLE_AND_CHANCE, few=60, many=5000)
def test_removing_random_values_causes_no_new_problem(drawn):
    title, seed = drawn
    plan = PLANS[title]
    gappy, gaps = with_gaps(plan, random.Random(seed))  # noqa: S311 -- gaps to try, not a secret

    assert faults(check(gappy)) - faults(check(plan)) == set(), gaps


@for_any(TITLE_AND_CHANCE, few=40, many=3000)
def test_filling_in_missing_value_causes_only_open_questions_related_to_that_value(drawn):
    title, seed = drawn
    plan = PLANS[title]
    chance = random.Random(seed)  # noqa: S311 -- gaps to try, not a secret
    gappy, gaps = with_gaps(plan, chance)
    place = chance.choice(gaps)
    before = questions(check(gappy))
    waited = {rule for rule, _, field in before if field.rpartition("/")[2] == place[-1]}

    after = questions(check(answered(gappy, place, value_at(plan, place))))

    thing = subject_of(plan, place)
    strange = {
        each for each in after - before if each[0] not in waited and not follows(each[1], thing)
    }
    assert leads_on(plan, place) or strange == set(), place
