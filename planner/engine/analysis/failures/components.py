"""Lists and parses the components of a plan that can fail, such as ``nic:HV01/NIC2``.

Names can be typed as they appear in the plan. Where that would be ambiguous, write ``%2F`` for a
slash, ``%2C`` for a comma and ``%25`` for a percent sign inside a name.
"""

from collections.abc import Collection, Iterable, Iterator
from dataclasses import dataclass
from urllib.parse import unquote

from planner.engine.analysis.capacity.storage_pool import pool_drives
from planner.engine.core.caching import once_per_plan
from planner.engine.core.faults import InputError
from planner.engine.core.hardware.host_ports import ports
from planner.engine.core.hardware.hosted_arrays import is_hosted, physical_arrays
from planner.engine.core.paths import path
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import and_list
from planner.engine.core.text.name_ranges import name_ranges
from planner.engine.schema import Node, StorageArray, Switch

Device = Node | Switch | StorageArray

KINDS = (
    "node",
    "nic",
    "card",
    "hba",
    "drive",
    "switch",
    "fabric",
    "controller",
    "array",
    "chassis",
    "feed",
    "rack",
    "site",
    "link",
    "witness",
)


@dataclass(frozen=True, slots=True)
class Component:
    """A component that can fail. ``names`` is its path, such as the node name and the NIC name.

    A drive is named after its group of identical drives, and stands for any one of them.
    """

    kind: str
    names: tuple[str, ...] = ()

    def __str__(self) -> str:
        """Return the component in command-line syntax, such as ``nic:HV01/NIC2``."""
        return f"{self.kind}:{self.name}" if self.names else self.kind

    @property
    def name(self) -> str:
        """Return the path without the type prefix, escaping slashes and commas inside names."""
        return path(*self.names).replace(",", "%2C")

    @property
    def key(self) -> tuple[str, ...]:
        """Return a case-insensitive key made of the component's type and names."""
        return (self.kind, *map(str.casefold, self.names))

    @property
    def last(self) -> str:
        """Return the component's own name, without the name of its node or array."""
        return self.names[-1] if self.names else self.kind


def powered_components(plan: Plan) -> tuple[Device, ...]:
    """Return all devices that can have a rack and power feeds: nodes, switches and arrays."""
    return (*plan.nodes, *plan.switches, *physical_arrays(plan))


class UnknownComponentError(InputError):
    """Raised when a text matches no component of the plan. The message lists valid choices."""


@once_per_plan
def components_of(plan: Plan) -> tuple[Component, ...]:
    """Return every component that can fail, sorted by type and then in plan order."""
    components: dict[tuple[str, ...], Component] = {}
    for part in _all_components(plan):
        components.setdefault(part.key, part)
    return tuple(sorted(components.values(), key=lambda part: KINDS.index(part.kind)))


def _all_components(plan: Plan) -> Iterator[Component]:
    """Yield every component. A shared one, such as a rack, is yielded once for each member."""
    for node in plan.nodes:
        yield from _node_components(plan, node)
    for switch in plan.switches:
        yield Component("switch", (switch.name,))
        if switch.fabric:
            yield Component("fabric", (switch.fabric,))
    for array in plan.storage.arrays:
        if not is_hosted(plan, array):
            yield Component("array", (array.name,))
        for port in array.ports:
            if port.controller:
                yield Component("controller", (array.name, port.controller))
    yield from _facility_components(plan)
    if plan.quorum.witness.type not in (None, "none"):
        yield Component("witness")


def _node_components(plan: Plan, node: Node) -> Iterator[Component]:
    yield Component("node", (node.name,))
    for nic in node.nics:
        yield Component("nic", (node.name, nic.name))
    for hba in node.hbas:
        yield Component("hba", (node.name, hba.name))
    for port in ports(node):
        if port.card:
            yield Component("card", (node.name, port.card))
    if plan.storage.type == "storage_spaces_direct":
        for drive in pool_drives(node):
            yield Component("drive", (node.name, drive.name))
    if node.chassis:
        yield Component("chassis", chassis_of(plan, node))


def _facility_components(plan: Plan) -> Iterator[Component]:
    for device in powered_components(plan):
        for feed in device.power_feeds:
            yield Component("feed", (feed,))
        if device.rack:
            yield Component("rack", rack_of(plan, device.site, device.rack))
    for site in plan.sites:
        yield Component("site", (site.name,))
    for link in plan.site_links:
        yield Component("link", (link.name,))


def rack_of(plan: Plan, site: str | None, rack: str | None) -> tuple[str, ...]:
    """Return the names that identify a rack: ``(rack,)``, or ``(site, rack)`` if ambiguous.

    A rack name is ambiguous if several sites use it. If any device in a rack of that name has no
    site, all racks of that name count as one rack.
    """
    name = rack or ""
    locations = _sites_by_rack(plan).get(name.casefold(), frozenset())
    are_all_located = "" not in locations
    is_ambiguous = len(locations) > 1 and are_all_located
    return (site, name) if site and is_ambiguous else (name,)


def chassis_of(plan: Plan, node: Node) -> tuple[str, ...]:
    """Return the names that identify a node's chassis, normally just ``(chassis,)``.

    If several racks or sites have a chassis of that name, the node's rack or site comes first in
    the tuple. If any node in such a chassis has neither, they all count as one chassis.
    """
    name = node.chassis or ""
    locations = _locations_by_chassis(plan).get(name.casefold(), frozenset())
    are_all_located = () not in locations
    is_ambiguous = len(locations) > 1 and are_all_located
    return (*_node_location(plan, node), name) if is_ambiguous else (name,)


