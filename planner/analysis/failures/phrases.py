"""Names nodes, devices and failed paths for the sentences of the failure analysis."""

from collections.abc import Iterable, Sequence

from planner.analysis.connections.storage_paths import stack_of
from planner.analysis.failures.components import Component, components_text
from planner.analysis.failures.failed_components import WITNESS, Device
from planner.analysis.failures.impact import Impact
from planner.analysis.failures.wiring import wiring_by_kind, wiring_kinds
from planner.core.caching import once_per_plan
from planner.core.name_ranges import list_items, natural_sorted
from planner.core.plan import Plan

ON_THE_WAY = ("nic", "hba", "card", "switch", "fabric", "controller", "link")
NAMED = 4  # maximum names listed in a sentence; the rest are counted


def names_text(names: Iterable[str], last: str = "and") -> str:
    """Format names as a list with ranges, such as ``HV01 to HV04, FS01 and 3 more``.

    ``last`` is the conjunction before the final item.
    """
    ranges = list_items(natural_sorted(names))
    if len(ranges) > NAMED:
        ranges = [*ranges[: NAMED - 1], f"{len(ranges) - NAMED + 1} more"]
    return f" {last} ".join(filter(None, [", ".join(ranges[:-1]), *ranges[-1:]]))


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
    impact: Impact, nodes: Sequence[str], kind: str, target: str = "", *, apart: bool = False
) -> str:
    """Return text that names the failed components between these nodes and a target.

    ``kind`` is the type of target (``array``, ``uplink`` or ``network``), and ``target`` is its
    name, or empty for all targets of that type. Switches that went down as a result of the failure
    are included. If there is only one node, its components omit the node name unless ``apart`` is
    true.
    """
    plan = impact.plan
    path_switches = {
        switch
        for name in nodes
        for switch in wiring_by_kind(plan)[wiring_kinds(plan)[name.casefold()]].switches(
            kind, target
        )
    }
    failed_parts = [
        part
        for part in impact.parts
        if part.kind in ON_THE_WAY
        and (part.kind != "switch" or stack_of(plan, part.last) in path_switches)
    ]
    failed_switches = {part.last.casefold() for part in failed_parts if part.kind == "switch"}
    fabrics = {part.last.casefold() for part in failed_parts if part.kind == "fabric"}
    collateral_switches = [
        Component("switch", (switch.name,))
        for switch in plan.switches
        if stack_of(plan, switch.name) in impact.now.broken.switches & path_switches
        and switch.name.casefold() not in failed_switches
        and (switch.fabric or "").casefold() not in fabrics
    ]
    if not failed_parts and len(collateral_switches) > NAMED:
        return f"switches that fail along with {components_text(impact.parts)}"
    return components_text(
        [*failed_parts, *collateral_switches] or impact.parts,
        own=nodes[0] if len(nodes) == 1 and not apart else None,
    )


def by_number(things: Iterable[object], singular: str, plural: str) -> str:
    return singular if len(list(things)) == 1 else plural
