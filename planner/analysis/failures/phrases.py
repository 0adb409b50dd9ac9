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
    names = {(kind, each.name.casefold()): each.name for kind, things in lists for each in things}
    return names | {WITNESS: "the witness"}


def describe_failed_path(
    after: Impact, nodes: Sequence[str], kind: str, to: str = "", *, apart: bool = False
) -> str:
    """Return text that names the failed components between these nodes and a target.

    ``kind`` is the type of target (``array``, ``uplink`` or ``network``), and ``to`` is its name,
    or empty for all targets of that type. Switches that went down as a result of the failure are
    included. If there is only one node, its components omit the node name unless ``apart``
    is true.
    """
    plan = after.plan
    on_way = {
        switch
        for name in nodes
        for switch in wiring_by_kind(plan)[wiring_kinds(plan)[name.casefold()]].switches(kind, to)
    }
    own = [
        part
        for part in after.parts
        if part.kind in ON_THE_WAY
        and (part.kind != "switch" or stack_of(plan, part.last) in on_way)
    ]
    named = {part.last.casefold() for part in own if part.kind == "switch"}
    fabrics = {part.last.casefold() for part in own if part.kind == "fabric"}
    along = [
        Component("switch", (switch.name,))
        for switch in plan.switches
        if stack_of(plan, switch.name) in after.now.broken.switches & on_way
        and switch.name.casefold() not in named
        and (switch.fabric or "").casefold() not in fabrics
    ]
    if not own and len(along) > NAMED:
        return f"switches that fail along with {components_text(after.parts)}"
    return components_text(
        [*own, *along] or after.parts, own=nodes[0] if len(nodes) == 1 and not apart else None
    )


def by_number(things: Iterable[object], one: str, many: str) -> str:
    return one if len(list(things)) == 1 else many
