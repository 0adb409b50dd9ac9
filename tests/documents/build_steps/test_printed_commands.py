"""Tests for the commands that the build plan prints with its steps."""

import re
from dataclasses import replace
from functools import cache

import pytest

from planner.engine.analysis.network_atc import with_network_atc
from planner.engine.core.plan import VERSIONS
from planner.engine.documents.acceptance.numbered import numbered_tests
from planner.engine.documents.build_steps import steps
from planner.engine.documents.build_steps.command_line import argument, command, netsh
from planner.engine.documents.build_steps.data_file import data_file
from planner.engine.documents.build_steps.nodes.node_data import node_data
from planner.engine.documents.build_steps.plan_terms import is_rolling_upgrade
from planner.engine.documents.build_steps.script_files import script_text
from planner.engine.documents.build_steps.troubleshooting import remedies
from planner.engine.documents.chapters.operations.operation import duties
from planner.engine.documents.content.steps import instructions
from tests.documents.build_steps.plans import (
    all_plans,
    by_key,
    listed,
    of_version,
    read,
    typed_on,
    with_bitlocker,
)
from tests.documents.build_steps.powershell_tokens import powershell
from tests.documents.build_steps.printed_commands import executed_lines, exists, printed_cmdlets
from tests.documents.corpus import for_every_plan, plan_named


def missing_cmdlets(plan):
    version = plan.windows_server if is_rolling_upgrade(plan) else plan.oldest_version
    keys = by_key(plan)
    bodies = (
        *(e.body for e in (*listed(plan), *duties(plan))),
        *(test.body for _, group in numbered_tests(plan) for test in group),
        *(instructions(e.how) for e in remedies(plan) if e.key in keys),
    )
    lines = (line for body in bodies for line in executed_lines(body))
    return {pair for line in lines for pair in printed_cmdlets(line) if not exists(version, pair)}


def test_cmdlet_finder_ignores_names_that_look_like_cmdlets():
    line = "$a = Get-One -Two VM-Switch -Three (Get-Four -Five <a name>).Id -Six | Set-Seven"

    assert printed_cmdlets(line) == {
        *(("Get-One", each) for each in ("", "Two", "Three", "Six")),
        *(("Get-Four", ""), ("Get-Four", "Five"), ("Set-Seven", "")),
    }
    assert not exists("2008r2", ("Rename-Computer", "NewName"))
    assert not exists("2012r2", ("New-VMSwitch", "EnableEmbeddedTeaming"))


@for_every_plan
def test_printed_cmdlets_exist_in_the_planned_windows_version(name):
    assert missing_cmdlets(plan_named(name)) == set()


@pytest.mark.slow
@pytest.mark.parametrize("version", [VERSIONS[0], VERSIONS[1], VERSIONS[-1]])
def test_printed_cmdlets_exist_even_if_the_design_does_not_suit_its_version(version):
    assert {each for plan in all_plans(version) for each in missing_cmdlets(plan)} == set()


@for_every_plan
def test_step_whose_script_changes_something_has_commands(name):
    plan = plan_named(name)

    silent = [step.script.partition("-")[2] for step in listed(plan) if not step.commands]

    assert [
        script
        for script in filter(None, silent)
        if "SupportsShouldProcess" in script_text(script, plan.oldest_version)
    ] == []


@cache
def words_in_script(name, version):
    """Return the words in a script and the shared code it runs, without those in strings."""

    def words(text):
        return {each.text.removesuffix(".exe") for each in powershell(text) if each.kind == "word"}

    common = script_text("Common.ps1", version)
    function = re.compile(r"^function ([\w-]+)(.*?^})", re.MULTILINE | re.DOTALL)
    functions = dict(function.findall(common))
    found = words(script_text(name, version)) | words(function.sub("", common))
    while called := found & functions.keys():
        found.update(*(words(functions.pop(each)) for each in called))
    return found


def actions_in(line):
    """Return the cmdlets and programs in a command, except those that a script may do without."""
    cmdlets = {name for name, _ in printed_cmdlets(line)}
    programs = set(re.findall(r"^[a-z0-9]+(?=(?:\.exe)? )", line))
    reads = (
        "Get-",
        "Format-Table",
        "Format-List",
        "Where-",
        "ForEach-",
        "Select-",
        "Sort-",
        "Group-",
    )
    # The scripts ping through .NET, and set addresses without waiting for a link.
    replaced = {"ping", "foreach", "function", "if", "Start-Sleep"}
    return {each for each in cmdlets | programs if not each.startswith(reads)} - replaced


