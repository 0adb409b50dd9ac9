"""Tests that the summary asks to confirm what the sizing and the failure analysis rely on."""

from dataclasses import replace

from planner.documents.chapters.key_assumptions import key_assumptions
from planner.documents.proposal.question_owners import WHO
from planner.schema import Certification
from planner.sizing import quick_start
from tests.documents.corpus import plan_named
from tests.documents.test_opening_chapters import TWO_NODES, text_of

SAS = "answers:2019-sas"


def assumptions_of(plan):
    return text_of(key_assumptions(plan, *WHO))


def test_uncertified_array_is_not_assumed_to_be_certified():
    plan = plan_named(SAS)
    array = replace(plan.storage.arrays[0], certification=Certification(status="not_certified"))

    text = assumptions_of(replace(plan, storage=replace(plan.storage, arrays=(array,))))

    assert "certified" not in text


def test_controllers_and_vcpu_ratio_are_listed_only_while_they_are_assumed():
    derived, entered = (assumptions_of(plan_named(name)) for name in (SAS, TWO_NODES))

    for statement in ("SAN01 has two controllers and at least", "A ratio of 4:1"):
        assert statement in derived
        assert statement not in entered


def test_assumed_vlan_of_the_vms_does_not_hide_their_other_vlans():
    text = assumptions_of(quick_start({"networks": {"VMs": "VLAN 210, 220, 230"}}))

    assert "VLAN 210" in text
    assert "220 or 230" in text
