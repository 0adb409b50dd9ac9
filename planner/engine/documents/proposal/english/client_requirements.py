"""The proposal's tables of the client's objectives and requirements.

A requirement's ``measure`` says what to check in the plan, such as "growth". A user can also answer
a requirement manually, in which case its ``evidence`` becomes the answer's ``reason``.
"""

from collections.abc import Iterator
from dataclasses import replace

from planner.engine.analysis.capacity.owned_licenses import is_licensed_for
from planner.engine.analysis.failures import FailureResult
from planner.engine.analysis.failures.effects import UNNOTICED
from planner.engine.analysis.requirements import AnsweredRequirement
from planner.engine.documents.acceptance.test_cases import choose_failover_tests
from planner.engine.documents.content.blocks import (
    Block,
    Heading,
    Table,
    TableCell,
    make_trimmed_table,
)
from planner.engine.documents.proposal.english.failure_summaries import survives_either_room
from planner.engine.documents.proposal.english.failures import (
    UNLICENSED,
    describe_failure,
    describe_user_impact,
)
from planner.engine.documents.proposal.english.recovery import recovery_conditions
from planner.engine.documents.proposal.english.site_conditions import site_proviso
from planner.engine.documents.proposal.english.words import growth, sentence, short_date, titles
from planner.engine.documents.proposal.facts import Facts
from planner.engine.documents.proposal.failure_lines import FailureLine
from planner.engine.documents.proposal.failures import SUBJECTS, outcome_of
from planner.engine.documents.proposal.proposal import Proposal
from planner.engine.offers.clauses import Clause
from planner.engine.offers.schema import Goal
from planner.engine.offers.stored_texts import clause_of
from planner.engine.rules import Level
from planner.engine.schema import Requirement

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
    offered = (*_site_goals(proposal), *(proposal.offer.goals or ()))
    if offered:
        headings = (
            Heading("Project objective", 43, "text"),
            Heading("How we demonstrate it", 57, "text"),
        )
        rows = ((TableCell(goal.goal, "strong"), TableCell(goal.proof or "")) for goal in offered)
        yield replace(make_trimmed_table(headings, rows), dense=True)


def _site_goals(proposal: Proposal) -> Iterator[Goal]:
    """Extend the standard failover objective to a room, if every option tests and survives that."""
    clauses = {clause_of(goal.goal) for goal in proposal.offer.goals or ()}
    if Clause.FAILOVER in clauses and all(
        survives_either_room(facts) and "site" in choose_failover_tests(facts.plan).kinds
        for facts in proposal.facts.values()
    ):
        yield Goal(
            goal="VMs restart after the loss of a room",
            proof="We will cut off each room in turn in your presence.",
        )


def requirements(proposal: Proposal) -> Iterator[Block]:
    """Yield a table of the client's requirements that shows whether each option meets them."""
    keys = [option.key for option in proposal.offer.options if option.key in proposal.facts]
    if not proposal.requirements or not keys:
        return
    width = 60 // len(keys)
    headings = [Heading("Requirement", 100 - width * len(keys), "text")]
    for key in keys:
        label = f"Option {key}" if len(keys) > 1 else "Our response"
        headings.append(Heading(label, width, "text"))
    answers = {key: proposal.answers(key) for key in keys}
    rows = []
    for index, answered in enumerate(answers[keys[0]]):
        title = TableCell(_format_attribution(answered.requirement), lead=answered.title)
        cells = [_answer_cell(answers[key][index], proposal.facts[key]) for key in keys]
        rows.append((title, *cells))
    yield Table("", tuple(headings), tuple(rows))


def _answer_cell(answered: AnsweredRequirement, facts: Facts) -> TableCell:
    return TableCell(sentence(_explain_answer(answered, facts)), lead=_verdict(answered, facts))


def _verdict(answered: AnsweredRequirement, facts: Facts) -> str:
    """Return a label, such as "Not met", for how far an option meets a client requirement."""
    has_conditions = _recovery_conditions(answered, facts) or _site_conditions(answered, facts)
    return "Met with conditions" if has_conditions else answered.answer.title


