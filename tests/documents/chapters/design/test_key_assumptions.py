"""Tests that the teams are asked to check what the design assumes."""

from dataclasses import replace

from planner.engine.designer.quick_start import quick_start
from planner.engine.designer.topics import assumed_topics
from planner.engine.documents.prerequisites.assumed import assumed_statements
from planner.engine.schema import Certification
from tests.documents.chapters.reading import TWO_NODES, text_of
from tests.documents.corpus import plan_named, sheets_of

SAS = "answers:2019-sas"


def assumptions_of(plan):
    return " ".join(text for text, _ in assumed_statements(plan))


def test_uncertified_array_is_not_assumed_to_be_certified():
    plan = plan_named(SAS)
    array = replace(plan.storage.arrays[0], certification=Certification(status="not_certified"))

    text = assumptions_of(replace(plan, storage=replace(plan.storage, arrays=(array,))))

    assert "certified" not in text


def test_controllers_and_vcpu_ratio_are_listed_only_while_they_are_assumed():
    for name, is_assumed in ((SAS, True), (TWO_NODES, False)):
        plan = plan_named(name)
        (sheet,) = (each for each in sheets_of(plan) if each.title == "For the storage team")

        assert ("SAN01 has two controllers and at least" in text_of(sheet)) is is_assumed
        assert ("vCPU ratio" in [row.topic.title for row in assumed_topics(plan)]) is is_assumed


def test_assumed_vlan_of_the_vms_does_not_hide_their_other_vlans():
    text = assumptions_of(quick_start({"networks": {"VMs": "VLAN 210, 220, 230"}}))

    assert "VLAN 210" in text
    assert "220 or 230" in text
