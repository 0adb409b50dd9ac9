"""Carries out the replacement of a simulated cluster, while its VMs are running."""

from dataclasses import replace

from planner.engine.documents.build_steps.migration.beside_cluster import built_plan
from planner.engine.documents.build_steps.migration.hyper_v_migration import FIRST_STEP
from planner.engine.documents.build_steps.plan_terms import BLOCK
from planner.engine.documents.build_steps.psd1 import Shown, write
from planner.engine.documents.build_steps.workload.vm_data import TEST_VM
from planner.engine.documents.content.steps import Commands, prose
from tests.build.engineer_on_site import EngineerOnSite
from tests.build.hardware import server
from tests.build.printed_build import Engineer
from tests.build.server_room import cables_of
from tests.build.simulated_cluster import DOMAIN_CONTROLLER, lun
from tests.documents.build_steps.commands import commands_of
from tests.support.blanks import all_blank_values

# Hyper-V allows any name. As a pattern, Web[1] matches Web1.
VM_NAMES = {
    "VM-A-1": "R&D's $hop",
    "VM-A-2": "Web[1]",
    "VM-A-3": "DC01: AD/DNS?",
    "VM-A-4": "Web1",
}
MIGRATION_ANSWERS = {
    "<VMs that need SSE4.2>": "@()",
    "<migration share>": r"'M:\Migration [new]'",
    "<export folder>": r"'\\backup01\Exports'",
}


class ReplacingEngineer(EngineerOnSite):
    """Works on two clusters, of which the simulator has one at hand at a time."""

    def __init__(self, delivered, plan):
        self.old_nodes = [node.name for node in plan.baseline.nodes]
        self.new_nodes = [node.name for node in plan.nodes]
        self.is_on_new_cluster = False
        self.has_test_vm = False
        super().__init__(delivered, plan)
        self._work("Rename-Workload", Names=VM_NAMES)
        self.write_guest_data()
        self._work("Start-SecondCluster", Version=plan.windows_server)

    def _save_values(self):
        for blank, value in all_blank_values(self.plan).items():
            if names := [Shown(real) for name, real in VM_NAMES.items() if f"'{name}'" in value]:
                self.answers[blank] = write(names)
        self.answers |= MIGRATION_ANSWERS | {
            "<names of the file servers>": write("FS01"),
            "<names of the existing hosts>": write(self.old_nodes),
            "<new folder for shared disks>": write(rf"{self.plan.host.vm_path}\Shared"),
        }
        super()._save_values()

    def go_to(self, node):
        if (node in self.new_nodes) != self.is_on_new_cluster:
            self.is_on_new_cluster = not self.is_on_new_cluster
            self._work("Switch-Cluster")
            side = self.plan if self.is_on_new_cluster else self.plan.baseline
            commands = commands_of(side.windows_server)
            # The printed steps leave this parameter to a prompt, which a stand-in cannot show.
            for cmdlet in commands.keys() & {"Test-WorkgroupCluster", "New-WorkgroupCluster"}:
                commands[cmdlet] = commands[cmdlet].replace("AuthenticationMethod ", "")
            self.cluster.ask("commands", commands=commands)

    def vms_on(self, nodes):
        """Return the data and settings of the VMs that run on the nodes, by name."""
        return self._work("Find-RunningVM", Hosts=nodes)[0]

    def write_guest_data(self):
        self._work("Write-GuestData")

    def arrivals(self):
        """Return the VMs that Move-VM has moved since the last call, in their order."""
        return self._work("Read-Arrival")

    def fail_calls(self, numbers):
        """Make one call of each cmdlet fail, such as the second for ``{"Move-VM": 2}``."""
        self.cluster.ask("set", name="FailingCalls", value=numbers)

    def map_lun(self, volume, nodes):
        self._work("Set-LunHost", Volume=volume, Hosts=nodes)

    def improvise(self, code, node):
        """Run commands that the plan does not print."""
        self._type(replace(self.cluster.steps[0], body=(Commands((code,)),)), node, self.answers)

    def degradations(self):
        """Leave out the old cluster, on which the originals of moved VMs stay off.

        The simulated test VM is off too, until a step says to delete it.
        """
        self.go_to(self.new_nodes[0])
        expected = [f"{TEST_VM} is Off."] if self.has_test_vm else []
        return [line for line in super().degradations() if line not in expected]

    def do(self, task, *actions):
        if task.kind == "build_cluster":
            self._build()
        else:
            super().do(task, *actions)

    def _build(self):
        built = built_plan(self.plan)
        self.go_to(self.new_nodes[0])
        for number, node in enumerate(built.nodes, start=len(self.old_nodes) + 1):
            self._work("Add-EmptyServer", Planned=server(built, node, number))
            self.site.cables[node.name] = cables_of(built, node.name)
            self.site.admit(node)
        self._update_site()
        for volume in built.volumes_on(*BLOCK):
            self._work("Add-Lun", Planned=lun(built, volume))
            self.map_lun(volume.name, self.new_nodes)
        self.cluster.switch_to(built)
        self._save_values()
        # Following every cable after each command of the build would take several times as long.
        self.cluster.ask("set", name="Site", value=None)
        Engineer(self.cluster, printed_plan=self.plan, answers=self.answers).build(until=FIRST_STEP)
        self.has_test_vm = True
        self._update_site()
        self._connect_clusters()

    def _connect_clusters(self):
        self.cluster.alter("New-ADComputer -Name FS01")
        places = {
            "export-source-certificates": self.old_nodes,
            "import-source-certificates": self.new_nodes,
            "delegate-migration": [DOMAIN_CONTROLLER],
            "allow-source-live-migration": self.old_nodes + self.new_nodes,
        }
        for step in self.cluster.steps:
            for computer in places.get(step.key, ()):
                self._type(step, computer, self.answers)

    def _type(self, step, node, answers):
        if step.action == "remove-volumes":  # The manual work comes before the commands.
            self._delete_test_vm(step)
        self.go_to(node)
        super()._type(step, node, answers)

    def _do_rack_storage(self, task, _step):
        self.site.add_array(self.plan, task.work.array)
        self._update_site()

    def _do_unmap_luns(self, task, _step):
        for volume, _ in task.work.volumes:
            self.map_lun(volume.name, [])

    def _do_map_luns(self, task, _step):
        for volume, _ in task.work.volumes:
            self.map_lun(volume.name, self.old_nodes if self.is_rollback else self.new_nodes)

    def _delete_test_vm(self, step):
        assert "Delete the test VM" in prose(step.body)
        self.go_to(self.new_nodes[0])
        self.cluster.ask("by hand", act={"do": "delete vm", "name": TEST_VM})
        self.has_test_vm = False

    def _do_hand_over(self, _task, step):
        self._delete_test_vm(step)

    def _do_remove_volumes(self, _task, _step):
        for name in built_plan(self.plan).volume_by_name.keys() - self.plan.volume_by_name.keys():
            self._work("Remove-Lun", Volume=name)

    def _do_remove_delegation(self, _task, step):
        self._type(step, DOMAIN_CONTROLLER, self.answers)

    def _do_retire_hyper_v_hosts(self, task, _step):
        for node in self.old_nodes:
            self._work("Remove-Server", Node=node)
        for array in task.work.arrays:
            del self.site.arrays[array.name]
        self._update_site()
