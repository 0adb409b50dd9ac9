"""Resolve a finding to the plan section, page and form field where it can be fixed."""

from collections.abc import Callable
from functools import cached_property
from uuid import UUID

from django.urls import reverse

from planner.core import sections
from planner.core.assumptions import assumed_places
from planner.core.paths import names_in
from planner.core.plan import Plan
from planner.core.structure import member_name, part_of
from planner.rules import Finding
from planner.web.grid.blocks import Block
from planner.web.grid.common_values import common_columns
from planner.web.grid.list_pages import cell_address
from planner.web.grid.list_spec import ListSpec
from planner.web.grid.sections import BY_SLUG, PLAN_SECTIONS, PlanSection

_SECTION_OF_KEY = {
    key: BY_SLUG[section]
    for section, keys in sections.TOP_KEYS.items()
    if section in BY_SLUG
    for key in keys
}
_SECTION_OF_NODE_KEY = {
    key: BY_SLUG[section] for section, keys in sections.NODE_KEYS.items() for key in keys
}

_OF_THE_PLATFORM = ("platform.", "lifecycle.")


class PlanLinks:
    """Builds links to the pages and form fields where a plan's values are edited.

    ``here`` is an optional callback that returns a field's HTML ID if it is on the current page.
    """

    def __init__(
        self,
        plan: Plan,
        code: UUID,
        here: Callable[[str, str | None], str | None] | None = None,
    ) -> None:
        self.code = code
        self._here = here
        self._index_by_name: dict[tuple[str, ...], dict[str, int]] = {}
        for spec in (spec for section in PLAN_SECTIONS for spec in section.lists):
            names = {item.name.casefold(): index for index, item in enumerate(spec.items(plan))}
            self._index_by_name[spec.place] = names
        self.plan = plan

    def section(self, finding: Finding) -> PlanSection:
        if self._is_of_the_platform(finding):
            return BY_SLUG["platform"]
        return section_of(finding.subject, finding.missing)

    def url(self, finding: Finding) -> str:
        if self._is_of_the_platform(finding):
            return self.url_of_section("platform")
        return self.url_of(finding.subject, finding.missing)

    def _is_of_the_platform(self, finding: Finding) -> bool:
        """Return whether the finding concerns the plan-wide Windows Server version.

        Return False if any node has its own version, edition, installation option or update level.
        """
        if finding.subject != "nodes" or not finding.rule.id.startswith(_OF_THE_PLATFORM):
            return False
        platform_fields = ("windows_server", "edition", "installation", "update_level")
        return not any(getattr(node, name) for node in self.plan.nodes for name in platform_fields)

    def url_of(self, subject: str, missing: str | None) -> str:
        """Return the URL where the plan object at the path ``subject`` is edited.

        ``subject`` looks like ``nodes/HV01``. If ``missing`` names a field of the object, the URL
        leads to that field.
        """
        local_id = self._here(subject, missing) if self._here else None
        if local_id:
            return f"#{local_id}"
        names = names_in(subject)
        if "*" in names and subject in self._first_assumed:
            return self._url_of_kind(subject)
        section = section_of(subject, missing)
        field = (missing or "").split("/") if missing else []
        for spec in section.lists:
            depth = len(spec.place)
            if tuple(names[:depth]) != spec.place or len(names) <= depth:
                continue
            index = self._index_by_name[spec.place].get(names[depth].casefold())
            if index is not None:
                url = reverse("plan-item", args=[self.code, section.page, spec.slug, index + 1])
                anchor = self._item_anchor(spec, index, names[depth + 1 :], field)
                return f"{url}{anchor}"
        return _place_on_page(self.code, section, names, field)

    def _url_of_kind(self, pattern: str) -> str:
        """Return the URL for editing the first assumed value that matches a path pattern.

        An assumed value is one that was filled in for the user and is not yet confirmed. A pattern
        looks like ``nodes/*/nics/*/model``. The URL leads to the value's grid cell or, if no grid
        has a column for it, to its field on the item's page.
        """
        keys, place = pattern.split("/"), self._first_assumed[pattern].split("/")
        end = len(keys) - keys[::-1].index("*")  # start of the item's own field path
        subject, field = "/".join(place[:end]), "/".join(place[end:])
        lists = [key for key in keys[:end] if key != "*"]
        section = section_of(subject, field)
        for spec in section.grids:
            nested_steps = [spec.inner] if spec.inner else []
            fitted = spec.fit_to_plan(self.plan) if [*spec.place, *nested_steps] == lists else None
            key = _key(spec.kind, field.split("/"))
            if fitted is not None and any(column.key == key for column in fitted.columns):
                tab = section.list_tab(spec)
                if spec.matrix:  # has a row for each node, not for each item
                    return section.url(self.code, tab)
                subjects = [
                    spec.subject(owner, item.name) for owner, item in spec.entries(self.plan)
                ]
                if key in (column.key for column in common_columns(fitted, self.plan)):
                    cell = f"#div_id_all-{spec.name}-{key}"
                else:
                    cell = cell_address(spec, subjects.index(subject), key)
                return f"{section.url(self.code, tab)}{cell}"
        return self.url_of(subject, field)

    @cached_property
    def _first_assumed(self) -> dict[str, str]:
        """Map wildcard paths, such as ``nodes/*/model``, to their first assumed value's path.

        An assumed value is one that was filled in for the user and is not yet confirmed.
        """
        places: dict[str, str] = {}
        for place, assumption in assumed_places(self.plan).items():
            places.setdefault(assumption.field, place)
        return places

    def url_of_section(self, slug: str) -> str:
        """Return the URL of a section's page, or of the plan overview for an unknown slug."""
        if slug in BY_SLUG:
            return BY_SLUG[slug].url(self.code)
        return reverse("plan", args=[self.code])

    def _item_anchor(self, spec: ListSpec, index: int, names: list[str], field: list[str]) -> str:
        rows = [nested_spec.name for nested_spec in spec.rows]
        if names and names[0] in rows and len(names) > 1:
            members = getattr(spec.items(self.plan)[index], names[0])
            for member_index, member in enumerate(members):
                name = member_name(member)
                if name.casefold() == names[1].casefold():
                    if field:
                        key = _key(spec.kind, [names[0], *field])
                        return f"#div_id_{names[0]}-{member_index}-{key}"
                    return f"#row-{names[0]}-{member_index}"
        if field and field[0] in rows:
            return f"#rows-{field[0]}"
        return f"#div_id_item-{_key(spec.kind, field)}" if field else ""


