"""Says in one line which assumed values followed from an edit."""

from collections.abc import Callable, Iterator
from typing import Any, NamedTuple

from planner.engine.core.editing.assumptions import assumed_fields, is_assumed
from planner.engine.core.editing.rename_detection import moved_paths
from planner.engine.core.editing.value_changes import ValueChange, changes_at
from planner.engine.core.grouping import common
from planner.engine.core.paths import names_in, values_at
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import (
    and_list,
    choice,
    gib,
    join_names,
    number,
    storage_size,
)
from planner.engine.designer.changes.running_cluster import OWNED_FIELDS
from planner.engine.designer.node_copies import has_usual_count


class Figure(NamedTuple):
    """A value whose change is quoted, as in "memory per node went from 256 to 384 GiB"."""

    subject: str
    format_old: Callable[[Any], str]
    format_new: Callable[[Any], str]


def _edition_name(edition: str) -> str:
    return choice(edition, "Plan.edition")


FIGURES = {
    "nodes/*/memory_gib": Figure("memory per node", number, gib),
    "nodes/*/processor/cores_per_socket": Figure("cores per socket", number, number),
    "storage/arrays/*/usable_gib": Figure("usable capacity", storage_size, storage_size),
    "nodes/*/drives/*/count": Figure("drives per node", number, number),
    "edition": Figure("the edition", _edition_name, _edition_name),
}
NODE_SIZES = {
    "nodes/*/memory_gib": "memory",
    "nodes/*/processor/cores_per_socket": "cores per socket",
}
# What to call the other values. The first row that names a step of the value's pattern applies.
SUBJECTS = {
    "IP addresses": {"address", "gateway"},
    "cables": {"switch", "switch_port", "direct_cable"},
    "port assignments": {"interfaces", "team", "teams", "virtual_switches"},
    "routes between the rooms": {"site_links"},
    "VM placement": {"more_volumes", "disks"},
    "VM settings": {"vms"},
    "volumes": {"volumes"},
    "live migration settings": {"live_migration"},
    "networks": {"networks"},
    "switches": {"switches"},
    "storage": {"storage", "drives", "hbas"},
    "NICs": {"nics"},
    "IQNs": {"iscsi_initiator"},
    "nodes": {"nodes"},
    "witness": {"witness"},
    "cluster settings": {"cluster", "directory", "host", "quorum", "operations", "installation"},
}


def describe_followed(before: Plan, after: Plan) -> str:
    """Return sentences on the assumed values that changed, or "" if there are none."""
    if not after.assumed:
        return ""
    sentences = []
    if before.nodes and len(before.nodes) != len(after.nodes) and has_usual_count(after):
        sentences.append(f"the number of nodes went from {len(before.nodes)} to {len(after.nodes)}")

    new_names = _entered_new_names(before, after)
    changed_subjects = set()
    for field in dict.fromkeys([*FIGURES, *assumed_fields(after)]):
        field_changes = _assumed_changes(before, after, field, new_names)
        subject = _subject_of(field)
        if field in FIGURES:
            figure_changes = list(field_changes)
            if sentence := _quote_figure(_figure_for(after, field, figure_changes), figure_changes):
                if field in NODE_SIZES and _entered_size(before, after, field) is not None:
                    sentence += ", so that the VMs still fit after a failure"
                sentences.append(sentence)
            elif figure_changes:
                changed_subjects.add(subject)
        # One change is enough to name a subject, and an import makes tens of thousands.
        elif subject not in changed_subjects and any(field_changes):
            changed_subjects.add(subject)

    subjects = [subject for subject in SUBJECTS if subject in changed_subjects]
    if subjects:
        verb = "also changed" if sentences else "changed"
        sentences.append(f"the {and_list(subjects)} {verb} to match")
    return " ".join(f"{sentence[0].upper()}{sentence[1:]}." for sentence in sentences)


def _figure_for(plan: Plan, field: str, field_changes: list[ValueChange]) -> Figure:
    """Name the nodes whose size has changed, unless all of them have that size now."""
    figure = FIGURES[field]
    if field not in NODE_SIZES or len(set(values_at(plan, field).values())) < 2:
        return figure
    names = join_names([change.names[1] for change in field_changes])
    return figure._replace(subject=f"the {NODE_SIZES[field]} of {names}")


def _entered_size(before: Plan, after: Plan, field: str) -> float | None:
    """Return the size that an edit entered for some nodes, if the others grew to another one."""
    changes = list(changes_at(before, after, field))
    entered = (change for change in changes if not is_assumed(after, *change.names))
    size: float | None = common(change.new for change in entered if change.old is not None)
    has_grown = any(
        change.old and change.new and change.new > change.old
        for change in changes
        if is_assumed(after, *change.names)
    )
    return size if has_grown and set(values_at(after, field).values()) != {size} else None


def sizes_made_up_for(before: Plan, after: Plan) -> dict[str, float]:
    """Return the entered sizes by pattern, if other nodes were resized to make up for them."""
    sizes = {}
    for field in NODE_SIZES:
        size = _entered_size(before, after, field)
        if size is not None and any(_assumed_changes(before, after, field, set())):
            sizes[field] = size
    return sizes


def _quote_figure(figure: Figure, field_changes: list[ValueChange]) -> str | None:
    """Quote the old and the new value, provided that all items changed in the same way."""
    values = common((change.old, change.new) for change in field_changes if change.old is not None)
    if values is None:
        return None
    old, new = values
    return f"{figure.subject} went from {figure.format_old(old)} to {figure.format_new(new)}"


def _assumed_changes(
    before: Plan, after: Plan, field: str, new_names: set[str]
) -> Iterator[ValueChange]:
    """Yield a field's new assumed values, except those of a renamed item or a copied node."""
    if field in OWNED_FIELDS:
        return
    for change in changes_at(before, after, field):
        if change.new is None or not is_assumed(after, *change.names):
            continue
        new_values = change.new if isinstance(change.new, tuple) else (change.new,)
        follows_rename = not new_names.isdisjoint((*change.names, *new_values))
        if not follows_rename and not _is_copied_to_new_node(change, before):
            yield change


def _entered_new_names(before: Plan, after: Plan) -> set[str]:
    """Return the new names of the items that a person renamed."""
    new_paths = map(names_in, moved_paths(before, after).values())
    return {names[-1] for names in new_paths if not is_assumed(after, *names, "name")}


def _is_copied_to_new_node(change: ValueChange, before: Plan) -> bool:
    match change.names:
        case ("nodes", node_name, *_, field):
            is_new_node = node_name.casefold() not in before.node_by_name
            return is_new_node and field not in ("address", "switch_port")
    return False


def _subject_of(field: str) -> str | None:
    for subject, steps in SUBJECTS.items():
        if steps.intersection(names_in(field)):
            return subject
    return None
