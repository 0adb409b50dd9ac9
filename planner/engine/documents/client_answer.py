"""The page that records a client's acceptance or rejection, appended to a released document."""

import re
from dataclasses import dataclass

from planner.engine.documents.content.blocks import Definitions, Section, Text
from planner.engine.documents.content.document import Document, clean_texts

NO_SPACES = re.compile("(?!)")  # never matches, so no space becomes non-breaking


@dataclass(frozen=True, slots=True, kw_only=True)
class ClientAnswer:
    """A client's decision to accept or decline a released document.

    ``on`` is the ISO date of the decision, and ``at`` is its date and time formatted for display.
    ``release`` names the document, and ``address`` is the URL for verifying that document.
    ``reason`` holds the client's reason for declining or, after an acceptance, the client's answers
    about the assumptions in the document.
    """

    accepted: bool
    title: str
    release: str
    name: str
    role: str
    option: str
    reason: str
    on: str
    at: str
    team: str
    address: str
    accent: str
    logo: str


def answer_document(answer: ClientAnswer) -> Document:
    title = "Accepted by the client" if answer.accepted else "Declined by the client"
    rows = (
        ("Document", answer.release),
        ("Option", answer.option),
        ("Name", answer.name),
        ("Role", answer.role),
        ("Date", answer.at),
        ("Answers" if answer.accepted else "Reason", answer.reason),
    )
    explanation = (
        "The client submitted this response on the web page for this published version, without "
        "signing in."
    )
    if answer.address:
        explanation += (
            f" To verify that this version is authentic and current, go to {answer.address}"
        )
    details = Definitions(tuple((label, text) for label, text in rows if text))
    document = Document(
        kind="Client response",
        title=title,
        subtitle=answer.title,
        facts=(),
        footer=f"{answer.title}, {answer.release}",
        sections=(Section("", "", (details, Text(explanation, "small"))),),
        author=answer.team,
        accent=answer.accent,
        logo=answer.logo,
        made_on=answer.on,
        language="en-US",
    )
    return clean_texts(document, NO_SPACES)