@once_per_plan
def _locations_by_chassis(plan: Plan) -> dict[str, frozenset[tuple[str, ...]]]:
    """Map each casefolded chassis name to the racks or sites that have a chassis of that name."""
    locations: dict[str, frozenset[tuple[str, ...]]] = {}
    for node in plan.nodes:
        if node.chassis:
            key = node.chassis.casefold()
            location = tuple(map(str.casefold, _node_location(plan, node)))
            locations[key] = locations.get(key, frozenset()) | {location}
    return locations


def _node_location(plan: Plan, node: Node) -> tuple[str, ...]:
    """Return the path of a node's rack, or of its site if it has no rack."""
    if node.rack:
        return rack_of(plan, node.site, node.rack)
    return (node.site,) if node.site else ()


@once_per_plan
def _sites_by_rack(plan: Plan) -> dict[str, frozenset[str]]:
    """Map each rack name to the sites that have a rack of that name, all casefolded."""
    racks: dict[str, frozenset[str]] = {}
    for component in powered_components(plan):
        if component.rack:
            key = component.rack.casefold()
            racks[key] = racks.get(key, frozenset()) | {(component.site or "").casefold()}
    return racks


@once_per_plan
def _components_by_text(plan: Plan) -> dict[str, Component]:
    """Map each way of typing a component, such as ``nic:hv01/nic2``, to that component.

    The keys are casefolded. Names with special characters appear in escaped form, and also
    unescaped if that is unambiguous.
    """
    parts_by_text: dict[str, set[Component]] = {}
    for part in components_of(plan):
        parts_by_text.setdefault(f"{part.kind}:{'/'.join(part.names)}".casefold(), set()).add(part)
    unescaped = {text: parts.pop() for text, parts in parts_by_text.items() if len(parts) == 1}
    escaped = {str(part).casefold(): part for part in components_of(plan)}
    return unescaped | escaped


def parse_components(plan: Plan, text: str) -> tuple[Component, ...]:
    """Parse a comma-separated, case-insensitive list of components.

    Raise ``UnknownComponentError``, with a message for the user, if one is not in the plan.
    """
    # A name may contain commas itself, so take the longest run of pieces that names a component.
    pieces = text.split(",")
    max_pieces = 1 + max((spelling.count(",") for spelling in _components_by_text(plan)), default=0)
    components: list[Component] = []
    while pieces:
        for length in range(min(max_pieces, len(pieces)), 0, -1):
            part = _find_component(plan, ",".join(pieces[:length]))
            if part is not None:
                components.append(part)
                del pieces[:length]
                break
        else:
            raise UnknownComponentError(_unknown_component_message(plan, pieces[0].strip()))
    return tuple(dict.fromkeys(components))


def _find_component(plan: Plan, text: str) -> Component | None:
    """Look up a component by its exact text, then with spaces trimmed, then unescaped."""
    by_text = _components_by_text(plan)
    kind, _, name = text.strip().partition(":")
    key = f"{kind.strip()}:{name.strip()}" if name else kind.strip()
    spellings = (text.casefold(), key.casefold(), unquote(key).casefold())
    return next((by_text[spelling] for spelling in spellings if spelling in by_text), None)


def _unknown_component_message(plan: Plan, text: str) -> str:
    kind = text.partition(":")[0].strip().casefold()
    if kind not in KINDS:
        return (
            f"Unknown component “{text}”. Start with one of these component types: "
            f"{', '.join(KINDS)}."
        )
    available_names = [part.name or kind for part in components_of(plan) if part.kind == kind]
    if not available_names:
        return f"Component “{text}” was not found. The plan has no components of type “{kind}”."
    return (
        f"Component “{text}” was not found. Available components of type “{kind}”: "
        f"{', '.join(name_ranges(available_names))}."
    )


def components_text(parts: Iterable[Component], own: str | None = None) -> str:
    """Format components for use in a sentence, such as ``NIC1 on HV01 and SW-LAN``.

    ``own`` names the node that the sentence is about, whose components omit the node name.
    """
    return and_list(_describe_component(part, own) for part in parts)


def _describe_component(part: Component, own: str | None = None) -> str:
    if part.kind == "drive":
        return f"one drive ({part.last}) in {part.names[0]}"
    if own is not None and len(part.names) > 1 and part.names[0] == own:
        return with_kind("card", part.last) if part.kind == "card" else part.last
    if part.kind in ("nic", "hba"):
        return f"{part.last} on {part.names[0]}"
    if part.kind in ("card", "controller"):
        return f"{with_kind(part.kind, part.last)} on {part.names[0]}"
    if part.kind in ("feed", "chassis", "rack", "site", "fabric"):
        kind = "power feed" if part.kind == "feed" else part.kind
        return with_kind(kind, " ".join(part.names))
    if part.kind == "link":
        return with_kind("site link", part.last)
    return "the witness" if part.kind == "witness" else part.last


def with_kind(kind: str, name: str) -> str:
    """Prefix a name with its type unless it includes it: ``card Slot 1``, but ``HBA card 1``."""
    return name if says_kind(kind, name) else f"{kind} {name}"


def says_kind(kind: str, name: str) -> bool:
    """Return whether a name already states its type, as ``HBA1`` and ``Card 2`` do.

    It does if any word of ``name`` starts with the last word of ``kind``. A room is a site.
    """
    last = kind.casefold().split()[-1]
    nouns = (last, "room") if last == "site" else (last,)
    return any(word.startswith(nouns) for word in name.casefold().split())


def nodes_named(plan: Plan, names: Collection[str]) -> list[str]:
    """Return the original spelling of the given casefolded node names, in plan order."""
    return [node.name for node in plan.nodes if node.name.casefold() in names]
