"""Every route moves its waves with the kit's scripts, and ends in the same way."""

import io
import re
import zipfile
from dataclasses import replace
from functools import cache

import pytest

from planner.engine.change_plan import change_plan
from planner.engine.documents.build_steps.migration.waves.scripts import ScriptCall
from planner.engine.documents.build_zip import pack
from planner.engine.documents.change_steps import way_back_steps
from planner.engine.documents.content.document_info import DocumentInfo
from planner.engine.documents.work import work_stages
from planner.engine.schema.migration import VmSource
from tests.change_plan.new_cluster.moves import new_servers
from tests.documents.replacements import REPLACEMENTS, replacement
from tests.support.kept_hosts import HOST, one_kept_host, three_esxi_hosts

pytestmark = pytest.mark.slow

HYPER_V_ROUTES = {
    "kept host": one_kept_host,
    "new servers": new_servers,
    "replacement": lambda: replacement("new_array"),
}
VMWARE_ROUTES = {"kept ESXi": three_esxi_hosts, "VMware": lambda: new_servers("vmware_migration")}


def all_steps(plan):
    return [step for stage in work_stages(plan) for step in stage.steps]


def wave_files(plan):
    with zipfile.ZipFile(io.BytesIO(pack(plan, DocumentInfo(made_on="2027-01-04"), b""))) as kit:
        names = [name for name in kit.namelist() if name.startswith("waves/")]
        return {name.removeprefix("waves/"): kit.read(name).decode("utf-8-sig") for name in names}


@pytest.mark.parametrize("route", HYPER_V_ROUTES | VMWARE_ROUTES)
def test_every_route_hands_over_once_and_last(route):
    actions = [step.action for step in all_steps((HYPER_V_ROUTES | VMWARE_ROUTES)[route]())]

    assert actions.index("hand-over") == len(actions) - 1
    assert ("unmap-datastores" in actions) == (route in VMWARE_ROUTES)


@pytest.mark.parametrize("route", HYPER_V_ROUTES)
def test_shared_disks_have_scripts_but_no_steps_unless_the_plan_shows_one(route):
    plan = HYPER_V_ROUTES[route]()
    steps = {step.action: step for step in all_steps(plan)}

    assert not {"detach-disks", "attach-disks"} & steps.keys()
    for name in ("Detach-shared-disks", "Attach-shared-disks"):
        script = wave_files(plan)[f"{name}.ps1"]
        assert f".\\{name}.ps1 -MigrationShare " in script
        assert "every node" not in script or route != "replacement"  # It covers the whole cluster.
        assert name in steps["check-vms"].how
    assert len(steps["live-migrate-source-vms"].commands) <= 2


@cache
def plan_and_wave_files(name):
    plan = replacement(name) if name in REPLACEMENTS else HYPER_V_ROUTES[name]()
    return plan, wave_files(plan)


@pytest.mark.parametrize("name", [*REPLACEMENTS, "kept host", "new servers"])
def test_each_printed_call_gives_its_script_exactly_its_mandatory_values(name):
    plan, files = plan_and_wave_files(name)
    steps = all_steps(plan)
    if plan.is_change:
        steps += [step for task in change_plan(plan).waves for step in way_back_steps(plan, task)]

    for step in steps:
        for part in step.body:  # Two different programs must never share a name.
            if isinstance(part, ScriptCall):
                assert part.program.replace("\n", "\r\n") in files[part.name]
        for line in map(str.strip, step.commands):
            assert "Import-Clixml" not in line or "retire_cluster" in step.key
            if call := re.match(r"\.\\([A-Z][\w-]+\.ps1) (.*)", line):
                declared = re.findall(r"Mandatory = \$true\)\].* \$(\w+)", files[call[1]])
                assert sorted(re.findall(r"(?:^| )-([A-Z]\w+) ", call[2])) == sorted(declared)


def test_shared_disks_are_copied_to_a_node_that_is_not_the_kept_host():
    plan = one_kept_host(hosts=[HOST | {"name": "HV01"}])

    assert "$target = '\\\\HV02\\'" in wave_files(plan)["Detach-shared-disks.ps1"]


@pytest.mark.parametrize("name", REPLACEMENTS)
def test_kit_has_every_script_that_a_step_names(name):
    plan, files = plan_and_wave_files(name)
    text = " ".join(step.how for step in all_steps(plan))

    for script in ("Detach-shared-disks", "Attach-shared-disks"):
        assert script not in text or f"{script}.ps1" in files


@pytest.mark.parametrize(("traits", "is_optional"), [((), False), (("vsan",), True)])
def test_releasing_luns_is_optional_if_every_vm_is_on_vsan(traits, is_optional):
    plan = new_servers("vmware_migration")
    vms = tuple(replace(vm, source=VmSource(traits=traits)) for vm in plan.vms)
    steps = {step.action: step for step in all_steps(replace(plan, vms=vms))}

    assert steps["detach-datastores"].optional is is_optional
    assert steps["unmap-datastores"].optional is is_optional
