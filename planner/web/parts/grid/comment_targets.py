"""What a comment can refer to: the whole plan, a section, an object, a field or a finding."""

from __future__ import annotations

import re
from collections.abc import Iterator
from dataclasses import dataclass, is_dataclass, replace
from urllib.parse import urlencode

from django.http import QueryDict

from planner.engine.core.field_paths import Leaf, leaves
from planner.engine.core.paths import find_value, names_in, path
from planner.engine.core.plan import Plan
from planner.engine.core.structure import field_annotations, part_of
from planner.engine.core.text.labels import label
from planner.engine.core.text.subject_labels import field_at, subject_label
from planner.engine.rules import RULES, Finding, Report
from planner.models import Comment
from planner.web.parts.findings.fix_links import PlanLinks, section_of
from planner.web.parts.forms.part_form import posted_name
from planner.web.parts.grid.sections import BY_SLUG, PlanSection

MAX_ITEM_CHOICES = 60
WHOLE_PLAN = "Entire plan"


@dataclass(frozen=True, slots=True)
class CommentTarget:
    """The location in a plan that a comment refers to, as stored in ``models.Comment``."""

    section: str = ""
    subject: str = ""
    field: str = ""
    rule: str = ""

    @classmethod
    def of(cls, comment: Comment) -> CommentTarget:
        return cls(comment.section, comment.subject, comment.field, comment.rule)

    @property
    def token(self) -> str:
        """Return the target encoded as a query string, for use in forms and URLs."""
        parameters = {
            "on": self.section,
            "subject": self.subject,
            "field": self.field,
            "rule": self.rule,
        }
        return urlencode({key: value for key, value in parameters.items() if value})

    @property
    def label(self) -> str:
        """Return a readable description of the target, such as ``LAN: VLAN``."""
        if self.rule:
            title = RULES[self.rule].title if self.rule in RULES else self.rule
            return f"{subject_label(self.subject)}: {title}" if self.subject else title
        if self.field:
            field_label = label(*field_at(self.subject, self.field))
            return f"{subject_label(self.subject)}: {field_label}" if self.subject else field_label
        if self.subject:
            return subject_label(self.subject)
        return BY_SLUG[self.section].title if self.section in BY_SLUG else WHOLE_PLAN

    @property
    def step(self) -> str:
        """Return the title of the target's plan section, or "" if the target is a section."""
        is_within_section = self.subject or self.field or self.rule
        return BY_SLUG[self.section].title if is_within_section and self.section in BY_SLUG else ""

    def explain_if_missing(self, plan: Plan, report: Report) -> str:
        """Return a message if the target no longer exists, or else ""."""
        if self.subject and find_value(plan, names_in(self.subject)) is None:
            return "This item is no longer in the plan."
        if self.rule and not any(map(self._matches_finding, report.all_findings)):
            return "This finding no longer applies."
        return ""

    def _matches_finding(self, finding: Finding) -> bool:
        """Return whether the target is this finding. Without a subject, the rule decides."""
        if finding.rule.id != self.rule:
            return False
        return not self.subject or self.subject.casefold() == finding.subject.casefold()

    def url(self, links: PlanLinks) -> str:
        if self.subject or self.field:
            return links.url_of(self.subject, self.field or None)
        return links.url_of_section(self.section)


def parse_comment_target(query: QueryDict, plan: Plan, report: Report) -> CommentTarget | None:
    """Return what a comment refers to, read from a query string or form data.

    Return None if that section, object, field or finding does not exist in the plan or its check
    ``report``.
    """
    target = _read_target(query, plan)
    if target.section and target.section not in BY_SLUG:
        return None
    if target.explain_if_missing(plan, report):
        return None
    if target.rule and not target.subject:
        finding = next(finding for finding in report.all_findings if finding.rule.id == target.rule)
        return replace(target, section=section_of(finding.subject, finding.missing).slug)
    if target.field and not target.rule and not _has_field(plan, target.subject, target.field):
        return None
    return target


