"""Builds the row titles of the failure matrix, such as ``Node HV01 or HV02``.

A row covers several similar failures of one or two components each. The components that can take
the first or the second place in them are the alternatives, which a title joins with "or".
"""

from collections.abc import Collection, Sequence
from itertools import product
from typing import NamedTuple

from planner.engine.analysis.connections.storage_paths import stack_members
from planner.engine.analysis.failures.components import says_kind
from planner.engine.analysis.failures.identical_components import ComponentGroup
from planner.engine.analysis.failures.pair_titles import pair_in_node, shared_pair
from planner.engine.analysis.failures.phrases import has_range, names_text
from planner.engine.core.plan import Plan
from planner.engine.core.text.name_ranges import natural_sorted

PLACES = ("feed", "chassis", "rack", "site")  # component types whose failure takes nodes down
PLURALS = {"feed": "power feeds", "chassis": "chassis", "rack": "racks", "site": "sites"}
SPELLED = 4  # maximum number of pairs that a row title lists by name
KINDS = {
    "node": "node",
    "nic": "NIC",
    "card": "card",
    "hba": "HBA",
    "drive": "drive",
    "switch": "switch",
    "fabric": "fabric",
    "controller": "controller",
    "array": "array",
    "chassis": "chassis",
    "feed": "power feed",
    "rack": "rack",
    "site": "site",
    "link": "site link",
    "witness": "the witness",
}


Alternatives = Sequence[ComponentGroup]
Failures = Sequence[tuple[ComponentGroup, ...]]  # the one or two components of each failure


class OnNode(NamedTuple):
    """The two halves of a title such as ``NIC1 or NIC2 on HV01``."""

    parts: str
    node: str


def on_one_node(plan: Plan, failures: Failures) -> OnNode | None:
    """Name a row's components and their node separately, unless they are not parts of one node."""
    groups = [group for failure in failures for group in failure]
    nodes = groups[0].nodes
    if len(nodes) != 1:
        return None
    if any(group.nodes != nodes or group.part.kind == "node" for group in groups):
        return None
    first, second = _alternatives(failures)
    parts = _name_parts(plan, first)
    if second:
        parts = _name_both(plan, first, second) or f"{parts} and {_name_parts(plan, second)}"
    return OnNode(parts, nodes[0])


def row_titles(plan: Plan, failures: Failures, same_node: bool) -> list[str]:
    """Return a row's title, such as ``node HV01 or HV02``, or one for each pair that it covers.

    ``same_node`` says whether two failed components are on the same node.
    """
    first, second = _alternatives(failures)
    if not second:
        return [_name_with_owner(plan, first)]
    if first[0].nodes and _kind(second) in PLACES:
        return [f"{_name_parts(plan, second)} and {_name_on_another_node(plan, first)}"]
    has_every_combination = len(set(failures)) == len(first) * len(second)
    if has_every_combination or same_node:
        return [_name_pair(plan, first, second, same_node)]
    return [_name_pair(plan, [group], [other], same_node) for group, other in failures]


def _alternatives(failures: Failures) -> tuple[Alternatives, Alternatives]:
    """Return the distinct first and second components. Single failures have no second ones."""
    first = dict.fromkeys(failure[0] for failure in failures)
    second = dict.fromkeys(failure[1] for failure in failures if len(failure) > 1)
    return list(first), list(second)


def _kind(groups: Alternatives) -> str:
    return groups[0].part.kind


def _node_names(groups: Alternatives) -> list[str]:
    return list(dict.fromkeys(name for group in groups for name in group.nodes))


def _is_on_either_node(plan: Plan, groups: Alternatives) -> bool:
    """Return whether the components cover both nodes of a two-node cluster."""
    return len(plan.nodes) == 2 and len(_node_names(groups)) == 2


def _name_pair(plan: Plan, first: Alternatives, second: Alternatives, same_node: bool) -> str:
    if first == second:
        return _name_on_two_nodes(plan, first)
    if same_node:
        return _name_on_same_node(plan, first, second)
    is_one_pair = len(first) == len(second) == 1
    if is_one_pair and (title := shared_pair(plan, first[0].part, second[0].part)):
        return title
    if _kind(first) == "node" and not second[0].nodes and _is_on_either_node(plan, first):
        return f"either node and {_name_with_owner(plan, second)}"
    if first[0].nodes and first[0].nodes == second[0].nodes:
        return f"{_name_on_first_node(plan, first)} and {_name_on_another_node(plan, second)}"
    return f"{_name_with_owner(plan, first)} and {_name_with_owner(plan, second)}"


