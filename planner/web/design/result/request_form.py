"""Asks what a client wants for a running cluster, besides the recommended changes."""

from collections.abc import Sequence
from typing import NamedTuple

from django import forms
from django.http import QueryDict

from planner.engine.core.plan import VERSIONS, Plan, at_least
from planner.engine.core.text.formatting import and_list
from planner.engine.core.text.labels import version_name
from planner.engine.designer.changes import planned_changes
from planner.engine.designer.changes.change_request import REPLACEABLE, ChangeRequest
from planner.engine.recommendation import RecommendedChange


class Wish(NamedTuple):
    """A checkbox, which is disabled if it has an ``obstacle``."""

    name: str
    value: str
    label: str
    is_selected: bool
    obstacle: str


class RequestForm(forms.Form):
    """The choices, without those that one of the ``selected`` recommendations already makes."""

    replace = forms.MultipleChoiceField(
        choices=[(kind, kind) for kind in REPLACEABLE], required=False
    )
    windows_server = forms.ChoiceField(
        choices=[(version, version) for version in VERSIONS], required=False
    )
    add_nodes = forms.IntegerField(min_value=0, required=False)

    def __init__(
        self, plan: Plan, data: QueryDict, selected: Sequence[RecommendedChange] = ()
    ) -> None:
        super().__init__(data)
        self.plan = planned_changes.begin_change(plan)
        self.recommends_node = any(change.key == "nodes" for change in selected)
        self.recommended = ChangeRequest()
        for change in selected:
            self.recommended = self.recommended.including(change.request)

    @property
    def request(self) -> ChangeRequest:
        if not self.is_valid():
            return ChangeRequest()
        return ChangeRequest(
            frozenset(self.cleaned_data["replace"]),
            self.cleaned_data["windows_server"] or None,
            self.cleaned_data["add_nodes"] or 0,
        )

    @property
    def wishes(self) -> list[Wish]:
        plan, request = self.plan, self.request
        storage = "A new file server" if plan.storage.type == "smb" else "A new array"
        covered = self.recommended.replace
        switches = "New switches"
        if self.recommended.kept_switches:
            covered -= {"switches"}
            switches = f"Also replace {and_list(sorted(self.recommended.kept_switches))}"
        replacements = (
            ("servers", "Replace the servers", planned_changes.servers_obstacle),
            ("array", storage, planned_changes.array_obstacle),
            ("switches", switches, planned_changes.switches_obstacle),
        )
        wishes = [
            Wish("replace", kind, label, kind in request.replace, obstacle(plan))
            for kind, label, obstacle in replacements
            if kind not in covered
        ]
        if not self.recommends_node:
            is_single = planned_changes.nodes_to_add(plan) == 1
            label = "Add a node" if is_single else "Add a node in each room"
            obstacle = planned_changes.node_obstacle(plan)
            wishes.append(Wish("add_nodes", "1", label, bool(request.add_nodes), obstacle))
        return wishes

    @property
    def version_obstacle(self) -> str:
        is_newest = self.plan.oldest_version == VERSIONS[-1]
        return planned_changes.upgrade_obstacle(self.plan) if is_newest else ""

    @property
    def versions(self) -> list[tuple[str, str]]:
        """Return the versions to select from. The first follows from the other choices."""
        today = self.plan.node_versions[-1]
        if "servers" in self.request.replace:
            usual, reason = VERSIONS[-1], "for new servers"
        elif self.recommended.version:
            usual, reason = self.recommended.version, "recommended"
        else:
            usual, reason = self.plan.oldest_version, "as today"
        choices = [("", f"{version_name(usual)} ({reason})")]
        for version in reversed(VERSIONS):
            if at_least(version, today):
                choices.append((version, version_name(version)))
        return choices
