"""Result texts, error messages and text helpers shared by the Test-Cluster report parsers."""

from planner.engine.validation.report import MessageLevel, ReportedOutcome, ReportMessage

UPLOAD_HINT = (
    "Upload the .htm file whose name begins with “Validation Report” from the "
    r"C:\Windows\Cluster\Reports folder on one of the nodes."
)
NOT_A_REPORT = f"The file is not a Test-Cluster validation report. {UPLOAD_HINT}"
CUT_OFF = f"The report is incomplete, so tests may be missing. Copy the file again. {UPLOAD_HINT}"

MAX_CHARACTERS = 2000  # per text
MAX_INFO, MAX_MARKED = 20, 100  # informational and other messages kept per test

OUTCOMES = {
    "success": ReportedOutcome.SUCCESS,
    "warning": ReportedOutcome.WARNING,
    "failed": ReportedOutcome.FAILED,
    "fail": ReportedOutcome.FAILED,
    "canceled": ReportedOutcome.CANCELLED,
    "cancelled": ReportedOutcome.CANCELLED,
    "not run": ReportedOutcome.NOT_RUN,
    "not applicable": ReportedOutcome.NOT_APPLICABLE,
}


def outcome_of(text: str) -> ReportedOutcome:
    """Return the outcome for a result text, or ``OTHER`` if the text is not recognized."""
    return OUTCOMES.get(text.casefold().rstrip("."), ReportedOutcome.OTHER)


def one_line(text: str) -> str:
    """Collapse text to one line of limited length, replacing NULs that databases reject."""
    line = " ".join(text.replace("\0", "\ufffd").split())
    return line if len(line) <= MAX_CHARACTERS else f"{line[: MAX_CHARACTERS - 1]}…"


def important_lines(messages: list[ReportMessage]) -> tuple[tuple[ReportMessage, ...], int]:
    """Return a pair: the output messages of a test to keep, and the number cut off by limits.

    The messages stay in order, and lines with start and stop times are dropped. At most
    ``MAX_INFO`` informational messages and ``MAX_MARKED`` warnings and errors are kept.
    """
    candidates = [
        message for message in messages if not message.text.startswith(("Start: ", "Stop: "))
    ]
    quota = {"info": MAX_INFO, "other": MAX_MARKED}
    important = []
    for message in candidates:
        kind = "info" if message.weight is MessageLevel.INFO else "other"
        if quota[kind]:
            quota[kind] -= 1
            important.append(message)
    return tuple(important), len(candidates) - len(important)
