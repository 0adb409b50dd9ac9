"""Groups a plan's missing values into forms, each with values that are looked up together."""

from collections import Counter
from collections.abc import Iterable, Iterator
from dataclasses import dataclass, replace
from itertools import groupby

from planner.engine import schema
from planner.engine.core.field_paths import leaves
from planner.engine.core.grouping import by_key
from planner.engine.core.hardware.like_parts import LikeParts, like_parts, like_subjects
from planner.engine.core.paths import find_part, names_in, path
from planner.engine.core.plan import Plan
from planner.engine.core.text.subject_labels import LISTS, field_at, subjects_label
from planner.engine.documents.open_questions import OpenQuestion
from planner.engine.documents.open_questions.array_support import support_places
from planner.engine.documents.open_questions.texts import TEXTS, QuestionText, question_text
from planner.engine.rules import Finding, Rule
from planner.models import ClientQuestion
from planner.services.links.client_question_answers import class_at, format_answer_author
from planner.services.links.client_questions import MAX_VALUES
from planner.web.parts.findings.fix_links import PlanLinks
from planner.web.parts.findings.open_questions import QuestionPlace, questions_of

# Fields that differ per object, so one answer cannot apply to several nodes.
PER_OBJECT_FIELDS = frozenset(
    {
        *("address", "iscsi_initiator", "management_address", "rack", "rack_unit", "serial"),
        *("site", "switch", "switch_port", "wwnn", "wwpn"),
    }
)
HARDWARE: dict[type, str] = {  # slug of the model question for each hardware class
    schema.Node: "server",
    schema.Nic: "nic",
    schema.Hba: "hba",
    schema.StorageArray: "storage-system",
}


@dataclass(frozen=True, slots=True)
class FormTopic:
    """What one form asks for: one or more missing plan ``values``.

    Each value is a ``ClientQuestion`` model instance, which is stored in the database only if it
    belongs to a question link. If an entire list of the plan is missing, ``lists`` holds its label
    and a link to the page where it is edited. ``hardware`` holds the identical devices if the
    question is about a hardware model. ``findings`` report the values that rules need.
    """

    slug: str
    text: QuestionText
    values: tuple[ClientQuestion, ...] = ()
    lists: tuple[tuple[str, QuestionPlace], ...] = ()
    hardware: LikeParts | None = None
    findings: tuple[Finding, ...] = ()

    def answers(self, question: OpenQuestion) -> bool:
        places = {(finding.subject, finding.missing) for finding in self.findings}
        places.update((place, value.field) for value in self.values for place in value.places)
        return self.text.slug == question.key and not places.isdisjoint(question.missing)

    @property
    def rules(self) -> list[Rule]:
        return list({finding.rule.id: finding.rule for finding in self.findings}.values())

    @property
    def about(self) -> str:
        """Return the names of the plan objects that the question is about, as one text.

        Return "" if the question's values belong to different objects.
        """
        places = {place_text(value.places) for value in self.values}
        return places.pop() if len(places) == 1 else ""

    @property
    def title(self) -> str:
        """Return the question's title, with the device names added for a hardware question."""
        return f"{self.text.words} ({self.about})" if self.hardware else self.text.words

    @property
    def answered_by(self) -> str:
        """Return who gave the answers that await review, or "" if there are none."""
        has_answer = self.values and self.values[0].answered_at
        return format_answer_author(self.values[0]) if has_answer else ""

    @property
    def is_answered(self) -> bool:
        return all(value.answered_at for value in self.values)

    @property
    def editions(self) -> str:
        """Return a token that identifies the versions of the answers shown for review.

        It prevents applying an answer that changed after the user saw it.
        """
        return " ".join(f"{value.pk}-{value.edition}" for value in self.values if value.pk)


def questions_to_review(answers: Iterable[ClientQuestion]) -> Iterator[FormTopic]:
    """Group the answers received through question links into questions to review.

    Each link's answers are grouped separately, because two people may answer the same question.
    """
    for link, values in groupby(answers, lambda answer: answer.link_id):
        for question in group_into_questions(values):
            yield replace(question, slug=f"{question.slug}-of-{link}")


def form_topics(
    plan: Plan,
    findings: Iterable[Finding],
    links: PlanLinks,
    answers: Iterable[ClientQuestion] = (),
) -> list[FormTopic]:
    """Return the forms for missing values that rules need, and for serials and rack positions.

    A value is omitted if ``answers`` already holds an answer for it that awaits review.
    """
    gaps = _Gaps(plan)
    for unset_field in questions_of(findings, links):
        findings_by_place = by_key(
            ((finding.subject, finding.missing), finding) for finding in unset_field.findings
        )
        for place in unset_field.places:
            gaps.add(unset_field.label, place, findings_by_place[place.subject, place.missing])
    for subject, field in support_places(plan):
        gaps.values.setdefault(("storage/arrays", field), []).append(subject)
    gaps.add_on_site_values()
    return list(gaps.questions(answers))