def _site_conditions(answered: AnsweredRequirement, facts: Facts) -> str:
    """Return a clause with the conditions for a requirement that is met by a site failover."""
    if not (answered.answer.is_met and answered.answer.needs_site_failover):
        return ""
    return site_proviso(*(cluster.plan for _, cluster in facts.clusters))


def _recovery_conditions(answered: AnsweredRequirement, facts: Facts) -> str:
    """Describe what a requirement that is met needs in addition to the cluster, or return ""."""
    answer, requirement = answered.answer, answered.requirement
    is_calculated = requirement.measure == "recovery" and answer.reason != requirement.evidence
    return recovery_conditions(facts.plan) if answer.is_met and is_calculated else ""


def _format_attribution(requirement: Requirement) -> str:
    """Return who stated a requirement and when, such as "Requested by Petra Lang on 12 Nov"."""
    author = f" by {requirement.said_by}" if requirement.said_by else ""
    day = f" on {short_date(requirement.said_on)}" if requirement.said_on else ""
    return f"Requested{author}{day}" if author or day else ""


def _explain_answer(answered: AnsweredRequirement, facts: Facts) -> str:
    """Explain in nontechnical terms why a plan does or does not meet a client requirement."""
    answer, requirement = answered.answer, answered.requirement
    is_entered_by_user = requirement.met is False or answer.reason == requirement.evidence
    if is_entered_by_user:
        return requirement.evidence or ""
    if answer.is_met is None:
        if requirement.measure:
            return "some details are still to be confirmed"
        return "this will be verified by testing"
    if conditions := _recovery_conditions(answered, facts):
        return conditions
    if answer.failure is not None:
        return _explain_failure(answered, answer.failure, facts)
    if requirement.measure == "growth":
        return _explain_growth(facts, is_met=answer.is_met)
    if requirement.measure == "supported":
        no_issues = "our review against Microsoft's requirements found no support issues"
        if facts.is_certification_open:
            no_issues += ", but the hardware's certification is still to be confirmed"
        return no_issues if answer.is_met else titles(facts, Level.UNSUPPORTED)
    return ANSWERS[requirement.measure or "", answer.is_met] + _site_conditions(answered, facts)


def _explain_failure(answered: AnsweredRequirement, failure: FailureResult, facts: Facts) -> str:
    """Describe the simulated failure that decides whether a requirement is met."""
    measure = answered.requirement.measure
    is_met = answered.answer.is_met
    outcome = outcome_of(failure)
    covers_any_component = measure in ("component_failure", "redundancy")
    if covers_any_component and outcome.effect != UNNOTICED:
        part = failure.parts[0]
        line = FailureLine((SUBJECTS[part.kind],), outcome, (part.last,))
        opening = "for example, if" if is_met else "if"
        event = describe_failure(line, facts)
        text = f"{opening} {event}, {describe_user_impact(outcome, facts)}"
    else:
        text = describe_user_impact(outcome, facts, at_worst=True)
    text += _site_conditions(answered, facts)
    if measure == "redundancy" and is_met and _depends_on_one_array(facts):
        text += ". This does not cover the loss of the entire storage"
    if measure == "maintenance_failure" and is_met and not is_licensed_for(facts.plan, 2):
        text += f", but {UNLICENSED}"
    if measure == "site_failure" and is_met and facts.site_loss and not facts.site_loss.fits:
        text += ", but the planned growth would require more capacity"
    return text


def _depends_on_one_array(facts: Facts) -> bool:
    storage = facts.failure("storage")
    return facts.describes_extras and storage is not None and not storage.outcome.is_survived


def _explain_growth(facts: Facts, *, is_met: bool) -> str:
    if not is_met:
        return f"the design does not have enough capacity for growth of {growth(facts)}"
    text = f"the design has enough capacity for growth of {growth(facts)}"
    if facts.storage_shortage:
        text += ", but the storage will need to be expanded to keep enough space free"
    return text
