"""A second opinion on the printed steps of a migration with kept hosts.

It walks through the steps like an engineer, and reads only their keys, nodes and commands.
"""

import re

from tests.change_plan.kept_hosts.site_facts import VCENTER, homes
from tests.change_plan.kept_hosts.task_opinion import erased_hosts, host_moves
from tests.documents.build_steps.printed_commands import executed_lines

PRESENTING = ("check-luns", "zone")  # the actions that map the cluster's LUNs to servers
FAILOVER_TESTS = ("move-csvs", "test-vm-migration", "test-drain")
DISRUPTION = re.compile(r"Restart-Computer|Stop-Computer| -Restart\b|(New|Remove)-VMSwitch\b")
FORMATTING = re.compile(r"Initialize-Disk|Format-Volume|Clear-Disk")


def step_objections(site, change, steps):
    walk = Walk(site, change)
    for step in steps:
        for invariant, breach in walk.take(step):
            yield invariant, f"{step.key}: {breach}"
    if walk.members != set(site.nodes) or walk.waiting.keys() - {VCENTER}:
        yield "places", "the steps do not lead to the planned cluster"
    if "test-vm-migration" not in walk.done:
        yield "validation", "failover is never tested"


class Walk:
    def __init__(self, site, change):
        self.site = site
        self.tasks = {task.key: task for task in change.tasks}
        self.host_of = {node: host for host, node in site.kept.items()}
        self.waiting = homes(change.tasks[0].sides.existing)
        self.done = {}  # the hosts for which each action has been carried out
        self.installed = set()
        self.validated = set()
        self.members = set()
        self.has_witness = False

    def take(self, step):
        task = self.tasks.get(step.task_key)
        commands = "\n".join(executed_lines(step.body))
        yield from self._check_servers(step, commands)
        yield from self._check_luns(step, task, commands)
        yield from self._check_validation(step, task)
        yield from self._check_membership(step, task, commands)
        yield from self._move_vms(step, task, commands)
        self.done.setdefault(step.action, set()).update(erased_hosts(task) if task else ())

    def _is_done(self, action, host):
        return host in self.done.get(action, ())

    def _check_servers(self, step, commands):
        for node in step.nodes:
            host = self.host_of.get(node)
            if step.action == "install":
                self.installed.add(node)
                if host:
                    yield from self._check_erasure(host)
            elif host in self.waiting.values():
                yield "outages", f"{host} is changed while it runs VMs"
            if node in self.members and "migrate" in self.done and DISRUPTION.search(commands):
                yield "outages", f"{node} is interrupted while it may run VMs"

    def _check_erasure(self, host):
        if host in self.waiting.values():
            yield "erasure", f"{host} still runs VMs"
        safeguards = ["approve-erasure"]
        if not self.site.is_vmware:
            safeguards.append("confirm-empty")
            if any(vm.virtual_tpm for vm in self.site.plan.vms):
                safeguards.append("save-host-certificates")
        for action in safeguards:
            if not self._is_done(action, host):
                yield "erasure", f"{host} is erased without {action}"

    def _check_luns(self, step, task, commands):
        """Until a host is masked, it is in the old host group, whatever it has installed."""
        nodes = step.nodes if step.action == "install" else ()
        if step.action in PRESENTING:
            nodes = _joining_nodes(task)
        for host in filter(None, map(self.host_of.get, nodes)):
            if not self._is_done("mask-host", host):
                yield "masking", f"both sides see the LUNs of {host}"
        if step.action == "mask-host" and erased_hosts(task) & set(self.waiting.values()):
            yield "masking", "running VMs lose their storage"
        if step.action == "detach-datastores" and self.waiting:
            yield "masking", "datastores are detached under running VMs"
        if step.action == "unmap-datastores" and "detach-datastores" not in self.done:
            yield "masking", "datastores are unmapped before they are detached"
        if FORMATTING.search(commands) and (self.members or "SerialNumber" not in commands):
            yield "masking", "a LUN that may be in use is formatted"

    def _check_validation(self, step, task):
        for command in step.commands:
            if not re.search(r"Test-Cluster(\s|$)", command):
                continue
            tests_storage = "-Ignore Storage" not in command
            if tests_storage or not self.site.has_luns:
                self.validated = set(re.findall(r"[\w-]+", command)) & self.installed
            takes_all_disks = self.site.has_luns and tests_storage and "-Disk" not in command
            is_outage = task and task.downtime in ("some", "all") and "stop-vms" in self.done
            if "-Force" in command or (
                takes_all_disks and "migrate" in self.done and not is_outage
            ):
                yield "validation", "the storage tests may take a disk that is in use"
        if step.action in FAILOVER_TESTS and len(self.members) < 2:
            yield "validation", "failover is tested on one node"
        is_test = step.action in (*FAILOVER_TESTS, "run-acceptance-tests")
        if is_test and "migrate" in self.done and not (task and task.needs_window):
            yield "outages", "production VMs are put at risk outside a window"

    def _check_membership(self, step, task, commands):
        needs_quorum = step.action in ("migrate", "install", *FAILOVER_TESTS)
        if needs_quorum and len(self.members) == 2 and not self.has_witness:
            yield "quorum", "two nodes have no witness"
        if "Set-ClusterQuorum" in commands:
            self.has_witness = "-NoWitness" not in commands
        if step.action in ("create-cluster", "add-node"):
            self.members.update(_joining_nodes(task))
            if not self.members <= self.validated:
                yield "validation", "a node joins without storage tests"

    def _move_vms(self, step, task, commands):
        if step.action == "vacate-host":
            self.waiting |= {move.vm: move.target for move in host_moves(task)}
        elif step.action == "retire-vcenter":
            self.waiting.pop(VCENTER, None)
        elif step.action == "migrate":
            self.waiting = {
                vm: host for vm, host in self.waiting.items() if vm not in task.work.vms
            }
            if "retire-vcenter" in self.done:
                yield "services", "a wave follows the end of vCenter"
            if "test-backup" not in self.done:
                yield "services", "VMs arrive before the cluster can be backed up"
            if not set(homes(task.sides.cluster).values()) <= self.members:
                yield "places", "VMs move to a server that has not joined"
        if 0 <= commands.find("Add-ClusterVirtualMachineRole") < commands.find("Move-VM "):
            yield "live moves", "a VM gets its role before its files have moved"


def _joining_nodes(task):
    nodes = [task.work.node] if task.kind == "add_node" else task.work.cluster.nodes
    return [node.name for node in nodes]