class _Gaps:
    """Collects what a plan lacks: single values, whole lists and details of hardware models."""

    def __init__(self, plan: Plan) -> None:
        self.plan = plan
        # Each entry is one value to ask for, with the paths of the objects that it applies to. For
        # example, ("nics/NIC1", "mtu") lists that NIC on every node, while ("nodes/HV01", "serial")
        # lists only that node.
        self.values: dict[tuple[str, str], list[str]] = {}
        self.lists_by_slug: dict[str, list[tuple[str, QuestionPlace]]] = {}
        self.findings_by_slug: dict[str, list[Finding]] = {}
        self.findings_by_device: dict[str, list[Finding]] = {}

    def add(self, label: str, place: QuestionPlace, findings: list[Finding]) -> None:
        """Record something that ``findings`` report as missing."""
        # "processor/model" of "nodes/HV01" is the field "model" of "nodes/HV01/processor".
        *nested_steps, field = names_in(place.missing or "")
        subject = "/".join(filter(None, (place.subject, *nested_steps)))
        slug = question_text(*field_at(subject, field)).slug
        is_about_model = slug in HARDWARE.values() or "certification" in (*nested_steps, field)
        if is_about_model:
            self.findings_by_device.setdefault(place.subject, []).extend(findings)
            return
        self.findings_by_slug.setdefault(slug, []).extend(findings)
        is_single_value = any(leaf.path == (field,) for leaf in leaves(class_at(subject, field)))
        if is_single_value:
            self._add_value(subject, field)
        else:
            self.lists_by_slug.setdefault(slug, []).append((label, place))

    def _add_value(self, subject: str, field: str) -> None:
        names = names_in(subject)
        shared_path = subject
        if names[0] == "nodes" and field not in PER_OBJECT_FIELDS:
            shared_path = path(*names[2:])  # Without the node's name, one answer covers all nodes.
        subjects = self.values.setdefault((shared_path, field), [])
        if field == "update_level":  # If no node has one, the rules report only the first node.
            subjects.extend(like_subjects(self.plan, subject, field))
        else:
            subjects.append(subject)

    def add_on_site_values(self) -> None:
        """Add the missing serials and rack positions, after everything that the rules need."""
        for node in self.plan.nodes:
            subject = path("nodes", node.name)
            for field in ("serial", "rack", "rack_unit"):
                if getattr(node, field) is None:
                    self.values.setdefault((subject, field), [subject])

    def questions(self, answers: Iterable[ClientQuestion]) -> Iterator[FormTopic]:
        """Yield the questions. A missing list joins the values of the same question, if any."""
        remaining_lists = dict(self.lists_by_slug)
        for question in group_into_questions(self._unanswered_values(answers)):
            yield replace(
                question,
                lists=tuple(remaining_lists.pop(question.slug, ())),
                findings=tuple(self.findings_by_slug.get(question.slug, ())),
            )
        for slug, lists in remaining_lists.items():
            findings = tuple(self.findings_by_slug[slug])
            yield FormTopic(slug, TEXTS[slug], lists=tuple(lists), findings=findings)
        yield from _model_questions(self.plan, self.findings_by_device)

    def _unanswered_values(self, answers: Iterable[ClientQuestion]) -> Iterator[ClientQuestion]:
        answered = {(place, answer.field) for answer in answers for place in answer.places}
        for (_, field), subjects in self.values.items():
            places = [place for place in dict.fromkeys(subjects) if (place, field) not in answered]
            if places:
                yield ClientQuestion(places=places, field=field)


def _model_questions(
    plan: Plan, findings_by_device: dict[str, list[Finding]]
) -> Iterator[FormTopic]:
    """Yield the question about each hardware model for whose devices there are findings."""
    for question in hardware_questions(plan):
        findings = []
        for device in question.values[0].places:
            findings += findings_by_device.get(device, [])
        if findings:
            yield replace(question, findings=tuple(findings))


def group_into_questions(values: Iterable[ClientQuestion]) -> list[FormTopic]:
    """Group missing plan values into questions, so that related values are asked together.

    A free-text question from the user is never grouped with others. Each question holds at most
    ``MAX_VALUES`` values. The rest are asked once those are answered.
    """
    groups: dict[QuestionText, list[ClientQuestion]] = {}
    for value in values:
        text = QuestionText(f"own-{value.pk}", None, value.words)
        if value.places:
            text = question_text(*field_at(value.places[0], value.field))
        groups.setdefault(text, []).append(value)
    return [FormTopic(text.slug, text, tuple(groups[text][:MAX_VALUES])) for text in groups]


def hardware_questions(plan: Plan) -> Iterator[FormTopic]:
    """Yield a question for each hardware model, prefilled with the values its devices share."""
    counts: Counter[str] = Counter()
    for devices in like_parts(plan):
        if devices.kind not in HARDWARE:
            continue  # processors are covered by the server question
        text = TEXTS[HARDWARE[devices.kind]]
        counts[text.slug] += 1
        values = []
        for qualified_name in text.fields.split():
            part, field = qualified_name.split(".")
            places = [
                f"{device}/processor" if part == "Processor" else device for device in devices.paths
            ]
            distinct_values = {getattr(find_part(plan, place), field) for place in places}
            common = distinct_values.pop() if len(distinct_values) == 1 else None
            values.append(ClientQuestion(places=places, field=field, value=common))
        number = f"-{counts[text.slug]}" if counts[text.slug] > 1 else ""
        yield FormTopic(f"{text.slug}{number}", text, tuple(values), hardware=devices)


def place_text(places: list[str]) -> str:
    """Return a label such as ``HV01 to HV03`` for the plan objects at the paths ``places``.

    Return "" if the paths lead to a group of settings that has no name of its own.
    """
    if not places:
        return ""
    # "nodes/HV01" and "storage/volumes/CSV1" have names, but "quorum/witness" does not.
    steps = names_in(places[0])
    is_named = steps[0] in LISTS or len(steps) > 2
    return subjects_label(places) if is_named else ""
