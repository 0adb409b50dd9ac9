"""Remembers the changes that the user has declined, and says what takes their place."""

from collections.abc import Collection, Sequence
from dataclasses import replace
from typing import NamedTuple

from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import and_list
from planner.engine.core.text.labels import lower_first
from planner.engine.recommendation.change import RecommendedChange
from planner.engine.recommendation.goals import SLOW_PAIR
from planner.engine.recommendation.trial import Trial, fault_key

WITHOUT_MIRROR = (
    "With one array, losing its room stops all VMs, so we recommend no further purchase for the "
    "second room. The next best choice is to run all nodes beside the array, and use Hyper-V "
    "Replica to a standalone host in the other room. Failover is then manual, and loses the "
    "changes since the last replication."
)


class DeclinedChange(NamedTuple):
    key: str
    title: str
    outcome: str  # the next best change, or the risk that remains


def with_declined(plan: Plan, *keys: str) -> Plan:
    declined = tuple(dict.fromkeys((*plan.declined_changes, *keys)))
    return plan if declined == plan.declined_changes else replace(plan, declined_changes=declined)


def without_declined(plan: Plan, key: str) -> Plan:
    remaining = tuple(other for other in plan.declined_changes if other != key)
    return replace(plan, declined_changes=remaining)


def describe_declined(
    declined: RecommendedChange,
    final: Trial,
    changes: Sequence[RecommendedChange],
    first_choices: Collection[str],
) -> DeclinedChange:
    """Say what became of a change's faults. ``first_choices`` are the original advice's titles."""
    if declined.key == "mirror-array":
        return DeclinedChange(declined.key, declined.title, WITHOUT_MIRROR)
    if declined.key == "direct-migration":  # Its finding is no longer a goal, but may remain.
        for finding in final.report.findings:
            if finding.rule.id == SLOW_PAIR:
                return DeclinedChange(declined.key, declined.title, finding.message)
    faults = [fault_key(fault) for fault in declined.resolves]
    substitutes = [
        lower_first(change.title)
        for change in changes
        if change.title not in first_choices
        and any(fault_key(fault) in faults for fault in change.resolves)
    ]
    remaining = [final.faults[fault] for fault in faults if fault in final.faults]
    sentences = [f"The next best choice is to {and_list(substitutes)}."] if substitutes else []
    if remaining and declined.key == "domain-controller":
        sentences.append(
            "The alternative is a domain controller in an unclustered VM on a node's local disk, "
            "if that node has the space. It starts without the cluster, but it is not in this plan."
        )
    elif remaining:
        sentences.append("A problem remains." if substitutes else "We found no alternative.")
        sentences += [remaining[0].message, remaining[0].rule.why]
        if declined.key == "ports" and declined.objection:
            sentences.append(
                "Ask the vendor for a card with more ports to replace an existing one."
            )
    outcome = " ".join(sentences) or "The other changes make up for it."
    return DeclinedChange(declined.key, declined.title, outcome)
