"""Groups identical plan changes into lines of text that list every affected object."""

from collections.abc import Hashable, Iterable, Iterator
from dataclasses import dataclass, field
from typing import Any

from planner.engine.comparison.changes import ORDER, Change
from planner.engine.core import sections
from planner.engine.core.grouping import by_key
from planner.engine.core.plan import Plan
from planner.engine.core.structure import field_annotations, list_fields, member_name
from planner.engine.core.text.formatting import labelled_value, labelled_values, value_text
from planner.engine.core.text.labels import label, lower_first
from planner.engine.core.text.name_ranges import abbreviate_names
from planner.engine.core.text.subject_labels import subject_label
from planner.engine.importers.vms.inventory import PLAIN_LIST
from planner.engine.rules import RULES
from planner.engine.schema import (
    AcceptedFinding,
    Assumption,
    ClosedDates,
    ClusterAddress,
    DomainController,
    Drive,
    FixedWave,
    Interface,
    Observation,
    OwnStep,
    OwnTask,
    OwnWork,
    StartedTurn,
    StepNote,
    TaskEdit,
    VmSource,
)

MAX_NAMES = 8
KINDS: dict[type, str] = {
    AcceptedFinding: "accepted finding",
    Assumption: "assumed value",
    ClosedDates: "closed period",
    ClusterAddress: "cluster IP address",
    DomainController: "domain controller",
    Drive: "drive group",
    FixedWave: "fixed wave",
    Interface: "host IP address",
    Observation: "fault",
    OwnWork: "task",
    StartedTurn: "started task",
    StepNote: "step note",
    TaskEdit: "task edit",
}
NAMED_BY: dict[type, tuple[str, ...]] = {
    AcceptedFinding: ("rule", "subject"),
    Assumption: ("field",),
    ClusterAddress: ("network",),
    Interface: ("network", "via"),
    Observation: ("kind", "subject"),
    OwnStep: ("name", "title", "after"),
    OwnTask: ("name", "title", "after"),
    StepNote: ("name", "title"),
    TaskEdit: ("name", "title"),
}


@dataclass(slots=True)
class ChangeLine:
    """One change to a plan, made to one or more objects. Its text is generated on access.

    If NIC1 gets the same new speed on HV01 and HV02, ``change`` is the first of the two changes,
    ``tops`` is ["HV01", "HV02"], and NIC1 is an "inner" name.
    """

    section: str
    change: Change
    tops: list[str] = field(default_factory=list)  # names of the outermost list items

    @property
    def count(self) -> int:
        return len(self.tops)

    @property
    def what(self) -> str:
        """Return the label of the changed field, or the type of the added or removed object."""
        change = self.change
        if change.field == ORDER:
            return "Order"
        if self.is_rename:
            return f"{item_label(change.part)} renamed"
        if change.field:
            return label(change.part.__name__, change.field)
        return item_label(change.part)

    @property
    def is_rename(self) -> bool:
        return self.change.field == "name" and bool(self.change.location.items)

    @property
    def is_bookkeeping(self) -> bool:
        """Return whether the change only records which of the plan's values are assumed."""
        return self.change.part is Assumption

    @property
    def is_item(self) -> bool:
        """Return whether the change adds or removes whole objects instead of editing a value."""
        return not self.change.field

    @property
    def where(self) -> str:
        """Return up to ``MAX_NAMES`` names of the changed objects, as one string.

        The result is "" for a change to the plan as a whole and for a renamed top-level item, such
        as a node.
        """
        return self.names(MAX_NAMES)

    @property
    def everywhere(self) -> str:
        """Return the names of all changed objects, or "" if ``where`` already shows them all."""
        names = self.names(self.count)
        return "" if names == self.where else names

    def names(self, max_names: int) -> str:
        """Return up to ``max_names`` names of the changed objects and a count of the rest."""
        if not self.tops:
            return self._section_label
        outer_names = short_names(self.tops, max_names)
        inner_names = self._inner_names
        if not self.is_rename:
            return " / ".join((outer_names, *inner_names))
        # The old and new values already name a renamed item, so only its parents are listed.
        return " / ".join((outer_names, *inner_names[:-1])) if inner_names else ""

    @property
    def places(self) -> tuple[str, ...]:
        """Return the name of each changed object as a separate string."""
        if not self.tops:
            return (self._section_label,)
        return tuple(" / ".join((top, *self._inner_names)) for top in self.tops)

    @property
    def _inner_names(self) -> list[str]:
        return [item_name(item) for item in self.change.location.items[1:]]

    @property
    def _section_label(self) -> str:
        """Return the label of the plan section that was changed, such as ``Host baseline``.

        This is used for changes outside of lists such as the nodes. The result is "" for the plan
        itself.
        """
        keys = self.change.location.keys
        return label(Plan.__name__, keys[0]) if keys else ""

    @property
    def before(self) -> str | None:
        """Return the old value as text, or None if the object was added."""
        return self._text(self.change.before)

    @property
    def after(self) -> str | None:
        """Return the new value as text, or None if the object was removed."""
        return self._text(self.change.after)

    def _text(self, value: Any) -> str | None:
        change = self.change
        if change.field == ORDER and change.part is OwnWork:
            return ", ".join(value) or "As suggested"
        if change.field == ORDER:
            return short_names([item_name(item) for item in value])
        if isinstance(value, VmSource):
            is_update = change.before is not None and value is change.after
            return f"{'Updated from' if is_update else 'From'} {_inventory_name(value)}"
        if change.field:
            return value_text(change.part, change.field, value)
        return None if value is None else _summary(value)


