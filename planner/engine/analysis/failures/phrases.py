"""Names nodes, devices and failed paths for the sentences of the failure analysis."""

from collections.abc import Iterable, Sequence

from planner.engine.analysis.connections.storage_paths import stack_of
from planner.engine.analysis.failures.components import Component, components_text
from planner.engine.analysis.failures.failed_components import WITNESS, Device
from planner.engine.analysis.failures.impact import Impact
from planner.engine.analysis.failures.wiring import node_wiring
from planner.engine.core.caching import once_per_plan
from planner.engine.core.plan import Plan
from planner.engine.core.text.name_ranges import list_items, natural_sorted

PATH_KINDS = ("nic", "hba", "card", "switch", "fabric", "controller", "link")
NAMED = 4  # maximum names listed in a sentence; the rest are counted


def names_text(names: Iterable[str], last: str = "and") -> str:
    """Format names as a list with ranges, such as ``HV01 to HV04, FS01 and 3 more``.

    ``last`` is the conjunction before the final item.
    """
    ranges = list_items(natural_sorted(names))
    if len(ranges) > NAMED:
        ranges = [*ranges[: NAMED - 1], f"{len(ranges) - NAMED + 1} more"]
    leading_names = ", ".join(ranges[:-1])
    return f"{leading_names} {last} {ranges[-1]}" if leading_names else "".join(ranges)


def is_cut_short(names: Iterable[str]) -> bool:
    """Return whether ``names_text`` only counts some of these names."""
    return len(list_items(natural_sorted(names))) > NAMED


def has_range(names: Iterable[str]) -> bool:
    """Return whether some of these names form a range, such as HV01 to HV04."""
    ordered = natural_sorted(names)
    return len(list_items(ordered)) < len(ordered)


@once_per_plan
def names_in_plan(plan: Plan) -> dict[Device, str]:
    """Map the type and casefolded name of each node, switch and array to its name in the plan."""
    lists = (("nodes", plan.nodes), ("switches", plan.switches), ("arrays", plan.storage.arrays))
    names = {
        (kind, device.name.casefold()): device.name for kind, devices in lists for device in devices
    }
    return names | {WITNESS: "the witness"}


def describe_failed_path(
    impact: Impact, nodes: Sequence[str], kind: str, target: str = "", *, with_node: bool = False
) -> str:
    """Return text that names the failed components between these nodes and a target.

    ``kind`` is the type of target (``array``, ``uplink`` or ``network``), and ``target`` is its
    name, or empty for all targets of that type. If there is only one node, its components omit the
    node name unless ``with_node`` is true.
    """
    plan = impact.plan
    stacks_on_path: set[str] = set()
    for node in nodes:
        stacks_on_path |= node_wiring(plan, node).switches(kind, target)

    parts = [part for part in impact.parts if _may_be_on_path(plan, part, stacks_on_path)]
    other_switches = _other_switches(plan, impact.state.broken.switches & stacks_on_path, parts)
    if not parts and len(other_switches) > NAMED:
        return f"switches that fail along with {components_text(impact.parts)}"
    implied_node = nodes[0] if len(nodes) == 1 and not with_node else None
    return components_text([*parts, *other_switches] or impact.parts, own=implied_node)


def _may_be_on_path(plan: Plan, part: Component, stacks_on_path: set[str]) -> bool:
    if part.kind == "switch":
        return stack_of(plan, part.last) in stacks_on_path
    return part.kind in PATH_KINDS


def _other_switches(plan: Plan, stacks: frozenset[str], parts: list[Component]) -> list[Component]:
    """Return the switches in ``stacks`` that ``parts`` names neither directly nor by fabric."""
    switches = {part.last.casefold() for part in parts if part.kind == "switch"}
    fabrics = {part.last.casefold() for part in parts if part.kind == "fabric"}
    return [
        Component("switch", (switch.name,))
        for switch in plan.switches
        if stack_of(plan, switch.name) in stacks
        and switch.name.casefold() not in switches
        and (switch.fabric or "").casefold() not in fabrics
    ]


def by_number(things: Iterable[object], singular: str, plural: str) -> str:
    return singular if len(list(things)) == 1 else plural
