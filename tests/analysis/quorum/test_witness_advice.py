"""Tests of the recommended quorum witness type and the explanation that comes with it."""

from dataclasses import replace

import pytest

from planner.engine.analysis.quorum.witness_advice import witness_advice
from planner.engine.rules import check
from planner.engine.schema import Directory, Quorum, Site, Witness
from tests.support.builders import a_node, a_plan, example, storage


def a_cluster(nodes, version="2019", kind="iscsi", witness="none", **values):
    servers = [a_node(f"HV{index}") for index in range(1, nodes + 1)]
    quorum = Quorum(witness=Witness(type=witness))
    plan = a_plan(*servers, windows_server=version, quorum=quorum, **values)
    return storage(plan, type=kind)


def halls(version="2019", *more):
    nodes = [a_node(f"HV{index}", site="A" if index < 3 else "B") for index in (1, 2, 3, 4)]
    sites = (Site(name="A"), Site(name="B"), *more)
    return storage(a_plan(*nodes, windows_server=version, sites=sites), type="fibre_channel")


@pytest.mark.parametrize(
    ("plan", "kind"),
    [
        (a_cluster(2, "2008r2"), "disk"),
        (a_cluster(3, "2008r2"), "none"),
        (a_cluster(3, "2012r2"), "disk"),
        (a_cluster(4, kind="smb"), "file_share"),
        (a_cluster(4, kind="storage_spaces_direct"), "cloud"),
        (a_cluster(4, "2012r2", "smb", directory=Directory(mode="workgroup")), None),
        (a_cluster(4, kind=None), None),
        (a_cluster(0), None),
        (halls("2012r2"), "file_share"),
        (halls("2019"), "cloud"),
        (halls("2019", Site(name="C", witness_only=True)), "file_share"),
    ],
)
def test_recommended_witness_depends_on_version_storage_and_sites(plan, kind):
    assert witness_advice(plan).kind == kind


def test_no_witness_is_recommended_for_pre_2016_workgroup_cluster_without_shared_disks():
    workgroup = Directory(mode="workgroup")

    assert witness_advice(a_cluster(4, "2012r2", "smb", directory=workgroup)).what.startswith(
        "This Windows Server version does not support any witness type"
    )
    assert witness_advice(a_cluster(4, "2012r2", None)).what.startswith(
        "To get a witness recommendation"
    )


def test_advice_compares_planned_witness_with_recommendation():
    assert (
        witness_advice(a_cluster(4, witness="disk")).planned
        == "The plan specifies a disk witness, which matches the recommendation."
    )
    assert witness_advice(a_cluster(4, witness="cloud")).planned == (
        "The plan specifies a cloud witness, which is also suitable."
    )
    assert witness_advice(a_cluster(4)).planned == "The plan specifies no witness."


@pytest.mark.parametrize("name", ["fc-8node-2025", "s2d-4node-2022", "article-3nic-iscsi"])
def test_recommended_witness_causes_no_quorum_findings(name):
    plan = example(name)
    witness = replace(plan.quorum.witness, type=witness_advice(plan).kind)
    report = check(replace(plan, quorum=replace(plan.quorum, witness=witness)))

    about = ("quorum.", "witness.", "witness_place.", "voters.")
    assert [each.rule.id for each in report.findings if each.rule.id.startswith(about)] == []


def test_advice_mentions_disabled_dynamic_quorum():
    quorum = Quorum(witness=Witness(type="none"), dynamic_quorum=False)

    found = witness_advice(replace(a_cluster(4), quorum=quorum))

    assert found.why[0].startswith("Dynamic quorum is disabled in this plan.")
