"""Combines what a client wants for a running cluster into one change."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from typing import cast

from planner.engine.analysis.network_layout.proposed_addresses import without_new_conflicts
from planner.engine.analysis.new_cluster import array_port_clashes, is_new_cluster, kept_arrays
from planner.engine.core.faults import ArgumentError, check_choice
from planner.engine.core.plan import VERSIONS, Plan
from planner.engine.core.text.formatting import and_list, pluralize
from planner.engine.core.text.labels import version_name
from planner.engine.designer.changes import planned_changes
from planner.engine.designer.changes.new_servers import with_usual_node_count
from planner.engine.designer.changes.planned_changes import ChangeError
from planner.engine.schema.fields import Version

REPLACEABLE = ("servers", "array", "switches")


@dataclass(frozen=True)
class ChangeRequest:
    """The hardware to ``replace``, from ``REPLACEABLE``, and the other wishes of a client.

    ``kept_switches`` names the exceptions if the switches are replaced. A request that
    ``is_planned`` repeats an existing change, whose number of nodes is neither lowered nor refused.
    """

    replace: frozenset[str] = frozenset()
    windows_server: Version | None = None
    add_nodes: int = 0
    kept_switches: frozenset[str] = frozenset()
    is_planned: bool = False

    def __bool__(self) -> bool:
        return bool(self.replace or self.windows_server or self.add_nodes)

    def including(self, other: ChangeRequest) -> ChangeRequest:
        """Return both requests as one. Where they differ in the version, this one wins."""
        kept = [request.kept_switches for request in (self, other) if "switches" in request.replace]
        return ChangeRequest(
            self.replace | other.replace,
            self.version or other.version,
            max(self.add_nodes, other.add_nodes),
            frozenset.intersection(*kept) if kept else frozenset(),
            self.is_planned or other.is_planned,
        )

    @property
    def version(self) -> Version | None:
        """Return the version to end on, or None if it stays. New servers get the newest."""
        return self.windows_server or (VERSIONS[-1] if "servers" in self.replace else None)

    @property
    def phrases(self) -> list[str]:
        """Describe the request, as in "replace the servers" and "add 1 node"."""
        phrases = []
        nouns = {kind: f"the {kind}" for kind in REPLACEABLE}
        if self.kept_switches:
            nouns["switches"] = "some of the switches"
        if hardware := [noun for kind, noun in nouns.items() if kind in self.replace]:
            phrases.append(f"replace {and_list(hardware)}")
        if self.add_nodes:
            phrases.append(f"add {pluralize(self.add_nodes, 'node')}")
        if self.version:
            phrases.append(f"use {version_name(self.version)}")
        return phrases


def read_request(
    replace: str | Iterable[str], windows_server: str | int | None, add_nodes: int
) -> ChangeRequest:
    """Return the request in a script's arguments, or raise ``ArgumentError``."""
    texts = replace if isinstance(replace, Iterable) and not isinstance(replace, str) else [replace]
    kinds = [kind.strip().lower() for text in texts for kind in str(text).split(",") if kind]
    for kind in kinds:
        check_choice("replace", kind, REPLACEABLE)
    version = None
    if windows_server is not None:
        version = str(windows_server).lower().replace(" ", "")
        check_choice("windows_server", version, VERSIONS)
    if not isinstance(add_nodes, int) or add_nodes < 0:
        raise ArgumentError("add_nodes", "Use a whole number of 0 or more.")
    return ChangeRequest(frozenset(kinds), cast("Version | None", version), add_nodes)


def apply_request(plan: Plan, request: ChangeRequest, others: Sequence[Plan] = ()) -> Plan:
    """Return the change that fulfills a request, or raise ``ChangeError`` with a way forward.

    The servers follow the switches and the array, because their ports depend on both. ``others``
    are the project's other clusters.
    """
    start = change = planned_changes.begin_change(plan)
    has_new_servers = "servers" in request.replace
    if request.version and has_new_servers:
        change = planned_changes.with_version(change, request.version)
    elif request.version and change.node_versions != (request.version,):
        change = planned_changes.upgrade_windows(change, request.version)
    if "switches" in request.replace:
        change = planned_changes.replace_switches(change, request.kept_switches)
    if "array" in request.replace:
        change = planned_changes.replace_array(change)
    if has_new_servers:
        if not (request.add_nodes or request.is_planned):
            change = with_usual_node_count(change)
        change = planned_changes.replace_servers(
            change, others=others, checks_ports=not request.is_planned
        )
        if "switches" in request.replace and not request.is_planned:
            change = planned_changes.with_usual_ports(change)
    if request.add_nodes:
        change = planned_changes.add_nodes(change, request.add_nodes)
    if not request.is_planned and is_new_cluster(change) and any(array_port_clashes(change)):
        raise ChangeError(
            f"The new servers form a cluster of their own, and {kept_arrays(change)[0].name} has "
            "too few ports for the cables of both clusters. Replace the array too."
        )
    return without_new_conflicts(start, change, others)
