"""The risks that let one failure stop all VMs, for the first page, the client's page and Send."""

from collections.abc import Iterator
from dataclasses import replace
from typing import NamedTuple

from planner.engine.analysis.failures.effects import OUTAGE
from planner.engine.core.grouping import by_key
from planner.engine.core.text.formatting import and_list
from planner.engine.documents.content.blocks import Callout
from planner.engine.documents.proposal.english.failures import describe_failure, describe_line
from planner.engine.documents.proposal.english.words import sentence
from planner.engine.documents.proposal.facts import Facts
from planner.engine.documents.proposal.failure_lines import FailureLine
from planner.engine.documents.proposal.proposal import Proposal
from planner.engine.rules.expected_outages import is_expected_outage

TITLE = "A single failure can stop all VMs"
SECOND_CARD = "A second card for these connections would remove this risk"


class TotalOutage(NamedTuple):
    """A sentence about a risk, with the first option and cluster that have it."""

    text: str
    option: str
    cluster: str


def outage_lines(facts: Facts) -> list[FailureLine]:
    """Return the rows of a cluster's failure table that state such a risk."""
    lines = []
    for line in facts.failures:
        subject = line.subjects[0]
        if line.outcome.effect != OUTAGE or line.outcome.is_open or subject == "maintenance":
            continue
        if not is_expected_outage("array" if subject == "storage" else subject, facts.report):
            lines.append(line)
    return lines


def total_outages(proposal: Proposal) -> list[TotalOutage]:
    """Return each risk once. It names the options, unless all of them have it."""
    if proposal.is_assessment:
        return []
    outages = []
    for (cluster, clause), keys in by_key(_clauses_by_option(proposal)).items():
        options = list(dict.fromkeys(keys))
        places = [f"in {cluster}"] if cluster else []
        if len(options) < len(proposal.offer.keys):
            places.append(f"with option{'s' if len(options) > 1 else ''} {and_list(options)}")
        text = f"{' '.join(places)}, {clause}" if places else clause
        outages.append(TotalOutage(f"{sentence(text)}.", options[0], cluster))
    return outages


def _clauses_by_option(proposal: Proposal) -> Iterator[tuple[tuple[str, str], str]]:
    for key, option in proposal.facts.items():
        for cluster, facts in option.clusters:
            for line in outage_lines(facts):
                impact = describe_line(replace(line, is_worst=False), facts)
                if line.is_worst:  # Other parts of this kind do less harm.
                    impact = f"{impact} in the worst case"
                clause = f"if {describe_failure(line, facts)}, {impact}"
                if line.card:
                    clause = f"if a server's {line.card} card fails, {impact}. {SECOND_CARD}"
                yield (cluster, clause), key


def outage_warning(proposal: Proposal) -> tuple[Callout, ...]:
    text = " ".join(outage.text for outage in total_outages(proposal))
    return (Callout(TITLE, text, is_warning=True),) if text else ()
