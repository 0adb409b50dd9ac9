"""Build a plan's open questions, each grouping missing values that are looked up together."""

from collections import Counter
from collections.abc import Iterable, Iterator
from dataclasses import dataclass, replace
from itertools import groupby

from planner import schema
from planner.core.field_paths import leaves
from planner.core.grouping import by_key
from planner.core.hardware import LikeParts, like_parts, like_subjects
from planner.core.paths import find_part, names_in, path
from planner.core.plan import Plan
from planner.core.subject_labels import LISTS, field_at, subjects_label
from planner.models import Question
from planner.rules import Finding, Rule
from planner.rules.stages import STAGE_TITLES, STAGES, Stage, stage_of
from planner.services.client_question_answers import class_at, format_answer_author
from planner.services.client_questions import MAX_VALUES
from planner.web.findings.fix_links import PlanLinks
from planner.web.findings.open_questions import QuestionPlace, questions_of
from planner.web.findings.suggested_owner import TEXTS, QuestionText, question_text

# Fields that differ per object, so one answer cannot apply to several nodes.
OWN = frozenset(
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
class OpenQuestion:
    """A question on the Questions page, which asks for one or more missing plan ``values``.

    Each value is a ``Question`` model instance, which is stored in the database only if it belongs
    to a question link. If an entire list of the plan is missing, ``lists`` holds its label and a
    link to the page where it is edited. ``hardware`` holds the identical devices if the question is
    about a hardware model. ``for_handover`` names fields that can wait because no rule needs them.
    ``findings`` report the values that rules do need.
    """

    slug: str
    text: QuestionText
    values: tuple[Question, ...] = ()
    lists: tuple[tuple[str, QuestionPlace], ...] = ()
    hardware: LikeParts | None = None
    for_handover: tuple[str, ...] = ()
    findings: tuple[Finding, ...] = ()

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
        return (
            format_answer_author(self.values[0])
            if self.values and self.values[0].answered_at
            else ""
        )

    @property
    def is_answered(self) -> bool:
        return all(value.answered_at for value in self.values)

    @property
    def editions(self) -> str:
        """Return a token that identifies the versions of the answers shown for review.

        It prevents applying an answer that changed after the user saw it.
        """
        return " ".join(f"{value.pk}-{value.edition}" for value in self.values if value.pk)

    @property
    def stage(self) -> Stage:
        missing = [value.field for value in self.values if value.value is None]
        missing += [place.missing or "" for _, place in self.lists]
        if self.hardware and self.hardware.first.certification is None:
            missing.append("certification")
        stages: list[Stage] = [
            "handover" if field in self.for_handover else stage_of(field) for field in missing
        ]
        return min(stages, key=STAGES.index, default="order")

    @property
    def needed_for(self) -> str:
        return STAGE_TITLES[self.stage].lower()


def questions_to_review(answers: Iterable[Question]) -> Iterator[OpenQuestion]:
    """Group the answers received through question links into questions to review.

    Each link's answers are grouped separately, because two people may answer the same question.
    """
    for link, values in groupby(answers, lambda answer: answer.link_id):
        for question in group_into_questions(values):
            yield replace(question, slug=f"{question.slug}-of-{link}")


def open_questions(
    plan: Plan, findings: Iterable[Finding], links: PlanLinks, answers: Iterable[Question] = ()
) -> list[OpenQuestion]:
    """Return questions for missing values that rules need, and for serials and rack positions.

    The questions are sorted by the project stage that needs them. Within a stage, questions for
    other people come before those for the plan's author. A value is omitted if ``answers`` already
    holds an answer for it that awaits review.
    """
    answered = {(place, answer.field) for answer in answers for place in answer.places}
    values: dict[tuple[str, str], list[str]] = {}
    lists: dict[str, list[tuple[str, QuestionPlace]]] = {}
    models: dict[str, list[Finding]] = {}  # by the path of the device
    reasons: dict[str, list[Finding]] = {}  # by the slug of the question
    needed = questions_of(findings, links)
    findings_by_place = by_key(
        ((finding.subject, finding.missing), finding)
        for question in needed
        for finding in question.findings
    )
    for name, place in (
        (question.label, place) for question in needed for place in question.places
    ):
        *nested_steps, field = (place.missing or "").split("/")
        subject = "/".join(filter(None, (place.subject, *nested_steps)))
        text = question_text(*field_at(subject, field))
        if text.slug in HARDWARE.values() or "certification" in (*nested_steps, field):
            models.setdefault(place.subject, []).extend(
                findings_by_place[place.subject, place.missing]
            )
            continue
        reasons.setdefault(text.slug, []).extend(findings_by_place[place.subject, place.missing])
        if (field,) not in (leaf.path for leaf in leaves(class_at(subject, field))):
            lists.setdefault(text.slug, []).append((name, place))
        else:
            is_own = field in OWN or names_in(subject)[0] != "nodes"
            key = subject if is_own else path(*names_in(subject)[2:])
            # If no node has an update level, the rules report only the first node.
            subjects = (
                like_subjects(plan, subject, field) if field == "update_level" else (subject,)
            )
            values.setdefault((key, field), []).extend(subjects)
    can_wait = () if any(field == "rack" for _, field in values) else ("rack",)
    for node in plan.nodes:
        for field in ("serial", "rack", "rack_unit"):
            if getattr(node, field) is None:
                values.setdefault((path("nodes", node.name), field), [path("nodes", node.name)])
    missing = (
        Question(places=places, field=field)
        for (_, field), paths in values.items()
        if (places := [place for place in dict.fromkeys(paths) if (place, field) not in answered])
    )
    questions = [
        replace(question, lists=tuple(lists.pop(question.slug, ())), for_handover=can_wait)
        for question in group_into_questions(missing)
    ]
    questions += [OpenQuestion(slug, TEXTS[slug], lists=tuple(lists[slug])) for slug in lists]
    questions = [
        replace(question, findings=tuple(reasons.get(question.slug, ()))) for question in questions
    ]
    questions += _about_models(plan, models)
    order = {slug: index for index, slug in enumerate(TEXTS)}
    return sorted(
        questions,
        key=lambda open_question: (
            STAGES.index(open_question.stage),
            open_question.text.owner is None,
            order[open_question.text.slug],
        ),
    )


def _about_models(plan: Plan, findings: dict[str, list[Finding]]) -> Iterator[OpenQuestion]:
    """Yield the question about each hardware model for whose devices there are ``findings``."""
    for question in hardware_questions(plan):
        if model_findings := [
            finding for place in question.values[0].places for finding in findings.get(place, ())
        ]:
            yield replace(question, findings=tuple(model_findings))


def group_into_questions(values: Iterable[Question]) -> list[OpenQuestion]:
    """Group missing plan values into questions, so that related values are asked together.

    A free-text question from the user is never grouped with others. Each question holds at most
    ``MAX_VALUES`` values. The rest are asked once those are answered.
    """
    groups: dict[QuestionText, list[Question]] = {}
    for value in values:
        text = QuestionText(f"own-{value.pk}", None, value.words)
        if value.places:
            text = question_text(*field_at(value.places[0], value.field))
        groups.setdefault(text, []).append(value)
    return [OpenQuestion(text.slug, text, tuple(groups[text][:MAX_VALUES])) for text in groups]


def hardware_questions(plan: Plan) -> Iterator[OpenQuestion]:
    """Yield a question for each hardware model, prefilled with the values its devices share."""
    counts: Counter[str] = Counter()
    for like in like_parts(plan):
        if like.kind not in HARDWARE:
            continue  # processors are covered by the server question
        text = TEXTS[HARDWARE[like.kind]]
        counts[text.slug] += 1
        values = []
        for part, field in (name.split(".") for name in text.fields.split()):
            places = [
                f"{device}/processor" if part == "Processor" else device for device in like.paths
            ]
            distinct_values = {getattr(find_part(plan, place), field) for place in places}
            common = distinct_values.pop() if len(distinct_values) == 1 else None
            values.append(Question(places=places, field=field, value=common))
        number = f"-{counts[text.slug]}" if counts[text.slug] > 1 else ""
        yield OpenQuestion(f"{text.slug}{number}", text, tuple(values), hardware=like)


def place_text(places: list[str]) -> str:
    """Return a label such as ``HV01 to HV03`` for the plan objects at the paths ``places``.

    Return "" if the paths lead to a group of settings that has no name of its own.
    """
    first = names_in(places[0]) if places else [""]
    is_named = first[0] in LISTS or len(first) > 2
    return subjects_label(places) if is_named else ""
