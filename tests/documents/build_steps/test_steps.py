"""Tests for the order, numbering and instructions of the build steps."""

from dataclasses import replace

import pytest

from planner.engine.core.plan import VERSIONS
from planner.engine.core.running.kept_hosts import kept_hosts
from planner.engine.documents.build_steps import steps
from planner.engine.documents.build_steps.data_file import plan_data
from planner.engine.documents.build_steps.script_folder import script_folder
from planner.engine.documents.prerequisites import prerequisites
from planner.engine.schema import Drive, Processor
from tests.designs import DESIGNS
from tests.documents.build_steps.plans import (
    NAMES,
    all_plans,
    by_key,
    listed,
    of_version,
    printed,
    read,
)
from tests.documents.conftest import example
from tests.support.builders import a_node, a_plan
from tests.support.edits import edited

MAX_STEPS = 75
MAX_STEPS_PER_KEPT_HOST = 50


def titles(plan, **given):
    return [step.title for phase in steps(plan, **given) for step in phase.steps]


@pytest.mark.slow
@pytest.mark.parametrize("version", VERSIONS)
def test_build_steps_have_title_instructions_and_expected_result_and_are_not_duplicated(version):
    for plan in all_plans(version):
        found = listed(plan)
        names = {node.name for node in plan.nodes}

        assert len(found) <= MAX_STEPS + MAX_STEPS_PER_KEPT_HOST * len(kept_hosts(plan)), plan.title
        assert all(step.title and (step.body or step.verify) and step.expected for step in found)
        assert {name for step in found for name in step.nodes} <= names
        for phase in steps(plan):
            assert len({(s.title, s.nodes) for s in phase.steps}) == len(phase.steps)


@pytest.mark.sampled(1)
@pytest.mark.parametrize("name", [*NAMES, *DESIGNS])
def test_script_file_names_start_with_their_step_number(name):
    plan = read(name) if name in NAMES else DESIGNS[name]()

    named = [(step.number, step.script) for step in listed(plan) if step.script]
    files = list(script_folder(plan))

    assert [
        ".".join(str(int(part)) for part in script.partition("-")[0].split("."))
        for _, script in named
    ] == [number for number, _ in named]
    scripts = [script for _, script in named]
    assert scripts == sorted(scripts)
    beside = {"README.txt", "Build-node.ps1", "steps.psd1", "Common.ps1", "cluster.psd1"}
    if kept_hosts(plan):
        beside.add("Protect-hosts.ps1")
    assert set(files) == {*scripts, *beside, "Check-prerequisites.ps1", "Get-ClusterReport.ps1"}


@pytest.mark.parametrize("name", [*NAMES, *DESIGNS])
def test_phases_are_numbered_without_gaps(name):
    phases = steps(read(name) if name in NAMES else DESIGNS[name]())

    numbers = [int(phase.steps[0].number.partition(".")[0]) for phase in phases]
    assert numbers == [*range(1, len(phases) + 1)]


@pytest.mark.parametrize(
    ("name", "before", "after"),
    [
        ("iscsi-6node-2022", "Rename the computers", "Start the iSCSI initiator"),
        ("iscsi-6node-2022", "Claim the disks for MPIO", "Connect the iSCSI sessions"),
        ("iscsi-6node-2022", "Initialize and format the disks", "Run cluster validation"),
        ("iscsi-6node-2022", "Run cluster validation", "Create the cluster"),
        ("iscsi-6node-2022", "Add the disks to the cluster", "Create the Cluster Shared Volumes"),
        ("s2d-4node-2022", "Erase the drives for the storage pool", "Enable Storage Spaces Direct"),
        ("s2d-4node-2022", "Enable RDMA", "Run cluster validation"),
        ("article-fc", "Check the WWPNs", "Create the zones"),
        ("article-fc", "Create the zones", "Claim the disks for MPIO"),
    ],
)
def test_prerequisite_steps_precede_dependent_steps(name, before, after):
    found = titles(read(name))

    assert found.index(before) < found.index(after)


def test_fault_domains_are_set_right_before_enabling_s2d():
    plan = read("s2d-4node-2022")
    racks = tuple(replace(n, rack=f"R{index}") for index, n in enumerate(plan.nodes))

    found = titles(replace(plan, nodes=racks))

    assert found.index("Define the fault domains") + 1 == found.index(
        "Enable Storage Spaces Direct"
    )


