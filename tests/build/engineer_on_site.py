"""Carries out a change plan on a simulated cluster whose VMs are running."""

import re
from dataclasses import replace

from planner.engine.change_plan import change_plan
from planner.engine.core.running.baseline import without_baseline
from planner.engine.documents.build_steps.command_line import wrapped
from planner.engine.documents.change_chapters.folding.procedures import fold_tasks
from planner.engine.documents.change_chapters.folding.values_file import PATH
from planner.engine.documents.change_steps import task_steps, way_back_steps
from planner.engine.documents.content.steps import Checklist, Commands, prose
from tests.build.hardware import server
from tests.build.printed_build import ANSWERS, Engineer
from tests.build.server_room import Site, cables_of
from tests.build.simulated_cluster import lun
from tests.support.blanks import all_blank_values
from tests.support.folded import printed_for

TEST_VM = "Probe"
NEW_ADDRESS = re.compile(r"Give (\S+) the address (<[^>]+>|[\d.]+\d)")


class OutageError(AssertionError):
    """The simulator saw a running VM lose something that it needs."""


class CommandError(AssertionError):
    """A printed command failed."""


def as_new(plan):
    """Return the plan that builds the same cluster from nothing."""
    return replace(without_baseline(plan), scenario="new_cluster")


def action(step):
    return step.key.partition(":")[0]


def _listed(step):
    """Return the first column of a step's tables."""
    return [row[0] for part in step.body if isinstance(part, Checklist) for row in part.rows]


def filled_in(box, answers):
    """Fill in the blanks. The simulated nodes all have the same names for their adapters."""
    code = ""
    for text, is_blank in box.runs:
        unqualified = re.sub(r" (on \S+|in task \d+)>", ">", text) if is_blank else text
        code += answers.get(text) or answers.get(unqualified, text)
    return code + "\n"


