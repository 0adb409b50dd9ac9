"""Proposal sections that describe the design and resilience of the options not recommended."""

from collections.abc import Callable, Iterator

from planner.core.formatting import and_list
from planner.documents.content.blocks import Block, Text
from planner.documents.proposal.english.failure_table import resilience
from planner.documents.proposal.english.solution import solution
from planner.documents.proposal.english.summary import warning
from planner.documents.proposal.facts import Facts
from planner.documents.proposal.proposal import Proposal
from planner.offers.schema import Option


def by_cluster(facts: Facts, write: Callable[[Facts], tuple[Block, ...]]) -> Iterator[Block]:
    """Yield the document blocks that ``write`` returns for each cluster in a proposal option.

    If there are several clusters, each gets a heading with its name. Small print that is identical
    for several clusters appears only once.
    """
    written: list[Block] = []
    for name, each in facts.clusters:
        if name:
            yield Text(name, "heading")
        own = write(each)
        yield from (block for block in own if block not in written)
        written += (e for e in own if isinstance(e, Text) and e.role == "small")


def which_option(proposal: Proposal) -> tuple[Block, ...]:
    """Return a note on which option the main description is about, or () for a single option."""
    keys = [each.key for each in _others(proposal)]
    if not keys:
        return ()
    others = f"Options {and_list(keys)} are" if keys[1:] else f"Option {keys[0]} is"
    best = proposal.offer.best
    return (Text(f"This section describes option {best}. {others} described further on."),)


def results_apply_to(proposal: Proposal) -> tuple[Block, ...]:
    """Return a note on which option the main failure table is about, or () for a single option."""
    note = Text(f"The following results apply to option {proposal.offer.best}.")
    return (note,) if _others(proposal) else ()


def other_options(
    proposal: Proposal, accent: str, *, with_resilience: bool = True
) -> Iterator[tuple[str, tuple[Block, ...]]]:
    """Yield the (title, blocks) pairs that describe the options the client can order instead."""
    for option in _others(proposal):
        facts = proposal.facts[option.key]
        yield _title(option), (*warning(facts), *by_cluster(facts, solution))
        if with_resilience:
            failures = by_cluster(facts, lambda each: resilience(each, accent))
            yield f"Resilience and capacity of option {option.key}", tuple(failures)


def _title(option: Option) -> str:
    return f"Option {option.key}: {option.name or 'Design'}"


def _others(proposal: Proposal) -> list[Option]:
    offer = proposal.offer
    return [e for e in offer.options if e.key != offer.best and e.key in proposal.facts]
