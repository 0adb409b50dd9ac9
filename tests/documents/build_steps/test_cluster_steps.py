"""The build steps from shared storage to the VMs, and the kit of an existing cluster."""

import re
from dataclasses import replace

from planner.engine.designer.quick_start import quick_start
from planner.engine.documents.build_steps import steps
from planner.engine.documents.build_steps.data_file import data_file
from planner.engine.documents.build_steps.script_files import script_text
from planner.engine.documents.build_steps.script_folder import script_folder
from planner.engine.documents.build_steps.step_list import step_data
from planner.engine.schema import RecoveryGroup
from tests.documents.build_steps.plans import by_key, of_version, read
from tests.documents.build_steps.script_calls import cmdlets
from tests.documents.corpus import for_every_plan, plan_named, random_answers
from tests.support.edits import edited

STAGES = ("Storage", "Cluster", "Test", "VMs")
# With Network ATC, the host networks are set up after the cluster has been created.
NETWORK_STEPS = {
    *("set-up-network-atc", "create-virtual-switches", "assign-host-addresses"),
    *("test-connectivity", "check-rdma"),
}
# Cmdlets that replace what a script does with a loop or with a parameter of another cmdlet.
BY_HAND = {"ForEach-Object", "Where-Object"}
# Placeholders, and arguments such as HV-CL01 that look like a cmdlet.
NOT_CMDLETS = re.compile(r"<[^>]+>|(?<=[\w,] )[A-Z]\w*-[\w-]+")


def cluster_steps(plan):
    phases = (p for p in steps(plan) if p.title.startswith(STAGES))
    return [step for phase in phases for step in phase.steps if step.key not in NETWORK_STEPS]


def text(plan):
    return " ".join(" ".join((s.how, s.expected, *s.commands)) for s in cluster_steps(plan))


@for_every_plan
def test_scripted_steps_can_be_done_by_hand_with_the_cmdlets_of_their_scripts(name):
    plan = plan_named(name)

    for step in (each for each in cluster_steps(plan) if each.script):
        printed = NOT_CMDLETS.sub("'x'", "\n".join(step.commands)) + "\n"
        script = script_text(step.script.partition("-")[2], plan.oldest_version)
        changing = {each for each, _ in cmdlets(printed) if not re.match("Get-|Format-[TL]", each)}
        assert step.commands, step.key
        assert {
            e for e in changing - BY_HAND - {"Import-Module", "Restart-Computer"} if e not in script
        } == set()


def test_commands_contain_the_values_of_the_plan():
    plan = read("iscsi-2node-2025")
    nodes = ", ".join(node.name for node in plan.nodes)

    assert by_key(plan)["create-cluster"].commands == (
        f"New-Cluster -Name {plan.cluster.name} -Node {nodes} "
        f"-StaticAddress {plan.cluster.addresses[0].address} -NoStorage",
    )


def test_2008r2_steps_and_script_data_name_no_later_features():
    plan = read("article-3nic-iscsi")
    later = "Kerberos|vmcompute|vmsp|Get-IscsiSession|Smart Paging|Set-VM|New-VM|Get-Disk|Priority"

    assert re.findall(later, text(plan)) == []
    assert "Kerberos" not in data_file(plan)
    assert "vmcompute" in text(of_version(plan, "2019"))
    assert "vmcompute" not in text(of_version(plan, "2016"))


def test_only_ntfs_volumes_on_luns_are_expected_to_use_direct_io():
    on_luns = by_key(read("iscsi-2node-2025"))["move-csvs"].expected
    pooled = by_key(read("s2d-4node-2022"))["move-csvs"].expected

    assert ("Direct" in on_luns, "FileSystemRedirected" in on_luns) == (True, False)
    assert ("Direct" in pooled, "FileSystemRedirected" in pooled) == (False, True)


def test_storage_paths_that_share_one_nic_are_described_as_such():
    plan = quick_start(
        {
            **random_answers(0),
            "nics": "3 x 1",
            "storage": "iSCSI, 12 TB",
            "windows_server": "2008r2",
        }
    )
    single = by_key(plan)["check-disks"].expected

    assert "paths, all through one NIC." in single
    assert "one NIC" not in by_key(read("iscsi-2node-2025"))["check-disks"].expected


def test_steps_of_storage_pool_with_cloud_witness_name_no_luns_or_witness_disk():
    plan = edited(plan_named("design:switchless_2022"), "quorum/witness", type="cloud")

    assert re.findall("LUN|witness disk|cache drive|MPIO", text(plan)) == []


@for_every_plan
def test_cluster_steps_cause_no_failures(name):
    assert re.findall("path disconnected|[Uu]nplug|drain", text(plan_named(name))) == []


def test_rolling_upgrade_warns_about_vms_that_cannot_leave_their_node():
    plan = edited(read("s2d-4node-2022"), "cluster", upgrade_from="2019")
    tied = replace(plan.vms[0], name="Fax", count=1, local_device="USB modem")

    assert "downtime" not in by_key(plan)["remove-node"].how
    assert "Schedule downtime for Fax" in by_key(replace(plan, vms=(tied,)))["remove-node"].how


def test_rolling_upgrade_lets_the_client_choose_the_vms_that_free_memory():
    plan = edited(read("s2d-4node-2022"), "cluster", upgrade_from="2019")
    vms = replace(plan.vms[0], count=32, memory_gib=plan.nodes[0].memory_gib // 10, disks=())

    assert "needs least (for example, " in by_key(replace(plan, vms=(vms,)))["remove-node"].how


def test_rolling_upgrade_warns_if_the_processors_limit_the_drain():
    plan = edited(read("s2d-4node-2022"), "cluster", upgrade_from="2019")
    first, *others = plan.nodes
    unknown = replace(first, processor=replace(first.processor, model=None))

    assert "processors" not in by_key(plan)["remove-node"].how
    assert "processors" in by_key(replace(plan, nodes=(unknown, *others)))["remove-node"].how


def test_build_node_script_includes_disaster_recovery_steps():
    recovery = (RecoveryGroup(name="All", method="hyper_v_replica"),)

    listed = step_data(replace(read("iscsi-2node-2025"), recovery=recovery))

    assert "Replicate the VMs with Hyper-V Replica" in [step["Title"].text for step in listed]


def test_existing_cluster_has_no_steps_and_only_the_report_script():
    plan = plan_named("existing_cluster:example:iscsi-2node-2025")

    assert steps(plan) == ()
    assert set(script_folder(plan)) == {"README.txt", "Get-ClusterReport.ps1"}
    assert b"Build-node" not in script_folder(plan)["README.txt"]


def test_rolling_upgrade_of_existing_cluster_keeps_its_steps_and_formats_nothing():
    plan = plan_named("existing_cluster:example:iscsi-2node-2025")

    found = by_key(edited(plan, "cluster", upgrade_from="2022"))

    assert "remove-node" in found
    assert not {"format-disks", "create-cluster", "create-vms"} & set(found)
