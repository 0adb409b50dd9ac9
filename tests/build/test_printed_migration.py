"""Tests that follow the printed migration from a standalone host to a simulated cluster."""

from dataclasses import replace

import pytest

from planner.engine.documents.build_steps.command_line import wrapped
from planner.engine.documents.build_steps.migration.hyper_v_migration import FIRST_STEP
from planner.engine.documents.build_steps.migration.waves.route import EXISTING_HOSTS
from planner.engine.documents.build_steps.psd1 import Shown, write
from planner.engine.documents.content.steps import Commands
from tests.build.engineer_on_site import CommandError, as_new, filled_in
from tests.build.hardware import server
from tests.build.printed_build import Engineer
from tests.build.replacing_engineer import MIGRATION_ANSWERS
from tests.build.simulated_cluster import DOMAIN_CONTROLLER
from tests.documents.change_steps.changes import sound

HOST = "SOLO"
WAVES = {
    "live": ["Web1", "Web[1]"],
    "refused": ["App[1]", "Files", "R&D's $hop"],
    "export": ["AD/DNS", "AD:DNS"],
    "disks": ["PRN", "Zoë's *old* PC."],
}


class MigratingEngineer:
    """Builds the cluster beside a standalone host, and then follows the steps that it is given."""

    def __init__(self, delivered):
        plan = replace(as_new(sound(vms="6 x 2/8/120")), scenario="hyper_v_migration")
        self.cluster = delivered(plan)
        self.nodes = [node.name for node in plan.nodes]
        Engineer(self.cluster).build(until=FIRST_STEP)
        self.work(
            "Add-StandaloneHost",
            Planned=server(plan, plan.nodes[0], 9) | {"Name": HOST},
            Names=[name for names in WAVES.values() for name in names],
            Domain=plan.directory.domain,
            Switch=plan.virtual_switches[0].name,
        )
        self.work("Write-GuestData")
        self.answers = MIGRATION_ANSWERS | {
            "<names of the existing hosts>": write(HOST),
            "<destination>": write(plan.host.vm_path),
        }
        self.do("delegate-migration", on=DOMAIN_CONTROLLER)
        for computer in (HOST, *self.nodes):
            self.do("allow-source-live-migration", on=computer)

    def work(self, function, **arguments):
        return self.cluster.ask("work", name=function, arguments=arguments)

    def do(self, *keys, on=None):
        for step in map(self.cluster.step, keys):
            boxes = [box for box in wrapped(step.body) if isinstance(box, Commands)]
            code = "".join(filled_in(box, self.answers) for box in boxes)
            computer = on or (HOST if step.where == EXISTING_HOSTS else self.nodes[0])
            if errors := self.cluster.type_in(code, computer)["errors"]:
                raise CommandError(*errors)

    def interrupt(self, key, cmdlet):
        self.cluster.ask("set", name="FailingCalls", value={cmdlet: 2})
        with pytest.raises(CommandError, match="Interrupted"):
            self.do(key)

    def record(self, wave):
        self.answers["<wave>"] = write(wave)
        self.answers["<VMs on this host>"] = write([Shown(name) for name in WAVES[wave]])
        self.answers["<VMs to shut down>"] = self.answers["<VMs on this host>"]
        self.do("record-wave")

    def running(self, hosts, value="data"):
        (vms,) = self.work("Find-RunningVM", Hosts=hosts)
        return {name: vm[value] for name, vm in vms.items()}


def _move_wave_with_one_refused_vm(engineer):
    refused, *others = WAVES["refused"]
    engineer.record("refused")
    engineer.answers["<VMs to shut down>"] = write(Shown(refused))
    engineer.cluster.alter(f"$Here.Hardware.VMsWithDroppedFeature = {write(Shown(refused))}", HOST)

    running = set(engineer.running([HOST]))
    engineer.do("shut-down-wave")
    assert running - set(engineer.running([HOST])) == {refused}
    engineer.cluster.alter("foreach ($vm in $Here.VMs) { $vm.State = 'Running' }", HOST)

    with pytest.raises(CommandError, match=r"App\[1\]: The VM uses processor-specific features"):
        engineer.do("live-migrate-source-vms")
    assert running - set(engineer.running([HOST])) == set(others)
    assert set(others) <= set(engineer.running(engineer.nodes))

    engineer.do("shut-down-wave", "live-migrate-source-vms", "cluster-migrated-vms")


