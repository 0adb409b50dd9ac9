"""The one list of what is still open in a plan. Its length is the only count that people see."""

from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from typing import NamedTuple

from planner.engine.change_plan import change_plan
from planner.engine.change_plan.guesses import Fact, OpenGuess, open_guesses
from planner.engine.change_plan.guesses.headroom import unfitting_guesses
from planner.engine.core.grouping import by_key
from planner.engine.core.paths import (
    field_path,
    find_part,
    find_value,
    is_within,
    names_in,
    parts_at,
    path,
    pattern_of,
)
from planner.engine.core.plan import Plan
from planner.engine.core.running.unread_nodes import unread_nodes
from planner.engine.core.text.formatting import join_names
from planner.engine.core.text.question_sentences import question_sentence
from planner.engine.core.text.subject_labels import field_at
from planner.engine.documents.build_steps.migration.beside_cluster import printed_plan
from planner.engine.documents.open_questions.array_support import (
    ARRAY_SUPPORT,
    support_details,
    support_places,
)
from planner.engine.documents.open_questions.missing_text import Place, describe_missing
from planner.engine.documents.open_questions.placeholders import IN_COMMANDS, open_placeholders
from planner.engine.documents.open_questions.texts import TEXTS, Owner, QuestionText, question_text
from planner.engine.documents.proposal.failures import open_places, open_racks
from planner.engine.rules import Finding, Report
from planner.engine.rules.report import GRAVE
from planner.engine.rules.stages import STAGES, Stage, stage_of
from planner.engine.vm_moves.appliances import undecided_vms, unlisted_appliances

UNREAD_NODES = "unread-nodes"
APPLIANCES = "appliances"


@dataclass(frozen=True, slots=True)
class OpenQuestion:
    """``guess`` is what the plan assumes until there is an answer, if it assumes anything.

    ``details`` says in sentences what is assumed or missing.
    """

    key: str
    text: str
    details: str
    due: Stage
    missing: tuple[Place, ...]
    guess: OpenGuess | None = None
    owner: Owner | None = Owner.CLIENT  # None is the plan's author.


class MissingAnswer(NamedTuple):
    key: str  # of the open question that asks for it
    text: str


def open_questions(report: Report) -> list[OpenQuestion]:
    """Return the same list at every project stage, with the most urgent question first.

    Within a stage, those that can decide the verdict or the downtime come first.
    This simulates failures, so it is too slow for live checks and for lists of plans.
    """
    plan = report.plan
    stated = (*open_guesses(plan), *open_placeholders(plan), *unfitting_guesses(plan, report.eased))
    guesses = tuple({guess.fact.key: guess for guess in stated}.values())  # The last wording wins.
    decisive = {*_decisive_places(report.all_findings), *_for_downtime(plan)}
    places = by_key((_key(plan, place, guesses), place) for place in _missing(report))
    questions = []
    if missing := places.get(UNREAD_NODES):
        text = f"What is the configuration of {join_names(unread_nodes(plan))}?"
        details = "The plan has no data about the hardware or the settings."
        questions.append(OpenQuestion(UNREAD_NODES, text, details, _due(missing), tuple(missing)))
    if question := appliance_question(plan):
        questions.append(question)
    if arrays := support_places(plan):
        text, details = TEXTS[ARRAY_SUPPORT].words, support_details(plan)
        questions.append(OpenQuestion(ARRAY_SUPPORT, text, details, "order", arrays, owner=None))
    for guess in guesses:
        questions.append(guess_question(guess, places.get(guess_key(guess.fact), ())))
    for key, topic in TEXTS.items():
        if missing := places.get(key):
            questions.append(_topic_question(plan, topic, missing))

    def urgency(question: OpenQuestion) -> tuple[int, bool]:
        return STAGES.index(question.due), decisive.isdisjoint(question.missing)

    return sorted(questions, key=urgency)


def due_questions(report: Report, stage: Stage) -> list[OpenQuestion]:
    stages = STAGES[: STAGES.index(stage) + 1]
    return [question for question in open_questions(report) if question.due in stages]


def after_ordering(questions: Iterable[OpenQuestion]) -> list[OpenQuestion]:
    """Leave out the question whose answer can no longer change anything."""
    return [question for question in questions if question.key != ARRAY_SUPPORT]


def missing_answer(report: Report) -> MissingAnswer | None:
    """Return the first answer for lack of which the verdict is Incomplete."""
    if report.verdict != "incomplete":
        return None
    decisive = _decisive_places(report.findings)
    questions = open_questions(report)
    first = next(question for question in questions if set(question.missing).intersection(decisive))
    if first.key not in TEXTS:
        return MissingAnswer(first.key, first.text)
    # A topic covers many values, so its own wording would not name the decisive one.
    place = next(place for place in decisive if place in first.missing)
    return MissingAnswer(first.key, question_sentence(*place))


