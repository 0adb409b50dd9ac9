import dataclasses

import pytest

from planner.documents.chapters import findings, quorum, storage
from planner.documents.chapters.memory import memory as memory_of
from planner.documents.content.blocks import make_cell
from planner.documents.content.document_info import DocumentInfo
from planner.documents.html import document_engine
from planner.rules import check
from planner.schema import AcceptedFinding
from tests.documents.conftest import example
from tests.support.builders import a_node, a_plan, a_vm, a_volume, storage as with_storage


def texts(table):
    return [tuple(cell.text for cell in row) for row in table.rows]


def test_a_template_that_asks_for_nothing_we_know_fails():
    template = document_engine().from_string("{{ nothing.of.this }}")

    with pytest.raises(LookupError, match=r"nothing\.of\.this"):
        template.render(_context())


def _context():
    from django.template import Context

    return Context({}, use_l10n=False)


def test_info_names_the_rule_pack_and_survives_json():
    info = DocumentInfo(made_on="2026-11-20")

    assert info.rule_pack != ""
    assert DocumentInfo(**info.as_json()) == info


def test_not_set_cells_are_marked_open():
    rows = storage.volume_table(with_storage(a_plan(), volumes=(a_volume(),))).rows

    marked = {cell.text for row in rows for cell in row if cell.is_open}

    assert marked == {"not set"}


def test_accepted_findings_stand_apart_with_who_and_why():
    plan = example("broken-everything")
    finding = check(plan).at("blocker")[0]
    accepted = AcceptedFinding(
        rule=finding.rule.id,
        subject=finding.subject,
        reason="Tested",
        by="Alice",
        on="2026-01-31",
    )
    report = check(dataclasses.replace(plan, accepted=(accepted,)))

    entries = findings.accepted(report)

    assert [(entry.rule.id, entry.level) for entry in entries] == [(finding.rule.id, "blocker")]
    (acceptance,) = entries[0].acceptances
    assert (acceptance.by, acceptance.on, acceptance.reason) == (
        "Alice",
        "31 January 2026",
        "Tested",
    )
    open_places = [
        (entry.rule.id, saying.places)
        for group in findings.open_groups(report)
        for entry in group.entries
        for saying in entry.sayings
    ]
    assert (finding.rule.id, finding.place) not in open_places


def test_every_finding_stands_in_the_document_once_and_folded_by_rule():
    report = check(example("broken-everything"))

    entries = [entry for group in findings.open_groups(report) for entry in group.entries]

    keys = [(entry.level, entry.rule.id) for entry in entries]
    assert len(keys) == len(set(keys))
    expected = {
        (finding.level, finding.rule.id)
        for finding in report.findings
        if finding.level != "unknown" and finding.accepted is None
    }
    assert set(keys) == expected


def test_questions_fold_by_field_and_name_the_rules_that_wait():
    report = check(example("half-done-2019"))

    questions = findings.open_questions(report)

    fields = [question.field for question in questions]
    assert len(fields) == len(set(fields))
    waiting = {rule for question in questions for rule in question.rules}
    assert waiting == {f.rule.id for f in report.at("unknown") if f.accepted is None}
    where = {question.field: question.where for question in questions}
    assert where["Edition"] == "Platform"
    assert "" not in where.values()


def test_a_question_names_all_hardware_that_its_answer_is_for():
    plan = example("iscsi-2node-2025")
    nodes = tuple(
        dataclasses.replace(
            node, nics=tuple(dataclasses.replace(nic, certification=None) for nic in node.nics)
        )
        for node in plan.nodes
    )
    report = check(dataclasses.replace(plan, nodes=nodes))

    (question,) = findings.open_questions(report)

    assert (question.field, question.where) == ("NIC: Certification", "8 NICs of HV01, HV02")


def test_the_memory_sum_is_printed_line_by_line():
    plan = example("article-3nic-iscsi")

    memory = memory_of(plan)

    rows = texts(memory.sum)
    totals = {row[0]: row[1] for at, row in enumerate(rows) if at in memory.sum.totals}
    assert totals == {
        "Usable memory of all nodes": "128\u202fGiB",
        "Remaining with 1 node down": "64\u202fGiB",
        "Needed": "52.8\u202fGiB",
        "Free": "11.2\u202fGiB",
    }


def test_a_sum_that_cannot_be_made_names_what_is_missing():
    memory = memory_of(a_plan(a_node(), vms=(a_vm(memory_gib=4),)))

    assert memory.undecided == ("Memory of HV01",)


def test_a_node_without_usable_memory_takes_none_away():
    rows = texts(memory_of(example("broken-everything")).sum)

    assert ("minus HV-PRODUCTION-BERLIN-01, down", "0\u202fGiB") in rows


def test_an_open_cell_of_numbers_stands_where_the_numbers_stand():
    assert [make_cell(None, kind).kind for kind in ("text", "code", "number")] == [
        "text",
        "text",
        "number",
    ]


def test_votes_are_laid_out_with_the_witness():
    rows = texts(quorum.vote_tables(example("article-3nic-iscsi")).votes)

    assert [(row[0], row[2]) for row in rows] == [
        ("HV01", "1"),
        ("HV02", "1"),
        ("Quorum witness", "1"),
        ("Total votes", "3"),
        ("Votes needed", "2"),
        ("Votes that may be lost at the same time", "1"),
    ]


@pytest.mark.parametrize(
    ("count", "votes", "usable"),
    [
        (3, 3, 3),
        (5, 1, 1),
        (17, 1, 1),
    ],
)
def test_many_nodes_that_are_identical_share_a_row(count, votes, usable):
    nodes = (a_node(f"HV{at:02}", memory_gib=64) for at in range(1, count + 1))
    plan = a_plan(*nodes)

    memory = memory_of(plan)
    survival = quorum.vote_tables(plan)

    assert len(memory.nodes.rows) == usable
    assert len([row for row in texts(survival.votes) if "node" in row[1]]) == votes


def test_lines_that_are_put_together_keep_their_sum():
    nodes = [a_node(f"HV{at:02}", memory_gib=64) for at in range(1, 18)]
    plan = a_plan(*nodes, a_node("BIG", memory_gib=128))

    rows = texts(memory_of(plan).sum)

    assert rows[0][0].startswith("HV01 to HV17: ")
    assert rows[0][0].endswith(", 17 times")
    figures = [float(row[1].split("\u202f")[0].replace(",", "")) for row in rows[:3]]
    assert rows[2][0] == "Usable memory of all nodes"
    assert figures[2] == pytest.approx(figures[0] + figures[1])
