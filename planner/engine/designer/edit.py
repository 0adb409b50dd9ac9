"""Describes an edit to the designer's stages, and decides which values they may change.

A value is *empty*, *assumed* (the designer wrote it, and ``Plan.assumed`` lists it) or else
*entered* (typed, imported or confirmed). A stage must ask the ``Edit`` before it changes one:

================  =============================  ==================================================
Question          About                          The answer is yes if
================  =============================  ==================================================
``designs``       a subject, such as "storage"   it has an assumed value or was requested, or this
                                                 is the first design. Other subjects are handmade.
``may_write``     an entered value               the edit ``overrides_entered`` values.
                  an assumed value               it is not the memory, cores, drives or capacity of
                                                 hardware that the client already owned.
                  an empty value                 this is the first design, an answer requested it,
                                                 the user has just cleared an entered value there,
                                                 or its item is new and the same field is assumed
                                                 in another item.
                  a value of a stage's new item  always.
``may_replace``   an item, such as a volume      none of its values is entered.
``is_entered``    a value                        it is entered, and not overridden. Stages use this
                                                 to leave alone what depends on the value.
================  =============================  ==================================================

The answers describe the plan as the user left it (``Edit.after``), whatever earlier stages have
done since. Most stages simply call ``suggest``, which asks ``may_write`` for them. With
``fill_empty``, it also writes the empty values that the edit has made necessary.

In a planned change, whatever the baseline has ``is_installed``. Its values count as entered, even
those that are only assumed, and its empty values stay empty. If an edit ``keeps_hardware``, the
``AGREED_FIELDS`` that it has not touched count as entered too.

An entered value changes in only these cases:

- The user chose the storage type in the wizard, or applied a recommended change. These edits can
  set ``overrides_entered``, which lets the few stages that they run change any value that is set.
- The edit ``is_from_wizard``, and needs a new network layout or other cables. Later stages then
  refill the entered cables and addresses that went with the old layout. A layout is built as a
  draft, and any other edit discards a draft that loses entered values (``keeps_entered_values``).
- A change brings another version of Windows Server, in which the value is obsolete.
- The value is a vendor's answer about an array that is now different (``vendor_answers.py``).
- The value referred to an item that is gone, such as a cable's port on a removed switch.
"""

from __future__ import annotations

from collections.abc import Callable, Mapping
from dataclasses import KW_ONLY, dataclass, field, replace
from functools import cached_property, lru_cache
from typing import Any, TypeVar

from planner.engine.core.editing.assumptions import assumed_fields, is_assumed
from planner.engine.core.editing.plan_edit import PlanEdit
from planner.engine.core.editing.value_changes import changes, differs
from planner.engine.core.paths import (
    Names,
    PartIndex,
    check_pattern,
    map_parts,
    names_in,
    path,
    pattern_of,
)
from planner.engine.core.plan import Plan
from planner.engine.core.running.baseline import DEVICE_LISTS, existing_device, renamed_baseline
from planner.engine.core.running.kept_hosts import kept_node_names
from planner.engine.core.running.ownership import is_owned
from planner.engine.core.running.purchase_marks import MARK_FIELDS
from planner.engine.core.structure import UNSET
from planner.engine.schema import Drive

Values = Mapping[str, Any]  # by field name
Part = TypeVar("Part", bound=Any)

WHOLE_PLAN = ""  # the pattern of the plan itself
HARDWARE_BY_SIZE_FIELD = {
    "nodes/*/memory_gib": "nodes/*",
    "nodes/*/processor/cores_per_socket": "nodes/*",
    "nodes/*/drives/*/count": "nodes/*",
    "nodes/*/drives/*/size_gib": "nodes/*",
    "storage/arrays/*/usable_gib": "storage/arrays/*",
}

# What is ordered or built once people rely on a design
AGREED_FIELDS = frozenset(
    {
        *HARDWARE_BY_SIZE_FIELD,
        "edition",
        "nodes/*/tpm",
        "nodes/*/nics/*/speed_gbps",
        "nodes/*/nics/*/rdma",
        "site_links/*/bandwidth_mbps",
        "storage/volumes/*/size_gib",
        "storage/volumes/*/resiliency",
        "vms/*/disks/*/volume",
    }
)

