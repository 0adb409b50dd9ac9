"""Tests for the build plan's tables of operational duties and of sources."""

from dataclasses import replace

import pytest

from planner.engine.core.plan import VERSIONS
from planner.engine.documents.acceptance.vms import MAINTENANCE
from planner.engine.documents.chapters.operations import operation
from planner.engine.documents.chapters.operations.procedures import procedures
from planner.engine.documents.chapters.reasoning import sources
from planner.engine.documents.content.steps import prose
from planner.engine.rules import check
from planner.engine.rules.facts import facts
from planner.engine.schema import Directory, Quorum, Witness
from tests.documents.conftest import INFO, example
from tests.support.builders import a_plan, a_volume, storage


def procedures_of(plan):
    return {each.title: prose(each.body) for each in operation.duties(plan)}


def texts(table):
    return [tuple(cell.text for cell in row) for row in table.rows]


@pytest.mark.parametrize("version", VERSIONS)
def test_operational_duties_cite_documented_facts_that_apply_to_plans_windows_version(version):
    plan = storage(a_plan(windows_server=version), type="iscsi", volumes=(a_volume(),))
    known = facts()

    wrong = [
        (duty.work, fact)
        for duty in procedures(plan)
        for fact in duty.facts
        if not fact.startswith("UPG")  # these apply to the new version
        if known[fact].versions and version not in known[fact].versions
    ]

    assert wrong == []
    assert operation.operating_facts(plan) <= set(known)


@pytest.mark.parametrize(
    ("version", "expected"),
    [
        (
            "2012",
            (
                "This Windows Server version does not support rolling upgrades, so an upgrade "
                "means migrating the VMs to a new cluster."
            ),
        ),
        (
            "2012r2",
            (
                "A rolling upgrade cannot skip a Windows Server version. Make sure that the "
                "VMs can run with one node down, and complete the upgrade within four weeks. "
                "When all nodes have been upgraded, run Update-ClusterFunctionalLevel, which "
                "cannot be undone."
            ),
        ),
    ],
)
def test_upgrade_advice_depends_on_rolling_upgrade_support(version, expected):
    rows = procedures_of(a_plan(windows_server=version))

    assert rows["Upgrading Windows Server"] == expected


def test_revalidation_table_has_caveat_note_only_for_versions_before_windows_server_2012():
    old, new = (
        operation.validation_duties(a_plan(windows_server=each)) for each in ("2008r2", "2012")
    )

    assert old.note.startswith("This table follows Microsoft's guidance for later")
    assert new.note == ""
    assert texts(new)[0][0] == "A node is added or replaced, or the cluster is restored"


def test_sources_table_lists_every_cited_fact():
    plan = example("article-3nic-iscsi")

    rows = texts(sources.facts_table(plan))

    named = {fact for row in rows for fact in row[2].split(", ")}
    assert named == set(sources.facts_used(plan))
    assert rows[-1][0] == sources.NO_PUBLIC_SOURCE[0]
    assert "NET-20" in rows[-1][2]


@pytest.mark.parametrize(
    ("changes", "expected"),
    [
        ({}, "one node at a time. Check"),
        ({"nodes": example("iscsi-2node-2025").nodes[:1]}, "Schedule downtime for all VMs"),
        ({"quorum": Quorum(witness=Witness(type="none"))}, "add one first or schedule"),
        (
            {"windows_server": "2022", "directory": Directory(mode="workgroup")},
            "briefly. Drain the node",
        ),
    ],
)
def test_maintenance_procedure_follows_the_analysis(changes, expected):
    rows = procedures_of(replace(example("iscsi-2node-2025"), **changes))

    assert expected in rows[MAINTENANCE]
    assert ("Drain" in rows[MAINTENANCE]) is ("downtime" not in expected)


def test_procedures_name_no_parts_that_the_plan_lacks():
    plan = example("s2d-4node-2022")

    text = str([*operation.duties(plan), *texts(operation.validation_duties(plan))])

    assert [each for each in ("witness disk", "HBA", "LUN", "Replica") if each in text] == []


@pytest.mark.parametrize(("scenario", "is_signed"), [(None, True), ("existing_cluster", False)])
def test_only_a_build_ends_with_signatures(scenario, is_signed):
    plan = replace(example("iscsi-2node-2025"), scenario=scenario)

    blocks = operation.handover(plan, check(plan), INFO)

    assert ("Signature" in str(blocks[-1])) is is_signed