def _name_on_same_node(plan: Plan, first: Alternatives, second: Alternatives) -> str:
    """Name two components of one node, such as ``both network cards in one node``."""
    node = "either node" if _is_on_either_node(plan, first) else _name_nodes(plan, first)
    both = _name_both(plan, first, second)
    if not both:
        return f"{_name_parts(plan, first)} and {_name_parts(plan, second)} on {node}"
    if len(plan.nodes) > 1 and len(_node_names(first)) == len(plan.nodes):
        return f"{both} in one node"
    return f"{both} on {node}"


def _name_both(plan: Plan, first: Alternatives, second: Alternatives) -> str:
    """Return a phrase such as ``both NICs`` if it fits every pair on every node, or ""."""
    phrases = {
        pair_in_node(plan.node_by_name[node.casefold()], group.part, other.part)
        for node, group, other in product(_node_names(first), first, second)
    }
    return phrases.pop() if len(phrases) == 1 else ""


def _name_on_first_node(plan: Plan, groups: Alternatives) -> str:
    """Name the first of two failures on different nodes, such as ``NIC1 on one node``."""
    if not _is_on_either_node(plan, groups):
        return _name_with_owner(plan, groups)
    if _kind(groups) == "node":
        return "one node"
    return f"{_name_parts(plan, groups)} on one node"


def _name_on_another_node(plan: Plan, groups: Alternatives) -> str:
    """Name the second of two failures on different nodes, such as ``NIC2 on another node``."""
    if _kind(groups) == "node":
        return "one additional node"
    node = "the other node" if len(plan.nodes) == 2 else "another node"
    return f"{_name_parts(plan, groups)} on {node}"


def _name_on_two_nodes(plan: Plan, groups: Alternatives) -> str:
    """Name the same component on two nodes, such as ``NIC1 on any two nodes``."""
    names = [name for group in groups for name in group.nodes]
    node_count = len(set(names))
    if node_count <= 2:
        nodes = names_text(names)
    elif node_count == len(plan.nodes):
        nodes = "any two nodes"
    else:
        nodes = f"any two of {names_text(names)}"

    if _kind(groups) == "node":
        return nodes
    if _kind(groups) == "drive":
        return f"{_name_parts(plan, groups)} on each of {nodes}"
    return f"{_name_parts(plan, groups)} on {nodes}"


def _name_with_owner(plan: Plan, groups: Alternatives) -> str:
    """Name the components with their node or array: ``NIC1 or NIC2 on HV01``."""
    if _kind(groups) == "node":
        return _name_nodes(plan, groups)
    if groups[0].nodes:
        return f"{_name_parts(plan, groups)} on {_name_nodes(plan, groups)}"
    if _kind(groups) == "controller":
        arrays = dict.fromkeys(group.part.names[0] for group in groups)
        return f"{_name_parts(plan, groups)} on {_name_any_of(arrays)}"
    return _name_parts(plan, groups)


def _name_parts(plan: Plan, groups: Alternatives) -> str:
    """Name the components without their node or array: ``NIC1 or NIC2``."""
    kind = _kind(groups)
    noun = KINDS[kind]
    names = list(dict.fromkeys(group.part.last for group in groups))
    if kind == "witness":
        return noun
    if kind == "drive":
        return f"one drive ({names_text(names, 'or')})"
    if kind in PLACES and has_range(names):
        return f"any one of {PLURALS[kind]} {names_text(names)}"
    if kind == "switch" and len(names) == 1:
        stack = stack_members(plan, names[0])
        if len(stack) > 1:
            return f"the stack of {names_text(stack)}"
    if kind == "array" and all(_is_file_server(plan, name) for name in names):
        noun = "file server"

    if kind == "card":
        has_noun = says_kind(noun, natural_sorted(names)[0])
    else:
        has_noun = all(says_kind(noun, name) for name in names)
    text = names_text(names, "or")
    return text if has_noun else f"{noun} {text}"


def _name_nodes(plan: Plan, groups: Alternatives) -> str:
    names = _node_names(groups)
    if len(names) > 2 and len(names) == len(plan.nodes):
        return "any node"
    return _name_any_of(names)


def _is_file_server(plan: Plan, array: str) -> bool:
    return plan.type_of(plan.array_by_name[array.casefold()]) == "smb"


def _name_any_of(names: Collection[str]) -> str:
    return f"any of {names_text(names)}" if has_range(names) else names_text(names, "or")