def test_racks_are_not_set_as_fault_domains_when_three_way_mirror_spans_only_two_racks():
    plan = read("s2d-4node-2022")
    racks = tuple(replace(n, rack=f"R{index % 2}") for index, n in enumerate(plan.nodes))

    steps = {step.title: step for step in listed(replace(plan, nodes=racks))}

    assert "Define the fault domains" not in steps
    assert (
        "fault domains, because a three-way mirror requires at least 3 fault domains."
        in steps["Enable Storage Spaces Direct"].how
    )


def test_chassis_are_set_as_fault_domains_only_if_there_are_enough_for_three_way_mirror():
    plan = read("s2d-4node-2022")
    racks = [replace(n, rack=f"R{index % 2}") for index, n in enumerate(plan.nodes)]
    single = [replace(n, chassis=f"C{index}") for index, n in enumerate(racks)]
    double = [replace(n, chassis=f"C{index // 2}") for index, n in enumerate(plan.nodes)]

    domains = plan_data(replace(plan, nodes=tuple(single)))["FaultDomains"]
    steps = {step.title: step for step in listed(replace(plan, nodes=tuple(double)))}

    assert domains[0] == {"Name": "C0", "Type": "Chassis", "Nodes": [plan.nodes[0].name]}
    assert "Define the fault domains" not in steps
    how = steps["Enable Storage Spaces Direct"].how
    assert (
        "Do not define the chassis as fault domains, because a three-way mirror requires at "
        "least 3 fault domains."
    ) in how


def test_cache_drives_are_selected_by_model_when_capacity_drives_have_same_media_type():
    plan = read("s2d-4node-2022")
    cache = Drive(name="Cache", media="nvme", role="cache", count=2, model="Kioxia CM7-V")
    nodes = tuple(replace(node, drives=(*node.drives, cache)) for node in plan.nodes)

    assert plan_data(replace(plan, nodes=nodes))["Cluster"]["CacheModels"] == ["Kioxia CM7-V"]
    assert "CacheModels" not in plan_data(plan)["Cluster"]


def test_2008r2_steps_without_cmdlets_are_manual():
    plan = of_version(read("article-3nic-iscsi"), "2008r2")
    core = replace(
        plan,
        installation="server_core",
        nodes=tuple(replace(node, installation=None) for node in plan.nodes),
    )

    by_hand = {step.title for step in listed(core) if not step.script}

    assert "Create the VMs" in by_hand
    assert titles(core).index("Enable PowerShell") < titles(core).index("Rename the computers")
    assert "02.03-Enable-PowerShell.cmd" in script_folder(core)


def test_disk_formatting_step_runs_on_nodes_that_the_luns_are_presented_to():
    plan = read("iscsi-6node-2022")
    first, *others = plan.storage.volumes
    own = replace(first, presented_to=("CHV-N03",))
    plan = replace(plan, storage=replace(plan.storage, volumes=(own, *others)))

    step = next(each for each in listed(plan) if each.title == "Initialize and format the disks")

    assert set(step.nodes) == {"CHV-N01", "CHV-N03"}


def test_rolling_upgrade_rejoins_nodes_instead_of_creating_cluster():
    plan = read("s2d-4node-2022")
    plan = replace(plan, cluster=replace(plan.cluster, upgrade_from="2019"))

    found = titles(plan)

    assert not {
        "Create the cluster",
        "Erase the drives for the storage pool",
        "Create the VMs",
    } & set(found)
    assert found.index("Remove the node from the cluster") < found.index("Rename the NICs")
    assert found.index("Rename the NICs") < found.index("Add the node to the cluster")
    assert found.index("Add the node to the cluster") < found.index("Finish the rolling upgrade")


def test_two_site_plan_gets_storage_replication_step():
    plan = example("two-sites-2019")

    step = next(each for each in listed(plan) if each.title == "Set up array replication")

    assert "DX-East to DX-West and DX-West to DX-East" in step.how
    assert "Set up array replication" not in titles(read("iscsi-6node-2022"))


def how(plan, title):
    return next(step for step in listed(plan) if step.title.startswith(title)).how


