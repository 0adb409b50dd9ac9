"""Prints the open questions, and warns of placeholder names and addresses."""

from collections.abc import Iterable, Sequence
from dataclasses import replace

from planner.engine.core.text.formatting import pluralize
from planner.engine.documents.content.blocks import Callout, Heading, Section, Table, TableCell
from planner.engine.documents.open_questions import OpenQuestion
from planner.engine.documents.open_questions.placeholders import IN_COMMANDS
from planner.engine.rules.stages import STAGE_TITLES

BEFORE_ORDER = ("proposal", "order")
HEADINGS = (
    Heading("No.", 5, "text"),
    Heading("Question", 29, "text"),
    Heading("Assumed or missing", 37, "text"),
    Heading("Needed before", 11, "text"),
    Heading("Answer", 18, "text"),
)


def question_table(questions: Sequence[OpenQuestion]) -> tuple[Table, ...]:
    rows = []
    for number, question in enumerate(questions, start=1):
        how = ""
        if question.guess:
            fact = question.guess.fact
            how = f"To find out, run {fact.how}" if fact.is_command else fact.how
        cells = (
            TableCell(str(number)),
            TableCell(question.text),
            TableCell(question.details, note=how),
            TableCell(STAGE_TITLES[question.due]),
            TableCell("", "blank"),
        )
        rows.append(cells)
    caption = pluralize(len(rows), "open question")
    return (Table(caption, HEADINGS, tuple(rows), dense=True),) if rows else ()


def approver_questions(questions: Sequence[OpenQuestion]) -> tuple[Table, ...]:
    """Return the table of the questions that are due before the order."""
    due = [question for question in questions if question.due in BEFORE_ORDER]
    later_count = len(questions) - len(due)
    note = f"{later_count} more can wait until the build. See the technical appendix."
    return tuple(replace(table, note=note if later_count else "") for table in question_table(due))


def later_questions(questions: Sequence[OpenQuestion]) -> tuple[Table, ...]:
    return question_table([question for question in questions if question.due not in BEFORE_ORDER])


def placeholder_statements(questions: Sequence[OpenQuestion]) -> list[str]:
    """Return what is only a placeholder in the commands."""
    guesses = (question.guess for question in questions if question.guess)
    return [guess.statement for guess in guesses if guess.fact in IN_COMMANDS]


def with_placeholder_warning(
    part: Iterable[Section], questions: Sequence[OpenQuestion]
) -> list[Section]:
    """Start a part with the names and addresses that nobody should configure yet."""
    sections = [section for section in part if section.body]
    statements = placeholder_statements(questions)
    if not (sections and statements):
        return sections
    remedy = "Have the real values entered in the plan, and print this part again."
    warning = Callout("", " ".join((*statements, remedy)), is_warning=True)
    first, *others = sections
    return [replace(first, body=(warning, *first.body)), *others]
