"""The plan values that a client confirmed when accepting, which closes the questions about them.

An acceptance stores them by subject, with one entry for each cluster that its assumption described.
The plan itself is not changed, so a question is open again for as long as its value differs.
"""

from collections.abc import Callable
from typing import Any

from planner.engine.core.plan import Plan
from planner.engine.core.workload.vms import total_load
from planner.engine.documents.open_questions import OpenQuestion
from planner.engine.documents.proposal.languages import LANGUAGES
from planner.engine.documents.proposal.proposal import Proposal
from planner.engine.offers.clauses import Clause
from planner.engine.offers.placeholders import filled
from planner.models import ClientReply, Plan as PlanRow
from planner.services.clients.client_change import since_client_change

Values = dict[str, Any]
ConfirmedValues = dict[str, list[Values]]


def _workload(plan: Plan) -> Values:
    load = total_load(plan)
    disk_gib = sum(vm.count * (disk.size_gib or 0) for vm in plan.vms for disk in vm.disks)
    return {
        "vms": load.vms,
        "vcpus": load.vcpus,
        "memory_gib": round(load.memory_gib, 2),
        "disk_gib": round(disk_gib, 2),
    }


def _growth(plan: Plan) -> Values:
    capacity = plan.capacity
    return {"percent": list(capacity.growth), "per_year": capacity.growth_percent_per_year}


READERS: dict[str, Callable[[Plan], Values]] = {"workload": _workload, "growth": _growth}
SUBJECTS_BY_CLAUSE = {
    Clause.SIZED: ("workload", "growth"),
    Clause.SERVERS_SIZED: ("workload", "growth"),
    Clause.SIZED_TODAY: ("workload",),
    Clause.SERVERS_SIZED_TODAY: ("workload",),
}
SUBJECT_BY_FACT = {"workload": "workload", "planned-workload": "workload", "growth": "growth"}


def values_stated_by(assumption: str, proposal: Proposal) -> ConfirmedValues:
    """Return the values behind a standard assumption of a published proposal."""
    best = proposal.facts.get(proposal.offer.best)
    if best is None:
        return {}
    placeholders = LANGUAGES["en"].placeholder_values(proposal.offer, best)
    plans = [cluster.eased for _, cluster in best.clusters]
    for clause, subjects in SUBJECTS_BY_CLAUSE.items():
        if filled(clause.value, placeholders) == assumption:
            return {subject: list(map(READERS[subject], plans)) for subject in subjects}
    return {}


def without_confirmed(row: PlanRow, questions: list[OpenQuestion]) -> list[OpenQuestion]:
    """Return the questions about ``row`` that the client's latest acceptance has not answered."""
    if not any(map(_subject_of, questions)):
        return questions
    first = row.proposal_plan
    acceptances = ClientReply.objects.filter(
        link__plan=first, kind=ClientReply.Kind.ACCEPTED, release__withdrawn_at=None
    ).exclude(release__offer=None)
    stored = since_client_change(acceptances, first).values_list("confirmed_values", flat=True)
    confirmed: ConfirmedValues = stored.first() or {}
    remaining = []
    for question in questions:
        subject = _subject_of(question)
        if subject not in confirmed or READERS[subject](row.document) not in confirmed[subject]:
            remaining.append(question)
    return remaining


def _subject_of(question: OpenQuestion) -> str:
    """Return "" if a rule asks the question, as one does when the hardware is too small."""
    if question.guess is None or question.missing:
        return ""
    return SUBJECT_BY_FACT.get(question.guess.fact.key, "")
