"""Says in one line which assumed values followed from an edit."""

from collections.abc import Callable, Iterator
from typing import Any

from planner.core.assumptions import is_assumed
from planner.core.formatting import and_list, choice, gib, number, storage_size
from planner.core.grouping import by_key, common
from planner.core.paths import names_in
from planner.core.plan import Plan
from planner.core.rename_detection import moved_paths
from planner.core.value_changes import ValueChange, changes
from planner.designer.node_copies import has_usual_count

Format = Callable[[Any], str]

# The values that are quoted, with the formats of the old and the new value.
FIGURES: dict[str, tuple[str, Format, Format]] = {
    "nodes/*/memory_gib": ("memory per node", number, gib),
    "nodes/*/processor/cores_per_socket": ("cores per socket", number, number),
    "storage/arrays/*/usable_gib": ("usable capacity", storage_size, storage_size),
    "nodes/*/drives/*/count": ("drives per node", number, number),
    "edition": (
        "the edition",
        lambda edition: choice(edition, "Plan.edition"),
        lambda edition: choice(edition, "Plan.edition"),
    ),
}
# What to call the other values, by the first of these words that their field has.
SUBJECTS = {
    "IP addresses": "address gateway",
    "cables": "switch switch_port direct_cable",
    "port assignments": "interfaces team teams virtual_switches",
    "VM placement": "more_volumes disks",
    "VM settings": "vms",
    "volumes": "volumes",
    "live migration settings": "live_migration",
    "networks": "networks",
    "switches": "switches",
    "storage": "storage drives hbas",
    "NICs": "nics",
    "IQNs": "iscsi_initiator",
    "nodes": "nodes",
    "witness": "witness",
    "cluster settings": "cluster directory host quorum operations installation",
}


def describe_followed(before: Plan, after: Plan) -> str:
    """Return sentences on the assumed values that changed, or "" if there are none."""
    if not after.assumed:
        return ""
    followed = by_key((change.field, change) for change in _followed(before, after))
    sentences = []
    if before.nodes and len(before.nodes) != len(after.nodes) and has_usual_count(after):
        sentences.append(f"the number of nodes went from {len(before.nodes)} to {len(after.nodes)}")
    for field, (subject, old_text, new_text) in FIGURES.items():
        values = common(
            (change.old, change.new) for change in followed.get(field, ()) if change.old is not None
        )
        if values:
            del followed[field]
            sentences.append(f"{subject} went from {old_text(values[0])} to {new_text(values[1])}")
    changed_subjects = set(map(_subject, followed))
    if subjects := [name for name in SUBJECTS if name in changed_subjects]:
        sentences.append(f"the {and_list(subjects)} {'also ' * bool(sentences)}changed to match")
    return " ".join(f"{sentence[0].upper()}{sentence[1:]}." for sentence in sentences)


def _followed(before: Plan, after: Plan) -> Iterator[ValueChange]:
    """Yield the new assumed values, except those of a renamed item or a copied node."""
    renamed = {tuple(names_in(path)) for path in moved_paths(before, after).values()}
    renamed = {part_names for part_names in renamed if not is_assumed(after, *part_names, "name")}
    names = {part_names[-1] for part_names in renamed}
    for change in changes(before, after):
        if change.new is None or not is_assumed(after, *change.names):
            continue
        mentioned = (
            *change.names,
            *(change.new if isinstance(change.new, tuple) else (change.new,)),
        )
        is_copy = (
            change.names[0] == "nodes" and change.names[1].casefold() not in before.node_by_name
        )
        if names.isdisjoint(mentioned) and (
            not is_copy or change.names[-1] in ("address", "switch_port")
        ):
            yield change


def _subject(field: str) -> str | None:
    words = set(field.split("/"))
    return next((name for name, keys in SUBJECTS.items() if words & set(keys.split())), None)
