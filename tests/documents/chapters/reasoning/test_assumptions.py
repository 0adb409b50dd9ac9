"""Tests for how the build plan shows assumed values, such as those the quick start fills in."""

from dataclasses import replace

import pytest

from planner.engine.core.editing.assumptions import assumed_places, confirm
from planner.engine.designer.answering import derive
from planner.engine.designer.topic_values import guests
from planner.engine.documents.build_plan import annex, build_plan
from planner.engine.documents.chapters.reasoning.assumptions import assumed_values
from planner.engine.documents.html import document_html
from planner.engine.rules import check
from planner.engine.schema import Assumption
from tests.documents.conftest import INFO, ISSUED, example
from tests.documents.corpus import plan_named
from tests.sizing.answer_sets import THREE_NODES

MEMORY = Assumption(field="nodes/*/memory_gib", reason="The smallest that fits", sort="order")
ADDRESS = Assumption(field="nodes/*/interfaces/*/address", reason="In turn", sort="client")
POWER = Assumption(field="host/power_plan", reason="Full speed", sort="design")


@pytest.fixture(scope="module")
def derived():
    """Return a plan from the quick start with three values marked as assumed, not confirmed.

    The certification of its hardware has not been verified.
    """
    return replace(derive(THREE_NODES), assumed=(MEMORY, ADDRESS, POWER))


def document_of(plan, info=INFO):
    return build_plan(plan, check(plan), info)


def rows_of(plan):
    """Map each subject in the appendix's table of assumed values to its values and remarks."""
    (table,) = assumed_values(plan)
    rows = (row for index, row in enumerate(table.rows) if index not in table.groups)
    return {row[0].text: (row[1].text, row[2].text) for row in rows}


def test_build_plan_with_assumed_values_lists_them_in_the_appendix(derived):
    html = document_html(annex(derived, check(derived), INFO))

    assert html.index("Suggested values") < html.index("Names and addresses")
    assert "Full speed" not in html


def test_verdict_at_proposal_stage_ignores_open_questions_that_only_matter_later(derived):
    assert check(derived).verdict == "incomplete"

    cover = document_of(derived).cover

    assert (cover.title, cover.text) == (
        "Supported if the hardware is certified",
        "The cluster can be built once the placeholder names and addresses are replaced. Microsoft "
        "supports a cluster only if its hardware is certified and it passes validation. This "
        "verdict is provisional until the open questions are answered.",
    )


def test_build_plan_released_with_assumptions_is_not_labeled_a_proposal(derived):
    document = document_of(derived, ISSUED)

    assert ("Status", "For construction") in document.facts
    assert "proposal" not in document.footer


@pytest.mark.parametrize(("stage", "verdict"), [("proposal", "supported"), ("build", "incomplete")])
def test_cover_verdict_depends_on_plan_stage(derived, stage, verdict):
    document = document_of(derived, replace(ISSUED, stage=stage))

    assert document.cover.verdict == verdict


def test_cover_at_proposal_stage_mentions_questions_that_are_due_later():
    plan = example("article-fc")
    nodes = tuple(replace(node, update_level=None) for node in plan.nodes)

    cover = document_of(replace(plan, nodes=nodes, assumed=(MEMORY,))).cover

    assert cover.title == "Valid, but out of support"
    assert cover.text.endswith("The plan still has open questions.")


def test_verdict_on_the_cover_stays_the_same_after_assumed_values_are_confirmed(derived):
    places = [place for place, each in assumed_places(derived).items() if each is not POWER]
    confirmed = confirm(derived, places)
    assert confirmed.assumed == (POWER,)

    assert document_of(confirmed).cover.title == document_of(derived).cover.title


def test_appendix_has_one_row_per_subject_and_repeats_no_decision():
    rows = rows_of(derive(THREE_NODES))

    assert len(rows) <= 10
    assert rows["Names and addresses"][0].startswith("HV01 to HV03 (")
    assert not rows.keys() & {"Windows Server edition", "Quorum witness", "Memory", "Processors"}


def test_confirmed_subject_is_left_out():
    plan = derive(THREE_NODES)
    places = [place for place in assumed_places(plan) if place.startswith("operations/")]

    assert rows_of(plan).keys() - rows_of(confirm(plan, places)).keys() == {"Updates and backup"}


def test_plan_whose_assumptions_are_all_stated_elsewhere_has_no_table(derived):
    assert assumed_values(replace(derived, assumed=(MEMORY, POWER))) == ()


def test_assumed_vlans_include_the_untagged_network():
    plan = plan_named("example:iscsi-2node-2025")
    vms = tuple(
        replace(vm, nics=(replace(vm.nics[0], vlan=vlan),))
        for vm, vlan in zip(plan.vms, (0, 120), strict=False)
    )
    assumed = (Assumption(field="vms/*/nics/*/vlan", sort="client"),)

    assert guests(replace(plan, vms=vms, assumed=assumed)).endswith("VLAN 120 and untagged")