def _assert_scripts_stop_without_a_value(engineer):
    """The scripts have a recorded wave to work on, but the engineer skips every prompt."""
    cluster = engineer.cluster
    share = f"-MigrationShare {engineer.answers['<migration share>']}"
    record = rf".\Record-VMs-and-hardware.ps1 {share} -WaveName other -Destination D:"
    move = rf".\Move-running-VMs.ps1 {share}"
    before = cluster.ask("state")

    for call, typed, parameter in (
        (move, "\n", "WaveName"),
        (f"{move} -WaveName ''", "", "WaveName"),
        (f"{move} -WaveName $misspelled", "", "WaveName"),
        (record, "\n", "VMNames"),
        (f"{record} -VMNames Files, ''", "", "VMNames"),
    ):
        answer = cluster.type_in(call, HOST, typed=typed)
        (error,) = answer["errors"]
        assert f"Cannot bind argument to parameter '{parameter}'" in error
        assert answer["changes"] == 0
    assert cluster.ask("state") == before


def _paste_script(engineer, name, wave):
    """Follow the README's advice for a site that does not allow scripts."""
    text = (engineer.cluster.waves / name).read_text("utf-8-sig")
    share = engineer.answers["<migration share>"].strip("'")
    typed = f"{share}\n{wave}\n"
    assert engineer.cluster.type_in(f"& {{\n{text}}}", HOST, typed=typed)["errors"] == []


def test_vms_of_a_standalone_host_arrive_in_every_way(delivered):
    engineer = MigratingEngineer(delivered)
    cluster, nodes = engineer.cluster, engineer.nodes
    before = engineer.running([HOST])

    engineer.record("live")
    _assert_scripts_stop_without_a_value(engineer)
    engineer.interrupt("live-migrate-source-vms", "Move-VM")
    assert engineer.running(nodes, "priority") == {"Web1": 2000}
    engineer.do("record-wave")
    _paste_script(engineer, "Move-running-VMs.ps1", "live")
    assert set(engineer.running(nodes)) == set(WAVES["live"])
    engineer.do("cluster-migrated-vms")

    _move_wave_with_one_refused_vm(engineer)

    engineer.record("export")
    engineer.do("shut-down-wave")
    engineer.interrupt("export-source-vms", "Copy-Item")
    engineer.do("export-source-vms", "import-source-vms", "cluster-migrated-vms")

    engineer.record("disks")
    engineer.do("shut-down-wave", "copy-source-disks")
    engineer.interrupt("recreate-source-vms", "Add-VMHardDiskDrive")
    with pytest.raises(CommandError, match="Delete the unfinished VM"):
        engineer.do("recreate-source-vms")
    cluster.alter("Remove-VM $Here.VMs[-1].Name", nodes[0])
    engineer.do("recreate-source-vms", "cluster-migrated-vms")
    assert (engineer.running([HOST]), engineer.running(nodes)) == ({}, before)
    assert all(engineer.running(nodes, "priority").values())

    engineer.work("Write-GuestData")
    used = engineer.running(nodes)
    for wave in WAVES:
        engineer.record(wave)
        engineer.do("live-migrate-source-vms", "export-source-vms", "import-source-vms")
        engineer.do("copy-source-disks", "recreate-source-vms", "cluster-migrated-vms")
    assert engineer.running(nodes) == used

    # The rollback is manual, and needs the originals of the copied VMs.
    cluster.alter("foreach ($vm in $Here.VMs) { Start-VM $vm }", HOST)
    copied = WAVES["export"] + WAVES["disks"]
    assert engineer.running([HOST]) == {name: before[name] for name in copied}
