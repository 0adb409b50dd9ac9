"""The proposal's tables of the client's objectives and requirements."""

from collections.abc import Iterator
from dataclasses import replace

from planner.analysis.failures.effects import UNNOTICED
from planner.analysis.requirements import AnsweredRequirement
from planner.documents.content.blocks import Block, Heading, Table, TableCell, make_trimmed_table
from planner.documents.proposal.english.failures import describe_failure, describe_user_impact
from planner.documents.proposal.english.recovery import recovery_conditions
from planner.documents.proposal.english.site_conditions import site_proviso
from planner.documents.proposal.english.words import growth, sentence, short_date, titles
from planner.documents.proposal.facts import Facts
from planner.documents.proposal.failures import SUBJECTS, FailureLine, outcome_of
from planner.documents.proposal.proposal import Proposal
from planner.rules import Level
from planner.schema import Requirement

# Explanations for client requirements that no simulated failure covers, by measure and whether it
# is met.
ANSWERS = {
    ("recovery", True): "the VMs start at the recovery site within the required time",
    ("recovery", False): "the VMs do not start at the recovery site within the required time",
    ("site_failure", False): "all servers are at a single site",
    ("maintenance_failure", False): "no other server would be available to take over",
}


def goals(proposal: Proposal) -> Iterator[Block]:
    """Yield a table of the project goals and how each will be demonstrated to the client."""
    offered = proposal.offer.goals or ()
    if offered:
        headings = (
            Heading("Project objective", 43, "text"),
            Heading("How we demonstrate it", 57, "text"),
        )
        rows = ((TableCell(goal.goal, "strong"), TableCell(goal.proof or "")) for goal in offered)
        yield replace(make_trimmed_table(headings, rows), dense=True)


def requirements(proposal: Proposal) -> Iterator[Block]:
    """Yield a table of the client's requirements that shows whether each option meets them."""
    options = [option for option in proposal.offer.options if option.key in proposal.facts]
    if not proposal.requirements or not options:
        return
    width = 60 // len(options)
    headers = [f"Option {option.key}" if len(options) > 1 else "Our response" for option in options]
    headings = (
        Heading("Requirement", 100 - width * len(options), "text"),
        *(Heading(header, width, "text") for header in headers),
    )
    answers = zip(*(proposal.answers(option.key) for option in options), strict=True)
    facts = [proposal.facts[option.key] for option in options]
    rows = tuple(
        (
            TableCell(_format_attribution(row[0].requirement), lead=row[0].title),
            *(
                TableCell(
                    sentence(_explain_answer(answered, option_facts)),
                    lead=_verdict(answered, option_facts),
                )
                for answered, option_facts in zip(row, facts, strict=True)
            ),
        )
        for row in answers
    )
    yield Table("", headings, rows)


def _verdict(answered: AnsweredRequirement, facts: Facts) -> str:
    """Return a label, such as "Not met", for how far an option meets a client requirement."""
    has_conditions = _conditions(answered, facts) or _proviso(answered, facts)
    return "Met with conditions" if has_conditions else answered.answer.title


def _proviso(answered: AnsweredRequirement, facts: Facts) -> str:
    """Return a clause with the conditions for a requirement that is met by a site failover."""
    if not (answered.answer.is_met and answered.answer.needs_site_failover):
        return ""
    return site_proviso(*(cluster.plan for _, cluster in facts.clusters))


def _conditions(answered: AnsweredRequirement, facts: Facts) -> str:
    """Describe what a requirement that is met needs in addition to the cluster, or return ""."""
    answer, requirement = answered.answer, answered.requirement
    is_calculated = requirement.measure == "recovery" and answer.reason != requirement.evidence
    return recovery_conditions(facts.plan) if answer.is_met and is_calculated else ""


def _format_attribution(requirement: Requirement) -> str:
    """Return who stated a requirement and when, such as "Requested by Petra Lang on 12 Nov"."""
    author, day = requirement.said_by, requirement.said_on
    details = " ".join(filter(None, (author and f"by {author}", day and f"on {short_date(day)}")))
    return details and f"Requested {details}"


def _explain_answer(answered: AnsweredRequirement, facts: Facts) -> str:
    """Explain in nontechnical terms why a plan does or does not meet a client requirement.

    ``answered`` holds the requirement and the result of checking the plan against it.
    """
    answer, requirement = answered.answer, answered.requirement
    if (
        requirement.met is False or answer.reason == requirement.evidence
    ):  # a user entered this result
        return requirement.evidence or ""
    if answer.is_met is None:
        return (
            "this will be verified by testing"
            if not requirement.measure
            else "some details are still to be confirmed"
        )
    if conditions := _conditions(answered, facts):
        return conditions
    if answer.failure is not None:
        part = answer.failure.parts[0]
        outcome = outcome_of(answer.failure)
        line = FailureLine((SUBJECTS[part.kind],), outcome, (part.last,))
        is_general = requirement.measure in ("component_failure", "redundancy")
        failed = ""
        if is_general and outcome.effect != UNNOTICED:
            start = "for example, if" if answer.is_met else "if"
            failed = f"{start} {describe_failure(line, facts.servers)}, "
        impact = f"{failed}{describe_user_impact(outcome, facts, at_worst=not failed)}"
        impact += _proviso(answered, facts)
        is_site = requirement.measure == "site_failure" and answer.is_met
        if is_site and facts.site_loss and not facts.site_loss.fits:
            return f"{impact}, but the planned growth would require more capacity"
        return impact
    if requirement.measure == "growth":
        room = (
            "the design has enough capacity for"
            if answer.is_met
            else "the design does not have enough capacity for"
        )
        is_tight = bool(answer.is_met and facts.storage_shortage)
        but = ", but the storage will need to be expanded to keep enough space free" * is_tight
        return f"{room} growth of {growth(facts)}{but}"
    if requirement.measure == "supported":
        rules = "our review against Microsoft's requirements found no support issues"
        return rules if answer.is_met else titles(facts, Level.UNSUPPORTED)
    return ANSWERS[requirement.measure or "", bool(answer.is_met)] + _proviso(answered, facts)