@for_every_plan
def test_script_runs_every_printed_command_unless_the_step_notes_an_exception(name):
    plan = plan_named(name)
    version = plan.oldest_version

    for step in listed(plan):
        if step.script.endswith(".ps1"):
            words = words_in_script(step.script.partition("-")[2], version)
            omitted = tuple(line for line in step.commands if actions_in(line) - words)
            # The script runs mpclaim too, but not for each disk.
            per_disk = tuple(line for line in step.commands if "mpclaim -s -d $_" in line)
            assert (*omitted, *per_disk) == step.unscripted, step.key
            assert not (step.unscripted and step.automatic), step.key


@for_every_plan
def test_steps_print_every_network_value_that_the_scripts_set(name):
    plan = plan_named(name)
    if not steps(plan) or is_rolling_upgrade(plan):
        return
    data = node_data(plan, plan.nodes[0])
    lines = [line for step in listed(plan) for line in typed_on(step, plan.nodes[0].name)]

    def is_printed(*values):
        wanted = [str(each) for each in values if each]
        return any(all(each in found for each in wanted) for found in lines)

    for entry in data["Addresses"]:
        if not entry["Adapter"].startswith("vManagement("):
            assert is_printed(entry["Adapter"], entry.get("IPAddress"))
    for switch in data.get("VirtualSwitches", ()):
        shared = switch.get("AllowManagementOS")
        sharing = None if shared is None else f"-AllowManagementOS ${str(shared).lower()}"
        assert is_printed("New-VMSwitch", switch["Name"], sharing, *switch.get("Uplinks") or ())
        assert is_printed(switch["Name"], switch.get("DefaultWeight"))
        assert is_printed(switch["Name"], switch.get("LoadBalancing"))
    for adapter in data.get("HostAdapters", ()):
        for key in ("Switch", "VlanId", "Weight"):
            assert is_printed(adapter["Name"], adapter.get(key))
    for team in data.get("Teams", ()):
        assert is_printed(team["Name"], team["Mode"], team["LoadBalancing"], *team["Members"] or ())


@for_every_plan
def test_steps_can_be_followed_without_their_scripts(name):
    for step in listed(plan_named(name)):
        assert step.body or step.verify, step.key
        assert "script" not in step.expected, step.key


def test_virtual_nic_is_added_to_the_switch_that_network_atc_creates():
    plan = replace(read("iscsi-6node-2022"), windows_server="2025", network_setup="network_atc")
    created = with_network_atc(plan).virtual_switches[0].name

    step = next(each for each in listed(plan) if each.key == "create-virtual-switches")

    assert created != plan.virtual_switches[0].name
    assert step.commands[0].endswith(f"-SwitchName '{created}'")
    assert {each["Switch"] for each in node_data(plan, plan.nodes[0])["HostAdapters"]} == {created}


@pytest.mark.parametrize(
    ("value", "printed"),
    [
        ("NIC1", "NIC1"),
        ("10.0.0.1", "10.0.0.1"),
        ("1e3", "'1e3'"),
        ("Bob's LAN; exit", "'Bob''s LAN; exit'"),
        (["A", "B C"], "A, 'B C'"),
        ("NIC*", "<Name for NIC*>"),
        ("LAN [1]", "<Name for LAN [1]>"),
        ('a">;b', "<Name for a___b>"),
        (None, "<Name>"),
        ([], "<Name>"),
    ],
)
def test_argument_is_quoted_where_necessary_and_a_placeholder_if_unusable(value, printed):
    assert argument(value, "Name") == printed


def test_value_that_is_not_set_is_printed_as_a_placeholder():
    assert command("New-Thing", Size=None, Shared=False) == "New-Thing -Size <Size> -Shared $false"
    assert netsh("set", name="LAN 1", mask=None) == "netsh set 'name=LAN 1' mask=<mask>"


@pytest.mark.parametrize("key", ["create-csvs", "encrypt-csvs", "move-csvs"])
def test_commands_find_a_pooled_volume_without_its_translated_name(key):
    plan = with_bitlocker(of_version(read("s2d-4node-2022"), "2016"))

    commands = "\n".join(by_key(plan)[key].commands)

    assert "Cluster Virtual Disk" not in commands
    assert "$_.Name.EndsWith(" in commands
    assert plan.storage.volumes[0].name in commands


def test_data_file_still_names_the_resource_of_a_pooled_volume():
    plan = read("s2d-4node-2022")

    assert f"'Cluster Virtual Disk ({plan.storage.volumes[0].name})'" in data_file(plan)
