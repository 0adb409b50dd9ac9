"""Open questions: values that a rule needs but the plan does not set, grouped by field."""

from collections.abc import Iterable
from dataclasses import dataclass, field

from planner.engine import schema
from planner.engine.comparison.changed_values import WHOLE_PLAN
from planner.engine.core.hardware.like_parts import like_subjects
from planner.engine.core.paths import first_field
from planner.engine.core.plan import Plan
from planner.engine.core.text.labels import label
from planner.engine.core.text.question_sentences import question_sentence
from planner.engine.core.text.subject_labels import (
    field_at,
    question_key,
    subject_label,
    subjects_label,
)
from planner.engine.rules import Finding, Level
from planner.engine.rules.stages import Stage, stage_of
from planner.web.parts.findings.fix_buttons import FixButton, fix_buttons_for
from planner.web.parts.findings.fix_links import PlanLinks
from planner.web.parts.grid.sections import BY_SLUG, PLAN_SECTIONS, PlanSection

GRAVE = (Level.BLOCKER, Level.UNSUPPORTED)

Key = tuple[str, str, str]  # the section's slug, the class name and the field name


@dataclass(frozen=True, slots=True)
class QuestionPlace:
    """A plan object that lacks a value, with a label and a lazily resolved link to the field."""

    label: str
    subject: str
    missing: str | None
    links: PlanLinks = field(repr=False)

    @property
    def url(self) -> str:
        return self.links.url_of(self.subject, self.missing)


@dataclass(slots=True)
class UnsetField:
    """An open question: one unset field, with all the objects that lack it.

    ``grave`` means that the value may change the verdict, because a rule that needs it could block
    the plan or find it unsupported.
    """

    label: str
    section: PlanSection
    rank: tuple[int, ...] = ()
    grave: bool = False
    findings: list[Finding] = field(default_factory=list)
    places: list[QuestionPlace] = field(default_factory=list)

    @property
    def sentence(self) -> str:
        return question_sentence(self.first.subject, self.first.missing or "")

    @property
    def is_about_items(self) -> bool:
        """Return whether the value belongs to named items, such as nodes, or to a whole section."""
        return "/" in self.first.subject

    @property
    def offers(self) -> list[FixButton]:
        return fix_buttons_for(self.findings, self.places[0].links.plan)

    @property
    def stage(self) -> Stage:
        return stage_of(self.findings[0].missing or "")

    @property
    def where(self) -> str:
        """Summarize the objects that lack the value, such as ``16 NICs of HV01 to HV04``."""
        plan = self.first.links.plan
        subjects = [
            subject
            for place in self.places
            for subject in like_subjects(plan, place.subject, place.missing or "")
        ]
        return subjects_label(filter(None, subjects)) or WHOLE_PLAN

    @property
    def first(self) -> QuestionPlace:
        return self.places[0]


def questions_of(findings: Iterable[Finding], links: PlanLinks) -> list[UnsetField]:
    """Group the findings that report a missing value into one open question per field.

    Questions that may affect the verdict come first. A field of a node and a field of a VM are
    separate questions, even if they have the same label.
    """
    questions: dict[Key, UnsetField] = {}
    listed_places: set[tuple[Key, str]] = set()
    for finding in findings:
        if finding.missing is None:
            continue
        key = question_key(finding.subject, finding.missing)
        if key not in questions:
            section_slug, class_name, field_name = key
            section = BY_SLUG[section_slug]
            rank = _rank(section, finding.subject, class_name, field_name)
            questions[key] = UnsetField(label(class_name, field_name), section, rank)
        question = questions[key]
        question.grave = question.grave or finding.rule.worst in GRAVE
        question.findings.append(finding)
        if (key, finding.subject) not in listed_places:
            listed_places.add((key, finding.subject))
            place = QuestionPlace(finding_place(finding), finding.subject, finding.missing, links)
            question.places.append(place)
    return sorted(questions.values(), key=lambda question: (not question.grave, question.rank))


def _rank(section: PlanSection, subject: str, part: str, name: str) -> tuple[int, ...]:
    """Return a key that sorts open questions in the order of their fields on the edit pages.

    ``subject`` is the plan object's path, ``part`` the name of its class and ``name`` the field's
    name.
    """
    kind = Plan if part == "Plan" else getattr(schema, part)
    top = _position(Plan, first_field(subject))
    return (PLAN_SECTIONS.index(section), top, _position(kind, name))


def _position(kind: type, name: str) -> int:
    names = list(kind.__dataclass_fields__)  # type: ignore[attr-defined]  # a dataclass
    return names.index(name) if name in names else -1


def finding_place(finding: Finding) -> str:
    return finding.place if finding.subject else WHOLE_PLAN


@dataclass(frozen=True, slots=True)
class OpenField:
    """An unset field, with its label, the first object that lacks it and the count of others."""

    label: str
    first: QuestionPlace
    more: int


def open_fields(missing_values: Iterable[tuple[str, str]], links: PlanLinks) -> list[OpenField]:
    """Group missing values, each an (object path, field name) pair, by their field."""
    values_by_field: dict[tuple[str, str], list[tuple[str, str]]] = {}
    for subject, name in dict.fromkeys(missing_values):
        values_by_field.setdefault(field_at(subject, name), []).append((subject, name))

    fields = []
    for (class_name, field_name), values in values_by_field.items():
        subject, name = values[0]
        first = _place(subject, name, links)
        fields.append(OpenField(label(class_name, field_name), first, more=len(values) - 1))
    return fields


def _place(subject: str, field: str, links: PlanLinks) -> QuestionPlace:
    """Return a ``QuestionPlace`` for an unset field of the object at the path ``subject``.

    Its label is the object's name if the object is in a list, such as a node, and is "" otherwise.
    """
    return QuestionPlace(subject_label(subject) if "/" in subject else "", subject, field, links)