def section_of(subject: str, missing: str | None) -> PlanSection:
    """Return the plan section in which the object at the path ``subject`` is edited.

    If ``missing`` names one of the object's fields, return the section for that field.
    """
    names = [*subject.split("/"), *(missing or "").split("/")]
    names = [name for name in names if name]
    if names and names[0] == "nodes":
        return next(
            (_SECTION_OF_NODE_KEY[name] for name in names[2:3] if name in _SECTION_OF_NODE_KEY),
            BY_SLUG["nodes"],
        )
    return _SECTION_OF_KEY.get(names[0] if names else "", BY_SLUG["engagement"])


def _place_on_page(code: UUID, section: PlanSection, names: list[str], field: list[str]) -> str:
    """Return the URL of the tab or form field in ``section`` that edits a plan path.

    ``names`` holds the segments of the object's path, and ``field`` those of the field's path. If
    no tab matches, return the section's URL.
    """
    steps = [name for name in (*names, *field) if name]
    for spec in section.grids:
        place = [*spec.place, *filter(None, [spec.inner])]
        if place == steps[: len(place)]:
            return section.list_url(code, spec)
    for tab in section.tabs:
        anchor = next(filter(None, (_anchor(block, steps) for block in tab.blocks)), "")
        if anchor:
            return f"{section.url(code, tab)}{anchor}"
    return section.url(code)


def _anchor(block: Block, steps: list[str]) -> str:
    if block.place and list(block.place) == steps:
        return f"#block-{block.prefix}"
    if not _contains_path(block, steps):
        return ""
    field_steps = steps[len(block.place) :]
    if any(spec.name == field_steps[0] for spec in block.rows):
        return f"#rows-{field_steps[0]}"
    return f"#div_id_{block.prefix}-{_key(block.kind, field_steps)}"


def _contains_path(block: Block, steps: list[str]) -> bool:
    depth = len(block.place)
    if list(block.place) != steps[:depth]:
        return False
    return bool(block.place) or (bool(steps) and steps[0] in block.only)


def _key(kind: type, field: list[str]) -> str:
    """Return the form field name for the attribute path ``field`` of the dataclass ``kind``.

    For example, ``["processor", "dep"]`` gives ``processor_dep``. A path to a certification gives
    the name of its status field.
    """
    part: type = kind
    key_steps: list[str] = []
    for name in field:
        nested = part_of(part, name)
        if nested is not None and nested[1]:
            key_steps = []
        else:
            key_steps.append(name)
        if nested is not None:
            part = nested[0]
    if field and field[-1] == "certification":
        key_steps.append("status")
    return "_".join(key_steps)
