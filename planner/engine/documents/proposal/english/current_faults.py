"""Tells a buyer on the first page what is broken today, and who repairs it."""

from collections.abc import Iterator, Sequence

from planner.engine.core.grouping import by_key
from planner.engine.core.plan import Plan
from planner.engine.core.running.health import summarize_faults
from planner.engine.core.text.formatting import and_list, hours
from planner.engine.documents.proposal.fault_outcomes import (
    allowed_repair_hours,
    fault_outcomes,
    repair_tasks,
)
from planner.engine.offers.published import FaultOutcome
from planner.engine.recommendation.headline import needs_offline_witness
from planner.engine.schema import Observation


def fault_warnings(plan: Plan) -> Iterator[tuple[str, str]]:
    """Yield the title and the text of a warning if the cluster has any faults."""
    outcomes = fault_outcomes(plan)
    sentences: list[str] = []
    for outcome, faults in by_key((outcome, fault) for fault, outcome in outcomes.items()).items():
        sentences += (summarize_faults(faults), _consequence(plan, outcome, faults))
    if plan.baseline and needs_offline_witness(plan.baseline):
        effect = (
            "Without the witness (the cluster's tiebreaker), one failed server can stop all VMs."
        )
        sentences.insert(0, effect)
    if sentences:
        yield "Current fault" if len(outcomes) == 1 else "Current faults", " ".join(sentences)


def _consequence(plan: Plan, outcome: FaultOutcome, faults: Sequence[Observation]) -> str:
    if outcome == "replaced":
        return "The change replaces or removes what is affected."
    pronoun = "this" if len(faults) == 1 else "these faults"
    if outcome == "remains":
        return f"This proposal does not include a repair for {pronoun}."
    tasks = {task.key: task for fault, task in repair_tasks(plan).items() if fault in faults}
    if outcome == "client_repair":
        names = and_list(dict.fromkeys(task.done_by for task in tasks.values()))
        return f"You must first have {pronoun} repaired by {names}, which our price does not cover."
    allowance = hours(allowed_repair_hours(plan))
    return f"We repair {pronoun} first. The price allows {allowance} for that, but no spare parts."
