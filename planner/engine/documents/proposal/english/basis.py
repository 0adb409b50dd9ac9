"""Proposal text on assumptions, exclusions and open questions that may affect the price."""

from dataclasses import replace

from planner.engine.core.text.formatting import and_list
from planner.engine.documents.content.blocks import (
    Block,
    Bullets,
    Heading,
    Panel,
    Panels,
    TableCell,
    Text,
    make_trimmed_table,
)
from planner.engine.documents.open_questions import due_questions
from planner.engine.documents.open_questions.texts import Owner
from planner.engine.documents.proposal.english.offered_work import excluded_work
from planner.engine.documents.proposal.english.words import count_with_noun, short_date
from planner.engine.documents.proposal.proposal import Proposal
from planner.engine.offers.published import OfferedQuestion
from planner.engine.offers.schema import Question

CONDITIONS = "The price and the downtime depend on these assumptions:"
CONDITIONS_OF_CHANGE = (
    "The price and the downtime depend on these assumptions about your current cluster:"
)
OWNERS: dict[Owner, str] = {
    Owner.NETWORK: "Your network team",
    Owner.STORAGE: "Your storage team",
    Owner.DIRECTORY: "Your Windows team",
    Owner.SITE: "Your facilities team",
    Owner.CLIENT: "Your project lead",
}


def exclusions(proposal: Proposal) -> tuple[str, ...]:
    """Return the offer's exclusions, followed by the work and VMs that its plans leave out."""
    clusters = proposal.best.clusters if proposal.facts else ()
    count = sum(facts.plan.powered_off_vms or 0 for _, facts in clusters)
    texts = [
        *(proposal.offer.exclusions or ()),
        *excluded_work(proposal),
        *_other_clusters(proposal),
    ]
    if count:
        vms = count_with_noun(count, "powered-off VM") if count > 1 else "powered-off VM"
        texts.append(f"Hosting and migration of the {vms} in your inventory")
    return tuple(texts)


def _other_clusters(proposal: Proposal) -> tuple[str, ...]:
    others = proposal.offer.other_clusters or ()  # "" stands for the hosts without a cluster
    names = [name for name in others if name]
    places = [f"in your {and_list(names)} cluster{'s' if len(names) > 1 else ''}"] if names else []
    if "" in others:
        places.append("on standalone hosts")
    return (f"Hosting and migration of the VMs {and_list(places)}",) if places else ()


def basis(proposal: Proposal) -> tuple[Block, ...]:
    """Return the conditions, assumptions and exclusions on which the price is based."""
    blocks: list[Block] = []
    if conditions := proposal.offer.conditions:
        is_about_today = proposal.is_change and proposal.best.describes_extras
        lead = CONDITIONS_OF_CHANGE if is_about_today else CONDITIONS
        blocks.append(Bullets(lead, conditions, calculated="scope"))
    panels = []
    if assumptions := proposal.offer.assumptions:
        panels.append(
            Panel("Other assumptions" if conditions else "Assumptions", (Bullets("", assumptions),))
        )
    if excluded := exclusions(proposal):
        panels.append(Panel("Exclusions", (Bullets("", excluded, "cross", calculated="scope"),)))
    if panels:
        blocks.append(Panels(tuple(panels)))
    return tuple(blocks)


def questions(proposal: Proposal) -> tuple[Block, ...]:
    """Return the proposal's open questions as blocks, or () if there are none."""
    open_questions = proposal.offer.questions
    if open_questions is None:
        open_questions = tuple(
            Question(question=asked.question, who=asked.who) for asked in plan_questions(proposal)
        )
    if not open_questions:
        return ()
    headings = (
        Heading("Open questions that may affect the price or schedule", 68, "text"),
        Heading("Owner", 23, "text"),
        Heading("Impact", 29, "text"),
    )
    rows = tuple(
        (
            TableCell(question.question),
            TableCell(_owner_and_due_date(question)),
            TableCell(question.effect or ""),
        )
        for question in open_questions
    )
    return (
        replace(make_trimmed_table(headings, rows), dense=True),
        Text(
            "You can place your order before these questions are answered. Any resulting change "
            "to the price or schedule requires your written approval.",
            "small",
        ),
    )


def _owner_and_due_date(question: Question) -> str:
    due_date = f"by {short_date(question.by)}" if question.by else ""
    return ", ".join(filter(None, (question.who, due_date)))


def plan_questions(proposal: Proposal) -> tuple[OfferedQuestion, ...]:
    """Return the open questions that are due before the order, and that the client can answer."""
    if proposal.is_published:
        return proposal.offer.published.questions if proposal.offer.published else ()
    if proposal.is_assessment:  # Answering them is the work on offer.
        return ()
    owners = {}
    for _, facts in proposal.best.clusters:
        for question in due_questions(facts.report, "order"):
            if question.owner:
                owners[question.text] = OWNERS[question.owner]
    return tuple(OfferedQuestion(question=text, who=who) for text, who in owners.items())
