"""Resolve a finding to the plan section, page and form field where it can be fixed."""

from collections.abc import Callable
from functools import cached_property
from uuid import UUID

from django.urls import reverse

from planner.engine.core import sections
from planner.engine.core.editing.assumptions import assumed_places
from planner.engine.core.paths import names_in, path
from planner.engine.core.plan import Plan
from planner.engine.core.structure import member_name, part_of
from planner.engine.rules import Finding
from planner.web.parts.grid.blocks import Block
from planner.web.parts.grid.common_values import common_columns
from planner.web.parts.grid.list_pages import cell_address
from planner.web.parts.grid.list_spec import ListSpec
from planner.web.parts.grid.sections import BY_SLUG, PLAN_SECTIONS, PlanSection, Tab

_SECTION_OF_KEY = {
    key: BY_SLUG[section]
    for section, keys in sections.TOP_KEYS.items()
    if section in BY_SLUG
    for key in keys
}
_SECTION_OF_NODE_KEY = {
    key: BY_SLUG[section] for section, keys in sections.NODE_KEYS.items() for key in keys
}

_PLATFORM_RULES = ("platform.", "lifecycle.")
# The step and field of the findings that one choice in the wizard resolves for all nodes
_WIZARD_CHOICES = {"subnets.iscsi-nics-in-one-subnet": ("storage", "subnets")}


class PlanLinks:
    """Builds links to the pages and form fields where a plan's values are edited.

    ``find_local_id`` is an optional callback that returns a field's HTML ID if it is on the current
    page.
    """

    def __init__(
        self,
        plan: Plan,
        code: UUID,
        find_local_id: Callable[[str, str | None], str | None] | None = None,
    ) -> None:
        self.code = code
        self._find_local_id = find_local_id
        self._index_by_name: dict[tuple[str, ...], dict[str, int]] = {}
        for spec in (spec for section in PLAN_SECTIONS for spec in section.lists):
            names = {item.name.casefold(): index for index, item in enumerate(spec.items(plan))}
            self._index_by_name[spec.place] = names
        self.plan = plan

    def section(self, finding: Finding) -> PlanSection:
        if self._is_about_platform(finding):
            return BY_SLUG["platform"]
        return section_of(finding.subject, finding.missing)

    def is_shown_on(self, finding: Finding, section: PlanSection, tab: Tab) -> bool:
        """Return whether a tab lists a finding.

        The tables of a section share their findings, as do NICs and networks. Its tabs of settings
        do not, because they belong to different steps.
        """
        own_section = self.section(finding)
        if own_section is not section:
            return own_section.page == section.page == "networks"
        if all(own_tab.grids for own_tab in section.tabs):
            return True
        steps = names_in(finding.subject or finding.missing or "")
        if self._is_about_platform(finding):
            steps = ["windows_server"]
        for own_tab in section.tabs:
            if any(_contains_path(block, steps) for block in own_tab.blocks):
                return own_tab is tab
        return True

    def url(self, finding: Finding) -> str:
        if self._is_about_platform(finding):
            return self.url_of("", "windows_server")
        if finding.rule.id in _WIZARD_CHOICES and not finding.missing:
            step, field = _WIZARD_CHOICES[finding.rule.id]
            return reverse("plan-wizard", args=[self.code, step], fragment=f"div_id_{field}")
        return self.url_of(finding.subject, finding.missing)

    def _is_about_platform(self, finding: Finding) -> bool:
        """Return whether the finding concerns the plan-wide Windows Server version.

        Return False if any node has its own version, edition, installation option or update level.
        """
        if finding.subject != "nodes" or not finding.rule.id.startswith(_PLATFORM_RULES):
            return False
        platform_fields = ("windows_server", "edition", "installation", "update_level")
        return not any(getattr(node, name) for node in self.plan.nodes for name in platform_fields)

    def url_of(self, subject: str, missing: str | None) -> str:
        """Return the URL where the plan object at the path ``subject`` is edited.

        ``subject`` looks like ``nodes/HV01``. If ``missing`` names a field of the object, the URL
        leads to that field.
        """
        local_id = self._find_local_id(subject, missing) if self._find_local_id else None
        if local_id:
            return f"#{local_id}"
        names = names_in(subject)
        if "*" in names and subject in self._first_assumed:
            return self._url_of_pattern(subject)
        section = section_of(subject, missing)
        field = names_in(missing) if missing else []
        for spec in section.lists:
            depth = len(spec.place)
            is_within_list = tuple(names[:depth]) == spec.place and len(names) > depth
            if not is_within_list:
                continue
            item_name, *nested_names = names[depth:]
            index = self._index_by_name[spec.place].get(item_name.casefold())
            if index is not None:
                url = reverse("plan-item", args=[self.code, section.page, spec.slug, index + 1])
                anchor = self._item_anchor(spec, index, nested_names, field)
                return f"{url}{anchor}"
        return _url_in_section(self.code, section, names, field)

    def _url_of_pattern(self, pattern: str) -> str:
        """Return the URL for editing the first assumed value that matches a path pattern.

        A pattern looks like ``nodes/*/nics/*/model``. The URL leads to the value's grid cell or, if
        no grid has a column for it, to its field on the item's page.
        """
        # In the example, the item pattern is "nodes/*/nics/*" and the field is "model". The subject
        # is the first NIC whose model is assumed, such as "nodes/HV01/nics/NIC1".
        pattern_steps = names_in(pattern)
        last_wildcard = max(index for index, step in enumerate(pattern_steps) if step == "*")
        item_depth = last_wildcard + 1
        item_pattern = path(*pattern_steps[:item_depth])
        field = path(*pattern_steps[item_depth:])
        subject = path(*names_in(self._first_assumed[pattern])[:item_depth])
        section = section_of(subject, field)
        for spec in section.grids:
            if spec.pattern != item_pattern:
                continue
            if url := self._cell_url(section, spec, subject, field):
                return url
        return self.url_of(subject, field)

    def _cell_url(self, section: PlanSection, spec: ListSpec, subject: str, field: str) -> str:
        """Return the URL of an item's cell in a grid, or "" if the grid has no such column."""
        key = _form_key(spec.kind, names_in(field))
        fitted_spec = spec.fit_to_plan(self.plan)
        if fitted_spec is None or not any(column.key == key for column in fitted_spec.columns):
            return ""
        url = section.list_url(self.code, spec)
        if spec.matrix:  # has a row for each node, not for each item
            return url
        if any(column.key == key for column in common_columns(fitted_spec, self.plan)):
            return f"{url}#div_id_all-{spec.name}-{key}"
        subjects = [spec.subject(owner, item.name) for owner, item in spec.entries(self.plan)]
        return url + cell_address(spec, subjects.index(subject), key)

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
        """Return the URL fragment for a field on an item's page, such as that of a node.

        ``names`` leads to a nested item, as in ``["nics", "NIC1"]``, or is empty.
        """
        nested_lists = [nested_spec.name for nested_spec in spec.rows]
        if len(names) > 1 and names[0] in nested_lists:
            list_name, name = names[:2]
            members = getattr(spec.items(self.plan)[index], list_name)
            for member_index, member in enumerate(members):
                if member_name(member).casefold() != name.casefold():
                    continue
                if not field:
                    return f"#row-{list_name}-{member_index}"
                key = _form_key(spec.kind, [list_name, *field])
                return f"#div_id_{list_name}-{member_index}-{key}"
        if not field:
            return ""
        if field[0] in nested_lists:
            return f"#rows-{field[0]}"
        return f"#div_id_item-{_form_key(spec.kind, field)}"


