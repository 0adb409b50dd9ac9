import dataclasses

import pytest

from planner.engine.documents.chapters.configuration import storage
from planner.engine.documents.chapters.reasoning import findings, quorum
from planner.engine.documents.chapters.reasoning.memory import memory as memory_of
from planner.engine.documents.content.blocks import make_cell
from planner.engine.documents.content.document_info import DocumentInfo
from planner.engine.documents.html import document_engine
from planner.engine.rules import check
from planner.engine.schema import AcceptedFinding
from tests.documents.chapters.configuration.reading import texts
from tests.documents.conftest import example
from tests.support.builders import a_node, a_plan, a_vm, a_volume, storage as with_storage


def test_undefined_template_variable_raises_lookup_error():
    template = document_engine().from_string("{{ nothing.of.this }}")

    with pytest.raises(LookupError, match=r"nothing\.of\.this"):
        template.render(_context())


def _context():
    from django.template import Context

    return Context({}, use_l10n=False)


def test_document_info_names_rule_pack_by_default_and_survives_json_round_trip():
    info = DocumentInfo(made_on="2026-11-20")

    assert info.rule_pack != ""
    assert DocumentInfo(**info.as_json()) == info


def test_table_cells_with_unset_values_say_not_set_and_are_flagged_as_open_points():
    rows = storage.volume_table(with_storage(a_plan(), volumes=(a_volume(),))).rows

    marked = {cell.text for row in rows for cell in row if cell.is_open}

    assert marked == {"not set"}


def test_accepted_findings_are_listed_separately_with_author_and_reason():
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

    entries = findings.accepted_entries(report)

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


def test_open_findings_are_grouped_into_one_entry_per_rule_and_level():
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


def test_memory_table_totals_show_usable_remaining_needed_and_free():
    plan = example("article-3nic-iscsi")

    memory = memory_of(plan)

    rows = texts(memory.sum)
    totals = {
        row[0]: row[1] for row_index, row in enumerate(rows) if row_index in memory.sum.totals
    }
    assert totals == {
        "Total usable memory": "128\u202fGiB",
        "Remaining with 1 node down": "64\u202fGiB",
        "Required": "52.8\u202fGiB",
        "Free": "11.2\u202fGiB",
    }


def test_incomplete_memory_calculation_lists_missing_values():
    memory = memory_of(a_plan(a_node(), vms=(a_vm(memory_gib=4),)))

    assert memory.undecided == ("Memory for HV01",)


def test_memory_table_subtracts_0_gib_when_failed_node_had_no_usable_memory():
    rows = texts(memory_of(example("broken-everything")).sum)

    assert ("Minus failed node HV04", "0\u202fGiB") in rows


def test_unset_numeric_cell_keeps_number_alignment():
    assert [make_cell(None, kind).kind for kind in ("text", "code", "number")] == [
        "text",
        "text",
        "number",
    ]


def test_vote_table_lists_nodes_witness_and_totals():
    rows = texts(quorum.vote_tables(example("article-3nic-iscsi")).votes)

    assert [(row[0], row[2]) for row in rows] == [
        ("HV01", "1"),
        ("HV02", "1"),
        ("Quorum witness", "1"),
        ("Total votes", "3"),
        ("Votes required for quorum", "2"),
        ("Simultaneous vote losses tolerated", "1"),
    ]


@pytest.mark.parametrize(
    ("count", "votes", "usable"),
    [
        (3, 3, 3),
        (5, 1, 1),
        (17, 1, 1),
    ],
)
def test_many_identical_nodes_share_one_memory_and_vote_row(count, votes, usable):
    nodes = (a_node(f"HV{number:02}", memory_gib=64) for number in range(1, count + 1))
    plan = a_plan(*nodes)

    memory = memory_of(plan)
    survival = quorum.vote_tables(plan)

    assert len(memory.nodes.rows) == usable
    assert len([row for row in texts(survival.votes) if "node" in row[1]]) == votes


def test_grouped_memory_rows_add_up_to_total():
    nodes = [a_node(f"HV{number:02}", memory_gib=64) for number in range(1, 18)]
    plan = a_plan(*nodes, a_node("BIG", memory_gib=128))

    rows = texts(memory_of(plan).sum)

    assert rows[0][0].startswith("HV01 to HV17: ")
    assert rows[0][0].endswith("(17 nodes)")
    figures = [float(row[1].split("\u202f")[0].replace(",", "")) for row in rows[:3]]
    assert rows[2][0] == "Total usable memory"
    assert figures[2] == pytest.approx(figures[0] + figures[1])