def change_lines(changes: Iterable[Change]) -> list[ChangeLine]:
    """Group identical changes into lines, sorted by plan section."""
    lines: dict[Hashable, ChangeLine] = {}
    for change in changes:
        section = section_of_change(change)
        key = (section, *_grouping_key(change))
        line = lines.get(key)
        if line is None:
            line = lines[key] = ChangeLine(section, change)
        if change.location.items:
            line.tops.append(item_name(change.location.items[0]))
    order = list(sections.TOP_KEYS)
    return sorted(lines.values(), key=lambda line: order.index(line.section))


def lines_by_section(lines: Iterable[ChangeLine]) -> dict[str, list[ChangeLine]]:
    return by_key((sections.TITLES[line.section], line) for line in lines)


def section_of_change(change: Change) -> str:
    return sections.section_of((*change.location.keys, change.field))


def _grouping_key(change: Change) -> Iterator[Hashable]:
    """Yield the parts of the key that groups identical changes onto one line.

    The key leaves out the top-level list item, such as the node or VM, so that the same change to
    different items has the same key.
    """
    yield change.location.keys
    yield change.part
    yield change.field
    yield tuple(map(item_name, change.location.items[1:]))
    for value in (change.before, change.after):
        if isinstance(value, VmSource):
            yield value.inventory or ""
        else:
            yield value if change.field else _item_signature(value)


def _inventory_name(source: VmSource) -> str:
    return (source.inventory or PLAIN_LIST).replace(PLAIN_LIST, PLAIN_LIST.lower())


def _item_signature(item: Any) -> Hashable:
    """Return a hashable summary of an added or removed item's values, without its name.

    Nested lists are represented by the names of their members.
    """
    if item is None:
        return None
    kind: type = type(item)
    key_fields = NAMED_BY.get(kind, ("name",))
    lists = list_fields(kind)
    signature = []
    for name in field_annotations(kind):
        if name in lists:
            signature.append(tuple(map(item_name, getattr(item, name))))
        elif name not in key_fields and not isinstance(getattr(item, name), VmSource):
            signature.append(getattr(item, name))
    return tuple(signature)


def item_name(item: Any) -> str:
    if isinstance(item, AcceptedFinding):
        rule = RULES.get(item.rule)
        place = subject_label(item.subject) if item.subject else "the plan"
        return f"{rule.title if rule else item.rule} ({place})"
    if isinstance(item, Observation):
        return f"{value_text(Observation, 'kind', item.kind)} ({subject_label(item.subject)})"
    if isinstance(item, Assumption):
        return item.field
    if isinstance(item, Interface):
        return f"{item.network} on {item.via}"
    if isinstance(item, OwnStep | OwnTask | StepNote | TaskEdit):
        return item.title or item.name
    return member_name(item)


def item_label(part: type) -> str:
    """Return the capitalized label for a type of plan object, such as ``Node``."""
    kind = KINDS.get(part)
    return kind[:1].upper() + kind[1:] if kind else label(part.__name__, "name")


def item_kind(part: type, count: int = 1) -> str:
    """Return the mid-sentence noun for a type of plan object: ``node`` or ``switches``.

    The noun is plural unless ``count`` is 1.
    """
    singular = KINDS.get(part) or lower_first(label(part.__name__, "name"))
    if count == 1:
        return singular
    return f"{singular}es" if singular.endswith(("ch", "s")) else f"{singular}s"


def short_names(names: Iterable[str], max_names: int = MAX_NAMES) -> str:
    """Join names into ranges, listing at most ``max_names`` and counting the rest."""
    return abbreviate_names(names, max_names)


def _summary(item: Any) -> str:
    """Return a one-line summary of an item's values and nested lists, without its name."""
    kind: type = type(item)
    key_fields = NAMED_BY.get(kind, ("name",))
    texts = [
        f"{value.label} {value.text}"
        for _, value in labelled_values(item, omit=key_fields)
        if value.decided
    ]
    lists = [labelled_value(item, name) for name in list_fields(kind)]
    texts += [f"{value.label}: {value.text}" for value in lists if value.decided]
    return "; ".join(texts) or "no values set"