class EngineerOnSite:
    """Builds a change's baseline and starts its VMs, and then follows the steps that it is given.

    A method such as ``_do_fit_parts`` does the manual work of the steps with that action.
    """

    def __init__(self, delivered, plan):
        self.plan, self.overview = plan, change_plan(plan)
        today = as_new(plan.baseline)
        self.cluster = delivered(today)
        self.cluster.copy_wave_folder(plan)
        Engineer(self.cluster).build()
        self.site = Site(today)
        self._update_site()
        self._work("Start-Workload")
        (weight,) = self._work("Find-DefaultWeight", Node=today.nodes[0].name)
        self.answers = ANSWERS | {"<test VM>": f"'{TEST_VM}'"}
        for switch in today.virtual_switches:
            self.answers[f"<default weight of {switch.name}>"] = str(weight)
        self.folded = fold_tasks(plan)
        self._save_values()

    def _save_values(self):
        self.answers = all_blank_values(self.plan) | self.answers
        script = filled_in(wrapped([Commands(self.folded.values)])[0], self.answers)
        (self.cluster.folder / "Values.ps1").write_text(script, "utf-8")

    def task(self, kind, subject=None):
        tasks = (task for task in self.overview.tasks if task.kind == kind)
        return next(task for task in tasks if subject in (None, task.subject))

    def carry_out(self, *, until=None):
        """Do the tasks in order, and assert that each leaves a healthy cluster."""
        for task in self.overview.tasks:
            if task is until:
                return
            self.do(task)
            assert self.degradations() == [], (task.title, self.degradations())

    def do(self, task, *actions):
        """Follow all steps of a task, or only those with the given actions, in that order."""
        steps = task_steps(self.plan, task)
        by_action = {action(step): step for step in steps}
        self._follow(task, [by_action[name] for name in actions] or steps)

    def roll_back(self, task):
        self._follow(task, way_back_steps(self.plan, task), is_rollback=True)

    def degradations(self):
        return self._work("Find-Degradation")

    def _follow(self, task, steps, *, is_rollback=False):
        self.is_rollback = is_rollback
        self.blanks = self.answers
        line, printed = printed_for(self.folded, task, undo=is_rollback)
        self.task_line = Commands((line.replace(PATH, "$PSScriptRoot/Values.ps1"),))
        printed_by_number = {step.number: step for step in printed}
        for step in steps:
            try:
                for node in step.nodes:
                    self._type(printed_by_number[step.number], node, self.blanks)
                if manual_work := getattr(self, f"_do_{action(step).replace('-', '_')}", None):
                    manual_work(task, step)
            except AssertionError as error:
                error.add_note(f"This happened in step {step.number}, {step.title}.")
                raise

    def _type(self, step, node, answers):
        """Paste a step's boxes into a new session on a node."""
        code = ""
        for box in wrapped(step.body):
            if not isinstance(box, Commands):
                continue
            named_nodes = set(box.label.split(", ")) & set(step.nodes)
            if node in named_nodes or not named_nodes:
                code += filled_in(box, answers)
        if not code:
            return
        code = filled_in(wrapped([self.task_line])[0], answers) + code
        answer = self.cluster.type_in(self._look_up(code, node), node)
        self._check_vms()
        if errors := answer["errors"] + [line for line in answer["said"] if "timed out" in line]:
            raise CommandError(*errors)

    def _look_up(self, code, node):
        """Fill in the adapter names and disk numbers that Windows has chosen."""
        for rest, port in re.findall(r"<name>( -NewName (\S+))", code):
            (name,) = self._work("Find-AdapterName", Node=node, Port=port)
            code = code.replace(f"<name>{rest}", f"'{name}'{rest}", 1)
        for volume in re.findall(r"<index> (\S+)", code):
            (number,) = self._work("Find-DiskNumber", Node=node, Volume=volume)
            code = code.replace("<index>", str(number), 1)
        return code

    def _work(self, function, **arguments):
        answer = self.cluster.ask("work", name=function, arguments=arguments)
        self._check_vms()
        return answer

    def _check_vms(self):
        if outages := self.cluster.ask("work", name="Read-Outage", arguments={}):
            raise OutageError(*outages)

    def _update_site(self):
        self._work("Set-Site", Site=self.site.as_json())

    def _hardware(self, task):
        node = task.after.node_by_name[task.subject.casefold()]
        return server(task.after, node, 1 + task.after.nodes.index(node))

    def _do_check_cluster(self, _task, step):
        if "test VM" in prose(step.body):
            self._work("Add-TestVM", Name=TEST_VM, Node=step.nodes[0])

    def _do_hand_over(self, _task, _step):
        self.cluster.ask("by hand", act={"do": "delete vm", "name": TEST_VM})

    def _do_install_switch(self, task, _step):
        self.site.add_switch(self.plan, self.plan.switch_by_name[task.subject.casefold()])
        self._update_site()

    def _do_allow_vlans(self, _task, step):
        for vlan in self.overview.temporary_vlans:
            if vlan.network.name in prose(step.body):
                self.site.allow(vlan)
        self._update_site()

    def _do_remove_vlans(self, _task, _step):
        self.site.temporary_links.clear()
        self._update_site()

    def _do_test_switches(self, task, _step):
        for name in task.work.tested_switches:
            self.site.switches.remove(name)
            self._update_site()
            self.site.switches.add(name)
        self._update_site()

    def _do_recable(self, task, step):
        """Move the cables in the step's table one at a time, or all of them if it has none."""
        cables = self.site.cables.setdefault(task.subject, {})
        wanted = cables_of(self.plan.baseline if self.is_rollback else self.plan, task.subject)
        addresses = dict(NEW_ADDRESS.findall(prose(step.body)))
        for port, address in addresses.items():
            self.site.set_address(task.subject, port, self.blanks.get(address, address).strip("'"))
        for port in _listed(step) or addresses or cables | wanted:
            if cables.pop(port, None):
                self._update_site()
            if port in wanted:
                cables[port] = wanted[port]
                self._update_site()

    def _do_fit_parts(self, task, _step):
        self._work("Install-Part", Planned=self._hardware(task))

    def _do_run_setup(self, task, _step):
        self._work("Invoke-InPlaceUpgrade", Node=task.subject, Version=task.work.new)

    def _do_update_node(self, task, _step):
        self._work("Invoke-PowerCycle", Node=task.subject)

    def _do_check_node(self, task, step):
        if "Restart" in prose(step.body):
            self._work("Invoke-PowerCycle", Node=task.subject)

    _do_check_disks = _do_check_node

    def _do_rack_server(self, task, step):
        self._work("Add-EmptyServer", Planned=self._hardware(task))
        self._do_recable(task, step)

    def _do_join_domain(self, task, _step):
        self.cluster.ask("by hand", act={"do": "sign in", "on": task.subject})

    def _do_power_off(self, task, _step):
        self._work("Remove-Server", Node=task.subject)
        del self.site.cables[task.subject]

    def _do_install_array(self, task, _step):
        self.site.add_array(task.after, task.work.array)
        self._update_site()

    def _do_zone(self, task, _step):
        for node in task.after.nodes:
            if task.kind == "add_array" or node.name == task.subject:
                self.site.admit(node)
        self._update_site()

    def _do_present_luns(self, task, step):
        for name in _listed(step):
            volume = task.after.volume_by_name[name.casefold()]
            self._work("Add-Lun", Planned=lun(task.after, volume))

    def _do_remove_volumes(self, task, _step):
        for name in task.before.volume_by_name.keys() - task.after.volume_by_name.keys():
            self._work("Remove-Lun", Volume=name)

    def _do_remove_array(self, task, _step):
        del self.site.arrays[task.subject], self.site.cables[task.subject]
        self._update_site()
