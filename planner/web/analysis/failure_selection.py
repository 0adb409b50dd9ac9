"""The components that are selected on the Failures page, and their form in the page's URL."""

from dataclasses import dataclass

from django.http import QueryDict

from planner.analysis.failures import (
    Component,
    UnknownComponentError,
    components_of,
    parse_components,
)
from planner.analysis.failures.components import components_text
from planner.analysis.quorum.sites import site_topology
from planner.core.plan import Plan

MAX_SELECTED = 16  # components per URL
LONGEST = 400  # characters accepted in one query parameter
AT_ONCE = "at-once"
IN_ORDER = "in-order"
DRAIN = "drain"
MODES = (AT_ONCE, IN_ORDER, DRAIN)
GROUPS = {
    "Racks and power": ("rack", "chassis", "feed"),
    "Sites": ("site", "link"),
    "Switches": ("switch", "fabric"),
    "Storage": ("array", "controller", "drive"),
    "Quorum": ("witness",),
    "Nodes": ("node",),
    "Cards": ("card",),
    "NICs and HBAs": ("nic", "hba"),
}


@dataclass(frozen=True, slots=True)
class Selection:
    """The components that the user selected on the Failures page, in order.

    ``how`` says whether they fail at once, fail in order or are drained. ``error`` explains the
    parts of the URL that were ignored.
    """

    parts: tuple[Component, ...]
    how: str = AT_ONCE
    error: str = ""

    @property
    def query(self) -> str:
        query = QueryDict(mutable=True)
        query.setlist("lose", [str(part) for part in self.parts])
        if self.how != AT_ONCE:
            query["how"] = self.how
        return query.urlencode(safe=":/")

    def toggle_component(self, part: Component) -> "Selection":
        """Return a copy of the selection with the component added, or removed if present."""
        others = tuple(component for component in self.parts if component != part)
        return Selection(others if part in self.parts else (*others, part), self.how)


@dataclass(frozen=True, slots=True)
class PartLinks:
    """Gives the drawing the URL for selecting each of its parts."""

    selection: Selection
    do_not_call_in_templates = True

    def __call__(self, part: Component) -> str:
        """Return the URL that a part links to, or "" if it cannot be selected.

        Nodes are drained one at a time, so selecting a node to drain resumes the previous one.
        """
        if self.selection.how != DRAIN:
            return f"?{self.selection.toggle_component(part).query}"
        if part.kind != "node":
            return ""
        is_drained = self.selection.parts == (part,)
        nodes = () if is_drained else (part,)
        return f"?{Selection(nodes, DRAIN).query}"


def read_selection(plan: Plan, query: QueryDict) -> Selection:
    """Parse the repeatable ``lose`` query parameter and ``how`` into a ``Selection``.

    URLs from earlier versions are also accepted. They use ``node`` for a drain, and ``past`` and
    ``then`` for the quorum simulator.
    """
    how = query.get("how", AT_ONCE)
    texts = query.getlist("lose")
    if "node" in query:
        how = DRAIN
        texts = [f"node:{name}" for name in query.getlist("node") if name]
    elif "past" in query or "then" in query:
        texts, how = _parse_legacy_events(plan, query)
    parts: dict[Component, None] = {}
    errors: dict[str, str] = {}
    for text in texts[:MAX_SELECTED]:
        text = text[:LONGEST].replace("\0", "").strip(", ")
        try:
            parts |= dict.fromkeys(_resolve_components(plan, text) if text else ())
        except UnknownComponentError as error:
            errors[text] = str(error)
    if how == DRAIN:
        parts = {part: None for part in parts if part.kind == "node"}
    if len(parts) > MAX_SELECTED or len(texts) > MAX_SELECTED:
        errors[""] = f"You can select up to {MAX_SELECTED} components."
    return Selection(
        tuple(parts)[:MAX_SELECTED],
        how if how in MODES else AT_ONCE,
        " ".join(errors.values()),
    )


def _parse_legacy_events(plan: Plan, query: QueryDict) -> tuple[list[str], str]:
    """Convert an old quorum simulator URL's parameters to a ``(lose, how)`` pair.

    ``lose`` lists the failed components, and ``how`` says whether they fail in order or all at
    once. In an old event list such as ``n1.n2-n3.w``, dots separate the events and hyphens join
    simultaneous failures. A component that appears a second time is back up.
    """
    codes = {f"n{index}": f"node:{node.name}" for index, node in enumerate(plan.nodes, 1)}
    codes |= {
        f"l{index}": f"link:{line.name}" for index, line in enumerate(site_topology(plan).lines, 1)
    }
    codes["w"] = "witness"
    events = [*query.get("past", "").split("."), "-".join(query.getlist("then"))]
    event_by_failed_code: dict[str, int] = {}
    for index, event in enumerate(events):
        for code in event.split("-"):
            if code in event_by_failed_code:
                del event_by_failed_code[code]
            elif code in codes:
                event_by_failed_code[code] = index
    event_count = len(set(event_by_failed_code.values()))
    how = IN_ORDER if event_count > 1 else AT_ONCE
    return [codes[code] for code in event_by_failed_code], how


def _resolve_components(plan: Plan, text: str) -> tuple[Component, ...]:
    """Return the plan components that ``text`` names, or raise ``UnknownComponentError``.

    The text uses the command line's component syntax, or is a bare name that only one component
    has.
    """
    try:
        return parse_components(plan, text)
    except UnknownComponentError:
        name = text.casefold()
        matches = [part for part in components_of(plan) if "/".join(part.names).casefold() == name]
        if len(matches) != 1:
            raise
        return (matches[0],)


def component_choices(plan: Plan, selection: Selection) -> list[tuple[str, list[tuple[str, str]]]]:
    """Return the components that can still be selected, as grouped (value, label) choices.

    They include the components that the drawing does not show, such as racks and power feeds.
    """
    selectable_parts = [
        part
        for part in components_of(plan)
        if part not in selection.parts and (selection.how != DRAIN or part.kind == "node")
    ]
    groups = (
        (
            title,
            [
                (str(part), components_title(part))
                for part in selectable_parts
                if part.kind in kinds
            ],
        )
        for title, kinds in GROUPS.items()
    )
    return [(title, choices) for title, choices in groups if choices]


def components_title(*parts: Component) -> str:
    """Name the components at the start of a sentence, keeping the spelling of their own names."""
    text, first = components_text(parts), parts[0]
    return text if first.names and text.startswith(first.last) else text[0].upper() + text[1:]
