"""Tests that a node that could not be read counts as unknown, and not as empty or as a copy."""

from dataclasses import replace

import pytest

from planner.engine.analysis.capacity.memory import node_memory
from planner.engine.analysis.failures import failure_matrix
from planner.engine.core.text.formatting import number
from planner.engine.diagrams.cluster import draw_cluster, standalone_svg
from planner.engine.documents.build_plan import build_plan
from planner.engine.documents.chapters.configuration.nodes import nodes
from planner.engine.documents.chapters.design.sizing import sizing
from planner.engine.documents.chapters.reasoning.remediations import remediations
from planner.engine.documents.chapters.work.as_built import unread_warning
from planner.engine.rules import check
from tests.documents.conftest import INFO
from tests.documents.corpus import texts_of
from tests.documents.unread_nodes import LAST, PLANNED, read_without_last_node


def test_node_that_was_down_is_a_fault_and_one_that_did_not_respond_is_a_note():
    down = read_without_last_node("Down")
    silent = read_without_last_node("Up")

    assert [fault.kind for fault in down.observed] == ["node_down"]
    assert LAST not in down.notes
    assert silent.observed == ()
    assert silent.notes.splitlines()[1] == f"{LAST} did not respond."


def test_document_warns_of_the_unread_node_and_states_none_of_its_settings():
    plan = read_without_last_node("Down")
    document = build_plan(plan, check(plan), INFO)
    chapters = {each.title: each.body for each in document.sections}

    assert document.cover.text.endswith(f"No data was collected from {LAST}.")
    for title in ("Summary", "Findings"):
        assert "Do not update or restart" in chapters[title][0].text
    assert "not set" not in texts_of(chapters["Sizing"])
    assert "SLAT" not in " ".join(texts_of(chapters["Scope"]))
    hardware = {label.text: value.text for label, value in chapters["Nodes and networks"][0].rows}
    assert hardware["Operating system"].startswith(PLANNED.nodes[0].name)
    assert f"not read on {LAST}" in " ".join(texts_of(chapters["Cluster and host settings"]))


@pytest.mark.parametrize("updating", ["cluster_aware", None])
def test_warning_says_to_restore_the_node_and_to_suspend_automatic_updating(updating):
    plan = read_without_last_node("Down")
    (warning,) = unread_warning(
        replace(plan, operations=replace(plan.operations, updating=updating))
    )

    assert f"If {LAST} is down, restore it" in warning.text
    assert ("Disable-CauClusterRole" in warning.text) is bool(updating)


def test_warning_replaces_the_failure_results():
    plan = read_without_last_node("Down")
    chapters = {each.title: each.body for each in build_plan(plan, check(plan), INFO).sections}
    text = " ".join(text for body in chapters.values() for text in texts_of(body))

    assert "another node failure may take the volumes offline" in chapters["Summary"][0].text
    assert text.count("the impact of a node failure cannot be determined") == 1
    for phrase in ("At worst", "All VMs keep running", "unless you have conf"):
        assert phrase not in text
    assert text.count("open questions") == 1  # the caption of their table


@pytest.mark.parametrize(("more", "refers"), [("", False), ("\nA disk is offline.", True)])
def test_findings_include_the_notes_of_the_report(more, refers):
    plan = read_without_last_node("Down")
    plan = replace(plan, notes="\n".join(plan.notes.splitlines()[:2]) + more)

    assert ("A disk is offline" in " ".join(texts_of(remediations(plan, check(plan))))) == refers


def test_sizing_states_a_lower_bound_from_the_nodes_that_were_read():
    plan = read_without_last_node("Down")
    usable = node_memory(plan, plan.nodes[0]).usable_gib

    texts = list(texts_of(sizing(plan)))

    assert f"at least {number(round(2 * usable, 1))}" in texts
    assert f"Available with one node down, not counting {LAST} (two nodes left)" in texts
    assert f"Even without {LAST}, the nodes have enough total memory" in texts[0]


def test_address_table_has_no_row_for_the_unread_node():
    blocks = nodes(read_without_last_node("Down"))
    (addresses,) = (each for each in blocks if getattr(each, "caption", "") == "IP addresses")

    assert LAST not in [row[0].text for row in addresses.rows]
    assert addresses.note == f"No data was collected from {LAST}."


def test_drawing_does_not_count_the_unread_node_as_having_no_drives():
    svg = standalone_svg(draw_cluster(read_without_last_node("Down")))

    assert "At least" in svg
    assert "Not read" in svg
    assert svg.count('"#5ad08a"') == len(PLANNED.nodes) - 1  # the green status lights
    assert "VMs appear once" not in svg
    assert "d-cell" not in str(draw_cluster(read_without_last_node("Down")))  # free memory


def test_loss_of_pool_quorum_is_not_certain_while_the_drives_of_a_node_are_unknown():
    rows = failure_matrix(read_without_last_node("Down")).pairs
    two_nodes = [row for row in rows if {part.kind for part in row.parts} == {"node"}]

    assert two_nodes
    assert all(row.loss.is_undecided for row in two_nodes)