# Connecting new hardware can fill in these fields of installed hardware.
CABLE_FIELDS = ("switch", "switch_port", "direct_cable", "connected_to", "link_cables")


@dataclass(frozen=True)
class Edit:
    """A plan before and after a person edited it. A misspelled path raises ``PatternError``."""

    before: Plan
    after: Plan
    # The project's other clusters, whose names and addresses must not be reused
    others: tuple[Plan, ...] = ()
    _: KW_ONLY
    # The subject of the stages has no design yet, so they all run and fill in what is empty.
    is_first_design: bool = False
    # The patterns of the fields that an answer wants designed, even where they are empty
    requested_fields: frozenset[str] = frozenset()
    # The user chose to replace a whole subject, such as the storage, whoever entered its values.
    overrides_entered: bool = False
    # People rely on the design, so nothing is resized to suit the edit.
    keeps_hardware: bool = False
    # The wizard's answers that changed, by name. An edit in a grid has none.
    answers: Values = field(default_factory=dict)

    @property
    def is_from_wizard(self) -> bool:
        """Return whether the user will review any entered value that the edit replaces."""
        return bool(self.answers)

    # What the designer may change

    def designs(self, pattern: str) -> bool:
        """Return whether the designer maintains a subject, or with ``WHOLE_PLAN`` any subject."""
        _check_spelling(pattern)
        if self.is_first_design or self.overrides_entered:
            return True
        if pattern == WHOLE_PLAN:
            is_requested = bool(self.requested_fields) or "networks" in self.answers
        else:
            is_requested = pattern in self.requested_fields  # A request names a single field.
        return is_requested or pattern in self._patterns_with_assumed_values

    def may_write(self, *names: str) -> bool:
        """Return whether the designer may write the value at a path."""
        part = self._after_index[names[:-1]]
        if part is None:  # A stage has added this part.
            _check_spelling(pattern_of(Plan, names))
            return not self._is_copy_of_entered_size(names)
        if self._is_size_of_kept_host(names):
            return False
        if getattr(part, names[-1]) in UNSET:
            return self._may_fill_empty_value(names) and not self._is_unknown_today(names)
        if self.overrides_entered:
            return True
        return self._is_suggested(names) and not self._is_size_of_owned_hardware(names)

    def may_replace(self, *names: str, ignoring: tuple[str, ...] = ()) -> bool:
        """Return whether the designer may remove or replace the item at a path.

        ``ignoring`` names the fields whose values the replacement takes over.
        """
        part = _find(self._after_index, names)
        if part is None:
            return True
        if type(part) not in DEVICE_LISTS:  # A part's purchase is marked again after the edit.
            ignoring = (*ignoring, *MARK_FIELDS)
        for value in changes(None, part, names):  # Compared with nothing, every value is listed.
            if value.names[-1] not in ignoring and self.is_entered(*value.names):
                return False
        return True

    def is_entered(self, *names: str) -> bool:
        """Return whether a person entered or confirmed the value at a path."""
        if self.overrides_entered or _find(self._after_index, names) in UNSET:
            return False
        return not self._is_suggested(names)

    def is_installed(self, *names: str) -> bool:
        """Return whether the plan is a change, and the running cluster has the item at a path."""
        return self.today(*names) is not None

    def today(self, *names: str) -> Any:
        """Return what the baseline has at a path, or None for a new device or without one."""
        if not self.after.is_change:
            return None
        for device_list in DEVICE_LISTS.values():
            depth = len(device_list.names)
            if names[:depth] == device_list.names and len(names) > depth:
                device = self._after_index[names[: depth + 1]]
                if device is None or existing_device(self.after, device) is None:
                    return None
        if names[:2] == ("storage", "arrays") and "ports" in names[3:] and self._has_new_storage:
            return None
        return self._whole_change.former(*names)

    def _is_suggested(self, names: Names) -> bool:
        """Return whether a value is assumed, and is not a guess about the running cluster."""
        if not is_assumed(self.after, *names) or self._is_agreed(names):
            return False
        installed_part = self.today(*names[:-1])
        if installed_part is None:
            return True
        if names[-1] == "switch_port":  # A cable that moves leaves its port behind.
            return bool(installed_part.switch != self._after_index[(*names[:-1], "switch")])
        return False

    def _is_agreed(self, names: Names) -> bool:
        if not self.keeps_hardware or pattern_of(Plan, names) not in AGREED_FIELDS:
            return False
        if names[-1] == "resiliency" and len(self.after.nodes) != len(self.before.nodes):
            return False  # The number of nodes decides which kinds exist.
        value = self._after_index[names]
        if names[0] == "nodes" and self.before.nodes and self.is_new(*names[:2]):
            names = ("nodes", self.before.nodes[-1].name, *names[2:])  # The new node copies it.
        return bool(value == self.former(*names))

    def _is_unknown_today(self, names: Names) -> bool:
        """Return whether filling in an empty value would invent a fact about the baseline."""
        is_installed = self.after.is_change and self.is_installed(*names[:-1])
        if not is_installed or self.today(*names) not in UNSET:
            return False
        return names[-1] not in CABLE_FIELDS and not self._has_new_storage

    @cached_property
    def _whole_change(self) -> Edit:
        return Edit(renamed_baseline(self.after), self.after)

    @property
    def _has_new_storage(self) -> bool:
        return self._whole_change.before.storage.type != self.after.storage.type

    def _may_fill_empty_value(self, names: Names) -> bool:
        pattern = pattern_of(Plan, names)
        if pattern in HARDWARE_BY_SIZE_FIELD and self.is_installed(*names[:-1]):
            return False  # ``restore_installed_sizes`` fills in the size that it has today.
        if self.is_first_design or pattern in self.requested_fields or names in self.cleared_values:
            return True
        if pattern in HARDWARE_BY_SIZE_FIELD and self.before.is_existing != self.after.is_existing:
            # A cluster that turns out to be new needs the sizes that its description left open.
            return self.before.is_existing and self.designs("nodes")
        if pattern not in self._patterns_with_assumed_values:
            return False
        return self.is_new(*names[:-1])

    def _is_copy_of_entered_size(self, names: Names) -> bool:
        nodes = self.after.nodes
        if not nodes or HARDWARE_BY_SIZE_FIELD.get(pattern_of(Plan, names)) != "nodes/*":
            return False
        return all(self.is_entered("nodes", node.name, *names[2:]) for node in nodes)

    def _is_size_of_kept_host(self, names: Names) -> bool:
        """Return whether this is a kept host's size, which the designer must never guess."""
        is_size = names[0] == "nodes" and names[-1] in ("memory_gib", "cores_per_socket")
        return is_size and names[1] in kept_node_names(self.after)

    def _is_size_of_owned_hardware(self, names: Names) -> bool:
        hardware_pattern = HARDWARE_BY_SIZE_FIELD.get(pattern_of(Plan, names))
        if hardware_pattern is None:
            return False
        if self.after.is_existing:  # A change may size what it adds.
            return not self.after.is_change
        hardware = names[: len(names_in(hardware_pattern))]
        device, part = self._after_index[hardware], self._after_index[names[:-1]]
        if isinstance(part, Drive) and (self.is_new(*names[:-1]) or not is_owned(device, part)):
            return False
        return bool(device.owned and self.former(*hardware, "owned"))

    @cached_property
    def _patterns_with_assumed_values(self) -> frozenset[str]:
        """Return the fields that have assumed values, and every pattern that leads to one."""
        patterns = set()
        for assumed_field in {*assumed_fields(self.before), *assumed_fields(self.after)}:
            steps = names_in(assumed_field)
            for length in range(len(steps) + 1):
                patterns.add(path(*steps[:length]))
        return frozenset(patterns)

    # Writing values

    def suggest(
        self,
        plan: Plan,
        pattern: str,
        values: Values | Callable[[Any], Values],
        *,
        fill_empty: bool = False,
    ) -> Plan:
        """Apply ``suggest_for`` to every part at a pattern. ``values`` may depend on the part."""
        _check_spelling(pattern)

        def suggest_for_part(names: Names, part: Any) -> Any:
            part_values = values(part) if callable(values) else values
            return self.suggest_for(names, part, part_values, fill_empty=fill_empty)

        return map_parts(plan, pattern, suggest_for_part)

    def suggest_for(
        self, names: Names, part: Part, values: Values, *, fill_empty: bool = False
    ) -> Part:
        """Return a part with those ``values`` that the designer may write.

        A stage passes ``fill_empty`` when the edit makes empty fields necessary, as a change to
        iSCSI does for the initiator names.
        """
        new_values = self.writable_values(names, part, values, fill_empty=fill_empty)
        return replace(part, **new_values) if new_values else part

    def writable_values(
        self, names: Names, part: Any, values: Values, *, fill_empty: bool = False
    ) -> dict[str, Any]:
        """Return those ``values`` that ``suggest_for`` would change."""
        new_values = {}
        for field_name, value in values.items():
            current_value = getattr(part, field_name)
            if current_value == value:
                continue
            value_names = (*names, field_name)
            is_needed = (
                fill_empty and current_value in UNSET and not self._is_unknown_today(value_names)
            )
            if is_needed or self.may_write(*value_names):
                new_values[field_name] = value
        return new_values

    # Comparing with the plan before the edit

    def changed(self, plan: Plan, *patterns: str) -> bool:
        """Return whether ``plan`` differs from the one before the edit at any of the patterns."""
        for pattern in patterns:
            _check_spelling(pattern)
            if self.is_first_design or differs(self.before, plan, pattern):
                return True
        return False

    def is_new(self, *names: str) -> bool:
        """Return whether the item at a path did not exist before the edit, under any name."""
        return self.former(*names) is None

    def former(self, *names: str) -> Any:
        """Return what was at a path before the edit, following renames, or None."""
        value = _find(self._before_index, names)
        if value is not None or not self._renames.has_renames:
            return value
        former_names = []
        for depth, name in enumerate(names):
            if "interfaces" in names[:depth]:  # An interface goes by the name of its network.
                former_names.append(self._renames.former_name("networks", name))
            else:
                former_names.append(self._renames.former_name(*names[: depth + 1]))
        return self._before_index[tuple(former_names)]

    @cached_property
    def cleared_values(self) -> frozenset[Names]:
        """Return the entered values that the user cleared in order to get a suggestion.

        That is what clearing means in the wizard's tables of servers and networks, and in any
        subject that the designer maintains.
        """
        has_table_answer = "servers" in self.answers or "networks" in self.answers
        is_table_edit = has_table_answer and not self.is_first_design
        if not (self.before.assumed or is_table_edit):
            return frozenset()
        cleared_values = set()
        for change in changes(self.before, self.after, skips_added=True):
            names = change.names
            if change.new is not None or is_assumed(self.before, *names):
                continue
            if self._after_index[names[:-1]] is None:  # The whole item was removed.
                continue
            subject = names[0] if len(names) > 1 else WHOLE_PLAN
            if is_table_edit or self.designs(subject):
                cleared_values.add(names)
        return frozenset(cleared_values)

    @cached_property
    def _before_index(self) -> PartIndex:
        return PartIndex(self.before)

    @cached_property
    def _after_index(self) -> PartIndex:
        return PartIndex(self.after)

    @cached_property
    def _renames(self) -> PlanEdit:
        return PlanEdit(self.before, self.after)


def only_missing(values: Values, part: Any) -> Values:
    """Return the values for the fields that a part lacks, so that earlier assumptions stay."""
    return {name: value for name, value in values.items() if getattr(part, name) is None}


def _find(index: PartIndex, names: Names) -> Any:
    """Return what is at a path, or None, without mistaking a misspelled path for an empty one."""
    value = index[names]
    if value is None:
        _check_spelling(pattern_of(Plan, names))
    return value


@lru_cache(maxsize=1024)
def _check_spelling(pattern: str) -> None:
    check_pattern(Plan, pattern)