def section_of(subject: str, missing: str | None) -> PlanSection:
    """Return the plan section in which the object at the path ``subject`` is edited.

    If ``missing`` names one of the object's fields, return the section for that field.
    """
    names = [name for name in (*names_in(subject), *names_in(missing or "")) if name]
    match names:
        case ["nodes", _, node_field, *_] if node_field in _SECTION_OF_NODE_KEY:
            return _SECTION_OF_NODE_KEY[node_field]
        case ["nodes", *_]:
            return BY_SLUG["nodes"]
        case [plan_field, *_] if plan_field in _SECTION_OF_KEY:
            return _SECTION_OF_KEY[plan_field]
    return BY_SLUG["engagement"]


def _url_in_section(code: UUID, section: PlanSection, names: list[str], field: list[str]) -> str:
    """Return the URL of the tab or form field in ``section`` that edits a plan path.

    ``names`` holds the segments of the object's path, and ``field`` those of the field's path. If
    no tab matches, return the section's URL.
    """
    steps = [name for name in (*names, *field) if name]
    for spec in section.grids:
        place = names_in(spec.list_path)
        if place == steps[: len(place)]:
            return section.list_url(code, spec)
    for tab in section.tabs:
        for block in tab.blocks:
            if anchor := _block_anchor(block, steps):
                return f"{section.url(code, tab)}{anchor}"
    return section.url(code)


def _block_anchor(block: Block, steps: list[str]) -> str:
    if block.place and list(block.place) == steps:
        return f"#block-{block.prefix}"
    if not _contains_path(block, steps):
        return ""
    field_steps = steps[len(block.place) :]
    if any(spec.name == field_steps[0] for spec in block.rows):
        return f"#rows-{field_steps[0]}"
    return f"#div_id_{block.prefix}-{_form_key(block.kind, field_steps)}"


def _contains_path(block: Block, steps: list[str]) -> bool:
    if block.place:
        return list(block.place) == steps[: len(block.place)]
    return bool(steps) and steps[0] in block.only  # The block edits fields of the plan itself.


def _form_key(kind: type, field: list[str]) -> str:
    """Return the form field name for the attribute path ``field`` of the dataclass ``kind``.

    For example, ``["processor", "dep"]`` gives ``processor_dep``. A path to a certification gives
    the name of its status field.
    """
    part: type = kind
    key_steps: list[str] = []
    for name in field:
        part, is_list = part_of(part, name) or (part, False)
        if is_list:
            key_steps = []  # The items of a list have their own forms.
        else:
            key_steps.append(name)
    if field and field[-1] == "certification":
        key_steps.append("status")
    return "_".join(key_steps)
