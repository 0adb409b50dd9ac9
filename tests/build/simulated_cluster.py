"""Test harness that runs the build scripts in PowerShell against a simulated in-memory cluster."""

import json
import os
import shutil
import subprocess
import sys
from pathlib import Path

from planner.engine.documents.build_steps import steps
from planner.engine.documents.build_steps.model import EVERY_NODE
from planner.engine.documents.build_steps.plan_terms import BLOCK, interface_alias, is_2008r2
from planner.engine.documents.build_steps.script_files import BUILD_NODE
from planner.engine.documents.build_steps.script_folder import script_folder
from planner.engine.documents.build_steps.storage.storage_data import min_path_count
from planner.engine.documents.build_steps.workload.vm_data import TEST_VM, vm_names
from planner.engine.documents.cluster_report_script import NAME as SCRIPT
from planner.engine.documents.host_turns import first_node_names
from planner.engine.documents.wave_folder import wave_folder
from planner.engine.importers.cluster_report import read_cluster_report
from tests.build.hardware import server
from tests.documents.build_steps.commands import commands_of

HERE = Path(__file__).parent
# bin/test installs PowerShell in the virtual environment if it is not on the PATH.
PWSH = shutil.which("pwsh") or shutil.which("pwsh", path=Path(sys.prefix, "powershell", "bin"))
BUSES = {"iscsi": "iSCSI", "fibre_channel": "Fibre Channel", "sas": "SAS"}
DOMAIN_CONTROLLER = "DC"
# The target that the array offers if the plan has no target name.
ONLY_TARGET = "iqn.2001-05.com.example:array"
# PowerShell checks for updates and sends telemetry by default. Profile-guided optimization in .NET
# takes a fifth of the time of these short runs, and write protection slows down its compiler.
# Optimizing fewer methods, collecting garbage less often and not spinning save another seventh.
SETTINGS = {
    "POWERSHELL_TELEMETRY_OPTOUT": "1",
    "POWERSHELL_UPDATECHECK": "Off",
    "DOTNET_TieredPGO": "0",
    "DOTNET_EnableWriteXorExecute": "0",
    "DOTNET_TC_CallCountThreshold": "0x400",
    "DOTNET_gcConcurrent": "0",
    "DOTNET_GCgen0size": "0x4000000",
    "DOTNET_ThreadPool_UnfairSemaphoreSpinLimit": "0",
}


def powershell():
    """Return the command line that starts PowerShell, without network access where possible."""
    apart = ["unshare", "--map-root-user", "--net"]
    can = shutil.which("unshare") and not subprocess.run([*apart, "true"], check=False).returncode
    return [*(apart if can else ()), PWSH, "-NoProfile", "-NoLogo"]


def lun(plan, volume):
    """Return the simulator's ``Add-Lun`` parameters for a volume."""
    return {
        "Volume": volume.name,
        "Array": volume.array,
        "SizeGB": volume.size_gib,
        "Bus": BUSES[plan.storage_of(volume)],
        "Paths": max(1, min_path_count(plan)),
    }


class Simulation:
    """A PowerShell subprocess that holds the simulated cluster and answers JSON requests."""

    def __init__(self):
        self.process = subprocess.Popen(
            [*powershell(), "-File", HERE / "Serve.ps1"],
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            text=True,
            env={**os.environ, **SETTINGS},
        )

    def ask(self, do, *, typed="", **values):
        """Send the request named ``do`` to PowerShell, and return the decoded JSON response.

        ``values`` are the request's arguments. ``typed`` holds the keystrokes for prompts that can
        only be answered at a console.
        """
        self.process.stdin.write(json.dumps({"do": do, **values}) + "\n" + typed)
        self.process.stdin.flush()
        for line in self.process.stdout:
            if line.startswith("answer: "):
                return json.loads(line.removeprefix("answer: "))
        raise RuntimeError("PowerShell ended")

    def close(self):
        self.process.stdin.close()
        self.process.stdout.close()
        self.process.wait()