def _read_target(query: QueryDict, plan: Plan) -> CommentTarget:
    section_slug = posted_name(query, "on")
    subject = posted_name(query, "subject")
    field = posted_name(query, "field")
    names_focused_input = "at" in query
    if section_slug in BY_SLUG and names_focused_input:
        subject, field = _locate_focused_input(BY_SLUG[section_slug], plan, subject, query)
    if subject or field:
        section_slug = section_of(subject, field or None).slug
    return CommentTarget(section_slug, subject, field, posted_name(query, "rule"))


def _class_at(plan: Plan, subject: str) -> type:
    return type(find_value(plan, names_in(subject))) if subject else Plan


def _has_field(plan: Plan, subject: str, field: str) -> bool:
    """Return whether the plan object at ``subject`` has this field."""
    kind = _class_at(plan, subject)
    for name in names_in(field):
        if not is_dataclass(kind) or name not in field_annotations(kind):
            return False
        if nested := part_of(kind, name):
            kind, _ = nested
    return True


def _locate_focused_input(
    section: PlanSection, plan: Plan, subject: str, query: QueryDict
) -> tuple[str, str]:
    """Return (plan object path, field name) for the form input that had keyboard focus.

    Both are derived from the input's name, and either is "" if it cannot be determined. ``subject``
    is the item's path if the page edits a single item.
    """
    input_name = posted_name(query, "at")
    if subject:
        _, _, key = input_name.partition("-")
        return subject, _field_path(_class_at(plan, subject), key)

    saved_name = posted_name(query, "was")
    saved_owner = posted_name(query, "of")
    for spec in section.grids:
        cell = re.fullmatch(rf"{spec.name}-\d+-(?P<key>.+)", input_name)
        if cell and saved_name:
            return spec.subject(saved_owner, saved_name), _field_path(spec.kind, cell["key"])
    for block in section.blocks:
        field = _field_path(block.kind, input_name.removeprefix(f"{block.prefix}-"))
        if field and input_name.startswith(f"{block.prefix}-"):
            return path(*map(str, block.place)), field
    return "", ""


def _field_path(kind: type, key: str) -> str:
    """Convert a form field's key, such as ``processor_dep``, to its path, or "" if it has none."""
    if not is_dataclass(kind):
        return ""
    return next((path(*leaf.path) for leaf in leaves(kind) if leaf.key == key), "")


def comment_target_choices(target: CommentTarget, plan: Plan) -> list[CommentTarget]:
    """Return the choices for what a new comment is about, starting with the target ``target``.

    Then come the wider targets that contain it, up to the whole plan, and the narrower targets
    inside it.
    """
    wider = [target]
    if target.subject and (target.field or target.rule):
        wider.append(CommentTarget(target.section, target.subject))
    if target.section:
        wider.append(CommentTarget(target.section))
    narrower = () if target.field or target.rule else _targets_within(target, plan)
    return list(dict.fromkeys([*wider, CommentTarget(), *narrower]))


def _targets_within(target: CommentTarget, plan: Plan) -> Iterator[CommentTarget]:
    section = BY_SLUG.get(target.section)
    if section is None:
        return
    if target.subject:
        for leaf in _editable_leaves(section, _class_at(plan, target.subject)):
            yield CommentTarget(target.section, target.subject, "/".join(leaf.path))
        return
    for block in section.blocks:
        subject = path(*map(str, block.place))
        for leaf in leaves(block.kind):
            if block.asks and (not block.only or leaf.path[0] in block.only):
                yield CommentTarget(target.section, subject, "/".join(leaf.path))
    for spec in section.lists:
        if spec.grows:
            for item in spec.items(plan)[:MAX_ITEM_CHOICES]:
                yield CommentTarget(target.section, path(*spec.place, item.name))


def _editable_leaves(section: PlanSection, kind: type) -> Iterator[Leaf]:
    spec = next((spec for spec in section.lists if spec.kind is kind), None)
    if spec is not None:
        fields = spec.fields
        yield from (leaf for leaf in leaves(kind) if not fields or leaf.path[0] in fields)
