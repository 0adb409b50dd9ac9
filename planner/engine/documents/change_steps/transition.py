"""The two states that a task's steps lead between, and helpers for writing those steps."""

from collections.abc import Iterable
from dataclasses import dataclass, replace

from planner.engine.change_plan.model import ChangePlan
from planner.engine.change_plan.work import VisitNode
from planner.engine.core.plan import VERSIONS, Plan
from planner.engine.documents.build_steps.model import EVERY_NODE, Step, as_unit, once
from planner.engine.documents.build_steps.plan_terms import is_2008r2
from planner.engine.documents.content.steps import Commands, Instruction
from planner.engine.schema import Node

RACK = "at the rack"
STORAGE_TEAM = "with the storage team"
ALL_VMS = "Get-VM -ComputerName (Get-ClusterNode).Name"
REQUIRE_DRAINED = "if ((Get-VM).State -contains 'Running') { throw 'This node runs VMs.' }"


@dataclass(frozen=True, slots=True)
class Transition:
    """The cluster before and after a task, with its guesses marked. A rollback swaps the two."""

    before: Plan
    after: Plan
    subject: str
    overview: ChangePlan
    is_rollback: bool = False
    receives_stopped_vms: bool = False  # the task's node, once it is back in service

    def reversed(self) -> Transition:
        return replace(self, before=self.after, after=self.before, is_rollback=True)

    @property
    def old_node(self) -> Node:
        return self.before.node_by_name[self.subject.casefold()]

    @property
    def new_node(self) -> Node:
        return self.after.node_by_name[self.subject.casefold()]

    @property
    def visit(self) -> VisitNode:
        """Return the work on the task's node, in the direction of this transition."""
        return VisitNode(self.old_node, self.new_node, self.before, self.after)

    @property
    def peer(self) -> Node:
        """Return a node to work from, which is the task's own only if there is no other."""
        nodes = self.before.nodes or self.after.nodes
        others = [node for node in nodes if node.name != self.subject] or nodes
        # A cluster with mixed versions must be managed from the newer one.
        return max(others, key=lambda node: VERSIONS.index(self.before.version_of(node)))


def on(
    nodes: Node | Iterable[Node],
    title: str,
    *how: Instruction,
    key: str,
    expected: str,
    verify: str = "",
) -> Step:
    """Return a step that is done on one node, or on each of several."""
    return placed(once(title, key=key, how=how, expected=expected, verify=verify), nodes)


def placed(step: Step, nodes: Node | Iterable[Node]) -> Step:
    if isinstance(nodes, Node):
        return replace(step, where=EVERY_NODE, nodes=(str(nodes.name),), is_done_once=True)
    names = tuple(str(node.name) for node in nodes)
    return replace(step, where=EVERY_NODE, nodes=names, is_done_once=False)


def when_drained(plan: Plan, *lines: str, lead: str = "") -> Commands:
    """Return commands that refuse to run on a node with running VMs, where Windows can tell."""
    return as_unit("" if is_2008r2(plan) else REQUIRE_DRAINED, *lines, lead=lead)


def only_node(plan: Plan, node: Node) -> Plan:
    """Return the plan with a single node, so that the build steps cover just that one."""
    return replace(plan, nodes=(node,))
