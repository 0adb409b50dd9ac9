"""Tests the documents of a new cluster that is built beside the running one."""

import re

import pytest

import clusterwright
from planner.engine import plan_json
from planner.engine.change_plan import change_plan
from planner.engine.core.paths import change_part, with_value
from planner.engine.core.text.name_ranges import natural_sorted
from planner.engine.documents.acceptance.test_cases import choose_failover_tests
from planner.engine.documents.build_steps.migration.beside_cluster import built_plan
from planner.engine.documents.change_steps import task_steps
from planner.engine.documents.content.steps import StepBlock
from planner.engine.documents.printing import build_plan_document
from planner.engine.documents.proposal.change_days import suggested_phases
from planner.engine.documents.shared_hardware import new_ports
from tests.documents.build_steps.printed_commands import executed_lines, exists, printed_cmdlets
from tests.documents.chapters.work.reading import blocks_of, kit_scripts, steps_of, text_of
from tests.documents.conftest import INFO
from tests.documents.proposal import texts as proposal
from tests.documents.replacements import REPLACEMENTS, replacement, without_last_vm

LIVE = ["record-wave", "live-migrate-source-vms"]
STOP = ["record-wave", "shut-down-wave"]
HANDOVER = ["record-volumes", "shut-down-wave", "remove-roles", "release-volumes", "unmap-luns"]
HANDOVER += ["check-luns-gone", "map-luns", "find-luns", "adopt-volumes"]


def steps_for(name, kind):
    plan = replacement(name)
    task = next(task for task in change_plan(plan).tasks if task.kind == kind)
    return {step.key.partition(":")[0]: step for step in task_steps(plan, task)}


@pytest.mark.parametrize(
    ("name", "actions"),
    [
        ("new_array", LIVE),
        ("shares", LIVE),
        ("other_vendor", [*STOP, "move-stopped-vms"]),
        ("workgroup", [*STOP, "export-source-vms", "import-source-vms"]),
        ("2012r2", [*STOP, "copy-source-disks", "recreate-source-vms"]),
        ("handover", [*HANDOVER, "import-source-vms"]),
        ("2012r2_handover", [*HANDOVER, "recreate-source-vms"]),
    ],
)
def test_wave_follows_its_method(name, actions):
    assert list(steps_for(name, "move_vms")) == [*actions, "cluster-migrated-vms", "accept-wave"]


@pytest.mark.parametrize("name", REPLACEMENTS)
def test_every_step_is_unique_and_uses_cmdlets_of_its_cluster(name):
    plan = replacement(name)
    steps = steps_of(plan)

    assert all(task_steps(plan, task) for task in change_plan(plan).tasks)
    assert len({step.key for step in steps}) == len({step.number for step in steps}) == len(steps)
    for step in steps:
        side = plan.baseline if "HD-HV1" in step.nodes else plan
        used = {pair for line in executed_lines(step.body) for pair in printed_cmdlets(line)}
        assert {pair for pair in used if not exists(side.windows_server, pair)} == set(), step.key


@pytest.mark.slow
def test_change_plan_contains_the_build_and_prints_the_waves_steps_once():
    plan = replacement("handover")
    titles = [block.title for block in blocks_of(plan, StepBlock)]

    assert build_plan_document(plan, INFO, None).kind.startswith("Change plan")
    assert titles.count("Create the cluster") == titles.count("Register the VMs") == 1
    for part in ("design", "handover"):
        assert "Windows Server 2025" in text_of(plan, part)


def test_kit_belongs_to_the_stored_plan_and_cannot_format_a_volume_with_vms():
    plan = replacement("handover")
    scripts = {name: text.decode() for name, text in kit_scripts(plan).items()}

    assert plan_json.fingerprint(plan_json.document(plan)) in scripts["scripts/steps.psd1"]
    assert any(name.endswith("Format-disks.ps1") for name in scripts)
    assert "CSV01" not in scripts["scripts/cluster.psd1"]


@pytest.mark.parametrize(
    ("name", "kind"),
    [("new_array", "retire_cluster"), ("2008r2", "retire_cluster"), ("handover", "move_vms")],
)
def test_dropped_vms_are_retired_before_their_storage_goes(name, kind):
    plan = without_last_vm(replacement(name))
    task = next(task for task in change_plan(plan).tasks if task.kind == kind)

    steps = task_steps(plan, task)[:3]

    actions = [step.action for step in steps]
    assert actions == ["confirm-retired-vms", "stop-retired-vms", "remove-retired-vms"]
    assert bool(steps[-1].commands) is (name != "2008r2")
    assert not [line for step in steps for line in step.commands if "VM-A" in line]


def test_replaced_array_is_listed_before_it_is_turned_off():
    today = change_part(replacement("new_array").baseline, "storage/arrays/SAN01", free_gib=100)
    plan = clusterwright.changes(today, replace="servers,array", windows_server=2025).plan
    retirement = change_plan(plan).tasks[-1]
    ((_, other_gib),) = retirement.work.other_data_gib

    steps = {step.action: step for step in task_steps(plan, retirement)}

    assert re.search(rf"SAN01 .* {other_gib:,}\sGiB.*unmapped", steps["list-array-data"].how)
    assert list(steps).index("list-array-data") < list(steps).index("destroy-cluster")
    assert "list-array-data" not in steps_for("handover", "retire_cluster")


