"""Follows a printed build plan in which standalone hosts become nodes, on the simulator."""

import re

from planner.engine.change_plan import change_plan
from planner.engine.core.grouping import by_key
from planner.engine.core.running.kept_hosts import kept_hosts
from planner.engine.documents.build_steps.migration.waves.route import SOURCE_HOSTS
from planner.engine.documents.build_steps.psd1 import write
from planner.engine.documents.build_steps.workload.vm_data import TEST_VM
from planner.engine.documents.chapters.work.repeated_hosts import repeated_steps
from tests.build.engineer_on_site import CommandError
from tests.build.hardware import server
from tests.build.printed_build import ANSWERS, Engineer, texts
from tests.build.replacing_engineer import MIGRATION_ANSWERS
from tests.build.simulated_cluster import DOMAIN_CONTROLLER


class ReusingEngineer(Engineer):
    """Starts with running hosts. A kept host's node exists only once Setup has erased that host."""

    def __init__(self, cluster):
        super().__init__(cluster, answers=ANSWERS | MIGRATION_ANSWERS)
        plan = self.plan
        self.change = change_plan(plan)
        self.repeats = dict(repeated_steps(plan, cluster.steps))
        self.host_of = {node.name: host.name for host, node in kept_hosts(plan)}
        self.hardware = {
            node.name: server(plan, node, number) for number, node in enumerate(plan.nodes, start=1)
        }
        for node in self.host_of:
            self._remove(self.hardware[node]["Present"])
        today = self.change.tasks[0].sides.existing
        for number, host in enumerate(today.servers, start=20):
            self.work(
                "Add-StandaloneHost",
                Planned=server(plan, plan.nodes[0], number) | {"Name": host.name},
                Names=host.vms,
                Domain=plan.directory.domain,
                Switch=plan.virtual_switches[0].name,
            )
        self.work("Write-GuestData")
        self.hosts = list(today.names)
        self.computers = {*self.hosts, *self.nodes} - set(self.host_of)
        self.answers |= {
            "<destination>": write(plan.host.vm_path),
            "<VMs to stop>": write(today.vms),
            "<names of the file servers>": write(self.nodes[0]),  # The simulator has none.
            "<folder on that host>": r"'D:\Moved'",
        }

    def work(self, function, **arguments):
        return self.cluster.ask("work", name=function, arguments=arguments)

    def running(self, computers, value="data"):
        (vms,) = self.work("Find-RunningVM", Hosts=computers)
        return {name: vm[value] for name, vm in vms.items()}

    def carry_out(self):
        waves = [self.cluster.step(wave.step_key) for wave in self.change.vm_moves]
        shared = {key for wave in waves for reference in wave.references for key in reference.keys}
        for step in self.cluster.steps:
            is_fallback = step.optional and not step.task_key
            if step.key not in shared and not is_fallback:
                getattr(self, f"_do_{step.action.replace('-', '_')}", self.do)(step)

    def do(self, step, computers=()):
        """Type a step's commands on the computers that are printed beside it."""
        if step.number in self.repeats:
            printed = self.printed[self.repeats[step.number].number][0]
            place = " ".join(step.nodes) or step.where
        else:
            printed = self.printed[step.number][0]
            place = next(iter(texts(printed, "tag")), "")
        words = self.nodes if place == "each node" else re.split(",? ", place)
        named = [word for word in words if word in (*self.nodes, *self.hosts)]
        for computer in computers or named or [DOMAIN_CONTROLLER]:
            if code := "\n".join(self.typed(printed, computer)):
                assert computer in {*self.computers, DOMAIN_CONTROLLER}, (step.key, computer)
                answer = self.cluster.type_in(code, computer)
                lost = [line for line in answer["said"] if named and "timed out" in line]
                if errors := answer["errors"] + lost:
                    raise CommandError(step.key, computer, *errors)

    def _remove(self, name):
        self.cluster.alter(f"$World.Nodes.Remove({write(name)})")

    def _task(self, step):
        return self.change.find(step.task_key)

    def _do_install(self, step):
        for node in set(step.nodes) & set(self.host_of):
            host = self.host_of[node]
            assert self.running([host]) == {}
            self._remove(host)
            self.work("Add-EmptyServer", Planned=self.hardware[node])
            self.computers = self.computers - {host} | {node}

    def _do_join_domain(self, step):
        self.do(step)
        for node in step.nodes:
            self.cluster.ask("by hand", act={"do": "sign in", "on": node})

    def _do_create_test_vm(self, step):
        self.do(step)
        node = self._task(step).work.cluster.nodes[0].name
        self.cluster.ask("by hand", act={"do": "start vm", "on": node, "name": TEST_VM})

    def _do_enable_compatibility(self, step):
        task = self._task(step)
        side = task.sides.cluster if task.work.is_on_cluster else task.sides.existing
        for computer in side.names:
            vms = [name for name in self.running([computer]) if name in task.work.vms]
            self.answers["<VMs to restart>"] = write(vms)
            self.answers["<VMs that need a static MAC address>"] = write(vms[:1])
            self.do(step, [computer])

    def _do_vacate_host(self, step):
        moves = self._task(step).work.moves
        for target, vms in by_key((move.target, move.vm) for move in moves).items():
            self.answers |= {"<destination host>": write(target), "<VMs for that host>": write(vms)}
            self.do(step)

    def _do_migrate(self, wave):
        task = self._task(wave)
        self.answers["<wave>"] = write(wave.number)
        self.answers["<nodes listed for the wave>"] = write(task.sides.cluster.names)
        hosts = self.change.sides_before(task).existing.servers
        sources = by_key(
            (host.name, vm) for host in hosts for vm in host.vms if vm in task.work.vms
        )
        for step in map(self.cluster.step, wave.references[0].keys):
            if step.where not in (SOURCE_HOSTS, *self.hosts):
                self.do(step)
                continue
            for host, vms in sources.items():
                self.answers["<VMs on this host>"] = write(vms)
                self.do(step, [host])

    def _do_confirm_empty(self, step):
        """Delete the originals of the VMs whose copies run on the cluster, and run the check."""
        copies = write(
            list(
                self.running(
                    [node for node in self.nodes if node in self.computers and node != step.where]
                )
            )
        )
        self.cluster.alter(
            f"$Here.VMs = @($Here.VMs.Where({{ $_.Name -notin {copies} }}))", step.where
        )
        self.do(step)

    def _do_run_acceptance_tests(self, step):
        self.answers["<node to test>"] = step.key.partition(":")[2]
        self.do(step)

    def _do_hand_over(self, step):
        self.cluster.do_by_hand(step)

    def _do_retire_hyper_v_hosts(self, step):
        assert self.running(self._task(step).work.hosts) == {}