def test_install_step_names_planned_windows_product():
    hyper_v = DESIGNS["free_hypervisor_2019"]()
    half_done = read("half-done-2019")
    fresh = tuple(replace(node, update_level="RTM") for node in hyper_v.nodes)

    assert "Install Hyper-V Server 2019, Server Core" in titles(hyper_v)
    assert "Install Windows Server 2019" in titles(half_done)
    assert "RTM" not in how(replace(hyper_v, nodes=fresh), "Install updates")


def test_install_step_says_to_mask_storage_paths_for_fibre_channel_but_not_iscsi():
    assert "mask the storage paths" in how(read("fc-8node-2025"), "Install Windows")
    assert "mask" not in how(read("iscsi-6node-2022"), "Install Windows")


def test_iscsi_hba_step_appears_only_for_plans_with_iscsi_hbas():
    found = titles(read("half-done-2019"))
    hbas = DESIGNS["iscsi_hbas_2012"]()

    assert "Connect the iSCSI HBAs" not in found
    assert "Connect the iSCSI HBAs" in titles(hbas)


def test_rolling_upgrade_omits_node_comparison_step():
    assert "Compare the nodes" not in titles(DESIGNS["upgrading_2019"]())


def test_vendor_nic_team_step_says_to_remove_temporary_ip_address():
    plan = DESIGNS["vendor_team_2008r2"]()

    assert "Set-temporary-address.ps1 -Undo. Also remove its VLAN ID" in how(
        plan, "Create NIC team"
    )
    assert "rename" not in how(plan, "Assign IP addresses to the host adapters")
    assert "frame size of ISCSI-A and ISCSI-B to 9,000 bytes" in how(
        plan, "Assign IP addresses to the NICs"
    )


def test_virtual_switch_step_moves_management_address_only_if_needed():
    moved, kept = (
        printed(by_key(read(name))["create-virtual-switches"])
        for name in ("iscsi-6node-2022", "half-done-2019")
    )

    assert "Remove-NetIPAddress" in moved
    assert "Remove-NetIPAddress" not in kept


@pytest.mark.parametrize(("version", "cores", "named"), [("2019", 96, True), ("2019", 64, False)])
def test_update_step_mentions_winre_only_for_high_core_counts(version, cores, named):
    node = a_node(processor=Processor(cores_per_socket=cores))
    (step,) = (
        step
        for step in listed(a_plan(node, windows_server=version))
        if step.title == "Install updates"
    )

    assert ("WinRE" in step.how) == named


@pytest.mark.parametrize(
    ("by", "title"),
    [("storage_replica", "Set up Storage Replica"), (None, "Set up array replication")],
)
def test_replication_step_title_depends_on_replication_method(by, title):
    plan = example("two-sites-2019")
    arrays = tuple(replace(each, replicated_by=by) for each in plan.storage.arrays)

    found = titles(replace(plan, storage=replace(plan.storage, arrays=arrays)))

    assert [each for each in found if "replica" in each.casefold()] == [title]


@pytest.mark.parametrize(
    ("name", "place", "values", "title", "says"),
    [
        (
            "iscsi-2node-2025",
            "operations",
            {"backup_product": "IBM Spectrum Protect"},
            "Set up backup and monitoring",
            "not as a clustered role",
        ),
        (
            "article-3nic-iscsi",
            "storage/volumes/Witness",
            {"lun_id": 12},
            "Present the LUNs to the nodes",
            "higher than 7 only if the array responds on LUN 0",
        ),
    ],
)
def test_build_step_includes_note_only_if_plan_has_the_setting_that_the_note_is_about(
    name, place, values, title, says
):
    def text(plan):
        step = next((step for step in listed(plan) if step.title == title), None)
        return f"{step.how} {step.expected}" if step else ""

    plan = read(name)

    assert says in text(edited(plan, place, **values))
    assert says not in text(plan)


def test_cluster_roles_must_be_prestaged_if_cno_cannot_create_computer_objects():
    plan = edited(read("iscsi-2node-2025"), "cluster", prestaged=True, creates_objects=False)
    step = next(step for step in listed(plan) if step.title == "Prestage the CNO")

    assert "create computer objects" not in step.how
    assert any(
        "role that has its own name" in each.what for each in prerequisites(plan)["directory"]
    )