def appliance_question(plan: Plan) -> OpenQuestion | None:
    names = undecided_vms(plan)
    if not names:
        return None
    unlisted = {vm.name for vm in unlisted_appliances(plan)}
    sentences = []
    if retired := [name for name in names if name in unlisted]:
        sentences.append(
            f"The plan deletes {join_names(retired)}, which the client may still need."
        )
    if migrated := [name for name in names if name not in unlisted]:
        sentences.append(
            f"The plan migrates {join_names(migrated)}, although the name or the guest OS "
            "suggests a VMware appliance."
        )
    text = "Which VMs are still needed after leaving VMware?"
    return OpenQuestion(APPLIANCES, text, " ".join(sentences), "proposal", ())


def guess_key(fact: Fact) -> str:
    return f"guess-{fact.key}"


def guess_question(guess: OpenGuess, missing: Sequence[Place] = ()) -> OpenQuestion:
    fact = guess.fact
    if fact in IN_COMMANDS:
        details = guess.statement
    elif fact.otherwise:
        details = f"We assume so. Otherwise, {fact.otherwise}."
    else:
        details = f"Assumed: {guess.statement}"
    due = _due(missing, "build" if fact in IN_COMMANDS else "proposal")
    owner = Owner.CLIENT if fact.is_for_client else None
    return OpenQuestion(guess_key(fact), fact.question, details, due, tuple(missing), guess, owner)


def _topic_question(plan: Plan, topic: QuestionText, missing: Sequence[Place]) -> OpenQuestion:
    devices = (find_part(plan, subject) for subject, _ in missing)
    is_follow_up = topic.follow_up and all(getattr(device, "model", None) for device in devices)
    if topic.slug == "witness":
        is_follow_up = _has_witness_share(plan)
    text = topic.follow_up if is_follow_up else topic.words
    details = f"Missing: {describe_missing(plan, missing)}."
    if set(missing).intersection(_for_downtime(plan)):
        details += " The downtime depends on the answer."
    return OpenQuestion(topic.slug, text, details, _due(missing), tuple(missing), owner=topic.owner)


def _has_witness_share(plan: Plan) -> bool:
    running = plan.baseline or (plan if plan.is_existing else None)
    running_type = running.quorum.witness.type if running else None
    return bool(plan.quorum.witness.path) or (running_type or "").startswith("file_share")


def _due(missing: Sequence[Place], latest: Stage = "handover") -> Stage:
    stages: list[Stage] = [latest, *(stage_of(field) for _, field in missing)]
    return min(stages, key=STAGES.index)


def _decisive_places(findings: Iterable[Finding]) -> list[Place]:
    return [
        (finding.subject, finding.missing)
        for finding in findings
        if finding.missing and finding.rule.worst in GRAVE
    ]


def _for_downtime(plan: Plan) -> tuple[Place, ...]:
    """Skip a migration, whose waves are slow to plan and need only what the rules ask for."""
    return () if plan.moves_from_hosts else change_plan(plan).missing_values


def _missing(report: Report) -> list[Place]:
    """Return the values that a rule, the downtime or the result of a failure depends on."""
    plan = report.plan
    places = set(_for_downtime(plan))
    for finding in report.all_findings:
        if finding.missing:
            places.add((finding.subject, finding.missing))
    if plan.nodes:
        places.update(open_places(plan), open_racks(plan))
    # A new cluster cannot share these with the running one, so its commands have blanks for them.
    for pattern in ("cluster/name", "cluster/addresses/*/address"):
        for names, value in parts_at(plan, pattern):
            if value and find_value(printed_plan(plan), names) is None:
                places.add(("cluster", path(*names[1:])))
    return sorted(places)


def _key(plan: Plan, place: Place, guesses: Sequence[OpenGuess]) -> str:
    """Return the one question that asks for a value. A guess has the more specific wording."""
    subject, field = place
    if any(is_within(subject, path("nodes", name)) for name in unread_nodes(plan)):
        return UNREAD_NODES
    pattern = pattern_of(Plan, tuple(names_in(field_path(subject, field))))
    for guess in guesses:
        if any(is_within(guessed, pattern) for guessed in guess.fact.paths):
            return guess_key(guess.fact)
    asked_with = "model" if "certification" in names_in(field) else field
    return question_text(*field_at(subject, asked_with)).slug
