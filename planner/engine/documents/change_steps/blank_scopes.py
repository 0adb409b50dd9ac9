"""Tells the blanks that have one answer in a whole change from those that must be asked each time.

A blank's label is its identity. One such as ``<VLAN of LAN>`` names its owner, so it has one
answer. One such as ``<name>`` or ``<IPAddress>`` can stand for something else in every command.
"""

import re
from dataclasses import replace

from planner.engine.change_plan.model import ChangePlan, Task
from planner.engine.documents.build_steps.guesses import guess
from planner.engine.documents.build_steps.migration.waves import attached_disks
from planner.engine.documents.build_steps.model import Step
from planner.engine.documents.change_steps.blanks import LABELS, existing_virtual_nic, shown
from planner.engine.documents.change_steps.draining import STOPPED_VMS
from planner.engine.documents.content.steps import QUOTED_OR_BLANK, Commands

CLUSTER_WIDE = {
    *LABELS.values(),
    "test VM",
    "certificate share",
    "migration share",
    "DNS servers",
    "default VM folder on the new cluster",
}
PER_TASK = (STOPPED_VMS.text, attached_disks.FOLDER)
WITH_OWNER = re.compile(r"<(?:.+ of .+|.+ in task \d+|.*DNS server \d+)>")
OF_NODE = re.compile(r"<(?P<subject>.+) o[fn] (?P<node>.+)>")


class BlankScopes:
    def __init__(self, change: ChangePlan) -> None:
        states = [state for task in change.tasks for state in (task.before, task.after)]
        self.nodes = {node.name for state in states for node in state.nodes}
        # Each node can have its own name for the same adapter.
        adapters = {nic.name for state in states for node in state.nodes for nic in node.nics}
        adapters |= {team.name for state in states for team in state.teams}
        networks = {network for state in states for network in state.networks}
        self._local = {shown(guess(name, f"name of {name}")) for name in adapters}
        self._local |= {shown(existing_virtual_nic(network)) for network in networks}

    def has_one_answer(self, value: str) -> bool:
        if not value.startswith("<") or value in self._local:
            return False
        node, _ = self.owner(value)
        return bool(node or WITH_OWNER.fullmatch(value)) or value[1:-1] in CLUSTER_WIDE

    def owner(self, value: str) -> tuple[str, str]:
        """Return the node that a blank belongs to and what it asks for, or two empty strings."""
        match = OF_NODE.fullmatch(value)
        if match and match["node"] in self.nodes:
            return match["node"], match["subject"]
        return "", ""

    def qualified(self, step: Step, task: Task) -> Step:
        """Add the node or the task to those of a step's blanks whose answers depend on it."""

        def qualify(match: re.Match[str]) -> str:
            text = match[0]
            if text in PER_TASK:
                return f"{text[:-1]} in task {task.number}>"
            if text in self._local and len(step.nodes) == 1:
                return shown(guess(text, f"{text[1:-1]} on {step.nodes[0]}"))
            return text

        body = list(step.body)
        for index, part in enumerate(body):
            if isinstance(part, Commands) and not part.is_verbatim:
                lines = tuple(QUOTED_OR_BLANK.sub(qualify, line) for line in part.lines)
                body[index] = replace(part, lines=lines)
        return replace(step, body=tuple(body))