class Cluster:
    """A simulated cluster for one plan, together with the folder of the plan's build scripts.

    The servers start out as Windows Setup leaves them, in the language ``en-US`` or ``de-DE``.
    """

    def __init__(self, simulation, plan, folder, language="en-US"):
        self.simulation, self.folder = simulation, folder
        self.files = folder.with_name("simulated-files")
        self.waves = folder / "waves"
        self.switch_to(plan)
        self.copy_wave_folder(plan)
        servers = [server(plan, node, number) for number, node in enumerate(plan.nodes, start=1)]
        controller = {"Present": DOMAIN_CONTROLLER, "Name": DOMAIN_CONTROLLER}
        servers.append(controller | {"Nics": [{}], "Registry": {}, "Hardware": {}})
        # The node that checks its prerequisites at every start, which takes longer than most steps.
        self.checked_node = None
        self.commands = commands_of(plan.oldest_version)
        self.ask(
            "new",
            version=plan.oldest_version,
            language=language,
            root=str(self.files),
            commands=self.commands,
            servers=servers,
            luns=[lun(plan, volume) for volume in plan.volumes_on(*BLOCK)],
            alive={network.gateway: "" for network in plan.networks if network.gateway}
            | {
                port.address: array.target or ONLY_TARGET
                for array in plan.storage.arrays
                for port in array.ports
                if port.address
            },
        )

    def ask(self, do, **values):
        return self.simulation.ask(do, **values)

    def switch_to(self, plan):
        """Use a plan's steps and scripts from now on, and leave the servers as they are."""
        for script in self.folder.glob("*.ps1"):
            script.unlink()
        for name, data in script_folder(plan).items():
            (self.folder / name).write_bytes(data)
        self.plan = plan
        self.steps = [step for stage in steps(plan) for step in stage.steps]

    def copy_wave_folder(self, plan):
        shutil.rmtree(self.waves, ignore_errors=True)
        self.waves.mkdir()
        for name, data in wave_folder(plan).items():
            (self.waves / name).write_bytes(data)

    def step(self, key):
        return next(step for step in self.steps if step.key == key)

    def alter(self, code, node=""):
        """Run PowerShell code that changes ``$World``, or the node's ``$Here``, directly."""
        self.ask("by hand", act={"do": "fail", "on": node, "what": code})

    def remove(self, cmdlet, parameter=""):
        """Remove a cmdlet, or one of its parameters, as in another release of its module."""
        parameters = self.commands.pop(cmdlet).split()
        if parameter:
            parameters.remove(parameter)
            self.commands[cmdlet] = " ".join(parameters)
        self.ask("commands", commands=self.commands)

    def built(self):
        """Return the current state of the simulated cluster, to compare with ``planned()``."""
        return _sorted(self.ask("built"))

    def start(self, script, node, *, typed="", **parameters):
        """Run a script on a node, and return a dict of its errors, output and change count.

        ``parameters`` are passed to the script. ``typed`` holds the keystrokes for its console
        prompts.
        """
        found = self.file(script)
        if script == BUILD_NODE:
            parameters.setdefault("SkipCheck", node != self.checked_node)
        asks = script == BUILD_NODE or "ConfirmImpact = 'High'" in found.read_text("utf-8")
        if asks and "WhatIf" not in parameters:
            parameters.setdefault("Confirm", False)
        return self.ask("start", path=str(found), on=node, parameters=parameters, typed=typed)

    def type_in(self, code, node, *, typed=""):
        """Run commands in a new session in the kit's waves folder, and respond like ``start``."""
        path = self.folder / "Typed.ps1"
        path.write_text(code, "utf-8")
        place = {"on": node, "folder": str(self.waves)}
        return self.ask("type", path=str(path), typed=typed, **place)

    def file(self, script):
        """Return the path of a script, given its name with or without the step number."""
        return next(path for path in self.folder.iterdir() if path.name.endswith(script))

    def correct(self, old, new):
        """Replace text in ``cluster.psd1``, as an engineer would to correct a mistake."""
        data = self.file("cluster.psd1")
        text = data.read_text("utf-8-sig")
        assert old in text
        data.write_text(text.replace(old, new), "utf-8-sig")

    def finish(self):
        """Run Build-node.ps1 on each node in turn until all nodes have finished.

        Return the errors that occurred along the way.
        """
        errors = []
        for step in self.steps:
            if step.script.endswith(".ps1") and self.where(step) == [DOMAIN_CONTROLLER]:
                self._start_until_it_stops(step.script, DOMAIN_CONTROLLER, errors)
        self.ask("set", name="ByHand", value={s.number: [*self._by_hand(s)] for s in self.steps})
        left = dict.fromkeys(first_node_names(self.plan), "")
        while left:
            before = dict(left)
            for node in before:
                left[node] = self._start_until_it_stops(BUILD_NODE, node, errors)
                if left[node].startswith(f"All steps on {node} are complete."):
                    del left[node]
            if left == before:
                raise AssertionError(left)
        return errors

    def _start_until_it_stops(self, script, node, errors):
        """Rerun a script until it ends without an error or a restart of the node.

        Return the last line of its output. Errors are appended to ``errors``. The test fails if the
        same errors occur twice in a row.
        """
        answer, before = None, []
        while answer is None or answer["errors"] or answer["restarted"]:
            answer = self.start(script, node)
            if answer["errors"] and answer["errors"] == before:
                raise AssertionError(before)
            before = answer["errors"]
            errors += before
        return answer["said"][-1] if answer["said"] else ""

    def report(self):
        """Run the collector script on the first node and return the parsed cluster report."""
        text = self.file(SCRIPT).read_text("utf-8-sig")
        found = self.ask("report", script=text, on=self.plan.nodes[0].name)
        return read_cluster_report(found.encode())

    def build(self, *, until):
        """Run every build script that comes before ``until``, and assert that none fails."""
        for script, node in self.scripts(until=until):
            assert (script, self.start(script, node)["errors"]) == (script, [])

    def changes_something(self, script):
        """Return whether a script makes changes, judging by whether it supports ``-WhatIf``."""
        return "SupportsShouldProcess" in self.file(script).read_text("utf-8")

    def where(self, step):
        """Return the names of the computers on which a build step runs.

        A step that does not list its nodes runs on the first node or on the domain controller.
        """
        if step.nodes or step.where == EVERY_NODE:
            return step.nodes
        beside = any(word in step.where for word in ("domain controller", "computer on"))
        return [DOMAIN_CONTROLLER if beside else self.plan.nodes[0].name]

    def scripts(self, *, until=""):
        """Yield ``(script, node)`` pairs in build order, simulating manual steps in between.

        If ``until`` is given, stop before the first script with that name.
        """
        for step in self.steps:
            if until and step.script.endswith(until):
                return
            if step.script.endswith(".ps1"):
                yield from ((step.script, node) for node in self.where(step))
            else:
                self.do_by_hand(step)

    def do_by_hand(self, step, *, is_typed=False):
        """Do a step's manual work. With ``is_typed``, its printed commands have been run."""
        if is_typed and step.key == "join-domain":
            acts = [{"do": "sign in", "on": name} for name in step.nodes]
        else:
            acts = self._by_hand(step)
        for act in acts:
            self.ask("by hand", act=act)

    def _by_hand(self, step):
        """Yield simulator requests that perform the manual actions of a build step.

        Only the actions that later scripts depend on are simulated.
        """
        plan = self.plan
        if step.key == "create-test-vm":
            yield {"do": "start vm", "on": plan.nodes[0].name, "name": TEST_VM}
        if step.key == "hand-over":
            yield {"do": "delete vm", "on": plan.nodes[0].name, "name": TEST_VM}
        if "vendor's DSM" in step.title:
            yield from ({"do": "claim", "on": name} for name in step.nodes)
        if step.title == "Connect the iSCSI HBAs":
            yield from ({"do": "connect", "on": name} for name in step.nodes)
        if not is_2008r2(plan):
            return
        for node in plan.nodes:
            for each in plan.connections_by_node[node.name.casefold()]:
                above = each.virtual_switch or each.team
                if above and step.title.endswith((f"team {above.name}", f"network {above.name}")):
                    members = [nic.name for nic in each.nics]
                    alias = interface_alias(plan, each)
                    yield {"do": "adapter", "on": node.name, "name": alias, "members": members}
        if step.title == "Create the VMs":
            names = [name for vm in plan.vms for name in vm_names(vm)]
            yield {"do": "vms", "on": plan.nodes[0].name, "names": names}


def _sorted(found):
    if isinstance(found, dict):
        return {key: _sorted(value) for key, value in found.items()}
    return sorted(found) if isinstance(found, list) else found