def test_refused_processor_leads_to_compatibility_mode():
    step = steps_for("new_array", "move_vms")["live-migrate-source-vms"]

    assert "-CompatibilityForMigrationEnabled $true" in step.how


def test_no_wave_has_an_invented_vm_name_in_its_commands():
    plan = replacement("new_array")

    calls = [line for step in steps_of(plan) for line in step.commands if "Record-VMs" in line]

    assert len(calls) > 1
    assert all("-VMNames <VMs of task " in call for call in calls)


def test_kept_switches_get_only_the_new_cables():
    built = built_plan(replacement("new_array"))

    cabled = {port.ends[0].device.name for port in new_ports(built, "LAN-A")}

    assert cabled == {"HD-HV3", "HD-HV4", "SAN02"}
    assert "connect-switches" not in steps_for("new_array", "build_cluster")


def test_sheet_adds_a_new_vlan_to_the_existing_link_and_says_nothing_else_about_it():
    plan = replacement("new_array")
    (network,) = plan.networks_for("management")

    text = text_of(change_part(plan, f"networks/{network.name}", vlan=77), "preparation")

    assert re.search(r"existing link from LAN-A to LAN-B also carries VLAN\s77", text)
    assert not re.search("existing link|Uplink|LACP", text_of(plan, "preparation"))


@pytest.mark.parametrize(
    ("name", "hardware"),
    [("new_array", {"controller"}), ("handover", set()), ("new_switches", set())],
)
def test_failure_tests_spare_what_the_old_cluster_uses(name, hardware):
    kinds = choose_failover_tests(built_plan(replacement(name))).kinds

    assert kinds == {"nic", "node", "witness"} | hardware


def test_retirement_erases_only_an_array_that_is_replaced():
    replaced, kept = (steps_for(name, "retire_cluster") for name in ("new_array", "handover"))

    assert "Erase SAN01" in replaced["erase-equipment"].how
    assert "SAN01" not in kept["erase-equipment"].how + kept["retire-hyper-v-hosts"].how
    assert "Witness" in kept["clean-up"].how
    assert "CSV01" not in kept["clean-up"].how


@pytest.mark.parametrize(
    ("name", "method"), [("new_array", "while they run"), ("handover", "volume")]
)
def test_proposal_names_the_method_and_charges_for_every_task(name, method):
    plan = replacement(name)
    chapters = proposal.sections(plan)
    text = " ".join(proposal.text_of(*blocks) for blocks in chapters.values())
    days = sum(phase.days.get("A", 0) for phase in suggested_phases({"A": plan}))

    assert method in proposal.text_of(chapters[""][0])
    assert days * 6 * 60 >= sum(task.attended_minutes for task in change_plan(plan).tasks)
    assert not re.search(r"build plan|its own names|\w+ing step|wizard", text)


@pytest.mark.parametrize(("memory_gib", "is_shown"), [(120, False), (256, True)])
def test_proposal_shows_only_a_noticeable_change_in_load(memory_gib, is_shown):
    plan = with_value(replacement("new_array"), "nodes/*/memory_gib", memory_gib)

    first_page = proposal.text_of(*proposal.sections(plan)[""])

    assert ("Memory, one server down" in first_page) is is_shown


def test_handover_needs_free_space_for_every_lun_that_the_build_creates():
    plan = replacement("handover")
    needed_gib = sum(volume.size_gib for volume in built_plan(plan).storage.volumes)

    assert re.search(rf"has at least {needed_gib:g}\sGiB unallocated", text_of(plan))


def test_handover_leaves_the_start_action_in_the_configuration_that_moves():
    commands = "\n".join(executed_lines(steps_for("handover", "move_vms")["remove-roles"].body))

    assert "Remove-ClusterGroup" in commands
    assert "AutomaticStartAction" not in commands


def test_steps_of_the_waves_are_numbered_in_order():
    """An optional step of a later wave is printed inside the shared procedure."""
    blocks = blocks_of(replacement("new_array"), StepBlock)
    numbers = [block.number for block in blocks if "optional" not in block.tags]
    in_tasks = [number for number in numbers if number[:1].isdigit()]

    assert in_tasks == natural_sorted(in_tasks)


@pytest.mark.parametrize("is_guess", [True, False])
def test_only_a_guessed_portal_or_subnet_is_marked_and_left_blank(is_guess):
    plan = replacement("handover")
    if not is_guess:
        plan = with_value(plan, "baseline", with_value(plan.baseline, "assumed", ()))
    portal = plan.storage.arrays[0].ports[0].address
    subnet = plan.networks_for("live_migration")[0].subnet
    sheets = text_of(plan, "preparation")
    commands = " ".join(line for step in steps_of(plan) for line in step.commands)
    checks = [check.key for check in change_plan(plan).confirmations]

    assert (f"{portal}*" in sheets) is is_guess
    assert (f"{subnet}*" in sheets) is is_guess
    assert (portal not in commands) is is_guess
    assert ("current-networks" in checks) is is_guess


def test_waves_share_one_introduction():
    text = text_of(replacement("handover"))

    assert text.count("so all of its VMs stop together") == 1
    assert text.count("the VMs on CSV01, move the LUN to the new nodes") == 1
