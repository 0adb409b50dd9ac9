import dataclasses
import re

import pytest

from planner.core.plan import VERSIONS, at_least
from planner.documents.acceptance import GROUPS, checklist
from planner.rules.facts import facts
from planner.schema import NicTeam, Quorum, Witness
from tests.support.builders import a_network, a_node, a_plan, a_volume, example, storage

ALL = [line for group in GROUPS for line in group.lines]
KINDS = ("iscsi", "fibre_channel", "sas", "smb", "storage_spaces_direct")


def lines(plan):
    return [line.do for group in checklist(plan) for line in group.lines]


def facts_of(plan):
    return {fact for group in checklist(plan) for line in group.lines for fact in line.facts}


def test_acceptance_tests_cite_documented_facts_that_apply_to_their_windows_versions():
    known = facts()

    wrong = [
        (line.do, fact, version)
        for line in ALL
        for fact in line.facts
        for version in VERSIONS
        if at_least(version, line.since)
        and not (line.until and at_least(version, line.until))
        and known[fact].versions
        and version not in known[fact].versions
    ]

    assert [line.do for line in ALL if not line.facts] == []
    assert wrong == []


@pytest.mark.parametrize("version", VERSIONS)
@pytest.mark.parametrize("kind", KINDS)
def test_acceptance_checklist_has_no_duplicate_lines(version, kind):
    plan = storage(
        a_plan(windows_server=version), type=kind, volumes=(a_volume(), a_volume("D", purpose=None))
    )

    found = lines(plan)

    assert len(found) == len(set(found))
    assert all(group.lines for group in checklist(plan))


@pytest.mark.parametrize(
    ("name", "has", "lacks"),
    [
        (
            "article-3nic-iscsi",
            {"STO-ISCSI-10", "STO-ISCSI-13", "CSV-21"},
            {"STO-FC-04", "S2D-10", "CPU-06", "CSV-20"},
        ),
        ("article-fc", {"STO-FC-04", "STO-FC-01"}, {"STO-ISCSI-10", "S2D-10"}),
        ("s2d-4node-2022", {"S2D-10", "S2D-27", "CSV-20"}, {"STO-ISCSI-10", "STO-FC-04", "STO-08"}),
    ],
)
def test_acceptance_checklist_depends_on_version_and_storage_type(name, has, lacks):
    found = facts_of(example(name))

    assert has <= found
    assert found.isdisjoint(lacks)


def test_acceptance_checklist_has_no_pre_installation_checks():
    """Checks that must happen earlier belong in the corresponding build step."""
    early = [line.do for line in ALL if re.search(r"before you (install|create)", line.do, re.I)]

    assert early == []


@pytest.mark.parametrize(("mtu", "count"), [(1500, 0), (9000, 1)])
def test_checklist_includes_jumbo_frame_test_only_for_large_mtu(mtu, count):
    plan = a_plan(networks=(a_network(mtu=mtu),))

    assert len([line for line in lines(plan) if "unfragmented" in line]) == count


def test_checklist_includes_cable_pull_test_only_with_nic_teams():
    plan = a_plan(teams=(NicTeam(name="T"),))
    line = (
        "While a continuous ping is running, unplug one cable in each team. Reconnect the cable "
        "before you unplug the next one."
    )

    assert line in lines(plan)
    assert line not in lines(a_plan())


@pytest.mark.parametrize(("kind", "count"), [("none", 0), ("disk", 1), (None, 1)])
def test_checklist_includes_witness_test_unless_witness_is_none(kind, count):
    plan = a_plan(quorum=Quorum(witness=Witness(type=kind)))

    assert lines(plan).count("Disconnect the quorum witness.") == count


def test_mixed_version_cluster_uses_checklist_of_oldest_node():
    mixed = a_plan(a_node(windows_server="2008r2"), a_node("HV02"), windows_server="2019")
    upgraded = dataclasses.replace(mixed, nodes=(a_node(), a_node("HV02")))

    assert "CERT-13" not in facts_of(mixed)
    assert "CERT-13" in facts_of(upgraded)
