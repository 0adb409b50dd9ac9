"""Tests of the open questions about hardware that the client owns but the plan only assumes."""

import json
from dataclasses import replace
from pathlib import Path

import pytest

from planner.engine.core.editing.assumptions import assumed_places, confirm
from planner.engine.designer.answering import answers_of, change_answers
from planner.engine.designer.quick_start import quick_start
from planner.engine.rules import check
from tests.support.owned import ARRAYS, EVERYTHING, SERVERS, SWITCHES, owning

OF_SERVERS = {"processor/cores_per_socket", "memory_gib", "nics", "switches"}


def asked(plan):
    findings = check(plan, stage="proposal").findings
    return [(each.subject, each.missing) for each in findings if each.rule.id.startswith("owned.")]


@pytest.mark.parametrize(
    ("storage", "owned", "fields"),
    [
        ("iSCSI", (), set()),
        ("iSCSI", (SERVERS,), OF_SERVERS),
        ("Fibre Channel", (SERVERS,), {*OF_SERVERS, "hbas"}),
        ("S2D", (SERVERS,), {*OF_SERVERS, "drives"}),
        ("iSCSI", (SWITCHES,), {"switches"}),
        ("iSCSI", (ARRAYS,), {"usable_gib"}),
        ("iSCSI, 20 TB", (ARRAYS,), set()),
    ],
)
def test_assumed_values_of_owned_hardware_are_asked_for_once(storage, owned, fields):
    questions = asked(owning(quick_start({"storage": storage}), *owned))

    assert {field for _, field in questions} == fields
    assert len(questions) == len(set(questions))


@pytest.mark.parametrize(
    ("storage", "given", "is_asked"),
    [
        ("Fibre Channel", {"hba_ports": 1}, False),
        ("Fibre Channel", {"hba_ports": 2, "hba_cards": 2}, True),
        ("Fibre Channel", {"hba_ports": 2, "fabrics": 2}, True),
        ("Fibre Channel", {"hba_ports": 2, "hba_cards": 2, "fabrics": 2}, False),
        ("SAS", {"hba_ports": 2, "hba_cards": 2}, False),
    ],
)
def test_hbas_are_asked_for_until_their_redundancy_is_entered(storage, given, is_asked):
    plan = quick_start({"storage": storage, "owned": "servers"})

    plan = change_answers(plan, answers_of(plan).given(**given))

    assert (("nodes/HV01", "hbas") in asked(plan)) == is_asked


def test_fully_described_cluster_raises_no_question():
    file = Path(__file__).parents[1] / "designer" / "designs" / "1-unlike-servers.json"

    assert asked(owning(quick_start(json.loads(file.read_bytes())), *EVERYTHING)) == []


def test_new_node_beside_an_owned_one_is_not_asked_about():
    plan = quick_start({})
    first, *others = plan.nodes

    questions = asked(replace(plan, nodes=(replace(first, owned=True), *others)))

    assert {subject for subject, _ in questions} == {f"nodes/{first.name}", ""}


def test_verdict_is_incomplete_until_the_guesses_are_confirmed():
    guessed = owning(quick_start({}), *EVERYTHING)
    confirmed = confirm(guessed, assumed_places(guessed))

    assert check(guessed, stage="proposal").verdict == "incomplete"
    assert check(confirmed, stage="proposal").verdict == "supported"


def test_assumed_value_is_not_reported_as_missing():
    findings = check(owning(quick_start({"storage": "iSCSI"}), ARRAYS)).findings

    (question,) = (each for each in findings if each.rule.id == "owned.array-capacity")
    assert question.message.startswith("Not confirmed")
