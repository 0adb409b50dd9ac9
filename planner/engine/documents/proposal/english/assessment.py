"""The first page of a proposal for assessing a running cluster. It gives none of the results."""

from collections.abc import Iterator

from planner.engine.documents.content.blocks import (
    Block,
    Bullets,
    Callout,
    KeyFigures,
    Panel,
    Panels,
    Strong,
    Text,
)
from planner.engine.documents.proposal.english.client_request import answer_blocks
from planner.engine.documents.proposal.english.schedule import timeline
from planner.engine.documents.proposal.english.situation import background
from planner.engine.documents.proposal.english.summary import (
    key_figures,
    next_steps,
    platform_name,
    why_now,
)
from planner.engine.documents.proposal.proposal import Proposal

TITLE = "Assessing your Hyper-V cluster"
QUESTIONS = (
    "What stops if a server, a switch, a cable or the storage fails",
    "Whether there is enough capacity with one server down",
    "Whether the configuration meets Microsoft's requirements for support",
)
RESULTS = (
    "A written assessment, with the most serious findings first",
    "Our recommended changes, and the hardware that they would need",
    "Documentation of your servers, networks and storage",
)


def lead(proposal: Proposal) -> tuple[str, ...]:
    _, platform = platform_name(proposal.best)
    method = ". We simulate failures in a software model, so no virtual machine has to stop."
    return "We propose an ", Strong(f"assessment of your {platform}"), method


def scope(proposal: Proposal) -> Iterator[Block]:
    yield from background(proposal)
    yield Panels(
        (
            Panel("What we examine", (Bullets("", QUESTIONS),)),
            Panel("What you receive", (Bullets("", RESULTS),)),
        )
    )


def summary(proposal: Proposal, accent: str) -> Iterator[Block]:
    if reason := why_now(proposal):
        yield Text(reason)
    yield from scope(proposal)
    yield from answer_blocks(proposal, ())
    yield KeyFigures(tuple(key_figures(proposal)))
    yield from timeline(proposal, accent)
    yield Callout("Next steps", next_steps(proposal), calculated="dates")
