"""Reads the answers that a client gave when accepting a proposal, which are stored one per line."""

from dataclasses import dataclass

from planner.engine.offers.clauses import Clause
from planner.engine.offers.stored_texts import clause_of
from planner.models import ClientReply

# Stored acceptances contain these words, so they must not be reworded.
YES = "Yes"
NO = "No"
UNSURE = "I do not know"
ORDERED = "Optional item ordered"
PURCHASE_ORDER = "Purchase order number"


@dataclass(frozen=True, slots=True)
class AssumptionAnswer:
    """A client's answer to an assumption, whose ``text`` has no final period."""

    text: str
    answer: str

    def __str__(self) -> str:
        """Return the line that is stored."""
        return f"{self.text}: {self.answer}"

    @property
    def has_one_circuit(self) -> bool:
        return self.answer == NO and clause_of(f"{self.text}.") is Clause.TWO_CIRCUITS


def not_confirmed(reply: ClientReply) -> list[AssumptionAnswer]:
    """Return the assumptions to which the accepting client answered "No" or "I do not know"."""
    answers = []
    for line in reply.text.splitlines():
        if line.startswith((PURCHASE_ORDER, ORDERED)):
            continue
        assumption, _, answer = line.rpartition(": ")
        if assumption and answer in (NO, UNSURE):
            answers.append(AssumptionAnswer(assumption, answer))
    return answers


def to_review(reply: ClientReply | None) -> list[AssumptionAnswer]:
    """Return the unconfirmed assumptions of an acceptance that the team has not reviewed yet."""
    if reply is None or reply.kind != ClientReply.Kind.ACCEPTED or reply.read_at:
        return []
    return not_confirmed(reply)
