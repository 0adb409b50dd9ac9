"""Finds the failed and affected components, for the cluster drawing and the memory diagram."""

from functools import cached_property
from typing import Literal

from planner.engine.analysis.connections.storage_paths import stack_of
from planner.engine.analysis.failures import FailureResult
from planner.engine.analysis.failures.components import components_text
from planner.engine.analysis.failures.failed_components import FailedComponents
from planner.engine.analysis.failures.reachability import Reachability, lost_ports_by_node
from planner.engine.core.plan import Plan
from planner.engine.schema import Node

State = Literal["", "lost", "hit"]


class FailureOverlay:
    """The state of each component in a diagram after a failure.

    A state is "lost" for a failed component, "hit" for an affected one, and "" for one that works.
    Without a failure, every component works. Names are looked up ignoring case.
    """

    def __init__(self, plan: Plan, loss: FailureResult | None) -> None:
        self._plan = plan
        self.loss = loss
        self._broken = loss.broken if loss else FailedComponents()
        self._up = frozenset(map(str.casefold, loss.nodes_up)) if loss else frozenset()
        self._volumes = frozenset(map(str.casefold, loss.volumes_lost)) if loss else frozenset()

    def __bool__(self) -> bool:
        """Return whether there is a failure to show."""
        return self.loss is not None

    def title(self, title: str) -> str:
        return (
            f"{title} after the failure of {components_text(self.loss.parts)}"
            if self.loss
            else title
        )

    def describe(self, description: str) -> str:
        """Return a diagram's description, preceded by an explanation of the failure if any."""
        return f"{self.loss.why} {description}" if self.loss else description

    def node(self, name: str) -> State:
        """Return "lost" if the node failed, "hit" if it cannot keep running, or else ""."""
        if self.loss is None:
            return ""
        if name.casefold() in self._broken.nodes:
            return "lost"
        return "" if name.casefold() in self._up and self.loss.keeps_quorum else "hit"

    def switch(self, name: str | None) -> State:
        """Return "lost" if the switch or its stack failed, or else ""."""
        failed_stacks = self._broken.switches
        if not name or not failed_stacks:
            return ""
        return "lost" if stack_of(self._plan, name) in failed_stacks else ""

    def array(self, name: str) -> State:
        """Return "lost" if the whole array failed, "hit" if no node can reach it, or else ""."""
        if name.casefold() in self._broken.arrays:
            return "lost"
        if self.loss is None or not self._plan.nodes:
            return ""
        return "" if any(self._can_reach(node, name) for node in self._plan.nodes) else "hit"

    def controller(self, array: str, controller: str | None) -> State:
        """Return "lost" if the storage controller failed, or else the state of its array."""
        key = (array.casefold(), (controller or "").casefold())
        return "lost" if key in self._broken.controllers else self.array(array)

    def volume(self, name: str) -> State:
        """Return "hit" if no node can reach the volume anymore, or else ""."""
        return "hit" if name.casefold() in self._volumes else ""

    @property
    def witness(self) -> State:
        """Return "lost" if the quorum witness or its site failed, or else ""."""
        return "lost" if self._broken.witness else ""

    def _can_reach(self, node: Node, array: str) -> bool:
        """Return whether a node still has a storage path to an array."""
        name = node.name.casefold()
        if name in self._broken.nodes:
            return False
        reach = self._reachability.view(node, self._lost_ports.get(name, frozenset()))
        return bool(reach.path_counts.get(("array", array.casefold())))

    @cached_property
    def _lost_ports(self) -> dict[str, frozenset[tuple[str, str]]]:
        return lost_ports_by_node(self._broken)

    @cached_property
    def _reachability(self) -> Reachability:
        return Reachability(self._plan, self._broken)
