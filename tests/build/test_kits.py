"""Tests that run the build scripts on simulated clusters and compare the result with the plan."""

import re

import pytest

from planner.engine.designer.quick_start import quick_start
from planner.engine.documents.build_progress import step_progress
from planner.engine.documents.build_steps.script_files import BUILD_NODE
from planner.engine.documents.content.document_info import Attempt
from planner.engine.importers.build_record import read_record
from tests.build.kits import ANSWERS, KITS, small, with_fewer_copies
from tests.build.planned import planned
from tests.build.printed_build import left_the_plan
from tests.designs import DESIGNS
from tests.designs.answered import ANSWERED, answered
from tests.documents.build_steps.plans import of_version
from tests.support.generated import EXHAUSTIVE, select_cases

# The simulator supports neither DHCP leases nor servers that are in a cluster before the build.
NOT_SIMULATED = {"free_hypervisor_2019", "upgrading_2019"}
# Only exhaustive runs build these. They resemble a kit, an answer file or another design.
SIMILAR = {
    *("desktops", "sixteen_nodes_2022", "eight_nodes_2012", "twelve_nodes_2008r2"),
    *("blades_2012r2", "converged_2012r2", "set_with_iscsi", "file_server_2016"),
    *("direct_fibre_2022", "roce_on_three_nodes_2022", "shared_sas_2012"),
    *("vendor_team_2008r2", "workgroup_2025", "switchless_2022", "switchless_three_2022"),
    *("campus_2025", "converged_direct_2025", "direct_iscsi_2022", "fibre_channel_2016"),
    *("many_nics_2019", "pool_beside_iscsi_2022", "fibre_channel_beside_smb_2022"),
    *("three_nodes_2008r2", "two_sites", "converged_adapters_2012r2", "hybrid_pool_2016"),
    *("fibre_channel_beside_iscsi_2022", "one_iscsi_subnet_2012r2", "branch_office"),
}
SKIPPED = NOT_SIMULATED if EXHAUSTIVE else NOT_SIMULATED | SIMILAR
SIMILAR_ANSWERS = {"1-unlike-servers", "2-back-to-back", "8-intel-and-amd"}
FULL_SIZE = "file_server_2012r2"  # always built with all VMs, so that they outnumber the nodes


def recorded(cluster):
    """Yield an ``Attempt`` (one run of a build step) for each line of the nodes' build records.

    The build records are the ``record-*.csv`` log files in the script folder.
    """
    for path in cluster.folder.glob("record-*.csv"):
        record = read_record(path.read_bytes())
        assert record.faults == ()
        for line in record.lines:
            times = (line.started.isoformat(), line.ended.isoformat())
            yield Attempt(
                *(line.step, line.title, line.script, line.node, *times),
                *(line.result, line.message, line.account),
            )


LONG = {"fibre_channel", "sas", "smb", "workgroup_2025", "quick_start"}  # similar to another kit
BUILT_ELSEWHERE = {"quick_start"}  # The answer files below go through the same designer.
GERMAN = {"storage_spaces_direct"}  # the kit with the most names that Windows translates


@pytest.mark.parametrize(
    "kit",
    [
        pytest.param(kit, marks=[pytest.mark.very_slow] * (kit in LONG))
        for kit in select_cases(KITS, exhaustive_only=BUILT_ELSEWHERE)
    ],
)
def test_build_node_script_builds_planned_cluster_idempotently(delivered, kit):
    plan, language = KITS[kit](), "de-DE" if kit in GERMAN else "en-US"
    cluster = delivered(plan, language=language)
    first = plan.nodes[0].name
    # Every kit checks its prerequisites before and after the build, and one also in between.
    if kit == "smb":
        cluster.checked_node = first
    else:
        assert cluster.start(BUILD_NODE, first, WhatIf=True, SkipCheck=False)["errors"] == []

    assert cluster.finish() == []

    assert cluster.built() == planned(plan, language)
    assert left_the_plan(cluster) == []
    cluster.checked_node = None
    tasks = [task for phase in step_progress(plan, recorded(cluster)) for task in phase.tasks]
    assert [task.title for task in tasks if not task.is_done] == []
    for parameters in ({}, {"WhatIf": True}):
        for node in plan.nodes:
            again = cluster.start(BUILD_NODE, node.name, **parameters)
            assert (again["errors"], again["changes"]) == ([], 0)
    # The test VM is gone, so these scripts now start and move a planned VM.
    for step in cluster.steps:
        if step.key in ("test-vm-migration", "test-drain"):
            cluster.start(step.script, first)
    finished = cluster.ask("state")
    for node in plan.nodes:
        again = cluster.start(BUILD_NODE, node.name, Again="*", SkipCheck=node.name != first)
        assert again["errors"] == []
    assert cluster.ask("state") == finished


