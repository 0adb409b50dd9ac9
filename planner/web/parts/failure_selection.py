"""The components that are selected on the Failures page, and their form in the page's URL."""

from dataclasses import dataclass

from django.http import QueryDict

from planner.engine.analysis.failures import (
    Component,
    UnknownComponentError,
    components_of,
    parse_components,
)
from planner.engine.analysis.failures.components import components_text
from planner.engine.core.plan import Plan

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
STEP_BY_KIND = {  # the wizard's step that changes a component, for those that have one
    **dict.fromkeys(("switch", "card", "nic", "link"), "networking"),
    **dict.fromkeys(("array", "controller", "drive", "fabric", "hba", "witness"), "storage"),
    "node": "nodes",
    "site": "project",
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

    def toggle_component(self, part: Component) -> Selection:
        """Return a copy of the selection with the component added, or removed if present."""
        others = tuple(component for component in self.parts if component != part)
        return Selection(others if part in self.parts else (*others, part), self.how)


@dataclass(frozen=True, slots=True)
class PartLinks:
    """Gives the drawing the URL for selecting each of its parts."""

    selection: Selection
    page: str = ""  # the URL of Failures, for a drawing on another page
    do_not_call_in_templates = True

    def __call__(self, part: Component) -> str:
        """Return the URL that a part links to, or "" if it cannot be selected.

        Nodes are drained one at a time, so selecting a node to drain resumes the previous one.
        """
        if self.selection.how != DRAIN:
            return f"{self.page}?{self.selection.toggle_component(part).query}"
        if part.kind != "node":
            return ""
        is_drained = self.selection.parts == (part,)
        nodes = () if is_drained else (part,)
        return f"?{Selection(nodes, DRAIN).query}"


def read_selection(plan: Plan, query: QueryDict) -> Selection:
    """Parse the repeatable ``lose`` query parameter and ``how`` into a ``Selection``."""
    texts = query.getlist("lose")
    how = query.get("how", AT_ONCE)
    if how not in MODES:
        how = AT_ONCE
    cleaned_texts = [text[:LONGEST].replace("\0", "").strip(", ") for text in texts[:MAX_SELECTED]]
    parts: list[Component] = []
    errors = []
    for text in dict.fromkeys(filter(None, cleaned_texts)):
        try:
            parts += _resolve_components(plan, text)
        except UnknownComponentError as error:
            errors.append(str(error))

    parts = list(dict.fromkeys(parts))
    if how == DRAIN:
        parts = [part for part in parts if part.kind == "node"]
    if len(parts) > MAX_SELECTED or len(texts) > MAX_SELECTED:
        errors.append(f"You can select up to {MAX_SELECTED} components.")
    return Selection(tuple(parts[:MAX_SELECTED]), how, " ".join(errors))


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
    groups = []
    for title, kinds in GROUPS.items():
        parts = [part for part in selectable_parts if part.kind in kinds]
        if parts:
            groups.append((title, [(str(part), components_title(part)) for part in parts]))
    return groups


def components_title(*parts: Component) -> str:
    """Name the components at the start of a sentence, keeping the spelling of their own names."""
    text = components_text(parts)
    starts_with_own_name = parts[0].names and text.startswith(parts[0].last)
    return text if starts_with_own_name else text[0].upper() + text[1:]