@pytest.mark.very_slow
@pytest.mark.parametrize("design", sorted(DESIGNS.keys() - SKIPPED))
def test_build_scripts_of_every_design_produce_planned_cluster(delivered, design):
    plan = DESIGNS[design]()
    if not EXHAUSTIVE and design != FULL_SIZE:
        plan = with_fewer_copies(plan)
    cluster = delivered(plan)

    assert cluster.finish() == []
    assert cluster.built() == planned(plan)
    assert left_the_plan(cluster) == []


@pytest.mark.very_slow
@pytest.mark.parametrize("name", select_cases(ANSWERED, exhaustive_only=SIMILAR_ANSWERS))
def test_build_scripts_of_every_answer_file_produce_planned_cluster(delivered, name):
    plan = answered(name, vms="1 x 2/4/60", domain=ANSWERS["domain"])
    cluster = delivered(plan)

    assert cluster.finish() == []
    assert cluster.built() == planned(plan)
    assert left_the_plan(cluster) == []
    said = cluster.start("Set-cluster-networks.ps1", plan.nodes[0].name)["said"]
    counts = re.findall(r"(\d+) of (\d+) nodes", " ".join(said))
    assert {found == wanted for found, wanted in counts} == {True}


@pytest.mark.very_slow
@pytest.mark.parametrize(
    ("storage", "nodes"),
    select_cases([("iSCSI", 2), ("FC", 2), ("S2D", 4)], exhaustive_only=[("FC", 2)]),
)
def test_build_scripts_produce_planned_cluster_in_two_rooms(delivered, storage, nodes):
    answers = {"rooms": 2, "storage": storage, "nodes": 4 if EXHAUSTIVE else nodes}
    plan = quick_start(answers | {"vms": "1 x 2/4/60", "domain": ANSWERS["domain"]})
    cluster = delivered(plan)

    assert cluster.finish() == []
    assert cluster.built() == planned(plan)
    assert left_the_plan(cluster) == []


def test_built_shared_sas_cluster_has_no_drift(delivered):
    cluster = delivered(of_version(KITS["sas"](), "2016"))

    assert cluster.finish() == []
    assert left_the_plan(cluster) == []


@pytest.mark.parametrize(
    "kit",
    [
        "storage_spaces_direct",
        *(
            pytest.param(e, marks=pytest.mark.very_slow)
            for e in ("fibre_channel", "vendor_team_2008r2")
        ),
    ],
)
def test_individual_scripts_change_nothing_with_whatif(delivered, kit):
    cluster = delivered(KITS[kit]())

    for script, node in cluster.scripts():
        if cluster.changes_something(script):
            tried = cluster.start(script, node, WhatIf=True)
            assert (script, tried["errors"], tried["changes"]) == (script, [], 0)
        assert (script, cluster.start(script, node)["errors"]) == (script, [])


@pytest.mark.very_slow
def test_build_completes_when_changes_fail_at_regular_intervals(delivered):
    """Each failure restarts Build-node.ps1. The next test interrupts every single change."""
    plan = small(KITS["iscsi"](), vms=1)
    cluster = delivered(plan)
    cluster.ask("set", name="Interrupt", value=3 if EXHAUSTIVE else 11)

    errors = cluster.finish()

    assert errors
    assert [each for each in errors if "Interrupted: " not in each] == []
    assert cluster.built() == planned(plan)


@pytest.mark.very_slow
def test_rerunning_each_script_builds_cluster_even_if_every_change_fails_on_first_try(delivered):
    plan = small(KITS["iscsi"](), vms=1)
    cluster = delivered(plan)
    cluster.ask("set", name="Interrupt", value=1)

    for script, node in cluster.scripts():
        while errors := cluster.start(script, node)["errors"]:
            assert [each for each in errors if "Interrupted: " not in each] == []

    assert cluster.built() == planned(plan)
